package io.venation.cli.internal.command.node;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.option.RunningNodeOption;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.text.Json;
import io.venation.cli.internal.text.NodeReport;
import io.venation.host.NodeClient;
import io.venation.security.NodeId;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Implements {@code venation node remove}. */
@Command(
        name = "remove",
        description = "Exclude a node from the network for ever.",
        footer = {
            "",
            "All nodes refuse the removed one within 5 s. Its machine can join again with a new key: start a node in a new"
                    + " directory.",
            "",
            "Others copy the frames of the removed node. If it still runs, first run `venation node drain`, so that no frame"
                    + " has fewer copies in the meantime.",
            "",
            "This also frees the names of its snapshots in the store of the network. Other users can then replace or remove"
                    + " the snapshots. If a user has lost a key, give the id of the key instead of a node.",
            "",
            "Example:",
            "  venation node remove 10.0.0.3:40920"
        })
public final class NodeRemoveCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private RunningNodeOption node;

    @Parameters(
            paramLabel = "NODE",
            description = "Address of the node, its id from `venation node status --json`, or the id of a user's key.")
    private String removed;

    @Option(
            names = "--force",
            description =
                    "Remove the node even if a named ledger needs it for its majority, or if it is the last running"
                            + " holder of some frames.")
    private boolean isForced;

    @Option(names = "--json", description = "Print JSON instead of text.")
    private boolean json;

    /** Finds a node. A complete id can also be that of a user, or of a node that the others have forgotten. */
    private NodeId find(final NodeClient client) throws IOException {
        try {
            return NodeId.parse(removed);
        } catch (final IllegalArgumentException e) {
            return NodeReport.of(client).find(removed);
        }
    }

    @Override
    public Integer call() throws IOException {
        final NodeId id;
        try (NodeClient client = node.connect()) {
            id = find(client);
            if (isForced) {
                client.removeForced(id);
            } else {
                client.remove(id);
            }
        }
        Console.of(spec).line(json ? Json.of(Map.of("removed", id.toString())) : "removed node " + id);
        return VenationMain.EXIT_OK;
    }
}
