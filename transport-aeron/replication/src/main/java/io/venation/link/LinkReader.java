package io.venation.link;

import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.FrameKernels;
import io.venation.internal.CallGate;
import io.venation.journal.JournalControl;
import io.venation.journal.JournalReader;
import io.venation.journal.internal.Expiry;
import io.venation.journal.internal.StreamContent;
import io.venation.link.internal.read.CatchUp;
import io.venation.link.internal.read.FrameCursor;
import io.venation.seal.RejectReason;
import io.venation.store.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads a byte stream from its journal, at any site, and verifies each frame. The writer can be another process.
 *
 * <p>Only the receipt chain covers the length of a payload. At the end of each segment and of the journal, the reader
 * compares the head of this chain with the recorded one.
 *
 * <p>The reader stops at the watermark, so it returns only acknowledged frames, unless the caller has called {@link
 * #readUnacknowledged()}. One thread. Allocates nothing between segments of the journal.
 */
public final class LinkReader implements AutoCloseable {
    /**
     * The next frame has expired, is no longer in the journal, or has never been there. Call {@link #skip()} to
     * continue with the next one.
     */
    public static final int NOT_KEPT = JournalReader.NOT_KEPT;
    /**
     * The next frame is damaged. A source or sink on the same journal fetches it from the other site: poll again later, or
     * call {@link #skip()}.
     */
    public static final int DAMAGED = FrameCursor.DAMAGED;

    /** Receives verified frames. */
    @FunctionalInterface
    public interface Handler {
        /**
         * Receives the payload of a frame.
         *
         * @param sequence of the frame.
         * @param buffer   contains the payload, valid until the method returns.
         * @param offset   of the first byte.
         * @param length   bytes, 0..12,288.
         */
        void onFrame(long sequence, DirectBuffer buffer, int offset, int length);
    }

    private final Path directory;
    private final FrameCursor frames;
    private final UnsafeBuffer payload = new UnsafeBuffer(0, 0);
    private final CallGate gate;

    /**
     * Opens a journal.
     *
     * @param directory of the journal.
     * @param from      sequence of the first frame to read.
     * @param kernels   of the calling thread.
     * @throws IOException if the directory contains no journal.
     */
    public LinkReader(final Path directory, final long from, final FrameKernels kernels) throws IOException {
        this.directory = directory;
        frames = new FrameCursor(directory, StreamContent.BYTES, kernels);
        frames.moveTo(from);
        gate = new CallGate(frames::close);
    }

    /**
     * Opens a journal at its first frame that is kept and has not expired.
     *
     * @param directory of the journal.
     * @param kernels   of the calling thread.
     * @return the reader.
     * @throws IOException if the directory contains no journal.
     */
    public static LinkReader open(final Path directory, final FrameKernels kernels) throws IOException {
        final LinkReader reader = new LinkReader(directory, 0, kernels);
        reader.seekToFirst();
        return reader;
    }

    /** Continues at the first frame that is kept and has not expired. */
    public void seekToFirst() {
        seek(firstKept());
    }

    private long firstKept() {
        return Math.max(control().first(), Expiry.end(control()));
    }

    private boolean isExpired() {
        return Expiry.hides(control(), next());
    }

    /**
     * Lets this reader also deliver the frames that are not acknowledged yet, up to {@link JournalControl#readable()}. Each failover can
     * remove them, and give their sequences to other frames.
     *
     * @return this reader.
     */
    public LinkReader readUnacknowledged() {
        frames.limit().readsUnacknowledged(true);
        return this;
    }

    /**
     * Delivers the next frames in order.
     *
     * @param handler receives the frames. If it throws, the next call continues after that frame.
     * @return the number of frames, 0 if there are no new ones, {@link #NOT_KEPT} or {@link #DAMAGED}.
     * @throws StoreException if the length of a delivered payload is not the original one, a rewind has removed
     *                        frames before {@link #next()}, or the journal contains messages.
     * @throws IOException    if the disk fails.
     */
    public int poll(final Handler handler) throws IOException {
        enter();
        try {
            return fetchAndDeliver(handler);
        } finally {
            gate.leave();
        }
    }

    /**
     * Does the same as {@link #poll(Handler)}. If there are no new frames, it sleeps until one arrives.
     *
     * @return as that method; 0 if the time is over, or another thread has closed this reader.
     * @throws InterruptedException if the thread is interrupted.
     */
    public int poll(final Handler handler, final Duration timeout) throws IOException, InterruptedException {
        return frames.limit().poll(() -> poll(handler), gate, timeout);
    }

    /** Keeps the memory of the frames, even if a handler or another thread closes the reader. */
    private void enter() {
        if (!gate.enter()) {
            throw new IllegalStateException("the reader is closed");
        }
    }

    private int fetchAndDeliver(final Handler handler) throws IOException {
        int count = frames.fetch();
        for (; count == FrameCursor.REWOUND; count = frames.fetch()) {
            frames.moveTo(frames.passForks(next()));
        }
        if (isExpired()) {
            return NOT_KEPT;
        }
        return count <= 0 ? count : deliver(handler, count);
    }

    private int deliver(final Handler handler, final int count) throws IOException {
        for (int i = 0; i < count; i++) {
            if (i > 0 && isExpired()) { // a handler can take any time
                return i;
            }
            final long sequence = next();
            final int length = frames.payloadLength();
            payload.wrap(frames.payloadAddress() - SealedFrameLayout.FRAME_OFFSET, SealedFrameLayout.LENGTH);
            frames.advance();
            handler.onFrame(sequence, payload, SealedFrameLayout.FRAME_OFFSET, length);
            if (gate.isClosed() || next() != sequence + 1 || frames.fetchedCount() != count - i - 1) {
                return i + 1; // the handler has closed or moved this reader
            }
        }
        frames.checkEnd();
        return count;
    }

    /**
     * Returns why the next frame is damaged.
     *
     * @return the reason of the last {@link #DAMAGED}.
     */
    public RejectReason damage() {
        return frames.damage();
    }

    /**
     * Continues after a missing or damaged frame. Frames that are missing together are skipped together.
     *
     * @return the sequence of the next frame.
     * @throws IOException if the directory cannot be read.
     */
    public long skip() throws IOException {
        enter();
        try {
            if (!isExpired()) {
                frames.skip();
            }
            frames.moveTo(Math.max(next(), firstKept()));
        } finally {
            gate.leave();
        }
        return next();
    }

    /**
     * Continues at another frame.
     *
     * @param sequence of the next frame to read, ≥ 0.
     */
    public void seek(final long sequence) {
        frames.ignoreForks();
        frames.moveTo(sequence);
    }

    /**
     * Continues at the {@link #end()}, so that the reader gets only new frames. At a copy, the method first waits for the frames that the
     * source has announced.
     *
     * @throws IOException if a copy that is behind receives nothing for 10 s.
     */
    public void seekToEnd() throws IOException {
        CatchUp.await(directory, control());
        seek(end());
    }

    /**
     * Returns the sequence after the last frame that can be read now.
     *
     * @return ≥ 0.
     */
    public long end() {
        return frames.limit().end();
    }

    /**
     * Sleeps until more frames can be read. It can return early, but not because of an interrupt.
     *
     * @param end       the result of {@link #end()} before the last poll.
     * @param timeoutNs longest sleep.
     */
    public void await(final long end, final long timeoutNs) {
        frames.limit().await(end, timeoutNs);
    }

    /**
     * Returns the sequence of the next frame.
     *
     * @return ≥ 0.
     */
    public long next() {
        return frames.next();
    }

    /**
     * Returns the positions of the journal.
     *
     * @return the control file, open as long as this reader.
     */
    public JournalControl control() {
        return frames.control();
    }

    FrameCursor frames() {
        return frames;
    }

    /** Closes the files. If a handler calls this method, they stay open until it returns. */
    @Override
    public void close() {
        gate.close();
    }
}
