package io.venation.link;

import io.venation.internal.codec.link.FollowRequestDecoder;
import io.venation.internal.codec.link.LaneEndDecoder;
import io.venation.internal.codec.link.LaneSwitchEncoder;
import io.venation.internal.codec.session.MessageHeaderDecoder;
import io.venation.journal.internal.Fields;
import io.venation.journal.internal.Lineage;
import io.venation.link.internal.wire.LinkProtocol;
import io.venation.link.internal.wire.SiteFacts;
import io.venation.session.Session;
import io.venation.session.SessionException;
import io.venation.session.internal.SessionHandler;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;

/** Sends the messages of a test, one at a time, and notes why the peer ends the lane or the session. */
final class Forger implements SessionHandler {
    /** Valid values for the fields of a request or reply. */
    static final byte[] SITE = Fields.encode(SiteFacts.UNKNOWN::write);

    static final UUID STREAM = new UUID(1, 2);
    static final byte[] LINEAGE = LinkProtocol.bytes(Lineage.of(STREAM));

    private final List<Consumer<Session>> messages;
    private Session session;
    private int sentCount;
    private boolean awaitsRequest;
    String failure;

    Forger(final List<Consumer<Session>> messages) {
        this.messages = messages;
    }

    /** Sends the messages in the first lane. */
    static Forger inLane(final List<Consumer<Session>> messages) {
        final Consumer<Session> lane =
                session -> session.out().begin(new LaneSwitchEncoder()).lane(1);
        return new Forger(Stream.concat(Stream.of(lane), messages.stream()).toList());
    }

    /** Does the same as a source, after the sink has opened that lane. */
    static Forger answering(final List<Consumer<Session>> messages) {
        final Forger forger = inLane(messages);
        forger.awaitsRequest = true;
        return forger;
    }

    Forger on(final Session opened) {
        session = opened;
        return this;
    }

    @Override
    public void onMessage(final MessageHeaderDecoder header, final DirectBuffer buffer, final int offset) {
        awaitsRequest &= header.templateId() != FollowRequestDecoder.TEMPLATE_ID;
        if (header.templateId() == LaneEndDecoder.TEMPLATE_ID) {
            final LaneEndDecoder end =
                    new LaneEndDecoder().wrap(buffer, offset, header.blockLength(), header.version());
            failure = LinkProtocol.text(end.textLength(), end::getText);
        }
    }

    @Override
    public int onTurn() {
        // The flush comes first, because the handshake waits if the stream had no room for it.
        if (session.flush() == 0 || awaitsRequest || sentCount == messages.size()) {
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
        if (failure == null) {
            failure = String.valueOf(reason == null ? null : reason.getMessage());
        }
    }
}
