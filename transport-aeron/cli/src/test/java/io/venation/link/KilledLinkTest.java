package io.venation.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.venation.MixedMessages;
import io.venation.aeron.FreePort;
import io.venation.aeron.LineOptions;
import io.venation.cli.CommandRun;
import io.venation.cli.Forked;
import io.venation.cli.VenationMain;
import io.venation.hashing.Kernels;
import io.venation.journal.JournalControl;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills the writer, the source and the sink of a stream while it is used. Each acknowledged frame or message must be at
 * both sites, once and in order. {@code -Dvenation.link.kills=450} kills each of the three 150 times instead of once or twice.
 */
@Tag("slow")
final class KilledLinkTest {
    private static final int KILL_COUNT = Integer.getInteger("venation.link.kills", 4);
    private static final long SEED = Long.getLong("venation.link.seed", 13);

    /** Paces and repairs the streams, as between two machines. */
    private static final String AS_A_LINE = "-D" + LineOptions.LOOPBACK_PROPERTY + "=true";

    private static final int PROGRESS = 200;
    private static final long STOPPED_MS = TimeUnit.SECONDS.toMillis(15);

    @TempDir
    private Path folder;

    private final String address = FreePort.findAddress();
    private final Process[] processes = new Process[3];
    /** Contains the acknowledged positions of each writer. */
    private final List<Path> notes = new ArrayList<>();

    private boolean writesMessages;

    @AfterEach
    void end() {
        for (final Process process : processes) {
            if (process != null) {
                process.destroyForcibly().onExit().join();
            }
        }
    }

    private Path origin() {
        return folder.resolve("origin");
    }

    private Path copy() {
        return folder.resolve("copy");
    }

    private void start(final int index) throws IOException {
        processes[index] = switch (index) {
            case 0 -> {
                notes.add(Files.createFile(folder.resolve("notes-" + notes.size())));
                yield writesMessages
                        ? java(
                                MessageWriterProcess.class,
                                origin().toString(),
                                notes.getLast().toString())
                        : java(
                                WriterProcess.class,
                                origin().toString(),
                                copy().toString(),
                                Integer.toString(notes.size() - 1),
                                notes.getLast().toString());
            }
            case 1 -> run("link", "source", origin().toString(), "--listen", address);
            default -> run("link", "sink", address, copy().toString(), "--name", "b");
        };
    }

    private Process run(final String... args) throws IOException {
        return java(VenationMain.class, args);
    }

    private Process java(final Class<?> main, final String... args) throws IOException {
        final List<String> command = new ArrayList<>(Forked.java("-XX:TieredStopAtLevel=1", AS_A_LINE, main.getName()));
        command.addAll(List.of(args));
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
                .start();
    }

    private Path log() {
        return folder.resolve("log");
    }

    /** Returns the durable position of a journal, 0 if it does not exist yet. */
    static long durable(final Path directory) throws IOException {
        if (!Files.exists(directory.resolve("control"))) {
            return 0;
        }
        try (JournalControl control = JournalControl.open(directory)) {
            return control.durable();
        } catch (final IOException e) { // it is being created
            return 0;
        }
    }

    private void awaitCopied(final long end) throws Exception {
        awaitCopied(copy(), end);
    }

    private void awaitCopied(final Path copy, final long end) throws Exception {
        final long deadlineNs = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        while (durable(copy) < end) {
            for (int i = 1; i < processes.length; i++) {
                if (!processes[i].isAlive() || System.nanoTime() >= deadlineNs) {
                    fail(logs());
                }
            }
            Thread.sleep(5);
        }
    }

    private String logs() throws IOException {
        return "seed=" + SEED + " copied=" + durable(copy()) + '\n' + Files.readString(log());
    }

    private void startAndKillInTurns() throws Exception {
        final SplittableRandom random = new SplittableRandom(SEED);
        for (int i = 0; i < processes.length; i++) {
            start(i);
        }
        for (int kill = 0; kill < KILL_COUNT; kill++) {
            awaitCopied(durable(copy()) + random.nextInt(1, PROGRESS));
            final int index = (kill + kill / processes.length) % processes.length; // equally often, in changing order
            processes[index].destroyForcibly().waitFor();
            start(index);
        }
        awaitCopied(durable(copy()) + PROGRESS);
    }

