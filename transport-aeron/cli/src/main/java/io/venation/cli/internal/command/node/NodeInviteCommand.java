package io.venation.cli.internal.command.node;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.option.DurationText;
import io.venation.cli.internal.option.NodeOption;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.Terminal;
import io.venation.cli.internal.text.Json;
import io.venation.host.Invitation;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Implements {@code venation node invite}. */
@Command(
        name = "invite",
        description = "Print the line with which new nodes join the network of this node.",
        footer = {
            "",
            "The line contains a secret. Until it expires, it lets any machine join the network. On the new machine, pass"
                    + " it to `venation node start` in a file that only you can read (--join FILE), or on standard input"
                    + " (--join -). To revoke all lines of this node, delete its file keys/invitations.",
            "",
            "Examples:",
            "  (umask 077; venation node invite >join-line)",
            "  venation node invite --for 1h | ssh b venation node start --listen b:40920 --join -"
        })
public final class NodeInviteCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private NodeOption node;

    @Option(
            names = "--for",
            paramLabel = "TIME",
            defaultValue = "24h",
            converter = DurationText.class,
            description = "How long the line is valid (default ${DEFAULT-VALUE}). It expires up to an hour later.")
    private Duration duration;

    @Option(names = "--json", description = "Print JSON instead of text.")
    private boolean json;

    @Override
    public Integer call() throws IOException {
        final Invitation invitation = node.directory().invite(System.currentTimeMillis() + duration.toMillis());
        Console.of(spec).line(json ? Json.of(Map.of("join", invitation.line())) : invitation.line());
        if (!json && Terminal.isTerminal(Console.of(spec))) {
            Console.of(spec)
                    .error("this line is a secret. On the new machine, run this command, and paste the line:"
                            + " venation node start --listen HOST:PORT --join -");
        }
        return VenationMain.EXIT_OK;
    }
}
