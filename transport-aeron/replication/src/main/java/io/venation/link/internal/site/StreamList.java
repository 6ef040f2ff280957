package io.venation.link.internal.site;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.FrameKernels;
import io.venation.journal.FrameJournal;
import io.venation.journal.internal.StreamContent;
import io.venation.journal.internal.Watermark;
import io.venation.link.internal.JournalSearch;
import io.venation.link.internal.read.FrameCursor;
import io.venation.seal.internal.FrameSealer;
import io.venation.store.StoreException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.agrona.concurrent.UnsafeBuffer;

/** Reads and writes the internal stream of {@code --together}. Each frame is a line that creates or deletes a stream. One thread. */
public final class StreamList implements AutoCloseable {
    /** Of the stream, and of its directory beside the others. */
    public static final String NAME = ".streams";

    private static final Pattern ENTRY = Pattern.compile(
            "1 (?:create|delete (?<id>\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12})) (?<name>[^/]+)\n");

    private final Path directory;
    private final FrameCursor cursor;
    private final Set<String> names = new TreeSet<>();
    private final Set<UUID> deleted = new HashSet<>();

    StreamList(final Path directory, final FrameKernels kernels) throws IOException {
        this.directory = directory;
        cursor = new FrameCursor(directory, StreamContent.BYTES, kernels);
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

    static String creation(final String name) {
        return "1 create " + name + "\n";
    }

    static String deletion(final String name, final UUID streamId) {
        return "1 delete " + streamId + " " + name + "\n";
    }

    /** Appends entries. They are durable when the journal is closed. */
    static void append(final FrameJournal journal, final FrameKernels kernels, final List<String> entries)
            throws IOException {
        journal.declare(StreamContent.BYTES);
        final FrameSealer sealer = new FrameSealer(kernels, journal.suite(), true);
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment frame = arena.allocate(SealedFrameLayout.STRIDE, Long.SIZE);
            for (final String entry : entries) {
                final byte[] bytes = entry.getBytes(UTF_8);
                frame.fill((byte) 0).asByteBuffer().put(SealedFrameLayout.FRAME_OFFSET, bytes);
                sealer.seal(frame.address(), SealedFrameLayout.STRIDE, 1, journal.next(), new int[] {bytes.length});
                if (journal.append(frame.address(), SealedFrameLayout.STRIDE, 1) < 0) {
                    throw new IOException("the disk is full, or has failed");
                }
            }
        }
    }

    /** Applies the entries that are acknowledged. After a rewind, it begins again. */
    void update() throws IOException {
        if (cursor.generation() != cursor.control().generation()) {
            cursor.ignoreForks();
            cursor.moveTo(0);
            names.clear();
            deleted.clear();
        }
        for (final long end = Watermark.of(cursor.control()); cursor.next() < end; cursor.advance()) {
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
            apply(ENTRY.matcher(new String(bytes, UTF_8)));
        }
    }

    private void apply(final Matcher entry) throws StoreException {
        if (!entry.matches()) {
            throw new StoreException(
                    directory, "entry " + cursor.next() + " is from a later release or from another program");
        }
        if (entry.group("id") == null) {
            names.add(entry.group("name"));
        } else {
            names.remove(entry.group("name"));
            deleted.add(UUID.fromString(entry.group("id")));
        }
    }

    /** Returns whether each entry is applied. */
    boolean isComplete() {
        return cursor.next()
                >= Math.max(cursor.control().written(), cursor.control().expectedEnd());
    }

    Set<String> names() {
        return names;
    }

    boolean isDeleted(final UUID streamId) {
        return deleted.contains(streamId);
    }

    @Override
    public void close() {
        cursor.close();
    }
}
