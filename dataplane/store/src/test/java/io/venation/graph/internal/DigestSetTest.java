package io.venation.graph.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.receipt.Digest;
import java.lang.foreign.Arena;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class DigestSetTest {
    @Test
    void shouldBeSortedAndHaveEachDigestOnce() {
        for (long seed = 0; seed < 200; seed++) {
            final SplittableRandom random = new SplittableRandom(seed);
            final int count = random.nextInt(1 << random.nextInt(1, 13));
            final long different = random.nextLong(1, 1L << random.nextInt(1, 40));
            final TreeSet<String> model = new TreeSet<>();
            try (Arena arena = Arena.ofConfined()) {
                final long digests = arena.allocate(32L * count + 1).address();
                for (int i = 0; i < count; i++) {
                    final Digest digest = new Digest(0, random.nextLong(different), random.nextLong(2), 5);
                    digest.write(digests + 32L * i);
                    model.add(digest.toString());
                }
                try (DigestSet set = new DigestSet(digests, count)) {
                    assertEquals(model.size(), set.count(), "seed=" + seed);
                    int index = 0;
                    for (final String digest : model) {
                        assertEquals(digest, Digest.read(set.digest(index)).toString(), "seed=" + seed);
                        assertEquals(index, set.lowerBound(set.digest(index), 0), "seed=" + seed);
                        index++;
                    }
                }
            }
        }
    }

    @Test
    void shouldSortDigestsThatAreAllEqualInGoodTime() {
        try (Arena arena = Arena.ofConfined();
                DigestSet set = new DigestSet(arena.allocate(32L * 300_000).address(), 300_000)) {
            assertEquals(1, set.count());
            assertTrue(set.lowerBound(set.digest(0), 0) == 0);
        }
    }
}
