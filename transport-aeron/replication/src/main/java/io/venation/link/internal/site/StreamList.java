package io.venation.link.internal.site;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.venation.hashing.FrameKernels;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.SavedTail;
import io.venation.journal.internal.SegmentFiles;
import io.venation.journal.internal.StreamContent;
import io.venation.journal.internal.Watermark;
import io.venation.link.internal.JournalSearch;
import io.venation.link.internal.read.FrameCursor;
import io.venation.link.internal.replica.Listing;
import io.venation.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads the internal stream that names the streams of a group. It knows each durable {@link ListEntry}, and tells which of them are
 * <i>committed</i>: no site can become the original without those, except by force. One thread.
 */
public final class StreamList implements AutoCloseable {
    /** Of the stream, and of its directory. */
    public static final String NAME = ".streams";

    /** A summary repeats so many deletions. */
    private static final int DELETED_LIMIT = 1_024;

    private final Path directory;
    private final FrameCursor cursor;
    private final Map<String, Listing> listings = new TreeMap<>();

    // Each with the frame of its last change. A round is no change.
    private final Map<String, Long> names = new TreeMap<>();
    private final SequencedMap<UUID, Long> deleted = new LinkedHashMap<>();

    /** The last committed listing of each stream, and the later ones by their frames. */
    private final Map<String, Listing> committed = new HashMap<>();

    private final Queue<Uncommitted> uncommitted = new ArrayDeque<>();

    private record Uncommitted(long frame, ListEntry.Update update) {}

    private long changedEnd;
    private long committedEnd;

    /** The frames of the last summary. */
    private long summaryFirst;

    private long summaryEnd;
    private long cleanedGeneration;

    private boolean isRead;

    StreamList(final Path directory, final FrameKernels kernels) throws IOException {
        this.directory = directory;
        cursor = new FrameCursor(directory, StreamContent.BYTES, kernels);
        cursor.limit().readsUnacknowledged(true);
    }

    /** Returns the directory of the list beside a stream. Returns null if there is none, or the stream's site runs without it. */
    public static Path of(final Path stream) throws IOException {
        final Path own = stream.toAbsolutePath().normalize();
        final Path list = own.resolveSibling(NAME);
        return !list.equals(own)
                        && JournalSearch.isJournal(list)
                        && (ServiceLock.isHeld(list) || !ServiceLock.isHeld(own))
                ? list
                : null;
    }

    /** With an arbiter, most failovers rewind a round, which nobody would write again. */
    void deleteTails() throws IOException {
        final long generation = cursor.control().generation();
        if (generation != cleanedGeneration && !Files.exists(SavedTail.pendingPath(directory, generation))) {
            cleanedGeneration = generation; // an error must not stop the list
            for (final Path tail : SavedTail.list(directory)) {
                SavedTail.delete(tail);
            }
        }
    }

    /** Applies the durable entries. After a rewind, it begins again. */
    void update() throws IOException {
        final JournalControl control = cursor.control();
        isRead = false;
        if (cursor.generation() != control.generation() || cursor.next() < control.first()) {
            cursor.ignoreForks();
            cursor.moveTo(control.first());
            names.clear();
            listings.clear();
            deleted.clear();
            committed.clear();
            uncommitted.clear();
            changedEnd = committedEnd = summaryFirst = summaryEnd = 0;
        }
        for (final long end = control.durable(); cursor.next() < end; cursor.advance()) {
            final int count = cursor.fetch();
            if (count == 0 || count == FrameCursor.REWOUND) {
                return;
            }
            if (count < 0) {
                throw new StoreException(
                        directory, "entry " + cursor.next() + " is damaged. Run: venation link verify " + directory);
            }
            final byte[] bytes = new byte[cursor.payloadLength()];
            new UnsafeBuffer(cursor.payloadAddress(), bytes.length).getBytes(0, bytes);
            try {
                ListEntry.parse(new String(bytes, UTF_8)).forEach(this::apply);
            } catch (final IllegalArgumentException _) {
                throw new StoreException(
                        directory, "entry " + cursor.next() + " is from a later release or from another program");
            }
        }
        isRead = control.expectedEnd() <= control.durable();
    }

