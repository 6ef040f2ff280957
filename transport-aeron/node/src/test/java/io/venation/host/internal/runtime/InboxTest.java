package io.venation.host.internal.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.receipt.Digest;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class InboxTest {
    private static final Digest HOSTILE = new Digest(1, 0, 0, 0);
    private static final Digest OTHER = new Digest(2, 0, 0, 0);
    private static final int MESSAGE_LENGTH = Inbox.LIMIT / 4;

    private final AtomicInteger handledCount = new AtomicInteger();

    private void flood(final Inbox inbox) {
        for (int i = 0; i < 100; i++) {
            inbox.add(HOSTILE, MESSAGE_LENGTH, handledCount::incrementAndGet);
        }
    }

    @Test
    void shouldLimitTheMessagesOfEachNode() throws InterruptedException {
        try (NodeThread thread = new NodeThread("test", () -> {}, error -> {})) {
            final Inbox inbox = new Inbox(thread, Inbox.LIMIT);
            final CountDownLatch isFlooded = new CountDownLatch(1);
            final CountDownLatch isHandled = new CountDownLatch(1);
            thread.run(() -> {
                flood(inbox); // while this action runs, no message is handled
                inbox.add(OTHER, MESSAGE_LENGTH, isFlooded::countDown);
            });
            isFlooded.await();
            assertEquals(3, handledCount.get());
            inbox.add(HOSTILE, MESSAGE_LENGTH, isHandled::countDown);
            isHandled.await();
        }
    }

    /** After that, their resources can be closed. */
    @Test
    void shouldRunNoActionAfterTheEndOfTheThread() throws InterruptedException {
        final CountDownLatch hasEnded = new CountDownLatch(1);
        try (NodeThread thread = new NodeThread("test", () -> {}, error -> {})) {
            thread.run(() -> {
                flood(new Inbox(thread, Inbox.LIMIT));
                thread.end();
                hasEnded.countDown();
            });
            hasEnded.await();
        }
        assertEquals(0, handledCount.get());
    }
}
