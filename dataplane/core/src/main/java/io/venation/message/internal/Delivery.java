package io.venation.message.internal;

import io.venation.message.ControlledMessageHandler;
import io.venation.message.ControlledMessageHandler.Action;
import io.venation.message.MessageHandler;
import io.venation.message.MessageHeader;
import io.venation.message.MessageLoss;
import io.venation.message.MessageLossHandler;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.LangUtil;

/**
 * Calls the handlers during one poll. It keeps their errors until {@link #end}, so the code below a poll needs no clean-up for them.
 *
 * <p>Reusable. One thread.
 */
public final class Delivery {
    private final MessageLossHandler losses;
    private MessageHandler handler;
    private ControlledMessageHandler controlledHandler;
    private int limit;
    private int count;
    private boolean isInHandler;
    private Throwable failure;

    /** Creates a delivery that reports losses to a handler. */
    public Delivery(final MessageLossHandler losses) {
        this.losses = losses;
    }

    /** Starts a poll of at most {@code limit} messages. */
    public void begin(final MessageHandler handler, final int limit) {
        start(limit);
        this.handler = Objects.requireNonNull(handler, "handler");
    }

    /** Starts a controlled poll of at most {@code limit} messages. */
    public void beginControlled(final ControlledMessageHandler handler, final int limit) {
        start(limit);
        this.handler = null;
        controlledHandler = Objects.requireNonNull(handler, "handler");
    }

    private void start(final int limit) {
        if (limit < 1) {
            throw new IllegalArgumentException("limit=" + limit + ": must be ≥ 1");
        }
        if (isInHandler) {
            throw new IllegalStateException("a handler must not poll the stream that calls it");
        }
        this.limit = limit;
        count = 0;
    }

    /** Returns whether the poll takes another message. */
    public boolean isOpen() {
        return count < limit;
    }

    /** Returns the number of messages that the poll has delivered. */
    public int count() {
        return count;
    }

    /** Lets the poll take no further message. */
    public void stop() {
        limit = 0;
    }

    /** Returns the number of delivered messages, or throws the error of a handler. */
    public int end() {
        if (failure != null) {
            final Throwable thrown = failure;
            failure = null;
            LangUtil.rethrowUnchecked(thrown);
        }
        return count;
    }

    /** Returns false if the handler wants the message again. */
    boolean accept(final DirectBuffer buffer, final int offset, final int length, final MessageHeader header) {
        isInHandler = true;
        try {
            if (handler != null) {
                handler.onMessage(buffer, offset, length, header);
            } else {
                final Action action = controlledHandler.onMessage(buffer, offset, length, header);
                if (action != Action.CONTINUE) {
                    stop();
                }
                if (action == Action.ABORT) {
                    return false;
                }
            }
        } catch (final Throwable t) {
            fail(t);
        } finally {
            isInHandler = false;
        }
        count++;
        return true;
    }

    void lose(final int sessionId, final MessageLoss loss) {
        isInHandler = true;
        try {
            losses.onLoss(sessionId, loss);
        } catch (final Throwable t) {
            fail(t);
        } finally {
            isInHandler = false;
        }
    }

    private void fail(final Throwable thrown) {
        stop();
        if (failure == null) {
            failure = thrown;
        } else if (!failure.equals(thrown)) {
            failure.addSuppressed(thrown);
        }
    }
}
