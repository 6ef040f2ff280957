package io.venation.cli.internal.option;

import io.venation.aeron.ReceiveLimits;
import io.venation.file.internal.Failures;
import io.venation.session.SessionEndpoint;
import io.venation.tuning.internal.Setting;
import io.venation.tuning.internal.TypedText;
import io.venation.tuning.internal.Units;
import io.venation.tuning.internal.UserDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/**
 * Defines {@code --config}, and adds the options of that file to the command line. The file is a properties file. Its keys
 * are the names of options without the hyphens. An option on the command line replaces the one in the file. An entry that has no
 * effect for another reason is refused or reported.
 */
public final class ConfigFile {
    private static final String NAME = "--config";
    private static final int LENGTH_LIMIT = 1 << 20;
    /** Starts of a path that only a shell can expand. */
    private static final Pattern SHELL_WORD = Pattern.compile("~|\\$[{A-Za-z_]");
    /** System properties that the file can contain. {@code venation tune link} prints them. */
    private static final Set<String> PROPERTIES = Set.of(
            SessionEndpoint.TERM_LENGTH_PROPERTY, ReceiveLimits.TERM_LENGTH_PROPERTY, ReceiveLimits.MEMORY_PROPERTY);
    /** A command skips these keys if it lacks the option, so that one file serves all commands at both ends of a line. */
    private static final Set<String> SHARED_KEYS = Set.of(
            "acknowledge",
            "deduplicate",
            "keep",
            "metrics",
            "name",
            "page",
            "parity",
            "rate",
            "receive-port",
            "restart",
            "tcp");
    /** These commands must not skip {@code acknowledge}, because their users would rely on its protection. */
    private static final Set<String> SITE_HALVES = Set.of("source", "sink");

    /** The command line adds to the entries with these keys. It replaces all others. */
    private static final Set<String> ADDING_KEYS = Set.of("exclude", "exclude-from", "peer");

    @Option(
            names = NAME,
            paramLabel = "FILE",
            description = "Read more options from a properties file, for example those of `venation tune link`.")
    private Path file;

    /** Reports that the command does not use the entry of an option. The argument of each is the cause. */
    private final Map<String, Consumer<String>> reports = new HashMap<>();

    private static Optional<ConfigFile> of(final CommandSpec command) {
        return command.mixins().values().stream()
                .map(CommandSpec::userObject)
                .filter(ConfigFile.class::isInstance)
                .map(ConfigFile.class::cast)
                .findFirst();
    }

    /** Reports that an option has no effect, if it comes from the file. Otherwise returns false. */
    static boolean reportUnused(final CommandSpec command, final String option, final String cause) {
        final Optional<Consumer<String>> report = of(command).map(config -> config.reports.get(option));
        report.ifPresent(each -> each.accept(cause));
        return report.isPresent();
    }

    /**
     * Replaces {@code --config FILE} with the options in the file.
     *
     * @param main contains the command.
     * @param args a command line.
     * @param onNote receives a line if the command skips entries of the file.
     * @return the arguments, unchanged if they contain no such option.
     * @throws ParameterException if the file is unreadable or has wrong entries. The message lists all of them.
     */
    public static String[] expand(final CommandLine main, final String[] args, final Consumer<String> onNote) {
        CommandLine command = main;
        int nameCount = 0;
        for (int i = 0; i < args.length; i++) { // options such as --profile can come before the name of a command
            final OptionSpec option = command.getCommandSpec().optionsMap().get(args[i].split("=", 2)[0]);
            if (command.getSubcommands().containsKey(args[i])) {
                command = command.getSubcommands().get(args[i]);
                nameCount = i + 1;
            } else if (option == null) {
                break;
            } else if (!args[i].contains("=")) {
                i += option.arity().min();
            }
        }
        final int index = indexOf(args, NAME);
        if (index < 0 || command.getCommandSpec().findOption(NAME) == null) {
            return args;
        }
        final boolean isJoined = args[index].startsWith(NAME + "=");
        if (!isJoined && index + 1 == args.length) {
            return args; // picocli reports the missing value
        }
        final String file = isJoined ? args[index].substring(NAME.length() + 1) : args[index + 1];
        final List<String> expanded = new ArrayList<>(Arrays.asList(args).subList(0, nameCount));
        expanded.addAll(options(main, command, file, args, onNote));
        expanded.addAll(Arrays.asList(args).subList(nameCount, index));
        expanded.addAll(Arrays.asList(args).subList(isJoined ? index + 1 : index + 2, args.length));
        final String[] result = expanded.toArray(String[]::new);
        if (indexOf(result, NAME) >= 0) {
            throw new ParameterException(command, NAME + ": give only one file");
        }
        return result;
    }

    private static int indexOf(final String[] args, final String name) {
        for (int i = 0; i < args.length; i++) {
            if (args[i].equals(name) || args[i].startsWith(name + "=")) {
                return i;
            }
        }
        return -1;
    }

