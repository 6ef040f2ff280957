package io.venation.link.internal.wire;

import io.venation.internal.codec.session.MessageHeaderDecoder;
import io.venation.link.internal.Worker;
import io.venation.session.SessionException;
import io.venation.session.internal.SessionHandler;
import java.io.IOException;
import java.nio.file.Path;
import org.agrona.DirectBuffer;
import org.agrona.sbe.MessageEncoderFlyweight;

/**
 * One attempt to copy one stream, at one end of a {@link LinkSession}. If a method throws, the lane ends.
 *
 * <p>One thread: that of the session.
 */
public abstract class Lane {
    public final int id;
    private final LinkSession<?> link;

    /** Time of the last work. A lane without recent work gets few turns. */
    long activeNs;

    public boolean isEnded;
    /** Reason for the end, until it is sent to the peer. */
    SessionException unreported;

    public Lane(final LinkSession<?> link, final int id) {
        this.link = link;
        this.id = id;
    }

    public final Channel channel() {
        return link.channel();
    }

    /** Returns whether {@link #begin} may follow. Call it only if a message is due, because it can send a LaneSwitch. */
    public final boolean canSend() {
        return link.switchTo(id);
    }

    public final <T extends MessageEncoderFlyweight> T begin(final T encoder) {
        return channel().begin(encoder);
    }

    public final void send() {
        link.send();
    }

    /** See {@link LinkSession#storer}. */
    Worker storer() {
        return link.storer();
    }

    /** Returns the directory of the journal, for errors; null if the lane has none. */
    public abstract Path directory();

    /** See {@link SessionHandler#isReadyFor}. All lanes wait meanwhile, so the wait must not depend on a later message. */
    public abstract boolean isReadyFor(int templateId);

    public abstract void onMessage(MessageHeaderDecoder header, DirectBuffer buffer, int offset) throws IOException;

    /** Returns whether another thread or process has made work for an idle lane. */
    public abstract boolean hasNews();

    /** Runs one turn, and returns the work done. */
    public abstract int onTurn() throws IOException;

    /** Notes that the peer is alive. */
    public abstract void onPing();

    /** Releases all resources and records the end. The failure is null if the peer has closed the session. */
    public abstract void onEnd(SessionException failure);
}
