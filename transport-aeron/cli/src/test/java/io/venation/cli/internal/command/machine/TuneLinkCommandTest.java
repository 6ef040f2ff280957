package io.venation.cli.internal.command.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.aeron.ReceiveLimits;
import io.venation.cli.CommandRun;
import io.venation.session.SessionEndpoint;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TuneLinkCommandTest {
    private static final List<String> PROPERTIES = List.of(
            SessionEndpoint.TERM_LENGTH_PROPERTY, ReceiveLimits.TERM_LENGTH_PROPERTY, ReceiveLimits.MEMORY_PROPERTY);

    @TempDir
    private Path folder;

    @AfterEach
    void clear() {
        PROPERTIES.forEach(System::clearProperty);
    }

    @Test
    void shouldPrintTheSettingsOfALine() throws Exception {
        final CommandRun run = CommandRun.of("tune", "link", "--rtt", "80ms", "--rate", "10g", "--loss", "0.1%");
        assertEquals(0, run.exitCode(), run::toString);
        final Properties settings = new Properties();
        settings.load(new StringReader(run.out()));
        assertEquals(
                Map.of(
                        SessionEndpoint.TERM_LENGTH_PROPERTY,
                        "1024m",
                        ReceiveLimits.TERM_LENGTH_PROPERTY,
                        "1024m",
                        ReceiveLimits.MEMORY_PROPERTY,
                        "6144m"),
                settings);
        for (final String key : settings.stringPropertyNames()) {
            assertTrue(run.out().matches("(?s).*# [^\n]+\n\\Q" + key + "\\E=.*"), key + " has no reason: " + run);
        }
        assertTrue(run.out().contains("\n#keep=4559g\n"), run::toString);
        assertTrue(run.out().contains("\n#parity=10\n"), run::toString);
    }

    @Test
    void shouldAdviseShorterTermsOnlyIfTheDriverUsesSharedMemory() {
        assertTrue(TuneLinkCommand.remedy(1L << 30, 1 << 30, 80_000_000).contains("=67108864 for"));
        assertTrue(TuneLinkCommand.remedy(64 << 20, 1 << 30, 80_000_000).contains("temporary directory"));
    }

    @Test
    void shouldReportALineThatIsTooLong() {
        final CommandRun run = CommandRun.of("tune", "link", "--rtt", "300ms", "--rate", "10g");
        assertTrue(run.err().contains("the longest term carries only 4,772 Mbit/s"), run::toString);
    }

    @Test
    void shouldPrintAFileThatTheLinkCommandsRead() throws Exception {
        final Path config = Files.write(
                folder.resolve("link.properties"),
                CommandRun.of("tune", "link", "--rtt", "80ms", "--rate", "1g").outBytes());
        final CommandRun write = CommandRun.withInput(
                new byte[1], "link", "write", folder.resolve("journal").toString(), "--config", config.toString());
        assertEquals(0, write.exitCode(), write::toString);
        assertEquals(64 << 20, SessionEndpoint.lineTermLength());
    }
}
