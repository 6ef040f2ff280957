package io.venation.cli.internal.trial;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.venation.ledger.TransactionOutcome.Kind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.agrona.collections.IntArrayList;

/**
 * Records the transfers and reads of {@code venation try bank}, and checks that they are strictly serializable. Each value names the transfer
 * that has written it, and each transfer knows the values that it has replaced. So the last values lead to all earlier ones, and the order need
 * not be searched for. Thread-safe.
 */
final class BankHistory {
    /** Value of all accounts at first. */
    static final Value FIRST = new Value(100, 0);

    /**
     * The value of an account.
     *
     * @param balance can be negative.
     * @param writer  number of the transfer that has written it, or 0. It is higher in each later value.
     */
    record Value(long balance, int writer) {
        static Value parse(final byte... bytes) {
            final String[] words = new String(bytes, US_ASCII).split(" ");
            return new Value(Long.parseLong(words[0]), Integer.parseInt(words[1]));
        }

        byte[] toBytes() {
            return (balance + " " + writer).getBytes(US_ASCII);
        }
    }

    /** A transfer, or a read of all accounts. */
    private static final class Operation {
        private final long startNs;
        /** The two accounts of a transfer; null for a read. */
        private final int[] accounts;
        /** The transfers whose values it has read: for each of its accounts, or for all accounts. */
        private final int[] writers;

        private long endNs = Long.MAX_VALUE;
        /** Null for a transfer without an outcome. */
        private Kind outcome;

        Operation(final long startNs, final int[] accounts, final int[] writers) {
            this.startNs = startNs;
            this.accounts = accounts;
            this.writers = writers;
        }
    }

    /** By number. The first one stands for the opening of the accounts. */
    private final List<Operation> operations =
            new ArrayList<>(List.of(new Operation(Long.MIN_VALUE, null, new int[0])));

    private int committedCount;
    private int readCount;
    private String wrongTotal;

    /** Records the start of a transfer that expects two values. Returns its number. */
    synchronized int begin(final long nowNs, final int from, final Value ofFrom, final int to, final Value ofTo) {
        operations.add(new Operation(nowNs, new int[] {from, to}, new int[] {ofFrom.writer, ofTo.writer}));
        return operations.size() - 1;
    }

    /** Records the outcome of a transfer. */
    synchronized void end(final int number, final long nowNs, final Kind outcome) {
        operations.get(number).outcome = outcome;
        if (outcome == Kind.COMMITTED) {
            operations.get(number).endNs = nowNs;
            committedCount++;
        }
    }

    /** Records a read of all accounts. */
    synchronized void read(final long startNs, final long endNs, final List<Value> values) {
        final Operation read = new Operation(
                startNs, null, values.stream().mapToInt(Value::writer).toArray());
        read.endNs = endNs;
        operations.add(read);
        readCount++;
        final long total = values.stream().mapToLong(Value::balance).sum();
        if (total != values.size() * FIRST.balance && wrongTotal == null) {
            wrongTotal = "a read has shown a total of " + total + " instead of " + values.size() * FIRST.balance;
        }
    }

    synchronized int committedCount() {
        return committedCount;
    }

    synchronized int readCount() {
        return readCount;
    }

    /** Returns whether a transfer has written one of these values, or an earlier one. */
    synchronized boolean isApplied(final int number, final List<Value> last) {
        final int account = operations.get(number).accounts[0];
        return successors(account, last.get(account)).containsKey(number);
    }

    /** Returns, for each transfer that has changed an account, the one that has changed it next; -1 for the last one. */
    private Map<Integer, Integer> successors(final int account, final Value last) {
        final Map<Integer, Integer> next = new HashMap<>(Map.of(last.writer, -1));
        for (int writer = last.writer; writer != 0; ) {
            final Operation transfer = operations.get(writer);
            final int before = transfer.writers[transfer.accounts[0] == account ? 0 : 1];
            next.put(before, writer);
            writer = before;
        }
        return next;
    }

    /**
     * Checks all operations.
     *
     * @param last values of all accounts, after the end of all transfers.
     * @return the first failure in one line, or null.
     */
    synchronized String firstWrong(final List<Value> last) {
        if (wrongTotal != null) {
            return wrongTotal;
        }
        final List<Map<Integer, Integer>> successors = new ArrayList<>();
        for (int account = 0; account < last.size(); account++) {
            successors.add(successors(account, last.get(account)));
        }
        final IntArrayList[] later = new IntArrayList[operations.size()];
        Arrays.setAll(later, number -> new IntArrayList());
        for (int number = 1; number < operations.size(); number++) {
            final String wrong = operations.get(number).accounts == null
                    ? addRead(number, successors, later)
                    : addTransfer(number, successors, later);
            if (wrong != null) {
                return wrong;
            }
        }
        return firstLate(later);
    }

    /** Puts a transfer behind those whose values it has replaced. */
    private String addTransfer(
            final int number, final List<Map<Integer, Integer>> successors, final IntArrayList[] later) {
        final Operation transfer = operations.get(number);
        final boolean isApplied = successors.get(transfer.accounts[0]).containsKey(number);
        if (isApplied != successors.get(transfer.accounts[1]).containsKey(number)) {
            return "transfer " + number + " has changed only one of its accounts";
        }
        if (transfer.outcome != null
                && transfer.outcome != Kind.UNKNOWN
                && isApplied != (transfer.outcome == Kind.COMMITTED)) {
            return "transfer " + number
                    + (isApplied ? " was refused, but has changed its accounts" : " was committed, but is lost");
        }
        if (isApplied) {
            Arrays.stream(transfer.writers).forEach(writer -> later[writer].addInt(number));
        }
        return null;
    }

    /** Puts a read between the transfers whose values it has seen, and those that have replaced them. */
    private String addRead(final int number, final List<Map<Integer, Integer>> successors, final IntArrayList[] later) {
        final int[] writers = operations.get(number).writers;
        for (int account = 0; account < writers.length; account++) {
            final Integer next = successors.get(account).get(writers[account]);
            if (next == null) {
                return "a read has shown transfer " + writers[account] + ", which was not committed";
            }
            if (writers[account] != 0) {
                later[writers[account]].addInt(number);
            }
            if (next >= 0) {
                later[number].addInt(next);
            }
        }
        return null;
    }

    /** Gives each operation the earliest time at which it can have happened. That must not be after its end. */
    private String firstLate(final IntArrayList... later) {
        final int[] earlierCounts = new int[later.length];
        Arrays.stream(later).forEach(numbers -> numbers.forEachInt(number -> earlierCounts[number]++));
        final long[] timesNs =
                operations.stream().mapToLong(operation -> operation.startNs).toArray();
        final Deque<Integer> ready = new ArrayDeque<>();
        for (int number = 0; number < later.length; number++) {
            if (earlierCounts[number] == 0) {
                ready.add(number);
            }
        }
        while (!ready.isEmpty()) {
            final int number = ready.remove();
            if (timesNs[number] > operations.get(number).endNs) {
                return "operation " + number + " follows one that began after its end";
            }
            later[number].forEachInt(next -> {
                timesNs[next] = Math.max(timesNs[next], timesNs[number]);
                earlierCounts[next]--;
                if (earlierCounts[next] == 0) {
                    ready.add(next);
                }
            });
        }
        return Arrays.stream(earlierCounts).anyMatch(count -> count > 0)
                ? "no order of the transfers explains all reads"
                : null;
    }
}
