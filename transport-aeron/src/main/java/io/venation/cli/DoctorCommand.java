package io.venation.cli;

import io.venation.hashing.Kernels;
import io.venation.tuning.HostFacts;
import io.venation.tuning.HostFacts.SharedMemory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Implements {@code venation doctor}, which checks this host and suggests improvements. */
@Command(
        name = "doctor",
        description = "Check the JDK, kernels, memory and cores, and suggest improvements.",
        footer = {"", "Example:", "  venation doctor"})
public final class DoctorCommand implements VenationCommand {
    private static final long SHARED_MEMORY_WANTED_BYTES = 256L << 20;

    @Spec
    private CommandSpec spec;

    @Option(names = "--json", description = "Print one JSON array instead of text.")
    private boolean json;

    /** Creates the command for {@code ServiceLoader}. */
    public DoctorCommand() {}

    /**
     * Contains the result of one check, which is printed on one line.
     *
     * @param name    name of the checked item.
     * @param finding the value that was found.
     * @param advice  the remedy, or null if the value is good.
     */
    record Check(String name, String finding, String advice) {
        String status() {
            return advice == null ? "ok" : "warn";
        }

        String line() {
            return "%-4s  %-22s  %s".formatted(status(), name, advice == null ? finding : finding + ": " + advice);
        }

        Map<String, Object> json() {
            final Map<String, Object> object = new LinkedHashMap<>();
            object.put("check", name);
            object.put("status", status());
            object.put("finding", finding);
            if (advice != null) {
                object.put("advice", advice);
            }
            return object;
        }
    }

    @Override
    public Integer call() {
        final Console console = Console.of(spec);
        final List<Check> checks = checks(HostFacts.probe(), Kernels.report());
        if (json) {
            console.line(Json.of(checks.stream().map(Check::json).toList()));
        } else {
            checks.forEach(check -> console.line(check.line()));
        }
        return VenationMain.EXIT_OK;
    }

    static List<Check> checks(final HostFacts facts, final List<String> kernels) {
        final List<Check> checks = new ArrayList<>();
        checks.add(new Check("jdk", facts.jdk(), null));
        checks.add(new Check("operating system", facts.os(), null));
        kernels.forEach(line -> checks.add(kernel(line)));
        checks.add(new Check(
                "cores",
                Integer.toString(facts.cores()),
                facts.cores() > 1 ? null : "sender, driver and receiver take turns; give this process two or more"));
        checks.add(new Check("memory", size(facts.memoryBytes()), null));
        checks.add(facts.sharedMemory()
                .map(DoctorCommand::sharedMemory)
                .orElseGet(
                        () -> new Check("shared memory", "no /dev/shm, terms are in the temporary directory", null)));
        checks.add(facts.transparentHugePages()
                .map(DoctorCommand::hugePages)
                .orElseGet(() -> new Check("transparent huge pages", "none", null)));
        return checks;
    }

    /** Parses a line of {@link Kernels#report}: {@code kernel NAME: FINDING}. */
    private static Check kernel(final String line) {
        final int colon = line.indexOf(": ");
        final String name = line.substring(0, colon);
        final String finding = line.substring(colon + 2);
        final boolean isFastestMissing = name.equals("kernel native") && finding.startsWith("not available");
        return new Check(
                name, finding, isFastestMissing ? "it is the fastest; install gcc or clang and build again" : null);
    }

    private static Check sharedMemory(final SharedMemory memory) {
        return new Check(
                "shared memory",
                size(memory.freeBytes()) + " free of " + size(memory.totalBytes()) + " in /dev/shm",
                memory.freeBytes() >= SHARED_MEMORY_WANTED_BYTES
                        ? null
                        : "terms need " + size(SHARED_MEMORY_WANTED_BYTES)
                                + "; remove unused files there, or run 'sudo mount -o remount,size=1g /dev/shm'"
                                + " (containers: --shm-size=1g)");
    }

    private static Check hugePages(final String mode) {
        return new Check(
                "transparent huge pages",
                mode,
                mode.equals("always")
                        ? "compaction can stall frames for milliseconds; run"
                                + " 'echo madvise | sudo tee /sys/kernel/mm/transparent_hugepage/enabled'"
                        : null);
    }

    /** Formats a number of bytes in the largest binary unit in which it is at least 1. */
    static String size(final long bytes) {
        final String units = "KMGTPE";
        final int unit = bytes < 1024 ? 0 : (63 - Long.numberOfLeadingZeros(bytes)) / 10;
        return unit == 0
                ? bytes + " B"
                : Math.round(10.0 * bytes / (1L << 10 * unit)) / 10.0 + " " + units.charAt(unit - 1) + "iB";
    }
}
