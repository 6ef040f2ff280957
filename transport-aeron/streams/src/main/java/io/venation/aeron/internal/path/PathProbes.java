package io.venation.aeron.internal.path;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.concurrent.UnsafeBuffer;

/** Sends and answers the probes of one path, and reports the decisions of its {@link PathMonitor}. One thread: the driver's receiver. */
final class PathProbes implements PathMonitor.Probes {
    /** A packet with the longest datagram of Aeron, encrypted, on IPv4. */
    private static final int LOOPBACK_MTU = 65_528;
    /** Long probes leave so much of an unvalidated address's credit to the handshake of a session. */
    private static final int RESERVED_BYTES = 1_000;

    private static final long SAMPLE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(5);

    /** A probe in a batch names this MTU, which its reply repeats. No other probe does. */
    private static final int BATCH_MARK = 1;

    private static final int BATCH_PROBE_LENGTH = 1_000;
    private static final int BATCH_MISS_LIMIT = 4;

    private final NetworkPath path;
    private final PathLadder ladder = new PathLadder();
    private final PeerRoutes routes;
    private final PathMonitor monitor = new PathMonitor(this);
    private final UnsafeBuffer fields = new UnsafeBuffer(0, 0);
    private final AtomicInteger samplesLeft = new AtomicInteger();

    /** The route that the monitor knows. */
    private Route monitored;

    private long heardNs;
    private int peerFlags;
    private int peerMtu;
    private InetSocketAddress clientAddress;
    private InetSocketAddress observedAddress;

    /** The batches of probes since the last answered one. At first, one is assumed, so that the path begins with a test. */
    private int batchMissCount = 1;

    private long sampledNs;
    private int sentSampleCount;
    private int arrivedSampleCount;
    private int returnedSampleCount;

    PathProbes(final NetworkPath path, final PeerRoutes routes) {
        this.path = path;
        this.routes = routes;
    }

    /** Sends so many further probes that measure loss. Any thread. */
    void sample(final int count) {
        samplesLeft.set(count);
    }

    /** Returns the time of the peer's last probe. */
    long heardNs() {
        return heardNs;
    }

    void onTurn(final long nowNs) {
        monitor.probesUdp(!path.mustUseTcp());
        followRoute();
        ladder.onTurn(nowNs);
        if (path.takeStall() && monitor.isSteady(nowNs)) {
            ladder.onStall(path.mayUseTcp(), nowNs);
            report(nowNs);
        }
        if (monitor.onTurn(nowNs)) {
            if (monitor.beginsCheck() && (path.takeBatchUse() || batchMissCount > 0)) {
                batchMissCount = probeBatch() ? Math.min(batchMissCount, BATCH_MISS_LIMIT + 1) + 1 : 0;
            }
            report(nowNs);
        }
        if (samplesLeft.get() > 0 && monitored != null && nowNs - sampledNs >= SAMPLE_INTERVAL_NS) {
            samplesLeft.decrementAndGet();
            sampledNs = nowNs;
            sentSampleCount++;
            probe(monitored, PathLayout.SAMPLE, monitor.round(), PathMonitor.SHORTEST_MTU, 0);
            report(nowNs);
        }
    }

    /** Another port of one host is the same path with a new mapping. Another host can have another MTU and another rate. */
    private void followRoute() {
        final Route route = routes.current();
        if (route != monitored) {
            if (monitored == null
                    || !monitored.address().getAddress().equals(route.address().getAddress())) {
                monitor.restart(highestMtu(route));
                ladder.reset();
                path.onOtherRoute();
            }
            monitored = route;
        }
    }

    private int highestMtu(final Route route) {
        if (route.address().getAddress().isLoopbackAddress()) {
            return LOOPBACK_MTU;
        }
        return path.socket().segments().canForbidFragments() ? MtuSearch.JUMBO_MTU : MtuSearch.ETHERNET_MTU;
    }

    @Override
    public void sendUdp(final int round, final int mtu) {
        if (monitored != null && !probe(monitored, 0, round, mtu, RESERVED_BYTES) && mtu <= MtuSearch.BASE_MTU) {
            probe(monitored, 0, round, PathMonitor.SHORTEST_MTU, 0); // validates the address with little credit
        }
    }

    /** Returns false if the address lacks the credit, or this end the keys. */
    private boolean probe(final Route route, final int flags, final int round, final int mtu, final int reservedBytes) {
        final ByteBuffer probe = write(PathLayout.PROBE_TYPE, flags, round, route.token(), mtu, path.local());
        final int length = Math.min(mtu - path.overhead(route), PathLayout.DATAGRAM_LIMIT);
        return path.sendUdp(probe.limit(length), route, reservedBytes, mtu > MtuSearch.BASE_MTU);
    }

    /** Sends two probes with one system call, because some devices lose such batches without an error. Returns false if none has left. */
    private boolean probeBatch() {
        if (!monitored.isValidated() || monitored.address().getAddress().isLoopbackAddress()) {
            return false;
        }
        final ByteBuffer probe =
                write(PathLayout.PROBE_TYPE, 0, monitor.round(), monitored.token(), BATCH_MARK, path.local());
        return path.sendTwice(probe.limit(BATCH_PROBE_LENGTH), monitored);
    }

    private boolean losesBatches() {
        return batchMissCount > BATCH_MISS_LIMIT + 1;
    }

    @Override
    public void sendTcp(final int round) {
        write(PathLayout.PROBE_TYPE, 0, round, 0, 0, path.local());
        path.tunnel().answer(fields, 0, PathLayout.PROBE_LENGTH);
    }

