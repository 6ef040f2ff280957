package io.venation.bench.internal.wan;

import io.venation.aeron.LineOptions;
import io.venation.bench.internal.measure.Machine;
import io.venation.cli.internal.process.ChildJvm;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Interruption;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.agrona.CloseHelper;

/**
 * Connects two network namespaces with an emulated line, and runs commands at its two ends. The line is a WAN, whose
 * emulator is {@code line.c}, or a virtual Ethernet cable. Without root, loopback can stand in for it.
 *
 * <p>The namespaces and all processes end with this object, and also if this JVM is killed. One thread.
 */
public final class EmulatedLine implements AutoCloseable {
    /** Describes one end of the line. */
    public enum Site {
        A("10.77.0.1"),
        B("10.77.0.2");

        private final String address;

        Site(final String address) {
            this.address = address;
        }

        public String address() {
            return address;
        }
    }

    /** Refers to a process at one end of the line. Its output is in files, so that it never waits for a reader. */
    public record Command(String name, Process process, Path out, Path err) {
        /** Waits until the process has printed a text on standard error. */
        public void awaitGreeting(final String text) throws IOException, InterruptedException {
            await(err, text);
        }

        /** Waits until the process has printed a line on standard output. */
        public void awaitOutput() throws IOException, InterruptedException {
            awaitOutput("\n");
        }

        /** Waits until the process has printed a text on standard output. */
        public void awaitOutput(final String text) throws IOException, InterruptedException {
            await(out, text);
        }

        /** Waits until the process has printed so many lines on standard output, and returns them. */
        public List<String> awaitLines(final int count) throws IOException, InterruptedException {
            await(out, text -> text.chars().filter(c -> c == '\n').count() >= count);
            return Files.readAllLines(out).subList(0, count);
        }

        private void await(final Path file, final String text) throws IOException, InterruptedException {
            await(file, all -> all.contains(text));
        }

        private void await(final Path file, final Predicate<String> condition)
                throws IOException, InterruptedException {
            while (!condition.test(Files.readString(file))) {
                if (process.waitFor(POLL_MS, TimeUnit.MILLISECONDS) && !condition.test(Files.readString(file))) {
                    throw failure();
                }
                Interruption.require();
            }
        }

        /** Waits for the end of the process. Returns false if it takes longer. */
        boolean endsWithin(final long limitNs) throws InterruptedException {
            final long startNs = System.nanoTime();
            while (!process.waitFor(POLL_MS, TimeUnit.MILLISECONDS)) {
                Interruption.require();
                if (System.nanoTime() - startNs > limitNs) {
                    return false;
                }
            }
            return true;
        }

        /** Waits for the end of the process and returns its standard output. */
        public String output() throws IOException, InterruptedException {
            endsWithin(Long.MAX_VALUE);
            if (process.exitValue() != 0) {
                throw failure();
            }
            return Files.readString(out);
        }

        /** Ends the process and returns its standard output. */
        public String end() throws IOException, InterruptedException {
            process.destroy();
            process.waitFor();
            return Files.readString(out);
        }

        /** Writes a line to the standard input of the process. */
        public void tell(final String line) throws IOException {
            requireAlive();
            process.outputWriter(StandardCharsets.UTF_8).append(line + "\n").flush();
        }

        /** Fails if the process has ended. */
        public void requireAlive() throws IOException {
            if (!process.isAlive()) {
                throw failure();
            }
        }

        private CommandFailure failure() throws IOException {
            Interruption.require(); // Ctrl-C in a terminal ends the process too
            final List<String> lines = Files.readAllLines(err);
            return new CommandFailure(name + " ended with exit code " + process.exitValue()
                    + (lines.isEmpty() ? "" : ": " + lines.getLast()));
        }
    }

    @FunctionalInterface
    private interface Wiring {
        void connect(EmulatedLine line) throws IOException, InterruptedException;
    }

    /** The length of the longest IP packet on the cable. */
    public static final int ETHERNET_MTU = 1_500;

    private static final long POLL_MS = 5;
    /** The bits of CAP_NET_ADMIN and CAP_SYS_ADMIN. */
    private static final long NEEDED_CAPABILITIES = 1L << 12 | 1L << 21;

    private final Path folder;
    // null on loopback
    private final Path program;
    private final Process emulator;

