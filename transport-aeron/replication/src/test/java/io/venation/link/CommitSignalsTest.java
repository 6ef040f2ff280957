package io.venation.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.Halves;
import io.venation.SmallProfile;
import io.venation.aeron.EmbeddedDriver;
import io.venation.aeron.FreePort;
import io.venation.aeron.LatticePlane;
import io.venation.aeron.LineOptions;
import io.venation.aeron.internal.idle.DriverTurns;
import io.venation.hashing.Kernels;
import io.venation.internal.Timers;
import io.venation.journal.Retention;
import io.venation.log.Site;
import io.venation.metrics.Metric;
import io.venation.metrics.Metrics;
import io.venation.metrics.Samples;
import io.venation.security.KeyDirectory;
import io.venation.session.NodeConnections;
import io.venation.session.SessionContext;
import io.venation.session.SessionEndpoint;
import io.venation.session.TcpFallback;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.SystemNanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Commits messages while each timer that could find their work lasts an hour. So a lost signal stops the test. */
@SmallProfile
@Timeout(120)
final class CommitSignalsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int CLIENT_COUNT = 3;

    enum Route {
        IPC,
        LOOPBACK,
        UDP,
        UDP_WITH_KEYS,
        LOOPBACK_WITH_KEYS,
        TCP_WITH_KEYS
    }

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final List<DriverTurns> drivers = new ArrayList<>();
    private final int port = FreePort.find();

    @TempDir
    private Path folder;

    private KeyDirectory keysA;
    private KeyDirectory keysB;
    private Path original;
    private Path copy;

    private <T extends AutoCloseable> T own(final T resource) {
        resources.push(resource);
        return resource;
    }

    private void prepare(final Route route) throws IOException {
        System.setProperty(
                LineOptions.LOOPBACK_PROPERTY, Boolean.toString(!route.name().startsWith("LOOPBACK")));
        System.setProperty(TcpFallback.PROPERTY, route == Route.TCP_WITH_KEYS ? "always" : "never");
        keysA = new KeyDirectory(folder.resolve("a/keys"));
        keysB = new KeyDirectory(folder.resolve("b/keys"));
        keysA.trust("b", keysB.key().id(), FreePort.findAddress(), "read:orders", "promote:orders");
        keysB.trust("a", keysA.key().id(), "127.0.0.1:" + port, "read:orders", "promote:orders");
        original = folder.resolve("a/orders");
        copy = folder.resolve("b/orders");
    }

    @AfterEach
    void close() {
        System.clearProperty(LineOptions.LOOPBACK_PROPERTY);
        System.clearProperty(TcpFallback.PROPERTY);
        Timers.prolong(0);
        drivers.forEach(DriverTurns::onChange); // ends all sleeps
        CloseHelper.closeAll(resources);
    }

    private EmbeddedDriver launch() throws IOException {
        final EmbeddedDriver driver = own(EmbeddedDriver.launch());
        drivers.add(DriverTurns.of(driver.aeron()));
        return driver;
    }

    private SessionContext context(final EmbeddedDriver driver, final KeyDirectory keys) {
        return SessionContext.of(
                driver.aeron(),
                Kernels.select(),
                keys == null ? null : own(new NodeConnections(driver, keys, SystemNanoClock.INSTANCE)));
    }

    private void run(final EmbeddedDriver driver, final Agent agent) {
        AgentRunner.startOnThread(
                own(new AgentRunner(driver.newIdleStrategy(), EmbeddedDriver::logError, null, agent)));
    }

    @ParameterizedTest
    @EnumSource
    void shouldCommitBesideAService(final Route route) throws Exception {
        prepare(route);
        final boolean hasKeys = route.name().endsWith("KEYS");
        final EmbeddedDriver a = launch();
        final EmbeddedDriver b = route == Route.IPC ? a : launch();
        final SessionEndpoint listening =
                route == Route.IPC ? SessionEndpoint.ipc() : SessionEndpoint.at("127.0.0.1", port);
        final SessionEndpoint target = route == Route.IPC ? listening : SessionEndpoint.to("127.0.0.1", port, 0);
        run(
                a,
                Halves.source(
                        context(a, hasKeys ? keysA : null),
                        listening,
                        new Halves.Served(original, Retention.ALL, 0, a::lineStatus, _ -> {})));
        run(
                b,
                Halves.sink(
                        context(b, hasKeys ? keysB : null),
                        () -> target,
                        new Halves.Copied(copy, "b", false, false, Retention.ALL, _ -> {})));
        // Under another name, the source cannot tell the writer from one in another process.
        commit(Files.createSymbolicLink(folder.resolve("orders"), original));
    }

    @ParameterizedTest
    @EnumSource(names = ".*KEYS", mode = EnumSource.Mode.MATCH_ALL)
    void shouldCommitInAnEmbeddedSite(final Route route) throws Exception {
        prepare(route);
        startEmbeddedSites();
        commit(original);
        assertEquals(141, count(copy, Metric.LINK_MESSAGES_TOTAL));
        assertTrue(count(copy, Metric.LINK_FSYNC_SECONDS) > 50);
        assertEquals(0, count(copy, Metric.LINK_COMMIT_SECONDS));
        Turns.until(() -> count(original, Metric.LINK_COMMIT_SECONDS) == count(copy, Metric.LINK_DURABLE_FRAMES_TOTAL));
    }

    private void startEmbeddedSites() throws IOException {
        final LatticePlane a = own(LatticePlane.launch());
        final LatticePlane b = own(LatticePlane.launch());
        drivers.addAll(List.of(
                DriverTurns.of(a.driver().aeron()), DriverTurns.of(b.driver().aeron())));
        own(Site.builder(folder.resolve("home-a")).plane(a).keys(keysA).listen("127.0.0.1:" + port).stream(original)
                .create(true)
                .start());
        own(Site.builder(folder.resolve("home-b")).plane(b).keys(keysB).peer("a").stream(copy)
                .start());
    }

    /** The commits pass the end of a term, the start of the sink's counters, and several signatures. */
    @Test
    @Tag("nightly")
    void shouldCommitPastThePeriodicWork() throws Exception {
        prepare(Route.UDP_WITH_KEYS);
        startEmbeddedSites();
        final LinkMessageWriter writer = openWithoutTimers(original);
        for (int i = 0; i < 50; i++) {
            commit(writer, 100);
            drivers.forEach(DriverTurns::wake); // only the driver's own thread tells its clients that it is alive
        }
        assertEquals(5_001, writer.acknowledgedCount());
    }

    /** Returns a counter, or the number of the values in a histogram. */
    private static double count(final Path directory, final Metric metric) {
        try (Metrics metrics = new Metrics(List.of(new LinkMetrics(directory)))) {
            return metrics.read()
                    .values()
                    .getOrDefault(metric, Map.of())
                    .getOrDefault(metric.isHistogram() ? Map.of(Samples.LIMIT, "+Inf") : Map.of(), 0.0);
        }
    }

    private LinkMessageWriter openWithoutTimers(final Path directory) throws Exception {
        final LinkMessageWriter writer =
                own(LinkMessageWriter.open(directory, new Acknowledgement.Replicated(1), Retention.ALL));
        commit(writer, 1);
        Turns.until(() -> drivers.stream().allMatch(DriverTurns::isSignalled));
        Timers.prolong(TimeUnit.HOURS.toNanos(1));
        return writer;
    }

    private void commit(final Path directory) throws Exception {
        final LinkMessageWriter writer = openWithoutTimers(directory);
        commit(writer, 50);
        final Callable<Void> client = () -> commit(writer, 30);
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (final Future<Void> done : threads.invokeAll(Collections.nCopies(CLIENT_COUNT, client))) {
                done.get();
            }
        }
        try (LinkMessageReader reader = LinkMessageReader.open(copy)) {
            assertEquals(51 + 30 * CLIENT_COUNT, reader.end());
        }
    }

    private static Void commit(final LinkMessageWriter writer, final int count) throws InterruptedException {
        for (int i = 0; i < count; i++) {
            final long startNs = System.nanoTime();
            assertTrue(
                    writer.awaitAcknowledged(writer.offer(new UnsafeBuffer(new byte[8]), 0, 8), TIMEOUT),
                    "commit " + i);
            assertTrue(System.nanoTime() - startNs < TIMEOUT.toNanos(), "only its timeout has ended commit " + i);
        }
        return null;
    }
}
