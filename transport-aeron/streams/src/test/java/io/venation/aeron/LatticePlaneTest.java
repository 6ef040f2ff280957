package io.venation.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.ChannelUri;
import io.aeron.Publication;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.exceptions.DriverTimeoutException;
import io.venation.TestJvm;
import io.venation.aeron.internal.ChannelProfile;
import io.venation.aeron.internal.encryption.ChannelKeys;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.R96Rule;
import io.venation.metrics.Metric;
import io.venation.metrics.Metrics;
import io.venation.receipt.Suite;
import io.venation.security.internal.DatagramKeys;
import io.venation.transfer.Turns;
import io.venation.tuning.Profile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the settings and their checks, the completed channels, the counters and events, and the end of a plane. */
final class LatticePlaneTest {
    @TempDir
    private Path folder;

    /** Properties from Maven, such as venation.kills. Later test classes read them. */
    private final Set<String> givenProperties = System.getProperties().stringPropertyNames();

    @AfterEach
    void clear() {
        System.getProperties().stringPropertyNames().stream()
                .filter(name -> name.startsWith("venation.") && !givenProperties.contains(name))
                .forEach(System::clearProperty);
    }

    private static String refusal(final Consumer<PlaneContext> setting) {
        final PlaneContext context = new PlaneContext();
        setting.accept(context);
        return assertThrows(IllegalArgumentException.class, context::conclude).getMessage();
    }

    /** The handler runs on the thread of the client. It waits until the closing thread keeps waiting for it, or has returned. */
    @Test
    void shouldWaitForItsThreadsIfAnInterruptedThreadClosesIt() throws Exception {
        final LatticePlane plane = LatticePlane.launch(new PlaneContext());
        final AtomicBoolean hasEnded = new AtomicBoolean();
        final FutureTask<List<Boolean>> result = new FutureTask<>(() -> {
            Thread.currentThread().interrupt();
            plane.close();
            return List.of(hasEnded.get(), Thread.interrupted());
        });
        final Thread closer = new Thread(result);
        final long counter = plane.aeron().asyncAddCounter(1_000, "probe");
        Turns.until(() ->
                plane.aeron().getCounter(counter) != null); // before its thread runs, the closer would run the handler
        plane.aeron().addCloseHandler(() -> {
            for (int waitingCount = 0; !result.isDone() && waitingCount < 100; ) {
                Thread.interrupted(); // otherwise the pause would end at once
                LockSupport.parkNanos(1_000_000);
                waitingCount = closer.getState() == Thread.State.TIMED_WAITING ? waitingCount + 1 : 0;
            }
            hasEnded.set(true);
        });
        closer.start();
        assertEquals(List.of(true, true), result.get());
    }

    @Test
    void shouldNameTheSettingAndItsRange() {
        assertEquals(
                "mtuLength=1441: must be 0 (fits the channel) or a multiple of 32 from 256 to 65472",
                refusal(context -> context.mtuLength(1_441)));
        assertEquals(
                "termLength=262144: must be a power of two from 524288 to 1073741824",
                refusal(context -> context.termLength(262_144)));
        assertEquals(
                "termLength=524289: must be a power of two from 524288 to 1073741824",
                refusal(context -> context.termLength(524_289)));
        assertEquals(
                "windowLength=1: must be 0 (as much as this machine grants) or at least 65536",
                refusal(context -> context.windowLength(1)));
        assertEquals("sealWorkers=-1: must be 0..64", refusal(context -> context.sealWorkers(-1)));
        assertEquals("verifyWorkers=65: must be 0..64", refusal(context -> context.verifyWorkers(65)));
        assertTrue(refusal(context -> context.firstSequence(-1)).startsWith("firstSequence=-1: must be 0.."));
        assertEquals(
                "claimDeadlineNs=-1: must be ≥ 0 (0: no deadline)", refusal(context -> context.claimDeadlineNs(-1)));
        assertEquals("closeTimeoutNs=-2: must be ≥ 0", refusal(context -> context.closeTimeoutNs(-2)));
        assertEquals(
                "suite",
                assertThrows(NullPointerException.class, () -> new PlaneContext().suite(null))
                        .getMessage());
    }

