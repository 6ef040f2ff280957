package io.venation.consensus.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.node.Signature;
import io.venation.receipt.Digest;
import org.junit.jupiter.api.Test;

final class CommandPoolTest {
    @Test
    void shouldLimitTheFramesOfManyNodesAndStillAcceptOneOfEach() {
        final CommandPool pool = new CommandPool();
        for (int node = 0; node < 1_000; node++) {
            final Digest from = new Digest(node, 0, 0, 0);
            assertTrue(pool.hasSpace(from, false));
            for (int i = 0; pool.hasSpace(from, false); i++) {
                pool.add(new Digest(node, i, 1, 0), new CommandFrame(from, i, new byte[1], Signature.NONE), from, 0);
            }
        }
        assertEquals(64 * 128 + (1_000 - 64), pool.length());
        assertTrue(pool.hasSpace(new Digest(999, 0, 0, 0), true), "a member keeps its own limit");
    }
}
