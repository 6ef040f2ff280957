package io.venation.aeron.internal.path;

import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;

/**
 * Decides from probes whether UDP works in one direction, and which packets it carries.
 *
 * <p>Each round sends a <i>check</i>: a probe as long as the longest recent packet. If it stays unanswered, the next rounds add
 * <i>witnesses</i>: shorter probes, and one over TCP. Only answered witnesses change a decision. So a cut of the whole path, or a peer that
 * pauses, changes nothing.
 *
 * <p>One thread: the driver's receiver. Allocates nothing.
 */
final class PathMonitor {
    /** Length of the check on an idle path. */
    static final int SHORTEST_MTU = 128;

    /** So many witnesses, one after the other, prove that the check cannot arrive. */
    private static final int WITNESS_LIMIT = 4;
    /** After so many answered rounds in a row, a blocked path works again. */
    private static final int RETURN_ROUNDS = 3;
    /** From this many unanswered rounds on, a probe also goes over TCP. */
    private static final int TCP_MISSES = 2;
    /** From this many on, the rounds are slow and short. */
    private static final int SLOW_MISSES = 25;

    private static final long CHECK_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(200);
    /** The first probes can arrive before the peer has its keys. */
    private static final long QUICK_NS = TimeUnit.MILLISECONDS.toNanos(30);

    private static final long SLOW_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long LONGEST_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(3);
    private static final long RAISE_NS = TimeUnit.SECONDS.toNanos(60);
    private static final int REMEMBERED_ROUNDS = 32;

    /** Sends the probes. */
    interface Probes {
        void sendUdp(int round, int mtu);

        void sendTcp(int round);

        /** Returns the longest packet of data since the last call, or 0. */
        int takeUsedMtu();

        /** Returns whether the data travels over TCP, which can have other reasons than the state of this monitor. */
        default boolean usesTcp() {
            return false;
        }
    }

    /** Counts answered witnesses. One counts only if it was sent after the last one had counted. */
    private static final class Witnesses {
        private int count;
        private int countedRound;

        boolean prove(final int answeredRound, final int round) {
            if (answeredRound - countedRound > 0) {
                countedRound = round;
                count++;
            }
            return count >= WITNESS_LIMIT;
        }

        void clear(final int round) {
            count = 0;
            countedRound = round;
        }
    }

    private final Probes probes;
    private final MtuSearch search = new MtuSearch();
    private final IntConsumer searchSender;
    private final Witnesses shorter = new Witnesses();
    private final Witnesses overTcp = new Witnesses();
    private final long[] sentNs = new long[REMEMBERED_ROUNDS];

    private UdpState state = UdpState.UNKNOWN;
    private boolean probesUdp = true;
    private int round;
    private long roundNs;
    private boolean isDue = true;

    private int checkMtu;
    /** The first round of this check. */
    private int checkRound;

    private boolean isAnswered = true;
    private int missCount;
    private int returnCount;
    /** Replies to earlier rounds say nothing about the MTU. */
    private int searchRound;

    private long raisedNs;
    private long roundTripNs;
    private long udpHeardNs;
    private long tcpHeardNs;
    private long silentNs;

    PathMonitor(final Probes probes) {
        this.probes = probes;
        searchSender = mtu -> probes.sendUdp(round, mtu);
    }

    /** Starts with the first address, or with that of another host. */
    void restart(final int highestMtu) {
        search.restart(highestMtu);
        searchRound = round + 1;
        overTcp.clear(round);
        isAnswered = true;
        isDue = true;
    }

    /** Sets whether probes go over UDP. A server can restart with another setting. */
    void probesUdp(final boolean value) {
        if (value != probesUdp) {
            probesUdp = value;
            state = UdpState.UNKNOWN;
            restart(search.limit());
        }
    }

    UdpState state() {
        return state;
    }

    int mtu() {
        return search.mtu();
    }

    boolean isSearching() {
        return probesUdp && state != UdpState.BLOCKED && !search.isDone();
    }

    /** Returns whether the probes over UDP have arrived during the last seconds. Only then does a loss of data say something about the data. */
    boolean isSteady(final long nowNs) {
        return state == UdpState.WORKS && nowNs - silentNs >= PathLadder.SETTLE_NS;
    }

    /** Returns whether the current round follows an answered check. */
    boolean beginsCheck() {
        return state == UdpState.WORKS && checkRound == round;
    }

    int round() {
        return round;
    }

    long roundTripNs() {
        return roundTripNs;
    }

    /** Returns whether the peer has answered lately over one transport. */
    boolean isAnswering(final boolean isTcp, final long nowNs) {
        return round == 0 || nowNs - (isTcp ? tcpHeardNs : udpHeardNs) < SILENCE_NS + 2 * roundTripNs;
    }

