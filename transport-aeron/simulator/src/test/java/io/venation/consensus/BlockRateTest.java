package io.venation.consensus;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.consensus.internal.Block;
import io.venation.consensus.internal.BlockLog;
import io.venation.consensus.internal.Committee;
import io.venation.consensus.internal.ConsensusMessage;
import io.venation.consensus.internal.DecidedBlock;
import io.venation.consensus.internal.Evidence;
import io.venation.consensus.internal.ReceiptConsensus;
import io.venation.consensus.internal.Scope;
import io.venation.node.internal.Host;
import io.venation.node.internal.HostDecorator;
import io.venation.node.internal.Message;
import io.venation.node.internal.Protocol;
import io.venation.receipt.Digest;
import io.venation.sim.Fault;
import io.venation.sim.internal.World;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the rate with that of a leader that waits for the decision of each block. The links take 50 ms of virtual time. */
final class BlockRateTest {
    private static final long LINK_MS = 50;
    private static final long DURATION_MS = 10_000;

    /** Submits as many frames as possible. */
    private static final class Member implements Protocol, BlockLog {
        private final Host host;
        private final ReceiptConsensus consensus;
        private int submittedCount;
        /** Frames that this member has sent, to one member each. */
        private int sentCount;

        private int decidedCount;
        private int blockCount;
        private long decidedRound;
        /** Last round in which this member has proposed frames. */
        private long proposedRound;

        Member(final Host host, final Committee committee, final boolean waits) {
            this.host = new HostDecorator(host) {
                @Override
                public void send(final Digest to, final Message message) {
                    sentCount += message instanceof ConsensusMessage.Commands ? 1 : 0;
                    after(LINK_MS, () -> super.send(to, message));
                }
            };
            consensus = new ReceiptConsensus(this.host, committee, node -> true, this) {
                @Override
                protected Block proposal(final Block block) {
                    if (waits && proposedRound > decidedRound) {
                        return new Block(block.round(), block.timeMs(), block.parent(), block.timeouts(), List.of());
                    }
                    proposedRound = block.round();
                    return block;
                }
            };
        }

        private void submit() {
            while (consensus.submit((byte) submittedCount)) {
                submittedCount++;
            }
            host.after(1, this::submit);
        }

        @Override
        public void onStart(final Message persisted) {
            consensus.onStart(persisted);
            submit();
        }

        @Override
        public void onMessage(final Digest from, final Message message) {
            consensus.onMessage(from, message);
        }

        @Override
        public void open(final DecidedBlock saved, final byte[] state) {
            // begins with the first block
        }

        @Override
        public boolean apply(final DecidedBlock position, final List<Digest> nodes, final List<byte[]> entries) {
            decidedRound = position.round();
            decidedCount += entries.size();
            blockCount += entries.isEmpty() ? 0 : 1;
            host.after(0, () -> consensus.save(position));
            return true;
        }

        @Override
        public void onEvidence(final Evidence evidence) {
            throw new AssertionError(evidence);
        }
    }

    private static Member run(final boolean waits) {
        final World world = new World(1, EnumSet.noneOf(Fault.class), null);
        final List<Digest> members = Stream.generate(world::newId).limit(4).toList();
        final Committee committee =
                new Committee(new Scope(members.getFirst(), 1, members.getLast()), members, Committee.TURN_LENGTH);
        members.forEach(node -> world.add(node, null, host -> new Member(host, committee, waits)));
        world.run(DURATION_MS);
        return world.protocol(members.getFirst(), Member.class);
    }

    @Test
    void shouldNotWaitForTheDecisionOfABlock() {
        final Member waiting = run(true);
        final Member member = run(false);
        final double ratio = (double) member.decidedCount / waiting.decidedCount;
        final String figures = "frames: %,d in %,d blocks, and %,d in %,d"
                .formatted(member.decidedCount, member.blockCount, waiting.decidedCount, waiting.blockCount);
        assertTrue(ratio >= 1.8, figures);
        final double copies = (double) member.sentCount / member.submittedCount;
        assertTrue(copies < 3.1, () -> "a frame is sent " + copies + " times, to three members");
    }
}
