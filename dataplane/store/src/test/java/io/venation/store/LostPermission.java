package io.venation.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.frame.LatticeFrame;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.receipt.Digest;
import io.venation.store.internal.StoreFiles;
import io.venation.store.internal.StoreLock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.function.Executable;

/**
 * Removes permissions from a store's files, before and after it is opened. The error must name the file, no frame may
 * be lost, and the store must work again when the permissions are back. {@link StorePermissionTest} runs it in a
 * process without root's privileges.
 */
final class LostPermission implements AutoCloseable {
    private static final int COUNT = 200; // three segments and 8 slots of a fourth
    private static final int SLOTS = 64;
    private static final int INDEX_FULL = (int) SlotIndex.MIN_PLACES / 4 * 3;
    private static final String NOTHING = "---------";
    private static final String READ = "r--------";
    private static final String READ_AND_ENTER = "r-x------";
    private static final String WRITE_AND_ENTER = "-wx------";
    private static final String ENTER = "--x------";

    /** The places at which a permission is missing. */
    private enum Place {
        FILE_BEFORE_OPEN,
        DIRECTORY_BEFORE_OPEN,
        DIRECTORY_BEFORE_RECOVERY,
        NEXT_SEGMENT,
        NAME_OF_A_SEGMENT,
        SEGMENT_WHILE_OPEN,
        SWEPT_SEGMENT,
        JOURNAL_BEFORE_THE_FIRST_PUT,
        NEXT_INDEX,
        CHECKPOINT,
        INDEX_AT_CLOSE,
        READER
    }

    private final FrameKernels kernels = Kernels.select();
    private final Arena arena = Arena.ofConfined();
    private final long frame = arena.allocate(LatticeFrame.LENGTH, 64).address();
    private final long digest = arena.allocate(32, 8).address();
    private final List<String> said = new ArrayList<>();
    private final Path folder;
    private final Path directory;
    private final int slots;
    private int count;

    private final StoreListener listener = new StoreListener() {
        @Override
        public void onRecovered(final String what) {
            said.add(what);
        }

        @Override
        public void onDamaged(final Digest address, final long slot, final boolean isRepaired) {
            said.add("slot " + slot);
        }
    };

    /** Tests all places. Argument: an empty directory. */
    public static void main(final String[] arguments) throws Exception {
        for (final Place place : Place.values()) {
            final Path folder = Files.createDirectory(Path.of(arguments[0], place.name()));
            try (LostPermission lost = new LostPermission(place, folder)) {
                lost.run(place);
            } catch (final IOException | RuntimeException | AssertionError e) {
                throw new AssertionError("place=" + place, e);
            }
        }
    }

    private LostPermission(final Place place, final Path folder) throws IOException {
        this.folder = folder;
        directory = folder.resolve("store");
        slots = place == Place.NEXT_INDEX ? 1_024 : SLOTS;
        try (MappedFrameStore store = open()) {
            put(store, place == Place.NEXT_INDEX ? INDEX_FULL : COUNT);
            digest(3);
            assertTrue(store.pin(digest));
        }
    }

    private void run(final Place place) throws IOException {
        switch (place) {
            case FILE_BEFORE_OPEN -> loseAFileBeforeOpen();
            case DIRECTORY_BEFORE_OPEN -> loseTheDirectoryBeforeOpen();
            case DIRECTORY_BEFORE_RECOVERY -> loseTheDirectoryBeforeRecovery();
            case NEXT_SEGMENT -> losePlaceForAFile("segment-00000004.new", 4 * SLOTS - COUNT);
            case NAME_OF_A_SEGMENT -> loseTheNameOfASegment();
            case SEGMENT_WHILE_OPEN -> loseAFileWhileOpen("segment-00000003");
            case SWEPT_SEGMENT -> loseASweptSegment();
            case JOURNAL_BEFORE_THE_FIRST_PUT -> loseAFileWhileOpen("journal-00000000");
            case NEXT_INDEX -> losePlaceForAFile("index-00000001", 0);
            case CHECKPOINT -> loseAtClose(directory, READ_AND_ENTER, "checkpoint.new");
            case INDEX_AT_CLOSE -> loseAtClose(directory.resolve("index-00000000"), READ, "index-00000000");
            case READER -> loseAReadersFiles();
        }
    }

