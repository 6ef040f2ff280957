package io.venation.host.internal.connection;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.venation.internal.codec.node.FailureDecoder;
import io.venation.internal.codec.node.MessageHeaderDecoder;
import io.venation.internal.codec.node.MessageHeaderEncoder;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.security.NodeId;
import io.venation.session.internal.ControlText;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.sbe.MessageEncoderFlyweight;

/** Encodes and decodes the requests of users and their answers: the schema {@code node}. */
public final class RequestCodec {
    private RequestCodec() {}

    /** Returns whether a message comes from a {@code NodeClient}. */
    public static boolean isRequest(final DirectBuffer message) {
        return new MessageHeaderDecoder().wrap(message, 0).schemaId() == MessageHeaderDecoder.SCHEMA_ID;
    }

    /** Encodes a request or an answer. */
    public static byte[] encode(
            final BiFunction<MutableDirectBuffer, MessageHeaderEncoder, MessageEncoderFlyweight> message) {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final int end =
                message.apply(buffer, new MessageHeaderEncoder()).limit(); // can replace the array of the buffer
        return end == buffer.capacity() ? buffer.byteArray() : Arrays.copyOf(buffer.byteArray(), end);
    }

    /** Encodes the ids of nodes, for {@link #ids}. */
    public static byte[] bytes(final List<NodeId> nodes) {
        return DigestCodec.encode(nodes.stream().map(NodeId::digest).toList());
    }

    public static byte[] bytes(final int length, final int limit, final ControlText.Getter getter) throws IOException {
        if (length < 0 || length > limit) {
            throw new IOException("length=" + length + ": must be at most " + limit);
        }
        return ControlText.bytes(length, limit, getter);
    }

    /** Decodes the ids of nodes, without repetitions. */
    public static List<NodeId> ids(final byte... bytes) {
        return IntStream.range(0, bytes.length / ReceiptLayout.DIGEST_LENGTH)
                .mapToObj(i -> NodeId.of(Digest.read(bytes, i * ReceiptLayout.DIGEST_LENGTH)))
                .distinct()
                .toList();
    }

    public static String text(final FailureDecoder failure) {
        final byte[] reason =
                new byte[Math.clamp(failure.reasonLength(), 0, failure.buffer().capacity())];
        failure.getReason(reason, 0, reason.length);
        return new String(reason, UTF_8);
    }
}
