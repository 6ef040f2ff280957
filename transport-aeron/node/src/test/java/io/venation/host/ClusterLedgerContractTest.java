package io.venation.host;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.aeron.FreePort;
import io.venation.ledger.CommitReceipt;
import io.venation.ledger.Ledger;
import io.venation.ledger.LedgerContract;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.Outcome;
import io.venation.security.KeyDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A real node keeps the ledger with Aeron Cluster. */
@Timeout(120)
final class ClusterLedgerContractTest extends LedgerContract {
    private static final int PORT_COUNT = 5;

    private static final List<Throwable> ERRORS = new CopyOnWriteArrayList<>();
    private static VenationNode node;

    @BeforeAll
    static void launch(@TempDir final Path folder) throws IOException {
        node = VenationNode.launch(
                new NodeContext(new NodeDirectory(folder, new KeyDirectory(NodeDirectory.keysIn(folder), new char[0])))
                        .listen("127.0.0.1:" + FreePort.find(PORT_COUNT))
                        .ledger(OrderedMap::new)
                        .onError(ERRORS::add));
    }

    @AfterAll
    static void close() {
        node.close();
        assertEquals(List.of(), ERRORS);
    }

    @Override
    protected Ledger ledger() {
        return node.ledger();
    }

    @Override
    protected void await(final List<Outcome> received, final int count) throws InterruptedException {
        while (received.size() < count) {
            Thread.sleep(1);
        }
        assertEquals(count, received.size());
    }

    @Override
    protected boolean isValid(final CommitReceipt receipt) {
        return node.founding().history().isValid(receipt);
    }
}
