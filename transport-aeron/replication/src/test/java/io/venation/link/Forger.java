package io.venation.link;

import io.venation.codec.session.MessageHeaderDecoder;
import io.venation.session.Session;
import io.venation.session.SessionException;
import io.venation.session.SessionHandler;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;

/** Sends the messages of a test, one at a time, and ignores those of the peer. */
final class Forger implements SessionHandler {
    private final List<Consumer<Session>> messages;
    private Session session;
    private int sentCount;
    String failure;

    Forger(final List<Consumer<Session>> messages) {
        this.messages = messages;
    }

    Forger on(final Session opened) {
        session = opened;
        return this;
    }

    @Override
    public void onMessage(final MessageHeaderDecoder header, final DirectBuffer buffer, final int offset) {}

    @Override
    public int onTurn() {
        if (sentCount == messages.size() || session.flush() == 0) {
            return 0;
        }
        messages.get(sentCount++).accept(session);
        session.out().end();
        session.flush();
        return 1;
    }

    @Override
    public void release() {}

    @Override
    public void onEnd(final SessionException reason) {
        failure = String.valueOf(reason == null ? null : reason.getMessage());
    }
}
