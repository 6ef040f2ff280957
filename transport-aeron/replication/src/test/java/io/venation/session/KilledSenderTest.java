package io.venation.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.Image;
import io.aeron.logbuffer.ControlledFragmentHandler.Action;
import io.aeron.protocol.DataHeaderFlyweight;
import io.venation.SmallProfile;
import io.venation.aeron.EmbeddedDriver;
import io.venation.aeron.FreePort;
import io.venation.aeron.LineOptions;
import io.venation.aeron.RelayedLine;
import io.venation.hashing.Kernels;
import io.venation.internal.codec.peer.PositionRequestEncoder;
import io.venation.internal.codec.session.FailureCode;
import io.venation.internal.codec.session.MessageHeaderDecoder;
import io.venation.receipt.Suite;
import io.venation.security.Permission;
import io.venation.session.internal.Protocol;
import io.venation.session.internal.SessionHandler;
import io.venation.transfer.Turns;
import java.io.File;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Follows the terms of senders that vanish and leave unread data. For the server, a cut line equals a killed process. */
@SmallProfile
final class KilledSenderTest {
    private static final Protocol PROTOCOL =
            new Protocol(PositionRequestEncoder.SCHEMA_ID, 1, Protocol.Frames.TO_SERVER, "client", "server", "serve");
    /** Longer than the one second that the driver's clock advances during a pause. Aeron's timeout is twice as long. */
    private static final long DRIVER_SILENCE_NS = TimeUnit.SECONDS.toNanos(2);
    /** By the clock of the test. */
    private static final long SESSION_SILENCE_NS = TimeUnit.MINUTES.toNanos(1);

    private final AtomicLong nanos = new AtomicLong();
    private final List<End> served = new ArrayList<>();
    /** Aeron sessions with data that the line has carried. */
    private final Set<Integer> carried = new HashSet<>();

    private int port;
    private EmbeddedDriver driver;
    private SessionContext context;
    private SessionServer server;
    private RelayedLine line;
    private Agent network;

    /** Sends one request if it is a client. Reads neither messages nor frames. */
    private static final class End implements SessionHandler {
        private Session session;
        private SessionException failure;

        @Override
        public void onOpen() {
            if (session instanceof ClientSession) {
                session.out().begin(new PositionRequestEncoder());
                session.out().end();
            }
        }

        @Override
        public boolean isReadyFor(final int templateId) {
            return false;
        }

        @Override
        public void onMessage(final MessageHeaderDecoder header, final DirectBuffer buffer, final int offset) {}

        @Override
        public int onTurn() {
            session.flush(); // the window of a new stream can open after the first message
            return session.await(SESSION_SILENCE_NS, "has sent nothing");
        }

        @Override
        public void release() {}

        @Override
        public void onEnd(final SessionException reason) {
            failure = reason;
        }
    }

    @BeforeEach
    void serve() throws Exception {
        port = FreePort.find();
        driver = EmbeddedDriver.launch(LineOptions.ofProperties(), DRIVER_SILENCE_NS);
        context = new SessionContext(driver.aeron(), Kernels.select(), nanos::get, new Random(1), null, false);
        final SessionServer.Options onePlace = new SessionServer.Options(1, null, 0);
        server = new SessionServer(context, PROTOCOL, SessionEndpoint.at("127.0.0.1", port), onePlace, session -> {
            served.add(new End());
            served.getLast().session = session;
            return served.getLast();
        });
        line = new RelayedLine(port);
        line.relay((datagram, isToServer) -> {
            line.send(datagram, isToServer);
            final DataHeaderFlyweight header = new DataHeaderFlyweight(new UnsafeBuffer(datagram));
            if (header.headerType() == DataHeaderFlyweight.HDR_TYPE_DATA && header.frameLength() > 0) {
                carried.add(header.sessionId());
            }
        });
        network = Turns.of(() -> {
            line.carry();
            server.doWork();
        });
    }

    @AfterEach
    void close() {
        CloseHelper.closeAll(line, server, driver);
    }

    @Test
    @Tag("slow")
    void shouldCountASenderUntilAeronClosesItsStreamAndThenFreeItsTerms() throws Exception {
        final End killed = connect(line.port());
        assertNull(killed.failure);
        sendFrames(killed);
        final End abandoned = served.getFirst();
        abandoned.session.requireAllowed(Permission.Kind.STORE_WRITE, "");
        Turns.until(() -> hasFrames(abandoned), network);
        nanos.addAndGet(SESSION_SILENCE_NS);
        server.doWork();
        assertTrue(hasFrames(abandoned), "the frames of an open session stay");
        nanos.incrementAndGet();
        Turns.until(abandoned.session::isEnded, network);
        assertEquals(FailureCode.INTERRUPTED, abandoned.failure.code());

        final End refused = connect(line.port());
        assertNotNull(refused.failure, "the terms of the first sender count");
        assertTrue(refused.failure.getMessage().contains("1 sessions already"), refused.failure.getMessage());
        sendFrames(refused); // no session has this stream

        line.relay((datagram, isToServer) -> {});
        killed.session.close();
        refused.session.close();
        final File terms = new File(driver.aeron().context().aeronDirectoryName(), "images");
        Turns.until(() -> terms.list().length == 0, network, Turns.of(() -> nanos.addAndGet(SESSION_SILENCE_NS)));

        final End next = connect(port);
        assertNull(next.failure);
        next.session.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldTakeThePlaceFromASilentSenderThatRuns(final boolean isAllowed) throws Exception {
        final End silent = connect(port);
        if (isAllowed) {
            served.getFirst().session.requireAllowed(Permission.Kind.STORE_WRITE, "");
        }
        nanos.addAndGet(SESSION_SILENCE_NS + 1);
        Turns.until(served.getFirst().session::isEnded, network);
        nanos.addAndGet(isAllowed ? 3 * SESSION_SILENCE_NS : 0);
        server.doWork();
        final End next = connect(port);
        assertNull(next.failure);
        next.session.close();
        silent.session.close();
    }

    /** Returns a client when the server has accepted or refused it. */
    private End connect(final int serverPort) throws Exception {
        final End client = new End();
        final SessionEndpoint endpoint = SessionEndpoint.to("127.0.0.1", serverPort, 0, 1, 0);
        client.session = new ClientSession(context, PROTOCOL, endpoint, Suite.DEFAULT, client);
        Turns.until(
                () -> client.session.isOpen() || client.session.isEnded(), Turns.of(client.session::doWork), network);
        return client;
    }

    private static boolean hasFrames(final End end) {
        final Image image = end.session.frameImage();
        final long position = image.position();
        return image.controlledPeek(position, (buffer, offset, length, header) -> Action.CONTINUE, Long.MAX_VALUE)
                > position;
    }

    private void sendFrames(final End client) throws Exception {
        final UnsafeBuffer data = new UnsafeBuffer(new byte[Long.BYTES]);
        Turns.until(() -> client.session.framePublication().offer(data) > 0, network);
        Turns.until(() -> carried.contains(client.session.framePublication().sessionId()), network);
    }
}
