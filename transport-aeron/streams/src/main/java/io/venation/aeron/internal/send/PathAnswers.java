package io.venation.aeron.internal.send;

import io.aeron.driver.DriverConductorProxy;
import io.aeron.driver.MediaDriver;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.NakFlyweight;
import io.aeron.protocol.RttMeasurementFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import io.venation.aeron.internal.DriverInternals;
import io.venation.aeron.internal.path.NetworkPaths;
import java.nio.ByteBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.collections.Hashing;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.MessageHandler;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Passes the answers that have arrived on paths to their publications, as Aeron does with those that arrive at a publication's own socket.
 * One thread: the driver's sender. Allocates nothing for an answer.
 */
public final class PathAnswers implements MessageHandler {
    private final NetworkPaths paths;
    private final Long2ObjectHashMap<PacedFlow> flows = new Long2ObjectHashMap<>();
    private final UnsafeBuffer answer = new UnsafeBuffer(ByteBuffer.allocateDirect(NetworkPaths.ANSWER_LIMIT));
    private final StatusMessageFlyweight status = new StatusMessageFlyweight(answer);
    private final NakFlyweight request = new NakFlyweight(answer);
    private final RttMeasurementFlyweight measurement = new RttMeasurementFlyweight(answer);
    private DriverConductorProxy conductor;

    PathAnswers(final NetworkPaths paths) {
        this.paths = paths;
    }

    void add(final long streamAndSession, final PacedFlow flow, final MediaDriver.Context context) {
        conductor = DriverInternals.conductor(context);
        flows.put(streamAndSession, flow);
    }

    void remove(final long streamAndSession, final PacedFlow flow) {
        flows.remove(streamAndSession, flow);
    }

    /** Returns the number of answers. */
    public int poll() {
        return paths.pollAnswers(this);
    }

    @Override
    public void onMessage(final int pathId, final MutableDirectBuffer buffer, final int offset, final int length) {
        answer.putBytes(0, buffer, offset, length);
        // session and stream have the same offsets in all answers
        final PacedFlow flow = flows.get(Hashing.compoundKey(status.streamId(), status.sessionId()));
        if (flow == null || flow.path().id() != pathId) {
            return;
        }
        final PacedSendEndpoint endpoint = flow.endpoint();
        final int type = status.headerType();
        if (type == HeaderFlyweight.HDR_TYPE_SM && length >= StatusMessageFlyweight.HEADER_LENGTH) {
            endpoint.onStatusMessage(status, answer, length, endpoint.destination(), conductor);
        } else if (type == HeaderFlyweight.HDR_TYPE_NAK && length >= NakFlyweight.HEADER_LENGTH) {
            endpoint.onNakMessage(request, answer, length, endpoint.destination());
        } else if (type == HeaderFlyweight.HDR_TYPE_RTTM && length >= RttMeasurementFlyweight.HEADER_LENGTH) {
            endpoint.onRttMeasurement(measurement, answer, length, endpoint.destination());
        }
    }
}
