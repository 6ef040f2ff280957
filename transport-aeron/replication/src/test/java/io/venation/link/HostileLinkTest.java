package io.venation.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.Halves;
import io.venation.MemoryFolder;
import io.venation.SmallProfile;
import io.venation.aeron.EmbeddedDriver;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.internal.codec.link.BeatEncoder;
import io.venation.internal.codec.link.BooleanType;
import io.venation.internal.codec.link.ContentKind;
import io.venation.internal.codec.link.DurableEncoder;
import io.venation.internal.codec.link.FollowReplyEncoder;
import io.venation.internal.codec.link.FollowRequestEncoder;
import io.venation.internal.codec.link.FollowResult;
import io.venation.internal.codec.link.RepairPartEncoder;
import io.venation.internal.codec.link.RepairRequestEncoder;
import io.venation.journal.FrameJournal;
import io.venation.journal.Retention;
import io.venation.journal.internal.FrameLocation;
import io.venation.journal.internal.PeerStatus;
import io.venation.journal.internal.SegmentHeader;
import io.venation.link.internal.aeron.LinkAgent;
import io.venation.link.internal.wire.LinkProtocol;
import io.venation.link.internal.write.Originals;
import io.venation.receipt.Suite;
import io.venation.session.ClientSession;
import io.venation.session.Session;
import io.venation.session.SessionContext;
import io.venation.session.SessionEndpoint;
import io.venation.session.SessionServer;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.agrona.IoUtil;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentTerminationException;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs ends of a link that violate the protocol against honest ones, which must continue with honest peers. */
@Timeout(120)
@SmallProfile
final class HostileLinkTest {
    private static final int SEGMENT_FRAMES = 16;
    private static final int FRAME_COUNT = 20;

    @TempDir(factory = MemoryFolder.class)
    private Path folder;

    private final FrameKernels kernels = Kernels.select();
    private final SessionEndpoint endpoint = SessionEndpoint.ipc();
    private final List<String> log = new ArrayList<>();
    /** How far the clock of the sessions is ahead. */
    private final AtomicLong aheadNs = new AtomicLong();

    private EmbeddedDriver driver;
    private Path origin;

    @BeforeEach
    void launch() throws IOException {
        driver = EmbeddedDriver.launch();
        origin = folder.resolve("origin");
        FrameJournal.create(
                        origin,
                        new SegmentHeader(Forger.STREAM, Suite.DEFAULT, SEGMENT_FRAMES, 0, SegmentHeader.NO_HEAD),
                        kernels,
                        SystemEpochClock.INSTANCE,
                        false)
                .close();
        try (LinkWriter writer = LinkWriter.open(origin, kernels, new Acknowledgement.Durable(), Retention.ALL)) {
            final UnsafeBuffer payload = new UnsafeBuffer(new byte[100]);
            for (int i = 0; i < FRAME_COUNT; i++) {
                assertEquals(i, writer.offer(payload, 0, payload.putLongAscii(0, i)));
            }
        }
    }

    @AfterEach
    void close() {
        driver.close();
    }

    private SessionContext context() {
        return new SessionContext(
                driver.aeron(), kernels, () -> System.nanoTime() + aheadNs.get(), new SecureRandom(), null, false);
    }

    private LinkAgent source() throws IOException {
        return Halves.source(
                context(), endpoint, new Halves.Served(origin, Retention.ALL, 0, publication -> null, log::add));
    }

    private LinkAgent sink(final String directory, final boolean restarts) throws IOException {
        return Halves.sink(
                context(),
                () -> endpoint,
                new Halves.Copied(folder.resolve(directory), "honest", restarts, false, Retention.ALL, log::add));
    }

    private static void follow(final Session session, final String name, final long next) {
        final byte[] text = name.getBytes(StandardCharsets.UTF_8);
        session.out()
                .begin(new FollowRequestEncoder())
                .next(next)
                .putChainHead(new byte[32], 0, 32)
                .isEmpty(next == 0 ? BooleanType.T : BooleanType.F)
                .restarts(BooleanType.T)
                .deduplicates(BooleanType.F)
                .putStreamId(SegmentHeader.bytes(Forger.STREAM), 0, 16)
                .putName(text, 0, text.length)
                .putStream(new byte[0], 0, 0)
                .putLineage(Forger.LINEAGE, 0, Forger.LINEAGE.length)
                .putSite(Forger.SITE, 0, Forger.SITE.length);
    }

