package io.venation.ledger.internal;

import io.venation.internal.codec.ledger.ClientEntryDecoder;
import io.venation.internal.codec.ledger.ClientEntryEncoder;
import io.venation.internal.codec.ledger.ResultEntryDecoder;
import io.venation.internal.codec.ledger.ResultEntryEncoder;
import io.venation.ledger.CommandResult;
import io.venation.ledger.Outcome;
import io.venation.ledger.Recovery;
import io.venation.node.internal.NodeTypes;
import io.venation.receipt.Digest;
import io.venation.tree.TreeBatch;
import io.venation.tree.TypedValue;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Remembers what each client may repeat, so that each command is applied once. The table is a part of the replicated state.
 *
 * <pre>
 *   'c' client           hash of its token, its node, last number, number up to which it has the results, time of the last use
 *   'r' client number    result of a later command
 * </pre>
 *
 * <p>One thread, that of the {@link ReplicatedStateMachine}.
 */
final class ClientTable {
    static final byte CLIENT = 'c';
    static final byte RESULT = 'r';
    /** Most commands of a client without a confirmed result. */
    static final int RESULT_COUNT = 4_096;
    /** Most clients. If there are more, the one expires that has been unused for longest. */
    static final int CLIENT_LIMIT = 65_536;
    /** Most clients of a node, if the members know which node has sent an entry. A node needs one, and a new one after a restart. */
    static final int NODE_LIMIT = 16;
    /** Most results of all clients. If there are more, those clients expire that have been unused for longest. */
    static final int ALL_RESULT_COUNT = 262_144;
    /** A client expires if it does nothing for this time. */
    static final long LIFE_MS = TimeUnit.DAYS.toMillis(1);

    private static final int NUMBER_OFFSET = 1 + Long.BYTES;

    /** The least recently used one is the first. */
    private final Map<Long, Client> clients = new LinkedHashMap<>();
    /** By node: its clients, if the members know which node has registered them. */
    private final Map<Long, List<Client>> clientsByNode = new HashMap<>();
    /** Results of all clients. */
    private int resultCount;

    /** Results since the last {@link #write}, including confirmed ones. */
    private int newResultCount;
    /** Since the last {@link #write}. */
    private final Set<Client> changed = new LinkedHashSet<>();
    /** Since the last {@link #write}. */
    private final List<Client> expired = new ArrayList<>();

    /**
     * The outcome of a command.
     *
     * @param outcome without a receipt.
     * @param leaf    hash of the {@link CommandResult}, which contains the command.
     */
    record Result(Outcome outcome, Digest leaf) {}

    /** A client, with the results that it may request again. */
    static final class Client {
        final long id;
        private final Digest tokenHash;
        /** First word of the id of its node, or 0. */
        private final long node;

        private long last;
        private long answered;
        private long usedMs;
        /** Of the commands after {@link #answered}. */
        private final List<Result> results = new ArrayList<>();
        /** The map has the results of the commands from here to {@link #writtenLast}. */
        private long writtenFirst = 1;

        private long writtenLast;

        private Client(final long id, final Digest tokenHash, final long node) {
            this.id = id;
            this.tokenHash = tokenHash;
            this.node = node;
        }

        /** Returns whether a token is that of this client. */
        boolean hasToken(final Digest token) {
            return tokenHash.equals(LogCommand.Register.hash(token));
        }

        /** Returns the number of the last command. */
        long last() {
            return last;
        }

        /** Returns the number up to which the client has the results. */
        long answered() {
            return answered;
        }

        /** Returns the result of a command after {@link #answered}. */
        Result result(final long number) {
            return results.get((int) (number - answered - 1));
        }

        /**
         * Returns whether the commands of a batch are the next ones, or repeat earlier ones. After a {@link Recovery}, a client can
         * have results that the ledger has lost. It continues with the next command.
         */
        boolean accepts(final LogCommand.Batch batch) {
            return batch.first() >= 1
                    && batch.first() <= Math.max(last, batch.answered()) + 1
                    && batch.answered() >= 0
                    && batch.answered() < batch.first()
                    && batch.first() + batch.commands().size() - 1 - Math.max(answered, batch.answered())
                            <= RESULT_COUNT;
        }
    }

