package io.venation.aeron;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.agrona.concurrent.UnsafeBuffer;

/** Contains the example of the main README: sends a frame through a stream. */
final class EmbeddingExample {
    private EmbeddingExample() {}

    static void send(final FrameHandler handler) throws IOException {
        // begin
        try (LatticePlane plane = LatticePlane.launch()) { // starts Aeron's media driver in this process
            final UnsafeBuffer message = new UnsafeBuffer("hello".getBytes(StandardCharsets.UTF_8));
            final FrameSubscription subscription = plane.addSubscription("aeron:ipc", 10);
            final FramePublication publication = plane.addPublication("aeron:ipc", 10);
            while (publication.offer(message, 0, message.capacity()) < 0) { // seals a frame and sends it
                Thread.onSpinWait(); // no subscriber yet
            }
            while (subscription.poll(handler, 64) == 0) { // verifies up to 64 frames and delivers them
                Thread.onSpinWait();
            }
        }
        // end
    }
}
