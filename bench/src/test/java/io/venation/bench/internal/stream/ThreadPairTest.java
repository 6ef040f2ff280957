package io.venation.bench.internal.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@Timeout(60)
final class ThreadPairTest {
    private static final String ALLOWED = "Cpus_allowed_list:";

    /** Returns the processors that the kernel allows for the calling thread, such as "0-3". */
    private static String processors() throws IOException {
        return Files.readAllLines(Path.of("/proc/thread-self/status")).stream()
                .filter(line -> line.startsWith(ALLOWED))
                .map(line -> line.substring(ALLOWED.length()).strip())
                .findFirst()
                .orElseThrow();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldPinEachThreadToAnotherProcessor() throws Exception {
        final String all = processors();
        assumeTrue(!all.matches("\\d+"), "only one processor");
        try (ThreadPair threads = new ThreadPair()) {
            assertEquals(Double.NaN, threads.distanceNs());
            threads.pin();
            assertNotEquals(
                    Integer.parseInt(
                            threads.onSender(ThreadPairTest::processors).get()),
                    Integer.parseInt(
                            threads.onReceiver(ThreadPairTest::processors).get()));
            assertEquals(all, processors());
            assertTrue(threads.distanceNs() > 0);
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldStartThreadsBesideTheReceiverUnlessAProcessorIsSpare() throws Exception {
        final String all = processors();
        final boolean hasSpareProcessor = count(all) > 2;
        try (ThreadPair threads = new ThreadPair()) {
            threads.pin();
            final FutureTask<String> ofNewThread = new FutureTask<>(ThreadPairTest::processors);
            threads.startThreads(() -> Thread.ofPlatform().start(ofNewThread));
            assertEquals(
                    hasSpareProcessor
                            ? all
                            : threads.onReceiver(ThreadPairTest::processors).get(),
                    ofNewThread.get());
        }
    }

    /** Counts the processors in a list such as "0-3,8". */
    private static int count(final String list) {
        return Stream.of(list.split(","))
                .map(range -> range.split("-"))
                .mapToInt(ends -> Integer.parseInt(ends[ends.length - 1]) - Integer.parseInt(ends[0]) + 1)
                .sum();
    }
}
