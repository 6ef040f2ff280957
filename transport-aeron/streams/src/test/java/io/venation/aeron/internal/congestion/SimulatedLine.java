package io.venation.aeron.internal.congestion;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;

/**
 * Simulates streams that share a line, in steps of 0.1 ms: a transmitter with a finite queue, a delay and loss. Lost
 * datagrams are repaired a round trip later. It repeats from its seed.
 */
final class SimulatedLine {
    static final long MS = 1_000_000;
    private static final int MTU = 1_440;
    private static final long STEP_NS = MS / 10;
    private static final long JITTER_NS = 2 * MS;

    private final long delayNs;
    private final long queueNs;
    private final double loss;
    private final Random random;
    private final List<Flow> flows = new ArrayList<>();
    private double bytesPerNs;
    private long freeNs;
    private long nowNs;
    /** If true, everything is lost. */
    boolean isCut;

    SimulatedLine(final double megabits, final long delayMs, final long queueMs, final double loss, final long seed) {
        setRate(megabits);
        delayNs = delayMs * MS;
        queueNs = queueMs * MS;
        this.loss = loss;
        random = new Random(seed);
    }

    void setRate(final double megabits) {
        bytesPerNs = megabits / 8_000;
    }

    private record Datagram(long dueNs, long position) {}

    private record Report(long dueNs, long arrivedBytes, long arrivedNs, long highestPosition, long roundTripNs) {}

    /** One stream. */
    final class Flow {
        final LineRate rate = new LineRate(Double.MAX_VALUE, random.nextLong(), nowNs);
        /** The receiver is not scheduled for up to this time, again and again. */
        private final long pauseNs;
        /** Other threads take half of the processor time of both ends, for this long on average. 0 for none. */
        private final long waitNs;

        private final Queue<Datagram> line = new ArrayDeque<>();
        private final Queue<Datagram> lost = new PriorityQueue<>(Comparator.comparingLong(Datagram::dueNs));
        private final Queue<Report> reports = new ArrayDeque<>();
        private long sentPosition;
        private long highestPosition;
        private long reportedPosition;
        private long arrivedNs;
        private long pauseEndNs;
        private boolean isReceiverWaiting;
        private boolean isSenderWaiting;
        private long receiverTurnNs;
        private long senderTurnNs;
        private long nextReportNs;
        long arrivedBytes;
        long droppedBytes;
        /** If true, the application has no new data. */
        boolean isIdle;

        /** The receiver's clock is ahead by this time. */
        long clockOffsetNs;

        /** After the first one, round trips seem longer by up to this time, because an end waits for the processor. */
        long latenessNs;

        private Flow(final long pauseNs, final long waitNs) {
            this.pauseNs = pauseNs;
            this.waitNs = waitNs;
        }

        private void send() {
            if (waitNs > 0 && nowNs >= senderTurnNs) {
                isSenderWaiting = !isSenderWaiting;
                senderTurnNs = nowNs + random.nextLong(2 * waitNs);
            }
            if (isSenderWaiting) {
                return;
            }
            int budget = rate.budget(nowNs);
            while (budget >= MTU) {
                final boolean isRepair = !lost.isEmpty() && lost.peek().dueNs <= nowNs;
                if (!isRepair && (isIdle || sentPosition - reportedPosition > rate.windowLength())) {
                    return;
                }
                final long position = isRepair ? lost.remove().position : sentPosition;
                sentPosition += isRepair ? 0 : MTU;
                budget -= MTU;
                rate.onSent(MTU);
                final long startNs = Math.max(freeNs, nowNs);
                if (startNs - nowNs > queueNs) {
                    droppedBytes += MTU;
                    lost.add(new Datagram(startNs + 2 * delayNs, position));
                    continue;
                }
                freeNs = startNs + (long) (MTU / bytesPerNs);
                if (isCut || random.nextDouble() < loss) {
                    lost.add(new Datagram(freeNs + 2 * delayNs, position));
                } else {
                    line.add(new Datagram(freeNs + delayNs, position));
                }
            }
        }

        private void receive() {
            if (waitNs > 0 && nowNs >= receiverTurnNs) {
                isReceiverWaiting = !isReceiverWaiting;
                receiverTurnNs = nowNs + random.nextLong(2 * waitNs);
            }
            if (isReceiverWaiting || nowNs < pauseEndNs) {
                return;
            }
            while (!line.isEmpty() && line.peek().dueNs <= nowNs) {
                highestPosition = Math.max(highestPosition, line.remove().position + MTU);
                arrivedBytes += MTU;
                arrivedNs = nowNs + clockOffsetNs;
            }
            if (nowNs >= nextReportNs) {
                nextReportNs = nowNs + 10 * MS;
                final boolean isLate = latenessNs > 0 && nowNs > 2 * delayNs;
                final long roundTripNs = 2 * delayNs
                        + Math.max(0, freeNs - nowNs)
                        + random.nextLong(JITTER_NS)
                        + (isLate ? random.nextLong(latenessNs / 2, latenessNs) : 0);
                if (!isCut) {
                    reports.add(new Report(nowNs + delayNs, arrivedBytes, arrivedNs, highestPosition, roundTripNs));
                }
            }
            if (pauseNs > 0 && random.nextInt(500) == 0) {
                pauseEndNs = nowNs + random.nextLong(pauseNs);
            }
        }

        private void readReports() {
            while (!reports.isEmpty() && reports.peek().dueNs <= nowNs) {
                final Report report = reports.remove();
                reportedPosition = report.highestPosition;
                rate.onRoundTrip(report.roundTripNs, nowNs);
                rate.onArrival(report.arrivedBytes, report.arrivedNs, nowNs);
            }
        }
    }

    Flow add(final long pauseMs) {
        return add(new Flow(pauseMs * MS, 0));
    }

    /** Adds a stream between two machines that are busy. */
    Flow addBusy(final long waitMs) {
        return add(new Flow(0, waitMs * MS));
    }

    private Flow add(final Flow flow) {
        flows.add(flow);
        return flow;
    }

    void run(final long durationMs) {
        final long endNs = nowNs + durationMs * MS;
        for (; nowNs < endNs; nowNs += STEP_NS) {
            Collections.shuffle(flows, random); // else the queue has room for the first one only
            for (final Flow flow : flows) {
                flow.send();
                flow.receive();
                flow.readReports();
            }
        }
    }

    /** Returns how many bytes the line carries in a time. */
    double capacity(final long durationMs) {
        return bytesPerNs * durationMs * MS;
    }
}
