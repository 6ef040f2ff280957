package io.venation.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.SmallProfile;
import io.venation.file.FileTreeException;
import io.venation.file.FileTreeImporter;
import io.venation.file.internal.target.FileTreeRestorer;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.object.DirectoryLimits;
import io.venation.object.DirectoryReader;
import io.venation.object.ObjectReader;
import io.venation.receipt.Digest;
import io.venation.store.MemoryFrameStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Another process replaces a directory with a symbolic link. Nothing behind the link may be written, changed or read.
 */
@SmallProfile
final class ReplacedDirectoryTest {
    private static final int LENGTH = 100_000;
    private static final FileTime LONG_AGO = FileTime.fromMillis(1_000_000_000_000L);

    @TempDir
    private Path folder;

    private Path source;
    private Path target;
    private Path outside;

    @BeforeEach
    void make() throws IOException {
        source = Files.createDirectory(folder.resolve("source"));
        target = folder.resolve("target");
        outside = Files.createDirectory(folder.resolve("outside"));
        Files.writeString(outside.resolve("victim"), "untouched");
        Files.setAttribute(outside.resolve("victim"), "unix:mode", 0640);
        Files.setLastModifiedTime(outside, LONG_AGO);
        Files.createDirectory(source.resolve("directory"));
        for (final String name : new String[] {"a", "b", "c"}) {
            new TestTree(name.charAt(0)).fill(source.resolve("directory").resolve(name), LENGTH);
        }
    }

    @AfterEach
    void shouldLeaveTheOutsideAlone() throws IOException {
        assertEquals(LONG_AGO, Files.getLastModifiedTime(outside), "a file was created there, if only for a moment");
        assertEquals("untouched", Files.readString(outside.resolve("victim")));
        assertEquals(0640, (int) Files.getAttribute(outside.resolve("victim"), "unix:mode") & 0777);
    }

