package io.venation.bench.internal.stream;

import io.aeron.driver.MediaDriver;
import io.venation.aeron.LatticePlane;
import io.venation.bench.internal.measure.Datagrams;
import io.venation.nativehash.ProcessDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import picocli.CommandLine.Option;

/** Measures raw and sealed frames over one Aeron channel. */
abstract class AeronThroughputCommand extends ThroughputCommand {
    private static final Path SHARED_MEMORY = Path.of("/dev/shm");

    @Option(
            names = "--sweep",
            description =
                    "Try other term lengths, MTUs, driver threads and sleep times. Deprecated: use `venation tune`.")
    private boolean sweep;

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
        if (sweep) {
            sweep(what, channel);
            return;
        }
        try (LatticePlane plane = LatticePlane.launch()) {
            measure(what, "", channel, plane, this::ways);
        }
    }

    private void sweep(final String what, final String channel)
            throws IOException, InterruptedException, ExecutionException {
        final Path place =
                Files.isWritable(SHARED_MEMORY) ? SHARED_MEMORY : Path.of(System.getProperty("java.io.tmpdir"));
        final Function<AeronWays, Throughput> ways =
                aeron -> new Throughput().add(RAW, () -> aeron.raw(channel)).add(SEALED, () -> aeron.sealed(channel));
        for (final SweepSetting setting : SweepSetting.of(channel)) {
            try (ProcessDirectory directory = ProcessDirectory.create(place);
                    MediaDriver driver = setting.launchDriver(directory.path());
                    LatticePlane plane = LatticePlane.connect(setting.context(driver))) {
                measure(what, setting.label(), channel, plane, ways);
            }
        }
    }

    private void measure(
            final String what,
            final String setting,
            final String channel,
            final LatticePlane plane,
            final Function<AeronWays, Throughput> ways)
            throws IOException, InterruptedException, ExecutionException {
        if (!channel.equals(AeronWays.IPC)) {
            output.line("%s", Datagrams.describeVariants(plane.context()));
        }
        final AeronWays aeron = new AeronWays(plane);
        final Throughput throughput = ways.apply(aeron);
        if (workers == 0) {
            measure(what, setting, throughput);
            return;
        }
        try (LatticePlane many = LatticePlane.connect(plane.context()
                .clone()
                .aeronDirectoryName(plane.aeron().context().aeronDirectoryName())
                .sealWorkers(workers)
                .verifyWorkers(workers))) {
            final String variant = SEALED + ", " + workers + "+" + workers + " workers";
            measure(
                    what,
                    setting,
                    throughput.add(variant, () -> new SealedAeronWay(many, channel, aeron.nextStreamId())));
        }
    }
}
