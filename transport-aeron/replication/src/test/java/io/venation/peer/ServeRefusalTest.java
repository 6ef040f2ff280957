package io.venation.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.MemoryFolder;
import io.venation.SmallProfile;
import io.venation.graph.ReachableFrames;
import io.venation.graph.internal.DigestSet;
import io.venation.internal.codec.peer.ChangeLimit;
import io.venation.internal.codec.peer.FramesReplyEncoder;
import io.venation.internal.codec.peer.FramesRequestEncoder;
import io.venation.internal.codec.peer.LogRequestEncoder;
import io.venation.internal.codec.peer.LogRootRequestEncoder;
import io.venation.internal.codec.peer.LogRootsRequestEncoder;
import io.venation.internal.codec.peer.MessageHeaderEncoder;
import io.venation.internal.codec.peer.PositionRequestEncoder;
import io.venation.internal.codec.peer.RootsRequestEncoder;
import io.venation.receipt.Digest;
import io.venation.replica.internal.SetReconciler;
import io.venation.session.ControlWriter;
import io.venation.store.MappedFrameStore;
import io.venation.store.StoreReader;
import io.venation.store.VerifyPolicy;
import io.venation.transfer.TestLink;
import io.venation.transfer.Turns;
import java.lang.foreign.Arena;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.sbe.MessageEncoderFlyweight;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends invalid requests to a served store. The peer must get an error or be ignored, and other peers must be served.
 */
@Timeout(120)
class ServeRefusalTest {
    private static final int LIMIT = 8;
    /** Requests for 24 MB, with terms of 16 MiB. */
    private static final int QUESTIONS_ABOVE_THE_WINDOW = 30;

    @TempDir(factory = MemoryFolder.class)
    private Path folder;

    private TestServe serve;
    private Set<Digest> addresses;

    @BeforeEach
    void begin() throws Exception {
        TestServe.fill(folder, 1, 3_000_000);
        try (MappedFrameStore store = TestServe.open(folder)) {
            addresses = TestServe.addresses(store);
        }
        serve = new TestServe(TestLink.Channel.IPC, folder, LIMIT);
    }

    @AfterEach
    void end() {
        serve.close();
    }

    private void assertServes() {
        try (StoreClient peer = serve.peer()) {
            serve.assertGives(peer, addresses);
        }
    }

    @Test
    @SmallProfile
    void shouldRefuseHellosThatAreNone() throws Exception {
        try (PeerForger peer = new PeerForger(serve)) {
            assertEquals(
                    "the peer has version 2 of the protocol, the store version 3."
                            + " Stop Venation at all sites, upgrade it to one release, and start it again",
                    peer.hello(hello -> hello.lowestVersion(1).highestVersion(2))
                            .failure());
        }
        try (PeerForger peer = new PeerForger(serve)) {
            assertTrue(
                    peer.hello(hello -> hello.framesPort(4711)).failure().contains("framesPort=4711"), peer.failure());
        }
        try (PeerForger peer = new PeerForger(serve)) {
            peer.hello(hello -> hello.replyPort(4711));
            Turns.until(() -> serve.ended.stream()
                    .anyMatch(end -> end.failure() != null && end.failure().contains("replyPort=4711")));
        }
        try (PeerForger peer = new PeerForger(serve)) {
            peer.control.begin(new PositionRequestEncoder());
            peer.end();
            Turns.until(() ->
                    serve.ended.stream().anyMatch(end -> "the first message is not a handshake".equals(end.failure())));
        }
        assertServes();
    }

