package io.venation.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.Publication;
import io.venation.Halves;
import io.venation.aeron.FreePort;
import io.venation.frame.internal.PrintableText;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.internal.codec.link.BatchEncoder;
import io.venation.internal.codec.link.BooleanType;
import io.venation.internal.codec.link.ChainReplyEncoder;
import io.venation.internal.codec.link.ChainRequestEncoder;
import io.venation.internal.codec.link.ContentEncoder;
import io.venation.internal.codec.link.ContentKind;
import io.venation.internal.codec.link.FollowReplyEncoder;
import io.venation.internal.codec.link.FollowRequestEncoder;
import io.venation.internal.codec.link.FollowResult;
import io.venation.internal.codec.link.LaneEndEncoder;
import io.venation.internal.codec.link.LaneSwitchEncoder;
import io.venation.internal.codec.link.PingEncoder;
import io.venation.journal.internal.SegmentHeader;
import io.venation.link.internal.aeron.LinkAgent;
import io.venation.link.internal.wire.LinkProtocol;
import io.venation.receipt.Suite;
import io.venation.session.ClientSession;
import io.venation.session.Session;
import io.venation.session.SessionEndpoint;
import io.venation.session.SessionServer;
import io.venation.session.internal.FramePrefix;
import io.venation.session.internal.Protocol;
import io.venation.transfer.Turns;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Sends invalid messages. Each must end the lane or the session with its own reason, and add no frame. */
final class HostileLaneTest extends LinkSites {
    private static final byte[] ZEROES = new byte[2_000];

    record Script(String reason, List<Consumer<Session>> messages) {}

    private static Consumer<Session> lane(final int id) {
        return session -> session.out().begin(new LaneSwitchEncoder()).lane(id);
    }

    private static Consumer<Session> follow(final String stream) {
        return session -> session.out()
                .begin(new FollowRequestEncoder())
                .next(0)
                .isEmpty(BooleanType.T)
                .deduplicates(BooleanType.F)
                .putName(new byte[] {'h'}, 0, 1)
                .putStream(stream.getBytes(StandardCharsets.UTF_8), 0, stream.length())
                .putLineage(new byte[0], 0, 0)
                .putSite(Forger.SITE, 0, Forger.SITE.length);
    }

    private static Consumer<Session> chainRequest(final long sequence) {
        return session -> session.out().begin(new ChainRequestEncoder()).sequence(sequence);
    }

    private static Consumer<Session> content(final ContentKind kind) {
        return session -> session.out().begin(new ContentEncoder()).content(kind);
    }

    private static Consumer<Session> end(final int textLength) {
        return session -> session.out().begin(new LaneEndEncoder()).putText(ZEROES, 0, textLength);
    }

    private static void ping(final Session session) {
        session.out().begin(new PingEncoder()).timeNs(Long.MIN_VALUE);
    }

    private static Stream<Script> scriptsOfSinks() {
        return Stream.of(
                new Script("lane -1 is out of range", List.of(HostileLaneTest::ping, lane(-1))),
                new Script("lane 0 is out of range", List.of(lane(1), follow("a"), lane(0))),
                new Script("outside all lanes", List.of(follow("a"))),
                new Script("has requested no stream", List.of(lane(1), end(0), lane(2), chainRequest(0))),
                new Script("has requested no stream", List.of(lane(1), follow("none"), chainRequest(0))),
                new Script("second request for one stream", List.of(lane(1), follow("a"), lane(2), follow("a"))),
                new Script("the limit is 1024", List.of(lane(1), follow("a".repeat(1_025)))),
                new Script("the limit is 1024", List.of(lane(1), follow("a"), end(1_025))),
                new Script(
                        "out of range", List.of(lane(1), follow("a"), chainRequest(Long.MAX_VALUE), chainRequest(-1))),
                new Script(
                        "too often",
                        IntStream.rangeClosed(1, 30_000)
                                .boxed()
                                .flatMap(id -> Stream.of(lane(id), end(0)))
                                .toList()),
                new Script("unknown kind 10", List.of(lane(1), follow("a"), content(ContentKind.BYTES))),
                new Script(
                        "too many chain heads",
                        Stream.concat(
                                        Stream.of(lane(1), follow("a")),
                                        IntStream.range(1, 66).mapToObj(HostileLaneTest::chainRequest))
                                .toList()),
                new Script(
                        "too many streams",
                        IntStream.rangeClosed(1, 2_049)
                                .boxed()
                                .flatMap(id -> Stream.of(lane(id), follow("none")))
                                .toList()));
    }

    @Test
    void shouldEndOnlyTheSessionOfAHostileSink() throws Exception {
        try (LinkAgent source = source("a");
                LinkAgent honest = sink(copy("a", "copy"))) {
            for (final Script script : scriptsOfSinks().toList()) {
                final Forger forger = new Forger(script.messages);
                final ClientSession session = new ClientSession(
                        context(), LinkProtocol.PROTOCOL, SessionEndpoint.to("127.0.0.1", port, 0), null, forger);
                forger.on(session);
                Turns.rapidlyUntil(
                        () -> forger.failure != null,
                        source,
                        honest,
                        Turns.of(() -> IntStream.range(0, 16).forEach(_ -> session.doWork())));
                session.close();
                assertTrue(forger.failure.contains(script.reason), forger.failure);
            }
            write("a", List.of("text"));
            Turns.until(() -> areCopied("a"), source, honest);
            assertTrue(sourceLog.size() < 1_024, "the sink has filled the log");
            assertEquals(0, Halves.control(source).replicated(2));
            assertEquals(1, sinkLog.size(), sinkLog::toString);
        }
    }

