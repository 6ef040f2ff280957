package io.venation.ledger.internal;

import io.venation.hashing.FrameKernels;
import io.venation.ledger.CommandResult;
import io.venation.ledger.CommitReceipt;
import io.venation.ledger.EpochHistory;
import io.venation.ledger.Ledger;
import io.venation.ledger.Outcome;
import io.venation.ledger.Recovery;
import io.venation.receipt.Digest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.agrona.DirectBuffer;

/**
 * Sends the commands of a node to the members, until each of them has an outcome. The members apply each command once, even
 * if the client sends it several times.
 *
 * <pre>
 *   submit ─► waiting commands ─► doWork: up to a limit, in frames ─► Connection
 *                    ▲                                                    │
 *              silence, new leader, new epoch: all again, in order   onAnswer, onReceipt
 * </pre>
 *
 * <p>One thread.
 */
public final class LedgerClient implements Ledger {
    /** Most commands that wait for their outcomes. */
    public static final int COMMAND_COUNT_LIMIT = ClientTable.RESULT_COUNT;

    /** The client sends all commands again if the first one has no outcome for this time. */
    private static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(1);
    /** Pause after a refusal. */
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(10);
    /** Seconds with a refused token, and without any other answer, after which the client gives up its id. */
    static final int DISOWNED_LIMIT = 15;

    /** An idle client registers again before the members remove it. */
    private static final long IDLE_NS = TimeUnit.MILLISECONDS.toNanos(ClientTable.LIFE_MS) / 2;

    /**
     * Most bytes of outstanding answers. It is the size of the leader's buffer for a client: half a term of the egress stream. The leader
     * drops further answers, and the client repeats their commands only after {@link #SILENCE_NS}.
     */
    static final int ANSWER_BYTES_LIMIT = 64 << 10;
    /** Most bytes of outstanding receipts. A node queues this amount for each peer, and drops further messages. */
    static final int RECEIPT_BYTES_LIMIT = 1 << 20;
    /** Estimated bytes of a receipt without its command. Long results and more than three members can exceed it. */
    static final int RECEIPT_OVERHEAD = 1 << 10;

    /** Sends frames to the members of the latest epoch. */
    @FunctionalInterface
    public interface Connection {
        /**
         * Sends an entry for the log. It can be lost.
         *
         * @param entry  contains the entry from index 0. It is valid until the method returns.
         * @param length in bytes.
         * @return false if there is no connection, or no space at the moment.
         */
        boolean offer(DirectBuffer entry, int length);
    }

    private static final class Submitted {
        private final LogCommand.Command command;
        private final Consumer<Outcome> then;
        private boolean isDone;

        Submitted(final LogCommand.Command command, final Consumer<Outcome> then) {
            this.command = command;
            this.then = then;
        }

        int receiptLength() {
            return command.withReceipt() ? RECEIPT_OVERHEAD + command.data().length : 0;
        }

        void finish(final Outcome outcome) {
            if (!isDone) {
                isDone = true;
                then.accept(outcome);
            }
        }
    }

    /**
     * An id whose registration a recovery has lost.
     *
     * @param history      up to the epoch of the registration.
     * @param skippedCount submitted commands before the first one of this id.
     * @param triedCount   submitted commands up to the last one that was sent with this id.
     */
    private record LostId(long id, Digest token, EpochHistory history, long skippedCount, long triedCount) {}

    /** A rival recovery can restore these ids with their commands. The ledger would apply the commands again under a new id. */
    private final List<LostId> lostIds = new ArrayList<>();

    private final Digest node;
    private final LogFrame frame;
    /** The command in the frame, or null. */
    private LogCommand sealed;

    private int sealedLength;
    private final Connection connection;
    private final RandomGenerator random;
    /** Up to the latest epoch. */
    private EpochHistory history;
    /** Up to the epoch in which this client has registered. */
    private EpochHistory clientHistory;

    private Digest token;
    private LogCommand.Register registration;
    /** The commands after {@link #answered}. */
    private final List<Submitted> waiting = new ArrayList<>();

    private long submittedCount;
    /** Id from the ledger, or 0. */
    private long client;
    /** All commands up to this number have outcomes. */
    private long answered;
    /** Commands of {@link #waiting} that need not be sent at the moment. */
    private int sentCount;
    /** Estimated bytes of the receipts for the first {@link #sentCount} commands. */
    private int expectedReceiptBytes;
    /** Mean bytes of an outcome in the last answer. */
    private int meanOutcomeLength = Answer.OVERHEAD;
    /** Commands of {@link #waiting} that were sent at least once. */
    private int triedCount;

    private boolean isRegistering;

    /** Whether the last answer was a refusal. The receipt of an earlier command must not delay the next attempt. */
    private boolean isRefused;

    /** See {@link #onDisowned}. */
    private int disownedCount;

    private long disownedNs;
    private long resendNs;
    private long usedNs;

