package io.venation.link.internal.write;

import io.venation.journal.Retention;
import io.venation.journal.internal.Watermark;
import io.venation.link.Acknowledgement;
import java.util.Objects;

/** Contains the settings that each {@link JournalWriter} has. */
public record WriterOptions(Owner owner, Acknowledgement acknowledgement, Retention retention, Threading threading) {
    /** Names the user of a writer. */
    public enum Owner {
        /** A program or a command. The site can be another process. */
        PROGRAM,
        /** A replicated log. Its site runs in this process, and its messages can have keys and headers. */
        LOG,
        /**
         * Kafka's producers, which have the same properties. Their acknowledgement also follows the {@link Watermark}, as their
         * consumers do: it always waits for the in-sync set, and the operator can always let the original continue alone.
         */
        TOPIC
    }

    /** Names the threads that run the stages of a writer. */
    public enum Threading {
        OWN,
        /** Virtual threads, for one of many writers. */
        SHARED,
        /** The user calls each stage itself. */
        NONE
    }

    /** Returns the options of a writer whose site runs in this process, and applies its own retention. */
    public static WriterOptions ofSite(
            final Owner owner, final Acknowledgement acknowledgement, final Threading threading) {
        return new WriterOptions(owner, acknowledgement, Retention.ALL, threading);
    }

    /** Returns the options of a program or a command. */
    public static WriterOptions ofProgram(final Acknowledgement acknowledgement, final Retention retention) {
        return new WriterOptions(
                Owner.PROGRAM, acknowledgement, Objects.requireNonNull(retention, "retention"), Threading.OWN);
    }
}
