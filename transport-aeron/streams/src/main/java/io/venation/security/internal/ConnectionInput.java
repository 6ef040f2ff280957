package io.venation.security.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.venation.internal.codec.security.AccessReplyDecoder;
import io.venation.internal.codec.security.AccessRequestDecoder;
import io.venation.internal.codec.security.DatagramsDecoder;
import io.venation.internal.codec.security.EndDecoder;
import io.venation.internal.codec.security.KeyNumbersDecoder;
import io.venation.internal.codec.security.MessageHeaderDecoder;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads the messages of a TLS connection. The peer is a trusted node, but another person may control it. So each
 * invalid message causes an {@link IOException}. One thread, except for {@link #heardNs}.
 */
final class ConnectionInput {
    /** Longest message of the connection itself. */
    static final int MESSAGE_LIMIT = 2_048;
    /** Longest message between nodes of a network. Its length is a uint16. */
    static final int NODE_MESSAGE_LIMIT = 65_535;

    static final int REASON_LIMIT = 1_024;

    /** Messages after which the reader lets other virtual threads run. It would never wait if a peer sends fast enough. */
    private static final int TURN_LENGTH = 256;

    /** Each part of a message shows that the peer lives, because a whole one can take seconds on a slow path. */
    private static final int PART_LENGTH = 16 * 1024;

    /** A node has refused the connection. The message continues a sentence that starts with the name of this node. */
    static final class RefusedException extends IOException {
        private static final long serialVersionUID = 1L;

        RefusedException(final String message) {
            super(message);
        }
    }

    /** The first message of a peer. */
    record Greeting(long clientId, KeyNumbers numbers, int features) {
        /** Creates the greeting of this end. */
        static Greeting of(final long clientId, final KeyNumbers numbers, final ConnectionHandler handler) {
            return new Greeting(clientId, numbers, handler instanceof final TunnelEnd end ? end.features() : 0);
        }
    }

    private final DataInputStream input;
    private final NanoClock clock;
    private byte[] message = new byte[MESSAGE_LIMIT];
    private final UnsafeBuffer buffer = new UnsafeBuffer(message);
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private volatile long heardNs;
    private final CountDownLatch ended = new CountDownLatch(1);

    ConnectionInput(final InputStream input, final NanoClock clock) {
        this.input = new DataInputStream(input);
        this.clock = clock;
        heardNs = clock.nanoTime();
    }

    /** Returns the time of the last message. Any thread. */
    long heardNs() {
        return heardNs;
    }

    /**
     * Waits for the first message.
     *
     * @throws RefusedException if the peer refuses the connection.
     */
    Greeting readGreeting() throws IOException {
        final int end = read(MESSAGE_LIMIT);
        if (header.schemaId() != MessageHeaderDecoder.SCHEMA_ID) {
            throw invalid();
        }
        if (header.templateId() == EndDecoder.TEMPLATE_ID) {
            throw new RefusedException(reason(end));
        }
        if (header.version() != KeyNumbersDecoder.SCHEMA_VERSION) {
            throw new RefusedException("has another version of the protocol: one end has " + header.version()
                    + ", the other " + KeyNumbersDecoder.SCHEMA_VERSION
                    + ". Stop Venation at all sites or nodes, upgrade it to one release, and start it again");
        }
        if (header.templateId() != KeyNumbersDecoder.TEMPLATE_ID
                || header.blockLength() < KeyNumbersDecoder.BLOCK_LENGTH) {
            throw invalid();
        }
        final KeyNumbersDecoder decoder = new KeyNumbersDecoder()
                .wrap(buffer, MessageHeaderDecoder.ENCODED_LENGTH, header.blockLength(), header.version());
        if (decoder.sender() == decoder.receiver()) {
            throw invalid();
        }
        return new Greeting(decoder.clientId(), new KeyNumbers((int) decoder.sender(), (int) decoder.receiver()), (int)
                decoder.features());
    }

    /**
     * Reads until the peer ends the connection.
     *
     * @param handler receives the messages of other schemas.
     * @return the reason of the peer; empty if nothing failed.
     * @throws IOException if the connection is lost.
     */
    String readEnd(final ConnectionHandler handler) throws IOException {
        try {
            return readMessages(handler);
        } finally {
            ended.countDown();
        }
    }

    /** Waits until {@link #readEnd} is over, or at most for a time. Any thread. Returns whether it is over. */
    boolean awaitEnd(final long timeoutMs) throws InterruptedException {
        return ended.await(timeoutMs, TimeUnit.MILLISECONDS);
    }

    private String readMessages(final ConnectionHandler handler) throws IOException {
        for (long count = 1; ; count++) {
            if (count % TURN_LENGTH == 0) {
                LockSupport.parkNanos(1); // not Thread.yield(): the scheduler could choose this thread forever
            }
            final int end = read(NODE_MESSAGE_LIMIT);
            if (header.schemaId() != MessageHeaderDecoder.SCHEMA_ID) {
                handler.onMessage(buffer, end);
            } else if (header.templateId() == EndDecoder.TEMPLATE_ID) {
                return reason(end);
            } else if (handler instanceof final TunnelEnd tunnel) {
                pass(tunnel, end);
            }
        }
    }

    private void pass(final TunnelEnd tunnel, final int end) throws IOException {
        final int start = MessageHeaderDecoder.ENCODED_LENGTH + header.blockLength();
        switch (header.templateId()) {
            case DatagramsDecoder.TEMPLATE_ID -> tunnel.onDatagrams(buffer, start, end - start);
            case AccessRequestDecoder.TEMPLATE_ID -> tunnel.onAccessRequest();
            case AccessReplyDecoder.TEMPLATE_ID -> tunnel.onAccessReply(buffer, end);
            default -> {} // a heartbeat
        }
    }

    private String reason(final int end) throws IOException {
        final int start = MessageHeaderDecoder.ENCODED_LENGTH + header.blockLength() + EndDecoder.reasonHeaderLength();
        if (start > end) {
            throw invalid();
        }
        final int length = new EndDecoder()
                .wrap(buffer, MessageHeaderDecoder.ENCODED_LENGTH, header.blockLength(), header.version())
                .reasonLength();
        if (length < 0 || length > Math.min(REASON_LIMIT, end - start)) {
            throw invalid();
        }
        return new String(message, start, length, UTF_8);
    }

    /** Reads a message, and returns its length with the header. */
    private int read(final int limit) throws IOException {
        final int length = Short.toUnsignedInt(Short.reverseBytes(input.readShort()));
        if (length < MessageHeaderDecoder.ENCODED_LENGTH || length > limit) {
            throw invalid();
        }
        if (length > message.length) {
            message = new byte[limit];
            buffer.wrap(message);
        }
        for (int offset = 0; offset < length; offset += PART_LENGTH) {
            input.readFully(message, offset, Math.min(PART_LENGTH, length - offset));
            heardNs = clock.nanoTime();
        }
        header.wrap(buffer, 0);
        if (header.blockLength() > length - MessageHeaderDecoder.ENCODED_LENGTH) {
            throw invalid();
        }
        return length;
    }

    private static IOException invalid() {
        return new IOException("the other end sent an invalid message");
    }
}
