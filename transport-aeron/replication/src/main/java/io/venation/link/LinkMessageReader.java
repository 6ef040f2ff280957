package io.venation.link;

import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.internal.CallGate;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.Carry;
import io.venation.journal.internal.Expiry;
import io.venation.journal.internal.StreamContent;
import io.venation.link.internal.ZstdCodec;
import io.venation.link.internal.read.CatchUp;
import io.venation.link.internal.read.FrameCursor;
import io.venation.link.internal.read.MessageSearch;
import io.venation.message.ControlledMessageHandler;
import io.venation.message.ControlledMessageHandler.Action;
import io.venation.message.MessageHandler;
import io.venation.message.MessageHeader;
import io.venation.message.MessageLimits;
import io.venation.message.MessageLoss;
import io.venation.message.internal.BlockReader;
import io.venation.message.internal.CarryLayout;
import io.venation.message.internal.Delivery;
import io.venation.message.internal.MessageDecoder;
import io.venation.message.internal.MessageLayout;
import io.venation.message.internal.NoteLayout;
import io.venation.message.internal.ReassemblyPool;
import io.venation.message.internal.StreamEnd;
import io.venation.seal.RejectReason;
import io.venation.store.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.slf4j.LoggerFactory;

/**
 * Reads the messages of a stream from its journal, at any site. The writer can be another process.
 *
 * <p>A handler sees only whole, verified messages, in order. The reader leaves no message out by itself: it returns a negative code
 * until the journal is repaired or the caller {@linkplain #skip() skips}. Messages that never reached the journal have no
 * numbers: {@link #onGap} reports them.
 *
 * <p>The reader stops at the watermark, so it delivers only acknowledged messages, unless the caller has called {@link
 * #readUnacknowledged()}.
 *
 * <p>One thread. Allocates nothing for a message.
 */
public final class LinkMessageReader implements AutoCloseable {
    /** The next message has expired, is no longer in the journal, or has never been there. Call {@link #skip()}. */
    public static final int NOT_KEPT = LinkReader.NOT_KEPT;
    /** A frame of the next message is damaged. A running source or sink repairs it: poll again later, or call {@link #skip()}. */
    public static final int DAMAGED = LinkReader.DAMAGED;
    /** The next message exceeds the reader's {@link MessageLimits}. Open a reader with a higher limit, or call {@link #skip()}. */
    public static final int TOO_LONG = -3;

    private final Path directory;
    private final FrameKernels kernels = Kernels.select();
    private final FrameCursor frames;
    private final Delivery delivery = new Delivery((sessionId, cause) -> onLoss(cause));
    private final ControlledMessageHandler guard = this::onMessage;
    private final MessageDecoder decoder;
    private final CallGate gate;
    /** Whether the decoder has begun the current frame. */
    private boolean isInFrame;
    /** Whether the reader continues with the next message that starts, whatever its number is. */
    private boolean takesAnyNumber;
    /** The negative result of the last poll, or 0. */
    private int obstacle;

    /** Null in a controlled poll. */
    private MessageHandler handler;

    private ControlledMessageHandler controlledHandler;
    private boolean readsExpired;
    private MessageLoss loss;
    private long lostNumber;
    private boolean isPolling;
    private Consumer<GapNote> gapHandler = this::log;
    /** The last reported note, or null. The next frame can be its copy. */
    private GapNote lastNote;

    private LinkMessageReader(final Path directory, final MessageLimits limits) throws IOException {
        this.directory = directory;
        final ReassemblyPool pool = new ReassemblyPool(Objects.requireNonNull(limits, "limits"));
        final BlockReader blocks = new BlockReader(new ZstdCodec(), limits.maxLength());
        decoder = new MessageDecoder(0, pool, delivery, blocks);
        frames = new FrameCursor(directory, StreamContent.MESSAGES, kernels);
        gate = new CallGate(() -> {
            frames.close();
            pool.close();
            blocks.close();
        });
    }

