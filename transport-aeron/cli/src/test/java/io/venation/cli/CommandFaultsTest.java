package io.venation.cli;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.SmallDisk;
import io.venation.aeron.FreePort;
import io.venation.transfer.TestTree;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.agrona.IoUtil;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Injects a fault while a command works: a signal, a full disk or a read-only disk. Afterwards the next command must
 * work, and neither temporary files nor shared memory may remain. {@link StoppedProcessTest} tests SIGSTOP, and {@code
 * StoreDiskTest} tests {@code store put} on such disks.
 */
@Tag("nightly")
final class CommandFaultsTest {
    private static final Map<String, Integer> EXIT_CODES = Map.of("INT", 130, "TERM", 143, "KILL", 137);
    /** A receiver forces its store after this number of new bytes. Other processes then see the frames. */
    private static final int FORCED_BYTES = 80_000_000;

    /** Enough space for an empty store and some frames. */
    private static final int DISK_BYTES = 48_000_000;

    @TempDir
    private Path folder;

    private Path small;

    @BeforeEach
    void fill() throws IOException {
        small = Files.createDirectory(folder.resolve("small"));
        new TestTree(61).fill(small.resolve("file"), 100_000);
    }

    @Test
    void shouldLeaveNothingAfterASignal() throws Exception {
        final List<Work> works = List.of(
                new Transfer("send", "--into"),
                new Transfer("receive", "--into"),
                new Transfer("receive", "--store"),
                new Put(),
                new Sync());
        try (ExecutorService pool = Executors.newFixedThreadPool(works.size())) {
            assertAll(works.stream().map(work -> pool.submit(work)).toList().stream()
                    .map(future -> future::get));
        }
    }

    @Test
    void shouldLeaveNothingOnAFullDisk() throws Exception {
        final Path large = Files.createDirectory(folder.resolve("large"));
        new TestTree(62).fill(large.resolve("file"), 2 * DISK_BYTES);
        final String source = folder.resolve("source").toString();
        succeed("store", "put", "--store", source, large.toString());
        final String root = lastLine(succeed("store", "put", "--store", source, small.toString()));
        final String full = "No space left on device";
        onDisk(disk -> {
            assertFailure(full, "snapshot", "sync", source, disk + "/replica");
            succeed("store", "sweep", "--store", disk + "/replica"); // the remedy in the error message
            succeed("snapshot", "sync", source, disk + "/replica", root);
            IoUtil.delete(disk.resolve("replica").toFile(), false);
            SmallDisk.fillUp(disk);
            final String journal = disk + "/journal";
            assertFailure(journal + ": " + full, "link", "write", journal);
            Files.delete(disk.resolve("filler"));
            succeed("link", "write", journal);
            for (final String option : List.of("--into", "--store")) {
                receive(option, disk.resolve("received" + option), address -> {
                    assertFailure(full, "send", large.toString(), "--to", address);
                    succeed("send", small.toString(), "--to", address);
                });
            }
        });
    }

    @Test
    void shouldLeaveNothingOnAReadOnlyDisk() throws Exception {
        onDisk(disk -> {
            final String store = disk + "/store";
            succeed("store", "put", "--store", store, small.toString());
            final Path inbox = Files.createDirectory(disk.resolve("inbox"));
            run("mount", "-o", "remount,ro", disk.toString());
            final String readOnly = "Read-only file system";
            assertFailure(readOnly, "snapshot", "sync", store, disk + "/replica");
            succeed("snapshot", "sync", store, folder.resolve("replica").toString());
            assertFailure(readOnly, "receive", "--store", store, "--listen", FreePort.findAddress());
            receive("--into", inbox, address -> {
                assertFailure(readOnly, "send", small.toString(), "--to", address);
                run("mount", "-o", "remount,rw", disk.toString());
                succeed("send", small.toString(), "--to", address);
            });
            succeed("snapshot", "sync", store, disk + "/replica");
        });
    }

    /** Uses a path or an address. */
    private interface Use<T> {
        void accept(T value) throws Exception;
    }

    /** Mounts a small disk, and checks that no temporary file remains on it. */
    private void onDisk(final Use<Path> use) throws Exception {
        final Path disk = Files.createDirectory(folder.resolve("disk"));
        assumeTrue(
                run("mount", "-t", "tmpfs", "-o", "size=" + DISK_BYTES, "tmpfs", disk.toString()) == 0,
                "skipped: the system does not let this test mount a disk");
        try {
            use.accept(disk);
            try (Stream<Path> all = Files.walk(disk)) {
                assertEquals(
                        List.of(), all.filter(CommandFaultsTest::isTemporary).toList());
            }
        } finally {
            run("umount", "--lazy", disk.toString()); // another program may look at it
        }
    }

    private static void receive(final String option, final Path target, final Use<String> use) throws Exception {
        final String address = FreePort.findAddress();
        try (Forked receive =
                Forked.start(List.of(), Map.of(), "receive", "--listen", address, option, target.toString())) {
            receive.waitFor(() -> receive.err().contains("receiving at"));
            use.accept(address);
            receive.signal("INT");
            assertEquals(130, receive.outcome().exitCode(), receive.outcome()::toString);
            assertEquals(0, receive.driverDirectories());
        }
    }

    private static int run(final String... command) throws Exception {
        return new ProcessBuilder(command).start().waitFor();
    }

    private static void assertFailure(final String reason, final String... arguments) throws Exception {
        final CommandRun outcome = CommandRun.of(arguments);
        assertEquals(1, outcome.exitCode(), outcome::toString);
        assertEquals(1, outcome.err().lines().count(), outcome::toString);
        assertTrue(outcome.err().contains(reason), outcome::toString);
    }

