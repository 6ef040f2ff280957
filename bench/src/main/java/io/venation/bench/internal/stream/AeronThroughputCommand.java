package io.venation.bench.internal.stream;

import io.venation.aeron.LatticePlane;
import io.venation.bench.internal.measure.Datagrams;
import java.io.IOException;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine.Option;

/** Measures raw and sealed frames over one Aeron channel. */
abstract class AeronThroughputCommand extends ThroughputCommand {
    @Option(
            names = "--workers",
            paramLabel = "N",
            defaultValue = "0",
            description = "Also measure with N threads that seal and N threads that verify.")
    private int workers;

    /** Returns the ways to compare. The first two are {@link #RAW} and {@link #SEALED}. */
    abstract Throughput ways(AeronWays aeron);

    final void measure(final String what, final String channel)
            throws IOException, InterruptedException, ExecutionException {
        try (LatticePlane plane = LatticePlane.launch()) {
            measure(what, channel, plane);
        }
    }

    private void measure(final String what, final String channel, final LatticePlane plane)
            throws IOException, InterruptedException, ExecutionException {
        if (!channel.equals(AeronWays.IPC)) {
            output.line("%s", Datagrams.describeVariants(plane.context()));
        }
        final AeronWays aeron = new AeronWays(plane);
        final Throughput throughput = ways(aeron);
        if (workers == 0) {
            measure(what, "", throughput);
            return;
        }
        try (LatticePlane many = LatticePlane.connect(plane.context()
                .clone()
                .aeronDirectoryName(plane.aeron().context().aeronDirectoryName())
                .sealWorkers(workers)
                .verifyWorkers(workers))) {
            final String variant = SEALED + ", " + workers + "+" + workers + " workers";
            measure(what, "", throughput.add(variant, () -> new SealedAeronWay(many, channel, aeron.nextStreamId())));
        }
    }
}
