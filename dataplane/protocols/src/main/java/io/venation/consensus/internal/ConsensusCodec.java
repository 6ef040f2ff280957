package io.venation.consensus.internal;

import io.venation.consensus.internal.ConsensusMessage.Accusation;
import io.venation.consensus.internal.ConsensusMessage.Answered;
import io.venation.consensus.internal.ConsensusMessage.Commands;
import io.venation.consensus.internal.ConsensusMessage.Durable;
import io.venation.consensus.internal.ConsensusMessage.EpochState;
import io.venation.consensus.internal.ConsensusMessage.Epochs;
import io.venation.consensus.internal.ConsensusMessage.Found;
import io.venation.consensus.internal.ConsensusMessage.GiveUp;
import io.venation.consensus.internal.ConsensusMessage.InEpoch;
import io.venation.consensus.internal.ConsensusMessage.Offer;
import io.venation.consensus.internal.ConsensusMessage.Prepare;
import io.venation.consensus.internal.ConsensusMessage.Progress;
import io.venation.consensus.internal.ConsensusMessage.Proposal;
import io.venation.consensus.internal.ConsensusMessage.Ready;
import io.venation.consensus.internal.ConsensusMessage.Vote;
import io.venation.consensus.internal.ConsensusMessage.Want;
import io.venation.internal.codec.consensus.AccusationDecoder;
import io.venation.internal.codec.consensus.AccusationEncoder;
import io.venation.internal.codec.consensus.AnsweredDecoder;
import io.venation.internal.codec.consensus.AnsweredEncoder;
import io.venation.internal.codec.consensus.CommandsDecoder;
import io.venation.internal.codec.consensus.CommandsEncoder;
import io.venation.internal.codec.consensus.DurableDecoder;
import io.venation.internal.codec.consensus.DurableEncoder;
import io.venation.internal.codec.consensus.EpochStateDecoder;
import io.venation.internal.codec.consensus.EpochStateEncoder;
import io.venation.internal.codec.consensus.EpochsDecoder;
import io.venation.internal.codec.consensus.EpochsEncoder;
import io.venation.internal.codec.consensus.FoundDecoder;
import io.venation.internal.codec.consensus.FoundEncoder;
import io.venation.internal.codec.consensus.GiveUpDecoder;
import io.venation.internal.codec.consensus.GiveUpEncoder;
import io.venation.internal.codec.consensus.InEpochDecoder;
import io.venation.internal.codec.consensus.InEpochEncoder;
import io.venation.internal.codec.consensus.MessageHeaderDecoder;
import io.venation.internal.codec.consensus.MessageHeaderEncoder;
import io.venation.internal.codec.consensus.OfferDecoder;
import io.venation.internal.codec.consensus.OfferEncoder;
import io.venation.internal.codec.consensus.PrepareDecoder;
import io.venation.internal.codec.consensus.PrepareEncoder;
import io.venation.internal.codec.consensus.ProgressDecoder;
import io.venation.internal.codec.consensus.ProgressEncoder;
import io.venation.internal.codec.consensus.ProposalDecoder;
import io.venation.internal.codec.consensus.ProposalEncoder;
import io.venation.internal.codec.consensus.ReadyDecoder;
import io.venation.internal.codec.consensus.ReadyEncoder;
import io.venation.internal.codec.consensus.VoteDecoder;
import io.venation.internal.codec.consensus.VoteEncoder;
import io.venation.internal.codec.consensus.WantDecoder;
import io.venation.internal.codec.consensus.WantEncoder;
import io.venation.ledger.Epoch;
import io.venation.node.Signature;
import io.venation.node.internal.Message;
import io.venation.node.internal.MessageCodec;
import io.venation.node.internal.NodeTypes;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.sbe.MessageEncoderFlyweight;

/** Encodes the messages of {@link ReceiptConsensus} and its durable state, as {@code consensus.xml} defines them. */
public final class ConsensusCodec implements MessageCodec {
    /** Creates a codec. */
    public ConsensusCodec() {}

    /** Returns whether a message requests frames. Its answer can be hundreds of times as long. */
    public static boolean requestsFrames(final Message message) {
        return message instanceof final InEpoch sent && sent.message() instanceof Want;
    }

