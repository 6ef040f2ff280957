package io.venation.object;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.hashing.DigestAlgorithm;
import io.venation.object.internal.ContentChunker;
import io.venation.object.internal.FrameLoader;
import io.venation.object.internal.NodeStack;
import io.venation.object.internal.ObjectLayout;
import io.venation.receipt.Digest;
import java.lang.foreign.Arena;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Tests levels that only files of many gigabytes reach, with references to chunks that are never read. */
class NodeStackTest {
    private static final long SEED = 306;
    private static final int CHUNK_COUNT = 120_000;

    private final SplittableRandom random = new SplittableRandom(SEED);

    @Test
    void shouldLeadToEachChunkThroughThreeLevels() {
        try (ObjectFixture objects = new ObjectFixture()) {
            final List<Digest> chunks = chunks();
            final long[] starts = new long[CHUNK_COUNT + 1];
            for (int i = 0; i < CHUNK_COUNT; i++) {
                starts[i + 1] = starts[i] + 1 + random.nextInt(ContentChunker.MAX_LENGTH);
            }
            final Digest root = write(objects, chunks, starts);
            final NodeCursor cursor = cursor(objects);
            cursor.open(root);
            assertEquals(3, cursor.rootLevel());
            assertEquals(starts[CHUNK_COUNT], cursor.length());
            for (int round = 0; round < 20_000; round++) {
                final int chunk = random.nextInt(CHUNK_COUNT);
                final long position = starts[chunk] + random.nextLong(starts[chunk + 1] - starts[chunk]);
                cursor.seek(1, position);
                final int index = NodeCursor.indexOf(cursor.node(1), position - cursor.start(1));
                final long digest = ObjectLayout.referenceDigest(cursor.node(1), index);
                assertEquals(chunks.get(chunk), Digest.read(digest), "seed=" + SEED + " chunk=" + chunk);
                assertEquals(starts[chunk], cursor.start(1) + ObjectLayout.referenceStart(cursor.node(1), index));
            }
            assertEquals(CHUNK_COUNT, objects.walkNodes(root).chunkCount);
            final double fill = CHUNK_COUNT / (double) (objects.store.frameCount() * ObjectLayout.MAX_REFERENCES);
            assertTrue(fill > 0.8, "fill=" + fill);
        }
    }

    @Test
    void shouldLeaveTheOtherNodesWhenAChunkIsAdded() {
        try (ObjectFixture objects = new ObjectFixture()) {
            final List<Digest> chunks = chunks();
            final long[] starts = new long[CHUNK_COUNT + 2];
            for (int i = 0; i < starts.length; i++) {
                starts[i] = i * 10_000L;
            }
            write(objects, chunks, starts);
            final long before = objects.store.frameCount();
            chunks.addFirst(new Digest(1, 2, 3, 4));
            write(objects, chunks, starts);
            final long added = objects.store.frameCount() - before;
            assertTrue(added <= 20, "seed=" + SEED + " added=" + added + " of " + before);
        }
    }

    private List<Digest> chunks() {
        final List<Digest> chunks = new ArrayList<>();
        for (int i = 0; i < CHUNK_COUNT; i++) {
            chunks.add(new Digest(random.nextLong(), random.nextLong(), random.nextLong(), random.nextLong()));
        }
        return chunks;
    }

    private static Digest write(final ObjectFixture objects, final List<Digest> chunks, final long[] starts) {
        final NodeStack stack = new NodeStack(objects.store, ObjectLayout.FILE_MAGIC);
        try (Arena arena = Arena.ofConfined()) {
            final long digest = arena.allocate(ObjectLayout.DIGEST_LENGTH, 8).address();
            for (int i = 0; i < chunks.size(); i++) {
                chunks.get(i).write(digest);
                stack.add(1, digest, starts[i + 1] - starts[i]);
            }
        }
        return stack.finish(1);
    }

    private static NodeCursor cursor(final ObjectFixture objects) {
        return new NodeCursor(
                new FrameLoader(objects.source, objects.kernels, DigestAlgorithm.BLAKE3), ObjectLayout.FILE_MAGIC);
    }
}
