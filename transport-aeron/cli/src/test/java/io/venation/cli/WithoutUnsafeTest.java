package io.venation.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.venation.aeron.FreePort;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs commands in a JVM that denies the memory access methods of {@code sun.misc.Unsafe}. */
final class WithoutUnsafeTest {
    private final String address = FreePort.findAddress();

    @TempDir
    private Path folder;

    @BeforeEach
    void writeFile() throws IOException {
        Files.writeString(folder.resolve("file"), "content");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "store put DIR/file --store DIR/new",
                "store verify --store DIR/old",
                "snapshot sync DIR/old DIR/new",
                "receive --listen ADDRESS --page 0 --store DIR/new",
                "node start --listen ADDRESS --page 0 --dir DIR/node --ledger"
            })
    @Tag("nightly")
    void shouldNameTheFlagThatAStoreNeeds(final String line) throws Exception {
        prepare("store put DIR/file --store DIR/old");
        final CommandRun run = run(line, "");
        assertEquals(
                "venation: JVM flags are missing, start java with: --sun-misc-unsafe-memory-access=allow\n", run.err());
        assertEquals(1, run.exitCode());
        assertFalse(Files.exists(folder.resolve("new")));
    }

    @Test
    @Tag("nightly")
    void shouldReadAStore() throws Exception {
        final String root =
                prepare("store put DIR/file --store DIR/old").lines().toList().getLast();
        output(run("store get " + root + " DIR/copy --store DIR/old", ""));
        assertEquals("content", Files.readString(folder.resolve("copy")));
    }

    @Test
    @Tag("slow")
    void shouldReplicateAnEncryptedLink() throws Exception {
        trust("read:orders");
        try (Forked source = start("link source DIR/orders --listen ADDRESS --page 0 --keys DIR/keys")) {
            source.waitFor(() -> source.err().contains("sending"));
            try (Forked sink = start("link sink ADDRESS DIR/copy --page 0 --keys DIR/keys")) {
                output(run("link write DIR/orders --lines --acknowledge replicated=1", "tea\nmilk\n"));
                sink.interrupt();
            }
            source.interrupt();
        }
        assertEquals("tea\nmilk\n", output(run("link read DIR/copy --consumer billing", "")));
    }

    @Test
    @Tag("nightly")
    void shouldSendAnEncryptedFile() throws Exception {
        trust("send:DIR/inbox");
        final Path inbox = Files.createDirectory(folder.resolve("inbox"));
        try (Forked receiver = start("receive --listen ADDRESS --into DIR/inbox --page 0 --keys DIR/keys")) {
            receiver.waitFor(() -> receiver.err().contains(address));
            output(run("send DIR/file --to ADDRESS --keys DIR/keys", ""));
            receiver.interrupt();
        }
        assertEquals("content", Files.readString(inbox.resolve("file")));
    }

    /** Both ends use one key, which trusts itself. */
    private void trust(final String permission) {
        final String id = prepare("keys --keys DIR/keys")
                .lines()
                .findFirst()
                .orElseThrow()
                .replace("node ", "");
        prepare("keys trust self " + id + " --keys DIR/keys --allow " + permission);
    }

    /** Runs a command in this JVM, which allows the access. */
    private String prepare(final String line) {
        return output(CommandRun.of(words(line)));
    }

    private static String output(final CommandRun run) {
        assertEquals(0, run.exitCode(), run::toString);
        return run.out();
    }

    private CommandRun run(final String line, final String input) throws Exception {
        try (Forked forked = start(line)) {
            try (OutputStream in = forked.process().getOutputStream()) {
                in.write(input.getBytes(UTF_8));
            }
            return forked.outcome();
        }
    }

    private Forked start(final String line) throws IOException {
        return Forked.startJvm(
                Forked.java(
                        "-XX:TieredStopAtLevel=1",
                        "--sun-misc-unsafe-memory-access=deny",
                        "-Dvenation.line.loopback=true",
                        VenationMain.class.getName()),
                Map.of(),
                words(line));
    }

    private String[] words(final String line) {
        return Stream.of(line.split(" "))
                .map(word -> word.replace("ADDRESS", address).replace("DIR", folder.toString()))
                .toArray(String[]::new);
    }
}
