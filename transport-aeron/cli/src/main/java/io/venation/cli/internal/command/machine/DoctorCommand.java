package io.venation.cli.internal.command.machine;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.option.DefaultStore;
import io.venation.cli.internal.option.NetworkOption;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.Signals;
import io.venation.cli.internal.process.VenationCommand;
import io.venation.cli.internal.text.Json;
import io.venation.file.internal.Failures;
import io.venation.hashing.Kernels;
import io.venation.host.NodeDirectory;
import io.venation.nativehash.internal.ProcessDirectory;
import io.venation.tuning.internal.DiskCheck;
import io.venation.tuning.internal.Finding;
import io.venation.tuning.internal.Finding.Severity;
import io.venation.tuning.internal.HostChecks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Implements {@code venation doctor}, which lists the settings of this host that cost speed or safety. */
@Command(
        name = "doctor",
        description = "List the settings of this machine that cost speed or safety, and the commands that change them."
                + " With --to, test the network path to a running server instead.",
        exitCodeList = {
            " 0:no problem",
            " 1:a check could not run",
            " 2:invalid command line",
            " 3:warnings: Venation works, but more slowly, or other users can read its data",
            " 4:errors: commands can fail, or data is not durable"
        },
        footer = {
            "",
            "Examples:",
            "  venation doctor --dir /srv/orders",
            "  venation doctor --script >fix.sh",
            "  venation doctor --to 10.0.0.1:40914"
        })
