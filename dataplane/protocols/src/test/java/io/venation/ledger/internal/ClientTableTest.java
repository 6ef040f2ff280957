package io.venation.ledger.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.Kernels;
import io.venation.ledger.Outcome;
import io.venation.receipt.Digest;
import io.venation.store.MemoryFrameStore;
import io.venation.tree.TreeBatch;
import io.venation.tree.TreeReader;
import io.venation.tree.TreeSalt;
import io.venation.tree.TreeWriter;
import io.venation.tree.TypedValue;
import io.venation.tree.ValueForm;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

final class ClientTableTest {
    private static Digest hash(final long number) {
        return LogCommand.Register.hash(new Digest(number, 2, 3, 4));
    }

    /** Otherwise a faulty node could fill the memory of all members. */
    @Test
    void shouldRemoveTheClientThatHasBeenUnusedForLongest() {
        final ClientTable clients = new ClientTable();
        for (long id = 1; id <= ClientTable.CLIENT_LIMIT; id++) {
            clients.register(id, hash(id), null, 1);
        }
        clients.use(clients.find(1), 0, 2);
        clients.register(ClientTable.CLIENT_LIMIT + 1, hash(0), null, 2);
        assertNotNull(clients.find(1));
        assertNull(clients.find(2));
        assertNotNull(clients.find(3));
    }

    /** Otherwise a member that continues with a copied state would get another state than the others. */
    @Test
    void shouldRemoveTheSameClientAfterItWasRead() {
        final ClientTable clients = new ClientTable();
        for (long id = 1; id <= ClientTable.CLIENT_LIMIT; id++) {
            clients.register(id, hash(id), null, 1);
        }
        clients.use(clients.find(1), 0, 1);
        final ClientTable copy = copy(clients);
        for (final ClientTable each : List.of(clients, copy)) {
            each.register(ClientTable.CLIENT_LIMIT + 1, hash(0), null, 1);
            assertNull(each.find(1));
            assertNotNull(each.find(2));
        }
    }

    @Test
    void shouldKeepTheClientsOfOtherNodesDuringAFlood() {
        final ClientTable clients = new ClientTable();
        final Digest honest = new Digest(1, 0, 0, 0);
        final Digest liar = new Digest(2, 0, 0, 0);
        clients.register(1, hash(1), honest, 1);
        for (long id = 2; id <= ClientTable.CLIENT_LIMIT + 1; id++) {
            clients.register(id, hash(id), liar, 2);
        }
        assertNotNull(clients.find(1));
        assertNotNull(clients.find(ClientTable.CLIENT_LIMIT + 1));
        final ClientTable copy = copy(clients);
        for (final ClientTable each : List.of(clients, copy)) {
            final long oldest = ClientTable.CLIENT_LIMIT + 2 - ClientTable.NODE_LIMIT;
            assertNull(each.find(oldest - 1));
            assertNotNull(each.find(oldest));
            each.register(ClientTable.CLIENT_LIMIT + 2, hash(0), liar, 2);
            assertNull(each.find(oldest));
            assertEquals(1, each.find(hash(1), honest));
            assertEquals(0, each.find(hash(oldest), liar));
            assertEquals(0, each.find(hash(1), liar)); // otherwise it could register a client for another node
        }
    }

    private static ClientTable copy(final ClientTable clients) {
        final ClientTable copy = new ClientTable();
        try (MemoryFrameStore store = new MemoryFrameStore(Kernels.select(), DigestAlgorithm.BLAKE3)) {
            final TreeWriter writer = new TreeWriter(store, TreeSalt.OPEN, ValueForm.TYPED);
            final TreeBatch batch = new TreeBatch();
            clients.write(batch);
            final TreeReader reader = new TreeReader(store);
            reader.open(writer.apply(writer.empty(), batch));
            final UnsafeBuffer entryKey = new UnsafeBuffer(0, 0);
            final UnsafeBuffer entry = new UnsafeBuffer(0, 0);
            reader.scan(
                    TreeReader.OPEN, 0, TreeReader.OPEN, 0, Long.MAX_VALUE, (key, keyLength, value, valueLength) -> {
                        entryKey.wrap(key, keyLength);
                        entry.wrap(value + TypedValue.BYTES_OFFSET, valueLength - TypedValue.BYTES_OFFSET);
                        copy.read(entryKey, entry);
                    });
        }
        copy.sort();
        return copy;
    }

    /** A hostile client could let them fill the memory of all members. */
    @Test
    void shouldLimitTheResultsOfAllClients() {
        final ClientTable clients = new ClientTable();
        final ClientTable.Result result = new ClientTable.Result(new Outcome(1, 0, new byte[0], null), hash(0));
        final int clientCount = ClientTable.ALL_RESULT_COUNT / ClientTable.RESULT_COUNT + 2;
        for (long id = 1; id <= clientCount; id++) {
            clients.register(id, hash(id), null, 1);
            final ClientTable.Client client = clients.find(id);
            clients.use(client, 0, 1);
            for (int i = 0; i < ClientTable.RESULT_COUNT; i++) {
                clients.add(client, result);
            }
        }
        assertNull(clients.find(1));
        assertNotNull(clients.find(3));
    }
}
