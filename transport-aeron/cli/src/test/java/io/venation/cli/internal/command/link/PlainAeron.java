package io.venation.cli.internal.command.link;

import io.aeron.Aeron;
import io.aeron.FragmentAssembler;
import io.aeron.Publication;
import io.aeron.Subscription;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.SleepingMillisIdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/** An application that knows only Aeron. Its arguments are the driver's directory, a role and a channel. */
final class PlainAeron {
    static final int STREAM_ID = 10;

    private PlainAeron() {}

    /** Returns a message that starts with its index. Each tenth has several fragments. */
    static String message(final int index) {
        return (index + " ").repeat(index % 10 == 9 ? 1_000 : 1 + index % 30);
    }

    public static void main(final String[] arguments) throws Exception {
        try (Aeron aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(arguments[0]))) {
            if (arguments[1].equals("publish")) {
                publish(aeron.addPublication(arguments[2], STREAM_ID));
            } else {
                subscribe(aeron.addSubscription(arguments[2], STREAM_ID));
            }
        }
    }

    /** Publishes a range of messages for each line {@code FIRST END} of standard input. */
    private static void publish(final Publication publication) throws IOException {
        final BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            final String[] range = line.split(" ", 2);
            for (int i = Integer.parseInt(range[0]); i < Integer.parseInt(range[1]); i++) {
                final UnsafeBuffer message = new UnsafeBuffer(message(i).getBytes(StandardCharsets.US_ASCII));
                while (publication.offer(message) < 0) {
                    LockSupport.parkNanos(1_000_000);
                }
            }
        }
    }

    /** Prints the index of each message, or -1 if the message is not the one that its reserved value names. */
    private static void subscribe(final Subscription subscription) {
        final FragmentAssembler assembler = new FragmentAssembler((buffer, offset, length, header) -> {
            final int index = (int) header.reservedValue();
            System.out.println(
                    buffer.getStringWithoutLengthAscii(offset, length).equals(message(index)) ? index : -1);
        });
        final SleepingMillisIdleStrategy idle = new SleepingMillisIdleStrategy(1);
        while (!subscription.isClosed()) {
            idle.idle(subscription.poll(assembler, 10));
        }
    }
}
