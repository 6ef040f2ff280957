package io.venation.aeron.internal.path;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.aeron.internal.path.PathLadder.Step;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class PathLadderTest {
    private final PathLadder ladder = new PathLadder();

    private Step stall(final long second, final boolean mayUseTcp) {
        ladder.onStall(true, true, mayUseTcp, TimeUnit.SECONDS.toNanos(second));
        return ladder.step();
    }

    private Step turn(final long second) {
        ladder.onTurn(TimeUnit.SECONDS.toNanos(second));
        return ladder.step();
    }

    @Test
    void shouldTakeOneStepForTheStallsOfSeveralStreams() {
        assertEquals(Step.SINGLE_DATAGRAMS, stall(0, true));
        assertEquals(Step.SINGLE_DATAGRAMS, stall(1, true));
        assertEquals(Step.SHORT_DATAGRAMS, stall(2, true));
        assertEquals(Step.SHORT_DATAGRAMS, stall(4, false));
        assertEquals(Step.TCP, stall(4, true));
        assertEquals(Step.TCP, turn(63));
        assertEquals(Step.SHORT_DATAGRAMS, turn(64));
        assertEquals(Step.SINGLE_DATAGRAMS, turn(124));
        assertEquals(Step.BATCHES, turn(184));
    }

    @Test
    void shouldWaitTwiceAsLongAfterAFailedReturn() {
        stall(0, true);
        assertEquals(Step.BATCHES, turn(60));
        assertEquals(Step.SINGLE_DATAGRAMS, stall(62, true));
        assertEquals(Step.SINGLE_DATAGRAMS, turn(181));
        assertEquals(Step.BATCHES, turn(182));
        stall(1_000, true);
        assertEquals(Step.BATCHES, turn(1_060));
    }

    @Test
    void shouldSkipTheStepsThatDoNotChangeTheLostData() {
        assertFalse(ladder.onStall(false, false, false, 0));
        assertEquals(Step.BATCHES, ladder.step());
        assertTrue(ladder.onStall(false, true, true, 0));
        assertEquals(Step.SHORT_DATAGRAMS, ladder.step());
        ladder.reset();
        assertTrue(ladder.onStall(false, false, true, 0));
        assertEquals(Step.TCP, ladder.step());
    }
}
