package io.venation.aeron.internal.driver;

import io.aeron.driver.ThreadingMode;
import io.venation.aeron.LineOptions;
import io.venation.aeron.ReceiveLimits;
import io.venation.aeron.internal.encryption.ChannelNodes;
import io.venation.security.internal.DatagramKeys;
import io.venation.tuning.Profile;
import org.agrona.ErrorHandler;

/**
 * Contains the settings of an {@code EmbeddedDriver}.
 *
 * @param silenceNs after which a stream ends.
 * @param nodes     of the network, or null if this is not the driver of a node.
 * @param plane     the settings of the plane, or null if this is not the driver of a plane.
 */
public record DriverSettings(
        ThreadingMode threadingMode,
        Profile.Idle idle,
        ErrorHandler errorHandler,
        ReceiveLimits limits,
        LineOptions options,
        long silenceNs,
        DatagramKeys keys,
        ChannelNodes nodes,
        Plane plane) {
    /**
     * Contains the settings that only the driver of a plane has.
     *
     * @param directoryName of a shared driver; null for the default of Aeron.
     */
    public record Plane(boolean sharesDriver, String directoryName) {}
}
