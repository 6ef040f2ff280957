package io.venation.aeron.internal.path;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs a monitor on a simulated path with a simulated clock. */
final class PathMonitorTest {
    private static final long SEED = 8_899;
    private static final long NS_PER_MS = 1_000_000;

    private record Reply(long dueMs, long order, int round, int mtu) {}

    private final class Path implements PathMonitor.Probes {
        private final PathMonitor monitor = new PathMonitor(this);
        private final PriorityQueue<Reply> replies =
                new PriorityQueue<>(Comparator.comparingLong(Reply::dueMs).thenComparingLong(Reply::order));
        private final int roundTripMs;
        private int mtu;
        private double loss;
        private boolean hasTcp = true;
        private boolean isIdle;
        /** The peer answers nothing before this time. */
        private long pausedUntilMs;

        private long nowMs = 1_000_000;
        private long order;
        private long udpBytes;

        Path(final int mtu, final int roundTripMs) {
            this.mtu = mtu;
            this.roundTripMs = roundTripMs;
            monitor.restart(MtuSearch.JUMBO_MTU);
        }

        @Override
        public void sendUdp(final int round, final int probeMtu) {
            udpBytes += probeMtu;
            if (probeMtu <= mtu && random.nextDouble() >= loss && random.nextDouble() >= loss) {
                answer(round, probeMtu);
            }
        }

        @Override
        public void sendTcp(final int round) {
            if (hasTcp) {
                answer(round, 0);
            }
        }

        private void answer(final int round, final int probeMtu) {
            replies.add(new Reply(Math.max(pausedUntilMs, nowMs + roundTripMs), order++, round, probeMtu));
        }

        @Override
        public int takeUsedMtu() {
            return isIdle ? 0 : monitor.mtu();
        }

        private void step() {
            nowMs++;
            while (!replies.isEmpty() && replies.peek().dueMs <= nowMs) {
                final Reply reply = replies.remove();
                if (reply.mtu == 0) {
                    monitor.onTcpReply(reply.round, nowMs * NS_PER_MS);
                } else {
                    monitor.onUdpReply(reply.round, reply.mtu, nowMs * NS_PER_MS);
                }
            }
            monitor.onTurn(nowMs * NS_PER_MS);
        }

        void reach(final BooleanSupplier condition, final long limitMs) {
            for (long i = 0; !condition.getAsBoolean(); i++) {
                assertTrue(i < limitMs, () -> "mtu=" + mtu + ", found " + monitor.mtu() + ", " + monitor.state());
                step();
            }
        }

        void keep(final BooleanSupplier condition, final long durationMs) {
            for (long i = 0; i < durationMs; i++) {
                step();
                assertTrue(condition.getAsBoolean(), () -> "found " + monitor.mtu() + ", " + monitor.state());
            }
        }

        boolean isExact() {
            return monitor.state() == UdpState.WORKS && monitor.mtu() == mtu;
        }

        Path settled() {
            reach(() -> isExact() && !monitor.isSearching(), 60_000);
            return this;
        }

        boolean isAnswering(final boolean isTcp) {
            return monitor.isAnswering(isTcp, nowMs * NS_PER_MS);
        }
    }

    private final Random random = new Random(SEED);

    @Test
    void shouldFindEachMtuExactly() {
        for (int i = 0; i < 200; i++) {
            final Path path = new Path(
                    i < 2 ? 1_280 + i : random.nextInt(1_280, i % 2 == 0 ? 1_501 : 9_001), random.nextInt(1, 700));
            path.reach(() -> !path.monitor.isSearching(), 60_000);
            assertEquals(path.mtu, path.monitor.mtu(), "seed=" + SEED);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1_500, 9_000})
    void shouldKnowAUsualMtuAfterOneRoundTrip(final int mtu) {
        final Path path = new Path(mtu, 80);
        path.reach(path::isExact, 82);
    }