    /**
     * Creates a client without an id. It registers before its first command.
     *
     * @param node       that runs the client.
     * @param kernels    of the calling thread.
     * @param random     makes the secret token of the client. So it must be secure, except in a simulation.
     * @param connection to the members.
     */
    public LedgerClient(
            final Digest node, final FrameKernels kernels, final RandomGenerator random, final Connection connection) {
        this.node = node;
        frame = new LogFrame(kernels);
        this.connection = connection;
        this.random = random;
        makeToken();
    }

    /** Makes a token for this node. Members that do not trust each other check that no other node uses it. */
    private void makeToken() {
        useToken(new Digest(random.nextLong(), random.nextLong(), node.word0(), node.word1()));
    }

    private void useToken(final Digest next) {
        token = next;
        registration = new LogCommand.Register(LogCommand.Register.hash(token));
    }

    @Override
    public long submit(
            final DirectBuffer command,
            final int offset,
            final int length,
            final boolean withReceipt,
            final Consumer<Outcome> then) {
        if (length > COMMAND_LIMIT) {
            throw new IllegalArgumentException("length=" + length + " not in 0.." + COMMAND_LIMIT);
        }
        if (waiting.size() == COMMAND_COUNT_LIMIT) {
            return BACK_PRESSURED;
        }
        final byte[] data = new byte[length];
        command.getBytes(offset, data);
        waiting.add(new Submitted(new LogCommand.Command(data, withReceipt), then));
        return submittedCount++;
    }

    /** Returns how many commands wait for their outcomes. */
    public int waitingCount() {
        return waiting.size();
    }

    /** Sends all commands again that have no outcome. Call this method after a change of the leader. */
    public void reconnect() {
        sentCount = 0;
        expectedReceiptBytes = 0;
        isRegistering = false;
        isRefused = false;
    }

    /**
     * Continues in another epoch. If a {@link Recovery} has lost the registration of this client, the ledger has lost all its commands
     * too. Then the client registers again, and sends those without an outcome. If a rival replaces that recovery, the client
     * returns to its old id.
     *
     * @param next up to this epoch.
     */
    void onEpoch(final EpochHistory next) {
        history = next;
        if (client != 0 && isLost(client, clientHistory)) {
            lostIds.add(
                    new LostId(client, token, clientHistory, finishedCount() - answered, finishedCount() + triedCount));
            client = 0;
        }
        if (client == 0) {
            triedCount = 0;
            makeToken(); // an answer from an earlier epoch can be late
            lostIds.reversed().stream()
                    .filter(each -> !isLost(each.id, each.history))
                    .findFirst()
                    .ifPresent(this::resume);
        }
        reconnect();
    }

    private boolean isLost(final long id, final EpochHistory registered) {
        return registered.recoveryMissingIn(history) != null
                || history.isLost(registered.latest().number(), id);
    }

    /** Returns how many commands have left {@link #waiting}. */
    private long finishedCount() {
        return submittedCount - waiting.size();
    }

    private void resume(final LostId earlier) {
        lostIds.remove(earlier);
        client = earlier.id;
        useToken(earlier.token);
        clientHistory = earlier.history;
        answered = finishedCount() - earlier.skippedCount;
        triedCount = (int) Math.max(0, earlier.triedCount - finishedCount());
    }

    /**
     * Sends the waiting commands.
     *
     * @param nowNs time in ns that never goes back.
     * @return the number of frames that were sent.
     */
    public int doWork(final long nowNs) {
        if (waiting.isEmpty()) {
            return 0;
        }
        if ((triedCount > 0 || isRegistering) && resendNs - nowNs <= 0) {
            reconnect();
        }
        if (client != 0 && triedCount == 0 && nowNs - usedNs > IDLE_NS) {
            client = 0;
            makeToken(); // with the old one, the members could answer with the old id, whose next command has another
            // number
        }
        final boolean isFirst = sentCount == 0;
        int work = 0;
        if (client == 0) {
            if (!isRegistering && offer(registration)) {
                isRegistering = true;
                clientHistory = history;
                work = 1;
            }
        } else {
            while (sentCount < waiting.size() && sendNext()) {
                work++;
            }
        }
        if (work > 0) {
            usedNs = nowNs;
            resendNs = isFirst ? nowNs + SILENCE_NS : resendNs;
        }
        return work;
    }

    /** Seals a command only once if the connection refuses it, for example while the members have no leader. */
    private boolean offer(final LogCommand command) {
        if (!command.equals(sealed)) {
            sealedLength = frame.seal(command);
            sealed = command;
        }
        return connection.offer(frame.entry(), sealedLength);
    }

