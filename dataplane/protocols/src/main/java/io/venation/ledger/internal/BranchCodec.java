package io.venation.ledger.internal;

import io.venation.internal.codec.ledger.KnownWritesDecoder;
import io.venation.internal.codec.ledger.KnownWritesEncoder;
import io.venation.internal.codec.ledger.MessageHeaderDecoder;
import io.venation.internal.codec.ledger.MessageHeaderEncoder;
import io.venation.internal.codec.ledger.NextWritesDecoder;
import io.venation.internal.codec.ledger.NextWritesEncoder;
import io.venation.internal.codec.ledger.WantWritesDecoder;
import io.venation.internal.codec.ledger.WantWritesEncoder;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.sbe.MessageEncoderFlyweight;

/** Encodes the messages of {@link ProvisionalWrites} for the {@link LedgerCodec}. */
final class BranchCodec {
    private BranchCodec() {}

    static MessageEncoderFlyweight encode(
            final BranchMessage message, final MutableDirectBuffer buffer, final int offset) {
        final MessageHeaderEncoder header = new MessageHeaderEncoder();
        return switch (message) {
            case final BranchMessage.Known known -> {
                final byte[] clock = known.clock().toBytes();
                yield new KnownWritesEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .putClock(clock, 0, clock.length);
            }
            case final BranchMessage.Want request -> {
                final byte[] clock = request.clock().toBytes();
                yield new WantWritesEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .putClock(clock, 0, clock.length);
            }
            case final BranchMessage.Writes sent -> {
                final NextWritesEncoder to = new NextWritesEncoder().wrapAndApplyHeader(buffer, offset, header);
                final NextWritesEncoder.WritesEncoder group =
                        to.writesCount(sent.writes().size());
                for (final ProvisionalWrite each : sent.writes()) {
                    final byte[] write = each.toBytes();
                    group.next().putWrite(write, 0, write.length);
                }
                yield to;
            }
        };
    }

    /**
     * Decodes a message.
     *
     * @param header of the message, which begins at index 0.
     * @throws IllegalArgumentException  if the message is malformed.
     * @throws IndexOutOfBoundsException if it is cut off.
     */
    static BranchMessage decode(final DirectBuffer from, final MessageHeaderDecoder header) {
        switch (header.templateId()) {
            case KnownWritesDecoder.TEMPLATE_ID -> {
                final KnownWritesDecoder known = new KnownWritesDecoder().wrapAndApplyHeader(from, 0, header);
                final byte[] clock = new byte[known.clockLength()];
                known.getClock(clock, 0, clock.length);
                return new BranchMessage.Known(VectorClock.parse(clock));
            }
            case WantWritesDecoder.TEMPLATE_ID -> {
                final WantWritesDecoder request = new WantWritesDecoder().wrapAndApplyHeader(from, 0, header);
                final byte[] clock = new byte[request.clockLength()];
                request.getClock(clock, 0, clock.length);
                return new BranchMessage.Want(VectorClock.parse(clock));
            }
            case NextWritesDecoder.TEMPLATE_ID -> {
                final List<ProvisionalWrite> writes = new ArrayList<>();
                for (final NextWritesDecoder.WritesDecoder entry : new NextWritesDecoder()
                        .wrapAndApplyHeader(from, 0, header)
                        .writes()) {
                    final byte[] write = new byte[entry.writeLength()];
                    entry.getWrite(write, 0, write.length);
                    writes.add(ProvisionalWrite.parse(new UnsafeBuffer(write)));
                }
                return new BranchMessage.Writes(writes);
            }
            default -> throw new IllegalArgumentException("templateId=" + header.templateId() + ": is unknown");
        }
    }
}
