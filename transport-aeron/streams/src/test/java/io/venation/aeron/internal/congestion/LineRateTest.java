package io.venation.aeron.internal.congestion;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.aeron.internal.congestion.SimulatedLine.Flow;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LineRateTest {
    @ParameterizedTest
    @CsvSource({
        "100, 40, 0, 0, 0.97",
        "100, 40, 0.01, 0, 0.97",
        "400, 40, 0.001, 0, 0.97",
        "1000, 5, 0.001, 0, 0.97",
        "2, 150, 0.02, 0, 0.9",
        "100, 40, 0.001, 30, 0.9",
        "100, 0, 0, 0, 0.97",
        "100, 40, 0.05, 0, 0.9",
        "100, 40, 0.1, 0, 0.85",
        "100, 1, 0.05, 0, 0.9"
    })
    void shouldFillALine(
            final double megabits, final long delayMs, final double loss, final long pauseMs, final double share) {
        final SimulatedLine line = new SimulatedLine(megabits, delayMs, 40, loss, 1);
        final Flow flow = line.add(pauseMs);
        line.run(3_000);
        final long before = flow.arrivedBytes;
        line.run(10_000);
        final double reached = (flow.arrivedBytes - before) / line.capacity(10_000);
        assertTrue(reached > share * (1 - loss), "share of the line: " + reached);
    }

    @Test
    void shouldReachTheRateOfTheLineInASecond() {
        final SimulatedLine line = new SimulatedLine(400, 40, 40, 0, 1);
        final Flow flow = line.add(0);
        line.run(1_000);
        final long before = flow.arrivedBytes;
        line.run(200);
        assertTrue(flow.arrivedBytes - before > 0.95 * line.capacity(200));
        // TCP's BBR has up to 2.89 times bandwidth × delay under way when it learns that the line is full.
        assertTrue(flow.droppedBytes < line.capacity(120), "dropped: " + flow.droppedBytes);
    }

    @ParameterizedTest
    @CsvSource({"5, 0.9", "20, 0.85", "60, 0.6"})
    @Tag("slow")
    void shouldFillALineBetweenBusyMachines(final long waitMs, final double share) {
        for (int seed = 1; seed <= 10; seed++) {
            final SimulatedLine line = new SimulatedLine(400, 40, 40, 0, seed);
            final Flow flow = line.addBusy(waitMs);
            line.run(3_000);
            final long before = flow.arrivedBytes;
            line.run(10_000);
            final double reached = (flow.arrivedBytes - before) / line.capacity(10_000);
            assertTrue(reached > share, "seed " + seed + ", share of the line: " + reached);
        }
    }

    /** The first seconds of a process look like this. The stream must not take late threads for a full line. */
    @Test
    void shouldStartQuicklyBetweenBusyMachines() {
        int slowCount = 0;
        for (int seed = 1; seed <= 40; seed++) {
            final SimulatedLine line = new SimulatedLine(400, 40, 40, 0.001, seed);
            final Flow flow = line.addBusy(40);
            flow.latenessNs = 24 * SimulatedLine.MS;
            line.run(1_500);
            slowCount += flow.rate.bandwidth() * 8_000 < 250 ? 1 : 0;
        }
        assertTrue(slowCount <= 4, "slow starts: " + slowCount);
    }

    @Test
    void shouldLeaveTheQueueShort() {
        final SimulatedLine line = new SimulatedLine(100, 40, 40, 0, 1);
        final Flow flow = line.add(0);
        line.run(2_000);
        final long before = flow.droppedBytes;
        line.run(20_000);
        assertTrue(flow.droppedBytes - before < 0.002 * line.capacity(20_000), "dropped: " + flow.droppedBytes);
    }

    /** The receiver's clock begins again at 0, and the line is faster than before. */
    @Test
    void shouldFollowTheLineAfterTheReceiverHasRestarted() {
        final SimulatedLine line = new SimulatedLine(20, 40, 40, 0, 1);
        final Flow flow = line.add(0);
        flow.clockOffsetNs = 3_600_000 * SimulatedLine.MS;
        line.run(3_000);
        flow.clockOffsetNs = 0;
        line.setRate(100);
        line.run(5_000);
        final long before = flow.arrivedBytes;
        line.run(1_000);
        assertTrue(flow.arrivedBytes - before > 0.9 * line.capacity(1_000));
    }

    @Test
    void shouldContinueAtItsRateAfterACut() {
        final SimulatedLine line = new SimulatedLine(100, 40, 40, 0.001, 1);
        final Flow flow = line.add(0);
        line.run(3_000);
        line.isCut = true;
        line.run(15_000);
        line.isCut = false;
        line.run(500);
        final long before = flow.arrivedBytes;
        line.run(1_000);
        final double share = (flow.arrivedBytes - before) / line.capacity(1_000);
        assertTrue(share > 0.9, "share of the line: " + share);
    }

    /** Little arrives after a pause of the application. This tells nothing about the line. */
    @Test
    @Tag("slow")
    void shouldKeepItsRateIfTheApplicationPauses() {
        for (int seed = 1; seed <= 20; seed++) {
            final SimulatedLine line = new SimulatedLine(400, 40, 40, 0, seed);
            final Flow flow = line.add(0);
            line.run(3_000);
            for (int pause = 0; pause < 60; pause++) {
                flow.isIdle = pause % 2 == 0;
                line.run(60 + 7 * pause % 120);
                final double share = flow.rate.bandwidth() * 8_000 / 400;
                assertTrue(share > 0.4, "seed " + seed + ", pause " + pause + ", rate: " + share);
            }
        }
    }

    /** A process whose code is not compiled yet looks like a slow line. So does a line that others have filled. */
    @Test
    void shouldSoonUseALineThatHasBecomeMuchFaster() {
        for (int seed = 1; seed <= 10; seed++) {
            final SimulatedLine line = new SimulatedLine(10, 40, 40, 0, seed);
            final Flow flow = line.add(0);
            line.run(3_000);
            line.setRate(400);
            line.run(2_500);
            final long before = flow.arrivedBytes;
            line.run(1_000);
            final double share = (flow.arrivedBytes - before) / line.capacity(1_000);
            assertTrue(share > 0.9, "seed " + seed + ", share of the line: " + share);
        }
    }

    /** The line was not idle for lack of processor time, so a burst would only overflow its queue. */
    @Test
    void shouldNotCatchUpAfterItHadNothingToSend() {
        final SimulatedLine line = new SimulatedLine(400, 40, 40, 0, 1);
        final Flow flow = line.add(0);
        line.run(3_000);
        final long before = flow.droppedBytes;
        for (int pause = 0; pause < 20; pause++) {
            flow.isIdle = pause % 2 == 0;
            line.run(flow.isIdle ? 150 : 500);
        }
        assertEquals(before, flow.droppedBytes);
    }

    @Test
    void shouldRespectALimit() {
        for (final long bytesPerSecond : new long[] {1_000, 1_000_000, 10_000_000}) {
            final LineRate rate = new LineRate(bytesPerSecond / 1e9, 1, 0);
            long sent = 0;
            for (long nowNs = 0; nowNs < 10_000 * SimulatedLine.MS; nowNs += SimulatedLine.MS) {
                final int budget = Math.max(0, rate.budget(nowNs));
                rate.onSent(budget);
                sent += budget;
                rate.onArrival(sent, nowNs, nowNs);
            }
            assertTrue(sent <= 10 * bytesPerSecond + 64 * 1024, bytesPerSecond + ": " + sent);
        }
    }

    @Test
    void shouldNotFloodASlowLine() {
        final SimulatedLine line = new SimulatedLine(2, 50, 100, 0, 1);
        final Flow flow = line.add(0);
        line.run(5_000);
        final long before = flow.droppedBytes;
        line.run(20_000);
        final double share = (flow.droppedBytes - before) / line.capacity(20_000);
        assertTrue(share < 0.05, "dropped share: " + share);
    }

    @Test
    void shouldShareALine() {
        final SimulatedLine line = new SimulatedLine(100, 40, 40, 0.001, 1);
        final Flow first = line.add(0);
        line.run(5_000);
        final Flow second = line.add(0);
        line.run(10_000);
        final long firstBytes = first.arrivedBytes;
        final long secondBytes = second.arrivedBytes;
        line.run(20_000);
        final double firstShare = (first.arrivedBytes - firstBytes) / line.capacity(20_000);
        final double secondShare = (second.arrivedBytes - secondBytes) / line.capacity(20_000);
        assertTrue(firstShare > 0.3 && secondShare > 0.3, firstShare + " and " + secondShare);
    }
}
