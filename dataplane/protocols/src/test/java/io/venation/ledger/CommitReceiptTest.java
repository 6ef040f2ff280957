package io.venation.ledger;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.hashing.DigestAlgorithm;
import io.venation.internal.codec.ledger.CommitReceiptDecoder;
import io.venation.merkle.InclusionProof;
import io.venation.merkle.MerkleHasher;
import io.venation.merkle.internal.CompactRange;
import io.venation.merkle.internal.MerkleTree;
import io.venation.node.Certificate;
import io.venation.node.Statement;
import io.venation.receipt.Digest;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class CommitReceiptTest {
    private static final int LENGTH_GOAL = 2_048;
    private static final byte[] COMMAND = new byte[100];

    private final TestMember member = TestMember.founder();
    private final EpochHistory history = member.history();

    @AfterEach
    void close() {
        member.close();
    }

    private CommitReceipt receipt() {
        final long client = member.answer(0, TestMember.REGISTER).client();
        member.answer(1, client, 1, 0, COMMAND);
        member.answer(1_000, TestMember.batch(client, 2, 0, true, COMMAND, OrderedMap.put(COMMAND, COMMAND), COMMAND));
        return member.certify(history.network()).get(1);
    }

    @Test
    void shouldProveACommandAndItsResult() {
        final CommitReceipt receipt = CommitReceipt.parse(receipt().toBytes());
        assertTrue(history.isValid(receipt));
        assertArrayEquals(OrderedMap.put(COMMAND, COMMAND), receipt.applied().command());
        assertArrayEquals(new byte[] {OrderedMap.DONE}, receipt.applied().result());
        assertEquals(3, receipt.applied().height());
        assertEquals(1, receipt.applied().index());
        assertFalse(new TestMember(2).history().isValid(receipt), "in another network");
    }

    @Test
    void shouldRefuseAnyOtherBit() {
        final byte[] bytes = receipt().toBytes();
        for (int bit = 0; bit < bytes.length * Byte.SIZE; bit++) {
            final byte[] changed = bytes.clone();
            changed[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
            assertFalse(isValid(changed), "bit=" + bit);
        }
        for (int length = 0; length < bytes.length; length++) {
            final byte[] shorter = Arrays.copyOf(bytes, length);
            assertThrows(IllegalArgumentException.class, () -> CommitReceipt.parse(shorter));
        }
    }

    private boolean isValid(final byte... bytes) {
        try {
            return history.isValid(CommitReceipt.parse(bytes));
        } catch (final IllegalArgumentException e) {
            return false;
        }
    }

    /** A group says how long its entries are. With empty ones, a short receipt could take megabytes, and much time. */
    @Test
    void shouldRefuseManyEmptyEntries() {
        final byte[] bytes = receipt().toBytes();
        final UnsafeBuffer group = new UnsafeBuffer(bytes, CommitReceiptDecoder.BLOCK_LENGTH, Integer.BYTES);
        group.putInt(0, 0xFFFE_0000, ByteOrder.LITTLE_ENDIAN); // number and length of the entries
        final String refusal = assertThrows(IllegalArgumentException.class, () -> CommitReceipt.parse(bytes))
                .getMessage();
        assertEquals("count=65534: must be at most 64", refusal);
    }

    /** After 2³⁰ frames, with a command of 100 bytes among 122, and 3 of 5 signatures. */
    @Test
    void shouldFitIntoTwoKibibytes() {
        final MerkleHasher hasher = new MerkleHasher(DigestAlgorithm.BLAKE3);
        final long size = (1L << 30) - 1;
        final MerkleTree log =
                new MerkleTree(hasher, new CompactRange(hasher, size, Collections.nCopies(30, hasher.empty())));
        final CommandResult applied = new CommandResult(1, 1, size + 1, 0, COMMAND, new byte[1]);
        final MerkleTree commands = new MerkleTree(hasher);
        Collections.nCopies(122, hasher.leaf(applied.toBytes())).forEach(commands::append);
        final Digest root = commands.head().root();
        log.append(CommitReceipt.frameLeaf(hasher, root, root));
        final LedgerState state = new LedgerState(1, 1, size + 1, log.head().root(), root, 1);
        final Statement statement = state.statement(history.network());
        final List<TestMember> members = List.of(member, new TestMember(2), new TestMember(3));
        final CommitReceipt receipt = new CommitReceipt(
                applied,
                commands.inclusionProof(0, 122),
                root,
                root,
                log.inclusionProof(size, size + 1),
                state,
                new Certificate(
                        statement,
                        members.stream().map(each -> each.sign(statement)).toList()));
        assertTrue(receipt.isValid(
                history.network(),
                new Epoch(1, 0, members.stream().map(each -> each.id).toList()),
                Certificate::isValid));
        assertTrue(receipt.toBytes().length <= LENGTH_GOAL, () -> "length=" + receipt.toBytes().length);
        members.subList(1, 3).forEach(TestMember::close);
    }

    /** A state machine chooses its results, so a client could otherwise end an epoch with a command of its own. */
    @Test
    void shouldAcceptAHandOverOnlyFromTheLedgerItself() {
        final Epoch next = new Epoch(2, 1, List.of(new Digest(6, 6, 6, 6)));
        final int length = member.frame.seal(member.close(1, member.id));
        final byte[] close = new byte[length - 128];
        member.frame.entry().getBytes(128, close);
        final CommitReceipt receipt = receipt();
        final InclusionProof proof = receipt.commandProof();
        for (final long client : new long[] {0, 1}) {
            final CommitReceipt handOver = new CommitReceipt(
                    new CommandResult(client, 1, 1, 0, close, next.toBytes()),
                    proof,
                    receipt.commandsRoot(),
                    receipt.frameReceipt(),
                    receipt.frameProof(),
                    receipt.state(),
                    receipt.certificate());
            assertEquals(client == 0 ? next : null, handOver.next());
            assertEquals(history, history.with(handOver), "not signed");
        }
        assertEquals("receipt of command 3 of client 1 at height 3, signed at height 3", receipt.toString());
        assertTrue(new String(receipt.toBytes(), StandardCharsets.ISO_8859_1).startsWith("PL"));
    }
}
