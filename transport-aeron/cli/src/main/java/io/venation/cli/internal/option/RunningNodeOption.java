package io.venation.cli.internal.option;

import io.venation.host.NodeClient;
import io.venation.host.NodeDirectory;
import java.io.IOException;
import picocli.CommandLine.Option;

/** Defines the options that select a running node, and connects to it. */
public class RunningNodeOption extends NodeOption {
    @Option(
            names = "--at",
            paramLabel = "HOST:PORT",
            converter = HostPort.Converter.class,
            description = "Address of another node, which must allow this one to `operate` (default: the node of DIR)."
                    + " A guest needs no permission to read the ledger.")
    private HostPort at;

    /** Connects to the selected node. */
    public NodeClient connect() throws IOException {
        final NodeDirectory directory = directory();
        return at == null ? connect(directory, directory.address(), true) : connect(directory, at.text(), false);
    }

    /** Connects with the key of a node. That key may do everything at the same node. */
    public static NodeClient connect(final NodeDirectory directory, final String address, final boolean isSameNode)
            throws IOException {
        final String self = directory.trustSelf();
        return NodeClient.connect(address, isSameNode ? self : null, directory.keys());
    }
}