    @Override
    public int takeUsedMtu() {
        return monitored == null ? 0 : path.takeSentLength() + path.overhead(monitored);
    }

    private ByteBuffer write(
            final int type,
            final int flags,
            final int round,
            final long token,
            final int probeMtu,
            final InetSocketAddress address) {
        final ByteBuffer buffer = path.socket().probeBuffer();
        fields.wrap(buffer);
        PathLayout.putProbe(fields, type, flags | ownFlags(), round, token, probeMtu, sendMtu());
        PathLayout.putAddress(fields, address);
        return buffer.limit(PathLayout.PROBE_LENGTH);
    }

    private int ownFlags() {
        return (path.isClient() ? 0 : PathLayout.FROM_SERVER)
                | (path.usesTcp() ? PathLayout.USES_TCP : 0)
                | (monitor.isSearching() ? PathLayout.IS_SEARCHING : 0);
    }

    private int sendMtu() {
        return monitor.state() == UdpState.WORKS ? usedMtu() : 0;
    }

    private int usedMtu() {
        return ladder.step().compareTo(PathLadder.Step.SHORT_DATAGRAMS) < 0 ? monitor.mtu() : MtuSearch.BASE_MTU;
    }

    /** Answers a probe over the transport on which it has come. */
    void onProbe(
            final UnsafeBuffer probe,
            final int length,
            final InetSocketAddress source,
            final InetAddress reached,
            final boolean isTcp,
            final long nowNs) {
        heardNs = nowNs;
        onPeerFields(probe);
        final int round = probe.getInt(PathLayout.ROUND_OFFSET, LITTLE_ENDIAN);
        final int sample = probe.getByte(PathLayout.FLAGS_OFFSET) & PathLayout.SAMPLE;
        final ByteBuffer reply = write(
                PathLayout.REPLY_TYPE,
                sample,
                round,
                probe.getLong(PathLayout.TOKEN_OFFSET, LITTLE_ENDIAN),
                PathLayout.unsigned(probe, PathLayout.PROBE_MTU_OFFSET),
                source);
        if (isTcp || sample != 0) {
            path.tunnel().answer(fields, 0, PathLayout.PROBE_LENGTH);
        }
        if (isTcp) {
            if (path.isClient() && !path.mustUseTcp()) { // the server may only lack the address of this end
                sendUdp(monitor.round(), MtuSearch.BASE_MTU);
            }
            return;
        }
        final Route route = routes.onProbe(source, round, length);
        if (!path.isClient() && route.address().equals(source)) {
            route.answerFrom(reached);
        }
        path.sendUdp(reply, route, 0, false);
        if (route == routes.candidate()) {
            // The new address can belong to somebody who copies datagrams, so the current one gets the reply too.
            path.sendUdp(reply.rewind(), routes.current(), 0, false);
            probe(route, 0, monitor.round(), PathMonitor.SHORTEST_MTU, 0);
        } else if (!path.isClient() && route.address().equals(source)) {
            clientAddress = PathLayout.address(probe);
            observedAddress = route.address();
        }
    }

    void onReply(final UnsafeBuffer reply, final boolean isTcp, final long nowNs) {
        if (!isTcp && !routes.onReply(reply.getLong(PathLayout.TOKEN_OFFSET, LITTLE_ENDIAN))) {
            return;
        }
        onPeerFields(reply);
        final int round = reply.getInt(PathLayout.ROUND_OFFSET, LITTLE_ENDIAN);
        final boolean isSample = (reply.getByte(PathLayout.FLAGS_OFFSET) & PathLayout.SAMPLE) != 0;
        if (path.isClient() && (isSample || !isTcp)) {
            clientAddress = path.local();
            observedAddress = PathLayout.address(reply);
        }
        if (isSample) {
            arrivedSampleCount += isTcp ? 1 : 0;
            returnedSampleCount += isTcp ? 0 : 1;
        } else if (isTcp) {
            monitor.onTcpReply(round, nowNs);
        } else if (PathLayout.unsigned(reply, PathLayout.PROBE_MTU_OFFSET) == BATCH_MARK) {
            batchMissCount = 0;
        } else {
            followRoute();
            monitor.onUdpReply(round, PathLayout.unsigned(reply, PathLayout.PROBE_MTU_OFFSET), nowNs);
        }
        report(nowNs);
    }

    private void onPeerFields(final UnsafeBuffer message) {
        path.onPeerProbes();
        peerFlags = message.getByte(PathLayout.FLAGS_OFFSET);
        peerMtu = PathLayout.unsigned(message, PathLayout.USED_MTU_OFFSET);
    }

    private void report(final long nowNs) {
        final UdpState udp = ladder.step() == PathLadder.Step.TCP ? UdpState.BLOCKED : monitor.state();
        path.decide(udp, usedMtu(), ladder.step() == PathLadder.Step.BATCHES && !losesBatches());
        path.state(new PathState(
                path.usesTcp() || (peerFlags & PathLayout.USES_TCP) != 0,
                udp,
                monitor.isAnswering(path.usesTcp(), nowNs),
                monitor.isSearching()
                        || (batchMissCount > 0 && !losesBatches())
                        || (peerFlags & PathLayout.IS_SEARCHING) != 0,
                sendMtu(),
                peerMtu,
                clientAddress,
                observedAddress,
                monitor.roundTripNs(),
                new PathState.Samples(sentSampleCount, arrivedSampleCount, returnedSampleCount)));
    }
}