    @Test
    @SmallProfile
    @Tag("nightly")
    void shouldRefuseQuestionsThatBreakARule() throws Exception {
        for (final int length : List.of(0, 31, 33, 65 * 32)) {
            try (PeerForger peer = new PeerForger(serve)) {
                peer.welcomed().frames(0, new byte[length]);
                assertTrue(peer.failure().contains("with " + length + " bytes of digests"), peer.failure());
            }
        }
        try (PeerForger peer = new PeerForger(serve)) {
            peer.welcomed().frames(1, new byte[32]);
            assertEquals("frame request 1, expected 0", peer.failure());
        }
        try (PeerForger peer = new PeerForger(serve)) {
            peer.welcomed().control.begin(new FramesReplyEncoder()).number(0);
            assertEquals("request of unknown kind 2", peer.end().failure());
        }
        try (PeerForger peer = new PeerForger(serve)) {
            peer.welcomed().hello(hello -> {});
            assertEquals("session message of unknown kind 1", peer.failure());
        }
        for (final long from : new long[] {1, -1, Long.MAX_VALUE}) {
            try (PeerForger peer = new PeerForger(serve)) {
                peer.welcomed().control.begin(new RootsRequestEncoder()).from(from);
                assertEquals(
                        "request for roots from index " + from + ", which does not exist",
                        peer.end().failure());
            }
        }
        assertServes();
    }

    @Test
    @SmallProfile
    @Tag("nightly")
    void shouldRefuseReconciliationsThatAreNone() throws Exception {
        final byte[] part = new byte[PeerProtocol.PART_LIMIT + 1];
        try (PeerForger peer = new PeerForger(serve)) {
            peer.welcomed().part(1, part, part.length);
            assertTrue(peer.failure().startsWith("part of 8193 bytes after 0:"), peer.failure());
        }
        try (PeerForger peer = new PeerForger(serve)) {
            peer.welcomed();
            for (int sent = 0; sent < SetReconciler.MAX_MESSAGE_LIMIT; sent += PeerProtocol.PART_LIMIT) {
                peer.part(0, part, PeerProtocol.PART_LIMIT);
            }
            peer.part(1, part, 1);
            assertTrue(peer.failure().startsWith("part of 1 bytes after 1048576:"), peer.failure());
        }
        for (final int length : List.of(0, 1, 8_192)) {
            try (PeerForger peer = new PeerForger(serve)) {
                peer.welcomed().part(1, part, length);
                assertEquals("not a message of set reconciliation", peer.failure());
            }
        }
        for (long seed = 0; seed < 40; seed++) {
            final SplittableRandom random = new SplittableRandom(seed);
            try (PeerForger peer = new PeerForger(serve)) {
                final byte[] message = reconciliation();
                for (int i = random.nextInt(1, 4); i > 0; i--) {
                    message[random.nextInt(message.length)] ^= (byte) (1 << random.nextInt(8));
                }
                final int length = random.nextInt(4) > 0 ? message.length : random.nextInt(message.length);
                peer.welcomed().part(1, message, length);
                Turns.until(() -> peer.poll().failure != null || peer.hasReconciled);
            } catch (final AssertionError e) {
                throw new AssertionError("seed=" + seed, e);
            }
        }
        assertServes();
    }

    private void assertRefusesLog(final ChangeLimit limit, final int count, final String from, final String reason)
            throws Exception {
        final byte[] text = from.getBytes(StandardCharsets.US_ASCII);
        try (PeerForger peer = new PeerForger(serve)) {
            peer.welcomed()
                    .control
                    .begin(new LogRequestEncoder())
                    .changeLimit(limit)
                    .count(count)
                    .putFrom(text, 0, text.length);
            assertTrue(peer.end().failure().contains(reason), peer.failure());
        }
    }

