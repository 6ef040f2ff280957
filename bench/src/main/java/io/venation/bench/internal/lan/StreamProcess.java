package io.venation.bench.internal.lan;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SleepingIdleStrategy;

/**
 * Runs one end of a stream with its own media driver, until a signal ends it: {@code StreamProcess KIND sender|receiver HOST:PORT}.
 *
 * <p>It prints its greeting, and reads that of the other end. Each further line is a total count of messages. The process repeats the line
 * when it has sent or received that many.
 */
final class StreamProcess {
    static final int STREAM_ID = 1;

    private static final long SLEEP_NS = TimeUnit.MICROSECONDS.toNanos(100);

    enum Kind {
        VENATION,
        AERON,
        AERON_TUNED
    }

    /** Sends or checks numbered messages with the length of a frame. */
    interface End {
        String greeting();

        void connect(String channel, String otherGreeting);

        /** Works towards a total count of messages, without waiting. Returns 0 if it could do nothing. */
        int doWork(long limit);

        long count();
    }

    private StreamProcess() {}

    public static void main(final String[] args) {
        int exitCode = 1;
        try {
            serve(Kind.valueOf(args[0]), args[1].equals(Meter.SENDER), "aeron:udp?endpoint=" + args[2]);
            exitCode = 0;
        } catch (final IOException | RuntimeException | LinkageError e) {
            System.err.println(e);
        }
        System.exit(exitCode); // the threads of a driver would keep the JVM alive
    }

    private static void serve(final Kind kind, final boolean isSender, final String channel) throws IOException {
        final End end =
                kind == Kind.VENATION ? new SealedEnd(isSender) : new PlainEnd(isSender, kind == Kind.AERON_TUNED);
        final BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        final IdleStrategy idle = new SleepingIdleStrategy(SLEEP_NS);
        System.out.println(end.greeting());
        end.connect(channel, input.readLine());
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            final long limit = Long.parseLong(line);
            while (end.count() < limit) {
                idle.idle(end.doWork(limit));
            }
            System.out.println(line);
        }
    }
}
