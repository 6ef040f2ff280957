package io.venation.message.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.Kernels;
import io.venation.message.MessageClaim;
import io.venation.receipt.Suite;
import io.venation.seal.ResultCode;
import io.venation.seal.internal.FrameSealer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
final class MessageSenderTest {
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[100_000]);
    private final MessageEncoder encoder =
            new MessageEncoder(new FrameSealer(Kernels.select(), Suite.DEFAULT, false), StreamEnd.empty(0));
    /** The number of messages in each frame. */
    private final List<Integer> counts = new ArrayList<>();

    private long nowNs;
    private int wakeCount;
    private int room = Integer.MAX_VALUE;
    private volatile long sentTicket;

    private final FrameOutlet outlet = new FrameOutlet() {
        @Override
        public long state() {
            return 0;
        }

        @Override
        public int append(final long address, final int count) {
            if (room < 0) {
                throw new ArithmeticException();
            }
            nowNs += 4_000;
            final int taken = Math.min(room, count);
            for (long i = 0; i < taken; i++) {
                counts.add(
                        MessageLayout.count(address + i * SealedFrameLayout.STRIDE + SealedFrameLayout.FRAME_OFFSET));
            }
            return taken;
        }

        @Override
        public void onSent(final long ticket) {
            sentTicket = ticket;
        }
    };
    private final MessageSender sender = new MessageSender(
            encoder, outlet, new MessageSender.Options(99_999, 65_536, true, () -> nowNs, () -> 0), () -> wakeCount++);

    private long offer(final int length) {
        return sender.offer(message, 0, length, MessageLayout.NO_POSITION);
    }

    @Test
    void shouldSendLoneMessagesAtOnceAndFillFramesInABurst() {
        for (int i = 0; i < 201; i++) {
            offer(100);
        }
        assertEquals(List.of(1), counts);
        assertEquals(1, wakeCount);
        assertEquals(2, sender.doWork());
        nowNs += 2_000;
        offer(100);
        assertEquals(List.of(1, 120, 80, 1), counts);
        assertFalse(sender.isScheduled());
    }

    @Test
    void shouldSendABatchThatHasWaitedLongEnoughWithoutTheAgent() {
        for (int i = 0; i < 4; i++) {
            offer(100);
        }
        assertEquals(List.of(1), counts);
        nowNs += 10_000;
        offer(100);
        assertEquals(List.of(1, 4), counts);
    }

    @Test
    void shouldLeaveOnlyAShortAndYoungBatchToTheOffers() {
        offer(100);
        offer(100);
        assertEquals(0, sender.doAgentWork());
        nowNs += 20_000;
        assertEquals(1, sender.doAgentWork());
        for (int i = 0; i < 100; i++) {
            offer(100);
        }
        assertEquals(1, sender.doAgentWork());
        assertEquals(List.of(1, 1, 100), counts);
    }

    @Test
    void shouldSendTheRestOfABurstWhileTheClockStandsStill() {
        offer(100);
        offer(100);
        assertEquals(1, sender.doAgentWork() + sender.doAgentWork() + sender.doAgentWork());
        assertEquals(List.of(1, 1), counts);
    }

    @Test
    void shouldReportATicketOnlyAfterItsLastFrame() {
        final Random random = new Random(1);
        for (int i = 0; i < 500; i++) {
            room = 0;
            counts.clear();
            final long ticket = offer(random.nextInt(i % 10 == 0 ? 99_999 : 9_000));
            room = 1;
            while (!counts.contains(1)) {
                assertTrue(sentTicket < ticket && sender.isScheduled());
                sender.doWork();
            }
            assertTrue(sentTicket >= ticket);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100, 50_000})
    void shouldLoseNothingUnderBackPressure(final int length) {
        room = 0;
        int accepted = 0;
        while (offer(length) > 0) {
            accepted++;
        }
        assertEquals(ResultCode.BACK_PRESSURED, offer(length));
        sender.closeInput();
        assertEquals(ResultCode.CLOSED, offer(length));
        room = 3;
        while (sender.hasBacklog()) {
            sender.doWork();
        }
        assertTrue(sender.stop());
        assertEquals(accepted, counts.stream().mapToInt(count -> count).sum());
    }

    @Test
    void shouldRefuseBadArgumentsWithoutBlockingTheQueue() {
        assertEquals(
                "length=100000: must be 0..99999",
                assertThrows(IllegalArgumentException.class, () -> offer(100_000))
                        .getMessage());
        assertThrows(IllegalArgumentException.class, () -> sender.offer(message, 0, 1, -2));
        assertThrows(IndexOutOfBoundsException.class, () -> sender.offer(message, 99_999, 2, 0));
        final MessageClaim claim = new MessageClaim();
        for (int i = 0; i < 3; i++) {
            assertTrue(sender.tryClaim(50_000, claim, 0) > 0);
            assertThrows(IllegalStateException.class, () -> sender.tryClaim(1, claim, 0));
            claim.abort();
        }
        assertThrows(IllegalStateException.class, claim::commit);
        offer(1);
        assertEquals(List.of(1), counts);
    }

    @Test
    void shouldStopIfTheOutletThrows() {
        room = -1;
        assertThrows(ArithmeticException.class, () -> offer(1));
        assertEquals(ResultCode.CLOSED, offer(1));
        assertFalse(sender.stop());
    }

    @Test
    void shouldWakeTheSleepingThread() throws InterruptedException {
        try (SendingThread thread = new SendingThread("sender-test", Throwable::printStackTrace, false)) {
            final MessageSender served =
                    thread.add(encoder, outlet, new MessageSender.Options(1, 4_096, false, () -> 0, () -> 0));
            final Thread running = Thread.getAllStackTraces().keySet().stream()
                    .filter(each -> each.getName().equals("sender-test"))
                    .findAny()
                    .orElseThrow();
            for (int i = 0; i < 200; i++) {
                final long ticket = served.offer(message, 0, 1, 0);
                while (sentTicket < ticket || (i % 2 == 0 && running.getState() != Thread.State.WAITING)) {
                    Thread.sleep(0, 1);
                }
            }
        }
        assertEquals(200, counts.size());
    }
}
