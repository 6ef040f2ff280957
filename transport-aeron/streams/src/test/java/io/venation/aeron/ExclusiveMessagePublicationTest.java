package io.venation.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.aeron.Publication;
import io.venation.message.MessageClaim;
import io.venation.message.MessageHandler;
import io.venation.transfer.Turns;
import java.lang.management.ManagementFactory;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
final class ExclusiveMessagePublicationTest {
    private static final String IPC = "aeron:ipc?term-length=512k";

    private final UnsafeBuffer data = new UnsafeBuffer(new byte[1 << 20]);
    private final Queue<UnsafeBuffer> expected = new ArrayDeque<>();
    private final MessageClaim claim = new MessageClaim();
    private final MessageHandler handler = (buffer, offset, length, _) ->
            assertEquals(0, expected.remove().compareTo(new UnsafeBuffer(buffer, offset, length)));

    private LatticePlane plane;
    private MessageSubscription in;
    private ExclusiveMessagePublication out;

    @BeforeEach
    void connect() throws Exception {
        new Random(1).nextBytes(data.byteArray());
        plane = LatticePlane.launch(new PlaneContext().closeTimeoutNs(0).errorHandler(_ -> {}));
        out = plane.addExclusiveMessagePublication(IPC, 1);
        assertEquals(Publication.NOT_CONNECTED, out.offer(data, 0, 1));
        in = plane.addMessageSubscription(IPC, 1, (_, loss) -> {
            throw new AssertionError(loss);
        });
        Turns.until(() -> out.isConnected() && in.isConnected());
    }

    @AfterEach
    void close() {
        plane.close();
    }

    private long offer(final int offset, final int length) {
        final long ticket = out.offer(data, offset, length);
        if (ticket > 0) {
            expected.add(new UnsafeBuffer(data, offset, length));
        }
        return ticket;
    }

    private void receiveAll() throws Exception {
        Turns.until(() -> {
            in.poll(handler, 10_000);
            return (out.isClosed() || out.flush() == 0) && expected.isEmpty();
        });
    }

    @Test
    void shouldRefuseASecondThreadAndDeliverWhatTheFirstHasOffered() throws Exception {
        final AtomicReference<Throwable> refusal = new AtomicReference<>();
        final UnsafeBuffer slow = new UnsafeBuffer(data) {
            @Override
            public byte[] byteArray() { // the copy of the message calls it
                refusal.compareAndSet(
                        null,
                        CompletableFuture.supplyAsync(() -> out.offer(data, 0, 1))
                                .handle((_, error) -> error)
                                .join());
                return super.byteArray();
            }
        };
        assertTrue(out.offer(slow, 0, 100) > 0);
        expected.add(new UnsafeBuffer(data, 0, 100));
        assertInstanceOf(IllegalStateException.class, refusal.get().getCause());
        receiveAll();
    }

    @Test
    void shouldDeliverExactlyTheAcceptedMessagesUnderBackPressure() throws Exception {
        final Random random = new Random(2);
        long lastTicket = 0;
        int refusedCount = 0;
        for (int i = 0; i < 6_000; i++) {
            final int length = random.nextInt(
                    switch (random.nextInt(100)) {
                        case 0 -> 700_000;
                        case 1, 2, 3, 4, 5, 6, 7, 8 -> 13_000;
                        default -> 200;
                    });
            final int offset = random.nextInt(1_000);
            final long ticket =
                    random.nextBoolean() ? offer(offset, length) : claim(offset, length, random.nextInt(4) > 0);
            assertTrue(ticket > lastTicket || ticket == Publication.BACK_PRESSURED);
            lastTicket = Math.max(lastTicket, ticket);
            if (ticket < 0) {
                refusedCount++;
                receiveAll();
            } else if (random.nextInt(50) == 0) {
                out.flush();
            }
        }
        receiveAll();
        assertTrue(refusedCount > 0);
    }

    private long claim(final int offset, final int length, final boolean commits) {
        final long ticket = out.tryClaim(length, claim);
        if (ticket > 0) {
            claim.buffer().putBytes(0, data, offset, length);
            if (commits) {
                claim.commit();
                expected.add(new UnsafeBuffer(data, offset, length));
            }
            claim.abort();
        }
        return ticket;
    }

    @Test
    void shouldSendNothingBeforeAFlushOrTheClose() throws Exception {
        offer(0, 100);
        assertEquals(0, out.counters().framesSealed());
        receiveAll();
        offer(1, 100);
        out.close();
        receiveAll();
        assertEquals(Publication.CLOSED, out.offer(data, 0, 1));
        assertEquals(Publication.CLOSED, out.flush());
    }

    @Test
    void shouldRefuseOtherCallsDuringAClaimAndReportItAtTheClose() {
        assertTrue(out.tryClaim(8, claim) > 0);
        assertThrows(IllegalStateException.class, () -> out.offer(data, 0, 1));
        assertThrows(IllegalStateException.class, out::flush);
        assertThrows(IllegalStateException.class, out::close);
        claim.buffer().putLong(0, 1); // its memory is still there
        claim.commit();
        assertTrue(out.isClosed());
    }

    @Test
    void shouldReportMessagesThatNoSubscriberTakes() {
        while (offer(0, 10_000) > 0) {
            assertTrue(expected.size() < 1_000);
        }
        assertEquals(Publication.BACK_PRESSURED, out.flush());
        final String error =
                assertThrows(IllegalStateException.class, out::close).getMessage();
        assertTrue(error.contains("unsent messages"), error);
    }

    @Test
    void shouldDeliverEachAcceptedMessageIfAnotherThreadCloses() throws Exception {
        for (int streamId = 2; streamId < 12; streamId++) {
            final ExclusiveMessagePublication closing = plane.addExclusiveMessagePublication("aeron:ipc", streamId);
            final MessageSubscription reading = plane.addMessageSubscription("aeron:ipc", streamId);
            Turns.until(() -> closing.isConnected() && reading.isConnected());
            final CountDownLatch isSending = new CountDownLatch(1);
            final FutureTask<Integer> accepted = new FutureTask<>(() -> {
                int count = 0;
                while (count < 200_000 && closing.offer(data, 0, 0) > 0) { // all fit into the window
                    count++;
                    isSending.countDown();
                }
                return count;
            });
            Thread.ofPlatform().start(accepted);
            isSending.await();
            closing.close();
            final int[] missing = {accepted.get()};
            Turns.until(() -> reading.poll((_, _, _, _) -> missing[0]--, 10_000) == 0 && missing[0] <= 0);
            assertEquals(0, missing[0]);
            reading.close();
        }
    }

    @Test
    void shouldAllocateNothingForAMessage() {
        final MessageHandler ignoring = (_, _, _, _) -> {};
        final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long allocated = -1;
        for (int round = 0;
                round < 60 && allocated != 0;
                round++) { // the first rounds include the work of the compilers
            final long before = threads.getCurrentThreadAllocatedBytes();
            for (int turn = 0; turn < 400; turn++) {
                out.offer(data, 0, 100);
                out.offer(data, 0, 20_000);
                if (out.tryClaim(100, claim) > 0) {
                    claim.commit();
                }
                out.flush();
                while (in.poll(ignoring, 100) > 0) {
                    Thread.onSpinWait();
                }
            }
            allocated = threads.getCurrentThreadAllocatedBytes() - before;
        }
        assertEquals(0, allocated);
    }
}