    private boolean sendNext() {
        final List<LogCommand.Command> commands = new ArrayList<>();
        int space = COMMAND_LIMIT + LogCommand.Command.OVERHEAD;
        final int receiptLimit = makesReceipts() ? Integer.MAX_VALUE : RECEIPT_BYTES_LIMIT;
        int receiptBytes = expectedReceiptBytes;
        for (int i = sentCount; i < waiting.size() && i < ANSWER_BYTES_LIMIT / meanOutcomeLength; i++) {
            final Submitted next = waiting.get(i);
            space -= LogCommand.Command.OVERHEAD + next.command.data().length;
            if (space < 0 || receiptBytes + next.receiptLength() > receiptLimit) {
                break;
            }
            receiptBytes += next.receiptLength();
            commands.add(next.command);
        }
        if (commands.isEmpty()
                || !offer(new LogCommand.Batch(client, token, answered + sentCount + 1, answered, commands))) {
            return false;
        }
        expectedReceiptBytes = receiptBytes;
        sentCount += commands.size();
        triedCount = Math.max(triedCount, sentCount);
        return true;
    }

    /** Returns whether this node makes its receipts itself, as a member that trusts nobody. */
    private boolean makesReceipts() {
        return history != null && history.latest().makesReceipts(node);
    }

    /**
     * Handles an answer. It can be late, or arrive twice.
     *
     * @param answer from the members.
     * @param nowNs  as for {@link #doWork}.
     */
    public void onAnswer(final Answer answer, final long nowNs) {
        if (answer.code() == Answer.Code.APPLIED && answer.first() == 0) {
            if (client == 0
                    && Arrays.equals(
                            registration.result(), answer.outcomes().getFirst().result())) {
                client = answer.client();
                answered = 0;
            }
        } else if (answer.code() == Answer.Code.UNKNOWN_CLIENT && answer.client() == 0 && client != 0) {
            onDisowned(nowNs);
        } else if (answer.client() == client) {
            disownedCount = 0;
            switch (answer.code()) {
                case APPLIED -> {
                    isRefused = false;
                    meanOutcomeLength = answer.meanOutcomeLength();
                    for (int i = 0; i < answer.outcomes().size(); i++) {
                        finish(answer.first() + i, answer.outcomes().get(i));
                    }
                    removeFinished(nowNs);
                }
                case UNKNOWN_CLIENT -> expire();
                default -> {
                    isRefused = true;
                    resendNs = Math.min(resendNs, nowNs + RETRY_NS);
                }
            }
        }
    }

    /**
     * Handles the answer that an id has another token. A damaged log can lose a registration that was not certified yet, and another client
     * then gets the id. But a hostile node can cause single answers of this kind too.
     */
    private void onDisowned(final long nowNs) {
        if (triedCount > 0 && (disownedCount == 0 || nowNs - disownedNs >= SILENCE_NS)) {
            disownedNs = nowNs;
            if (++disownedCount == DISOWNED_LIMIT) {
                disownedCount = 0;
                expire();
            }
        }
    }

    /** Returns whether a command waits for its result, and a receipt contains this result. The receipt can be wrong. */
    boolean needs(final CommitReceipt receipt) {
        final long index = receipt.applied().number() - answered - 1;
        return receipt.applied().client() == client
                && index >= 0
                && index < waiting.size()
                && !waiting.get((int) index).isDone;
    }

    /**
     * Handles a receipt.
     *
     * @param receipt from the members.
     * @param nowNs   as for {@link #doWork}.
     */
    public void onReceipt(final CommitReceipt receipt, final long nowNs) {
        final CommandResult applied = receipt.applied();
        if (applied.client() == client) {
            finish(applied.number(), new Outcome(applied.height(), applied.index(), applied.result(), receipt));
            removeFinished(nowNs);
        }
    }

    private void finish(final long number, final Outcome outcome) {
        final long index = number - answered - 1;
        if (index >= 0 && index < waiting.size()) {
            final Submitted submitted = waiting.get((int) index);
            if (outcome.receipt() != null || !submitted.command.withReceipt()) {
                submitted.finish(outcome);
            }
        }
    }

    private void removeFinished(final long nowNs) {
        int count = 0;
        while (count < waiting.size() && waiting.get(count).isDone) {
            count++;
        }
        remove(count);
        answered += count;
        if (count > 0 && !isRefused) { // the outcomes of later commands must not delay the repetition of the first one
            resendNs = nowNs + SILENCE_NS;
        }
    }

    private void remove(final int count) {
        for (int i = 0; i < Math.min(count, sentCount); i++) {
            expectedReceiptBytes -= waiting.get(i).receiptLength();
        }
        waiting.subList(0, count).clear();
        sentCount = Math.max(0, sentCount - count);
        triedCount = Math.max(0, triedCount - count);
    }

    /** The members may have applied any command that was sent. Later commands must not overtake it, so all end as unknown. */
    private void expire() {
        final List<Submitted> ended = triedCount == 0 ? List.of() : List.copyOf(waiting);
        remove(ended.size());
        client = 0;
        reconnect();
        ended.forEach(submitted -> submitted.finish(Outcome.UNKNOWN));
    }
}
