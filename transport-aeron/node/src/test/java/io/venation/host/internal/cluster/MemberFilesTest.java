package io.venation.host.internal.cluster;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.aeron.FreePort;
import io.venation.host.NodeContext;
import io.venation.host.NodeDirectory;
import io.venation.host.NodeParts;
import io.venation.host.VenationNode;
import io.venation.host.internal.runtime.NodeFiles;
import io.venation.ledger.EpochHistory;
import io.venation.ledger.LedgerState;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.internal.MemberRecord;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Damages the files that a real member has left at a crash. */
@Timeout(120)
final class MemberFilesTest {
    private static final String SEGMENT = "ledger/archive/0-0.rec";
    private static final String CATALOG = "ledger/archive/archive.catalog";
    private static final String TERMS = "ledger/epoch-1-0/recording.log";
    private static final String VOTE = "ledger/epoch-1-0/node-state.dat";
    private static final String MARKER = "ledger/" + MemberFiles.MARKER;
    private static final List<String> COPIES = List.of("signed", "keys/signed");

    /** The files after the first run, and during the second one. */
    private static Map<String, byte[]> older;

    private static Map<String, byte[]> crashed;
    private static EpochHistory history;
    private static LedgerState certified;

    @TempDir
    private Path folder;

    private final List<Throwable> errors = new ArrayList<>();
    private MemberRecord record;

    @BeforeAll
    @Timeout(120)
    static void runMember(@TempDir final Path path) throws Exception {
        final String address = "127.0.0.1:" + FreePort.find(5);
        for (int run = 0; run < 2; run++) {
            older = run == 0 ? null : read(path);
            try (VenationNode node = VenationNode.launch(new NodeContext(NodeDirectory.withoutPassword(path))
                    .listen(address)
                    .ledger(OrderedMap::new))) {
                history = NodeParts.founding(node).history();
                NodeParts.ledger(node)
                        .submit(new UnsafeBuffer("fragments".repeat(1_200).getBytes(US_ASCII)), true)
                        .get();
                certified = NodeParts.ledger(node)
                        .submit(new UnsafeBuffer(OrderedMap.put(new byte[1], new byte[] {1})), true)
                        .get()
                        .receipt()
                        .state();
                crashed = read(path);
            }
        }
    }

    /** Reads the record before the log, which can still grow. */
    private static Map<String, byte[]> read(final Path path) throws IOException {
        final Map<String, byte[]> files = new HashMap<>();
        for (final String name : List.of("signed", "keys/epoch", MARKER, SEGMENT, CATALOG, TERMS, VOTE)) {
            files.put(name, Files.readAllBytes(path.resolve(name)));
        }
        files.put("keys/signed", files.get("signed"));
        return files;
    }

    /** Starts with changed files. Returns why the log is set aside, or an empty text. */
    private String open(final Consumer<Map<String, byte[]>> damage) throws IOException {
        final Map<String, byte[]> files = new HashMap<>(crashed);
        files.replaceAll((_, bytes) -> bytes.clone());
        damage.accept(files);
        IoUtil.delete(folder.toFile(), false);
        for (final Map.Entry<String, byte[]> file : files.entrySet()) {
            Files.createDirectories(folder.resolve(file.getKey()).getParent());
            Files.write(folder.resolve(file.getKey()), file.getValue());
        }
        try (MemberFiles opened = new MemberFiles(new NodeFiles(folder, null), history.network(), errors::add)) {
            record = opened.record();
            final File log = folder.resolve(TERMS).getParent().toFile();
            assertEquals(log.exists(), opened.damage(log).isEmpty());
            assertFalse(record.isNew(history.latest(), history), "the member would begin with an empty log");
            return opened.damage(log).orElse("");
        }
    }

    private void assertNames(final String name, final Consumer<Map<String, byte[]>> damage) throws IOException {
        final String cause = open(damage);
        assertTrue(cause.contains(folder.resolve(name).toString()), name + ": " + cause);
    }

    /** Returns the offsets of the fragments up to the signed state. */
    private static List<Integer> fragments() {
        final long end = MemberRecord.newest(history.network(), List.of(crashed.get("signed")))
                .orElseThrow()
                .signed()
                .getLast()
                .mark()
                .position();
        final ByteBuffer log = ByteBuffer.wrap(crashed.get(SEGMENT)).order(ByteOrder.LITTLE_ENDIAN);
        final List<Integer> offsets = new ArrayList<>();
        for (int offset = 0; offset < end; offset += (log.getInt(offset) + 31) & -32) {
            offsets.add(offset);
        }
        return offsets;
    }

