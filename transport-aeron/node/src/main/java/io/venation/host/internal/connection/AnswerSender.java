package io.venation.host.internal.connection;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.venation.internal.codec.node.BooleanType;
import io.venation.internal.codec.node.FailureEncoder;
import io.venation.internal.codec.node.MessageHeaderEncoder;
import io.venation.internal.codec.node.StateFrameEncoder;
import io.venation.internal.codec.node.StatusEncoder;
import io.venation.security.internal.MessageOutput;
import java.io.IOException;
import java.util.function.BiFunction;
import org.agrona.MutableDirectBuffer;
import org.agrona.sbe.MessageEncoderFlyweight;

/** Sends the answers to requests. A call blocks while the user does not read. Any thread. */
public final class AnswerSender {
    public static final String NO_STATE = "no node has provided the state of the ledger. Try again";

    private static final int PART_LENGTH = 32_768;

    private AnswerSender() {}

    /** Sends an answer, or nothing if the user has gone. */
    public static void send(
            final MessageOutput output,
            final BiFunction<MutableDirectBuffer, MessageHeaderEncoder, MessageEncoderFlyweight> answer) {
        try {
            output.send(RequestCodec.encode(answer));
        } catch (final IOException e) {
            // the user has gone
        }
    }

    /** Sends an answer of any length. */
    public static void sendInParts(final MessageOutput output, final byte... text) {
        int from = 0;
        do {
            final int start = from;
            final int length = Math.min(PART_LENGTH, text.length - start);
            send(
                    output,
                    (buffer, header) -> new StatusEncoder()
                            .wrapAndApplyHeader(buffer, 0, header)
                            .isLast(start + length == text.length ? BooleanType.T : BooleanType.F)
                            .putText(text, start, length));
            from += length;
        } while (from < text.length);
    }

    /** Sends a frame of the ledger's state, or a failure if it is null. */
    public static void sendStateFrame(final MessageOutput output, final byte[] frame) {
        if (frame == null) {
            fail(output, NO_STATE);
        } else {
            send(
                    output,
                    (buffer, header) -> new StateFrameEncoder()
                            .wrapAndApplyHeader(buffer, 0, header)
                            .putFrame(frame, 0, frame.length));
        }
    }

    public static void fail(final MessageOutput output, final String reason) {
        final byte[] text = reason.getBytes(UTF_8);
        send(
                output,
                (buffer, header) -> new FailureEncoder()
                        .wrapAndApplyHeader(buffer, 0, header)
                        .putReason(text, 0, text.length));
    }
}
