package io.venation.ring.internal;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import io.venation.frame.internal.OffHeap;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.seal.ResultCode;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.II_Result;
import org.openjdk.jcstress.infra.results.I_Result;

/**
 * Tests what the consumer of a {@link FrameRing} sees while the producer writes. {@code StressTest} runs this class.
 */
public final class FrameRingStress {
    private static final int LAST_WORD_OFFSET = SealedFrameLayout.LENGTH - Long.BYTES;
    private static final int ALL = 16;
    private static final int SOMETHING_ELSE = 9;

    private FrameRingStress() {}

    /** A ring, the claim of its producer, and numbers for its frames. Each number is used only once. */
    public abstract static class NumberedFrames {
        private static final AtomicLong NUMBERS = new AtomicLong(1);

        final FrameRing ring;
        final RingBatch claim = new RingBatch(ALL);
        final long firstNumber = NUMBERS.getAndAdd(ALL);

        NumberedFrames(final FrameRing ring) {
            this.ring = ring;
        }

        final void claim(final int count) {
            ring.tryClaim(claim, count);
            for (int i = 0; i < claim.count(); i++) {
                OffHeap.putU64(claim.address(i), firstNumber + i);
                OffHeap.putU64(claim.address(i) + LAST_WORD_OFFSET, firstNumber + i);
            }
        }

        /** Returns 1 for the first frame of the claim and 2 for the second. */
        final int ordinal(final long number) {
            final long ordinal = number - firstNumber + 1;
            return ordinal > 0 && ordinal < SOMETHING_ELSE ? (int) ordinal : SOMETHING_ELSE;
        }

        /** Polls twice and returns one digit per frame. */
        final int pollOrdinals() {
            final int[] digits = new int[1];
            final FrameRunHandler handler = (address, stride, count) -> {
                for (int i = 0; i < count; i++) {
                    digits[0] = 10 * digits[0] + ordinal(OffHeap.getU64(address + (long) i * stride));
                }
            };
            ring.poll(handler, ALL);
            ring.poll(handler, ALL);
            return digits[0];
        }
    }

    /** Uses each ring for many tests, so that frames start at all positions, and some wrap around its end. */
    public abstract static class UsedRing extends NumberedFrames {
        private static final Queue<FrameRing> RINGS = new ConcurrentLinkedQueue<>();

        UsedRing() {
            final FrameRing used = RINGS.poll();
            super(used == null ? new FrameRing(FrameRing.MIN_CAPACITY) : used);
        }

        @Arbiter
        public final void drain() {
            while (ring.poll((address, stride, count) -> {}, ALL) > 0) {
                // the next test needs an empty ring
            }
            RINGS.add(ring);
        }
    }

    @JCStressTest
    @Outcome(id = "0, 0", expect = ACCEPTABLE, desc = "The poll comes before the commit and sees nothing.")
    @Outcome(id = "1, 1", expect = ACCEPTABLE, desc = "The poll comes after the commit and sees the whole frame.")
    @Outcome(expect = FORBIDDEN, desc = "The poll sees a part of a frame.")
    @State
    public static class ACommittedFrameIsSeenWhole extends UsedRing {
        @Actor
        public void producer() {
            claim(1);
            claim.commit();
        }

        @Actor
        public void consumer(final II_Result seen) {
            ring.poll(
                    (address, stride, count) -> {
                        seen.r2 = ordinal(OffHeap.getU64(address + LAST_WORD_OFFSET));
                        seen.r1 = ordinal(OffHeap.getU64(address));
                    },
                    1);
        }
    }

    @JCStressTest
    @Outcome(id = "0", expect = ACCEPTABLE, desc = "Both polls come before the commit.")
    @Outcome(id = "1", expect = ACCEPTABLE, desc = "The first frame is committed.")
    @Outcome(id = "12", expect = ACCEPTABLE, desc = "The first two frames are committed.")
    @Outcome(id = "123", expect = ACCEPTABLE, desc = "All frames are committed.")
    @Outcome(expect = FORBIDDEN, desc = "Frames are lost, repeated or out of order.")
    @State
    public static class FramesComeInTheirOrder extends UsedRing {
        @Actor
        public void producer() {
            claim(3);
            claim.commit();
        }

