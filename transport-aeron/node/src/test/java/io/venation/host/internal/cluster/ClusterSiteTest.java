package io.venation.host.internal.cluster;

import static io.aeron.protocol.DataHeaderFlyweight.HEADER_LENGTH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.ExclusivePublication;
import io.aeron.Subscription;
import io.aeron.archive.client.AeronArchive;
import io.aeron.archive.codecs.SourceLocation;
import io.aeron.cluster.NodeStateFile;
import io.aeron.cluster.RecordingLog;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusterMarkFile;
import io.aeron.logbuffer.FrameDescriptor;
import io.venation.aeron.EmbeddedDriver;
import io.venation.aeron.FreePort;
import io.venation.aeron.LineOptions;
import io.venation.host.Polling;
import io.venation.ledger.Epoch;
import io.venation.ledger.internal.MemberRecord;
import io.venation.receipt.Digest;
import io.venation.security.NodeId;
import io.venation.security.SharedSecret;
import io.venation.security.internal.DatagramKeys;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
final class ClusterSiteTest {
    private static final int STREAM_ID = 7;
    private static final long RECORDING_ID = 0;
    private static final String IPC = "aeron:ipc?term-length=64k";
    private static final String TERM_LENGTH = "64k";
    private static final int PAGE_LENGTH = 4_096;
    /** Position after a message of one byte. */
    private static final int SHORT_END = 2 * HEADER_LENGTH;

    @TempDir
    private Path directory;

    private final Map<Digest, String> addresses = new HashMap<>();
    private final List<Throwable> errors = new CopyOnWriteArrayList<>();

    private NodeChannels node(final long number) {
        final NodeId id = NodeId.of(new Digest(number, 0, 0, 0));
        final InetSocketAddress listen = new InetSocketAddress("127.0.0.1", FreePort.find(1));
        addresses.put(id.digest(), "127.0.0.1:" + listen.getPort());
        return new NodeChannels(DatagramKeys.ofNodes(), id, listen, addresses::get);
    }

    private static EmbeddedDriver launch(final NodeChannels node) throws IOException {
        return EmbeddedDriver.launch(
                LineOptions.ofProperties(), EmbeddedDriver.LOCAL_SILENCE_NS, new DatagramKeys(), node);
    }

    private static ExclusivePublication publish(
            final EmbeddedDriver driver, final NodeChannels to, final int streamId) {
        return driver.aeron()
                .addExclusivePublication(ClusterSite.channel(to.name(), ClusterSite.PORT, TERM_LENGTH), streamId);
    }

    private static AeronArchive.Context archive(
            final EmbeddedDriver driver, final String request, final String response) {
        return new AeronArchive.Context()
                .aeron(driver.aeron())
                .controlRequestChannel(request)
                .controlResponseChannel(response);
    }

    @Test
    void shouldDeleteALogLaterIfTheArchiveStillRecordsIt() throws Exception {
        final NodeChannels node = node(1);
        final Epoch epoch = new Epoch(1, 0, List.of(new Digest(1, 0, 0, 0)));
        try (EmbeddedDriver driver = launch(node);
                ClusterSite site = startSite(driver, node);
                AeronArchive archive = AeronArchive.connect(archive(driver, IPC, IPC))) {
            EpochMember.makeLog(site, epoch);
            final File log = EpochMember.directory(site, epoch);
            try (RecordingLog recordings = new RecordingLog(log, true)) {
                recordings.appendTerm(RECORDING_ID, 0, 0, 0);
            }
            archive.startRecording(IPC, STREAM_ID, SourceLocation.LOCAL, true);
            try (ExclusivePublication recorded = driver.aeron().addExclusivePublication(IPC, STREAM_ID)) {
                Polling.until(() -> recorded.offer(new UnsafeBuffer(new byte[1])) > 0);
                Polling.until(() -> hasRecording(archive));
                EpochMember.deleteLog(site, log);
                assertTrue(log.exists());
            }
            Polling.until(() -> archive.getStopPosition(RECORDING_ID) > 0);

            EpochMember.deleteLog(site, log);

            assertFalse(hasRecording(archive));
            assertFalse(log.exists());
        }
        assertEquals(1, errors.size(), errors::toString);
    }

