package io.venation.cli.internal.command.ledger;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.command.inspect.ProofPrinter;
import io.venation.cli.internal.option.OptionRules;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.RawText;
import io.venation.cli.internal.text.Json;
import io.venation.host.NodeClient;
import io.venation.ledger.internal.MapProof;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.NavigableMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Implements {@code venation ledger get}. */
@Command(
        name = "get",
        description = "Print the current value of a key in the ledger, after checking the signatures of its members.",
        footer = {
            "",
            "The value contains all changes that have succeeded before. Without a majority of the members, the command fails after 20 s.",
            "",
            "If the node has a provisional value, the command waits for its merge. With --stale and without --proof, it prints"
                    + " that value, and marks it: see venation ledger put --help",
            "",
            "A proof contains whole frames. If they have other entries too, the command fails without --disclose. Anyone can"
                    + " check the proof offline: venation inspect FILE",
            "",
            "Example:",
            "  venation ledger get colour --proof colour.proof --disclose"
        })
public final class LedgerGetCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private LedgerOption node;

    @Parameters(paramLabel = "KEY", description = "Key to look up.")
    private String key;

    @Option(
            names = "--proof",
            paramLabel = "FILE",
            description = "Write a proof of the value to FILE, or a proof that the ledger does not contain KEY.")
    private Path proof;

    @Option(names = "--disclose", description = "Allow the proof to contain other entries. Its readers can read them.")
    private boolean isDisclosing;

    @Mixin
    private EntriesOption entries;

    @Option(names = "--json", description = "Print JSON instead of text.")
    private boolean json;

    @Override
    public Integer call() throws IOException {
        new OptionRules(spec).needs("--disclose", "--proof");
        final byte[] keyBytes = LedgerText.key(spec, key);
        final MapProof found;
        final NavigableMap<byte[], byte[]> provisional;
        try (NodeClient client = node.connect()) {
            final EntriesOption.Entries read = entries.read(client, keyBytes, false);
            provisional = read.provisional();
            found = MapProof.of(read.state(), keyBytes, client::frame);
            if (proof != null) {
                Files.write(proof, node.prove(client, found, isDisclosing));
            }
        }
        final Console console = Console.of(spec);
        if (proof != null) {
            ProofPrinter.recoveries(found.state())
                    .forEach(recovery -> console.error("the ledger was " + ProofPrinter.describe(recovery)));
        }
        final long height = found.state().state().height();
        final boolean isProvisional = proof == null && provisional.containsKey(keyBytes);
        final byte[] bytes = isProvisional ? provisional.get(keyBytes) : found.value();
        final String value = bytes == null ? null : RawText.decode(bytes);
        if (json) {
            console.line(Json.of(new LedgerText.Entry(key, value, height, isProvisional ? true : null)));
        } else if (value != null) {
            console.line(value + (isProvisional ? "  provisional" : ""));
        }
        if (isProvisional && value == null) {
            throw new CommandFailure(
                    key + ": a provisional write has deleted this key. Read the value in the ledger: omit --stale");
        }
        if (value == null) {
            throw new CommandFailure(key + ": the ledger does not contain this key at height " + height
                    + ". List all entries: venation ledger scan ''" + node.arguments());
        }
        return VenationMain.EXIT_OK;
    }
}
