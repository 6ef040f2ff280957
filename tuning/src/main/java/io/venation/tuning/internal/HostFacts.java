package io.venation.tuning.internal;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Describes the host. A value is empty if the operating system does not provide it.
 *
 * @param os                   name, version and architecture of the operating system.
 * @param jdk                  vendor and version.
 * @param cpu                  model of the processor, or its architecture.
 * @param cores                number of processors that this process may use, ≥ 1.
 * @param memoryBytes          total memory of the host, or of the container if it has a limit.
 * @param sharedMemory         file system {@code /dev/shm}, in which media drivers keep their term buffers.
 * @param transparentHugePages {@code always}, {@code madvise} or {@code never}.
 * @param governor             chooses the frequency of the first processor, for example {@code performance}.
 */
public record HostFacts(
        String os,
        String jdk,
        String cpu,
        int cores,
        long memoryBytes,
        Optional<SharedMemory> sharedMemory,
        Optional<String> transparentHugePages,
        Optional<String> governor) {
    static final String HUGE_PAGES = "/sys/kernel/mm/transparent_hugepage/enabled";
    static final String GOVERNOR = "/sys/devices/system/cpu/cpu0/cpufreq/scaling_governor";

    /**
     * Describes a file system in memory.
     *
     * @param totalBytes its size.
     * @param freeBytes  space that this user can still fill.
     */
    public record SharedMemory(long totalBytes, long freeBytes) {
        /** A media driver uses the file system only if so much is free. */
        public static final long WANTED_BYTES = 256L << 20;
    }

    /**
     * Reads the current facts of this host.
     *
     * @return the facts.
     */
    public static HostFacts probe() {
        return probe(SystemFiles.HOST);
    }

    static HostFacts probe(final SystemFiles files) {
        return new HostFacts(
                String.join(
                        " ",
                        System.getProperty("os.name"),
                        System.getProperty("os.version"),
                        System.getProperty("os.arch")),
                System.getProperty("java.vendor") + " " + Runtime.version(),
                files.find("/proc/cpuinfo", "^model name\\s*: (.+)").orElse(System.getProperty("os.arch")),
                Runtime.getRuntime().availableProcessors(),
                ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getTotalMemorySize(),
                sharedMemory(files.resolve("/dev/shm")),
                files.find(HUGE_PAGES, "\\[(\\w+)]"),
                files.text(GOVERNOR));
    }

    private static Optional<SharedMemory> sharedMemory(final Path directory) {
        try {
            final FileStore store = Files.getFileStore(directory);
            return Optional.of(new SharedMemory(store.getTotalSpace(), store.getUsableSpace()));
        } catch (final IOException e) {
            return Optional.empty();
        }
    }

    /** Formats a number of bytes in the largest binary unit in which it is at least 1. */
    public static String size(final long bytes) {
        final String units = "KMGTPE";
        final int unit = bytes < 1024 ? 0 : (63 - Long.numberOfLeadingZeros(bytes)) / 10;
        return unit == 0
                ? bytes + " B"
                : Math.round(10.0 * bytes / (1L << 10 * unit)) / 10.0 + " " + units.charAt(unit - 1) + "iB";
    }
}
