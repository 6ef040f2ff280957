package io.venation.host.internal.connection;

import io.venation.host.internal.runtime.Founding;
import io.venation.internal.codec.node.AdmittedDecoder;
import io.venation.internal.codec.node.BooleanType;
import io.venation.internal.codec.node.FailureDecoder;
import io.venation.internal.codec.node.GetWorkEncoder;
import io.venation.internal.codec.node.JoinEncoder;
import io.venation.internal.codec.node.JoinedDecoder;
import io.venation.internal.codec.node.MessageHeaderDecoder;
import io.venation.internal.codec.node.MessageHeaderEncoder;
import io.venation.internal.codec.node.ProveEncoder;
import io.venation.internal.codec.node.StatusDecoder;
import io.venation.internal.codec.node.WorkDecoder;
import io.venation.ledger.Epoch;
import io.venation.receipt.Digest;
import io.venation.security.KeyDirectory;
import io.venation.security.internal.ConnectionHandler;
import io.venation.security.internal.MessageOutput;
import io.venation.security.internal.SecureClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.SystemNanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.sbe.MessageDecoderFlyweight;
import org.agrona.sbe.MessageEncoderFlyweight;

/** Sends requests to a node, and waits for their answers. One thread at a time, except for {@link #close}. */
public final class RequestConnection implements AutoCloseable {
    public static final String LOST = "the connection to the node was lost. Check that it runs, and try again";

    /** Time for an answer, in addition to the deadline of a request. */
    public static final long ANSWER_MS = 10_000;

    /** The work that makes a stranger a guest of a public network: see {@link io.venation.guest.internal.ProofOfWork}. */
    public record Work(Digest network, Digest beacon, long day) {}

    /** Reports that no connection is possible now. Another attempt can succeed. */
    public static final class UnreachableException extends IOException {
        private static final long serialVersionUID = 1L;

        UnreachableException(final String message) {
            super(message);
        }
    }

    /** Contains a failure that the node has reported. */
    public static final class ReportedException extends IOException {
        private static final long serialVersionUID = 1L;

        ReportedException(final String message) {
            super(message);
        }
    }

    /** Passes answers to the thread that waits for them. */
    private static final class Answers implements ConnectionHandler {
        /** Contains a {@link MessageOutput}, then messages, and an exception if the connection is lost or has ended. */
        private final BlockingQueue<Object> events = new LinkedBlockingQueue<>();

        @Override
        public void onOpen(final MessageOutput output) {
            events.add(output);
        }

        @Override
        public void onMessage(final DirectBuffer message, final int length) {
            final byte[] copy = new byte[length];
            message.getBytes(0, copy);
            events.add(copy);
        }

        @Override
        public void onLost() {
            events.add(new UnreachableException(LOST));
        }

        @Override
        public void onEnd(final String reason, final boolean isTemporary) {
            final String text = reason == null ? "the node has closed the connection" : reason;
            events.add(isTemporary ? new UnreachableException(text) : new IOException(text));
        }

        private <T> T next(final Class<T> type, final long timeoutMs) throws IOException {
            final Object event;
            try {
                event = events.poll(timeoutMs, TimeUnit.MILLISECONDS);
            } catch (final InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException();
            }
            if (type.isInstance(event)) {
                return type.cast(event);
            }
            throw event instanceof final IOException failure
                    ? failure
                    : new UnreachableException("the node does not answer. Check that it runs, and try again");
        }
    }

    private final Answers answers = new Answers();
    private final SecureClient client;
    private final MessageOutput output;

    public RequestConnection(final InetAddress source, final String address, final String node, final KeyDirectory keys)
            throws IOException {
        client = Peers.connect(source, address, node, keys, answers, SystemNanoClock.INSTANCE);
        try {
            output = answers.next(MessageOutput.class, ANSWER_MS);
        } catch (final IOException e) {
            client.close();
            throw e;
        }
    }

    /** Sends a request. */
    public void send(final BiFunction<MutableDirectBuffer, MessageHeaderEncoder, MessageEncoderFlyweight> request)
            throws IOException {
        output.send(RequestCodec.encode(request));
    }

    /** Waits for an answer with the template of the decoder. Returns the decoder, which wraps the answer. */
    public <T extends MessageDecoderFlyweight> T answer(final T decoder, final long timeoutMs) throws IOException {
        final UnsafeBuffer message;
        try {
            message = new UnsafeBuffer(answers.next(byte[].class, timeoutMs));
        } catch (final IOException e) {
            client.close(); // otherwise the next request could get this answer
            throw e;
        }
        final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(message, 0);
        if (header.templateId() == FailureDecoder.TEMPLATE_ID) {
            throw new ReportedException(RequestCodec.text(new FailureDecoder().wrapAndApplyHeader(message, 0, header)));
        }
        if (header.templateId() != decoder.sbeTemplateId()) {
            throw new IOException("the node has sent an unexpected answer. Does it run another version?");
        }
        decoder.wrap(message, MessageHeaderDecoder.ENCODED_LENGTH, header.blockLength(), header.version());
        return decoder;
    }

    /** Waits for an answer in parts. */
    public byte[] answerInParts(final long timeoutMs) throws IOException {
        final ByteArrayOutputStream text = new ByteArrayOutputStream();
        boolean isLast;
        do {
            final StatusDecoder part = answer(new StatusDecoder(), timeoutMs);
            isLast = part.isLast() == BooleanType.T;
            final byte[] bytes = new byte[part.textLength()];
            part.getText(bytes, 0, bytes.length);
            text.write(bytes);
        } while (!isLast);
        return text.toByteArray();
    }

    /** Asks for admission to the network of the node, and returns how it began. */
    public Founding join(final byte[] secret, final boolean usesStore, final Epoch.Trust trust) throws IOException {
        send((buffer, header) -> new JoinEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .putSecret(secret, 0, secret.length)
                .usesStore(usesStore ? BooleanType.T : BooleanType.F)
                .trustsNobody(trust == Epoch.Trust.NOBODY ? BooleanType.T : BooleanType.F));
        final JoinedDecoder decoder = answer(new JoinedDecoder(), ANSWER_MS);
        return new Founding(DigestCodec.digest(decoder::getFounder), DigestCodec.digest(decoder::getNonce));
    }

    /** Asks for the work that makes this node a guest. */
    public Work work() throws IOException {
        send((buffer, header) -> new GetWorkEncoder().wrapAndApplyHeader(buffer, 0, header));
        final WorkDecoder work = answer(new WorkDecoder(), ANSWER_MS);
        return new Work(DigestCodec.digest(work::getNetwork), DigestCodec.digest(work::getBeacon), work.day());
    }

    /** Shows a proof of work, so that this node becomes a guest. */
    public void prove(final Digest beacon, final long nonce) throws IOException {
        final byte[] bytes = DigestCodec.encode(List.of(beacon));
        send((buffer, header) -> new ProveEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .putBeacon(bytes, 0, bytes.length)
                .nonce(nonce));
        answer(new AdmittedDecoder(), ANSWER_MS);
    }

    @Override
    public void close() {
        client.close();
    }
}
