package io.venation.host.internal.connection;

import io.venation.internal.codec.node.BooleanType;
import io.venation.internal.codec.node.GetProvisionalDecoder;
import io.venation.internal.codec.node.GetProvisionalEncoder;
import io.venation.internal.codec.node.MessageHeaderDecoder;
import io.venation.internal.codec.node.MessageHeaderEncoder;
import io.venation.internal.codec.node.ProvisionalEntriesDecoder;
import io.venation.internal.codec.node.ProvisionalEntriesEncoder;
import io.venation.internal.codec.node.PutProvisionalDecoder;
import io.venation.internal.codec.node.PutProvisionalEncoder;
import io.venation.tree.internal.TreeNodeLayout;
import java.io.IOException;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.sbe.MessageEncoderFlyweight;

/** Encodes the requests of {@code NodeClient} for provisional writes, and their answers. */
public final class ProvisionalRequests {
    private static final byte[] NOTHING = {};

    /** A change of the map. The value of a deleted key is null. */
    public record Put(byte[] key, byte[] value) {}

    private ProvisionalRequests() {}

    public static MessageEncoderFlyweight put(
            final MutableDirectBuffer buffer, final MessageHeaderEncoder header, final byte[] key, final byte[] value) {
        final byte[] bytes = value == null ? NOTHING : value;
        return new PutProvisionalEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .isDelete(value == null ? BooleanType.T : BooleanType.F)
                .putKey(key, 0, key.length)
                .putValue(bytes, 0, bytes.length);
    }

    public static Put put(final DirectBuffer message, final MessageHeaderDecoder header) throws IOException {
        final PutProvisionalDecoder put = new PutProvisionalDecoder().wrapAndApplyHeader(message, 0, header);
        final boolean isDelete = put.isDelete() == BooleanType.T;
        final byte[] key = RequestCodec.bytes(put.keyLength(), TreeNodeLayout.MAX_KEY_LENGTH, put::getKey);
        final byte[] value = RequestCodec.bytes(put.valueLength(), TreeNodeLayout.MAX_VALUE_LENGTH, put::getValue);
        return new Put(key, isDelete ? null : value);
    }

    public static MessageEncoderFlyweight get(
            final MutableDirectBuffer buffer, final MessageHeaderEncoder header, final byte[] prefix) {
        return new GetProvisionalEncoder().wrapAndApplyHeader(buffer, 0, header).putPrefix(prefix, 0, prefix.length);
    }

    public static byte[] prefix(final DirectBuffer message, final MessageHeaderDecoder header) throws IOException {
        final GetProvisionalDecoder get = new GetProvisionalDecoder().wrapAndApplyHeader(message, 0, header);
        return RequestCodec.bytes(get.prefixLength(), TreeNodeLayout.MAX_KEY_LENGTH, get::getPrefix);
    }

    public static byte[] encode(final int waitingCount, final NavigableMap<byte[], byte[]> values) {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final ProvisionalEntriesEncoder encoder =
                new ProvisionalEntriesEncoder().wrap(buffer, 0).waitingCount(waitingCount);
        final ProvisionalEntriesEncoder.EntriesEncoder group = encoder.entriesCount(values.size());
        values.forEach((key, value) -> {
            final byte[] bytes = value == null ? NOTHING : value;
            group.next()
                    .isDeleted(value == null ? BooleanType.T : BooleanType.F)
                    .putKey(key, 0, key.length)
                    .putValue(bytes, 0, bytes.length);
        });
        return Arrays.copyOf(buffer.byteArray(), encoder.limit());
    }

    /** Decodes the arguments of {@link #encode}, and passes them to a function. */
    public static <T> T decode(final byte[] answer, final BiFunction<Integer, NavigableMap<byte[], byte[]>, T> result) {
        final ProvisionalEntriesDecoder decoder = new ProvisionalEntriesDecoder()
                .wrap(
                        new UnsafeBuffer(answer),
                        0,
                        ProvisionalEntriesDecoder.BLOCK_LENGTH,
                        ProvisionalEntriesDecoder.SCHEMA_VERSION);
        final int waitingCount = (int) decoder.waitingCount();
        final NavigableMap<byte[], byte[]> values = new TreeMap<>(Arrays::compareUnsigned);
        for (final ProvisionalEntriesDecoder.EntriesDecoder entry : decoder.entries()) {
            final boolean isDeleted = entry.isDeleted() == BooleanType.T;
            final byte[] key = new byte[entry.keyLength()];
            entry.getKey(key, 0, key.length);
            final byte[] value = new byte[entry.valueLength()];
            entry.getValue(value, 0, value.length);
            values.put(key, isDeleted ? null : value);
        }
        return result.apply(waitingCount, values);
    }
}
