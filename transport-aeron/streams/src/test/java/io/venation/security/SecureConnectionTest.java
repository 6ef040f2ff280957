package io.venation.security;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.aeron.FreePort;
import io.venation.security.RecordedConnection.Ready;
import io.venation.security.internal.ConnectionKeys;
import io.venation.security.internal.EarlySocket;
import io.venation.security.internal.KeyNumbers;
import io.venation.security.internal.OpenHandshakes;
import io.venation.security.internal.OwnCertificate;
import io.venation.security.internal.PeerCheck;
import io.venation.security.internal.SecureClient;
import io.venation.security.internal.SecureConnection;
import io.venation.security.internal.SecureListener;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.agrona.CloseHelper;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.generators.HKDFBytesGenerator;
import org.bouncycastle.crypto.params.HKDFParameters;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Connects two nodes over loopback. The test moves the clock, so that no test waits for a deadline. */
@Timeout(60)
class SecureConnectionTest {
    private static final String HOST = "127.0.0.1";

    @TempDir
    private Path folder;

    private final long startNs = System.nanoTime();
    private final AtomicLong skippedNs = new AtomicLong();

    private final BlockingQueue<RecordedConnection> accepted = new LinkedBlockingQueue<>();
    private final List<AutoCloseable> open = new ArrayList<>();
    private KeyDirectory keysA;
    private KeyDirectory keysB;
    private SecureListener listener;

    @BeforeEach
    void listen() throws IOException {
        keysA = new KeyDirectory(folder.resolve("a"), new char[0]);
        keysB = new KeyDirectory(folder.resolve("b"), new char[0]);
        trust(keysA, "site-b", keysB.key().id());
        trust(keysB, "site-a", keysA.key().id());
        Secrets.add(keysA);
        Secrets.add(keysB);
        listener = SecureListener.open(
                new InetSocketAddress(HOST, FreePort.find()),
                keysB,
                node -> {
                    final RecordedConnection connection = new RecordedConnection();
                    accepted.add(connection);
                    return connection;
                },
                this::nanoTime);
        open.add(listener);
    }

    @AfterEach
    void close() {
        open.reversed().forEach(CloseHelper::quietClose);
    }

    /** Time passes only if a test skips it. So no deadline expires because the machine is busy. */
    private long nanoTime() {
        return startNs + skippedNs.get();
    }

    /** Connects, and lets the time pass in which a client tries again. No handshake lasts as long as 5 s. */
    private String connectInVain(final String expectedNode) throws Exception {
        final RecordedConnection client = connect(expectedNode);
        skip(TimeUnit.SECONDS, 4);
        return client.awaitEnd();
    }

    /** The user must learn of each failure within 5 s. */
    private void skipFiveSeconds() {
        skip(TimeUnit.SECONDS, 5);
    }

    private void skip(final TimeUnit unit, final long time) {
        skippedNs.addAndGet(unit.toNanos(time));
    }

    private static void trust(final KeyDirectory keys, final String name, final NodeId id) throws IOException {
        keys.changeTrusted(nodes -> nodes.with(new TrustedNode(name, id, List.of(), "")));
    }

    private RecordedConnection connect(final String expectedNode) throws IOException {
        final RecordedConnection client = new RecordedConnection();
        open.add(SecureClient.open(HOST, listener.port(), expectedNode, keysA, client, this::nanoTime));
        return client;
    }

    private RecordedConnection accepted() throws InterruptedException {
        final RecordedConnection connection = accepted.poll(20, TimeUnit.SECONDS);
        assertNotNull(connection, "no connection");
        return connection;
    }

    private static void assertSameKeys(final Ready client, final Ready server) {
        assertEquals(client.own(), server.peer());
        assertEquals(server.own(), client.peer());
        final Set<String> keys = new HashSet<>();
        for (final boolean isFromClient : new boolean[] {true, false}) {
            for (final KeyNumbers numbers : List.of(client.own(), client.peer())) {
                for (final int number : new int[] {numbers.sender(), numbers.receiver()}) {
                    final byte[] key = client.keys().key(isFromClient, number);
                    assertEquals(32, key.length);
                    assertArrayEquals(key, server.keys().key(isFromClient, number));
                    Secrets.add(key);
                    keys.add(HexFormat.of().formatHex(key));
                }
            }
        }
        assertEquals(8, keys.size());
    }

