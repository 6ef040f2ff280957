package io.venation.peer;

import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.venation.SmallProfile;
import io.venation.aeron.EmbeddedDriver;
import io.venation.aeron.FreePort;
import io.venation.aeron.internal.idle.DriverTurns;
import io.venation.hashing.Kernels;
import io.venation.internal.Timers;
import io.venation.receipt.Digest;
import io.venation.session.SessionContext;
import io.venation.session.SessionEndpoint;
import io.venation.store.FrameSource;
import io.venation.store.MappedFrameStore;
import io.venation.transfer.Turns;
import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.AgentRunner;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fetches lone frames through a session while each timer that could find them lasts an hour. So a lost signal stops the test. */
@SmallProfile
@Timeout(60)
final class FetchSignalsTest {
    private static SessionContext context(final EmbeddedDriver driver) {
        return SessionContext.of(driver.aeron(), Kernels.select(), null);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldAnswerEachRequest(final boolean isIpc, @TempDir final Path folder) throws Exception {
        final Digest root = TestServe.fill(folder, 1, 100);
        final int port = FreePort.find();
        final ServeOptions options =
                new ServeOptions(folder, MappedFrameStore.suite(folder).orElseThrow(), 0, 1, _ -> {}, _ -> {});
        try (EmbeddedDriver server = EmbeddedDriver.launch();
                EmbeddedDriver other = EmbeddedDriver.launch();
                AgentRunner runner = new AgentRunner(
                        server.newIdleStrategy(),
                        EmbeddedDriver::logError,
                        null,
                        new ServeAgent(
                                context(server),
                                isIpc ? SessionEndpoint.ipc() : SessionEndpoint.at("127.0.0.1", port),
                                options));
                Arena arena = Arena.ofConfined()) {
            AgentRunner.startOnThread(runner);
            final EmbeddedDriver client = isIpc ? server : other;
            final List<DriverTurns> drivers = List.of(DriverTurns.of(server.aeron()), DriverTurns.of(client.aeron()));
            final long digest = arena.allocate(32).address();
            root.write(digest);
            try (StoreClient peer = new StoreClient(
                    context(client),
                    isIpc ? SessionEndpoint.ipc() : SessionEndpoint.to("127.0.0.1", port, 0),
                    client.newIdleStrategy())) {
                assertNotEquals(FrameSource.NOT_FOUND, peer.get(digest));
                Turns.until(() -> drivers.stream().allMatch(DriverTurns::isSignalled));
                Timers.prolong(TimeUnit.HOURS.toNanos(1));
                try {
                    for (int i = 0; i < 500; i++) {
                        assertNotEquals(FrameSource.NOT_FOUND, peer.get(digest));
                    }
                } finally {
                    Timers.prolong(0);
                    drivers.forEach(DriverTurns::onChange); // ends all sleeps
                }
            }
        }
    }
}
