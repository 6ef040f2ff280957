package io.venation.ledger.internal;

import io.venation.ledger.Epoch;
import io.venation.node.internal.Host;
import io.venation.receipt.Digest;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** The members that a node runs, one for each epoch that is not over. One thread, that of the {@link LedgerNode}. */
final class RunningMembers {
    /** Pause after the first failure of a member. */
    private static final long FAILURE_MS = 5_000;
    /** The pause doubles this many times. */
    private static final int FAILURE_LIMIT = 6;

    private final Host host;
    private final Clusters clusters;
    private final Map<Epoch, LedgerMember> members = new LinkedHashMap<>();
    private final Set<Epoch> failed = new HashSet<>();
    private int failureCount;

    /** See {@link #otherStates}. */
    private final Set<Digest> otherStates = new HashSet<>();

    RunningMembers(final Host host, final Clusters clusters) {
        this.host = host;
        this.clusters = clusters;
    }

    List<LedgerMember> all() {
        return List.copyOf(members.values());
    }

    /** Returns the member of an epoch, or null. */
    LedgerMember get(final Epoch epoch) {
        return members.get(epoch);
    }

    void put(final LedgerMember member) {
        members.put(member.epoch(), member);
    }

    void remove(final Epoch epoch) {
        members.remove(epoch);
    }

    /** Ends the members of all other epochs. */
    void retain(final Collection<Epoch> epochs) {
        members.keySet().retainAll(epochs);
    }

    /** Returns whether the member of an epoch has failed, and must wait. */
    boolean hasFailed(final Epoch epoch) {
        return failed.contains(epoch);
    }

    /** Returns the last roots of the last member that had another state than the majority. An operator can look for the cause there. */
    Set<Digest> otherStates() {
        return otherStates;
    }

    /** Forgets earlier failures, so that the next one leads to a short pause. */
    void forgetFailures() {
        failureCount = 0;
    }

    /**
     * Lets a member do something. Ends the member if it fails, because it has missed a part of an entry. Later it applies the whole log again:
     * the disk may have been full for some time. If it has another state than the majority, it does not start again.
     *
     * @param otherwise the result if there is no member, or if it fails.
     */
    <T> T run(final Epoch epoch, final Function<LedgerMember, T> action, final T otherwise) {
        final LedgerMember member = members.get(epoch);
        if (member == null) {
            return otherwise;
        }
        try {
            return action.apply(member);
        } catch (final RuntimeException | Error e) {
            members.remove(epoch);
            failed.add(epoch);
            clusters.fail(epoch, e);
            if (e instanceof OtherStateException) {
                otherStates.clear();
                member.machine().states().forEach(state -> otherStates.add(state.stateRoot()));
            } else {
                host.after(FAILURE_MS << failureCount, () -> failed.remove(epoch));
                failureCount = Math.min(failureCount + 1, FAILURE_LIMIT);
            }
            return otherwise;
        }
    }
}