    private static void durable(final Session session, final long next) {
        session.out()
                .begin(new DurableEncoder())
                .next(next)
                .putChainHead(new byte[32], 0, 32)
                .timeNs(Long.MIN_VALUE);
    }

    private static void repairPart(final Session session, final long sequence) {
        session.out()
                .begin(new RepairPartEncoder())
                .sequence(sequence)
                .partOffset(SealedFrameLayout.LENGTH / 2)
                .putContent(new byte[SealedFrameLayout.LENGTH / 2], 0, SealedFrameLayout.LENGTH / 2);
    }

    private static Stream<List<Consumer<Session>>> messagesOfSinks() {
        final Consumer<Session> follow = session -> follow(session, "hostile", 0);
        return Stream.of(
                List.of(session -> follow(session, "", 0)),
                List.of(session -> follow(session, "honest\0", 0)),
                List.of(session -> follow(session, "\u001b[2J", 0)),
                List.of(session -> durable(session, 0)),
                List.of(follow, follow),
                List.of(follow, session -> durable(session, -1)),
                List.of(follow, session -> durable(session, Long.MAX_VALUE)),
                List.of(follow, session -> durable(session, FRAME_COUNT)),
                List.of(
                        follow,
                        session ->
                                session.out().begin(new RepairRequestEncoder()).sequence(-5)));
    }

    @ParameterizedTest
    @MethodSource("messagesOfSinks")
    @Tag("slow")
    void shouldEndTheSessionOfAHostileSink(final List<Consumer<Session>> messages) throws Exception {
        try (LinkAgent source = source();
                LinkAgent honest = sink("copy", false)) {
            final Forger forger = Forger.inLane(messages);
            final ClientSession session = new ClientSession(context(), LinkProtocol.PROTOCOL, endpoint, null, forger);
            forger.on(session);
            Turns.until(() -> session.doWork() >= 0 && forger.failure != null, source);
            assertFalse(forger.failure.contains("Exception"), forger.failure);
            assertFalse(forger.failure.contains("has not answered"), forger.failure);
            session.close();
            final PeerStatus status = Halves.control(source).peer("honest");
            Turns.until(() -> status.durable() == FRAME_COUNT, source, honest);
            assertEquals(0, Halves.control(source).replicated(2));
        }
    }

    @Test
    void shouldExplainThatTwoSinksHaveOneName() throws Exception {
        try (LinkAgent source = source();
                LinkAgent first = sink("first", false);
                LinkAgent second = sink("second", false)) {
            Turns.until(
                    () -> log.stream().anyMatch(line -> line.contains("a sink with the same name")),
                    source,
                    first,
                    second);
        }
    }

    /** Otherwise the process would go on with deleted files. */
    @ParameterizedTest
    @ValueSource(strings = {"origin", "copy"})
    @Tag("slow")
    void shouldEndIfItsJournalIsDeleted(final String deleted) throws Exception {
        try (LinkAgent source = source();
                LinkAgent sink = sink("copy", false)) {
            Turns.until(() -> Halves.control(source).peer("honest").durable() == FRAME_COUNT, source, sink);
            IoUtil.delete(folder.resolve(deleted).toFile(), false);
            final Agent time = Turns.of(() -> aheadNs.addAndGet(TimeUnit.MILLISECONDS.toNanos(20)));
            final AgentTerminationException ended =
                    assertThrows(AgentTerminationException.class, () -> Turns.until(() -> false, source, sink, time));
            assertTrue(ended.getMessage().contains(deleted + ": was deleted or replaced"), ended.getMessage());
        }
    }

    /** A sink that copies its own journal never receives a frame. */
    @Test
    void shouldStayWritableAfterASinkOfItself() throws Exception {
        try (LinkAgent source = source();
                LinkAgent sink = sink("origin", false)) {
            Turns.until(() -> Halves.control(source).peer("honest").durable() == FRAME_COUNT, source, sink);
        }
        Originals.open(origin, kernels, SystemEpochClock.INSTANCE).close();
    }

