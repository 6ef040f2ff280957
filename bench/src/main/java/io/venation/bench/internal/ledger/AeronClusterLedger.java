package io.venation.bench.internal.ledger;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.archive.Archive;
import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.archive.client.AeronArchive;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.logbuffer.Header;
import io.venation.bench.internal.measure.Datagrams;
import io.venation.bench.internal.measure.MemberProcesses;
import io.venation.host.LowPriority;
import io.venation.nativehash.internal.ProcessDirectory;
import io.venation.tuning.internal.SocketBuffers;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;

/**
 * Uses a plain Aeron Cluster with a service that returns each command, for comparison. Each command is a message of its own, while a
 * client of Venation puts many into one. Term lengths, the MTU, receive buffers and fsyncs are those of Venation's clusters.
 * As in Venation, the leader waits for both followers. Idle threads sleep for up to 0.1 ms. Timeouts are Aeron's defaults, and nothing is
 * encrypted.
 */
final class AeronClusterLedger implements MeasuredLedger {
    private static final int MEMBER_COUNT = 3;
    private static final String IPC = "aeron:ipc?term-length=64k";
    private static final String UDP = "aeron:udp?term-length=128k";
    private static final long KEEP_ALIVE_NS = TimeUnit.SECONDS.toNanos(1);

    /** Returns each command to its client. */
    private static final class Echo implements ClusteredService {
        private Cluster cluster;

        @Override
        public void onStart(final Cluster started, final Image snapshot) {
            cluster = started;
        }

        @Override
        public void onSessionMessage(
                final ClientSession session,
                final long timestamp,
                final DirectBuffer buffer,
                final int offset,
                final int length,
                final Header header) {
            while (session.offer(buffer, offset, length) < 0 && !session.isClosing()) {
                cluster.idleStrategy().idle();
            }
        }

        @Override
        public void onSessionOpen(final ClientSession session, final long timestamp) {
            // nothing to do
        }

        @Override
        public void onSessionClose(final ClientSession session, final long timestamp, final CloseReason reason) {
            // nothing to do
        }

        @Override
        public void onTimerEvent(final long correlationId, final long timestamp) {
            // there are no timers
        }

        @Override
        public void onTakeSnapshot(final ExclusivePublication publication) {
            // there is no state
        }

        @Override
        public void onRoleChange(final Cluster.Role role) {
            // nothing to do
        }

        @Override
        public void onTerminate(final Cluster ended) {
            // nothing to do
        }
    }

    private final MemberProcesses members;
    private final ProcessDirectory memory;
    private final MediaDriver driver;
    private final AeronCluster cluster;
    private long answerCount;
    private long keptNs = System.nanoTime();

    /**
     * Starts the members and connects to them.
     *
     * @param folder for the logs.
     * @param port   that is free at 127.0.0.2 to 127.0.0.5, with the next four.
     */
    AeronClusterLedger(final Path folder, final int port) throws IOException, InterruptedException {
        members = new MemberProcesses(folder, AeronClusterLedger.class.getName());
        memory = ProcessDirectory.create(Path.of("/dev/shm"));
        try {
            driver = MediaDriver.launch(driver(memory.path()));
            for (int i = 0; i < MEMBER_COUNT; i++) {
                members.start(folder.resolve("member-" + i).toString(), String.valueOf(port), String.valueOf(i));
            }
            for (int i = 0; i < MEMBER_COUNT; i++) {
                members.awaitLine(i);
            }
            cluster = AeronCluster.connect(new AeronCluster.Context()
                    .aeronDirectoryName(driver.aeronDirectoryName())
                    .ingressChannel(UDP)
                    .ingressEndpoints(IntStream.range(0, MEMBER_COUNT)
                            .mapToObj(id -> id + "=" + MemberProcesses.host(id) + ":" + port)
                            .collect(Collectors.joining(",")))
                    .egressChannel(UDP + "|endpoint=" + MemberProcesses.host(MEMBER_COUNT) + ":" + port)
                    .egressListener((sessionId, timestamp, buffer, offset, length, header) -> answerCount++)
                    .messageTimeoutNs(TimeUnit.SECONDS.toNanos(30)));
        } catch (final IOException | InterruptedException | RuntimeException e) {
            close();
            throw e;
        }
    }

