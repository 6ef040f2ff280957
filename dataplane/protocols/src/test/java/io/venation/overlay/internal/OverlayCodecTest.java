package io.venation.overlay.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.venation.node.internal.Payload;
import io.venation.overlay.Member;
import io.venation.overlay.internal.OverlayMessage.News;
import io.venation.overlay.internal.OverlayMessage.State;
import java.lang.management.ManagementFactory;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class OverlayCodecTest {
    private static final int OFFSET = 3;
    private static final int MUTATED_COUNT = Integer.getInteger("venation.overlay.mutated", 10_000);
    /** A message with 100 signatures takes the most for its length, because the codec hashes their keys. */
    private static final long ALLOCATION_LIMIT = 1 << 18;
    /** Bytes of memory for each byte of a message. */
    private static final int ALLOCATION_FACTOR = 8;

    private final OverlayCodec codec = new OverlayCodec();
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[1 << 20]);

    @Test
    void shouldDecodeEachMessage() {
        for (long seed = 0; seed < 300; seed++) {
            for (final OverlayMessage message : new OverlayMessages(new SplittableRandom(seed)).all()) {
                final int length = codec.encode(message, buffer, OFFSET);
                assertEquals(message, codec.decode(buffer, OFFSET, length), "seed=" + seed);
            }
        }
    }

    @Test
    void shouldStateTheLongestMessage() {
        final OverlayMessages messages = new OverlayMessages(new SplittableRandom(1));
        assertEquals(
                OverlayCodec.MAX_LENGTH,
                codec.encode(messages.body(AuthenticatedMessage.CHAIN_LIMIT, Payload.LENGTH_LIMIT), buffer, OFFSET));
        final Member longest = new Member(
                messages.digest(),
                "a".repeat(Member.ADDRESS_LIMIT),
                "z".repeat(Member.ZONE_LIMIT),
                1,
                messages.signature(),
                Member.State.ALIVE);
        final News news = new News(Collections.nCopies(News.LIMIT, longest));
        assertTrue(codec.encode(news, buffer, OFFSET) <= OverlayCodec.MAX_LENGTH);
        final State longer = new State(1, Collections.nCopies(State.LIMIT + 1, longest));
        assertThrows(IllegalArgumentException.class, () -> codec.encode(longer, buffer, OFFSET));
    }

    @Test
    @Tag("nightly")
    void shouldRefuseDamagedMessagesWithLittleMemory() {
        decodeDamagedMessages(Long.MAX_VALUE); // the JVM allocates memory when it runs a line for the first time
        decodeDamagedMessages(ALLOCATION_LIMIT);
        assertThrows(IllegalArgumentException.class, () -> codec.decode(buffer, OFFSET, 0));
    }

    private void decodeDamagedMessages(final long allocationLimit) {
        final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        final SplittableRandom random = new SplittableRandom(2);
        int refusedCount = 0;
        List<OverlayMessage> messages = List.of();
        for (int i = 0; i < MUTATED_COUNT; i++) {
            if (i % 1_000 == 0) {
                messages = new OverlayMessages(random).all();
            }
            int length = codec.encode(messages.get(random.nextInt(messages.size())), buffer, OFFSET);
            switch (random.nextInt(4)) {
                case 0 -> length = random.nextInt(length);
                case 1 -> randomize(OFFSET + random.nextInt(length), 1 + random.nextInt(4), random);
                case 2 -> randomize(OFFSET + random.nextInt(Math.min(length, 64)), 2, random); // lengths and counts
                default -> randomize(OFFSET + 8, length - 8, random); // everything behind the header
            }
            final long before = threads.getCurrentThreadAllocatedBytes();
            try {
                codec.decode(buffer, OFFSET, length);
            } catch (final IllegalArgumentException e) {
                refusedCount++;
            }
            final long allocated = threads.getCurrentThreadAllocatedBytes() - before;
            assertTrue(
                    allocated - (long) ALLOCATION_FACTOR * length <= allocationLimit,
                    "allocated=" + allocated + " length=" + length);
        }
        assertTrue(refusedCount > MUTATED_COUNT / 4, "refusedCount=" + refusedCount);
    }

    private void randomize(final int from, final int count, final SplittableRandom random) {
        for (int i = from; i < Math.min(from + count, buffer.capacity()); i++) {
            buffer.putByte(i, (byte) random.nextInt());
        }
    }
}