    private final Map<Site, String> namespaces = new EnumMap<>(Site.class);
    private final List<Process> processes = new ArrayList<>();
    private int commandCount;
    /** Option for each JVM that starts later, or null. */
    private String javaOption;

    private EmulatedLine(final Path folder, final Path program, final Process emulator) {
        this.folder = folder;
        this.program = program;
        this.emulator = emulator;
    }

    /**
     * Returns why this machine cannot emulate a line, with the remedy.
     *
     * @return one line, or null if it can.
     */
    public static String unavailabilityCause() {
        final String cause = ethernetUnavailabilityCause();
        if (cause == null && !Files.exists(Path.of("/dev/net/tun"))) {
            return "/dev/net/tun is missing: run 'modprobe tun' (containers: --device /dev/net/tun --cap-add NET_ADMIN)";
        }
        return cause;
    }

    /** Returns why {@link #startEthernet} cannot work, with the remedy, or null. */
    public static String ethernetUnavailabilityCause() {
        if ((capabilities() & NEEDED_CAPABILITIES) != NEEDED_CAPABILITIES) {
            return "an emulated line needs Linux and root: run the command with sudo (containers: --privileged)";
        }
        if (!isCommand("cc")) {
            return "cc is missing: install a C compiler (Debian: apt install gcc)";
        }
        return isCommand("ip") ? null : "ip is missing: install iproute2 (Debian: apt install iproute2)";
    }

    private static long capabilities() {
        try (Stream<String> lines = Files.lines(Path.of("/proc/self/status"))) {
            return lines.filter(line -> line.startsWith("CapEff:"))
                    .mapToLong(line -> Long.parseUnsignedLong(line.substring(7).strip(), 16))
                    .findFirst()
                    .orElse(0);
        } catch (final IOException e) {
            return 0; // not Linux
        }
    }

