package io.venation.message.internal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.Kernels;
import io.venation.message.MessageClaim;
import io.venation.receipt.Suite;
import io.venation.seal.internal.FrameSealer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests a sender whose queue has been full. Each message starts with the index of its thread, and its number in that thread. */
@Timeout(120)
final class SaturatedSenderTest implements FrameOutlet {
    private static final int THREAD_COUNT = 3;
    private static final int PER_THREAD = 30_000;

    private final MessageEncoder encoder =
            new MessageEncoder(new FrameSealer(Kernels.select(), Suite.DEFAULT, false), StreamEnd.empty(0));
    private final UnsafeBuffer frame = new UnsafeBuffer(0, 0);
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[9_000]);
    private final int[] sentCounts = new int[THREAD_COUNT];
    private final List<Integer> batches = new ArrayList<>();
    private final CountDownLatch unsent = new CountDownLatch(THREAD_COUNT * PER_THREAD);
    private long nowNs;
    private int room = Integer.MAX_VALUE;
    private int acceptedCount;
    private long lastTicket;

    @Override
    public long state() {
        return 0;
    }

    @Override
    public int append(final long address, final int count) {
        final int taken = Math.min(room, count);
        for (long i = 0; i < taken; i++) {
            frame.wrap(address + i * SealedFrameLayout.STRIDE + SealedFrameLayout.FRAME_OFFSET, 12_288);
            int offset = MessageLayout.HEADER_LENGTH;
            for (int left = MessageLayout.count(frame.addressOffset()); left > 0; left--) {
                final int start = offset + MessageLayout.PREFIX_LENGTH;
                assertEquals(sentCounts[frame.getInt(start)]++, frame.getInt(start + Integer.BYTES));
                offset = start + frame.getShort(offset);
                unsent.countDown();
            }
        }
        batches.add(taken);
        nowNs += 4_000;
        return taken;
    }

    private MessageSender newSender() {
        return new MessageSender(
                encoder, this, new MessageSender.Options(9_000, 65_536, true, () -> nowNs, () -> 0), () -> {});
    }

    private boolean offer(final MessageSender sender, final int length) {
        message.putInt(Integer.BYTES, acceptedCount);
        return accept(sender.offer(message, 0, length, MessageLayout.NO_POSITION));
    }

    private boolean accept(final long ticket) {
        if (ticket > 0) {
            assertTrue(ticket > lastTicket);
            lastTicket = ticket;
            acceptedCount++;
        }
        return ticket > 0;
    }

    @Test
    void shouldLeaveFullBatchesToTheOffersAndTheRestToTheAgent() {
        final MessageSender sender = newSender();
        room = 0;
        while (offer(sender, 1_000)) {
            assertEquals(0, sentCounts[0]);
        }
        room = Integer.MAX_VALUE;
        assertTrue(offer(sender, 1_000));
        batches.clear();
        for (int i = 0; i < 1_000; i++) {
            assertTrue(offer(sender, 1_000));
            if (i % 200 == 0) {
                assertEquals(0, sender.doAgentWork());
            }
        }
        assertEquals(List.of(16, 16, 16, 16, 16), batches);
        assertTrue(sender.isScheduled());

        nowNs += 202_000; // also the 2 µs in which a message continues the burst
        assertTrue(sender.doAgentWork() > 0);
        assertEquals(acceptedCount, sentCounts[0]);
        assertFalse(sender.isSaturated() || sender.isScheduled());
    }

    @Test
    void shouldKeepTheOrderOfOffersAndClaims() {
        final MessageSender sender = newSender();
        final Random random = new Random(1);
        final MessageClaim claim = new MessageClaim();
        int saturatedCount = 0;
        for (int i = 0; i < 20_000; i++) {
            final int length = 8 + random.nextInt(i % 7 == 0 ? 8_000 : 1_000);
            final int choice = random.nextInt(200);
            if (choice < 2) {
                room = List.of(0, 1, Integer.MAX_VALUE).get(random.nextInt(3));
            } else if (choice < 4) {
                nowNs += random.nextInt(400_000);
                sender.doAgentWork();
            } else if (choice < 20 && claim.isOpen()) {
                claim.commit();
            } else if (choice < 20 && accept(sender.tryClaim(length, claim, MessageLayout.NO_POSITION))) {
                claim.buffer().putInt(0, 0);
                claim.buffer().putInt(Integer.BYTES, acceptedCount - 1);
            } else {
                offer(sender, length);
            }
            saturatedCount += sender.isSaturated() ? 1 : 0;
        }
        if (claim.isOpen()) {
            claim.commit();
        }
        room = Integer.MAX_VALUE;
        while (sender.isScheduled()) {
            nowNs += 200_000;
            sender.doAgentWork();
        }
        assertEquals(acceptedCount, sentCounts[0]);
        assertTrue(saturatedCount > 1_000 && saturatedCount < 19_000, "saturated in " + saturatedCount + " steps");
    }

    @Test
    void shouldKeepTheOrderOfEachThread() throws InterruptedException {
        try (SendingThread thread = new SendingThread("saturated-test", Throwable::printStackTrace, false)) {
            final MessageSender sender =
                    thread.add(encoder, this, new MessageSender.Options(500, 16_384, true, System::nanoTime, () -> 0));
            final List<Thread> threads = new ArrayList<>();
            for (int i = 0; i < THREAD_COUNT; i++) {
                final UnsafeBuffer own = new UnsafeBuffer(new byte[500]);
                own.putInt(0, i);
                threads.add(Thread.ofPlatform().start(() -> offerAll(sender, own)));
            }
            for (final Thread each : threads) {
                each.join();
            }
            assertNull(sender.failure());
            unsent.await();
        }
        assertArrayEquals(new int[] {PER_THREAD, PER_THREAD, PER_THREAD}, sentCounts);
    }

    private static void offerAll(final MessageSender sender, final UnsafeBuffer own) {
        int count = 0;
        while (count < PER_THREAD && !sender.isClosed()) {
            own.putInt(Integer.BYTES, count);
            count += sender.offer(own, 0, own.capacity(), MessageLayout.NO_POSITION) > 0 ? 1 : 0;
        }
    }
}
