package io.venation.cli;

import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParentCommand;

/** Implements {@code venation keys rotate}. */
@Command(
        name = "rotate",
        description = {
            "Replace the key of this node and print its new id.",
            "The old key signs the new one. A node that trusts the old key accepts the new one at the next connection."
        },
        footer = {"", "Example:", "  venation keys rotate"})
final class KeysRotateCommand implements Callable<Integer> {
    @ParentCommand
    private KeysCommand keys;

    @Override
    public Integer call() throws IOException {
        keys.print(keys.open().rotate());
        return VenationMain.EXIT_OK;
    }
}
