package io.venation.store;

import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.lang.invoke.VarHandle;
import java.nio.file.Path;

/**
 * The frames of a store that is open for writing: finds their slots, and adds and removes them. Replaces the index when
 * it is full.
 *
 * <p>One thread, that of the store. Readers in any thread or process use the same segments and index: the entry in the
 * index is added last and removed first.
 */
final class FrameTable implements AutoCloseable {
    private final Path directory;
    private final StoreHeader header;
    private final Segments segments;
    private final Control control;
    private final StoreState state;
    private SlotIndex index;

    FrameTable(
            final Path directory,
            final StoreHeader header,
            final Segments segments,
            final SlotIndex index,
            final Control control,
            final StoreState state) {
        this.directory = directory;
        this.header = header;
        this.segments = segments;
        this.index = index;
        this.control = control;
        this.state = state;
        control.indexGeneration(index.generation());
    }

    /** Returns the slot of a frame, or {@link SlotIndex#ABSENT}. */
    long find(final long digest) {
        return index.find(digest);
    }

    SlotIndex index() {
        return index;
    }

    /** Enlarges the index if it has no space for this many more frames. */
    void ensureRoom(final int count) throws IOException {
        if (!index.hasRoom(count)) {
            final long frames = state.frameCount + count;
            replaceIndex(SlotIndex.placesFor(frames + frames / 2)); // doubles a full table, and not more
        }
    }

    /** Adds a frame whose digest and receipt are in its slot. */
    void add(final long slot) {
        index.add(segments.digest(slot), slot);
        state.added(segments.payloadLength(slot));
    }

    /** Removes a frame. Its bytes and its digest stay in the slot. */
    void remove(final long slot) {
        index.remove(segments.digest(slot), slot);
        VarHandle.releaseFence(); // readers must see the change in the index first
        state.removed(segments.payloadLength(slot));
    }

    /** Forces the index to disk. An index that is only in memory gets a file. */
    void forceIndex(final StoreFiles files) throws IOException {
        if (!index.isInFile()) {
            replaceIndex(index.places());
        }
        index.force(files);
    }

    private void replaceIndex(final long places) throws IOException {
        control.requireInPlace();
        final SlotIndex old = index;
        final SlotIndex next = SlotIndex.create(directory, header, old.generation() + 1, places, segments);
        old.copyTo(next);
        index = next;
        control.indexGeneration(next.generation());
        old.close();
        old.delete();
    }

    @Override
    public void close() {
        index.close();
    }
}
