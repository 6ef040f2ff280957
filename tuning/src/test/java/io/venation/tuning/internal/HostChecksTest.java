package io.venation.tuning.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.tuning.internal.Finding.Severity;
import io.venation.tuning.internal.HostFacts.SharedMemory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HostChecksTest {
    private static final long MIB = 1 << 20;
    private static final String CLOCKS = "/sys/devices/system/clocksource/clocksource0/";

    @TempDir
    private Path root;

    private void write(final String file, final String text) throws IOException {
        final Path path = root.resolve(file.substring(1));
        Files.createDirectories(path.getParent());
        Files.writeString(path, text + "\n");
    }

    private Map<String, Finding> problems(final int cores, final long memoryBytes, final SharedMemory sharedMemory) {
        final SystemFiles files = new SystemFiles(root);
        final HostFacts read = HostFacts.probe(files);
        final HostFacts facts = new HostFacts(
                read.os(),
                read.jdk(),
                read.cpu(),
                cores,
                memoryBytes,
                Optional.ofNullable(sharedMemory),
                read.transparentHugePages(),
                read.governor());
        final Map<String, Finding> problems = new LinkedHashMap<>();
        for (final Finding finding : new HostChecks(facts, files).findings()) {
            if (finding.severity() != Severity.OK) {
                problems.put(finding.check(), finding);
            }
        }
        return problems;
    }

    @Test
    void shouldFindNothingOnAGoodHostAndWithoutLinux() throws IOException {
        assertEquals(Map.of(), problems(8, 16_384 * MIB, null));
        write(HostFacts.HUGE_PAGES, "always [madvise] never");
        write(HostFacts.GOVERNOR, "performance");
        write(CLOCKS + "current_clocksource", "tsc");
        write("/proc/self/cgroup", "1:cpu,cpuacct:/\n0::/a");
        write("/sys/fs/cgroup/a/cpu.max", "max 100000");
        write("/sys/fs/cgroup/cpu/cpu.cfs_quota_us", "-1");
        write("/sys/fs/cgroup/cpu/cpu.cfs_period_us", "100000");
        assertEquals(Map.of(), problems(8, 16_384 * MIB, new SharedMemory(8_192 * MIB, 256 * MIB)));
    }

    @Test
    void shouldGiveEvidenceAndCommandsOnAPoorHost() throws IOException {
        write(HostFacts.HUGE_PAGES, "[always] madvise never");
        write(HostFacts.GOVERNOR, "powersave");
        write(CLOCKS + "current_clocksource", "hpet");
        write(CLOCKS + "available_clocksource", "tsc-early hpet kvm-clock ");
        write("/proc/self/status", "Name:\tjava\nPPid:\t77\nCpus_allowed_list:\t3");
        write("/sys/devices/system/cpu/online", "0-7");
        write("/proc/self/cgroup", "0::/a/b");
        write("/sys/fs/cgroup/a/b/cpu.max", "400000 100000");
        write("/sys/fs/cgroup/a/cpu.max", "50000 100000");
        write("/sys/fs/cgroup/a/b/memory.max", "209715200");
        write("/sys/fs/cgroup/a/memory.max", "max");
        final Map<String, Finding> problems = problems(1, 200 * MIB, new SharedMemory(64 * MIB, 60 * MIB));
        assertEquals(
                List.of(
                        "1 core; this process may use 3 of 0-7",
                        "powersave in " + HostFacts.GOVERNOR,
                        "0.50 cores in /sys/fs/cgroup/a/cpu.max",
                        "200.0 MiB for this machine or container",
                        "60.0 MiB free of 64.0 MiB in /dev/shm",
                        "always in " + HostFacts.HUGE_PAGES,
                        "hpet in " + CLOCKS + "current_clocksource"),
                problems.values().stream().map(Finding::evidence).toList());
        assertEquals(
                List.of(
                        "taskset -cp 0-7 77 # the process that has started doctor",
                        "echo performance | sudo tee /sys/devices/system/cpu/cpu*/cpufreq/scaling_governor",
                        "echo max | sudo tee '/sys/fs/cgroup/a/cpu.max'",
                        "echo 1G | sudo tee '/sys/fs/cgroup/a/b/memory.max'",
                        "sudo mount -o remount,size=1088m /dev/shm",
                        "echo madvise | sudo tee " + HostFacts.HUGE_PAGES,
                        "echo kvm-clock | sudo tee " + CLOCKS + "current_clocksource"),
                problems.values().stream()
                        .flatMap(finding -> Stream.ofNullable(finding.command()))
                        .toList());
        assertEquals(Severity.ERROR, problems.get("memory").severity());
    }

    @Test
    void shouldFindTheQuotaOfAnOldControlGroup() throws IOException {
        write("/proc/self/cgroup", "3:cpuset:/x\n2:cpu,cpuacct:/docker/1");
        write("/sys/fs/cgroup/cpu/cpu.cfs_quota_us", "150000");
        write("/sys/fs/cgroup/cpu/cpu.cfs_period_us", "100000");
        write(CLOCKS + "current_clocksource", "acpi_pm");
        final Map<String, Finding> problems = problems(2, 512 * MIB, null);
        assertEquals(Set.of("container CPU limit", "memory", "clock source"), problems.keySet());
        assertTrue(problems.get("container CPU limit").evidence().startsWith("1.50 cores"));
        assertEquals(
                "echo -1 | sudo tee '/sys/fs/cgroup/cpu/cpu.cfs_quota_us'",
                problems.get("container CPU limit").command());
        assertNull(problems.get("memory").command(), "the machine itself is small");
        assertEquals(Severity.WARN, problems.get("memory").severity());
        assertNull(problems.get("clock source").command());
    }

    @Test
    void shouldJudgeADiskByItsMedianAndLeaveNoFile() throws IOException {
        assertEquals(
                Severity.OK,
                DiskCheck.judge(root, "ext4", 90_000_000, 1_000, 2_000).severity());
        assertEquals(
                Severity.WARN,
                DiskCheck.judge(root, "ext4", 90_000_000, 1_000, 20_000_000).severity());
        assertEquals(Severity.ERROR, DiskCheck.judge(root, "tmpfs", 1_000).severity());
        for (final String type : new String[] {"nfs", "nfs4", "cifs", "fuse.sshfs"}) {
            assertTrue(DiskCheck.judge(root, type, 1_000).advice().contains("network file system"), type);
        }
        assertTrue(DiskCheck.run(root).evidence().contains(" in " + root));
        assertEquals(0, root.toFile().list().length);
    }

    @Test
    void shouldPrintSizesInTheirLargestUnit() {
        assertEquals(
                List.of("0 B", "1023 B", "1.0 KiB", "1.5 MiB", "8.0 EiB"),
                Stream.of(0L, 1023L, 1024L, 3L << 19, Long.MAX_VALUE)
                        .map(HostFacts::size)
                        .toList());
    }
}
