package io.venation.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.cli.CommandFailure;
import io.venation.cli.ReservedPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lets the processes and threads of benchmarks fail. */
final class BenchFailureTest {
    @TempDir
    private Path directory;

    @Test
    void shouldReportOnlyAProcessThatHasEndedByItself() throws IOException {
        try (MemberProcesses processes = new MemberProcesses(directory, "NoSuchClass")) {
            processes.start();
            processes.kill(0);
            processes.requireAlive();

            processes.start();
            final CommandFailure failure =
                    assertThrows(CommandFailure.class, () -> processes.waitIdle(Integer.MAX_VALUE));
            assertTrue(failure.getMessage().contains("exit code 1"), failure::getMessage);
            assertTrue(failure.getMessage().contains("NoSuchClass"), failure::getMessage);
        }
    }

    @Test
    void shouldEndTheOtherMembersIfOneCannotStart() throws IOException {
        Files.createDirectory(directory.resolve("1.out")); // the output of the second member cannot be opened
        final List<ProcessHandle> before = ProcessHandle.current().children().toList();
        try (ReservedPorts ports = new ReservedPorts(0)) {
            assertThrows(IOException.class, () -> new RatisLedger(directory, ports.first()));
        }
        assertTrue(Files.exists(directory.resolve("0.out")));
        assertEquals(
                List.of(),
                ProcessHandle.current()
                        .children()
                        .filter(child -> !before.contains(child))
                        .toList());
    }

    @Test
    void shouldReportAStrangerThatCannotConnect() throws IOException, InterruptedException {
        try (Socket deaf = new Socket()) {
            deaf.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            final Strangers strangers = new Strangers((InetSocketAddress) deaf.getLocalSocketAddress(), 2, 0, false);
            for (final Thread thread : Thread.getAllStackTraces().keySet()) {
                if (thread.getName().equals("strangers")) {
                    thread.join();
                }
            }
            final CommandFailure failure = assertThrows(CommandFailure.class, strangers::close);
            assertTrue(failure.getMessage().startsWith("stranger 1 cannot connect"), failure::getMessage);
        }
    }
}
