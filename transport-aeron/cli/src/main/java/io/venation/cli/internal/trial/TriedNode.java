package io.venation.cli.internal.trial;

import io.venation.cli.internal.option.PasswordOption;
import io.venation.cli.internal.option.RunningNodeOption;
import io.venation.cli.internal.process.ChildJvm;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Signals;
import io.venation.cli.internal.text.NodeReport;
import io.venation.host.DistributedCAM;
import io.venation.host.NodeClient;
import io.venation.host.NodeClient.Delivery;
import io.venation.host.NodeDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.agrona.IoUtil;

/** A node of {@code venation try}: a process, its directory, and what it has printed. One thread. */
public final class TriedNode implements AutoCloseable {
    /** UDP ports of a node with a ledger. */
    public static final int UDP_COUNT = 5;
    /** Otherwise the JVM compiles all methods that the cache of classes lists. A short run needs only some of them. */
    public static final List<String> COMPILE_ON_DEMAND =
            List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:-AOTReplayTraining");

    private static final long START_NS = TimeUnit.SECONDS.toNanos(30);
    /**
     * Several nodes share the processors of one machine, and run for a short time. The optimizing compiler would use most of it: with
     * two cores, five nodes would know each other after 8 instead of 5 s.
     */
    static final String FAST_COMPILER = "-XX:TieredStopAtLevel=1";

    private final int number;
    private final String listen;
    private final Path path;
    /** Changes when the node loses its disk. Clients use it too. */
    private volatile NodeDirectory directory;

    private final FaultyDisk disk;

    private int startCount;
    /** Length of the log when the process was started. */
    private int startOffset;
    /** Null if it has not started, or was killed. */
    private Process process;

    private NodeClient client;
    private boolean isStopped;
    private boolean isFull;

    TriedNode(final int number, final Path path, final String listen) {
        this.number = number;
        this.path = path;
        this.listen = listen;
        directory = NodeDirectory.withoutPassword(path);
        disk = new FaultyDisk(path, path.resolve("older"), this::isSpared);
    }

    /** Returns whether a fault in a file would test nothing: the trial has written it, or the node has set it aside. */
    private boolean isSpared(final Path file) {
        return path.relativize(file).toString().matches("log|lie|older/.*|messages-\\d+|.*/(lost|damaged)-.*");
    }

    FaultyDisk disk() {
        return disk;
    }

    /** Adds a fault to the log of the node. */
    void note(final String fault) throws IOException {
        Files.writeString(log(), "fault: " + fault + "\n", StandardOpenOption.APPEND);
    }

    /** Deletes everything that the node has on its disk, except its log. The next start makes a new node. */
    void lose() throws IOException {
        try (Stream<Path> entries = Files.list(path)) {
            entries.filter(entry -> !entry.equals(log())).forEach(entry -> IoUtil.delete(entry.toFile(), true));
        }
        directory = NodeDirectory.withoutPassword(path);
    }

    int number() {
        return number;
    }

    NodeDirectory directory() {
        return directory;
    }

    /** Returns the printed id of the node. */
    String id() throws IOException {
        return directory.keys().key().id().toString();
    }

    /** Returns whether the process runs and answers. */
    boolean isRunning() {
        return process != null && process.isAlive() && !isStopped;
    }

    boolean isStopped() {
        return isStopped;
    }

    /** Returns whether the process cannot write to files. */
    boolean isFull() {
        return isFull;
    }

    /** Returns whether the node deceives the other members of the ledger. */
    boolean isLiar() {
        return Files.exists(lieFile());
    }

    /** Lets the node lie from now on. */
    void lie() throws IOException {
        Files.writeString(lieFile(), "");
    }

    private Path lieFile() {
        return path.resolve("lie");
    }

