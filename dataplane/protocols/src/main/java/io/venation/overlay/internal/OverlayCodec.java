package io.venation.overlay.internal;

import io.venation.internal.codec.overlay.AnswersDecoder;
import io.venation.internal.codec.overlay.AnswersEncoder;
import io.venation.internal.codec.overlay.BodyDecoder;
import io.venation.internal.codec.overlay.BodyEncoder;
import io.venation.internal.codec.overlay.CompareDecoder;
import io.venation.internal.codec.overlay.CompareEncoder;
import io.venation.internal.codec.overlay.DeliveredDecoder;
import io.venation.internal.codec.overlay.DeliveredEncoder;
import io.venation.internal.codec.overlay.GotDecoder;
import io.venation.internal.codec.overlay.GotEncoder;
import io.venation.internal.codec.overlay.MemberFieldsDecoder;
import io.venation.internal.codec.overlay.MemberFieldsEncoder;
import io.venation.internal.codec.overlay.MemberState;
import io.venation.internal.codec.overlay.MessageHeaderDecoder;
import io.venation.internal.codec.overlay.MessageHeaderEncoder;
import io.venation.internal.codec.overlay.NewsDecoder;
import io.venation.internal.codec.overlay.NewsEncoder;
import io.venation.internal.codec.overlay.PingDecoder;
import io.venation.internal.codec.overlay.PingEncoder;
import io.venation.internal.codec.overlay.PingForDecoder;
import io.venation.internal.codec.overlay.PingForEncoder;
import io.venation.internal.codec.overlay.PongDecoder;
import io.venation.internal.codec.overlay.PongEncoder;
import io.venation.internal.codec.overlay.RecentDecoder;
import io.venation.internal.codec.overlay.RecentEncoder;
import io.venation.internal.codec.overlay.StateDecoder;
import io.venation.internal.codec.overlay.StateEncoder;
import io.venation.internal.codec.overlay.WantDecoder;
import io.venation.internal.codec.overlay.WantEncoder;
import io.venation.node.Signature;
import io.venation.node.internal.Message;
import io.venation.node.internal.MessageCodec;
import io.venation.node.internal.NodeTypes;
import io.venation.node.internal.Payload;
import io.venation.overlay.Member;
import io.venation.overlay.internal.OverlayMessage.Answers;
import io.venation.overlay.internal.OverlayMessage.Body;
import io.venation.overlay.internal.OverlayMessage.Compare;
import io.venation.overlay.internal.OverlayMessage.Delivered;
import io.venation.overlay.internal.OverlayMessage.Got;
import io.venation.overlay.internal.OverlayMessage.News;
import io.venation.overlay.internal.OverlayMessage.Ping;
import io.venation.overlay.internal.OverlayMessage.PingFor;
import io.venation.overlay.internal.OverlayMessage.Pong;
import io.venation.overlay.internal.OverlayMessage.Recent;
import io.venation.overlay.internal.OverlayMessage.State;
import io.venation.overlay.internal.OverlayMessage.Want;
import io.venation.receipt.Digest;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.sbe.MessageEncoderFlyweight;

/**
 * Encodes the messages of the {@link Overlay} and its durable state, as {@code overlay.xml} defines them. A signature
 * contains the key of its node, so most messages leave out the id of a node that has signed.
 */
public final class OverlayCodec implements MessageCodec {
    /** Bytes of the longest message to another node: a whole frame that 16 nodes have passed on. A state can be longer. */
    public static final int MAX_LENGTH = MessageHeaderEncoder.ENCODED_LENGTH
            + BodyEncoder.BLOCK_LENGTH
            + BodyEncoder.ChainEncoder.HEADER_SIZE
            + AuthenticatedMessage.CHAIN_LIMIT * BodyEncoder.ChainEncoder.sbeBlockLength()
            + BodyEncoder.payloadHeaderLength()
            + Payload.LENGTH_LIMIT;

    /** Creates a codec. */
    public OverlayCodec() {}

