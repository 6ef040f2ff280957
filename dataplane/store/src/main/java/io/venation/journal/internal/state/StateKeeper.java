package io.venation.journal.internal.state;

import io.venation.journal.internal.Fields;
import io.venation.journal.internal.Refusals;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.control.ControlMap;
import io.venation.store.StoreException;
import io.venation.store.internal.StoreFiles;
import io.venation.store.internal.SystemError;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * Loads and changes the {@link SiteState} of a journal. Only its files decide what the state is. The control file tells other processes
 * when to read them again, and whether their last write has ended. Any thread.
 */
public final class StateKeeper {
    /** A state, and the commit that the control file had before it was read. */
    private record Loaded(SiteState state, long announced) {}

    private final Path directory;
    private final ControlMap control;
    private volatile Loaded loaded;

    public StateKeeper(final Path directory, final ControlMap control) throws IOException {
        this.directory = directory;
        this.control = control;
        reload();
    }

    /** Returns the state. Reads the files only after a change, and otherwise allocates nothing. */
    public SiteState current() {
        final Loaded last = loaded;
        try {
            return last.announced == control.stateCommit() ? last.state : reload();
        } catch (final IOException _) { // the next update or check reports it
            return last.state;
        }
    }

    /** Takes no lock, so a thread that reads never waits for the force of one that writes. */
    public SiteState reload() throws IOException {
        final long announced = control.stateCommit();
        final SiteState state = load(announced);
        synchronized (this) {
            if (loaded == null || state.commit >= loaded.state.commit) {
                loaded = new Loaded(state, announced);
            }
            return loaded.state;
        }
    }

    /** A process never returns to an earlier state than its own, even if both files are damaged or replaced. */
    private SiteState load(final long announced) throws IOException {
        final SiteState known = loaded == null ? null : loaded.state;
        SiteState state = null;
        try {
            state = StateFiles.read(directory);
        } catch (final StoreException e) {
            if (known == null || known.commit == 0 || StateFiles.exist(directory)) {
                throw e;
            }
        }
        if (known != null
                && (state == null
                        || state.commit < known.commit
                        || !state.header.streamId().equals(known.header.streamId()))) {
            return SiteState.read(Fields.decoder(Fields.encode(known::write)), known.commit);
        }
        if (state == null) {
            throw Refusals.noJournal(directory);
        }
        state.isSettled &= state.commit == announced;
        return state;
    }

    /** Changes the state durably. Writes nothing if it is unchanged and settled. */
    public SiteState update(final Consumer<SiteState> change, final StoreFiles files) throws IOException {
        if (!control.isWritable()) {
            throw new StoreException(
                    directory,
                    "cannot be changed, because its file control cannot be written. Run the command as its owner, on a writable disk with free space");
        }
        control.requireInPlace();
        return control.locked(() -> store(change, files));
    }

    private SiteState store(final Consumer<SiteState> change, final StoreFiles files) throws IOException {
        final SiteState state = load(control.stateCommit());
        final byte[] before = Fields.encode(state::write);
        final long generation = state.history.generation();
        change.accept(state);
        assert state.history.generation() >= generation : "the generation only rises";
        if (!state.isSettled || !Arrays.equals(before, Fields.encode(state::write))) {
            state.commit++;
            control.stateCommit(-state.commit);
            StateFiles.write(directory, state, files);
            state.isSettled = true;
            Migration.finish(directory);
        }
        synchronized (this) {
            loaded = new Loaded(state, state.commit);
        }
        control.describe(state.header, state.commit);
        return state;
    }

    /** Does the same for a change that can wait. Returns false if the disk has no space for the state. */
    public boolean tryUpdate(final Consumer<SiteState> change, final StoreFiles files) throws IOException {
        try {
            update(change, files);
            return true;
        } catch (final IOException e) {
            if (!SystemError.isDiskFull(e)) {
                throw e;
            }
            return false;
        }
    }

    /** Writes the state again, unless both files have it durably. */
    public void repair() throws IOException {
        if (!reload().isSettled) {
            tryUpdate(_ -> {}, StoreFiles.PLAIN);
        }
    }
}
