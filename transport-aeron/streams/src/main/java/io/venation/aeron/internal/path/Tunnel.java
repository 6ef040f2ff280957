package io.venation.aeron.internal.path;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.venation.internal.CallGate;
import io.venation.internal.Loops;
import io.venation.security.internal.TunnelEnd;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.agrona.BitUtil;
import org.agrona.BufferUtil;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.ControlledMessageHandler;
import org.agrona.concurrent.MessageHandler;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.OneToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RecordDescriptor;
import org.agrona.concurrent.ringbuffer.RingBuffer;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;

/**
 * Sends the datagrams of a path over its TLS connection. The driver must not wait for a socket, so a thread of the tunnel writes them.
 * Answers overtake data. If the connection is lost, so are the datagrams on their way, and Aeron repairs them.
 *
 * <p>The rings and the thread exist from their first use on.
 */
final class Tunnel {
    private static final int DATA_CAPACITY = 512 * 1024;
    private static final int ANSWER_CAPACITY = 64 * 1024;
    private static final int TYPE = 1;
    private static final long DRAIN_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private final AtomicReference<TunnelEnd.Output> output = new AtomicReference<>();
    /** The driver's sender writes it. */
    private volatile RingBuffer data;
    /** The driver's receiver writes it. */
    private volatile RingBuffer answers;

    private volatile Thread writer;
    private volatile boolean isWriting;

    private final CallGate gate = new CallGate(() -> {
        free(data);
        free(answers);
    });

    // of the writer
    private final UnsafeBuffer message = new UnsafeBuffer(0, 0);
    private final ControlledMessageHandler appender = this::append;
    private int end;

    static RingBuffer newRing(final int capacity) {
        return new OneToOneRingBuffer(
                new UnsafeBuffer(ByteBuffer.allocateDirect(capacity + RingBufferDescriptor.TRAILER_LENGTH)));
    }

    /** Returns the number of messages. A read stops at the end of the ring, so a result of 0 would not show that the ring is empty. */
    static int read(final RingBuffer ring, final MessageHandler handler) {
        final int count = ring.read(handler);
        return count > 0 ? count : ring.read(handler);
    }

    void open(final TunnelEnd.Output connected) {
        output.set(connected);
    }

    /** Returns how many datagrams of this length fit. For the driver's sender. */
    int room(final int length) {
        if (!gate.enter()) {
            return 0;
        }
        try {
            if (output.get() == null) {
                return 0;
            }
            if (data == null) {
                data = newRing(DATA_CAPACITY);
            }
            final int recordLength = BitUtil.align(length + RecordDescriptor.HEADER_LENGTH, RecordDescriptor.ALIGNMENT);
            // A record that does not fit before the end of the ring wastes less than its length, and the ring keeps one
            // header free.
            return Math.max(0, (DATA_CAPACITY - RecordDescriptor.HEADER_LENGTH - data.size()) / recordLength - 1);
        } finally {
            gate.leave();
        }
    }

    /** Adds a datagram for which there is room. It can wait until {@link #flush}. */
    void add(final DirectBuffer from, final int offset, final int length) {
        if (!gate.enter()) {
            return;
        }
        try {
            data.write(TYPE, from, offset, length);
        } finally {
            gate.leave();
        }
    }

    /** Sends an answer or a probe, or drops it if too many wait. For the driver's receiver. */
    void answer(final DirectBuffer from, final int offset, final int length) {
        if (!gate.enter()) {
            return;
        }
        try {
            if (output.get() != null) {
                if (answers == null) {
                    answers = newRing(ANSWER_CAPACITY);
                }
                answers.write(TYPE, from, offset, length);
                flush();
            }
        } finally {
            gate.leave();
        }
    }

    void flush() {
        if (writer == null) {
            start();
        }
        LockSupport.unpark(writer);
    }

    private synchronized void start() {
        if (writer == null) {
            writer = Thread.ofPlatform().daemon().name("tcp-tunnel").start(Loops.lasting(this::write));
        }
    }

    private void write() {
        if (!gate.enter()) {
            return;
        }
        try {
            message.wrap(new byte[TunnelEnd.Output.LIMIT]);
            while (!gate.isClosed()) {
                isWriting = true;
                end = TunnelEnd.Output.OFFSET;
                take(answers);
                take(data);
                if (end > TunnelEnd.Output.OFFSET) {
                    send();
                } else if (isEmpty(answers) && isEmpty(data)) { // a read ends at the end of its ring
                    isWriting = false;
                    LockSupport.park();
                }
            }
        } finally {
            gate.leave();
        }
    }

    private void take(final RingBuffer ring) {
        if (ring != null) {
            ring.controlledRead(appender);
        }
    }

    private static boolean isEmpty(final RingBuffer ring) {
        return ring == null || ring.size() == 0;
    }

    private ControlledMessageHandler.Action append(
            final int type, final MutableDirectBuffer from, final int offset, final int length) {
        if (end + Short.BYTES + length > message.capacity()) {
            return ControlledMessageHandler.Action.ABORT;
        }
        message.putShort(end, (short) length, LITTLE_ENDIAN);
        message.putBytes(end + Short.BYTES, from, offset, length);
        end += Short.BYTES + length;
        return ControlledMessageHandler.Action.CONTINUE;
    }

    private void send() {
        final TunnelEnd.Output current = output.get();
        try {
            if (current != null) {
                current.send(message.byteArray(), end);
            }
        } catch (final IOException _) {
            output.compareAndSet(current, null); // the client connects again
        }
    }

    /** Waits until the connection has taken all datagrams, or for at most a time. */
    void drain(final long limitNs) {
        if (!gate.enter()) {
            return;
        }
        try {
            for (long leftNs = limitNs;
                    leftNs > 0 && !gate.isClosed() && (!isEmpty(data) || !isEmpty(answers) || isWriting);
                    leftNs -= DRAIN_PAUSE_NS) {
                LockSupport.parkNanos(DRAIN_PAUSE_NS);
            }
        } finally {
            gate.leave();
        }
    }

    void close() {
        gate.close();
        output.set(null);
        LockSupport.unpark(writer);
    }

    static void free(final RingBuffer ring) {
        if (ring != null) {
            BufferUtil.free(ring.buffer());
        }
    }
}
