package io.venation.cli.internal.command.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.cli.CommandRun;
import io.venation.tuning.internal.Finding;
import io.venation.tuning.internal.Finding.Severity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.jr.ob.JSON;

final class DoctorCommandTest {
    private static final Finding GOOD = Finding.ok("jdk", "25");
    private static final Finding SLOW = Finding.warning("governor", "powersave", "It is slow.", "echo performance");
    private static final Finding UNSAFE = new Finding("disk sync", Severity.ERROR, "tmpfs", "Use a disk.", null);

    @TempDir
    private Path folder;

    @Test
    void shouldExitWithTheHighestSeverity() {
        assertEquals(0, DoctorCommand.exitCode(List.of(GOOD)));
        assertEquals(3, DoctorCommand.exitCode(List.of(SLOW, GOOD)));
        assertEquals(4, DoctorCommand.exitCode(List.of(SLOW, UNSAFE, GOOD)));
    }

    @Test
    void shouldPrintEvidenceAdviceAndCommand() {
        assertEquals(
                List.of(
                        "ok     jdk                  25",
                        "warn   governor             powersave",
                        "                            It is slow.",
                        "                            $ echo performance"),
                DoctorCommand.text(List.of(GOOD, SLOW)));
        assertEquals(
                List.of("echo performance"),
                DoctorCommand.script(List.of(GOOD, SLOW, UNSAFE)).stream()
                        .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                        .toList());
    }

    @Test
    void shouldAskForTheNativeKernels() {
        assertEquals(
                Severity.WARN,
                DoctorCommand.kernel("kernel native: not available: no compiler")
                        .severity());
        assertTrue(DoctorCommand.kernel("kernel native: not available: Rebuild it with a C compiler")
                .command()
                .contains("install make gcc"));
        assertEquals(Finding.ok("kernel native", "avx2, in use"), DoctorCommand.kernel("kernel native: avx2, in use"));
    }

    @Test
    void shouldRunOnThisHost() throws IOException {
        final CommandRun run = CommandRun.of("doctor", "--json", "--dir", folder.toString());
        assertEquals("", run.err());
        final List<Map<?, ?>> findings = JSON.std.listFrom(run.out()).stream()
                .<Map<?, ?>>map(each -> (Map<?, ?>) each)
                .toList();
        final List<?> severities =
                findings.stream().map(each -> each.get("severity")).toList();
        assertEquals(severities.contains("error") ? 4 : severities.contains("warn") ? 3 : 0, run.exitCode());
        assertTrue(findings.getLast().get("evidence").toString().contains(" in " + folder), run::toString);
        final CommandRun missing = CommandRun.of("doctor", "--dir", folder + "/missing");
        assertEquals(1, missing.exitCode());
        assertTrue(missing.err().contains("missing: No such file or directory"), missing::toString);
    }

    @Test
    void shouldNotLetAPathIntoTheScript() throws IOException {
        assumeTrue(Files.isWritable(Path.of("/dev/shm")));
        final Path memory = Files.createTempDirectory(Path.of("/dev/shm"), "doctor\nreboot ");
        try {
            final CommandRun run = CommandRun.of("doctor", "--script", "--dir", memory.toString());
            assertEquals(4, run.exitCode(), run::toString);
            assertTrue(run.out().contains("reboot"), run::toString);
            assertFalse(run.out().contains("\nreboot"), run::toString);
        } finally {
            Files.delete(memory);
        }
    }

    @Test
    void shouldNameButKeepTheLeftoversOfOtherUsers() throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root can give a file away");
        final Path running = Files.createDirectory(folder.resolve("venation-1-0000000000001-1"));
        Files.setAttribute(running, "unix:uid", 4_321);
        assertEquals(Severity.OK, DoctorCommand.leftovers(List.of(folder)).severity());
        final Path dead = Files.createDirectory(folder.resolve("venation-999999999-0000000000001-1"));
        Files.setAttribute(dead, "unix:uid", 1_234);
        final Finding finding = DoctorCommand.leftovers(List.of(folder));
        assertEquals(dead.toString(), finding.evidence());
        assertEquals("sudo -u '#1234' 'venation' doctor >/dev/null", finding.command());
        assertTrue(Files.exists(dead));
    }
}
