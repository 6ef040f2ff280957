package io.venation.cli.internal.command.ledger;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.RawText;
import io.venation.cli.internal.process.Signals;
import io.venation.cli.internal.text.Json;
import io.venation.host.NodeClient;
import io.venation.ledger.CertifiedMap;
import io.venation.ledger.LedgerState;
import io.venation.receipt.Digest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Implements {@code venation ledger watch}. */
@Command(
        name = "watch",
        description = "Print the changes of the entries whose keys begin with a prefix, until interrupted.",
        footer = {
            "",
            "The command prints a change about a second later. If an entry changes several times within a second, it can skip all"
                    + " but the last change. If the connection to the node is lost, it connects again, and prints what has"
                    + " changed in the meantime.",
            "",
            "Example:",
            "  venation ledger watch services/"
        })
public final class LedgerWatchCommand implements Callable<Integer> {
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(500);

    @Spec
    private CommandSpec spec;

    @Mixin
    private LedgerOption node;

    @Parameters(paramLabel = "PREFIX", description = "Start of the keys; '' for all entries.")
    private String prefix;

    @Option(names = "--json", description = "Print each change as JSON. A deleted entry has no value.")
    private boolean json;

    /** The frames of the last state. The next one shares most of them. */
    private Map<Digest, byte[]> frames = Map.of();

    private Map<String, String> entries;
    private LedgerState state;

    @Override
    public Integer call() throws IOException {
        final Console console = Console.of(spec);
        final byte[] start = LedgerText.key(spec, prefix);
        NodeClient client = node.connect();
        try {
            Signals.defer();
            read(client, client.state(true).state(), start);
            boolean isLost = false;
            while (Signals.pause(POLL_NS)) {
                try {
                    client = client == null ? node.connect() : client;
                    final LedgerState latest = client.state(false).state();
                    isLost = false;
                    if (latest.isAfter(state)) {
                        final Map<String, String> before = entries;
                        read(client, latest, start);
                        print(console, before);
                    }
                } catch (final UncheckedIOException e) {
                    // the members have deleted this state, because there are later ones; or the connection is lost
                } catch (final IOException e) {
                    CloseHelper.quietClose(client);
                    client = null;
                    if (!isLost) {
                        console.error(e.getMessage() + ". The command connects again");
                    }
                    isLost = true;
                }
            }
        } finally {
            CloseHelper.quietClose(client);
        }
        return VenationMain.EXIT_OK;
    }

    /** Reads the entries of a state. Loads only the frames that the last state did not have. */
    private void read(final NodeClient client, final LedgerState latest, final byte... start) {
        final Map<Digest, byte[]> used = new HashMap<>();
        final Map<String, String> found = new TreeMap<>();
        final CertifiedMap map = new CertifiedMap(
                latest,
                digest -> used.computeIfAbsent(
                        digest, key -> frames.containsKey(key) ? frames.get(key) : client.frame(key)));
        LedgerText.scan(map, start, (key, value) -> found.put(key, RawText.decode(value)));
        frames = used;
        entries = found;
        state = latest;
    }

    private void print(final Console console, final Map<String, String> before) {
        before.keySet().stream().filter(key -> !entries.containsKey(key)).forEach(key -> print(console, key, null));
        entries.forEach((key, value) -> {
            if (!value.equals(before.get(key))) {
                print(console, key, value);
            }
        });
    }

    private void print(final Console console, final String key, final String value) {
        if (json) {
            console.line(Json.of(new LedgerText.Entry(key, value, state.height(), null)));
        } else {
            console.line(value == null ? "delete  " + key : "put  " + key + "  " + value);
        }
    }
}
