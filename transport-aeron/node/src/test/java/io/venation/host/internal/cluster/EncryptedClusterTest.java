package io.venation.host.internal.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.AeronCounters;
import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.exceptions.TimeoutException;
import io.aeron.logbuffer.Header;
import io.venation.aeron.EmbeddedDriver;
import io.venation.aeron.FreePort;
import io.venation.aeron.LineOptions;
import io.venation.aeron.internal.encryption.ChannelNodes;
import io.venation.host.DatagramLine;
import io.venation.host.Invitation;
import io.venation.host.NodeContext;
import io.venation.host.NodeDirectory;
import io.venation.host.NodeParts;
import io.venation.host.Polling;
import io.venation.host.VenationNode;
import io.venation.ledger.Epoch;
import io.venation.security.KeyDirectory;
import io.venation.security.Relay;
import io.venation.security.SharedSecret;
import io.venation.security.internal.DatagramKeys;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongHashSet;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs a cluster of three nodes. They have authenticated one another with TLS. Everybody can read and change the datagrams
 * between them.
 */
@Timeout(120)
@Tag("nightly")
final class EncryptedClusterTest {
    private static final int NODE_COUNT = 3;
    private static final int PORT_COUNT = 5;
    private static final int COMMAND_LENGTH = 100;
    private static final byte[] SECRET = "orders-of-2026.csv".getBytes(StandardCharsets.US_ASCII);
    private static final long DAY_MS = TimeUnit.DAYS.toMillis(1);
    private static final long REPEAT_NS = TimeUnit.MILLISECONDS.toNanos(500);

    @TempDir
    private Path folder;

    private final List<AutoCloseable> lines = new ArrayList<>();
    private final List<ClusterNode> nodes = new ArrayList<>();
    private final Queue<byte[]> captured = new ConcurrentLinkedQueue<>();
    private final AtomicInteger carriedCount = new AtomicInteger();
    private final AtomicInteger nominationCount = new AtomicInteger();
    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private List<String> members;
    private Epoch epoch;
    private AeronCluster client;
    private ClusterNode clientNode;
    private long answerCount;

    /** Answers each command with its number. */
    static final class CountingService implements ClusteredService {
        private final UnsafeBuffer answer = new UnsafeBuffer(new byte[Long.BYTES]);
        private Cluster cluster;
        volatile Cluster.Role role;
        private volatile long count;

        @Override
        public void onStart(final Cluster started, final Image snapshot) {
            cluster = started;
        }

        @Override
        public void onSessionMessage(
                final ClientSession session,
                final long timeMs,
                final DirectBuffer buffer,
                final int offset,
                final int length,
                final Header header) {
            if (buffer.getLong(offset) == count) { // a client repeats commands after the loss of a leader
                count++;
            }
            answer.putLong(0, count);
            if (session != null) {
                session.offer(answer, 0, Long.BYTES);
            }
        }

        @Override
        public void onRoleChange(final Cluster.Role newRole) {
            role = newRole;
        }

        @Override
        public void onSessionOpen(final ClientSession session, final long timeMs) {}

        @Override
        public void onSessionClose(final ClientSession session, final long timeMs, final CloseReason reason) {}

        @Override
        public void onTimerEvent(final long correlationId, final long timeMs) {}

        @Override
        public void onTakeSnapshot(final ExclusivePublication publication) {}

        @Override
        public void onTerminate(final Cluster ended) {}
    }

    /** The member of a cluster, with a media driver of its own. */
    private final class ClusterMember implements AutoCloseable {
        private final CountingService service = new CountingService();
        private final EmbeddedDriver driver;
        private final ClusterSite site;
        private final EpochMember member;
        private volatile boolean isKilled;

        ClusterMember(final ChannelNodes channels, final String name, final Path directory) throws IOException {
            driver = EmbeddedDriver.launch(
                    LineOptions.ofProperties(), EmbeddedDriver.LOCAL_SILENCE_NS, new DatagramKeys(), channels);
            site = new ClusterSite(driver, name, ClusterStreams.MAIN, directory, this::onError);
            member = new EpochMember(site, epoch, service, EncryptedClusterTest.this::isNew, _ -> {}, () -> {});
        }

        private void onError(final Throwable error) {
            if (!isKilled) {
                errors.add(error);
            }
        }

        /** Ends the driver before all others, so that the other members get no message. */
        void kill() {
            isKilled = true;
            driver.close();
            close();
        }

        @Override
        public void close() {
            CloseHelper.quietCloseAll(member, site, driver);
        }
    }

