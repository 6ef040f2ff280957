package io.venation.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.aeron.LineOptions;
import io.venation.security.Secrets;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs the command in a JVM of its own, with the flags of the launcher. */
public final class Forked implements RunningCommand {
    public static final List<String> ON_A_TERMINAL =
            List.of("sh", "-c", "exec script --quiet --return --flush --command \"exec $*\" /dev/null", "sh");

    private static final String FAST_COMPILER = "-XX:TieredStopAtLevel=1";
    private final Process process;
    private final Path out;
    private final Path err;

    private Forked(final Process process, final Path out, final Path err) {
        this.process = process;
        this.out = out;
        this.err = err;
    }

    public static CommandRun run(final String... arguments) throws Exception {
        return run(List.of(), Map.of(), arguments);
    }

    /**
     * Runs a command to its end. {@code before} contains the words of another command, which runs the command in its
     * arguments.
     */
    public static CommandRun run(
            final List<String> before, final Map<String, String> environment, final String... arguments)
            throws Exception {
        try (Forked forked = start(before, environment, arguments)) {
            return forked.outcome();
        }
    }

    /** Runs a command that starts other JVMs. They inherit the flags of this class, and so start in half the time. */
    public static CommandRun withInput(final byte[] input, final String... arguments) throws Exception {
        try (Forked forked = start(List.of(), Map.of(), arguments)) {
            try (OutputStream in = forked.process.getOutputStream()) {
                in.write(input);
            }
            forked.process.waitFor(); // the test has a timeout
            return forked.outcome();
        }
    }

    public static Forked start(
            final List<String> before, final Map<String, String> environment, final String... arguments)
            throws IOException {
        final List<String> command = new ArrayList<>(before);
        command.addAll(java(FAST_COMPILER, VenationMain.class.getName()));
        return startJvm(command, environment, arguments);
    }

    /** Starts a command that receives streams as if they came from another machine. So their senders pace and repair them. */
    static Forked startOnLine(final String... arguments) throws IOException {
        final String asLine = "-D" + LineOptions.LOOPBACK_PROPERTY + "=true";
        return startJvm(java(FAST_COMPILER, asLine, VenationMain.class.getName()), Map.of(), arguments);
    }

    public static Forked startJvm(
            final List<String> jvm, final Map<String, String> environment, final String... arguments)
            throws IOException {
        final List<String> command = new ArrayList<>(jvm);
        command.addAll(Arrays.asList(arguments));
        final Path out = Files.createTempFile("venation-test-", ".out");
        final Path err = Files.createTempFile("venation-test-", ".err");
        final ProcessBuilder builder =
                new ProcessBuilder(command).redirectOutput(out.toFile()).redirectError(err.toFile());
        builder.environment().putAll(environment);
        return new Forked(builder.start(), out, err);
    }

    /**
     * Returns the words that start a JVM with the launcher's flags and the class path of this JVM. The caller appends
     * more flags and a class.
     */
    public static List<String> java(final String... words) {
        return java(ClassArchive.OPTIONS, words);
    }

    static List<String> java(final List<String> options, final String... words) {
        final List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(options);
        command.addAll(List.of(words));
        return command;
    }

    public Process process() {
        return process;
    }

    @Override
    public String err() throws IOException {
        return Files.readString(err, StandardCharsets.ISO_8859_1);
    }

    @Override
    public String out() throws IOException {
        return Files.readString(out, StandardCharsets.ISO_8859_1);
    }

    @Override
    public boolean isAlive() {
        return process.isAlive();
    }

    /** Sends a signal, which has no effect if the process has ended. */
    public void signal(final String name) throws Exception {
        new ProcessBuilder("kill", "-" + name, String.valueOf(process.pid()))
                .redirectErrorStream(true)
                .start()
                .waitFor();
    }

    @Override
    public void interrupt() throws Exception {
        signal("INT");
        outcome();
        assertEquals(0, driverDirectories(), "shared memory remains");
    }

    @Override
    public CommandRun outcome() throws Exception {
        assertTrue(process.waitFor(2, TimeUnit.MINUTES), () -> "still running: " + process.info());
        final String errors = err().lines()
                .filter(line -> !line.contains("incubator")) // the JVM prints this line
                .map(line -> line + "\n")
                .collect(Collectors.joining());
        return new CommandRun(process.exitValue(), Files.readAllBytes(out), errors);
    }

    /**
     * Lists the directories of a process in shared memory, and in the temporary directory, which is used if shared
     * memory is small.
     */
    public long driverDirectories() throws IOException {
        return driverDirectories(process.pid()).size();
    }

    static List<Path> driverDirectories(final long pid) throws IOException {
        final List<Path> found = new ArrayList<>();
        for (final Path base : List.of(Path.of("/dev/shm"), Path.of(System.getProperty("java.io.tmpdir")))) {
            if (Files.isDirectory(base)) {
                try (Stream<Path> entries = Files.list(base)) {
                    entries.filter(entry -> entry.getFileName().toString().startsWith("venation-" + pid + "-"))
                            .forEach(found::add);
                }
            }
        }
        return found;
    }

    @Override
    public void close() throws IOException {
        process.descendants().forEach(ProcessHandle::destroyForcibly); // a terminal's command outlives the terminal
        process.destroyForcibly().onExit().join();
        for (final Path output : List.of(out, err)) {
            Secrets.search(Files.readAllBytes(output));
            Files.delete(output);
        }
    }
}
