package io.venation.link;

import io.venation.codec.link.FollowRequestEncoder;
import io.venation.session.Protocol;
import java.util.concurrent.TimeUnit;

/** Defines the protocol that copies a journal to other sites. */
final class LinkProtocol {
    static final Protocol PROTOCOL = new Protocol(
            FollowRequestEncoder.SCHEMA_ID,
            1,
            FollowRequestEncoder.SCHEMA_VERSION,
            Protocol.Frames.TO_CLIENT,
            "sink",
            "source",
            "venation link source");

    /** Interval of the source's Beat messages. */
    static final long BEAT_NS = TimeUnit.SECONDS.toNanos(1);
    /** A sink connects again if the source is silent for so long. */
    static final long SOURCE_SILENCE_NS = TimeUnit.SECONDS.toNanos(5);
    /** The source disconnects a sink that is silent for so long. Longer, because a sink waits for its disk. */
    static final long SINK_SILENCE_NS = TimeUnit.SECONDS.toNanos(10);

    private LinkProtocol() {}
}
