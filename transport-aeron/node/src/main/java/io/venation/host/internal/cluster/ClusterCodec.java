package io.venation.host.internal.cluster;

import io.venation.host.internal.connection.DigestCodec;
import io.venation.internal.codec.cluster.MessageHeaderEncoder;
import io.venation.internal.codec.cluster.NamedEncoder;
import io.venation.internal.codec.cluster.PrepareEncoder;
import io.venation.ledger.Epoch;
import io.venation.receipt.Digest;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiFunction;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.sbe.MessageEncoderFlyweight;

/** Encodes the messages between the nodes of a ledger. */
public final class ClusterCodec {
    private ClusterCodec() {}

    /** Encodes a message of the schema {@code cluster}. */
    public static byte[] encode(
            final BiFunction<MutableDirectBuffer, MessageHeaderEncoder, MessageEncoderFlyweight> message) {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final MessageEncoderFlyweight encoder = message.apply(buffer, new MessageHeaderEncoder());
        return Arrays.copyOf(buffer.byteArray(), encoder.limit());
    }

    /** Encodes the message that lets a node prepare for the next epoch. */
    static byte[] prepare(final Epoch next) {
        final byte[] epoch = next.toBytes();
        return encode((buffer, header) ->
                new PrepareEncoder().wrapAndApplyHeader(buffer, 0, header).putEpoch(epoch, 0, epoch.length));
    }

    /** Returns a message of a named ledger in the form in which it travels. */
    public static byte[] wrap(final Digest ledger, final byte... message) {
        final byte[] id = DigestCodec.encode(List.of(ledger));
        return encode((buffer, header) -> new NamedEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .putLedger(id, 0, id.length)
                .putMessage(message, 0, message.length));
    }
}
