package io.venation.cam;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.LatticeCoordinates;
import io.venation.internal.codec.cam.ShardHoldersDecoder;
import io.venation.internal.codec.cam.ShardHoldersEncoder;
import io.venation.node.internal.NodeTypes;
import io.venation.receipt.Digest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Tells which nodes store a frame.
 *
 * <pre>
 *   digest ─► placement slot, 0..12,287 ─► shard, 0..255 ─► holders
 *             LatticeCoordinates           byte i of the    object with all holders
 *                                          first frame is
 *                                          the shard of slot i
 * </pre>
 *
 * <p>Immutable. Each change returns a map with the next version.
 */
public final class ShardMap {
    /** Shards of the first map: one for each page of the torus. */
    public static final int FIRST_SHARD_COUNT = LatticeFrame.PAGE_COUNT;
    /** Most shards. */
    public static final int SHARD_LIMIT = 256;
    /** Most copies of a frame. */
    public static final int COPY_LIMIT = 7;

    /** More versions or sweeps than the ledger can lose. */
    private static final long RECOVERY_STEP = 1L << 32;

    private static final int NODE_LIMIT = SHARD_LIMIT * (COPY_LIMIT + 1);
    private static final int NONE = 0xFFFF;

    private final long version;
    private final int copies;
    /** The shard of each placement slot. */
    private final byte[] slots;
    /** By shard: number of placement slots. */
    private final int[] slotCounts;

    private final List<Shard> shards;

    private ShardMap(
            final long version,
            final int copies,
            final byte[] slots,
            final int[] slotCounts,
            final List<Shard> shards) {
        this.version = version;
        this.copies = copies;
        this.slots = slots;
        this.slotCounts = slotCounts;
        this.shards = List.copyOf(shards);
        if (copies < 1 || copies > COPY_LIMIT) {
            throw new IllegalArgumentException("copies=" + copies + ": must be from 1 to " + COPY_LIMIT);
        }
        if (shards.size() > SHARD_LIMIT || slots.length != LatticeFrame.LENGTH) {
            throw new IllegalArgumentException("shards=" + shards.size() + " slots=" + slots.length
                    + ": must be at most " + SHARD_LIMIT + ", and exactly " + LatticeFrame.LENGTH);
        }
        for (final Shard shard : shards) {
            if (shard.since() > version || shard.nextHolders().size() > copies) {
                throw new IllegalArgumentException(
                        "version=" + version + " copies=" + copies + " " + shard + ": does not fit the map");
            }
        }
        for (int shard = 0; shard < SHARD_LIMIT; shard++) {
            if (slotCounts[shard] > 0 != shard < shards.size()) {
                throw new IllegalArgumentException(
                        "shard=" + shard + " shards=" + shards.size() + ": each shard must have slots");
            }
        }
    }

    private static int[] slotCounts(final byte... slots) {
        final int[] counts = new int[SHARD_LIMIT];
        for (final byte slot : slots) {
            counts[slot & 0xFF]++;
        }
        return counts;
    }

    /**
     * Returns the first map of a network.
     *
     * @param copies  nodes that should store each frame, 1..{@value #COPY_LIMIT}.
     * @param holders nodes that store all frames at first, 1..{@code copies}.
     * @return version 1, with {@value #FIRST_SHARD_COUNT} shards.
     */
    public static ShardMap first(final int copies, final List<Digest> holders) {
        final byte[] slots = new byte[LatticeFrame.LENGTH];
        for (int slot = 0; slot < slots.length; slot++) {
            slots[slot] = (byte) LatticeCoordinates.page(slot);
        }
        return new ShardMap(
                1,
                copies,
                slots,
                slotCounts(slots),
                Collections.nCopies(FIRST_SHARD_COUNT, new Shard(1, holders, null, null)));
    }

    /** Returns the number of the map. The next map has the next one. */
    public long version() {
        return version;
    }

    /** Returns how many nodes should store each frame. If the network has fewer nodes, shards have fewer holders. */
    public int copies() {
        return copies;
    }

    /** Returns all shards. The index is the number of the shard. */
    public List<Shard> shards() {
        return shards;
    }

    /**
     * Returns the shard of a frame.
     *
     * @param digest of the frame.
     * @return index in {@link #shards}.
     */
    public int shardOf(final Digest digest) {
        return shardOf(digest.placementSlot());
    }

    /**
     * Returns the shard of a placement slot.
     *
     * @param slot 0..12,287.
     * @return index in {@link #shards}.
     */
    public int shardOf(final int slot) {
        return slots[slot] & 0xFF;
    }

    /** Returns how many placement slots a shard has. */
    public int slotCount(final int shard) {
        return slotCounts[shard];
    }

