package io.venation.ledger;

import io.venation.internal.codec.ledger.TransactionStatus;
import io.venation.ledger.internal.TransactionTable;
import io.venation.ledger.internal.TransactionTable.Participant;
import io.venation.receipt.Digest;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.NavigableMap;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Changes entries in several ledgers, or none of them. {@code TransactionMap} describes the protocol.
 *
 * <p>If another transaction has locked a key, the transaction tries again after a random pause. If its client stops, the ledgers end it
 * with {@code OldLocks}. The caller gets an outcome within about 20 s, even if a ledger does not answer.
 *
 * <p>One thread, which can be any. The outcome arrives on that of the client.
 */
public final class DistributedTransaction {
    private static final int ATTEMPT_LIMIT = 20;
    /** The limit of the random pause grows with each attempt. So few transactions compete for a busy key at a time. */
    private static final long FIRST_PAUSE_MS = 16;

    private static final double PAUSE_FACTOR = 1.5;
    private static final long LONGEST_PAUSE_MS = 512;

    /** The expected value of a key, and its next one. */
    private static final class Access {
        private boolean isExpected;
        private byte[] expected;
        private boolean isChanged;
        private byte[] next;

        byte[] command(final byte... key) {
            if (!isExpected) {
                return next == null ? OrderedMap.delete(key) : OrderedMap.put(key, next);
            }
            final byte[] value = isChanged ? next : expected;
            if (expected == null) {
                return value == null ? OrderedMap.deleteIfAbsent(key) : OrderedMap.putIfAbsent(key, value);
            }
            return value == null
                    ? OrderedMap.deleteIfValue(key, expected)
                    : OrderedMap.putIfValue(key, value, expected);
        }
    }

    /** Passes the first outcome to the caller, and ignores later ones. */
    private static final class Caller {
        private final Consumer<TransactionOutcome> then;
        private boolean hasOutcome;

        Caller(final Consumer<TransactionOutcome> then) {
            this.then = then;
        }

        void accept(final TransactionOutcome outcome) {
            if (!hasOutcome) {
                hasOutcome = true;
                then.accept(outcome);
            }
        }
    }

    private final TransactionClient client;
    private final SequencedMap<Digest, NavigableMap<byte[], Access>> accesses = new LinkedHashMap<>();
    private Consumer<byte[]> onAttempt = id -> {};
    /** Includes the attempts of the transactions that this one {@linkplain #retry repeats}. */
    private int attemptCount;

    /** The attempt without a decision, or null. */
    private TransactionAttempt current;

    /** Id of the last attempt, or null. */
    private byte[] lastId;

    /**
     * Creates a transaction without changes.
     *
     * @param client has all ledgers of the transaction.
     */
    public DistributedTransaction(final TransactionClient client) {
        this.client = client;
    }

    private Access access(final Digest ledger, final byte... key) {
        if (key.length > TransactionTable.KEY_LIMIT || OrderedMap.isReserved(key)) {
            throw new IllegalArgumentException("key.length=" + key.length + ": must be at most "
                    + TransactionTable.KEY_LIMIT + ", and the first byte must not be 0");
        }
        require(client, ledger);
        return accesses.computeIfAbsent(ledger, id -> new TreeMap<>(Arrays::compareUnsigned))
                .computeIfAbsent(key.clone(), bytes -> new Access());
    }

    /**
     * Refuses the transaction if an entry has another value.
     *
     * @param ledger id of a ledger of the client.
     * @param key    up to 253 bytes.
     * @param value  that the entry must have; null if the ledger must not have the key.
     * @return this object.
     */
    public DistributedTransaction expect(final Digest ledger, final byte[] key, final byte[] value) {
        final Access access = access(ledger, key);
        access.isExpected = true;
        access.expected = value == null ? null : value.clone();
        return this;
    }

    /**
     * Puts a value.
     *
     * @param ledger as for {@link #expect}.
     * @param key    up to 253 bytes.
     * @param value  up to 1,024 bytes; null to delete the entry.
     * @return this object.
     */
    public DistributedTransaction put(final Digest ledger, final byte[] key, final byte[] value) {
        final Access access = access(ledger, key);
        access.isChanged = true;
        access.next = value == null ? null : value.clone();
        return this;
    }

    /**
     * Reports the id of each attempt, for {@link #ask}. An attempt begins only if the one before has changed nothing.
     *
     * @param handler receives 72 bytes on the thread of the client. The attempt begins when it returns, so the handler can store the id
     *                first. All other transactions of the client wait meanwhile. If it throws an exception, the transaction changes
     *                nothing, and ends as {@code UNAVAILABLE} after the timeout.
     * @return this object.
     */
    public DistributedTransaction onAttempt(final Consumer<byte[]> handler) {
        onAttempt = handler;
        return this;
    }

