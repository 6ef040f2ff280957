package io.venation.cli.internal.option;

import io.venation.cli.internal.process.Console;
import io.venation.file.Excludes;
import io.venation.file.SourceOptions;
import io.venation.file.internal.Failures;
import io.venation.tuning.internal.TypedText;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Adds the options of all commands that read a directory. */
public final class SourceSelection {
    private static final String EXCLUDE = "--exclude";
    private static final String EXCLUDE_FROM = "--exclude-from";

    @Option(
            names = EXCLUDE,
            paramLabel = "PATTERN",
            description = "Leave out matching entries, as rsync does: '*.tmp', 'cache/', '/build'. Can be repeated.")
    private List<String> patterns = new ArrayList<>();

    @Option(
            names = EXCLUDE_FROM,
            paramLabel = "FILE",
            description = "Read such patterns from a file, one per line, or from standard input (-).")
    private List<Path> lists = new ArrayList<>();

    @Option(
            names = "--one-file-system",
            description = "Copy the mount points of other file systems as empty directories.")
    private boolean isOneFileSystem;

    @Option(names = "--dry-run", description = "List what the command would do, and change nothing.")
    private boolean isDryRun;

    @Option(
            names = "--strict",
            description =
                    "Fail at the first entry that cannot be read, changes, or is a FIFO, socket or device. By default, the"
                            + " command continues, and exits with 3 if it could not read an entry.")
    private boolean isStrict;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    private SourceOptions options;

    public boolean isDryRun() {
        return isDryRun;
    }

    /** Returns the options. The first call reads the lists of patterns, and reports a defect as a usage error. */
    public SourceOptions options() {
        if (options == null) {
            options = new SourceOptions(Excludes.of(patternsInOrder()), isOneFileSystem, isStrict);
        }
        return options;
    }

    /** Refuses the options that need files, if the command reads something else. {@code source} names that for the user. */
    public void requireUnused(final String source) {
        if (!patterns.isEmpty() || !lists.isEmpty() || isOneFileSystem || isDryRun) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--exclude, --exclude-from, --one-file-system and --dry-run need a file or directory, not "
                            + source);
        }
    }

    private List<byte[]> patternsInOrder() {
        final List<byte[]> all = new ArrayList<>();
        final Iterator<String> pattern = patterns.iterator();
        final Iterator<Path> list = lists.iterator();
        for (final OptionSpec option : spec.commandLine().getParseResult().matchedOptions()) {
            if (option.longestName().equals(EXCLUDE)) {
                final String text = pattern.next();
                all.add(checked(text, cause -> EXCLUDE + "=" + text + ": " + cause));
            } else if (option.longestName().equals(EXCLUDE_FROM)) {
                all.addAll(read(list.next()));
            }
        }
        return all;
    }

    private List<byte[]> read(final Path list) {
        try {
            final List<TypedText.Line> lines = list.toString().equals("-")
                    ? TypedText.read(
                            Channels.newInputStream(Console.of(spec).in()), "standard input", TypedText.LENGTH_LIMIT)
                    : TypedText.read(list);
            return lines.stream()
                    .filter(line -> !line.isComment())
                    .map(line -> checked(line.text(), line::problem))
                    .toList();
        } catch (final IOException e) {
            throw new ParameterException(spec.commandLine(), EXCLUDE_FROM + " " + list + ": " + Failures.reason(e), e);
        }
    }

    private Path source() {
        final String typed = spec.positionalParameters().stream()
                .filter(parameter -> parameter.paramLabel().matches("SOURCE|PATH"))
                .flatMap(parameter -> parameter.stringValues().stream())
                .findFirst()
                .orElse("/");
        return Path.of(typed).toAbsolutePath().normalize();
    }

    private byte[] checked(final String pattern, final UnaryOperator<String> problem) {
        try {
            return TypedPattern.check(pattern, source());
        } catch (final IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), problem.apply(e.getMessage()), e);
        }
    }
}