    private static boolean hasRecording(final AeronArchive archive) {
        return archive.listRecording(RECORDING_ID, (a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p) -> {}) == 1;
    }

    /** Makes the first recording of an archive. */
    private static void record(final EmbeddedDriver driver, final AeronArchive archive) throws Exception {
        archive.startRecording(IPC, STREAM_ID, SourceLocation.LOCAL, true);
        try (ExclusivePublication recorded = driver.aeron().addExclusivePublication(IPC, STREAM_ID)) {
            Polling.until(() -> recorded.offer(new UnsafeBuffer(new byte[1])) > 0);
            Polling.until(() -> hasRecording(archive));
        }
        Polling.until(
                () -> archive.getStopPosition(RECORDING_ID) > 0); // an archive does not delete what it still records
    }

    /** Members copy the logs of each other. A former member can still have a connection to the archive. */
    @Test
    void shouldLetOnlyMembersUseTheArchive() throws Exception {
        final NodeChannels member = node(1);
        final NodeChannels other = node(2);
        SharedSecret.connect(
                member.keys(),
                member.keys().add(true),
                other.keys(),
                other.keys().add(false),
                new byte[1],
                member.name(),
                other.name());
        other.allow(ClusterStreams.MAIN, Set.of(member.name()));
        member.allow(ClusterStreams.MAIN, Set.of(other.name()));
        final int clients = EpochMember.client(
                        member.name(), ClusterStreams.MAIN, new Epoch(1, 0, List.of(new Digest(1, 0, 0, 0))))
                .ingressStreamId();
        final String channel = ClusterSite.channel(member.name(), ClusterSite.PORT, TERM_LENGTH);
        try (EmbeddedDriver driver = launch(member);
                ClusterSite _ = startSite(driver, member);
                EmbeddedDriver otherDriver = launch(other);
                AeronArchive local = AeronArchive.connect(archive(driver, IPC, IPC));
                Subscription received = driver.aeron().addSubscription(channel, clients);
                AeronArchive remote = AeronArchive.connect(archive(
                        otherDriver, channel, ClusterSite.channel(other.name(), ClusterSite.PORT, TERM_LENGTH)))) {
            record(driver, local);
            assertTrue(hasRecording(remote));

            member.allow(ClusterStreams.MAIN, Set.of(member.name()));
            remote.archiveProxy().purgeRecording(RECORDING_ID, 1, remote.controlSessionId());
            final ExclusivePublication again =
                    publish(otherDriver, member, remote.context().controlRequestStreamId());
            final ExclusivePublication client = publish(otherDriver, member, clients);
            Polling.until(() -> client.offer(new UnsafeBuffer(new byte[1])) > 0);
            Polling.until(() -> received.poll((buffer, offset, length, header) -> {}, 1) > 0);
            assertFalse(again.isConnected());
            assertTrue(hasRecording(local));
        }
        assertEquals(List.of(), errors);
    }

    private ClusterSite startSite(final EmbeddedDriver driver, final NodeChannels node) {
        final ClusterSite site = new ClusterSite(driver, node.name(), ClusterStreams.MAIN, directory, errors::add);
        site.startArchive();
        return site;
    }

    /** The message is durable, so a commit can have counted this node. */
    @Test
    @Tag("nightly")
    void shouldKeepALastMessageThatEndsWithZeroesAfterACrash() throws Exception {
        final byte[] message = new byte[PAGE_LENGTH];
        message[0] = 1;
        final Path crashed = crashAfter(message);

        assertEquals(SHORT_END + HEADER_LENGTH + PAGE_LENGTH, stopPosition(crashed));
    }

    @Test
    void shouldRemoveALastMessageThatACrashHasTorn() throws Exception {
        final byte[] message = new byte[PAGE_LENGTH];
        Arrays.fill(message, (byte) 1);
        final Path crashed = crashAfter(message);
        try (FileChannel segment = FileChannel.open(crashed.resolve("archive/0-0.rec"), StandardOpenOption.WRITE)) {
            segment.write(ByteBuffer.allocate(PAGE_LENGTH), PAGE_LENGTH);
        }

        assertEquals(SHORT_END, stopPosition(crashed));
    }