    @Test
    void shouldDeriveTheSameKeysAtBothEnds() throws Exception {
        final RecordedConnection client = connect("site-b");
        final Ready atClient = client.awaitReady();
        final RecordedConnection server = accepted();
        final Ready atServer = server.awaitReady();
        assertEquals("site-b", atClient.keys().peer());
        assertEquals("site-a", atServer.keys().peer());
        assertSameKeys(atClient, atServer);
        open.removeLast().close();
        assertEquals("null", server.awaitEnd());
        assertEquals("null", client.awaitEnd());
    }

    /** A client that follows docs/internals/protocols, and offers its last TLS session again after the listener has removed its key. */
    @Test
    void shouldDeriveTheDocumentedKeysAndResumeNoSession() throws Exception {
        final SSLContext context = clientContext();
        try (SSLSocket socket = greet(socket(context))) {
            assertEquals(0x1c, socket.getInputStream().read(), "length of the listener's key numbers");
            final byte[] ids = ByteBuffer.allocate(65)
                    .put((byte) 1)
                    .put(keysA.key().id().bytes())
                    .put(keysB.key().id().bytes())
                    .array();
            final byte[] secret = ((ExtendedSSLSession) socket.getSession())
                    .exportKeyingMaterialData("EXPORTER-venation-datagrams", ids, 32);
            final HKDFBytesGenerator hkdf = new HKDFBytesGenerator(new SHA256Digest());
            hkdf.init(HKDFParameters.skipExtractParameters(secret, new byte[] {1, 0, 0, 0, 9}));
            final byte[] key = new byte[32];
            hkdf.generateBytes(key, 0, key.length);
            assertArrayEquals(key, accepted().awaitReady().keys().key(true, 9));
        }
        keysB.changeTrusted(nodes -> nodes.without("site-a"));
        skipFiveSeconds();
        assertThrows(IOException.class, () -> {
            try (SSLSocket socket = greet(socket(context))) {
                new DataInputStream(socket.getInputStream()).readByte();
            }
        });
        assertTrue(accepted.isEmpty());
    }

    private SSLContext clientContext() throws Exception {
        final SSLContext context = SSLContext.getInstance("TLSv1.3");
        context.init(
                new KeyManager[] {new OwnCertificate(keysA.key())},
                new TrustManager[] {new PeerCheck(keysA.trusted(), null, false)},
                null);
        return context;
    }

