package io.venation.tuning.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;

/** Measures the buffer size that a UDP socket gets. The system reduces large requests without an error. Any thread. */
public final class SocketBuffers {
    /**
     * Buffer size that a receiver requests: 4 MiB. Between processes of one machine, it limits the data in flight. Streams
     * from other machines arrive at the rate of the line, so a small buffer suffices for them.
     */
    public static final int WANTED_BYTES = 4 << 20;

    private SocketBuffers() {}

    /**
     * Measures the receive buffer that a socket gets.
     *
     * @param wantedBytes size to request, &gt; 0.
     * @return size of the buffer in bytes. It can be smaller or larger than requested.
     * @throws UncheckedIOException if no UDP socket can be opened.
     */
    public static int grantedReceiveBytes(final int wantedBytes) {
        if (wantedBytes <= 0) {
            throw new IllegalArgumentException("wantedBytes=" + wantedBytes + ": must be > 0");
        }
        try (DatagramChannel channel = DatagramChannel.open()) {
            channel.setOption(StandardSocketOptions.SO_RCVBUF, wantedBytes);
            return channel.getOption(StandardSocketOptions.SO_RCVBUF);
        } catch (final IOException e) {
            throw new UncheckedIOException("cannot open a UDP socket: " + e.getMessage(), e);
        }
    }
}
