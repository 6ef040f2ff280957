package io.venation.cli.internal.trial;

import io.venation.cli.internal.command.ledger.LedgerText;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.RawText;
import io.venation.host.NodeClient;
import io.venation.host.NodeClient.ProvisionalEntries;
import io.venation.ledger.CertifiedMap;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.StateProof;
import io.venation.ledger.internal.WriteConflict;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Runs the commands of {@code venation try cut} on real processes. One thread. */
public final class CutTrial extends LedgerTrial {
    private static final String PROVISIONAL = "--provisional";
    private static final String AT = "--at";

    /** A provisional write of the user. The value is null if it deletes the key. */
    private record Write(byte[] key, byte[] value) {
        boolean is(final WriteConflict conflict) {
            return Arrays.equals(key, conflict.key()) && Arrays.equals(value, conflict.value());
        }
    }

    /** Since the last heal. */
    private final List<Write> writes = new ArrayList<>();

    private int writeCount;

    /** Creates the directories of the nodes, see {@link LedgerTrial}. */
    public CutTrial(final Console console, final int count, final int port, final boolean isQuiet) throws IOException {
        super(console, count, port, isQuiet);
    }

    /** Returns the last nodes, so that the first ones can be cut off from all members. */
    @Override
    List<TriedNode> firstMembers() {
        return nodes().subList(nodes().size() - MEMBER_COUNT, nodes().size());
    }

    @Override
    public DiskFaults diskFaults() {
        return null;
    }

    @Override
    String commandNames() {
        return "put, get, delete, kill, start, stop, cont, cut, heal or quit";
    }

    @Override
    boolean execute(final String name, final String argument) throws IOException {
        final List<String> words = new ArrayList<>(
                argument.isBlank() ? List.of() : List.of(argument.strip().split("\\s+")));
        final boolean isProvisional = words.remove(PROVISIONAL);
        final int at = words.indexOf(AT);
        require(at < 0 || at + 1 < words.size(), AT + ": add the number of a node");
        final TriedNode node = at < 0 ? first() : node(words.remove(at + 1));
        words.remove(AT);
        require(node.isRunning(), "node " + node.number() + " does not run");
        switch (name) {
            case "put" -> {
                require(words.size() == 2, "put: add a key and a value");
                put(node, isProvisional, RawText.encode(words.getFirst()), RawText.encode(words.getLast()));
            }
            case "delete" -> {
                require(words.size() == 1, "delete: add a key");
                put(node, isProvisional, RawText.encode(words.getFirst()), null);
            }
            case "get" -> {
                require(words.size() == 1, "get: add a key");
                get(node, RawText.encode(words.getFirst()));
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    private void put(final TriedNode node, final boolean isProvisional, final byte[] key, final byte[] value)
            throws IOException {
        final NodeClient client = node.client();
        if (isProvisional) {
            print(LedgerText.provisional(client.putProvisional(key, value), nodes().size()));
            writes.add(new Write(key, value));
        } else {
            final byte[] command = value == null ? OrderedMap.delete(key) : OrderedMap.put(key, value);
            print("height " + client.submitCertified(command).outcome().height());
        }
    }

    private void get(final TriedNode node, final byte... key) throws IOException {
        final NodeClient client = node.client();
        final ProvisionalEntries provisional = client.provisional(key);
        final StateProof state = client.state(false);
        final boolean isProvisional = provisional.values().containsKey(key);
        final byte[] value =
                isProvisional ? provisional.values().get(key) : new CertifiedMap(state.state(), client::frame).get(key);
        print((value == null ? "no value" : RawText.decode(value))
                + (isProvisional
                        ? ", provisional"
                        : " at height " + state.state().height()));
    }

    /** Waits until no node has a write that the ledger has not merged. */
    void awaitMerged() throws IOException {
        await("the ledger has merged all provisional writes", () -> {
            for (final TriedNode node : running()) {
                if (node.client().provisional().waitingCount() > 0) {
                    return false;
                }
            }
            return true;
        });
    }

    @Override
    void onHeal() throws IOException {
        if (writes.isEmpty()) {
            return;
        }
        awaitMerged();
        final NodeClient client = first().client();
        final StateProof state = client.state(true);
        final CertifiedMap map = new CertifiedMap(state.state(), client::frame);
        final List<String> results = new ArrayList<>();
        for (final WriteConflict conflict : WriteConflict.all(map)) {
            if (writes.removeIf(write -> write.is(conflict))) {
                final String key = RawText.decode(conflict.key());
                final byte[] value = map.get(conflict.key());
                results.add("%s %s (height %d); %s is at conflicts/%s/…"
                        .formatted(
                                key,
                                value == null ? "has no value" : "is " + RawText.decode(value),
                                state.state().height(),
                                conflict.value() == null ? "a delete" : RawText.decode(conflict.value()),
                                key));
            }
        }
        if (!writes.isEmpty()) {
            results.add("%d %sprovisional write%s merged"
                    .formatted(writes.size(), results.isEmpty() ? "" : "other ", writes.size() == 1 ? "" : "s"));
        }
        print(String.join("; ", results));
        writes.clear();
    }

    @Override
    public String audit(final long seed, final Duration duration) throws IOException {
        final CutAudit audit = new CutAudit(this, seed);
        final String failure = audit.run(duration);
        writeCount = audit.writeCount();
        return failure;
    }

    @Override
    int commandCount() {
        return writeCount;
    }
}
