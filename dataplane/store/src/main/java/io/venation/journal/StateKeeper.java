package io.venation.journal;

import io.venation.journal.internal.Fields;
import io.venation.journal.internal.Role;
import io.venation.journal.internal.SiteState;
import io.venation.store.StoreFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * Loads and changes the {@link SiteState} of a journal, and copies it to the hints that earlier releases use: the control file and
 * {@code history}.
 *
 * <p>The control file has a <i>stamp</i>, the commit of the state that its hints describe. If the stamp is current and a hint differs in
 * the way in which an earlier release changes it, the state takes that change. Other differences are damage. Without a state that is as
 * new as the stamp, the hints are all that is known. Any thread.
 */
final class StateKeeper {
    /** A state, and the hints that the control file had before it was read. */
    private record Loaded(SiteState state, long stamp, long takeOverChanges, long role) {}

    private final Path directory;
    private final JournalControl control;
    private volatile Loaded loaded;

    /** Whether the files were read after the first frame, which has made the content final. */
    private volatile boolean knowsContent;

    StateKeeper(final Path directory, final JournalControl control) {
        this.directory = directory;
        this.control = control;
    }

    /** Returns the state. Reads the files only if a hint has changed, and otherwise allocates nothing. */
    SiteState current() {
        final Loaded last = loaded;
        if (last.stamp == control.stamp()
                && last.takeOverChanges == control.takeOverChanges()
                && last.role == control.roleHint()) {
            return last.state;
        }
        return tryReload();
    }

    private SiteState tryReload() {
        try {
            return reload();
        } catch (final IOException _) { // the next update or check reports it
            return loaded.state;
        }
    }

    /** Returns whether the frames contain messages. An older control file can hide their declaration, and its stamp too. */
    boolean hasMessages() {
        if (control.hintsMessages()) {
            return true;
        }
        return needsContent(knowsContent || !hasFrames() ? current() : tryReload())
                || control.hintsMessages(); // another process can have restored the hint and the stamp meanwhile
    }

    private boolean hasFrames() {
        return Math.max(control.written(), control.durable()) > control.header().firstSequence();
    }

    /** With a current stamp the hint counts, because an earlier release sets only the hint. */
    private boolean needsContent(final SiteState state) {
        return state.hasMessages && control.stamp() != state.commit;
    }

    synchronized SiteState reload() throws IOException {
        final long stamp = control.stamp();
        final long changes = control.takeOverChanges();
        final long role = control.roleHint();
        final boolean hasFrames = hasFrames();
        loaded = new Loaded(load(stamp, role), stamp, changes, role);
        knowsContent = hasFrames;
        return loaded.state;
    }

    private SiteState load(final long stamp, final long role) throws IOException {
        SiteState state = StateFiles.read(directory);
        if (state != null && !state.header.streamId().equals(control.header().streamId())) {
            state = null;
        }
        final SiteState known = loaded == null ? null : loaded.state;
        if (known != null && known.commit > (state == null ? 0 : state.commit)) { // both files were damaged meanwhile
            state = SiteState.read(Fields.decoder(Fields.encode(known::write)), known.commit);
        }
        if (state == null || state.commit < stamp) {
            return derive(stamp);
        }
        state.isSettled &= state.commit == stamp;
        takeChanges(state, state.commit == stamp, role);
        return state;
    }

    /** Returns the state that the hints describe. */
    private SiteState derive(final long stamp) throws IOException {
        final JournalHistory history = JournalHistory.readFile(directory);
        final SiteState state = new SiteState(control.header(), control.hintsCopy());
        state.commit = stamp;
        state.history = history.encode();
        state.requiredSites = control.requiredSitesHint();
        for (final TakeOver takeOver : history.takeOvers()) {
            state.lineage = state.lineage.with(takeOver);
        }
        final long[] segments = SegmentFiles.list(directory);
        final long first = control.firstHint();
        final boolean isTail = segments.length > 0
                && state.role().isCopy()
                && control.header().segmentOf(first) == segments[0]
                && directory.toRealPath().toString().matches(".*/tail-\\d+");
        final boolean isPlausible = first >= state.first
                && first == control.header().segmentOf(first)
                && segments.length > 0
                && first < segments[0];
        if (segments.length > 0) {
            state.first = isTail || isPlausible ? first : segments[0];
        }
        return state;
    }

    /** Takes the take-overs and rewinds that a process of an earlier release has made. */
    private void takeChanges(final SiteState state, final boolean isStamped, final long role) throws IOException {
        final JournalHistory own = JournalHistory.of(state);
        final JournalHistory hinted = JournalHistory.readIntactFile(directory);
        final List<TakeOver> takeOvers = hinted.takeOvers().stream()
                .filter(takeOver -> !own.hasFollowed(takeOver))
                .toList();
        final boolean isRewound = hinted.generation() > own.generation();
        final boolean hasFollowed = isStamped && state.role().leads() && role == JournalControl.ALL_BITS;
        if (isRewound) {
            state.end = hinted.lastFork();
        }
        if (isRewound || !takeOvers.isEmpty()) {
            state.history = hinted.encode();
            for (final TakeOver takeOver : takeOvers) {
                final boolean leads =
                        !control.hintsCopy() && (state.role().leads() || !state.lineage.contains(takeOver.id()));
                state.enter(state.lineage.with(takeOver), leads, 0);
            }
            if (control.hintsCopy()) {
                state.apply(new Role.Follow());
            }
            state.isSettled = false;
        } else if (hasFollowed) {
            state.apply(new Role.Follow());
            state.isSettled = false;
        }
    }

    /** Changes the state durably. Writes nothing if it is unchanged and settled. The caller has the lock of the control file. */
    synchronized SiteState update(final Consumer<SiteState> change, final StoreFiles files) throws IOException {
        final SiteState state = load(control.stamp(), control.roleHint());
        final byte[] before = Fields.encode(state::write);
        state.first = control.votedFirst(state.first);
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
        control.hints(state);
        loaded = new Loaded(state, state.commit, control.takeOverChanges(), control.roleHint());
        JournalHistory.of(state).mirror(directory, control, files);
        return state;
    }
}
