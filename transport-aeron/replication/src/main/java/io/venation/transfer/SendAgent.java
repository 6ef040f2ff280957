package io.venation.transfer;

import io.aeron.exceptions.AeronException;
import io.venation.aeron.internal.AgentGate;
import io.venation.file.internal.CopiedModes;
import io.venation.receipt.Suite;
import io.venation.session.SessionContext;
import io.venation.session.SessionEndpoint;
import io.venation.transfer.internal.TransferFeature;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.concurrent.Agent;

/**
 * Sends one file, directory or stored object. The transfer is complete when the receiver confirms that all data is
 * verified and durable.
 *
 * <p>If the receiver disappears, the agent connects again and continues, as long as its patience lasts. It does not send
 * files again that are in place, nor frames that the receiver's store has.
 *
 * <p>One thread drives {@link #doWork()}; any thread may read the counters. Allocates nothing per frame.
 */
public final class SendAgent implements Agent, AutoCloseable {
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);

    private final SessionContext context;
    private final SessionEndpoint endpoint;
    private final TransferSource source;
    private final SendOptions options;
    private final OutboundDeletion deletion;
    private final Suite suite;
    private final SentFiles sent;
    private final long patienceNs;
    private final Consumer<String> onInterrupted;
    private final AgentGate gate;

    private Consumer<String> onWarning = CopiedModes::log;
    private volatile OutboundTransfer transfer;
    private volatile TransferSummary summary;
    private volatile TransferDetails details;
    /** Result of the session that was interrupted last; null while there is a receiver. */
    private TransferSummary interrupted;

    private long interruptedNs;
    private long retriedNs;
    /** Time for which the agent still waits. It is full again when the transfer has progressed. */
    private long leftNs;

    /**
     * Creates an agent that does not wait for a receiver that disappears.
     *
     * @param context  of the thread that drives this agent.
     * @param endpoint of the receiver.
     * @param source   to send.
     * @param suite    hashes of the receipts. For a stored object, the hash of the digests must be the store's.
     */
    public SendAgent(
            final SessionContext context,
            final SessionEndpoint endpoint,
            final TransferSource source,
            final Suite suite) {
        this(context, endpoint, source, suite, 0, reason -> {});
    }

    /**
     * Opens the streams. The first {@link #doWork()} sends the first message.
     *
     * @param context       of the thread that drives this agent.
     * @param endpoint      of the receiver.
     * @param source        to send.
     * @param suite         hashes of the receipts. For a stored object, the hash of the digests must be the store's.
     * @param patienceNs    how long to wait for a receiver that has accepted the transfer and then disappeared; ≥ 0.
     * @param onInterrupted receives the reason for each interruption, one line.
     */
    public SendAgent(
            final SessionContext context,
            final SessionEndpoint endpoint,
            final TransferSource source,
            final Suite suite,
            final long patienceNs,
            final Consumer<String> onInterrupted) {
        this(context, endpoint, source, SendOptions.NONE, suite, patienceNs, onInterrupted);
    }

    /**
     * Opens the streams for a transfer with options. Unless they are strict, a transfer that is {@link TransferSummary#ok} can be
     * incomplete: check {@link TransferDetails#failedEntries}.
     *
     * @param context       of the thread that drives this agent.
     * @param endpoint      of the receiver.
     * @param source        to send.
     * @param options       select entries and features. A receiver with a store refuses all features.
     * @param suite         hashes of the receipts.
     * @param patienceNs    how long to wait for a receiver that has disappeared; ≥ 0. A dry run does not wait.
     * @param onInterrupted receives the reason for each interruption, one line.
     */
    public SendAgent(
            final SessionContext context,
            final SessionEndpoint endpoint,
            final TransferSource source,
            final SendOptions options,
            final Suite suite,
            final long patienceNs,
            final Consumer<String> onInterrupted) {
        gate = new AgentGate(context.aeron(), this::release);
        this.options = options;
        this.context = context;
        this.endpoint = endpoint;
        this.source = source;
        this.suite = suite;
        this.patienceNs = options.has(TransferFeature.DRY_RUN) ? 0 : patienceNs;
        this.onInterrupted = onInterrupted;
        leftNs = patienceNs;
        sent = new SentFiles(context);
        deletion = new OutboundDeletion(options);
        transfer = new OutboundTransfer(context, endpoint, source, options, deletion, suite, sent, this::warn);
    }

    /**
     * Passes warnings to a consumer instead of the log. Call this before the first turn.
     *
     * @param consumer receives a line on the agent's thread if entries lose bits of their modes.
     */
    public void onWarning(final Consumer<String> consumer) {
        onWarning = Objects.requireNonNull(consumer, "consumer");
    }

    /**
     * Controls the deletion at the receiver. Call this before the first turn.
     *
     * @param deleteOptions have an effect only with {@link TransferFeature#DELETE}.
     */
    public void deleteOptions(final DeleteOptions deleteOptions) {
        deletion.options(Objects.requireNonNull(deleteOptions, "deleteOptions"));
    }

    private void warn(final String warning) {
        onWarning.accept(warning);
    }

    @Override
    public String roleName() {
        return "venation-send";
    }

    /**
     * Runs one turn.
     *
     * @return work done; always 0 after the transfer has ended and {@link #summary()} is available.
     */
    @Override
    public int doWork() {
        if (!gate.enter()) {
            return 0;
        }
        try {
            return turn();
        } finally {
            gate.leave();
        }
    }

    private int turn() {
        final int work = transfer.doWork();
        if (summary != null) {
            return work;
        }
        final long nowNs = context.clock().nanoTime();
        final TransferSummary ended = transfer.summary();
        if (ended != null) {
            details = transfer.details();
        }
        if (ended == null && interrupted != null && transfer.hasBegun()) {
            interrupted = null;
            leftNs -= nowNs - interruptedNs;
        }
        if (ended != null && (ended.ok() || !canContinue())) {
            summary = ended;
        } else if (ended != null && interrupted == null) {
            interrupt(ended, nowNs);
        } else if (interrupted != null && nowNs - interruptedNs >= leftNs) {
            summary = interrupted.withFailure(interrupted.failure() + ". It did not return within "
                    + TimeUnit.NANOSECONDS.toSeconds(patienceNs)
                    + " s: start `venation receive` there again, then repeat this command");
        } else if (ended != null && nowNs - retriedNs >= RETRY_NS) {
            connectAgain(nowNs);
        }
        return work;
    }

    private boolean canContinue() {
        return patienceNs > 0 && transfer.isTemporaryFailure() && (interrupted != null || transfer.hasBegun());
    }

    private void interrupt(final TransferSummary ended, final long nowNs) {
        if (transfer.hasProgressed()) {
            leftNs = patienceNs;
        }
        interrupted = ended;
        interruptedNs = nowNs;
        retriedNs = nowNs;
        onInterrupted.accept(ended.failure());
    }

    private void connectAgain(final long nowNs) {
        retriedNs = nowNs;
        transfer.close();
        try {
            transfer = new OutboundTransfer(context, endpoint, source, options, deletion, suite, sent, this::warn);
        } catch (final AeronException e) {
            // this host may have no network at the moment
        }
    }

    /**
     * Returns the result of the transfer. Any thread.
     *
     * @return null while the transfer is in progress.
     */
    public TransferSummary summary() {
        return summary;
    }

    /**
     * Returns the rest of the result. Any thread.
     *
     * @return null while the transfer is in progress.
     */
    public TransferDetails details() {
        return summary == null ? null : details;
    }

    /**
     * Returns the number of committed payload bytes. Any thread.
     *
     * @return bytes of completed files and of the current file.
     */
    public long sentBytes() {
        return transfer.sentBytes();
    }

    @Override
    public void onClose() {
        close();
    }

    /** Closes the streams. Interrupts a transfer in progress. Any thread; a running turn does this at its end. */
    @Override
    public void close() {
        gate.close();
    }

    private void release() {
        transfer.close();
        if (summary == null) {
            details = transfer.details();
            summary = interrupted == null ? transfer.summary() : interrupted;
        }
    }
}
