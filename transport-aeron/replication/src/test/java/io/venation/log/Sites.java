package io.venation.log;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.SmallProfile;
import io.venation.aeron.FreePort;
import io.venation.aeron.LatticePlane;
import io.venation.aeron.PlaneContext;
import io.venation.message.MessageHandler;
import io.venation.message.MessageLimits;
import io.venation.security.KeyDirectory;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Gives a test the sites a, b and c, which trust each other, and closes all that it has started. */
@SmallProfile
@Timeout(120)
abstract class Sites {
    static final Duration PATIENCE = Duration.ofSeconds(60);

    final List<Throwable> errors = new CopyOnWriteArrayList<>();
    Path folder;

    private final Map<String, String> addresses = new TreeMap<>();
    private final Deque<AutoCloseable> resources = new ArrayDeque<>();

    @BeforeEach
    void trust(@TempDir final Path temporary) throws IOException {
        folder = temporary;
        List.of("a", "b", "c").forEach(name -> addresses.put(name, FreePort.findAddress()));
        for (final String name : addresses.keySet()) {
            for (final String other : addresses.keySet()) {
                if (!other.equals(name)) {
                    keys(name)
                            .trust(
                                    other,
                                    keys(other).key().id(),
                                    addresses.get(other),
                                    "read:orders",
                                    "promote:orders",
                                    "read:prices",
                                    "read:.streams",
                                    "promote:.streams",
                                    "read:stocks",
                                    "promote:stocks");
                }
            }
        }
    }

    @AfterEach
    void closeAll() {
        CloseHelper.closeAll(resources);
    }

    KeyDirectory keys(final String name) {
        return new KeyDirectory(folder.resolve(name).resolve("keys"));
    }

    String address(final String name) {
        return addresses.get(name);
    }

    <T extends AutoCloseable> T own(final T resource) {
        resources.push(resource);
        return resource;
    }

    LatticePlane plane() throws IOException {
        return own(LatticePlane.launch(new PlaneContext()
                .messageLimits(MessageLimits.of(4 << 20))
                .closeTimeoutNs(TimeUnit.MILLISECONDS.toNanos(100))
                .errorHandler(errors::add)));
    }

    /** Only site a creates streams. */
    Site.Builder builder(final String name, final String... peers) throws IOException {
        final Site.Builder builder = Site.builder(folder.resolve(name))
                .keys(keys(name))
                .plane(plane())
                .listen(address(name))
                .timeout(PATIENCE)
                .create(name.equals("a"));
        Stream.of(peers).forEach(builder::peer);
        return builder;
    }

    Site start(final Site.Builder builder) throws IOException {
        return own(builder.start());
    }

    Site start(final String name, final String... peers) throws IOException {
        return start(builder(name, peers));
    }

    static byte[] bytes(final String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    static void append(final Log log, final String... texts) {
        Stream.of(texts).forEach(text -> log.append(bytes(text)).join());
    }

    static <T extends Throwable> T failure(final Class<T> type, final CompletableFuture<Long> append) {
        return assertInstanceOf(
                type, assertThrows(ExecutionException.class, append::get).getCause());
    }

    static void assertContains(final String part, final Throwable error) {
        assertTrue(error.getMessage().contains(part), error::toString);
    }

    /** Waits for a number of messages. */
    static List<String> take(final Cursor cursor, final int count) throws IOException, InterruptedException {
        final List<String> texts = new ArrayList<>();
        while (texts.size() < count) {
            assertTrue(cursor.poll(into(texts), count - texts.size(), PATIENCE) > 0, texts::toString);
        }
        return texts;
    }

    /** Returns the messages that are there now. */
    static List<String> rest(final Cursor cursor) throws IOException, InterruptedException {
        final List<String> texts = new ArrayList<>();
        int count;
        do {
            count = cursor.poll(into(texts), Duration.ZERO);
        } while (count > 0);
        return texts;
    }

    static MessageHandler into(final List<String> texts) {
        return (buffer, offset, length, _) -> texts.add(buffer.getStringWithoutLengthUtf8(offset, length));
    }

    static Role awaitOriginal(final Log log) {
        final CompletableFuture<Role> original = new CompletableFuture<>();
        log.onRole(role -> {
            if (role.isOriginal()) {
                original.complete(role);
            }
        });
        return original.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
    }

    /** Runs a task in a thread, and returns when that thread sleeps. */
    static <T> FutureTask<T> blocked(final Callable<T> task) throws Exception {
        final FutureTask<T> future = new FutureTask<>(task);
        final Thread thread = Thread.ofPlatform().daemon().start(future);
        Turns.until(() -> thread.getState() == Thread.State.TIMED_WAITING || future.isDone());
        return future;
    }
}