    // ---- before open

    private void loseAFileBeforeOpen() throws IOException {
        for (final String name :
                List.of(StoreLock.NAME, "journal-00000000", "segment-00000001", "index-00000000", "control")) {
            without(READ, directory.resolve(name), () -> assertDenied(name, this::open));
        }
        without(NOTHING, directory.resolve("checkpoint"), () -> assertDenied("checkpoint", this::open));
        assertAllThere("");
    }

    private void loseTheDirectoryBeforeOpen() throws IOException {
        without(NOTHING, directory, () -> assertDenied("store", this::open));
        without(ENTER, directory, () -> assertDenied("store", this::open));
        without(READ_AND_ENTER, directory, () -> assertAllThere("")); // no file has to be created
        without(READ_AND_ENTER, folder, () -> {
            final Path other = folder.resolve("other");
            assertDenied(
                    "other", () -> MappedFrameStore.open(other, kernels, options(), listener, UnforcedFiles.INSTANCE));
        });
        assertAllThere("");
    }

    private void loseTheDirectoryBeforeRecovery() throws IOException {
        final MappedFrameStore store = open();
        put(store, 1);
        store.abandon();
        without(READ_AND_ENTER, directory, () -> assertAllThere("the index is in memory"));
        assertAllThere("was not closed");
        assertAllThere("");
    }

    // ---- while it is open

    /** Puts succeed until the store must create a file. That put fails and changes nothing. */
    private void losePlaceForAFile(final String name, final int fitting) throws IOException {
        try (MappedFrameStore store = open()) {
            without(READ_AND_ENTER, directory, () -> {
                put(store, fitting);
                assertPutDenied(store, name);
                assertPutDenied(store, name);
            });
            put(store, 1);
            assertAllThere(store);
        }
        assertAllThere("");
    }

    private void loseAFileWhileOpen(final String name) throws IOException {
        try (MappedFrameStore store = open()) {
            without(READ, directory.resolve(name), () -> assertPutDenied(store, name));
            put(store, 1);
            assertAllThere(store);
        }
        assertAllThere("");
    }

    /**
     * The store cannot force the name of a new segment. The durable position does not advance, and the store refuses to
     * write.
     */
    private void loseTheNameOfASegment() throws IOException {
        final MappedFrameStore store = open();
        final long durable = store.durablePosition();
        without(WRITE_AND_ENTER, directory, () -> {
            put(store, SLOTS);
            assertDenied("store", store::force);
        });
        assertEquals(durable, store.durablePosition());
        assertStopped(store);
        assertThrows(UncheckedIOException.class, store::close);
        assertAllThere("was not closed");
    }

    /**
     * The store frees slots of a segment that it cannot write to. It records this in the journal, and updates the
     * segment later.
     */
    private void loseASweptSegment() throws IOException {
        final MappedFrameStore store = open();
        without(READ, directory.resolve("segment-00000001"), () -> {
            assertEquals(COUNT - 1, store.sweep(FrameReferences.NONE).freed());
            assertDenied("segment-00000001", store::force);
        });
        assertStopped(store);
        assertThrows(UncheckedIOException.class, store::close);
        try (MappedFrameStore again = open()) {
            assertEquals(1, again.frameCount());
            digest(3);
            assertTrue(again.copy(digest, frame));
        }
    }

    /** All data was forced before. The checkpoint only saves the next open from reading the journal. */
    private void loseAtClose(final Path path, final String permissions, final String name) throws IOException {
        final MappedFrameStore store = open();
        put(store, 1);
        said.clear();
        without(permissions, path, store::close);
        assertTrue(said.getFirst().endsWith("/" + name), () -> "the checkpoint: " + said);
        assertAllThere("was not closed");
        assertAllThere("");
    }

