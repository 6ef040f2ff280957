package io.venation.cli.internal.command.ledger;

import io.venation.cli.VenationMain;
import io.venation.ledger.OrderedMap;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Implements {@code venation ledger delete}. */
@Command(
        name = "delete",
        description = "Delete a key from the ledger, if it contains the key.",
        footer = {"", "Example:", "  venation ledger delete colour"})
public final class LedgerDeleteCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private LedgerOption node;

    @Parameters(paramLabel = "KEY", description = "Key to delete.")
    private String key;

    @Option(names = "--provisional", description = "Do not wait for a majority of the members.")
    private boolean isProvisional;

    @Option(names = "--json", description = "Print JSON instead of text.")
    private boolean json;

    @Override
    public Integer call() throws IOException {
        if (isProvisional) {
            LedgerText.putProvisional(spec, node, json, key, null);
            return VenationMain.EXIT_OK;
        }
        LedgerText.submit(spec, node, json, OrderedMap.delete(LedgerText.key(spec, key)));
        return VenationMain.EXIT_OK;
    }
}