    /**
     * Asks for the outcome of an attempt. If it is not decided yet, this aborts it, and the outcome is {@code BUSY}. A minute after the start
     * of the attempt, the outcome can be {@code UNKNOWN}. If the ledger does not answer for 20 s, it is {@code UNKNOWN} without a receipt.
     *
     * <p>This is the outcome of the transaction only if {@link #run} has given an outcome, or its process has ended. Otherwise the
     * process can make another attempt.
     *
     * @param client has the ledgers of the transaction. It can be in another process.
     * @param id     of the last attempt, from {@link #onAttempt} or {@link TransactionOutcome#id}.
     * @param then   receives the outcome, once.
     * @throws IllegalArgumentException if the id is malformed, or the client lacks its ledger.
     */
    public static void ask(final TransactionClient client, final byte[] id, final Consumer<TransactionOutcome> then) {
        final Participant home = Participant.parse(id);
        require(client, home.ledger());
        final Caller caller = new Caller(then);
        client.runWithTimeout(
                List.of(home.ledger()),
                () -> caller.hasOutcome,
                () -> client.decide(
                        home,
                        (status, receipt) ->
                                caller.accept(new TransactionOutcome(kind(status), receipt, home.toBytes(), 0))),
                () -> caller.accept(new TransactionOutcome(TransactionOutcome.Kind.UNKNOWN, null, home.toBytes(), 0)));
    }

    private static void require(final TransactionClient client, final Digest ledger) {
        if (!client.has(ledger)) {
            throw new IllegalArgumentException("ledger=" + ledger + ": the client does not have it");
        }
    }

    private static TransactionOutcome.Kind kind(final TransactionStatus status) {
        return switch (status) {
            case COMMITTED -> TransactionOutcome.Kind.COMMITTED;
            case FORGOTTEN -> TransactionOutcome.Kind.UNKNOWN;
            case CONDITION_FAILED -> TransactionOutcome.Kind.CHANGED;
            default -> TransactionOutcome.Kind.BUSY;
        };
    }

    /**
     * Runs the transaction, with up to 20 attempts if a key is locked. Call this method once.
     *
     * @param then receives the outcome, once. If the process stops before, the transaction can still be committed: see {@link #ask}.
     * @throws IllegalArgumentException if there are no changes, or they do not fit into a command.
     */
    public void run(final Consumer<TransactionOutcome> then) {
        run(ATTEMPT_LIMIT, then);
    }

    /**
     * Runs the transaction with one attempt, so the outcome is {@code BUSY} if a key is locked. Use this method with {@link #retry} if the
     * transaction expects values. The owner of the lock probably changes them, so another attempt with the same values would fail.
     */
    public void runOnce(final Consumer<TransactionOutcome> then) {
        run(1, then);
    }

    private void run(final int attemptLimit, final Consumer<TransactionOutcome> then) {
        final SequencedMap<Digest, List<byte[]>> commands = new LinkedHashMap<>();
        accesses.forEach((ledger, keys) -> commands.put(
                ledger,
                keys.entrySet().stream()
                        .map(entry -> entry.getValue().command(entry.getKey()))
                        .toList()));
        TransactionAttempt.checkLength(commands);
        final Digest home = client.home(commands.sequencedKeySet());
        commands.putFirst(home, commands.get(home));
        final Caller caller = new Caller(then);
        client.runWithTimeout(
                commands.keySet(),
                () -> caller.hasOutcome,
                () -> client.meet(commands.sequencedKeySet(), () -> attempt(commands, attemptLimit, caller)),
                () -> onTimeout(caller));
    }

    private void onTimeout(final Caller caller) {
        final boolean canCommit = current != null && current.abandon();
        final TransactionOutcome.Kind kind =
                canCommit ? TransactionOutcome.Kind.UNKNOWN : TransactionOutcome.Kind.UNAVAILABLE;
        caller.accept(new TransactionOutcome(kind, null, lastId, attemptCount));
    }

    /**
     * Begins another transaction after a random pause, which grows with the number of attempts so far. Without the pause, a transaction
     * can lose to the others many times.
     *
     * <p>Call this method only after the outcome {@code CHANGED}, {@code BUSY} or {@code UNAVAILABLE}. After {@code UNKNOWN}, the changes could happen twice.
     *
     * @param next receives a transaction without changes, on the thread of the client. Read the values only then, so that they are current.
     *             If the read waits, pass the transaction to another thread.
     */
    public void retry(final Consumer<DistributedTransaction> next) {
        final DistributedTransaction again = new DistributedTransaction(client).onAttempt(onAttempt);
        again.attemptCount = attemptCount;
        client.execute(() -> afterPause(() -> next.accept(again)));
    }

    private void afterPause(final Runnable action) {
        final double limitMs =
                Math.min(LONGEST_PAUSE_MS, FIRST_PAUSE_MS * StrictMath.pow(PAUSE_FACTOR, attemptCount - 1));
        client.after(client.random().nextLong(1, (long) limitMs), action);
    }

    private void attempt(final SequencedMap<Digest, List<byte[]>> commands, final int leftCount, final Caller caller) {
        if (caller.hasOutcome) {
            return;
        }
        attemptCount++;
        final TransactionAttempt attempt = new TransactionAttempt(client, commands, (status, receipt) -> {
            current = null;
            final TransactionOutcome.Kind kind = kind(status);
            if (kind == TransactionOutcome.Kind.BUSY && leftCount > 1) {
                afterPause(() -> attempt(commands, leftCount - 1, caller));
            } else {
                caller.accept(new TransactionOutcome(kind, receipt, lastId, attemptCount));
            }
        });
        onAttempt.accept(attempt.home().toBytes());
        current = attempt;
        lastId = attempt.home().toBytes();
        attempt.prepare();
    }
}
