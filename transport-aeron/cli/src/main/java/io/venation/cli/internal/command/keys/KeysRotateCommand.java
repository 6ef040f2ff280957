package io.venation.cli.internal.command.keys;

import io.venation.cli.VenationMain;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Implements {@code venation keys rotate}. */
@Command(
        name = "rotate",
        description = {
            "Replace the key of this node and print its new id.",
            "The old key signs the new one. A node that trusts the old key accepts the new one at the next connection."
        },
        footer = {"", "Example:", "  venation keys rotate"})
public final class KeysRotateCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        final KeysOptions keys = KeysOptions.of(spec);
        keys.print(keys.open().rotate());
        return VenationMain.EXIT_OK;
    }
}
