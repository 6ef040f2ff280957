package io.venation.log;

import io.venation.internal.CallGate;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.Watermark;
import io.venation.link.GapNote;
import io.venation.link.LinkMessageReader;
import io.venation.message.ControlledMessageHandler;
import io.venation.message.ControlledMessageHandler.Action;
import io.venation.message.MessageHandler;
import io.venation.message.MessageHeader;
import io.venation.store.StoreException;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * Reads the messages of a {@link Log} in order, at any site, and through each change of the role. It leaves no message out by itself.
 *
 * <p>One thread at a time, but any thread may close it. Allocates nothing for a message.
 */
public final class Cursor implements AutoCloseable {
    /** The result of a poll after the cursor or its site was closed. */
    public static final int CLOSED = -1;

    private static final int DEFAULT_LIMIT = 1_000;
    /** The repair of a frame sends no signal. */
    private static final long REPAIR_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Log log;
    private final boolean readsOnlyAcknowledged;
    private final CallGate gate = new CallGate(this::closeReader);
    private final AtomicBoolean isInCall = new AtomicBoolean();
    private final ControlledMessageHandler delivery = this::deliver;

    /** Has the epoch for which {@link #next} is checked. */
    private Position checked;

    private long next;
    /** Null until the site has the journal, and knows the epoch of the position. */
    private LinkMessageReader reader;
    /** The mapping that the log had when the reader was opened. */
    private JournalControl origin;

    /** The end of the frames that the present poll may deliver. */
    private long end;

    private MessageHandler handler;
    /** Whether the last poll has ended because its handler has thrown. */
    private boolean isRejected;
    /** Null lets the reader log. */
    private Consumer<GapNote> gapHandler;

    private boolean awaitsRepair;
    private long damagedNs;

    Cursor(final Log log, final Position start, final boolean readsOnlyAcknowledged) throws IOException {
        this.log = log;
        this.readsOnlyAcknowledged = readsOnlyAcknowledged;
        checked = start;
        next = start.number();
        openReader();
    }

    /** Sets the handler for the notes of a writer that has missed a part of its input. Otherwise they are logged, see {@link LinkMessageReader#onGap}. */
    public void onGap(final Consumer<GapNote> handler) {
        gapHandler = Objects.requireNonNull(handler, "handler");
    }

    /** Calls {@link #poll(MessageHandler, int, Duration)} with a limit of 1,000 messages. */
    public int poll(final MessageHandler handler, final Duration timeout) throws IOException, InterruptedException {
        return poll(handler, DEFAULT_LIMIT, timeout);
    }

    /**
     * Delivers the next messages. If there are none, it sleeps until one arrives.
     *
     * @param handler receives them. If it throws, the poll rethrows. The next one delivers that message again, unless you {@link #skip()} it.
     * @param limit   the largest number of messages, ≥ 1.
     * @param timeout of the sleep.
     * @return the number of messages, 0 if the time is over, or {@link #CLOSED}.
     * @throws RewoundException     if a failover has removed messages before the {@link #position()}. Each later poll throws it too.
     * @throws IOException          if the site has failed, or the next message cannot be read; see {@link #skip()}. A damaged message counts only
     *                              if no other site has repaired it within the site's timeout.
     * @throws InterruptedException if the thread is interrupted.
     */
    public int poll(final MessageHandler handler, final int limit, final Duration timeout)
            throws IOException, InterruptedException {
        Objects.requireNonNull(handler, "handler");
        if (limit < 1) {
            throw new IllegalArgumentException("limit=" + limit + ": must be ≥ 1");
        }
        final long deadlineNs = System.nanoTime() + Settings.toNanos(timeout);
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        if (!enter()) {
            return CLOSED;
        }
        try {
            this.handler = handler;
            isRejected = false;
            return await(limit, deadlineNs);
        } finally {
            if (isRejected) {
                next--;
                closeReader();
            }
            leave();
        }
    }

    private int await(final int limit, final long deadlineNs) throws IOException, InterruptedException {
        final Keeper keeper = log.keeper;
        while (true) {
            final long changes = keeper.changes.count();
            final long confirmations = keeper.confirmations.count();
            final int count = gate.isClosed() ? CLOSED : read(limit);
            final long nowNs = System.nanoTime();
            if (count != 0 || deadlineNs - nowNs <= 0) {
                return count;
            }
            if (awaitsRepair) {
                keeper.changes.await(changes, nowNs + Math.min(REPAIR_NS, deadlineNs - nowNs));
            } else if (needsOtherSites()) {
                keeper.confirmations.await(confirmations, deadlineNs);
            } else {
                keeper.changes.await(changes, deadlineNs);
            }
        }
    }