    @Test
    void shouldHaveRecordedTheCertifiedState() throws IOException {
        assertEquals("", open(_ -> {}));
        assertFalse(certified.isAfter(record.lastSigned(history.latest())));
        assertEquals(List.of(), errors);
    }

    @ParameterizedTest
    @ValueSource(strings = {SEGMENT, CATALOG, TERMS})
    void shouldNameALostOrOlderFile(final String name) throws IOException {
        assertNames(name, files -> files.remove(name));
        assertNames(name, files -> files.put(name, older.get(name)));
        assertNames(name, files -> files.put(name, Arrays.copyOf(files.get(name), 100)));
        assertNames(name, files -> Arrays.fill(files.get(name), 0, 64, (byte) 0));
    }

    /** The offsets are those of version, type, offset, checksum, term and contents. */
    @ParameterizedTest
    @ValueSource(ints = {4, 6, 8, 12, 20, 32, 63})
    void shouldFindAFlippedBitInAFragment(final int field) throws IOException {
        final SplittableRandom random = new SplittableRandom(field);
        for (final int bit : List.of(1, 2 << random.nextInt(7))) {
            final int offset = fragments().get(random.nextInt(fragments().size()));
            assertNames(SEGMENT, files -> files.get(SEGMENT)[offset + field] ^= (byte) bit);
        }
    }

    /** The checksum covers the padding too, so it still matches. */
    @Test
    void shouldFindAnEntryThatIsOneByteShorter() throws IOException {
        final int offset = fragments().stream()
                .filter(each -> crashed.get(SEGMENT)[each + 5] == 0x40) // the last one of several fragments
                .findFirst()
                .orElseThrow();
        assertNames(SEGMENT, files -> files.get(SEGMENT)[offset]--);
    }

    @Test
    void shouldNotTakeTheLossOfASignedEntryForATornWrite() throws IOException {
        final int offset = fragments().getLast();
        assertNames(SEGMENT, files -> Arrays.fill(files.get(SEGMENT), offset, offset + 4_096, (byte) 0));
    }

    @Test
    void shouldClearTheRestOfAFailedWrite() throws IOException {
        assertEquals("", open(files -> {
            files.replaceAll((name, _) -> older.get(name).clone());
            files.get(SEGMENT)[1 << 20] = 1;
        }));
        assertArrayEquals(older.get(SEGMENT), Files.readAllBytes(folder.resolve(SEGMENT)));
    }

    @Test
    void shouldNotTakeALostHistoryForARivalRecovery() {
        assertFalse(MemberRecord.first(history.network(), 1_000_000_007, 1).isNew(history.latest(), history));
    }

    /** The other members would write an entry for each term up to this one. */
    @Test
    void shouldRefuseAnImpossibleVote() throws IOException {
        assertNames(VOTE, files -> files.remove(VOTE));
        assertNames(VOTE, files -> Arrays.fill(files.get(VOTE), 24, 48, (byte) 1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"signed", "keys/signed"})
    void shouldRestoreOneCopyOfTheRecord(final String name) throws IOException {
        for (final Consumer<Map<String, byte[]>> damage : List.<Consumer<Map<String, byte[]>>>of(
                files -> files.remove(name),
                files -> files.get(name)[90]++,
                files -> files.put(name, older.get(name)))) {
            assertEquals("", open(damage));
            assertArrayEquals(crashed.get(name), Files.readAllBytes(folder.resolve(name)));
        }
        assertEquals(2, errors.size(), "a crash can leave an older copy too, so that one is not reported");
    }

    @Test
    void shouldGiveUpTheLogWithoutARecord() throws IOException {
        assertNames("signed", files -> COPIES.forEach(files::remove));
        assertNames("signed", files -> COPIES.forEach(name -> files.get(name)[90]++));
    }

    @Test
    void shouldSeedTheRecordAtAnUpgrade() throws IOException {
        final Consumer<Map<String, byte[]>> released = files -> {
            COPIES.forEach(files::remove);
            files.remove(MARKER);
        };
        assertEquals("", open(released));
        assertTrue(Files.exists(folder.resolve(MARKER)));
        assertEquals(List.of(), errors);
        assertNames(SEGMENT, released.andThen(files -> Arrays.fill(files.get(SEGMENT), 96, 128, (byte) 0)));
    }
}
