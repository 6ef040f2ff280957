package io.venation.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.aeron.ExclusivePublication;
import io.aeron.logbuffer.BufferClaim;
import io.aeron.logbuffer.FrameDescriptor;
import io.venation.frame.internal.OffHeap;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.Kernels;
import io.venation.message.MessageClaim;
import io.venation.message.MessageHandler;
import io.venation.message.MessageLimits;
import io.venation.message.MessageLoss;
import io.venation.message.internal.MessageEncoder;
import io.venation.message.internal.StreamEnd;
import io.venation.metrics.Metric;
import io.venation.receipt.Suite;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.seal.ResultCode;
import io.venation.seal.internal.FrameSealer;
import io.venation.seal.internal.ShortFrames;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.ref.Reference;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(180)
final class MessageStreamTest {
    private static final String IPC = "aeron:ipc?term-length=512k";
    private static final int LONGEST = MessageLimits.DEFAULT_MAX_LENGTH;
    private static final AtomicLong SKIPPED_NS = new AtomicLong();
    private static final AtomicLong STREAM_IDS = new AtomicLong();
    private static final UnsafeBuffer DATA = new UnsafeBuffer(new byte[LONGEST + 10_000]);
    private static LatticePlane plane;

    private final int streamId = (int) STREAM_IDS.incrementAndGet();
    private final List<MessageLoss> losses = new ArrayList<>();
    private final List<Integer> lengths = new ArrayList<>();
    private final MessageHandler handler = (_, _, length, _) -> lengths.add(length);

    @BeforeAll
    static void launch() throws IOException {
        new Random(1).nextBytes(DATA.byteArray());
        plane = LatticePlane.launch(new PlaneContext()
                .messageLimits(new MessageLimits(LONGEST, LONGEST))
                .closeTimeoutNs(0)
                .nanoClock(() -> System.nanoTime() + SKIPPED_NS.get()));
    }

    @AfterAll
    static void close() {
        plane.close();
    }

    private MessageSubscription subscribe(final String channel) {
        return plane.addMessageSubscription(channel, streamId, (_, loss) -> losses.add(loss));
    }

    private LatticePlane connect() {
        return LatticePlane.connect(new PlaneContext()
                .aeronDirectoryName(plane.aeron().context().aeronDirectoryName())
                .closeTimeoutNs(120_000_000_000L));
    }

    private static void send(final MessagePublication publication, final int offset, final int length) {
        while (publication.offer(DATA, offset, length) < 0 && !publication.isClosed()) {
            LockSupport.parkNanos(1);
        }
    }

    static long total(final LatticePlane plane, final Metric metric, final int streamId) {
        return plane.metrics()
                .read()
                .values()
                .get(metric)
                .get(Map.of("stream_id", "" + streamId))
                .longValue();
    }