    @Override
    public int encode(final Message message, final MutableDirectBuffer buffer, final int offset) {
        final MessageHeaderEncoder header = new MessageHeaderEncoder();
        final MessageEncoderFlyweight encoder = switch ((ConsensusMessage) message) {
            case final Proposal proposal -> {
                final byte[] block = ConsensusTypes.toBytes(proposal.block());
                final ProposalEncoder to = new ProposalEncoder().wrapAndApplyHeader(buffer, offset, header);
                NodeTypes.put(to.signature(), proposal.signature());
                yield to.putBlock(block, 0, block.length);
            }
            case final Vote vote -> {
                final VoteEncoder to = new VoteEncoder().wrapAndApplyHeader(buffer, offset, header);
                ConsensusTypes.write(vote.ballot(), to.ballot());
                NodeTypes.put(to.signature(), vote.signature());
                yield to;
            }
            case final GiveUp giveUp -> {
                final byte[] highest = ConsensusTypes.toBytes(giveUp.highest());
                final GiveUpEncoder to = new GiveUpEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .round(giveUp.round())
                        .certifiedRound(giveUp.certifiedRound());
                NodeTypes.put(to.signature(), giveUp.signature());
                yield to.putHighest(highest, 0, highest.length);
            }
            case final Progress progress -> {
                final byte[] highest = ConsensusTypes.toBytes(progress.highest());
                final byte[] timeouts = ConsensusTypes.toBytes(progress.timeouts());
                yield new ProgressEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .putHighest(highest, 0, highest.length)
                        .putTimeouts(timeouts, 0, timeouts.length);
            }
            case final Commands commands -> {
                final CommandFrame frame = commands.frame();
                final CommandsEncoder to = new CommandsEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .number(frame.number());
                NodeTypes.put(to.signature(), frame.signature());
                final byte[] group = ConsensusTypes.toBytes(frame.group());
                yield to.putEntry(frame.entry(), 0, frame.entry().length).putGroup(group, 0, group.length);
            }
            case final Want want -> {
                final WantEncoder to = new WantEncoder().wrapAndApplyHeader(buffer, offset, header);
                NodeTypes.put(to.block(), want.block());
                final WantEncoder.FramesEncoder group =
                        to.framesCount(want.frames().size());
                want.frames().forEach(frame -> NodeTypes.put(group.next().digest(), frame));
                yield to;
            }
            case final Offer offer -> {
                final OfferEncoder to = new OfferEncoder().wrapAndApplyHeader(buffer, offset, header);
                final OfferEncoder.FramesEncoder group =
                        to.framesCount(offer.frames().size());
                offer.frames().forEach(frame -> NodeTypes.put(group.next().digest(), frame));
                yield to;
            }
            case final Found found -> {
                final byte[] block = ConsensusTypes.toBytes(found.block());
                yield new FoundEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .putBlock(block, 0, block.length);
            }
            case final Accusation accusation -> {
                final byte[] evidence = accusation.evidence().toBytes();
                yield new AccusationEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .putEvidence(evidence, 0, evidence.length);
            }
            case final InEpoch sent -> {
                final InEpochEncoder to = new InEpochEncoder().wrapAndApplyHeader(buffer, offset, header);
                NodeTypes.put(to.epoch(), sent.epoch());
                to.limit(putInner(sent.message(), buffer, to.limit()));
                yield to;
            }
            case final Prepare prepare -> {
                final byte[] next = prepare.next().toBytes();
                yield new PrepareEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .putNext(next, 0, next.length);
            }
            case final Ready ready -> {
                final ReadyEncoder to = new ReadyEncoder().wrapAndApplyHeader(buffer, offset, header);
                NodeTypes.put(to.epoch(), ready.epoch());
                yield to;
            }
            case final Answered answered -> {
                final AnsweredEncoder to = new AnsweredEncoder().wrapAndApplyHeader(buffer, offset, header);
                NodeTypes.put(to.epoch(), answered.epoch());
                yield to.putAnswer(answered.answer(), 0, answered.answer().length);
            }
            case final Epochs epochs -> {
                final EpochsEncoder to = new EpochsEncoder().wrapAndApplyHeader(buffer, offset, header);
                final EpochsEncoder.StatesEncoder group =
                        to.statesCount(epochs.states().size());
                for (final EpochState each : epochs.states()) {
                    final byte[] epoch = each.epoch().toBytes();
                    group.next().putEpoch(epoch, 0, epoch.length);
                    to.limit(putInner(each.state(), buffer, to.limit()));
                }
                yield to;
            }
            case final EpochState changed -> {
                final byte[] epoch = changed.epoch().toBytes();
                final EpochStateEncoder to = new EpochStateEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .putEpoch(epoch, 0, epoch.length);
                to.limit(putInner(changed.state(), buffer, to.limit()));
                yield to;
            }
            case final Durable durable ->
                write(durable, new DurableEncoder().wrapAndApplyHeader(buffer, offset, header));
        };
        return encoder.limit() - offset;
    }

