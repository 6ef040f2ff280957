package io.venation.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.ExclusivePublication;
import io.aeron.Subscription;
import io.venation.SmallProfile;
import io.venation.aeron.EmbeddedDriver;
import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.internal.codec.peer.BooleanType;
import io.venation.internal.codec.peer.ChangeKind;
import io.venation.internal.codec.peer.FramesReplyEncoder;
import io.venation.internal.codec.peer.FramesRequestDecoder;
import io.venation.internal.codec.peer.LogReplyEncoder;
import io.venation.internal.codec.peer.LogRequestDecoder;
import io.venation.internal.codec.peer.LogResult;
import io.venation.internal.codec.peer.LogRootsReplyEncoder;
import io.venation.internal.codec.peer.RootsReplyEncoder;
import io.venation.internal.codec.peer.RootsRequestDecoder;
import io.venation.internal.codec.session.FailureCode;
import io.venation.internal.codec.session.FailureEncoder;
import io.venation.internal.codec.session.MessageHeaderDecoder;
import io.venation.internal.codec.session.OpenReplyEncoder;
import io.venation.internal.codec.session.OpenRequestDecoder;
import io.venation.replica.internal.SetReconciler;
import io.venation.seal.internal.FrameSealer;
import io.venation.session.ControlReader;
import io.venation.session.ControlWriter;
import io.venation.session.SessionContext;
import io.venation.session.SessionEndpoint;
import io.venation.session.SessionException;
import io.venation.session.internal.FramePrefix;
import io.venation.store.LogHandler;
import io.venation.store.LogLimit;
import io.venation.store.LogPosition;
import io.venation.transfer.TestLink;
import java.lang.foreign.Arena;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.agrona.BufferUtil;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks that a hostile server can do nothing to its peer but end the session. */
@Timeout(120)
@SmallProfile
class FalseStoreTest {
    private static final int COUNT = 100;
    /** The window holds all frames, because the peer cannot read while the store sends. */
    private static final String FRAME_CHANNEL =
            SessionEndpoint.ipc().frameChannel().replaceAll("term-length=\\w+", "term-length=4m");

    private static final UUID STORE = new UUID(1, 2);

    private final FrameKernels kernels = Kernels.select();
    private final Arena arena = Arena.ofShared();
    private final long digests = arena.allocate(COUNT * 32L, 8).address();
    private EmbeddedDriver driver;
    private FalseStore store;
    private StoreClient peer;

    /** A store on IPC whose replies a test controls. It runs on the thread of the waiting peer. */
    private final class FalseStore implements ControlReader.Consumer, IdleStrategy {
        private final Subscription questions;
        private ControlReader control;
        private ControlWriter reply;
        private ExclusivePublication frames;
        private final FrameSealer sealer = new FrameSealer(kernels, TestLink.SUITE, true);
        private final UnsafeBuffer sealed =
                new UnsafeBuffer(BufferUtil.allocateDirectAligned(SealedFrameLayout.LENGTH, 64));
        private long sequence;

        /** Added to the number of each reply. */
        int numberChange;

        int suite = TestLink.SUITE.toByte() & 0xff;
        /** Index of the byte of the second frame that is changed after the seal; negative for none. */
        int changedByte = -1;

        int version = PeerProtocol.PROTOCOL.version();
        /** Precedes each frame. */
        long prefix = FramePrefix.of(0, SealedFrameLayout.LENGTH);

        boolean isSilent;
        /** Whether the frames of the first request wait until the second one arrives. */
        boolean isHolding;

        private int heldCount;
        boolean isDeaf;
        long rootTotal;
        int rootBytes;
        /** Begins the replies to all log requests. */
        Consumer<ControlWriter> log = control -> {};

        Runnable onIdle = () -> {};

        FalseStore() {
            questions = driver.aeron()
                    .addSubscription(SessionEndpoint.ipc().controlChannel(), PeerProtocol.PROTOCOL.controlStreamId());
        }

        @Override
        public void idle(final int workCount) {
            if (control == null && questions.imageCount() > 0) {
                control = new ControlReader(questions.imageAtIndex(0), kernels, this);
            }
            if (control != null && !isDeaf && (reply == null || reply.flush() == 1)) {
                control.poll(1);
            }
            onIdle.run();
            Thread.yield();
        }

        @Override
        public void idle() {
            idle(0);
        }

        @Override
        public void reset() {
            // no resources to release
        }

        @Override
        public boolean isReadyFor(final MessageHeaderDecoder header) {
            return true;
        }