    /** Returns whether a program is on the search path. */
    public static boolean isCommand(final String name) {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(":"))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, name)));
    }

    /**
     * Compiles the emulator.
     *
     * @param folder for the program.
     * @return the program.
     */
    public static Path compile(final Path folder) throws IOException, InterruptedException {
        final Path source = folder.resolve("line.c");
        try (InputStream in = EmulatedLine.class.getResourceAsStream("line.c")) {
            Files.copy(in, source);
        }
        final Path program = folder.resolve("emulator");
        Machine.run("cc", "-O2", "-o", program.toString(), source.toString());
        return program;
    }

    /**
     * Starts a line.
     *
     * @param program  the compiled emulator.
     * @param folder   for the output of commands.
     * @param settings of the line.
     * @param seed     of the random losses and outages. The same seed loses the same packets, and has outages at the same times.
     * @return the line.
     */
    public static EmulatedLine start(final Path program, final Path folder, final LineSettings settings, final int seed)
            throws IOException, InterruptedException {
        final List<String> command = new ArrayList<>(List.of(program.toString(), "run"));
        command.addAll(settings.arguments(seed));
        return open(program, folder, command, EmulatedLine::connectWan);
    }

    /** Starts a line that is a veth pair. It has no delay, and only the processors limit its rate. */
    public static EmulatedLine startEthernet(final Path program, final Path folder, final boolean hasOffloads)
            throws IOException, InterruptedException {
        return open(program, folder, List.of(program.toString(), "hold"), line -> line.connectEthernet(hasOffloads));
    }

    /** Runs the commands of both ends on this machine's loopback, which their drivers treat as a network path. */
    public static EmulatedLine startLoopback(final Path folder) {
        final EmulatedLine line = new EmulatedLine(folder, null, null);
        line.setJavaOption("-D" + LineOptions.LOOPBACK_PROPERTY + "=true");
        return line;
    }

    /** Returns the address of a site on this line. */
    public String address(final Site site) {
        return emulator == null ? "127.0.0.1" : site.address();
    }

    private static EmulatedLine open(
            final Path program, final Path folder, final List<String> command, final Wiring wiring)
            throws IOException, InterruptedException {
        final EmulatedLine line = new EmulatedLine(
                folder,
                program,
                new ProcessBuilder(command)
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start());
        boolean isReady = false;
        try {
            line.readNamespaces();
            wiring.connect(line);
            isReady = true;
            return line;
        } finally {
            if (!isReady) {
                line.close();
            }
        }
    }

    private void readNamespaces() throws IOException {
        final BufferedReader paths = emulator.inputReader();
        for (final Site site : Site.values()) {
            namespaces.put(site, paths.readLine());
            if (namespaces.get(site) == null) {
                throw new CommandFailure("the emulator of the line did not start: see the message above");
            }
        }
    }

    private void addAddresses(final Site site) throws IOException, InterruptedException {
        run(site, "ip", "link", "set", "lo", "up");
        run(site, "ip", "address", "add", site.address() + "/24", "dev", "line");
    }

    private void connectEthernet(final boolean hasOffloads) throws IOException, InterruptedException {
        run(
                Site.A,
                "ip",
                "link",
                "add",
                "name",
                "line",
                "type",
                "veth",
                "peer",
                "name",
                "line",
                "netns",
                namespaces.get(Site.B));
        for (final Site site : Site.values()) {
            addAddresses(site);
            run(site, "ip", "link", "set", "line", "up", "mtu", Integer.toString(ETHERNET_MTU));
            if (!hasOffloads) {
                run(site, program.toString(), "no-offloads");
            }
        }
    }

    private void connectWan() throws IOException, InterruptedException {
        for (final Site site : Site.values()) {
            addAddresses(site);
            run(site, "ip", "link", "set", "line", "up", "txqueuelen", "10000"); // packets wait in the line's own queue
            run(
                    site,
                    "sysctl",
                    "-qw",
                    "net.ipv4.tcp_rmem=4096 131072 33554432",
                    "net.ipv4.tcp_wmem=4096 131072 33554432");
        }
    }

    /** Sets the congestion control of new TCP connections from a site: {@code bbr} or {@code cubic}. */
    public void setCongestionControl(final Site site, final String name) throws IOException, InterruptedException {
        // The sysctl of a namespace accepts only the algorithms that the host allows to all users.
        run(site, "ip", "route", "change", "10.77.0.0/24", "dev", "line", "src", site.address(), "congctl", name);
    }

    /** Gives an option to all JVMs that start from now on. */
    void setJavaOption(final String option) {
        javaOption = option;
    }

    /** Runs a program to its end, and returns its standard output. */
    public String run(final Site site, final String... command) throws IOException, InterruptedException {
        return start(site, String.join(" ", command), List.of(command)).output();
    }

    /** Starts a {@code venation} command as users do, with the launcher that started this process if there was one. */
    public Command startVenation(final Site site, final String... arguments) throws IOException {
        final String launcher = System.getProperty("venation.launcher");
        if (launcher == null || emulator == null) { // without the emulator, only such a JVM ends with this one
            return startJava(site, "io.venation.cli.VenationMain", arguments);
        }
        final List<String> command = new ArrayList<>(List.of(launcher));
        command.addAll(List.of(arguments));
        return start(site, String.join(" ", arguments), command);
    }

    /** Starts a Java program with the class path and the options of this JVM. */
    Command startJava(final Site site, final String mainClass, final String... arguments) throws IOException {
        return start(site, String.join(" ", arguments), ChildJvm.command(mainClass, arguments));
    }

    /** Starts a program. The name stands for it in errors. */
    public Command start(final Site site, final String name, final List<String> command) throws IOException {
        final List<String> words = new ArrayList<>(
                emulator == null ? List.of() : List.of(program.toString(), "exec", namespaces.get(site)));
        words.addAll(command);
        final int number = commandCount++;
        final Path out = folder.resolve(number + ".out");
        final Path err = folder.resolve(number + ".err");
        final ProcessBuilder builder =
                new ProcessBuilder(words).redirectOutput(out.toFile()).redirectError(err.toFile());
        if (javaOption != null) {
            builder.environment().merge("JAVA_TOOL_OPTIONS", javaOption, (others, option) -> others + " " + option);
        }
        final Process process = builder.start();
        processes.add(process);
        return new Command(name, process, out, err);
    }

    /** Ends all processes at both ends, and the line. */
    @Override
    public void close() {
        processes.forEach(Process::destroy);
        for (final Process process : processes) {
            process.onExit().completeOnTimeout(process, 10, TimeUnit.SECONDS).join();
            process.destroyForcibly().onExit().join();
        }
        if (emulator != null) {
            CloseHelper.quietClose(emulator.getOutputStream()); // ends the emulator
            emulator.onExit().join();
        }
    }
}
