package io.venation.bench.internal.stream;

import java.io.IOException;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine.Command;

/** Measures frames over UDP on the loopback interface: {@code venation bench udp}. */
@Command(
        name = "udp",
        description =
                "Measure frames over UDP on the loopback interface: raw Aeron, sealed and verified, encrypted, and TCP.",
        footer = {
            "",
            "Each sender copies the payload in. The receiver of raw frames reads every cache line, but verifies "
                    + "nothing. Over TCP, a BLAKE3 hash follows each frame. Both ends compute it with commons-codec."
        })
public final class BenchUdpCommand extends AeronThroughputCommand {

    /** Called by picocli. */
    public BenchUdpCommand() {}

    @Override
    void measure() throws IOException, InterruptedException, ExecutionException {
        measure("udp", AeronWays.loopback());
    }

    @Override
    public Throughput ways(final AeronWays aeron) {
        final String open = AeronWays.loopback();
        final String encrypted = aeron.encrypted();
        return new Throughput()
                .add(RAW, () -> aeron.raw(open))
                .add(SEALED, () -> aeron.sealed(open))
                .add(RAW + ENCRYPTED, () -> aeron.raw(encrypted))
                .add(SEALED + ENCRYPTED, () -> aeron.sealed(encrypted))
                .add(PEER + "tcp-commons-codec", TcpWay::new);
    }
}