    /** Returns whether a local fsync cannot give this cursor a message. Its signal would then only delay the commit. */
    private boolean needsOtherSites() {
        if (reader == null || !readsOnlyAcknowledged) {
            return false;
        }
        final SiteState state = reader.control().state();
        return state.isWritable()
                && (state.countedSites() > 0
                        || (state.members != null && !state.members.awaited().isEmpty()))
                && !Watermark.isAlone(state);
    }

    private int read(final int limit) throws IOException {
        final int result;
        try {
            log.requireRunning();
            if (!openReader()) {
                return 0;
            }
            if (gapHandler != null) {
                reader.onGap(gapHandler);
            }
            final JournalControl control = reader.control();
            end = readsOnlyAcknowledged ? Watermark.of(control) : control.durable();
            result = reader.nextFrame() < end ? reader.controlledPoll(delivery, limit) : 0;
        } catch (final IOException e) {
            closeReader();
            if (gate.isClosed()) {
                return CLOSED;
            }
            log.requireRunning();
            openReader(); // reports a rewind
            throw e;
        }
        if (result < 0 && reader.nextFrame() < end) {
            awaitRepair(result);
            return 0;
        }
        awaitsRepair = false;
        return Math.max(0, result);
    }

    /** Checks the position in each new epoch. Returns false if the site is not yet in the epoch of the position, or has no journal. */
    private boolean openReader() throws IOException {
        final JournalControl present = log.keeper.control();
        if (reader != null
                && origin.equals(present)
                && checked.isInEpoch(reader.control().state())) {
            return true;
        }
        closeReader();
        if (present == null) {
            return false;
        }
        origin = present;
        reader = LinkMessageReader.open(log.directory, log.settings.limits())
                .readUnacknowledged(); // the cursor applies the watermark together with its epoch
        Position valid = null;
        try {
            valid = log.check(position(), reader.control());
            if (valid != null) {
                checked = valid;
                reader.seek(next);
            }
        } catch (final IOException | RuntimeException e) {
            valid = null;
            throw e;
        } finally {
            if (valid == null) {
                closeReader();
            }
        }
        return valid != null;
    }

    /** If the epoch is unchanged after the read, then the frame and {@link #end} both belong to it. */
    private Action deliver(final DirectBuffer buffer, final int offset, final int length, final MessageHeader header) {
        if (header.receipt().sequence() >= end
                || gate.isClosed()
                || !checked.isInEpoch(reader.control().state())) {
            return Action.ABORT;
        }
        next = header.number() + 1;
        isRejected = true;
        handler.onMessage(buffer, offset, length, header);
        isRejected = false;
        return Action.CONTINUE;
    }

    /** Throws unless another site can still repair the next message. */
    private void awaitRepair(final int code) throws IOException {
        final String problem;
        if (code == LinkMessageReader.TOO_LONG) {
            problem = "is longer than " + log.settings.limits().maxLength() + " bytes. Raise the limit, or skip it";
        } else if (!reader.isRepairable()) {
            problem = "is not kept at this site. Start at a later position, or skip to the next message that is";
        } else {
            damagedNs = awaitsRepair ? damagedNs : System.nanoTime();
            awaitsRepair = true;
            if (System.nanoTime() - damagedNs < log.settings.timeoutNs()) {
                return;
            }
            problem = "is damaged, and no other site has repaired it in " + log.settings.timeout()
                    + ". For the next step, run: venation link verify " + log.directory;
        }
        awaitsRepair = false;
        throw new StoreException(log.directory, "message " + next + " " + problem);
    }

    /**
     * Gives up the messages that the last poll could not read, because they are deleted, damaged or too long, or the message for which
     * its handler has thrown. It does nothing after another result.
     *
     * @return the new position. It is unchanged if the log has no later message yet.
     * @throws IOException           if the disk fails.
     * @throws IllegalStateException if the cursor is closed.
     */
    public Position skip() throws IOException {
        if (!enter()) {
            throw new IllegalStateException("the cursor is closed");
        }
        try {
            if (isRejected) {
                isRejected = false;
                next++;
            } else if (openReader()) {
                next = reader.skip();
            }
            return position();
        } finally {
            leave();
        }
    }

    /** Returns the position after the last delivered message. Inside a handler, that is the position after its message. */
    public Position position() {
        return checked.at(next);
    }

    private boolean enter() {
        if (isInCall.getAndSet(true)) {
            throw new IllegalStateException(
                    "the cursor is in another call. Give each thread its own cursor, and do not poll it in its handler");
        }
        final boolean isOpen = gate.enter();
        isInCall.set(isOpen);
        return isOpen;
    }

    private void leave() {
        isInCall.set(false);
        gate.leave();
    }

    private void closeReader() {
        CloseHelper.quietClose(reader);
        reader = null;
    }

    /** Closes the files, and ends a running poll. Closing twice has no effect. */
    @Override
    public void close() {
        gate.close();
        log.onClosed(this);
    }
}
