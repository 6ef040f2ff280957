package io.venation.aeron;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.ShownExamples;
import io.venation.SmallProfile;
import io.venation.message.MessageHandler;
import io.venation.security.KeyDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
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

    @ParameterizedTest
    @ValueSource(strings = {"keys", "receive", "send"})
    void shouldShowTheExample(final String name) throws IOException {
        ShownExamples.assertShown(getClass(), name, "docs/guides/encrypted-streams.md");
    }
}
