package io.venation.link.internal.site;

import io.venation.link.internal.sink.Sink;
import java.util.Objects;

/** The connection that a site opens to a peer. */
record Link(String name, Sink sink) {
    /** Returns the name that the site has in the status. */
    String peer() {
        return Objects.requireNonNullElse(sink.peer(), name);
    }
}