    private static int lengthOf(final int number) {
        return number == 500 ? LONGEST : number % 100 == 1 ? number * 90 : number % 300;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldDeliverMessagesOfAllSizesFromTwoPublishers(final boolean isUdp) throws Exception {
        try (MessageSubscription in = subscribe(isUdp ? "aeron:udp?endpoint=127.0.0.1:0" : IPC)) {
            Turns.until(() -> !isUdp || in.resolvedChannel() != null);
            final String channel = isUdp ? in.resolvedChannel() + "|mtu=1440|term-length=1m" : IPC;
            try (MessagePublication one = plane.addMessagePublication(channel, streamId);
                    MessagePublication two = plane.addMessagePublication(channel, streamId)) {
                for (final MessagePublication out : List.of(one, two)) {
                    Thread.ofPlatform().start(() -> {
                        for (int i = 0; i < 2_000; i++) {
                            send(out, i, lengthOf(i));
                        }
                    });
                }
                final Map<Integer, Integer> counts = new HashMap<>();
                final MessageHandler check = (buffer, offset, length, header) -> {
                    final int number = counts.merge(header.sessionId(), 1, Integer::sum) - 1;
                    assertEquals(number, header.number());
                    assertEquals(
                            new UnsafeBuffer(DATA, number, lengthOf(number)), new UnsafeBuffer(buffer, offset, length));
                };
                Turns.rapidlyUntil(() -> in.poll(check, 50) == 0
                        && counts.equals(Map.of(one.sessionId(), 2_000, two.sessionId(), 2_000)));
                assertEquals(List.of(), losses);
                Turns.until(() -> total(plane, Metric.SENT_MESSAGES_TOTAL, streamId) == 4_000);
                assertEquals(4_000, total(plane, Metric.RECEIVED_MESSAGES_TOTAL, streamId));
                assertEquals(0, total(plane, Metric.LOST_MESSAGES_TOTAL, streamId));
                assertThrows(IllegalArgumentException.class, () -> one.offer(DATA, 0, LONGEST + 1));
            }
        }
    }

    @Test
    void shouldKeepTheOrderOfEachThread() throws Exception {
        try (MessageSubscription in = subscribe(IPC);
                MessagePublication out = plane.addMessagePublication(IPC, streamId)) {
            for (final int length : List.of(4, 5, 6)) {
                Thread.ofPlatform().start(() -> {
                    final MessageClaim claim = new MessageClaim();
                    for (int i = 0; i < 50_000 && !out.isClosed(); ) {
                        if (out.tryClaim(length, claim) > 0) {
                            claim.buffer().putInt(0, i++);
                            claim.commit();
                        }
                    }
                });
            }
            final int[] next = new int[3];
            Turns.rapidlyUntil(() -> in.poll(
                                    (buffer, offset, length, _) ->
                                            assertEquals(next[length - 4]++, buffer.getInt(offset)),
                                    10_000)
                            == 0
                    && Arrays.stream(next).sum() == 150_000);
        }
    }

    @Test
    void shouldSendAllMessagesWhenThePlaneCloses() throws Exception {
        try (MessageSubscription in = subscribe(IPC)) {
            final Thread program = Thread.ofPlatform().start(() -> {
                try (LatticePlane own = connect()) {
                    final MessagePublication out = own.addMessagePublication(IPC, streamId);
                    send(out, 0, 3_000_000);
                    send(out, 0, 1);
                }
            });
            Turns.until(() -> in.poll(handler, 1) == 0 && lengths.size() == 2);
            program.join();
            assertEquals(List.of(3_000_000, 1), lengths);
        }
    }

    @Test
    void shouldReportAnUnsentMessageAtBothEnds() throws Exception {
        final MessagePublication out = plane.addMessagePublication(IPC, streamId);
        assertEquals(ResultCode.NOT_CONNECTED, out.offer(DATA, 0, 1));
        try (MessageSubscription in = subscribe(IPC)) {
            send(out, 0, LONGEST);
            Turns.until(() -> out.counters().framesSealed() > 0);
            assertTrue(assertThrows(IllegalStateException.class, out::close)
                    .getMessage()
                    .contains("unsent"));
            assertEquals(ResultCode.CLOSED, out.offer(DATA, 0, 1));
            Turns.until(() -> in.poll(handler, 1) == 0 && !losses.isEmpty());
            assertEquals(List.of(MessageLoss.INCOMPLETE), losses);
            assertEquals(List.of(), lengths);
        }
    }

    @Test
    void shouldJoinInsideAFrameWithoutALoss() throws Exception {
        try (MessageSubscription in = subscribe(IPC);
                ExclusivePublication raw = plane.aeron().addExclusivePublication(IPC, streamId)) {
            final BufferClaim claim = new BufferClaim();
            Turns.until(() -> raw.tryClaim(64, claim) > 0);
            claim.flags(FrameDescriptor.END_FRAG_FLAG).commit();
            Turns.until(() -> raw.offer(frame(9, 10)) > 0);
            Turns.until(() -> in.poll(handler, 1) == 1);
            assertEquals(List.of(), losses);
            assertEquals(0, total(plane, Metric.LOST_MESSAGES_TOTAL, streamId));
        }
    }

    /** Returns the short form of the first frame of a message. */
    private static UnsafeBuffer frame(final long number, final int length) {
        final MessageEncoder encoder = new MessageEncoder(
                new FrameSealer(Kernels.select(), Suite.DEFAULT, false), new StreamEnd(number, number, -1, 0));
        encoder.add(DATA, 0, length, -1);
        encoder.seal(0);
        final byte[] bytes = new byte[ShortFrames.length(encoder.address(0))];
        try {
            OffHeap.get(encoder.address(0), bytes, 0, bytes.length);
        } finally {
            Reference.reachabilityFence(encoder);
        }
        return new UnsafeBuffer(bytes);
    }

    @Test
    void shouldTakeTheMemoryOfAStalledPublisher() throws Exception {
        try (MessageSubscription in = subscribe(IPC);
                ExclusivePublication stalled = plane.aeron().addExclusivePublication(IPC, streamId);
                MessagePublication out = plane.addMessagePublication(IPC, streamId)) {
            Turns.until(() -> stalled.offer(frame(0, LONGEST)) > 0);
            Turns.until(() -> in.poll(handler, 1) == 0 && in.counters().framesVerified() == 1);
            send(out, 0, 13_000);
            Turns.until(() -> in.poll(handler, 1) == 0 && in.counters().framesVerified() > 1);
            SKIPPED_NS.addAndGet(MessageSubscription.STALL_NS);
            Turns.until(() -> in.poll(handler, 1) == 0 && !lengths.isEmpty());
            assertEquals(List.of(MessageLoss.INCOMPLETE), losses);
            assertEquals(List.of(13_000), lengths);
        }
    }

    @Test
    void shouldPassTheMemoryBetweenPublishersThatHaveLeft() throws Exception {
        try (MessageSubscription in = subscribe(IPC)) {
            final ExclusivePublication stalled = plane.aeron().addExclusivePublication(IPC, streamId);
            final MessagePublication out = plane.addMessagePublication(IPC, streamId);
            Turns.until(() -> stalled.offer(frame(0, LONGEST)) > 0);
            Turns.until(() -> in.poll(handler, 1) == 0 && in.counters().framesVerified() == 1);
            send(out, 0, 13_000);
            Turns.until(() -> out.counters().framesSealed() == 2);
            out.close();
            Turns.until(() -> in.poll(handler, 1) == 0 && in.counters().framesVerified() == 3 && in.imageCount() == 1);
            in.poll(handler, 1);
            stalled.close();
            Turns.until(() -> in.imageCount() == 0);
            SKIPPED_NS.addAndGet(10 * MessageSubscription.STALL_NS);
            for (int i = 0; i < 100; i++) {
                in.poll(handler, 1);
            }
            assertEquals(List.of(13_000), lengths, losses.toString());
        }
    }

    @Test
    void shouldContinueAfterADamagedLengthIfContinuityIsRequired() throws Exception {
        try (LatticePlane own = LatticePlane.connect(new PlaneContext()
                        .requiresContinuity(true)
                        .aeronDirectoryName(plane.aeron().context().aeronDirectoryName()));
                MessageSubscription in = own.addMessageSubscription(IPC, streamId, (_, loss) -> losses.add(loss));
                ExclusivePublication raw = plane.aeron().addExclusivePublication(IPC, streamId)) {
            final UnsafeBuffer flipped = frame(1, 11);
            flipped.byteArray()[SealedFrameLayout.RECEIPT_OFFSET + ReceiptLayout.PAYLOAD_LENGTH_OFFSET] ^= 1;
            for (final UnsafeBuffer frame : List.of(frame(0, 10), flipped, frame(2, 12), frame(3, 13))) {
                Turns.until(() -> raw.offer(frame) > 0);
            }
            Turns.until(() -> in.poll(handler, 1) == 0 && lengths.size() + losses.size() == 4);
            assertEquals(List.of(10, 12, 13), lengths, losses.toString());
        }
    }

    @Test
    void shouldReportDamagedAndForeignFramesAndContinue() throws Exception {
        try (MessageSubscription in = subscribe(IPC);
                ExclusivePublication raw = plane.aeron().addExclusivePublication(IPC, streamId);
                FramePublication frames = plane.addPublication(IPC, streamId)) {
            final UnsafeBuffer flipped = frame(1, 11);
            flipped.byteArray()[200] ^= 1;
            for (final UnsafeBuffer frame :
                    List.of(frame(0, 10), flipped, new UnsafeBuffer(frame(2, 12), 0, 200), frame(3, 13))) {
                Turns.until(() -> raw.offer(frame) > 0);
            }
            Turns.until(() -> in.poll(handler, 1) == 0 && lengths.size() == 2);
            Turns.until(() -> frames.offer(DATA, 0, 100) > 0);
            Turns.until(() -> in.poll(handler, 1) == 0 && losses.size() == 3);
            assertEquals(List.of(10, 13), lengths);
            assertEquals(
                    List.of(MessageLoss.DAMAGED_FRAME, MessageLoss.DAMAGED_FRAME, MessageLoss.NOT_MESSAGES), losses);
            assertEquals(2, total(plane, Metric.LOST_MESSAGES_TOTAL, streamId));
            assertEquals(
                    2,
                    plane.metrics()
                            .read()
                            .values()
                            .get(Metric.MESSAGE_LOSSES_TOTAL)
                            .get(Map.of("stream_id", "" + streamId, "reason", "damaged_frame")));
        }
    }

    @Test
    void shouldSendNoZeroesAndAllocateNothing() throws Exception {
        final MessagePublication out = plane.addMessagePublication(IPC, streamId);
        try (MessageSubscription in = subscribe(IPC);
                out) {
            final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
            long allocated = 0;
            for (int round = 0; round < 2; round++) {
                final long before = threads.getCurrentThreadAllocatedBytes();
                for (int i = 0; i < 2_000; i++) {
                    send(out, 0, 100);
                    while (in.poll((_, _, _, _) -> {}, 1) == 0) {
                        out.doWork();
                    }
                }
                allocated = threads.getCurrentThreadAllocatedBytes() - before;
            }
            assertTrue(allocated < 2_000 * 8, allocated + " bytes"); // an object has at least 16
            assertEquals(352, out.aeronPublication().position() / 4_000);
        }
    }

    @Test
    void shouldTellFrameHandlersTheSession() throws Exception {
        try (FrameSubscription in = plane.addSubscription(IPC, streamId);
                FramePublication out = plane.addPublication(IPC, streamId)) {
            Turns.until(() -> out.offer(DATA, 0, 1) > 0);
            Turns.until(() -> out.offer(DATA, 0, 1) > 0);
            final Recorder recorder = new Recorder();
            Turns.until(() -> in.poll(recorder.each, 1) == 1);
            Turns.until(() -> in.blockPoll(recorder.blocks, 1) == 1);
            assertEquals(List.of(out.sessionId(), out.sessionId()), recorder.sessionIds);
        }
    }
}
