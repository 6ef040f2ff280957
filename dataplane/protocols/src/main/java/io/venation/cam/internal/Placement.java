package io.venation.cam.internal;

import io.venation.cam.Shard;
import io.venation.cam.ShardMap;
import io.venation.frame.LatticeFrame;
import io.venation.receipt.Digest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;

/**
 * Calculates how much each node will store and serve after all changes in progress, and begins the next changes.
 *
 * <pre>
 *   fill, reads = what a node stores and serves, relative to its fair share
 *
 *   cost of a node = fair share · (fill² + 200 · (fill above 1.13)² + 30 · (reads above 1.2)²)
 *                                  │       └ 0 in a balanced network
 *                                  └ fills new nodes
 * </pre>
 *
 * <p>A move must lower the costs by a minimum for each moved byte. So each sequence of moves ends, and small differences
 * cause none.
 *
 * <p>The results do not depend on the platform or on the order of the members. One thread.
 */
final class Placement {
    private static final double FILL_LIMIT = 1.13;
    private static final double FILL_WEIGHT = 200;
    private static final double READ_LIMIT = 1.2;
    private static final double READ_WEIGHT = 30;
    /** Reads of a node whose busy shards are split. */
    private static final double BUSY = 1.3;
    /** Cost of each pair of copies in the same zone, relative to the size of the shard. It outweighs everything else. */
    private static final double ZONE_COST = 1e6;
    /** Cost of moving a shard, relative to its size. */
    private static final double MOVE_COST = 0.45;
    /** Part of a disk that shards may fill. */
    private static final double USABLE = 0.9;
    /** Fair share of a node without capacity, so that it can have a fill. */
    private static final double SMALLEST_SHARE = 1e-6;

    /** Stands for a node that is not a member, or for no node or shard. */
    private static final int NONE = -1;

    /**
     * A move of a shard to another node.
     *
     * @param shard to move.
     * @param to    node that joins.
     * @param back  shard that moves in the other direction at the same time, or {@link #NONE}.
     * @param gain  reduction of the costs, relative to the size of the moved shards.
     */
    private record Move(int shard, int to, int back, double gain) {}

    private final ShardMap map;
    private final List<Shard> shards;
    private final byte[] slots;
    /** By shard: number of placement slots. */
    private final int[] sizes = new int[ShardMap.SHARD_LIMIT];
    /** By shard: the nodes that will have it. */
    private final int[][] holders = new int[ShardMap.SHARD_LIMIT][0];
    /** By shard: part of all reads that each holder serves. */
    private final double[] shardReads = new double[ShardMap.SHARD_LIMIT];

    /** In the order of their ids. Elsewhere, a node is an index of this list. */
    private final List<StorageNode> nodes;

    private final Map<Digest, Integer> indexes = new HashMap<>();
    private final int copies;
    private final double storedBytes;
    private final int zoneCount;
    /** By node: its zone, 0 ≤ zone &lt; zoneCount. */
    private final int[] zones;
    /** By node: part of all copies that it should store. */
    private final double[] fairShares;
    /** By node: part of all copies that it will store. */
    private final double[] bytes;
    /** By node: part of all reads that it will serve. */
    private final double[] reads;

    /** By node. */
    private final double[] costs;
    /** By node: whether it is joining a shard. */
    private final boolean[] isReceiving;

    private boolean isChanged;

    /** Begins with a map, and cancels the changes whose joining nodes are lost or full. */
    Placement(final ShardMap map, final Collection<StorageNode> members, final ShardLoads loads) {
        this.map = map;
        shards = new ArrayList<>(map.shards());
        slots = map.toFrame();
        for (int shard = 0; shard < shards.size(); shard++) {
            sizes[shard] = map.slotCount(shard);
        }
        nodes = members.stream().sorted(Comparator.comparing(StorageNode::node)).toList();
        nodes.forEach(node -> indexes.put(node.node(), indexes.size()));
        copies = Math.min(map.copies(), nodes.size());
        storedBytes = (double) loads.storedBytes() * copies;
        final List<String> names =
                nodes.stream().map(StorageNode::zone).distinct().toList();
        zoneCount = names.size();
        zones = nodes.stream().mapToInt(node -> names.indexOf(node.zone())).toArray();
        fairShares = fairShares();
        bytes = new double[nodes.size()];
        reads = new double[nodes.size()];
        costs = new double[nodes.size()];
        isReceiving = new boolean[nodes.size()];

        final double allReads =
                loads.reads().stream().mapToLong(Long::longValue).sum();
        for (int shard = 0; shard < shards.size(); shard++) {
            if (loads.reads().size() == shards.size() && allReads > 0) {
                shardReads[shard] = loads.reads().get(shard) / allReads / copies;
            }
            final Shard current = shards.get(shard);
            if (current.isChanging() && indexOf(current.joining()) == NONE) {
                shards.set(shard, current.changed(current.holders()));
                isChanged = true;
            }
            update(shard);
        }
        for (int shard = 0; shard < shards.size(); shard++) {
            final Shard current = shards.get(shard);
            if (current.isChanging() && !hasRoom(indexOf(current.joining()), 0)) { // the change would never end
                shards.set(shard, current.changed(current.holders()));
                isChanged = true;
                update(shard);
            }
        }
    }

