package io.venation.host.internal.store;

import io.venation.host.internal.connection.DigestCodec;
import io.venation.host.internal.runtime.NodeFiles;
import io.venation.host.internal.runtime.NodeThread;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import java.io.IOException;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The frames that were damaged on the disk of a node, and are not replaced yet. They are in a file, because the other nodes still rely on
 * these copies after a restart. One thread.
 */
public final class DamagedFrames implements AutoCloseable {
    public static final String NAME = "damaged";
    /** All changes in this time share one write. */
    private static final long SAVE_MS = 1_000;

    private final NodeThread thread;
    private final NodeFiles directory;
    private final Consumer<String> problems;
    private final Set<Digest> frames = new HashSet<>();
    private boolean isChanged;
    /** Whether the last write has failed. */
    private boolean hasFailed;

    /**
     * Reads the frames.
     *
     * @param thread    that uses this object.
     * @param directory contains them.
     * @param problems  receives one line for the user if a write fails.
     */
    DamagedFrames(final NodeThread thread, final NodeFiles directory, final Consumer<String> problems)
            throws IOException {
        this.thread = thread;
        this.directory = directory;
        this.problems = problems;
        final byte[] saved = directory.state(NAME);
        for (int at = 0; saved != null && at < saved.length; at += ReceiptLayout.DIGEST_LENGTH) {
            frames.add(Digest.read(saved, at));
        }
    }

    /** Returns the frames. */
    Set<Digest> all() {
        return Collections.unmodifiableSet(frames);
    }

    void add(final Digest frame) {
        if (frames.add(frame)) {
            saveSoon();
        }
    }

    void remove(final Digest frame) {
        if (frames.remove(frame)) {
            saveSoon();
        }
    }

    private void saveSoon() {
        if (!isChanged) {
            isChanged = true;
            thread.after(SAVE_MS, this::save);
        }
    }

    private void save() {
        isChanged = false;
        try {
            directory.state(NAME, DigestCodec.encode(frames));
            hasFailed = false;
        } catch (final IOException e) {
            saveSoon();
            if (!hasFailed) {
                hasFailed = true;
                problems.accept(e.getMessage());
            }
        }
    }

    @Override
    public void close() {
        if (isChanged) {
            save();
        }
    }
}
