package io.venation.aeron;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.aeron.Aeron;
import io.aeron.Publication;
import io.aeron.Subscription;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.logbuffer.FragmentHandler;
import io.venation.transfer.Turns;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.SleepingMillisIdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/** Contains the parts of an application that knows nothing of Venation, and sends numbers beside its streams. */
final class StockAeron {
    static final int LENGTH = 1_000;

    private StockAeron() {}

    static MediaDriver.Context driver(final Path directory) {
        return new MediaDriver.Context()
                .aeronDirectoryName(directory.toString())
                .threadingMode(ThreadingMode.SHARED)
                .sharedIdleStrategy(new SleepingMillisIdleStrategy(1))
                .publicationTermBufferLength(1 << 20)
                .ipcTermBufferLength(1 << 20)
                .dirDeleteOnShutdown(true);
    }

    static Aeron.Context client(final Path directory) {
        return new Aeron.Context().aeronDirectoryName(directory.toString());
    }

    /** Sends numbers on a plain stream, and checks that all arrive in order. */
    static void exchangePlain(final Publication publication, final Subscription subscription, final int count)
            throws Exception {
        final List<Integer> received = new ArrayList<>();
        final FragmentHandler handler = (buffer, offset, _, _) -> received.add(buffer.getInt(offset));
        Turns.until(subscription::isConnected);
        Turns.until(
                () -> received.size() >= count,
                sender(publication::offer, count),
                Turns.of(() -> subscription.poll(handler, count)));
        assertEquals(numbers(count), received);
    }

    /** Sends numbers as verified messages, and checks that all arrive in order at each subscription. */
    static void exchange(
            final MessagePublication publication,
            final int count,
            final Runnable dutyCycle,
            final MessageSubscription... subscriptions)
            throws Exception {
        Turns.until(() -> Arrays.stream(subscriptions).allMatch(MessageSubscription::isConnected), Turns.of(dutyCycle));
        final Map<MessageSubscription, List<Integer>> received = new HashMap<>();
        Arrays.stream(subscriptions).forEach(subscription -> received.put(subscription, new ArrayList<>()));
        Turns.rapidlyUntil(
                () -> received.values().stream().allMatch(list -> list.size() >= count),
                sender(message -> publication.offer(message, 0, LENGTH), count),
                Turns.of(dutyCycle),
                Turns.of(() -> received.forEach((subscription, list) ->
                        subscription.poll((buffer, offset, _, _) -> list.add(buffer.getInt(offset)), count))));
        received.values().forEach(list -> assertEquals(numbers(count), list));
    }

    private static Agent sender(final ToLongFunction<DirectBuffer> offer, final int count) {
        final UnsafeBuffer message = new UnsafeBuffer(new byte[LENGTH]);
        message.setMemory(Integer.BYTES, LENGTH - Integer.BYTES, (byte) 7);
        return Turns.of(() -> {
            while (message.getInt(0) < count && offer.applyAsLong(message) > 0) {
                message.putInt(0, message.getInt(0) + 1);
            }
        });
    }

    private static List<Integer> numbers(final int count) {
        return IntStream.range(0, count).boxed().toList();
    }

    /** Returns a jar with all of Aeron, its tools and Agrona. The build downloads it. */
    static String jar(final String version) {
        return Path.of("target/other-aeron/aeron-all-" + version + ".jar")
                .toAbsolutePath()
                .toString();
    }

    /** Runs a command that must succeed, and returns its output. */
    static String run(final List<String> command) throws Exception {
        final Process process =
                new ProcessBuilder(command).redirectErrorStream(true).start();
        try {
            final String output = new String(process.getInputStream().readAllBytes(), UTF_8);
            assertEquals(0, process.waitFor(), output);
            return output;
        } finally {
            process.destroyForcibly();
        }
    }
}
