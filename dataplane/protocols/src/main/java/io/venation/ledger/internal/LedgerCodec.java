package io.venation.ledger.internal;

import io.venation.internal.codec.ledger.ConfirmDecoder;
import io.venation.internal.codec.ledger.ConfirmEncoder;
import io.venation.internal.codec.ledger.HeadDecoder;
import io.venation.internal.codec.ledger.HeadEncoder;
import io.venation.internal.codec.ledger.HistoryDecoder;
import io.venation.internal.codec.ledger.HistoryEncoder;
import io.venation.internal.codec.ledger.MessageHeaderDecoder;
import io.venation.internal.codec.ledger.MessageHeaderEncoder;
import io.venation.internal.codec.ledger.ProofDecoder;
import io.venation.internal.codec.ledger.ProofEncoder;
import io.venation.internal.codec.ledger.VoteDecoder;
import io.venation.internal.codec.ledger.VoteEncoder;
import io.venation.internal.codec.ledger.WantProofDecoder;
import io.venation.internal.codec.ledger.WantProofEncoder;
import io.venation.ledger.Epoch;
import io.venation.ledger.EpochProof;
import io.venation.ledger.LedgerState;
import io.venation.ledger.Recovery;
import io.venation.ledger.internal.LedgerMessage.Confirm;
import io.venation.ledger.internal.LedgerMessage.Head;
import io.venation.ledger.internal.LedgerMessage.History;
import io.venation.ledger.internal.LedgerMessage.Proof;
import io.venation.ledger.internal.LedgerMessage.Vote;
import io.venation.ledger.internal.LedgerMessage.WantProof;
import io.venation.node.internal.Message;
import io.venation.node.internal.MessageCodec;
import io.venation.node.internal.NodeTypes;
import io.venation.receipt.Digest;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.sbe.MessageEncoderFlyweight;

/** Encodes the messages of a {@link LedgerNode} and its durable state, as {@code ledger.xml} defines them. */
public final class LedgerCodec implements MessageCodec {
    /** Creates a codec. */
    public LedgerCodec() {}

    @Override
    public int encode(final Message message, final MutableDirectBuffer buffer, final int offset) {
        if (message instanceof final BranchMessage writes) {
            return BranchCodec.encode(writes, buffer, offset).limit() - offset;
        }
        final MessageHeaderEncoder header = new MessageHeaderEncoder();
        final MessageEncoderFlyweight encoder = switch ((LedgerMessage) message) {
            case final Vote vote -> {
                final VoteEncoder to = new VoteEncoder().wrapAndApplyHeader(buffer, offset, header);
                vote.state().write(to.state());
                NodeTypes.put(to.signature(), vote.signature());
                yield to;
            }
            case final Head head -> write(head, new HeadEncoder().wrapAndApplyHeader(buffer, offset, header));
            case final WantProof request ->
                new WantProofEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .epoch(request.epoch());
            case final Proof sent -> {
                final byte[] proof = sent.proof().toBytes();
                yield new ProofEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .putProof(proof, 0, proof.length);
            }
            case final Confirm sent -> {
                final byte[] recovery = sent.recovery().toBytes();
                yield new ConfirmEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .putRecovery(recovery, 0, recovery.length);
            }
            case final History history -> {
                final HistoryEncoder to = new HistoryEncoder().wrapAndApplyHeader(buffer, offset, header);
                final HistoryEncoder.ProofsEncoder group =
                        to.proofsCount(history.proofs().size());
                for (final EpochProof each : history.proofs()) {
                    final byte[] proof = each.toBytes();
                    group.next().putProof(proof, 0, proof.length);
                }
                final ExpandableArrayBuffer head = new ExpandableArrayBuffer();
                final int length = history.copy() == null
                        ? 0
                        : write(history.copy(), new HeadEncoder().wrap(head, 0)).limit();
                to.putHead(head, 0, length);
                final byte[] branch = history.branch() == null
                        ? new byte[0]
                        : history.branch().toBytes();
                yield to.putBranch(branch, 0, branch.length);
            }
        };
        return encoder.limit() - offset;
    }

