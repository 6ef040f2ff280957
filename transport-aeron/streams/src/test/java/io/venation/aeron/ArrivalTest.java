package io.venation.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.ChannelUri;
import io.aeron.CommonContext;
import io.aeron.driver.MediaDriver;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import io.venation.message.MessageHandler;
import io.venation.message.MessageLoss;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that accepted data arrives after a close, or that the error handler learns of it. */
@Timeout(60)
final class ArrivalTest {
    private static final String IPC = "aeron:ipc";
    private static final UnsafeBuffer DATA = new UnsafeBuffer(new byte[100]);
    /** Longer than a test, so a needless wait fails it. */
    private static final long FOREVER_NS = TimeUnit.HOURS.toNanos(1);

    /** The bytes of a frame with one message in the stream. */
    private static final int FRAME_LENGTH = 352;

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final List<String> errors = new CopyOnWriteArrayList<>();
    private final List<MessageLoss> losses = new ArrayList<>();
    private final AtomicInteger received = new AtomicInteger();
    private final MessageHandler handler = (_, _, _, _) -> received.incrementAndGet();

    private MessageSubscription in;
    private RelayedLine line;
    private Agent carrier;

    @AfterEach
    void closeAll() {
        CloseHelper.quietCloseAll(resources);
    }

    private <T extends AutoCloseable> T own(final T resource) {
        resources.push(resource);
        return resource;
    }

    private PlaneContext context(final long timeoutNs) {
        return new PlaneContext()
                .termLength(TestStream.TERM_LENGTH)
                .closeTimeoutNs(timeoutNs)
                .errorHandler(error -> errors.add(error.getMessage()));
    }

    private LatticePlane launch(final long timeoutNs) throws IOException {
        return own(LatticePlane.launch(context(timeoutNs)));
    }

    private static void send(final MessagePublication out) throws Exception {
        final long sealed = out.counters().framesSealed();
        Turns.until(() -> out.offer(DATA, 0, DATA.capacity()) > 0);
        Turns.until(() -> out.doWork() == 0 && out.counters().framesSealed() > sealed);
    }

    private void assertMissing(final int length) {
        assertEquals(1, errors.size(), errors::toString);
        assertTrue(
                errors.getFirst().startsWith("streamId=1: closed, but its last " + length + " bytes are not known"),
                errors::toString);
    }

    private static Thread closeBeside(final LatticePlane plane) {
        return Thread.ofPlatform().daemon().start(plane::close);
    }

