package io.venation.cam.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.venation.cam.MissingFrames;
import io.venation.cam.Shard;
import io.venation.cam.ShardMap;
import io.venation.cam.internal.StoreMessage.State;
import io.venation.receipt.Digest;
import io.venation.sim.internal.World;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ShardPlannerTest {
    private final World world = new World(1, Set.of(), null);
    private final List<Digest> nodes = Stream.generate(world::newId).limit(5).toList();
    /** The last two nodes have tiny disks, so they receive only the shards of lost nodes. */
    private final Map<Digest, Long> capacities = new HashMap<>(
            Map.of(nodes.get(0), 1_000_000L, nodes.get(1), 1_000_000L, nodes.get(2), 1_000_000L, nodes.get(3), 1L));

    private final List<StoreCommand> commands = new ArrayList<>();

    /** Starts a node with a shard map, and lets it plan. */
    private void plan(final ShardMap map, final Set<Digest> gone) {
        world.add(
                nodes.getFirst(),
                new State(map, 1, 1, null),
                host -> new StoreNode(
                        host,
                        nodes.getFirst(),
                        (command, offset, length, withReceipt, then) -> {
                            commands.add(StoreCommand.parse(command));
                            return 0;
                        },
                        new MissingFrames()));
        world.run(1);
        commands.clear(); // the node has copied a shard
        world.protocol(nodes.getFirst(), StoreNode.class).plan(capacities, node -> "", gone::contains);
    }

    private ShardMap map() {
        return ShardMap.first(3, nodes.subList(0, 3));
    }

    @Test
    void shouldChangeNothingWithoutAReason() {
        plan(map(), Set.of());
        assertEquals(List.of(), commands);
    }

    @Test
    void shouldReplaceAHolderThatIsGone() {
        plan(map(), Set.of(nodes.get(2)));
        assertEquals(16, commands.size());
        for (final StoreCommand command : commands) {
            assertEquals(StoreCommand.change(command.shard(), 1, nodes.get(3), nodes.get(2)), command);
        }
    }

    /** This ledger never answers, like one without a majority. */
    @Test
    void shouldNotRepeatAPlanThatWaitsForTheLedger() {
        plan(map(), Set.of(nodes.get(2)));
        world.protocol(nodes.getFirst(), StoreNode.class).plan(capacities, node -> "", nodes.get(2)::equals);
        assertEquals(16, commands.size());
    }

    @Test
    void shouldLimitTheShardsThatANodeJoins() {
        final List<Shard> shards = new ArrayList<>(map().shards());
        for (int i = 0; i < 15; i++) {
            shards.set(i, shards.get(i).changing(2, nodes.get(3), nodes.get(2)));
        }
        plan(map().next(map().toFrame(), shards), Set.of(nodes.get(2)));
        assertEquals(1, commands.size());
    }

    @Test
    void shouldReplaceAHolderThatIsLost() {
        capacities.put(nodes.get(2), StoreLedger.LOST);
        plan(map(), Set.of());
        assertFalse(commands.isEmpty());
        assertEquals(nodes.get(2), commands.getFirst().leaving());
    }

    @Test
    void shouldReplaceAllHoldersThatAreLost() {
        nodes.subList(0, 3).forEach(node -> capacities.put(node, StoreLedger.LOST));
        plan(map(), Set.of());
        assertEquals(48, commands.size());
        assertEquals(StoreCommand.change(0, 1, nodes.get(3), nodes.get(0)), commands.getFirst());
    }

    @Test
    void shouldWaitForTheCapacityOfAHolder() {
        capacities.remove(nodes.get(1));
        plan(map(), Set.of(nodes.get(2)));
        assertEquals(List.of(), commands);
    }

    /** Another node could join at once, but the ledger accepts only one change at a time. */
    @Test
    void shouldCancelAChangeWhoseJoiningNodeIsGone() {
        capacities.put(nodes.get(4), 1L);
        final List<Shard> shards = new ArrayList<>(map().shards());
        shards.set(5, shards.get(5).changing(2, nodes.get(3), nodes.get(2)));
        plan(map().next(map().toFrame(), shards), Set.of(nodes.get(2), nodes.get(3)));
        assertEquals(
                List.of(StoreCommand.cancel(5, 2)),
                commands.stream().filter(command -> command.shard() == 5).toList());
    }

    @Test
    void shouldSplitShardsForManyNodes() {
        for (int i = 0; i < 20; i++) {
            capacities.put(world.newId(), 1_000_000L);
        }
        plan(map(), Set.of());
        ShardMap split = map();
        for (final StoreCommand command : commands) {
            assertEquals(StoreCommand.split(command.shard(), split.version()), command);
            split = split.split(command.shard());
        }
        assertEquals(8 * capacities.size() / 3, split.shards().size());
    }
}
