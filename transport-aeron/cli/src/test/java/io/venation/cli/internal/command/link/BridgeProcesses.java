package io.venation.cli.internal.command.link;

import io.aeron.CncFileDescriptor;
import io.aeron.CommonContext;
import io.aeron.driver.MediaDriver;
import io.venation.cli.CommandRun;
import io.venation.cli.Forked;
import io.venation.link.LinkMessageReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;
import org.agrona.concurrent.SleepingMillisIdleStrategy;

/** Starts the processes of a test of the Aeron bridges, and kills them at its end. */
final class BridgeProcesses implements AutoCloseable {
    private final List<Forked> started = new ArrayList<>();

    /** Starts a command, and waits until it serves. */
    Forked serve(final String... arguments) throws Exception {
        final Forked command = start(arguments);
        awaitError(command, "until interrupted");
        return command;
    }

    Forked start(final String... arguments) throws IOException {
        started.add(Forked.start(List.of(), Map.of(), arguments));
        return started.getLast();
    }

    /** Starts Aeron's stock driver, and waits until it serves. */
    Forked driver(final Path directory) throws Exception {
        final Forked driver = java(
                "-Daeron.dir=" + directory,
                "-Daeron.dir.delete.on.start=true",
                "-Daeron.threading.mode=SHARED",
                "-Daeron.shared.idle.strategy=" + SleepingMillisIdleStrategy.class.getName(),
                "-Daeron.timer.interval=50ms",
                "-Daeron.term.buffer.length=64k",
                MediaDriver.class.getName());
        driver.waitFor(
                () -> directory.resolve(CncFileDescriptor.CNC_FILE).toFile().length() > 0
                        && CommonContext.isDriverActive(directory.toFile(), 10_000, _ -> {}));
        return driver;
    }

    Forked application(final Path directory, final String role) throws IOException {
        return java(PlainAeron.class.getName(), directory.toString(), role, CommonContext.IPC_CHANNEL);
    }

    private Forked java(final String... words) throws IOException {
        started.add(Forked.startJvm(Forked.java("-XX:TieredStopAtLevel=1"), Map.of(), words));
        return started.getLast();
    }

    static void awaitError(final Forked command, final String text) throws Exception {
        command.waitFor(() -> command.err().contains(text));
    }

    static void kill(final Forked command) {
        command.process().destroyForcibly().onExit().join();
    }

    static CommandRun terminate(final Forked command) throws Exception {
        command.signal("TERM");
        return command.outcome();
    }

    static long count(final Path journal) throws IOException {
        try (LinkMessageReader reader = LinkMessageReader.open(journal)) {
            return reader.end();
        }
    }

    static List<String> read(final Path journal) {
        return CommandRun.of("link", "read", journal.toString()).out().lines().toList();
    }

    static List<String> messages(final int first, final int end) {
        return IntStream.range(first, end).mapToObj(PlainAeron::message).toList();
    }

    static String guide() throws IOException {
        return Files.readString(Path.of(System.getProperty("venation.root"), "docs/guides/aeron-bridge.md"));
    }

    @Override
    public void close() {
        CloseHelper.closeAll(started.reversed());
    }
}
