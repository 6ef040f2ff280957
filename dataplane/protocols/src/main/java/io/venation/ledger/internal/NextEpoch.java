package io.venation.ledger.internal;

import io.venation.ledger.Epoch;
import io.venation.ledger.EpochHistory;
import io.venation.receipt.Digest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The attempts of a node to begin the epoch after the latest one. One thread, that of the {@link LedgerNode}. */
final class NextEpoch {
    /** The latest attempt, or null. */
    private Epoch candidate;
    /** The last epoch for which this node ends the one before, or null. */
    private Epoch successor;
    /** By member of the latest epoch: the next one that it has requested last. */
    private final Map<Digest, Epoch> requested = new HashMap<>();
    /** Attempt of the next {@link LogCommand.Candidate}. If it is wrong, the members answer with the right one. */
    private long attempt = 1;

    /** Begins again, because the next epoch is now the latest one, or a recovery has ended the one before. */
    void clear() {
        candidate = null;
        requested.clear();
        attempt = 1;
    }

    /** Returns the epoch that this node prepares after the latest one, or null. */
    Epoch after(final Epoch latest) {
        return candidate != null && candidate.number() > latest.number() ? candidate : null;
    }

    /** Returns the number of the next attempt. */
    long attempt() {
        return attempt;
    }

    void setAttempt(final long next) {
        attempt = next;
    }

    /** Notes an attempt. Returns whether it is the latest one. */
    boolean prepare(final Epoch latest, final Epoch next) {
        final long number = latest.number() + 1;
        if (next.number() == number
                && (candidate == null || candidate.number() < number || candidate.attempt() < next.attempt())) {
            candidate = next;
            attempt = next.attempt() + 1;
        }
        return next.equals(candidate);
    }

    /** Notes the request of a node. Returns whether enough members of the latest epoch have the same one: one, or f + 1 if f can lie. */
    boolean isRequested(final Epoch latest, final Digest from, final Epoch next) {
        if (!latest.members().contains(from)) {
            return false;
        }
        requested.put(from, next);
        return Collections.frequency(requested.values(), next) >= latest.closeCount();
    }

    /** Notes that this node ends the latest epoch for the next one. */
    void end(final Epoch next) {
        successor = next;
    }

    /** Returns whether {@link #end} has last noted this epoch. */
    boolean isEnded(final Epoch next) {
        return next.equals(successor);
    }

    /** Returns the epochs of a history from a number on, and the one that this node prepares. */
    List<Epoch> epochs(final EpochHistory history, final long first) {
        final List<Epoch> epochs = new ArrayList<>(history.epochs());
        epochs.removeIf(epoch -> epoch.number() < first);
        final Epoch next = after(history.latest());
        if (next != null) {
            epochs.add(next);
        }
        return epochs;
    }
}
