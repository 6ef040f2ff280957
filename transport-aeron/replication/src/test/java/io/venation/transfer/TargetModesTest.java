package io.venation.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.SmallProfile;
import io.venation.file.FileTreeException;
import io.venation.file.internal.target.TargetFileTree;
import io.venation.file.internal.target.TargetOptions;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.Kernels;
import io.venation.object.ByteName;
import io.venation.object.DirectoryEntry;
import io.venation.object.ObjectWriter;
import io.venation.object.internal.DirectoryWriter;
import io.venation.store.MemoryFrameStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the target while a copy is in progress. */
@SmallProfile
class TargetModesTest {
    @TempDir
    private Path work;

    private static Path directory(final Path path, final int mode) throws IOException {
        return Files.setAttribute(Files.createDirectory(path), "unix:mode", mode);
    }

    private static String mode(final Path path) throws IOException {
        return Integer.toOctalString((int) Files.getAttribute(path, "unix:mode") & 07777);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldPermitNoMoreThanTheSourceWhileFilesArrive(final boolean isExisting) throws Exception {
        final Path source = directory(work.resolve("source"), 0750);
        Files.write(directory(source.resolve("inner"), 01770).resolve("file"), new byte[2_000_000]);
        final Path target = work.resolve("target");
        if (isExisting) {
            directory(directory(target, 0777).resolve("inner"), 0777);
        }
        try (TestLink link = new TestLink(TestLink.Channel.IPC, target);
                SendAgent sender = link.sender(source)) {
            Turns.until(() -> sender.sentBytes() > 1_000_000, sender, link.receiver); // more than the window
            assertEquals("700", mode(target));
            assertEquals(isExisting ? "1700" : "700", mode(target.resolve("inner")));
            assertNull(link.finish(sender).failure());
        }
        assertEquals("700", mode(target)); // the receiver does not know the group of the source
        assertEquals("1700", mode(target.resolve("inner")));
    }

    @Test
    void shouldNotRestoreSetuidThatAnObjectContains() throws IOException {
        try (MemoryFrameStore store = new MemoryFrameStore(Kernels.select(), DigestAlgorithm.BLAKE3)) {
            final DirectoryWriter writer = new DirectoryWriter(store);
            writer.add(new DirectoryEntry.File(
                    ByteName.of("tool"), 06755, Instant.EPOCH, 0, new ObjectWriter(store).finish()));
            StoreFolder.restore(store, writer.finish(), true, work.resolve("copy"));
        }
        assertEquals("755", mode(work.resolve("copy/tool")));
    }

    @Test
    void shouldMakeEachNewDirectoryDurableInItsParent() throws IOException {
        final Path events = work.resolve("events.jfr");
        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            new TargetFileTree(work.resolve("a/b"), new byte[0], false, null, TargetOptions.refusing()).close();
            recording.dump(events);
        }
        final List<String> forced = RecordingFile.readAllEvents(events).stream()
                .map(event -> event.getString("path"))
                .toList();
        assertTrue(forced.containsAll(List.of(work.toString(), work.resolve("a").toString())), forced::toString);
    }

    /** A restore opens its target with these options. */
    @Test
    void shouldRefuseEntriesOfAnotherKindWithoutOptions() throws Exception {
        Files.createDirectory(work.resolve("directory"));
        Files.writeString(work.resolve("file"), "here");
        assertEquals(
                0,
                new ProcessBuilder("mkfifo", work.resolve("fifo").toString())
                        .start()
                        .waitFor());
        try (TargetFileTree target = new TargetFileTree(work, new byte[0], false, null, TargetOptions.refusing())) {
            assertRefused("directory is a directory, but", () -> target.beginFile(Forger.bytes("directory"), 1));
            assertRefused("file is not a directory, but", () -> target.makeDirectory(Forger.bytes("file"), 0755));
            assertRefused("fifo is a FIFO, socket or device", () -> target.beginFile(Forger.bytes("fifo"), 1));
        }
        assertEquals("here", Files.readString(work.resolve("file")));
    }

    private static void assertRefused(final String reason, final Executable change) {
        final String message = assertThrows(FileTreeException.class, change).getMessage();
        assertTrue(message.contains(reason), message);
    }
}
