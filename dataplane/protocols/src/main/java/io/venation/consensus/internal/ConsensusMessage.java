package io.venation.consensus.internal;

import io.venation.ledger.Epoch;
import io.venation.node.Signature;
import io.venation.node.internal.Message;
import io.venation.node.internal.StateChange;
import io.venation.receipt.Digest;
import java.util.ArrayList;
import java.util.List;

/** The messages of {@link ReceiptConsensus}, and its durable state. */
public sealed interface ConsensusMessage extends Message {
    /** Contains a block with the vote of its leader. */
    record Proposal(Block block, Signature signature) implements ConsensusMessage {}

    /** Contains the vote of the sender, for the leader of the next round. */
    record Vote(Ballot ballot, Signature signature) implements ConsensusMessage {}

    /** Gives up all rounds up to one. {@code certifiedRound} is signed, and must be the round of the certificate. */
    record GiveUp(long round, long certifiedRound, BlockCertificate highest, Signature signature)
            implements ConsensusMessage {}

    /** Contains the highest certificates that the sender knows. {@code timeouts} can be null. */
    record Progress(BlockCertificate highest, TimeoutCertificate timeouts) implements ConsensusMessage {}

    /** Contains a frame of commands. */
    record Commands(CommandFrame frame) implements ConsensusMessage {}

    /** Requests a block, unless it is {@link Ballot#NONE}, and frames. */
    record Want(Digest block, List<Digest> frames) implements ConsensusMessage {
        public Want {
            frames = List.copyOf(frames);
        }
    }

    /** Names undecided frames. The receiver requests those that it lacks. */
    record Offer(List<Digest> frames) implements ConsensusMessage {
        public Offer {
            frames = List.copyOf(frames);
        }
    }

    /** Contains a requested block. */
    record Found(Block block) implements ConsensusMessage {}

    /** Contains evidence against a member. */
    record Accusation(Evidence evidence) implements ConsensusMessage {}

    /**
     * The durable state, or a change of it: the change contains only the blocks that were not written before.
     *
     * @param safety   see {@link SafetyRules}.
     * @param highest  highest known certificate.
     * @param timeouts of the last turn that was given up, or null. If this member has given up later rounds, the others may need it.
     * @param saved    position whose state is on the disk of the ledger.
     * @param state    describes that state. Only the ledger reads it.
     * @param blocks   later blocks.
     * @param frames   all frames of the first block, then those of the second one, and so on.
     */
    record Durable(
            SafetyRules.State safety,
            BlockCertificate highest,
            TimeoutCertificate timeouts,
            DecidedBlock saved,
            byte[] state,
            List<Block> blocks,
            List<CommandFrame> frames)
            implements ConsensusMessage, StateChange {
        public Durable {
            blocks = List.copyOf(blocks);
            frames = List.copyOf(frames);
        }

        @Override
        public Durable applyTo(final Message before) {
            if (!(before instanceof final Durable earlier)) {
                return this;
            }
            final List<Block> allBlocks = new ArrayList<>();
            final List<CommandFrame> allFrames = new ArrayList<>();
            int frame = 0;
            for (final Block block : earlier.blocks) {
                final int end = frame + block.frames().size();
                if (block.round() > saved.round()) {
                    allBlocks.add(block);
                    allFrames.addAll(earlier.frames.subList(frame, end));
                }
                frame = end;
            }
            allBlocks.addAll(blocks);
            allFrames.addAll(frames);
            return new Durable(safety, highest, timeouts, saved, state, allBlocks, allFrames);
        }

        /** Returns what a member needs to keep its promises in an epoch that is over. */
        Durable withoutLog() {
            return new Durable(safety, highest, timeouts, saved, new byte[0], List.of(), List.of());
        }
    }

    /** Contains a message for the consensus of one epoch. */
    record InEpoch(Digest epoch, ConsensusMessage message) implements ConsensusMessage {}

    /** Asks a member of a planned epoch to start. */
    record Prepare(Epoch next) implements ConsensusMessage {}

    /** Reports that the sender has started its member of an epoch. */
    record Ready(Digest epoch) implements ConsensusMessage {}

    /** Answers a node that is no member. It accepts f + 1 equal answers. */
    record Answered(Digest epoch, byte[] answer) implements ConsensusMessage {}

    /** The durable state of the member of an epoch, or a change of it. */
    record EpochState(Epoch epoch, Durable state) implements ConsensusMessage, StateChange {
        @Override
        public Epochs applyTo(final Message before) {
            final List<EpochState> states = new ArrayList<>();
            Durable earlier = null;
            if (before instanceof final Epochs epochs) {
                for (final EpochState each : epochs.states) {
                    if (each.epoch.equals(epoch)) {
                        earlier = each.state;
                    } else {
                        states.add(each);
                    }
                }
            }
            states.add(new EpochState(epoch, state.applyTo(earlier)));
            return new Epochs(states);
        }
    }

    /** The durable state of a node. */
    record Epochs(List<EpochState> states) implements ConsensusMessage {
        public Epochs {
            states = List.copyOf(states);
        }
    }
}
