package io.venation.journal.internal.state;

import io.venation.journal.internal.Fields;
import io.venation.journal.internal.SegmentHeader;
import io.venation.journal.internal.SiteRole;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamContent;
import io.venation.journal.internal.control.ControlMap;
import io.venation.store.StoreException;
import io.venation.store.internal.StoreFiles;
import io.venation.store.internal.SystemError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Loads and changes the {@link SiteState} of a journal, and copies it to the hints in the control file.
 *
 * <p>The control file has a <i>stamp</i>, the commit of the state that its hints describe. Without a state that is as new as the stamp, the
 * hints are all that is known. Releases before 0.2.0 have written only the hints and the file {@code history}. The next change of the state
 * stores their values, and deletes that file. Any thread.
 */
public final class StateKeeper {
    /** A state, and the stamp that the control file had before it was read. */
    private record Loaded(SiteState state, long stamp) {}

    /** Lists the first sequences of the segments, in ascending order. */
    @FunctionalInterface
    public interface Segments {
        long[] list() throws IOException;
    }

    private final Path directory;
    private final SegmentHeader header;
    private final Segments segmentFiles;
    private final ControlMap control;
    private volatile Loaded loaded;

    /** Whether the files were read after the first frame, which has made the content final. */
    private volatile boolean knowsContent;

    /** A first frame of the control file that differs from the state, but that the segments confirm. */
    private volatile long confirmedFirst = -1;

    public StateKeeper(
            final Path directory, final SegmentHeader header, final ControlMap control, final Segments segmentFiles) {
        this.directory = directory;
        this.header = header;
        this.control = control;
        this.segmentFiles = segmentFiles;
    }

    /** Returns the state. Reads the files only if the stamp has changed, and otherwise allocates nothing. */
    public SiteState current() {
        final Loaded last = loaded;
        return last.stamp == control.stamp() ? last.state : tryReload();
    }

    private SiteState tryReload() {
        try {
            return reload();
        } catch (final IOException _) { // the next update or check reports it
            return loaded.state;
        }
    }

    /** Returns whether the frames contain messages. An older control file can hide their declaration, and its stamp too. */
    public boolean hasMessages() {
        if (control.hintsMessages()) {
            return true;
        }
        return needsContent(knowsContent || !hasFrames() ? current() : tryReload())
                || control.hintsMessages(); // another process can have restored the hint and the stamp meanwhile
    }

    private boolean hasFrames() {
        return Math.max(control.written.sequence(), control.durable.sequence()) > header.firstSequence();
    }

    /** With a current stamp the hint counts, because a full disk can have refused the state. */
    private boolean needsContent(final SiteState state) {
        return state.hasMessages && control.stamp() != state.commit;
    }

    public synchronized SiteState reload() throws IOException {
        final long stamp = control.stamp();
        final boolean hasFrames = hasFrames();
        loaded = new Loaded(load(stamp), stamp);
        knowsContent = hasFrames;
        return loaded.state;
    }

    private SiteState load(final long stamp) throws IOException {
        // both before the state, because another process changes them after it
        final long role = control.roleHint();
        final byte[] historyFile = JournalHistory.readFile(directory);
        SiteState state = StateFiles.read(directory);
        if (state != null && !state.header.streamId().equals(header.streamId())) {
            state = null;
        }
        final SiteState known = loaded == null ? null : loaded.state;
        if (known != null && known.commit > (state == null ? 0 : state.commit)) { // both files were damaged meanwhile
            state = SiteState.read(Fields.decoder(Fields.encode(known::write)), known.commit);
        }
        if (state == null || state.commit < stamp) {
            return derive(
                    stamp, historyFile == null ? history(stamp, state) : JournalHistory.ofFile(directory, historyFile));
        }
        state.isSettled &= state.commit == stamp;
        convert(state, JournalHistory.ofIntactFile(historyFile), state.commit == stamp && role == ControlMap.ALL_BITS);
        return state;
    }

    /** Returns the history of an older state, or an empty one for null. Throws if the hints describe another one. */
    private JournalHistory history(final long stamp, final SiteState older) throws StoreException {
        if (stamp > 0 && control.historyHint() != (older == null ? 0 : older.historyChecksum())) {
            throw new StoreException(
                    directory,
                    "its files state-0 and state-1 are both damaged or too old, so its epochs are lost. Copy the stream from another site"
                            + " into a new directory. If no site has it, delete the file control to continue without these epochs");
        }
        return JournalHistory.of(older == null ? new SiteState(header, false) : older);
    }

    /** Returns the state that the hints describe. */
    private SiteState derive(final long stamp, final JournalHistory history) throws IOException {
        final SiteState state = new SiteState(header, control.hintsCopy());
        state.commit = stamp;
        state.history = history.encode();
        state.requiredSites = control.requiredSitesHint();
        for (final JournalHistory.Entry takeOver : history.takeOvers()) {
            state.lineage = state.lineage.withTakeOver(takeOver.id(), takeOver.sequence(), takeOver.chainHead());
        }
        final long[] segments = segmentFiles.list();
        final long first = control.firstHint();
        final boolean isTail = segments.length > 0
                && state.role().isCopy()
                && header.segmentOf(first) == segments[0]
                && directory.toRealPath().toString().matches(".*/tail-\\d+");
        final boolean isPlausible =
                first >= state.first && first == header.segmentOf(first) && segments.length > 0 && first < segments[0];
        if (segments.length > 0) {
            state.first = isTail || isPlausible ? first : segments[0];
        }
        return state;
    }