    /** Returns the part of all copies that each node should store. It depends on the disk. No node needs two copies. */
    private double[] fairShares() {
        final double[] shares = new double[nodes.size()];
        double share = 1;
        double capacity = nodes.stream().mapToDouble(StorageNode::capacity).sum();
        for (final int node : sorted(node -> -nodes.get(node).capacity())) {
            final double own = nodes.get(node).capacity();
            shares[node] = own == 0 ? SMALLEST_SHARE : Math.min(1.0 / copies, share * own / capacity);
            share -= shares[node];
            capacity -= own;
        }
        return shares;
    }

    /** Returns all nodes, beginning with the lowest value. */
    private int[] sorted(final IntToDoubleFunction value) {
        return IntStream.range(0, nodes.size())
                .boxed()
                .sorted(Comparator.comparingDouble(value::applyAsDouble))
                .mapToInt(Integer::intValue)
                .toArray();
    }

    private int indexOf(final Digest node) {
        return indexes.getOrDefault(node, NONE);
    }

    /** Returns the next map; the same one if nothing has changed. */
    ShardMap next() {
        return isChanged ? map.next(slots, shards) : map;
    }

    int shardCount() {
        return shards.size();
    }

    int size(final int shard) {
        return sizes[shard];
    }

    boolean isChanging(final int shard) {
        return shards.get(shard).isChanging();
    }

    /** Returns how many copies of each frame the members can store. */
    int copies() {
        return copies;
    }

    /** Returns how many available nodes will have a shard. */
    int copies(final int shard) {
        return (int) Arrays.stream(holders[shard]).filter(node -> node != NONE).count();
    }

    /** Returns whether a holder is available from which other nodes can copy a shard. */
    boolean hasSource(final int shard) {
        return shards.get(shard).holders().stream().anyMatch(indexes::containsKey);
    }

    /** Returns whether a node that will have a shard serves so many reads that moves have not been enough. */
    boolean isBusy(final int shard) {
        return Arrays.stream(holders[shard]).anyMatch(node -> node != NONE && reads[node] > BUSY * fairShares[node]);
    }

    /** Returns how many nodes are joining a shard. */
    int receivingCount() {
        return (int) shards.stream().filter(Shard::isChanging).count();
    }

    /** Splits a shard, as {@link ShardMap#split(int)} does. */
    void split(final int shard) {
        final int added = shards.size();
        sizes[added] = ShardMap.split(slots, shard, added, sizes[shard]);
        shardReads[added] = shardReads[shard] * sizes[added] / sizes[shard];
        shardReads[shard] -= shardReads[added];
        sizes[shard] -= sizes[added];
        holders[added] = holders[shard];
        shards.add(shards.get(shard));
        isChanged = true;
    }

    /**
     * Lets the best node join a shard that lacks a copy.
     *
     * @return false if the shard must wait, because all suitable nodes are receiving others.
     */
    boolean repair(final int shard) {
        int best = NONE;
        double lowest = 0;
        boolean isWaiting = false;
        for (int node = 0; node < nodes.size(); node++) {
            if (!holds(shard, node) && hasRoom(node, share(shard))) {
                isWaiting |= isReceiving[node];
                final double cost = ZONE_COST * share(shard) * neighbours(shard, node, NONE)
                        - saved(node, share(shard), shardReads[shard]);
                if (!isReceiving[node] && (best == NONE || cost < lowest)) {
                    best = node;
                    lowest = cost;
                }
            }
        }
        if (best == NONE) {
            return !isWaiting;
        }
        final List<Digest> old = shards.get(shard).holders();
        begin(
                shard,
                best,
                old.stream().filter(node -> indexOf(node) == NONE).findFirst().orElse(null));
        return true;
    }

    /**
     * Begins the best move from the node with the highest cost. If the best target is receiving another shard, the node
     * waits, and the next one has its turn: a worse target would cause another move later.
     *
     * @return false if no move is useful now.
     */
    boolean move() {
        final int[] targets = sorted(this::fill);
        for (final int from : sorted(node -> -costs[node] / fairShares[node])) {
            final Move move = bestMove(from, targets);
            if (move != null && !isReceiving[move.to()] && (move.back() == NONE || !isReceiving[from])) {
                begin(move.shard(), move.to(), nodes.get(from).node());
                if (move.back() != NONE) {
                    begin(move.back(), from, nodes.get(move.to()).node());
                }
                return true;
            }
        }
        return false;
    }

