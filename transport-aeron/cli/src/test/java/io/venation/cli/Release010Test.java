package io.venation.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.file.FileTreeImporter;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.link.FrameProof;
import io.venation.receipt.Digest;
import io.venation.receipt.Suite;
import io.venation.security.KeyDirectory;
import io.venation.security.Permission;
import io.venation.security.TrustedNode;
import io.venation.snapshot.Snapshot;
import io.venation.snapshot.Snapshots;
import io.venation.store.MappedFrameStore;
import io.venation.store.StoreListener;
import io.venation.store.StoreOptions;
import io.venation.transfer.TreeComparison;
import io.venation.tree.TreeReader;
import io.venation.tree.TreeSalt;
import io.venation.tree.TreeWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.jr.ob.JSON;

/**
 * Opens the store, the journal and the keys that version 0.1.0 has written. If a test fails, the change breaks a promise in
 * {@code docs/reference/stability.md}: correct the change, and keep the {@link Recording}.
 */
class Release010Test {
    private static final Digest FILE_TREE_ROOT =
            Digest.parse("0d6fcea703d701322e6a6be2678714f5e3085537e878d4586eff7a8d5b7d7f62");
    private static final String JOURNAL_HEAD = "00b27d6d1bab2bdfd8c0b1beb0a50e7e0c3238e5bc9ab2cc710688042faf2266";
    private static final String NODE = "16qp-cwsg-6xm6-6xeh-0gbf-gvfg-28pk-zcpk-sxw4-3vwt-s7dz-m347-sdh0-btmk";

    /** Offsets as in version 0.1.0. They do not come from the codecs, because those can change. */
    private static final int FILE_VERSION_OFFSET = 8;

    private static final int STORE_CHECKSUM_OFFSET = 12;
    private static final int JOURNAL_CHECKSUM_OFFSET = 92;
    private static final int PAGE_LENGTH = 4_096;

    private final FrameKernels kernels = Kernels.select();

    @TempDir
    private Path folder;

    private Recording recording;
    private Path source;

    @BeforeEach
    void readRecording() throws IOException {
        recording = Recording.of("0.1.0");
        source = Recording.fileTree(folder.resolve("source"));
    }

    /** Runs a command, which must succeed. */
    private static CommandRun run(final Object... words) {
        final CommandRun run =
                CommandRun.of(Arrays.stream(words).map(Object::toString).toArray(String[]::new));
        assertEquals(0, run.exitCode(), run::toString);
        return run;
    }

    private void assertRestores(final Path store, final String target) throws IOException {
        run("snapshot", "restore", "--keep-modes", "--store", store, "monday", folder.resolve(target));
        TreeComparison.assertSameContents(source, folder.resolve(target), target);
        assertEquals(0700, (int) Files.getAttribute(folder.resolve(target), "unix:mode") & 07777, "no recorded mode");
    }

    @Test
    void shouldVerifyRestoreAndExtendTheStore() throws IOException {
        final Path store = recording.unpack("store", folder);
        assertEquals("", run("store", "verify", "--store", store).err(), "the store needs no recovery");
        assertRestores(store, "before");

        run("snapshot", "create", "tuesday", Files.writeString(folder.resolve("new"), "new"), "--store", store);
        run("store", "sweep", "--store", store);

        run("store", "verify", "--store", store);
        assertEquals("new", run("store", "cat", "tuesday", "--store", store).out());
        assertRestores(store, "after");
    }

    @Test
    void shouldRecoverTheStoreFromItsJournal() throws IOException {
        recording.files().keySet().removeIf(path -> path.matches("store/(checkpoint|control|index-.*)"));
        final Path store = recording.unpack("store", folder);

        run("store", "verify", "--store", store);

        assertRestores(store, "restored");
    }

    /** Otherwise new snapshots would share no frames with old ones, and members of a ledger would get different roots. */
    @Test
    void shouldGiveEqualContentTheRecordedRoots() throws IOException {
        try (MappedFrameStore store = MappedFrameStore.open(
                recording.unpack("store", folder), kernels, StoreOptions.DEFAULT, StoreListener.NONE)) {
            final Map<String, Digest> roots = new Snapshots(store, kernels, Suite.DEFAULT.digestAlgorithm())
                    .list().stream().collect(Collectors.toMap(Snapshot::name, Snapshot::root));
            final TreeReader reader = new TreeReader(store);
            reader.open(roots.get("map"));
            assertEquals(Recording.MAP_ENTRY_COUNT, reader.size());
            assertArrayEquals("value 7".getBytes(UTF_8), reader.get("key 7".getBytes(UTF_8)));

            final TreeWriter writer = new TreeWriter(store, TreeSalt.OPEN);
            assertEquals(roots.get("map"), writer.apply(writer.empty(), Recording.mapEntries()));
            assertEquals(FILE_TREE_ROOT, roots.get("monday"));
            assertEquals(
                    FILE_TREE_ROOT,
                    new FileTreeImporter(store, bytes -> {}).put(source).root());
        }
    }

