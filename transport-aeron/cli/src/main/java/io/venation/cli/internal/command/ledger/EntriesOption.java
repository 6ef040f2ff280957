package io.venation.cli.internal.command.ledger;

import io.venation.cli.internal.option.OptionRules;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Signals;
import io.venation.host.NodeClient;
import io.venation.host.internal.connection.LedgerTimeouts;
import io.venation.ledger.StateProof;
import java.io.IOException;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Selects the state from which a command reads entries of a ledger. */
final class EntriesOption extends StaleOption {
    private static final long MERGE_NS = TimeUnit.MILLISECONDS.toNanos(LedgerTimeouts.LEDGER_MS);
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /** Contains a state, and the provisional values that replace its values. Only a stale read has any. */
    record Entries(StateProof state, NavigableMap<byte[], byte[]> provisional) {}

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(
            names = "--latest",
            description = "Read the current state without waiting for the merge of provisional writes.")
    private boolean isLatest;

    /** Returns the entries with a key, or with keys that begin with it. */
    Entries read(final NodeClient client, final byte[] key, final boolean isPrefix) throws IOException {
        new OptionRules(spec).excludes("--latest", "--stale");
        // Read the provisional writes first, because a merge moves them into the state.
        final NavigableMap<byte[], byte[]> provisional =
                isLatest ? new TreeMap<>(Arrays::compareUnsigned) : provisional(client, key, isPrefix);
        if (isStale()) {
            return new Entries(client.state(false), provisional);
        }
        final Read latest = () -> client.latest(key, isPrefix);
        final StateProof state = current(latest); // without a majority, this names the cause
        if (provisional.isEmpty()) {
            return new Entries(state, provisional);
        }
        awaitMerge(client, key, isPrefix, provisional.keySet());
        return new Entries(current(latest), provisional);
    }

    /** Empties the set of waiting keys. Later writes of other keys do not delay it. */
    private static void awaitMerge(
            final NodeClient client, final byte[] key, final boolean isPrefix, final Set<byte[]> waiting)
            throws IOException {
        final long startNs = System.nanoTime();
        while (!waiting.isEmpty()) {
            if (System.nanoTime() - startNs > MERGE_NS || !Signals.pause(POLL_NS)) {
                throw new CommandFailure(
                        "the ledger has not merged the provisional writes yet. To read without them, add --latest. "
                                + REMEDY);
            }
            waiting.retainAll(provisional(client, key, isPrefix).keySet());
        }
    }

    private static NavigableMap<byte[], byte[]> provisional(
            final NodeClient client, final byte[] key, final boolean isPrefix) throws IOException {
        final NavigableMap<byte[], byte[]> values = client.provisional(key).values();
        return isPrefix ? values : values.headMap(key, true);
    }
}
