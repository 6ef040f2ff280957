package io.venation.sim.internal;

import io.venation.node.internal.Host;
import io.venation.node.internal.Message;
import io.venation.node.internal.Protocol;
import io.venation.receipt.Digest;
import java.util.List;

// begin protocol
/** All nodes learn the highest number that one of them has accepted. */
final class HighestNumber implements Protocol {
    /** A message to the other nodes, and the durable state. */
    record Highest(long number) implements Message {}

    private final Host host;
    private final List<Digest> nodes;
    private long highest;
    private long durable;

    HighestNumber(final Host host, final List<Digest> nodes) {
        this.host = host;
        this.nodes = nodes;
    }

    long durable() {
        return durable;
    }

    @Override
    public void onStart(final Message persisted) {
        if (persisted instanceof final Highest state) {
            highest = state.number();
            durable = highest;
        }
        repeat();
    }

    /** Accepts a number. Other nodes see it only when it is durable, because a crash must not take it back. */
    void accept(final long number) {
        if (number > highest) {
            highest = number;
            host.persist(new Highest(number), () -> durable = Math.max(durable, number));
        }
    }

    /** Messages can be lost, so the node repeats its number. */
    private void repeat() {
        nodes.forEach(node -> host.send(node, new Highest(durable)));
        host.after(1_000, this::repeat);
    }

    @Override
    public void onMessage(final Digest from, final Message message) {
        accept(((Highest) message).number());
    }
}
// end protocol