    private void apply(final ListEntry entry) {
        switch (entry) {
            case ListEntry.Creation(String name) -> names.computeIfAbsent(name, _ -> change());
            case ListEntry.Omission(String name) -> omit(name);
            case ListEntry.Removal(UUID streamId, String name) -> {
                deleted.computeIfAbsent(streamId, _ -> change());

                if (!listings.containsKey(name) || listings.get(name).streamId().equals(streamId)) {
                    omit(name);
                }
            }
            case ListEntry.Update(String name, Listing listing) -> {
                if (!listing.equals(listings.put(name, listing))) {
                    names.put(name, change());
                    uncommitted.add(new Uncommitted(cursor.next(), new ListEntry.Update(name, listing)));
                }
            }
            case ListEntry.Round(String name, UUID epochId, long end) ->
                listings.computeIfPresent(name, (_, listing) -> listing.reaching(epochId, end));
            case ListEntry.Summary(long first) -> {
                summaryFirst = first;
                summaryEnd = cursor.next() + 1;
            }
        }
    }

    private void omit(final String name) {
        listings.remove(name);
        committed.remove(name);
        if (names.remove(name) != null) {
            change();
        }
    }

    private long change() {
        changedEnd = cursor.next() + 1;
        return cursor.next();
    }

    /** Notes that the frames before a sequence are committed. */
    void commit(final long end) {
        committedEnd = end;
        while (!uncommitted.isEmpty() && uncommitted.element().frame() < end) {
            final ListEntry.Update update = uncommitted.remove().update();
            if (listings.containsKey(update.name())) {
                committed.put(update.name(), update.listing());
            }
        }
    }

    /** Commits the frames that another site has, as without an arbiter. */
    void commitAcknowledged() {
        commit(Watermark.of(cursor.control()));
    }

    /** Returns whether the last update has applied each entry. */
    boolean isRead() {
        return isRead;
    }

    /** Returns the end of the applied frames. */
    long readEnd() {
        return cursor.next();
    }

    /** Returns the end of the last frame that has more than rounds. */
    long changedEnd() {
        return changedEnd;
    }

    /** Returns whether each entry is applied, and each change is committed. */
    boolean isComplete() {
        return isRead && changedEnd <= committedEnd;
    }

    Set<String> names() {
        return names.keySet();
    }

    Map<String, Listing> listings() {
        return listings;
    }

    /** Returns null if no listing of the stream is committed. */
    Listing lastCommitted(final String name) {
        return committed.get(name);
    }

    boolean isCommitted(final String name) {
        return names.getOrDefault(name, Long.MAX_VALUE) < committedEnd;
    }

    /** Returns whether the deletion of a stream is committed. */
    boolean isDeleted(final UUID streamId) {
        return deleted.getOrDefault(streamId, Long.MAX_VALUE) < committedEnd;
    }

    /** Returns whether a deleted stream has a successor with its name. That proves the commit of the deletion, even without a record. */
    boolean isReplaced(final String name, final UUID streamId) {
        return hasDeletion(streamId)
                && listings.containsKey(name)
                && !listings.get(name).streamId().equals(streamId);
    }

    boolean hasDeletion(final UUID streamId) {
        return deleted.containsKey(streamId);
    }

    /** Returns entries that repeat all earlier ones, if a segment has passed since the last such entries. Otherwise returns none. */
    List<ListEntry> summary() {
        final List<ListEntry> entries = new ArrayList<>();
        if (cursor.next() - summaryEnd >= cursor.control().header().segmentFrames()) {
            deleted.keySet().stream()
                    .skip(Math.max(0, deleted.size() - DELETED_LIMIT))
                    .forEach(streamId -> entries.add(new ListEntry.Removal(streamId, "")));
            names.keySet()
                    .forEach(name -> entries.add(
                            listings.containsKey(name)
                                    ? new ListEntry.Update(name, listings.get(name))
                                    : new ListEntry.Creation(name)));
            entries.add(new ListEntry.Summary(cursor.next()));
        }
        return entries;
    }

    /** Deletes the segments before a committed summary, except for the last one. A site that was down for a short time needs that. */
    void shorten() throws IOException {
        final JournalControl control = cursor.control();
        final long first =
                control.header().segmentOf(summaryFirst) - control.header().segmentFrames();
        if (summaryEnd <= committedEnd && first > control.first()) {
            control.update(state -> state.first = Math.max(state.first, first));
            SegmentFiles.delete(directory, SegmentFiles.PREFIX, 0, first);
            SegmentFiles.delete(directory, SegmentFiles.HEADS_PREFIX, 0, first);
        }
    }

    @Override
    public void close() {
        cursor.close();
    }
}
