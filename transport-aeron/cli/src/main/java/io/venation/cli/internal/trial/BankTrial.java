package io.venation.cli.internal.trial;

import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.Signals;
import io.venation.cli.internal.trial.BankHistory.Value;
import io.venation.host.NodeClient;
import io.venation.ledger.Epoch;
import io.venation.ledger.TransactionOutcome;
import io.venation.ledger.internal.ReplicatedStateMachine;
import io.venation.security.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.agrona.CloseHelper;

/**
 * Runs the commands of {@code venation try bank} on real processes. Node 1 keeps the main ledger. Nodes 2 to 4 keep the first ledger of the bank
 * on Aeron Cluster, and nodes 1 to 4 keep the second one by consensus. One thread.
 */
public final class BankTrial extends LedgerTrial {
    /** UDP ports of a node: for the main ledger, and for the first named one. */
    public static final int UDP_COUNT = 9;

    private static final int ANSWERS_PER_FAULT = 10;
    private static final int LONGEST_RUN_SECONDS = 3_600;
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private final BankHistory history = new BankHistory();
    private final Random seeds = new Random();
    /** Null before the first start. */
    private BankClient client;

    /** Creates the directories of the nodes, see {@link LedgerTrial}. */
    public BankTrial(final Console console, final int count, final int port, final boolean isQuiet) throws IOException {
        super(console, count, port, UDP_COUNT, isQuiet);
    }

    @Override
    int memberCount() {
        return 1;
    }

    @Override
    public Map.Entry<String, Integer> work() {
        return Map.entry("transfers", history.committedCount());
    }

    @Override
    public DiskFaults diskFaults() {
        return null;
    }

    @Override
    String commandNames() {
        return "run, kill, start, stop, cont, cut, heal or quit";
    }

    @Override
    public void start() throws IOException {
        startLedger();
        final List<NodeId> ids = new ArrayList<>();
        for (final TriedNode node : nodes().subList(0, StrangersTrial.FEWEST)) {
            ids.add(id(node));
        }
        create(BankClient.LEDGERS.getFirst(), ids.subList(1, ids.size()), Epoch.Trust.MEMBERS);
        create(BankClient.LEDGERS.getLast(), ids, Epoch.Trust.NOBODY);
        connect();
        final List<TransactionOutcome> outcomes = client.openAccounts();
        await("the accounts are open", () -> !outcomes.contains(null));
        print("%d nodes keep %d ledgers with %,d accounts each. %s"
                .formatted(
                        nodes().size(),
                        BankClient.LEDGERS.size(),
                        BankClient.ACCOUNT_COUNT,
                        nodes().getFirst().page()));
    }

    private void create(final String name, final List<NodeId> members, final Epoch.Trust trust) throws IOException {
        await(
                "the ledger " + name + " works",
                () -> nodes().getFirst().client().createLedger(name, members, trust) == 0);
    }

    /** Replaces the client with a new one, which does nothing yet. */
    private void connect() throws IOException {
        CloseHelper.close(client);
        await("the client is connected", () -> {
            client = new BankClient(nodes(), history);
            return true;
        });
    }

    /** Waits until no transfer has locks. Returns the values of all accounts then. */
    private List<Value> awaitRest() throws IOException {
        final AtomicReference<List<Value>> values = new AtomicReference<>();
        await("all transfers have ended", () -> {
            values.set(client.readAll(true));
            return values.get() != null;
        });
        return values.get();
    }

    @Override
    boolean execute(final String name, final String argument) throws IOException {
        if (!name.equals("run")) {
            return false;
        }
        require(
                argument.matches("[1-9][0-9]{0,3}") && Integer.parseInt(argument) <= LONGEST_RUN_SECONDS,
                "run: add the number of seconds, from 1 to " + LONGEST_RUN_SECONDS);
        final int committedBefore = history.committedCount();
        final int readBefore = history.readCount();
        startClient();
        final long endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(Integer.parseInt(argument));
        while (System.nanoTime() - endNs < 0 && Signals.pause(POLL_NS)) {
            requireAlive();
        }
        await("all transfers have an outcome", client::finish);
        final String wrong = history.firstWrong(awaitRest());
        print("%,d transfers, %,d of them retried; %s"
                .formatted(
                        history.committedCount() - committedBefore,
                        client.retriedCount(),
                        wrong == null
                                ? "the total was right in all %,d reads".formatted(history.readCount() - readBefore)
                                : wrong));
        return true;
    }

