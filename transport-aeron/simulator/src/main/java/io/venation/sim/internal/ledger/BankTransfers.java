package io.venation.sim.internal.ledger;

import io.venation.ledger.ConsistentRead;
import io.venation.ledger.StateMachine;
import io.venation.ledger.TransactionOutcome;
import io.venation.ledger.internal.TransactionMap;
import io.venation.receipt.Digest;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Records the transfers of a simulated bank, and the values that the members of its ledgers have given to the accounts. From this, the
 * order of the transfers is known. It must be possible to run them one after the other with the same results.
 *
 * <p>One thread.
 */
final class BankTransfers {
    /** Balance of an account without an entry. */
    static final long FIRST_BALANCE = 100;

    /**
     * An account.
     *
     * @param ledger index of its ledger.
     * @param key    of its entry.
     */
    record Account(int ledger, byte key) {}

    /** A read, a transfer or another change. Each value contains its number. */
    static final class Transfer {
        final int number;
        final long startedNs;
        /** The values that it has read; null for an account without an entry. */
        final Map<Account, byte[]> reads = new HashMap<>();
        /** The values that it writes. */
        final Map<Account, byte[]> writes = new HashMap<>();

        /** Whether it is a {@link ConsistentRead} rather than a transaction. */
        boolean isWithoutLocks;

        long endedNs = Long.MAX_VALUE;
        /** Null if its client has stopped, or the transfer has not ended. */
        TransactionOutcome.Kind outcome;

        private Transfer(final int number, final long startedNs) {
            this.number = number;
            this.startedNs = startedNs;
        }

        void write(final Account account, final long balance) {
            writes.put(
                    account,
                    ByteBuffer.allocate(2 * Long.BYTES)
                            .putLong(balance)
                            .putLong(number)
                            .array());
        }

        void end(final TransactionOutcome.Kind result, final long nowNs) {
            outcome = result;
            endedNs = nowNs;
        }
    }

    /** A value that an account has had. */
    private record Version(Account account, byte[] value) {}

    /** Records the changes of a member. */
    final class RecordingMap implements StateMachine {
        private final TransactionMap map;
        private final List<Version> log;
        private final Map<Account, byte[]> last = new HashMap<>();
        private final List<Account> accounts;
        private int changeCount;

        /**
         * Creates the map of a member.
         *
         * @param map    of the member.
         * @param ledger index of its ledger.
         * @param epoch  its number.
         */
        RecordingMap(final TransactionMap map, final int ledger, final long epoch) {
            this.map = map;
            log = versions.get(ledger).computeIfAbsent(epoch, number -> new ArrayList<>());
            accounts = BankTransfers.this.accounts.stream()
                    .filter(account -> account.ledger == ledger)
                    .toList();
        }

        @Override
        public int apply(
                final long logTimeMs,
                final DirectBuffer command,
                final int offset,
                final int length,
                final MutableDirectBuffer result) {
            final int resultLength = map.apply(logTimeMs, command, offset, length, result);
            for (final Account account : accounts) {
                final byte[] value = map.get(account.key);
                if (!Arrays.equals(value, last.put(account, value))) {
                    if (changeCount == log.size()) {
                        log.add(new Version(account, value));
                    }
                    changeCount++;
                }
            }
            return resultLength;
        }

        @Override
        public Digest root() {
            return map.root();
        }

        @Override
        public void open(final Digest root) {
            map.open(root);
            accounts.forEach(account -> last.put(account, map.get(account.key)));
        }
    }

    final List<Account> accounts;
    final List<Transfer> transfers = new ArrayList<>();
    /** By ledger and epoch. */
    private final List<NavigableMap<Long, List<Version>>> versions = new ArrayList<>();

    BankTransfers(final int ledgerCount, final List<Account> accounts) {
        this.accounts = accounts;
        for (int i = 0; i < ledgerCount; i++) {
            versions.add(new TreeMap<>());
        }
    }

    Transfer next(final long nowNs) {
        final Transfer transfer = new Transfer(transfers.size(), nowNs);
        transfers.add(transfer);
        return transfer;
    }

    static long balance(final byte... value) {
        return value == null ? FIRST_BALANCE : ByteBuffer.wrap(value).getLong();
    }

    private static int writer(final byte... value) {
        return (int) ByteBuffer.wrap(value).getLong(Long.BYTES);
    }

    /** Returns the values of an account, in their order. The first one is null. */
    List<byte[]> values(final Account account) {
        final List<byte[]> values = new ArrayList<>();
        values.add(null);
        versions.get(account.ledger).values().stream()
                .flatMap(List::stream)
                .filter(version -> version.account.equals(account))
                .forEach(version -> values.add(version.value));
        return values;
    }