    /** Encodes a message as the bytes of a field, without a copy of its frames. Returns the end. */
    private int putInner(final ConsensusMessage message, final MutableDirectBuffer buffer, final int offset) {
        final int length = encode(message, buffer, offset + Integer.BYTES);
        buffer.putInt(offset, length, ByteOrder.LITTLE_ENDIAN);
        return offset + Integer.BYTES + length;
    }

    private static DurableEncoder write(final Durable durable, final DurableEncoder to) {
        final SafetyRules.State safety = durable.safety();
        final byte[] highest = ConsensusTypes.toBytes(durable.highest());
        to.lastRound(safety.lastRound()).lockedRound(safety.lockedRound());
        ConsensusTypes.write(safety.ballot(), to.ballot());
        to.applied().round(durable.saved().round()).timeMs(durable.saved().timeMs());
        NodeTypes.put(to.applied().block(), durable.saved().block());
        final DurableEncoder.BlocksEncoder blocks =
                to.blocksCount(durable.blocks().size());
        for (final Block each : durable.blocks()) {
            final byte[] block = ConsensusTypes.toBytes(each);
            blocks.next().putBlock(block, 0, block.length);
        }
        final DurableEncoder.FramesEncoder frames =
                to.framesCount(durable.frames().size());
        final ExpandableArrayBuffer groups = new ExpandableArrayBuffer();
        int groupsLength = 0;
        for (final CommandFrame frame : durable.frames()) {
            final byte[] group = ConsensusTypes.toBytes(frame.group());
            groups.putByte(groupsLength, (byte) frame.group().size());
            groups.putBytes(groupsLength + 1, group);
            groupsLength += 1 + group.length;
            NodeTypes.put(frames.next().number(frame.number()).signature(), frame.signature());
            frames.putEntry(frame.entry(), 0, frame.entry().length);
        }
        final byte[] timeouts = ConsensusTypes.toBytes(durable.timeouts());
        return to.putHighest(highest, 0, highest.length)
                .putState(durable.state(), 0, durable.state().length)
                .putTimeouts(timeouts, 0, timeouts.length)
                .putGroups(groups, 0, groupsLength);
    }

    @Override
    public Message decode(final DirectBuffer buffer, final int offset, final int length) {
        try {
            final UnsafeBuffer from = new UnsafeBuffer(buffer, offset, length); // reads nothing behind the message
            final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(from, 0);
            if (header.schemaId() != MessageHeaderDecoder.SCHEMA_ID) {
                throw new IllegalArgumentException("schemaId=" + header.schemaId() + ": is not that of the consensus");
            }
            return decode(from, header);
        } catch (final IndexOutOfBoundsException e) {
            throw new IllegalArgumentException("the message is cut off", e);
        }
    }