    /** Calls {@link #open(Path, MessageLimits)} with the limits of the system properties. */
    public static LinkMessageReader open(final Path directory) throws IOException {
        return open(directory, MessageLimits.ofProperties());
    }

    /**
     * Opens a journal at its first kept message.
     *
     * @param directory of the journal.
     * @param limits    the longest message.
     * @return the reader.
     * @throws IOException if the directory contains no journal, or a byte stream.
     */
    public static LinkMessageReader open(final Path directory, final MessageLimits limits) throws IOException {
        final LinkMessageReader reader = new LinkMessageReader(directory, limits);
        try {
            reader.seekToFirst();
            return reader;
        } catch (final IOException | RuntimeException e) {
            reader.close();
            throw e;
        }
    }

    /**
     * Lets this reader also deliver the messages that are not acknowledged yet. Each failover can remove them, and give their numbers to
     * other messages.
     *
     * @return this reader.
     */
    public LinkMessageReader readUnacknowledged() {
        frames.limit().readsUnacknowledged(true);
        return this;
    }

    /**
     * Lets this reader also deliver expired messages whose segments are still there, for the link's own classes. It returns to the first one.
     *
     * @return this reader.
     * @throws IOException if the disk fails.
     */
    public LinkMessageReader readExpired() throws IOException {
        readsExpired = true;
        if (Expiry.end(control()) > 0) {
            seekToFirst();
        }
        return this;
    }

    /**
     * Sets the handler for notes of gaps, which are otherwise logged as warnings. A poll calls it before the message that follows the
     * gap, and does not count the call. Each reader that starts at that message gets the note again.
     *
     * @param handler may close this reader, but not move it. If it throws, the next poll repeats the note.
     */
    public void onGap(final Consumer<GapNote> handler) {
        gapHandler = Objects.requireNonNull(handler, "handler");
    }

    private void log(final GapNote note) {
        LoggerFactory.getLogger(LinkMessageReader.class).warn("{}: {}", directory, note);
    }

    private void report(final GapNote note) {
        if (!note.equals(lastNote)) {
            gapHandler.accept(note);
            lastNote = note;
        }
    }

    /**
     * Delivers the next messages.
     *
     * @param handler receives them. It may close this reader, but not move it.
     * @param limit   the largest number of messages, ≥ 1.
     * @return the number of messages, 0 if there are no new ones, {@link #NOT_KEPT}, {@link #DAMAGED} or {@link #TOO_LONG}.
     * @throws StoreException if a rewind has removed messages before {@link #next()}, or the frames contradict their receipt chain or
     *                        the format of messages.
     * @throws IOException    if the disk fails, or Zstandard does not load.
     */
    public int poll(final MessageHandler handler, final int limit) throws IOException {
        requireIdle();
        this.handler = Objects.requireNonNull(handler, "handler");
        return deliver(limit);
    }

    /**
     * Does the same as {@link #poll(MessageHandler, int)}. If there are no new messages, it sleeps until one arrives.
     *
     * @return as that method; 0 if the time is over, or another thread has closed this reader.
     * @throws InterruptedException if the thread is interrupted.
     */
    public int poll(final MessageHandler handler, final int limit, final Duration timeout)
            throws IOException, InterruptedException {
        return frames.limit().poll(() -> poll(handler, limit), gate, timeout);
    }

    /** Does the same as {@link #poll(MessageHandler, int)}, with a handler that can end the poll. */
    public int controlledPoll(final ControlledMessageHandler handler, final int limit) throws IOException {
        requireIdle();
        this.handler = null;
        controlledHandler = Objects.requireNonNull(handler, "handler");
        return deliver(limit);
    }

    private int deliver(final int limit) throws IOException {
        delivery.beginControlled(guard, limit);
        int result = 1;
        final int count;
        enter();
        isPolling = true;
        try {
            while (result > 0 && delivery.isOpen()) {
                result = decodeFrame();
                if (isExpired()) {
                    result = NOT_KEPT;
                } else if (result < 0 && !takesAnyNumber) {
                    result = bypass(result);
                }
            }
        } finally {
            isPolling = false;
            gate.leave();
            count = delivery.end();
        }
        obstacle = count == 0 ? Math.min(0, result) : 0;
        return count == 0 ? obstacle : count;
    }

