package io.venation.tuning.internal;

import static io.venation.tuning.internal.HostFacts.size;

import io.venation.tuning.internal.Finding.Severity;
import io.venation.tuning.internal.HostFacts.SharedMemory;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** Finds the settings of a host that cost speed or safety. It changes nothing. */
public final class HostChecks {
    private static final String CLOCKS = "/sys/devices/system/clocksource/clocksource0/";
    /** Reading one of these takes a microsecond or more, and each agent reads the time in each turn. */
    private static final Set<String> SLOW_CLOCKS = Set.of("hpet", "acpi_pm", "jiffies", "xen");

    private static final String CGROUPS = "/sys/fs/cgroup";
    private static final long MEMORY_WANTED_BYTES = 1L << 30;
    private static final long MEMORY_MINIMUM_BYTES = 256L << 20;

    private final HostFacts facts;
    private final SystemFiles files;

    HostChecks(final HostFacts facts, final SystemFiles files) {
        this.facts = facts;
        this.files = files;
    }

    /**
     * Checks this host.
     *
     * @return one finding for each check, also if it has found no problem.
     */
    public static List<Finding> run() {
        return new HostChecks(HostFacts.probe(), SystemFiles.HOST).findings();
    }

    List<Finding> findings() {
        return List.of(
                Finding.ok("jdk", facts.jdk()),
                Finding.ok("operating system", facts.os()),
                Finding.ok("processor", facts.cpu()),
                affinity(),
                governor(),
                cpuLimit(),
                memory(),
                sharedMemory(),
                hugePages(),
                clock());
    }

    private Finding affinity() {
        final Optional<String> allowed = files.find("/proc/self/status", "^Cpus_allowed_list:\\s*(\\S+)");
        final Optional<String> online = files.text("/sys/devices/system/cpu/online");
        final String evidence = facts.cores()
                + (facts.cores() == 1 ? " core" : " cores")
                + allowed.flatMap(own -> online.map(all -> "; this process may use " + own + " of " + all))
                        .orElse("");
        if (facts.cores() > 1) {
            return Finding.ok("affinity", evidence);
        }
        return Finding.warning(
                "affinity",
                evidence,
                "Sender, driver and receiver take turns on one core. "
                        + (allowed.equals(online)
                                ? "Give the machine or the container two or more."
                                : "Allow more cores for the shell or service that starts venation."),
                allowed.equals(online)
                        ? null
                        : files.find("/proc/self/status", "^PPid:\\s*([1-9]\\d*)")
                                .map(parent -> "taskset -cp " + online.orElse("0-1") + " " + parent
                                        + " # the process that has started doctor")
                                .orElse(null));
    }

    private Finding governor() {
        final String governor = facts.governor().orElse(null);
        if (governor == null) {
            return Finding.ok("governor", "none: this system does not choose the frequency");
        }
        final String evidence = governor + " in " + HostFacts.GOVERNOR;
        return governor.equals("performance")
                ? Finding.ok("governor", evidence)
                : Finding.warning(
                        "governor",
                        evidence,
                        "After a pause, the first frames meet a slow core.",
                        write("performance", HostFacts.GOVERNOR.replace("cpu0", "cpu*")));
    }

    /** Finds the lowest quota in the control group of this process and its parents. */
    private Finding cpuLimit() {
        String evidence = "none";
        String command = null;
        double lowest = Double.MAX_VALUE;
        for (final String file : quotaFiles()) {
            final String text = files.text(file).orElse("")
                    + (file.endsWith("_us")
                            ? " " + files.text(file.replace("quota", "period")).orElse("")
                            : "");
            if (text.matches("\\d{1,15} [1-9]\\d{0,14}")) {
                final double cores = Double.parseDouble(text.split(" ")[0]) / Double.parseDouble(text.split(" ")[1]);
                if (cores < lowest) {
                    lowest = cores;
                    evidence = String.format(Locale.ROOT, "%.2f cores in %s", cores, file);
                    command = writeLimit(file.endsWith("_us") ? "-1" : "max", file);
                }
            }
        }
        return lowest == Double.MAX_VALUE
                ? Finding.ok("container CPU limit", evidence)
                : Finding.warning(
                        "container CPU limit",
                        evidence,
                        "When the quota is used up, the system stops all threads for up to 100 ms. Assign cores instead:"
                                + " --cpuset-cpus in place of --cpus, or AllowedCPUs= in place of CPUQuota=.",
                        command);
    }

