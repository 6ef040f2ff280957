package io.venation.cli.internal.command.keys;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.text.Json;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Implements {@code venation keys remove}. */
@Command(
        name = "remove",
        description = "Trust a node no longer. Its sessions end within 5 seconds.",
        footer = {
            "",
            "With --keys DIR/keys, the node in DIR refuses a member of its network. To exclude the member at all nodes:"
                    + " venation node remove",
            "",
            "Example:",
            "  venation keys remove site-a"
        })
public final class KeysRemoveCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(index = "0", paramLabel = "NAME", description = "Name of the node, or its id.")
    private String name;

    @Override
    public Integer call() throws IOException {
        final KeysOptions keys = KeysOptions.of(spec);
        keys.remove(name);
        if (keys.json()) {
            keys.console().line(Json.of(Map.of("removed", name)));
        }
        return VenationMain.EXIT_OK;
    }
}
