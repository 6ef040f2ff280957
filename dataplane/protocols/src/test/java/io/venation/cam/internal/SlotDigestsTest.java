package io.venation.cam.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.cam.MissingFrames;
import io.venation.receipt.Digest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class SlotDigestsTest {
    private final SplittableRandom random = new SplittableRandom(1);

    private List<Digest> frames(final int count) {
        return Stream.generate(
                        () -> new Digest(random.nextLong(), random.nextLong(), random.nextLong(), random.nextLong()))
                .limit(count)
                .toList();
    }

    @Test
    void shouldContainTheSameAsAList() {
        final SlotDigests digests = new SlotDigests();
        final List<Digest> expected = new ArrayList<>();
        final FrameHost list = new MissingFrames() {
            @Override
            public List<Digest> frames(final IntPredicate slots) {
                return expected.stream()
                        .filter(frame -> slots.test(frame.placementSlot()))
                        .toList();
            }
        };
        for (int round = 1; round <= 4; round++) {
            final List<Digest> added = frames(30_000);
            added.forEach(digests::add);
            expected.addAll(added);
            final List<Digest> removed = new ArrayList<>(frames(100)); // it never had these
            expected.removeIf(frame -> random.nextInt(3) == 0 && removed.add(frame));
            digests.removeAll(removed);

            final int divisor = round;
            final IntPredicate slots = slot -> slot % divisor == 0;
            assertEquals(Set.copyOf(list.frames(slots)), Set.copyOf(digests.frames(slots)));
            assertEquals(list.sum(slots), digests.sum(slots));
            assertEquals(expected.size(), digests.count());
            assertEquals(expected.size(), Arrays.stream(digests.slotCounts()).sum());
        }
    }
}
