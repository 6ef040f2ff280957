package io.venation.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import io.venation.MemoryFolder;
import io.venation.aeron.internal.ChannelProfile;
import io.venation.hashing.Kernels;
import io.venation.receipt.Suite;
import io.venation.seal.internal.FrameSealer;
import io.venation.transfer.Turns;
import java.nio.file.Path;
import java.util.List;
import org.agrona.concurrent.Agent;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Stops a publisher and its client at a point between claim and commit. The committed frames must arrive, the driver
 * must end the session after a timeout, and a new session must work. If several claims are open on IPC, Aeron 1.51 pads
 * only the first, so that session stays until the subscriber leaves.
 */
final class PublisherDeathTest {
    @TempDir(factory = MemoryFolder.class)
    private Path folder;

    private final Recorder recorder = new Recorder();
    private MediaDriver driver;
    private LatticePlane reading;
    private FrameSubscription subscription;

    /** The state of the last batch. */
    private enum Point {
        CLAIMED,
        FILLED,
        SEALED,
        COMMITTED
    }

    @BeforeEach
    void launch() {
        driver = MediaDriver.launch(DeadClients.driverContext(folder.resolve("driver")));
        reading = LatticePlane.connect(new PlaneContext()
                .aeronDirectoryName(driver.aeronDirectoryName())
                .termLength(TestStream.TERM_LENGTH)
                .closeTimeoutNs(0)
                .requiresContinuity(true));
        subscription = reading.addSubscription("aeron:ipc", 1);
    }

    @AfterEach
    void close() {
        reading.close();
        driver.close();
    }

    private static void fill(final FrameBatch batch, final long firstValue) {
        for (int i = 0; i < batch.count(); i++) {
            batch.frame(i).buffer().putLong(0, firstValue + i);
        }
    }

    /** Creates a client that dies when it is no longer invoked. */
    private Aeron mortal() {
        final Aeron aeron = Aeron.connect(new Aeron.Context()
                .aeronDirectoryName(driver.aeronDirectoryName())
                .useConductorAgentInvoker(true)
                .errorHandler(error -> {}));
        aeron.conductorAgentInvoker().start();
        return aeron;
    }

    @ParameterizedTest
    @CsvSource({"CLAIMED, 1", "FILLED, 1", "SEALED, 1", "COMMITTED, 1", "CLAIMED, 16", "FILLED, 16", "COMMITTED, 16"})
    void shouldDeliverWhatWasCommittedAndGoOnWithANewSession(final Point point, final int openCount) throws Exception {
        final FrameBatch batch = new FrameBatch();
        try (Aeron mortal = mortal()) {
            final FramePublication publication = new FramePublication(
                    mortal.addExclusivePublication(
                            ChannelProfile.publicationChannel("aeron:ipc", reading.context()), 1),
                    new FrameSealer(Kernels.select(), Suite.DEFAULT, false),
                    null);
            Turns.until(() -> {
                mortal.conductorAgentInvoker().invoke();
                return publication.isConnected() && subscription.isConnected();
            });
            publication.tryClaim(batch, 2);
            fill(batch, 0);
            batch.commit();
            publication.tryClaim(batch, openCount);
            switch (point) {
                case CLAIMED -> {}
                case FILLED -> fill(batch, 2);
                case SEALED -> {
                    fill(batch, 2);
                    batch.seal();
                }
                case COMMITTED -> {
                    fill(batch, 2);
                    batch.commit();
                }
            }
            final int count = point == Point.COMMITTED ? 2 + openCount : 2;
            final Agent reader = Turns.of(() -> subscription.poll(recorder.each, 100));
            Turns.until(() -> recorder.events.size() >= count, reader);
            DeadClients.expire(driver, reading, mortal.clientId()); // it is not invoked any more
            if (point == Point.COMMITTED || openCount == 1) {
                Turns.until(() -> !subscription.isConnected(), reader);
            }
            final List<String> received = recorder.take();
            assertEquals(count, received.size());
            assertEquals("frame " + (count - 1), received.getLast());

            final FramePublication next = reading.addPublication("aeron:ipc", 1);
            Turns.until(next::isConnected);
            final FrameClaim claim = new FrameClaim();
            Turns.until(() -> next.tryClaim(claim) >= 0);
            claim.frame().buffer().putLong(0, 100);
            claim.commit();
            Turns.until(() -> subscription.poll(recorder.each, 10) == 1);
            assertEquals(List.of("frame 100"), recorder.take());
            assertEquals(0, subscription.counters().rejections());
        }
    }
}