    @Test
    void shouldFollowAPathThatShrinksAndGrows() {
        final Path path = new Path(1_500, 80).settled();
        path.mtu = 1_400;
        path.reach(() -> path.monitor.mtu() <= 1_400, 2_000);
        path.settled().mtu = 1_492;
        path.reach(path::isExact, 70_000);
    }

    @Test
    void shouldNoticeThatUdpStopsAndReturns() {
        final Path path = new Path(1_500, 80).settled();
        path.mtu = 0;
        path.reach(() -> path.monitor.state() == UdpState.BLOCKED, 2_000);
        path.keep(() -> path.monitor.state() == UdpState.BLOCKED && path.isAnswering(true), 100_000);
        assertFalse(path.isAnswering(false));
        path.mtu = 1_420;
        path.reach(() -> path.monitor.state() == UdpState.WORKS, 2_000);
        path.settled();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1_200})
    void shouldFindAPathBlockedFromTheStart(final int mtu) {
        final Path path = new Path(mtu, 80);
        path.isIdle = true;
        path.reach(() -> path.monitor.state() == UdpState.BLOCKED, 1_500);
    }

    @Test
    void shouldChangeNothingWhileBothTransportsAreCut() {
        final Path path = new Path(1_500, 80).settled();
        final BooleanSupplier isUnchanged = () -> path.monitor.state() == UdpState.WORKS && path.monitor.mtu() == 1_500;
        path.mtu = 0;
        path.pausedUntilMs = path.nowMs + 20_000; // TCP delivers its probes afterwards, all at once
        path.keep(isUnchanged, 20_000);
        assertFalse(path.isAnswering(false));
        path.mtu = 1_500;
        path.keep(isUnchanged, 10_000);
        assertTrue(path.isAnswering(false));
    }

    @Test
    void shouldProbeUdpAgainIfTcpIsNoLongerForced() {
        final Path path = new Path(1_500, 10);
        path.monitor.probesUdp(false);
        path.keep(() -> path.udpBytes == 0 && path.isAnswering(true), 10_000);
        path.monitor.probesUdp(true);
        path.settled();
    }

    /** A client waits 4.5 s and six round trips for its stream, which needs one of them. */
    @ParameterizedTest
    @ValueSource(ints = {300, 800, 2_000})
    void shouldFallBackInTimeOnALongPath(final int roundTripMs) {
        final Path path = new Path(0, roundTripMs);
        path.reach(() -> path.monitor.state() == UdpState.BLOCKED, 1_000 + 5L * roundTripMs);
        assertEquals(roundTripMs * NS_PER_MS, path.monitor.roundTripNs());
    }

    @Test
    void shouldKeepUdpWithoutAnswersOverTcp() {
        final Path path = new Path(0, 10);
        path.hasTcp = false;
        path.keep(() -> path.monitor.state() == UdpState.UNKNOWN, 60_000);
        assertFalse(path.isAnswering(false));
    }

    @Test
    void shouldKeepItsDecisionsOnALossyPath() {
        final Path path = new Path(1_500, 80).settled();
        path.loss = 0.1;
        path.keep(path::isExact, 3_600_000);
    }

    @Test
    void shouldSendLittleOnAnIdlePath() {
        final Path path = new Path(9_000, 1).settled();
        path.isIdle = true;
        path.udpBytes = 0;
        path.keep(path::isExact, 100_000);
        assertTrue(path.udpBytes > 0 && path.udpBytes <= 100 * 300, "bytes: " + path.udpBytes);
    }

    @Test
    void shouldIgnoreRepliesToNoProbe() {
        final Path path = new Path(1_400, 10).settled();
        path.monitor.onUdpReply(path.monitor.round() + 1, 1_500, path.nowMs * NS_PER_MS);
        path.monitor.onUdpReply(path.monitor.round(), 9_001, path.nowMs * NS_PER_MS);
        assertEquals(1_400, path.monitor.mtu());
    }
}
