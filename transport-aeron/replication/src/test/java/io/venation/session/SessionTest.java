package io.venation.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.driver.ThreadingMode;
import io.venation.SmallProfile;
import io.venation.aeron.EmbeddedDriver;
import io.venation.aeron.FreePort;
import io.venation.aeron.LineOptions;
import io.venation.aeron.ReceiveLimits;
import io.venation.hashing.Kernels;
import io.venation.internal.codec.peer.PositionRequestEncoder;
import io.venation.internal.codec.session.CloseEncoder;
import io.venation.internal.codec.session.FailureCode;
import io.venation.internal.codec.session.MessageHeaderDecoder;
import io.venation.internal.codec.session.OpenRequestDecoder;
import io.venation.receipt.Suite;
import io.venation.security.KeyDirectory;
import io.venation.security.NodeId;
import io.venation.security.Permission;
import io.venation.security.Secrets;
import io.venation.security.TrustedNode;
import io.venation.session.internal.Protocol;
import io.venation.session.internal.SessionHandler;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.LangUtil;
import org.agrona.concurrent.Agent;
import org.agrona.sbe.MessageEncoderFlyweight;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs sessions of a protocol without messages. */
class SessionTest {
    private static final int MIB = 1024 * 1024;

    @TempDir
    private Path folder;

    private final AtomicLong nanos = new AtomicLong();
    private final List<Recorder> served = new ArrayList<>();
    private EmbeddedDriver driver;
    /** Null if the sessions use no keys. */
    private KeyDirectory keys;

    private NodeConnections nodes;
    private SessionContext context;
    private SessionServer server;
    private Agent serverAgent;

    /** Records the events of one end. */
    private static final class Recorder implements SessionHandler {
        private Session session;
        private boolean isReleased;
        private boolean hasEnded;
        private SessionException failure;
        /** Thrown for each message. */
        private Throwable error = new IllegalStateException("unexpected message");

        private boolean canBeClosed;

        @Override
        public int onTurn() {
            session.flush(); // the handshake waits if the stream had no room at first
            return 0;
        }

        @Override
        public void onMessage(final MessageHeaderDecoder header, final DirectBuffer buffer, final int offset) {
            LangUtil.rethrowUnchecked(error);
        }

        @Override
        public boolean canBeClosed() {
            return canBeClosed;
        }

        @Override
        public void release() {
            isReleased = true;
        }

        @Override
        public void onEnd(final SessionException reason) {
            assertTrue(isReleased && !hasEnded);
            hasEnded = true;
            failure = reason;
        }
    }

    private static Protocol protocol(final int version) {
        return new Protocol(
                PositionRequestEncoder.SCHEMA_ID, version, Protocol.Frames.TO_SERVER, "client", "server", "serve");
    }

    private void serve(final ReceiveLimits limits, final SessionEndpoint endpoint, final int sessionLimit)
            throws Exception {
        driver = EmbeddedDriver.launch(
                ThreadingMode.SHARED,
                EmbeddedDriver::logError,
                limits,
                LineOptions.ofProperties(),
                EmbeddedDriver.LOCAL_SILENCE_NS);
        nodes = keys == null ? null : new NodeConnections(driver, keys, nanos::get);
        context = context(nodes);
        server = new SessionServer(
                context, protocol(2), endpoint, new SessionServer.Options(sessionLimit, null, 0), session -> {
                    final Recorder handler = new Recorder();
                    handler.session = session;
                    served.add(handler);
                    return handler;
                });
        serverAgent = Turns.of(server::doWork);
    }

    private SessionContext context(final NodeConnections connections) {
        return new SessionContext(driver.aeron(), Kernels.select(), nanos::get, new Random(1), connections, false);
    }