    private static ConsensusMessage decode(final UnsafeBuffer from, final MessageHeaderDecoder header) {
        return switch (header.templateId()) {
            case ProposalDecoder.TEMPLATE_ID -> {
                final ProposalDecoder proposal = new ProposalDecoder().wrapAndApplyHeader(from, 0, header);
                final Signature signature = NodeTypes.signature(proposal.signature());
                final byte[] block = bytes(proposal.blockLength(), from);
                proposal.getBlock(block, 0, block.length);
                yield new Proposal(ConsensusTypes.block(block), signature);
            }
            case VoteDecoder.TEMPLATE_ID -> {
                final VoteDecoder vote = new VoteDecoder().wrapAndApplyHeader(from, 0, header);
                yield new Vote(ConsensusTypes.read(vote.ballot()), NodeTypes.signature(vote.signature()));
            }
            case GiveUpDecoder.TEMPLATE_ID -> {
                final GiveUpDecoder giveUp = new GiveUpDecoder().wrapAndApplyHeader(from, 0, header);
                final byte[] highest = bytes(giveUp.highestLength(), from);
                giveUp.getHighest(highest, 0, highest.length);
                yield new GiveUp(
                        giveUp.round(),
                        giveUp.certifiedRound(),
                        ConsensusTypes.blockCertificate(highest),
                        NodeTypes.signature(giveUp.signature()));
            }
            case ProgressDecoder.TEMPLATE_ID -> {
                final ProgressDecoder progress = new ProgressDecoder().wrapAndApplyHeader(from, 0, header);
                final byte[] highest = bytes(progress.highestLength(), from);
                progress.getHighest(highest, 0, highest.length);
                final byte[] timeouts = bytes(progress.timeoutsLength(), from);
                progress.getTimeouts(timeouts, 0, timeouts.length);
                yield new Progress(
                        ConsensusTypes.blockCertificate(highest), ConsensusTypes.timeoutCertificate(timeouts));
            }
            case CommandsDecoder.TEMPLATE_ID -> {
                final CommandsDecoder commands = new CommandsDecoder().wrapAndApplyHeader(from, 0, header);
                final Signature signature = NodeTypes.signature(commands.signature());
                final long number = commands.number();
                final byte[] entry = new byte[ConsensusTypes.length(commands.entryLength(), CommandFrame.ENTRY_LIMIT)];
                commands.getEntry(entry, 0, entry.length);
                final byte[] group = bytes(commands.limit() < from.capacity() ? commands.groupLength() : 0, from);
                if (group.length > 0) {
                    commands.getGroup(group, 0, group.length);
                }
                final List<Digest> ids = ConsensusTypes.ids(group, 0, group.length / ReceiptLayout.DIGEST_LENGTH);
                yield new Commands(new CommandFrame(signature.node(), number, entry, signature, ids));
            }
            case WantDecoder.TEMPLATE_ID -> {
                final WantDecoder want = new WantDecoder().wrapAndApplyHeader(from, 0, header);
                final Digest block = NodeTypes.digest(want.block());
                final WantDecoder.FramesDecoder group = want.frames();
                yield new Want(
                        block,
                        NodeTypes.list(
                                group, group.count(), Block.FRAME_LIMIT, entry -> NodeTypes.digest(entry.digest())));
            }
            case OfferDecoder.TEMPLATE_ID -> {
                final OfferDecoder.FramesDecoder group =
                        new OfferDecoder().wrapAndApplyHeader(from, 0, header).frames();
                yield new Offer(NodeTypes.list(
                        group, group.count(), Block.FRAME_LIMIT, entry -> NodeTypes.digest(entry.digest())));
            }
            case FoundDecoder.TEMPLATE_ID -> {
                final FoundDecoder found = new FoundDecoder().wrapAndApplyHeader(from, 0, header);
                final byte[] block = bytes(found.blockLength(), from);
                found.getBlock(block, 0, block.length);
                yield new Found(ConsensusTypes.block(block));
            }
            case AccusationDecoder.TEMPLATE_ID -> {
                final AccusationDecoder accusation = new AccusationDecoder().wrapAndApplyHeader(from, 0, header);
                final byte[] evidence = bytes(accusation.evidenceLength(), from);
                accusation.getEvidence(evidence, 0, evidence.length);
                yield new Accusation(Evidence.parse(evidence));
            }
            case InEpochDecoder.TEMPLATE_ID -> {
                final InEpochDecoder sent = new InEpochDecoder().wrapAndApplyHeader(from, 0, header);
                final Digest epoch = NodeTypes.digest(sent.epoch());
                final byte[] content = bytes(sent.messageLength(), from);
                sent.getMessage(content, 0, content.length);
                yield new InEpoch(epoch, inner(content));
            }
            case PrepareDecoder.TEMPLATE_ID -> {
                final PrepareDecoder prepare = new PrepareDecoder().wrapAndApplyHeader(from, 0, header);
                final byte[] next = bytes(prepare.nextLength(), from);
                prepare.getNext(next, 0, next.length);
                yield new Prepare(Epoch.parse(next));
            }
            case ReadyDecoder.TEMPLATE_ID ->
                new Ready(NodeTypes.digest(
                        new ReadyDecoder().wrapAndApplyHeader(from, 0, header).epoch()));
            case AnsweredDecoder.TEMPLATE_ID -> {
                final AnsweredDecoder answered = new AnsweredDecoder().wrapAndApplyHeader(from, 0, header);
                final Digest epoch = NodeTypes.digest(answered.epoch());
                final byte[] answer = bytes(answered.answerLength(), from);
                answered.getAnswer(answer, 0, answer.length);
                yield new Answered(epoch, answer);
            }
            case EpochsDecoder.TEMPLATE_ID -> {
                final EpochsDecoder.StatesDecoder group =
                        new EpochsDecoder().wrapAndApplyHeader(from, 0, header).states();
                yield new Epochs(NodeTypes.list(group, group.count(), Integer.MAX_VALUE, entry -> {
                    final byte[] epoch = bytes(entry.epochLength(), from);
                    entry.getEpoch(epoch, 0, epoch.length);
                    final byte[] state = bytes(entry.stateLength(), from);
                    entry.getState(state, 0, state.length);
                    return new EpochState(Epoch.parse(epoch), (Durable) inner(state));
                }));
            }
            case EpochStateDecoder.TEMPLATE_ID -> {
                final EpochStateDecoder changed = new EpochStateDecoder().wrapAndApplyHeader(from, 0, header);
                final byte[] epoch = bytes(changed.epochLength(), from);
                changed.getEpoch(epoch, 0, epoch.length);
                final byte[] state = bytes(changed.stateLength(), from);
                changed.getState(state, 0, state.length);
                yield new EpochState(Epoch.parse(epoch), (Durable) inner(state));
            }
            case DurableDecoder.TEMPLATE_ID -> durable(new DurableDecoder().wrapAndApplyHeader(from, 0, header), from);
            default -> throw new IllegalArgumentException("templateId=" + header.templateId() + ": is unknown");
        };
    }