        @Override
        public void onMessage(final MessageHeaderDecoder header, final DirectBuffer buffer, final int offset) {
            if (header.schemaId() == OpenRequestDecoder.SCHEMA_ID) {
                if (header.templateId() != OpenRequestDecoder.TEMPLATE_ID) {
                    return; // the client reports a failure or leaves
                }
                final OpenRequestDecoder hello =
                        new OpenRequestDecoder().wrap(buffer, offset, header.blockLength(), header.version());
                reply = new ControlWriter(
                        driver.aeron()
                                .addExclusivePublication(SessionEndpoint.ipc().controlChannel(), hello.replyStreamId()),
                        kernels);
                frames = driver.aeron().addExclusivePublication(FRAME_CHANNEL, hello.framesStreamId());
                until(() -> reply.isConnected() && frames.isConnected());
                reply.begin(new OpenReplyEncoder())
                        .sessionId(hello.sessionId())
                        .version(version)
                        .framesSessionId(frames.sessionId())
                        .suite((short) suite);
                reply.end();
                return;
            }
            if (header.templateId() == RootsRequestDecoder.TEMPLATE_ID) {
                reply.begin(new RootsReplyEncoder()).total(rootTotal).putDigests(new byte[rootBytes], 0, rootBytes);
                reply.end();
                return;
            }
            if (header.templateId() >= LogRequestDecoder.TEMPLATE_ID) {
                log.accept(reply);
                reply.end();
                return;
            }
            final FramesRequestDecoder wanted =
                    new FramesRequestDecoder().wrap(buffer, offset, header.blockLength(), header.version());
            final int count = wanted.digestsLength() / 32;
            // a reply to the first request promises 64 frames, even if fewer were requested
            final long mask = wanted.number() == 0 ? -1 : -1L >>> -count;
            if (isSilent) {
                return;
            }
            reply.begin(new FramesReplyEncoder())
                    .number(wanted.number() + numberChange)
                    .found(mask);
            reply.end();
            reply.flush();
            final int found = heldCount + Long.bitCount(mask);
            heldCount = isHolding && wanted.number() == 0 ? found : 0;
            for (int i = heldCount; i < found; i++) {
                send();
            }
        }

        private void send() {
            sealed.setMemory(0, SealedFrameLayout.LENGTH, (byte) 0);
            sealer.seal(sealed.addressOffset(), SealedFrameLayout.LENGTH, 1, sequence, new int[] {LatticeFrame.LENGTH});
            if (sequence++ == 1 && changedByte >= 0) {
                sealed.putByte(changedByte, (byte) ~sealed.getByte(changedByte));
            }
            final UnsafeBuffer bytes = new UnsafeBuffer(new byte[FramePrefix.LENGTH]);
            bytes.putLong(0, prefix);
            until(() -> frames.offer(bytes) >= 0);
            until(() -> frames.offer(sealed, 0, SealedFrameLayout.LENGTH) >= 0);
        }

        private static void until(final BooleanSupplier condition) {
            while (!condition.getAsBoolean()) {
                Thread.yield();
            }
        }

        /** Reports a failure and reads nothing more. */
        void fail(final String reason) {
            final byte[] text = reason.getBytes(StandardCharsets.UTF_8);
            reply.begin(new FailureEncoder()).code(FailureCode.FAILED).putText(text, 0, text.length);
            reply.end();
            until(() -> reply.flush() == 1);
            isDeaf = true;
        }

        void close() {
            CloseHelper.closeAll(reply, frames, questions);
        }
    }

    @BeforeEach
    void begin() throws Exception {
        driver = EmbeddedDriver.launch();
        store = new FalseStore();
        for (int i = 0; i < COUNT; i++) {
            OffHeap.putU16(digests + 32L * i, i);
        }
    }

    @AfterEach
    void end() {
        CloseHelper.close(peer);
        store.close();
        driver.close();
        arena.close();
    }

    private void connect() {
        peer = new StoreClient(SessionContext.of(driver.aeron(), kernels), SessionEndpoint.ipc(), store);
    }

    private int fetch(final int count) {
        final int[] came = new int[1];
        peer.fetch(digests, count, (index, frame) -> came[0]++);
        return came[0];
    }

    private String refusal() {
        return refusal(COUNT);
    }

    private String refusal(final int count) {
        connect();
        final String message =
                assertThrows(SessionException.class, () -> fetch(count)).getMessage();
        assertTrue(message.startsWith("the store at ipc breaks the protocol: "), message);
        assertThrows(SessionException.class, () -> fetch(1), "the session is over");
        return message.substring(message.indexOf(": ") + 2);
    }

    @Test
    void shouldLeaveItToTheCallerWhetherAFrameIsWhatWasAskedFor() {
        connect();
        assertEquals(COUNT, fetch(COUNT));
    }

