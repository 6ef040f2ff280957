package io.venation.bench.internal.measure;

import io.venation.aeron.PlaneContext;
import io.venation.cli.internal.process.ChildJvm;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Interruption;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.nativehash.internal.SystemCipher;
import io.venation.tuning.Profile;
import io.venation.tuning.internal.HostFacts;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Describes this machine, and runs commands of the operating system. */
public final class Machine {
    private Machine() {}

    /** Measures how much processor time other work takes, from its creation on. */
    public static final class Load {
        private static final double NS_PER_TICK = 1e7;

        private final long[] start = ticks();
        private final long ownNs = ownNs();

        /** Returns the part of the time of all cores that other processes or the hypervisor have taken; 0 if unknown. */
        public double foreign() {
            final long[] now = ticks();
            final double all = now[1] - start[1];
            return all <= 0 ? 0 : Math.max(0, (now[0] - start[0] - (ownNs() - ownNs) / NS_PER_TICK) / all);
        }

        /** Returns the part that the hypervisor alone has taken; 0 if unknown. */
        double stolen() {
            final long[] now = ticks();
            final double all = now[1] - start[1];
            return all <= 0 ? 0 : (now[2] - start[2]) / all;
        }

        private static long ownNs() {
            return ProcessHandle.current()
                    .info()
                    .totalCpuDuration()
                    .orElse(Duration.ZERO)
                    .toNanos();
        }

        /** Returns the ticks of processes and of the hypervisor, all ticks, and those of the hypervisor alone. */
        private static long[] ticks() {
            try (BufferedReader stat = Files.newBufferedReader(Path.of("/proc/stat"))) {
                // user, nice, system, idle, iowait, irq, softirq, steal
                final long[] ticks = Stream.of(stat.readLine().split(" +"))
                        .skip(1)
                        .limit(8)
                        .mapToLong(Long::parseLong)
                        .toArray();
                return new long[] {
                    ticks[0] + ticks[1] + ticks[2] + ticks[7],
                    LongStream.of(ticks).sum(),
                    ticks[7]
                };
            } catch (final IOException e) { // the file exists on Linux only
                return new long[3];
            }
        }
    }

    public static String describe() {
        final HostFacts host = HostFacts.probe();
        return host.cpu() + ", " + host.cores() + " cores, " + System.getProperty("os.name") + " "
                + System.getProperty("os.version") + ", JDK " + Runtime.version();
    }

    /** Returns everything that is known to change the figures, by name. */
    public static Map<String, String> facts() {
        final HostFacts host = HostFacts.probe();
        final Map<String, String> facts = new LinkedHashMap<>();
        facts.put("CPU", host.cpu() + ", " + host.cores() + " cores");
        facts.put("instruction set", kernels());
        facts.put("cipher", Objects.toString(SystemCipher.fastest(), "JDK").toLowerCase(Locale.ROOT));
        facts.put("governor", host.governor().orElse("none"));
        facts.put("huge pages", host.transparentHugePages().orElse("none"));
        facts.put("kernel", host.os());
        facts.put("JDK", host.jdk());
        facts.put("profile", Profile.current().toString());
        facts.put("udp streams", Datagrams.describeVariants(new PlaneContext()));
        return facts;
    }

    public static String kernels() {
        final FrameKernels kernels = Kernels.select();
        return kernels.mechanism().name().toLowerCase(Locale.ROOT) + ' ' + kernels.isa();
    }

    /** Writes all cached data to the disks, so that the next measurement does not pay for earlier writes. */
    public static void settle() throws IOException, InterruptedException {
        run("sync");
    }

    /** Returns the disk space of a file tree. */
    public static long diskBytes(final Path directory) throws IOException, InterruptedException {
        return 1_024 * Long.parseLong(run("du", "-sk", directory.toString()).split("\\s", 2)[0]);
    }

    /** Writes a file of random bytes. */
    public static void writeRandom(final Path file, final int mebibytes, final SplittableRandom random)
            throws IOException {
        final byte[] block = new byte[1 << 20];
        try (OutputStream out = Files.newOutputStream(file)) {
            for (int i = 0; i < mebibytes; i++) {
                Interruption.require();
                random.nextBytes(block);
                out.write(block);
            }
        }
    }

    /** Runs {@code venation} with {@code --json} in a new JVM, and returns its report. */
    public static CommandReport venation(final String... words) throws IOException, InterruptedException {
        final List<String> command = ChildJvm.command(
                "io.venation.cli.VenationMain",
                Stream.concat(Stream.of(words), Stream.of("--json")).toArray(String[]::new));
        return CommandReport.parse(run(command.toArray(String[]::new)));
    }

    /**
     * Runs a command and returns its output. The output must fit into a pipe (64 KiB on Linux), or the command blocks.
     */
    public static String run(final String... command) throws IOException, InterruptedException {
        return run(new ProcessBuilder(command), String.join(" ", command));
    }

    /** Does the same with a process whose output can go to a file. Errors use the name. */
    public static String run(final ProcessBuilder builder, final String name) throws IOException, InterruptedException {
        final Process process =
                builder.redirectError(ProcessBuilder.Redirect.INHERIT).start();
        try {
            while (!process.waitFor(100, TimeUnit.MILLISECONDS)) {
                Interruption.require();
            }
            if (process.exitValue() != 0) {
                throw new CommandFailure(name + " ended with exit code " + process.exitValue());
            }
            return new String(process.getInputStream().readAllBytes());
        } finally {
            process.destroy();
            process.waitFor();
        }
    }
}