    @Test
    @SmallProfile
    @Tag("nightly")
    void shouldRefuseQuestionsForALogThatThereIsNot() throws Exception {
        final UUID id;
        try (StoreReader reader = new StoreReader(folder, serve.kernels, VerifyPolicy.NEVER)) {
            id = reader.storeId();
        }
        for (final int count : List.of(0, 161, 65_535)) {
            assertRefusesLog(ChangeLimit.DURABLE, count, "", "request for " + count + " changes: must be 1..160");
        }
        assertRefusesLog(ChangeLimit.NULL_VAL, 1, "", "request for the log with an unknown limit");
        for (final String from : List.of("x", id + " 0 -1 0", id + " -1 0 0", id + " 0 9999999999999999999 0")) {
            assertRefusesLog(ChangeLimit.DURABLE, 1, from, "no position in a log");
        }
        assertRefusesLog(ChangeLimit.DURABLE, 1, "-".repeat(36) + " 0 0 0", "malformed: Invalid UUID");
        assertRefusesLog(ChangeLimit.DURABLE, 1, " ".repeat(97), "control field has 97 bytes, the limit is 96");
        assertRefusesLog(
                ChangeLimit.DURABLE, 1, new UUID(1, 2) + " 0 0 -1", "request for the log of store " + new UUID(1, 2));
        for (final long from : new long[] {1, -1, Long.MAX_VALUE}) {
            try (PeerForger peer = new PeerForger(serve)) {
                peer.welcomed()
                        .control
                        .begin(new LogRootsRequestEncoder())
                        .changeLimit(ChangeLimit.DURABLE)
                        .from(from);
                assertEquals(
                        "request for roots of the log from index " + from + ", which does not exist",
                        peer.end().failure());
            }
        }
        try (PeerForger peer = new PeerForger(serve)) {
            peer.welcomed().control.begin(new LogRootRequestEncoder()).changeLimit(ChangeLimit.NULL_VAL);
            assertEquals("request for the log with an unknown limit", peer.end().failure());
        }
        assertServes();
    }

    /** Returns the first message of a reconciliation of an empty set. */
    private static byte[] reconciliation() {
        try (DigestSet none = new DigestSet(0, 0);
                SetReconciler side = new SetReconciler(none, digest -> {}, SetReconciler.MIN_MESSAGE_LIMIT)) {
            final UnsafeBuffer message = new UnsafeBuffer(new byte[SetReconciler.MIN_MESSAGE_LIMIT]);
            return Arrays.copyOf(message.byteArray(), side.begin(message));
        }
    }

    /** The length of the digests is wrong, but the running digest of the message is correct. */
    @Test
    @SmallProfile
    void shouldBelieveNoLength() throws Exception {
        for (final int length : List.of(64, 2_048, 8_192, Integer.MAX_VALUE, -1)) {
            try (PeerForger peer = new PeerForger(serve)) {
                final FramesRequestEncoder message = peer.welcomed().control.begin(new FramesRequestEncoder());
                message.number(0).putDigests(new byte[32], 0, 32);
                message.buffer().putInt(message.offset() + message.sbeBlockLength(), length);
                assertNotNull(peer.end().failure(), "length=" + length);
            }
        }
        assertServes();
    }

    @Test
    @SmallProfile
    @Tag("nightly")
    void shouldOutliveWhateverIsSent() throws Exception {
        for (long seed = 0; seed < 60; seed++) {
            final SplittableRandom random = new SplittableRandom(seed);
            final int before = serve.ended.size();
            try (PeerForger peer = new PeerForger(serve)) {
                if (random.nextInt(3) > 0) {
                    peer.welcomed();
                }
                final byte[] bytes = new byte[random.nextInt(1, ControlWriter.MESSAGE_LIMIT)];
                random.nextBytes(bytes);
                if (random.nextBoolean()) { // a correct header
                    new MessageHeaderEncoder()
                            .wrap(new UnsafeBuffer(bytes.length < 8 ? new byte[8] : bytes), 0)
                            .blockLength(random.nextInt(40))
                            .templateId(random.nextInt(0, 20))
                            .schemaId(MessageHeaderEncoder.SCHEMA_ID)
                            .version(MessageHeaderEncoder.SCHEMA_VERSION);
                }
                if (random.nextBoolean() && bytes.length <= ControlWriter.MESSAGE_LIMIT - 64) {
                    final Raw raw = new Raw(bytes);
                    peer.control.begin(raw); // a correct running digest
                    peer.end();
                } else {
                    peer.send(bytes, bytes.length);
                }
            }
            try {
                Turns.until(() -> serve.ended.size() > before);
                assertEquals(0, serve.ended.get(before).frameCount());
            } catch (final AssertionError e) {
                throw new AssertionError("seed=" + seed, e);
            }
        }
        assertServes();
    }

