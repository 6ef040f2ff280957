package io.venation.cli.internal.command.link;

import java.io.IOException;

/** Supplies the messages of {@code link write}. */
sealed interface MessageSource permits PipeSource, AeronSource {
    /** Offers messages until they end, a signal arrives, or {@link MessageWriting#hasEnded}. */
    void copyTo(MessageWriting journal) throws IOException;

    /** Returns how many messages were left out because of their positions. */
    default long skippedCount() {
        return 0;
    }

    /** Returns the end of the command's summary, which can be empty. */
    String remark();

    /** Returns the last fields of the command's JSON result. */
    Record details();
}