    /**
     * Adds a client. If its node has too many, the one expires that has been unused for longest. So a node with one key cannot remove
     * the clients of others.
     *
     * @param id        of the client.
     * @param tokenHash from the node.
     * @param node      that has registered it, or null if the members do not know it.
     * @param logTimeMs current time of the log.
     */
    void register(final long id, final Digest tokenHash, final Digest node, final long logTimeMs) {
        final Client client = new Client(id, tokenHash, node == null ? 0 : node.word0());
        final List<Client> others = clientsByNode.getOrDefault(client.node, List.of());
        if (others.size() == NODE_LIMIT) {
            expire(oldest(others));
        } else if (clients.size() == CLIENT_LIMIT) {
            expire(oldest());
        }
        add(client);
        use(client, 0, logTimeMs);
    }

    private void add(final Client client) {
        clients.put(client.id, client);
        if (client.node != 0) {
            clientsByNode
                    .computeIfAbsent(client.node, node -> new ArrayList<>())
                    .add(client);
        }
    }

    /**
     * Returns the client of a node that has been unused for longest. Clients without a command come first, because a liar can repeat old
     * registrations of the node.
     */
    private static Client oldest(final List<Client> some) {
        return Collections.min(
                some,
                Comparator.<Client, Boolean>comparing(client -> client.last > 0)
                        .thenComparingLong(client -> client.usedMs)
                        .thenComparingLong(client -> client.id));
    }

    /**
     * Returns the client that has been unused for longest. Of several, returns the one with the lowest id, because a member that has read the
     * table knows only the times.
     */
    private Client oldest() {
        Client oldest = first();
        for (final Client client : clients.values()) {
            if (client.usedMs > oldest.usedMs) {
                break;
            }
            oldest = client.id < oldest.id ? client : oldest;
        }
        return oldest;
    }

    private Client first() {
        return clients.values().iterator().next();
    }

    /** Returns a client, or null if it has expired or never existed. */
    Client find(final long id) {
        return clients.get(id);
    }

    /** Returns the id of the client that a node has registered with the hash of a token, or 0. */
    long find(final Digest tokenHash, final Digest node) {
        return clientsByNode.getOrDefault(node.word0(), List.of()).stream()
                .filter(client -> client.tokenHash.equals(tokenHash))
                .mapToLong(client -> client.id)
                .findFirst()
                .orElse(0);
    }

    /** Notes that a client is in use, and removes the results that it has. */
    void use(final Client client, final long answered, final long logTimeMs) {
        clients.remove(client.id);
        clients.put(client.id, client);
        changed.add(client);
        client.usedMs = logTimeMs;
        if (answered > client.answered) {
            final int count = (int) (Math.min(answered, client.last) - client.answered);
            client.results.subList(0, count).clear();
            client.answered = answered;
            client.last = Math.max(client.last, answered);
            resultCount -= count;
        }
        while (resultCount > ALL_RESULT_COUNT && oldest() != client) {
            expire(oldest());
        }
    }

    /** Adds the result of the next command. */
    void add(final Client client, final Result result) {
        client.results.add(result);
        client.last++;
        resultCount++;
        newResultCount++;
    }

    /** Returns how many commands were applied since the last {@link #write}. */
    int newResultCount() {
        return newResultCount;
    }

    void expire(final long logTimeMs) {
        while (!clients.isEmpty() && logTimeMs - first().usedMs > LIFE_MS) {
            expire(first());
        }
    }

    private void expire(final Client client) {
        clients.remove(client.id);
        clientsByNode.computeIfPresent(client.node, (node, others) -> {
            others.remove(client);
            return others.isEmpty() ? null : others;
        });
        resultCount -= client.results.size();
        changed.remove(client);
        expired.add(client);
    }

