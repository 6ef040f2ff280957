package io.venation.ledger.internal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.ledger.CommitReceipt;
import io.venation.ledger.Epoch;
import io.venation.ledger.LedgerState;
import io.venation.ledger.Recovery;
import io.venation.ledger.TestMember;
import io.venation.ledger.internal.LedgerMessage.Head;
import io.venation.ledger.internal.LedgerMessage.History;
import io.venation.ledger.internal.LedgerMessage.Proof;
import io.venation.ledger.internal.LedgerMessage.Vote;
import io.venation.ledger.internal.LedgerMessage.WantProof;
import io.venation.node.Certificate;
import io.venation.node.internal.Message;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class LedgerCodecTest {
    private static final int OFFSET = 3;

    private final LedgerCodec codec = new LedgerCodec();
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[1 << 16]);
    private final TestMember member = TestMember.founder();

    @AfterEach
    void close() {
        member.close();
    }

    private List<Message> messages() {
        member.answer(1_000, TestMember.REGISTER);
        final LedgerState state = member.machine.state();
        final Certificate.Vote vote =
                member.sign(state.statement(member.history().network()));
        member.answer(1_001, member.candidate(1, member.id));
        member.answer(1_002, member.close(1, member.id));
        final CommitReceipt handOver =
                member.certify(member.history().network()).getLast();
        final Epoch next = new Epoch(1_000_000_000, 0, List.of(member.id));
        final Recovery recovery = new Recovery(
                state,
                new Certificate(state.statement(member.history().network()), List.of(vote)),
                next,
                member.sign(Recovery.statement(member.history().network(), state, next))
                        .signature());
        return List.of(
                new Proof(recovery),
                new LedgerMessage.Confirm(new Recovery(
                        state,
                        recovery.certificate(),
                        next,
                        recovery.signature(),
                        List.of(new Recovery.Confirmation(7, recovery.signature())))),
                new History(List.of(recovery), null, null),
                new BranchMessage.Known(VectorClock.EMPTY.with(member.id, 7)),
                new BranchMessage.Want(VectorClock.EMPTY),
                new BranchMessage.Writes(List.of(write(new byte[] {1}, null), write(null, new byte[0]))),
                new Vote(state, vote.signature()),
                new Head(state, List.of(vote)),
                new WantProof(7),
                new Proof(handOver),
                new History(List.of(handOver, handOver), new Head(state, List.of(vote)), member.id));
    }

    private ProvisionalWrite write(final byte[] value, final byte[] replaced) {
        return new ProvisionalWrite(member.id, VectorClock.EMPTY.with(member.id, 1), new byte[] {2}, value, replaced);
    }

    @Test
    void shouldDecodeEachMessage() {
        final UnsafeBuffer again = new UnsafeBuffer(new byte[1 << 16]);
        for (final Message message : messages()) {
            final int length = codec.encode(message, buffer, OFFSET);
            final Message decoded = codec.decode(buffer, OFFSET, length);
            assertEquals(message.getClass(), decoded.getClass());
            assertEquals(length, codec.encode(decoded, again, OFFSET));
            assertArrayEquals(buffer.byteArray(), again.byteArray());
        }
    }

    @Test
    void shouldRefuseDamagedMessages() {
        final SplittableRandom random = new SplittableRandom(3);
        final List<Message> messages = messages();
        int refusedCount = 0;
        for (int i = 0; i < 50_000; i++) {
            int length = codec.encode(messages.get(random.nextInt(messages.size())), buffer, OFFSET);
            if (random.nextBoolean()) {
                length = random.nextInt(length);
            } else {
                buffer.putByte(OFFSET + random.nextInt(length), (byte) random.nextInt());
            }
            try {
                codec.decode(buffer, OFFSET, length);
            } catch (final IllegalArgumentException e) {
                refusedCount++;
            }
        }
        assertTrue(refusedCount > 10_000, "refusedCount=" + refusedCount);
        final Certificate.Vote vote = member.sign(member.machine.state().statement(member.id));
        assertThrows(
                IllegalArgumentException.class, () -> new Head(member.machine.state(), Collections.nCopies(2, vote)));
    }
}
