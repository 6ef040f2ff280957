package io.venation.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.aeron.FreePort;
import io.venation.security.KeyDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs a site with keys from a Secret of Kubernetes. Root ignores modes, so the site gets a read-only mount. */
@Timeout(120)
@Tag("slow")
final class ReadOnlyKeysTest {
    private static final List<String> FILES = List.of("key.p12", "trusted");

    @TempDir
    private Path folder;

    /** Returns the words that run a command for which a directory is read-only. */
    private static List<String> withReadOnly(final Path directory) throws Exception {
        final List<String> words = List.of(
                "unshare",
                "--mount",
                "--map-root-user",
                "sh",
                "-c",
                "mount --bind -o ro \"$0\" \"$0\" && exec \"$@\"",
                directory.toString());
        try (Forked probe = Forked.startJvm(
                Stream.concat(Stream.of("env"), words.stream()).toList(),
                Map.of(),
                "test",
                "!",
                "-w",
                directory.toString())) {
            assumeTrue(
                    probe.outcome().exitCode() == 0, "skipped: this system does not let the test mount a file system");
        }
        return words;
    }

    /** Replaces all files in one step, with the modes that Kubernetes sets for {@code fsGroup}. */
    private static void update(final Path secret, final KeyDirectory keys) throws IOException {
        final Path version = Files.setAttribute(Files.createTempDirectory(secret, ".."), "unix:mode", 02755);
        for (final String name : FILES) {
            Files.setAttribute(Files.copy(keys.path().resolve(name), version.resolve(name)), "unix:mode", 0440);
        }
        Files.move(
                Files.createSymbolicLink(secret.resolve("..data_tmp"), version.getFileName()),
                secret.resolve("..data"),
                StandardCopyOption.ATOMIC_MOVE);
    }

    @Test
    void shouldServeAPeerUntilAnUpdateOfTheSecretRemovesIt() throws Exception {
        final Path secret = Files.setAttribute(Files.createDirectory(folder.resolve("secret")), "unix:mode", 03777);
        final List<String> readOnly = withReadOnly(secret);
        final String address = FreePort.findAddress();
        final KeyDirectory own = new KeyDirectory(folder.resolve("own"));
        final KeyDirectory peer = new KeyDirectory(folder.resolve("peer"));
        own.trust("copy", peer.key().id(), "", "read:orders");
        peer.trust("original", own.key().id(), address);
        update(secret, own);
        for (final String name : FILES) {
            Files.createSymbolicLink(secret.resolve(name), Path.of("..data", name));
        }

        final String run = "link run " + folder.resolve("orders") + " --create --page 0 --listen " + address;
        final String copy = "link sink original " + folder.resolve("copy") + " --stream orders --page 0";
        try (Forked site = Forked.start(readOnly, Map.of(), (run + " --keys " + secret).split(" "))) {
            site.waitFor(() -> site.err().contains("until interrupted"));
            assertEquals(0440, (int) Files.getAttribute(secret.resolve("key.p12"), "unix:mode") & 0777);
            try (Threaded _ = Threaded.start((copy + " --keys " + peer).split(" "))) {
                site.waitFor(() -> site.err().contains("sink copy: connected"));
                own.remove("copy");
                update(secret, own);
                site.waitFor(() -> site.err().contains("copy is no longer trusted"));
            }
            site.interrupt();
            assertFalse(site.err().contains("Read-only"), site.err());
        }
    }
}
