package io.venation.bench.internal.lan;

import io.venation.bench.internal.measure.ProcessorTimes;
import io.venation.bench.internal.wan.EmulatedLine;
import io.venation.bench.internal.wan.EmulatedLine.Command;
import io.venation.bench.internal.wan.EmulatedLine.Site;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Interruption;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Measures one transfer, from its creation on. One thread. */
final class Meter {
    static final String SENDER = "sender";
    static final String RECEIVER = "receiver";

    private static final long POLL_MS = 10;
    private static final long SAMPLE_NS = TimeUnit.MILLISECONDS.toNanos(250);
    /** A transfer has stalled if it takes a minute longer than it would at this rate. */
    private static final long SLOWEST_BYTES_PER_SECOND = 5_000_000;

    @FunctionalInterface
    interface Condition {
        boolean holds() throws IOException;
    }

    /** Contains the counters of the receiver's interface. */
    private record Traffic(long byteCount, long packetCount) {
        static Traffic of(final EmulatedLine line) throws IOException, InterruptedException {
            final String table = line.run(Site.B, "cat", "/proc/net/dev");
            final String[] fields = table.substring(table.indexOf("line:")).split("[: ]+", 4);
            return new Traffic(Long.parseLong(fields[1]), Long.parseLong(fields[2]));
        }
    }

    private final Lan lan;
    private final List<Command> servers;
    private final Traffic before;
    private final ProcessorTimes times;
    private final long startNs;

    /** Starts the clock. The map has the ends that run already. */
    Meter(final Lan lan, final Map<String, Command> running) throws IOException, InterruptedException {
        this.lan = lan;
        servers = new ArrayList<>(running.values());
        before = Traffic.of(lan.line());
        times = new ProcessorTimes(running.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, end -> end.getValue().process())));
        startNs = System.nanoTime();
    }

    /** Adds an end that has just started, and that outlasts the transfer. */
    void watch(final String end, final Command command) {
        servers.add(command);
        times.watch(end, command.process());
    }

    /** Measures until an end that has just started exits. */
    Turn untilExit(final String end, final Command client) throws IOException, InterruptedException {
        times.watch(end, client.process());
        final Turn turn = until(() -> !client.process().isAlive());
        client.output();
        return turn;
    }

    Turn until(final Condition isDone) throws IOException, InterruptedException {
        final long limitSeconds = 60 + lan.byteCount() / SLOWEST_BYTES_PER_SECOND;
        long sampledNs = startNs;
        while (!isDone.holds()) {
            Interruption.require();
            for (final Command server : servers) {
                server.requireAlive();
            }
            final long nowNs = System.nanoTime();
            if (nowNs - startNs > TimeUnit.SECONDS.toNanos(limitSeconds)) {
                throw new CommandFailure("a transfer did not end in " + limitSeconds
                        + " s. Check the free space in --dir, stop other programs, and try again");
            }
            if (nowNs - sampledNs >= SAMPLE_NS) {
                sampledNs = nowNs;
                times.sample();
            }
            Thread.sleep(POLL_MS);
        }
        final double seconds = (System.nanoTime() - startNs) / 1e9;
        final double machineSeconds = times.machineSeconds();
        times.sample();
        final double processorSeconds = times.seconds();
        final Traffic after = Traffic.of(lan.line());
        return new Turn(
                seconds,
                processorSeconds,
                machineSeconds,
                (double) (after.byteCount - before.byteCount) / (after.packetCount - before.packetCount),
                times.threadSeconds(processorSeconds),
                times.peakBytes());
    }
}
