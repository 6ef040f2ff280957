package io.venation.ledger;

import io.venation.internal.codec.ledger.TransactionStatus;
import io.venation.internal.codec.ledger.TransactionStep;
import io.venation.ledger.internal.LedgerIntroduction;
import io.venation.ledger.internal.TransactionCommand;
import io.venation.ledger.internal.TransactionId;
import io.venation.ledger.internal.TransactionResult;
import io.venation.ledger.internal.TransactionTable;
import io.venation.ledger.internal.TransactionTable.Participant;
import io.venation.node.internal.Host;
import io.venation.receipt.Digest;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SequencedCollection;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Gives transactions access to ledgers. Their members must keep a {@code TransactionMap}.
 *
 * <p>All work happens on the thread of its {@link Environment}. If that has a thread of its own, any thread can call the public methods.
 */
public final class TransactionClient {
    /** Time between the start of a transaction and its deadlines. */
    private static final long LIFE_MS = 60_000;
    /** Longest time until a caller gets an outcome. The rest of {@link #LIFE_MS} remains to ask again. */
    private static final long TIMEOUT_MS = 20_000;

    /** Time between two checks of a timeout. A single long timer would keep the memory of each transaction that has ended. */
    private static final long CHECK_MS = 1_000;

    /** Time between two checks whether a ledger has answered again. */
    private static final long SILENT_PAUSE_MS = 100;

    /** No work begins while a ledger has so many commands without an answer. */
    private static final int OPEN_LIMIT = 1_024;

    /** Pause before a command is sent again. */
    private static final long PAUSE_MS = 10;

    private static final byte[] NO_PROOF = {};

    /** Provides the thread of a client, the time and the randomness. */
    public interface Environment {
        /** Returns the time in ms since 1970. It can be wrong. */
        long clockMs();

        /** Returns the generator of the ids of transactions. */
        RandomGenerator random();

        /** Runs an action on the thread after a time in ms. */
        void after(long delayMs, Runnable action);

        /** Runs an action on the thread, at once or soon. */
        void execute(Runnable action);

        /**
         * Returns whether each ledger keeps the order of commands, and can put several of them into one frame. If so, the client sends a
         * decision together with its next command.
         */
        default boolean sharesFrames() {
            return false;
        }
    }

    /** Uses the thread of a host, on which all calls happen. */
    private record OfHost(Host host) implements Environment {
        @Override
        public long clockMs() {
            return host.clockMs();
        }

        @Override
        public RandomGenerator random() {
            return host.random();
        }

        @Override
        public void after(final long delayMs, final Runnable action) {
            host.after(delayMs, action);
        }

        @Override
        public void execute(final Runnable action) {
            action.run();
        }
    }

    private static final class Access {
        private final Ledger ledger;
        private final Supplier<EpochHistory> history;
        private final Predicate<Digest> homes;
        /** Time of the ledger without that of this node; null before the first answer. */
        private Long offsetMs;

        private volatile boolean isRemoved;

        /** Commands without an answer. */
        private int openCount;

        private long answerCount;

        /** Whether the ledger has open commands, and has given no answer for the whole length of a timeout. */
        private boolean isSilent;

        /** Actions that each submit a postponed {@code RESOLVE}, see {@link #resolveSoon}. */
        private final Queue<Runnable> pendingResolves = new ArrayDeque<>();

        Access(final Ledger ledger, final Supplier<EpochHistory> history, final Predicate<Digest> homes) {
            this.homes = homes;
            this.ledger = ledger;
            this.history = history;
        }

        void submitResolves() {
            while (!pendingResolves.isEmpty()) {
                pendingResolves.remove().run();
            }
        }
    }

    private final Environment environment;
    private final long lifeMs;
    private final long timeoutMs;
    /** Each change replaces the map. */
    private volatile Map<Digest, Access> ledgers = Map.of();

