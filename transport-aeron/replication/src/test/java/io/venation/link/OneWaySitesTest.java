package io.venation.link;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.ShownExamples;
import io.venation.SmallProfile;
import io.venation.aeron.EncryptedReceiver;
import io.venation.aeron.FreePort;
import io.venation.aeron.LatticePlane;
import io.venation.aeron.PlaneContext;
import io.venation.journal.Retention;
import io.venation.log.Log;
import io.venation.log.Site;
import io.venation.message.MessageHandler;
import io.venation.security.KeyDirectory;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Tests a site that only listens and one that only connects, with the examples of the documents. */
@SmallProfile
@Timeout(120)
final class OneWaySitesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Acknowledgement DURABLE = new Acknowledgement.Durable();

    private final String addressA = FreePort.findAddress();
    private final String addressB = FreePort.findAddress();
    private final List<String> errors = new CopyOnWriteArrayList<>();
    private final List<String> received = new ArrayList<>();
    private final MessageHandler handler =
            (buffer, offset, length, _) -> received.add(buffer.getStringWithoutLengthUtf8(offset, length));

    private KeyDirectory siteA;
    private KeyDirectory siteB;
    private Path ordersA;
    private Path ordersB;

    @BeforeEach
    void trust(@TempDir final Path folder) throws IOException {
        siteA = new KeyDirectory(folder.resolve("a/keys"));
        siteB = new KeyDirectory(folder.resolve("b/keys"));
        siteA.trust("site-b", siteB.key().id(), addressB, "read:orders");
        siteB.trust("site-a", siteA.key().id(), addressA, "read:orders");
        ordersA = folder.resolve("a/orders");
        ordersB = folder.resolve("b/orders");
    }

    private LatticePlane launch() throws IOException {
        return LatticePlane.launch(new PlaneContext()
                .closeTimeoutNs(TIMEOUT.toNanos())
                .errorHandler(error -> errors.add(error.getMessage())));
    }

    private Site source(final LatticePlane plane) throws IOException {
        return Site.builder(ordersA.getParent()).plane(plane).keys(siteA).listen(addressA).stream(ordersA)
                .create(true)
                .start();
    }

    private Site.Builder sink(final LatticePlane plane) {
        return Site.builder(ordersB.getParent()).plane(plane).keys(siteB).peer("site-a").stream(ordersB);
    }

    private static void write(final Path directory, final String text) throws IOException {
        try (LinkMessageWriter writer = LinkMessageWriter.open(directory, DURABLE, Retention.ALL)) {
            offer(writer, writer.recoveredPosition() + 1, text);
        }
    }

    private static void offer(final LinkMessageWriter writer, final long position, final String text) {
        assertTrue(writer.offer(new UnsafeBuffer(text.getBytes(UTF_8)), 0, text.length(), position) > 0);
    }

    private List<String> read(final Path directory) throws IOException {
        received.clear();
        try (LinkMessageReader reader = LinkMessageReader.open(directory).readUnacknowledged()) {
            while (reader.next() < reader.end()) {
                assertTrue(reader.poll(handler, 100) >= 0);
            }
        }
        return received;
    }

    private static void send(
            final KeyDirectory keys,
            final String address,
            final Path directory,
            final Application<LinkMessageWriter> application)
            throws Exception {
        final Path home = directory.getParent();
        // begin source
        final Acknowledgement replicated = new Acknowledgement.Replicated(1);
        final Site.Builder builder = Site.builder(home).keys(keys).listen(address);
        try (Site _ = builder.stream(directory).create(true).start();
                LinkMessageWriter writer = LinkMessageWriter.open(directory, replicated, Retention.ALL)) {
            application.run(writer);
        }
        // end
    }

    private void receive(
            final KeyDirectory keys, final Path directory, final Application<LinkMessageReader> application)
            throws Exception {
        final Path home = directory.getParent();
        // begin sink
        final Site.Builder builder = Site.builder(home).keys(keys).peer("site-a");
        try (Site site = builder.stream(directory).start()) {
            site.awaitCaughtUp(Duration.ofMinutes(1)); // the first connection creates the journal
            try (LinkMessageReader reader = LinkMessageReader.open(directory)) {
                application.run(reader);
            }
        }
        // end
    }

    private interface Application<T> {
        void run(T end) throws Exception;
    }

    @Test
    void shouldRunAndShowTheExamples() throws Exception {
        send(
                siteA,
                addressA,
                ordersA,
                writer -> receive(siteB, ordersB, reader -> {
                    assertTrue(writer.awaitAcknowledged(
                            writer.offer(new UnsafeBuffer("tea".getBytes(UTF_8)), 0, 3), TIMEOUT));
                    assertEquals(1, reader.poll(handler, 1));
                }));
        assertEquals(List.of("tea"), received);
        ShownExamples.assertShown(getClass(), "source", "docs/reference/link.md");
        ShownExamples.assertShown(getClass(), "sink", "docs/reference/link.md");
    }

    @Test
    @Tag("slow")
    void shouldReplicateTheLastMessageAtCloseAndAfterARestart() throws Exception {
        final String last = "x".repeat(5_000_000);
        try (LatticePlane a = launch();
                LatticePlane b = launch();
                Site sink = sink(b).start()) {
            try (Site _ = source(a)) {
                sink.awaitCaughtUp(TIMEOUT);
                assertEquals(List.of(), read(ordersB));
                write(ordersA, last);
            }
            assertEquals(List.of(last), read(ordersB));
            write(ordersA, "tea");
            try (Site _ = source(a)) {
                sink.awaitCaughtUp(TIMEOUT);
                assertEquals(List.of(last, "tea"), read(ordersB));
            }
        }
        assertEquals(List.of(), errors);
    }

    @Test
    @Tag("slow")
    void shouldLeadWithoutAnAddressOnlyIfTheOriginalIsLost() throws Exception {
        siteA.trust("site-b", siteB.key().id(), "", "read:orders", "promote:orders");
        siteB.trust("site-a", siteA.key().id(), addressA, "read:orders", "promote:orders");
        write(ordersA, "tea");
        try (LatticePlane a = launch();
                LatticePlane b = launch();
                Site copy = sink(b).start()) {
            try (Site _ = source(a)) {
                copy.awaitCaughtUp(TIMEOUT);
                assertTrue(failure(() -> copy.promote("orders")).contains("does not listen"));
                assertTrue(failure(() -> copy.failOver("orders")).contains("does not listen"));
                write(ordersA, "milk");
            }
            write(ordersA, "lost");
            Turns.until(() -> failure(() -> copy.promote("orders")).contains("(site-a: "));
            assertTrue(copy.failOver("orders").contains("site-a"));
            write(ordersB, "rice");
        }
        assertEquals(List.of("tea", "milk", "rice"), read(ordersB));
    }

    @Test
    void shouldNameTheStreamThatDoesNotArrive() throws Exception {
        try (LatticePlane plane = launch();
                Site _ = source(plane);
                Site copy = Site.builder(ordersB.getParent()).plane(plane).keys(siteB).peer("site-a").stream(
                                ordersB.resolveSibling("copy"))
                        .start()) {
            Turns.until(() -> failure(() -> copy.awaitCaughtUp(Duration.ofMillis(100)))
                    .contains("the stream copy, which has no journal here"));
        }
    }

    @Test
    void shouldRunWithoutKeysOnLoopback() throws Exception {
        try (Site a = Site.builder(ordersA.getParent())
                        .withoutKeys("a")
                        .listen(addressA)
                        .peer(addressB)
                        .create(true)
                        .start();
                Site b = Site.builder(ordersB.getParent())
                        .withoutKeys("b")
                        .listen(addressB)
                        .peer(addressA)
                        .start()) {
            b.log("orders");
            final Log log = a.log("orders");
            a.awaitCaughtUp(TIMEOUT);
            assertEquals(0, log.append("tea".getBytes(UTF_8)).get());
            assertEquals(List.of("tea"), read(ordersB));
        }
    }

    @Test
    void shouldRefuseSettingsThatCannotWork() throws Exception {
        try (LatticePlane plane = launch()) {
            final Supplier<Site.Builder> open =
                    () -> Site.builder(ordersA.getParent()).plane(plane).withoutKeys("a");
            assertRefused("needs keys", open.get().listen("0.0.0.0:40914"));
            assertRefused("needs keys", open.get().peer("site-b.invalid:40914"));
            assertRefused("must be HOST:PORT", open.get().peer("site-b"));
            assertRefused("must have 1..64 bytes", open.get().withoutKeys(""));
            assertRefused("need an address", open.get().peer(addressB).create(true));
            assertRefused("move together", open.get().together(true).stream(ordersB));
        }
    }

    @Test
    void shouldReleaseTheSiteIfAnotherServiceCannotStart() throws Exception {
        final Site.Builder builder = Site.builder(ordersA.getParent()).withoutKeys("a").listen(addressA).stream(ordersA)
                .create(true);
        builder.plan().preparation = _ -> {
            throw new IOException("the port is in use");
        };
        assertEquals("the port is in use", failure(builder::start));
        builder.plan().preparation = link -> link;
        try (Site site = builder.start()) {
            assertEquals(0, site.log("orders").append(new byte[1]).get());
        }
    }

    private static void assertRefused(final String reason, final Site.Builder builder) {
        final String message =
                assertThrows(IllegalArgumentException.class, builder::start).getMessage();
        assertTrue(message.contains(reason), message);
    }

    @Test
    @Tag("slow")
    void shouldCatchUpWithSeveralStreamsOnAPlaneWithoutThreads() throws Exception {
        siteA.trust("site-b", siteB.key().id(), "", "read:orders", "read:prices");
        final Path pricesA = ordersA.resolveSibling("prices");
        final Path pricesB = ordersB.resolveSibling("prices");
        write(ordersA, "tea");
        write(pricesA, "4");
        try (LatticePlane plane = LatticePlane.launch(new PlaneContext().usesInvoker(true));
                Site _ = source(plane);
                Site sink = sink(plane).stream(pricesB).start()) {
            sink.awaitCaughtUp(TIMEOUT);
            assertEquals(List.of("tea"), read(ordersB));
            assertEquals(List.of("4"), read(pricesB));
        }
    }

    private static String failure(final Executable action) {
        return assertThrows(IOException.class, action).getMessage();
    }

    @Test
    void shouldReportABusyPortAndARefusal() throws Exception {
        siteA.remove("site-b");
        try (LatticePlane a = launch();
                LatticePlane b = launch()) {
            try (EncryptedReceiver _ = EncryptedReceiver.listen(a, siteA, addressA)) {
                assertTrue(failure(() -> source(a)).contains("cannot listen"));
            }
            try (Site _ = source(a);
                    Site sink = sink(b).start()) {
                Turns.until(
                        () -> failure(() -> sink.awaitCaughtUp(Duration.ZERO)).contains("does not trust this node"));
                siteA.trust("site-b", siteB.key().id(), "", "read:orders");
                sink.awaitCaughtUp(TIMEOUT);
            }
        }
    }
}
