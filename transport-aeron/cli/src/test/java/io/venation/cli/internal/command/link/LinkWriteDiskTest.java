package io.venation.cli.internal.command.link;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.MixedMessages;
import io.venation.SmallDisk;
import io.venation.cli.CommandRun;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.RawText;
import io.venation.frame.LatticeFrame;
import io.venation.journal.JournalControl;
import io.venation.link.LinkMessageWriter;
import io.venation.transfer.Turns;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.jr.ob.JSON;

/** Runs {@code link write} on a disk that becomes full. */
@Timeout(120)
final class LinkWriteDiskTest {
    private static final int FRAME_COUNT = 100;
    private static final int MESSAGE_COUNT = 3 * MixedMessages.CYCLE;
    /** Leaves space for the control file and about 40 frames. The last one fits only in part. */
    private static final int FILLER_LENGTH = 1024 * 1024;

    @TempDir
    private Path disk;

    private Path journal;

    @BeforeEach
    void mount() throws Exception {
        assumeTrue(SmallDisk.mount(disk, "size=2m"), "skipped: this user cannot mount a small disk");
        journal = disk.resolve("journal");
    }

    @AfterEach
    void unmount() throws Exception {
        if (journal != null) {
            SmallDisk.unmount(disk);
        }
    }

    @Test
    void shouldWaitForSpaceAndWriteEachFrameOnce() throws Throwable {
        final byte[] input = new byte[FRAME_COUNT * LatticeFrame.LENGTH];
        new Random(FRAME_COUNT).nextBytes(input);
        assertEquals(
                Map.of("frames", FRAME_COUNT, "bytes", input.length, "next", FRAME_COUNT),
                writeWithAPause(input, () -> {}, "link", "write", journal.toString(), "--json"));
        final CommandRun read = CommandRun.of("link", "read", journal.toString());
        assertEquals(0, read.exitCode(), read.err());
        assertArrayEquals(input, read.outBytes());
    }

    @Test
    void shouldWaitForSpaceAndWriteEachMessageOnce() throws Throwable {
        final Executable showsOnlyWholeMessages = () -> {
            final long count = MixedMessages.verify(journal);
            assertTrue(count > 0 && count < MESSAGE_COUNT, "count=" + count);
        };
        final Map<String, Object> result = writeWithAPause(
                MixedMessages.framed(0, MESSAGE_COUNT),
                showsOnlyWholeMessages,
                "link",
                "write",
                journal.toString(),
                "--framed",
                "--positions",
                "--json");
        assertEquals(MESSAGE_COUNT, result.get("messages"));
        assertEquals(MESSAGE_COUNT, MixedMessages.verify(journal));
        assertEquals(MixedMessages.positionAfter(MESSAGE_COUNT), LinkMessageWriter.lastPosition(journal));
    }

    /** Runs a command until the disk is full, frees space, and returns the JSON result. */
    private Map<String, Object> writeWithAPause(final byte[] input, final Executable whileFull, final String... args)
            throws Throwable {
        final Path filler = Files.write(disk.resolve("filler"), new byte[FILLER_LENGTH]);
        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        final ByteArrayOutputStream err = new ByteArrayOutputStream();
        final Console console = CommandRun.console(Channels.newChannel(new ByteArrayInputStream(input)), out, err);
        final FutureTask<Integer> command = new FutureTask<>(() -> CommandRun.run(args, console));
        final Thread thread = Thread.ofPlatform().daemon().start(command);
        try {
            Turns.until(() -> command.isDone() || err.size() > 0 && thread.getState() == Thread.State.TIMED_WAITING);
            assertFalse(command.isDone(), err::toString);
            try (JournalControl control = JournalControl.open(journal)) {
                final long writtenCount = control.written();
                assertTrue(writtenCount > 0 && writtenCount < FRAME_COUNT, "writtenCount=" + writtenCount);
                Turns.until(() -> control.durable() == writtenCount); // a source can send them meanwhile
            }
            whileFull.execute();
        } finally {
            Files.delete(filler);
        }

        assertEquals(0, command.get(), err::toString);
        assertEquals(
                "venation: " + journal + ": the disk is full. The command continues when there is space\n",
                RawText.decode(err.toByteArray()));
        return JSON.std.mapFrom(out.toByteArray());
    }
}
