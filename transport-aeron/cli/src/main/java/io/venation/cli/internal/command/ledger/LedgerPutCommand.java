package io.venation.cli.internal.command.ledger;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.ledger.OrderedMap;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Implements {@code venation ledger put}. */
@Command(
        name = "put",
        description = "Put a value into the ledger. Print its height, which orders all changes.",
        footer = {
            "",
            "The command succeeds when the members have signed the change. After a timeout, it reports that the outcome is unknown.",
            "",
            "If the current value does not meet the condition, nothing changes, and the exit code is 1. With a condition, the command first"
                    + " checks for a majority. If that check fails, nothing changes either.",
            "",
            "With --provisional, the change needs no majority of the members, for example while a line is cut. The ledger merges it later. If"
                    + " the key has got another value by then, the provisional one is among the conflicts: venation ledger conflicts",
            "",
            "Examples:",
            "  venation ledger put colour green",
            "  venation ledger put leader a --if-absent",
            "  venation ledger put colour red --provisional"
        })
public final class LedgerPutCommand implements Callable<Integer> {
    /** At most one of them. */
    private static final class Condition {
        @Option(names = "--if", paramLabel = "VALUE", description = "Only if the current value is VALUE.")
        private String expected;

        @Option(names = "--if-absent", description = "Only if the ledger does not contain KEY.")
        private boolean isAbsent;

        @Option(names = "--provisional", description = "Do not wait for a majority of the members.")
        private boolean isProvisional;
    }

    @Spec
    private CommandSpec spec;

    @Mixin
    private LedgerOption node;

    @Parameters(index = "0", paramLabel = "KEY", description = "Up to 255 bytes.")
    private String key;

    @Parameters(index = "1", paramLabel = "VALUE", description = "Up to 1,024 bytes.")
    private String value;

    @ArgGroup
    private Condition condition;

    @Option(names = "--json", description = "Print JSON instead of text.")
    private boolean json;

    @Override
    public Integer call() throws IOException {
        final byte[] keyBytes = LedgerText.key(spec, key);
        final byte[] valueBytes = LedgerText.value(spec, "VALUE", value);
        if (condition != null && condition.isProvisional) {
            LedgerText.putProvisional(spec, node, json, key, valueBytes);
            return VenationMain.EXIT_OK;
        }
        final byte[] command;
        if (condition == null) {
            command = OrderedMap.put(keyBytes, valueBytes);
        } else if (condition.isAbsent) {
            command = OrderedMap.putIfAbsent(keyBytes, valueBytes);
        } else {
            command = OrderedMap.putIfValue(keyBytes, valueBytes, LedgerText.value(spec, "--if", condition.expected));
        }
        if (condition != null) {
            LedgerText.requireMajority(node);
        }
        if (!LedgerText.submit(spec, node, json, command)) {
            throw new CommandFailure(key + ": "
                    + (condition.isAbsent ? "has a value already" : "does not have the value " + condition.expected)
                    + ", so nothing has changed. Read it: venation ledger get " + key + node.arguments());
        }
        return VenationMain.EXIT_OK;
    }
}
