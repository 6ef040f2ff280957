package io.venation.ledger.internal;

import io.venation.ledger.CommitReceipt;
import io.venation.ledger.Epoch;
import io.venation.ledger.LedgerState;
import io.venation.ledger.internal.Answer.Code;
import io.venation.node.Certificate;
import io.venation.node.internal.Host;
import io.venation.receipt.Digest;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.agrona.DirectBuffer;

/**
 * Applies the log of an epoch. Signs the states, and sends receipts for the commands that certified states contain.
 *
 * <p>A member signs a state only if its log extends the last certified one, and the last one that it has signed itself. Two majorities
 * share a member. So all certificates lie on one chain, even if the cluster delivers a wrong log.
 *
 * <p>One thread, that of the host.
 */
final class LedgerMember {
    private final Epoch epoch;
    private final ReplicatedStateMachine machine;
    private final LedgerProtocol protocol;
    private final Clusters clusters;
    private final LocalStates states;
    /** By height, which is the number of a frame: the nodes that have sent the frames. */
    private final NavigableMap<Long, Digest> senders = new TreeMap<>();

    private LedgerState signed;

    /** Whether this member must still vote for {@link #signed}, and whether all members receive that vote at once. */
    private boolean isVoteDue;

    private boolean isVoteForAll;
    /** The certified state that this member has reached last, or that it reaches next. */
    private LedgerState certified;

    private Certificate certificate;
    /** See {@link #hasAdvanced}. */
    private long lastHeight;

    /** Time spent on deferred states between entries. A restart makes these states again, so the time counts for the limit of the log. */
    private long deferredNs;

    LedgerMember(
            final Epoch epoch,
            final ReplicatedStateMachine machine,
            final LedgerProtocol protocol,
            final Clusters clusters,
            final LocalStates states) {
        this.epoch = epoch;
        this.machine = machine;
        this.protocol = protocol;
        this.clusters = clusters;
        this.states = states;
    }

    Epoch epoch() {
        return epoch;
    }

    ReplicatedStateMachine machine() {
        return machine;
    }

    /** Applies an entry, see {@link LedgerNode#apply}. Returns null if this node lacks the state with which the epoch begins. */
    List<Answer> apply(
            final long timeMs, final DirectBuffer entry, final int offset, final int length, final Digest sender) {
        endEntry();
        final List<Answer> answers = machine.apply(timeMs, entry, offset, length, sender);
        if (!answers.isEmpty() && answers.getFirst().code() == Code.STATE_MISSING) {
            return states.fetch(machine.missingState()) ? apply(timeMs, entry, offset, length, sender) : null;
        }
        senders.putIfAbsent(machine.height(), sender);
        sign();
        return answers;
    }

    /** Makes and signs a deferred state. */
    void endEntry() {
        machine.endEntry();
        sign();
    }

    /** Makes and signs a deferred state, and adds the duration to {@link #deferredNs}. For calls between two entries. */
    void endEntry(final Host clock) {
        final long startNs = clock.nanoTime();
        endEntry();
        deferredNs += clock.nanoTime() - startNs;
    }

    long deferredNs() {
        return deferredNs;
    }

    void tick(final long timeMs) {
        endEntry();
        machine.tick(timeMs);
        sign();
    }

    /** Ends a block, see {@link LedgerNode#endBlock}. */
    void endBlock(final byte... block) {
        final LedgerState before = machine.state();
        machine.endBlock(block);
        final LedgerState state = machine.state();
        if (state != before) {
            sign();
            if (!machine.isClosed()) { // after a restart, only the log leads to the hand-over receipt
                states.pin(state); // a restart needs it, even after the machine has unpinned it
                clusters.force(() -> {
                    if (states.isPinned(state.stateRoot())) {
                        clusters.save(epoch, state, block);
                    }
                });
            }
        }
    }

    /** Signs the latest state of the machine, if it is new. */
    void sign() {
        final LedgerState state = machine.state();
        if (state == signed || state == null) {
            return;
        }
        // All members make the same choice, so that the followers receive the votes of a majority for the same state.
        isVoteForAll = signed == null
                || machine.isClosed()
                || state.logTimeMs() / LedgerProtocol.SHARE_MS != signed.logTimeMs() / LedgerProtocol.SHARE_MS;
        signed = state;
        if (machine.proof() != null) {
            protocol.add(machine.proof());
        }
        isVoteDue = true;
        certify();
        states.update();
    }

    /** Signs the latest state, as soon as it extends the certified log and the last signature of this member. */
    private void vote() {
        final LedgerState state = signed;
        if (!isVoteDue || !maySign(state)) {
            return;
        }
        isVoteDue = false;
        final boolean isForAll = isVoteForAll;
        final Runnable sign = () -> protocol.sign(state, isForAll ? null : clusters.receiptSender(epoch));
        clusters.afterElection(epoch, () -> {
            if (maySign(state)) { // the election can have taken long
                clusters.recordSigned(epoch, state, sign);
            }
        });
    }

    private boolean maySign(final LedgerState state) {
        final LedgerState last = lastSigned();
        return state.isAfter(protocol.state())
                && hasCertifiedLog()
                && (last == null || state.equals(last) || state.isAfter(last) && machine.contains(last));
    }

    /** Returns the last state that this member has signed; null if there is none, or if a certificate has superseded it. */
    private LedgerState lastSigned() {
        final LedgerState last = clusters.lastSigned(epoch);
        return last != null && last.isAfter(protocol.state()) ? last : null;
    }

    /** Returns whether the log of this member begins with the longest certified one that its node knows. */
    boolean hasCertifiedLog() {
        final LedgerState latest = protocol.state();
        return latest == null
                || latest.epoch() < epoch.number() // the first entry of the log proves the end of the epoch before
                || latest.epoch() == epoch.number() && machine.contains(latest);
    }

    /** See {@link LedgerNode#appliedHeight}. */
    long appliedHeight() {
        final LedgerState last = lastSigned();
        return last != null && last.height() <= machine.height() && !machine.contains(last) ? -1 : machine.height();
    }

    /** Returns whether this member has applied commands since the last call. If not, it cannot reach the latest state by itself. */
    boolean hasAdvanced() {
        final long before = lastHeight;
        lastHeight = machine.height();
        return lastHeight > before;
    }

    /**
     * Sends the receipts for all commands up to a certified state that this member has reached. A slow member never has the latest
     * one, so it uses earlier ones.
     */
    void certify() {
        vote(); // a new certificate can supersede the signature that has prevented the vote
        certifyReached();
        if (certified == null || !certified.isAfter(machine.state())) {
            certified = protocol.state();
            certificate = protocol.certificate();
            certifyReached();
        }
    }

    private void certifyReached() {
        if (certified == null) {
            return;
        }
        if (certified.isAfter(machine.state())) {
            machine.forgetOldStates();
            return;
        }
        for (final CommitReceipt receipt : machine.certify(certified, certificate)) {
            if (receipt.applied().client() == 0) { // it ends the epoch
                protocol.add(receipt);
            } else if (clusters.isLeader(epoch)) {
                clusters.send(senders.get(receipt.frameProof().leafIndex() + 1), receipt);
            }
        }
        if (machine.states().contains(certified)) { // otherwise the receipts wait for a later certificate
            senders.headMap(certified.height(), true).clear();
        }
        states.onReached(new LedgerMessage.Head(certified, certificate.signatures()));
    }
}
