package io.venation.cli.internal.command.ledger;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.RawText;
import io.venation.cli.internal.text.Json;
import io.venation.host.NodeClient;
import io.venation.ledger.CertifiedMap;
import java.io.IOException;
import java.util.NavigableMap;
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
            "All entries are from the same state. They are sorted by the bytes of their keys. The state is usually about a second old. With"
                    + " --latest, it contains all changes that have succeeded before.",
            "",
            "Without --latest, provisional values are included, and marked: see venation ledger put --help",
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

    @Option(names = "--latest", description = "Read after all earlier changes. A majority of the members must run.")
    private boolean latest;

    @Option(names = "--json", description = "Print each entry as JSON.")
    private boolean json;

    @Override
    public Integer call() throws IOException {
        final Console console = Console.of(spec);
        final byte[] start = LedgerText.key(spec, prefix);
        try (NodeClient client = node.connect()) {
            // Read the provisional writes first, because a merge moves them into the state.
            final NavigableMap<byte[], byte[]> provisional = LedgerText.provisional(client, !latest, start);
            final CertifiedMap map = new CertifiedMap(
                    (latest ? client.latest(start, true) : client.state(false)).state(), client::frame);
            LedgerText.scan(
                    map,
                    provisional,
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
