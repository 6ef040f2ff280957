package io.venation.journal.internal;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.agrona.CloseHelper;

/**
 * Builds the new file of a damaged segment. No reader sees it before the holder of the journal's lock has given it the segment's name.
 *
 * <pre>
 *   repair-NUMBER ── submit ──► repair-ready-G ── take ──► repair-taken ── publish ──► frames-N
 *   any process                 of generation G            the holder of the lock
 * </pre>
 *
 * <p>A frame that the caller does not put is copied from the old file as it is, so a draft loses nothing. One thread.
 */
public final class SegmentDraft implements AutoCloseable {
    private static final String PREFIX = "repair-";
    private static final String TAKEN = PREFIX + "taken";

    /** A running repair writes its draft far more often. */
    private static final long ABANDONED_MS = TimeUnit.MINUTES.toMillis(30);

    public final JournalSegment file;

    private final Path directory;
    private final Path path;
    private final LazyMemory frame = new LazyMemory(SealedFrameLayout.LENGTH);
    private final LazyMemory receipt = new LazyMemory(ReceiptLayout.LENGTH);

    /** Null if the segment has no file. */
    private JournalSegment old;

    private long next;

    /** The sequence after the last frame that the old file or the caller has had. */
    private long presentEnd;

    private SegmentDraft(final Path directory, final ControlFile control, final Path path, final long first)
            throws IOException {
        this.directory = directory;
        this.path = path;
        file = Segments.openToWrite(path, first, control);
        next = first;
        presentEnd = first;
        try {
            old = Segments.openToRead(directory, control, first);
        } catch (final NoSuchFileException _) {
            old = null;
        } catch (final IOException e) {
            file.close();
            throw e;
        }
    }

    /** Creates a draft without frames. The id must be random, because several processes can repair one journal. */
    static SegmentDraft begin(
            final Path directory, final ControlFile control, final SegmentHeader header, final UUID id)
            throws IOException {
        final Path path = directory.resolve(PREFIX + id);
        try (FileChannel channel = StoreFiles.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            StoreFiles.write(channel, header.page(control.format()), 0);
            return new SegmentDraft(directory, control, path, header.firstSequence());
        } catch (final IOException e) {
            Files.deleteIfExists(path);
            throw e;
        }
    }

    /** Copies the old frames up to a sequence, and passes the address of each receipt on. */
    void copyUntil(final long end, final LongConsumer receipts) throws IOException {
        final long address = frame.address();
        for (; next < end; next++) {
            if (old != null && old.read(next, 1, address, SealedFrameLayout.LENGTH) == 1) {
                presentEnd = next + 1;
            } else {
                OffHeap.zero(address, SealedFrameLayout.FRAME_OFFSET);
                OffHeap.zero(address + SealedFrameLayout.FRAME_OFFSET, LatticeFrame.LENGTH);
                if (old != null && old.readReceipts(next, 1, receipt)) { // only its payload is cut off
                    OffHeap.copy(receipt.address(), address + SealedFrameLayout.RECEIPT_OFFSET, ReceiptLayout.LENGTH);
                }
            }
            file.append(next, address, SealedFrameLayout.LENGTH, 1);
            receipts.accept(address + SealedFrameLayout.RECEIPT_OFFSET);
        }
    }

    /** Appends a sealed frame in place of the next old one. */
    void put(final long sequence, final long address) throws IOException {
        assert sequence == next : "a draft is written in order";
        file.append(next, address, SealedFrameLayout.LENGTH, 1);
        presentEnd = ++next;
    }

    /** Hands the draft to the holder of the lock, and returns the identity of its file. Frames that were missing at the end stay missing. */
    Object submit(final long generation) throws IOException {
        file.truncate(presentEnd);
        StoreFiles.PLAIN.force(path, file.channel);
        final Object key = StoreFiles.fileKey(path);
        Files.move(path, readyPath(directory, generation), StandardCopyOption.ATOMIC_MOVE);
        return key;
    }

    private static Path readyPath(final Path directory, final long generation) {
        return directory.resolve(PREFIX + "ready-" + generation);
    }

    /** Returns whether a draft waits for the holder of the lock. One from before a rewind does not count. */
    public static boolean isSubmitted(final Path directory, final long generation) {
        return Files.exists(readyPath(directory, generation)) || Files.exists(directory.resolve(TAKEN));
    }

    /** Returns the submitted draft, or null. The caller has the lock of the journal. */
    public static SegmentDraft take(final Path directory, final JournalView control) throws IOException {
        final Path path = directory.resolve(TAKEN);
        final Path ready = readyPath(directory, control.generation());
        final SegmentHeader header = Files.exists(ready)
                ? SegmentHeader.read(Files.move(ready, path, StandardCopyOption.ATOMIC_MOVE))
                : null;
        if (header == null || header.firstSequence() < control.first()) {
            Files.deleteIfExists(path);
            return null;
        }
        return new SegmentDraft(directory, control.file(), path, header.firstSequence());
    }

    /**
     * Makes a taken draft durable, with the frames that the old file has got meanwhile.
     *
     * @param end     of the frames in the old files.
     * @param longest end of the frames that the journal may have afterwards.
     */
    public void complete(final long end, final long longest, final StoreFiles files) throws IOException {
        next = Math.min(file.end(), longest);
        file.truncate(next);
        copyUntil(old == null ? next : Math.min(end, old.end()), _ -> {});
        files.force(path, file.channel);
    }

    /** Deletes the drafts that killed processes have left. */
    public static void deleteAbandoned(final Path directory, final long nowMs) throws IOException {
        try (Stream<Path> paths = Files.list(directory)) {
            for (final Path path : paths.toList()) {
                if (path.getFileName().toString().startsWith(PREFIX)
                        && nowMs - Files.getLastModifiedTime(path).toMillis() > ABANDONED_MS) {
                    Files.deleteIfExists(path);
                }
            }
        }
    }

    /** Deletes the draft, unless it has another name by now. */
    @Override
    public void close() {
        CloseHelper.quietCloseAll(file, old, frame::free, receipt::free, () -> Files.deleteIfExists(path));
    }
}
