package io.venation.message;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Holds the space of one message. The caller fills it, then calls {@link #commit()} or {@link #abort()}. Later messages of all threads
 * wait until then.
 *
 * <p>Reusable. Each thread needs its own claim.
 */
public final class MessageClaim {
    /** Ends claims. Only an implementation of {@link MessagePublisher} needs this interface. */
    @FunctionalInterface
    public interface Owner {
        /** Publishes or discards the message that {@link MessageClaim#open} has received with this id. */
        void end(int id, boolean isCommitted);
    }

    private final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
    private Owner owner;
    private int id;

    /** Creates a claim that is not open. */
    public MessageClaim() {}

    /** Opens this claim on a part of a buffer. Only an implementation of {@link MessagePublisher} calls this method. */
    public void open(final Owner owner, final int id, final DirectBuffer space, final int offset, final int length) {
        buffer.wrap(space, offset, length);
        this.owner = owner;
        this.id = id;
    }

    /** Returns whether the claim waits for its commit or abort. */
    public boolean isOpen() {
        return owner != null;
    }

    /** Returns the message, from index 0 to its capacity. Its initial content is undefined. It is empty unless the claim is open. */
    public MutableDirectBuffer buffer() {
        return buffer;
    }

    /**
     * Publishes the message.
     *
     * @throws IllegalStateException if the claim is not open.
     */
    public void commit() {
        if (!isOpen()) {
            throw new IllegalStateException("nothing is claimed: call tryClaim first");
        }
        end(true);
    }

    /** Discards the message, which gets no number. Does nothing if the claim is not open. */
    public void abort() {
        if (isOpen()) {
            end(false);
        }
    }

    private void end(final boolean isCommitted) {
        final Owner ended = owner;
        owner = null;
        buffer.wrap(0, 0);
        ended.end(id, isCommitted);
    }
}