    /** Decodes a message inside of another one. It contains no third one, so a hostile node cannot exhaust the stack. */
    private static ConsensusMessage inner(final byte... bytes) {
        final UnsafeBuffer content = new UnsafeBuffer(bytes);
        final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(content, 0);
        if (header.schemaId() != MessageHeaderDecoder.SCHEMA_ID
                || header.templateId() >= InEpochDecoder.TEMPLATE_ID
                        && header.templateId() <= EpochStateDecoder.TEMPLATE_ID) {
            throw new IllegalArgumentException("templateId=" + header.templateId() + ": cannot be inside a message");
        }
        return decode(content, header);
    }

    private static byte[] bytes(final int length, final DirectBuffer message) {
        return new byte[ConsensusTypes.length(length, message.capacity())];
    }

    private static Durable durable(final DurableDecoder durable, final DirectBuffer from) {
        final SafetyRules.State safety = new SafetyRules.State(
                durable.lastRound(), durable.lockedRound(), ConsensusTypes.read(durable.ballot()));
        final DecidedBlock saved = new DecidedBlock(
                durable.applied().round(),
                NodeTypes.digest(durable.applied().block()),
                durable.applied().timeMs());
        final DurableDecoder.BlocksDecoder blocks = durable.blocks();
        final List<Block> unsaved = NodeTypes.list(blocks, blocks.count(), Integer.MAX_VALUE, entry -> {
            final byte[] block = bytes(entry.blockLength(), from);
            entry.getBlock(block, 0, block.length);
            return ConsensusTypes.block(block);
        });
        final DurableDecoder.FramesDecoder frames = durable.frames();
        final List<CommandFrame> entries = NodeTypes.list(frames, frames.count(), Integer.MAX_VALUE, entry -> {
            final Signature signature = NodeTypes.signature(entry.signature());
            final long number = entry.number();
            final byte[] bytes = bytes(entry.entryLength(), from);
            entry.getEntry(bytes, 0, bytes.length);
            return new CommandFrame(signature.node(), number, bytes, signature);
        });
        final byte[] highest = bytes(durable.highestLength(), from);
        durable.getHighest(highest, 0, highest.length);
        final byte[] state = bytes(durable.stateLength(), from);
        durable.getState(state, 0, state.length);
        final byte[] timeouts = bytes(durable.timeoutsLength(), from);
        durable.getTimeouts(timeouts, 0, timeouts.length);
        return new Durable(
                safety,
                ConsensusTypes.blockCertificate(highest),
                ConsensusTypes.timeoutCertificate(timeouts),
                saved,
                state,
                unsaved,
                durable.limit() < from.capacity() ? withGroups(entries, durable, from) : entries);
    }

    private static List<CommandFrame> withGroups(
            final List<CommandFrame> frames, final DurableDecoder durable, final DirectBuffer from) {
        final byte[] groups = bytes(durable.groupsLength(), from);
        durable.getGroups(groups, 0, groups.length);
        final List<CommandFrame> all = new ArrayList<>();
        int offset = 0;
        for (final CommandFrame each : frames) {
            final int count = Byte.toUnsignedInt(groups[offset]);
            final List<Digest> group = ConsensusTypes.ids(groups, offset + 1, count);
            all.add(new CommandFrame(each.node(), each.number(), each.entry(), each.signature(), group));
            offset += 1 + count * ReceiptLayout.DIGEST_LENGTH;
        }
        return all;
    }
}