    /** A node behind a line. It listens at the address behind the line. */
    private final class ClusterNode implements AutoCloseable {
        private final int port = FreePort.find(PORT_COUNT);
        private final int linePort = FreePort.find(PORT_COUNT);
        private final Path directory;
        private VenationNode node;
        private ClusterMember member;

        ClusterNode(final int number, final Invitation invitation) throws IOException {
            directory = folder.resolve(String.valueOf(number));
            lines.add(new Relay(linePort, port));
            for (int i = 0; i < PORT_COUNT; i++) {
                lines.add(new DatagramLine(linePort + i, port + i, EncryptedClusterTest.this::carry));
            }
            launch(invitation);
        }

        private void launch(final Invitation invitation) throws IOException {
            node = VenationNode.launch(new NodeContext(
                            new NodeDirectory(directory, new KeyDirectory(directory.resolve("keys"), new char[0])))
                    .manualLedgerMembers()
                    .listen("127.0.0.1:" + port)
                    .address("127.0.0.1:" + linePort)
                    .invitation(invitation));
        }

        private void join() throws Exception {
            await(() ->
                    members.stream().allMatch(name -> NodeParts.channels(node).isKnown(name)));
            NodeParts.channels(node).allow(ClusterStreams.MAIN, Set.copyOf(members));
            member = new ClusterMember(
                    NodeParts.channels(node), NodeParts.channels(node).name(), directory);
        }

        private void kill() {
            member.kill();
            node.close();
        }

        @Override
        public void close() {
            CloseHelper.quietCloseAll(member, node);
        }
    }

    @BeforeEach
    void launch() throws Exception {
        nodes.add(new ClusterNode(0, null));
        final Invitation invitation = nodes.getFirst().node.invite(DAY_MS);
        while (nodes.size() < NODE_COUNT) {
            nodes.add(new ClusterNode(nodes.size(), invitation));
        }
        members =
                nodes.stream().map(node -> NodeParts.channels(node.node).name()).toList();
        epoch = new Epoch(
                1, 0, nodes.stream().map(node -> node.node.id().digest()).toList());
        for (final ClusterNode node : nodes) {
            node.join();
        }
        await(() -> leader() != null);
        assertTrue(nominationCount.get() > 0, "Aeron no longer uses NominationDelay");
    }

    private boolean isNew() {
        nominationCount.incrementAndGet();
        return false;
    }

    @AfterEach
    void close() {
        CloseHelper.quietCloseAll(client);
        CloseHelper.quietCloseAll(nodes);
        CloseHelper.quietCloseAll(lines);
        assertEquals(List.of(), errors);
    }

    private ClusterNode leader() {
        return nodes.stream()
                .filter(node -> node.member != null && node.member.service.role == Cluster.Role.LEADER)
                .findFirst()
                .orElse(null);
    }

    private static void await(final BooleanSupplier condition) throws Exception {
        Polling.until(condition::getAsBoolean);
    }

    private void connect(final ClusterNode node) {
        clientNode = node;
        client = AeronCluster.connect(EpochMember.client(
                        NodeParts.channels(node.node).name(), ClusterStreams.MAIN, epoch)
                .aeron(node.member.driver.aeron())
                .egressChannel(ClusterSite.channel(NodeParts.channels(node.node).name(), ClusterSite.PORT, "1m"))
                .egressListener((sessionId, timeMs, buffer, offset, length, header) ->
                        answerCount = Math.max(answerCount, buffer.getLong(offset))));
    }

    /** Sends commands, and repeats those without an answer after a while. */
    private void submit(final int count) throws Exception {
        final UnsafeBuffer command = new UnsafeBuffer(new byte[COMMAND_LENGTH]);
        command.putBytes(Long.BYTES, SECRET);
        final long end = answerCount + count;
        final long[] next = {end};
        final long[] repeatNs = {System.nanoTime()};
        await(() -> {
            if (client.isClosed()) { // it closes itself if an election takes too long. A node connects again too
                try {
                    connect(clientNode);
                } catch (final TimeoutException e) {
                    return false;
                }
            }
            if (System.nanoTime() - repeatNs[0] >= 0) {
                repeatNs[0] = System.nanoTime() + REPEAT_NS;
                next[0] = answerCount;
            }
            command.putLong(0, next[0]);
            if (next[0] < end && client.offer(command, 0, COMMAND_LENGTH) > 0) {
                next[0]++;
            }
            client.pollEgress();
            return answerCount == end;
        });
    }