    @Override
    public int encode(final Message message, final MutableDirectBuffer buffer, final int offset) {
        final MessageHeaderEncoder header = new MessageHeaderEncoder();
        final MessageEncoderFlyweight encoder = switch ((OverlayMessage) message) {
            case final Ping ping ->
                new PingEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .number(ping.number())
                        .hash(ping.hash());
            case final Pong pong ->
                new PongEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .number(pong.number())
                        .hash(pong.hash());
            case final PingFor request -> {
                final PingForEncoder to = new PingForEncoder().wrapAndApplyHeader(buffer, offset, header);
                NodeTypes.put(to.silent(), request.silent());
                yield to;
            }
            case final Answers answer -> {
                final AnswersEncoder to = new AnswersEncoder().wrapAndApplyHeader(buffer, offset, header);
                NodeTypes.put(to.silent(), answer.silent());
                yield to;
            }
            case final News news -> {
                final NewsEncoder to = new NewsEncoder().wrapAndApplyHeader(buffer, offset, header);
                final NewsEncoder.MembersEncoder group =
                        to.membersCount(news.members().size());
                for (final Member member : news.members()) {
                    put(group.next().fields(), member);
                    group.address(member.address()).zone(member.zone());
                }
                yield to;
            }
            case final Compare comparison -> {
                final CompareEncoder to = new CompareEncoder().wrapAndApplyHeader(buffer, offset, header);
                final CompareEncoder.HashesEncoder group =
                        to.hashesCount(comparison.hashes().size());
                comparison.hashes().forEach(hash -> group.next().hash(hash));
                yield to;
            }
            case final Body body ->
                put(new BodyEncoder().wrapAndApplyHeader(buffer, offset, header), body.message(), body.part());
            case final Got got -> {
                final GotEncoder to = new GotEncoder().wrapAndApplyHeader(buffer, offset, header);
                NodeTypes.put(to.id(), got.id());
                yield to;
            }
            case final Delivered delivered -> {
                final DeliveredEncoder to = new DeliveredEncoder().wrapAndApplyHeader(buffer, offset, header);
                NodeTypes.put(to.id(), delivered.id());
                final DeliveredEncoder.SignaturesEncoder group =
                        to.signaturesCount(delivered.votes().size());
                delivered.votes().forEach(vote -> NodeTypes.put(group.next().signature(), vote.signature()));
                yield to;
            }
            case final Recent recent -> {
                final RecentEncoder to = new RecentEncoder().wrapAndApplyHeader(buffer, offset, header);
                final RecentEncoder.IdsEncoder group = to.idsCount(recent.ids().size());
                recent.ids().forEach(id -> NodeTypes.put(group.next().id(), id));
                yield to;
            }
            case final Want request -> {
                final WantEncoder to = new WantEncoder().wrapAndApplyHeader(buffer, offset, header);
                NodeTypes.put(to.id(), request.id());
                yield to;
            }
            case final State state -> {
                final List<Member> members = OverlayMessage.copy(state.members(), State.LIMIT);
                final StateEncoder to = new StateEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .incarnation(state.incarnation());
                final StateEncoder.MembersEncoder group = to.membersCount(members.size());
                for (final Member member : members) {
                    put(group.next().fields(), member);
                    group.address(member.address()).zone(member.zone());
                }
                yield to;
            }
        };
        return encoder.limit() - offset;
    }

    private static void put(final MemberFieldsEncoder to, final Member member) {
        to.incarnation(member.incarnation())
                .state(MemberState.valueOf(member.state().name()));
        NodeTypes.put(to.node(), member.node());
        NodeTypes.put(to.signature(), member.signature());
    }

    private static BodyEncoder put(final BodyEncoder to, final AuthenticatedMessage message, final Part part) {
        to.hop((short) part.hop());
        NodeTypes.put(to.id(), message.id());
        NodeTypes.put(to.signature(), message.signature());
        NodeTypes.put(to.last(), part.last());
        final BodyEncoder.ChainEncoder group = to.chainCount(message.chain().size());
        message.chain().forEach(hop -> NodeTypes.put(group.next().signature(), hop.signature()));
        final byte[] data = message.payload().data();
        return to.putPayload(data, 0, data.length);
    }