    /**
     * Creates a client without ledgers, outside of a protocol.
     *
     * @param environment runs the client.
     */
    public TransactionClient(final Environment environment) {
        this.environment = environment;
        lifeMs = LIFE_MS;
        timeoutMs = TIMEOUT_MS;
    }

    /**
     * Creates a client without ledgers, whose transactions have other deadlines and another timeout.
     *
     * @param host provides the time, the randomness and the timers. All calls and all outcomes of the ledgers must be on its thread.
     */
    public TransactionClient(final Host host, final long lifeMs, final long timeoutMs) {
        environment = new OfHost(host);
        this.lifeMs = lifeMs;
        this.timeoutMs = timeoutMs;
    }

    /**
     * Adds a ledger.
     *
     * @param ledger  executes the commands.
     * @param history returns the epochs that this node knows, up to the latest one.
     * @return the id of the ledger.
     */
    public Digest add(final Ledger ledger, final Supplier<EpochHistory> history) {
        return add(ledger, history, home -> true);
    }

    /**
     * Does the same for a ledger that accepts only some others as the home of a transaction. One thread at a time can add ledgers.
     *
     * @param homes accepts the ids of these ledgers, see {@code TransactionMap}.
     */
    public Digest add(final Ledger ledger, final Supplier<EpochHistory> history, final Predicate<Digest> homes) {
        final Digest id = history.get().network();
        final Map<Digest, Access> more = new HashMap<>(ledgers);
        more.put(id, new Access(ledger, history, homes));
        ledgers = more;
        return id;
    }

