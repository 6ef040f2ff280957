package io.venation.cli.internal.command.ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.cli.CommandRun;
import io.venation.ledger.Epoch;
import io.venation.node.Statement;
import io.venation.receipt.Digest;
import io.venation.security.KeyDirectory;
import io.venation.security.NodeKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.jr.ob.JSON;

/** Compares records that the test writes as docs/internals/formats and docs/internals/protocols define them. */
final class LedgerCompareCommandTest {
    private static final Digest NETWORK = new Digest(1, 2, 3, 4);

    @TempDir
    private Path folder;

    private List<NodeKey> keys;
    private Epoch epoch;
    private String header;

    private NodeKey key(final String name) throws IOException {
        return new KeyDirectory(folder.resolve(name), new char[0]).key();
    }

    @BeforeEach
    void makeKeys() throws IOException {
        keys = List.of(key("a"), key("b"), key("c"), key("d"));
        epoch = new Epoch(2, 1, keys.stream().map(key -> key.id().digest()).toList(), Epoch.Trust.NOBODY);
        header = "venation-certificates-1 " + NETWORK + " " + HexFormat.of().formatHex(epoch.toBytes());
    }

    /** Returns a certificate of round 1 with three votes. If it is forged, the first voter makes all signatures. */
    private String line(final long block, final boolean isForged, final NodeKey... voters) {
        final byte[] id = new Digest(block, 0, 0, 0).toBytes();
        final Digest value = Digest.of(ByteBuffer.allocate(72).put(id).array());
        final Digest hash = Digest.of(epoch.toBytes());
        final Digest slot = new Digest(1, hash.word0(), hash.word1(), hash.word2());
        final Statement vote = new Statement(NETWORK, 2, Statement.Kind.VOTE, slot, value);
        final ByteBuffer message = ByteBuffer.allocate(388)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put(HexFormat.of().parseHex("000007000b000100")) // Progress
                .putInt(372)
                .putLong(1)
                .put(id)
                .put(new byte[40]) // the parent has round 0, and no block is decided
                .putShort((short) 96)
                .putShort((short) 3);
        for (final NodeKey voter : voters) {
            message.put(voter.publicKey()).put((isForged ? voters[0] : voter).sign(vote.toBytes()));
        }
        return Base64.getEncoder().encodeToString(message.array());
    }

    private CommandRun compare(final List<String> one, final List<String> other) throws IOException {
        return CommandRun.of(
                "ledger",
                "compare",
                Files.write(folder.resolve("one"), one).toString(),
                Files.write(folder.resolve("other"), other).toString(),
                "--into",
                folder.resolve("evidence").toString(),
                "--json");
    }

    @Test
    void shouldProveOnlyTheRealLiars() throws IOException {
        final NodeKey liar = keys.getFirst();
        final NodeKey stranger = key("e");
        final Path file = folder.resolve("evidence/" + liar.id() + ".evidence");
        final Path victim = Files.writeString(folder.resolve("victim"), "data");
        Files.createSymbolicLink(Files.createDirectory(file.getParent()).resolve(file.getFileName() + ".new"), victim);
        final String second = line(2, false, liar, keys.get(1), keys.get(3));
        final CommandRun run = compare(
                List.of(
                        header,
                        line(1, false, liar, keys.get(1), keys.get(2)),
                        line(1, false, liar, keys.get(1), stranger)),
                List.of(
                        header,
                        second.substring(0, 100),
                        "",
                        "\0".repeat(20_000),
                        line(2, true, liar, keys.get(1), keys.get(2)),
                        line(2, false, liar, keys.get(1), stranger),
                        second));
        assertEquals(1, run.exitCode(), run::toString);
        final List<?> lies = (List<?>) JSON.std.mapFrom(run.out()).get("lies");
        assertEquals(2, lies.size(), run::toString);
        assertEquals(
                Map.of("node", liar.id().toString(), "lie", "two votes in round 1", "file", file.toString()),
                lies.getFirst());
        assertEquals(0, CommandRun.of("inspect", file.toString()).exitCode());
        assertEquals("data", Files.readString(victim));
    }

    @Test
    void shouldRefuseOtherFiles() throws IOException {
        final CommandRun empty = compare(List.of(header), List.of());
        assertTrue(empty.err().contains("other: contains no certificates"), empty::toString);
        final CommandRun later = compare(List.of(header), List.of(header.replace(" 02", " 03")));
        assertTrue(later.err().contains("belongs to another epoch"), later::toString);
    }

    @Test
    void shouldNotPassARecordWithoutCertificates() throws IOException {
        final List<String> record = List.of(header, line(1, false, keys.get(0), keys.get(1), keys.get(2)));
        assertEquals(0, compare(record, record).exitCode());
        final CommandRun run = compare(record, List.of(header, "damaged"));
        assertEquals(1, run.exitCode());
        assertTrue(run.err().contains("other: contains no valid certificate"), run::toString);
    }
}