    @Test
    void shouldLeaveNothingWhenTheLaunchFails() throws IOException {
        final String property = "aeron.multicast.FlowControl.supplier";
        System.setProperty(property, "no.such.Class");
        try {
            assertThrows(ClassNotFoundException.class, LatticePlane::launch);
        } finally {
            System.clearProperty(property);
        }
        final String name = "venation-" + ProcessHandle.current().pid() + "-";
        for (final Path place : List.of(Path.of("/dev/shm"), Path.of(System.getProperty("java.io.tmpdir")))) {
            if (Files.isDirectory(place)) {
                try (var entries = Files.list(place)) {
                    assertEquals(
                            List.of(),
                            entries.filter(entry ->
                                            entry.getFileName().toString().startsWith(name))
                                    .toList());
                }
            }
        }
    }

    @Test
    @Timeout(60)
    void shouldTellThatAnExternalDriverHasStopped() throws InterruptedException {
        final String directory = folder.resolve("driver").toString();
        final List<Throwable> errors = new CopyOnWriteArrayList<>();
        final PlaneContext context =
                new PlaneContext().aeronDirectoryName(directory).errorHandler(errors::add);
        final MediaDriver driver = MediaDriver.launch(
                new MediaDriver.Context().aeronDirectoryName(directory).dirDeleteOnShutdown(true));
        try (LatticePlane plane = LatticePlane.connect(context)) {
            final FrameSubscription subscription = plane.addSubscription("aeron:ipc", 1);
            assertFalse(plane.isClosed());
            driver.close();
            while (!plane.isClosed()) {
                Thread.sleep(10);
            }
            assertTrue(subscription.isClosed());
            assertInstanceOf(DriverTimeoutException.class, errors.getFirst());
        } finally {
            driver.close();
        }
    }

