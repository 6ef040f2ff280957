package io.venation.host;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.aeron.FreePort;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Submits commands as the command line does. */
@Timeout(120)
final class CertifiedSubmitTest {
    private static final byte[] COMMAND = OrderedMap.putIfAbsent(new byte[] {'k'}, new byte[] {'v'});

    private static boolean isUnknown(final NodeClient client) {
        return assertThrows(IOException.class, () -> client.submitCertified(COMMAND))
                .getMessage()
                .startsWith("the outcome is unknown");
    }

    @Test
    void shouldReportACertifiedResultARefusalOrAnUnknownOutcome(@TempDir final Path path) throws Exception {
        final NodeDirectory user = NodeDirectory.withoutPassword(path);
        final VenationNode node = VenationNode.launch(new NodeContext(NodeDirectory.withoutPassword(path))
                .listen("127.0.0.1:" + FreePort.find(5))
                .ledger(OrderedMap::new));
        try (NodeClient client = NodeClient.connect(node.address(), user.trustSelf(), user.keys())) {
            assertArrayEquals(
                    new byte[] {OrderedMap.DONE},
                    client.submitCertified(COMMAND).outcome().result());
            final Outcome unmet = client.submitCertified(COMMAND).outcome();
            assertFalse(unmet.result()[0] == OrderedMap.DONE);
            assertTrue(NodeParts.ledger(node).history().isValid(unmet.receipt()));
            client.selectLedger("absent");
            assertFalse(isUnknown(client));
            client.selectLedger(null);
            node.close();
            assertTrue(isUnknown(client));
        } finally {
            node.close();
        }
    }
}
