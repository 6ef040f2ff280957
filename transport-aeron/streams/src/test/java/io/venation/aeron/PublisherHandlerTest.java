package io.venation.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.SmallProfile;
import io.venation.message.MessageHandler;
import io.venation.transfer.Turns;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@SmallProfile
@Timeout(60)
final class PublisherHandlerTest {
    private final List<String> events = new ArrayList<>();
    private final UnsafeBuffer data = new UnsafeBuffer(new byte[8]);

    @Test
    void shouldReportAPublisherAroundItsMessagesEvenIfTheHandlerThrows() throws Exception {
        try (LatticePlane plane = LatticePlane.launch()) {
            final MessageSubscription in = plane.addMessageSubscription("aeron:ipc", 1);
            in.onPublisher((sessionId, isConnected) -> {
                events.add(sessionId + " " + isConnected);
                if (isConnected) {
                    throw new ArithmeticException();
                }
            });
            final int id;
            try (MessagePublication out = plane.addMessagePublication("aeron:ipc", 1)) {
                id = out.sessionId();
                Turns.until(() -> in.isConnected() && out.offer(data, 0, 1) > 0);
                assertTrue(out.offer(data, 0, 2) > 0);
            }
            final MessageHandler handler = (_, _, length, _) -> events.add("length " + length);
            assertThrows(ArithmeticException.class, () -> in.poll(handler, 1));
            Turns.until(() -> in.poll(handler, 1) == 0 && events.contains(id + " false"));
            assertEquals(List.of(id + " true", "length 1", "length 2", id + " false"), events);
        }
    }

    @Test
    void shouldReportAPublisherOfFramesThatHasComeBeforeTheHandler() throws Exception {
        try (LatticePlane plane = LatticePlane.launch()) {
            final FrameSubscription in = plane.addSubscription("aeron:ipc", 1);
            final Recorder frames = new Recorder();
            try (FramePublication out = plane.addPublication("aeron:ipc", 1)) {
                Turns.until(() -> out.offer(data, 0, 8) > 0);
                Turns.until(() -> in.poll(frames.each, 1) == 1);
                assertTrue(out.offer(data, 0, 8) > 0);
            }
            in.onPublisher((_, isConnected) ->
                    events.add(isConnected + " after " + frames.take().size()));
            while (events.size() < 2) { // the end of the publisher ends the sleep
                in.poll(frames.each, 1, Duration.ofHours(1));
            }
            assertEquals(List.of("true after 1", "false after 1"), events);
        }
    }
}
