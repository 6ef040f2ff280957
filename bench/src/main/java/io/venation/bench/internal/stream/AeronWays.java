package io.venation.bench.internal.stream;

import io.venation.aeron.LatticePlane;
import io.venation.aeron.internal.ChannelProfile;
import io.venation.aeron.internal.encryption.ChannelKeys;
import io.venation.cli.internal.trial.ReservedPorts;
import io.venation.security.internal.ConnectionKeys;
import io.venation.security.internal.DatagramKeys;
import io.venation.security.internal.DatagramPeer;
import io.venation.security.internal.KeyNumbers;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Opens raw and sealed streams whose ends are both in one plane. One thread. */
public final class AeronWays {
    public static final String IPC = "aeron:ipc";

    private final LatticePlane plane;
    /** Each run gets a new stream id, because Aeron keeps a closed stream for a while. */
    private int streamId = 12_288;

    /** The same key for all numbers: only the speed counts here. */
    private static final class ZeroKeys implements ConnectionKeys {
        @Override
        public byte[] key(final boolean isFromClient, final int keyNumber) {
            return new byte[32];
        }

        @Override
        public String peer() {
            return "";
        }
    }

    public AeronWays(final LatticePlane plane) {
        this.plane = plane;
    }

    /** Returns a channel on a free port of loopback. The system does not give this port to another socket that asks for any port. */
    public static String loopback() {
        try (ReservedPorts ports = new ReservedPorts(0, 1)) {
            return "aeron:udp?endpoint=127.0.0.1:" + ports.first();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns an encrypted channel on loopback. */
    String encrypted() {
        final DatagramKeys keys = plane.keys();
        final DatagramPeer server = keys.add(true);
        final DatagramPeer client = keys.add(false);
        final ConnectionKeys connection = new ZeroKeys();
        final KeyNumbers clientNumbers = keys.accept(server, connection);
        final KeyNumbers serverNumbers = keys.accept(client, connection);
        keys.sendUnder(server, connection, serverNumbers);
        keys.sendUnder(client, connection, clientNumbers);
        return ChannelKeys.receive(ChannelKeys.sendTo(loopback(), server));
    }

    int nextStreamId() {
        return streamId++;
    }

    public FrameWay raw(final String channel) {
        return new RawAeronWay(
                plane.aeron(),
                ChannelProfile.publicationChannel(channel, plane.context()),
                ChannelProfile.subscriptionChannel(channel, plane.context()),
                nextStreamId());
    }

    public FrameWay sealed(final String channel) {
        return new SealedAeronWay(plane, channel, nextStreamId());
    }
}
