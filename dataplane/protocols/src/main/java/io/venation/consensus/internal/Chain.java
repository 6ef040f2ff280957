package io.venation.consensus.internal;

import io.venation.consensus.internal.ConsensusMessage.Durable;
import io.venation.node.internal.Host;
import io.venation.receipt.Digest;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/** Finds the decided blocks, and passes them to the ledger in their order. One thread. */
final class Chain {
    private static final int RECORDED_LIMIT = 64;

    private final Host host;
    private final Committee committee;
    private final BlockLog log;
    private final ByzantineDetector detector;
    private final BlockTree blocks;
    private final CommandPool pool;

    /** The latest certificates that the log has received. Most of them are first the highest one, and later that of a parent. */
    private final SequencedSet<Ballot> recorded = new LinkedHashSet<>();

    private TurnTimer timer;
    private BlockCertificate highest;
    /** The highest ballot that decides a block. */
    private Ballot decision;
    /** State of the ledger at {@link BlockTree#saved}. */
    private byte[] savedState = {};

    Chain(
            final Host host,
            final Committee committee,
            final BlockLog log,
            final ByzantineDetector detector,
            final BlockTree blocks,
            final CommandPool pool) {
        this.host = host;
        this.committee = committee;
        this.log = log;
        this.detector = detector;
        this.blocks = blocks;
        this.pool = pool;
        highest = committee.startCertificate();
        decision = highest.ballot();
    }

    /** Returns the certificate with the highest round. */
    BlockCertificate highest() {
        return highest;
    }

    /** Returns a decided block that the ledger has not applied, or null. */
    Digest waiting() {
        return decision.parentRound() > blocks.applied().round() ? committee.decided(decision) : null;
    }

    void restore(final Durable durable) {
        highest = durable.highest();
        savedState = durable.state();
        blocks.restore(durable.saved());
        durable.blocks().forEach(block -> blocks.add(block.id(committee.scope()), block));
        blocks.takeUnwritten(block -> true);
        durable.frames().forEach(frame -> pool.add(frame.id(), frame, frame.node(), host.nanoTime()));
    }

    /** Opens the ledger. */
    void start(final TurnTimer started) {
        timer = started;
        log.open(blocks.saved(), savedState);
    }

    /** Returns the change of the durable state since the last call. Blocks without their frames follow later. */
    Durable change(final SafetyRules.State safety, final TimeoutCertificate timeouts) {
        final List<Block> written =
                blocks.takeUnwritten(block -> block.frames().stream().allMatch(frame -> pool.get(frame) != null));
        final List<CommandFrame> frames = written.stream()
                .flatMap(block -> block.frames().stream())
                .map(pool::get)
                .toList();
        return new Durable(safety, highest, timeouts, blocks.saved(), savedState, written, frames);
    }

    /** Learns from a valid certificate. */
    void learn(final BlockCertificate certificate) {
        final Ballot ballot = certificate.ballot();
        if (certificate.equals(highest) && ballot.round() <= decision.round()) {
            return;
        }
        detector.add(certificate);
        if (ballot.round() > highest.round()) {
            highest = certificate;
            record(certificate, null);
            timer.onCertificate(host.nanoTime(), committee.endOfTurn(ballot.round() + 1));
        }
        if (!committee.decided(ballot).equals(Ballot.NONE) && ballot.round() > decision.round()) {
            decision = ballot;
        }
    }

    private void record(final BlockCertificate certificate, final TimeoutCertificate timeouts) {
        if (recorded.add(certificate.ballot()) || timeouts != null) {
            log.onCertificate(new ConsensusMessage.Progress(certificate, timeouts));
        }
        if (recorded.size() > RECORDED_LIMIT) {
            recorded.removeFirst();
        }
    }

    /** Applies the decided blocks, as far as all blocks and frames are here. */
    void apply() {
        final Digest last = waiting();
        final List<Block> path = last == null ? null : blocks.path(last);
        for (int i = 0; path != null && i < path.size(); i++) {
            final Digest id =
                    i + 1 < path.size() ? path.get(i + 1).parent().ballot().block() : last;
            if (!apply(path.get(i), id)) {
                return;
            }
        }
    }

    private boolean apply(final Block block, final Digest id) {
        final List<CommandFrame> frames = block.frames().stream().map(pool::get).toList();
        final DecidedBlock position = new DecidedBlock(block.round(), id, block.timeMs());
        if (frames.contains(null)
                || !log.apply(
                        position,
                        frames.stream().map(CommandFrame::node).toList(),
                        frames.stream().map(CommandFrame::entry).toList())) {
            return false;
        }
        blocks.apply(position);
        record(block.parent(), block.timeouts());
        for (final Digest frame : block.frames()) {
            if (pool.isWaiting(frame)) {
                timer.onCommand(host.nanoTime() - pool.arrivedNs(frame));
            }
            pool.decide(frame);
        }
        timer.onDecision();
        return true;
    }

    /** Notes a durable state of the ledger, see {@link ReceiptConsensus#save}. Returns whether it is ahead of this member. */
    boolean save(final DecidedBlock position, final byte... state) {
        if (position.round() <= blocks.saved().round()) {
            return false;
        }
        savedState = state;
        final boolean isAhead = position.round() > blocks.applied().round();
        if (isAhead) {
            blocks.apply(position);
        }
        pool.remove(blocks.save(position, pool), blocks.unsaved());
        if (isAhead) { // the skipped blocks can contain the waiting frames. Clients send the undecided commands again
            pool.removeWaiting(host.nanoTime(), blocks.unsaved());
        }
        return isAhead;
    }
}
