package io.venation.cli.internal.command.node;

import io.venation.cli.internal.process.Console;
import io.venation.host.Invitation;
import io.venation.tuning.internal.TypedText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Defines {@code --join}. All users of a machine can read the arguments of a process, so a secret must not be one of them. */
final class JoinOption {
    /** Matches a join line, also a damaged one, which no message may repeat as the name of a file. */
    private static final Pattern LINE = Pattern.compile("(?s)[^/]*:\\d+/.*|.*(-\\w{4}){2}/\\p{XDigit}{8,}\\s*");

    private static final Pattern QUOTED = Pattern.compile("^([\"'])(.*)\\1$");

    private static final Pattern RETURN = Pattern.compile("\r");

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(
            names = "--join",
            paramLabel = "FILE",
            description = "Join a network. FILE contains the line that `venation node invite` has printed at one of its"
                    + " nodes. With -, read the line from standard input. The line of a guest has no secret, so it can"
                    + " stand in place of FILE.")
    private String join;

    /** Returns the invitation, or null without the option. */
    Invitation invitation() throws IOException {
        if (join == null) {
            return null;
        }
        if (join.equals("-")) {
            return read(Channels.newInputStream(Console.of(spec).in()), "standard input");
        }
        if (!LINE.matcher(join).matches()) {
            if (join.isEmpty() || Files.isDirectory(Path.of(join))) {
                throw refusal("'" + join + "' is no file. Name a file with the line from `venation node invite`");
            }
            try (InputStream in = Files.newInputStream(Path.of(join))) {
                return read(in, join);
            }
        }
        if (join.split("/").length > 2) {
            throw refusal("the line contains a secret, which other users can see in the list of processes. Pass it with"
                    + " --join FILE, or with --join - on standard input. Treat this line as disclosed: delete the file"
                    + " keys/invitations of the node that has printed it, and run `venation node invite` there again");
        }
        return parse(join, "");
    }

    /** Does not wait for the end of the input, because it can be a terminal. */
    private Invitation read(final InputStream in, final String name) throws IOException {
        final TypedText text = new TypedText(in, name, RETURN);
        TypedText.Line line = text.next();
        while (line != null && line.isComment()) {
            line = text.next();
        }
        return parse(line == null ? "" : QUOTED.matcher(line.text().strip()).replaceFirst("$2"), name + ": ");
    }

    private Invitation parse(final String line, final String source) {
        try {
            return Invitation.parse(line);
        } catch (final IllegalArgumentException e) {
            throw refusal(source + e.getMessage());
        }
    }

    private ParameterException refusal(final String problem) {
        return new ParameterException(spec.commandLine(), "--join: " + problem);
    }
}