    /** A message of any kind with any body. */
    private static final class Raw implements MessageEncoderFlyweight {
        private final byte[] bytes;
        private final FramesRequestEncoder any = new FramesRequestEncoder();

        Raw(final byte[] bytes) {
            this.bytes = bytes;
        }

        @Override
        public MessageEncoderFlyweight wrap(final MutableDirectBuffer buffer, final int offset) {
            buffer.putBytes(offset, bytes);
            return this;
        }

        @Override
        public MutableDirectBuffer buffer() {
            return any.buffer();
        }

        @Override
        public int encodedLength() {
            return bytes.length;
        }

        @Override
        public int offset() {
            return 0;
        }

        @Override
        public int limit() {
            return bytes.length;
        }

        @Override
        public void limit(final int limit) {
            // its length is fixed
        }

        @Override
        public int sbeBlockLength() {
            return bytes[0] & 0x3f;
        }

        @Override
        public int sbeTemplateId() {
            return (bytes[bytes.length - 1] & 0xff) % 20;
        }

        @Override
        public int sbeSchemaId() {
            return any.sbeSchemaId();
        }

        @Override
        public int sbeSchemaVersion() {
            return any.sbeSchemaVersion();
        }

        @Override
        public String sbeSemanticType() {
            return "";
        }
    }

    @Test
    @Tag("nightly")
    void shouldLeaveAPeerThatTakesNothingAndServeTheOthers() throws Exception {
        final byte[] digests = new byte[PeerProtocol.FRAMES_LIMIT * PeerProtocol.DIGEST_LENGTH];
        int count = 0;
        for (final Digest address : addresses) {
            if (count < PeerProtocol.FRAMES_LIMIT) {
                address.write(digests, PeerProtocol.DIGEST_LENGTH * count++);
            }
        }
        try (PeerForger slow = new PeerForger(serve)) {
            slow.welcomed();
            for (int number = 0; number < QUESTIONS_ABOVE_THE_WINDOW; number++) {
                slow.frames(number, digests);
            }
            Turns.until(() -> slow.poll().givenCount > 2);
            assertServes();
            Turns.until(() -> serve.ended.size() == 1);
            assertNull(serve.ended.getFirst().failure(), "the other one has left");
            Turns.until(() -> {
                serve.aheadNs.addAndGet(TimeUnit.SECONDS.toNanos(31)); // above the limit of 30 s
                return slow.poll().failure != null;
            });
            assertTrue(slow.failure().contains("has read no frames for 30 s"), slow.failure);
            assertServes();
        }
    }

    @Test
    @Tag("nightly")
    void shouldGiveWhatItHasPromisedThoughItIsSweptMeanwhile() throws Exception {
        final byte[] digests = new byte[PeerProtocol.FRAMES_LIMIT * PeerProtocol.DIGEST_LENGTH];
        int count = 0;
        for (final Digest address : addresses) {
            if (count < PeerProtocol.FRAMES_LIMIT) {
                address.write(digests, PeerProtocol.DIGEST_LENGTH * count++);
            }
        }
        try (PeerForger slow = new PeerForger(serve);
                Arena arena = Arena.ofConfined()) {
            slow.welcomed();
            for (int number = 0; number < QUESTIONS_ABOVE_THE_WINDOW; number++) {
                slow.frames(number, digests);
            }
            Turns.until(() -> slow.poll().givenCount > 2);
            try (MappedFrameStore store = TestServe.open(folder)) {
                final long digest = arena.allocate(32, 8).address();
                for (final Digest root : List.copyOf(store.roots().keySet())) {
                    root.write(digest);
                    store.unpin(digest);
                }
                store.sweep(ReachableFrames::visit);
                assertEquals(0, store.frameCount());
            }
            Turns.until(() -> slow.pollFrames().poll().givenCount == QUESTIONS_ABOVE_THE_WINDOW);
            assertTrue(serve.damaged.isEmpty(), "swept is not damaged");
            assertNull(slow.failure);
        }
    }
}