    /**
     * Returns the nodes that have all acknowledged frames of a shard.
     *
     * @param shard index in {@link #shards}.
     * @return up to {@link #copies} nodes.
     */
    public List<Digest> holders(final int shard) {
        return shards.get(shard).holders();
    }

    /**
     * Begins a change. The joining node copies the frames of the shard.
     *
     * @param shard   that is not changing.
     * @param joining new holder.
     * @param leaving holder that it replaces, or null.
     * @return the next map.
     */
    public ShardMap changing(final int shard, final Digest joining, final Digest leaving) {
        return changed(shard, shards.get(shard).changing(version + 1, joining, leaving));
    }

    /**
     * Ends a change: the joining node has all frames of the shard, and becomes a holder. The leaving node may free them.
     *
     * @param shard that is changing.
     * @return the next map.
     */
    public ShardMap joined(final int shard) {
        return ended(shard, shards.get(shard).nextHolders());
    }

    /**
     * Cancels a change. The holders remain the same.
     *
     * @param shard that is changing.
     * @return the next map.
     */
    public ShardMap cancelled(final int shard) {
        return ended(shard, holders(shard));
    }

    /**
     * Splits a shard. The new one has the same holders, so no frame moves.
     *
     * @param shard that is not changing.
     * @return the next map. The new shard is the last one.
     */
    public ShardMap split(final int shard) {
        if (shards.get(shard).isChanging()) {
            throw new IllegalArgumentException("shard=" + shard + ": is changing");
        }
        final List<Shard> next = new ArrayList<>(shards);
        next.add(shards.get(shard));
        final byte[] nextSlots = slots.clone();
        split(nextSlots, shard, shards.size(), slotCount(shard));
        return next(nextSlots, next);
    }

    /**
     * Gives 30 to 50 % of a shard's slots to a new shard. The shards get different sizes, because 190 nodes cannot store 3 × 256 equal
     * ones evenly: most would have 4, and some 5.
     *
     * @param size slots of both shards.
     * @return slots of the new shard.
     */
    public static int split(final byte[] slots, final int shard, final int added, final int size) {
        final int addedSize = size * (30 + added * 13 % 21) / 100;
        int left = addedSize;
        for (int slot = slots.length - 1; left > 0; slot--) {
            if ((slots[slot] & 0xFF) == shard) {
                slots[slot] = (byte) added;
                left--;
            }
        }
        return addedSize;
    }

    /**
     * Changes how many nodes should store each frame. The plans add the holders.
     *
     * @throws IllegalArgumentException if a shard has more holders, or will have more after its change.
     */
    public ShardMap withCopies(final int count) {
        return new ShardMap(version + 1, count, slots, slotCounts, shards);
    }

    /**
     * Continues after a recovery of the ledger. The lost maps can have had other holders, so no put with one of them is valid any more.
     *
     * @param count how often the ledger was recovered, including this time.
     * @return a map with the same holders, and without changes. Its version is higher than those of all lost maps.
     */
    public ShardMap recovered(final long count) {
        final long next = afterRecovery(version, count);
        return new ShardMap(
                next,
                copies,
                slots,
                slotCounts,
                shards.stream()
                        .map(shard -> new Shard(next, shard.holders(), null, null))
                        .toList());
    }

    /**
     * Returns a version or the number of a sweep that is higher than all lost ones. The lost changes can include an earlier recovery.
     *
     * @param number in the recovered state.
     * @param count  how often the ledger was recovered, including this time.
     */
    public static long afterRecovery(final long number, final long count) {
        return count * RECOVERY_STEP + number % RECOVERY_STEP;
    }

    /** Returns whether the ledger was ever recovered. Then other nodes can have acknowledged frames that their holders lack. */
    public boolean isRecovered() {
        return version > RECOVERY_STEP;
    }

    private ShardMap ended(final int shard, final List<Digest> holders) {
        if (!shards.get(shard).isChanging()) {
            throw new IllegalArgumentException("shard=" + shard + ": is not changing");
        }
        return changed(shard, shards.get(shard).changed(holders));
    }

    private ShardMap changed(final int index, final Shard shard) {
        final List<Shard> next = new ArrayList<>(shards);
        next.set(index, shard);
        return new ShardMap(version + 1, copies, slots, slotCounts, next);
    }

    /** Returns the next map. The caller does not change the slots later. */
    public ShardMap next(final byte[] nextSlots, final List<Shard> nextShards) {
        return new ShardMap(version + 1, copies, nextSlots, slotCounts(nextSlots), nextShards);
    }

    /** Returns whether the slots are those of an earlier map, because only holders have changed since. */
    public boolean hasSlotsOf(final ShardMap earlier) {
        return slots == earlier.slots;
    }

    /** Returns the shard of each placement slot: 12,288 bytes, a frame. */
    public byte[] toFrame() {
        return slots.clone();
    }