    /** Checks each message, because a handler can take any time. */
    private Action onMessage(
            final DirectBuffer buffer, final int offset, final int length, final MessageHeader header) {
        if (isExpired()) {
            return Action.ABORT;
        }
        if (handler == null) {
            return controlledHandler.onMessage(buffer, offset, length, header);
        }
        handler.onMessage(buffer, offset, length, header);
        return Action.CONTINUE;
    }

    private boolean isExpired() {
        return !readsExpired && Expiry.hides(control(), next());
    }

    /** Returns a positive number after progress, or else the result of the poll. */
    private int decodeFrame() throws IOException {
        final int available = fetch(); // first, because expiry must not hide a rewind
        if (available <= 0) {
            return available == 0 && !takesAnyNumber && hasGivenUpAllFrames() ? NOT_KEPT : available;
        }
        if (isExpired()) {
            return NOT_KEPT;
        }
        final long frame = frames.payloadAddress();
        if (!isInFrame
                && !decoder.hasPartial()
                && MessageLayout.firstWholeNumber(frame) > next()
                && MessageLayout.isValid(frame)) {
            return NOT_KEPT;
        }
        if (MessageLayout.isBlock(frame) && MessageLayout.level(frame) > 0) {
            ZstdCodec.load();
        }
        if (NoteLayout.isNote(frame, frames.receiptAddress()) && MessageLayout.firstNumber(frame) == next()) {
            report(NoteSearch.decode(frame));
        } else if (MessageLayout.firstNumber(frame) != next() || !CarryLayout.isEmpty(frame, frames.receiptAddress())) {
            isInFrame = !decoder.decode(frame, frames.receiptAddress());
        }
        if (loss != null) {
            return stayAtLoss();
        }
        if (!isInFrame) {
            frames.advance();
            frames.checkEnd();
        }
        return 1;
    }

    /** Until its next frame arrives, such a journal cannot show that it still has any message that a reader waits for. */
    private boolean hasGivenUpAllFrames() {
        final long first = control().first();
        return first > control().header().firstSequence()
                && first >= frames.limit().storedEnd();
    }

    private int fetch() throws IOException {
        while (true) {
            final int available = frames.fetch();
            if (available == FrameCursor.REWOUND) {
                moveTo(frames.passForks(next()));
            } else if (available <= 0 || !takesAnyNumber || !MessageLayout.isValid(frames.payloadAddress())) {
                return available;
            } else if (isInsideMessage(frames.payloadAddress())) {
                frames.advance();
            } else {
                restart(Math.max(next(), MessageLayout.firstWholeNumber(frames.payloadAddress())));
                return available;
            }
        }
    }

    /** Such a frame does not tell the next number, because its message can be aborted. */
    private static boolean isInsideMessage(final long frame) {
        return MessageLayout.earlierFrames(frame) > 0 && MessageLayout.count(frame) == 0;
    }

    private void onLoss(final MessageLoss cause) {
        if (loss == null) {
            loss = cause;
            lostNumber = next();
        }
        if (MessageLayout.count(frames.payloadAddress()) > 0) { // otherwise the poll may still bypass the frame
            delivery.stop();
        }
    }

    /** The decoder would continue after the lost message. */
    private int stayAtLoss() throws StoreException {
        final MessageLoss cause = loss;
        loss = null;
        restart(lostNumber);
        if (cause != MessageLoss.MISSING_FRAMES) {
            returnToBlock();
        }
        return switch (cause) {
            case TOO_LONG -> TOO_LONG;
            case MISSING_FRAMES -> NOT_KEPT;
            default -> throw invalidFrame();
        };
    }

    /** Each message of a block needs all its frames. */
    private void returnToBlock() {
        final long frame = frames.payloadAddress();
        if (MessageLayout.isBlock(frame) && MessageLayout.isValid(frame)) {
            frames.moveTo(Math.max(0, frames.next() - MessageLayout.earlierFrames(frame)));
        }
    }

