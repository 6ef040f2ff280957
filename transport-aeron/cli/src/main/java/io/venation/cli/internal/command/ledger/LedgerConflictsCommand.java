package io.venation.cli.internal.command.ledger;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.RawText;
import io.venation.cli.internal.text.Json;
import io.venation.cli.internal.text.NodeReport;
import io.venation.host.NodeClient;
import io.venation.ledger.CertifiedMap;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.internal.WriteConflict;
import io.venation.receipt.Digest;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Implements {@code venation ledger conflicts}. */
@Command(
        name = "conflicts",
        description =
                "Print the provisional values that the ledger could not merge, because their keys had changed or were locked.",
        footer = {
            "",
            "Each line contains the key, the value, the node that has written it, and the entry that contains the value. --take puts"
                    + " the value of an entry into its key, and deletes the entry. To keep the present value, delete the entry:"
                    + " venation ledger delete ENTRY",
            "",
            "Example:",
            "  venation ledger conflicts --take colour"
        })
public final class LedgerConflictsCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private LedgerOption node;

    @Option(
            names = "--take",
            paramLabel = "KEY",
            description = "Use the value of this entry. If there is only one for a key, the key is enough.")
    private String taken;

    @Option(names = "--json", description = "Print JSON instead of text.")
    private boolean json;

    @Override
    public Integer call() throws IOException {
        try (NodeClient client = node.connect()) {
            final CertifiedMap map = new CertifiedMap(client.state(true).state(), client::frame);
            final List<WriteConflict> conflicts = WriteConflict.all(map);
            if (taken != null) {
                take(client, map, find(conflicts));
            } else {
                final List<NodeReport.Node> nodes = NodeReport.of(client).nodes();
                conflicts.forEach(conflict -> print(conflict, writer(conflict, nodes)));
            }
        }
        return VenationMain.EXIT_OK;
    }

    private WriteConflict find(final List<WriteConflict> conflicts) {
        final byte[] key = LedgerText.key(spec, taken);
        final List<WriteConflict> found = conflicts.stream()
                .filter(conflict -> Arrays.equals(key, conflict.entryKey()) || Arrays.equals(key, conflict.key()))
                .toList();
        if (found.size() != 1) {
            throw new CommandFailure(taken + ": "
                    + (found.isEmpty() ? "has no conflict" : "has " + found.size() + " conflicts, so name an entry")
                    + ". List them: venation ledger conflicts" + node.arguments());
        }
        return found.getFirst();
    }

    private void take(final NodeClient client, final CertifiedMap map, final WriteConflict conflict)
            throws IOException {
        final byte[] key = conflict.key();
        final byte[] current = map.get(key);
        final byte[] command;
        if (conflict.value() == null) {
            command = current == null ? OrderedMap.deleteIfAbsent(key) : OrderedMap.deleteIfValue(key, current);
        } else if (current == null) {
            command = OrderedMap.putIfAbsent(key, conflict.value());
        } else {
            command = OrderedMap.putIfValue(key, conflict.value(), current);
        }
        if (LedgerText.submit(client, command).outcome().result()[0] != OrderedMap.DONE) {
            throw new CommandFailure(RawText.decode(key) + ": has just changed, so the conflict stays. Read the key:"
                    + " venation ledger get " + RawText.decode(key) + node.arguments());
        }
        LedgerText.submit(client, OrderedMap.delete(conflict.entryKey()));
        print(conflict, null);
    }

    /** Returns the address of the node that has made a write, or the digits of its id if the network has forgotten it. */
    private static String writer(final WriteConflict conflict, final List<NodeReport.Node> nodes) {
        final Digest writer = conflict.writer();
        return nodes.stream()
                .filter(each -> {
                    final Digest id = each.node().digest();
                    return id.word0() == writer.word0() && id.word1() == writer.word1();
                })
                .map(NodeReport.Node::address)
                .findFirst()
                .orElse(writer.toString().substring(0, 32));
    }

    /** Prints a conflict, or the value that was taken if there is no writer. */
    private void print(final WriteConflict conflict, final String writer) {
        final Console console = Console.of(spec);
        final String key = RawText.decode(conflict.key());
        final String value = conflict.value() == null ? null : RawText.decode(conflict.value());
        if (json) {
            record Conflict(String key, String value, String entry, String node) {}
            console.line(Json.of(new Conflict(key, value, RawText.decode(conflict.entryKey()), writer)));
        } else if (writer == null) {
            console.line(value == null ? key + " is deleted" : key + " is " + value);
        } else {
            console.line(key + "  " + (value == null ? "deleted" : value) + "  " + writer + "  "
                    + RawText.decode(conflict.entryKey()));
        }
    }
}
