package io.venation.bench;

import io.venation.aeron.LatticePlane;
import io.venation.aeron.PlaneContext;
import java.io.IOException;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine.Option;

/** Measures raw and sealed frames over one Aeron channel, with the settings of {@link LatticePlane}. */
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
            final AeronWays aeron = new AeronWays(plane);
            final Throughput throughput = ways(aeron);
            if (workers == 0) {
                measure(what, "", throughput);
                return;
            }
            try (LatticePlane many = LatticePlane.connect(new PlaneContext()
                    .aeronDirectoryName(plane.aeron().context().aeronDirectoryName())
                    .sealWorkers(workers)
                    .verifyWorkers(workers))) {
                final String variant = SEALED + ", " + workers + "+" + workers + " workers";
                measure(
                        what,
                        "",
                        throughput.add(variant, () -> new SealedAeronWay(many, channel, aeron.nextStreamId())));
            }
        }
    }
}
