package io.venation.host;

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
    void shouldNotWaitForAClosedNode() {
        thread.close();
        assertThrows(CompletionException.class, thread.call(() -> 1)::join);
    }
}
