package io.venation.bench.internal.stream;

import java.io.IOException;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine.Command;

/** Measures frames through a ring between two threads: {@code venation bench ring}. */
@Command(
        name = "ring",
        description = "Measure frames through a ring between two threads: raw, sealed and verified, and other rings.",
        footer = {
            "",
            "Each sender copies the payload in. Only the receiver of sealed frames verifies them. The others (raw, "
                    + "Agrona's one-to-one ring and the LMAX Disruptor) read every cache line instead."
        })
public final class BenchRingCommand extends ThroughputCommand {
    /** Called by picocli. */
    public BenchRingCommand() {}

    @Override
    void measure() throws IOException, InterruptedException, ExecutionException {
        measure("ring", "up to 1 MiB", ways());
    }

    public static Throughput ways() {
        return new Throughput()
                .add(RAW, () -> new RingWay(false))
                .add(SEALED, () -> new RingWay(true))
                .add(PEER + "one-to-one", OneToOneRingWay::new)
                .add(PEER + "disruptor", DisruptorWay::new);
    }
}