    // ---- readers

    private void loseAReadersFiles() throws IOException {
        without(READ, directory.resolve("control"), () -> {
            try (StoreReader reader = reader()) {
                digest(3);
                assertTrue(reader.copy(digest, frame));
            }
        });
        without(NOTHING, directory.resolve("control"), () -> assertDenied("control", this::reader));
        without(NOTHING, directory.resolve("index-00000000"), () -> assertDenied("index-00000000", this::reader));
        without(NOTHING, directory.resolve("segment-00000000"), () -> {
            try (StoreReader reader = reader()) {
                digest(3);
                assertDenied("segment-00000000", () -> reader.copy(digest, frame));
            }
        });
        try (StoreReader reader = reader()) {
            digest(3);
            assertTrue(reader.copy(digest, frame));
        }
    }

    // ---- helpers

    private static void without(final String permissions, final Path path, final Executable work) throws IOException {
        final var before = Files.getPosixFilePermissions(path);
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(permissions));
        try {
            work.execute();
        } catch (final IOException | RuntimeException | Error e) {
            throw e;
        } catch (final Throwable e) {
            throw new AssertionError(e);
        } finally {
            Files.setPosixFilePermissions(path, before);
        }
    }

    /** Checks that the operating system has denied access, and that the message names the file. */
    private static void assertDenied(final String name, final Executable work) {
        final Exception thrown = assertThrows(Exception.class, work);
        final Throwable refusal = thrown instanceof UncheckedIOException ? thrown.getCause() : thrown;
        final String message = refusal.getMessage();
        assertTrue(
                refusal instanceof AccessDeniedException
                        ? message.endsWith("/" + name)
                        : message.endsWith("/" + name + " (Permission denied)"), // the format of java.io
                () -> name + " is not what is refused: " + refusal);
    }

    private void assertPutDenied(final MappedFrameStore store, final String name) {
        final long position = store.position();
        digest(count);
        assertDenied(name, () -> store.put(frame, LatticeFrame.LENGTH, 1, digest));
        assertFalse(store.contains(digest));
        assertEquals(count, store.frameCount());
        assertEquals(position, store.position());
        assertAllThere(store);
    }

    private void assertStopped(final MappedFrameStore store) {
        digest(1_000_000);
        final UncheckedIOException stopped =
                assertThrows(UncheckedIOException.class, () -> store.put(frame, LatticeFrame.LENGTH, 1, digest));
        assertTrue(stopped.getMessage().contains("Open the store again"), stopped.getMessage());
    }

    private void assertAllThere(final String what) throws IOException {
        said.clear();
        try (MappedFrameStore store = open()) {
            assertAllThere(store);
            assertTrue(
                    what.isEmpty() ? said.isEmpty() : said.stream().anyMatch(line -> line.contains(what)),
                    () -> "'" + what + "' is not in " + said);
        }
    }

    private void assertAllThere(final MappedFrameStore store) {
        assertEquals(count, store.frameCount());
        assertEquals(1, store.roots().size());
        for (long value = 0; value < count; value++) {
            digest(value);
            assertTrue(store.copy(digest, frame), "value=" + value);
        }
    }

    private StoreOptions options() {
        return StoreOptions.DEFAULT.withSegmentSlots(slots);
    }

    private MappedFrameStore open() throws IOException {
        return MappedFrameStore.open(directory, kernels, options(), listener, StoreFiles.PLAIN);
    }

    private StoreReader reader() throws IOException {
        return new StoreReader(directory, kernels, VerifyPolicy.ALWAYS);
    }

    private void put(final MappedFrameStore store, final int frames) {
        for (int i = 0; i < frames; i++) {
            digest(count);
            store.put(frame, LatticeFrame.LENGTH, 1, digest);
            count++;
        }
    }

    private void digest(final long value) {
        StoreWorkload.fill(frame, value);
        kernels.blake3(frame, LatticeFrame.LENGTH, 1, digest, 32);
    }

    @Override
    public void close() {
        arena.close();
    }
}