    @Test
    void shouldRequestTheNextFramesBeforeTheLastOnesHaveArrived() {
        store.isHolding = true;
        connect();
        final int count = PeerProtocol.FRAMES_LIMIT;
        final long next = digests + count * 32L;
        peer.announce(digests, count);
        peer.announce(next, COUNT - count);
        assertEquals(count, fetch(count));
        final Set<Integer> came = new HashSet<>();
        peer.fetch(next, COUNT - count, (index, frame) -> came.add(index));
        assertEquals(COUNT - count, came.size());
        assertEquals(count, fetch(count), "without an announcement");
    }

    @Test
    void shouldShowTheReasonIfTheStoreFailsDuringALongRequest() {
        connect();
        store.fail("disk failure");
        final UnsafeBuffer message = new UnsafeBuffer(new byte[SetReconciler.MAX_MESSAGE_LIMIT]);
        assertEquals(
                "disk failure",
                assertThrows(SessionException.class, () -> peer.answer(message, 0, message.capacity(), message))
                        .getMessage());
    }

    @Test
    void shouldRefuseMoreFramesThanItAskedFor() {
        assertEquals("reply 0 to request 0 for 3 frames has mask ffffffffffffffff", refusal(3));
    }

    @Test
    void shouldRefuseAnswersToOtherQuestions() {
        store.numberChange = 1;
        assertTrue(refusal().startsWith("reply 1 to request 0"));
    }

    @Test
    void shouldRefuseFramesWhoseSealIsBroken() {
        store.changedByte = SealedFrameLayout.FRAME_OFFSET + 5_000;
        assertTrue(refusal().contains("does not verify"));
    }

    @Test
    void shouldRefuseAFrameWithADamagedPrefix() {
        store.prefix = FramePrefix.of(0, SealedFrameLayout.LENGTH) ^ 1;
        assertEquals("the frame stream is malformed", refusal());
    }

    @Test
    void shouldRefuseAFrameOfAnotherLane() {
        store.prefix = FramePrefix.of(1, SealedFrameLayout.LENGTH);
        assertEquals("frame of lane 1", refusal());
    }

    private void assertRefusesRoots(final long total, final int bytes, final String reason) {
        store.rootTotal = total;
        store.rootBytes = bytes;
        connect();
        final String message = assertThrows(SessionException.class, peer::roots).getMessage();
        assertTrue(message.endsWith(reason), message);
    }

    @Test
    void shouldRefuseMoreRootsThanThereAre() {
        assertRefusesRoots(1, 64, "2 roots after 0 of 1");
    }

    @Test
    void shouldRefuseRootsThatDoNotCome() {
        assertRefusesRoots(1, 0, "0 roots after 0 of 1");
    }

    @Test
    void shouldRefuseRootsWithoutEnd() {
        assertRefusesRoots(Long.MAX_VALUE, 32, "32 bytes of " + Long.MAX_VALUE + " roots");
    }

    private static String at(final long generation, final long sequence) {
        return new LogPosition(STORE, generation, sequence, LogPosition.NO_CHECKSUM).toString();
    }

    private static void give(
            final ControlWriter control,
            final LogResult result,
            final long end,
            final String next,
            final int... sequences) {
        final LogReplyEncoder message = control.begin(new LogReplyEncoder());
        final LogReplyEncoder.ChangesEncoder changes =
                message.result(result).end(end).changesCount(sequences.length);
        for (final int sequence : sequences) {
            changes.next().sequence(sequence).checksum(0).kind(ChangeKind.PUT).isRoot(BooleanType.F);
            changes.putDigest(new byte[32], 0, 32);
        }
        message.putNext(next.getBytes(StandardCharsets.US_ASCII), 0, next.length());
    }

    /** The peer has requested the log after sequence 10 of generation 1. */
    private void assertRefusesLog(
            final LogResult result, final long end, final String next, final String reason, final int... sequences) {
        store.log = control -> give(control, result, end, next, sequences);
        connect();
        final PeerLog log = new PeerLog(peer, LogPosition.parse(at(1, 10)), LogLimit.DURABLE);
        final LogHandler nobody = new LogHandler() {
            @Override
            public void onPut(final long sequence, final long digest, final long receipt) {
                throw new AssertionError("sequence=" + sequence);
            }
        };
        final String message =
                assertThrows(SessionException.class, () -> log.poll(nobody, 3)).getMessage();
        assertTrue(message.contains(reason), message);
        assertEquals(at(1, 10), log.position().toString());
    }