    private static HeadEncoder write(final Head head, final HeadEncoder to) {
        head.state().write(to.state());
        final HeadEncoder.SignaturesEncoder group =
                to.signaturesCount(head.votes().size());
        head.votes().forEach(vote -> NodeTypes.put(group.next().signature(), vote.signature()));
        return to;
    }

    @Override
    public Message decode(final DirectBuffer buffer, final int offset, final int length) {
        try {
            final UnsafeBuffer from = new UnsafeBuffer(buffer, offset, length); // reads nothing behind the message
            final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(from, 0);
            if (header.schemaId() != MessageHeaderDecoder.SCHEMA_ID) {
                throw new IllegalArgumentException("schemaId=" + header.schemaId() + ": is not that of the ledger");
            }
            return switch (header.templateId()) {
                case VoteDecoder.TEMPLATE_ID -> {
                    final VoteDecoder vote = new VoteDecoder().wrapAndApplyHeader(from, 0, header);
                    yield new Vote(LedgerState.read(vote.state()), NodeTypes.signature(vote.signature()));
                }
                case HeadDecoder.TEMPLATE_ID -> head(new HeadDecoder().wrapAndApplyHeader(from, 0, header));
                case WantProofDecoder.TEMPLATE_ID ->
                    new WantProof(new WantProofDecoder()
                            .wrapAndApplyHeader(from, 0, header)
                            .epoch());
                case ProofDecoder.TEMPLATE_ID -> {
                    final ProofDecoder message = new ProofDecoder().wrapAndApplyHeader(from, 0, header);
                    final byte[] proof = new byte[message.proofLength()];
                    message.getProof(proof, 0, proof.length);
                    yield new Proof(EpochProof.parse(proof));
                }
                case ConfirmDecoder.TEMPLATE_ID -> {
                    final ConfirmDecoder message = new ConfirmDecoder().wrapAndApplyHeader(from, 0, header);
                    final byte[] recovery = new byte[message.recoveryLength()];
                    message.getRecovery(recovery, 0, recovery.length);
                    yield new Confirm(Recovery.parse(recovery));
                }
                case HistoryDecoder.TEMPLATE_ID -> {
                    final HistoryDecoder history = new HistoryDecoder().wrapAndApplyHeader(from, 0, header);
                    final List<EpochProof> proofs = new ArrayList<>();
                    for (final HistoryDecoder.ProofsDecoder entry : history.proofs()) {
                        final byte[] proof = new byte[entry.proofLength()];
                        entry.getProof(proof, 0, proof.length);
                        proofs.add(EpochProof.parse(proof));
                    }
                    final byte[] head = new byte[history.headLength()];
                    history.getHead(head, 0, head.length);
                    final byte[] branch = new byte[history.branchLength()];
                    history.getBranch(branch, 0, branch.length);
                    yield new History(
                            proofs,
                            head.length == 0
                                    ? null
                                    : head(new HeadDecoder()
                                            .wrap(
                                                    new UnsafeBuffer(head),
                                                    0,
                                                    HeadDecoder.BLOCK_LENGTH,
                                                    HeadDecoder.SCHEMA_VERSION)),
                            branch.length == 0 ? null : Digest.read(branch, 0));
                }
                default -> BranchCodec.decode(from, header);
            };
        } catch (final IndexOutOfBoundsException e) {
            throw new IllegalArgumentException("the message is cut off", e);
        }
    }

    private static Head head(final HeadDecoder head) {
        final LedgerState state = LedgerState.read(head.state());
        final HeadDecoder.SignaturesDecoder group = head.signatures();
        return new Head(
                state,
                NodeTypes.list(group, group.count(), Epoch.STRANGER_LIMIT, entry -> NodeTypes.vote(entry.signature())));
    }
}