    @Test
    void shouldLoseNoAcknowledgedFrame() throws Exception {
        startAndKillInTurns();
        processes[0].destroyForcibly().waitFor();
        awaitCopied(written()); // the source makes the last frames of the killed writer durable
        assertFalse(Files.readString(log()).contains("does not verify"), logs());
        final List<Long> writers = writers(origin());
        assertEquals(writers, writers(copy()));
        for (int number = 0; number < notes.size(); number++) {
            final byte[] noted = Files.readAllBytes(notes.get(number));
            if (noted.length >= Long.BYTES) {
                final long acknowledged =
                        ByteBuffer.wrap(noted).getLong(noted.length / Long.BYTES * Long.BYTES - Long.BYTES);
                assertTrue(acknowledged <= writers.size(), logs());
                assertTrue(
                        acknowledged == 0 || writers.get((int) acknowledged - 1) <= number,
                        "a later writer has replaced frame " + (acknowledged - 1) + '\n' + logs());
            }
        }
    }

    @Test
    @Tag("long")
    void shouldWriteEachMessageOnceAcrossKillsAndATakeOver() throws Exception {
        writesMessages = true;
        startAndKillInTurns();
        awaitCopied(written() + 1); // includes frames of the last writer
        end();
        assertFalse(Files.readString(log()).contains("does not verify"), logs());
        final long acknowledgedCount = acknowledgedMessages();
        assertTrue(acknowledgedCount > 0, logs());
        final long writtenCount = MixedMessages.verify(origin());
        assertTrue(writtenCount >= acknowledgedCount, logs());

        try (LinkMessageReader follower = LinkMessageReader.open(copy())) {
            final long copiedCount = MixedMessages.verifyNew(follower);
            assertTrue(copiedCount >= acknowledgedCount, logs());
            final long count = writtenCount + MixedMessages.CYCLE;
            assertEquals(
                    0,
                    CommandRun.of("link", "promote", copy().toString(), "--force", "--alone")
                            .exitCode());
            final CommandRun replay = CommandRun.withInput(
                    MixedMessages.framed(acknowledgedCount - 1, count),
                    "link",
                    "write",
                    copy().toString(),
                    "--framed",
                    "--positions");
            assertEquals(0, replay.exitCode(), replay.err());
            assertEquals(count, MixedMessages.verifyNew(follower));
            assertEquals(count, MixedMessages.verify(copy()));
        }
    }

    /** Returns the highest acknowledged count. Checks that each writer has recovered those messages, because its replay would hide a loss. */
    private long acknowledgedMessages() throws IOException {
        long count = 0;
        for (final Path file : notes) {
            final LongBuffer noted = ByteBuffer.wrap(Files.readAllBytes(file)).asLongBuffer();
            assertTrue(!noted.hasRemaining() || noted.get() >= count, logs());
            while (noted.hasRemaining()) {
                count = Math.max(count, noted.get());
            }
        }
        return count;
    }

    /** Stops two processes for longer than any timeout of Aeron. The second copy is made from the first one. */
    @Test
    void shouldContinueAfterProcessesStoodStill() throws Exception {
        final String secondAddress = FreePort.findAddress();
        final Path second = folder.resolve("second");
        for (int i = 0; i < processes.length; i++) {
            start(i);
        }
        awaitCopied(1);
        final Process secondSource = run("link", "source", copy().toString(), "--listen", secondAddress);
        final Process secondSink = run("link", "sink", secondAddress, second.toString(), "--name", "c");
        try {
            awaitCopied(second, 1);
            signal("STOP", processes[1], secondSink);
            Thread.sleep(STOPPED_MS);
            signal("CONT", processes[1], secondSink);
            awaitCopied(durable(copy()) + PROGRESS);
            processes[0].destroyForcibly().waitFor();
            final long written = written();
            awaitCopied(written);
            awaitCopied(second, written);
            assertEquals(writers(origin()), writers(second));
        } finally {
            secondSource.destroyForcibly().onExit().join();
            secondSink.destroyForcibly().onExit().join();
        }
    }

    private static void signal(final String name, final Process... processes) throws Exception {
        for (final Process process : processes) {
            new ProcessBuilder("kill", "-" + name, Long.toString(process.pid()))
                    .start()
                    .waitFor();
        }
    }

    private long written() throws IOException {
        try (JournalControl control = JournalControl.open(origin())) {
            return control.written();
        }
    }

    /** Returns the number of the writer of each frame, in order. */
    private static List<Long> writers(final Path directory) throws IOException {
        final List<Long> writers = new ArrayList<>();
        final long[] number = {0};
        try (LinkReader reader = new LinkReader(directory, 0, Kernels.select())) {
            int count;
            do {
                count = reader.poll((sequence, buffer, offset, length) -> {
                    assertEquals(writers.size(), sequence);
                    final long writer = buffer.getLong(offset);
                    number[0] = writers.isEmpty() || writers.getLast() != writer ? 0 : number[0] + 1;
                    assertEquals(number[0], buffer.getLong(offset + Long.BYTES), "each frame once, and in order");
                    writers.add(writer);
                });
            } while (count > 0);
            assertEquals(0, count, "next=" + reader.next());
        }
        return writers;
    }
}