    private static IdleStrategy idleStrategy() {
        return new BackoffIdleStrategy(10, 20, 1_000, 100_000);
    }

    private static MediaDriver.Context driver(final Path memory) {
        final int windowLength = SocketBuffers.grantedReceiveBytes(SocketBuffers.WANTED_BYTES);
        return new MediaDriver.Context()
                .aeronDirectoryName(memory.resolve("driver").toString())
                .threadingMode(ThreadingMode.SHARED)
                .sharedIdleStrategy(idleStrategy())
                .mtuLength(Datagrams.CLUSTER_MTU)
                .socketRcvbufLength(windowLength)
                .initialWindowLength(windowLength)
                .publicationTermBufferLength(64 << 10)
                .ipcTermBufferLength(64 << 10);
    }

    /**
     * Runs a member.
     *
     * @param args folder of the member, port, and number from 0.
     * @throws IOException if the memory cannot be used.
     */
    public static void main(final String[] args) throws IOException {
        LowPriority.lowerCompiler();
        final Path folder = Path.of(args[0]);
        final int port = Integer.parseInt(args[1]);
        final int id = Integer.parseInt(args[2]);
        final String archive = "aeron:udp?term-length=64k|endpoint=" + MemberProcesses.host(id) + ":" + port;
        final AeronArchive.Context client =
                new AeronArchive.Context().controlRequestChannel(IPC).controlResponseChannel(IPC);
        try (ProcessDirectory memory = ProcessDirectory.create(Path.of("/dev/shm"));
                MediaDriver driver = MediaDriver.launch(driver(memory.path()));
                Archive _ = Archive.launch(new Archive.Context()
                        .aeronDirectoryName(driver.aeronDirectoryName())
                        .archiveDir(folder.resolve("archive").toFile())
                        .controlChannel(archive)
                        .replicationChannel("aeron:udp?endpoint=" + MemberProcesses.host(id) + ":0")
                        .localControlChannel(IPC)
                        .recordingEventsEnabled(false)
                        .threadingMode(ArchiveThreadingMode.SHARED)
                        .idleStrategySupplier(AeronClusterLedger::idleStrategy)
                        .fileSyncLevel(1)
                        .catalogFileSyncLevel(1));
                ConsensusModule _ = ConsensusModule.launch(new ConsensusModule.Context()
                        .aeronDirectoryName(driver.aeronDirectoryName())
                        .clusterMemberId(id)
                        .clusterMembers(IntStream.range(0, MEMBER_COUNT)
                                .mapToObj(each -> each + ","
                                        + IntStream.of(port, port + 1, port + 2, port + 3, port)
                                                .mapToObj(number -> MemberProcesses.host(each) + ":" + number)
                                                .collect(Collectors.joining(",")))
                                .collect(Collectors.joining("|")))
                        .clusterDir(folder.resolve("cluster").toFile())
                        .archiveContext(client.clone())
                        .replicationChannel("aeron:udp?endpoint=" + MemberProcesses.host(id) + ":0")
                        .logChannel("aeron:udp?term-length=1m|fc=min,t:500ms") // otherwise a follower can drop out
                        .ingressChannel(UDP)
                        .egressChannel(UDP)
                        .fileSyncLevel(1)
                        .idleStrategySupplier(AeronClusterLedger::idleStrategy));
                ClusteredServiceContainer _ = ClusteredServiceContainer.launch(new ClusteredServiceContainer.Context()
                        .aeronDirectoryName(driver.aeronDirectoryName())
                        .clusterDir(folder.resolve("cluster").toFile())
                        .archiveContext(client.clone())
                        .clusteredService(new Echo())
                        .idleStrategySupplier(AeronClusterLedger::idleStrategy))) {
            System.out.println("ready");
            System.in.transferTo(OutputStream.nullOutputStream());
        }
    }

    @Override
    public boolean submit(final DirectBuffer command, final int length) {
        return cluster.offer(command, 0, length) > 0;
    }

    @Override
    public long answerCount() {
        cluster.pollEgress();
        if (System.nanoTime() - keptNs > KEEP_ALIVE_NS && cluster.sendKeepAlive()) {
            keptNs = System.nanoTime();
        }
        return answerCount;
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(cluster, driver, members, memory);
    }
}
