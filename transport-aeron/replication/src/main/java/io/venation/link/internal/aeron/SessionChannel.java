package io.venation.link.internal.aeron;

import io.aeron.Publication;
import io.venation.aeron.internal.path.LineStatus;
import io.venation.link.internal.wire.Channel;
import io.venation.message.internal.Delivery;
import io.venation.session.PathStatus;
import io.venation.session.Session;
import io.venation.session.SessionContext;
import io.venation.session.SessionException;
import io.venation.session.internal.SessionFrames;
import java.util.function.Function;
import org.agrona.CloseHelper;
import org.agrona.sbe.MessageEncoderFlyweight;

/** Implements a channel with a {@link Session}. One thread. Allocates nothing after the handshake. */
public final class SessionChannel extends SessionFrames implements Channel {
    private final Session session;
    private final SessionContext context;
    private final Function<Publication, LineStatus> lines;
    private FrameDelivery delivery;

    SessionChannel(final Session session, final SessionContext context, final Function<Publication, LineStatus> lines) {
        super(session);
        this.session = session;
        this.context = context;
        this.lines = lines;
    }

    @Override
    public String peer() {
        return session.peer();
    }

    @Override
    public String address() {
        return session.address();
    }

    @Override
    public String node() {
        return session.node();
    }

    @Override
    public PathStatus path() {
        return session.path();
    }

    @Override
    public int flush() {
        return session.flush();
    }

    @Override
    public void progressed() {
        session.progressed();
    }

    @Override
    public SessionException gone() {
        return session.gone();
    }

    @Override
    public int doWork() {
        return session.doWork();
    }

    @Override
    public boolean isEnded() {
        return session.isEnded();
    }

    @Override
    public void close() {
        session.close();
    }

    @Override
    public <T extends MessageEncoderFlyweight> T begin(final T encoder) {
        return session.out().begin(encoder);
    }

    @Override
    public void end() {
        session.out().end();
    }

    @Override
    public int await(final long limitNs, final String fault) {
        if (session.isConnectionClosed()) {
            throw session.gone();
        }
        return session.await(limitNs, fault);
    }

    @Override
    public void closeFrames() {
        CloseHelper.quietClose(session.framePublication());
    }

    @Override
    public LineStatus line() {
        return lines.apply(session.framePublication());
    }

    @Override
    public Delivery delivery(final LineStatus line) {
        if (delivery == null) {
            delivery = new FrameDelivery(context.aeron().countersReader(), session.framePublication());
        }
        return delivery.onBeat(line);
    }

    @Override
    public long framePosition() {
        return session.frameImage().position();
    }

    @Override
    public boolean areFramesClosed() {
        return session.frameImage().isClosed();
    }
}