    private StoreException invalidFrame() {
        return new StoreException(
                directory,
                "frame " + frames.next() + " does not continue the messages at number " + next()
                        + ". Another program has written it. Continue at a later message");
    }

    /** An obstacle does not count if it concerns only a message that a killed writer has left unfinished, or a note. */
    private int bypass(final int code) throws IOException {
        final long first = control().first();
        final Carry carry = frames.next() < first ? Carry.at(directory, control(), first) : null;
        if (carry != null
                && carry.number() == next()) { // the retention has deleted only fillers after the last message
            restart(next());
            frames.moveTo(first);
            return 1;
        }
        try (MessageSearch search = search()) {
            final MessageSearch.Span span = search.framesOf(next());
            if (span != null && span.first() > frames.next()) {
                final long intact = search.nextIntact(frames.next() + 1, span.first());
                if (code != TOO_LONG || intact > frames.next() + 1) {
                    report(new GapNote(next(), 0, false, "damaged or missing frames can have held the note of a gap"));
                }
                restart(next());
                frames.moveTo(intact);
                return 1;
            }
            return code == TOO_LONG && search.frameFrom(next()) == null ? 0 : code;
        }
    }

    /**
     * Returns whether the last poll has stopped at a frame that is damaged or lost, so that another site can repair it. That is false
     * for a message that is too long, that has expired or is deleted, or that lies in a recorded gap.
     *
     * @throws IOException if the disk fails.
     */
    public boolean isRepairable() throws IOException {
        if (obstacle != NOT_KEPT || isExpired()) {
            return obstacle == DAMAGED;
        }
        try (MessageSearch search = search()) {
            return search.isMissing(frames.next());
        }
    }

    /**
     * Continues with the first readable message after a negative result of the last poll. Does nothing after another result.
     *
     * @return the new value of {@link #next()}. It is unchanged if the journal has no later message yet.
     * @throws IOException if the disk fails.
     */
    public long skip() throws IOException {
        requireIdle();
        if (obstacle == TOO_LONG) {
            moveTo(next() + 1);
        } else if (obstacle < 0 && isExpired() && frames.next() >= control().first()) {
            passExpired(); // the search below would give up the rest of a block that has expired only in part
        } else if (obstacle < 0) {
            restart(next());
            takesAnyNumber = true;
            enter();
            try {
                while (fetch() < 0) {
                    frames.skip();
                }
            } finally {
                gate.leave();
            }
            passExpired();
        }
        return next();
    }

    /**
     * Continues at a message. If it is beyond the {@link #end()}, the reader waits for it.
     *
     * @param number of the next message to deliver, ≥ 0.
     * @throws IOException if the disk fails.
     */
    public void seek(final long number) throws IOException {
        if (number < 0) {
            throw new IllegalArgumentException("number=" + number + ": must be ≥ 0");
        }
        requireIdle();
        frames.ignoreForks();
        moveTo(number);
    }

    private void passExpired() throws IOException {
        final long expiredEnd = readsExpired ? 0 : Expiry.end(control());
        if (next() < expiredEnd) {
            moveTo(expiredEnd);
        }
    }

    /**
     * Continues at the {@link #end()}, so that the reader gets only new messages. At a copy, the method first waits for the messages that the
     * source has announced.
     *
     * @throws IOException if the disk fails, or a copy that is behind receives nothing for 10 s.
     */
    public void seekToEnd() throws IOException {
        requireIdle();
        CatchUp.await(directory, control());
        seek(end());
    }

