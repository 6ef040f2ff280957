package io.venation.cli.internal.command.machine;

import io.venation.aeron.ReceiveLimits;
import io.venation.cli.VenationMain;
import io.venation.cli.internal.option.LineUnit;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.text.Amount;
import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.session.SessionEndpoint;
import io.venation.tuning.internal.HostFacts;
import io.venation.tuning.internal.LinkMemory;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Implements {@code venation tune link}, which prints the settings for a long line as a configuration file. */
@Command(
        name = "link",
        description = "Print the settings that a stream needs to fill a long line. The output is a file for --config of"
                + " `venation link`, `send`, `receive`, `store serve` and `snapshot sync`.",
        footer = {
            "",
            "The command checks the shared memory of this machine, so run it at both ends.",
            "",
            "Example:",
            "  venation tune link --rtt 80ms --rate 10g --loss 0.1%%"
        })
public final class TuneLinkCommand implements Callable<Integer> {
    private static final long OUTAGE_SECONDS = TimeUnit.HOURS.toSeconds(1);
    /** With this share of losses per group, parity rebuilds about 99 of 100 lost datagrams. */
    private static final double LOSSES_PER_GROUP = 0.01;

    private static final int GROUP_MINIMUM = 4;
    private static final int GROUP_LIMIT = 64;

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--rtt",
            paramLabel = "TIME",
            required = true,
            converter = LineUnit.Time.class,
            description = "Round trip of the line, for example 80ms.")
    private long roundTripNs;

    @Option(
            names = "--rate",
            paramLabel = "BITS",
            required = true,
            converter = LineUnit.Rate.class,
            description = "Bits per second of the line, for example 100m or 10g.")
    private long bytesPerSecond;

    @Option(
            names = "--loss",
            paramLabel = "PERCENT",
            converter = LineUnit.Share.class,
            description = "Lost packets, for example 0.1%%. The output then has a value for --parity.")
    private double loss;

    @Override
    public Integer call() {
        final Console console = Console.of(spec);
        final int termLength = LinkMemory.termLength(bytesPerSecond, roundTripNs);
        final long memoryBytes = 2 * LinkMemory.streamBytes(termLength);
        final ReceiveLimits limits = ReceiveLimits.ofProperties();
        print(
                console,
                "Half a term is in transit at most. It must hold three times rate x round trip = "
                        + Amount.of(LinkMemory.transitBytes(bytesPerSecond, roundTripNs)) + ".",
                SessionEndpoint.TERM_LENGTH_PROPERTY,
                termLength);
        print(
                console,
                "The receiver must accept terms of this length.",
                ReceiveLimits.TERM_LENGTH_PROPERTY,
                Math.max(termLength, limits.termLength()));
        print(
                console,
                "A stream has three terms, " + HostFacts.size(memoryBytes / 2)
                        + ". One address gets at most half of the memory below."
                        + " Double the setting if one address sends two streams.",
                ReceiveLimits.MEMORY_PROPERTY,
                Math.max(memoryBytes, limits.memoryBytes()));
        final long journalBytes = bytesPerSecond * OUTAGE_SECONDS / LatticeFrame.LENGTH * SealedFrameLayout.LENGTH;
        console.line(
                "# Optional. With keep, the journal deletes old segments. This size covers an outage of one hour.");
        console.line("#keep=" + Math.max(1, Math.ceilDiv(journalBytes, 1_000_000_000L)) + "g");
        if (loss > 0) {
            printParity(console);
        }
        warn(console, termLength, memoryBytes);
        return VenationMain.EXIT_OK;
    }

    private static void print(final Console console, final String reason, final String name, final long bytes) {
        console.line("# " + reason);
        console.line(name + "=" + (bytes >> 20 << 20 == bytes ? (bytes >> 20) + "m" : Long.toString(bytes)));
    }

    private void printParity(final Console console) {
        final int parity = Math.clamp(Math.round(LOSSES_PER_GROUP / loss), GROUP_MINIMUM, GROUP_LIMIT);
        console.line(String.format(
                Locale.ROOT,
                "# For short delays, at the source only: rebuilds %.0f %% of the lost datagrams without a round trip, and"
                        + " costs %.0f %% of the rate.",
                100 * Math.pow(1 - loss, parity),
                100.0 / (parity + 1)));
        console.line("#parity=" + parity);
    }

    private void warn(final Console console, final int termLength, final long memoryBytes) {
        final long reachedRate = LinkMemory.rate(termLength, roundTripNs);
        if (reachedRate < bytesPerSecond) {
            console.error("the longest term carries only " + megabits(reachedRate)
                    + " with this round trip: use several streams to fill the line");
        }
        // A receiver uses at most half of the free shared memory.
        final long neededBytes = 2 * memoryBytes;
        HostFacts.probe()
                .sharedMemory()
                .filter(memory -> memory.freeBytes() < neededBytes)
                .ifPresent(memory -> console.error("/dev/shm: " + HostFacts.size(memory.freeBytes())
                        + " are free, but a receiver needs " + HostFacts.size(neededBytes) + ". "
                        + remedy(memory.freeBytes(), termLength, roundTripNs)));
    }

    /** Returns the advice for a machine whose shared memory is too small for a term length. */
    static String remedy(final long freeBytes, final int termLength, final long roundTripNs) {
        if (freeBytes < HostFacts.SharedMemory.WANTED_BYTES) {
            return "Enlarge it. Otherwise the terms are files in the temporary directory, which can be slower";
        }
        int fitting = termLength;
        while (4 * LinkMemory.streamBytes(fitting) > freeBytes) {
            fitting /= 2;
        }
        return "Enlarge it, or set " + SessionEndpoint.TERM_LENGTH_PROPERTY + "=" + fitting + " for "
                + megabits(LinkMemory.rate(fitting, roundTripNs));
    }

    private static String megabits(final long bytesPerSecond) {
        return String.format(Locale.ROOT, "%,d Mbit/s", bytesPerSecond / 125_000);
    }
}
