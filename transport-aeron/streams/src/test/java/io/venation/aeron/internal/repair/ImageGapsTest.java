package io.venation.aeron.internal.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ImageGapsTest {
    private static final int MTU = 1_440;
    private static final long MS = 1_000_000;

    private record Range(long position, long endPosition) {}

    private final List<Range> requests = new ArrayList<>();
    private final ImageGaps gaps = new ImageGaps(0);

    private void onData(final int index, final long nowNs) {
        gaps.onData((long) index * MTU, MTU, nowNs, this::request);
    }

    private void request(final long position, final long endPosition) {
        requests.add(new Range(position, endPosition));
    }

    @Test
    void shouldNotRequestWhatAnUnreliableSubscriberHasSkipped() {
        onData(1, 0);
        onData(3, 0);
        gaps.onConsumed(2 * MTU);
        requests.clear();
        gaps.onTurn(1_000 * MS, this::request);
        assertEquals(List.of(new Range(2 * MTU, 3 * MTU)), requests);
    }

    @Test
    void shouldRequestAllGapsAtOnce() {
        onData(0, 0);
        onData(2, 0);
        onData(5, 0);
        assertEquals(List.of(new Range(MTU, 2 * MTU), new Range(3 * MTU, 5 * MTU)), requests);
    }

    @Test
    void shouldRequestWhatAHeartbeatShowsToBeMissing() {
        onData(0, 0);
        gaps.onData(3 * MTU, 0, 0, this::request);
        assertEquals(List.of(new Range(MTU, 3 * MTU)), requests);
        assertEquals(3 * MTU, gaps.highestPosition());
    }

    @Test
    void shouldRepeatARequestAfterTheMeasuredRepairTime() {
        gaps.onRoundTrip(100 * MS);
        onData(1, 0);
        onData(3, 0);
        onData(0, 40 * MS); // the repair took 40 ms
        requests.clear();
        gaps.onTurn(51 * MS, this::request);
        assertEquals(List.of(), requests);
        gaps.onTurn(102 * MS, this::request);
        assertEquals(List.of(new Range(2 * MTU, 3 * MTU)), requests);
        gaps.onTurn(103 * MS, this::request);
        assertEquals(1, requests.size());
        gaps.onTurn(154 * MS, this::request);
        assertEquals(2, requests.size());
    }

    /** The sender answers a measurement after it stood still for 4 s. */
    @Test
    void shouldForgetAPauseOfTheSender() {
        gaps.onRoundTrip(80 * MS);
        onData(1, 0);
        onData(0, 81 * MS);
        gaps.onRoundTrip(4_000 * MS);
        onData(3, 5_000 * MS);
        gaps.onRoundTrip(80 * MS);
        requests.clear();
        gaps.onTurn(5_103 * MS, this::request);
        assertEquals(List.of(new Range(2 * MTU, 3 * MTU)), requests);
    }

    /** Otherwise each later gap would be requested every few milliseconds until its repair arrives. */
    @Test
    void shouldNotTakeALateDatagramForARepair() {
        gaps.onRoundTrip(80 * MS);
        onData(1, 0);
        onData(0, MS);
        onData(3, 2 * MS);
        requests.clear();
        for (int ms = 3; ms < 82; ms++) {
            gaps.onTurn(ms * MS, this::request);
        }
        assertEquals(List.of(), requests);
    }

    /** A sender can create many gaps and answer a request at once. It must not turn this host into a source of floods. */
    @Test
    void shouldLimitTheRateOfItsRequests() {
        gaps.onRoundTrip(1);
        onData(1, 0);
        onData(0, 1);
        for (int i = 3; gaps.count() < ImageGaps.LIMIT; i += 2) {
            onData(i, 1);
        }
        requests.clear();
        for (int ms = 1; ms <= 1_000; ms++) {
            gaps.onTurn(ms * MS, this::request);
        }
        assertTrue(requests.size() <= 100_000, "requests in a second: " + requests.size());
    }

    /** Repairs everything that is requested, with losses and in any order, and compares the list with a set of bits. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void shouldRepairEachLineInTheEnd(final long seed) {
        final Random random = new Random(seed);
        final BitSet received = new BitSet();
        final int count = 20_000;
        long nowNs = 0;
        int next = 0;
        while (next < count || gaps.count() > 0) {
            nowNs += MS;
            gaps.onTurn(nowNs, this::request);
            final List<Range> answered = List.copyOf(requests);
            requests.clear();
            for (final Range range : answered) {
                for (long position = range.position; position < range.endPosition; position += MTU) {
                    if (random.nextInt(4) > 0) {
                        received.set((int) (position / MTU));
                        onData((int) (position / MTU), nowNs);
                    }
                }
            }
            for (int i = 0; i < 20 && next < count; i++, next++) {
                if (random.nextInt(3) > 0 || next == count - 1) {
                    received.set(next);
                    onData(next, nowNs);
                }
            }
            assertTrue(nowNs < 10_000_000 * MS, "seed=" + seed + ": the repair does not end");
        }
        assertEquals(count, received.nextClearBit(0), "seed=" + seed);
    }

    @Test
    void shouldLimitItsMemory() {
        for (int i = 1; i < 4 * ImageGaps.LIMIT; i += 2) {
            onData(i, 0);
        }
        assertEquals(ImageGaps.LIMIT, gaps.count());
        gaps.onData(0, MTU, 0, this::request);
        for (int i = 2; i < 4 * ImageGaps.LIMIT; i++) { // a sender repeats all that is requested
            onData(i, 0);
        }
        assertEquals(0, gaps.count());
    }
}
