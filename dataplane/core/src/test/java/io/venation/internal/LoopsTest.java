package io.venation.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LoopsTest {
    private final List<Object> events = new ArrayList<>();
    private final Error error = new OutOfMemoryError();

    private void failOnce() {
        events.add("run");
        if (events.size() == 1) {
            throw error;
        }
    }

    @Test
    void shouldReportAnErrorAndStartTheLoopAgainEvenIfTheHandlerFails() throws Exception {
        Thread.ofPlatform()
                .uncaughtExceptionHandler((_, cause) -> {
                    events.add(cause);
                    throw error;
                })
                .start(Loops.lasting(this::failOnce))
                .join();
        assertEquals(List.of("run", error, "run"), events);
    }

    @Test
    void shouldMarkAFailureBeforeTheCleanUp() {
        final Runnable task = Loops.guarded(this::failOnce, _ -> events.add("mark"), events::add);
        task.run();
        task.run();
        assertEquals(List.of("run", "mark", error, "run"), events);
    }
}
