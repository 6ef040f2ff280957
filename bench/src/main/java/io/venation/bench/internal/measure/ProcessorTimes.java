package io.venation.bench.internal.measure;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Counts the processor time of child processes and their threads, from its creation on, and notes their peak memory. No child except the watched ones may end
 * meanwhile. Needs Linux. One thread.
 */
public final class ProcessorTimes {
    /** Stands for the time of ended threads after their last sample. */
    public static final String UNSAMPLED = "unsampled";

    private static final double TICKS_PER_SECOND = 100;
    private static final Path PROC = Path.of("/proc");

    /** Contains the fields of a {@code stat} file. The children are those that have ended. */
    private record Task(String name, long ticks, long childTicks) {
        static Task read(final Path directory) throws IOException {
            final String text = Files.readString(directory.resolve("stat"), StandardCharsets.ISO_8859_1);
            final int nameEnd = text.lastIndexOf(')');
            final String[] fields = text.substring(nameEnd + 2).split(" ", 16);
            return new Task(text.substring(text.indexOf('(') + 1, nameEnd), sum(fields, 11, 12), sum(fields, 13, 14));
        }
    }

    private final Map<String, Process> processes;
    private final Map<Path, Long> lastTicks = new HashMap<>();
    private final Map<String, Long> threadTicks = new HashMap<>();
    private final Map<String, Long> peakBytes = new TreeMap<>();
    private final long startTicks;
    private final long machineStartTicks;

    /** Starts to count, with the processes that run already, by name. */
    public ProcessorTimes(final Map<String, Process> running) throws IOException {
        processes = new HashMap<>(running);
        sample();
        threadTicks.clear();
        startTicks = ticks();
        machineStartTicks = machineTicks();
    }

    /** Adds a new process, all of whose time counts. */
    public void watch(final String name, final Process process) {
        processes.put(name, process);
    }

    /** Reads the times of the threads, which the system discards when a thread ends. */
    public void sample() {
        processes.forEach((name, process) -> {
            final File[] threads = directory(process).resolve("task").toFile().listFiles();
            for (int i = 0; threads != null && i < threads.length; i++) {
                sampleThread(name, threads[i].toPath());
            }
            sampleMemory(name, directory(process));
        });
    }

    private void sampleMemory(final String name, final Path process) {
        try {
            Files.readAllLines(process.resolve("status"), StandardCharsets.ISO_8859_1).stream()
                    .filter(line -> line.startsWith("VmHWM:"))
                    .forEach(line ->
                            peakBytes.merge(name, 1_024 * Long.parseLong(line.replaceAll("\\D", "")), Math::max));
        } catch (final IOException e) {
            // the process has ended, and its last sample counts
        }
    }

    /** Returns the peak resident memory of each process, by name. */
    public Map<String, Long> peakBytes() {
        return new TreeMap<>(peakBytes);
    }

    private void sampleThread(final String process, final Path thread) {
        final Task task;
        try {
            task = Task.read(thread);
        } catch (final IOException e) {
            return; // the thread has ended
        }
        final long ticks = task.ticks - lastTicks.getOrDefault(thread, 0L);
        if (ticks > 0) {
            lastTicks.put(thread, task.ticks);
            // Aeron names the only thread of a driver after its directory.
            final String name = task.name.startsWith("/") ? "media driver" : task.name.replaceFirst("#\\d+$", "");
            threadTicks.merge(process + ": " + name, ticks, Long::sum);
        }
    }

    public double seconds() throws IOException {
        return (ticks() - startTicks) / TICKS_PER_SECOND;
    }

    public double machineSeconds() throws IOException {
        return (machineTicks() - machineStartTicks) / TICKS_PER_SECOND;
    }

    /** Divides a result of {@link #seconds} among the threads. */
    public Map<String, Double> threadSeconds(final double totalSeconds) {
        final Map<String, Double> seconds = new HashMap<>();
        threadTicks.forEach((name, ticks) -> seconds.put(name, ticks / TICKS_PER_SECOND));
        seconds.put(
                UNSAMPLED,
                Math.max(
                        0,
                        totalSeconds
                                - seconds.values().stream()
                                        .mapToDouble(Double::doubleValue)
                                        .sum()));
        return seconds;
    }

    private long ticks() throws IOException {
        long ticks = Task.read(PROC.resolve("self")).childTicks;
        for (final Process process : processes.values()) {
            if (process.isAlive()) {
                final Task task = Task.read(directory(process));
                ticks += task.ticks + task.childTicks;
            }
        }
        return ticks;
    }

    private static long machineTicks() throws IOException {
        // user, nice, system, irq, softirq
        return sum(Files.readAllLines(PROC.resolve("stat")).getFirst().split(" +", -1), 1, 2, 3, 6, 7);
    }

    private static Path directory(final Process process) {
        return PROC.resolve(Long.toString(process.pid()));
    }

    private static long sum(final String[] fields, final int... indexes) {
        long sum = 0;
        for (final int index : indexes) {
            sum += Long.parseLong(fields[index]);
        }
        return sum;
    }
}
