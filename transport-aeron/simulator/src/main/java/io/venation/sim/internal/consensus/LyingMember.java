package io.venation.sim.internal.consensus;

import io.venation.consensus.internal.Ballot;
import io.venation.consensus.internal.Block;
import io.venation.consensus.internal.BlockCertificate;
import io.venation.consensus.internal.BlockLog;
import io.venation.consensus.internal.Committee;
import io.venation.consensus.internal.ConsensusMessage;
import io.venation.consensus.internal.ReceiptConsensus;
import io.venation.consensus.internal.SafetyRules;
import io.venation.node.Certificate;
import io.venation.node.internal.Host;
import io.venation.receipt.Digest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;

/** A simulated member that proposes wrong blocks and votes for them. Otherwise it runs the correct code, so the others listen to it. */
public final class LyingMember extends ReceiptConsensus {
    private final Host host;
    private final Committee committee;
    /** Certificates of earlier blocks. */
    private final List<BlockCertificate> certificates = new ArrayList<>();

    /** Contains the same vote several times. */
    private BlockCertificate forged;

    public LyingMember(final Host host, final Committee committee, final BlockLog log) {
        super(host, committee, node -> true, log, new SafetyRules() {
            @Override
            protected boolean follows(final Block block) {
                return true;
            }
        });
        this.host = host;
        this.committee = committee;
        forged = committee.startCertificate();
        certificates.add(forged);
    }

    @Override
    protected boolean isTimely(final Block block) {
        return true;
    }

    @Override
    protected boolean hasFrames(final List<Block> path) {
        return true;
    }

    @Override
    protected Block proposal(final Block block) {
        final RandomGenerator random = host.random();
        certificates.add(block.parent());
        final int part = random.nextInt(8);
        final Block wrong = new Block(
                block.round(),
                part == 0 ? block.timeMs() + 10_000_000 : block.timeMs(),
                part == 1 || part == 2
                        ? certificates.get(random.nextInt(certificates.size()))
                        : part == 3 ? forged : block.parent(),
                block.timeouts(),
                part == 4 ? List.of(new Digest(random.nextLong(), 0, 0, 0)) : block.frames()); // nobody has this frame
        forge(Ballot.of(wrong, wrong.id(committee.scope())));
        return wrong;
    }

    /** Makes a certificate for a block from a single vote, and sends it to some members. */
    private void forge(final Ballot ballot) {
        host.signer().sign(committee.scope().statement(ballot), signature -> {
            final Certificate.Vote vote = new Certificate.Vote(host.self(), signature);
            forged = new BlockCertificate(ballot, Collections.nCopies(committee.quorum(), vote));
            for (final Digest member : committee.members()) {
                if (!member.equals(host.self()) && host.random().nextInt(8) == 0) {
                    host.send(member, new ConsensusMessage.Progress(forged, null));
                }
            }
        });
    }
}
