package io.venation.link;

import io.venation.hashing.Kernels;
import io.venation.journal.Retention;
import io.venation.message.MessageHandler;
import io.venation.message.MessageLimits;
import io.venation.seal.ResultCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SleepingMillisIdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/** Contains the examples of the guides on links. */
final class LinkExample {
    private LinkExample() {}

    static void writeOnce(final Path directory, final List<String> orders) throws IOException {
        // begin
        final MessageLimits limits = MessageLimits.ofProperties();
        try (LinkMessageWriter writer = LinkMessageWriter.open(directory, Acknowledgement.DEFAULT, Retention.ALL);
                InputReplay replay = new InputReplay(directory, writer.recoveredPosition(), limits)) {
            final IdleStrategy idle = new BackoffIdleStrategy();
            for (int i = 0; i < orders.size(); i++) {
                final UnsafeBuffer order = new UnsafeBuffer(orders.get(i).getBytes(StandardCharsets.UTF_8));
                if (replay.skips(order, 0, order.capacity(), i)) {
                    continue;
                }
                long ticket;
                while ((ticket = writer.offer(order, 0, order.capacity(), i)) == ResultCode.BACK_PRESSURED) {
                    idle.idle();
                }
                if (ticket < 0) {
                    throw new IOException("order " + i + " was refused with code " + ticket);
                }
            }
            replay.finish();
        } // close() makes all accepted messages durable, or throws
        // end
    }

    static List<String> consume(final Path directory) throws IOException {
        final List<String> orders = new ArrayList<>();
        // begin
        try (LinkConsumer billing = LinkConsumer.open(directory, "billing")) {
            final LinkMessageReader reader = billing.messages();
            final MessageHandler handler = (buffer, offset, length, header) ->
                    orders.add(header.number() + ": " + buffer.getStringWithoutLengthUtf8(offset, length));
            int count;
            while ((count = reader.poll(handler, 10_000)) > 0) {
                billing.commit(); // after the results are stored
            }
            if (count < 0) {
                throw new IOException("message " + reader.next() + " cannot be read, code " + count);
            }
        }
        // end
        return orders;
    }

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
