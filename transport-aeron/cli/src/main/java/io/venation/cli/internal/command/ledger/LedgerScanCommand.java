package io.venation.cli.internal.command.ledger;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.RawText;
import io.venation.cli.internal.text.Json;
import io.venation.host.NodeClient;
import io.venation.ledger.CertifiedMap;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Implements {@code venation ledger scan}. */
@Command(
        name = "scan",
        description = "Print the entries of the ledger whose keys begin with a prefix.",
        footer = {
            "",
            "All entries are from the same state. They are sorted by the bytes of their keys. The state contains all changes that have"
                    + " succeeded before. Without a majority of the members, the command fails after 20 s.",
            "",
            "If the node has provisional values, the command waits for their merge. With --stale, it prints and marks them:"
                    + " see venation ledger put --help",
            "",
            "Example:",
            "  venation ledger scan services/"
        })
public final class LedgerScanCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private LedgerOption node;

    @Parameters(paramLabel = "PREFIX", description = "Start of the keys; '' for all entries.")
    private String prefix;

    @Mixin
    private EntriesOption entries;

    @Option(names = "--json", description = "Print each entry as JSON.")
    private boolean json;

    @Override
    public Integer call() throws IOException {
        final Console console = Console.of(spec);
        final byte[] start = LedgerText.key(spec, prefix);
        try (NodeClient client = node.connect()) {
            final EntriesOption.Entries read = entries.read(client, start, true);
            LedgerText.scan(
                    new CertifiedMap(read.state().state(), client::frame),
                    read.provisional(),
                    start,
                    (key, value, isProvisional) -> print(console, key, RawText.decode(value), isProvisional));
        }
        return VenationMain.EXIT_OK;
    }

    private void print(final Console console, final String key, final String value, final boolean isProvisional) {
        if (json) {
            console.line(Json.of(new LedgerText.Entry(key, value, null, isProvisional ? true : null)));
        } else {
            console.line(key + "  " + value + (isProvisional ? "  provisional" : ""));
        }
    }
}
