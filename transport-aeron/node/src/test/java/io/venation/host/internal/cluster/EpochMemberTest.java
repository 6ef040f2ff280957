package io.venation.host.internal.cluster;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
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
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.venation.aeron.FreePort;
import io.venation.host.LedgerNodes;
import io.venation.host.Polling;
import io.venation.host.VenationNode;
import io.venation.ledger.Epoch;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.Outcome;
import io.venation.ledger.StateMachine;
import io.venation.receipt.Digest;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import jdk.jfr.Event;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.CachedNanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;
import org.agrona.concurrent.status.CountersReader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Disturbs the only member of a cluster, and reads its log. */
@Tag("nightly")
final class EpochMemberTest extends LedgerNodes {
    private static final String IPC = "aeron:ipc?term-length=64k";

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

    /** For example, the disk is full. */
    @Test
    void shouldJoinAnEpochLater() throws Exception {
        final Path log = folder.resolve("a/ledger/epoch-1-0");
        Files.createDirectories(log.getParent());
        Files.createFile(log); // prevents the directory
        final VenationNode node = launch("a", FreePort.find(PORT_COUNT), null);
        Polling.until(() -> !errors.isEmpty());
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
    @Tag("long")
    void shouldStartAMemberAgainAfterAFailure() throws Exception {
        final AtomicBoolean isFull = new AtomicBoolean();
        application = store -> new FullDiskMap(new OrderedMap(store), isFull);
        final VenationNode node = launch("a", FreePort.find(PORT_COUNT), null);
        final Outcome outcome = put(node, "blue", true);
        isFull.set(true);
        final CompletableFuture<Outcome> next = submit(node, "green", true);
        Polling.until(() -> !errors.isEmpty());
        isFull.set(false);
        assertTrue(next.get(60, TimeUnit.SECONDS).height() > outcome.height());
        assertTrue(errors.removeFirst().getMessage().contains("no space"));
        errors.clear(); // it can fail again before there is space
    }

    /** An election cannot succeed if the committed position is inside the last entry, or after the end of the log. */
    @ParameterizedTest
    @ValueSource(longs = {-32, 32})
    @Tag("long")
    void shouldStartAMemberAgainAfterAWrongCommit(final long difference) throws Exception {
        final VenationNode node = launch("a", FreePort.find(PORT_COUNT), null);
        put(node, "blue", true);
        final Path log = folder.resolve("a/ledger/epoch-1-0");
        try (Aeron aeron = MemberLogs.connectToDriver(log);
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
                } else {
                    Thread.sleep(1);
                }
            }
        }
        put(node, "green", true);
        assertArrayEquals(
                CONDITION_FAILED,
                submit(node, "blue", false).get(60, TimeUnit.SECONDS).result());
    }

    private static AtomicCounter counter(final CountersReader counters, final int typeId) {
        final int[] found = {CountersReader.NULL_COUNTER_ID};
        counters.forEach((id, type, key, label) -> found[0] = type == typeId ? id : found[0]);
        return new AtomicCounter(counters.valuesBuffer(), found[0]);
    }

    /** The member ignores the entries of a client that listens on another stream. So the session works, but brings no answer. */
    @Test
    void shouldConnectAgainIfTheLeaderDoesNotAnswer() throws Exception {
        final VenationNode node = launch("a", FreePort.find(PORT_COUNT), null);
        put(node, "blue", false);
        final Epoch epoch = node.ledger().epoch();
        final CachedNanoClock clock = new CachedNanoClock();
        final AtomicInteger connectionCount = new AtomicInteger();
        try (Aeron aeron = MemberLogs.connectToDriver(folder.resolve("a/ledger/epoch-1-0"));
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

    private static void awaitConnection(final ClusterClient client) throws Exception {
        Polling.until(() -> {
            client.poll();
            return client.isConnected();
        });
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

    /** The running member still has the right state, so it can hand it over to a new log. */
    @Test
    void shouldBeginANewLogIfTheArchiveFindsDamage() throws Exception {
        final VenationNode node = launch("a", FreePort.find(PORT_COUNT), null);
        put(node, "PAID-IN-FULL", true);
        final Path damaged = flipBits("a/ledger/archive", "PAID-IN-FULL");
        try (Aeron aeron = MemberLogs.connectToDriver(folder.resolve("a/ledger/epoch-1-0"));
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
}
