package io.venation.cli.internal.option;

import io.venation.aeron.LineOptions;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Spec.Target;

/** Defines {@code --rate} and {@code --parity} for the commands that send frames to other machines. */
public final class LineOption {
    @Spec(Target.MIXEE)
    private CommandSpec spec;

    @Option(
            names = "--rate",
            paramLabel = "BITS",
            converter = LineUnit.Rate.class,
            description = "Highest rate in bits per second, for example 80m or 2g (default: what the line carries).")
    private Long bytesPerSecond;

    private Integer parity;

    @Option(
            names = "--parity",
            paramLabel = "N",
            description =
                    "Send one more datagram for N datagrams, 1 to 64, so that the receiver can rebuild a lost one"
                            + " without a round trip. auto (default) chooses N while a WAN loses packets and has spare capacity; 0 is none.")
    void parity(final String value) {
        try {
            // As a short, no number can be the value of auto.
            final int count = value.equalsIgnoreCase("auto") ? LineOptions.PARITY_AUTO : Short.parseShort(value);
            parity = new LineOptions(LineOptions.NO_LIMIT, count).parity();
        } catch (final IllegalArgumentException e) {
            throw new ParameterException(
                    spec.commandLine(), "--parity=" + value + ": must be from 0 to 64, or auto", e);
        }
    }

    /** Returns the settings. */
    public LineOptions options() {
        final LineOptions defaults = LineOptions.ofProperties();
        return new LineOptions(
                bytesPerSecond == null ? defaults.bytesPerSecond() : bytesPerSecond,
                parity == null ? defaults.parity() : parity);
    }
}
