package io.venation.sim.internal.ledger;

import io.venation.ledger.Epoch;
import io.venation.ledger.EpochHistory;
import io.venation.ledger.EpochProof;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.Outcome;
import io.venation.ledger.Recovery;
import io.venation.ledger.StateMachine;
import io.venation.ledger.internal.LedgerNode;
import io.venation.ledger.internal.ReplicatedStateMachine;
import io.venation.receipt.Digest;
import io.venation.sim.internal.World;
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
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Records the commands that the members of a simulated ledger apply to a map, and compares their results with those of a simple map.
 * One thread.
 */
final class AppliedCommands {
    private static final int KEY_COUNT = 8;
    private static final int RECEIPT_INTERVAL = 4;

    /** A command of a node. Its value is unique. */
    static final class Put {
        final byte[] key;
        final byte[] value;
        /** Current value that the command expects; null for any. */
        final byte[] expected;

        final boolean isOnlyIfAbsent;
        final boolean withReceipt;
        /** Submits the command. */
        LedgerNode node;

        long startedNs;
        long endedNs = Long.MAX_VALUE;
        Outcome outcome;

        Put(final World world, final long id, final List<Put> earlier) {
            key = new byte[] {(byte) world.random().nextInt(KEY_COUNT)};
            value = ByteBuffer.allocate(Long.BYTES).putLong(id).array();
            isOnlyIfAbsent = world.random().nextInt(4) == 0;
            expected = isOnlyIfAbsent || earlier.isEmpty() || world.random().nextBoolean()
                    ? null
                    : earlier.get(world.random().nextInt(earlier.size())).value;
            withReceipt = world.random().nextInt(RECEIPT_INTERVAL) == 0;
        }

        byte[] command() {
            if (isOnlyIfAbsent) {
                return OrderedMap.putIfAbsent(key, value);
            }
            return expected == null ? OrderedMap.put(key, value) : OrderedMap.putIfValue(key, value, expected);
        }

        /** Applies the command to a simple map. */
        int apply(final Map<ByteBuffer, byte[]> map) {
            final byte[] current = map.get(ByteBuffer.wrap(key));
            if (isOnlyIfAbsent && current != null || expected != null && !Arrays.equals(expected, current)) {
                return OrderedMap.CONDITION_FAILED;
            }
            map.put(ByteBuffer.wrap(key), value);
            return OrderedMap.DONE;
        }
    }

    /** A place in the log: the number of commands since the beginning of an epoch. */
    private record Position(long epoch, int count) {}

    /** A command that a member has applied, in the order of the log. */
    private record Applied(Put put, long logTimeMs, int result, long height) {}

    private final List<Put> puts = new ArrayList<>();
    private final Map<ByteBuffer, Put> putsByCommand = new HashMap<>();
    /** By epoch: what the fastest member has applied. */
    private final NavigableMap<Long, List<Applied>> applied = new TreeMap<>();

    /** By epoch: what the first member knew when it began. */
    private final Map<Long, EpochHistory> histories = new HashMap<>();
    /** The maps that members have had. */
    private final Map<Position, Digest> roots = new HashMap<>();
    /** All epochs that any node has known, without the recoveries that others have replaced. Tells which commands are lost. */
    private EpochHistory history;
    /** The epochs that began with a recovery and have a certified state, or a later epoch has. */
    private final Set<Epoch> certified = new HashSet<>();

    private boolean isSplit;

    private String violation;
    private boolean isChanged;

    /** Compares the commands of a member with those of the others. */
    final class RecordingMap implements StateMachine {
        private final StateMachine map;
        private final long epoch;
        private final Supplier<EpochHistory> known;
        private final List<Applied> log;
        private int next;
        /** Applies the commands of the member. */
        ReplicatedStateMachine machine;

        /**
         * Creates the map of a member.
         *
         * @param map   of the member.
         * @param epoch its number.
         * @param known returns the epochs that its node knows.
         */
        RecordingMap(final StateMachine map, final long epoch, final Supplier<EpochHistory> known) {
            this.map = map;
            this.epoch = epoch;
            this.known = known;
            log = applied.computeIfAbsent(epoch, number -> new ArrayList<>());
            histories.putIfAbsent(epoch, known.get());
        }

        @Override
        public int apply(
                final long logTimeMs,
                final DirectBuffer command,
                final int offset,
                final int length,
                final MutableDirectBuffer result) {
            final int resultLength = map.apply(logTimeMs, command, offset, length, result);
            final byte[] bytes = new byte[length];
            command.getBytes(offset, bytes);
            final Applied own = new Applied(
                    putsByCommand.get(ByteBuffer.wrap(bytes)), logTimeMs, result.getByte(0), machine.height() + 1);
            if (own.put == null) {
                violation = "a forged command was applied";
            }
            if (known.get().hasLostCommands(epoch)) {
                violation = "an old member accepts commands after a recovery";
            }
            if (next == log.size()) {
                log.add(own);
                isChanged = true;
            } else if (!log.get(next).equals(own)) {
                violation = "two members have applied different commands, or with different results";
            }
            next++;
            return resultLength;
        }

