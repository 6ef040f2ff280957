package io.venation.link.internal.site;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Phaser;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SideBySideTest {
    private static final int COUNT = 8;

    @Test
    void shouldOverlapTheStepsAndContinueInTheCallingThread() {
        final Thread caller = Thread.currentThread();
        final List<String> events = new ArrayList<>();
        final Phaser allRunning = new Phaser(COUNT);
        try (SideBySide steps = new SideBySide(
                line -> events.add(Thread.currentThread().equals(caller) ? line : "in another thread"))) {
            for (int i = 0; i < COUNT; i++) {
                final String name = "stream " + i;
                steps.add(
                        () -> {
                            allRunning.arriveAndAwaitAdvance();
                            steps.log("stored");
                            throw new IOException(name);
                        },
                        outcome -> {
                            assertEquals(
                                    name,
                                    assertThrows(IOException.class, outcome::run)
                                            .getMessage());
                            steps.add(() -> {}, _ -> steps.log("continued"));
                        });
            }
            steps.run();
        }
        assertEquals(
                Stream.of("stored", "continued")
                        .flatMap(line -> Collections.nCopies(COUNT, line).stream())
                        .toList(),
                events);
    }

    @Test
    void shouldContinueTheOtherStreamsAfterAnError() {
        final List<Integer> continued = new ArrayList<>();
        try (SideBySide steps = new SideBySide(_ -> {})) {
            for (int i = 0; i < COUNT; i++) {
                final int index = i;
                steps.add(() -> {}, _ -> {
                    if (index == 1) {
                        throw new InternalError("a mapped file was truncated");
                    }
                    continued.add(index);
                });
            }
            assertThrows(InternalError.class, steps::run);
            steps.run();
        }
        assertEquals(List.of(0, 2, 3, 4, 5, 6, 7), continued);
    }
}
