package io.venation.cli.internal.command.link;

import static io.venation.cli.internal.command.link.JournalCommands.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.cli.CommandRun;
import io.venation.cli.Polling;
import io.venation.hashing.Kernels;
import io.venation.journal.JournalControl;
import io.venation.journal.Retention;
import io.venation.link.Acknowledgement;
import io.venation.link.internal.write.ByteWriter;
import io.venation.link.internal.write.WriterListener;
import io.venation.link.internal.write.WriterOptions;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ReadableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
final class StreamWritingTest {
    @TempDir
    private Path directory;

    /** Has one line. Then it acts like a signal, which closes the input. */
    private static final class SignalledInput implements ReadableByteChannel {
        private boolean isRead;

        @Override
        public int read(final ByteBuffer target) throws IOException {
            if (isRead) {
                Thread.currentThread().interrupt();
                throw new ClosedChannelException();
            }
            isRead = true;
            target.put((byte) 'a').put((byte) '\n');
            return 2;
        }

        @Override
        public boolean isOpen() {
            return true;
        }

        @Override
        public void close() {
            // holds nothing
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldAwaitTheLastAcknowledgementAfterASignal(final boolean arrives) throws Exception {
        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        final FutureTask<Integer> exitCode = new FutureTask<>(() -> CommandRun.run(
                new JournalCommands(directory).words("write --lines --acknowledge replicated=1"),
                CommandRun.console(new SignalledInput(), out, out)));
        final Thread command = Thread.ofPlatform().daemon().start(exitCode);
        Polling.until(() -> exitCode.isDone()
                || Arrays.stream(command.getStackTrace())
                        .anyMatch(frame -> frame.getMethodName().equals("awaitLast")));
        try (JournalControl control = JournalControl.open(directory)) {
            Polling.until(() -> control.durable() > 0);
            if (arrives) {
                control.peer("b").durable(control.durable(), System.currentTimeMillis());
            } else {
                command.interrupt(); // ends the wait as its time limit does
            }
            assertEquals(arrives ? 0 : 1, exitCode.get(), () -> out.toString(StandardCharsets.UTF_8));
        }
        assertContains(
                arrives ? "1 message written" : "the messages from 0 to 0 are written, but not replicated yet",
                out.toString(StandardCharsets.UTF_8));
    }

    @Test
    void shouldWaitThreeSecondsForIt() throws Exception {
        final WriterOptions options = WriterOptions.ofProgram(new Acknowledgement.Replicated(1), Retention.ALL);
        final AtomicLong seconds = new AtomicLong();
        try (ByteWriter writer = new ByteWriter(directory, options, Kernels.select())) {
            writer.start(WriterListener.NONE);
            assertEquals(1, writer.offerBytes(new UnsafeBuffer(new byte[1]), 0, 1));
            StreamWriting.awaitLast(writer, 1, () -> TimeUnit.SECONDS.toNanos(seconds.incrementAndGet()));
        }
        assertEquals(1 + 3, seconds.get());
    }

    @ParameterizedTest
    @ValueSource(strings = {"write", "write --lines --acknowledge written"})
    void shouldReportThatAnotherProcessKeepsOtherLimits(final String write) {
        final JournalCommands commands = new JournalCommands(directory);
        commands.write(write + " --keep 7d", "a");
        assertEquals("", commands.run(write + " --keep 7d", "b\n").err());
        final CommandRun run = commands.run(write + " --keep 30d", "c\n");
        assertTrue(run.err().startsWith("venation: this writer keeps "), run::toString);
    }
}
