package io.venation.cli.internal.command.machine;

import io.aeron.CommonContext;
import io.aeron.exceptions.AeronException;
import io.venation.aeron.LatticePlane;
import io.venation.aeron.PlaneContext;
import io.venation.cli.VenationMain;
import io.venation.cli.internal.option.ConfigFile;
import io.venation.cli.internal.option.LineOption;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.ParentProcess;
import io.venation.cli.internal.process.Signals;
import io.venation.cli.internal.process.VenationCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Implements {@code venation driver}, which runs the media driver of other processes until it is interrupted. */
@Command(
        name = "driver",
        description = "Run a media driver for Aeron applications. It paces and repairs unicast streams to other drivers"
                + " of Venation. It does not encrypt.",
        footer = {"", "Example:", "  venation driver --aeron-dir /dev/shm/orders -Daeron.term.buffer.length=32m"})
public final class DriverCommand implements VenationCommand {
    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(1);

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--aeron-dir",
            paramLabel = "DIR",
            description = "Directory that clients connect to (default: aeron.dir, or /dev/shm/aeron-USER).")
    private Path directory;

    @Option(names = "-D", paramLabel = "NAME=VALUE", description = "A system property of Aeron's driver. Repeatable.")
    private Map<String, String> properties = Map.of();

    @Mixin
    private LineOption line;

    @Mixin
    @SuppressWarnings("UnusedVariable") // declares the option, which is read before the command runs
    private ConfigFile config;

    /** Creates the command for {@code ServiceLoader}. */
    public DriverCommand() {}

    @Override
    public Integer call() throws IOException {
        properties.forEach(this::setProperty);
        final String name = directory == null ? CommonContext.getAeronDirectoryName() : directory.toString();
        Signals.defer();
        try (LatticePlane plane = LatticePlane.launch(
                new PlaneContext().aeronDirectoryName(name).usesInvoker(false).lineOptions(line.options()))) {
            plane.aeron().context().closeLingerDurationNs(0);
            plane.aeron().close(); // unused, and it would time out if this process pauses
            Console.of(spec).error("media driver in " + name + " until interrupted; its streams are not encrypted");
            while (Signals.pause(PAUSE_NS) && !ParentProcess.isOrphan()) {
                if (plane.driver().failure() != null) {
                    throw new CommandFailure(
                            "the media driver has stopped: " + plane.driver().failure());
                }
            }
            return VenationMain.EXIT_OK;
        } catch (final IllegalArgumentException | IllegalStateException | AeronException e) {
            throw new CommandFailure("the media driver cannot start: " + e.getMessage(), e);
        }
    }

    private void setProperty(final String name, final String value) {
        if (!name.startsWith("aeron.")) {
            throw new ParameterException(spec.commandLine(), "-D" + name + ": must start with aeron.");
        }
        System.setProperty(name, value);
    }
}