    @Test
    void shouldTakeEverySettingFromItsProperty() {
        final String defaults = new PlaneContext().toString();
        assertEquals(
                "PlaneContext{profile=default{ipc.term=16m, loopback.term=4m, loopback.mtu=62400, batch=16, idle=backoff,"
                        + " threads=shared}, aeronDirectoryName=null, threadingMode=SHARED, mtuLength=0, termLength=0,"
                        + " windowLength=0, suite=mod96+blake3, verifyMode=EAGER, sealWorkers=0, verifyWorkers=0,"
                        + " requiresContinuity=false, firstSequence=0, claimDeadlineNs=0,"
                        + " isOpen=false, receiveLimits=ReceiveLimits[termLength=67108864, memoryBytes=4294967296],"
                        + " closeTimeoutNs=5000000000, errorHandler=, nanoClock=}",
                defaults.replaceAll("(errorHandler|nanoClock)=[^,}]*", "$1="));
        System.setProperty(PlaneContext.AERON_DIRECTORY_PROPERTY, "/d");
        System.setProperty(PlaneContext.THREADING_MODE_PROPERTY, "DEDICATED");
        System.setProperty(PlaneContext.MTU_LENGTH_PROPERTY, "8k");
        System.setProperty(PlaneContext.TERM_LENGTH_PROPERTY, "64m");
        System.setProperty(PlaneContext.WINDOW_LENGTH_PROPERTY, "1m");
        System.setProperty(PlaneContext.SUITE_PROPERTY, "mix17+sha3");
        System.setProperty(PlaneContext.VERIFY_MODE_PROPERTY, "DEFERRED");
        System.setProperty(PlaneContext.SEAL_WORKERS_PROPERTY, "2");
        System.setProperty(PlaneContext.VERIFY_WORKERS_PROPERTY, "3");
        System.setProperty(PlaneContext.CONTINUITY_PROPERTY, "true");
        System.setProperty(PlaneContext.FIRST_SEQUENCE_PROPERTY, "7");
        System.setProperty(PlaneContext.CLAIM_DEADLINE_PROPERTY, "2ms");
        System.setProperty(PlaneContext.CLOSE_TIMEOUT_PROPERTY, "1s");
        System.setProperty(PlaneContext.OPEN_PROPERTY, "true");
        System.setProperty(ReceiveLimits.TERM_LENGTH_PROPERTY, "16m");
        System.setProperty(ReceiveLimits.MEMORY_PROPERTY, "1g");
        final PlaneContext context = new PlaneContext().conclude();
        assertEquals("/d", context.aeronDirectoryName());
        assertEquals(ThreadingMode.DEDICATED, context.threadingMode());
        assertEquals(8_192, context.mtuLength());
        assertEquals(64 << 20, context.termLength());
        assertEquals(1 << 20, context.windowLength());
        assertEquals(new Suite(R96Rule.MIX17, DigestAlgorithm.SHA3_256), context.suite());
        assertEquals(VerifyMode.DEFERRED, context.verifyMode());
        assertEquals(2, context.sealWorkers());
        assertEquals(3, context.verifyWorkers());
        assertTrue(context.requiresContinuity());
        assertEquals(7, context.firstSequence());
        assertEquals(2_000_000, context.claimDeadlineNs());
        assertEquals(1_000_000_000, context.closeTimeoutNs());
        assertTrue(context.isOpen());
        assertEquals(new ReceiveLimits(16 << 20, 1 << 30), context.receiveLimits());
        assertTrue(context.toString().contains("suite=mix17+sha3, verifyMode=DEFERRED"), context::toString);
        System.setProperty(PlaneContext.VERIFY_MODE_PROPERTY, "OFF");
        assertEquals(
                "venation.verify.mode=OFF: must be one of [EAGER, DEFERRED, OFF_UNVERIFIED]",
                assertThrows(IllegalArgumentException.class, PlaneContext::new).getMessage());
        System.clearProperty(PlaneContext.VERIFY_MODE_PROPERTY);
        for (final String property : List.of(PlaneContext.CONTINUITY_PROPERTY, PlaneContext.SEAL_WORKERS_PROPERTY)) {
            System.setProperty(property, "yes");
            assertTrue(assertThrows(IllegalArgumentException.class, PlaneContext::new)
                    .getMessage()
                    .startsWith(property + "=yes: must be "));
            System.clearProperty(property);
        }
        System.setProperty(PlaneContext.SUITE_PROPERTY, "md5");
        assertTrue(assertThrows(IllegalArgumentException.class, PlaneContext::new)
                .getMessage()
                .startsWith("venation.suite=md5: must be one of [mod96+blake3, mix17+blake3, algebraic+blake3"));
    }

    private static Map<String, String> parameters(final String channel) {
        final Map<String, String> parameters = new HashMap<>();
        ChannelUri.parse(channel).forEachParameter(parameters::put);
        return parameters;
    }

