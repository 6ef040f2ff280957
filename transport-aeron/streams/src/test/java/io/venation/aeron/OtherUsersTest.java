package io.venation.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.Image;
import io.aeron.Publication;
import io.aeron.Subscription;
import io.aeron.driver.MediaDriver;
import io.venation.aeron.internal.path.NetworkPaths;
import io.venation.aeron.internal.socket.FakeOwners;
import io.venation.transfer.Turns;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs streams on loopback whose other end appears to belong to another user. */
@Timeout(60)
final class OtherUsersTest {
    private static final String UDP = "aeron:udp?term-length=64k|endpoint=127.0.0.1:";

    private final FakeOwners owners = new FakeOwners(FakeOwners.SELF);
    private final int port = FreePort.find();

    private LatticePlane launch(final boolean isOpen) throws Exception {
        final LatticePlane plane = LatticePlane.launch(new PlaneContext().isOpen(isOpen));
        NetworkPaths.of(plane.aeron()).localUsers().owners(owners);
        return plane;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldConnectToAnotherUserOnlyIfThePlaneIsOpen(final boolean isSenderForeign) throws Exception {
        owners.giveRest(isSenderForeign ? FakeOwners.OTHER : FakeOwners.SELF);
        owners.give(port, isSenderForeign ? FakeOwners.SELF : FakeOwners.OTHER);
        for (final boolean isOpen : new boolean[] {false, true}) {
            try (LatticePlane plane = launch(isOpen)) {
                final Subscription subscription = plane.aeron().addSubscription(UDP + port, 1);
                final Publication publication = plane.aeron().addPublication(UDP + port, 1);
                Turns.until(() -> isOpen ? publication.isConnected() : owners.lookupCount() > 4);
                assertEquals(isOpen, publication.isConnected());
                assertTrue(isOpen || !subscription.isConnected());
            }
        }
    }

    @Test
    void shouldServeTheOwnDestinationBesideThatOfAnotherUser() throws Exception {
        final int foreignPort = FreePort.find();
        owners.give(foreignPort, FakeOwners.OTHER);
        try (LatticePlane plane = launch(false)) {
            final Subscription own = plane.aeron().addSubscription(UDP + port, 1);
            final Subscription foreign = plane.aeron().addSubscription(UDP + foreignPort, 1);
            final Publication publication =
                    plane.aeron().addPublication("aeron:udp?control-mode=manual|term-length=64k", 1);
            publication.addDestination("aeron:udp?endpoint=127.0.0.1:" + foreignPort);
            publication.addDestination("aeron:udp?endpoint=127.0.0.1:" + port);
            Turns.until(own::isConnected);
            for (int i = 0; i < 3; i++) {
                Turns.until(() -> publication.offer(new UnsafeBuffer(new byte[8])) > 0);
                Turns.until(() -> own.poll((_, _, _, _) -> {}, 1) == 1);
            }
            assertFalse(foreign.isConnected());
        }
    }

    /** The sender of the first session stands for one that has forged its address, and so cannot see the answers. */
    @Test
    void shouldBeginAStreamOnlyIfItsSenderReceivesAtItsAddress() throws Exception {
        try (LatticePlane plane = launch(false);
                HostileSender sender = new HostileSender(
                        "127.0.0.1", new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port), 1)) {
            final Subscription subscription = plane.aeron().addSubscription(UDP + port, 1);
            sender.setup();
            sender.answer(sender.challenge() + 1);
            sender.sessionId++;
            sender.setup();
            sender.answer(sender.challenge());

            Turns.until(subscription::isConnected);
            assertEquals(
                    List.of(sender.sessionId),
                    subscription.images().stream().map(Image::sessionId).toList());
        }
    }

    @Test
    void shouldRefuseUdpThroughAnExternalDriver(@TempDir final Path folder) throws Exception {
        try (var _ = MediaDriver.launch(StockAeron.driver(folder));
                LatticePlane plane = LatticePlane.connect(new PlaneContext().aeronDirectoryName(folder.toString()))) {
            assertTrue(assertThrows(IllegalArgumentException.class, () -> plane.addSubscription(UDP + port, 1))
                    .getMessage()
                    .endsWith("set isOpen to true"));
        }
    }
}
