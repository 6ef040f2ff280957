package io.venation.link.internal.request;

import java.io.IOException;
import java.util.Locale;
import java.util.stream.Stream;

/** Names a step that a site takes only if its operator allows it: for all streams by an option, or for one by a {@link Request.Allow}. */
public enum Order {
    /** Create the stream, if no peer has it. */
    CREATE,
    /** Move the frames that a new original lacks to a tail. */
    REWIND,
    /** Continue after frames that no peer has any more. */
    RESTART,
    /** Remove the stream from the record of the arbiter, or from the list of the streams. No option allows that. */
    DELETE;

    /** Returns the name of the command, which is also that of the option. */
    public String command() {
        return name().toLowerCase(Locale.ROOT);
    }

    static Order named(final String name) throws IOException {
        return Stream.of(values())
                .filter(order -> order.name().equals(name))
                .findAny()
                .orElseThrow(() -> new IOException("the order is unknown"));
    }
}
