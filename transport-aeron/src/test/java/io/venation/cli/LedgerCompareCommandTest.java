package io.venation.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares records that the test writes as FORMATS.md and WIRE.md define them. */
final class LedgerCompareCommandTest {
    private static final Digest NETWORK = new Digest(1, 2, 3, 4);
    private static final Digest EPOCH_ID = new Digest(5, 6, 7, 0);
    private static final String HEADER = "venation-certificates-1 " + NETWORK + " 2 " + EPOCH_ID;

    @TempDir
    private Path folder;

    private NodeKey key(final String name) throws IOException {
        return new KeyDirectory(folder.resolve(name), new char[0]).key();
    }

    /** Returns a certificate of round 1 with one vote. If the owner is not the signer, the vote is forged. */
    private static String line(final long block, final NodeKey owner, final NodeKey signer) {
        final byte[] id = new Digest(block, 0, 0, 0).toBytes();
        final Digest value = Digest.of(ByteBuffer.allocate(72).put(id).array());
        final Statement vote = new Statement(NETWORK, 2, Statement.Kind.VOTE, new Digest(1, 5, 6, 7), value);
        return Base64.getEncoder()
                .encodeToString(ByteBuffer.allocate(196)
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .put(HexFormat.of().parseHex("000007000b000100")) // Progress
                        .putInt(180)
                        .putLong(1)
                        .put(id)
                        .put(new byte[40]) // the parent has round 0, and no block is decided
                        .putShort((short) 96)
                        .putShort((short) 1)
                        .put(owner.publicKey())
                        .put(signer.sign(vote.toBytes()))
                        .array());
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
    void shouldProveOnlyTheRealLiar() throws IOException {
        final NodeKey liar = key("liar");
        final NodeKey honest = key("honest");
        final String second = line(2, liar, liar);
        final CommandRun run = compare(
                List.of(HEADER, line(1, liar, liar), line(1, honest, honest)),
                List.of(HEADER, second.substring(0, 100), "", "\0".repeat(20_000), line(2, honest, liar), second));
        assertEquals(1, run.exitCode(), run::toString);
        final String file =
                folder.resolve("evidence/" + liar.id() + ".evidence").toString();
        assertEquals(
                List.of(Map.of("node", liar.id().toString(), "lie", "two votes in round 1", "file", file)),
                Json.parse(run.out()).get("lies"));
        assertEquals(0, CommandRun.of("inspect", file).exitCode());
    }

    @Test
    void shouldRefuseOtherFiles() throws IOException {
        final CommandRun empty = compare(List.of(HEADER), List.of());
        assertTrue(empty.err().contains("other: contains no certificates"), empty::toString);
        final CommandRun later = compare(List.of(HEADER), List.of(HEADER.replace(" 2 ", " 3 ")));
        assertTrue(later.err().contains("belongs to another epoch"), later::toString);
    }
}
