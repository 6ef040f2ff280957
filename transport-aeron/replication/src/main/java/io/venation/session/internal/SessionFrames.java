package io.venation.session.internal;

import io.aeron.Publication;
import io.aeron.logbuffer.ControlledFragmentHandler;
import io.aeron.logbuffer.ControlledFragmentHandler.Action;
import io.aeron.logbuffer.Header;
import io.venation.session.Session;
import org.agrona.DirectBuffer;

/** Implements a frame stream with a {@link Session}. One thread. Allocates nothing. */
public class SessionFrames implements FrameStream {
    private static final int FRAGMENT_LIMIT = 1_024;

    private final Session session;
    private final ControlledFragmentHandler onFragment = this::onFragment;
    private FrameBytes receiver;

    @SuppressWarnings("this-escape") // only a poll calls the handler
    public SessionFrames(final Session session) {
        this.session = session;
    }

    @Override
    public boolean offerFrames(final DirectBuffer buffer, final int offset, final int length) {
        long result;
        do {
            result = session.framePublication().offer(buffer, offset, length);
        } while (result == Publication.ADMIN_ACTION);
        if (result < 0 && result != Publication.BACK_PRESSURED) {
            throw session.gone();
        }
        return result >= 0;
    }

    @Override
    public int fragmentLength() {
        return session.framePublication().maxPayloadLength();
    }

    @Override
    public long frameWindow() {
        return session.framePublication().availableWindow();
    }

    @Override
    public void pollFrames(final FrameBytes receiver) {
        this.receiver = receiver;
        Images.poll(session.frameImage(), onFragment, FRAGMENT_LIMIT);
    }

    private Action onFragment(final DirectBuffer term, final int offset, final int length, final Header header) {
        return receiver.onBytes(term, offset, length) ? Action.CONTINUE : Action.ABORT;
    }
}
