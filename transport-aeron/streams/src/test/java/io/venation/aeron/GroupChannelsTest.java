package io.venation.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.MemoryFolder;
import io.venation.SmallProfile;
import io.venation.TestJvm;
import io.venation.aeron.internal.encryption.ChannelKeys;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Sends verified messages to several receivers. */
@SmallProfile
final class GroupChannelsTest {
    private static final String MANUAL = "aeron:udp?control-mode=manual|fc=min|term-length=1m";
    private static final String MULTICAST =
            "aeron:udp?endpoint=239.20.30.41:40456|interface=127.0.0.1|fc=min|term-length=1m";

    private static String unicast() {
        return "aeron:udp?endpoint=" + FreePort.findAddress();
    }

    @Test
    void shouldSendToTheDestinationsThatAreAdded() throws Exception {
        try (LatticePlane plane = LatticePlane.launch()) {
            final String first = unicast();
            final String second = unicast();
            final MessageSubscription leaving = plane.addMessageSubscription(first, 10);
            final MessageSubscription staying = plane.addMessageSubscription("aeron:udp?control-mode=manual", 10);
            staying.addDestination(second);
            final MessagePublication publication = PlaneExamples.toSeveral(plane, first, second);
            StockAeron.exchange(publication, 300, () -> {}, leaving, staying);

            publication.removeDestination(first);
            plane.addSubscription("aeron:ipc", 11); // the driver has processed the removal after this
            StockAeron.exchange(publication, 10, () -> {}, staying);
            assertEquals(0, leaving.poll((_, _, _, _) -> {}, 1));
        }
    }

    @Test
    void shouldSendToReceiversThatJoinAControlAddress() throws Exception {
        final String channel = "aeron:udp?control-mode=dynamic|fc=min|term-length=1m|control=" + FreePort.findAddress();
        try (LatticePlane plane = LatticePlane.launch()) {
            StockAeron.exchange(
                    plane.addMessagePublication(channel, 1),
                    300,
                    () -> {},
                    plane.addMessageSubscription(channel + "|endpoint=" + FreePort.findAddress(), 1),
                    plane.addMessageSubscription(channel + "|endpoint=" + FreePort.findAddress(), 1));
        }
    }

    @Test
    void shouldNotAdviseAnEncryptionThatIsRefused() throws Exception {
        final String outside = "aeron:udp?endpoint=0.0.0.0:" + FreePort.find();
        try (LatticePlane plane = LatticePlane.launch()) {
            for (final Executable refused : List.<Executable>of(
                    () -> plane.addSubscription(MULTICAST, 1),
                    () -> plane.addPublication("aeron:udp?control-mode=dynamic|control=0.0.0.0:40456", 1),
                    () -> plane.addPublication(MANUAL, 1).addDestination(outside),
                    () -> plane.addMessagePublication(MANUAL, 2).addDestination(outside),
                    () -> plane.addMessageSubscription(MANUAL, 3).addDestination(outside),
                    () -> plane.addSubscription(MANUAL, 4).addDestination(ChannelKeys.receive(unicast())))) {
                final String message =
                        assertThrows(IllegalArgumentException.class, refused).getMessage();
                assertTrue(message.contains("cannot be encrypted") && message.contains("isOpen"), message);
            }
            final FramePublication single = plane.addPublication("aeron:ipc", 5);
            assertTrue(assertThrows(IllegalArgumentException.class, () -> single.addDestination(unicast()))
                    .getMessage()
                    .endsWith("Add control-mode=manual"));
        }
    }

    @Test
    @Tag("slow")
    void shouldDeliverAndRepairMulticast(@TempDir(factory = MemoryFolder.class) final Path folder) throws Exception {
        final List<String> command = new ArrayList<>(List.of(
                "sh",
                "-c",
                "exec unshare --net --map-root-user sh -c 'ip link set lo up multicast on && exec \"$@\"' sh \"$@\"",
                "sh"));
        assumeTrue(new ProcessBuilder(command).start().waitFor() == 0, "skipped: needs ip, and a network namespace");
        command.addAll(TestJvm.shortLived(
                "-Dvenation.open=true",
                "-Dvenation.profile=small",
                "-Dvenation.line.loopback=true",
                getClass().getName(),
                folder.toString()));
        StockAeron.run(command);
    }

    /** Sends multicast from Venation's driver, and from a stock driver that loses datagrams. */
    public static void main(final String[] args) throws Exception {
        try (var _ = LossyEndpoint.launchDriver(Path.of(args[0]));
                LatticePlane lossy = LatticePlane.connect(new PlaneContext().aeronDirectoryName(args[0]));
                LatticePlane first = LatticePlane.launch();
                LatticePlane second = LatticePlane.launch()) {
            int streamId = 0;
            for (final LatticePlane sender : List.of(first, lossy)) {
                streamId++;
                StockAeron.exchange(
                        sender.addMessagePublication(MULTICAST, streamId),
                        300,
                        () -> {},
                        first.addMessageSubscription(MULTICAST, streamId),
                        second.addMessageSubscription(MULTICAST, streamId));
            }
        }
    }
}
