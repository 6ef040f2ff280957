package io.venation.aeron.internal.stream;

import io.aeron.AeronCounters;
import io.aeron.ChannelUri;
import io.aeron.CommonContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.agrona.concurrent.status.CountersReader;

/**
 * Fits a subscription to a socket that the driver has opened already. Aeron refuses other buffer lengths for it. A failed attempt would
 * count as an error of the application's driver, so this class finds the socket in the driver's counters.
 */
public final class SharedEndpoints {
    private SharedEndpoints() {}

    /** Returns the channel with the buffer lengths of its open socket, or nothing if it gets a new socket. */
    public static Optional<String> join(final String channel, final CountersReader counters) {
        final ChannelUri uri = ChannelUri.parse(channel);
        if (!uri.isUdp() || !uri.prefix().isEmpty()) {
            return Optional.empty();
        }
        return openChannels(counters).stream()
                .filter(open -> sharesSocket(uri, open))
                .findFirst()
                .map(open -> withBuffers(uri, open));
    }

    private static String withBuffers(final ChannelUri uri, final ChannelUri open) {
        for (final String name :
                List.of(CommonContext.SOCKET_RCVBUF_PARAM_NAME, CommonContext.RECEIVER_WINDOW_LENGTH_PARAM_NAME)) {
            if (open.containsKey(name) && !uri.containsKey(name)) {
                uri.put(name, open.get(name));
            }
        }
        return uri.toString();
    }

    /** A label is {@code rcv-channel: URI ADDRESS}. The driver cuts a long one, possibly inside a parameter. */
    private static List<ChannelUri> openChannels(final CountersReader counters) {
        final List<ChannelUri> channels = new ArrayList<>();
        counters.forEach((_, typeId, _, label) -> {
            final int start = label.indexOf(CommonContext.UDP_CHANNEL);
            if (typeId == AeronCounters.DRIVER_RECEIVE_CHANNEL_STATUS_TYPE_ID && start >= 0) {
                final int space = label.indexOf(' ', Math.max(start, label.lastIndexOf('=')));
                final int end = space >= 0 ? space : label.lastIndexOf('|');
                if (end > start) {
                    channels.add(ChannelUri.parse(label.substring(start, end)));
                }
            }
        });
        return channels;
    }

    private static boolean sharesSocket(final ChannelUri uri, final ChannelUri open) {
        if (uri.channelTag() != null && open.channelTag() != null) {
            return uri.channelTag().equals(open.channelTag());
        }
        final String endpoint = uri.get(CommonContext.ENDPOINT_PARAM_NAME);
        final boolean hasAddress =
                endpoint == null ? uri.containsKey(CommonContext.MDC_CONTROL_PARAM_NAME) : !endpoint.endsWith(":0");
        return hasAddress
                && Stream.of(CommonContext.ENDPOINT_PARAM_NAME, CommonContext.MDC_CONTROL_PARAM_NAME)
                        .allMatch(name -> Objects.equals(uri.get(name), open.get(name)));
    }
}
