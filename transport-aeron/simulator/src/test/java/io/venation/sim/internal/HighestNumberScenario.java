package io.venation.sim.internal;

import io.venation.node.internal.Host;
import io.venation.receipt.Digest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

// begin scenario
/** Five nodes accept 20 numbers. No node goes back, and in the end all have the same number. */
class HighestNumberScenario implements Scenario {
    private final List<Digest> nodes = List.of(id(1), id(2), id(3), id(4), id(5));
    private final Map<Digest, Long> seen = new HashMap<>();

    private static Digest id(final long number) {
        return new Digest(number, 0, 0, 0);
    }

    HighestNumber protocol(final Host host) {
        return new HighestNumber(host, nodes);
    }

    @Override
    public void start(final World world) {
        nodes.forEach(node -> world.add(node, null, this::protocol));
        for (int i = 0; i < 20; i++) {
            final Digest node = nodes.get(world.random().nextInt(nodes.size()));
            world.after(world.random().nextInt(60_000), () -> {
                if (world.protocol(node, HighestNumber.class) != null) { // otherwise it is down
                    world.protocol(node, HighestNumber.class)
                            .accept(world.random().nextInt(1_000_000));
                }
            });
        }
    }

    @Override
    public String violation(final World world) {
        for (final Digest node : nodes) {
            final HighestNumber protocol = world.protocol(node, HighestNumber.class);
            if (protocol != null && protocol.durable() < seen.merge(node, protocol.durable(), Math::max)) {
                return "a node went back to " + protocol.durable();
            }
        }
        return null;
    }

    @Override
    public String missing(final World world) {
        final long count = nodes.stream()
                .map(node -> world.protocol(node, HighestNumber.class).durable())
                .distinct()
                .count();
        return count == 1 ? null : "the nodes have " + count + " different numbers";
    }
}
// end scenario