    private static String succeed(final String... arguments) {
        final CommandRun run = CommandRun.of(arguments);
        assertEquals(0, run.exitCode(), () -> String.join(" ", arguments) + ": " + run.err());
        return run.out();
    }

    private static String lastLine(final String text) {
        return text.lines().toList().getLast();
    }

    private static boolean isTemporary(final Path path) {
        return path.getFileName().toString().startsWith(".venation-");
    }

    /** Represents a command and the directory in which it works. */
    private abstract class Work implements Callable<Void> {
        final Path target;
        private final Path place;
        private final Path temporary;
        private int seed;

        Work(final String name) throws IOException {
            place = Files.createDirectory(folder.resolve(name));
            temporary = Files.createDirectory(place.resolve("tmp"));
            target = place.resolve("target");
        }

        /** Creates a sparse file of 1 TiB. It starts with random bytes, so that no store has its first frames. */
        final String endless(final int newBytes) throws IOException {
            final Path path = place.resolve("endless");
            Files.deleteIfExists(path);
            new TestTree(++seed).fill(path, newBytes);
            try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
                file.setLength(1L << 40);
            }
            return path.toString();
        }

        /** Starts the command and its peer, and returns while they work. The command is the first in the list. */
        abstract List<Forked> begin() throws Exception;

        /** Runs the same command to its end with little data. */
        abstract void succeed() throws Exception;

        @Override
        public final Void call() throws Exception {
            for (final String signal : List.of("INT", "TERM", "KILL")) {
                final List<Forked> processes = begin();
                try {
                    final Forked command = processes.getFirst();
                    command.signal(signal);
                    final CommandRun outcome = command.outcome();
                    assertEquals(EXIT_CODES.get(signal), outcome.exitCode(), outcome::toString);
                    for (final Forked process : processes) {
                        process.signal("INT");
                        process.outcome();
                    }
                    if (signal.equals("KILL")) {
                        succeed();
                    }
                    for (final Forked process : processes) {
                        assertEquals(0, process.driverDirectories(), () -> place + " " + signal + ": shared memory");
                    }
                    assertEquals(List.of(), temporaries(), signal);
                } finally {
                    for (final Forked process : processes) {
                        process.close();
                    }
                }
            }
            return null;
        }

        private List<Path> temporaries() throws IOException {
            try (Stream<Path> all = Files.walk(place)) {
                return all.filter(path -> path.getParent().equals(temporary) || isTemporary(path))
                        .toList();
            }
        }

        final Forked start(final String... arguments) throws IOException {
            return Forked.start(List.of(), Map.of("JDK_JAVA_OPTIONS", "-Djava.io.tmpdir=" + temporary), arguments);
        }

        final void assertDone(final String... arguments) throws Exception {
            try (Forked forked = start(arguments)) {
                final CommandRun outcome = forked.outcome();
                assertEquals(0, outcome.exitCode(), () -> String.join(" ", arguments) + ": " + outcome);
            }
        }
    }

    /** Runs {@code send} and {@code receive}. One of them gets the signal. */
    private final class Transfer extends Work {
        private final boolean isSender;
        private final boolean isToStore;
        private final String address;

        Transfer(final String command, final String option) throws IOException {
            super(command + option);
            this.isSender = command.equals("send");
            this.isToStore = option.equals("--store");
            address = FreePort.findAddress();
        }

        private Forked receive() throws Exception {
            final Forked receive =
                    start("receive", "--listen", address, isToStore ? "--store" : "--into", target.toString());
            receive.waitFor(() -> receive.err().contains("receiving at"));
            return receive;
        }

        @Override
        List<Forked> begin() throws Exception {
            final long before = StoreFrames.count(target);
            final Forked receive = receive();
            final Forked send = start("send", endless(isToStore ? FORCED_BYTES : 200_000), "--to", address);
            send.waitFor(() -> isToStore ? StoreFrames.count(target) > before : isWriting());
            return isSender ? List.of(send, receive) : List.of(receive, send);
        }

        private boolean isWriting() throws IOException {
            try (Stream<Path> all = Files.exists(target) ? Files.walk(target) : Stream.of()) {
                return all.anyMatch(CommandFaultsTest::isTemporary);
            }
        }

        @Override
        void succeed() throws Exception {
            try (Forked receive = receive()) {
                assertDone("send", small.toString(), "--to", address);
                receive.signal("INT");
                receive.outcome();
            }
        }
    }

    /** Runs {@code store put}. */
    private final class Put extends Work {
        Put() throws IOException {
            super("put");
        }

        @Override
        List<Forked> begin() throws Exception {
            final long before = StoreFrames.count(target);
            final Forked put = start("store", "put", "--store", target.toString(), endless(200_000));
            put.waitFor(() -> StoreFrames.count(target) > before);
            return List.of(put);
        }

        @Override
        void succeed() throws Exception {
            assertDone("store", "put", "--store", target.toString(), small.toString());
        }
    }

    /** Runs {@code snapshot sync}, which does not end with {@code --follow}. */
    private final class Sync extends Work {
        private final String source = folder.resolve("source").toString();

        Sync() throws IOException {
            super("sync");
            CommandFaultsTest.succeed("store", "put", "--store", source, small.toString());
        }

        @Override
        List<Forked> begin() throws Exception {
            final Forked sync = start("snapshot", "sync", "--follow", source, target.toString());
            sync.waitFor(() -> !sync.out().isEmpty());
            return List.of(sync);
        }

        @Override
        void succeed() throws Exception {
            assertDone("snapshot", "sync", source, target.toString());
        }
    }
}
