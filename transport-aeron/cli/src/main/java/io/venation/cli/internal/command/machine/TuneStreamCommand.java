package io.venation.cli.internal.command.machine;

import io.aeron.exceptions.AeronException;
import io.venation.cli.VenationMain;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.Signals;
import io.venation.cli.internal.text.Json;
import io.venation.tuning.Profile;
import io.venation.tuning.Profile.Key;
import io.venation.tuning.internal.HostFacts;
import io.venation.tuning.internal.ProfileSearch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Implements {@code venation tune ipc} and {@code venation tune udp}, which measure this machine and write a profile. */
public abstract class TuneStreamCommand implements Callable<Integer> {
    private static final int SECONDS_LIMIT = 115;
    private static final String HINT =
            "Stop other work on this machine first. The command replaces an earlier profile with"
                    + " the same name. Use the profile with --profile NAME.";

    /** Tunes streams in shared memory. */
    @Command(
            name = "ipc",
            description = "Measure streams in shared memory with several settings, and write the fastest to a profile.",
            footer = {"", HINT, "", "Example:", "  venation tune ipc --seconds 60 --name /tmp/ipc.properties"})
    public static final class Ipc extends TuneStreamCommand {}

    /** Tunes streams on loopback. */
    @Command(
            name = "udp",
            description = "Measure UDP streams on loopback with several settings, and write the fastest to a profile.",
            footer = {"", HINT, "", "Example:", "  venation tune udp --seconds 60 --name /tmp/udp.properties"})
    public static final class Udp extends TuneStreamCommand {}

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "Name of the profile in ~/.config/venation/profiles, or a path with a slash (default:"
                    + " ${COMMAND-NAME}).")
    private String name;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            defaultValue = "100",
            description = "Time for all measurements, 1.." + SECONDS_LIMIT + " (default ${DEFAULT-VALUE}).")
    private int seconds;

    @Option(names = "--json", description = "Print the result as JSON.")
    private boolean json;

    @Override
    public Integer call() throws IOException {
        final String profileName = name == null ? spec.name() : name;
        if (seconds < 1 || seconds > SECONDS_LIMIT) {
            throw new ParameterException(spec.commandLine(), "--seconds=" + seconds + ": must be 1.." + SECONDS_LIMIT);
        }
        final Path file = Profile.file(profileName).toAbsolutePath();
        if (Profile.SHIPPED.contains(profileName) || profileName.isEmpty()) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--name=" + profileName + ": must be neither empty nor one of " + Profile.SHIPPED);
        }
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS) && !Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new ParameterException(
                    spec.commandLine(), file + " is a directory, a link or a device: choose another --name");
        }
        final Console console = Console.of(spec);
        Signals.defer();
        // created first, so that a directory that cannot be written is reported before the measurements
        final Path draft = Files.createFile(
                Files.createDirectories(file.getParent()).resolve("." + file.getFileName() + "." + System.nanoTime()));
        try {
            console.error("measuring for at most " + seconds + " s");
            final ProfileSearch.Result result = search(console);
            Files.write(draft, lines(result), StandardOpenOption.WRITE, StandardOpenOption.SYNC);
            Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
            print(console, result, profileName, file);
        } finally {
            Files.deleteIfExists(draft);
        }
        return VenationMain.EXIT_OK;
    }

    private ProfileSearch.Result search(final Console console) throws IOException {
        final boolean isIpc = this instanceof Ipc;
        final Map<Key, List<String>> choices = new EnumMap<>(Key.class);
        // A media driver starts with 256 MiB. The longest terms need more: 192 MiB at each end.
        final HostFacts host = HostFacts.probe();
        final boolean hasRoom = host.sharedMemory()
                .filter(memory -> Math.min(memory.freeBytes(), host.memoryBytes()) >= 1L << 30)
                .isPresent();
        choices.put(
                isIpc ? Key.IPC_TERM : Key.LOOPBACK_TERM,
                hasRoom ? List.of("1m", "4m", "16m", "64m") : List.of("1m", "4m", "16m"));
        if (!isIpc) { // on IPC, each message is one frame
            choices.put(Key.LOOPBACK_MTU, List.of("12480", "24960", "62400"));
        }
        choices.put(Key.BATCH, List.of("4", "8", "16"));
        final boolean maySpin = Runtime.getRuntime().availableProcessors() > 2; // a dedicated driver takes two cores
        choices.put(
                Key.IDLE,
                maySpin ? List.of("backoff", "sleep", "yield", "spin") : List.of("backoff", "sleep", "yield"));
        choices.put(Key.THREADS, List.of("shared", "shared-network", "dedicated"));
        try {
            return new ProfileSearch(
                            (profile, durationNs) -> StreamSpeed.measure(profile, isIpc, durationNs),
                            System::nanoTime,
                            TimeUnit.SECONDS.toNanos(seconds))
                    .run(Profile.named(Profile.DEFAULT), choices, console::error);
        } catch (final AeronException e) {
            throw new CommandFailure(e.getMessage(), e);
        }
    }

    private List<String> lines(final ProfileSearch.Result result) {
        final HostFacts host = HostFacts.probe();
        final List<String> lines = new ArrayList<>(
                List.of(
                        "# " + spec.qualifiedName() + ", " + LocalDate.now() + ", " + host.cpu() + ", " + host.cores()
                                + " cores",
                        "# " + result.summary(),
                        "# Each comment has the median and the range of three rounds: one speed, and the ratios of the others to it."));
        result.reasons()
                .forEach((key, reason) -> lines.addAll(
                        List.of("", "# " + reason, key + "=" + result.profile().value(key))));
        return lines;
    }

    private void print(
            final Console console, final ProfileSearch.Result result, final String profile, final Path file) {
        final Map<String, String> values = new LinkedHashMap<>();
        result.reasons()
                .keySet()
                .forEach(key -> values.put(key.toString(), result.profile().value(key)));
        if (json) {
            record Tuned(String profile, Path file, Map<String, String> values, String summary) {}
            console.line(Json.of(new Tuned(profile, file, values, result.summary())));
        } else {
            values.forEach((key, value) -> console.line(key + "=" + value));
            console.line(result.summary());
            console.line("The profile is in " + file + ". Use it with --profile " + profile);
        }
    }
}
