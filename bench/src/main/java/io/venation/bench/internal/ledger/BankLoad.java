package io.venation.bench.internal.ledger;

import io.venation.cli.CommandFailure;
import io.venation.cli.Interruption;
import io.venation.host.Transactions;
import io.venation.ledger.ConsistentRead;
import io.venation.ledger.DistributedTransaction;
import io.venation.ledger.Ledger;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.TransactionOutcome;
import io.venation.receipt.Digest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.IntUnaryOperator;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Runs the clients of {@code venation bench transactions}. Each of them begins its next operation when the last one has ended. They share the
 * balances that they know, so a transfer needs no read. One thread calls the methods.
 */
final class BankLoad {
    /** Accounts in each ledger. */
    static final int ACCOUNT_COUNT = 1_000;

    private static final double ZIPF_EXPONENT = 0.9;
    private static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(60);
    private static final long POLL_MS = 10;

    /** The work of a client. */
    @FunctionalInterface
    interface Operation {
        /** Begins the operation of a client. It runs {@code onEnd} on any thread. */
        void begin(int client, Runnable onEnd);
    }

    /**
     * The result of a {@link #run}.
     *
     * @param perSecond operations that have ended in time.
     * @param medianMs  time of an operation.
     */
    record Result(double perSecond, double medianMs) {}

    private final BankNodes nodes;
    private final Transactions own;
    private final Digest[] ids = new Digest[BankNodes.LEDGERS.size()];
    /** The accounts of the first ledger, then those of the second one. An account without an entry has the balance 0. */
    private final AtomicLongArray balances = new AtomicLongArray(ids.length * ACCOUNT_COUNT);
    /** By account: the probability of it and all accounts before. */
    private final double[] zipf = new double[ACCOUNT_COUNT];

    BankLoad(final BankNodes nodes) throws IOException {
        this.nodes = nodes;
        own = nodes.transactions();
        for (int i = 0; i < ids.length; i++) {
            ids[i] = own.ledger(BankNodes.LEDGERS.get(i));
        }
        Arrays.setAll(zipf, rank -> Math.pow(rank + 1, -ZIPF_EXPONENT));
        Arrays.parallelPrefix(zipf, Double::sum);
    }

    private static byte[] key(final String kind, final int number) {
        return (kind + number).getBytes(StandardCharsets.US_ASCII);
    }

    private static byte[] value(final long balance) {
        return balance == 0
                ? null
                : ByteBuffer.allocate(Long.BYTES).putLong(balance).array();
    }

    /** Returns an operation that puts a value into one of the ledgers. */
    Operation puts(final boolean withReceipt) throws IOException {
        final Ledger[] ledgers = {nodes.ledger(0), nodes.ledger(1)};
        return (client, onEnd) -> {
            final ThreadLocalRandom random = ThreadLocalRandom.current();
            final byte[] command =
                    OrderedMap.put(key("plain/", random.nextInt(ACCOUNT_COUNT)), value(random.nextLong() | 1));
            ledgers[random.nextInt(ledgers.length)].submit(
                    new UnsafeBuffer(command), 0, command.length, withReceipt, outcome -> onEnd.run());
        };
    }

    /** Returns a choice of accounts in which no two of so many clients meet. */
    static IntUnaryOperator separate(final int clientCount) {
        return client -> client + clientCount * ThreadLocalRandom.current().nextInt(ACCOUNT_COUNT / clientCount);
    }

    /** Returns a choice of accounts with Zipf's distribution. */
    IntUnaryOperator skewed() {
        return client -> {
            final int found =
                    Arrays.binarySearch(zipf, ThreadLocalRandom.current().nextDouble(zipf[ACCOUNT_COUNT - 1]));
            return found < 0 ? -found - 1 : found;
        };
    }

    /**
     * Returns an operation that moves money from the first ledger to the second one, and repeats this until it is committed.
     *
     * @param accounts chooses an account for a client, once in each ledger.
     * @param attempts receives the number of attempts of each transfer.
     */
    Operation transfers(final IntUnaryOperator accounts, final Histogram attempts) {
        return transfers(own, accounts, attempts);
    }

    private Operation transfers(
            final Transactions transactions, final IntUnaryOperator accounts, final Histogram attempts) {
        return (client, onEnd) -> new Transfer(
                        transactions, accounts.applyAsInt(client), accounts.applyAsInt(client), attempts, onEnd)
                .run(new DistributedTransaction(transactions.client()));
    }

    private final class Transfer {
        private final Transactions transactions;
        private final int from;
        private final int to;
        private final Histogram attempts;
        private final Runnable onEnd;

        Transfer(
                final Transactions transactions,
                final int from,
                final int to,
                final Histogram attempts,
                final Runnable onEnd) {
            this.transactions = transactions;
            this.from = from;
            this.to = to;
            this.attempts = attempts;
            this.onEnd = onEnd;
        }

