package io.venation.bench.internal.lan;

import java.util.Map;

/**
 * Contains the cost of one transfer.
 *
 * @param seconds          by the clock.
 * @param processorSeconds of both ends, in user space and in the kernel.
 * @param machineSeconds   for which the processors were busy with any work.
 * @param packetBytes      mean length of the packets that have reached the receiver's interface.
 * @param threadSeconds    the parts of {@code processorSeconds}, by end and name of thread.
 * @param peakBytes        the most resident memory that each end has had since its start, at its last sample.
 */
record Turn(
        double seconds,
        double processorSeconds,
        double machineSeconds,
        double packetBytes,
        Map<String, Double> threadSeconds,
        Map<String, Long> peakBytes) {}
