package io.venation.cli.internal.trial;

import io.venation.ledger.LedgerState;
import io.venation.merkle.InclusionProof;
import io.venation.merkle.MerkleHasher;
import io.venation.receipt.Digest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds certificates of a ledger that conflict. A certified state fixes the hash of the whole log, and the proof in a receipt fixes the
 * hashes of earlier parts. On one chain, each part has one hash. So certificates of different heights can reveal a fork too. Thread-safe.
 */
final class CertificateChain {
    /** The frames of the log from one index up to another, which is excluded. */
    private record Range(long from, long to) {}

    private record Place(long epoch, long height) {}

    private final Map<Range, Digest> hashes = new HashMap<>();
    private final Map<Place, LedgerState> states = new HashMap<>();
    private String conflict;

    /** Adds a state whose certificate is valid. */
    synchronized void add(final LedgerState state) {
        put(new Range(0, state.height()), state.logRoot());
        final LedgerState known = states.putIfAbsent(new Place(state.epoch(), state.height()), state);
        if (conflict == null && known != null && !known.equals(state)) {
            conflict = "two certificates have different states at height " + state.height();
        }
    }

    /** Adds the proof of a frame from a valid receipt. */
    synchronized void add(final InclusionProof proof) {
        final List<Digest> before = new ArrayList<>();
        long from = 0;
        long to = proof.treeSize();
        for (final Digest sibling : proof.path().reversed()) {
            final long middle = from + Long.highestOneBit(to - from - 1);
            if (proof.leafIndex() < middle) {
                put(new Range(middle, to), sibling);
                to = middle;
            } else {
                put(new Range(from, middle), sibling);
                before.add(sibling);
                from = middle;
                put(new Range(0, from), root(before));
            }
        }
    }

    private static Digest root(final List<Digest> subtrees) {
        Digest root = subtrees.getLast();
        for (int i = subtrees.size() - 2; i >= 0; i--) {
            root = MerkleHasher.blake3().node(subtrees.get(i), root);
        }
        return root;
    }

    private void put(final Range range, final Digest hash) {
        final Digest known = hashes.putIfAbsent(range, hash);
        if (conflict == null && known != null && !known.equals(hash)) {
            conflict = "two certificates have different logs at the heights " + (range.from + 1) + " to " + range.to;
        }
    }

    /** Returns the first conflict in one line, or null. */
    synchronized String conflict() {
        return conflict;
    }
}