        void run(final DistributedTransaction transaction) {
            final long ofFrom = balances.get(from);
            final long ofTo = balances.get(ACCOUNT_COUNT + to);
            transaction
                    .expect(ids[0], key("account/", from), value(ofFrom))
                    .expect(ids[1], key("account/", to), value(ofTo))
                    .put(ids[0], key("account/", from), value(ofFrom - 1))
                    .put(ids[1], key("account/", to), value(ofTo + 1))
                    .runOnce(outcome -> end(transaction, outcome, outcome.attemptCount()));
        }

        private void end(
                final DistributedTransaction transaction, final TransactionOutcome outcome, final int attemptCount) {
            if (outcome.kind() == TransactionOutcome.Kind.COMMITTED) {
                balances.decrementAndGet(from);
                balances.incrementAndGet(ACCOUNT_COUNT + to);
                attempts.recordValue(attemptCount);
                onEnd.run();
            } else if (outcome.kind() == TransactionOutcome.Kind.UNKNOWN && outcome.receipt() != null) {
                throw new IllegalStateException(
                        "the ledgers have stalled for so long that the outcome of a transfer is lost");
            } else if (outcome.kind() == TransactionOutcome.Kind.UNKNOWN) {
                DistributedTransaction.ask(
                        transactions.client(), outcome.id(), next -> end(transaction, next, attemptCount));
            } else {
                transaction.retry(this::run);
            }
        }
    }

    /** Repeats the operation of some clients until a deadline. */
    private static final class Clients {
        private final Operation operation;
        private final long endNs;
        private final Histogram timesUs = new ConcurrentHistogram(3);
        private final AtomicInteger timelyCount = new AtomicInteger();
        private final AtomicInteger runningCount;

        Clients(final Operation operation, final int count, final double seconds) {
            this.operation = operation;
            endNs = System.nanoTime() + (long) (seconds * 1e9);
            runningCount = new AtomicInteger(count);
        }

        Clients start() {
            for (int client = runningCount.get() - 1; client >= 0; client--) {
                begin(client);
            }
            return this;
        }

        private void begin(final int client) {
            final long startNs = System.nanoTime();
            operation.begin(client, () -> {
                final long nowNs = System.nanoTime();
                timesUs.recordValue((nowNs - startNs) / 1_000);
                if (nowNs - endNs < 0) {
                    timelyCount.incrementAndGet();
                    begin(client);
                } else {
                    runningCount.decrementAndGet();
                }
            });
        }
    }

    /** Lets clients repeat an operation for some seconds, and waits for the last ones. */
    Result run(final Operation operation, final int clientCount, final double seconds) throws InterruptedException {
        final Clients clients = new Clients(operation, clientCount, seconds).start();
        while (clients.runningCount.get() > 0) {
            pause(clients.endNs);
        }
        return new Result(clients.timelyCount.get() / seconds, clients.timesUs.getValueAtPercentile(50) / 1e3);
    }

    private static void pause(final long sinceNs) throws InterruptedException {
        Interruption.require();
        if (System.nanoTime() - sinceNs > SILENCE_NS) {
            throw new CommandFailure("the ledgers do not answer. Try again on a quieter machine");
        }
        Thread.sleep(POLL_MS);
    }

    /** Ends an application in the middle of the transfers of some clients. Returns the seconds until the ledgers have no locks. */
    double abandon(final int clientCount) throws IOException, InterruptedException {
        final long startNs = System.nanoTime();
        try (Transactions other = nodes.connect()) {
            final Clients clients = new Clients(
                            transfers(other, separate(clientCount), new ConcurrentHistogram(3)),
                            clientCount,
                            Integer.MAX_VALUE)
                    .start();
            while (clients.timelyCount.get() < 4 * clientCount) {
                pause(startNs);
            }
        }
        final long killedNs = System.nanoTime();
        while (own.read(ids).hasLocks()) {
            pause(killedNs);
        }
        final double seconds = (System.nanoTime() - killedNs) / 1e9;
        readBalances();
        return seconds;
    }

    /** Reads all balances, and checks their total. */
    private void readBalances() throws IOException {
        final ConsistentRead read = own.read(ids);
        long total = 0;
        for (int account = 0; account < balances.length(); account++) {
            final byte[] value = read.get(ids[account / ACCOUNT_COUNT], key("account/", account % ACCOUNT_COUNT));
            balances.set(account, value == null ? 0 : ByteBuffer.wrap(value).getLong());
            total += balances.get(account);
        }
        if (total != 0) {
            throw new CommandFailure("the total of all accounts is " + total + " instead of 0. Please report this");
        }
    }
}
