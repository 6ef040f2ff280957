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
    /** A stall that continues is reported again within so many rounds. */
    private static final int STUCK_ROUNDS = 10;
    /** Selects the last three checks in a history. */
    private static final int RECENT_CHECKS = 0b111;

    private final NetworkPath path;
    private final PathLadder ladder = new PathLadder();
    private final DeliveryWatch delivery = new DeliveryWatch();
    private final PathWarnings warnings;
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

    // a bit for each check, the newest lowest: whether data has left before it in batches, or in long packets
    private int batchHistory;
    private int lengthHistory;

    // the longest datagram of data since the peer's last round, and the one in the replies to that round
    private int arrivedLength;
    private int reportedLength;
    private int reportedRound;

    /** Before this round, the path counts as blocked, because it has lost data and has no step left. */
    private int stuckRound;

    private long sampledNs;
    private int sentSampleCount;
    private int arrivedSampleCount;
    private int returnedSampleCount;

    PathProbes(final NetworkPath path, final PeerRoutes routes) {
        this.path = path;
        this.routes = routes;
        warnings = new PathWarnings(path);
    }

    DeliveryWatch delivery() {
        return delivery;
    }

    /** Records a datagram or a piece of the peer's streams that has arrived over UDP. */
    void onData(final int length) {
        arrivedLength = Math.max(arrivedLength, length);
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
        followRoute(nowNs);
        ladder.onTurn(nowNs);
        if (path.takeStall()) {
            onStall(nowNs);
        }
        if (monitor.onTurn(nowNs)) {
            delivery.onRound(monitor.round());
            if (monitor.beginsCheck()) {
                batchHistory = batchHistory << 1 | (path.takeBatchUse() ? 1 : 0);
                if ((batchHistory & 1) != 0 || batchMissCount > 0) {
                    batchMissCount = probeBatch() ? Math.min(batchMissCount, BATCH_MISS_LIMIT + 1) + 1 : 0;
                }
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

    private void onStall(final long nowNs) {
        if (monitor.isSteady(nowNs) && !path.usesTcp()) {
            final boolean usesBatches = (batchHistory & RECENT_CHECKS) != 0 && !losesBatches();
            if (!ladder.onStall(usesBatches, (lengthHistory & RECENT_CHECKS) != 0, path.mayUseTcp(), nowNs)) {
                warnings.warn(PathWarnings.Fault.LOST_DATA_WITHOUT_TCP);
                stuckRound = monitor.round() + STUCK_ROUNDS;
            } else if (ladder.step() == PathLadder.Step.SINGLE_DATAGRAMS) {
                warnings.warn(PathWarnings.Fault.LOST_BATCHES);
            }
            delivery.restart(nowNs);
            report(nowNs);
        }
    }

    /** Another port of one host is the same path with a new mapping. Another host can have another MTU and another rate. */
    private void followRoute(final long nowNs) {
        final Route route = routes.current();
        if (route != monitored) {
            if (monitored == null
                    || !monitored.address().getAddress().equals(route.address().getAddress())) {
                monitor.restart(highestMtu(route));
                ladder.reset();
                delivery.restart(nowNs);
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
        final int mtu = monitored == null ? 0 : path.takeSentLength() + path.overhead(monitored);
        lengthHistory = lengthHistory << 1 | (mtu > MtuSearch.BASE_MTU ? 1 : 0);
        return mtu;
    }

    @Override
    public boolean usesTcp() {
        return path.usesTcp();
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
                | (isSearching() ? PathLayout.IS_SEARCHING : 0)
                | (losesBatches() ? PathLayout.LOSES_BATCHES : 0);
    }

    private boolean isSearching() {
        return monitor.isSearching() || (monitor.state() == UdpState.WORKS && batchMissCount > 0 && !losesBatches());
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
                isTcp || sample != 0 ? sample : PathLayout.REPORTS_DATA,
                round,
                probe.getLong(PathLayout.TOKEN_OFFSET, LITTLE_ENDIAN),
                PathLayout.unsigned(probe, PathLayout.PROBE_MTU_OFFSET),
                source);
        if (isTcp || sample != 0) {
            path.tunnel().answer(fields, 0, PathLayout.PROBE_LENGTH);
        } else {
            fields.putShort(PathLayout.ARRIVED_LENGTH_OFFSET, (short) reportedLength(round), LITTLE_ENDIAN);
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

    /** All replies to one round report the same length, because any of them can be lost. */
    private int reportedLength(final int round) {
        if (round != reportedRound) {
            reportedRound = round;
            reportedLength = arrivedLength;
            arrivedLength = 0;
        }
        return reportedLength;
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
            followRoute(nowNs);
            monitor.onUdpReply(round, PathLayout.unsigned(reply, PathLayout.PROBE_MTU_OFFSET), nowNs);
            if ((peerFlags & PathLayout.REPORTS_DATA) != 0
                    && delivery.onReport(round, PathLayout.unsigned(reply, PathLayout.ARRIVED_LENGTH_OFFSET), nowNs)) {
                onStall(nowNs);
            }
        }
        report(nowNs);
    }

    private void onPeerFields(final UnsafeBuffer message) {
        path.onPeerProbes();
        peerFlags = message.getByte(PathLayout.FLAGS_OFFSET);
        peerMtu = PathLayout.unsigned(message, PathLayout.USED_MTU_OFFSET);
    }

    private void report(final long nowNs) {
        final boolean isStuck = monitor.round() < stuckRound;
        final UdpState udp = isStuck ? UdpState.BLOCKED : monitor.state();
        path.decide(
                ladder.step() == PathLadder.Step.TCP ? UdpState.BLOCKED : monitor.state(),
                usedMtu(),
                ladder.step() == PathLadder.Step.BATCHES && !losesBatches());
        if (path.usesTcp() && !path.mustUseTcp()) {
            warnings.warn(
                    monitor.state() == UdpState.WORKS ? PathWarnings.Fault.LOST_DATA : PathWarnings.Fault.BLOCKED);
        } else if (losesBatches()) {
            warnings.warn(PathWarnings.Fault.LOST_BATCHES);
        }
        path.state(new PathState(
                path.usesTcp() || (peerFlags & PathLayout.USES_TCP) != 0,
                udp,
                !isStuck && monitor.isAnswering(path.usesTcp(), nowNs),
                isSearching() || (peerFlags & PathLayout.IS_SEARCHING) != 0,
                losesBatches() || (peerFlags & PathLayout.LOSES_BATCHES) != 0,
                sendMtu(),
                peerMtu,
                clientAddress,
                observedAddress,
                monitor.roundTripNs(),
                new PathState.Samples(sentSampleCount, arrivedSampleCount, returnedSampleCount)));
    }
}
