package io.venation.sim.internal.cam;

import io.venation.cam.internal.ReceiptSharding;
import io.venation.sim.Fault;
import io.venation.sim.internal.Scenario;
import io.venation.sim.internal.World;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Lets 35 to 40 nodes read frames, some of them much more often than others. {@link ReceiptSharding} plans after each interval. In the end,
 * no node serves much more than the mean, unless one small shard alone causes this.
 * The scenario has no messages and no faults: {@link NetworkScenario} moves the frames.
 */
public final class LoadsScenario implements Scenario {
    private static final int FEWEST_NODES = 35;
    private static final int MOST_NODES = 40;
    private static final int COPIES = 3;
    private static final int FRAME_COUNT = 100_000;
    private static final long INTERVAL_MS = 6_000;
    /** Reads of the busiest node, divided by the mean. */
    private static final double LOAD_LIMIT = 1.3;
    /** Allows for chance, and for the other reads of the nodes that hold the busiest shard. */
    private static final double NOISE = 1.1;

    private final ShardNetwork network = new ShardNetwork(COPIES, ShardNetwork.node(0));
    private ZipfReads reads;
    private double load;
    private double limit;

    /** Creates the scenario for one run. */
    public LoadsScenario() {}

    @Override
    public Set<Fault> faults() {
        return Set.of();
    }

    @Override
    public void start(final World world) {
        final int nodeCount = world.random().nextInt(FEWEST_NODES, MOST_NODES + 1);
        network.grow(nodeCount);
        network.settle();
        reads = new ZipfReads(FRAME_COUNT, nodeCount, 0, world.random());
        read(world);
    }

    private void read(final World world) {
        load = ShardNetwork.largest(reads.run(network).values());
        limit = Math.max(LOAD_LIMIT, NOISE * smallShardLoad());
        world.trace(String.format(
                Locale.ROOT,
                "%d nodes, %d shards: the busiest node serves %.2f times the mean",
                network.members().size(),
                network.map().shards().size(),
                load));
        network.step(shard -> true);
        world.after(INTERVAL_MS, () -> read(world));
    }

    @Override
    public String violation(final World world) {
        return network.copies().stream().allMatch(count -> count == COPIES) ? null : "a shard has lost a holder";
    }

    @Override
    public String missing(final World world) {
        return load <= limit ? null : "a node serves too many reads";
    }

    /** Returns the load that the busiest small shard causes at each of its holders. The plan does not split such a shard. */
    private double smallShardLoad() {
        final List<Long> counts = network.loads().reads();
        final double most = IntStream.range(0, counts.size())
                .filter(shard -> network.map().slotCount(shard) <= ReceiptSharding.SMALL_SLOT_COUNT)
                .mapToLong(counts::get)
                .max()
                .orElse(0);
        return most
                / counts.stream().mapToLong(Long::longValue).sum()
                * network.members().size()
                / COPIES;
    }
}
