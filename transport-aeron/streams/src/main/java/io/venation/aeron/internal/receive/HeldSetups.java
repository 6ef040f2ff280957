package io.venation.aeron.internal.receive;

import io.aeron.protocol.SetupFlyweight;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Holds the announcements of streams until their senders have repeated a random number. Any user of the machine can send from the address of
 * another user's socket, but cannot receive there. The number travels as the time of a round-trip measurement, which each sender of Aeron
 * returns.
 *
 * <p>One thread: the driver's receiver.
 */
final class HeldSetups {
    /** A sender whose announcement is displaced repeats it. */
    private static final int LIMIT = 256;

    /** Contains one announcement, and the address that got its number. */
    record Held(SetupFlyweight setup, InetSocketAddress source) {}

    private final SecureRandom random = new SecureRandom();
    private final SequencedMap<Long, Held> byNumber = new LinkedHashMap<>();

    /** Copies an announcement, and returns the number that its sender must repeat. */
    long hold(final SetupFlyweight setup, final InetSocketAddress source) {
        if (byNumber.size() == LIMIT) {
            byNumber.pollFirstEntry();
        }
        final long number = random.nextLong();
        byNumber.put(number, new Held(copyOf(setup), source));
        return number;
    }

    static SetupFlyweight copyOf(final SetupFlyweight setup) {
        final byte[] copy = new byte[SetupFlyweight.HEADER_LENGTH];
        setup.getBytes(0, copy);
        return new SetupFlyweight(new UnsafeBuffer(copy));
    }

    /** Removes and returns the announcement that has this number, or returns null. */
    Held take(final long number) {
        return byNumber.remove(number);
    }
}
