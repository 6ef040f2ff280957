package io.venation.aeron.internal.path;

import io.venation.internal.CallGate;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.agrona.BufferUtil;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.MessageHandler;
import org.agrona.concurrent.ringbuffer.RingBuffer;

/** Passes the datagrams that arrive over TLS from the thread of the connection to the driver's receiver. Its buffers exist from the first on. */
final class TunnelInput {
    /** A message takes at most an eighth. */
    private static final int CAPACITY = 512 * 1024;

    private static final int TYPE = 1;
    private static final long PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(100);

    private final Consumer<ByteBuffer> consumer;
    private final MessageHandler handler = this::deliver;
    private volatile RingBuffer ring;
    private ByteBuffer datagram;
    private final CallGate gate = new CallGate(() -> {
        Tunnel.free(ring);
        BufferUtil.free(datagram);
    });

    /** Creates an input whose consumer gets each datagram at the start of a buffer, up to its position. */
    TunnelInput(final Consumer<ByteBuffer> consumer) {
        this.consumer = consumer;
    }

    /**
     * Adds a message. Waits while the ring is full and the driver reads it, which slows down the other end.
     *
     * @throws IOException if the lengths in the message do not add up.
     */
    void add(final DirectBuffer message, final int offset, final int length, final BooleanSupplier isRead)
            throws IOException {
        for (int left = length; left > 0; ) {
            final int datagramLength = left < Short.BYTES ? left : PathLayout.unsigned(message, offset + length - left);
            left -= Short.BYTES + datagramLength;
            if (left < 0 || datagramLength > PathLayout.DATAGRAM_LIMIT) {
                throw new IOException("the other end sent an invalid message");
            }
        }
        while (isRead.getAsBoolean() && !tryAdd(message, offset, length)) {
            LockSupport.parkNanos(PAUSE_NS);
        }
    }

    /** The threads of an old and a new connection can overlap. */
    private synchronized boolean tryAdd(final DirectBuffer message, final int offset, final int length) {
        if (!gate.enter()) {
            return true;
        }
        try {
            if (ring == null) {
                datagram = ByteBuffer.allocateDirect(PathLayout.DATAGRAM_LIMIT);
                ring = Tunnel.newRing(CAPACITY);
            }
            return ring.write(TYPE, message, offset, length);
        } finally {
            gate.leave();
        }
    }

    /** Delivers the waiting datagrams, and returns the number of their messages. For the driver's receiver. */
    int poll() {
        if (ring == null || !gate.enter()) {
            return 0;
        }
        try {
            return Tunnel.read(ring, handler);
        } finally {
            gate.leave();
        }
    }

    private void deliver(final int type, final MutableDirectBuffer message, final int offset, final int length) {
        for (int next = offset; next < offset + length; ) {
            final int datagramLength = PathLayout.unsigned(message, next);
            message.getBytes(next + Short.BYTES, datagram.clear(), 0, datagramLength);
            consumer.accept(datagram.position(datagramLength));
            next += Short.BYTES + datagramLength;
        }
    }

    void close() {
        gate.close();
    }
}
