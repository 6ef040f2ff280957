package io.venation.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.cli.internal.process.Console;
import io.venation.security.Secrets;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Runs a server or a node on a thread of this JVM, which saves the start of a process. Tests of signals, of the log, and of files that
 * processes share need {@link Forked}. So do commands that ignore the result of {@code Signals.pause}.
 */
public final class Threaded implements RunningCommand {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final CompletableFuture<Integer> exitCode = new CompletableFuture<>();
    private final List<Path> driverDirectories = new ArrayList<>();
    private final Thread thread;

    private Threaded(final String... arguments) {
        final Console console = new Console(Channels.newChannel(InputStream.nullInputStream()), out, err);
        thread = Thread.ofPlatform().daemon().unstarted(() -> exitCode.complete(VenationMain.run(arguments, console)));
    }

    /** Starts a command, and waits until it serves. */
    public static Threaded start(final String... arguments) throws Exception {
        final long pid = ProcessHandle.current().pid();
        final List<Path> others = Forked.driverDirectories(pid);
        final Threaded command = new Threaded(arguments);
        command.thread.start();
        try {
            command.waitFor(() ->
                    command.err().contains("until interrupted") || command.err().contains(" runs at "));
        } catch (final Exception | AssertionError e) {
            command.close();
            throw e;
        }
        command.driverDirectories.addAll(Forked.driverDirectories(pid));
        command.driverDirectories.removeAll(others);
        return command;
    }

    @Override
    public String out() {
        return out.toString(ISO_8859_1);
    }

    @Override
    public String err() {
        return err.toString(ISO_8859_1);
    }

    @Override
    public boolean isAlive() {
        return !exitCode.isDone();
    }

    @Override
    public void interrupt() {
        thread.interrupt();
        outcome();
        assertEquals(List.of(), driverDirectories.stream().filter(Files::exists).toList(), "shared memory remains");
    }

    @Override
    public CommandRun outcome() {
        return new CommandRun(exitCode.copy().orTimeout(2, TimeUnit.MINUTES).join(), out.toByteArray(), err());
    }

    @Override
    public void close() {
        interrupt();
        Secrets.search(out.toByteArray());
        Secrets.search(err.toByteArray());
    }
}