    /** Returns everything else. With 3 copies and 200 nodes, this also fits into a frame. */
    public byte[] toBytes() {
        final Set<Digest> different = new HashSet<>();
        int holderCount = 0;
        for (final Shard shard : shards) {
            different.addAll(shard.holders());
            holderCount += shard.holders().size();
            if (shard.isChanging()) {
                different.add(shard.joining());
            }
        }
        final List<Digest> nodes = different.stream().sorted().toList();
        final byte[] bytes = new byte
                [ShardHoldersEncoder.BLOCK_LENGTH
                        + ShardHoldersEncoder.NodesEncoder.HEADER_SIZE
                        + nodes.size() * ShardHoldersEncoder.NodesEncoder.sbeBlockLength()
                        + ShardHoldersEncoder.ShardsEncoder.HEADER_SIZE
                        + shards.size()
                                * (ShardHoldersEncoder.ShardsEncoder.sbeBlockLength()
                                        + ShardHoldersEncoder.ShardsEncoder.HoldersEncoder.HEADER_SIZE)
                        + holderCount * ShardHoldersEncoder.ShardsEncoder.HoldersEncoder.sbeBlockLength()];
        final ShardHoldersEncoder encoder = new ShardHoldersEncoder()
                .wrap(new UnsafeBuffer(bytes), 0)
                .version(version)
                .copies((short) copies);
        final ShardHoldersEncoder.NodesEncoder nodeGroup = encoder.nodesCount(nodes.size());
        nodes.forEach(node -> NodeTypes.put(nodeGroup.next().node(), node));
        final ShardHoldersEncoder.ShardsEncoder shardGroup = encoder.shardsCount(shards.size());
        for (final Shard shard : shards) {
            final ShardHoldersEncoder.ShardsEncoder.HoldersEncoder holders = shardGroup
                    .next()
                    .since(shard.since())
                    .joining(index(nodes, shard.joining()))
                    .leaving(index(nodes, shard.leaving()))
                    .holdersCount(shard.holders().size());
            shard.holders().forEach(holder -> holders.next().holder(index(nodes, holder)));
        }
        return bytes;
    }

    private static int index(final List<Digest> nodes, final Digest node) {
        return node == null ? NONE : Collections.binarySearch(nodes, node);
    }

    /**
     * Decodes a map.
     *
     * @param frame from {@link #toFrame}, or from anywhere.
     * @param bytes from {@link #toBytes}, or from anywhere.
     * @return the map.
     * @throws IllegalArgumentException if they are not a map.
     */
    public static ShardMap parse(final byte[] frame, final byte[] bytes) {
        try {
            final ShardHoldersDecoder decoder = new ShardHoldersDecoder()
                    .wrap(
                            new UnsafeBuffer(bytes),
                            0,
                            ShardHoldersDecoder.BLOCK_LENGTH,
                            ShardHoldersDecoder.SCHEMA_VERSION);
            final long version = decoder.version();
            final int copies = decoder.copies();
            final ShardHoldersDecoder.NodesDecoder nodeGroup = decoder.nodes();
            final List<Digest> nodes =
                    NodeTypes.list(nodeGroup, nodeGroup.count(), NODE_LIMIT, entry -> NodeTypes.digest(entry.node()));
            final ShardHoldersDecoder.ShardsDecoder shardGroup = decoder.shards();
            final List<Shard> shards = NodeTypes.list(shardGroup, shardGroup.count(), SHARD_LIMIT, entry -> {
                final long since = entry.since();
                final Digest joining = node(nodes, entry.joining());
                final Digest leaving = node(nodes, entry.leaving());
                final ShardHoldersDecoder.ShardsDecoder.HoldersDecoder holders = entry.holders();
                return new Shard(
                        since,
                        NodeTypes.list(holders, holders.count(), COPY_LIMIT, holder -> nodes.get(holder.holder())),
                        joining,
                        leaving);
            });
            return new ShardMap(version, copies, frame.clone(), slotCounts(frame), shards);
        } catch (final IndexOutOfBoundsException e) {
            throw new IllegalArgumentException("the shard map is cut off, or names an unknown node", e);
        }
    }

    private static Digest node(final List<Digest> nodes, final int index) {
        return index == NONE ? null : nodes.get(index);
    }

    @Override
    public boolean equals(final Object other) {
        return other instanceof final ShardMap map
                && version == map.version
                && copies == map.copies
                && Arrays.equals(slots, map.slots)
                && shards.equals(map.shards);
    }

    @Override
    public int hashCode() {
        return Objects.hash(version, copies, Arrays.hashCode(slots), shards);
    }

    @Override
    public String toString() {
        return "version " + version + ": " + shards;
    }
}