    private void awaitAllCommands() throws Exception {
        for (final ClusterNode node : nodes) {
            await(() -> node.member.service.count == answerCount);
        }
    }

    /** Keeps each datagram, and sends some of them again: flipped, cut, or as they are. */
    private void carry(final byte[] datagram, final DatagramLine.Output output) throws IOException {
        output.send(datagram);
        captured.add(datagram);
        final int number = carriedCount.incrementAndGet();
        if (number % 20 == 0) {
            final byte[] copy = datagram.clone();
            copy[number % copy.length] ^= (byte) (number % 60 == 0 ? 0 : 1);
            output.send(number % 40 == 0 ? Arrays.copyOf(copy, number % copy.length) : copy);
        }
    }

    private long refusedCount() {
        return nodes.stream()
                .mapToLong(node -> EmbeddedDriver.refusedDatagrams(node.member.driver.aeron()))
                .sum();
    }

    /** Returns session and stream of all publications. Each header of Aeron contains them. */
    private LongHashSet streams() {
        final LongHashSet streams = new LongHashSet();
        for (final ClusterNode node : nodes) {
            node.member.driver.aeron().countersReader().forEach((id, type, key, label) -> {
                if (type == AeronCounters.DRIVER_PUBLISHER_LIMIT_TYPE_ID) {
                    streams.add(key.getLong(Long.BYTES));
                }
            });
        }
        return streams;
    }

    /** Returns whether a datagram contains a command, the name of a member, or a header of Aeron. */
    private boolean isPlain(final byte[] datagram, final LongHashSet streams) {
        final ByteBuffer buffer = ByteBuffer.wrap(datagram).order(ByteOrder.nativeOrder());
        for (int i = 0; i <= datagram.length - Long.BYTES; i++) {
            if (streams.contains(buffer.getLong(i))) {
                return true;
            }
        }
        final String text = new String(datagram, StandardCharsets.ISO_8859_1);
        return text.contains(new String(SECRET, StandardCharsets.ISO_8859_1))
                || members.stream().anyMatch(text::contains);
    }

    /**
     * The leader is killed. A stranger takes its place: its name, its address and its data. It can only guess the keys. Then
     * the leader returns.
     */
    @Test
    void shouldAcceptOnlyItsMembers() throws Exception {
        final ClusterNode first = leader();
        connect(nodes.get((nodes.indexOf(first) + 1) % NODE_COUNT));
        submit(200);
        assertEquals(128 << 10, client.egressSubscription().imageAtIndex(0).termBufferLength()); // the leader decides
        awaitAllCommands();
        assertTrue(refusedCount() > 0);
        final LongHashSet streams = streams();

        final String name = NodeParts.channels(first.node).name();
        nodes.remove(first);
        first.kill();
        submit(100);
        final long refusedCount = refusedCount();
        try (ClusterMember stranger = new ClusterMember(guessKeys(first, name), name, first.directory)) {
            await(() -> refusedCount() > refusedCount + 100);
            submit(100);
            awaitAllCommands();
            assertNull(stranger.service.role);
            assertEquals(0, stranger.service.count);
        }

        nodes.add(first);
        first.launch(null);
        first.join();
        submit(100);
        awaitAllCommands();
        streams.addAll(streams());
        await(() -> captured.size() > 1_000); // a fast run has fewer, until the members send their heartbeats
        assertEquals(
                List.of(),
                captured.stream()
                        .filter(datagram -> isPlain(datagram, streams))
                        .map(Arrays::toString)
                        .toList());
    }

    /** Returns the network as a stranger sees it who runs in the place of a node. */
    private ChannelNodes guessKeys(final ClusterNode place, final String name) {
        final DatagramKeys keys = DatagramKeys.ofNodes();
        keys.addSelf(name);
        for (final ClusterNode node : nodes) {
            final DatagramKeys guessed = DatagramKeys.ofNodes();
            final String other = NodeParts.channels(node.node).name();
            SharedSecret.connect(keys, keys.add(true), guessed, guessed.add(false), SECRET, name, other);
        }
        final ChannelNodes real = NodeParts.channels(nodes.getFirst().node);
        return new ChannelNodes() {
            @Override
            public DatagramKeys keys() {
                return keys;
            }

            @Override
            public InetSocketAddress address(final String node) {
                return node.equals(name) ? new InetSocketAddress("127.0.0.1", place.port) : real.address(node);
            }

            @Override
            public InetAddress source() {
                return InetAddress.getLoopbackAddress();
            }

            @Override
            public boolean isAllowed(final String node, final int streamId) {
                return true;
            }
        };
    }
}
