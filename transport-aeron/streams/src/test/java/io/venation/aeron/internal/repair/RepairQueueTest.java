package io.venation.aeron.internal.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class RepairQueueTest {
    private final RepairQueue queue = new RepairQueue();

    @Test
    void shouldReturnRangesInTheOrderOfTheirRequests() {
        queue.add(5_000, 100);
        queue.add(1_000, 300);
        assertEquals(5_000, queue.position());
        queue.remove(100);
        assertEquals(1_000, queue.position());
        queue.remove(200);
        assertEquals(1_200, queue.position());
        assertEquals(100, queue.length());
        queue.remove(100);
        assertTrue(queue.isEmpty());
    }

    @Test
    void shouldQueueARangeOnce() {
        queue.add(1_000, 300);
        queue.add(1_000, 300);
        queue.remove(300);
        assertTrue(queue.isEmpty());
        queue.add(1_000, 300);
        assertEquals(1_000, queue.position());
    }

    @Test
    void shouldDropRequestsBeyondItsLimit() {
        for (int i = 0; i < 2 * RepairQueue.LIMIT; i++) {
            queue.add(i, 1);
        }
        for (int i = 0; i < RepairQueue.LIMIT; i++) {
            assertEquals(i, queue.position());
            queue.remove(1);
        }
        assertTrue(queue.isEmpty());
    }

    @Test
    void shouldRepairALongGapOnceWhileItsRestIsRequestedAgain() {
        final RepairQueue gaps = new RepairQueue();
        final int length = 1_000 * 1_440;
        gaps.add(0, length);
        int sentCount = 0;
        for (; !gaps.isEmpty(); sentCount++) {
            final long arrived = Math.max(0, gaps.position() - 10 * 1_440);
            gaps.add(arrived, sentCount < 1_000 ? (int) (length - arrived) : 0);
            gaps.remove(1_440);
        }
        assertEquals(1_000, sentCount);
        gaps.add(length - 1_440, 1_440);
        assertEquals(length - 1_440, gaps.position(), "a lost repair is sent again");
    }
}
