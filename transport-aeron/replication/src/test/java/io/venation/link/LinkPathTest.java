package io.venation.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.driver.ThreadingMode;
import io.venation.Halves;
import io.venation.aeron.EmbeddedDriver;
import io.venation.aeron.LineOptions;
import io.venation.aeron.NatGateway;
import io.venation.aeron.ReceiveLimits;
import io.venation.journal.JournalControl;
import io.venation.security.KeyDirectory;
import io.venation.security.TrustedNode;
import io.venation.session.NodeConnections;
import io.venation.session.PathCheck;
import io.venation.session.PathReport;
import io.venation.session.PathStatus;
import io.venation.session.SessionContext;
import io.venation.session.SessionEndpoint;
import io.venation.session.TcpFallback;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs links through a gateway with NAT, a firewall and an MTU. */
final class LinkPathTest extends LinkSites {
    private static final int FRAME_COUNT = 40;
    private static final int TEXT_LENGTH = 12_000;

    private final Random random = new Random(FRAME_COUNT);
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final List<Agent> agents = new ArrayList<>();
    private final List<String> written = new ArrayList<>();
    private final List<String> copies = new ArrayList<>();
    private ThreadingMode threads = ThreadingMode.SHARED;
    private NatGateway gateway;

    @BeforeEach
    void treatLoopbackAsALine() {
        System.setProperty(LineOptions.LOOPBACK_PROPERTY, "true");
    }

    @AfterEach
    void closeAll() {
        System.clearProperty(LineOptions.LOOPBACK_PROPERTY);
        CloseHelper.quietCloseAll(opened);
    }

    private <T extends AutoCloseable> T own(final T resource) {
        opened.push(resource);
        return resource;
    }

    private KeyDirectory keys(final String site) {
        return new KeyDirectory(folder.resolve("keys of " + site), new char[0]);
    }

    private void trust(final String site, final String other, final String permissions) throws IOException {
        final TrustedNode node =
                new TrustedNode(other, keys(other).key().id(), TrustedNode.parsePermissions(permissions), "");
        keys(site).changeTrusted(nodes -> nodes.with(node));
    }

    /** Starts the driver of a site. Without a fallback, the site has no keys. */
    private SessionContext site(final String name, final TcpFallback tcp) throws IOException {
        final EmbeddedDriver own = own(EmbeddedDriver.launch(
                threads,
                EmbeddedDriver::logError,
                ReceiveLimits.ofProperties(),
                LineOptions.ofProperties(),
                EmbeddedDriver.LINE_SILENCE_NS));
        return context(own, tcp == null ? null : own(new NodeConnections(own, keys(name), System::nanoTime, tcp)));
    }

    private void startSource(final TcpFallback tcp) throws IOException {
        write("orders", List.of());
        agents.add(own(source(site("source", tcp), "orders")));
        gateway = own(new NatGateway(port));
        gateway.mtu(1_500);
    }

    private SessionContext client(final String name, final TcpFallback tcp, final String permissions)
            throws IOException {
        trust("source", name, permissions);
        trust(name, "source", "-");
        return site(name, tcp);
    }

    private SessionEndpoint endpoint() throws IOException {
        return SessionEndpoint.to("127.0.0.1", gateway.port(), 0);
    }

    private void startSink(final String name, final TcpFallback tcp) throws IOException {
        agents.add(own(Halves.sink(client(name, tcp, "read:orders"), this::endpoint, List.of(copy("orders", name)))));
        copies.add(name);
    }