    @Test
    void shouldRefuseASinkOfAnotherVersion() throws Exception {
        final Protocol earlier =
                new Protocol(LinkProtocol.PROTOCOL.schemaId(), 4, Protocol.Frames.TO_CLIENT, "sink", "source", "");
        try (LinkAgent source = source("a")) {
            final Forger forger = new Forger(List.of(lane(1), follow("a")));
            final ClientSession session =
                    new ClientSession(context(), earlier, SessionEndpoint.to("127.0.0.1", port, 0), null, forger);
            forger.on(session);
            Turns.until(() -> forger.failure != null, source, Turns.of(session::doWork));
            session.close();

            assertTrue(forger.failure.contains("Stop Venation at all sites, upgrade it"), forger.failure);
            assertEquals(List.of(), Halves.control(source).peers());
        }
    }

    private static Consumer<Session> reply(final char stream, final int suite) {
        return session -> session.out()
                .begin(new FollowReplyEncoder())
                .result(FollowResult.STREAMING)
                .segmentFrames(SEGMENT_FRAMES)
                .putStreamId(SegmentHeader.bytes(Forger.STREAM), 0, 16)
                .next(0)
                .putChainHead(ZEROES, 0, 32)
                .suite((short) suite)
                .content(ContentKind.BYTES)
                .putStream(new byte[] {(byte) stream}, 0, 1)
                .putLineage(Forger.LINEAGE, 0, Forger.LINEAGE.length)
                .putSite(Forger.SITE, 0, Forger.SITE.length)
                .putGaps(new byte[1], 0, 1);
    }

    private static Consumer<Session> frame(final long prefix) {
        return session -> {
            final UnsafeBuffer bytes = new UnsafeBuffer(new byte[FramePrefix.LENGTH + SealedFrameLayout.FRAME_OFFSET]);
            bytes.putLong(0, prefix, ByteOrder.LITTLE_ENDIAN);
            while (session.framePublication().offer(bytes) == Publication.BACK_PRESSURED) {
                Thread.onSpinWait();
            }
            ping(session);
        };
    }

    private static Stream<Script> scriptsOfSources() {
        final Consumer<Session> reply = reply('a', Suite.DEFAULT.toByte());
        final Consumer<Session> bytes = content(ContentKind.BYTES);
        return Stream.of(
                new Script("which was not requested", List.of(reply('\n', Suite.DEFAULT.toByte()))),
                new Script("unknown suite 255", List.of(reply('a', 255))),
                new Script("at the wrong time", List.of(bytes)),
                new Script("at the wrong time", List.of(reply, bytes, content(ContentKind.MESSAGES))),
                new Script("content of an unknown kind", List.of(reply, content(ContentKind.NULL_VAL))),
                new Script("lane 7 was not requested", List.of(lane(7), bytes)),
                new Script("reported: ", List.of(end(3))),
                new Script(
                        "chain head that was not requested",
                        List.of(session ->
                                session.out().begin(new ChainReplyEncoder()).sequence(-1))),
                new Script(
                        "announces frames",
                        List.of(
                                reply,
                                session ->
                                        session.out().begin(new BatchEncoder()).repeatsCount(0))),
                new Script("is malformed", List.of(frame(FramePrefix.of(1, 159)))),
                new Script("is malformed", List.of(frame(FramePrefix.of(1, 12_449)))),
                new Script("is malformed", List.of(frame(FramePrefix.of(1, 160) ^ 1))),
                new Script("lane 2 was not requested", List.of(frame(FramePrefix.of(2, 160)))),
                new Script("frame 0 does not verify", List.of(frame(FramePrefix.of(1, 160)), reply, bytes)));
    }

    @ParameterizedTest
    @MethodSource("scriptsOfSources")
    void shouldEndTheSessionOfAHostileSource(final Script script) throws Exception {
        port = FreePort.find();
        try (SessionServer server = new SessionServer(
                        context(),
                        LinkProtocol.PROTOCOL,
                        SessionEndpoint.at("127.0.0.1", port),
                        new SessionServer.Options(1, Suite.DEFAULT, 0),
                        session -> Forger.answering(script.messages).on(session));
                LinkAgent sink = sink(copy("a", "copy"))) {
            Turns.rapidlyUntil(() -> logged("connecting again") > 0, sink, Turns.of(server::doWork));
            assertEquals(1, logged(script.reason), sinkLog::toString);
            assertEquals(PrintableText.of(sinkLog.getLast()), sinkLog.getLast());
            assertTrue(sink.sink().journal() == null || sink.sink().journal().next() == 0);
        }
    }
}