    /** Returns the best move from a node, or null if none is useful. The targets begin with the emptiest one. */
    private Move bestMove(final int from, final int[] targets) {
        final double zoneCost = hasRoom(from, 0) ? ZONE_COST : 0; // a full disk is worse
        Move best = null;
        double gain = 0;
        for (int shard = 0; shard < shards.size(); shard++) {
            if (!holds(shard, from) || isChanging(shard)) {
                continue;
            }
            final double saved = saved(from, -share(shard), -shardReads[shard]) / share(shard)
                    + ZONE_COST * neighbours(shard, from, NONE)
                    - MOVE_COST;
            final double mostSaved = saved - zoneCost * fewestNeighbours(shard, from);
            for (final int to : targets) {
                if (mostSaved - 2 * fill(to) <= gain) {
                    break; // the cost of a node grows by at least this for each byte, and the next ones are fuller
                }
                if (!holds(shard, to) && hasRoom(to, share(shard))) {
                    final double all = saved
                            + saved(to, share(shard), shardReads[shard]) / share(shard)
                            - zoneCost * neighbours(shard, to, from);
                    if (all > gain) {
                        gain = all;
                        best = new Move(shard, to, NONE, gain);
                    }
                }
            }
            if (fill(from) > FILL_LIMIT || reads[from] > READ_LIMIT * fairShares[from]) {
                final Move swap = bestSwap(from, shard, gain);
                if (swap != null) {
                    gain = swap.gain();
                    best = swap;
                }
            }
        }
        return best;
    }

    /** Returns the best exchange of a shard for another one, or null if none gains more than a given move. */
    private Move bestSwap(final int from, final int shard, final double lowestGain) {
        Move best = null;
        double gain = lowestGain;
        for (int back = 0; back < shards.size(); back++) {
            final double lessBytes = share(shard) - share(back);
            final double lessReads = shardReads[shard] - shardReads[back];
            final double moved = share(shard) + share(back);
            final double saved = saved(from, -lessBytes, -lessReads) - MOVE_COST * moved;
            if (saved <= gain * moved || holds(back, from) || isChanging(back) || !hasRoom(from, -lessBytes)) {
                continue;
            }
            for (final int to : holders[back]) {
                if (to != NONE && !holds(shard, to) && hasRoom(to, lessBytes)) {
                    final double all = (saved + saved(to, lessBytes, lessReads)) / moved;
                    if (all > gain
                            && neighbours(shard, to, from) <= neighbours(shard, from, NONE)
                            && neighbours(back, from, to) <= neighbours(back, to, NONE)) {
                        gain = all;
                        best = new Move(shard, to, back, gain);
                    }
                }
            }
        }
        return best;
    }

    private void begin(final int shard, final int joining, final Digest leaving) {
        shards.set(
                shard,
                shards.get(shard).changing(map.version() + 1, nodes.get(joining).node(), leaving));
        update(shard);
        isChanged = true;
    }

    /** Counts a shard for the nodes that will have it now, instead of the ones before. */
    private void update(final int shard) {
        count(shard, -1);
        final Shard current = shards.get(shard);
        holders[shard] = current.nextHolders().stream().mapToInt(this::indexOf).toArray();
        count(shard, 1);
        if (current.isChanging()) {
            isReceiving[indexOf(current.joining())] = true;
        }
    }

    private void count(final int shard, final int sign) {
        for (final int node : holders[shard]) {
            if (node != NONE) {
                bytes[node] += sign * share(shard);
                reads[node] += sign * shardReads[shard];
                costs[node] = cost(node, 0, 0);
            }
        }
    }

    private double cost(final int node, final double moreBytes, final double moreReads) {
        final double share = fairShares[node];
        final double stored = bytes[node] + moreBytes;
        final double full = Math.max(0, stored - FILL_LIMIT * share);
        final double busy = Math.max(0, reads[node] + moreReads - READ_LIMIT * share);
        return (stored * stored + FILL_WEIGHT * full * full + READ_WEIGHT * busy * busy) / share;
    }

    /** Returns how much lower the cost of a node is after a change. */
    private double saved(final int node, final double moreBytes, final double moreReads) {
        return costs[node] - cost(node, moreBytes, moreReads);
    }

    /** Returns the size of a shard, as a part of all copies. */
    private double share(final int shard) {
        return (double) sizes[shard] / (LatticeFrame.LENGTH * copies);
    }

    private double fill(final int node) {
        return bytes[node] / fairShares[node];
    }

    private boolean hasRoom(final int node, final double moreBytes) {
        return (bytes[node] + moreBytes) * storedBytes
                < USABLE * nodes.get(node).capacity();
    }

    private boolean holds(final int shard, final int node) {
        for (final int holder : holders[shard]) {
            if (holder == node) {
                return true;
            }
        }
        return false;
    }

    /** Returns how many nodes with a shard are in the zone of a node, without the node itself and a leaving one. */
    private int neighbours(final int shard, final int node, final int leaving) {
        int count = 0;
        for (final int holder : holders[shard]) {
            if (holder != NONE && holder != node && holder != leaving && zones[holder] == zones[node]) {
                count++;
            }
        }
        return count;
    }

    /** Returns how many neighbours a copy has at least if it moves. */
    private int fewestNeighbours(final int shard, final int leaving) {
        int fewest = copies;
        for (int zone = 0; zone < zoneCount && fewest > 0; zone++) {
            int count = 0;
            for (final int holder : holders[shard]) {
                if (holder != NONE && holder != leaving && zones[holder] == zone) {
                    count++;
                }
            }
            fewest = Math.min(fewest, count);
        }
        return fewest;
    }
}
