package io.venation.cli.internal.command.machine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.cli.CommandRun;
import io.venation.cli.Forked;
import io.venation.host.NodeContext;
import io.venation.host.NodeDirectory;
import io.venation.host.VenationNode;
import io.venation.tuning.internal.Finding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks the modes of stores, journals and nodes. */
final class PrivateDataTest {
    enum Kind {
        STORE,
        JOURNAL,
        NODE
    }

    @TempDir
    private Path folder;

    private Path data;
    private String[] put;

    @BeforeEach
    void writeASource() throws IOException {
        data = folder.resolve("it's $data");
        final Path source = Files.writeString(folder.resolve("source"), "private");
        put = new String[] {"store", "put", source.toString(), "--store", data.toString()};
    }

    @ParameterizedTest
    @EnumSource
    void shouldCreateAPrivateDirectory(final Kind kind) throws Exception {
        write(kind);
        assertEquals(0700, mode(data));
        assertPrivateFiles();
        assertEquals(Finding.Severity.OK, finding().severity());
    }

    @ParameterizedTest
    @EnumSource
    void shouldMakeAnEmptyDirectoryPrivate(final Kind kind) throws Exception {
        shell("mkdir -m 2775 \"$DIR\"");
        write(kind);
        assertEquals(0700, mode(data));
        assertPrivateFiles();
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepTheModeOfExistingDataAndWarn(final Kind kind) throws Exception {
        write(kind);
        for (final int mode : List.of(0755, 0750, 02755)) {
            Files.setAttribute(data, "unix:mode", mode);
            write(kind);
            assertEquals(mode, mode(data));
            assertEquals(Finding.Severity.WARN, finding().severity());
            shell(finding().command());
            assertEquals(Finding.Severity.OK, finding().severity());
        }
        assertTrue(CommandRun.of("doctor", "--dir", data.toString()).out().contains(data + " has mode 2750"));
    }

    @Test
    void shouldKeepTheModeOfADirectoryWithOtherFiles() throws Exception {
        shell("mkdir -m 755 \"$DIR\"; touch \"$DIR/other\"");
        assertEquals(1, CommandRun.of(put).exitCode());
        assertEquals(1, CommandRun.of("link", "write", data.toString()).exitCode());
        assertEquals(List.of(), PrivacyCheck.run(List.of(data)));
        write(Kind.NODE);
        assertEquals(0755, mode(data));
        assertEquals(0600, mode(data.resolve("network")));
    }

    @Test
    void shouldCreatePrivateFilesInADirectoryForAllUsers() throws Exception {
        shell("mkdir -m 1777 \"$DIR\"");
        write(Kind.STORE);
        assertEquals(01777, mode(data));
        assertPrivateFiles();
        assertNull(finding().command());
    }

    @Test
    @Tag("nightly")
    void shouldCreatePrivateFilesInTheDirectoryOfAnotherUser() throws Exception {
        assumeTrue("root".equals(System.getProperty("user.name")));
        shell("mkdir -m 777 \"$DIR\"; chown 1234 \"$DIR\"");
        succeed(Forked.run(List.of("setpriv", "--bounding-set", "-fowner"), Map.of(), put));
        assertEquals(0777, mode(data));
        assertPrivateFiles();
    }

    @Test
    void shouldShareLaterFilesAfterTheDocumentedCommands() throws Exception {
        write(Kind.STORE);
        final String page =
                Files.readString(Path.of(System.getProperty("venation.root"), "docs/operating/security.md"));
        final int start = page.indexOf("chgrp -R");
        shell(page.substring(start, page.indexOf("```", start))
                .replace("readers", "$(id -g)")
                .replace("/srv/store", "\"$DIR\""));
        Files.delete(data.resolve("checkpoint"));
        succeed(Forked.run(List.of("sh", "-c", "umask 022; exec \"$@\"", "sh"), Map.of(), put));
        assertEquals(02750, mode(data));
        assertEquals(0640, mode(data.resolve("checkpoint")));
        assertEquals(Finding.Severity.OK, finding().severity());
    }

    private void write(final Kind kind) throws IOException {
        switch (kind) {
            case STORE -> succeed(CommandRun.of(put));
            case JOURNAL ->
                succeed(CommandRun.withInput("private\n".getBytes(UTF_8), "link", "write", data.toString()));
            case NODE ->
                VenationNode.launch(new NodeContext(NodeDirectory.withoutPassword(data)).listen("127.0.0.1:0"))
                        .close();
        }
    }

    private Finding finding() {
        return PrivacyCheck.run(List.of(data)).getFirst();
    }

    private void assertPrivateFiles() throws IOException {
        try (Stream<Path> paths = Files.walk(data)) {
            final List<Path> files = paths.filter(Files::isRegularFile).toList();
            assertTrue(files.size() > 2, files::toString);
            for (final Path file : files) {
                assertEquals(0600, mode(file), file::toString);
            }
        }
    }

    private void shell(final String script) throws Exception {
        final ProcessBuilder shell = new ProcessBuilder("sh", "-ec", script);
        shell.environment().put("DIR", data.toString());
        assertEquals(0, shell.start().waitFor(), script);
    }

    private static int mode(final Path path) throws IOException {
        return (int) Files.getAttribute(path, "unix:mode") & 07777;
    }

    private static void succeed(final CommandRun run) {
        assertEquals(0, run.exitCode(), run::toString);
    }
}
