package io.venation.host.internal.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.cam.internal.StoreNode;
import io.venation.frame.LatticeFrame;
import io.venation.host.internal.connection.FrameCounts;
import io.venation.host.internal.connection.NodeCounters;
import io.venation.host.internal.connection.RequestCodec;
import io.venation.host.internal.runtime.NodeThread;
import io.venation.internal.codec.node.BooleanType;
import io.venation.internal.codec.node.PutFramesEncoder;
import io.venation.receipt.Digest;
import io.venation.security.internal.MessageOutput;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(20)
final class FrameAnswerTest {
    private final Random random = new Random(1);
    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private final NodeThread thread = new NodeThread("frames", () -> {}, errors::add);
    private final NodeCounters counters = new NodeCounters();
    private final AtomicLong nowNs = new AtomicLong();
    private final FrameTransfers transfers = new FrameTransfers(thread, nowNs::get, (node, message) -> {});

    /** Its node knows no sweep yet, so it begins no put. */
    private final FrameUploads uploads = new FrameUploads(thread, () -> new StoreNode(null, null, null, null));

    private final FrameAnswer right = answer();
    private final FrameAnswer wrong = new FrameAnswer(right.digest(), answer().frame());

    @AfterEach
    void close() {
        thread.close();
        assertEquals(List.of(), errors);
    }

    private FrameAnswer answer() {
        final byte[] frame = new byte[LatticeFrame.LENGTH];
        random.nextBytes(frame);
        return new FrameAnswer(Digest.of(frame), frame);
    }

    private static List<byte[]> messages(final List<FrameAnswer> answers) {
        final List<byte[]> messages = new ArrayList<>();
        FrameAnswer.send(messages::add, answers);
        return messages;
    }

    private static List<FrameAnswer> verified(final byte... message) {
        return FrameAnswer.verified(new UnsafeBuffer(message), message.length);
    }

    @Test
    void shouldCarryFoundAndMissingFrames() {
        final List<FrameAnswer> sent = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            sent.add(i == 5 || i == 6 ? new FrameAnswer(answer().digest(), null) : answer());
        }
        final List<byte[]> messages = messages(sent);
        final List<FrameAnswer> received =
                messages.stream().flatMap(message -> verified(message).stream()).toList();

