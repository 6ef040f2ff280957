package io.venation.cam.internal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.venation.cam.ShardMap;
import io.venation.cam.internal.StoreMessage.Compare;
import io.venation.cam.internal.StoreMessage.FramesStored;
import io.venation.cam.internal.StoreMessage.Offer;
import io.venation.cam.internal.StoreMessage.Reconcile;
import io.venation.cam.internal.StoreMessage.State;
import io.venation.cam.internal.StoreMessage.StoreFrames;
import io.venation.cam.internal.StoreMessage.WantFrames;
import io.venation.node.Signature;
import io.venation.node.internal.Message;
import io.venation.receipt.Digest;
import java.lang.management.ManagementFactory;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class StoreCodecTest {
    private static final int OFFSET = 3;
    /** A connection between two nodes carries no longer message. */
    private static final int NODE_MESSAGE_LIMIT = 65_535;
    /** A short message can announce a long list. */
    private static final long ALLOCATION_LIMIT = 1 << 15;
    /** Bytes of memory for each byte of a message. */
    private static final int ALLOCATION_FACTOR = 8;

    private final StoreCodec codec = new StoreCodec();
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[1 << 17]);
    private final SplittableRandom random = new SplittableRandom(3);

    private Digest digest() {
        return new Digest(random.nextLong(), random.nextLong(), random.nextLong(), random.nextLong());
    }

    private List<Digest> digests(final int count) {
        return Stream.generate(this::digest).limit(count).toList();
    }

    private StoreFrames request(final int frameCount) {
        return new StoreFrames(
                random.nextLong(),
                7,
                random.nextBoolean(),
                digests(frameCount).stream()
                        .map(frame -> new Offer(frame, random.nextInt(9)))
                        .toList());
    }

    private List<StoreMessage> messages() {
        final ShardMap map = ShardMap.first(3, digests(3));
        return List.of(
                request(0),
                request(5),
                new FramesStored(random.nextLong(), 5, new Signature(digest(), digest(), digest())),
                new Compare(255, digest()),
                new Reconcile(255, new byte[] {1, 2, 3}),
                new WantFrames(6, digests(5)),
                new State(map, 4, 2, null),
                new State(map, 4, 4, digest()));
    }

    @Test
    void shouldDecodeEachMessage() {
        final UnsafeBuffer again = new UnsafeBuffer(new byte[buffer.capacity()]);
        for (final StoreMessage message : messages()) {
            final int length = codec.encode(message, buffer, OFFSET);
            final StoreMessage decoded = (StoreMessage) codec.decode(buffer, OFFSET, length);
            if (!(message instanceof Reconcile)) { // arrays have no equals
                assertEquals(message, decoded);
            }
            assertEquals(length, codec.encode(decoded, again, OFFSET));
            assertArrayEquals(buffer.byteArray(), again.byteArray());
        }
    }

    @Test
    void shouldFitMostFramesIntoAMessageBetweenNodes() {
        assertTrue(codec.encode(request(StoreMessage.FRAME_LIMIT), buffer, OFFSET) <= NODE_MESSAGE_LIMIT);
        final WantFrames request = new WantFrames(6, digests(StoreMessage.FRAME_LIMIT));
        assertTrue(codec.encode(request, buffer, OFFSET) <= NODE_MESSAGE_LIMIT);
    }

    /** A damaged message is refused, or is another valid one. */
    @Test
    @Tag("nightly")
    void shouldRefuseDamagedMessagesWithLittleMemory() {
        decodeDamagedMessages(Long.MAX_VALUE); // the JVM allocates memory when it runs a line for the first time
        decodeDamagedMessages(ALLOCATION_LIMIT);
        assertThrows(IllegalArgumentException.class, () -> codec.decode(buffer, OFFSET, 0));
    }

    private void decodeDamagedMessages(final long allocationLimit) {
        final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        final List<StoreMessage> messages = messages();
        int refusedCount = 0;
        for (int i = 0; i < 50_000; i++) {
            int length = codec.encode(messages.get(random.nextInt(messages.size())), buffer, OFFSET);
            switch (random.nextInt(3)) {
                case 0 -> length = random.nextInt(length);
                case 1 -> damage(random.nextInt(length), 1);
                default -> damage(random.nextInt(Math.min(length, 64)), 4); // lengths and counts
            }
            final long before = threads.getCurrentThreadAllocatedBytes();
            Message decoded = null;
            try {
                decoded = codec.decode(buffer, OFFSET, length);
            } catch (final IllegalArgumentException e) {
                refusedCount++;
            }
            final long allocated = threads.getCurrentThreadAllocatedBytes() - before;
            assertTrue(
                    allocated - (long) ALLOCATION_FACTOR * length <= allocationLimit,
                    "allocated=" + allocated + " length=" + length);
            if (decoded != null) {
                codec.encode(decoded, buffer, OFFSET);
            }
        }
        assertTrue(refusedCount > 10_000, "refusedCount=" + refusedCount);
    }

    private void damage(final int from, final int count) {
        for (int i = from; i < from + count; i++) {
            buffer.putByte(OFFSET + i, (byte) random.nextInt());
        }
    }

    @Test
    void shouldRefuseInvalidMessages() {
        final Digest digest = digest();
        assertThrows(IllegalArgumentException.class, () -> request(StoreMessage.FRAME_LIMIT + 1));
        assertThrows(IllegalArgumentException.class, () -> new WantFrames(1, Collections.nCopies(2, digest)));
        assertThrows(
                IllegalArgumentException.class,
                () -> new StoreFrames(1, 1, false, List.of(new Offer(digest, 1), new Offer(digest, 2))));
        assertThrows(IllegalArgumentException.class, () -> new Offer(digest, -1));
        assertThrows(IllegalArgumentException.class, () -> new Compare(ShardMap.SHARD_LIMIT, digest));
        final ShardMap map = ShardMap.first(3, List.of(digest));
        assertThrows(IllegalArgumentException.class, () -> new State(map, 1, 2, null));
    }
}
