package io.venation.host.internal.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class NodeThreadTest {
    private final NodeThread thread = new NodeThread("test", () -> {}, error -> {});

    @Test
    void shouldLetAnActionWaitForAnotherOne() throws Exception {
        try (thread) {
            assertEquals(1, thread.call(() -> thread.call(() -> 1).join()).get(20, TimeUnit.SECONDS));
        }
    }

    @Test
    void shouldFailACallThatWaitsWhenTheThreadEnds() {
        final CompletableFuture<Void> isQueued = new CompletableFuture<>();
        thread.run(() -> {
            isQueued.join();
            thread.end();
        });
        final CompletableFuture<Integer> result = thread.call(() -> 1);
        isQueued.complete(null);
        assertThrows(CompletionException.class, result::join);
    }

    @Test
    void shouldFailStartedWorkWhenTheThreadEnds() {
        final CompletableFuture<Integer> result = thread.start(_ -> thread.end());
        assertThrows(CompletionException.class, result::join);
    }

    @Test
    void shouldLetAGuestTakeTurns() throws Exception {
        final int[] count = {0};
        final Thread guest = NodeThread.newGuest(() -> {
            for (int i = 0; i < 2_000; i++) {
                thread.callHere(() -> thread.call(() -> count[0]++).join());
            }
        });
        try (thread) {
            guest.start();
            for (int i = 0; i < 2_000; i++) {
                thread.run(() -> count[0]++);
            }
            guest.join();
            assertEquals(4_000, thread.call(() -> count[0]).join());
        }
    }

    /** An interrupt would close the files of the store. */
    @Test
    void shouldInterruptAGuestOnlyBetweenItsActions() throws Exception {
        final CompletableFuture<Boolean> isInterruptedInside = new CompletableFuture<>();
        final CompletableFuture<Throwable> later = new CompletableFuture<>();
        final Thread guest = NodeThread.newGuest(() -> {
            final Thread self = Thread.currentThread();
            final Thread closer = new Thread(self::interrupt);
            isInterruptedInside.complete(thread.callHere(() -> {
                closer.start();
                while (closer.isAlive() && closer.getState() != Thread.State.BLOCKED) {
                    Thread.onSpinWait();
                }
                return self.isInterrupted();
            }));
            while (!self.isInterrupted()) {
                Thread.onSpinWait();
            }
            later.complete(assertThrows(NodeThread.ClosedException.class, () -> thread.callHere(() -> 1)));
        });
        try (thread) {
            guest.start();
            assertEquals(false, isInterruptedInside.join());
            later.get(20, TimeUnit.SECONDS);
        }
    }

    @Test
    void shouldNotWaitForAClosedNode() {
        thread.close();
        assertThrows(CompletionException.class, thread.call(() -> 1)::join);
    }
}