        @Actor
        public void consumer(final I_Result seen) {
            seen.r1 = pollOrdinals();
        }
    }

    @JCStressTest
    @Outcome(id = "0", expect = ACCEPTABLE, desc = "Both polls come before the commit.")
    @Outcome(id = "1", expect = ACCEPTABLE, desc = "The first frame is committed.")
    @Outcome(
            id = "13",
            expect = ACCEPTABLE,
            desc = "The first and the last frame are committed. The second one was aborted.")
    @Outcome(expect = FORBIDDEN, desc = "The aborted frame is delivered, or another frame is lost.")
    @State
    public static class AnAbortedFrameIsNeverSeen extends UsedRing {
        @Actor
        public void producer() {
            claim(3);
            claim.abort(1);
            claim.commit();
        }

        @Actor
        public void consumer(final I_Result seen) {
            seen.r1 = pollOrdinals();
        }
    }

    @JCStressTest
    @Outcome(id = "1, 0", expect = ACCEPTABLE, desc = "The ring is still full, so the claim fails.")
    @Outcome(id = "1, 1", expect = ACCEPTABLE, desc = "The claim reuses frames that the consumer has released.")
    @Outcome(expect = FORBIDDEN, desc = "The producer overwrites frames while the consumer reads them.")
    @State
    public static class AClaimGetsNoFrameThatIsBeingRead extends UsedRing {
        private static final int TRIES = 200;

        public AClaimGetsNoFrameThatIsBeingRead() {
            do {
                claim(ALL);
                claim.commit();
            } while (ring.tryClaim(claim, 1) > 0 && abort());
        }

        private boolean abort() {
            claim.abort();
            return true;
        }

        @Actor
        public void producer(final II_Result seen) {
            for (int i = 0; i < TRIES && seen.r2 == 0; i++) {
                if (ring.tryClaim(claim, 1) > 0) {
                    OffHeap.putU64(claim.address(0), -1);
                    OffHeap.putU64(claim.address(0) + LAST_WORD_OFFSET, -1);
                    claim.commit();
                    seen.r2 = 1;
                }
            }
        }

        @Actor
        public void consumer(final II_Result seen) {
            seen.r1 = 1;
            final FrameRunHandler handler = (address, stride, count) -> {
                for (long word = address; word < address + (long) count * stride - Long.BYTES; word += Long.BYTES) {
                    if (OffHeap.getU64(word) == -1) {
                        seen.r1 = SOMETHING_ELSE;
                    }
                }
            };
            ring.poll(handler, 2);
            ring.poll(handler, 2);
        }
    }

    @JCStressTest
    @Outcome(id = "0, 0", expect = ACCEPTABLE, desc = "Both polls come before the commit.")
    @Outcome(
            id = "1, 0",
            expect = ACCEPTABLE,
            desc = "The consumer gets the frame, but does not see yet that the ring is closed.")
    @Outcome(
            id = "1, 1",
            expect = ACCEPTABLE,
            desc = "The consumer gets the frame, and then sees that the ring is closed.")
    @Outcome(expect = FORBIDDEN, desc = "The ring reports that it is closed, but still contains a committed frame.")
    @State
    public static class AClosedRingIsDrainedFirst extends NumberedFrames {
        public AClosedRingIsDrainedFirst() {
            super(new FrameRing(FrameRing.MIN_CAPACITY));
        }

        @Actor
        public void producer() {
            claim(1);
            claim.commit();
            claim(2);
            ring.close();
        }

        @Actor
        public void consumer(final II_Result seen) {
            for (int i = 0; i < 3; i++) {
                final long polled = ring.poll((address, stride, count) -> seen.r1 += count, ALL);
                if (polled == ResultCode.CLOSED) {
                    seen.r2 = 1;
                    return;
                }
            }
        }
    }
}