public final class DoctorCommand implements VenationCommand {
    private static final int EXIT_WARNING = 3;
    private static final int EXIT_ERROR = 4;

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description =
                    "Check the disk and the mode of this directory, for example that of a store (default: the current one).")
    private Path directory;

    @Option(names = "--json", description = "Print one JSON array instead of text.")
    private boolean json;

    @Option(names = "--script", description = "Print the remedies as a shell script. This command does not run them.")
    private boolean script;

    @Option(
            names = "--to",
            paramLabel = "NAME",
            description =
                    "Test the path to `link source`, `receive` or `store serve` at a trusted node or at HOST:PORT: TCP, keys,"
                            + " permission, UDP in each direction, NAT, MTU, round trip and loss.")
    private String server;

    @Mixin
    private NetworkOption network;

    /** Creates the command for {@code ServiceLoader}. */
    public DoctorCommand() {}

    @Override
    public Integer call() {
        if (json && script) {
            throw new ParameterException(spec.commandLine(), "Use either --json or --script, not both");
        }
        if (server != null && (script || directory != null)) {
            throw new ParameterException(
                    spec.commandLine(), "--to checks another machine, so it takes neither --dir nor --script");
        }
        final List<Finding> findings = server == null ? checkHost() : checkPath();
        final Console console = Console.of(spec);
        if (json) {
            console.line(Json.of(findings));
        } else {
            (script ? script(findings) : text(findings)).forEach(console::line);
        }
        return exitCode(findings);
    }

    private List<Finding> checkHost() {
        final List<Finding> findings = new ArrayList<>(HostChecks.run());
        Kernels.report().forEach(line -> findings.add(kernel(line)));
        findings.add(leftovers(List.of(Path.of("/dev/shm"), Path.of(System.getProperty("java.io.tmpdir")))));
        findings.addAll(PrivacyCheck.run(dataDirectories()));
        Signals.defer(); // until the check has deleted its file
        findings.add(disk());
        return findings;
    }

    private List<Finding> checkPath() {
        try {
            return PathDoctor.run(server, network);
        } catch (final IOException e) {
            throw new CommandFailure("--to=" + server + ": " + Failures.reason(e), e);
        }
    }

    static int exitCode(final List<Finding> findings) {
        return switch (findings.stream()
                .map(Finding::severity)
                .max(Comparator.naturalOrder())
                .orElse(Severity.OK)) {
            case OK -> VenationMain.EXIT_OK;
            case WARN -> EXIT_WARNING;
            case ERROR -> EXIT_ERROR;
        };
    }

    /** Parses a line of {@link Kernels#report}: {@code kernel NAME: EVIDENCE}. */
    static Finding kernel(final String line) {
        final int colon = line.indexOf(": ");
        final String name = line.substring(0, colon);
        final String evidence = line.substring(colon + 2);
        return name.equals("kernel native") && evidence.startsWith("not available")
                ? Finding.warning(
                        name,
                        evidence,
                        "It is the fastest. Install make and gcc or clang, and build again.",
                        evidence.contains("C compiler")
                                ? "sudo apt install make gcc # on Debian; then: mvn package -DskipTests"
                                : null)
                : Finding.ok(name, evidence);
    }

    /** Removes the leftovers of this user, as all commands do, and lists those of the others. */
    static Finding leftovers(final List<Path> places) {
        final String name = "leftovers";
        final Object self = owner(Path.of("/proc/self/."));
        final List<Path> found = new ArrayList<>();
        final Set<String> owners = new TreeSet<>();
        for (final Path place : places) {
            ProcessDirectory.deleteDead(place);
            for (final Path path : ProcessDirectory.withoutProcess(place)) {
                final Object owner = owner(path);
                if (owner != null && !owner.equals(self)) {
                    found.add(path);
                    owners.add(owner.toString());
                }
            }
        }
        if (found.isEmpty()) {
            return Finding.ok(
                    name,
                    "no files of killed processes in "
                            + places.stream().map(Path::toString).collect(Collectors.joining(" and ")));
        }
        final String launcher = System.getProperty("venation.launcher", "venation");
        return Finding.warning(
                name,
                found.getFirst() + (found.size() == 1 ? "" : " and " + (found.size() - 1) + " more"),
                "Killed processes of other users have left files, which may take memory. A command of the same user removes"
                        + " them, unless a process in another container uses them.",
                owners.stream()
                        .map(uid -> "sudo -u '#" + uid + "' '" + launcher.replace("'", "'\\''") + "' doctor >/dev/null")
                        .collect(Collectors.joining("; ")));
    }

    /** Returns the id of the user, or null if the file is gone or the system has no such ids. */
    private static Object owner(final Path path) {
        try {
            return Files.getAttribute(path, "unix:uid", LinkOption.NOFOLLOW_LINKS);
        } catch (final IOException | UnsupportedOperationException e) {
            return null;
        }
    }

    private List<Path> dataDirectories() {
        if (directory != null) {
            return List.of(directory);
        }
        final List<Path> defaults = new ArrayList<>(List.of(Path.of(""), NodeDirectory.defaultPath()));
        DefaultStore.directory().ifPresent(defaults::add);
        return defaults;
    }

    private Finding disk() {
        final Path place = directory == null ? Path.of("").toAbsolutePath() : directory;
        try {
            return DiskCheck.run(place);
        } catch (final IOException e) {
            if (directory != null) {
                throw new CommandFailure("--dir=" + directory + ": " + Failures.reason(e), e);
            }
            return Finding.warning(
                    DiskCheck.NAME,
                    "not measured: " + place + ": " + Failures.reason(e),
                    "Give the directory of a store or journal: venation doctor --dir DIR",
                    null);
        }
    }

    private static String severity(final Finding finding) {
        return finding.severity().name().toLowerCase(Locale.ROOT);
    }

    static List<String> text(final List<Finding> findings) {
        final String format = "%-5s  %-19s  %s";
        final List<String> lines = new ArrayList<>();
        for (final Finding finding : findings) {
            lines.add(format.formatted(severity(finding), finding.check(), finding.evidence()));
            if (finding.advice() != null) {
                lines.add(format.formatted("", "", finding.advice()));
            }
            if (finding.command() != null) {
                lines.add(format.formatted("", "", "$ " + finding.command()));
            }
        }
        return lines;
    }

    /** {@link Console#line} escapes line ends, so no path can end a comment. */
    static List<String> script(final List<Finding> findings) {
        final List<String> lines = new ArrayList<>(List.of(
                "#!/bin/sh", "# Read this script before you run it. Kernel settings last until the next boot."));
        for (final Finding finding : findings) {
            if (finding.severity() != Severity.OK) {
                lines.addAll(List.of("", "# " + finding.check() + ": " + finding.evidence(), "# " + finding.advice()));
                lines.add(finding.command() == null ? "# No command fixes this." : finding.command());
            }
        }
        return lines;
    }
}
