package io.venation.cli.internal.command.node;

import io.venation.cli.internal.process.CommandGroup;
import picocli.CommandLine.Command;

/** Implements {@code venation node}, which contains the commands for a node of a network. */
@Command(
        name = "node",
        description = "Run a node of a network, in which nodes find each other and broadcast messages.",
        subcommands = {
            NodeStartCommand.class,
            NodeInviteCommand.class,
            NodeStatusCommand.class,
            NodeTellCommand.class,
            NodeDrainCommand.class,
            NodeRemoveCommand.class
        },
        footer = {
            "",
            "Examples:",
            "  venation node start --listen 10.0.0.1:40920",
            "  venation node invite",
            "  venation node tell hello"
        })
public final class NodeCommand extends CommandGroup {
    /** Creates the command for {@code ServiceLoader}. */
    public NodeCommand() {}
}