    private SSLSocket socket(final SSLContext context) throws IOException {
        final SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(HOST, listener.port());
        final SSLParameters parameters = socket.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {"venation/1"});
        socket.setSSLParameters(parameters);
        return socket;
    }

    private static SSLSocket greet(final SSLSocket socket) throws IOException {
        socket.getOutputStream()
                .write(HexFormat.of()
                        .parseHex("1c00" + "1400010014000200" + "0700000000000000" + "0100000002000000" + "00000000"));
        return socket;
    }

    @Test
    void shouldNameTheRemedyForAnUnknownListener() throws Exception {
        keysA.changeTrusted(nodes -> nodes.without("site-b"));
        skipFiveSeconds();
        assertEquals(
                HOST + ":" + listener.port() + " is node " + keysB.key().id()
                        + ", which is not trusted here. Compare this id with `venation keys` on that machine, then:"
                        + " venation keys trust NAME " + keysB.key().id() + " --keys " + keysA.path(),
                connect(null).awaitEnd());
    }

    @Test
    void shouldNameTheRemedyForAnUnknownClient() throws Exception {
        keysB.changeTrusted(nodes -> nodes.without("site-a"));
        skipFiveSeconds();
        assertEquals(
                HOST + ":" + listener.port() + " does not trust this node. On that machine: venation keys trust NAME "
                        + keysA.key().id() + " --allow PERMISSIONS",
                connect(null).awaitEnd());
        assertTrue(accepted.isEmpty());
    }

    /** The handler has installed keys for the first node, although that connection ends before its greeting. */
    @Test
    void shouldNotConnectAHandlerToTwoNodes() throws Exception {
        final KeyDirectory keysC = new KeyDirectory(folder.resolve("c"), new char[0]);
        trust(keysA, "site-c", keysC.key().id());
        trust(keysC, "site-a", keysA.key().id());
        skipFiveSeconds();
        final CompletableFuture<Void> replaced = new CompletableFuture<>();
        final RecordedConnection client = new RecordedConnection() {
            @Override
            public KeyNumbers onConnect(final ConnectionKeys keys) {
                if (!replaced.isDone()) {
                    listener.close();
                    replaced.complete(null);
                }
                return super.onConnect(keys);
            }
        };
        final InetSocketAddress address = new InetSocketAddress(HOST, listener.port());
        open.add(SecureClient.open(HOST, address.getPort(), null, keysA, client, this::nanoTime));
        replaced.join();
        awaitTrue(this::isPortClosed);
        open.add(SecureListener.open(address, keysC, node -> new RecordedConnection(), this::nanoTime));
        final String reason = client.awaitEnd();
        assertTrue(reason.contains(" is site-c, not site-b."), reason);
    }

    /** Otherwise the listener would check one key, and the handler would act for the other one. */
    @Test
    void shouldGiveEachKeyInANetworkItsOwnHandler() throws Exception {
        final BlockingQueue<NodeId> handled = new LinkedBlockingQueue<>();
        final SecureListener network = SecureListener.open(
                new InetSocketAddress(HOST, 0),
                keysB,
                node -> {
                    handled.add(node.id());
                    return new RecordedConnection();
                },
                this::nanoTime,
                node -> SecureListener.CLIENT_LIMIT);
        open.add(network);
        final RecordedConnection client = new RecordedConnection();
        open.add(SecureClient.open(HOST, network.port(), "site-b", keysA, client, this::nanoTime));
        client.awaitReady();
        assertEquals(keysA.key().id(), handled.remove());
        keysA.rotate();
        skip(TimeUnit.SECONDS, 2);
        client.awaitReady();
        assertEquals(keysA.currentKey().id(), handled.poll());
    }

    @Test
    void shouldRefuseAnotherNodeAtTheAddress() throws Exception {
        trust(keysA, "site-c", NodeKey.generate().id());
        skipFiveSeconds();
        final String address = HOST + ":" + listener.port();
        assertEquals(
                address + " is site-b, not site-c. Compare the addresses: venation keys list --keys " + keysA.path(),
                connect("site-c").awaitEnd());
        keysA.changeTrusted(nodes -> nodes.without("site-b"));
        final String reason = connect("site-c").awaitEnd();
        assertTrue(reason.startsWith(address + " is node " + keysB.key().id() + ", not site-c. Compare"), reason);
        assertTrue(accepted.isEmpty());
    }

    private boolean isPortClosed() throws IOException {
        try (Socket _ = new Socket(HOST, listener.port())) {
            return false;
        } catch (final ConnectException e) {
            return true;
        }
    }

    @Test
    void shouldReportAListenerWithoutKeys() throws Exception {
        listener.close();
        awaitTrue(this::isPortClosed); // a blocked accept() can keep it open for a moment
        final String reason = connectInVain(null);
        assertTrue(reason.contains("Connection refused") && reason.contains("without --open"), reason);
    }

    @Test
    void shouldEndWhenTheListenerRemovesTheNode() throws Exception {
        final RecordedConnection client = connect(null);
        client.awaitReady();
        final RecordedConnection server = accepted();
        server.awaitReady();
        keysB.changeTrusted(nodes -> nodes.without("site-a"));
        skipFiveSeconds();
        assertEquals("site-a is no longer trusted here", server.awaitEnd());
        assertEquals(
                HOST + ":" + listener.port() + " no longer trusts this node. On that machine: venation keys trust NAME "
                        + keysA.key().id(),
                client.awaitEnd());
    }

    /** A removed node must not remain connected because it has used up all files of this process. */
    @Test
    void shouldEndWhenTheTrustedNodesAreUnreadable() throws Exception {
        final RecordedConnection client = connect(null);
        client.awaitReady();
        final RecordedConnection server = accepted();
        server.awaitReady();
        final Path trusted = keysB.path().resolve(KeyDirectory.TRUSTED);
        Files.move(
                Files.createSymbolicLink(folder.resolve("link"), folder.resolve("missing")),
                trusted,
                StandardCopyOption.ATOMIC_MOVE);
        skip(TimeUnit.SECONDS, 4);
        final String reason = server.awaitEnd();
        assertTrue(reason.startsWith("site-a is no longer trusted here: "), reason);
        assertTrue(reason.contains(trusted.toString()), reason);
    }

    @Test
    void shouldEndWhenTheClientRemovesTheNode() throws Exception {
        final RecordedConnection client = connect(null);
        client.awaitReady();
        final RecordedConnection server = accepted();
        server.awaitReady();
        keysA.changeTrusted(nodes -> nodes.without("site-b"));
        skipFiveSeconds();
        assertEquals(HOST + ":" + listener.port() + " is no longer trusted here", client.awaitEnd());
        assertEquals(
                "site-a no longer trusts this node. On that machine: venation keys trust NAME "
                        + keysB.key().id(),
                server.awaitEnd());
    }

    /** Permissions belong to names. */
    @Test
    void shouldEndWhenTheNodeGetsAnotherName() throws Exception {
        connect(null).awaitReady();
        final RecordedConnection server = accepted();
        server.awaitReady();
        keysB.changeTrusted(nodes -> nodes.without("site-a"));
        trust(keysB, "site-c", keysA.key().id());
        skip(TimeUnit.SECONDS, 4);
        assertEquals("site-a is no longer trusted here", server.awaitEnd());
    }

    /** A removed node must not keep its sessions because it has cut the connection. */
    @Test
    void shouldEndWhenTheClientRemovesAnAbsentNode() throws Exception {
        try (Relay relay = new Relay(listener.port());
                ServerSocket silent = new ServerSocket(0)) {
            final RecordedConnection client = connectThrough(relay);
            client.awaitReady();
            relay.redirect(silent.getLocalPort());
            open.add(silent.accept());
            keysA.changeTrusted(nodes -> nodes.without("site-b"));
            skip(TimeUnit.SECONDS, 4);
            assertEquals(HOST + ":" + relay.port() + " is no longer trusted here", client.awaitEnd());
        }
    }

    private RecordedConnection connectThrough(final Relay relay) throws IOException {
        final RecordedConnection client = new RecordedConnection();
        open.add(SecureClient.open(HOST, relay.port(), null, keysA, client, this::nanoTime));
        return client;
    }

    /** A stranger who cuts the connection and answers the next one does not end the sessions. */
    @Test
    void shouldReturnToTheNodeAfterAStranger() throws Exception {
        final KeyDirectory keysC = new KeyDirectory(folder.resolve("c"), new char[0]);
        try (Relay relay = new Relay(listener.port());
                SecureListener stranger = SecureListener.open(
                        new InetSocketAddress(HOST, 0), keysC, _ -> new RecordedConnection(), this::nanoTime)) {
            final RecordedConnection client = connectThrough(relay);
            client.awaitReady();
            relay.redirect(stranger.port());
            awaitTrue(() -> relay.connectionCount() >= 3 || client.hasEvent());
            relay.redirect(listener.port());
            client.awaitReady();
        }
    }

    @Test
    void shouldTryAgainIfTheFirstHandshakeTakesTooLong() throws Exception {
        try (ServerSocket server = new ServerSocket(0)) {
            server.setSoTimeout(30_000);
            open.add(SecureClient.open(
                    HOST, server.getLocalPort(), null, keysA, new RecordedConnection(), this::nanoTime));
            try (Socket _ = server.accept()) {
                skip(TimeUnit.SECONDS, 5);
            }
            open.add(assertDoesNotThrow(server::accept, "no second attempt"));
        }
    }

    /** Each byte ends the wait of the socket. */
    @Test
    void shouldGiveUpAStrangerThatAnswersSlowly() throws Exception {
        try (ServerSocket server = new ServerSocket(0)) {
            final RecordedConnection client = new RecordedConnection();
            open.add(SecureClient.open(HOST, server.getLocalPort(), null, keysA, client, this::nanoTime));
            final Socket stranger = server.accept();
            open.add(stranger);
            stranger.getOutputStream().write(new byte[] {22, 3, 3, 0x40, 0}); // the start of a TLS record of 16 KiB
            Thread.startVirtualThread(() -> {
                try {
                    while (true) {
                        stranger.getOutputStream().write(0);
                        Thread.sleep(100);
                    }
                } catch (final IOException | InterruptedException e) {
                    // the client has closed the connection
                }
            });
            awaitTrue(() -> {
                skip(TimeUnit.SECONDS, 1);
                return client.hasEvent();
            });
            final String reason = client.awaitEnd();
            assertTrue(reason.contains("no TLS connection"), reason);
            assertFalse(reason.contains("Socket closed"), reason);
        }
    }

    @Test
    void shouldReplaceTheKeysOfALostConnection() throws Exception {
        final RecordedConnection client = connect(null);
        final Ready old = client.awaitReady();
        final RecordedConnection server = accepted();
        server.awaitReady();
        skip(TimeUnit.SECONDS, 11); // no heartbeat in this time
        final Ready renewed = client.awaitReady();
        assertSameKeys(renewed, server.awaitReady());
        assertFalse(Arrays.equals(old.keys().key(true, 1), renewed.keys().key(true, 1)));
        skip(TimeUnit.SECONDS, 59); // a client may be away for a minute
        assertSameKeys(client.awaitReady(), server.awaitReady());
        assertTrue(accepted.isEmpty());
    }

    /**
     * The test advances only the clock of the client's timer. The client's other threads always read a time of one day. So the last
     * message never looks old, and the limit on silence does not end the connection.
     */
    @Test
    @Tag("slow")
    void shouldReplaceTheKeysAfterADay() throws Exception {
        final long dayNs = TimeUnit.DAYS.toNanos(1);
        final AtomicLong timerNs = new AtomicLong();
        final Semaphore turns = new Semaphore(0);
        final RecordedConnection client = new RecordedConnection();
        open.add(SecureClient.open(HOST, listener.port(), null, keysA, client, () -> {
            if (!Thread.currentThread().getName().equals("tls-timer")) {
                return dayNs;
            }
            final long nowNs = timerNs.get();
            turns.release();
            return nowNs;
        }));
        final Ready old = client.awaitReady();
        final RecordedConnection server = accepted();
        server.awaitReady();
        for (final long nextNs : new long[] {dayNs - 1, dayNs}) {
            turns.drainPermits();
            // The first turn may have read the previous time. The start of the third shows that the second is complete.
            turns.acquire(3);
            assertFalse(client.hasEvent());
            timerNs.set(nextNs);
        }

        final Ready renewed = client.awaitReady();
        assertSameKeys(renewed, server.awaitReady());
        assertFalse(Arrays.equals(old.keys().key(true, 1), renewed.keys().key(true, 1)));
    }

    @Test
    void shouldForgetAClientThatDoesNotReturn() throws Exception {
        final RecordedConnection server;
        try (Relay relay = new Relay(listener.port())) {
            connectThrough(relay).awaitReady();
            server = accepted();
            server.awaitReady();
        }
        awaitTrue(() -> {
            skip(TimeUnit.SECONDS, 61);
            return server.hasEvent();
        });
        assertEquals("site-a: connection lost", server.awaitEnd());
    }

    private interface Condition {
        boolean isTrue() throws Exception;
    }

    private static void awaitTrue(final Condition condition) throws Exception {
        while (!condition.isTrue()) {
            Thread.sleep(20);
        }
    }

    @Test
    void shouldContinueWithANewKeyOfEachEnd() throws Exception {
        final RecordedConnection client = connect("site-b");
        client.awaitReady();
        final RecordedConnection server = accepted();
        server.awaitReady();
        for (final KeyDirectory rotating : List.of(keysA, keysB)) {
            final NodeId old = rotating.key().id();
            assertNotEquals(old, rotating.rotate().id());
            skip(TimeUnit.SECONDS, 2); // both ends look for new keys every second
            assertSameKeys(client.awaitReady(), server.awaitReady());
        }
        assertEquals(keysA.key().id(), keysB.trusted().find("site-a").id());
        assertEquals(keysB.key().id(), keysA.trusted().find("site-b").id());
    }

    /** A lock that is no file prevents the change. It works for every user, unlike the permissions of a file. */
    @Test
    void shouldTellTheClientThatItsNewKeyCannotBeRecorded() throws Exception {
        final Path lock = keysB.path().resolve("lock");
        Files.delete(lock);
        Files.createDirectory(lock);
        keysA.rotate();
        final String reason = connectInVain("site-b");
        assertTrue(reason.startsWith(HOST + ":" + listener.port() + " cannot record the new key"), reason);
        assertTrue(accepted.isEmpty());
    }

    /** On a long line, each handshake takes at least a round trip. */
    @Test
    void shouldMakeManyHandshakesWithOneAddressAtTheSameTime() throws Exception {
        final List<RecordedConnection> clients = new ArrayList<>();
        try (Relay relay = new Relay(listener.port())) {
            relay.holdAnswers();
            for (int i = 0; i < OpenHandshakes.LIMIT / 2; i++) {
                clients.add(connectThrough(relay));
            }
            awaitTrue(() -> listener.handshakeCount() == clients.size());
            relay.releaseAnswers();
            for (final RecordedConnection client : clients) {
                client.awaitReady();
            }
        }
    }

    @Test
    @Tag("slow")
    void shouldAcceptManyClientsOfOneAddress() throws Exception {
        final List<RecordedConnection> clients = new ArrayList<>();
        for (int i = 0; i < SecureListener.CLIENT_LIMIT; i++) {
            clients.add(new RecordedConnection());
            open.add(SecureClient.open(HOST, listener.port(), null, keysA, clients.getLast(), () -> 0));
        }
        for (final RecordedConnection client : clients) {
            client.awaitReady();
        }
        final String reason = connectInVain(null);
        assertTrue(reason.contains("serves 64 processes of this node"), reason);
    }

    @Test
    void shouldLimitTheClientsOfANode() throws Exception {
        final SecureListener network = SecureListener.open(
                new InetSocketAddress(HOST, 0), keysB, node -> new RecordedConnection(), this::nanoTime, node -> 2);
        open.add(network);
        for (int i = 0; i < 2; i++) {
            final RecordedConnection client = new RecordedConnection();
            open.add(SecureClient.open(HOST, network.port(), "site-b", keysA, client, this::nanoTime));
            client.awaitReady();
        }
        final RecordedConnection refused = new RecordedConnection();
        open.add(SecureClient.open(HOST, network.port(), "site-b", keysA, refused, this::nanoTime));
        skip(TimeUnit.SECONDS, 4);
        final String reason = refused.awaitEnd();
        assertTrue(reason.contains("serves 2 processes of this node"), reason);
    }

    @Test
    void shouldAcceptTrustedNodesAmongSilentStrangers() throws Exception {
        final List<Socket> strangers = new ArrayList<>();
        final FutureTask<Void> flood = new FutureTask<>(() -> {
            for (int i = 0; i < 2_000; i++) {
                strangers.add(new Socket(HOST, listener.port()));
            }
            return null;
        });
        Thread.ofPlatform().start(flood);
        int clientCount = 1; // the last one. The listener would refuse more clients than its limit
        do {
            connect(null).awaitReady();
        } while (!flood.isDone() && ++clientCount < SecureListener.CLIENT_LIMIT);
        flood.get();
        connect(null).awaitReady(); // the listener accepts connections in their order, so it has accepted all strangers
        assertTrue(listener.handshakeCount() <= OpenHandshakes.LIMIT);
        skip(TimeUnit.SECONDS, 5);
        for (final Socket stranger : strangers) {
            assertTrue(isClosed(stranger));
        }
        awaitTrue(() -> listener.handshakeCount() == 0);
    }

    @EnabledOnOs(OS.LINUX) // has all addresses 127.0.0.0/8
    @Test
    void shouldLimitSilentStrangersOfManyAddresses() throws Exception {
        final InetAddress target = InetAddress.getByName(HOST);
        for (int i = 0; i < 4 * OpenHandshakes.LIMIT; i++) {
            final InetAddress source = InetAddress.getByAddress(new byte[] {127, 0, 1, (byte) (i / 4)});
            open.add(new Socket(target, listener.port(), source, 0));
        }
        connect(null).awaitReady();
        assertTrue(listener.handshakeCount() <= OpenHandshakes.LIMIT);
    }

    private static boolean isClosed(final Socket socket) throws IOException {
        try (socket) {
            return socket.getInputStream().read() < 0;
        } catch (final SocketException e) {
            return true; // reset
        }
    }

    @Test
    void shouldSurviveGarbage() throws Exception {
        final Random random = new Random(14);
        for (int i = 0; i < 50; i++) {
            final byte[] garbage = new byte[1 + random.nextInt(2_000)];
            random.nextBytes(garbage);
            if (i % 2 == 0) {
                final byte[] start =
                        ("\026\003\003\000\100\001" + SecureConnection.PROTOCOL).getBytes(StandardCharsets.US_ASCII);
                System.arraycopy(
                        start, 0, garbage, 0, Math.min(start.length, garbage.length)); // reaches the TLS library
            }
            try (Socket stranger = new Socket(HOST, listener.port())) {
                stranger.getOutputStream().write(garbage);
                stranger.shutdownOutput();
                stranger.getInputStream().readAllBytes();
            } catch (final SocketException e) {
                // the listener has closed the connection early
            }
        }
        connect(null).awaitReady();
        assertEquals(1, accepted.size());
    }

    @Test
    void shouldRefuseAClientWithoutAKey() throws Exception {
        final SSLContext context = SSLContext.getInstance("TLSv1.3");
        final PeerCheck check = new PeerCheck(keysA.trusted(), null, false);
        context.init(null, new TrustManager[] {check}, null);
        try (SSLSocket stranger = socket(context)) {
            stranger.startHandshake();
            assertThrows(SSLException.class, () -> stranger.getInputStream().read());
        }
        assertEquals(keysB.key().id(), check.id());
        assertNull(accepted.poll());
    }

    @Test
    void shouldPrintNoSecret() throws Exception {
        final Ready ready = connect(null).awaitReady();
        assertEquals("connection to site-b", ready.keys().toString());
        assertEquals("node " + keysA.key().id(), keysA.key().toString());
        assertEquals(
                folder.resolve("c").toString(), new KeyDirectory(folder.resolve("c"), "secret".toCharArray()) + "");
    }

    /** Otherwise a removed member of a network could return with another key. */
    @Test
    void shouldNotTrustTheNextKeyOfAMember() throws Exception {
        for (final KeyDirectory keys : List.of(keysA, keysB)) {
            keys.changeTrusted(nodes -> {
                final TrustedNode node = nodes.nodes().getFirst();
                return nodes.with(new TrustedNode(node.name(), node.id(), List.of(Permission.MEMBER), ""));
            });
        }
        final BlockingQueue<TrustedNode> admitted = new LinkedBlockingQueue<>();
        final SecureListener network = SecureListener.open(
                new InetSocketAddress(HOST, 0),
                keysB,
                node -> {
                    admitted.add(node);
                    return new RecordedConnection();
                },
                this::nanoTime,
                node -> SecureListener.CLIENT_LIMIT);
        open.add(network);
        final NodeId old = keysA.key().id();
        keysA.rotate();
        final RecordedConnection client = new RecordedConnection();
        open.add(SecureClient.open(HOST, network.port(), "site-b", keysA, client, this::nanoTime));
        client.awaitReady();
        final TrustedNode stranger = admitted.remove();
        assertEquals(keysA.key().id(), stranger.id());
        assertEquals(List.of(), stranger.permissions());
        assertEquals(old, keysB.trusted().find("site-a").id());

        keysB.rotate();
        skipFiveSeconds();
        final RecordedConnection other = new RecordedConnection();
        open.add(SecureClient.open(HOST, network.port(), "site-b", keysA, other, this::nanoTime));
        final String reason = other.awaitEnd();
        assertTrue(reason.contains(", not site-b"), reason);
    }

    @Test
    void shouldNotTreatANodeWithANewKeyAsAStranger() throws Exception {
        keysA.rotate();
        connect("site-b").awaitReady();
        awaitTrue(() -> listener.handshakeCount() == 0);
    }

    /** Each connection has some seconds before a removal ends it. So a removed node must not get another one. */
    @Test
    void shouldRefuseANodeThatIsRemovedDuringItsHandshake() throws Exception {
        try (SSLSocket socket = socket(clientContext())) {
            socket.startHandshake();
            keysB.changeTrusted(nodes -> nodes.without("site-a"));
            assertThrows(
                    IOException.class, () -> new DataInputStream(greet(socket).getInputStream()).readByte());
        }
        assertTrue(accepted.isEmpty());
    }

    private RecordedConnection connectAfter(final EarlySocket early) throws IOException {
        final RecordedConnection client = new RecordedConnection();
        open.add(SecureClient.open(HOST, listener.port(), early, null, keysA, client, this::nanoTime));
        return client;
    }

    @Test
    void shouldUseAnEarlySocket() throws Exception {
        final EarlySocket early = new EarlySocket(new InetSocketAddress(HOST, listener.port()), this::nanoTime);
        awaitTrue(() -> listener.handshakeCount() == 1);
        connectAfter(early).awaitReady();
        awaitTrue(() -> listener.handshakeCount() == 0); // an unused connection would stay, because no time passes
    }

    @Test
    void shouldReplaceAnOldEarlySocket() throws Exception {
        final EarlySocket early = new EarlySocket(new InetSocketAddress(HOST, listener.port()), this::nanoTime);
        awaitTrue(() -> listener.handshakeCount() == 1);
        skip(TimeUnit.SECONDS, 2);
        connectAfter(early).awaitReady();
        assertTrue(early.socket().isClosed());
    }

    @Test
    void shouldConnectAgainIfTheEarlySocketHasFailed() throws Exception {
        connectAfter(new EarlySocket(new InetSocketAddress(HOST, FreePort.find()), this::nanoTime))
                .awaitReady();
    }

    /** The node may still connect as a stranger, but not with its old permissions. */
    @Test
    void shouldRefuseAMemberThatIsRemovedDuringItsHandshake() throws Exception {
        final TrustedNode member = new TrustedNode("member", keysA.key().id(), List.of(Permission.MEMBER), "");
        keysB.changeTrusted(nodes -> nodes.without("site-a").with(member));
        listener = SecureListener.open(
                new InetSocketAddress(HOST, 0),
                keysB,
                _ -> new RecordedConnection(),
                this::nanoTime,
                _ -> SecureListener.CLIENT_LIMIT);
        open.add(listener);
        try (SSLSocket socket = socket(clientContext())) {
            socket.startHandshake();
            keysB.changeTrusted(nodes -> nodes.without("member"));
            assertThrows(
                    IOException.class, () -> new DataInputStream(greet(socket).getInputStream()).readByte());
        }
        connect(null).awaitReady();
    }

    /** A member without a name of its own has the same name as a stranger with its key. */
    @Test
    void shouldGiveAFormerMemberANewHandler() throws Exception {
        final TrustedNode member = TrustedNode.unnamed(keysA.key().id(), List.of(Permission.MEMBER), "");
        keysB.changeTrusted(nodes -> nodes.without("site-a").with(member));
        final BlockingQueue<TrustedNode> handled = new LinkedBlockingQueue<>();
        listener = SecureListener.open(
                new InetSocketAddress(HOST, 0),
                keysB,
                node -> {
                    handled.add(node);
                    return new RecordedConnection();
                },
                this::nanoTime,
                _ -> SecureListener.CLIENT_LIMIT);
        open.add(listener);
        for (final List<Permission> permissions : List.of(member.permissions(), List.<Permission>of())) {
            try (SSLSocket socket = greet(socket(clientContext()))) {
                new DataInputStream(socket.getInputStream()).readByte();
                assertEquals(permissions, handled.remove().permissions());
            }
            keysB.changeTrusted(nodes -> permissions.isEmpty() ? nodes : nodes.without(member.name()));
        }
    }

    /** TLS would answer with an alert, or with a signature. */
    @Test
    void shouldCloseAHandshakeOfAnotherProtocolWithoutAnAnswer() throws Exception {
        final SSLEngine engine = clientContext().createSSLEngine();
        engine.setUseClientMode(true);
        final ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        engine.wrap(ByteBuffer.allocate(0), hello);
        final Socket stranger = new Socket(HOST, listener.port());
        stranger.getOutputStream().write(hello.array(), 0, hello.position());
        assertTrue(isClosed(stranger));
    }
}
