package io.venation.link.internal.wire;

import io.venation.aeron.internal.path.LineStatus;
import io.venation.session.PathStatus;
import io.venation.session.Session;
import io.venation.session.SessionException;
import io.venation.session.internal.FrameStream;
import io.venation.session.internal.SessionHandler;
import java.io.IOException;
import org.agrona.sbe.MessageEncoderFlyweight;

/**
 * One end of a connection: ordered messages in both directions, and a stream of bytes with frames from the source to the sink. It calls
 * a {@link SessionHandler}. Methods without a comment do the same as those of {@link Session}. One thread.
 */
public interface Channel extends FrameStream {
    /** Connects a sink to its source. */
    @FunctionalInterface
    interface Dialer {
        /** Begins or continues the work that must precede each {@link #connect}, without waiting. Returns whether it is done. */
        default boolean prepare() {
            return true;
        }

        Channel connect(SessionHandler handler) throws IOException;
    }

    /** Tells whether the frame stream reaches the sink. The sink reports only durable frames, so its messages do not show that. */
    enum Delivery {
        /** All frames of the beat before the last one have left. */
        CLEAR,
        /** Some of them still wait. */
        QUEUED,
        /** The stream advances without loss, but by less than a frame in a beat. */
        CRAWLING,
        /** The driver mostly repeats data, or cannot send. */
        FAILING
    }

    String peer();

    String address();

    String node();

    PathStatus path();

    int flush();

    /** Begins a message, after {@link #flush()} has returned 1. */
    <T extends MessageEncoderFlyweight> T begin(T encoder);

    /** Ends the message, which the next {@link #flush()} sends. */
    void end();

    void progressed();

    int await(long limitNs, String fault);

    SessionException gone();

    int doWork();

    boolean isEnded();

    void close();

    /** Releases the frame stream of a source. */
    void closeFrames();

    /** Returns what the driver has measured on the network path, or null. */
    LineStatus line();

    /** Examines the frame stream of a source. Call it once in each beat, with the measured line or null. */
    Delivery delivery(LineStatus line);

    /** Returns a number that rises with each received part. */
    long framePosition();

    /** Returns whether the source has closed the frame stream. */
    boolean areFramesClosed();
}
