package io.venation.consensus.internal;

import io.venation.receipt.Digest;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Contains the blocks that this member knows: those that are not decided, and the latest decided ones, which slower members
 * request.
 *
 * <pre>
 *   saved ◄─ block ◄─ applied ◄─ block ◄─ highest certificate
 *                                  └───── block of a leader that was given up
 * </pre>
 *
 * <p>One thread.
 */
final class BlockTree {
    /** Decided blocks that stay for slower members. */
    private static final int KEPT_LIMIT = 256;
    /** Bytes of all frames from which on fewer blocks stay. */
    private static final long LENGTH_LIMIT = 16 * 1024 * 1024;
    /** A member refuses to vote if more blocks than this are undecided. */
    private static final int PATH_LIMIT = 1_024;

    /** By id, in the order of their arrival. */
    private final Map<Digest, Block> blocks = new LinkedHashMap<>();
    /** Blocks after the saved position that the durable state does not contain yet. */
    private final Map<Digest, Block> unwritten = new LinkedHashMap<>();
    /** The last block that the ledger has applied. */
    private DecidedBlock applied;
    /** The last block whose state is on the disk of the ledger. After a restart, the ledger continues here. */
    private DecidedBlock saved;

    BlockTree(final DecidedBlock start) {
        applied = start;
        saved = start;
    }

    /** Continues after a restart. */
    void restore(final DecidedBlock durable) {
        applied = durable;
        saved = durable;
    }

    DecidedBlock applied() {
        return applied;
    }

    DecidedBlock saved() {
        return saved;
    }

    void add(final Digest id, final Block block) {
        if (blocks.put(id, block) == null && block.round() > saved.round()) {
            unwritten.put(id, block);
        }
    }

    Block get(final Digest id) {
        return blocks.get(id);
    }

    /** Returns the time of the applied block, or of a known block after it. A child cannot have an earlier time. */
    long timeMs(final Digest id) {
        return id.equals(applied.block()) ? applied.timeMs() : blocks.get(id).timeMs();
    }

    /** Returns the blocks that the next write adds to the durable state: those that match a condition and were not written before. */
    List<Block> takeUnwritten(final Predicate<Block> condition) {
        final List<Block> taken = new ArrayList<>();
        unwritten.values().removeIf(block -> condition.test(block) && taken.add(block));
        return taken;
    }

    /** Returns the blocks after the saved position. */
    List<Block> unsaved() {
        return blocks.values().stream()
                .filter(block -> block.round() > saved.round())
                .toList();
    }

    /**
     * Returns the blocks from the applied one, without it, to another one.
     *
     * @param tip id of the last one.
     * @return null if a block is missing, or if the tip does not follow the applied block.
     */
    List<Block> path(final Digest tip) {
        final List<Block> path = new ArrayList<>();
        Digest next = tip;
        while (!next.equals(applied.block())) {
            final Block block = blocks.get(next);
            if (block == null || block.round() <= applied.round() || path.size() == PATH_LIMIT) {
                return null;
            }
            path.addFirst(block);
            next = block.parent().ballot().block();
        }
        return path;
    }

    /** Returns the last missing block before another one, or null if all are here. */
    Digest missing(final Digest tip) {
        Digest next = tip;
        Block block = blocks.get(tip);
        while (!next.equals(applied.block()) && block != null && block.round() > applied.round()) {
            next = block.parent().ballot().block();
            block = blocks.get(next);
        }
        return next.equals(applied.block()) || block != null ? null : next;
    }

    /** Notes that the ledger has applied a block. */
    void apply(final DecidedBlock position) {
        applied = position;
    }

    /** Notes that the state of the ledger at a position is durable. Returns old blocks, which are no longer here. */
    List<Block> save(final DecidedBlock position, final CommandPool pool) {
        saved = position;
        unwritten.values().removeIf(block -> block.round() <= saved.round());
        final List<Block> removed = new ArrayList<>();
        final Iterator<Block> oldest = blocks.values().iterator();
        int excess = blocks.size() - KEPT_LIMIT;
        long excessLength = pool.length() - LENGTH_LIMIT;
        while (oldest.hasNext() && (excess-- > 0 || excessLength > 0)) {
            final Block block = oldest.next();
            if (block.round() <= saved.round()) {
                oldest.remove();
                removed.add(block);
                excessLength -= pool.length(block);
            }
        }
        return removed;
    }
}
