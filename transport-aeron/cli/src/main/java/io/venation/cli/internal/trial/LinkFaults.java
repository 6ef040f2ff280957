package io.venation.cli.internal.trial;

import io.venation.cli.internal.process.CommandFailure;
import io.venation.link.internal.site.Promotion;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Injects the faults of {@code venation try link}. Each ends when all sites work again. One thread. */
final class LinkFaults implements LinkTrial.Faults {
    private static final int KIND_COUNT = Kind.values().length;

    private static final int LONGEST_OUTAGE_MS = 1_000;
    private static final int LONGEST_CALM_MS = 300;

    /** About the duration of a switchover on one machine. */
    private static final int LONGEST_INTERRUPTION_MS = 120;

    /** The first faults of a trial have this order. */
    private enum Kind {
        PAUSE,
        PARTITION,
        SWITCHOVER,
        FAILOVER,
        DAMAGE,
        KILL,
        INTERRUPTED_SWITCHOVER
    }

    private final LinkTrial trial;
    private final LinkClients clients;
    private final Random seeds;

    /** Each fault has its own, because the files of a site differ between two runs with one seed. */
    private Random random;

    private TriedSite original;
    private String label;

    LinkFaults(final LinkTrial trial, final Random seeds) {
        this.trial = trial;
        this.seeds = seeds;
        clients = trial.clients;
        original = trial.sites.getFirst();
    }

    @Override
    public int kindCount() {
        return KIND_COUNT;
    }

    @Override
    public void inject(final int index) throws IOException {
        random = new Random(seeds.nextLong());
        label = "fault " + (index + 1) + ": ";
        final int choice = index < KIND_COUNT ? index : seeds.nextInt(KIND_COUNT + 1);
        final Kind kind =
                choice < KIND_COUNT ? List.of(Kind.values()).get(choice) : Kind.SWITCHOVER; // quick, and has many races
        final TriedSite any = pick(trial.sites);
        final TriedSite copy = pick(trial.others(original));
        work(LONGEST_CALM_MS);
        final long startNs = System.nanoTime();
        switch (kind) {
            case PAUSE -> pause(any);
            case PARTITION -> partition();
            case SWITCHOVER -> switchOver(copy);
            case FAILOVER -> failOver();
            case DAMAGE -> damage(any);
            case KILL -> kill(any);
            case INTERRUPTED_SWITCHOVER -> interruptSwitchover(copy, random.nextInt(3) == 0 ? null : any);
        }
        trial.settle(original);
        trial.print(String.format(
                Locale.ROOT,
                "  all sites are up to date after %.1f s; %,d messages are acknowledged",
                (System.nanoTime() - startNs) / 1e9,
                clients.acknowledgedCount()));
    }

    private void pause(final TriedSite site) throws IOException {
        trial.print(label + describe(site) + " freezes for a moment (kill -STOP)");
        site.pause(true);
        work(LONGEST_OUTAGE_MS);
        site.pause(false);
    }

    private void partition() throws IOException {
        trial.print(label + "the network between the sites fails for a moment");
        // 0 stands for the clients, and a site connects from their address.
        final List<Integer> all =
                IntStream.rangeClosed(0, trial.sites.size()).boxed().toList();
        trial.network.cut(all, all);
        work(LONGEST_OUTAGE_MS);
        trial.network.heal();
    }

    private void kill(final TriedSite site) throws IOException {
        trial.print(label + describe(site) + " is killed (kill -9), and starts again");
        site.kill();
        site.start();
    }

    private void switchOver(final TriedSite target) throws IOException {
        trial.print(label + "a planned switchover from " + original + " to " + target + " (link promote)");
        promote(target, false);
        moveWriter(target);
    }

    /** Ends the promotion at a random step, and kills a site unless it is null. */
    private void interruptSwitchover(final TriedSite target, final TriedSite killed) throws IOException {
        trial.print(label + "a switchover to " + target + " is interrupted"
                + (killed == null ? "" : ", because " + killed + " is killed") + "; the same command finishes it");
        try (Promotion promotion = promotion(target, false)) {
            promotion.poll();
            work(LONGEST_INTERRUPTION_MS);
            if (killed != null) {
                killed.kill();
            }
        }
        // In this order, a switchover that ends between the two reads cannot look like two originals.
        if (target.state().isWritable() && original.state().isWritable()) {
            throw new CommandFailure(original + " and " + target + " are both the original");
        }
        if (killed != null) {
            killed.start();
        }
        trial.retry(target + " is promoted", () -> promote(target, false));
        moveWriter(target);
    }

    /** The writer of the lost site survives, and writes messages that no other site gets. */
    private void failOver() throws IOException {
        final TriedSite lost = original;
        trial.print(label + describe(lost) + " is killed (kill -9), and stays away");
        lost.kill();
        work(LONGEST_CALM_MS);
        TriedSite target = null; // with three sites, only the longest copy is sure to have all acknowledged messages
        for (final TriedSite site : trial.others(lost)) {
            target = target == null || site.durableFrames() > target.durableFrames() ? site : target;
        }
        trial.others(target).forEach(clients::closeReader); // a rewind ends a reader with an error
        promote(target, true);
        final int offeredCount = clients.offeredCount();
        moveWriter(target);
        trial.print(String.format(
                Locale.ROOT, "  %s takes over (link promote --force); it has each acknowledged message", target));
        trial.print(String.format(
                Locale.ROOT,
                "  %s returns as a copy, and sets %,d messages aside that were never acknowledged (--rewind)",
                lost,
                offeredCount - clients.offeredCount()));
        lost.start();
    }

    /** All sites have all messages first. Otherwise the fault could destroy the only copy of one. */
    private void damage(final TriedSite site) throws IOException {
        trial.drain();
        clients.closeReader(site);
        if (site.equals(original)) {
            clients.closeWriter();
        }
        site.kill();
        site.disk.backUp(random); // not beside the clients: a process loses its locks on a file if it reads that file
        String effect = null;
        while (effect == null) {
            final Path file = pick(site.disk.files());
            effect = site.disk.damage(file, pick(List.of(DiskFault.values())), random);
        }
        trial.print(label + describe(site) + " is killed, and its file " + effect + "; it repairs that (link verify)");
        site.start();
        // Without the site, the check itself would repair some files.
        trial.retry(site + " runs", site::requireServed);
        trial.retry(site + " is repaired", () -> trial.verify(site));
        if (site.equals(original)) {
            trial.retry("the writer is open", () -> clients.write(site));
        }
        clients.offer(true);
    }

    private Promotion promotion(final TriedSite site, final boolean isForced) throws IOException {
        return new Promotion(site.journal, isForced);
    }

    private void promote(final TriedSite site, final boolean isForced) throws IOException {
        try (Promotion promotion = promotion(site, isForced)) {
            trial.await(site + " is promoted", () -> promotion.poll() != null);
        }
    }

    private void moveWriter(final TriedSite site) throws IOException {
        original = site;
        clients.write(site);
    }

    private String describe(final TriedSite site) {
        return site + (site.equals(original) ? " (the original)" : " (a copy)");
    }

    private void work(final int longestMs) throws IOException {
        trial.work(TimeUnit.MILLISECONDS.toNanos(random.nextInt(longestMs)));
    }

    private <T> T pick(final List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
