package io.venation.cam;

import io.venation.receipt.Digest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;

/**
 * Names the nodes that store the frames of a shard. At most one of them changes at a time:
 *
 * <pre>
 *   holders A B C  ─►  holders A B C, D joins, C leaves  ─►  holders A B D
 *                                                        └►  holders A B C   (D was lost)
 * </pre>
 *
 * <p>During the change, a put needs a majority on both sides: of the holders, and of the next holders.
 *
 * @param since   version of the map that began the latest change. A holder refuses puts of this shard with an older version.
 * @param holders different nodes, at least one. They have all acknowledged frames.
 * @param joining node that copies the frames of the shard; null if no change is in progress.
 * @param leaving holder that the joining node replaces; null if it replaces none.
 */
public record Shard(long since, List<Digest> holders, Digest joining, Digest leaving) {
    /** Copies the holders, and checks everything. */
    public Shard {
        holders = List.copyOf(holders);
        if (since < 1
                || holders.isEmpty()
                || new HashSet<>(holders).size() < holders.size()
                || joining != null && holders.contains(joining)
                || leaving != null && (joining == null || !holders.contains(leaving))) {
            throw new IllegalArgumentException("since=" + since + " holders=" + holders + " joining=" + joining
                    + " leaving=" + leaving + ": holders must differ, and a new node can replace one of them");
        }
    }

    /** Returns whether a node is joining. */
    public boolean isChanging() {
        return joining != null;
    }

    /** Returns the holders after the change in progress. Without one, returns the holders. */
    public List<Digest> nextHolders() {
        if (!isChanging()) {
            return holders;
        }
        final List<Digest> next = new ArrayList<>(holders);
        next.remove(leaving);
        next.add(joining);
        return List.copyOf(next);
    }

    /**
     * Returns whether a put is acknowledged.
     *
     * @param signers different nodes that have the frame on disk.
     * @return true if they contain a majority of the holders, and a majority of the next holders.
     */
    public boolean hasMajority(final Collection<Digest> signers) {
        return hasMajority(holders, signers) && hasMajority(nextHolders(), signers);
    }

    private static boolean hasMajority(final List<Digest> nodes, final Collection<Digest> signers) {
        return 2 * nodes.stream().filter(signers::contains).count() > nodes.size();
    }

    /** Begins a change. */
    public Shard changing(final long version, final Digest added, final Digest removed) {
        return new Shard(version, holders, added, removed);
    }

    /** Ends a change. Puts during the change remain valid, because they have both majorities. */
    public Shard changed(final List<Digest> next) {
        return new Shard(since, next, null, null);
    }
}