    /** Renames the directory and puts a link to an outside directory in its place. */
    private void replace(final Path directory) {
        try {
            Files.move(directory, folder.resolve("moved"), StandardCopyOption.ATOMIC_MOVE);
            Files.createSymbolicLink(directory, outside);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void shouldNotReceiveThroughTheLink() throws Exception {
        final Path directory = target.resolve("directory");
        try (TestLink link = new TestLink(TestLink.Channel.IPC, target);
                Forger forger = new Forger(link)) {
            forger.hello().directory("directory").file("directory/first", (byte) 'x', 5);
            Turns.until(() -> Files.exists(directory.resolve("first")), link.receiver);
            replace(directory);
            forger.file("directory/second", (byte) 'x', 5)
                    .directoryEnd("directory", message -> message.mode(0777))
                    .transferEnd(message -> {});
            assertTrue(forger.answer().contains("is not a directory any more"), forger.answer());
        }
    }

    /** The link appears and disappears during the whole transfer, at any moment. */
    @Test
    @Tag("nightly")
    void shouldNotReceiveThroughALinkThatComesAndGoes() throws Exception {
        for (int i = 0; i < 400; i++) {
            Files.writeString(source.resolve("directory/file" + i), "intruder");
        }
        final Path directory = target.resolve("directory");
        final AtomicBoolean isOver = new AtomicBoolean();
        final Thread attacker = Thread.ofPlatform().start(() -> {
            for (int i = 0; !isOver.get(); i++) {
                try {
                    final Path moved = folder.resolve("moved" + i);
                    Files.move(directory, moved, StandardCopyOption.ATOMIC_MOVE);
                    Files.createSymbolicLink(directory, outside);
                    Files.delete(directory);
                    Files.move(moved, directory, StandardCopyOption.ATOMIC_MOVE);
                } catch (final IOException e) {
                    // it does not exist yet, or the receiver has created a new one
                }
            }
        });
        try (TestLink link = new TestLink(TestLink.Channel.IPC, target)) {
            for (int round = 0; round < 5; round++) {
                link.send(source); // the transfer may fail
            }
        } finally {
            isOver.set(true);
            attacker.join();
        }
    }

    /** The replacement happens after each possible step of the sender. */
    @Test
    @Tag("nightly")
    void shouldNotSendWhatIsBehindTheLink() throws Exception {
        final Path directory = source.resolve("directory");
        final Path moved = folder.resolve("moved");
        for (final String name : new String[] {"a", "b", "c"}) {
            Files.writeString(directory.resolve(name), "public");
            Files.writeString(folder.resolve(name), "secret");
        }
        try (TestLink link = new TestLink(TestLink.Channel.IPC, target)) {
            int comparedCount = 0;
            for (int turns = 1; turns <= 20; turns++) {
                try (SendAgent sender = link.sender(source)) {
                    for (int worked = 0; worked < turns && sender.summary() == null; ) {
                        worked += Math.min(sender.doWork(), 1);
                        link.receiver.doWork();
                    }
                    Files.move(directory, moved, StandardCopyOption.ATOMIC_MOVE);
                    Files.createSymbolicLink(directory, folder);
                    final int count = turns;
                    Turns.until(() -> sender.summary() != null && link.received.size() == count, sender, link.receiver);
                }
                Files.delete(directory);
                Files.move(moved, directory, StandardCopyOption.ATOMIC_MOVE);
                try (Stream<Path> received = Files.walk(target)) {
                    for (final Path file : received.filter(Files::isRegularFile).toList()) {
                        assertEquals("public", Files.readString(file), file + " after turns=" + turns);
                        comparedCount++;
                    }
                }
                // The receiver would refuse the directory of the next round.
                if (Files.isSymbolicLink(target.resolve("directory"))) {
                    Files.delete(target.resolve("directory"));
                }
            }
            assertTrue(comparedCount > 0, "no file has arrived");
        }
    }

    @Test
    void shouldNotStoreOrRestoreThroughTheLink() throws Exception {
        final FrameKernels kernels = Kernels.select();
        final DigestAlgorithm hash = DigestAlgorithm.BLAKE3;
        try (MemoryFrameStore store = new MemoryFrameStore(kernels, hash)) {
            final Digest root =
                    new FileTreeImporter(store, bytes -> {}).put(source).root();
            final Path directory = target.resolve("directory");
            final AtomicBoolean isReplaced = new AtomicBoolean();
            final FileTreeRestorer restorer = new FileTreeRestorer(
                    ObjectReader.verifying(store, kernels, hash),
                    DirectoryReader.verifying(store, kernels, hash),
                    DirectoryLimits.DEFAULT,
                    bytes -> {
                        if (bytes == LENGTH && isReplaced.compareAndSet(false, true)) {
                            replace(directory);
                        }
                    },
                    _ -> {});
            assertThrows(FileTreeException.class, () -> restorer.restoreDirectory(root, OptionalInt.empty(), target));
            assertTrue(isReplaced.get());

            isReplaced.set(false);
            final FileTreeImporter storer = new FileTreeImporter(store, bytes -> {
                if (bytes > 0 && isReplaced.compareAndSet(false, true)) {
                    try {
                        Files.move(source.resolve("directory"), folder.resolve("source-moved"));
                        Files.createSymbolicLink(source.resolve("directory"), outside);
                    } catch (final IOException e) {
                        throw new UncheckedIOException(e);
                    }
                }
            });
            assertEquals(root, storer.put(source).root(), "of the directory that it began with");
        }
    }

    /** The link replaces the temporary file itself. The permissions of its target must not change. */
    @Test
    void shouldNotChangeTheModeOfAFileBehindALink() throws Exception {
        try (TestLink link = new TestLink(TestLink.Channel.IPC, target);
                Forger forger = new Forger(link)) {
            forger.hello().fileBegin(Forger.bytes("file"), 5).frames((byte) 'x', 5);
            Turns.until(() -> temporary() != null, link.receiver);
            final Path temporary = temporary();
            Files.delete(temporary);
            Files.createSymbolicLink(temporary, outside.resolve("victim"));
            forger.fileEnd(5, message -> message.mode(0777)).transferEnd(message -> {});
            assertFalse(forger.answer().equals("complete"), forger.answer());
        }
    }

    /** A second transfer uses the name of the first one's temporary file. */
    @Test
    void shouldNotLetATransferReplaceTheTemporaryFileOfAnother() throws Exception {
        try (TestLink link = new TestLink(TestLink.Channel.IPC, target);
                Forger first = new Forger(link);
                Forger second = new Forger(link)) {
            first.hello().fileBegin(Forger.bytes("file"), 5).frames((byte) 'x', 5);
            Turns.until(() -> temporary() != null, link.receiver);
            second.hello()
                    .symbolicLink(
                            temporary().getFileName().toString(),
                            outside.resolve("victim").toString())
                    .transferEnd(message -> {});
            assertTrue(second.answer().contains("begins with .venation-"), second.answer());
            first.fileEnd(5, message -> message.mode(0777)).transferEnd(message -> {});
            assertEquals("complete", first.answer());
        }
        assertEquals(5, Files.size(target.resolve("file")));
    }

    private Path temporary() {
        try (Stream<Path> files = Files.list(target)) {
            return files.filter(file -> file.toString().endsWith(".part"))
                    .findFirst()
                    .orElse(null);
        } catch (final IOException e) {
            return null;
        }
    }
}