    /** Returns the first ledger of a transaction that all its others accept as the home. */
    Digest home(final SequencedCollection<Digest> used) {
        return used.stream()
                .filter(home -> used.stream()
                        .allMatch(other ->
                                other.equals(home) || ledgers.get(other).homes.test(home)))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException("ledgers=" + used + ": none of them may decide for all others"));
    }

    void execute(final Runnable action) {
        environment.execute(action);
    }

    /**
     * Refuses new transactions with a ledger that no longer exists. Those that have begun end with their timeout.
     *
     * @param ledger from {@link #add}.
     */
    public void remove(final Digest ledger) {
        ledgers.get(ledger).isRemoved = true;
    }

    public boolean has(final Digest ledger) {
        final Access access = ledgers.get(ledger);
        return access != null && !access.isRemoved;
    }

    RandomGenerator random() {
        return environment.random();
    }

    public void after(final long delayMs, final Runnable action) {
        environment.after(delayMs, action);
    }

    /**
     * Runs work that needs answers of ledgers, with a timeout. Its commands stay queued after the timeout, and can hold locks. To limit
     * their number, later work waits while one of its ledgers is silent, or has {@link #OPEN_LIMIT} open commands.
     *
     * @param used      ledgers of the work.
     * @param hasEnded  returns whether the work has ended.
     * @param work      submits the first commands.
     * @param onTimeout ends the work.
     */
    void runWithTimeout(
            final Collection<Digest> used,
            final BooleanSupplier hasEnded,
            final Runnable work,
            final Runnable onTimeout) {
        execute(() -> {
            final List<Access> accesses = used.stream().map(ledgers::get).toList();
            final long[] answerCounts =
                    accesses.stream().mapToLong(access -> access.answerCount).toArray();
            checkTimeout(timeoutMs, hasEnded, () -> {
                for (int i = 0; i < answerCounts.length; i++) {
                    final Access access = accesses.get(i);
                    access.isSilent |= access.openCount > 0 && access.answerCount == answerCounts[i];
                }
                onTimeout.run();
            });
            runUnlessSilent(accesses, hasEnded, work);
        });
    }

    private void checkTimeout(final long leftMs, final BooleanSupplier hasEnded, final Runnable onTimeout) {
        if (hasEnded.getAsBoolean()) {
            return;
        }
        if (leftMs > 0) {
            after(CHECK_MS, () -> checkTimeout(leftMs - CHECK_MS, hasEnded, onTimeout));
        } else {
            onTimeout.run();
        }
    }

    private void runUnlessSilent(final List<Access> accesses, final BooleanSupplier hasEnded, final Runnable work) {
        if (hasEnded.getAsBoolean()) {
            return;
        }
        if (accesses.stream().anyMatch(access -> access.isSilent || access.openCount >= OPEN_LIMIT)) {
            after(SILENT_PAUSE_MS, () -> runUnlessSilent(accesses, hasEnded, work));
        } else {
            work.run();
        }
    }

    /** Returns a deadline for a new transaction, by the time of a ledger. */
    long deadlineMs(final Digest ledger) {
        return environment.clockMs() + ledgers.get(ledger).offsetMs + lifeMs;
    }

    /**
     * Submits a command. It repeats the command if its outcome is unknown: each of them has the same effect if it is applied again.
     *
     * @param ledger  its id.
     * @param command encoded {@link TransactionCommand} or {@link LedgerIntroduction}.
     * @param then    receives the result with its receipt. Nobody needs that of {@code RESOLVE}, so it can be null.
     */
    void submit(final Digest ledger, final byte[] command, final BiConsumer<TransactionResult, CommitReceipt> then) {
        final Access access = ledgers.get(ledger);
        access.openCount++;
        send(ledger, command, (result, receipt) -> {
            access.openCount--;
            access.answerCount++;
            access.isSilent = false;
            then.accept(result, receipt);
        });
    }

    private void send(
            final Digest ledger, final byte[] command, final BiConsumer<TransactionResult, CommitReceipt> then) {
        final Access access = ledgers.get(ledger);
        final long sentMs = environment.clockMs();
        final boolean withReceipt = command[0] != TransactionStep.RESOLVE.value();
        if (withReceipt) { // not for a RESOLVE, which would reverse the order of the queue
            access.submitResolves();
        }
        final long position = access.ledger.submit(
                new UnsafeBuffer(command),
                0,
                command.length,
                withReceipt,
                outcome -> execute(() -> {
                    final TransactionResult result = TransactionResult.parse(outcome.result());
                    if (outcome.equals(Outcome.UNKNOWN)) {
                        send(ledger, command, then);
                    } else if (result == null) {
                        throw new IllegalStateException(
                                "ledger=" + ledger + ": its members keep no map for transactions");
                    } else {
                        final long nowMs = environment.clockMs();
                        if (nowMs - sentMs < TIMEOUT_MS) { // a late answer can have an old time
                            access.offsetMs = result.logTimeMs() - nowMs;
                        }
                        then.accept(result, outcome.receipt());
                    }
                }));
        if (position == Ledger.BACK_PRESSURED) {
            after(PAUSE_MS, () -> send(ledger, command, then));
        }
    }

    /**
     * Tells a ledger the current members of another one.
     *
     * @param other  id of the other ledger.
     * @param ledger its id.
     * @param then   runs when the ledger knows them.
     */
    void introduce(final Digest other, final Digest ledger, final Runnable then) {
        introduce(ledgers.get(other).history.get(), ledger, 0, NO_PROOF, () -> after(PAUSE_MS, then));
    }

    private void introduce(
            final EpochHistory history,
            final Digest ledger,
            final long known,
            final byte[] proof,
            final Runnable then) {
        submit(
                ledger,
                new LedgerIntroduction(history.epochs().getFirst(), history.nonce(), proof).toBytes(),
                (result, receipt) -> {
                    final EpochProof next = history.proofs().stream()
                            .filter(change -> change.next().number() > result.epoch() && history.isChange(change))
                            .findFirst()
                            .orElse(null);
                    if (next == null || result.epoch() == known) { // it knows all changes, or refuses this one
                        then.run();
                    } else {
                        introduce(history, ledger, result.epoch(), next.toBytes(), then);
                    }
                });
    }

    /** Learns the times of ledgers that this client has not used before, and tells them each other's members. */
    void meet(final SequencedCollection<Digest> used, final Runnable then) {
        used.stream()
                .filter(ledger -> ledgers.get(ledger).offsetMs == null)
                .findFirst()
                .ifPresentOrElse(
                        ledger -> introduce(
                                ledger.equals(used.getFirst()) ? used.getLast() : used.getFirst(),
                                ledger,
                                () -> meet(used, then)),
                        then);
    }

    /**
     * Ends the transactions that have locked keys. Aborts those that are not decided yet.
     *
     * @param ledger   its id.
     * @param map      of a state of the ledger. The calling thread reads it.
     * @param key      the key, or the start of the keys.
     * @param isPrefix whether it is the start.
     * @param then     runs when the ledger no longer has these locks. If they have not ended after 20 s, it may never run. It never runs
     *                 if this client lacks the home of one of them.
     * @return false if the map has no such lock. Then nothing runs.
     */
    public boolean endLocks(
            final Digest ledger,
            final CertifiedMap map,
            final byte[] key,
            final boolean isPrefix,
            final Runnable then) {
        final Map<TransactionId, Participant> locks = TransactionTable.prepared(map, key, isPrefix);
        final int[] openCount = {locks.size()};
        locks.forEach((id, home) -> {
            if (!has(home.ledger())) {
                return;
            }
            final boolean[] hasEnded = {false};
            runWithTimeout(
                    List.of(ledger, home.ledger()),
                    () -> hasEnded[0],
                    () -> end(new Participant(ledger, id), home, () -> {
                        hasEnded[0] = true;
                        openCount[0]--;
                        if (openCount[0] == 0) {
                            then.run();
                        }
                    }),
                    () -> hasEnded[0] = true);
        });
        return !locks.isEmpty();
    }

    /**
     * Ends a lock. Asks the home of its transaction for the decision. If there is none yet, this aborts the transaction.
     *
     * @param lock ledger that has the lock, and id of the transaction there.
     * @param home of the transaction.
     * @param then runs when the ledger has no lock of the transaction.
     */
    public void end(final Participant lock, final Participant home, final Runnable then) {
        decide(home, (status, receipt) -> resolve(lock, home, receipt, then));
    }

    /** Aborts a transaction, unless it was decided before. Returns the decision that stands, with its receipt. */
    void decide(final Participant home, final BiConsumer<TransactionStatus, CommitReceipt> then) {
        submit(
                home.ledger(),
                TransactionCommand.abort(home.id()).toBytes(),
                (result, receipt) -> then.accept(result.status(), receipt));
    }

    /**
     * Sends a decision after the actions that already wait for the thread. If one of them submits a command to the same ledger, the decision
     * goes directly before that command. Both then usually share a frame, so the command does not wait for a separate write of the log.
     *
     * <p>Without {@link Environment#sharesFrames}, this method sends the decision at once, because the command could overtake it.
     */
    void resolveSoon(final Participant lock, final Participant home, final CommitReceipt decision) {
        if (environment.sharesFrames()) {
            final Access access = ledgers.get(lock.ledger());
            access.pendingResolves.add(() -> resolve(lock, home, decision, () -> {}));
            execute(access::submitResolves);
        } else {
            resolve(lock, home, decision, () -> {});
        }
    }

    /** Sends a decision to a ledger that can have a lock. */
    void resolve(final Participant lock, final Participant home, final CommitReceipt decision, final Runnable then) {
        submit(lock.ledger(), TransactionCommand.resolve(lock.id(), decision).toBytes(), (result, receipt) -> {
            if (result.status() == TransactionStatus.UNKNOWN_SIGNERS) {
                introduce(
                        home.ledger(),
                        lock.ledger(),
                        () -> end(lock, home, then)); // for a receipt by the current members
            } else {
                then.run();
            }
        });
    }
}