    @Test
    void shouldAddToAChannelOnlyWhatItLacks() {
        final PlaneContext context = new PlaneContext().windowLength(1 << 20).conclude();
        assertEquals(
                Map.of("mtu", "12480", "term-length", "16777216"),
                parameters(ChannelProfile.publicationChannel("aeron:ipc", context)));
        assertEquals(
                Map.of("mtu", "62400", "term-length", "4194304", "endpoint", "127.0.0.1:40123"),
                parameters(ChannelProfile.publicationChannel("aeron:udp?endpoint=127.0.0.1:40123", context)));
        assertEquals(
                "62400",
                parameters(ChannelProfile.publicationChannel("aeron:udp?endpoint=[::1]:1", context))
                        .get("mtu"));
        assertEquals(
                "1440",
                parameters(ChannelProfile.publicationChannel("aeron:udp?endpoint=192.0.2.1:1", context))
                        .get("mtu"));
        assertEquals(
                "1440",
                parameters(ChannelProfile.publicationChannel(
                                "aeron:udp?control=192.0.2.1:1|control-mode=dynamic", context))
                        .get("mtu"));
        assertEquals(
                Map.of("mtu", "8k", "term-length", "1m", "alias", "x"),
                parameters(ChannelProfile.publicationChannel("aeron:ipc?mtu=8k|term-length=1m|alias=x", context)));
        assertEquals(
                "term-length=64k: must be a power of two from 524288 to 1073741824",
                assertThrows(
                                IllegalArgumentException.class,
                                () -> ChannelProfile.publicationChannel("aeron:ipc?term-length=64k", context))
                        .getMessage());
        assertEquals(Map.of(), parameters(ChannelProfile.subscriptionChannel("aeron:ipc", context)));
        assertEquals(
                Map.of("endpoint", "127.0.0.1:0", "so-rcvbuf", "1048576", "rcv-wnd", "1048576"),
                parameters(ChannelProfile.subscriptionChannel("aeron:udp?endpoint=127.0.0.1:0", context)));
        assertEquals(
                Map.of("endpoint", "127.0.0.1:0", "so-rcvbuf", "128k", "rcv-wnd", "131072"),
                parameters(
                        ChannelProfile.subscriptionChannel("aeron:udp?endpoint=127.0.0.1:0|so-rcvbuf=128k", context)));
        assertEquals(
                "aeron-spy:aeron:udp?endpoint=127.0.0.1:1",
                ChannelProfile.subscriptionChannel("aeron-spy:aeron:udp?endpoint=127.0.0.1:1", context));
        assertEquals(
                "8192",
                parameters(ChannelProfile.publicationChannel("aeron:ipc", context.mtuLength(8_192)))
                        .get("mtu"));
    }

    private static void exchange(final FramePublication publication, final FrameSubscription subscription)
            throws Exception {
        Turns.until(() -> publication.isConnected() && subscription.isConnected());
        final Recorder recorder = new Recorder();
        final FrameBatch batch = new FrameBatch();
        assertTrue(publication.tryClaim(batch, 16) >= 0);
        for (int i = 0; i < batch.count(); i++) {
            batch.frame(i).buffer().putLong(0, i);
            batch.payloadLength(i, 8);
        }
        Turns.until(() -> batch.commit() >= 0);
        Turns.until(() -> {
            subscription.poll(recorder.each, 100);
            return recorder.events.size() == 16;
        });
        assertEquals("frame 15", recorder.events.getLast());
    }

    @Test
    @Tag("slow")
    void shouldEndItsStreamsWhenTheDriverGoesAndBeginAgainOnTheNext() throws Exception {
        final String directory = folder.resolve("driver").toString();
        for (int life = 1; life <= 2; life++) {
            final List<Throwable> errors = new CopyOnWriteArrayList<>();
            final PlaneContext context = new PlaneContext()
                    .aeronDirectoryName(directory)
                    .termLength(TestStream.TERM_LENGTH)
                    .errorHandler(errors::add);
            final MediaDriver driver = MediaDriver.launch(new MediaDriver.Context()
                    .aeronDirectoryName(directory)
                    .threadingMode(ThreadingMode.SHARED)
                    .dirDeleteOnShutdown(true));
            try (LatticePlane plane = LatticePlane.connect(context)) {
                final FrameSubscription subscription = plane.addSubscription("aeron:ipc", 7);
                final FramePublication publication = plane.addPublication("aeron:ipc", 7);
                exchange(publication, subscription);
                final FrameBatch batch = new FrameBatch();
                assertTrue(publication.tryClaim(batch, 4) >= 0);
                driver.close();
                Turns.until(publication::isClosed);
                batch.frame(0).buffer().putLong(0, 1); // the term is still mapped
                assertEquals(Publication.CLOSED, batch.commit());
                assertEquals(Publication.CLOSED, publication.tryClaim(batch, 1));
                assertEquals(0, subscription.poll(new Recorder().each, 1));
                assertEquals(16, subscription.counters().framesVerified());
                Turns.until(() -> !errors.isEmpty());
            } finally {
                driver.close();
            }
        }
    }

