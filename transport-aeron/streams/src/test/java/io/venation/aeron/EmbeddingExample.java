package io.venation.aeron;

import io.venation.message.MessageHandler;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.agrona.concurrent.UnsafeBuffer;

/** Contains the example of the guide to embedding: sends a message through a stream. */
final class EmbeddingExample {
    private EmbeddingExample() {}

    static void send(final PrintWriter out) throws IOException, InterruptedException {
        // begin send
        try (LatticePlane plane = LatticePlane.launch()) { // starts Aeron's media driver in this process
            final MessageSubscription subscription = plane.addMessageSubscription("aeron:ipc", 10);
            final MessagePublication publication = plane.addMessagePublication("aeron:ipc", 10);
            final UnsafeBuffer message = new UnsafeBuffer("hello".getBytes(StandardCharsets.UTF_8));
            while (publication.offer(message, 0, message.capacity()) < 0) {
                Thread.onSpinWait(); // no subscriber yet, or back-pressure
            }
            final MessageHandler handler = (buffer, offset, length, header) ->
                    out.println(header.number() + ": " + buffer.getStringWithoutLengthUtf8(offset, length));
            subscription.poll(handler, 256, Duration.ofSeconds(10)); // sleeps until a whole, verified message arrives
        }
        // end
    }
}
