package io.venation.link;

import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.journal.JournalControl;
import io.venation.journal.JournalReader;
import io.venation.journal.internal.SegmentFiles;
import io.venation.journal.internal.StreamContent;
import io.venation.message.internal.MessageLayout;
import io.venation.message.internal.NoteLayout;
import io.venation.receipt.internal.ReceiptLayout;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.UUID;
import java.util.WeakHashMap;

/**
 * Finds the notes of a journal by the lengths in its receipts. It needs no stored index.
 * It caches the notes of each segment until that file changes. Any thread.
 */
final class NoteSearch {
    private static final int DIRECTORY_LIMIT = 4_096;
    /** The directories are strings, because a {@link Path} would keep a simulated file system in memory. */
    private static final Map<FileSystem, SequencedMap<String, NoteSearch>> BY_DIRECTORY = new WeakHashMap<>();

    /** Identifies the content of a segment. */
    private record Version(UUID streamId, long generation, long first, long end, long modifiedMs) {}

    private Map<Version, List<GapNote>> cache = Map.of();

    private NoteSearch() {}

    /** Returns the search that all threads of the process share. */
    static synchronized NoteSearch of(final Path directory) {
        final SequencedMap<String, NoteSearch> searches =
                BY_DIRECTORY.computeIfAbsent(directory.getFileSystem(), _ -> new LinkedHashMap<>(16, 0.75f, true));
        if (searches.size() > DIRECTORY_LIMIT) {
            searches.pollFirstEntry();
        }
        return searches.computeIfAbsent(directory.toString(), _ -> new NoteSearch());
    }

    /** Decodes a frame that is a note. */
    static GapNote decode(final long frame) {
        return new GapNote(
                MessageLayout.firstNumber(frame),
                MessageLayout.timeMs(frame),
                NoteLayout.isCertain(frame),
                NoteLayout.text(frame));
    }

    /** Implements {@link GapNote#list}. */
    synchronized List<GapNote> list(final Path directory, final JournalControl control) throws IOException {
        if (control.content() != StreamContent.MESSAGES) {
            return List.of();
        }
        final FrameKernels kernels = Kernels.select();
        final Map<Version, List<GapNote>> segments = new HashMap<>();
        final List<GapNote> all = new ArrayList<>();
        try (JournalReader journal = new JournalReader(directory, control, kernels)) {
            final long generation = control.generation();
            final long readable = control.readable();
            long first = control.header().segmentOf(control.first());
            while (first < readable) {
                final long end = Math.min(readable, first + control.header().segmentFrames());
                final Version version = new Version(
                        control.header().streamId(), generation, first, end, SegmentFiles.modifiedMs(directory, first));
                final List<GapNote> notes = cache.containsKey(version) ? cache.get(version) : scan(journal, first, end);
                segments.put(version, notes);
                for (final GapNote note : notes) {
                    if (all.isEmpty() || !all.getLast().equals(note)) { // the last note of a segment has a copy
                        all.add(note);
                    }
                }
                first = journal.hasSegment(first) ? end : Math.max(end, journal.nextKept(first));
            }
        }
        cache = segments;
        return List.copyOf(all);
    }

    private static List<GapNote> scan(final JournalReader journal, final long first, final long end)
            throws IOException {
        final List<GapNote> notes = new ArrayList<>();
        long sequence = first;
        while (sequence < end) {
            final int count = journal.readReceipts(sequence, end);
            if (count <= 0 && journal.read(sequence, sequence + 1) <= 0) {
                break;
            }
            for (int i = 0; i < Math.max(1, count); i++, sequence++) { // near damage, one frame at a time
                if ((count <= 0 || NoteLayout.hasLength(journal.receipts() + (long) i * ReceiptLayout.LENGTH))
                        && isNote(journal, sequence)) {
                    notes.add(decode(journal.address() + SealedFrameLayout.FRAME_OFFSET));
                }
            }
        }
        return notes;
    }

    private static boolean isNote(final JournalReader journal, final long sequence) throws IOException {
        final long sealed = journal.address();
        return journal.readIntact(sequence)
                && NoteLayout.isNote(
                        sealed + SealedFrameLayout.FRAME_OFFSET, sealed + SealedFrameLayout.RECEIPT_OFFSET);
    }
}