    /** Returns the path in the status of the first sink, or null. */
    private PathStatus path() {
        try (JournalControl control = JournalControl.open(folder.resolve("sink"))) {
            return SiteStatus.of(control.peers().getFirst()).path();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void await(final Predicate<PathStatus> condition) throws Exception {
        Turns.until(() -> path() != null && condition.test(path()), agents.toArray(Agent[]::new));
    }

    /** Writes frames, and waits until each sink has exactly the frames so far, without another connection. */
    private void replicate() throws Exception {
        final List<String> texts = new ArrayList<>();
        final byte[] bytes = new byte[TEXT_LENGTH / 2];
        for (int i = 0; i < FRAME_COUNT; i++) {
            random.nextBytes(bytes);
            texts.add(HexFormat.of().formatHex(bytes));
        }
        write("orders", texts);
        written.addAll(texts);
        Turns.until(() -> copiedCount() == copies.size(), agents.toArray(Agent[]::new));
        for (final String copy : copies) {
            assertTrue(written.equals(read(copy)), copy);
        }
        assertEquals(copies.size(), logged("continuing at"), sinkLog::toString);
    }

    /** Counts the sinks that have reported all frames as durable. */
    private long copiedCount() {
        try (JournalControl control = JournalControl.open(folder.resolve("orders"))) {
            return control.peers().stream()
                    .filter(peer -> peer.durable() == written.size())
                    .count();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void assertReplicatesOverUdp() throws Exception {
        final long before = gateway.toClientBytes.get();
        replicate();
        assertTrue(gateway.toClientBytes.get() - before >= (long) copies.size() * FRAME_COUNT * TEXT_LENGTH);
    }

    @ParameterizedTest
    @EnumSource(names = {"SHARED", "DEDICATED"})
    @Tag("slow")
    void shouldKeepItsConnectionWhileThePathChanges(final ThreadingMode mode) throws Exception {
        threads = mode;
        startSource(TcpFallback.AUTO);
        startSink("sink", TcpFallback.AUTO);
        assertReplicatesOverUdp();
        await(path -> path.text().equals("UDP through NAT, MTU 1,500"));
        assertEquals(1, gateway.mappingCount());

        gateway.forgetMappings();
        replicate();

        gateway.mtuToClient = 1_400;
        replicate();
        await(path -> !path.usesTcp() && path.receiveMtu() == 1_400 && path.sendMtu() == 1_500);
        assertReplicatesOverUdp();

        gateway.mtu(0);
        replicate();
        await(path -> path.text().equals("TCP, because UDP is blocked"));
        gateway.resetConnections();
        replicate();

        gateway.mtu(1_280);
        await(path -> !path.usesTcp());
        assertReplicatesOverUdp();
    }

    @Test
    void shouldEndASessionWithoutATimeoutIfItsSourceVanishes() throws Exception {
        startSource(TcpFallback.AUTO);
        startSink("sink", TcpFallback.AUTO);
        replicate();
        gateway.close();
        Turns.until(() -> logged("connecting again") > 0, agents.toArray(Agent[]::new));
        assertEquals(1, logged("is gone"), sinkLog::toString);
    }

    @Test
    void shouldServeSeveralClientsBehindOneAddress() throws Exception {
        startSource(TcpFallback.NEVER);
        startSink("sink", TcpFallback.AUTO);
        startSink("second", TcpFallback.AUTO);
        assertReplicatesOverUdp();
        gateway.forgetMappings();
        assertReplicatesOverUdp();
    }

    @Test
    void shouldPassNatAndANarrowPathWithoutKeys() throws Exception {
        startSource(null);
        gateway.mtu(1_300);
        startSink("sink", null);
        assertReplicatesOverUdp();
        await(path -> path.text().equals("UDP through NAT, MTU 1,300"));
        gateway.forgetMappings();
        Turns.until(() -> logged("continuing at") == 2, agents.toArray(Agent[]::new));
        assertEquals(1, logged("cannot follow a new NAT mapping"), sinkLog::toString);
    }

    @Test
    void shouldSendLittleToAStrangerThatCopiesDatagrams() throws Exception {
        startSource(TcpFallback.NEVER);
        startSink("sink", TcpFallback.NEVER);
        replicate();
        final long before = gateway.toServerBytes.get();
        gateway.isCopied = true;
        Turns.until(() -> gateway.toStrangerBytes.get() > 0, agents.toArray(Agent[]::new));
        assertReplicatesOverUdp();
        assertTrue(gateway.toStrangerBytes.get() <= 3 * (gateway.toServerBytes.get() - before));
        assertTrue(gateway.toStrangerBytes.get() < FRAME_COUNT * TEXT_LENGTH / 10);
    }

    @ParameterizedTest
    @CsvSource({"0, 1500", "1500, 0"})
    void shouldBeginOverTcpIfADirectionIsBlocked(final int toServer, final int toClient) throws Exception {
        startSource(TcpFallback.AUTO);
        gateway.mtuToServer = toServer;
        gateway.mtuToClient = toClient;
        startSink("sink", TcpFallback.AUTO);
        replicate();
        assertEquals("TCP, because UDP is blocked", path().text());
    }

    @ParameterizedTest
    @CsvSource({"0, true", "150, true", "1300, false"})
    @Tag("slow")
    void shouldStepDownIfProbesPassButDataIsLost(final int dataLimit, final boolean usesTcp) throws Exception {
        startSource(TcpFallback.AUTO);
        gateway.dataLimit = dataLimit;
        startSink("sink", TcpFallback.AUTO);
        replicate();
        await(path -> path.usesTcp() == usesTcp && (usesTcp || path.receiveMtu() == 1_280));
        assertEquals(0, logged("handshake") + logged("did not open"), sinkLog::toString);
    }

    @ParameterizedTest
    @CsvSource({"ALWAYS, AUTO", "AUTO, ALWAYS"})
    void shouldSendNoUdpIfOneEndForcesTcp(final TcpFallback source, final TcpFallback sink) throws Exception {
        startSource(source);
        startSink("sink", sink);
        replicate();
        assertEquals("TCP", path().text());
        assertEquals(0, gateway.toServerBytes.get() + gateway.toClientBytes.get());
    }

    @ParameterizedTest
    @CsvSource({
        "NEVER, ALWAYS, Remove --tcp always here",
        "ALWAYS, NEVER, Remove --tcp never here",
        "NEVER, AUTO, 'UDP is blocked, and one end forbids TCP. Allow UDP port'"
    })
    void shouldNameTheSettingThatPreventsAConnection(
            final TcpFallback source, final TcpFallback sink, final String message) throws Exception {
        startSource(source);
        gateway.mtu(0);
        startSink("sink", sink);
        Turns.until(() -> !sinkLog.isEmpty(), agents.toArray(Agent[]::new));
        assertTrue(sinkLog.getFirst().contains(message), sinkLog::toString);
    }

    @Test
    @Tag("slow")
    void shouldNameUdpIfDataIsLostAndTcpIsForbidden() throws Exception {
        startSource(TcpFallback.AUTO);
        gateway.dataLimit = 0;
        startSink("sink", TcpFallback.NEVER);
        Turns.until(() -> !sinkLog.isEmpty(), agents.toArray(Agent[]::new));
        assertTrue(sinkLog.getFirst().contains("Allow UDP port"), sinkLog::toString);
    }

    @Test
    void shouldCheckAWorkingPath() throws Exception {
        startSource(TcpFallback.AUTO);
        gateway.mtuToServer = 1_420;
        final PathReport report = PathCheck.run(client("sink", TcpFallback.NEVER, "read:orders"), endpoint());
        assertEquals("source", report.node());
        assertEquals("venation link source", report.command());
        assertNull(report.missingPermission());
        assertEquals(
                List.of(1_420, 1_500),
                List.of(report.status().sendMtu(), report.status().receiveMtu()));
        assertTrue(report.status().hasNat() && report.status().roundTripNs() > 0, report::toString);
        assertFalse(report.local().equals(report.observed()));
        assertEquals(report.sentCount(), report.returnedCount());
    }

    @Test
    void shouldFindTheBlockedDirectionAndTheMissingPermission() throws Exception {
        startSource(TcpFallback.AUTO);
        gateway.mtuToClient = 0;
        final PathReport report = PathCheck.run(client("sink", TcpFallback.NEVER, "read:prices"), endpoint());
        assertEquals("read:STREAM", report.missingPermission());
        assertEquals(PathStatus.Udp.BLOCKED, report.status().udp());
        assertEquals(TcpFallback.AUTO, report.tcp());
        assertTrue(report.arrivedCount() > 0, report::toString);
        assertEquals(0, report.returnedCount());
    }
}
