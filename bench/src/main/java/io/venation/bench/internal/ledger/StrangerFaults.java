package io.venation.bench.internal.ledger;

import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;

/** Pauses and kills members that do not trust each other, and lets them lie, while a client submits commands. One thread. */
final class StrangerFaults {
    /**
     * Describes the pause of a member.
     *
     * @param rate    commands per second during the pause, as a multiple of those before.
     * @param behindS seconds until the member was up to date again.
     */
    record Pause(double rate, double behindS) {}

    /** Commands to measure after this node has evidence against the leader. */
    private static final int PROVEN_COUNT = 10;

    private final VenationLedger ledger;
    private final LedgerLoad load;

    StrangerFaults(final VenationLedger ledger, final LedgerLoad load) {
        this.ledger = ledger;
        this.load = load;
    }

    /**
     * Pauses a member under load. When it continues, pauses another one. Then the members can decide only with the first one, so the next
     * answer shows that it is up to date.
     */
    Pause pause(final int seconds) throws IOException, InterruptedException {
        final int leader = ledger.leader();
        final List<Integer> others = IntStream.range(0, ledger.processes().count())
                .filter(member -> member != leader)
                .boxed()
                .toList();
        final double before = load.run(ledger, BenchLedgerCommand.WINDOW, seconds, null);
        ledger.processes().pause(others.get(0), true);
        final double during = load.run(ledger, BenchLedgerCommand.WINDOW, seconds, null);
        ledger.processes().pause(others.get(1), true);
        ledger.processes().pause(others.get(0), false);
        final double behindMs = load.write(ledger);
        ledger.processes().pause(others.get(1), false);
        return new Pause(during / before, behindMs / 1e3);
    }

    /** Lets the leader lie until this node has evidence against it. Returns the seconds of the slowest command. */
    double letLeaderLie() throws IOException, InterruptedException {
        final int leader = otherLeader();
        ledger.lie(leader, true);
        double longestMs = 0;
        for (int count = 0; count < PROVEN_COUNT; count += ledger.isProven(leader) ? 1 : 0) {
            ledger.processes().requireAlive();
            longestMs = Math.max(longestMs, load.write(ledger));
        }
        ledger.lie(leader, false);
        return longestMs / 1e3;
    }

    /** Kills the leader. Returns the seconds until the next answer. */
    double killLeader() throws IOException, InterruptedException {
        ledger.processes().kill(otherLeader());
        return load.write(ledger) / 1e3;
    }

    /** Returns the leader. If this process leads, waits for the end of its turn. */
    private int otherLeader() throws IOException, InterruptedException {
        int leader;
        do {
            load.run(ledger, 1, 1, null);
            leader = ledger.leader();
        } while (leader == ledger.processes().count());
        return leader;
    }
}
