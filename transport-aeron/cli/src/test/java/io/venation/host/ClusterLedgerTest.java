package io.venation.host;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.Aeron;
import io.aeron.AeronCounters;
import io.aeron.Subscription;
import io.aeron.archive.client.AeronArchive;
import io.aeron.cluster.ClusterTool;
import io.aeron.cluster.ElectionState;
import io.aeron.cluster.RecordingLog;
import io.aeron.cluster.codecs.MessageHeaderDecoder;
import io.aeron.cluster.codecs.TimerEventDecoder;
import io.aeron.cluster.service.ClusterMarkFile;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.venation.aeron.FreePort;
import io.venation.cli.CutNetwork;
import io.venation.frame.LatticeFrame;
import io.venation.hashing.Kernels;
import io.venation.ledger.Epoch;
import io.venation.ledger.LedgerState;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.OtherStateException;
import io.venation.ledger.Outcome;
import io.venation.ledger.StateMachine;
import io.venation.ledger.StateProof;
import io.venation.receipt.Digest;
import io.venation.security.KeyDirectory;
import io.venation.security.NodeId;
import io.venation.security.Relay;
import io.venation.security.TrustedNode;
import io.venation.store.MappedFrameStore;
import io.venation.store.RootedStore;
import io.venation.store.StoreListener;
import io.venation.store.StoreOptions;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import jdk.jfr.Event;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.agrona.BitUtil;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.IoUtil;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.CachedNanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;
import org.agrona.concurrent.status.CountersReader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Lets real nodes keep a map. */
@Timeout(120)
final class ClusterLedgerTest {
    private static final int PORT_COUNT = 5;
    private static final String IPC = "aeron:ipc?term-length=64k";
    private static final long DAY_MS = TimeUnit.DAYS.toMillis(1);
    private static final byte[] DONE = {OrderedMap.DONE};
    private static final byte[] CONDITION_FAILED = {OrderedMap.CONDITION_FAILED};

    /** Adds an entry that the other members do not have. */
    private record FaultyMap(OrderedMap map) implements StateMachine {
        @Override
        public int apply(
                final long logTimeMs,
                final DirectBuffer command,
                final int offset,
                final int length,
                final MutableDirectBuffer result) {
            map.set(new byte[1], new byte[1]);
            return map.apply(logTimeMs, command, offset, length, result);
        }

        @Override
        public Digest root() {
            return map.root();
        }

        @Override
        public void open(final Digest root) {
            map.open(root);
        }
    }

    /** Fails while the disk is full. */
    private record FullDiskMap(OrderedMap map, AtomicBoolean isFull) implements StateMachine {
        @Override
        public int apply(
                final long logTimeMs,
                final DirectBuffer command,
                final int offset,
                final int length,
                final MutableDirectBuffer result) {
            if (isFull.get()) {
                throw new UncheckedIOException(new IOException("no space"));
            }
            return map.apply(logTimeMs, command, offset, length, result);
        }

        @Override
        public Digest root() {
            return map.root();
        }

        @Override
        public void open(final Digest root) {
            map.open(root);
        }
    }

    @TempDir
    private Path folder;

    private Function<RootedStore, StateMachine> application = OrderedMap::new;
    private boolean choosesMembers;
    private final List<VenationNode> nodes = new ArrayList<>();
    private final List<Throwable> errors = new CopyOnWriteArrayList<>();

    @AfterEach
    void close() {
        nodes.forEach(VenationNode::close);
        assertEquals(List.of(), errors);
    }

    private VenationNode launch(final String name, final int port, final Invitation invitation) throws IOException {
        return launch(name, invitation, context -> context.listen("127.0.0.1:" + port));
    }

    private VenationNode launch(
            final String name, final Invitation invitation, final UnaryOperator<NodeContext> addresses)
            throws IOException {
        final Path directory = folder.resolve(name);
        final NodeContext context = new NodeContext(
                        new NodeDirectory(directory, new KeyDirectory(NodeDirectory.keysIn(directory), new char[0])))
                .invitation(invitation)
                .ledger(application)
                .onError(errors::add);
        addresses.apply(context);
        final VenationNode node = VenationNode.launch(choosesMembers ? context.chooseLedgerMembers() : context);
        nodes.add(node);
        return node;
    }

    /** Puts a value if the map does not contain the key. So a second application would fail. */
    private static CompletableFuture<Outcome> submit(
            final VenationNode node, final String key, final boolean withReceipt) {
        final CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        final byte[] bytes = key.getBytes(StandardCharsets.US_ASCII);
        final byte[] command = OrderedMap.putIfAbsent(bytes, bytes);
        final UnsafeBuffer buffer = new UnsafeBuffer(command);
        assertTrue(node.ledger().submit(buffer, 0, command.length, withReceipt, outcome::complete) >= 0);
        return outcome;
    }

    private static Outcome put(final VenationNode node, final String key, final boolean withReceipt) throws Exception {
        final Outcome outcome = submit(node, key, withReceipt).get(60, TimeUnit.SECONDS);
        assertArrayEquals(DONE, outcome.result());
        return outcome;
    }

    /** The callback runs on the thread of the ledger. So that thread reads the arrays only after their change. */
    @Test
    void shouldCopyTheArraysOfAProvisionalWrite() throws Exception {
        final VenationNode node = launch("a", FreePort.find(PORT_COUNT), null);
        final ClusterLedger ledger = node.ledger();
        final byte[] command = OrderedMap.put(new byte[] {9}, new byte[0]);
        ledger.submit(new UnsafeBuffer(command), 0, command.length, false, _ -> {
            final byte[] key = {1};
            final byte[] value = {1};
            ledger.putProvisional(key, value);
            key[0] = 2;
            value[0] = 2;
        });
        final IntFunction<byte[]> get = key -> ledger.map(ledger.localState()).get(new byte[] {(byte) key});
        Turns.until(() -> ledger.localState() != null && (get.apply(1) != null || get.apply(2) != null));
        assertArrayEquals(new byte[] {1}, get.apply(1));

        assertThrows(IllegalArgumentException.class, () -> ledger.replaceMembers(List.of()));
        node.close();
        assertTrue(ledger.putProvisional(new byte[] {3}, null).isCompletedExceptionally());
    }