    @Test
    void shouldShowItsCountersToAeronStatAndTakeThemAway() throws Exception {
        final String directory = folder.resolve("driver").toString();
        try (MediaDriver driver = MediaDriver.launch(new MediaDriver.Context()
                        .aeronDirectoryName(directory)
                        .threadingMode(ThreadingMode.SHARED)
                        .dirDeleteOnShutdown(true));
                LatticePlane plane = LatticePlane.connect(
                        new PlaneContext().aeronDirectoryName(directory).termLength(TestStream.TERM_LENGTH))) {
            final FrameSubscription subscription = plane.addSubscription("aeron:ipc", 7);
            final FramePublication publication = plane.addPublication("aeron:ipc", 7);
            exchange(publication, subscription);
            final Map<String, Long> counters = counters(driver);
            assertEquals(
                    16,
                    counters.get("venation frames sealed: stream 7 session " + publication.sessionId() + " "
                            + publication.channel()));
            assertEquals(16, counters.get("venation frames verified: stream 7 aeron:ipc"));
            assertEquals(16 * 8, counters.get("venation payload bytes verified: stream 7 aeron:ipc"));
            assertEquals(
                    0, counters.get("venation rejected, bytes after the payload are not zero: stream 7 aeron:ipc"));
            subscription.close();
            publication.close();
            Turns.until(() -> counters(driver).keySet().stream().noneMatch(label -> label.startsWith("venation")));
            assertEquals(16, subscription.counters().framesVerified(), "kept in memory");
        }
    }

    private static Map<String, Long> counters(final MediaDriver driver) {
        final Map<String, Long> counters = new HashMap<>();
        driver.context().countersManager().forEach((value, counterId, label) -> counters.put(label, value));
        return counters;
    }

    @Test
    @Tag("slow")
    void shouldSayWhereNoDriverRuns() throws Exception {
        final Process process = new ProcessBuilder(TestJvm.shortLived(
                        "-Daeron.driver.timeout=10", // Aeron reads this property only once in a process
                        DoomedProcess.class.getName(),
                        folder.resolve("nobody").toString(),
                        "aeron:ipc",
                        "1",
                        DoomedProcess.Point.JOINED.name(),
                        "1",
                        "0",
                        Files.write(folder.resolve("progress"), new byte[Long.BYTES])
                                .toString()))
                .start();
        final String error = new String(process.getErrorStream().readAllBytes());
        assertEquals(1, process.waitFor(), error);
        assertTrue(error.contains(DriverTimeoutException.class.getName()), error);
    }

    @Test
    void shouldRefuseOpenChannelsToOtherMachines() throws Exception {
        final List<String> channels = List.of(
                "aeron:udp?endpoint=0.0.0.0:0",
                "aeron:udp?endpoint=192.0.2.1:4000",
                "aeron:udp?endpoint=no-such-host.invalid:4000",
                "aeron:udp?control=0.0.0.0:0|control-mode=dynamic",
                "aeron:udp?control-mode=manual|tags=7");
        try (LatticePlane plane = LatticePlane.launch()) {
            for (final String channel : channels) {
                final String message = assertThrows(
                                IllegalArgumentException.class, () -> plane.addSubscription(channel, 1), channel)
                        .getMessage();
                assertTrue(message.contains("set isOpen to true"), message);
                assertThrows(IllegalArgumentException.class, () -> plane.addPublication(channel, 1), channel);
            }
        }
        try (LatticePlane plane = LatticePlane.launch(new PlaneContext().isOpen(true))) {
            assertFalse(plane.addSubscription(channels.getFirst(), 1).isClosed());
        }
    }

