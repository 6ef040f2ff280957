package io.venation.cli.internal.option;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/**
 * Refuses the options that a command would ignore. Each method checks one rule, and throws a {@link ParameterException} if the command line
 * breaks it. A list of options has spaces between them. An entry such as {@code --page=0} matches only that value.
 */
public record OptionRules(CommandSpec command) {
    /** Each of the options needs one of the others. */
    public OptionRules needs(final String options, final String others) {
        if (given(others).isEmpty()) {
            given(options).forEach(option -> refuse(option + ": needs " + others.replace(" ", " or ")));
        }
        return this;
    }

    /** The option contradicts each of the others. */
    public OptionRules excludes(final String option, final String others) {
        if (has(option)) {
            given(others).forEach(other -> refuse(other + " and " + option + ": give only one of them"));
        }
        return this;
    }

    /** The options have no effect together with the other one. See {@link #unused(String, boolean, String)}. */
    public OptionRules unused(final String options, final String other) {
        return unused(options, has(other), "with " + other);
    }

    /**
     * The options have no effect if the condition is true. The command only reports those that come from a {@link ConfigFile}, because
     * other commands can need them. So an option whose absence is a risk needs one of the other rules.
     *
     * @param cause continues the words "has no effect".
     */
    public OptionRules unused(final String options, final boolean condition, final String cause) {
        for (final String option : condition ? given(options) : List.<String>of()) {
            if (!ConfigFile.reportUnused(command, name(option), "no effect " + cause)) {
                refuse(option + ": has no effect " + cause + ". Remove it");
            }
        }
        return this;
    }

    /** Picocli refuses a repeated option, unless a subcommand inherits it and it appears before and after the name of that command. */
    public OptionRules once(final String option) {
        if (matches(option).count() > 1) {
            refuse(option + ": is repeated. Remove one");
        }
        return this;
    }

    private boolean has(final String option) {
        return matches(option).findAny().isPresent();
    }

    private List<String> given(final String options) {
        return Arrays.stream(options.split(" ", -1)).filter(this::has).toList();
    }

    /** A flag with the value false counts as absent. */
    private Stream<OptionSpec> matches(final String option) {
        final String name = name(option);
        return Stream.iterate(command.commandLine(), Objects::nonNull, CommandLine::getParent)
                .map(line -> line.getParseResult().matchedOption(name))
                .filter(match -> match != null && !Boolean.FALSE.equals(match.getValue()))
                .filter(match -> option.equals(name)
                        || option.equalsIgnoreCase(
                                name + "=" + match.stringValues().getLast()));
    }

    private static String name(final String option) {
        return option.split("=", 2)[0];
    }

    private void refuse(final String problem) {
        throw new ParameterException(command.commandLine(), problem);
    }
}
