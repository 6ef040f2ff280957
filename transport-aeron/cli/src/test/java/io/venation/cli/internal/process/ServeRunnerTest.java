package io.venation.cli.internal.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.aeron.EmbeddedDriver;
import io.venation.cli.CommandRun;
import io.venation.hashing.Kernels;
import io.venation.peer.ServeAgent;
import io.venation.peer.ServeOptions;
import io.venation.receipt.Suite;
import io.venation.session.SessionContext;
import io.venation.session.SessionEndpoint;
import io.venation.transfer.ReceiveAgent;
import io.venation.transfer.ReceiveOptions;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.SleepingMillisIdleStrategy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a serving command ends if its agent fails. */
@Timeout(60)
@Tag("slow")
final class ServeRunnerTest {
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final Console console =
            CommandRun.console(Channels.newChannel(System.in), OutputStream.nullOutputStream(), err);

    @TempDir
    private Path folder;

    private void run(final Agent agent) {
        ServeRunner.run(agent, new SleepingMillisIdleStrategy(1), console, "greeting");
    }

    @Test
    void shouldEndWhenTheClientIsClosed() throws Exception {
        try (EmbeddedDriver driver = EmbeddedDriver.launch()) {
            final ReceiveAgent receive = new ReceiveAgent(
                    SessionContext.of(driver.aeron(), Kernels.select()),
                    SessionEndpoint.ipc(),
                    new ReceiveOptions(
                            new ReceiveOptions.Folder(folder, null), suite -> true, "any", null, summary -> {}),
                    null);
            final ServeAgent serve = new ServeAgent(
                    SessionContext.of(driver.aeron(), Kernels.select()),
                    SessionEndpoint.ipc(),
                    new ServeOptions(folder, Suite.DEFAULT, 0, 1, digest -> {}, summary -> {}));
            driver.aeron().close();
            for (final Agent agent : List.of(receive, serve)) {
                final CommandFailure failure = assertThrows(CommandFailure.class, () -> run(agent));
                assertEquals(
                        "the media driver of this process has stopped: start the command again", failure.getMessage());
            }
        }
        assertEquals("venation: greeting\n".repeat(2), err.toString(), "nothing else");
    }

    /** A killed process cannot end its children. */
    @Test
    void shouldEndWhenItsParentIsGone() {
        final Agent agent = new Agent() {
            @Override
            public int doWork() {
                return 0;
            }

            @Override
            public String roleName() {
                return "orphan";
            }
        };
        System.setProperty(ParentProcess.PROPERTY, String.valueOf(Integer.MAX_VALUE)); // no process has this id
        try {
            assertThrows(CommandFailure.class, () -> run(agent));
        } finally {
            System.clearProperty(ParentProcess.PROPERTY);
        }
    }

    @Test
    void shouldEndWhenTheThreadOfTheAgentDies() {
        final Error error = new OutOfMemoryError("Java heap space");
        final AtomicInteger closed = new AtomicInteger();
        final Agent agent = new Agent() {
            @Override
            public int doWork() {
                throw error;
            }

            @Override
            public void onClose() {
                closed.incrementAndGet();
            }

            @Override
            public String roleName() {
                return "doomed";
            }
        };
        assertSame(error, assertThrows(OutOfMemoryError.class, () -> run(agent)));
        assertTrue(closed.get() > 0, "its files are closed");
    }
}