    @Test
    void shouldRefuseALogThatGoesBack() {
        assertRefusesLog(LogResult.OK, 10, at(1, 9), "continues at " + at(1, 9));
    }

    @Test
    void shouldRefuseChangesOfBefore() {
        assertRefusesLog(LogResult.OK, 20, at(1, 12), "continues at", 9, 11);
    }

    @Test
    void shouldRefuseChangesInAnotherOrder() {
        assertRefusesLog(LogResult.OK, 20, at(1, 13), "continues at", 12, 11);
    }

    @Test
    void shouldRefuseChangesBehindTheNextPosition() {
        assertRefusesLog(LogResult.OK, 20, at(1, 12), "continues at", 11, 12);
    }

    @Test
    void shouldRefuseALogBehindItsEnd() {
        assertRefusesLog(LogResult.OK, 11, at(1, 12), "its end is at 11", 10);
    }

    @Test
    void shouldRefuseALogOfAnotherGeneration() {
        assertRefusesLog(LogResult.OK, 20, at(2, 12), "continues at");
    }

    @Test
    void shouldRefuseALogOfAnotherStore() {
        assertRefusesLog(LogResult.OK, 20, new UUID(3, 4) + " 1 12 -1", "continues at");
    }

    @Test
    void shouldRefuseWhatIsNoPosition() {
        assertRefusesLog(LogResult.OK, 20, "x", "no position in a log");
    }

    @Test
    void shouldRefuseMoreChangesThanItAskedFor() {
        assertRefusesLog(LogResult.OK, 20, at(1, 20), "4 changes, 3 were requested", 11, 12, 13, 14);
    }

    @Test
    void shouldRefuseChangesOfAJournalThatIsAnother() {
        assertRefusesLog(LogResult.REPLACED, 20, at(1, 20), "1 changes", 11);
    }

    @Test
    void shouldRefuseAnUnknownOutcome() {
        assertRefusesLog(LogResult.NULL_VAL, 20, at(1, 20), "unknown result");
    }

    private void assertRefusesLogRoots(final long total, final int count, final String reason) {
        final boolean[] isBegun = {false};
        store.log = control -> {
            if (!isBegun[0]) {
                isBegun[0] = true;
                give(control, LogResult.OK, 10, at(1, 10));
                return;
            }
            final LogRootsReplyEncoder.RootsEncoder roots = control.begin(new LogRootsReplyEncoder())
                    .end(10)
                    .areUnknown(BooleanType.F)
                    .total(total)
                    .rootsCount(count);
            for (int i = 0; i < count; i++) {
                roots.next().pins(1).putDigest(new byte[32], 0, 32);
            }
        };
        connect();
        final PeerLog log = new PeerLog(peer, LogLimit.DURABLE);
        final String message = assertThrows(SessionException.class, log::roots).getMessage();
        assertTrue(message.endsWith(reason), message);
    }

    @Test
    void shouldRefuseRootsOfTheLogWithoutEnd() {
        assertRefusesLogRoots(Long.MAX_VALUE, 1, "1 roots after 0 of " + Long.MAX_VALUE);
    }

    @Test
    void shouldRefuseMoreRootsOfTheLogThanThereAre() {
        assertRefusesLogRoots(1, 2, "2 roots after 0 of 1");
    }

    @Test
    void shouldRefuseRootsOfTheLogThatDoNotCome() {
        assertRefusesLogRoots(1, 0, "0 roots after 0 of 1");
    }

    @Test
    void shouldRefuseRootsOfTheLogThatComeTwice() {
        assertRefusesLogRoots(2, 2, "duplicate root");
    }

    @Test
    void shouldRefuseAnUnknownSuite() {
        store.suite = 0xff;
        final String message =
                assertThrows(SessionException.class, this::connect).getMessage();
        assertTrue(message.contains("suite mismatch: the store at ipc seals with an unknown suite 255"), message);
    }

    @Test
    void shouldRejectAVersionThatItDoesNotSupport() {
        store.version = 2;
        final String message =
                assertThrows(SessionException.class, this::connect).getMessage();
        assertTrue(message.contains("the store version 2. Stop Venation at all sites"), message);
    }

    @Test
    void shouldGiveUpOnAStoreThatIsSilent() {
        store.isSilent = true;
        final AtomicLong nanos = new AtomicLong();
        peer = new StoreClient(
                new SessionContext(driver.aeron(), kernels, nanos::get, new Random(), null, false),
                SessionEndpoint.ipc(),
                store);
        store.onIdle = () -> nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
        final String message =
                assertThrows(SessionException.class, () -> fetch(1)).getMessage();
        assertTrue(message.contains("has not answered for 60 s"), message);
    }
}
