package io.venation.aeron;

import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.status.HeartbeatTimestamp;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.status.CountersManager;

/** Lets the timeout of a dead client expire. A short timeout would also end the living clients on a busy machine. */
final class DeadClients {
    private static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(1);
    private static final int COUNTER_TYPE_ID = 9_999;

    private DeadClients() {}

    /** Returns the settings of a driver that soon notices an expired client, and soon closes its streams. */
    static MediaDriver.Context driverContext(final Path directory) {
        return new MediaDriver.Context()
                .aeronDirectoryName(directory.toString())
                .threadingMode(ThreadingMode.SHARED)
                .dirDeleteOnShutdown(true)
                .timerIntervalNs(TimeUnit.MILLISECONDS.toNanos(10))
                .clientLivenessTimeoutNs(TIMEOUT_NS)
                .publicationUnblockTimeoutNs(TIMEOUT_NS + 1)
                .publicationLingerTimeoutNs(TimeUnit.MILLISECONDS.toNanos(50));
    }

    /**
     * Moves the last heartbeat of a client into the past. The client must send no further one. Aeron pads an open claim on IPC only if
     * the subscriber has reached it before this call.
     */
    static void expire(final MediaDriver driver, final LatticePlane living, final long clientId) {
        // Wait for one turn of the driver, so that it reads the subscriber's position.
        living.aeron().addCounter(COUNTER_TYPE_ID, "turn").close();
        final CountersManager counters = driver.context().countersManager();
        final int id = HeartbeatTimestamp.findCounterIdByRegistrationId(
                counters, HeartbeatTimestamp.HEARTBEAT_TYPE_ID, clientId);
        assertNotEquals(CountersManager.NULL_COUNTER_ID, id, "the driver does not know the client");
        counters.setCounterValue(id, 0);
    }
}
