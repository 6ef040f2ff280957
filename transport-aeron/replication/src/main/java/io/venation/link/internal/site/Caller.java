package io.venation.link.internal.site;

import io.venation.link.internal.request.Requests;
import io.venation.link.internal.request.UnixSockets;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;

/** Contains what a command needs from its process to ask a site. The simulator replaces it. */
public record Caller(Requests requests, NanoClock clock, EpochClock epochClock) {
    public static final Caller SYSTEM =
            new Caller(new UnixSockets(), SystemNanoClock.INSTANCE, SystemEpochClock.INSTANCE);
}
