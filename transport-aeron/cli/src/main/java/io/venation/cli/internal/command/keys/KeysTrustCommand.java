package io.venation.cli.internal.command.keys;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.option.HostPort;
import io.venation.security.NodeId;
import io.venation.security.Permission;
import io.venation.security.TrustedNode;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Implements {@code venation keys trust}. */
@Command(
        name = "trust",
        description = "Trust a node, or change the permissions or the address of a trusted node.",
        footer = {
            "",
            "Permissions:",
            "  send:DIR      send files into DIR or below it",
            "  read:STREAM   read a link, by the name of its directory",
            "  promote:STREAM",
            "                take a link over, and repair its original",
            "  store-read    read the served store",
            "  store-write   write to the served store",
            "  member        take part in the network as a node",
            "  operate       control the node: venation node status, tell and remove",
            "  publish:ID    send on the encrypted stream with this id",
            "  subscribe:ID  receive it from a sender that listens",
            "  delete:DIR, owners:DIR, hard-links:DIR",
            "                use the option of send with this name in DIR or below it",
            "",
            "Example:",
            "  venation keys trust site-a $ID --allow read:orders,send:/srv/inbox"
        })
public final class KeysTrustCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(index = "0", paramLabel = "NAME", description = "A name for the node.")
    private String name;

    @Parameters(index = "1", paramLabel = "ID", description = "The id that `venation keys` prints on that machine.")
    private String id;

    @Option(
            names = "--allow",
            paramLabel = "PERMISSIONS",
            description = "Requests that the node may make, separated by commas; - for none.")
    private String permissions;

    @Option(names = "--at", paramLabel = "HOST:PORT", description = "Address of the node, for --to NAME.")
    private String address;

    @Override
    public Integer call() throws IOException {
        final KeysOptions keys = KeysOptions.of(spec);
        if (address != null && HostPort.orNull(address) == null) {
            throw new ParameterException(spec.commandLine(), "--at " + address + ": must be HOST:PORT");
        }
        keys.print(keys.changeTrusted(nodes -> {
                    final NodeId nodeId = NodeId.parse(id);
                    final TrustedNode old = nodes.find(nodeId);
                    final List<Permission> oldPermissions = old == null ? List.of() : old.permissions();
                    final String oldAddress = old == null ? "" : old.address();
                    return nodes.with(new TrustedNode(
                            name,
                            nodeId,
                            permissions == null ? oldPermissions : TrustedNode.parsePermissions(permissions),
                            address == null ? oldAddress : address));
                })
                .find(name));
        return VenationMain.EXIT_OK;
    }
}
