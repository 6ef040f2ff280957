package io.venation.link.internal.request;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/** Asks a site to take one step for one stream. */
public sealed interface Request {
    /** Of the encoding. A site refuses another one, so {@code Answer.Refused} must keep its form. */
    int VERSION = 1;

    /**
     * Makes the site the original. Its answer is {@link Answer.Promoted}.
     *
     * @param isForced       whether to take over if the original does not hand over.
     * @param isAlone        whether the site then continues as after {@link ContinueAlone}.
     * @param awaitsFollower whether the answer to a switchover waits until the former original follows.
     */
    record Promote(boolean isForced, boolean isAlone, boolean awaitsFollower) implements Request {
        /** Returns the request that only changes the role. */
        public static Promote of(final boolean isForced) {
            return new Promote(isForced, false, false);
        }
    }

    /** Makes the site the original of another stream, which continues its frames. Its answer is {@link Answer.Promoted}. */
    record Drill() implements Request {}

    /** Lets the original acknowledge on one disk until another site has caught up. Its answer is {@link Answer.Done}, with a warning. */
    record ContinueAlone() implements Request {}

    /**
     * Allows a step. Its answer is {@link Answer.Done}.
     *
     * @param patienceNs after which the site answers why it has not taken the step.
     */
    record Allow(Order order, long patienceNs) implements Request {}

    /** Writes a letter for the kind, and the fields. */
    default void write(final DataOutput out) throws IOException {
        switch (this) {
            case Promote(boolean isForced, boolean isAlone, boolean awaitsFollower) -> {
                out.writeByte('P');
                out.writeBoolean(isForced);
                out.writeBoolean(isAlone);
                out.writeBoolean(awaitsFollower);
            }
            case Drill() -> out.writeByte('D');
            case ContinueAlone() -> out.writeByte('C');
            case Allow(Order order, long patienceNs) -> {
                out.writeByte('A');
                out.writeUTF(order.name());
                out.writeLong(patienceNs);
            }
        }
    }

    static Request read(final DataInput in) throws IOException {
        return switch (in.readByte()) {
            case 'P' -> new Promote(in.readBoolean(), in.readBoolean(), in.readBoolean());
            case 'D' -> new Drill();
            case 'C' -> new ContinueAlone();
            case 'A' -> new Allow(Order.named(in.readUTF()), in.readLong());
            default -> throw new IOException("the request is unknown");
        };
    }
}
