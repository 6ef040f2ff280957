package io.venation.cam.internal;

import io.venation.cam.ShardMap;
import io.venation.cam.internal.StoreMessage.Compare;
import io.venation.cam.internal.StoreMessage.FramesStored;
import io.venation.cam.internal.StoreMessage.Offer;
import io.venation.cam.internal.StoreMessage.Reconcile;
import io.venation.cam.internal.StoreMessage.State;
import io.venation.cam.internal.StoreMessage.StoreFrames;
import io.venation.cam.internal.StoreMessage.WantFrames;
import io.venation.internal.codec.cam.BooleanType;
import io.venation.internal.codec.cam.CompareShardDecoder;
import io.venation.internal.codec.cam.CompareShardEncoder;
import io.venation.internal.codec.cam.FramesStoredDecoder;
import io.venation.internal.codec.cam.FramesStoredEncoder;
import io.venation.internal.codec.cam.MessageHeaderDecoder;
import io.venation.internal.codec.cam.MessageHeaderEncoder;
import io.venation.internal.codec.cam.ReconcileShardDecoder;
import io.venation.internal.codec.cam.ReconcileShardEncoder;
import io.venation.internal.codec.cam.StoreFramesDecoder;
import io.venation.internal.codec.cam.StoreFramesEncoder;
import io.venation.internal.codec.cam.StoreStateDecoder;
import io.venation.internal.codec.cam.StoreStateEncoder;
import io.venation.internal.codec.cam.WantFramesDecoder;
import io.venation.internal.codec.cam.WantFramesEncoder;
import io.venation.node.internal.Message;
import io.venation.node.internal.MessageCodec;
import io.venation.node.internal.NodeTypes;
import io.venation.receipt.Digest;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.sbe.MessageEncoderFlyweight;

/** Encodes the messages of the {@link StoreNode} and its durable state, as {@code cam.xml} defines them. */
public final class StoreCodec implements MessageCodec {
    /** Creates a codec. */
    public StoreCodec() {}

    @Override
    public int encode(final Message message, final MutableDirectBuffer buffer, final int offset) {
        final MessageHeaderEncoder header = new MessageHeaderEncoder();
        final MessageEncoderFlyweight encoder = switch ((StoreMessage) message) {
            case final StoreFrames request -> {
                final StoreFramesEncoder to = new StoreFramesEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .put(request.put())
                        .version(request.version())
                        .isMarks(request.isMarks() ? BooleanType.T : BooleanType.F);
                final StoreFramesEncoder.FramesEncoder group =
                        to.framesCount(request.frames().size());
                for (final Offer offer : request.frames()) {
                    NodeTypes.put(group.next().frame(), offer.frame());
                    group.sweep(offer.sweep());
                }
                yield to;
            }
            case final FramesStored answer -> {
                final FramesStoredEncoder to = new FramesStoredEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .put(answer.put())
                        .newCount(answer.newCount());
                NodeTypes.put(to.signature(), answer.signature());
                yield to;
            }
            case final Compare comparison -> {
                final CompareShardEncoder to = new CompareShardEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .shard((short) comparison.shard());
                NodeTypes.put(to.sum(), comparison.sum());
                yield to;
            }
            case final Reconcile sent ->
                new ReconcileShardEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .shard((short) sent.shard())
                        .putRanges(sent.ranges(), 0, sent.ranges().length);
            case final WantFrames request -> {
                final WantFramesEncoder to = new WantFramesEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .sweepLimit(request.limit());
                final WantFramesEncoder.FramesEncoder group =
                        to.framesCount(request.frames().size());
                request.frames().forEach(frame -> NodeTypes.put(group.next().frame(), frame));
                yield to;
            }
            case final State state -> {
                final byte[] slots = state.map().toFrame();
                final byte[] holders = state.map().toBytes();
                final StoreStateEncoder to = new StoreStateEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .sweep(state.sweep())
                        .sweepLimit(state.limit());
                NodeTypes.put(to.marks(), state.marks() == null ? StoreCommand.NONE : state.marks());
                yield to.putSlots(slots, 0, slots.length).putHolders(holders, 0, holders.length);
            }
        };
        return encoder.limit() - offset;
    }

    @Override
    public Message decode(final DirectBuffer buffer, final int offset, final int length) {
        try {
            final UnsafeBuffer from = new UnsafeBuffer(buffer, offset, length); // reads nothing behind the message
            final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(from, 0);
            if (header.schemaId() != MessageHeaderDecoder.SCHEMA_ID) {
                throw new IllegalArgumentException("schemaId=" + header.schemaId() + ": is not that of the store");
            }
            return switch (header.templateId()) {
                case StoreFramesDecoder.TEMPLATE_ID -> {
                    final StoreFramesDecoder request = new StoreFramesDecoder().wrapAndApplyHeader(from, 0, header);
                    final StoreFramesDecoder.FramesDecoder group = request.frames();
                    yield new StoreFrames(
                            request.put(),
                            request.version(),
                            request.isMarks() == BooleanType.T,
                            NodeTypes.list(
                                    group,
                                    group.count(),
                                    StoreMessage.FRAME_LIMIT,
                                    entry -> new Offer(NodeTypes.digest(entry.frame()), entry.sweep())));
                }
                case FramesStoredDecoder.TEMPLATE_ID -> {
                    final FramesStoredDecoder answer = new FramesStoredDecoder().wrapAndApplyHeader(from, 0, header);
                    yield new FramesStored(answer.put(), answer.newCount(), NodeTypes.signature(answer.signature()));
                }
                case CompareShardDecoder.TEMPLATE_ID -> {
                    final CompareShardDecoder comparison =
                            new CompareShardDecoder().wrapAndApplyHeader(from, 0, header);
                    yield new Compare(comparison.shard(), NodeTypes.digest(comparison.sum()));
                }
                case ReconcileShardDecoder.TEMPLATE_ID -> {
                    final ReconcileShardDecoder sent = new ReconcileShardDecoder().wrapAndApplyHeader(from, 0, header);
                    yield new Reconcile(sent.shard(), bytes(sent::wrapRanges));
                }
                case WantFramesDecoder.TEMPLATE_ID -> {
                    final WantFramesDecoder request = new WantFramesDecoder().wrapAndApplyHeader(from, 0, header);
                    final WantFramesDecoder.FramesDecoder group = request.frames();
                    yield new WantFrames(
                            request.sweepLimit(),
                            NodeTypes.list(
                                    group,
                                    group.count(),
                                    StoreMessage.FRAME_LIMIT,
                                    entry -> NodeTypes.digest(entry.frame())));
                }
                case StoreStateDecoder.TEMPLATE_ID -> {
                    final StoreStateDecoder state = new StoreStateDecoder().wrapAndApplyHeader(from, 0, header);
                    final Digest marks = NodeTypes.digest(state.marks());
                    yield new State(
                            ShardMap.parse(bytes(state::wrapSlots), bytes(state::wrapHolders)),
                            state.sweep(),
                            state.sweepLimit(),
                            marks.equals(StoreCommand.NONE) ? null : marks);
                }
                default -> throw new IllegalArgumentException("templateId=" + header.templateId() + ": is unknown");
            };
        } catch (final IndexOutOfBoundsException e) {
            throw new IllegalArgumentException("the message is cut off", e);
        }
    }

    /** Copies a field. The buffer refuses a field that is longer than the rest of the message. */
    static byte[] bytes(final Consumer<DirectBuffer> wrap) {
        final UnsafeBuffer field = new UnsafeBuffer();
        wrap.accept(field);
        final byte[] copy = new byte[field.capacity()];
        field.getBytes(0, copy);
        return copy;
    }
}