    private static List<String> options(
            final CommandLine main,
            final CommandLine command,
            final String file,
            final String[] args,
            final Consumer<String> onNote) {
        final List<TypedText.Line> lines;
        try {
            lines = TypedText.read(Path.of(file), LENGTH_LIMIT);
        } catch (final IOException | IllegalArgumentException e) {
            throw new ParameterException(command, file + ": " + Failures.reason(e));
        }
        final List<String> options = new ArrayList<>();
        final List<String> errors = new ArrayList<>();
        final List<String> skipped = new ArrayList<>();
        final Map<String, Consumer<String>> reports =
                of(command.getCommandSpec()).orElseThrow().reports;
        final List<Setting> settings = Setting.parse(lines);
        final Map<String, Setting> lastSettings = new HashMap<>();
        settings.forEach(setting -> lastSettings.put(setting.key(), setting));
        for (final Setting setting : settings) {
            final String key = setting.key();
            final OptionSpec option =
                    NAME.equals("--" + key) ? null : command.getCommandSpec().findOption("--" + key);
            final int lastLine = lastSettings.get(key).line().number();
            final String entry = key + " in line " + setting.line().number();
            try {
                if (option == null && SHARED_KEYS.contains(key)) {
                    if (key.equals("acknowledge") && SITE_HALVES.contains(command.getCommandName())) {
                        throw new IllegalArgumentException(
                                key
                                        + ": has no effect on a site, because each writer chooses its own level. Give it to `link write`");
                    }
                    skipped.add(entry + " (for other commands)");
                } else if (setting.line().number() < lastLine && (option == null || !option.isMultiValue())) {
                    if (key.equals("acknowledge")) {
                        throw new IllegalArgumentException(key + ": is repeated in line " + lastLine + ". Remove one");
                    }
                    skipped.add(entry + " (replaced by line " + lastLine + ")");
                } else if (PROPERTIES.contains(key)) {
                    setProperty(key, setting.value(false));
                } else if (indexOf(args, "--" + key) >= 0 && !ADDING_KEYS.contains(key)) {
                    argument(main, command, option, setting)
                            .ifPresent(_ -> skipped.add(entry + " (replaced by the command line)"));
                } else {
                    argument(main, command, option, setting).ifPresent(options::add);
                    reports.put("--" + key, cause -> onNote.accept(file + ": not used: " + entry + " (" + cause + ")"));
                }
            } catch (final IllegalArgumentException | ParameterException e) {
                errors.add("line " + setting.line().number() + ": " + e.getMessage());
            }
        }
        if (!errors.isEmpty()) {
            throw new ParameterException(command, file + ": " + String.join("; ", errors));
        }
        if (!skipped.isEmpty()) {
            onNote.accept(file + ": not used: " + String.join(", ", skipped));
        }
        return options;
    }

    /** Returns the checked argument for an entry; none for a flag that is off. */
    private static Optional<String> argument(
            final CommandLine main, final CommandLine command, final OptionSpec option, final Setting setting) {
        final String key = setting.key();
        if (option == null) {
            throw new IllegalArgumentException(key + ": no such option");
        }
        final Class<?> type = option.auxiliaryTypes()[0];
        final boolean isPath = type == Path.class
                || key.equals("profile")
                || option.paramLabel().matches(".*(DIR|FILE|SOURCE).*");
        final String value = setting.value(isPath || type == String.class);
        if (key.equals("exclude") && setting.hasEscape()) {
            throw new IllegalArgumentException(
                    key + ": a backslash can be an escape of the file or of the pattern. Put the pattern in quotes");
        }
        if (option.arity().max() > 0) {
            final String argument = "--" + key + "=" + (isPath ? withHome(key, value) : value);
            check(main, command, argument);
            return Optional.of(argument);
        }
        if (!value.equalsIgnoreCase("true") && !value.equalsIgnoreCase("false")) {
            throw new IllegalArgumentException(key + "=" + value + ": must be true or false");
        }
        return Boolean.parseBoolean(value) ? Optional.of("--" + key) : Optional.empty();
    }

    private static String withHome(final String key, final String path) {
        if ((path + "/").startsWith("~/") && UserDirectory.home().startsWith("/")) {
            return UserDirectory.home() + path.substring(1);
        }
        if (SHELL_WORD.matcher(path).lookingAt()) {
            throw new IllegalArgumentException(key + "=" + path + ": cannot be expanded. Write the full path, or ./"
                    + path + " for exactly this name");
        }
        return path;
    }

    private static void setProperty(final String key, final String value) {
        final long bytes = Units.bytes(value, Units.BINARY)
                .orElseThrow(
                        () -> new IllegalArgumentException(key + "=" + value + ": must be a size, for example 64m"));
        System.setProperty(key, Long.toString(bytes));
        try {
            SessionEndpoint.lineTermLength();
            ReceiveLimits.ofProperties();
        } catch (final IllegalArgumentException e) {
            System.clearProperty(key);
            throw e instanceof NumberFormatException
                    ? new IllegalArgumentException(key + "=" + value + ": must be at most 1g", e)
                    : e;
        }
    }

    private static void check(final CommandLine main, final CommandLine command, final String argument) {
        final List<String> args = new ArrayList<>(
                List.of(command.getCommandSpec().qualifiedName(" ").split(" ")));
        args.set(0, argument);
        Collections.rotate(args, -1); // the name of the main command is no argument
        try {
            main.parseArgs(args.toArray(String[]::new));
        } catch (final MissingParameterException e) {
            // the command line has the positional parameters
        }
    }
}
