package io.venation.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.aeron.FreePort;
import io.venation.security.KeyDirectory;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.jr.ob.JSON;

/** Opens the stores, receipts, journals and keys that earlier commits have written, and compares the JSON with theirs. */
@Timeout(180)
final class StoredFilesTest {
    @TempDir
    private Path path;

    @ParameterizedTest
    @ValueSource(strings = {"files-dd52d43f", "files-853a9eef", "files-a1c51b39", "files-c0dc29a5", "files-5fcc8497"})
    void shouldRestoreAndExtendTheStore(final String archive) throws Exception {
        final CommandFolder folder = CommandFolder.unpack(archive, path);
        folder.assertPrints("list.json", "snapshot list --store ./store");
        folder.assertPrints("verify.json", "store verify --store ./store");

        folder.output("snapshot create tuesday ./receipts --store ./store");
        folder.output("store sweep --store ./store");

        folder.output("store verify --store ./store");
        folder.output("snapshot restore monday ./restored --keep-modes --store ./store");
        folder.assertCopy("restored");
        assertEquals("hello", folder.output("store cat hello --store ./store"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"files-dd52d43f", "files-853a9eef", "files-a1c51b39", "files-c0dc29a5", "files-5fcc8497"})
    void shouldReadTheStoreWithSha3(final String archive) throws Exception {
        final CommandFolder folder = CommandFolder.unpack(archive, path);

        folder.output("store get " + recorded("put.json").get("root") + " ./restored --keep-modes --store ./sha3");

        folder.assertCopy("restored");
    }

    @ParameterizedTest
    @ValueSource(strings = {"files-dd52d43f", "files-853a9eef", "files-a1c51b39", "files-c0dc29a5", "files-5fcc8497"})
    void shouldContinueToFollow(final String archive) throws Exception {
        final CommandFolder folder = CommandFolder.unpack(archive, path);
        folder.output("snapshot create tuesday ./source/hello.txt --store ./store");

        final Map<String, Object> result =
                lastLine(folder.output("snapshot sync ./store ./replica --follow --until-current --json"));

        for (final String field : recorded("follow.json").keySet()) {
            assertTrue(result.containsKey(CommandFolder.presentName(field)), field);
        }
        assertEquals(
                List.of(1, 0, 0),
                Stream.of("pins", "restarts", "incomplete").map(result::get).toList());
        assertEquals("hello", folder.output("store cat tuesday --store ./replica"));
        folder.output("snapshot restore monday ./restored --keep-modes --store ./replica");
        folder.assertCopy("restored");
    }

    @ParameterizedTest
    @ValueSource(strings = {"files-dd52d43f", "files-853a9eef", "files-a1c51b39", "files-c0dc29a5", "files-5fcc8497"})
    void shouldVerifyTheReceipts(final String archive) throws Exception {
        CommandFolder.unpack(archive, path).assertPrints("inspect.json", "inspect ./receipts");
    }

    @Test
    void shouldReportDamageWithItsRoot() throws Exception {
        final CommandFolder folder = CommandFolder.unpack("files-dd52d43f", path);
        try (RandomAccessFile segment =
                new RandomAccessFile(path.resolve("sha3/segment-00000000").toFile(), "rw")) {
            final byte[] start = new byte[(int) Math.min(segment.length(), 8 << 20)];
            segment.readFully(start);
            segment.seek(new String(start, ISO_8859_1).indexOf("line 2500"));
            segment.write('L');
        }

        final List<?> damaged = (List<?>)
                lastLine(folder.run("store verify --store ./sha3 --json").out()).get("damaged");

        final Map<?, ?> frame = (Map<?, ?>) damaged.getFirst();
        assertEquals(List.of(recorded("put.json").get("root")), frame.get("roots"));
    }

    /** Both snapshots and their top directories have version 2. One snapshot lacks an unreadable file. */
    @ParameterizedTest
    @ValueSource(strings = {"files-a1c51b39", "files-c0dc29a5", "files-5fcc8497"})
    void shouldRestoreModesAndKnowTheIncompleteSnapshot(final String archive) throws Exception {
        final CommandFolder folder = CommandFolder.unpack(archive, path);
        folder.assertPrints("modes.json", "snapshot list --store ./modes");

        folder.output("snapshot create tuesday ./receipts --store ./modes");
        folder.output("store sweep --store ./modes");

        folder.output("store verify --store ./modes");
        for (final String name : List.of("complete", "incomplete")) {
            final CommandRun run =
                    folder.run("snapshot restore " + name + " ./" + name + " --keep-modes --store ./modes");
            assertEquals(name.equals("complete") ? 0 : 3, run.exitCode(), run::toString);
            assertEquals("hello", Files.readString(path.resolve(name + "/partial/hello.txt")));
            assertEquals("751", mode(name));
            assertEquals("1777", mode(name + "/sticky"));
            assertEquals("2750", mode(name + "/setgid"));
        }
    }

    private String mode(final String name) throws IOException {
        return Integer.toOctalString((int) Files.getAttribute(path.resolve(name), "unix:mode") & 07777);
    }

    /** The journals have a byte stream, in format 1 and in format 2. */
    @ParameterizedTest
    @ValueSource(strings = {"files-853a9eef", "files-a1c51b39", "files-c0dc29a5", "files-5fcc8497"})
    void shouldContinueTheLinkWithItsKeys(final String archive) throws Exception {
        final CommandFolder folder = CommandFolder.unpack(archive, path);
        folder.assertPrints("frame.proof.json", "inspect ./frame.proof");
        Files.write(path.resolve("new.proof"), folder.run("link prove ./sink 1").outBytes());
        assertEquals(
                recorded("frame.proof.json").get("digest"),
                lastLine(folder.output("inspect ./new.proof --json")).get("digest"));
        CommandFolder.outputOf(CommandRun.withInput(
                "three\n".getBytes(UTF_8), folder.words("link write ./orders --acknowledge durable")));
        final String address = FreePort.findAddress();

        try (Threaded source = new TestNode(path.resolve("source-keys"))
                        .serve(folder.words("link source ./orders --page 0 --listen " + address));
                Threaded sink = new TestNode(path.resolve("sink-keys"))
                        .serve(folder.words("link sink " + address + " ./sink --page 0"))) {
            folder.await("link read ./sink", "one\ntwo\nthree\n"::equals);
            for (final Threaded site : List.of(sink, source)) {
                site.interrupt();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"files-853a9eef", "files-a1c51b39", "files-c0dc29a5", "files-5fcc8497"})
    void shouldOpenTheRotatedKeyWithItsPassword(final String archive) throws Exception {
        final Path keys = CommandFolder.unpack(archive, path).path().resolve("rotated-keys");

        assertEquals(
                Files.readString(path.resolve("rotated-keys.id")).strip(),
                new KeyDirectory(keys, "recorded".toCharArray()).key().id().toString());
        assertThrows(IOException.class, new KeyDirectory(keys, "wrong".toCharArray())::key);
    }

    private Map<String, Object> recorded(final String name) throws IOException {
        return lastLine(Files.readString(path.resolve(name)));
    }

    private static Map<String, Object> lastLine(final String text) throws IOException {
        return JSON.std.mapFrom(text.lines().toList().getLast());
    }
}