    /** Accepts sessions of this node only, which trusts itself. Returns the address. */
    private SessionEndpoint serveWithKeys(final Permission... permissions) throws Exception {
        keys = new KeyDirectory(folder, new char[0]);
        final TrustedNode self = new TrustedNode("self", id(), List.of(permissions), "");
        keys.changeTrusted(trusted -> trusted.with(self));
        Secrets.add(keys);
        final int port = FreePort.find();
        serve(ReceiveLimits.ofProperties(), SessionEndpoint.at("127.0.0.1", port), 9);
        return SessionEndpoint.to("127.0.0.1", port, 0);
    }

    private NodeId id() throws IOException {
        return keys.key().id();
    }

    private Recorder open(final SessionEndpoint endpoint, final int version) {
        final Recorder client = new Recorder();
        client.session = new ClientSession(context, protocol(version), endpoint, Suite.DEFAULT, client);
        return client;
    }

    private Agent agent(final Recorder client) {
        return Turns.of(client.session::doWork);
    }

    @AfterEach
    void close() {
        CloseHelper.closeAll(server, nodes, driver);
    }

    @Test
    @SmallProfile
    void shouldRefuseAnotherVersionAndNameTheRemedyAtBothEnds() throws Exception {
        serve(ReceiveLimits.ofProperties(), SessionEndpoint.ipc(), 9);
        for (final int version : new int[] {1, 3}) {
            final Recorder client = open(SessionEndpoint.ipc(), version);
            Turns.until(() -> client.hasEnded, agent(client), serverAgent);
            for (final Recorder end : List.of(client, served.getLast())) {
                assertEquals(FailureCode.NO_COMMON_VERSION, end.failure.code());
                assertEquals(
                        "the client has version " + version + " of the protocol, the server version 2."
                                + " Stop Venation at all sites, upgrade it to one release, and start it again",
                        end.failure.getMessage());
            }
            client.session.close();
        }
    }

    @Test
    @SmallProfile
    void shouldRefuseSessionsAboveTheLimit() throws Exception {
        serve(ReceiveLimits.ofProperties(), SessionEndpoint.ipc(), 1);
        final Recorder first = open(SessionEndpoint.ipc(), 2);
        Turns.until(first.session::isOpen, agent(first), serverAgent);
        final Recorder second = open(SessionEndpoint.ipc(), 2);
        Turns.until(() -> second.hasEnded, agent(second), serverAgent);
        assertEquals(FailureCode.BUSY, second.failure.code());
        assertTrue(second.failure.getMessage().contains("1 sessions already"), second.failure.getMessage());
        second.session.close();
        assertNull(first.failure);
        first.session.close();
        Turns.until(() -> served.getFirst().hasEnded, serverAgent);
        assertEquals(FailureCode.INTERRUPTED, served.getFirst().failure.code());
        final Recorder third = open(SessionEndpoint.ipc(), 2);
        Turns.until(third.session::isOpen, agent(third), serverAgent);
        third.session.close();
    }

    private static void send(final Session session, final MessageEncoderFlyweight message) {
        session.out().begin(message);
        session.out().end();
        assertEquals(1, session.flush());
    }

    @Test
    @SmallProfile
    void shouldFailIfThePeerClosesTheSessionBeforeItsEnd() throws Exception {
        serve(ReceiveLimits.ofProperties(), SessionEndpoint.ipc(), 9);
        for (final boolean isClosedByServer : new boolean[] {false, true}) {
            final Recorder client = open(SessionEndpoint.ipc(), 2);
            Turns.until(client.session::isOpen, agent(client), serverAgent);
            final Recorder server = served.getLast();
            send((isClosedByServer ? server : client).session, new CloseEncoder());
            Turns.until(() -> server.hasEnded && client.hasEnded, agent(client), serverAgent);
            for (final Recorder end : List.of(client, server)) {
                assertEquals(FailureCode.PROTOCOL_VIOLATION, end.failure.code());
                assertTrue(
                        end.failure.getMessage().contains("closed the session before its end"),
                        end.failure.getMessage());
            }
            client.session.close();
        }
    }

