package io.venation.ledger;

import io.venation.receipt.Digest;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.NavigableMap;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Changes entries in several ledgers, or none of them. {@link TransactionMap} describes the protocol.
 *
 * <p>If another transaction has locked a key, the transaction tries again after a random pause. If its client stops, the ledgers end it
 * with {@link OldLocks}.
 *
 * <p>One thread, which can be any. The outcome arrives on that of the client.
 */
public final class DistributedTransaction {
    private static final int ATTEMPT_LIMIT = 20;
    private static final long LONGEST_PAUSE_MS = 200;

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

    private final TransactionClient client;
    private final SequencedMap<Digest, NavigableMap<byte[], Access>> accesses = new LinkedHashMap<>();
    private int attemptCount;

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
        if (!client.has(ledger)) {
            throw new IllegalArgumentException("ledger=" + ledger + ": the client does not have it");
        }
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
     * Runs the transaction. Call this method once.
     *
     * @param then receives the outcome, once. If the process stops before, the transaction can still be committed.
     * @throws IllegalArgumentException if there are no changes, or they do not fit into a command.
     */
    public void run(final Consumer<TransactionOutcome> then) {
        final SequencedMap<Digest, List<byte[]>> commands = new LinkedHashMap<>();
        accesses.forEach((ledger, keys) -> commands.put(
                ledger,
                keys.entrySet().stream()
                        .map(entry -> entry.getValue().command(entry.getKey()))
                        .toList()));
        TransactionAttempt.checkLength(commands);
        final Digest home = client.home(commands.sequencedKeySet());
        commands.putFirst(home, commands.get(home));
        client.execute(() -> client.meet(commands.sequencedKeySet(), () -> attempt(commands, then)));
    }

    private void attempt(final SequencedMap<Digest, List<byte[]>> commands, final Consumer<TransactionOutcome> then) {
        attemptCount++;
        new TransactionAttempt(client, commands, (status, receipt) -> {
            final TransactionOutcome.Kind kind = switch (status) {
                case COMMITTED -> TransactionOutcome.Kind.COMMITTED;
                case FORGOTTEN -> TransactionOutcome.Kind.UNKNOWN;
                case CONDITION_FAILED -> TransactionOutcome.Kind.CHANGED;
                default -> TransactionOutcome.Kind.BUSY;
            };
            if (kind == TransactionOutcome.Kind.BUSY && attemptCount < ATTEMPT_LIMIT) {
                client.after(client.random().nextLong(1, LONGEST_PAUSE_MS), () -> attempt(commands, then));
            } else {
                then.accept(new TransactionOutcome(kind, receipt, attemptCount));
            }
        });
    }
}
