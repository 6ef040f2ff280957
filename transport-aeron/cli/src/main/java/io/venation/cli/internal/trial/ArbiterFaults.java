package io.venation.cli.internal.trial;

import io.venation.journal.internal.SiteState;
import io.venation.link.internal.site.Promotion;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/** Injects the faults of {@code venation try link --arbiter}. No operator helps, and the writer moves to each new original. One thread. */
final class ArbiterFaults implements LinkTrial.Faults {
    private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(20);

    /** Twice the silence before a failover, so that outages end before, during and after it. */
    private static final int LONGEST_OUTAGE_MS = 6_000;

    private static final int LONGEST_CALM_MS = 1_000;

    /** The first faults of a trial have this order, and hit the original. */
    private enum Kind {
        KILL,
        ISOLATION,
        PAUSE,
        ONE_WAY_CUTS,
        KILL_AMID_CUTS,
        SWITCHOVER
    }

    private final LinkTrial trial;
    private final LinkClients clients;
    private final Random random;
    private TriedSite original;

    /** In which the writer was opened. */
    private long epoch;

    private long lookedNs;

    ArbiterFaults(final LinkTrial trial, final Random random) {
        this.trial = trial;
        this.random = random;
        clients = trial.clients;
        original = trial.sites.getFirst();
        lookedNs = System.nanoTime();
    }

    @Override
    public int kindCount() {
        return Kind.values().length;
    }

    @Override
    public void inject(final int index) throws IOException {
        final List<Kind> kinds = List.of(Kind.values());
        final Kind kind = index < kinds.size() ? kinds.get(index) : pick(kinds);
        work(LONGEST_CALM_MS);
        settle();
        trial.sites.forEach(clients::closeReader); // a rewind ends a reader with an error
        final TriedSite site = index < kinds.size() ? original : pick(trial.sites);
        final String label = "fault " + (index + 1) + ": ";
        final String victim = label + site + (site.equals(original) ? " (the original)" : " (a copy)");
        clients.takeLongestPauseNs();
        switch (kind) {
            case KILL -> {
                trial.print(victim + " is killed (kill -9), and stays away until the writer continues");
                site.kill();
                awaitAcknowledgement();
                site.start();
            }
            case ISOLATION -> {
                trial.print(victim + " loses its lines until the writer continues");
                isolate(site);
            }
            case PAUSE -> {
                trial.print(victim + " freezes for some seconds (kill -STOP)");
                site.pause(true);
                work(LONGEST_OUTAGE_MS);
                site.pause(false);
            }
            case ONE_WAY_CUTS -> {
                trial.print(label + cutSomeWays());
                work(LONGEST_OUTAGE_MS);
            }
            case KILL_AMID_CUTS -> {
                trial.print(victim + " is killed and starts again, while " + cutSomeWays());
                work(LONGEST_OUTAGE_MS);
                site.kill();
                site.start();
                work(LONGEST_OUTAGE_MS);
            }
            case SWITCHOVER -> switchOver(label, pick(trial.others(original)));
        }
        trial.network.heal();
        settle();
        trial.print(String.format(
                Locale.ROOT,
                "  the acknowledgements paused for %.1f s; %s is the original, and all sites are in sync",
                clients.takeLongestPauseNs() / 1e9,
                original));
    }

    /** All sites connect from the address of node 0, so the cut also separates the other sites from each other. */
    private void isolate(final TriedSite site) throws IOException {
        trial.network.cut(List.of(site.number), List.of(trial.network.outside()));
        trial.network.cut(
                List.of(0), trial.sites.stream().map(each -> each.number).toList());
        awaitAcknowledgement();
    }

    /** Returns a description. The bytes of a connection arrive after the cut, so the arbiter also gets late requests. */
    private String cutSomeWays() {
        final List<String> ways = new ArrayList<>();
        while (ways.isEmpty()) {
            for (final TriedSite site : trial.sites) {
                maybeCut(0, site.number, "to the port of " + site.name, ways);
                maybeCut(site.number, 0, "from the port of " + site.name, ways);
                maybeCut(site.number, trial.network.outside(), "from " + site.name + " to the arbiter", ways);
                maybeCut(trial.network.outside(), site.number, "from the arbiter to " + site.name, ways);
            }
        }
        return "no bytes pass " + String.join(", ", ways);
    }

    private void maybeCut(final int from, final int to, final String way, final List<String> ways) {
        if (random.nextInt(5) < 2) {
            trial.network.cutOneWay(from, to);
            ways.add(way);
        }
    }

    private void switchOver(final String label, final TriedSite target) throws IOException {
        trial.print(label + "a planned switchover from " + original + " to " + target + " (link promote)");
        try (Promotion promotion = new Promotion(target.journal, false)) {
            await(target + " is promoted", () -> promotion.poll() != null);
        }
        await("the writer is at " + target, () -> original.equals(target));
    }

    /** Waits for a message that is offered from now on. A failover gives the numbers of unacknowledged ones to new messages. */
    private void awaitAcknowledgement() throws IOException {
        final long startNs = System.nanoTime();
        await("a new message is acknowledged", () -> clients.hasAcknowledgedSince(startNs));
    }

    private void settle() throws IOException {
        awaitAcknowledgement();
        await("all sites are in sync", this::isInSync);
        for (final TriedSite site : trial.sites) {
            clients.read(site, clients.acknowledgedCount());
        }
        final int count = clients.acknowledgedCount() + 1;
        await("all sites have a new message", () -> clients.allHave(count));
    }

    private boolean isInSync() throws IOException {
        for (final TriedSite site : trial.sites) {
            final SiteState state = site.state();
            if (state.members == null
                    || state.epoch().number() != epoch
                    || !state.members.health().isMember()
                    || (site.equals(original) ? state.members.size() < trial.sites.size() : !original.leads(site))) {
                return false;
            }
        }
        return clients.hasFormerStopped();
    }

    private void await(final String description, final Trial.Condition condition) throws IOException {
        trial.await(description, () -> {
            if (System.nanoTime() - lookedNs < LOOK_NS) {
                return false;
            }
            lookedNs = System.nanoTime();
            follow();
            return condition.isMet();
        });
    }

    /** Moves the writer to a new original, as a proxy would. */
    private void follow() throws IOException {
        clients.hasFormerStopped();
        for (final TriedSite site : trial.sites) {
            final SiteState state = site.state();
            if (state.invitesWriters() && state.epoch().number() > epoch) {
                trial.sites.forEach(clients::closeReader);
                try {
                    clients.write(site);
                    original = site;
                    epoch = state.epoch().number();
                } catch (final IOException e) { // the site can still have the journal open
                    site.note("the writer tries again: " + e.getMessage());
                }
            }
        }
    }

    private void work(final int longestMs) throws IOException {
        final long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(random.nextInt(longestMs));
        await("the time is over", () -> System.nanoTime() - endNs >= 0);
    }

    private <T> T pick(final List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