    /** Begins a round if it is due. Returns whether it was. */
    boolean onTurn(final long nowNs) {
        if (!isDue && nowNs - roundNs < intervalNs()) {
            return false;
        }
        if (round == 0) {
            udpHeardNs = nowNs;
            tcpHeardNs = nowNs;
            raisedNs = nowNs;
            silentNs = nowNs - PathLadder.SETTLE_NS;
        }
        isDue = false;
        roundNs = nowNs;
        sentNs[++round & (REMEMBERED_ROUNDS - 1)] = nowNs;
        if (probesUdp && isAnswered) {
            beginCheck(nowNs);
        } else if (probesUdp) {
            repeatCheck();
            silentNs = missCount > TCP_MISSES ? nowNs : silentNs;
        }
        if (!probesUdp || state == UdpState.BLOCKED || missCount >= TCP_MISSES || probes.usesTcp()) {
            probes.sendTcp(round);
        }
        return true;
    }

    private long intervalNs() {
        final long answerNs = Math.min(2 * roundTripNs, LONGEST_NS);
        if (!probesUdp) {
            return CHECK_NS;
        }
        if (isAnswered) {
            return state == UdpState.BLOCKED ? RETRY_NS : search.isDone() ? CHECK_NS : QUICK_NS;
        }
        if (state == UdpState.UNKNOWN && missCount < SLOW_MISSES) {
            return missCount == 0 ? QUICK_NS : RETRY_NS;
        }
        return Math.max(answerNs, state == UdpState.BLOCKED || missCount >= SLOW_MISSES ? SLOW_NS : RETRY_NS);
    }

    private void beginCheck(final long nowNs) {
        isAnswered = false;
        missCount = 0;
        checkRound = round;
        final int usedMtu = probes.takeUsedMtu();
        checkMtu = state == UdpState.WORKS ? Math.clamp(usedMtu, SHORTEST_MTU, search.mtu()) : MtuSearch.BASE_MTU;
        if (nowNs - raisedNs >= RAISE_NS) {
            raisedNs = nowNs;
            search.resume();
        }
        if (isSearching()) { // before the check, whose reply then shows that these are lost
            search.probe(searchSender);
        }
        probes.sendUdp(round, checkMtu);
        if (state == UdpState.UNKNOWN) { // a server without keys needs a probe before the request of a session
            probes.sendUdp(round, SHORTEST_MTU);
        }
    }

    private void repeatCheck() {
        missCount = Math.min(missCount + 1, SLOW_MISSES);
        returnCount = 0;
        final int count = state == UdpState.BLOCKED || missCount == SLOW_MISSES ? 1 : 2;
        for (int i = 0; i < count; i++) {
            probes.sendUdp(round, checkMtu);
        }
        for (int i = 0; i < count && checkMtu > MtuSearch.BASE_MTU; i++) {
            probes.sendUdp(round, MtuSearch.BASE_MTU);
        }
    }

    /** Records that a probe has gone to the peer and back over UDP. */
    void onUdpReply(final int answeredRound, final int probeMtu, final long nowNs) {
        if (!isRecent(answeredRound) || probeMtu < Math.min(checkMtu, MtuSearch.BASE_MTU)) {
            return;
        }
        udpHeardNs = nowNs;
        roundTripNs = elapsedNs(answeredRound, nowNs);
        overTcp.clear(round);
        if (answeredRound - searchRound >= 0) {
            search.onAnswer(probeMtu);
        }
        if (isAnswered || answeredRound - checkRound < 0) {
            return;
        }
        if (probeMtu >= checkMtu) {
            onChecked();
        } else if (shorter.prove(answeredRound, round)) {
            shorter.clear(round);
            restart(search.limit());
        }
    }

    private void onChecked() {
        isAnswered = true;
        shorter.clear(round);
        if (state != UdpState.BLOCKED || ++returnCount == RETURN_ROUNDS) {
            state = UdpState.WORKS;
            returnCount = 0;
        }
    }

    /** Records that a probe has gone to the peer and back over TCP. */
    void onTcpReply(final int answeredRound, final long nowNs) {
        if (!isRecent(answeredRound)) {
            return;
        }
        tcpHeardNs = nowNs;
        if (state != UdpState.WORKS) {
            roundTripNs = elapsedNs(answeredRound, nowNs);
        }
        if (probesUdp
                && state != UdpState.BLOCKED
                && !isAnswered
                && missCount >= TCP_MISSES
                && overTcp.prove(answeredRound, round)) {
            state = UdpState.BLOCKED;
            restart(search.limit()); // UDP may return on another route
        }
    }

    private boolean isRecent(final int answeredRound) {
        return Integer.compareUnsigned(round - answeredRound, Math.min(round, REMEMBERED_ROUNDS)) < 0;
    }

    private long elapsedNs(final int answeredRound, final long nowNs) {
        return Math.max(1, nowNs - sentNs[answeredRound & (REMEMBERED_ROUNDS - 1)]);
    }
}