    @Test
    void shouldEndWithoutAFailureIfTheHandlerCanBeClosed() throws Exception {
        serve(ReceiveLimits.ofProperties(), SessionEndpoint.ipc(), 9);
        final Recorder client = open(SessionEndpoint.ipc(), 2);
        Turns.until(client.session::isOpen, agent(client), serverAgent);
        served.getLast().canBeClosed = true;
        send(client.session, new CloseEncoder());
        Turns.until(() -> served.getLast().hasEnded, serverAgent);
        assertNull(served.getLast().failure);
        client.session.close();
    }

    @Test
    @SmallProfile
    void shouldReportAnErrorOfAHandlerToBothEnds() throws Exception {
        serve(ReceiveLimits.ofProperties(), SessionEndpoint.ipc(), 9);
        for (final Throwable error : List.of(
                new UncheckedIOException(new IOException("disk failure")), new StackOverflowError("too deep"))) {
            final Recorder client = open(SessionEndpoint.ipc(), 2);
            Turns.until(client.session::isOpen, agent(client), serverAgent);
            served.getLast().error = error;
            send(client.session, new PositionRequestEncoder());
            Turns.until(() -> client.hasEnded, agent(client), serverAgent);
            assertEquals(error instanceof Error ? error.toString() : "disk failure", client.failure.getMessage());
            assertEquals(client.failure.getMessage(), served.getLast().failure.getMessage());
            client.session.close();
        }
    }

    @Test
    void shouldReceiveAtTheChosenPort() throws Exception {
        final int port = FreePort.find();
        final int receivePort = FreePort.find();
        serve(ReceiveLimits.ofProperties(), SessionEndpoint.at("127.0.0.1", port), 9);
        final Recorder client = open(SessionEndpoint.to("127.0.0.1", port, 0, Long.MAX_VALUE, receivePort), 2);
        Turns.until(client.session::isOpen, agent(client), serverAgent);
        assertThrows(BindException.class, () -> new DatagramSocket(receivePort, InetAddress.getLoopbackAddress()));
        client.session.close();
    }

    @Test
    void shouldRefuseOpenSessionsWithOtherMachines() throws Exception {
        serve(ReceiveLimits.ofProperties(), SessionEndpoint.ipc(), 9);
        final SessionEndpoint everywhere = SessionEndpoint.at("0.0.0.0", FreePort.find());
        final SessionServer.Options options = new SessionServer.Options(1, null, 0);
        final String message = assertThrows(
                        IllegalArgumentException.class,
                        () -> new SessionServer(context, protocol(2), everywhere, options, session -> null))
                .getMessage();
        assertTrue(message.contains("has no keys"), message);
        final SessionEndpoint elsewhere = SessionEndpoint.to("192.0.2.1", 40_912, 0);
        assertThrows(IllegalArgumentException.class, () -> open(elsewhere, 2));
    }

