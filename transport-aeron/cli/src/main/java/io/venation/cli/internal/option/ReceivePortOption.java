package io.venation.cli.internal.option;

import io.venation.cli.internal.process.CommandFailure;
import java.io.IOException;
import java.net.DatagramSocket;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Spec.Target;

/** Defines {@code --receive-port} for the commands that connect to another machine. */
public final class ReceivePortOption {
    @Spec(Target.MIXEE)
    private CommandSpec spec;

    private int port;

    @Option(
            names = "--receive-port",
            paramLabel = "PORT",
            description = "UDP port of this command, for a firewall that does not admit answers"
                    + " (default: the system chooses a port).")
    void set(final int value) {
        if (value < 1 || value > 65_535) {
            throw new ParameterException(spec.commandLine(), "--receive-port=" + value + ": must be 1..65535");
        }
        port = value;
    }

    /** Returns the port, or 0 if the option is absent and the system chooses a port. */
    public int port() {
        return port;
    }

    /**
     * Checks that no other process uses the port. Call this before the media driver starts: Aeron would report the error
     * twice and with the names of its classes.
     */
    public void requireFree() {
        try (DatagramSocket _ = new DatagramSocket(port)) {
            // the media driver opens its own socket
        } catch (final IOException e) {
            throw new CommandFailure(
                    "--receive-port=" + port + ": " + e.getMessage()
                            + ". Choose another port, or find the process that uses this one: ss -lunp 'sport = :"
                            + port
                            + "'",
                    e);
        }
    }
}