    /** Such a part answers no request. */
    @Test
    void shouldIgnoreARepairThatWasNotRequested() throws Exception {
        try (LinkAgent source = source()) {
            final Forger forger = Forger.inLane(List.of(
                    session -> follow(session, "hostile", 0),
                    session -> repairPart(session, -1),
                    session -> repairPart(session, 3),
                    session -> durable(session, -1)));
            final ClientSession session = new ClientSession(context(), LinkProtocol.PROTOCOL, endpoint, null, forger);
            forger.on(session);
            Turns.until(() -> session.doWork() >= 0 && forger.failure != null, source);
            assertTrue(forger.failure.contains("the sink reports frame -1"), forger.failure);
            session.close();
        }
    }

    /** The session ends at the damaged frame, before the sink has forced those before it. */
    @Test
    @Tag("slow")
    void shouldCountOnlyFramesThatTheSinkHasOnDisk() throws Exception {
        try (FileChannel file =
                FileChannel.open(origin.resolve("frames-%016d".formatted(0)), StandardOpenOption.WRITE)) {
            file.write(
                    ByteBuffer.wrap(new byte[] {77}),
                    FrameLocation.of(origin, 5).payloadOffset());
        }
        try (LinkAgent source = source();
                LinkAgent sink = sink("copy", false)) {
            Turns.until(
                    () -> {
                        if (sink.sink().journal() != null) {
                            final long counted =
                                    Halves.control(source).peer("honest").durable();
                            final long durable = sink.sink().journal().control().durable();
                            assertTrue(counted <= durable, () -> counted + " frames counted, " + durable + " on disk");
                        }
                        return log.stream()
                                        .filter("sink honest: connected"::equals)
                                        .count()
                                > 2;
                    },
                    source,
                    sink);
            assertEquals(5, sink.sink().journal().control().durable());
        }
    }

    private static void reply(final Session session, final FollowResult result, final int frames, final long next) {
        session.out()
                .begin(new FollowReplyEncoder())
                .result(result)
                .segmentFrames(frames)
                .putStreamId(SegmentHeader.bytes(Forger.STREAM), 0, 16)
                .next(next)
                .putChainHead(new byte[32], 0, 32)
                .suite((short) Suite.DEFAULT.toByte())
                .content(ContentKind.BYTES)
                .putStream(new byte[0], 0, 0)
                .putLineage(Forger.LINEAGE, 0, Forger.LINEAGE.length)
                .putSite(Forger.SITE, 0, Forger.SITE.length)
                .putGaps(new byte[1], 0, 1);
    }

    private static Stream<List<Consumer<Session>>> messagesOfSources() {
        return Stream.of(
                List.of(session -> reply(session, FollowResult.NOT_KEPT, SEGMENT_FRAMES, 0)),
                List.of(session -> reply(session, FollowResult.STREAMING, 0, 0)),
                List.of(session -> reply(session, FollowResult.STREAMING, SEGMENT_FRAMES, 3)),
                List.of(session -> reply(session, FollowResult.STREAMING, 1, Long.MAX_VALUE)),
                List.of(session ->
                        session.out().begin(new BeatEncoder()).timeNs(0).durable(-1)));
    }

    @ParameterizedTest
    @MethodSource("messagesOfSources")
    @Tag("slow")
    void shouldCopyAnHonestSourceAfterAHostileOne(final List<Consumer<Session>> messages) throws Exception {
        try (LinkAgent sink = sink("copy", true)) {
            meet(sink, messages);
            try (LinkAgent source = source()) {
                Turns.until(() -> Halves.control(source).peer("honest").durable() == FRAME_COUNT, source, sink);
            }
        }
    }

    private void meet(final LinkAgent sink, final List<Consumer<Session>> messages) throws Exception {
        final List<Forger> forgers = new ArrayList<>();
        final SessionServer server = new SessionServer(
                context(), LinkProtocol.PROTOCOL, endpoint, new SessionServer.Options(1, Suite.DEFAULT, 0), session -> {
                    forgers.add(Forger.answering(messages).on(session));
                    return forgers.getLast();
                });
        try {
            Turns.until(() -> !forgers.isEmpty() && forgers.getFirst().failure != null, sink, Turns.of(server::doWork));
            final String failure = forgers.getFirst().failure;
            assertFalse(failure.contains("NullPointer"), failure);
        } finally {
            server.close();
        }
    }
}