    /** The control stream fits into the reserved memory, but the frame stream does not fit. */
    @Test
    void shouldTellTheClientThatThereIsNoMemoryForItsFrames() throws Exception {
        final int port = FreePort.find();
        serve(new ReceiveLimits(16 * MIB, 12L * MIB), SessionEndpoint.at("127.0.0.1", port), 9);
        final Recorder client = open(SessionEndpoint.to("127.0.0.1", port, 0), 2);
        Turns.until(() -> !served.isEmpty() && served.getFirst().session.hasHandshake, agent(client), serverAgent);
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(6));
        Turns.until(() -> client.hasEnded, agent(client), serverAgent);
        assertEquals(FailureCode.BUSY, client.failure.code());
        assertTrue(client.failure.getMessage().contains("no shared memory"), client.failure.getMessage());
        assertEquals(FailureCode.BUSY, served.getFirst().failure.code());
        client.session.close();
    }

    @Test
    void shouldCloseTheConnectionWithItsLastSession() throws Exception {
        final SessionEndpoint endpoint = serveWithKeys();
        final Recorder first = open(endpoint, 2);
        final Recorder second = open(endpoint, 2);
        Turns.until(() -> first.session.isOpen() && second.session.isOpen(), agent(first), agent(second), serverAgent);
        final NodeConnection connection = first.session.connection;
        first.session.close();
        final Recorder third = open(endpoint, 2);
        assertSame(connection, second.session.connection);
        assertSame(connection, third.session.connection);
        second.session.close();
        third.session.close();
        Turns.until(() -> connection.hasEnded() && served.stream().allMatch(session -> session.hasEnded), serverAgent);
        final Recorder fourth = open(endpoint, 2);
        assertNotSame(connection, fourth.session.connection);
        Turns.until(fourth.session::isOpen, agent(fourth), serverAgent);
        fourth.session.close();
    }

    /** The user must learn of it within 5 s. The clock of this test does not reach a later time. */
    @Test
    void shouldNameTheRemedyIfOnlyTheServerRequiresKeys() throws Exception {
        final SessionEndpoint endpoint = serveWithKeys();
        context = context(null);
        final Recorder client = open(endpoint, 2);
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(5));
        Turns.until(() -> client.hasEnded, agent(client), serverAgent);
        assertTrue(client.failure.getMessage().contains("it may require keys (--keys)"), client.failure.getMessage());
        client.session.close();
    }

    /** Neither end waits for a time: the clock of this test stands still. */
    @Test
    void shouldRefuseARequestWithoutPermission() throws Exception {
        final SessionEndpoint endpoint = serveWithKeys(Permission.parse("store-read"));
        final Recorder client = open(endpoint, 2);
        Turns.until(client.session::isOpen, agent(client), serverAgent);
        final Recorder server = served.getFirst();
        server.error = assertThrows(
                SessionException.class, () -> server.session.requireAllowed(Permission.Kind.STORE_WRITE, ""));
        send(client.session, new PositionRequestEncoder());
        Turns.until(() -> client.hasEnded && server.hasEnded, agent(client), serverAgent);
        assertTrue(
                server.failure
                        .getMessage()
                        .contains("To allow it: venation keys trust self " + id() + " --allow store-read,store-write"),
                server.failure.getMessage());
        assertTrue(client.failure.getMessage().contains("not allowed. The output there"), client.failure.getMessage());
        client.session.close();
    }

    @Test
    void shouldSendACopyOfTheRequestOverTls() throws Exception {
        final SessionEndpoint endpoint = serveWithKeys();
        final Recorder first = open(endpoint, 2);
        Turns.until(first.session::isOpen, agent(first), serverAgent);
        final EarlyRequests copies = served.getFirst().session.connection.earlyRequests();
        final Recorder second = open(endpoint, 2);
        Turns.until(() -> second.session.writer != null, agent(second));
        final AtomicReference<OpenRequestDecoder> copy = new AtomicReference<>();
        Turns.until(
                () -> copy.updateAndGet(known -> known == null ? copies.take(second.session.writer.sessionId()) : known)
                        != null,
                agent(second));
        assertEquals(2, copy.get().highestVersion());
        Turns.until(second.session::isOpen, agent(second), serverAgent); // the server no longer has the copy
        first.session.close();
        second.session.close();
    }

    @Test
    void shouldOpenTheRepliesForACopyAndRefuseAnotherRequest() throws Exception {
        final Recorder client = open(serveWithKeys(), 2);
        client.session.doWork(); // opens its streams, but sends no request
        Turns.until(client.session.connection::isReady, serverAgent);
        client.session.connection.trySend(EarlyRequests.encode(
                client.session.writer.sessionId(),
                request -> request.protocol(PositionRequestEncoder.SCHEMA_ID)
                        .lowestVersion(2)
                        .highestVersion(2)
                        .replyPort(FreePort.find())
                        .suite(Session.code(Suite.DEFAULT))));
        Turns.until(() -> !served.isEmpty() && served.getFirst().session.writer != null, serverAgent);
        final Recorder server = served.getFirst();
        assertFalse(server.hasEnded || server.session.hasHandshake);
        Turns.until(() -> server.hasEnded, agent(client), serverAgent);
        assertEquals("the request differs from its copy on the TLS connection", server.failure.getMessage());
        client.session.close();
    }
}