    @Test
    void shouldWaitForAReaderOfTheSamePlane() throws Exception {
        final LatticePlane plane = launch(FOREVER_NS);
        in = plane.addMessageSubscription(IPC, 1);
        final ExclusiveMessagePublication out = plane.addExclusiveMessagePublication(IPC, 1);
        for (int i = 0; i < 3; i++) {
            Turns.until(() -> out.offer(DATA, 0, DATA.capacity()) > 0);
        }
        out.close();
        Turns.until(() -> in.poll(handler, 1) == 1); // takes the only frame from the driver
        final Thread closer = closeBeside(plane);
        Turns.until(() ->
                in.isClosed() || List.of(closer.getStackTrace()).toString().contains("LatticePlane.pause"));
        assertFalse(in.isClosed());
        Turns.until(() -> in.poll(handler, 1) == 1 && received.get() == 3);
        closer.join();
        assertEquals(List.of(), errors);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReportAtOnceIfTheClosingThreadIsTheReader(final boolean usesInvoker) throws Exception {
        final LatticePlane plane = own(LatticePlane.launch(context(FOREVER_NS).usesInvoker(usesInvoker)));
        in = plane.addMessageSubscription(IPC, 1);
        final MessagePublication out = plane.addMessagePublication(IPC, 1);
        Turns.until(in::isConnected, Turns.of(plane::doWork));
        send(out);
        Turns.until(() -> in.poll(handler, 1) == 1);
        send(out);
        plane.close();
        assertMissing(FRAME_LENGTH);
    }

    @Test
    void shouldReportFramesButNotAnAbortedClaimOnAnExternalDriver(@TempDir final Path folder) throws Exception {
        final String directory = folder.resolve("driver").toString();
        own(MediaDriver.launch(StockAeron.driver(Path.of(directory))));
        final LatticePlane plane = own(LatticePlane.connect(context(0).aeronDirectoryName(directory)));
        final FrameSubscription frames = plane.addSubscription(IPC, 1);
        final FramePublication out = plane.addPublication(IPC, 1);
        Turns.until(() -> out.offer(DATA, 0, 8) > 0);
        Turns.until(() -> frames.poll(new Recorder().each, 1) == 1);
        Turns.until(() -> out.offer(DATA, 0, 8) > 0);
        Turns.until(() -> out.tryClaim(new FrameClaim()) > 0);
        plane.close();
        assertMissing(12_480);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReportAReaderThatLeavesWhileThePlaneStaysOpen(final boolean leavesFirst) throws Exception {
        final LatticePlane plane = launch(FOREVER_NS);
        final AutoCloseable reader = plane.aeron().addSubscription(IPC, 1);
        final MessagePublication out = plane.addMessagePublication(IPC, 1);
        send(out);
        if (leavesFirst) {
            reader.close();
            Turns.until(() -> !out.isConnected());
        }
        out.close();
        reader.close();
        Turns.until(() -> !errors.isEmpty());
        plane.close();
        assertMissing(FRAME_LENGTH);
    }

    /** Returns a publication whose first message has crossed the line. */
    private MessagePublication connect(final LatticePlane sender, final LatticePlane receiver) throws Exception {
        in = receiver.addMessageSubscription("aeron:udp?endpoint=127.0.0.1:0", 1, (_, loss) -> losses.add(loss));
        Turns.until(() -> in.resolvedChannel() != null);
        final String endpoint = ChannelUri.parse(in.resolvedChannel()).get(CommonContext.ENDPOINT_PARAM_NAME);
        line = own(new RelayedLine(Integer.parseInt(endpoint.substring(endpoint.indexOf(':') + 1))));
        carrier = Turns.of(line::carry);
        final MessagePublication out = sender.addMessagePublication("aeron:udp?endpoint=127.0.0.1:" + line.port(), 1);
        Turns.until(() -> out.offer(DATA, 0, DATA.capacity()) > 0, carrier);
        Turns.until(() -> in.poll(handler, 1) == 1, carrier);
        return out;
    }

    /** Lets the line lose so many datagrams with data. */
    private void lose(final int count) {
        final AtomicInteger rest = new AtomicInteger(count);
        line.relay((datagram, isToServer) -> {
            if (datagram.length < FRAME_LENGTH || rest.getAndDecrement() <= 0) {
                line.send(datagram, isToServer);
            }
        });
    }

    @Test
    void shouldRepeatTheLastDatagramBeforeTheDriverEnds() throws Exception {
        final LatticePlane sender = launch(FOREVER_NS);
        final MessagePublication out = connect(sender, launch(0));
        lose(1);
        send(out);
        final Thread closer = closeBeside(sender);
        Turns.until(() -> !closer.isAlive(), carrier);
        Turns.until(() -> in.poll(handler, 1) == 1);
        assertEquals(List.of(), errors);
    }

    @Test
    void shouldReportALineThatIsCutAtTheEnd() throws Exception {
        final LatticePlane sender = launch(TimeUnit.MILLISECONDS.toNanos(50));
        final MessagePublication out = connect(sender, launch(0));
        awaitReport(FRAME_LENGTH);
        send(out);
        sender.close();
        assertMissing(FRAME_LENGTH);
    }

    /** Carries datagrams until a status message with a term offset has passed. */
    private void awaitReport(final int termOffset) throws Exception {
        final List<Integer> offsets = new ArrayList<>();
        line.relay((datagram, isToServer) -> {
            line.send(datagram, isToServer);
            if (!isToServer) {
                offsets.add(new StatusMessageFlyweight(new UnsafeBuffer(datagram)).consumptionTermOffset());
            }
        });
        Turns.until(() -> offsets.contains(termOffset), carrier);
    }

    @Test
    void shouldReportNothingIfTheReceiverHasReadAllAndClosedFirst() throws Exception {
        final LatticePlane sender = launch(FOREVER_NS);
        final LatticePlane receiver = launch(FOREVER_NS);
        connect(sender, receiver);
        receiver.close();
        line.carry();
        sender.close();
        assertEquals(List.of(), errors);
    }

    @Test
    void shouldTellTheReceiverOfAHoleAtTheEnd(@TempDir final Path folder) throws Exception {
        final String directory = folder.resolve("driver").toString();
        own(MediaDriver.launch(StockAeron.driver(Path.of(directory))
                .timerIntervalNs(TimeUnit.MILLISECONDS.toNanos(20))
                .statusMessageTimeoutNs(TimeUnit.MILLISECONDS.toNanos(20))
                .imageLivenessTimeoutNs(TimeUnit.SECONDS.toNanos(1))));
        final LatticePlane sender = launch(0);
        final MessagePublication out =
                connect(sender, own(LatticePlane.connect(context(0).isOpen(true).aeronDirectoryName(directory))));
        final AtomicInteger heartbeats = new AtomicInteger();
        line.relay((datagram, isToServer) -> {
            if (isToServer
                    && datagram.length == DataHeaderFlyweight.HEADER_LENGTH
                    && DataHeaderFlyweight.termOffset(new UnsafeBuffer(datagram), 0) > FRAME_LENGTH) {
                line.send(datagram, true);
                heartbeats.incrementAndGet();
            }
        });
        send(out);
        Turns.until(() -> heartbeats.get() > 0, carrier);
        Turns.until(() -> in.poll(handler, 1) == 0 && !losses.isEmpty());
        assertEquals(List.of(MessageLoss.MISSING_FRAMES), losses);
    }

    /** The driver takes the image of a slow subscriber away and gives it a new one, as it does in an outage of the network. */
    @Test
    void shouldReportTheGapBetweenTwoImagesOfFrames(@TempDir final Path folder) throws Exception {
        final String directory = folder.resolve("driver").toString();
        final long timeoutNs = TimeUnit.MILLISECONDS.toNanos(50);
        own(MediaDriver.launch(StockAeron.driver(Path.of(directory))
                .timerIntervalNs(timeoutNs / 5)
                .untetheredWindowLimitTimeoutNs(timeoutNs)
                .untetheredLingerTimeoutNs(timeoutNs)
                .untetheredRestingTimeoutNs(timeoutNs)));
        final LatticePlane plane = own(LatticePlane.connect(context(0).aeronDirectoryName(directory)));
        final FrameSubscription slow = plane.addSubscription(IPC + "?tether=false", 1);
        final FrameSubscription fast = plane.addSubscription(IPC, 1);
        final FramePublication out = plane.addPublication(IPC, 1);
        final Recorder recorder = new Recorder();
        final Agent flow = Turns.of(() -> {
            out.offer(DATA, 0, 8);
            fast.poll(new Recorder().each, 100);
        });
        Turns.until(() -> slow.poll(recorder.each, 1) == 1, flow);
        Turns.until(() -> slow.imageCount() == 0, flow);
        recorder.take();
        Turns.until(() -> slow.poll(recorder.each, 1) == 1, flow);
        assertTrue(recorder.events.getFirst().endsWith(" SEQUENCE"), recorder.events::toString);
    }
}