    /** Starts the process and returns at once. */
    void start(final String address, final int pagePort, final String joinLine, final String... options)
            throws IOException {
        final List<String> command = new ArrayList<>(ChildJvm.command(
                TriedNodeMain.class.getName(),
                lieFile().toString(),
                "node",
                "start",
                "--dir",
                path.toString(),
                "--listen",
                listen,
                "--address",
                address,
                "--page",
                String.valueOf(pagePort),
                "--json"));
        command.add(1, FAST_COMPILER);
        command.addAll(1, COMPILE_ON_DEMAND);
        command.addAll(List.of(options));
        if (joinLine != null) {
            command.addAll(List.of("--join", "-"));
        }
        startCount++;
        Files.createDirectories(path);
        startOffset = Files.exists(log()) ? errors().length() : 0;
        final ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().remove(PasswordOption.PASSWORD_VARIABLE); // these keys have none
        process = builder.redirectOutput(messages(startCount).toFile())
                .redirectError(ProcessBuilder.Redirect.appendTo(log().toFile()))
                .start();
        try (var input = process.outputWriter()) {
            input.write(joinLine == null ? "" : joinLine + "\n");
        }
    }

    /** Returns what the node has printed about its page; empty if it has none. */
    String page() throws IOException {
        final String text = errors();
        final int start = text.lastIndexOf("Page: "); // the port can change with each start
        return start < 0 ? "" : text.substring(start, text.indexOf('\n', start));
    }

    private Path log() {
        return path.resolve("log");
    }

    /** Returns what the node has reported since its first start. */
    String errors() throws IOException {
        return Files.readString(log());
    }

    private Path messages(final int start) {
        return path.resolve("messages-" + start);
    }

    /** Returns the messages that the node has printed since each of its starts. */
    List<List<String>> messages() throws IOException {
        final List<List<String>> all = new ArrayList<>();
        for (int start = 1; start <= startCount; start++) {
            final String text = Files.readString(messages(start));
            all.add(text.substring(0, text.lastIndexOf('\n') + 1)
                    .lines()
                    .toList()); // a killed process prints half a line
        }
        return all;
    }

    /** Opens another connection to the process. Any thread. */
    NodeClient connect() throws IOException {
        return RunningNodeOption.connect(directory, listen, true);
    }

    /** Opens the store of the network through this node. Any thread. */
    DistributedCAM store() throws IOException {
        final NodeDirectory own = NodeDirectory.withoutPassword(path);
        return DistributedCAM.connect(listen, own.trustSelf(), own.keys());
    }

    /** Returns the connection to the process. Waits until it answers. */
    NodeClient client() throws IOException {
        final long startNs = System.nanoTime();
        while (client == null) {
            Signals.require();
            requireAlive();
            try {
                client = connect();
            } catch (final IOException e) {
                if (System.nanoTime() - startNs > START_NS) {
                    throw e;
                }
            }
        }
        return client;
    }

    /** Fails if the process has ended by itself. It may do so if its disk was full before it had started. */
    void requireAlive() throws IOException {
        if (process != null && !process.isAlive() && !(isFull && !hasStarted())) {
            throw new CommandFailure(
                    "node " + number + " has ended with code " + process.exitValue() + ": " + errors());
        }
    }

    /** Returns whether the process has reported its start. The report is lost if the disk is full. */
    boolean hasStarted() throws IOException {
        return errors().indexOf(" runs at ", startOffset) >= 0;
    }

    NodeReport status() throws IOException {
        return NodeReport.of(client());
    }

    Delivery tell(final byte[] text, final int deadlineMs) throws IOException {
        return client().tell(text, deadlineMs);
    }

    /** Ends the process without a warning. */
    void kill() {
        disconnect();
        isStopped = false;
        isFull = false;
        process.destroyForcibly().onExit().join();
        process = null;
    }

    /** Stops the process, or continues it. It keeps its memory and its connections. */
    void pause(final boolean stops) throws IOException {
        isStopped = stops;
        if (stops) {
            disconnect();
        }
        run("kill", stops ? "-STOP" : "-CONT", String.valueOf(process.pid()));
    }

    /** Lets all writes to files fail from now on, as if the disk were full, or lets them succeed again. */
    void fill(final boolean fills) throws IOException {
        isFull = fills;
        if (!process.isAlive()) {
            return; // the next start has space
        }
        run("prlimit", "--pid", String.valueOf(process.pid()), fills ? "--fsize=0:" : "--fsize=unlimited:");
    }

    static void run(final String... command) throws IOException {
        new ProcessBuilder(command).inheritIO().start().onExit().join();
    }

    /** Closes the connection. The next request opens another one. */
    void disconnect() {
        if (client != null) {
            client.close();
            client = null;
        }
    }

    @Override
    public void close() {
        if (process != null) {
            kill();
        }
    }
}
