package io.venation.aeron;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.Sender;
import java.lang.reflect.Field;
import java.util.function.IntSupplier;
import org.slf4j.LoggerFactory;

/**
 * Gives the sender of a driver with one thread more turns while it has work. Aeron sends one datagram of a stream in a turn, and
 * would run its receiver and its conductor after each. Windows and pacing apply as in any other turn.
 *
 * <p>One thread: the driver's, between its turns.
 */
final class SendBurst {
    /** Half of the datagrams that a socket can receive in a turn, so that receiving keeps up with sending. */
    static final int TURN_LIMIT = 64;

    private final IntSupplier sender;

    /** Creates a burst for a function that takes one turn, and returns its work count. */
    SendBurst(final IntSupplier sender) {
        this.sender = sender;
    }

    /** Creates the burst of a running driver. It does nothing if Aeron hides its sender. */
    static SendBurst of(final MediaDriver.Context context) {
        try {
            return new SendBurst(sender(context)::doWork);
        } catch (final ReflectiveOperationException | RuntimeException e) {
            LoggerFactory.getLogger(SendBurst.class).debug("each datagram needs a turn of the whole driver", e);
            return new SendBurst(() -> 0);
        }
    }

    /** Returns the sender of a running driver. Its class is public, but Aeron has no accessor for it. */
    static Sender sender(final MediaDriver.Context context) throws ReflectiveOperationException {
        return (Sender) field(field(context, "senderProxy"), "sender");
    }

    private static Object field(final Object owner, final String name) throws ReflectiveOperationException {
        final Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }

    /** Runs the sender until it has no work, or has reached the limit. */
    void run() {
        int turnCount = 1; // the driver's own turn
        while (turnCount < TURN_LIMIT && sender.getAsInt() > 0) {
            turnCount++;
        }
    }
}