        assertEquals(5, messages.size());
        assertEquals(sent.size(), received.size());
        for (int i = 0; i < sent.size(); i++) {
            assertEquals(sent.get(i).digest(), received.get(i).digest());
            assertArrayEquals(sent.get(i).frame(), received.get(i).frame());
        }
    }

    @Test
    void shouldTreatAWrongFrameAsMissing() {
        final byte[] message = messages(List.of(wrong, right)).getFirst();

        assertNull(verified(message).getFirst().frame());
        assertArrayEquals(right.frame(), verified(message).getLast().frame());
        assertNull(
                verified(Arrays.copyOf(message, message.length - 1)).getLast().frame());
    }

    /** An exception would end the thread that reads the connection. */
    @Test
    void shouldAcceptOnlyRightFramesOfAChangedMessage() {
        final byte[] message = messages(List.of(right, answer())).getFirst();
        for (int i = 0; i < 5_000; i++) {
            final byte[] changed =
                    Arrays.copyOf(message, random.nextBoolean() ? message.length : random.nextInt(8, 100));
            changed[random.nextInt(Math.min(changed.length, 90))] = (byte) random.nextInt();
            System.arraycopy(message, 2, changed, 2, 2); // the caller has checked the template
            for (final FrameAnswer answer : verified(changed)) {
                assertTrue(answer.frame() == null || Digest.of(answer.frame()).equals(answer.digest()));
            }
        }
    }

    /** A request is lost if its connection ends. The node must not wait for the frame as long as other frames arrive. */
    @Test
    void shouldGiveUpALostRequestToABusyNode() {
        final Digest node = Digest.of();
        final CompletableFuture<byte[]> lost = new CompletableFuture<>();
        thread.call(() -> {
                    transfers.fetch(node, answer().digest(), lost::complete);
                    return true;
                })
                .join();
        for (int second = 0; second <= 6; second++) {
            assertFalse(lost.isDone());
            final CompletableFuture<byte[]> other = new CompletableFuture<>();
            thread.run(() -> {
                transfers.fetch(node, right.digest(), other::complete);
                thread.run(() -> transfers.onFrame(node, right.digest(), right.frame())); // after the request
            });
            assertArrayEquals(right.frame(), other.join());
            thread.call(() -> nowNs.addAndGet(TimeUnit.SECONDS.toNanos(1))).join();
        }
        assertNull(lost.getNow(right.frame()));
    }

    /** Returns a user that answers each request. */
    private static MessageOutput user(final FrameAnswer answer, final FrameMessages receiver) {
        return new MessageOutput() {
            @Override
            public void send(final byte[] request) {
                final byte[] message = messages(List.of(answer)).getFirst();
                receiver.receive(Digest.of(), this, new UnsafeBuffer(message), message.length);
            }
        };
    }

    /** Both requests of the user wait for the busy thread. {@code snapshot create} reads its root directly after the put. */
    @Test
    void shouldFindAFrameDirectlyAfterItsPut() {
        final FrameMessages receiver = new FrameMessages(null, thread, transfers, uploads, counters);
        final byte[] digests = right.digest().toBytes();
        final byte[] put = RequestCodec.encode((buffer, header) -> new PutFramesEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .sweep(1)
                .isMarks(BooleanType.F)
                .putDigests(digests, 0, digests.length));
        final CompletableFuture<byte[]> read = new CompletableFuture<>();
        thread.run(() -> {
            receiver.receive(Digest.of(), user(right, receiver), new UnsafeBuffer(put), put.length);
            thread.run(() -> uploads.fetch(right.digest(), read::complete));
        });
        assertArrayEquals(right.frame(), read.join());
    }

    /** A user offers a frame, and answers the request for it. Returns what the cache of the node has then. */
    private byte[] cachedAfter(final FrameAnswer answer, final FrameMessages receiver) {
        final MessageOutput user = user(answer, receiver);
        thread.run(() -> uploads.put(
                (frame, then) -> transfers.fetch(user, frame, then),
                1,
                false,
                Set.of(answer.digest()),
                new CompletableFuture<>()));
        final CompletableFuture<byte[]> cached = new CompletableFuture<>();
        thread.run(() -> uploads.fetch(answer.digest(), bytes -> cached.complete(uploads.get(answer.digest()))));
        return cached.join();
    }

    @Test
    void shouldCacheARightFrame() {
        assertArrayEquals(
                right.frame(), cachedAfter(right, new FrameMessages(null, thread, transfers, uploads, counters)));
        assertEquals(List.of(1.0, 0.0), FrameCounts.verifiedAndRejected(counters));
    }

    @Test
    void shouldNotCacheAWrongFrame() {
        assertNull(cachedAfter(wrong, new FrameMessages(null, thread, transfers, uploads, counters)));
        assertEquals(List.of(0.0, 1.0), FrameCounts.verifiedAndRejected(counters));
    }

    @Test
    void shouldNotCountTheWrongFramesOfAGuest() {
        final FrameMessages receiver = new FrameMessages(null, thread, transfers, uploads, counters);
        FrameAnswer.send(
                message -> receiver.receiveFromGuest(Digest.of(), _ -> {}, new UnsafeBuffer(message), message.length),
                List.of(wrong));
        assertEquals(List.of(0.0, 0.0), FrameCounts.verifiedAndRejected(counters));
    }

    /** Plants a bug, which {@link #shouldNotCacheAWrongFrame} would find. The simulator cannot, because its frames are only digests. */
    @Test
    void shouldFindAFrameThatIsCachedBeforeItsVerification() {
        final FrameMessages faulty = new FrameMessages(null, thread, transfers, uploads, counters) {
            @Override
            List<FrameAnswer> frames(final DirectBuffer message, final int length) {
                final byte[] frame = new byte[LatticeFrame.LENGTH];
                message.getBytes(length - frame.length, frame);
                thread.run(
                        () -> uploads.keep(FrameAnswer.digests(message, length).getFirst(), frame));
                return super.frames(message, length);
            }
        };

        assertArrayEquals(wrong.frame(), cachedAfter(wrong, faulty));
    }
}