    /**
     * Continues at the first kept message whose {@linkplain MessageHeader#timeMs() time} is not earlier, or else at the {@link #end()}. If a
     * copy has no such message, the method first waits as {@link #seekToEnd()} does.
     *
     * @param timeMs ms since 1970.
     * @throws IOException as {@link #seekToEnd()} does.
     */
    public void seekToTime(final long timeMs) throws IOException {
        requireIdle();
        try (MessageSearch search = search()) {
            if (search.endBefore(endFrame()).timeMs() < timeMs) {
                CatchUp.await(directory, control());
            }
            seekToFirst();
            final StreamEnd before = search.endBeforeTime(timeMs, endFrame());
            if (before != null && before.number() > next()) {
                moveTo(before.number());
            }
        }
    }

    /** The first kept frame tells the number of the first message, even if it is not acknowledged. */
    private void seekToFirst() throws IOException {
        requireIdle();
        frames.ignoreForks();
        frames.moveTo(control().first());
        restart(0);
        takesAnyNumber = true;
        enter();
        final boolean readsUnacknowledged = frames.limit().readsUnacknowledged(true);
        try {
            fetch();
        } finally {
            frames.limit().readsUnacknowledged(readsUnacknowledged);
            if (frames.next() + frames.fetchedCount() > endFrame()) {
                frames.discard();
            }
            gate.leave();
        }
        passExpired();
    }

    /** Returns whether the reader has found no message that starts, so that {@link #next()} is only a lower limit. */
    boolean lacksNumber() {
        return takesAnyNumber;
    }

    private void moveTo(final long number) throws IOException {
        try (MessageSearch search = search()) {
            frames.moveTo(search.startOfNotes(number));
        }
        lastNote = null;
        restart(number);
    }

    private void restart(final long number) {
        decoder.restart(number);
        isInFrame = false;
        takesAnyNumber = false;
        obstacle = 0;
    }

    /** A search that stayed open would keep a deleted segment on the disk. */
    private MessageSearch search() {
        return new MessageSearch(directory, control(), kernels);
    }

    private void requireIdle() {
        if (gate.isClosed() || isPolling) {
            throw new IllegalStateException(
                    gate.isClosed()
                            ? "the reader is closed"
                            : "a handler must not poll or move the reader that calls it");
        }
    }

    /** Keeps the memory of the frames, even if another thread closes the reader. */
    private void enter() {
        if (!gate.enter()) {
            throw new IllegalStateException("the reader is closed");
        }
    }

    /** Returns the number of the next message. */
    public long next() {
        return decoder.number();
    }

    /** Returns the sequence of the frame that the reader needs next. After {@link #DAMAGED}, this is the damaged frame. */
    public long nextFrame() {
        return frames.next();
    }

    /** Returns the sequence after the last frame that can be read now. */
    public long endFrame() {
        return frames.limit().end();
    }

    /**
     * Sleeps until more frames can be read. It can return early, but not because of an interrupt.
     *
     * @param endFrame  the result of {@link #endFrame()} before the last poll.
     * @param timeoutNs longest sleep.
     */
    public void await(final long endFrame, final long timeoutNs) {
        frames.limit().await(endFrame, timeoutNs);
    }

    /**
     * Returns the number after the last message that can be read now. Damaged frames at the end of the journal do not count. A copy can be
     * far behind, so use {@link #seekToEnd()} to pass all old messages.
     *
     * @throws IOException if the disk fails.
     */
    public long end() throws IOException {
        try (MessageSearch search = search()) {
            return search.endBefore(endFrame()).number();
        }
    }

    /**
     * Returns the compression with which the next writer continues the stream.
     *
     * @throws IOException if the disk fails.
     */
    public Compression compression() throws IOException {
        try (MessageSearch search = search()) {
            return new Compression(Math.clamp(search.lastLevel(), 0, Compression.LEVEL_LIMIT));
        }
    }

    /** Returns the reason of the last {@link #DAMAGED}. */
    public RejectReason damage() {
        return frames.damage();
    }

    /** Returns the positions of the journal, in frames. They are valid until {@link #close()}. */
    public JournalControl control() {
        return frames.control();
    }

    FrameCursor frames() {
        return frames;
    }

    /** Closes the files. If a handler calls this method, they stay open until it returns. */
    @Override
    public void close() {
        delivery.stop();
        gate.close();
    }
}
