package io.venation.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.TestJvm;
import io.venation.journal.Retention;
import io.venation.link.Acknowledgement;
import io.venation.link.LinkMessageWriter;
import io.venation.seal.ResultCode;
import io.venation.security.KeyDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Fills the heap of another JVM while its threads work, and frees it again. */
final class FullHeapTest extends Sites {
    @Test
    @Tag("slow")
    void shouldContinueAWriterOrNameTheReason() throws Exception {
        run("writer");
    }

    /** Which threads meet the full heap is a matter of chance, and the recovery can take a minute on a busy machine. */
    @Test
    @Tag("nightly")
    void shouldContinueSitesOrNameTheReason() throws Exception {
        run("sites");
    }

    private void run(final String subject) throws Exception {
        final Path output = folder.resolve("output");
        final Process process = new ProcessBuilder(TestJvm.shortLived(
                        "-XX:-UseParallelGC",
                        "-XX:+UseSerialGC",
                        "-Xmx32m",
                        "-Dvenation.profile=small",
                        Application.class.getName(),
                        subject,
                        folder.toString(),
                        address("a"),
                        address("b")))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            final boolean hasEnded = process.waitFor(100, TimeUnit.SECONDS);
            assertTrue(hasEnded && process.exitValue() == 0, Files.readString(output));
        } finally {
            process.destroyForcibly();
        }
    }

    static final class Application {
        /** Each of these collections is a full one, so the other threads meet the full heap too. */
        private static final int FAILED_ALLOCATIONS = 20;

        private static Object[] held;

        private Application() {}

        static void main(final String[] args) throws Exception {
            Thread.currentThread().setUncaughtExceptionHandler((_, error) -> {
                held = null;
                error.printStackTrace();
                Runtime.getRuntime().halt(1); // the threads of a plane would keep the JVM alive
            });
            final Path folder = Path.of(args[1]);
            if (args[0].equals("writer")) {
                write(folder.resolve("orders"));
            } else {
                replicate(
                        builder(folder.resolve("a"), args[2], "b").create(true),
                        builder(folder.resolve("b"), args[3], "a"));
            }
            System.exit(0);
        }

        private static Site.Builder builder(final Path home, final String address, final String peer) {
            return Site.builder(home)
                    .keys(new KeyDirectory(home.resolve("keys")))
                    .listen(address)
                    .peer(peer)
                    .timeout(Duration.ofSeconds(40));
        }

        private static void write(final Path directory) throws Exception {
            final UnsafeBuffer message = new UnsafeBuffer(new byte[100]);
            final LinkMessageWriter writer =
                    LinkMessageWriter.open(directory, new Acknowledgement.Durable(), Retention.ALL);
            assertTrue(writer.awaitAcknowledged(writer.offer(message, 0, 100), PATIENCE));
            fillHeap(() -> writer.offer(message, 0, 100));
            final long ticket = writer.offer(message, 0, 100);
            if (ticket < 0 || !writer.awaitAcknowledged(ticket, PATIENCE)) {
                assertEquals(ResultCode.CLOSED, writer.offer(message, 0, 100));
                assertInstanceOf(OutOfMemoryError.class, writer.failure().getCause());
            }
        }

        private static void replicate(final Site.Builder first, final Site.Builder second) throws Exception {
            final List<Site> sites = List.of(first.start(), second.start());
            final Log early = sites.getFirst().log("orders");
            sites.getLast().log("orders");
            append(early, "before");
            final byte[] message = bytes("during");
            fillHeap(() -> {
                if (early.role().isOriginal()) { // otherwise the append waits for the heap
                    final CompletableFuture<Long> _ = early.append(message);
                }
            });
            final long deadlineNs = System.nanoTime() + PATIENCE.toNanos();
            while (true) {
                try {
                    for (final Site site : sites) {
                        site.requireOpen();
                    }
                    final long number = sites.getFirst()
                            .log("orders")
                            .append(bytes("after"))
                            .get();
                    final Cursor cursor = sites.getLast().log("orders").read(Position.START);
                    assertEquals("after", take(cursor, (int) number + 1).getLast());
                    return;
                } catch (final ExecutionException e) { // the log opens its writer again
                    assertTrue(System.nanoTime() - deadlineNs < 0, e::toString);
                    Thread.sleep(5);
                } catch (final IOException e) {
                    assertContains("has stopped after", e);
                    CloseHelper.quietCloseAll(sites);
                    return;
                }
            }
        }

        private static void fillHeap(final Runnable work) {
            int length = 1 << 16;
            for (int failures = 0; failures < FAILED_ALLOCATIONS; ) {
                try {
                    final Object[] next = new Object[length];
                    next[0] = held;
                    held = next;
                    length += length / 8; // otherwise each small gap would cost a collection
                } catch (final OutOfMemoryError _) {
                    failures++;
                    length = length / 4 + 8;
                    try {
                        work.run();
                    } catch (final OutOfMemoryError _) {
                        // the call can fail too
                    }
                }
            }
            held = null;
        }
    }
}
