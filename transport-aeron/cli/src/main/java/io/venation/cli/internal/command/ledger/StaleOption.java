package io.venation.cli.internal.command.ledger;

import io.venation.cli.internal.process.CommandFailure;
import io.venation.host.NodeClient;
import io.venation.host.internal.connection.LedgerTimeouts;
import io.venation.ledger.StateProof;
import java.io.IOException;
import picocli.CommandLine.Option;

/** Defines {@code --stale}. Without it, a command reads the current state of a ledger, or fails. */
class StaleOption {
    static final String REMEDY = "To read this node's copy, which can be out of date, add --stale";

    /** Reads a current state. */
    @FunctionalInterface
    interface Read {
        StateProof run() throws IOException;
    }

    @Option(
            names = "--stale",
            description = "Read the node's own copy of the ledger. This needs no majority of the members, but the copy"
                    + " can be out of date.")
    private boolean isStale;

    final boolean isStale() {
        return isStale;
    }

    final StateProof state(final NodeClient client) throws IOException {
        return isStale ? client.state(false) : current(() -> client.state(true));
    }

    /** Names the option if the ledger has no majority. */
    static StateProof current(final Read read) throws IOException {
        try {
            return read.run();
        } catch (final IOException e) {
            if (String.valueOf(e.getMessage()).contains(LedgerTimeouts.NO_ANSWER)) {
                throw new CommandFailure(e.getMessage() + ". " + REMEDY, e);
            }
            throw e;
        }
    }
}
