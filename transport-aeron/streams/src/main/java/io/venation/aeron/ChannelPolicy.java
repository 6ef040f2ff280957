package io.venation.aeron;

import io.aeron.ChannelUri;
import io.aeron.CommonContext;
import java.util.stream.Stream;

/**
 * Decides which channels and destinations a plane accepts.
 *
 * @param isOpen see {@link PlaneContext#isOpen()}.
 */
record ChannelPolicy(boolean isOpen) {
    /** Throws {@link IllegalArgumentException} if the plane refuses a channel. */
    void check(final String channel) {
        if (!isOpen && !hasOnlyAddedDestinations(ChannelUri.parse(channel))) {
            ChannelKeys.requireProtected(channel);
        }
    }

    /** Returns a destination for a stream, or throws {@link IllegalArgumentException}. */
    String destination(final String channel, final String destination) {
        if (!isManual(ChannelUri.parse(channel))) {
            throw new IllegalArgumentException(channel + ": has no list of destinations. Add control-mode=manual");
        }
        final ChannelUri uri = ChannelUri.parse(destination);
        if (ChannelKeys.hasKeys(uri) || (!isOpen && ChannelKeys.leavesMachine(uri))) {
            throw new IllegalArgumentException(destination + ChannelKeys.GROUP_REFUSAL);
        }
        return destination;
    }

    private static boolean isManual(final ChannelUri uri) {
        return CommonContext.MDC_CONTROL_MODE_MANUAL.equals(uri.get(CommonContext.MDC_CONTROL_MODE_PARAM_NAME));
    }

    /** With a tag, a channel shares the destinations of other streams. */
    private static boolean hasOnlyAddedDestinations(final ChannelUri uri) {
        return isManual(uri)
                && Stream.of(
                                CommonContext.ENDPOINT_PARAM_NAME,
                                CommonContext.MDC_CONTROL_PARAM_NAME,
                                CommonContext.TAGS_PARAM_NAME)
                        .noneMatch(uri::containsKey);
    }
}