    @Test
    @Tag("nightly")
    void shouldStartIfALogEndsWithPaddingAfterACrash() throws Exception {
        final Path crashed = crashAfter(new byte[1]);
        final Path file = crashed.resolve("archive/0-0.rec");
        final UnsafeBuffer log = new UnsafeBuffer(Files.readAllBytes(file));
        log.putInt(SHORT_END, (64 << 10) - SHORT_END);
        FrameDescriptor.frameType(log, SHORT_END, FrameDescriptor.PADDING_FRAME_TYPE);
        Files.write(file, log.byteArray());
        assertEquals(64 << 10, stopPosition(crashed));
    }

    /** Records a short message and another one. Returns a copy of the directory from the time when the archive still recorded. */
    private Path crashAfter(final byte[] message) throws Exception {
        final Path copy = Files.createDirectories(directory.resolve("crashed/archive"));
        final NodeChannels node = node(1);
        final String channel = IPC + "|mtu=8k";
        try (EmbeddedDriver driver = launch(node);
                ClusterSite _ = startSite(driver, node);
                AeronArchive archive = AeronArchive.connect(archive(driver, IPC, IPC))) {
            archive.startRecording(channel, STREAM_ID, SourceLocation.LOCAL, true);
            final ExclusivePublication log = driver.aeron().addExclusivePublication(channel, STREAM_ID);
            Polling.until(() -> log.offer(new UnsafeBuffer(new byte[1])) > 0);
            Polling.until(() -> log.offer(new UnsafeBuffer(message)) > 0);
            Polling.until(() -> hasRecording(archive) && archive.getRecordingPosition(RECORDING_ID) == log.position());
            for (final String name : List.of("archive.catalog", "0-0.rec")) {
                Files.copy(directory.resolve("archive").resolve(name), copy.resolve(name));
            }
        }
        return copy.getParent();
    }

    /** Starts an archive, and returns the end of its first recording. */
    private long stopPosition(final Path siteDirectory) throws IOException {
        final File log =
                Files.createDirectory(siteDirectory.resolve("epoch-1-0")).toFile();
        try (RecordingLog terms = new RecordingLog(log, true);
                NodeStateFile _ = new NodeStateFile(log, true, 0)) {
            terms.appendTerm(RECORDING_ID, 0, 0, 0);
        }
        assertEquals(Map.of(), LogCheck.run(siteDirectory, MemberRecord.first(new Digest(0, 0, 0, 0), 0, 0)));
        final NodeChannels node = node(1);
        try (EmbeddedDriver driver = launch(node);
                ClusterSite site =
                        new ClusterSite(driver, node.name(), ClusterStreams.MAIN, siteDirectory, errors::add)) {
            site.startArchive();
            try (AeronArchive archive = AeronArchive.connect(archive(driver, IPC, IPC))) {
                return archive.getStopPosition(RECORDING_ID);
            }
        }
    }

    /** If the disk is full, the start of a member fails, and leaves such a file. */
    @Test
    void shouldStartAMemberIfItsMarkIsEmpty() throws Exception {
        final NodeChannels node = node(1);
        final Epoch epoch = new Epoch(1, 0, List.of(new Digest(1, 0, 0, 0)));
        final EncryptedClusterTest.CountingService service = new EncryptedClusterTest.CountingService();
        try (EmbeddedDriver driver = launch(node);
                ClusterSite site = new ClusterSite(driver, node.name(), ClusterStreams.MAIN, directory, errors::add)) {
            EpochMember.makeLog(site, epoch);
            final Path marks =
                    site.marks(EpochMember.directory(site, epoch).getName()).toPath();
            Files.createDirectories(marks);
            Files.createFile(marks.resolve(ClusterMarkFile.FILENAME));
            try (EpochMember _ = new EpochMember(site, epoch, service, () -> false, _ -> {}, () -> {})) {
                Polling.until(() -> service.role == Cluster.Role.LEADER);
            }
        }
        assertEquals(List.of(), errors);
    }
}
