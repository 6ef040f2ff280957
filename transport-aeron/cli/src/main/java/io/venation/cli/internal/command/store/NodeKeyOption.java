package io.venation.cli.internal.command.store;

import io.venation.cli.internal.option.HostPort;
import io.venation.cli.internal.option.PasswordOption;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.Signals;
import io.venation.host.DistributedCAM;
import io.venation.host.NodeDirectory;
import io.venation.security.KeyDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** Defines {@code --dir}, the key with which a command uses the store of a network. */
final class NodeKeyOption {
    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description =
                    "For the store of a network: directory of a node, with the key to use (default: ~/.local/share/venation/node).")
    private Path directory = NodeDirectory.defaultPath();

    /** Returns whether the location of a store is an address. If a directory has this name, it is not. */
    static boolean isAddress(final Path location) {
        return !Files.isDirectory(location) && HostPort.orNull(location.toString()) != null;
    }

    /** Connects to the store of a network, through the node at {@code HOST:PORT}. */
    DistributedCAM connect(final Console console, final String address) throws IOException {
        Signals.defer();
        final KeyDirectory keys = new PasswordOption().open(console, NodeDirectory.keysIn(directory));
        final NodeDirectory node = new NodeDirectory(directory, keys);
        final String self = node.trustSelf();
        return DistributedCAM.connect(address, node.hasAddress(address) ? self : null, keys);
    }
}