    /** Returns whether the balances have the right sum. */
    boolean isTotal(final Map<Account, byte[]> values) {
        return accounts.stream()
                        .mapToLong(account -> balance(values.get(account)))
                        .sum()
                == accounts.size() * FIRST_BALANCE;
    }

    /** Checks all transfers after the end of the last one. Returns what is wrong, or null. */
    String violation() {
        final Map<Account, byte[]> latest = new HashMap<>();
        final Map<Transfer, Integer> writeCounts = new HashMap<>();
        final Map<Transfer, Set<Transfer>> later = new HashMap<>();
        for (final Account account : accounts) {
            final List<byte[]> values = values(account);
            latest.put(account, values.getLast());
            for (int i = 1; i < values.size(); i++) {
                writeCounts.merge(transfers.get(writer(values.get(i))), 1, Integer::sum);
            }
        }
        for (final Transfer transfer : transfers) {
            final int count = writeCounts.getOrDefault(transfer, 0);
            final boolean isCommitted = transfer.outcome == TransactionOutcome.Kind.COMMITTED;
            final boolean isRefused = transfer.outcome == TransactionOutcome.Kind.CHANGED
                    || transfer.outcome == TransactionOutcome.Kind.BUSY
                    || transfer.outcome == TransactionOutcome.Kind.UNAVAILABLE;
            if (count != 0 && count != transfer.writes.size()) {
                return "transfer " + transfer.number + " has changed only some of its accounts, or one of them twice";
            }
            if (isCommitted && count != transfer.writes.size() || isRefused && count > 0) {
                return "transfer " + transfer.number + " has another outcome than its client knows";
            }
            if (isCommitted || count > 0) {
                later.put(transfer, new HashSet<>());
            }
        }
        if (!isTotal(latest)) {
            return "the total is wrong";
        }
        for (final Account account : accounts) {
            addEdges(account, later);
        }
        if (hasCycle(withRealTime(later, null))) {
            return "no order of the transfers explains their results";
        }
        return later.keySet().stream().anyMatch(read -> read.isWithoutLocks && hasCycle(withRealTime(later, read)))
                ? "no order of the transfers explains a read"
                : null;
    }

    /**
     * Returns the edges between the commands and transactions, also those that only read. Adds an edge from each one to all that began after it ended.
     *
     * @param read null, or a {@link ConsistentRead} to add. It can show the later of two independent transfers without
     *     the earlier one. So only its own start and end count then.
     */
    private static Map<Transfer, Set<Transfer>> withRealTime(
            final Map<Transfer, Set<Transfer>> later, final Transfer read) {
        final List<Transfer> included = later.keySet().stream()
                .filter(transfer -> transfer == read || !transfer.isWithoutLocks)
                .toList();
        final Map<Transfer, Set<Transfer>> edges = new HashMap<>();
        for (final Transfer transfer : included) {
            final Set<Transfer> successors = new HashSet<>(later.get(transfer));
            included.stream()
                    .filter(other -> transfer.endedNs < other.startedNs)
                    .filter(other -> read == null || read == transfer || read == other)
                    .forEach(successors::add);
            edges.put(transfer, successors);
        }
        return edges;
    }

    /** Adds an edge from each transfer to those that have replaced or read its value, or replaced one that it has read. */
    private void addEdges(final Account account, final Map<Transfer, Set<Transfer>> later) {
        final List<byte[]> values = values(account);
        for (int i = 0; i < values.size(); i++) {
            final byte[] value = values.get(i);
            final Transfer writer = value == null ? null : transfers.get(writer(value));
            final Transfer next = i + 1 == values.size() ? null : transfers.get(writer(values.get(i + 1)));
            if (writer != null && next != null) {
                later.get(writer).add(next);
            }
            for (final Transfer reader : later.keySet()) {
                if (reader.reads.containsKey(account) && Arrays.equals(reader.reads.get(account), value)) {
                    if (writer != null) {
                        later.get(writer).add(reader);
                    }
                    if (next != null && next != reader) {
                        later.get(reader).add(next);
                    }
                }
            }
        }
    }

    /** Removes transfers without predecessors, until there is none. */
    private static boolean hasCycle(final Map<Transfer, Set<Transfer>> later) {
        while (!later.isEmpty()) {
            final Set<Transfer> successors = new HashSet<>();
            later.values().forEach(successors::addAll);
            if (!later.keySet().removeIf(transfer -> !successors.contains(transfer))) {
                return true;
            }
        }
        return false;
    }
}
