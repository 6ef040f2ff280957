package io.venation.cli.internal.command.keys;

import io.venation.cli.VenationMain;
import io.venation.security.TrustedNodes;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Implements {@code venation keys list}. */
@Command(
        name = "list",
        description = "List the trusted nodes: name, id, permissions and address.",
        footer = {"", "Example:", "  venation keys list"})
public final class KeysListCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        final KeysOptions keys = KeysOptions.of(spec);
        final TrustedNodes trusted = keys.trusted();
        trusted.nodes().forEach(keys::print);
        trusted.faults().forEach(fault -> keys.console().error(keys.trustedFile() + ": " + fault));
        return trusted.faults().isEmpty() ? VenationMain.EXIT_OK : VenationMain.EXIT_FAILURE;
    }
}