    /** Such a driver would ignore the keys of a channel, and send everything in the clear. */
    @Test
    void shouldRefuseEncryptedChannelsOfAnExternalDriver() throws Exception {
        final String directory = folder.resolve("driver").toString();
        try (MediaDriver _ = MediaDriver.launch(new MediaDriver.Context()
                        .aeronDirectoryName(directory)
                        .threadingMode(ThreadingMode.SHARED)
                        .dirDeleteOnShutdown(true));
                LatticePlane plane = LatticePlane.connect(
                        new PlaneContext().aeronDirectoryName(directory).termLength(TestStream.TERM_LENGTH))) {
            final String channel = "aeron:udp?endpoint=127.0.0.1:" + FreePort.find();
            final String sent = ChannelKeys.sendTo(channel, new DatagramKeys().add(true));
            assertThrows(IllegalStateException.class, () -> plane.addSubscription(ChannelKeys.receive(channel), 1));
            assertThrows(IllegalStateException.class, () -> plane.addPublication(sent, 1));
            assertThrows(
                    IllegalArgumentException.class, () -> plane.addPublication("aeron:udp?endpoint=192.0.2.1:4000", 1));
        }
    }

    @Test
    void shouldGoThroughLoopbackWithItsProfile() throws Exception {
        try (LatticePlane plane = LatticePlane.launch()) {
            final FrameSubscription subscription = plane.addSubscription("aeron:udp?endpoint=127.0.0.1:0", 1);
            Turns.until(() -> subscription.resolvedChannel() != null);
            final String endpoint =
                    ChannelUri.parse(subscription.resolvedChannel()).get("endpoint");
            final FramePublication publication = plane.addPublication("aeron:udp?endpoint=" + endpoint, 1);
            assertTrue(publication.channel().contains("mtu=62400"), publication::channel);
            assertTrue(subscription.channel().contains("rcv-wnd="), subscription::channel);
            exchange(publication, subscription);
            final FrameSubscription network = plane.addSubscription("aeron:udp?endpoint=127.0.0.1:0", 2);
            Turns.until(() -> network.resolvedChannel() != null);
            final String other = ChannelUri.parse(network.resolvedChannel()).get("endpoint");
            exchange(plane.addPublication("aeron:udp?mtu=1440|endpoint=" + other, 2), network);
        }
    }

    @Test
    void shouldUseAProfileBelowTheOtherSettings() throws Exception {
        final PlaneContext context = new PlaneContext(Profile.named("small")
                .with(Profile.Key.LOOPBACK_MTU, "6272")
                .with(Profile.Key.BATCH, "3")
                .with(Profile.Key.THREADS, "shared-network"));
        assertEquals(ThreadingMode.SHARED_NETWORK, context.threadingMode());
        assertEquals(
                Map.of("mtu", "6272", "term-length", "1048576", "endpoint", "127.0.0.1:1"),
                parameters(ChannelProfile.publicationChannel("aeron:udp?endpoint=127.0.0.1:1", context)));
        assertEquals(
                Map.of("mtu", "1440", "term-length", "16777216", "endpoint", "192.0.2.1:1"),
                parameters(ChannelProfile.publicationChannel("aeron:udp?endpoint=192.0.2.1:1", context)));
        try (LatticePlane plane = LatticePlane.launch(context.termLength(2 << 20))) {
            plane.addSubscription("aeron:ipc", 1);
            final FramePublication publication = plane.addPublication("aeron:ipc", 1);
            Turns.until(publication::isConnected);
            assertEquals("2097152", parameters(publication.channel()).get("term-length"));
            final FrameBatch batch = new FrameBatch();
            assertTrue(publication.tryClaim(batch, FrameBatch.LIMIT) >= 0);
            assertEquals(3, batch.count());
        }
    }

