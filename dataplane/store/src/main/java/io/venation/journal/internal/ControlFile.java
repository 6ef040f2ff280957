package io.venation.journal.internal;

import io.venation.journal.internal.control.ControlMap;
import io.venation.journal.internal.control.ControlPosition;
import io.venation.journal.internal.control.ControlSignal;
import io.venation.journal.internal.state.StateKeeper;
import io.venation.nativehash.internal.Futex;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Combines the state of a journal with the positions in its control file. Any thread.
 *
 * <p>Only the holder of the journal's lock sets the positions. They belong to one generation, so a rewind makes them invalid in the same
 * write that commits it. Without such a holder, a reader can {@linkplain #assume assume} the end that it has found in the segments.
 */
public final class ControlFile implements AutoCloseable {
    private static final int READ_ATTEMPTS = 1_000;

    /**
     * Describes what a reader has found in the segments. It counts until a writer sets the positions.
     *
     * @param end      of the frames. Its chain head is null if that is lost.
     * @param expected end of the frames that were durable.
     * @param problem  why there can be further frames, or null.
     */
    public record Found(ChainPosition end, long expected, IOException problem) {}

    /** Changes whenever a writer sets the positions anew, or adds frames. */
    public record Version(long tag, long publications, long durableWord) {}

    private record Assumption(Found found, Version version) {}

    public final SegmentHeader header;
    public final ControlMap hints;
    public final StateKeeper keeper;
    private volatile Assumption assumption;
    private volatile boolean isContentFinal;

    /** That of the positions which this object has published. */
    private volatile long ownTag;

    /** Reads the state, and maps the file. */
    public ControlFile(final Path directory) throws IOException {
        hints = ControlMap.open(directory);
        final long written = hints.written.sequence();
        try {
            keeper = new StateKeeper(directory, hints);
        } catch (final IOException | RuntimeException e) {
            hints.close();
            throw e;
        }
        header = keeper.current().header;
        isContentFinal = written > header.firstSequence();
    }

    /**
     * Returns the format of the segments. Another process can change it until the first frame. A sink keeps the content for ever, and an
     * older control file can hide that change. So this method reads the state once more after that frame.
     */
    public SegmentFormat format() {
        if (!isContentFinal && hints.written.sequence() > header.firstSequence()) {
            try {
                keeper.reload();
                isContentFinal = true;
            } catch (final IOException _) {
                // the next update or check reports it
            }
        }
        return keeper.current().format;
    }

    private long tag(final SiteState state) {
        return ControlPosition.mix(header.streamId().getLeastSignificantBits(), state.history.generation());
    }

    /** Returns the sequence of a position. One of another generation counts only up to the end that the state has. Allocates nothing. */
    public long sequence(final ControlPosition position) {
        if (position.isOwn()) {
            return position.sequence();
        }
        final Found found = found();
        if (found != null) {
            return found.end.sequence();
        }
        final SiteState state = keeper.current();
        return hints.tag() == tag(state) ? position.sequence() : Math.min(position.sequence(), state.end.sequence());
    }

    /** Copies the chain head of a position. Returns its sequence, or -1 if it is changing or invalid. Allocates nothing. */
    public long copy(final ControlPosition position, final byte[] head) {
        if (position.isOwn()) {
            return position.copy(head, ownTag);
        }
        final Found found = found();
        if (found == null) {
            return position.copy(head, tag(keeper.current()));
        }
        if (found.end.chainHead() == null) {
            return -1;
        }
        found.end.chainHead().write(head, 0);
        return found.end.sequence();
    }

    /** Returns a position, or null if it stays invalid. */
    public ChainPosition get(final ControlPosition position) {
        final byte[] head = new byte[ReceiptLayout.DIGEST_LENGTH];
        for (int attempt = 0; attempt < READ_ATTEMPTS; attempt++) {
            final long sequence = copy(position, head);
            if (sequence >= 0) {
                return new ChainPosition(sequence, Digest.read(head, 0));
            }
            Thread.onSpinWait();
        }
        return null;
    }

    /** Returns whether both positions are at an end. */
    public boolean isAt(final ChainPosition end) {
        return sequence(hints.durable) == end.sequence()
                && (found() != null || hints.tag() == tag(keeper.current()))
                && end.equals(get(hints.durable))
                && end.equals(get(hints.written));
    }

    public Version version() {
        return new Version(tag(keeper.current()), hints.publications(), hints.durable.word());
    }

    /** Replaces the positions, only for this object. The version is from before the search. */
    public void assume(final Found found, final Version version) {
        assert !hints.durable.isOwn() : "a writer knows its end";
        assumption = new Assumption(found, version);
    }

    /**
     * Tells all processes that a reader has forced the frames before an end, so that their loss is noticed. It needs no lock, because all
     * readers find the same end. It counts until the positions are made anew. The version is from before the search.
     */
    public void shareForcedEnd(final ChainPosition end, final Version version) {
        if (hints.isWritable() && end.chainHead() != null && version.equals(version())) {
            hints.found().set(end.sequence(), end.chainHead().toBytes(), tagOfReaders(version));
        }
    }

    /** Returns the end that a reader has shared, or null. */
    public ChainPosition forcedEnd() {
        final byte[] head = new byte[ReceiptLayout.DIGEST_LENGTH];
        final long sequence = hints.found().copy(head, tagOfReaders(version()));
        return sequence < 0 ? null : new ChainPosition(sequence, Digest.read(head, 0));
    }

    private static long tagOfReaders(final Version version) {
        return ControlPosition.mix(version.tag, version.publications);
    }

    /** Returns what this object assumes, or null. Allocates nothing. */
    public Found found() {
        final Assumption last = assumption;
        return last != null
                        && last.version.publications == hints.publications()
                        && last.version.durableWord == hints.durable.word()
                        && last.version.tag == tag(keeper.current())
                ? last.found
                : null;
    }

    /** Makes both positions anew, for the present generation. All frames before them are durable. */
    public void publish(final ChainPosition end) {
        final byte[] head = end.chainHead().toBytes();
        ownTag = tag(keeper.current());
        hints.written.set(end.sequence(), head, ownTag);
        hints.durable.set(end.sequence(), head, ownTag);
        hints.tag(ownTag); // last, so that it never covers the positions of another generation
        hints.onPublished();
        Futex.wake(hints.written.wordAddress());
        onDurable();
    }

    /** Raises the written position, after {@link #publish}. */
    public void written(final long sequence, final byte[] head) {
        assert hints.written.isOwn() && sequence >= hints.written.sequence() : "only a publication lowers a position";
        hints.written.set(sequence, head, ownTag);
        if (keeper.current().role().isCopy()) {
            Futex.wake(hints.written.wordAddress());
        }
    }

    /** Raises the durable position, after {@link #publish}. */
    public void durable(final long sequence, final byte[] head) {
        assert hints.durable.isOwn() && sequence <= hints.written.sequence() : "a durable frame is written";
        hints.durable.set(sequence, head, ownTag);
        onDurable();
    }

    private void onDurable() {
        Futex.wake(hints.durable.wordAddress());
        hints.signal.send(ControlSignal.Change.DURABLE);
    }

    /** Writes the own positions again, if the file has other ones. */
    public void restore() {
        hints.written.restore();
        hints.durable.restore();
        if (hints.durable.isOwn() && hints.tag() != ownTag) {
            hints.tag(ownTag);
        }
    }

    /** Returns whether a second writer has appended. It gets in if the lock file is deleted. */
    public boolean isOvertaken() {
        return hints.written.isOvertaken() && Math.abs(hints.stateCommit()) >= keeper.current().commit;
    }

    @Override
    public void close() {
        hints.close();
    }
}