    /** The state survives a restart, and so do the heights. The log of an earlier epoch is not needed. */
    @Test
    void shouldKeepAMapAlone() throws Exception {
        final int port = FreePort.find(PORT_COUNT);
        final VenationNode node = launch("a", port, null);
        final Outcome outcome = put(node, "blue", true);
        assertTrue(node.founding().history().isValid(outcome.receipt()));
        final Path log = folder.resolve("a/ledger/epoch-1-0");
        final Path marks = Path.of(Files.readString(log.resolve(ClusterMarkFile.LINK_FILENAME)));
        assertTrue(Files.exists(marks));
        node.ledger().replaceMembers(List.of(node.id()));
        awaitEpoch(node, 2);
        while (Files.exists(log)) {
            Thread.sleep(5);
        }
        assertFalse(Files.exists(marks)); // in shared memory
        node.close();
        final VenationNode again = launch("a", port, null);
        assertTrue(put(again, "green", false).height() > outcome.height());
        assertArrayEquals(
                CONDITION_FAILED,
                submit(again, "blue", false).get(60, TimeUnit.SECONDS).result());
    }

    /** With Aeron's defaults, an answered command is only in the page cache. */
    @Test
    void shouldForceTheLogBeforeItAnswers() throws Exception {
        final Path events = folder.resolve("events.jfr");
        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.enable(Submission.class);
            recording.start();
            final VenationNode node = launch("a", FreePort.find(PORT_COUNT), null);
            for (int i = 0; i < 10; i++) {
                final Submission submission = new Submission();
                submission.begin();
                put(node, "key " + i, false);
                submission.commit();
            }
            recording.dump(events);
        }
        final List<RecordedEvent> all = RecordingFile.readAllEvents(events);
        final List<RecordedEvent> submissions = all.stream()
                .filter(event -> event.getEventType().getName().equals(Submission.class.getName()))
                .toList();
        assertEquals(10, submissions.size());
        for (final RecordedEvent submission : submissions) {
            assertTrue(forces(all, ".rec")
                    .anyMatch(force -> force.getStartTime().isAfter(submission.getStartTime())
                            && force.getEndTime().isBefore(submission.getEndTime())));
        }
        assertTrue(forces(all, "recording.log").findAny().isPresent(), "this file contains the terms of the leaders");
    }

    /** Lasts from the submission of a command to its outcome. */
    private static final class Submission extends Event {}

    private static Stream<RecordedEvent> forces(final List<RecordedEvent> events, final String nameEnd) {
        return events.stream()
                .filter(event -> event.hasField("path")
                        && String.valueOf(event.getString("path")).endsWith(nameEnd));
    }

    /** A killed node leaves unreachable frames in its store. The test adds such a frame after a normal stop. */
    @Test
    void shouldFreeUnusedFramesAtTheStart() throws Exception {
        final int port = FreePort.find(PORT_COUNT);
        final VenationNode node = launch("a", port, null);
        put(node, "blue", true);
        node.close();
        final Digest unused;
        try (MappedFrameStore store = MappedFrameStore.open(
                folder.resolve("a/ledger/store"), Kernels.select(), StoreOptions.DEFAULT, StoreListener.NONE)) {
            final OrderedMap map = new OrderedMap(store);
            map.set(new byte[1], new byte[1]);
            unused = map.root();
        }
        final VenationNode again = launch("a", port, null);
        assertNull(again.ledger().ownFrame(unused));
        final byte[] key = "blue".getBytes(StandardCharsets.US_ASCII);
        final LedgerState state = put(again, "green", true).receipt().state();
        assertArrayEquals(key, again.ledger().map(state).get(key));
    }

    /** The test captures all traffic of three nodes: commands, votes, receipts, frames of states, and a hand-over to two new members. */
    @Test
    void shouldSendNoPlainText() throws Exception {
        final String secret = "orders-of-2026.csv";
        final List<AutoCloseable> lines = new ArrayList<>();
        final List<Relay> relays = new ArrayList<>();
        final List<byte[]> captured = Collections.synchronizedList(new ArrayList<>());
        try {
            for (final String name : List.of("a", "b", "c")) {
                final int port = FreePort.find(PORT_COUNT);
                final int linePort = FreePort.find(PORT_COUNT);
                relays.add(new Relay(linePort, port).capture());
                for (int i = 0; i < PORT_COUNT; i++) {
                    lines.add(new DatagramLine(linePort + i, port + i, (datagram, output) -> {
                        captured.add(datagram);
                        output.send(datagram);
                    }));
                }
                launch(
                        name,
                        nodes.isEmpty() ? null : nodes.getFirst().invite(DAY_MS),
                        context -> context.listen("127.0.0.1:" + port).address("127.0.0.1:" + linePort));
            }
            put(nodes.getLast(), secret, true);
            nodes.getFirst()
                    .ledger()
                    .replaceMembers(nodes.stream().map(VenationNode::id).toList());
            final List<byte[]> secrets = new ArrayList<>(List.of(secret.getBytes(StandardCharsets.US_ASCII)));
            for (final VenationNode node : nodes) {
                awaitEpoch(node, 2);
                secrets.add(put(node, secret + node.id(), true)
                        .receipt()
                        .state()
                        .stateRoot()
                        .toBytes());
            }
            nodes.forEach(VenationNode::close);

            assertFalse(captured.isEmpty());
            final List<byte[]> streams =
                    relays.stream().flatMap(relay -> relay.captured().stream()).toList();
            assertTrue(streams.stream().anyMatch(bytes -> bytes.length > LatticeFrame.LENGTH), "the copy of a state");
            captured.addAll(streams);
            for (final byte[] bytes : List.copyOf(captured)) {
                secrets.forEach(each -> assertFalse(contains(bytes, each)));
            }
        } finally {
            nodes.forEach(VenationNode::close);
            CloseHelper.quietCloseAll(lines);
            CloseHelper.quietCloseAll(relays);
        }
    }

    /** Otherwise the log would grow for ever, and a restart would apply all of it. */
    @Test
    void shouldBeginAnEpochWhenTheLogIsLong() throws Exception {
        final VenationNode node = launch("a", FreePort.find(PORT_COUNT), null);
        final Outcome outcome = put(node, "blue", true);
        assertEquals(1, node.ledger().epoch().number());
        node.ledger().limitLog(1);
        awaitEpoch(node, 2);
        node.ledger().limitLog(Long.MAX_VALUE);
        assertEquals(List.of(node.id().digest()), node.ledger().epoch().members());
        assertTrue(put(node, "green", true).height() > outcome.height());
        while (Files.exists(folder.resolve("a/ledger/epoch-1-0"))) {
            Thread.sleep(5);
        }
    }

    /** For example, the disk is full. */
    @Test
    void shouldJoinAnEpochLater() throws Exception {
        final Path log = folder.resolve("a/ledger/epoch-1-0");
        Files.createDirectories(log.getParent());
        Files.createFile(log); // prevents the directory
        final VenationNode node = launch("a", FreePort.find(PORT_COUNT), null);
        while (errors.isEmpty()) {
            Thread.sleep(5);
        }
        Files.delete(log);
        put(node, "blue", false);
        errors.clear();
    }

    /** Aeron ends a member, for example if the disk is full. */
    @Test
    void shouldStartAMemberAgain() throws Exception {
        final VenationNode node = launch("a", FreePort.find(PORT_COUNT), null);
        final Outcome outcome = put(node, "blue", true);
        final PrintStream output = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.US_ASCII);
        assertTrue(ClusterTool.abort(folder.resolve("a/ledger/epoch-1-0").toFile(), output));
        assertTrue(put(node, "green", true).height() > outcome.height());
        assertArrayEquals(
                CONDITION_FAILED,
                submit(node, "blue", false).get(60, TimeUnit.SECONDS).result());
    }

    /** For example, the disk was full when the member stored its state. */
    @Test
    void shouldStartAMemberAgainAfterAFailure() throws Exception {
        final AtomicBoolean isFull = new AtomicBoolean();
        application = store -> new FullDiskMap(new OrderedMap(store), isFull);
        final VenationNode node = launch("a", FreePort.find(PORT_COUNT), null);
        final Outcome outcome = put(node, "blue", true);
        isFull.set(true);
        final CompletableFuture<Outcome> next = submit(node, "green", true);
        while (errors.isEmpty()) {
            Thread.sleep(5);
        }
        isFull.set(false);
        assertTrue(next.get(60, TimeUnit.SECONDS).height() > outcome.height());
        assertTrue(errors.removeFirst().getMessage().contains("no space"));
        errors.clear(); // it can fail again before there is space
    }

    /** An election cannot succeed if the committed position is inside the last entry, or after the end of the log. */
    @ParameterizedTest
    @ValueSource(longs = {-32, 32})
    void shouldStartAMemberAgainAfterAWrongCommit(final long difference) throws Exception {
        final VenationNode node = launch("a", FreePort.find(PORT_COUNT), null);
        put(node, "blue", true);
        final Path log = folder.resolve("a/ledger/epoch-1-0");
        try (Aeron aeron = connectToDriver(log);
                AeronArchive archive = AeronArchive.connect(new AeronArchive.Context()
                        .aeron(aeron)
                        .controlRequestChannel(IPC)
                        .controlResponseChannel(IPC));
                RecordingLog recordings = new RecordingLog(log.toFile(), false)) {
            final CountersReader counters = aeron.countersReader();
            final AtomicCounter committed = counter(counters, AeronCounters.CLUSTER_COMMIT_POSITION_TYPE_ID);
            final AtomicCounter election = counter(counters, AeronCounters.CLUSTER_ELECTION_STATE_TYPE_ID);
            final long wrong = committed.get() + difference;
            while (counters.getCounterState(committed.id())
                    == CountersReader.RECORD_ALLOCATED) { // until the member ends
                if (ElectionState.get(election) == ElectionState.CLOSED) {
                    committed.set(wrong); // the leader can correct it before the election
                    archive.tryStopRecordingByIdentity(recordings.findLastTermRecordingId());
                }
            }
        }
        put(node, "green", true);
        assertArrayEquals(
                CONDITION_FAILED,
                submit(node, "blue", false).get(60, TimeUnit.SECONDS).result());
    }

    /** The member ignores the entries of a client that listens on another stream. So the session works, but brings no answer. */
    @Test
    void shouldConnectAgainIfTheLeaderDoesNotAnswer() throws Exception {
        final VenationNode node = launch("a", FreePort.find(PORT_COUNT), null);
        put(node, "blue", false);
        final Epoch epoch = node.ledger().epoch();
        final CachedNanoClock clock = new CachedNanoClock();
        final AtomicInteger connectionCount = new AtomicInteger();
        try (Aeron aeron = connectToDriver(folder.resolve("a/ledger/epoch-1-0"));
                ExecutorService background = Executors.newCachedThreadPool();
                ClusterClient client = new ClusterClient(
                        () -> EpochMember.client(node.id().name(), ClusterStreams.MAIN, epoch)
                                .egressStreamId(ClusterStreams.MAIN.id(ClusterStreams.Stream.EGRESS, epoch) + 1)
                                .aeron(aeron),
                        background,
                        connectionCount::incrementAndGet,
                        answer -> errors.add(new AssertionError(answer)),
                        planned -> {},
                        clock)) {
            awaitConnection(client);
            clock.advance(ClusterClient.ANSWER_NS);
            client.poll();
            assertTrue(client.isConnected(), "it expects no answer");

            client.offer(new UnsafeBuffer(new byte[1]), 1);
            clock.advance(ClusterClient.ANSWER_NS - 1);
            client.offer(new UnsafeBuffer(new byte[1]), 1);
            client.poll();
            assertTrue(client.isConnected());
            clock.advance(1);
            client.poll();
            assertFalse(client.isConnected());

            awaitConnection(client);
            client.offer(new UnsafeBuffer(new byte[1]), 1);
            clock.advance(ClusterClient.ANSWER_NS);
            client.poll();
            assertTrue(client.isConnected(), "the leader can be slow, so it waits longer now");
            clock.advance(ClusterClient.ANSWER_NS);
            client.poll();
            assertFalse(client.isConnected());
            assertEquals(2, connectionCount.get());
        }
    }

    /** The service of this member keeps the role of the leader during the cut. */
    @Test
    void shouldNotReadAnOldStateAtALeaderThatIsCutOff() throws Exception {
        try (CutNetwork network = new CutNetwork(3, 0, PORT_COUNT)) {
            for (final int number : List.of(1, 2, 3)) {
                launch(
                        "node-" + number,
                        nodes.isEmpty() ? null : nodes.getFirst().invite(DAY_MS),
                        context -> context.listen(network.listen(number)).address(network.address(number)));
            }
            while (!remembers("node-2", nodes.get(2)) || !remembers("node-3", nodes.get(1))) {
                Thread.sleep(5);
            }
            final VenationNode first = nodes.getFirst();
            first.ledger().replaceMembers(nodes.stream().map(VenationNode::id).toList());
            for (final VenationNode node : nodes) {
                awaitEpoch(node, 2);
                put(node, node.id().name(), true);
            }
            final List<Digest> ids =
                    nodes.stream().map(node -> node.id().digest()).toList();
            int leader = -1;
            while (leader < 0) {
                final Digest known = first.ledger().leader();
                leader = known == null ? -1 : ids.indexOf(known);
                Thread.sleep(5);
            }
            network.cut(List.of(leader + 1), List.of((leader + 1) % 3 + 1, (leader + 2) % 3 + 1));
            final long height = put(nodes.get((leader + 1) % 3), "new", true).height();

            final ClusterLedger old = nodes.get(leader).ledger();
            final FutureTask<StateProof> read = new FutureTask<>(() -> latest(old));
            final Thread reader = Thread.startVirtualThread(read);
            while (!read.isDone() && reader.getState() != Thread.State.TIMED_WAITING) {
                Thread.sleep(5);
            }
            network.heal(); // if the member relied on its role, the read would have ended with the old state
            assertTrue(read.get().state().height() >= height);
            nodes.forEach(VenationNode::close);
            errors.clear(); // of the cut
        }
    }

    private static StateProof latest(final ClusterLedger ledger) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return ledger.latest();
            } catch (final IOException e) { // the member needs longer to return to its cluster
                if (attempt == 5) {
                    throw e;
                }
            }
        }
    }

    /** If two timers have the same id, a follower can ignore one of them. As the leader, it would then not sign the last commands. */
    @Test
    void shouldGiveEachTimerItsOwnId() throws Exception {
        final VenationNode node = launch("a", FreePort.find(PORT_COUNT), null);
        List<Long> ids = List.of();
        for (int i = 0; ids.size() < 3; i++) {
            put(node, "late " + i, false); // needs a timer in a second
            put(node, "soon " + i, true);
            ids = timerIds(folder.resolve("a/ledger/archive/0-0.rec"));
        }
        assertEquals(ids.stream().distinct().toList(), ids);
    }

    private static List<Long> timerIds(final Path log) throws IOException {
        final UnsafeBuffer frames = new UnsafeBuffer(Files.readAllBytes(log));
        final MessageHeaderDecoder header = new MessageHeaderDecoder();
        final List<Long> ids = new ArrayList<>();
        for (int offset = 0;
                offset < frames.capacity() && FrameDescriptor.frameLength(frames, offset) > 0;
                offset += BitUtil.align(FrameDescriptor.frameLength(frames, offset), FrameDescriptor.FRAME_ALIGNMENT)) {
            final int start = offset + DataHeaderFlyweight.HEADER_LENGTH;
            if (FrameDescriptor.frameFlags(frames, offset) == FrameDescriptor.UNFRAGMENTED
                    && header.wrap(frames, start).templateId() == TimerEventDecoder.TEMPLATE_ID) {
                ids.add(new TimerEventDecoder()
                        .wrapAndApplyHeader(frames, start, header)
                        .correlationId());
            }
        }
        return ids;
    }

    private static void awaitConnection(final ClusterClient client) throws Exception {
        Turns.until(() -> {
            client.poll();
            return client.isConnected();
        });
    }

    /** Connects to the media driver of the member with this log. */
    static Aeron connectToDriver(final Path log) throws IOException {
        final Path marks = Path.of(Files.readString(log.resolve(ClusterMarkFile.LINK_FILENAME)));
        return Aeron.connect(new Aeron.Context()
                .aeronDirectoryName(marks.getParent().resolveSibling("aeron").toString())
                .driverTimeoutMs(DAY_MS) // the clock of the driver omits pauses
                .errorHandler(Throwable::printStackTrace)); // the default one can end the JVM
    }

    private static AtomicCounter counter(final CountersReader counters, final int typeId) {
        final int[] found = {CountersReader.NULL_COUNTER_ID};
        counters.forEach((id, type, key, label) -> found[0] = type == typeId ? id : found[0]);
        return new AtomicCounter(counters.valuesBuffer(), found[0]);
    }

    /** A node writes all the time, while the members change and one of them ends. Each command must be applied once. */
    @Test
    void shouldReplaceItsMembersUnderLoad() throws Exception {
        final int port = FreePort.find(PORT_COUNT);
        final VenationNode first = launch("a", port, null);
        final Invitation invitation = first.invite(DAY_MS);
        final VenationNode writer = launch("b", FreePort.find(PORT_COUNT), invitation);
        launch("c", FreePort.find(PORT_COUNT), invitation);
        final List<CompletableFuture<Outcome>> outcomes = new ArrayList<>();
        int count = 0;
        outcomes.add(submit(writer, "0", true));
        outcomes.getFirst().get(60, TimeUnit.SECONDS);
        first.ledger().replaceMembers(nodes.stream().map(VenationNode::id).toList());
        while (!isInEpoch(writer, 2) || !outcomes.getLast().isDone()) {
            if (outcomes.getLast().isDone() || outcomes.size() % 16 != 0) {
                outcomes.add(submit(writer, String.valueOf(++count), count % 8 == 0));
            }
        }
        nodes.remove(first);
        first.close();
        for (int i = 0; i < 100; i++) {
            outcomes.add(submit(writer, String.valueOf(++count), i % 8 == 0));
        }
        final Set<List<Long>> places = new HashSet<>();
        for (final CompletableFuture<Outcome> each : outcomes) {
            final Outcome outcome = each.get(60, TimeUnit.SECONDS);
            assertArrayEquals(DONE, outcome.result());
            assertTrue(places.add(List.of(outcome.height(), (long) outcome.index())));
        }
        put(launch("a", port, null), "last", true);
    }

    /** For example, another version of the application runs there, or the memory of the machine is damaged. */
    @Test
    void shouldStopAMemberWithAnotherState() throws Exception {
        final VenationNode first = launch("a", FreePort.find(PORT_COUNT), null);
        final Invitation invitation = first.invite(DAY_MS);
        launch("b", FreePort.find(PORT_COUNT), invitation);
        application = store -> new FaultyMap(new OrderedMap(store));
        launch("c", FreePort.find(PORT_COUNT), invitation);
        first.ledger().replaceMembers(nodes.stream().map(VenationNode::id).toList());
        awaitEpoch(first, 2);
        while (errors.isEmpty()) {
            put(first, "after " + System.nanoTime(), true);
        }
        assertTrue(errors.removeFirst().getMessage().contains("another state than the majority"));
        put(first, "last", true);
    }

    /**
     * With an empty log, it could help to elect a leader that lacks the latest commands. So the others begin a new epoch, which
     * has an empty log.
     */
    @ParameterizedTest
    @ValueSource(strings = {"c/ledger", "c/ledger/archive"})
    void shouldKeepOutAMemberThatHasLostItsLog(final String lost) throws Exception {
        final VenationNode first = launch("a", FreePort.find(PORT_COUNT), null);
        final Invitation invitation = first.invite(DAY_MS);
        launch("b", FreePort.find(PORT_COUNT), invitation);
        final int port = FreePort.find(PORT_COUNT);
        final VenationNode third = launch("c", port, invitation);
        final List<NodeId> ids = nodes.stream().map(VenationNode::id).toList();
        first.ledger().replaceMembers(ids);
        awaitEpoch(third, 2);
        final String log = "c/ledger/epoch-2-" + third.ledger().epoch().attempt();
        while (!Files.exists(folder.resolve(log).resolve("recording.log"))) {
            Thread.sleep(5);
        }
        nodes.remove(third);
        third.close();
        IoUtil.delete(folder.resolve(lost).toFile(), false);
        resetRecord("c", new Epoch(3, 0, ids.stream().map(NodeId::digest).toList())); // an attempt that has failed
        final VenationNode again = launch("c", port, null);
        put(again, "one", true); // as a client
        while (errors.isEmpty()) {
            Thread.sleep(5);
        }
        assertTrue(errors.removeFirst().getMessage().contains("the log of the ledger is lost"));
        awaitEpoch(again, 3);
        nodes.remove(first);
        first.close();
        put(again, "two", true); // two of three members
    }

    /**
     * A planted bug: the test resets the marker that keeps such a member out. This member and one that was behind then elect a leader, which
     * lacks an answered command. If the wiped member still knows a certified state with that command, the members notice the loss and stop.
     */
    @Test
    void shouldLoseACommandIfAWipedMemberKeepsItsNumber() throws Exception {
        final int[] ports = {FreePort.find(PORT_COUNT), FreePort.find(PORT_COUNT)};
        final VenationNode first = launch("a", FreePort.find(PORT_COUNT), null);
        final Invitation invitation = first.invite(DAY_MS);
        final VenationNode behind = launch("b", ports[0], invitation);
        final VenationNode wiped = launch("c", ports[1], invitation);
        while (!remembers("b", wiped) || !remembers("c", behind)) {
            Thread.sleep(5);
        }
        first.ledger().replaceMembers(nodes.stream().map(VenationNode::id).toList());
        awaitEpoch(behind, 2);
        wiped.close();
        put(first, "before", true); // needs the signature of the second member, so it has begun the epoch
        final VenationNode restarted = launch("c", ports[1], null);
        behind.close();
        put(first, "one", false);
        nodes.clear();
        first.close();
        restarted.close();
        IoUtil.delete(folder.resolve("c/ledger").toFile(), false);
        resetRecord("c", Epoch.ofFounder(first.id().digest()));

        final VenationNode again = launch("b", ports[0], null);
        launch("c", ports[1], null);
        final CompletableFuture<Outcome> outcome = submit(again, "one", false);
        while (!outcome.isDone() && errors.stream().noneMatch(OtherStateException.class::isInstance)) {
            Thread.sleep(5);
        }
        if (outcome.isDone()) {
            assertArrayEquals(DONE, outcome.join().result()); // only if the map does not contain the key
        }
        nodes.forEach(VenationNode::close);
        errors.clear();
    }

    /** Makes a node forget its signatures, and all epochs except one. */
    private void resetRecord(final String name, final Epoch joined) throws IOException {
        final NodeDirectory directory = new NodeDirectory(folder.resolve(name), null);
        directory.joinedEpoch(joined);
        Files.deleteIfExists(directory.ledger().resolve(MemberFiles.MARKER));
        for (final Path copy : directory.signedCopies()) {
            Files.delete(copy);
        }
    }

    /** The damaged member and a lagging one are a majority, and start first. The third one has the only whole log. */
    @Test
    void shouldKeepACertifiedWriteAfterAFlippedBit() throws Exception {
        final int[] ports = {FreePort.find(PORT_COUNT), FreePort.find(PORT_COUNT), FreePort.find(PORT_COUNT)};
        final VenationNode first = launch("a", ports[0], null);
        final VenationNode second = launch("b", ports[1], first.invite(DAY_MS));
        final VenationNode behind = launch("c", ports[2], first.invite(DAY_MS));
        first.ledger().replaceMembers(nodes.stream().map(VenationNode::id).toList());
        awaitEpoch(behind, 2);
        awaitEpoch(second, 2);
        behind.close();
        final long height = put(first, "PAID-IN-FULL", true).height();
        nodes.forEach(VenationNode::close);
        final Path damaged = flipBits("a/ledger/archive", "PAID-IN-FULL");
        flipBits("a/ledger/store", "PAID-IN-FULL");

        final VenationNode again = launch("a", ports[0], null);
        launch("c", ports[2], null);
        final CompletableFuture<Outcome> repeated = submit(again, "PAID-IN-FULL", true);
        Turns.until(() -> errors.size() == 2);
        assertTrue(errors.removeFirst().getMessage().contains("store: contains damaged states"));
        assertTrue(errors.removeFirst().getMessage().startsWith(damaged + ": is damaged at byte"));
        final VenationNode whole = launch("b", ports[1], null);
        assertArrayEquals(CONDITION_FAILED, repeated.get().result());
        assertTrue(repeated.get().height() > height);
        Turns.until(() -> again.ledger().localState() != null
                && again.ledger().localState().epoch() >= 3);
        whole.close();
        put(again, "needs the damaged member", true);
    }

    @Test
    void shouldRecoverTheLastReceiptOfALoneMemberWithADamagedLog() throws Exception {
        final int port = FreePort.find(PORT_COUNT);
        final VenationNode node = launch("a", port, null);
        put(node, "PAID-IN-FULL", true);
        node.close();
        flipBits("a/ledger/archive", "PAID-IN-FULL");
        Files.deleteIfExists(folder.resolve("a/epochs")); // as if the node had not recorded the certificate yet
        final VenationNode again = launch("a", port, null);
        Turns.until(() -> !errors.isEmpty() && again.ledger().recover(List.of(again.id())));
        assertTrue(errors.removeFirst().getMessage().endsWith("venation ledger recover"));
        assertArrayEquals(
                CONDITION_FAILED, submit(again, "PAID-IN-FULL", true).get().result());
    }

    @Test
    void shouldRebuildItsHistoryUnlessItIsTheOnlyMember() throws Exception {
        final int[] ports = {FreePort.find(PORT_COUNT), FreePort.find(PORT_COUNT)};
        final VenationNode member = launch("a", ports[0], null);
        launch("b", ports[1], member.invite(DAY_MS)).close();
        member.ledger().replaceMembers(List.of(member.id()));
        awaitEpoch(member, 2);
        Files.writeString(folder.resolve("b/epochs"), "damaged");
        put(launch("b", ports[1], null), "one", true);
        assertTrue(errors.removeFirst().getMessage().startsWith(folder.resolve("b/epochs") + ": was damaged"));
        Turns.until(() -> Files.notExists(folder.resolve("a/ledger/epoch-1-0")));
        nodes.forEach(VenationNode::close);
        Files.delete(folder.resolve("a/epochs"));
        assertEquals(
                folder.resolve("a/epochs") + ": is missing or damaged. Restore it from a copy",
                assertThrows(IOException.class, () -> launch("a", ports[0], null))
                        .getMessage());
    }

    /** The running member still has the right state, so it can hand it over to a new log. */
    @Test
    void shouldBeginANewLogIfTheArchiveFindsDamage() throws Exception {
        final VenationNode node = launch("a", FreePort.find(PORT_COUNT), null);
        put(node, "PAID-IN-FULL", true);
        final Path damaged = flipBits("a/ledger/archive", "PAID-IN-FULL");
        try (Aeron aeron = connectToDriver(folder.resolve("a/ledger/epoch-1-0"));
                AeronArchive archive = AeronArchive.connect(new AeronArchive.Context()
                        .aeron(aeron)
                        .controlRequestChannel(IPC)
                        .controlResponseChannel(IPC));
                Subscription _ = archive.replay(0, 0, Long.MAX_VALUE, IPC, -7)) {
            awaitEpoch(node, 2);
        }
        assertTrue(errors.removeFirst().getMessage().startsWith(damaged + ": is damaged"));
        assertArrayEquals(
                CONDITION_FAILED, submit(node, "PAID-IN-FULL", true).get().result());
    }

    /** Changes a text wherever the files of a directory contain it. Returns the last of these files. */
    private Path flipBits(final String directory, final String text) throws IOException {
        final List<Path> changed = new ArrayList<>();
        try (Stream<Path> files = Files.walk(folder.resolve(directory))) {
            for (final Path file : files.filter(Files::isRegularFile).toList()) {
                final String bytes = Files.readString(file, StandardCharsets.ISO_8859_1);
                for (int at = bytes.indexOf(text); at >= 0; at = bytes.indexOf(text, at + 1)) {
                    try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
                        open.seek(at);
                        open.write(text.charAt(0) ^ 1);
                    }
                    changed.add(file);
                }
            }
        }
        return changed.getLast();
    }

    /** Returns whether a node knows another one after a restart. */
    private boolean remembers(final String name, final VenationNode other) throws IOException {
        return hasOnDisk(name, VenationNode.OVERLAY, other.address().getBytes(StandardCharsets.US_ASCII));
    }

    private boolean hasOnDisk(final String name, final String protocol, final byte... part) throws IOException {
        final byte[] state = new NodeDirectory(folder.resolve(name), null).state(protocol);
        return state != null && contains(state, part);
    }

    private static boolean contains(final byte[] bytes, final byte... part) {
        return new String(bytes, StandardCharsets.ISO_8859_1).contains(new String(part, StandardCharsets.ISO_8859_1));
    }

    /** The backup is from an earlier epoch, so the member begins the log of the current one again. It never answers. */
    @Test
    void shouldRecoverASingleMemberFromABackup() throws Exception {
        final int port = FreePort.find(PORT_COUNT);
        final VenationNode member = launch("a", port, null);
        final VenationNode other = launch("b", FreePort.find(PORT_COUNT), member.invite(DAY_MS));
        member.ledger().replaceMembers(List.of(member.id()));
        awaitEpoch(member, 2);
        final LedgerState last = put(member, "one", true).receipt().state();
        while (!last.equals(other.ledger().localState()) || !hasOnDisk("a", "epochs", last.toBytes())) {
            Thread.sleep(5);
        }
        nodes.remove(member);
        member.close();
        IoUtil.delete(folder.resolve("a/ledger").toFile(), false);
        resetRecord("a", Epoch.ofFounder(member.id().digest()));

        final VenationNode again = launch("a", port, null);
        while (!last.equals(again.ledger().localState())) {
            Thread.sleep(5);
        }
        assertEquals(
                last.height(),
                new LedgerRecovery(again, again.ledger())
                        .run(List.of(again.id()))
                        .height());
        assertArrayEquals(
                CONDITION_FAILED,
                submit(other, "one", false).get(60, TimeUnit.SECONDS).result());
        errors.removeIf(error -> error.getMessage().contains("recovered without the last commands"));
    }

    /** A removal is final, and only a member can recover the ledger. */
    @Test
    void shouldKeepAMajorityIfMembersAreRemoved() throws Exception {
        choosesMembers = true;
        final VenationNode first = launch("a", FreePort.find(PORT_COUNT), null);
        final Invitation invitation = first.invite(DAY_MS);
        final VenationNode second = launch("b", FreePort.find(PORT_COUNT), invitation);
        put(second, "one", false);
        assertRefused(second, first);

        final VenationNode third = launch("c", FreePort.find(PORT_COUNT), invitation);
        awaitEpoch(first, 2);
        nodes.remove(third);
        third.close();
        remove(first, third);
        assertRefused(first, second);

        final VenationNode fourth = launch("d", FreePort.find(PORT_COUNT), invitation);
        awaitEpoch(first, 3); // at once, and not after ten minutes
        assertTrue(first.ledger().epoch().members().contains(fourth.id().digest()));
    }

    /** Without zones, the members would choose the spare node with the lowest id. */
    @Test
    void shouldChooseMembersInDifferentZones() throws Exception {
        choosesMembers = true;
        final VenationNode first = launchInZone("a", "east");
        final VenationNode second = launchInZone("b", "west");
        final VenationNode lost = launchInZone("c", "north");
        awaitEpoch(first, 2);
        final TreeMap<Digest, String> spares = new TreeMap<>();
        for (final String name : List.of("d", "e")) {
            spares.put(
                    NodeDirectory.withoutPassword(folder.resolve(name))
                            .keys()
                            .key()
                            .id()
                            .digest(),
                    name);
        }
        launchInZone(spares.firstEntry().getValue(), "east");
        launchInZone(spares.lastEntry().getValue(), "north");
        for (final VenationNode member : List.of(first, second)) {
            final Set<Digest> candidates = ConcurrentHashMap.newKeySet();
            Turns.until(() -> {
                member.ledger()
                        .survivors(
                                node -> { // is called for each candidate that the member knows
                                    candidates.add(node);
                                    return "";
                                });
                return spares.keySet().stream()
                        .allMatch(node -> candidates.contains(node)
                                && !member.zoneOf(node).isEmpty());
            });
        }
        nodes.remove(lost);
        lost.close();
        remove(first, lost);
        awaitEpoch(first, 3);
        assertEquals(
                Set.of(first.id().digest(), second.id().digest(), spares.lastKey()),
                Set.copyOf(first.ledger().epoch().members()));
    }

    private VenationNode launchInZone(final String name, final String zone) throws IOException {
        return launch(
                name,
                nodes.isEmpty() ? null : nodes.getFirst().invite(DAY_MS),
                context ->
                        context.listen("127.0.0.1:" + FreePort.find(PORT_COUNT)).zone(zone));
    }

    private void remove(final VenationNode node, final VenationNode removed) throws IOException {
        final Path directory = folder.resolve(node == nodes.getFirst() ? "a" : "b");
        final KeyDirectory keys = new KeyDirectory(NodeDirectory.keysIn(directory), new char[0]);
        final TrustedNode self = TrustedNode.unnamed(keys.key().id(), List.of(), "");
        keys.trustMembers(() -> List.of(self));
        try (NodeClient operator = NodeClient.connect(node.address(), self.name(), keys)) {
            operator.remove(removed.id());
        }
    }

    private void assertRefused(final VenationNode node, final VenationNode removed) {
        final String message =
                assertThrows(IOException.class, () -> remove(node, removed)).getMessage();
        assertTrue(message.contains("too few members of the ledger would remain"), message);
    }

    /** The only member has lost its disk, but another node has copied the state. */
    @Test
    void shouldContinueFromTheCopyOfAnotherNode() throws Exception {
        final int port = FreePort.find(PORT_COUNT);
        final VenationNode member = launch("a", port, null);
        final VenationNode other = launch("b", FreePort.find(PORT_COUNT), member.invite(DAY_MS));
        final LedgerState last = put(member, "one", true).receipt().state();
        while (!last.equals(other.ledger().localState())) {
            Thread.sleep(5);
        }
        nodes.remove(member);
        member.close();
        IoUtil.delete(folder.resolve("a/ledger").toFile(), false);
        final VenationNode again = launch("a", port, null);
        while (!last.equals(again.ledger().localState()) || !again.ledger().hasLatestState()) {
            Thread.sleep(5);
        }
        while (errors.isEmpty()) { // the member reports its lost log only before the recovery
            Thread.sleep(5);
        }
        assertTrue(again.ledger().recover(List.of(again.id())));
        assertArrayEquals(
                CONDITION_FAILED,
                submit(other, "one", false).get(60, TimeUnit.SECONDS).result());
        assertTrue(errors.removeFirst().getMessage().contains("the log of the ledger is lost"));
    }

    /** Two of three members are lost, and return after the third one has recovered the ledger. */
    @Test
    void shouldEndAnOldMemberAfterARecovery() throws Exception {
        final int[] ports = {FreePort.find(PORT_COUNT), FreePort.find(PORT_COUNT)};
        final VenationNode first = launch("a", ports[0], null);
        final Invitation invitation = first.invite(DAY_MS);
        final VenationNode second = launch("b", ports[1], invitation);
        final VenationNode third = launch("c", FreePort.find(PORT_COUNT), invitation);
        first.ledger().replaceMembers(nodes.stream().map(VenationNode::id).toList());
        awaitEpoch(third, 2);
        final Epoch lost = third.ledger().epoch();
        final Outcome outcome = put(first, "one", true);
        while (third.ledger().localState() == null
                || third.ledger().localState().height() < outcome.height()) {
            Thread.sleep(5);
        }
        nodes.removeAll(List.of(first, second));
        first.close();
        second.close();
        assertTrue(third.ledger().recover(List.of(third.id())));
        final long height = put(third, "two", true).height();
        assertTrue(height > outcome.height());
        final VenationNode old = launch("a", ports[0], null);
        launch("b", ports[1], null);
        awaitEpoch(old, third.ledger().epoch().number());
        assertEquals(third.ledger().epoch(), old.ledger().epoch());
        assertArrayEquals(
                CONDITION_FAILED,
                submit(old, "two", false).get(60, TimeUnit.SECONDS).result());
        put(old, "three", true);
        final long next = third.ledger().epoch().number() + 1;
        old.ledger().replaceMembers(List.of(old.id())); // has no effect, because it is no member
        third.ledger().replaceMembers(nodes.stream().map(VenationNode::id).toList());
        awaitEpoch(old, next);
        assertTrue(
                Files.exists(folder.resolve("a/ledger/epoch-" + lost.number() + "-" + lost.attempt())),
                "it can contain lost commands");
        errors.removeIf(error -> error.getMessage().contains("recovered without the last commands"));
    }

    /** A new member did not run. So the user has recovered the ledger at another node. */
    @Test
    void shouldGiveUpARecoveryWithoutSuccess() throws Exception {
        final int[] ports = {FreePort.find(PORT_COUNT), FreePort.find(PORT_COUNT)};
        final VenationNode first = launch("a", ports[0], null);
        final Invitation invitation = first.invite(DAY_MS);
        final VenationNode second = launch("b", FreePort.find(PORT_COUNT), invitation);
        final VenationNode third = launch("c", ports[1], invitation);
        first.ledger().replaceMembers(nodes.stream().map(VenationNode::id).toList());
        awaitEpoch(third, 2);
        final Outcome outcome = put(first, "one", true);
        for (final VenationNode node : List.of(first, third)) {
            while (node.ledger().localState() == null
                    || node.ledger().localState().height() < outcome.height()) {
                Thread.sleep(5);
            }
        }
        nodes.clear();
        first.close();
        second.close();
        assertTrue(third.ledger().recover(List.of(third.id(), second.id())));
        while (third.ledger().epoch().number() == 2) {
            Thread.sleep(5);
        }
        third.close();
        // with a higher number than the other recovery
        resetRecord("c", new Epoch(1_999_999_999, 0, List.of(third.id().digest())));
        final VenationNode survivor = launch("a", ports[0], null);
        while (!survivor.ledger().recover(List.of(survivor.id()))) {
            Thread.sleep(5);
        }
        put(survivor, "two", true);
        final VenationNode old = launch("c", ports[1], null);
        put(old, "three", true);
        final long next = survivor.ledger().epoch().number() + 1;
        survivor.ledger().replaceMembers(List.of(survivor.id(), old.id()));
        awaitEpoch(old, next);
        put(old, "four", true); // needs both members
        errors.removeIf(error -> error.getMessage().contains("recovered without the last commands"));
    }

    private static void awaitEpoch(final VenationNode node, final long number) throws InterruptedException {
        while (!isInEpoch(node, number)) {
            Thread.sleep(5);
        }
    }

    private static boolean isInEpoch(final VenationNode node, final long number) {
        final LedgerState state = node.ledger().state();
        return state != null && state.epoch() == number;
    }

    @Test
    void shouldNotTakeItsLedgerIntoAnotherNetwork() throws Exception {
        final int port = FreePort.find(PORT_COUNT);
        final VenationNode old = launch("a", port, null);
        put(old, "blue", true);
        old.close();
        NodeDirectory.withoutPassword(folder.resolve("a")).keys().rotate();
        final Invitation line = launch("b", FreePort.find(PORT_COUNT), null).invite(DAY_MS);
        final String problem =
                assertThrows(IOException.class, () -> launch("a", port, line)).getMessage();
        assertTrue(problem.contains("ledger of another network"), problem);
    }
}
