package io.venation.bench.internal.message;

import io.venation.bench.internal.measure.BenchOutput;
import io.venation.bench.internal.measure.MemberProcesses;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;

/** Compares the round trip of a lone message with that of a frame with the same payload. Each variant has its own JVM. */
final class RoundTrip {
    private RoundTrip() {}

    /** Measures. The folder contains the jars of another build, or is null. */
    static void measure(final Plan plan, final BenchOutput output, final Path otherLib)
            throws IOException, InterruptedException, ExecutionException {
        final List<String> variants = new ArrayList<>(List.of(RoundTripProcess.MESSAGE, RoundTripProcess.FRAME));
        final String main = RoundTripProcess.class.getName();
        try (MemberProcesses processes = new MemberProcesses(plan.folder(), main)) {
            for (final String variant : variants) {
                processes.start(variant);
            }
            if (otherLib != null) {
                processes.startCommand(
                        ClassPath.ofOtherBuild(otherLib, RoundTripProcess.class, RoundTripProcess.FRAME));
                variants.add("frame of other build");
            }
            for (int i = 0; i < variants.size(); i++) {
                processes.awaitLine(i);
            }
            plan.longer(1, variants.size())
                    .repeat(figures -> {
                        for (int i = 0; i < variants.size(); i++) {
                            final double[] timesNs = Requests.numbers(processes.ask(i, Long.toString(plan.turnNs())));
                            figures.add(
                                    "round-trip-p50", Payload.TYPICAL_LENGTH, variants.get(i), timesNs[0] / 1e3, "us");
                            figures.add(
                                    "round-trip-p99", Payload.TYPICAL_LENGTH, variants.get(i), timesNs[1] / 1e3, "us");
                        }
                    })
                    .print(
                            output,
                            "IPC, one round trip at a time" + (otherLib == null ? "" : ". Other build: " + otherLib));
        }
    }
}
