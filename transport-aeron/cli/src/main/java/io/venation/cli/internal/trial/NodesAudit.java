package io.venation.cli.internal.trial;

import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Signals;
import io.venation.cli.internal.text.Json;
import io.venation.cli.internal.text.NodeReport;
import io.venation.host.NodeClient.Delivery;
import io.venation.node.Certificate;
import io.venation.security.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/**
 * Injects faults into the nodes of {@code venation try nodes}, and checks afterwards that each proof is true, and that no
 * node has received a message twice or one that nobody has sent. One thread.
 */
final class NodesAudit {
    private static final int TELL_MS = 500;
    private static final int LAST_TELL_MS = 20_000;

    /** Texts that were sent, with the node that has sent each. */
    private final Map<String, String> sent = new HashMap<>();

    private final List<Delivery> deliveries = new ArrayList<>();
    private final NodesTrial trial;
    private final Random random;

    NodesAudit(final NodesTrial trial, final long seed) {
        this.trial = trial;
        random = new Random(seed);
    }

    /** Returns the first failure in one line, or null. */
    String run(final Duration duration) throws IOException {
        final long startNs = System.nanoTime();
        while (System.nanoTime() - startNs < duration.toNanos()) {
            Signals.require();
            disturb();
            for (int i = random.nextInt(5); i >= 0; i--) {
                tell(any(trial.running()), TELL_MS);
            }
        }
        trial.heal();
        trial.restartAll();
        try {
            trial.awaitAllAlive();
        } catch (final CommandFailure e) {
            return e.getMessage();
        }
        final Delivery last = tell(trial.nodes().getFirst(), LAST_TELL_MS);
        final int count = last.certificate().signatures().size();
        return count < trial.nodes().size()
                ? "after all faults, a message has reached " + count + " of "
                        + trial.nodes().size() + " nodes"
                : check();
    }

    private TriedNode any(final List<TriedNode> choice) {
        return choice.get(random.nextInt(choice.size()));
    }

    /** Injects a fault, or ends one. At least one node keeps running. */
    private void disturb() throws IOException {
        final TriedNode node = any(trial.nodes());
        if (node.isStopped()) {
            trial.pause(node, false);
        } else if (!node.isRunning()) {
            trial.restart(node);
        } else {
            switch (random.nextInt(trial.running().size() > 1 ? 5 : 2)) {
                case 0 -> trial.heal();
                case 1, 2 -> trial.cut(random);
                case 3 -> trial.killNow(node);
                default -> trial.pause(node, true);
            }
        }
    }

    private Delivery tell(final TriedNode from, final int deadlineMs) throws IOException {
        final String text = "message " + sent.size();
        sent.put(text, from.id());
        final Delivery delivery = trial.tell(from, text, deadlineMs);
        deliveries.add(delivery);
        return delivery;
    }

    private String check() throws IOException {
        final Map<String, Set<String>> received = new HashMap<>();
        for (final TriedNode node : trial.nodes()) {
            final Set<String> ids = received.computeIfAbsent(node.id(), ignored -> new HashSet<>());
            for (final List<String> life : node.messages()) {
                final Set<String> once = new HashSet<>();
                for (final String line : life) {
                    final NodeReport.Message message = Json.parse(NodeReport.Message.class, line);
                    if (!message.origin().toString().equals(sent.get(message.text()))) {
                        return "node " + node.number() + " has received a message that nobody has sent: " + line;
                    }
                    if (!once.add(message.id())) {
                        return "node " + node.number() + " has received a message twice: " + line;
                    }
                }
                ids.addAll(once);
            }
        }
        for (final Delivery delivery : deliveries) {
            final Certificate certificate = delivery.certificate();
            if (!certificate.signatures().isEmpty() && !certificate.isValid()) {
                return "a proof has a wrong signature";
            }
            for (final Certificate.Vote vote : certificate.signatures()) {
                if (!received.get(NodeId.of(vote.node()).toString())
                        .contains(certificate.statement().slot().toString())) {
                    return "a proof names node " + NodeId.of(vote.node()) + ", which does not have the message";
                }
            }
        }
        return null;
    }
}
