package io.venation.bench.internal.stream;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine.Command;

/** Measures frames through shared memory: {@code venation bench ipc}. */
@Command(
        name = "ipc",
        description = "Measure frames through shared memory: raw Aeron, sealed and verified, and Chronicle Queue.",
        footer = {
            "",
            "Each sender copies the payload in. A receiver that does not verify frames reads every cache line instead. "
                    + "Chronicle Queue stores the frames in at most three files of 246 MB in the temporary folder. It "
                    + "verifies nothing."
        })
public final class BenchIpcCommand extends AeronThroughputCommand {
    /** Called by picocli. */
    public BenchIpcCommand() {}

    @Override
    void measure() throws IOException, InterruptedException, ExecutionException {
        measure("ipc", AeronWays.IPC);
    }

    @Override
    public Throughput ways(final AeronWays aeron) {
        return new Throughput()
                .add(RAW, () -> aeron.raw(AeronWays.IPC))
                .add(SEALED, () -> aeron.sealed(AeronWays.IPC))
                .add(
                        PEER + "chronicle-queue",
                        () -> new ChronicleQueueWay(Path.of(System.getProperty("java.io.tmpdir"))));
    }
}