    /** Adds all changes since the last call to a batch. */
    void write(final TreeBatch batch) {
        for (final Client client : changed) {
            final byte[] entry = new byte[ClientEntryEncoder.BLOCK_LENGTH];
            final ClientEntryEncoder encoder = new ClientEntryEncoder()
                    .wrap(new UnsafeBuffer(entry), 0)
                    .node(client.node)
                    .last(client.last)
                    .answered(client.answered)
                    .usedMs(client.usedMs);
            NodeTypes.put(encoder.tokenHash(), client.tokenHash);
            batch.put(key(CLIENT, client.id), TypedValue.ofBytes(entry));
            deleteResults(batch, client, Math.min(client.writtenLast, client.answered));
            for (long number = Math.max(client.writtenLast, client.answered) + 1; number <= client.last; number++) {
                batch.put(resultKey(client.id, number), TypedValue.ofBytes(encode(client.result(number))));
            }
            client.writtenFirst = client.answered + 1;
            client.writtenLast = client.last;
        }
        for (final Client client : expired) {
            batch.delete(key(CLIENT, client.id));
            deleteResults(batch, client, client.writtenLast);
        }
        changed.clear();
        newResultCount = 0;
        expired.clear();
    }

    private static void deleteResults(final TreeBatch batch, final Client client, final long last) {
        for (long number = client.writtenFirst; number <= last; number++) {
            batch.delete(resultKey(client.id, number));
        }
    }

    private static byte[] encode(final Result result) {
        final byte[] data = result.outcome().result();
        final byte[] entry = new byte[ResultEntryEncoder.BLOCK_LENGTH + data.length];
        final ResultEntryEncoder encoder = new ResultEntryEncoder()
                .wrap(new UnsafeBuffer(entry), 0)
                .height(result.outcome().height())
                .index(result.outcome().index());
        NodeTypes.put(encoder.leaf(), result.leaf());
        System.arraycopy(data, 0, entry, ResultEntryEncoder.BLOCK_LENGTH, data.length);
        return entry;
    }

    private static byte[] key(final byte kind, final long client) {
        return key(new byte[NUMBER_OFFSET], kind, client);
    }

    private static byte[] resultKey(final long client, final long number) {
        final byte[] key = key(new byte[NUMBER_OFFSET + Long.BYTES], RESULT, client);
        new UnsafeBuffer(key).putLong(NUMBER_OFFSET, number, ByteOrder.BIG_ENDIAN);
        return key;
    }

    private static byte[] key(final byte[] key, final byte kind, final long client) {
        key[0] = kind;
        new UnsafeBuffer(key).putLong(1, client, ByteOrder.BIG_ENDIAN);
        return key;
    }

    /** Reads an entry of the map. The entries come in the order of their keys. */
    void read(final DirectBuffer key, final DirectBuffer value) {
        final long id = key.getLong(1, ByteOrder.BIG_ENDIAN);
        if (key.getByte(0) == CLIENT) {
            final ClientEntryDecoder entry = new ClientEntryDecoder()
                    .wrap(value, 0, ClientEntryDecoder.BLOCK_LENGTH, ClientEntryDecoder.SCHEMA_VERSION);
            final Client client = new Client(id, NodeTypes.digest(entry.tokenHash()), entry.node());
            client.last = entry.last();
            client.answered = entry.answered();
            client.usedMs = entry.usedMs();
            client.writtenFirst = client.answered + 1;
            client.writtenLast = client.last;
            add(client);
        } else {
            final ResultEntryDecoder entry = new ResultEntryDecoder()
                    .wrap(value, 0, ResultEntryDecoder.BLOCK_LENGTH, ResultEntryDecoder.SCHEMA_VERSION);
            final byte[] data = new byte[value.capacity() - ResultEntryDecoder.BLOCK_LENGTH];
            value.getBytes(ResultEntryDecoder.BLOCK_LENGTH, data);
            resultCount++;
            clients.get(id)
                    .results
                    .add(new Result(
                            new Outcome(entry.height(), entry.index(), data, null), NodeTypes.digest(entry.leaf())));
        }
    }

    /** Sorts the clients after the last {@link #read}. */
    void sort() {
        final List<Client> sorted = new ArrayList<>(clients.values());
        sorted.sort(Comparator.comparingLong(client -> client.usedMs));
        clients.clear();
        sorted.forEach(client -> clients.put(client.id, client));
    }
}
