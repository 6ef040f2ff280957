package io.venation.node.internal;

/** Changes a durable state. A host writes only the change, not the whole state. */
public interface StateChange extends Message {
    /**
     * Returns the state with this change.
     *
     * @param before the state without it, or null if there is none.
     */
    Message applyTo(Message before);

    /**
     * Returns the durable state after a call of {@link Host#persist}.
     *
     * @param before  the state before the call, or null.
     * @param written a change, or a whole state.
     */
    static Message after(final Message before, final Message written) {
        return written instanceof final StateChange change ? change.applyTo(before) : written;
    }
}
