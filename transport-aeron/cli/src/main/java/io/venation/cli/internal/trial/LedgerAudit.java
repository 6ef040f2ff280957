package io.venation.cli.internal.trial;

import io.venation.cli.internal.command.ledger.LedgerText;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.RawText;
import io.venation.cli.internal.process.Signals;
import io.venation.cli.internal.trial.MapHistory.Event;
import io.venation.host.NodeClient;
import io.venation.ledger.CertifiedMap;
import io.venation.ledger.StateProof;
import io.venation.ledger.internal.MapProof;
import io.venation.ledger.internal.ReplicatedStateMachine;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Injects faults into the nodes of {@code venation try ledger} while a client at each node writes. Checks afterwards that no
 * answered command is lost, that none was applied twice, that their order agrees with real time, that no two certificates conflict,
 * and that all nodes have the same map. One thread.
 */
final class LedgerAudit implements AutoCloseable {
    private static final int ANSWERS_PER_FAULT = 20;

    private final LedgerTrial trial;
    private final Random random;
    private final LedgerFaults faults;
    private final LedgerWriter.Work work = new LedgerWriter.Work();
    private final long seed;
    private final List<LedgerWriter> writers;
    private final List<Thread> threads;

    /** Starts the clients. */
    LedgerAudit(final LedgerTrial trial, final long seed) {
        this.trial = trial;
        random = new Random(seed);
        faults = new LedgerFaults(trial, random, null);
        this.seed = seed;
        writers = trial.nodes().stream()
                .map(node -> new LedgerWriter(node, work, random.nextLong()))
                .toList();
        threads = writers.stream().map(Thread::startVirtualThread).toList();
    }

    int commandCount() {
        return work.commandCount();
    }

    /** Returns the first failure in one line, or null. */
    String run(final Duration duration) throws IOException {
        try {
            final long startNs = System.nanoTime();
            while (trial.diskFaults().isDue(startNs, duration)) {
                damageDisk();
            }
            work.omitReceipts();
            trial.afterDiskFaults(seed);
            final long endNs = DiskFaults.endOfOthersNs(startNs, duration);
            while (System.nanoTime() - endNs < 0) {
                letClientsWork();
                trial.requireAlive();
                faults.disturb();
            }
            return finish();
        } catch (final CommandFailure e) {
            Signals.require();
            return Objects.requireNonNullElse(work.chain().conflict(), e.getMessage());
        }
    }

    private void letClientsWork() {
        trial.letClientsWork(random, work::answerCount, ANSWERS_PER_FAULT);
    }

    /** Damages files of one node, and waits until it is healthy. */
    void damageDisk() throws IOException {
        trial.diskFaults().inject(random, () -> {
            work.slow(false);
            letClientsWork();
            work.slow(true);
        });
        work.slow(false);
        if (work.chain().conflict() != null) {
            throw new CommandFailure(work.chain().conflict());
        }
    }

    /** Ends the faults and the clients. Returns the first failure in one line, or null. */
    String finish() throws IOException {
        work.end();
        trial.heal();
        trial.restartAll();
        trial.await(
                "all clients have an answer",
                () -> !faults.isChanging() && threads.stream().noneMatch(Thread::isAlive));
        final List<Event> events = new ArrayList<>();
        writers.forEach(writer -> events.addAll(writer.events()));
        return check(events);
    }

    @Override
    public void close() {
        work.end();
    }

    /** Checks the answers, and reads the map of each node. */
    private String check(final List<Event> events) throws IOException {
        final List<TriedNode> nodes = trial.nodes();
        for (final TriedNode node : nodes) {
            trial.awaitLedger(node);
        }
        trial.awaitSameState();
        // Each copy must contain all answered commands. But a new epoch can still reach one copy before another, so the
        // reads overlap.
        final long startNs = System.nanoTime();
        final Set<String> keys = events.stream().map(Event::key).collect(Collectors.toCollection(TreeSet::new));
        for (final TriedNode node : nodes) {
            if (node.disk().damaged().isEmpty() && node.errors().contains(ReplicatedStateMachine.OTHER_STATE)) {
                return "node " + node.number() + " has had another state than the majority";
            }
            trial.await("node " + node.number() + " provides the map", () -> {
                events.addAll(read(node.client(), keys, startNs));
                return true;
            });
        }
        return work.chain().conflict() != null ? work.chain().conflict() : MapHistory.firstWrong(events);
    }

    /** Reads all keys, and proves the first one. */
    private List<Event> read(final NodeClient client, final Set<String> keys, final long startNs) throws IOException {
        final StateProof proof = client.state(false);
        work.chain().add(proof.state());
        final Map<String, byte[]> map = new HashMap<>();
        LedgerText.scan(new CertifiedMap(proof.state(), client::frame), new byte[0], map::put);
        keys.addAll(map.keySet());
        if (!keys.isEmpty()) {
            final byte[] first = RawText.encode(keys.iterator().next());
            MapProof.check(MapProof.of(proof, first, client::frame).toBytes());
        }
        final long nowNs = System.nanoTime();
        return keys.stream()
                .map(key -> LedgerWriter.readOf(key, map.get(key), proof.state().height(), startNs, nowNs))
                .toList();
    }
}