    @Test
    void shouldCountRejectedFramesByReasonUntilItIsClosed() throws Exception {
        final Metrics metrics;
        try (TestStream stream = new TestStream()) {
            metrics = stream.plane.metrics();
            final FrameSubscription subscription = stream.subscribe(TestStream.WHOLE);
            TestStream.offer(
                    stream.foreign(TestStream.WHOLE),
                    TestStream.flipped(TestStream.sealed(1, 0), SealedFrameLayout.FRAME_OFFSET));
            Turns.until(() -> subscription.poll(new Recorder().each, 1) == 1);
            final Map<String, Double> rejected = new HashMap<>();
            metrics.read()
                    .values()
                    .get(Metric.REJECTED_FRAMES_TOTAL)
                    .forEach((labels, count) -> rejected.put(labels.get("reason"), count));
            rejected.values().removeIf(count -> count == 0);
            assertEquals(Map.of("digest", 1.0), rejected);
        }
        assertEquals(Map.of(), metrics.read().values(), "the counters are unmapped");
    }

    @Test
    void shouldWriteFlightRecorderEvents() throws Exception {
        final Path file = folder.resolve("recording.jfr");
        try (Recording recording = new Recording();
                TestStream stream = new TestStream()) {
            recording.enable("io.venation.Metric").with("period", "endChunk");
            recording.start();
            final FrameSubscription subscription = stream.subscribe(TestStream.WHOLE);
            final FramePublication publication = stream.publish(TestStream.WHOLE);
            exchange(publication, subscription);
            recording.stop();
            recording.dump(file);
            final Map<String, Double> values = new HashMap<>();
            for (final RecordedEvent event : RecordingFile.readAllEvents(file)) {
                if (event.getString("labels").startsWith("stream=stream " + stream.streamId + " ")) {
                    values.put(event.getString("name"), event.getDouble("value"));
                }
            }
            values.remove("venation_back_pressure_total");
            assertEquals(
                    Map.of(
                            "venation_sent_frames_total", 16.0,
                            "venation_sent_bytes_total", 128.0,
                            "venation_verified_frames_total", 16.0,
                            "venation_verified_bytes_total", 128.0),
                    values);
        }
        assertTrue(Files.exists(file));
    }

    @Test
    void shouldWaitForSubscribersWhenItClosesAndAbortWhatIsOpen() throws Exception {
        final String directory = folder.resolve("driver").toString();
        try (MediaDriver driver = MediaDriver.launch(new MediaDriver.Context()
                        .aeronDirectoryName(directory)
                        .threadingMode(ThreadingMode.SHARED)
                        .dirDeleteOnShutdown(true));
                LatticePlane reading = LatticePlane.connect(new PlaneContext().aeronDirectoryName(directory))) {
            assertFalse(driver.aeronDirectoryName().isEmpty());
            final FrameSubscription subscription = reading.addSubscription("aeron:ipc", 1);
            final LatticePlane writing = LatticePlane.connect(new PlaneContext()
                    .aeronDirectoryName(directory)
                    .termLength(TestStream.TERM_LENGTH)
                    .closeTimeoutNs(Long.MAX_VALUE / 2));
            final FramePublication publication = writing.addPublication("aeron:ipc", 1);
            Turns.until(() -> publication.isConnected() && subscription.isConnected());
            final FrameBatch batch = new FrameBatch();
            publication.tryClaim(batch, 8);
            batch.commit();
            publication.tryClaim(batch, 4);
            final Thread closer = Thread.ofPlatform().start(writing::close);
            final Recorder recorder = new Recorder();
            Turns.until(() -> {
                assertTrue(closer.isAlive() || recorder.events.size() == 8, "closed before all was read");
                subscription.poll(recorder.each, 1);
                return recorder.events.size() == 8;
            });
            Turns.until(() -> {
                subscription.poll(recorder.each, 1);
                return !closer.isAlive();
            });
            assertEquals(8, recorder.events.size());
            assertEquals(4, publication.counters().framesAborted());
        }
    }

