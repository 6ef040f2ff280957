package io.venation.session;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.venation.aeron.EmbeddedDriver;
import io.venation.security.KeyDirectory;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.agrona.concurrent.SystemNanoClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NodeConnectionsTest {
    @TempDir
    private Path folder;

    @Test
    void shouldLeaveNoPeerIfTheKeyIsUnreadable() throws Exception {
        final KeyDirectory keys = new KeyDirectory(Files.writeString(folder.resolve("file"), ""), new char[0]);
        try (EmbeddedDriver driver = EmbeddedDriver.launch();
                NodeConnections nodes = new NodeConnections(driver, keys, SystemNanoClock.INSTANCE)) {
            final SessionEndpoint endpoint = SessionEndpoint.to("127.0.0.1", 1, 0);
            assertThrows(UncheckedIOException.class, () -> nodes.connect(endpoint));
            assertNull(driver.keys().peer(1), "the first id");
        }
    }
}
