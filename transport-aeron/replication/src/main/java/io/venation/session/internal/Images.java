package io.venation.session.internal;

import io.aeron.Image;
import io.aeron.logbuffer.ControlledFragmentHandler;

/** Polls the images of sessions. */
public final class Images {
    private Images() {}

    /** Polls past the padding at the end of a term. Aeron stops there without a fragment, so the caller would go to sleep. */
    public static int poll(final Image image, final ControlledFragmentHandler handler, final int limit) {
        final long position = image.position();
        final int count = image.controlledPoll(handler, limit);
        return count == 0 && image.position() != position ? image.controlledPoll(handler, limit) : count;
    }
}
