package io.venation.cli.internal.trial;

import io.venation.cli.internal.command.ledger.LedgerText;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.RawText;
import io.venation.cli.internal.process.Signals;
import io.venation.host.NodeClient;
import io.venation.ledger.CertifiedMap;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.internal.WriteConflict;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Cuts the lines between the nodes of {@code venation try cut} and kills them, while clients at each node write. Some write provisional
 * values to new keys, others write to the same keys with a majority. Checks afterwards that all nodes have the same map, and that each
 * confirmed value is in the map or among the conflicts. One thread.
 */
final class CutAudit {
    private static final int ANSWERS_PER_FAULT = 20;
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /** A client writes to one of so many latest keys. */
    private static final int RECENT_COUNT = 8;

    private final CutTrial trial;
    private final Random random;
    private final AtomicInteger keyCount = new AtomicInteger();
    /** By key: the confirmed provisional value, and the one that a majority has confirmed. */
    private final Map<String, String> provisional = new ConcurrentHashMap<>();

    private final Map<String, String> certified = new ConcurrentHashMap<>();
    private volatile boolean isDone;

    CutAudit(final CutTrial trial, final long seed) {
        this.trial = trial;
        random = new Random(seed);
    }

    int writeCount() {
        return provisional.size() + certified.size();
    }

    /** Returns the first failure in one line, or null. */
    String run(final Duration duration) throws IOException {
        final List<Thread> threads = trial.nodes().stream()
                .flatMap(node -> Stream.<Runnable>of(
                        () -> write(node, this::putProvisional), () -> write(node, this::putIfAbsent)))
                .map(Thread::startVirtualThread)
                .toList();
        try {
            final long startNs = System.nanoTime();
            while (System.nanoTime() - startNs < duration.toNanos()) {
                trial.letClientsWork(random, this::writeCount, ANSWERS_PER_FAULT);
                trial.requireAlive();
                disturb();
            }
            isDone = true;
            trial.heal();
            trial.restartAll();
            trial.await("all clients have an answer", () -> threads.stream().noneMatch(Thread::isAlive));
            trial.awaitMerged();
            return check();
        } catch (final CommandFailure e) {
            Signals.require();
            return e.getMessage();
        } finally {
            isDone = true;
        }
    }

    /** Cuts more lines, repairs all of them, or ends or starts a node. */
    private void disturb() throws IOException {
        final List<TriedNode> running = trial.running();
        switch (random.nextInt(6)) {
            case 0, 1, 2 -> trial.cut(random);
            case 3, 4 -> trial.heal();
            default -> {
                if (running.size() < trial.nodes().size()) {
                    trial.restartAll();
                } else {
                    final TriedNode node = running.get(random.nextInt(running.size()));
                    trial.killNow(node);
                    trial.print("node " + node.number() + " is killed");
                }
            }
        }
    }

    /** Writes to the map through a node. */
    @FunctionalInterface
    private interface Writer {
        void write(NodeClient client) throws IOException;
    }

    private void write(final TriedNode node, final Writer writer) {
        while (!isDone) {
            try (NodeClient client = node.connect()) {
                while (!isDone) {
                    writer.write(client);
                }
            } catch (final IOException e) { // the node was killed, or is cut off
                LockSupport.parkNanos(RETRY_NS);
            }
        }
    }

    private void putProvisional(final NodeClient client) throws IOException {
        final String key = "k" + keyCount.incrementAndGet();
        client.putProvisional(RawText.encode(key), RawText.encode("provisional"));
        provisional.put(key, "provisional");
    }

    private void putIfAbsent(final NodeClient client) throws IOException {
        final int latest = keyCount.get();
        final String key = "k" + (latest - latest % RECENT_COUNT);
        final byte[] command = OrderedMap.putIfAbsent(RawText.encode(key), RawText.encode("certified"));
        if (client.submit(command).outcome().result()[0] == OrderedMap.DONE) {
            certified.put(key, "certified");
        }
    }

    private String check() throws IOException {
        trial.awaitSameState();
        for (final TriedNode node : trial.nodes()) {
            final String[] failure = {null};
            trial.await("node " + node.number() + " provides the map", () -> {
                failure[0] = check(node);
                return true;
            });
            if (failure[0] != null) {
                return failure[0];
            }
        }
        return null;
    }

    private String check(final TriedNode node) throws IOException {
        final NodeClient client = node.client();
        final CertifiedMap map = new CertifiedMap(client.state(false).state(), client::frame);
        final Map<String, String> values = new HashMap<>();
        LedgerText.scan(map, new byte[0], (key, value) -> values.put(key, RawText.decode(value)));
        final Set<String> conflicts = new HashSet<>();
        WriteConflict.all(map).forEach(conflict -> conflicts.add(RawText.decode(conflict.key())));
        for (final Map.Entry<String, String> write : provisional.entrySet()) {
            if (!write.getValue().equals(values.get(write.getKey())) && !conflicts.contains(write.getKey())) {
                return "at node " + node.number() + ", the provisional value of " + write.getKey() + " is lost";
            }
        }
        for (final String key : certified.keySet()) {
            if (!values.containsKey(key)) {
                return "at node " + node.number() + ", the value of " + key + " is lost";
            }
        }
        return null;
    }
}
