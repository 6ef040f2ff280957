package io.venation.guest.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.hashing.Kernels;
import io.venation.receipt.Digest;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.junit.jupiter.api.Test;

final class ProofOfWorkTest {
    private static final int ZERO_BITS = 8;
    private static final Digest NETWORK = Digest.of((byte) 1);
    private static final Digest BEACON = Digest.of((byte) 2);
    private static final Digest NODE = Digest.of((byte) 3);
    private static final Digest OTHER = Digest.of((byte) 4);

    private static ProofOfWork work(final Digest network) {
        return new ProofOfWork(Kernels.select(), network, ZERO_BITS, ProofOfWork.BATCH_COUNT);
    }

    /** Hashes a frame that is made as the Javadoc describes it. */
    private static Digest digest(final long nonce) {
        final ByteBuffer frame = ByteBuffer.allocate(12_288).order(ByteOrder.LITTLE_ENDIAN);
        for (int part = 0; part < 12; part++) {
            frame.position(1_024 * part).putLong(nonce);
            for (final Digest digest : new Digest[] {NETWORK, BEACON, NODE}) {
                digest.write(frame.array(), frame.position());
                frame.position(frame.position() + 32);
            }
        }
        return Digest.of(frame.array());
    }

    @Test
    void shouldFindTheFirstProof() {
        final ProofOfWork work = work(NETWORK);
        work.open(BEACON, NODE);
        long expected = 0;
        while (!digest(expected).toString().startsWith("00")) {
            expected++;
        }
        long first = 0;
        while (work.find(first) == ProofOfWork.NOT_FOUND) {
            first += ProofOfWork.BATCH_COUNT;
        }
        assertEquals(expected, work.find(first));
        assertEquals(digest(expected), work.check(expected));
        final ProofOfWork checking = new ProofOfWork(Kernels.select(), NETWORK, ZERO_BITS, 1);
        checking.open(BEACON, NODE);
        assertEquals(digest(expected), checking.check(expected));
        assertNull(checking.check(expected + (1L << 40)));
    }

    @Test
    void shouldBeValidForOneNodeNetworkAndBeacon() {
        final ProofOfWork work = work(NETWORK);
        final ProofOfWork otherNetwork = work(OTHER);
        int otherCount = 0;
        int count = 0;
        work.open(BEACON, NODE);
        for (long nonce = 0; nonce < 20_000; nonce++) {
            if (work.check(nonce) != null) {
                count++;
                otherNetwork.open(BEACON, NODE);
                otherCount += otherNetwork.check(nonce) == null ? 0 : 1;
                work.open(OTHER, NODE);
                otherCount += work.check(nonce) == null ? 0 : 1;
                work.open(BEACON, OTHER);
                otherCount += work.check(nonce) == null ? 0 : 1;
                work.open(BEACON, NODE);
            }
        }
        assertTrue(count > 40 && count < 120, "of 20,000 nonces, " + count + " are proofs");
        assertTrue(otherCount < 10, otherCount + " proofs are also valid elsewhere"); // by chance, about one
    }
}
