package io.venation.cli.internal.option;

import io.venation.aeron.ReceiveLimits;
import io.venation.cli.RawText;
import io.venation.cli.internal.text.OsError;
import io.venation.session.SessionEndpoint;
import java.io.IOException;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/**
 * Defines {@code --config}, and adds the options of that file to the command line. The file is a properties file. Its keys
 * are the names of options without the hyphens. An option on the command line replaces the one in the file.
 */
public final class ConfigFile {
    private static final String NAME = "--config";
    /** System properties that the file can contain. {@code venation tune link} prints them. */
    private static final Set<String> PROPERTIES = Set.of(
            SessionEndpoint.TERM_LENGTH_PROPERTY, ReceiveLimits.TERM_LENGTH_PROPERTY, ReceiveLimits.MEMORY_PROPERTY);
    /** A command ignores these keys if it lacks the option, so that one file serves all commands at both ends of a line. */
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

    @Option(
            names = NAME,
            paramLabel = "FILE",
            description = "Read more options from a properties file, for example those of `venation tune link`.")
    private Path file;

    /**
     * Replaces {@code --config FILE} with the options in the file.
     *
     * @param main contains the command.
     * @param args a command line.
     * @return the arguments, unchanged if they contain no such option.
     * @throws ParameterException if the file is unreadable or has wrong entries. The message lists all of them.
     */
    public static String[] expand(final CommandLine main, final String[] args) {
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
        expanded.addAll(options(main, command, file, args));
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
            final CommandLine main, final CommandLine command, final String file, final String[] args) {
        final Properties entries = new Properties();
        try (Reader reader = Files.newBufferedReader(RawText.path(file), StandardCharsets.UTF_8)) {
            entries.load(reader);
        } catch (final IOException | IllegalArgumentException e) {
            throw new ParameterException(
                    command, e instanceof final IOException io ? OsError.of(file, io) : file + ": " + e.getMessage());
        }
        final List<String> options = new ArrayList<>();
        final List<String> errors = new ArrayList<>();
        for (final String key : new TreeSet<>(entries.stringPropertyNames())) {
            final String name = "--" + key;
            final String value = entries.getProperty(key).strip();
            final OptionSpec option = command.getCommandSpec().findOption(name);
            if (PROPERTIES.contains(key)) {
                setProperty(key, value, errors);
            } else if (option == null || name.equals(NAME)) {
                if (!SHARED_KEYS.contains(key)) {
                    errors.add(key + ": no such option");
                }
            } else if (option.arity().max() > 0) {
                check(main, command, name + "=" + value, errors);
                options.add(name + "=" + value);
            } else if (value.equals("true")) {
                options.add(name);
            } else if (!value.equals("false")) {
                errors.add(key + "=" + value + ": must be true or false");
            }
        }
        if (!errors.isEmpty()) {
            throw new ParameterException(command, file + ": " + String.join("; ", errors));
        }
        options.removeIf(option -> indexOf(args, option.split("=", 2)[0]) >= 0);
        return options;
    }

    private static void setProperty(final String key, final String value, final List<String> errors) {
        System.setProperty(key, value);
        try {
            SessionEndpoint.lineTermLength();
            ReceiveLimits.ofProperties();
        } catch (final IllegalArgumentException e) {
            errors.add(
                    e instanceof NumberFormatException
                            ? key + "=" + value + ": must be a size, for example 64m"
                            : e.getMessage());
            System.clearProperty(key);
        }
    }

    private static void check(
            final CommandLine main, final CommandLine command, final String argument, final List<String> errors) {
        final List<String> args = new ArrayList<>(
                List.of(command.getCommandSpec().qualifiedName(" ").split(" ")));
        args.set(0, argument);
        Collections.rotate(args, -1); // the name of the main command is no argument
        try {
            main.parseArgs(args.toArray(String[]::new));
        } catch (final MissingParameterException e) {
            // the command line has the positional parameters
        } catch (final ParameterException e) {
            errors.add(e.getMessage());
        }
    }
}
