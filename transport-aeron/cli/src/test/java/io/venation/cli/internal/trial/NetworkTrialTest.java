package io.venation.cli.internal.trial;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.cli.CommandRun;
import io.venation.cli.Forked;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Gives commands to {@code venation try network}. */
@Timeout(1_800)
@Tag("slow")
final class NetworkTrialTest {
    @Test
    void shouldStoreFilesInANetworkAsTold(@TempDir final Path folder) throws Exception {
        final Path site = Files.createDirectory(folder.resolve("site"));
        Files.writeString(site.resolve("index.html"), "<p>Hello");
        final Path file = folder.resolve("file");
        final byte[] contents = new byte[1_000_000];
        new Random(12_288).nextBytes(contents);
        Files.write(file, contents);
        final CommandRun run = Forked.withInput(
                """
                put FOLDER/file
                put FOLDER/file
                name FOLDER/site my-site
                kill 4
                get my-site FOLDER/site-copy
                kill 3
                put
                get my-site
                name FOLDER/site
                name FOLDER/site my-site
                jump 2
                quit
                """.replace("FOLDER", folder.toString()).getBytes(UTF_8),
                "try",
                "network",
                "--nodes",
                "4",
                "--port",
                "0");
        assertEquals(0, run.exitCode(), run::toString);
        final String[] patterns = {
            "4 nodes, 3 copies of every frame\\. Page: http://127\\.0\\.0\\.1:\\d+/",
            "1\\.00 MB in 1 file, \\d+ frames, each durable on at least 2 of its 3 nodes, \\d+ sent, .*",
            "[0-9a-f]{64}",
            "1\\.00 MB in 1 file, same root, \\d+ frames, each durable on at least 2 of its 3 nodes, nothing sent, .*",
            "[0-9a-f]{64}",
            "\\d+ frames, each durable on at least 2 of its 3 nodes, \\d+ sent, .*",
            "[0-9a-f]{64}",
            "Page: http://my-site\\.localhost:\\d+/",
            "node 4 had copies of \\d+ frames?",
            "3 copies again after \\d+ s, .* moved \\(grace period here: 5s\\)",
            "8 bytes in 1 file, verified, .*",
            "node 3 had copies of \\d+ frames?",
        };
        final String[] lines = run.out().lines().toArray(String[]::new);
        assertEquals(patterns.length, lines.length, run::toString);
        for (int i = 0; i < lines.length; i++) {
            assertTrue(lines[i].matches(patterns[i]), lines[i]);
        }
        assertEquals(lines[2], lines[4]);
        assertEquals("""
                venation: too few nodes run for 3 copies. Start one of them
                venation: put: add a file or directory
                venation: get: add a stored object, and a new file or directory
                venation: name: add a file or directory, and a name for it
                venation: name my-site: there is a snapshot of that name. Choose another one, or replace it: venation snapshot create --replace
                venation: jump: unknown command. Use put, get, name, damage, kill, start, stop, cont, cut, heal or quit
                """, run.err());
        assertEquals("<p>Hello", Files.readString(folder.resolve("site-copy/index.html")));
    }
}
