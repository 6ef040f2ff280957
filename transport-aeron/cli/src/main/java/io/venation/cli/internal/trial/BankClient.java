package io.venation.cli.internal.trial;

import io.venation.aeron.EmbeddedDriver;
import io.venation.cli.internal.process.RawText;
import io.venation.cli.internal.trial.BankHistory.Value;
import io.venation.host.Transactions;
import io.venation.ledger.ConsistentRead;
import io.venation.ledger.DistributedTransaction;
import io.venation.ledger.TransactionOutcome;
import io.venation.receipt.Digest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * The application of {@code venation try bank}. It is no node, and uses all nodes in turn. Several of its threads move money between the two
 * ledgers, and another one reads all accounts again and again. One thread calls the methods.
 */
final class BankClient implements AutoCloseable {
    /** The names of the ledgers. The first one decides all transfers. */
    static final List<String> LEDGERS = List.of("paris", "tokyo");
    /** Accounts in each ledger. */
    static final int ACCOUNT_COUNT = 1_000;

    private static final int TELLER_COUNT = 6;
    /** Every fourth transfer uses two of so few accounts, so that transfers meet. */
    private static final int BUSY_COUNT = 3;
    /** Accounts that one transaction opens. */
    private static final int OPEN_COUNT = 250;

    private static final long READ_PAUSE_MS = 100;

    /** Is repeated until the client ends. */
    @FunctionalInterface
    private interface Step {
        void run() throws IOException, InterruptedException;
    }

    private final Transactions transactions;
    private final Digest[] ledgers = new Digest[LEDGERS.size()];
    private final BankHistory history;
    /** By account: the latest value that this client has seen. */
    private final AtomicReferenceArray<Value> known =
            new AtomicReferenceArray<>(Collections.nCopies(ledgers.length * ACCOUNT_COUNT, BankHistory.FIRST)
                    .toArray(Value[]::new));
    /** Numbers of the transfers without an outcome. */
    private final Set<Integer> unfinished = ConcurrentHashMap.newKeySet();

    private final AtomicInteger retriedCount = new AtomicInteger();
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean isEnding;

    /** Connects to one of the nodes. */
    BankClient(final List<TriedNode> nodes, final BankHistory history) throws IOException {
        this.history = history;
        final AtomicInteger next = new AtomicInteger(ThreadLocalRandom.current().nextInt(nodes.size()));
        transactions = Transactions.connect(
                () -> nodes.get(next.getAndIncrement() % nodes.size()).connect(), BankClient::report);
        for (int i = 0; i < ledgers.length; i++) { // if this fails, no connection is open
            ledgers[i] = transactions.ledger(LEDGERS.get(i));
        }
    }

    /** Reports an error, unless it is the effect of a fault that the trial has injected. */
    private static void report(final Throwable error) {
        if (!(error instanceof IOException)) {
            EmbeddedDriver.logError(error);
        }
    }

    private Digest ledger(final int account) {
        return ledgers[account / ACCOUNT_COUNT];
    }

    private static byte[] key(final int account) {
        return RawText.encode("account/" + account % ACCOUNT_COUNT);
    }

    /** Begins to give all accounts their first value. Returns the outcomes, of which there will be as many as the list has places. */
    List<TransactionOutcome> openAccounts() {
        final List<TransactionOutcome> outcomes =
                Collections.synchronizedList(new ArrayList<>(Collections.nCopies(known.length() / OPEN_COUNT, null)));
        IntStream.range(0, outcomes.size()).forEach(part -> open(part, outcomes));
        return outcomes;
    }

    private void open(final int part, final List<TransactionOutcome> outcomes) {
        final DistributedTransaction transaction = new DistributedTransaction(transactions.client());
        IntStream.range(part * OPEN_COUNT, (part + 1) * OPEN_COUNT)
                .forEach(account -> transaction.put(ledger(account), key(account), BankHistory.FIRST.toBytes()));
        transaction.run(afterDecision(outcome -> {
            if (outcome.kind() == TransactionOutcome.Kind.COMMITTED) {
                outcomes.set(part, outcome);
            } else {
                open(part, outcomes);
            }
        }));
    }

    /** Returns a handler that asks again after a timeout, until the transaction can no longer change anything. */
    private Consumer<TransactionOutcome> afterDecision(final Consumer<TransactionOutcome> then) {
        return outcome -> {
            if (outcome.kind() == TransactionOutcome.Kind.UNKNOWN && outcome.receipt() == null) {
                DistributedTransaction.ask(transactions.client(), outcome.id(), afterDecision(then));
            } else {
                then.accept(outcome);
            }
        };
    }