    /** Adds the take-overs and rewinds that a release before 0.2.0 has made since the last write of the state. */
    private void convert(final SiteState state, final JournalHistory hinted, final boolean hasFollowed) {
        final JournalHistory own = JournalHistory.of(state);
        final List<JournalHistory.Entry> takeOvers = hinted.takeOvers().stream()
                .filter(takeOver -> !own.hasFollowed(takeOver.id()))
                .toList();
        final boolean isRewound = hinted.generation() > own.generation();
        if (isRewound) {
            state.end = hinted.lastFork();
        }
        if (isRewound || !takeOvers.isEmpty()) {
            state.history = hinted.encode();
            for (final JournalHistory.Entry takeOver : takeOvers) {
                final boolean leads =
                        !control.hintsCopy() && (state.role().leads() || !state.lineage.contains(takeOver.id()));
                state.enter(
                        state.lineage.withTakeOver(takeOver.id(), takeOver.sequence(), takeOver.chainHead()), leads, 0);
            }
            if (control.hintsCopy()) {
                state.apply(new SiteRole.Follow());
            }
            state.isSettled = false;
        } else if (hasFollowed && state.role().leads()) {
            state.apply(new SiteRole.Follow());
            state.isSettled = false;
        }
    }

    /** Changes the state durably. Writes nothing if it is unchanged and settled. */
    public SiteState update(final Consumer<SiteState> change, final StoreFiles files) throws IOException {
        control.requireInPlace();
        return control.locked(() -> store(change, files));
    }

    private synchronized SiteState store(final Consumer<SiteState> change, final StoreFiles files) throws IOException {
        final SiteState state = load(control.stamp());
        final byte[] before = Fields.encode(state::write);
        state.first = votedFirst(state.first);
        if (needsContent(state)) {
            control.content(StreamContent.MESSAGES); // before the stamp vouches for it
        }
        change.accept(state);
        if (!state.isSettled || !Arrays.equals(before, Fields.encode(state::write))) {
            state.commit++;
            control.stamp(0); // no process may compare the new state with the old hints
            StateFiles.write(directory, state, files);
            state.isSettled = true;
        }
        control.describe(state);
        loaded = new Loaded(state, state.commit);
        Files.deleteIfExists(directory.resolve(JournalHistory.NAME));
        return state;
    }

    /** Does the same for a change that can wait: it is dropped if the disk has no space for the state. */
    public void tryUpdate(final Consumer<SiteState> change, final StoreFiles files) throws IOException {
        try {
            update(change, files);
        } catch (final IOException e) {
            if (!SystemError.isDiskFull(e)) {
                throw e;
            }
        }
    }

    /** Repairs the files of the state and its hints. */
    public void repair() throws IOException {
        final SiteState state = reload();
        if (!state.isSettled || !control.describes(state)) {
            tryUpdate(_ -> {}, StoreFiles.PLAIN);
        }
    }

    public long generation() {
        final SiteState state = current();
        return control.stamp() == state.commit
                ? control.generationHint()
                : Math.max(control.generationHint(), JournalHistory.of(state).generation());
    }

    public long first() {
        final long hint = control.firstHint();
        final long stored = current().first;
        return hint == stored || (hint == confirmedFirst && hint > stored) ? hint : votedFirst(stored);
    }

    /** Chooses the first frame by two of three votes: on a full disk only the hint is set, and damage can remove a segment. */
    private long votedFirst(final long stored) {
        final long hint = control.firstHint();
        try {
            final long[] segments = hint == stored ? new long[0] : segmentFiles.list();
            // The retention raises the hint by one segment at a time, before it deletes that segment.
            if (segments.length == 0
                    || hint > segments[Math.min(1, segments.length - 1)]
                    || hint != current().header.segmentOf(hint)) {
                return stored;
            }
            final long first = Math.clamp(segments[0], Math.min(hint, stored), Math.max(hint, stored));
            confirmedFirst = first == hint ? hint : -1;
            return Math.max(first, stored);
        } catch (final IOException _) {
            return stored;
        }
    }

    /** Sets the first kept frame, before earlier segments are deleted. */
    public void first(final long sequence, final StoreFiles files) throws IOException {
        tryUpdate(state -> state.first = sequence, files);
        control.firstHint(sequence);
    }

    /** Raises the first kept frame. If several processes do that, the method returns true in one of them. */
    public boolean raiseFirst(final long sequence) throws IOException {
        final AtomicBoolean isRaised = new AtomicBoolean();
        tryUpdate(
                state -> {
                    isRaised.set(state.first < sequence);
                    state.first = Math.max(state.first, sequence);
                },
                StoreFiles.PLAIN);
        control.firstHint(Math.max(first(), sequence));
        return isRaised.get();
    }

    /** Writes the writer's own values again, if the file has other ones. */
    public void restore(final StreamContent content) {
        if (control.hintsMessages() != (content == StreamContent.MESSAGES)) {
            control.content(content);
        }
        control.written.restore();
        control.durable.restore();

        final long generation = JournalHistory.of(current()).generation();
        if (control.generationHint() != generation) {
            control.generation(generation);
        }
    }

    /** Returns whether a second writer has appended. It gets in if the lock file is deleted. */
    public boolean isOvertaken() {
        return control.written.isOvertaken() && control.stamp() >= current().commit;
    }
}