    @Test
    void shouldNotWaitForASubscriberThatReadsNothing() throws Exception {
        final TestStream stream = new TestStream(new PlaneContext().closeTimeoutNs(0));
        final PlaneContext context = new PlaneContext()
                .aeronDirectoryName(stream.plane.aeron().context().aeronDirectoryName());
        try (LatticePlane other = LatticePlane.connect(context)) {
            other.addSubscription(TestStream.WHOLE, stream.streamId);
            final FramePublication publication = stream.publish(TestStream.WHOLE);
            final FrameClaim claim = new FrameClaim();
            publication.tryClaim(claim);
            claim.commit();
            stream.plane.close();
            assertTrue(publication.isClosed());
        }
    }

    /** A try statement closes the publication before its plane. */
    @Test
    void shouldWaitForTheReadersOfAClosedPublication() throws Exception {
        final String directory = folder.resolve("driver").toString();
        try (MediaDriver _ = MediaDriver.launch(new MediaDriver.Context()
                        .aeronDirectoryName(directory)
                        .threadingMode(ThreadingMode.SHARED)
                        .dirDeleteOnShutdown(true));
                LatticePlane reading = LatticePlane.connect(new PlaneContext().aeronDirectoryName(directory))) {
            final FrameSubscription subscription = reading.addSubscription("aeron:ipc", 1);
            final LatticePlane writing = LatticePlane.connect(new PlaneContext()
                    .aeronDirectoryName(directory)
                    .termLength(TestStream.TERM_LENGTH)
                    .closeTimeoutNs(TimeUnit.MINUTES.toNanos(1)));
            final FramePublication publication = writing.addPublication("aeron:ipc", 1);
            Turns.until(publication::isConnected);
            final FrameClaim claim = new FrameClaim();
            publication.tryClaim(claim);
            claim.commit();
            publication.close();
            final Thread closer = Thread.ofPlatform().start(writing::close);
            Turns.until(() -> !closer.isAlive()
                    || Stream.of(closer.getStackTrace()).anyMatch(call -> "awaitDrained".equals(call.getMethodName()))
                            && closer.getState() == Thread.State.TIMED_WAITING);
            assertTrue(closer.isAlive(), "closed before the frame was read");
            Turns.until(() -> subscription.poll(new Recorder().each, 1) == 1);
            closer.join();
        }
    }

    @Test
    void shouldRefuseAChannelThatIsEncryptedForTheOtherDirection() throws Exception {
        try (LatticePlane plane = LatticePlane.launch()) {
            final String channel = "aeron:udp?endpoint=127.0.0.1:" + FreePort.find();
            final String sent = ChannelKeys.sendTo(channel, plane.keys().add(true));
            assertTrue(assertThrows(IllegalArgumentException.class, () -> plane.addSubscription(sent, 1))
                    .getMessage()
                    .endsWith("Use ChannelKeys.receive"));
            assertTrue(assertThrows(
                            IllegalArgumentException.class, () -> plane.addPublication(ChannelKeys.receive(channel), 1))
                    .getMessage()
                    .endsWith("Use ChannelKeys.sendTo"));
        }
    }

    @Test
    void shouldTakeOnlyLocalhostAndAddressesForLoopback() {
        for (final String host : List.of("localhost", "127.0.0.1", "127.8.9.1", "::1", "[::1]")) {
            assertTrue(ChannelKeys.isLoopback(host), host);
        }
        for (final String host :
                List.of("", "0.0.0.0", "192.0.2.1", "ip6-localhost", "localhost.localdomain", "127.0.0.1.example")) {
            assertFalse(ChannelKeys.isLoopback(host), host);
        }
    }
}
