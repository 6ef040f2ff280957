package io.venation.bench.internal.measure;

import io.venation.cli.internal.process.ChildJvm;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Interruption;
import io.venation.nativehash.internal.ProcessDirectory;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Runs the processes of a benchmark. Members of a network print one line when they are ready, read lines until the end of their input,
 * and then end. So they also end if this JVM is killed. One thread.
 */
public final class MemberProcesses implements AutoCloseable {
    private static final long POLL_MS = 5;

    private record Member(Process process, BufferedWriter input, Path output, Path errors) {}

    private final Path folder;
    private final String mainClass;
    private final List<Member> members = new ArrayList<>();
    private final BitSet killed = new BitSet();

    /**
     * Creates an object without processes.
     *
     * @param folder    for the output.
     * @param mainClass name of the class that they run.
     */
    public MemberProcesses(final Path folder, final String mainClass) {
        this.folder = folder;
        this.mainClass = mainClass;
    }

    /** Returns the loopback address of a member. Each member has its own, so all can use the same ports. */
    public static String host(final int member) {
        return "127.0.0." + (member + 2);
    }

    /** Starts a process. Members count from 0. */
    public void start(final String... arguments) throws IOException {
        startCommand(ChildJvm.command(mainClass, arguments));
    }

    /** Starts a process with another program or other options. */
    public void startCommand(final List<String> command) throws IOException {
        final Path output = folder.resolve(members.size() + ".out");
        final Path errors = folder.resolve(members.size() + ".err");
        final Process process = new ProcessBuilder(command)
                .redirectOutput(output.toFile())
                .redirectError(errors.toFile())
                .start();
        members.add(new Member(process, process.outputWriter(), output, errors));
    }

    /** Waits for the line that a member prints when it is ready. */
    public String awaitLine(final int member) throws IOException, InterruptedException {
        final String text = await(members.get(member), members.get(member).output, 0, "\n");
        return text.substring(0, text.indexOf('\n'));
    }

    /** Waits until a process has reported something. */
    public void awaitReport(final int member, final String report) throws IOException, InterruptedException {
        await(members.get(member), members.get(member).errors, 0, report);
    }

    private static String await(final Member process, final Path file, final int start, final String expected)
            throws IOException, InterruptedException {
        while (true) {
            Interruption.require();
            final String text = Files.readString(file).substring(start);
            if (text.contains(expected)) {
                return text;
            }
            if (process.process.waitFor(POLL_MS, TimeUnit.MILLISECONDS)) {
                throw ended(process);
            }
        }
    }

    /** Fails if a process has ended without a call of {@link #kill}. */
    public void requireAlive() throws IOException {
        for (int i = 0; i < members.size(); i++) {
            if (!killed.get(i) && !members.get(i).process.isAlive()) {
                throw ended(members.get(i));
            }
        }
    }

    private static CommandFailure ended(final Member member) throws IOException {
        Interruption.require(); // Ctrl-C in a terminal ends the members too
        return new CommandFailure(("a process has ended with exit code " + member.process.exitValue() + "\n"
                        + Files.readString(member.errors))
                .strip());
    }

    /** Lets the processes run for some time. Fails if one of them ends, or after Ctrl-C. */
    public void waitIdle(final int seconds) throws IOException, InterruptedException {
        for (int second = 0; second < seconds; second++) {
            Interruption.require();
            TimeUnit.SECONDS.sleep(1);
            requireAlive();
        }
    }

    /** Sends a line to a member. */
    public void tell(final int member, final String line) throws IOException {
        members.get(member).input.write(line + "\n");
        members.get(member).input.flush();
    }

    /** Sends a line to a member that is ready, and waits for the next line that it prints. */
    public String ask(final int member, final String line) throws IOException, InterruptedException {
        final Member process = members.get(member);
        final int start = Files.readString(process.output).length();
        tell(member, line);
        return await(process, process.output, start, "\n").strip();
    }

    /** Returns the processor time that a member has used. */
    public long processorNs(final int member) {
        return members.get(member)
                .process
                .info()
                .totalCpuDuration()
                .orElseThrow()
                .toNanos();
    }

    /** Returns the resident memory of a process. A page with several mappings is divided among them. Needs Linux. */
    public long residentBytes(final int member) throws IOException {
        return memoryBytes(members.get(member).process, "smaps_rollup", "Pss:");
    }

    /** Returns a field of a file in {@code /proc}. */
    public static long memoryBytes(final Process process, final String file, final String field) throws IOException {
        final Path status = Path.of("/proc", String.valueOf(process.pid()), file);
        return Files.readAllLines(status).stream()
                .filter(line -> line.startsWith(field))
                .mapToLong(line -> 1_024 * Long.parseLong(line.replaceAll("\\D", "")))
                .sum();
    }

    public int count() {
        return members.size();
    }

    /** Stops a member, or lets it continue. */
    public void pause(final int member, final boolean isPaused) throws IOException, InterruptedException {
        final String process = String.valueOf(members.get(member).process.pid());
        new ProcessBuilder("kill", isPaused ? "-STOP" : "-CONT", process)
                .start()
                .waitFor();
    }

    /** Ends a member without a warning. */
    public void kill(final int member) {
        killed.set(member);
        members.get(member).process.destroyForcibly().onExit().join();
    }

    @Override
    public void close() {
        for (int i = 0; i < members.size(); i++) {
            kill(i);
        }
        ProcessDirectory.deleteDead(Path.of("/dev/shm")); // what the members had there
    }
}