    /** Starts a new client for the user. Fails if a ledger does not answer. */
    private void startClient() throws IOException {
        requireQuorums();
        connect();
        client.readAll(false);
        client.start(seeds.nextLong());
    }

    /** The consensus needs three of the first four nodes. They include two members of the cluster. */
    private void requireQuorums() {
        require(
                nodes().subList(0, StrangersTrial.FEWEST).stream()
                                .filter(TriedNode::isRunning)
                                .count()
                        >= StrangersTrial.FEWEST - 1,
                "too few members run, so the ledgers cannot change. Start one of them");
    }

    @Override
    void kill(final String target) throws IOException {
        if (target.equals("client")) {
            killClient();
        } else {
            super.kill(target);
        }
    }

    /** Lets a client work for a moment, and ends it. */
    private void killClient() throws IOException {
        final int target = history.committedCount() + ANSWERS_PER_FAULT;
        try {
            startClient();
        } catch (final IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        await("the client moves money", () -> history.committedCount() >= target);
        final Set<Integer> unfinished = client.kill();
        final long startNs = System.nanoTime();
        connect();
        final List<Value> values = awaitRest();
        final long committedCount = unfinished.stream()
                .filter(number -> history.isApplied(number, values))
                .count();
        print("%d transfers were unfinished: %d committed, %d aborted, after %.1f s"
                .formatted(
                        unfinished.size(),
                        committedCount,
                        unfinished.size() - committedCount,
                        (System.nanoTime() - startNs) / 1e9));
    }

    @Override
    void kill(final TriedNode node) throws IOException {
        final long startNs = System.nanoTime();
        killNow(node);
        requireQuorums();
        awaitLedgers(first());
        print("both ledgers answer after %.1f s".formatted((System.nanoTime() - startNs) / 1e9));
    }

    @Override
    void onRestart(final TriedNode node) throws IOException {
        requireQuorums();
        final long startNs = System.nanoTime();
        awaitLedgers(node);
        print("node %d can use both ledgers after %.1f s"
                .formatted(node.number(), (System.nanoTime() - startNs) / 1e9));
    }

    private void awaitLedgers(final TriedNode node) throws IOException {
        for (final String name : BankClient.LEDGERS) {
            await("node " + node.number() + " can use the ledger " + name, () -> {
                try (NodeClient connection = node.connect()) {
                    connection.selectLedger(name);
                    return connection.state(true) != null;
                }
            });
        }
    }

    /** Injects the faults of {@code try ledger}, and kills the client too. */
    @Override
    public String audit(final long seed, final Duration duration) throws IOException {
        final Random random = new Random(seed);
        final LedgerFaults faults = new LedgerFaults(this, random, BankClient.LEDGERS.getFirst());
        try {
            client.start(random.nextLong());
            final long startNs = System.nanoTime();
            while (System.nanoTime() - startNs < duration.toNanos()) {
                letClientsWork(random, history::committedCount, ANSWERS_PER_FAULT);
                requireAlive();
                if (random.nextInt(4) == 0 && running().size() == nodes().size()) {
                    countFault();
                    print("the client is killed during " + client.kill().size() + " transfers");
                    connect();
                    client.start(random.nextLong());
                } else {
                    faults.disturb();
                }
            }
            heal();
            restartAll();
            await("all transfers have an outcome", () -> client.finish() && !faults.isChanging());
            for (final TriedNode node : nodes()) {
                awaitLedgers(node);
                if (node.errors().contains(ReplicatedStateMachine.OTHER_STATE)) {
                    return "node " + node.number() + " has had another state than the majority";
                }
            }
            return history.firstWrong(awaitRest());
        } catch (final CommandFailure e) {
            Signals.require();
            return e.getMessage();
        }
    }

    @Override
    public void close() {
        CloseHelper.quietClose(client);
        super.close();
    }
}
