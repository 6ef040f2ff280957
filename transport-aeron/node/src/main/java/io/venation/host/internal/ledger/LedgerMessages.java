package io.venation.host.internal.ledger;

import io.venation.consensus.internal.ConsensusCodec;
import io.venation.frame.LatticeFrame;
import io.venation.host.internal.connection.DigestCodec;
import io.venation.host.internal.runtime.Inbox;
import io.venation.host.internal.runtime.NodeThread;
import io.venation.internal.codec.cluster.BooleanType;
import io.venation.internal.codec.cluster.FrameDecoder;
import io.venation.internal.codec.cluster.GetFramesDecoder;
import io.venation.internal.codec.cluster.LogLostDecoder;
import io.venation.internal.codec.cluster.MessageHeaderDecoder;
import io.venation.internal.codec.cluster.PrepareDecoder;
import io.venation.internal.codec.cluster.PresentDecoder;
import io.venation.internal.codec.cluster.ProbingDecoder;
import io.venation.internal.codec.cluster.ReceiptDecoder;
import io.venation.internal.codec.consensus.ProposalDecoder;
import io.venation.internal.codec.ledger.VoteDecoder;
import io.venation.ledger.CommitReceipt;
import io.venation.ledger.Epoch;
import io.venation.ledger.internal.LedgerCodec;
import io.venation.ledger.internal.LedgerNode;
import io.venation.node.internal.Message;
import io.venation.node.internal.Protocol;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;

/** Decodes the messages of other nodes about the ledger, and passes them to its thread. Thread-safe. */
public final class LedgerMessages {
    /** A node sends at most two requests at a time, of about 2 KiB each. */
    private static final int FRAME_REQUEST_LIMIT = 8 << 10;

    private final LedgerCodec codec = new LedgerCodec();
    private final ConsensusCodec consensusCodec = new ConsensusCodec();
    private final Inbox inbox;
    /** For requests of frames, which take much time for their length. */
    private final Inbox frameInbox;
    /** The same for the requests of the consensus. */
    private final Inbox wantInbox;

    private final LedgerFrames frames;
    private final EpochPlan plan;
    private final UdpCheck udp;
    private final Protocol consensus;
    private final Supplier<LedgerNode> node;
    private volatile Digest lastVoter;

    /**
     * Creates a decoder.
     *
     * @param thread of the ledger.
     * @param frames receives frames, and requests of frames.
     * @param plan   receives the state of the members.
     * @param udp    receives the reports about UDP.
     * @param consensus receives the messages of members that do not trust each other.
     * @param node   returns the node, which receives all other messages. Only the thread of the ledger uses it.
     */
    LedgerMessages(
            final NodeThread thread,
            final LedgerFrames frames,
            final EpochPlan plan,
            final UdpCheck udp,
            final Protocol consensus,
            final Supplier<LedgerNode> node) {
        inbox = new Inbox(thread, Inbox.LIMIT);
        frameInbox = new Inbox(thread, FRAME_REQUEST_LIMIT);
        wantInbox = new Inbox(thread, FRAME_REQUEST_LIMIT);
        this.frames = frames;
        this.plan = plan;
        this.udp = udp;
        this.consensus = consensus;
        this.node = node;
    }

    /** Returns whether a message belongs to the ledger. */
    public static boolean isFor(final DirectBuffer message) {
        final int schemaId = new MessageHeaderDecoder().wrap(message, 0).schemaId();
        return schemaId == MessageHeaderDecoder.SCHEMA_ID
                || schemaId == VoteDecoder.SCHEMA_ID
                || schemaId == ProposalDecoder.SCHEMA_ID;
    }

    /** Returns the sender of the last message for the consensus, or null. */
    Digest lastVoter() {
        return lastVoter;
    }

    /** Decodes a message of another node, and passes it on. */
    public void receive(final Digest from, final DirectBuffer message, final int length) {
        final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(message, 0);
        try {
            if (header.schemaId() == VoteDecoder.SCHEMA_ID) {
                final Message decoded = codec.decode(message, 0, length);
                inbox.add(from, length, () -> node.get().onMessage(from, decoded));
                return;
            }
            if (header.schemaId() == ProposalDecoder.SCHEMA_ID) {
                final Message decoded = consensusCodec.decode(message, 0, length);
                lastVoter = from;
                final Inbox target = ConsensusCodec.requestsFrames(decoded) ? wantInbox : inbox;
                target.add(from, length, () -> consensus.onMessage(from, decoded));
                return;
            }
            switch (header.templateId()) {
                case GetFramesDecoder.TEMPLATE_ID -> {
                    final GetFramesDecoder request = new GetFramesDecoder().wrapAndApplyHeader(message, 0, header);
                    final byte[] digests = new byte
                            [Math.clamp(
                                    request.digestsLength(),
                                    0,
                                    PeerFrames.REQUEST_LIMIT * ReceiptLayout.DIGEST_LENGTH)];
                    request.getDigests(digests, 0, digests.length);
                    frameInbox.add(from, length, () -> frames.send(from, digests));
                }
                case FrameDecoder.TEMPLATE_ID -> {
                    final FrameDecoder answer = new FrameDecoder().wrapAndApplyHeader(message, 0, header);
                    final Digest digest = DigestCodec.digest(answer::getDigest);
                    final byte[] frame =
                            new byte[answer.frameLength() == LatticeFrame.LENGTH ? LatticeFrame.LENGTH : 0];
                    answer.getFrame(frame, 0, frame.length);
                    frames.onFrame(from, digest, frame);
                }
                case PrepareDecoder.TEMPLATE_ID -> {
                    final PrepareDecoder prepare = new PrepareDecoder().wrapAndApplyHeader(message, 0, header);
                    final byte[] bytes = new byte[Math.clamp(prepare.epochLength(), 0, length)];
                    prepare.getEpoch(bytes, 0, bytes.length);
                    final Epoch next = Epoch.parse(bytes);
                    inbox.add(from, length, () -> node.get().prepare(from, next));
                }
                case ReceiptDecoder.TEMPLATE_ID -> {
                    final ReceiptDecoder receipt = new ReceiptDecoder().wrapAndApplyHeader(message, 0, header);
                    final byte[] bytes = new byte[Math.clamp(receipt.receiptLength(), 0, length)];
                    receipt.getReceipt(bytes, 0, bytes.length);
                    final CommitReceipt decoded = CommitReceipt.parse(bytes);
                    inbox.add(from, length, () -> {
                        if (node.get().needsReceipts()
                                && node.get().history().epochs().stream()
                                        .anyMatch(epoch -> epoch.members().contains(from))) {
                            node.get().onReceipt(from, decoded);
                        }
                    });
                }
                case PresentDecoder.TEMPLATE_ID -> inbox.add(from, length, () -> plan.onPresent(from));
                case LogLostDecoder.TEMPLATE_ID -> inbox.add(from, length, () -> plan.onLogLost(from));
                case ProbingDecoder.TEMPLATE_ID -> {
                    final ProbingDecoder probing = new ProbingDecoder().wrapAndApplyHeader(message, 0, header);
                    final UdpCheck.Report report = new UdpCheck.Report(
                            probing.isSearching() == BooleanType.T,
                            probing.isUnanswered() == BooleanType.T,
                            probing.missesLog() == BooleanType.T);
                    inbox.add(from, length, () -> udp.onReport(from, report));
                }
                default -> {
                    // of a newer version
                }
            }
        } catch (final IllegalArgumentException | IndexOutOfBoundsException e) {
            // of a newer version, or of a faulty node
        }
    }
}
