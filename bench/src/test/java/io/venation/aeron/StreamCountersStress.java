package io.venation.aeron;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import io.venation.aeron.internal.stream.StreamCounters;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.JJ_Result;

/**
 * Tests that other threads read consistent values from the counters of a stream. {@code StressTest} runs this class.
 */
public final class StreamCountersStress {
    private StreamCountersStress() {}

    @JCStressTest
    @Outcome(id = "0, 0", expect = ACCEPTABLE, desc = "The reader runs before both updates.")
    @Outcome(id = "0, 2", expect = ACCEPTABLE, desc = "The frames are counted, but not yet their bytes.")
    @Outcome(id = "24576, 2", expect = ACCEPTABLE, desc = "The reader runs after both updates.")
    @Outcome(expect = FORBIDDEN, desc = "The reader sees the bytes without the frames, or a torn value.")
    @State
    public static class BytesAreSeenWithTheirFrames {
        private final PublicationCounters counters = new PublicationCounters(null);
        private final int[] payloadLengths = {12_288, 12_288};

        @Actor
        public void stream() {
            counters.sealed(2, payloadLengths);
        }

        @Actor
        public void reader(final JJ_Result seen) {
            seen.r1 = counters.payloadBytes();
            seen.r2 = counters.framesSealed();
        }
    }

    @JCStressTest
    @Outcome(id = "0, 0", expect = ACCEPTABLE, desc = "Both reads come before the update.")
    @Outcome(id = "0, 1", expect = ACCEPTABLE, desc = "The update comes between the two reads.")
    @Outcome(id = "1, 1", expect = ACCEPTABLE, desc = "Both reads come after the update.")
    @Outcome(expect = FORBIDDEN, desc = "The counter decreases.")
    @State
    public static class ACounterNeverGoesBack {
        private final StreamCounters counters = new StreamCounters(1, null);

        @Actor
        public void stream() {
            counters.add(0, 1);
        }

        @Actor
        public void reader(final JJ_Result seen) {
            seen.r1 = counters.get(0);
            seen.r2 = counters.get(0);
        }
    }
}