    @Override
    public Message decode(final DirectBuffer buffer, final int offset, final int length) {
        try {
            final UnsafeBuffer from = new UnsafeBuffer(buffer, offset, length); // reads nothing behind the message
            final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(from, 0);
            if (header.schemaId() != MessageHeaderDecoder.SCHEMA_ID) {
                throw new IllegalArgumentException("schemaId=" + header.schemaId() + ": is not that of the overlay");
            }
            return switch (header.templateId()) {
                case PingDecoder.TEMPLATE_ID -> {
                    final PingDecoder ping = new PingDecoder().wrapAndApplyHeader(from, 0, header);
                    yield new Ping(ping.number(), ping.hash());
                }
                case PongDecoder.TEMPLATE_ID -> {
                    final PongDecoder pong = new PongDecoder().wrapAndApplyHeader(from, 0, header);
                    yield new Pong(pong.number(), pong.hash());
                }
                case PingForDecoder.TEMPLATE_ID ->
                    new PingFor(NodeTypes.digest(new PingForDecoder()
                            .wrapAndApplyHeader(from, 0, header)
                            .silent()));
                case AnswersDecoder.TEMPLATE_ID ->
                    new Answers(NodeTypes.digest(new AnswersDecoder()
                            .wrapAndApplyHeader(from, 0, header)
                            .silent()));
                case NewsDecoder.TEMPLATE_ID -> {
                    final NewsDecoder.MembersDecoder group = new NewsDecoder()
                            .wrapAndApplyHeader(from, 0, header)
                            .members();
                    yield new News(NodeTypes.list(
                            group,
                            group.count(),
                            News.LIMIT,
                            entry -> member(entry.fields(), entry.address(), entry.zone())));
                }
                case CompareDecoder.TEMPLATE_ID -> {
                    final CompareDecoder.HashesDecoder group = new CompareDecoder()
                            .wrapAndApplyHeader(from, 0, header)
                            .hashes();
                    yield new Compare(NodeTypes.list(
                            group, group.count(), Members.RANGE_COUNT, CompareDecoder.HashesDecoder::hash));
                }
                case BodyDecoder.TEMPLATE_ID -> body(new BodyDecoder().wrapAndApplyHeader(from, 0, header));
                case GotDecoder.TEMPLATE_ID ->
                    new Got(NodeTypes.digest(
                            new GotDecoder().wrapAndApplyHeader(from, 0, header).id()));
                case DeliveredDecoder.TEMPLATE_ID -> {
                    final DeliveredDecoder delivered = new DeliveredDecoder().wrapAndApplyHeader(from, 0, header);
                    final DeliveredDecoder.SignaturesDecoder group = delivered.signatures();
                    yield new Delivered(
                            NodeTypes.digest(delivered.id()),
                            NodeTypes.list(
                                    group, group.count(), Delivered.LIMIT, entry -> NodeTypes.vote(entry.signature())));
                }
                case RecentDecoder.TEMPLATE_ID -> {
                    final RecentDecoder.IdsDecoder group = new RecentDecoder()
                            .wrapAndApplyHeader(from, 0, header)
                            .ids();
                    yield new Recent(
                            NodeTypes.list(group, group.count(), Recent.LIMIT, entry -> NodeTypes.digest(entry.id())));
                }
                case WantDecoder.TEMPLATE_ID ->
                    new Want(NodeTypes.digest(new WantDecoder()
                            .wrapAndApplyHeader(from, 0, header)
                            .id()));
                case StateDecoder.TEMPLATE_ID -> {
                    final StateDecoder state = new StateDecoder().wrapAndApplyHeader(from, 0, header);
                    final StateDecoder.MembersDecoder group = state.members();
                    yield new State(
                            state.incarnation(),
                            NodeTypes.list(
                                    group,
                                    group.count(),
                                    State.LIMIT,
                                    entry -> member(entry.fields(), entry.address(), entry.zone())));
                }
                default -> throw new IllegalArgumentException("templateId=" + header.templateId() + ": is unknown");
            };
        } catch (final IndexOutOfBoundsException e) {
            throw new IllegalArgumentException("the message is cut off", e);
        }
    }

    private static Member member(final MemberFieldsDecoder fields, final String address, final String zone) {
        return new Member(
                NodeTypes.digest(fields.node()),
                address,
                zone,
                fields.incarnation(),
                NodeTypes.signature(fields.signature()),
                Member.State.valueOf(fields.state().name()));
    }

    private static Body body(final BodyDecoder body) {
        final Digest id = NodeTypes.digest(body.id());
        final Signature signature = NodeTypes.signature(body.signature());
        final Part part = new Part(body.hop(), NodeTypes.digest(body.last()));
        final BodyDecoder.ChainDecoder group = body.chain();
        final List<AuthenticatedMessage.Hop> chain =
                NodeTypes.list(group, group.count(), AuthenticatedMessage.CHAIN_LIMIT, entry -> {
                    final Signature hop = NodeTypes.signature(entry.signature());
                    return new AuthenticatedMessage.Hop(hop.node(), hop);
                });
        final int length = body.payloadLength();
        if (length < 0 || length > Payload.LENGTH_LIMIT) {
            throw new IllegalArgumentException("payloadLength=" + length + ": must be at most " + Payload.LENGTH_LIMIT);
        }
        final byte[] data = new byte[length];
        body.getPayload(data, 0, length);
        return new Body(new AuthenticatedMessage(id, signature.node(), Payload.of(data), signature, chain), part);
    }
}
