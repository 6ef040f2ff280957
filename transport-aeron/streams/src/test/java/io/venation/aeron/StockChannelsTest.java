package io.venation.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.aeron.Aeron;
import io.aeron.Publication;
import io.aeron.Subscription;
import io.aeron.driver.MediaDriver;
import io.venation.MemoryFolder;
import io.venation.SmallProfile;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the kinds of channels that Aeron applications use through Venation's driver, as if they came from another machine. */
@SmallProfile
final class StockChannelsTest {
    @TempDir(factory = MemoryFolder.class)
    private Path folder;

    private LatticePlane plane;
    private String channel;

    @BeforeEach
    void launch() throws IOException {
        System.setProperty(LineOptions.LOOPBACK_PROPERTY, "true");
        plane = LatticePlane.launch(
                new PlaneContext().aeronDirectoryName(folder.resolve("own").toString()));
        channel = "aeron:udp?term-length=1m|endpoint=" + FreePort.findAddress();
    }

    @AfterEach
    void close() {
        System.clearProperty(LineOptions.LOOPBACK_PROPERTY);
        plane.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "|gtag=7", "|cc=cubic"})
    void shouldRepairTheStreamOfAStockDriver(final String parameters) throws Exception {
        final Path other = folder.resolve("stock");
        try (var _ = LossyEndpoint.launchDriver(other);
                Aeron stock = Aeron.connect(StockAeron.client(other))) {
            StockAeron.exchangePlain(
                    stock.addPublication(channel, 1), plane.aeron().addSubscription(channel + parameters, 1), 200);
        }
    }

    @Test
    void shouldSendToAStockDriver() throws Exception {
        final Path other = folder.resolve("stock");
        try (var _ = MediaDriver.launch(StockAeron.driver(other));
                Aeron stock = Aeron.connect(StockAeron.client(other))) {
            StockAeron.exchangePlain(
                    plane.aeron().addPublication(channel, 1), stock.addSubscription(channel, 1), 2_000);
        }
    }

    @ParameterizedTest
    @CsvSource({"'', true", "|cc=static, false"})
    void shouldPaceAPlainStreamUnlessItChoosesACongestionControl(final String parameters, final boolean isPaced)
            throws Exception {
        final Publication publication = plane.aeron().addPublication(channel, 1);
        StockAeron.exchangePlain(publication, plane.aeron().addSubscription(channel + parameters, 1), 2_000);
        assertEquals(isPaced, plane.driver().lineStatus(publication).sentBytes() > 0);
    }

    @Test
    void shouldWriteTheTimeOfSending() throws Exception {
        final Publication publication = plane.aeron().addPublication(channel + "|channel-snd-ts-offset=0", 1);
        final Subscription subscription = plane.aeron().addSubscription(channel, 1);
        final List<Long> times = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            Turns.until(() -> publication.offer(new UnsafeBuffer(new byte[1_000])) > 0);
        }
        Turns.until(
                () -> times.size() == 50,
                Turns.of(() -> subscription.poll((buffer, offset, _, _) -> times.add(buffer.getLong(offset)), 50)));
        assertFalse(times.contains(0L), times::toString);
    }

    @Test
    void shouldAnswerOnAResponseChannel() throws Exception {
        final Aeron aeron = plane.aeron();
        final String response = "aeron:udp?term-length=1m|control-mode=response|control=" + FreePort.findAddress();
        final Subscription requests = aeron.addSubscription(channel, 1);
        final Subscription answers = aeron.addSubscription(response, 2);
        StockAeron.exchangePlain(
                aeron.addPublication(channel + "|response-correlation-id=" + answers.registrationId(), 1),
                requests,
                100);
        final long imageId = requests.imageAtIndex(0).correlationId();
        StockAeron.exchangePlain(
                aeron.addPublication(response + "|response-correlation-id=" + imageId, 2), answers, 100);
    }
}