    private List<String> quotaFiles() {
        final List<String> found = new ArrayList<>();
        addParents(found, CGROUPS, "^0::(/.*)", "/cpu.max");
        addParents(found, CGROUPS + "/cpu", "^\\d+:(?:\\w+,)*cpu(?:,\\w+)*:(/.*)", "/cpu.cfs_quota_us");
        return found;
    }

    private void addParents(final List<String> found, final String mount, final String line, final String file) {
        String group = files.find("/proc/self/cgroup", line).orElse("").replaceFirst("/$", "");
        while (!group.isEmpty()) {
            found.add(mount + group + file);
            group = group.substring(0, group.lastIndexOf('/'));
        }
        found.add(mount + file);
    }

    private Finding memory() {
        final String evidence = size(facts.memoryBytes()) + " for this machine or container";
        if (facts.memoryBytes() >= MEMORY_WANTED_BYTES) {
            return Finding.ok("memory", evidence);
        }
        return new Finding(
                "memory",
                facts.memoryBytes() < MEMORY_MINIMUM_BYTES ? Severity.ERROR : Severity.WARN,
                evidence,
                "A stream to another machine takes 96 MiB, and the system kills a process that exceeds the limit. Allow "
                        + size(MEMORY_WANTED_BYTES) + ": --memory=1g, or MemoryMax=1G.",
                memoryFiles().stream()
                        .filter(file -> files.find(file, "^(\\d{1,18})$")
                                .filter(limit -> Long.parseLong(limit) < MEMORY_WANTED_BYTES)
                                .isPresent())
                        .map(file -> writeLimit("1G", file))
                        .reduce((child, parent) -> parent + "; " + child)
                        .orElse(null));
    }

    private List<String> memoryFiles() {
        final List<String> found = new ArrayList<>();
        addParents(found, CGROUPS, "^0::(/.*)", "/memory.max");
        addParents(found, CGROUPS + "/memory", "^\\d+:memory:(/.*)", "/memory.limit_in_bytes");
        return found;
    }

    /** The name of a control group can contain any character. */
    private static String writeLimit(final String value, final String file) {
        return write(value, "'" + file.replace("'", "'\\''") + "'");
    }

    private Finding sharedMemory() {
        final SharedMemory memory = facts.sharedMemory().orElse(null);
        if (memory == null) {
            return Finding.ok("shared memory", "no /dev/shm, terms are in the temporary directory");
        }
        final String evidence = size(memory.freeBytes()) + " free of " + size(memory.totalBytes()) + " in /dev/shm";
        return memory.freeBytes() >= SharedMemory.WANTED_BYTES
                ? Finding.ok("shared memory", evidence)
                : Finding.warning(
                        "shared memory",
                        evidence,
                        "With less than " + size(SharedMemory.WANTED_BYTES)
                                + ", terms are in the temporary directory, which may be on a disk. In a container, use"
                                + " --shm-size=1g.",
                        "sudo mount -o remount,size=" + ((memory.totalBytes() >> 20) + 1024) + "m /dev/shm");
    }

    private Finding hugePages() {
        final String mode = facts.transparentHugePages().orElse(null);
        if (mode == null) {
            return Finding.ok("huge pages", "none");
        }
        final String evidence = mode + " in " + HostFacts.HUGE_PAGES;
        return mode.equals("always")
                ? Finding.warning(
                        "huge pages",
                        evidence,
                        "The compaction of memory can stall frames for milliseconds.",
                        write("madvise", HostFacts.HUGE_PAGES))
                : Finding.ok("huge pages", evidence);
    }

    private Finding clock() {
        final String file = CLOCKS + "current_clocksource";
        final String clock = files.text(file).orElse(null);
        if (clock == null || !SLOW_CLOCKS.contains(clock)) {
            return Finding.ok("clock source", clock == null ? "unknown" : clock + " in " + file);
        }
        final Optional<String> fast =
                files.find(CLOCKS + "available_clocksource", "(?:^| )(tsc|kvm-clock|arch_sys_counter)(?: |$)");
        return Finding.warning(
                "clock source",
                clock + " in " + file,
                "Reading the time takes a system call, and each agent does it in each turn."
                        + (fast.isEmpty() ? " The kernel offers no fast clock. Its log has the reason." : ""),
                fast.map(name -> write(name, file)).orElse(null));
    }

    private static String write(final String value, final String file) {
        return "echo " + value + " | sudo tee " + file;
    }
}
