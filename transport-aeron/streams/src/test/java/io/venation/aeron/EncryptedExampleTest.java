package io.venation.aeron;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.ShownExamples;
import io.venation.SmallProfile;
import io.venation.message.MessageHandler;
import io.venation.security.KeyDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SleepingMillisIdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Contains and runs the examples of the guide on encrypted streams. */
@SmallProfile
@Timeout(120)
final class EncryptedExampleTest {
    private final String address = FreePort.findAddress();
    private final List<String> received = new ArrayList<>();
    private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();
    private final IdleStrategy idle = new SleepingMillisIdleStrategy(1);
    private final MessageHandler handler =
            (buffer, offset, length, _) -> received.add(buffer.getStringWithoutLengthUtf8(offset, length));

    private boolean isRunning() {
        return received.isEmpty() && !Thread.currentThread().isInterrupted();
    }

    private void receive(final KeyDirectory keys) throws IOException {
        // begin receive
        try (LatticePlane plane = LatticePlane.launch();
                EncryptedReceiver receiver = EncryptedReceiver.listen(plane, keys, address)) {
            final MessageSubscription orders = receiver.addMessageSubscription(10);
            while (isRunning()) {
                idle.idle(orders.poll(handler, 100));
            }
        }
        // end
    }

    private void send(final KeyDirectory keys, final DirectBuffer order) throws IOException {
        // begin send
        try (LatticePlane plane = LatticePlane.launch();
                EncryptedSender sender = EncryptedSender.connect(plane, keys, "site-b")) {
            final MessagePublication orders = sender.addMessagePublication(10);
            while (orders.offer(order, 0, order.capacity()) < 0) {
                sender.requireOpen(); // throws if the stream has ended
                idle.idle();
            }
        } // close() waits until the receiver has polled the order, or throws
        // end
    }

    @Test
    void shouldDeliverTheOrder(@TempDir final Path folder) throws Exception {
        // begin keys
        final KeyDirectory siteA = new KeyDirectory(folder.resolve("a"));
        final KeyDirectory siteB = new KeyDirectory(folder.resolve("b"));
        siteA.trust("site-b", siteB.key().id(), address); // for example "10.0.0.2:40920"
        siteB.trust("site-a", siteA.key().id(), "", "publish:10");
        // end
        final FutureTask<List<String>> receiving = new FutureTask<>(() -> {
            receive(siteB);
            return received;
        });
        Thread.ofPlatform().start(receiving);
        try {
            send(siteA, new UnsafeBuffer("tea".getBytes(UTF_8)));
            assertEquals(List.of("tea"), receiving.get());
        } finally {
            receiving.cancel(true);
        }
    }

    private void publish(final LatticePlane plane, final KeyDirectory keys, final DirectBuffer price)
            throws IOException {
        // begin feed
        try (EncryptedSender feed = EncryptedSender.listen(plane, keys, address)) {
            feed.onReceiver((streamId, node, session, change) -> log(node + " " + change)); // such as JOINED
            final MessagePublication prices = feed.addMessagePublication(10);
            while (prices.offer(price, 0, price.capacity()) < 0) {
                idle.idle(); // no receiver yet, or back-pressure
            }
        } // close() waits until each receiver has polled the price, or throws
        // end
    }

    private void subscribe(final LatticePlane plane, final KeyDirectory keys) throws IOException, InterruptedException {
        // begin subscribe
        try (EncryptedReceiver receiver = EncryptedReceiver.connect(plane, keys, "feed")) {
            final MessageSubscription prices = receiver.addMessageSubscription(10);
            while (isRunning()) {
                if (prices.poll(handler, 100, Duration.ofSeconds(1)) == 0) {
                    receiver.requireOpen(); // throws if the feed has ended, or has refused this node
                }
            }
        }
        // end
    }

    private void log(final String line) {
        lines.add(line);
    }

    @Test
    void shouldDeliverThePrice(@TempDir final Path folder) throws Exception {
        final KeyDirectory feedKeys = new KeyDirectory(folder.resolve("feed"));
        final KeyDirectory deskKeys = new KeyDirectory(folder.resolve("desk"));
        // begin permissions
        feedKeys.trust("desk-1", deskKeys.key().id(), "", "subscribe:10");
        deskKeys.trust("feed", feedKeys.key().id(), address, "publish:10");
        // end
        try (LatticePlane here = LatticePlane.launch();
                LatticePlane there = LatticePlane.launch()) {
            final FutureTask<List<String>> receiving = new FutureTask<>(() -> {
                subscribe(there, deskKeys);
                return received;
            });
            Thread.ofPlatform().start(receiving);
            publish(here, feedKeys, new UnsafeBuffer("42".getBytes(UTF_8)));
            assertEquals(List.of("42"), receiving.get());
            assertEquals("desk-1 JOINED", lines.take());
        }
    }

    @Test
    void shouldAnswerTheSender(@TempDir final Path folder) throws Exception {
        final KeyDirectory siteA = new KeyDirectory(folder.resolve("a"));
        final KeyDirectory siteB = new KeyDirectory(folder.resolve("b"));
        siteA.trust("site-b", siteB.key().id(), address, "publish:11");
        siteB.trust("site-a", siteA.key().id(), "", "publish:10");
        final DirectBuffer text = new UnsafeBuffer("done".getBytes(UTF_8));
        try (LatticePlane plane = LatticePlane.launch();
                EncryptedReceiver receiver = EncryptedReceiver.listen(plane, siteB, address);
                EncryptedSender sender = EncryptedSender.connect(plane, siteA, "site-b")) {
            final MessageSubscription orders = receiver.addMessageSubscription(10);
            final int sessionId = sender.addMessagePublication(10).sessionId();
            // begin answers
            final MessageSubscription confirmations = sender.addMessageSubscription(11);
            // at the receiver, once for each header.sessionId():
            final MessagePublication answers = receiver.addAnswerPublication(sessionId, 11);
            // end
            // begin publishers
            orders.onPublisher(
                    (session, isConnected) -> log(receiver.sender(session) + (isConnected ? " came" : " went")));
            // end
            assertTrue(answers.offer(text, 0, text.capacity()) > 0);
            assertEquals(1, confirmations.poll(handler, 1, Duration.ofMinutes(1)));
            assertEquals(List.of("done"), received);
            assertEquals(0, orders.poll(handler, 1));
            assertEquals("site-a came", lines.poll());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"keys", "receive", "send", "permissions", "feed", "subscribe", "answers", "publishers"})
    void shouldShowTheExample(final String name) throws IOException {
        ShownExamples.assertShown(getClass(), name, "docs/guides/encrypted-streams.md");
    }
}
