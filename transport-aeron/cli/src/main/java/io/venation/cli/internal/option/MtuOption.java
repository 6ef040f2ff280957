package io.venation.cli.internal.option;

import io.venation.tuning.internal.ChannelLimits;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Spec.Target;

/** Defines {@code --mtu} for the commands that send over UDP. */
public final class MtuOption {
    @Spec(Target.MIXEE)
    private CommandSpec spec;

    private int bytes;

    @Option(
            names = "--mtu",
            paramLabel = "BYTES",
            description =
                    "Size of UDP datagrams, a multiple of 32 (default 62,400 on loopback or the value of --profile, 1,408 on IPv6, 1,440 elsewhere)."
                            + " Below 12,480, frames are sent in fragments. Datagrams that are too long for the path are split."
                            + " Without this option, they grow on a path with jumbo frames.")
    void set(final int value) {
        if (!ChannelLimits.isMtu(value)) {
            throw new ParameterException(spec.commandLine(), "--mtu=" + value + ": must be " + ChannelLimits.MTU_RULE);
        }
        bytes = value;
    }

    /** Returns the size in bytes, or 0 if the option is absent and the channel chooses the size. */
    public int bytes() {
        return bytes;
    }
}
