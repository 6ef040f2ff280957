package io.venation.link;

import io.venation.hashing.Kernels;
import io.venation.journal.Retention;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.SleepingMillisIdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/** Contains the example of docs/guides/link.md: writes to a stream and reads it. */
final class LinkExample {
    private LinkExample() {}

    static List<String> writeAndRead(final Path directory) throws IOException {
        final List<String> orders = new ArrayList<>();
        // begin
        try (LinkWriter writer =
                        LinkWriter.open(directory, Kernels.select(), new Acknowledgement.Durable(), Retention.ALL);
                AgentRunner commit = new AgentRunner(
                        new SleepingMillisIdleStrategy(1), Throwable::printStackTrace, null, writer.commit())) {
            AgentRunner.startOnThread(commit); // forces the journal to disk, while this thread writes
            final UnsafeBuffer order = new UnsafeBuffer("order 1".getBytes(StandardCharsets.UTF_8));
            final long sequence = writer.offer(order, 0, order.capacity());
            while (sequence >= 0 && writer.acknowledged() <= sequence) {
                Thread.onSpinWait(); // or do other work: the frame is not durable yet
            }
        }
        try (LinkReader reader = new LinkReader(directory, 0, Kernels.select())) {
            reader.poll((sequence, buffer, offset, length) ->
                    orders.add(sequence + ": " + buffer.getStringWithoutLengthUtf8(offset, length)));
        }
        // end
        return orders;
    }
}