    private static String orders(final int count) {
        return IntStream.range(0, count).mapToObj(Recording::order).collect(Collectors.joining());
    }

    /** Returns the head that the journal has recorded, after it was computed again from the last segment. */
    private static String chainHead(final Path journal) throws IOException {
        final Object head =
                JSON.std.mapFrom(run("link", "status", journal, "--json").out()).get("chain_head");
        final String inspected =
                run("inspect", journal.resolve("frames-0000000000000004")).out();
        assertTrue(inspected.endsWith(" 0 bad, chain head " + head + "\n"), inspected);
        return head.toString();
    }

    @Test
    void shouldReadAndExtendTheJournal() throws IOException {
        final int count = Recording.ORDER_COUNT;
        final Path journal = recording.unpack("journal", folder);
        assertEquals(orders(count), run("link", "read", journal).out());
        assertEquals(JOURNAL_HEAD, chainHead(journal));

        final CommandRun write =
                CommandRun.withInput(Recording.order(count).getBytes(UTF_8), "link", "write", journal.toString());

        assertEquals(0, write.exitCode(), write::toString);
        assertEquals(orders(count + 1), run("link", "read", journal).out());
        assertNotEquals(JOURNAL_HEAD, chainHead(journal));
    }

    @Test
    void shouldCheckTheProofAndMakeItAgain() throws IOException {
        final byte[] recorded = recording.files().get("proof");

        final FrameProof proof = FrameProof.check(recorded, kernels);

        assertEquals(Recording.order(1), new String(proof.payload(), UTF_8));
        assertEquals(NODE, proof.nodes().getFirst().id().toString());
        assertArrayEquals(recorded, FrameProof.make(recording.unpack("journal", folder), 1, kernels));
    }

    @Test
    void shouldReadTheKeyAndTheTrustedNodes() throws IOException {
        final KeyDirectory keys = new KeyDirectory(recording.unpack("keys", folder), new char[0]);

        final TrustedNode trusted = keys.trusted().find("site-b");

        assertEquals(NODE, keys.key().id().toString());
        assertEquals(new Digest(1, 2, 3, 4), trusted.id().digest());
        assertEquals("10.0.0.2:40912", trusted.address());
        assertTrue(
                trusted.allows(Permission.Kind.SEND, "/srv/inbox") && trusted.allows(Permission.Kind.READ, "orders"));
    }

    /** Gives a header the version 99 and the matching checksum. */
    private static void raiseVersion(final ByteBuffer page, final int checksumOffset, final int checkedLength) {
        page.order(ByteOrder.LITTLE_ENDIAN).putShort(FILE_VERSION_OFFSET, (short) 99);
        page.putInt(checksumOffset, 0);
        final CRC32C crc = new CRC32C();
        crc.update(page.slice(0, checkedLength));
        page.putInt(checksumOffset, (int) crc.getValue());
    }

    /** Runs a command, which must name the version and must not change the directory. */
    private void assertRefuses(final String directory, final String... words) throws IOException {
        final CommandRun run = CommandRun.of(words);
        assertEquals(1, run.exitCode(), run::toString);
        assertTrue(run.err().contains("version 99"), run::toString);
        for (final Map.Entry<String, byte[]> file : recording.files().entrySet()) {
            if (file.getKey().startsWith(directory + "/") && !file.getKey().endsWith(".lock")) {
                assertArrayEquals(file.getValue(), Files.readAllBytes(folder.resolve(file.getKey())), file.getKey());
            }
        }
    }

    @Test
    void shouldRefuseAStoreOfALaterFormat() throws IOException {
        recording.files().forEach((path, bytes) -> {
            if (path.startsWith("store/") && !path.startsWith("store/venation.")) {
                raiseVersion(ByteBuffer.wrap(bytes), STORE_CHECKSUM_OFFSET, PAGE_LENGTH);
            }
            if (path.startsWith("store/journal-")) { // it has two headers
                System.arraycopy(bytes, 0, bytes, PAGE_LENGTH, PAGE_LENGTH);
            }
        });
        final String store = recording.unpack("store", folder).toString();

        assertRefuses("store", "store", "put", source.toString(), "--store", store);
        assertRefuses("store", "store", "ls", "--store", store);
    }

    @Test
    void shouldRefuseAJournalOfALaterFormat() throws IOException {
        recording.files().forEach((path, bytes) -> {
            if (path.matches("journal/(control|frames-.*)")) {
                raiseVersion(ByteBuffer.wrap(bytes), JOURNAL_CHECKSUM_OFFSET, JOURNAL_CHECKSUM_OFFSET);
            }
        });
        final String journal = recording.unpack("journal", folder).toString();

        assertRefuses("journal", "link", "write", journal);
        assertRefuses("journal", "link", "read", journal);
    }
}
