package io.venation.cam.internal;

import io.venation.frame.LatticeFrame;
import io.venation.receipt.Digest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;

/**
 * The digests of the frames on a disk, by placement slot, for a {@link FrameHost}. Each digest takes 32 to 40 bytes of the heap. The time
 * of {@link #sum} does not depend on their number. One thread.
 */
public final class SlotDigests {
    /** The sum of no digests. */
    static final Digest ZERO = new Digest(0, 0, 0, 0);

    private static final int WORD_COUNT = 4;

    /** By slot: the words of its digests. */
    private final long[][] words = new long[LatticeFrame.LENGTH][0];

    private final int[] counts = new int[LatticeFrame.LENGTH];
    private final Digest[] sums = new Digest[LatticeFrame.LENGTH];
    private long count;

    /** Creates an empty object. */
    public SlotDigests() {
        Arrays.fill(sums, ZERO);
    }

    static Digest plus(final Digest one, final Digest other) {
        return new Digest(
                one.word0() + other.word0(),
                one.word1() + other.word1(),
                one.word2() + other.word2(),
                one.word3() + other.word3());
    }

    private static Digest read(final long[] from, final int index) {
        final int at = index * WORD_COUNT;
        return new Digest(from[at], from[at + 1], from[at + 2], from[at + 3]);
    }

    /** Adds a digest that this object does not contain. */
    public void add(final Digest frame) {
        final int slot = frame.placementSlot();
        final int at = counts[slot] * WORD_COUNT;
        if (at == words[slot].length) {
            words[slot] = Arrays.copyOf(words[slot], (counts[slot] + counts[slot] / 4 + 1) * WORD_COUNT);
        }
        words[slot][at] = frame.word0();
        words[slot][at + 1] = frame.word1();
        words[slot][at + 2] = frame.word2();
        words[slot][at + 3] = frame.word3();
        sums[slot] = plus(sums[slot], frame);
        counts[slot]++;
        count++;
    }

    /** Removes digests. Ignores those that this object does not contain. */
    public void removeAll(final Collection<Digest> frames) {
        final Map<Integer, Set<Digest>> bySlot =
                frames.stream().collect(Collectors.groupingBy(Digest::placementSlot, Collectors.toSet()));
        bySlot.forEach((slot, removed) -> {
            final int before = counts[slot];
            count -= before;
            counts[slot] = 0;
            sums[slot] = ZERO;
            for (int i = 0; i < before; i++) {
                final Digest frame = read(words[slot], i);
                if (!removed.contains(frame)) {
                    add(frame); // at this index or a lower one
                }
            }
        });
    }

    /** Returns the number of all digests. */
    public long count() {
        return count;
    }

    /** Returns the number of digests in each slot. */
    public int[] slotCounts() {
        return counts.clone();
    }

    /** Implements {@link FrameHost#frames}. */
    public List<Digest> frames(final IntPredicate slots) {
        final List<Digest> frames = new ArrayList<>();
        for (int slot = 0; slot < counts.length; slot++) {
            if (counts[slot] > 0 && slots.test(slot)) {
                for (int i = 0; i < counts[slot]; i++) {
                    frames.add(read(words[slot], i));
                }
            }
        }
        return frames;
    }

    /** Implements {@link FrameHost#sum}. */
    public Digest sum(final IntPredicate slots) {
        Digest sum = ZERO;
        for (int slot = 0; slot < counts.length; slot++) {
            if (counts[slot] > 0 && slots.test(slot)) {
                sum = plus(sum, sums[slot]);
            }
        }
        return sum;
    }
}