        @Override
        public Digest root() {
            final Digest root = map.root();
            final Digest other = roots.putIfAbsent(new Position(epoch, next), root);
            if (other != null && !other.equals(root)) {
                violation = "two members have different maps after the same commands";
            }
            return root;
        }

        @Override
        public void open(final Digest root) {
            map.open(root);
        }
    }

    /**
     * Creates an object without commands.
     *
     * @param founding of the ledger.
     */
    AppliedCommands(final EpochHistory founding) {
        history = founding;
    }

    /** Makes a command. */
    Put next(final World world, final LedgerNode node) {
        final Put put = new Put(world, puts.size(), puts);
        puts.add(put);
        putsByCommand.put(ByteBuffer.wrap(put.command()), put);
        put.node = node;
        put.startedNs = world.nanoTime();
        return put;
    }

    /** Notes the outcome of a command. */
    void finish(final Put put, final Outcome outcome, final long nowNs) {
        if (put.outcome != null) {
            violation = "a command has two outcomes";
        } else if (outcome.equals(Outcome.UNKNOWN)) {
            violation = "a command has an unknown outcome";
        }
        put.outcome = outcome;
        put.endedNs = nowNs;
        isChanged = true;
    }

    /** Notes the epochs that a node knows. A recovery with a certified state replaces one without. */
    void learn(final LedgerNode node) {
        final EpochHistory known = node.history();
        known.proofs().stream()
                .filter(Recovery.class::isInstance)
                .map(EpochProof::next)
                .filter(epoch -> node.state() != null && node.state().epoch() >= epoch.number())
                .forEach(certified::add);
        final Recovery replaced = history.recoveryMissingIn(known);
        final Recovery other = known.recoveryMissingIn(history);
        final boolean isFinal = replaced != null && certified.contains(replaced.next());
        if (replaced != null && other != null && (isFinal || certified.contains(other.next()))) {
            isSplit |= isFinal && certified.contains(other.next());
            history = isFinal ? history : known;
            return;
        }
        for (final EpochProof proof : known.proofs()) {
            history = history.with(proof);
        }
    }

    /** Returns whether the members have signed states after two rival recoveries. */
    boolean isSplit() {
        return isSplit;
    }

    private boolean isLost(final long epoch, final long height) {
        return histories.get(epoch).recoveryMissingIn(history) != null || history.isLost(epoch, height);
    }

    /** Returns the commands of some nodes that have no outcome. */
    long missingCount(final List<LedgerNode> nodes) {
        return puts.stream()
                .filter(put -> put.outcome == null && nodes.contains(put.node))
                .count();
    }

    /** Returns whether a node can check the receipts of all commands that are not lost. */
    boolean isEachReceiptValid(final EpochHistory known) {
        return puts.stream()
                .filter(put -> put.withReceipt && put.outcome != null)
                .map(put -> put.outcome.receipt())
                .allMatch(receipt -> known.isValid(receipt)
                        || isLost(receipt.state().epoch(), receipt.state().height()));
    }

    /** Returns whether a member has had a map. */
    boolean isKnown(final Digest root) {
        return roots.containsValue(root);
    }

    /** Returns what is wrong, or null. */
    String violation() {
        if (violation == null && isChanged) {
            isChanged = false;
            violation = replay(new HashMap<>());
        }
        return violation;
    }

    private Set<Put> lost() {
        final Set<Put> lost = new HashSet<>();
        applied.forEach((epoch, log) ->
                log.stream().filter(each -> isLost(epoch, each.height)).forEach(each -> lost.add(each.put)));
        return lost;
    }

    /**
     * Repeats all commands on a simple map, in the order of the log, and compares the results.
     *
     * @param map receives the entries.
     * @return what is wrong, or null.
     */
    String replay(final Map<ByteBuffer, byte[]> map) {
        final Set<Put> lost = lost(); // a client can repeat them
        final Set<Put> known = new HashSet<>();
        long latestStartNs = 0;
        Outcome last = new Outcome(0, 0, null, null);
        for (final Map.Entry<Long, List<Applied>> log : applied.entrySet()) {
            for (final Applied each : log.getValue()) {
                final Put put = each.put;
                if (isLost(log.getKey(), each.height)) {
                    continue;
                }
                if (!known.add(put)) {
                    return "a command was applied twice";
                }
                if (put.apply(map) != each.result) {
                    return "a command has another result than its predecessors explain";
                }
                if (lost.contains(put)) {
                    continue;
                }
                if (put.endedNs < latestStartNs) {
                    return "a command stands behind another one that began after its end";
                }
                latestStartNs = Math.max(latestStartNs, put.startedNs);
                if (put.outcome != null) {
                    if (put.outcome.height() < last.height()
                            || put.outcome.height() == last.height() && put.outcome.index() <= last.index()) {
                        return "heights and indexes are not in the order of the commands";
                    }
                    if (put.outcome.result()[0] != each.result) {
                        return "a node has another result than the members";
                    }
                    last = put.outcome;
                }
            }
        }
        return puts.stream().allMatch(put -> put.outcome == null || known.contains(put) || lost.contains(put))
                ? null
                : "a command has an outcome, but was not applied";
    }
}
