package io.venation.cli.internal.command.ledger;

import io.venation.cli.internal.option.RunningNodeOption;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.RawText;
import io.venation.cli.internal.process.Signals;
import io.venation.cli.internal.text.Json;
import io.venation.cli.internal.text.NodeReport;
import io.venation.host.NodeClient;
import io.venation.host.NodeClient.Submission;
import io.venation.ledger.CertifiedMap;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.internal.ProvisionalWrites;
import io.venation.tree.internal.TreeNodeLayout;
import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** Converts the arguments and results of the {@code ledger} commands. */
public final class LedgerText {
    /** The ledgers end an abandoned transaction within three seconds. */
    private static final long LOCK_NS = TimeUnit.SECONDS.toNanos(10);

    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private LedgerText() {}

    /** Returns the bytes of a key. */
    static byte[] key(final CommandSpec spec, final String text) {
        return bytes(spec, "KEY", text, TreeNodeLayout.MAX_KEY_LENGTH);
    }

    /** Returns the bytes of a value. */
    static byte[] value(final CommandSpec spec, final String name, final String text) {
        return bytes(spec, name, text, TreeNodeLayout.MAX_VALUE_LENGTH);
    }

    private static byte[] bytes(final CommandSpec spec, final String name, final String text, final int limit) {
        final byte[] bytes = RawText.encode(text);
        if (bytes.length > limit) {
            throw new ParameterException(
                    spec.commandLine(), name + " has " + bytes.length + " bytes, and the limit is " + limit);
        }
        return bytes;
    }

    /** Passes the entries of the users to a handler. The store of the network has entries of its own in the same map. */
    public static void scan(final CertifiedMap map, final byte[] prefix, final BiConsumer<String, byte[]> handler) {
        map.scan(prefix, (key, value) -> {
            if (!OrderedMap.isReserved(key)) {
                handler.accept(RawText.decode(key), value);
            }
        });
    }

    /** Does the same with the provisional values of a node, which replace those of the map. */
    static void scan(
            final CertifiedMap map,
            final NavigableMap<byte[], byte[]> provisional,
            final byte[] prefix,
            final EntryHandler handler) {
        final NavigableMap<byte[], byte[]> next = new TreeMap<>(provisional);
        map.scan(prefix, (key, value) -> {
            while (!next.isEmpty() && Arrays.compareUnsigned(next.firstKey(), key) < 0) {
                handler.accept(next.pollFirstEntry());
            }
            if (next.containsKey(key)) {
                handler.accept(next.pollFirstEntry());
            } else if (!OrderedMap.isReserved(key)) {
                handler.accept(RawText.decode(key), value, false);
            }
        });
        next.entrySet().forEach(handler::accept);
    }

    /** Receives entries. */
    @FunctionalInterface
    interface EntryHandler {
        void accept(String key, byte[] value, boolean isProvisional);

        /** Handles a provisional entry. A deleted one has no value. */
        private void accept(final Map.Entry<byte[], byte[]> entry) {
            if (entry.getValue() != null) {
                accept(RawText.decode(entry.getKey()), entry.getValue(), true);
            }
        }
    }

    /** Contains an entry of the map for {@code --json}. The value of a deleted key is null, and so is each unknown fact. */
    record Entry(String key, String value, Long height, Boolean isProvisional) {}

    /** Changes the map without a majority, and prints how many nodes know it. A value that is null deletes the key. */
    static void putProvisional(
            final CommandSpec spec,
            final RunningNodeOption node,
            final boolean json,
            final String key,
            final byte[] value)
            throws IOException {
        final byte[] keyBytes = bytes(spec, "KEY", key, ProvisionalWrites.KEY_LIMIT);
        final int knownCount;
        final int nodeCount;
        try (NodeClient client = node.connect()) {
            knownCount = client.putProvisional(keyBytes, value);
            nodeCount = NodeReport.of(client).nodes().size();
        }
        if (json) {
            record Written(boolean isOk, boolean isProvisional, int known, int nodes) {}
            Console.of(spec).line(Json.of(new Written(true, true, knownCount, nodeCount)));
        } else {
            Console.of(spec).line(provisional(knownCount, nodeCount));
        }
    }

    /** Describes the result of a provisional write. */
    public static String provisional(final int knownCount, final int nodeCount) {
        return "provisional, known to " + knownCount + " of " + nodeCount + " nodes";
    }

    /** Fails if the ledger has no majority. A command that was submitted then would wait, and could take effect much later. */
    static void requireMajority(final RunningNodeOption node) throws IOException {
        try (NodeClient client = node.connect()) {
            try {
                client.state(true);
            } catch (final IOException e) {
                throw new CommandFailure("nothing has changed: " + e.getMessage(), e);
            }
        }
    }

    /** Submits a command for the map, and waits for its certificate. Repeats it while a transaction has locked its key. */
    static Submission submit(final NodeClient client, final byte... command) throws IOException {
        final long startNs = System.nanoTime();
        Submission submission = client.submitCertified(command);
        while (submission.outcome().result()[0] == OrderedMap.LOCKED) {
            if (System.nanoTime() - startNs > LOCK_NS) {
                throw new CommandFailure(
                        "a transaction keeps the key locked, so nothing has changed. Start the members of all older ledgers, and try again. List them:"
                                + " venation ledger list");
            }
            Signals.pause(RETRY_NS);
            submission = client.submitCertified(command);
        }
        return submission;
    }

    /** Submits a command for the map, and prints its height and time. Returns false if its condition was not met. */
    static boolean submit(
            final CommandSpec spec, final RunningNodeOption node, final boolean json, final byte... command)
            throws IOException {
        final Submission submission;
        try (NodeClient client = node.connect()) {
            submission = submit(client, command);
        }
        final boolean isDone = submission.outcome().result()[0] == OrderedMap.DONE;
        final long height = submission.outcome().height();
        final double ms = submission.durationNs() / 1e6;
        if (json) {
            record Submitted(boolean isOk, long height, double ms) {}
            Console.of(spec).line(Json.of(new Submitted(isDone, height, ms)));
        } else if (isDone) {
            Console.of(spec).line("height %d, %.0f ms".formatted(height, ms));
        }
        return isDone;
    }
}