    /** Starts the threads. */
    void start(final long seed) {
        final SplittableRandom seeds = new SplittableRandom(seed);
        for (int i = 0; i < TELLER_COUNT; i++) {
            final SplittableRandom random = seeds.split();
            repeat(() -> transfer(random));
        }
        repeat(() -> {
            readAll(false);
            Thread.sleep(READ_PAUSE_MS);
        });
    }

    private void repeat(final Step step) {
        threads.add(Thread.startVirtualThread(() -> {
            try {
                while (!isEnding) {
                    try {
                        step.run();
                    } catch (final IOException | UncheckedIOException e) { // a node or a ledger does not answer
                        Thread.sleep(READ_PAUSE_MS);
                    }
                }
            } catch (final InterruptedException e) {
                // killed
            }
        }));
    }

    /** Moves money between two random accounts. If another transfer was first, reads them and tries again. */
    private void transfer(final SplittableRandom random) throws IOException, InterruptedException {
        final int count = random.nextInt(4) == 0 ? BUSY_COUNT : ACCOUNT_COUNT;
        final int first = random.nextInt(ledgers.length);
        final int from = first * ACCOUNT_COUNT + random.nextInt(count);
        final int to = (1 - first) * ACCOUNT_COUNT + random.nextInt(count);
        final long amount = random.nextLong(1, 10);
        TransactionOutcome outcome = transfer(from, to, amount);
        final boolean isRetried = outcome.kind() != TransactionOutcome.Kind.COMMITTED || outcome.attemptCount() > 1;
        while (outcome.kind() != TransactionOutcome.Kind.COMMITTED && !isEnding) {
            final ConsistentRead read = transactions.read(ledgers);
            learn(from, read);
            learn(to, read);
            outcome = transfer(from, to, amount);
        }
        if (isRetried && outcome.kind() == TransactionOutcome.Kind.COMMITTED) {
            retriedCount.incrementAndGet();
        }
    }

    private TransactionOutcome transfer(final int from, final int to, final long amount) throws InterruptedException {
        final Value ofFrom = known.get(from);
        final Value ofTo = known.get(to);
        final int number = history.begin(System.nanoTime(), from, ofFrom, to, ofTo);
        final Value less = new Value(ofFrom.balance() - amount, number);
        final Value more = new Value(ofTo.balance() + amount, number);
        final BlockingQueue<TransactionOutcome> outcomes = new LinkedBlockingQueue<>();
        unfinished.add(number);
        new DistributedTransaction(transactions.client())
                .expect(ledger(from), key(from), ofFrom.toBytes())
                .expect(ledger(to), key(to), ofTo.toBytes())
                .put(ledger(from), key(from), less.toBytes())
                .put(ledger(to), key(to), more.toBytes())
                .run(afterDecision(outcome -> {
                    history.end(number, System.nanoTime(), outcome.kind());
                    unfinished.remove(number);
                    outcomes.add(outcome);
                }));
        final TransactionOutcome outcome = outcomes.take();
        if (outcome.kind() == TransactionOutcome.Kind.COMMITTED) {
            learn(from, less);
            learn(to, more);
        }
        return outcome;
    }

    private Value learn(final int account, final ConsistentRead read) {
        return learn(account, Value.parse(read.get(ledger(account), key(account))));
    }

    private Value learn(final int account, final Value value) {
        known.accumulateAndGet(account, value, (last, next) -> next.writer() > last.writer() ? next : last);
        return value;
    }

    /**
     * Reads all accounts at one point, and records this in the history.
     *
     * @param needsRest whether no transfer may have locks.
     * @return their values; null if this is not the case.
     */
    List<Value> readAll(final boolean needsRest) throws IOException {
        final long startNs = System.nanoTime();
        final ConsistentRead read = transactions.read(ledgers);
        final long endNs = System.nanoTime();
        if (needsRest && read.hasLocks()) {
            return null;
        }
        final List<Value> values = IntStream.range(0, known.length())
                .mapToObj(account -> learn(account, read))
                .toList();
        history.read(startNs, endNs, values);
        return values;
    }

    /** Returns the number of committed transfers that needed several attempts. */
    int retriedCount() {
        return retriedCount.get();
    }

    /** Begins no more transfers. Returns whether all have an outcome. */
    boolean finish() {
        isEnding = true;
        return threads.stream().noneMatch(Thread::isAlive);
    }

    /** Stops in the middle of all transfers, and sends nothing more. Returns the numbers of those without an outcome. */
    Set<Integer> kill() {
        close();
        return Set.copyOf(unfinished);
    }

    @Override
    public void close() {
        isEnding = true;
        transactions.close();
        threads.forEach(Thread::interrupt);
    }
}
