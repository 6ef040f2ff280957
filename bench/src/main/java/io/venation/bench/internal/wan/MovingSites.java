package io.venation.bench.internal.wan;

import io.venation.bench.internal.measure.Check;
import io.venation.bench.internal.wan.EmulatedLine.Command;
import io.venation.bench.internal.wan.EmulatedLine.Site;
import io.venation.cli.internal.process.Interruption;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.SiteState;
import io.venation.link.internal.site.Promotion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Runs {@code link run} at both ends of a line, and moves the original from one to the other. The processes end with the line. One thread at a time. */
final class MovingSites {
    static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static final String PORT = "40912";
    private static final String ETCD_PORT = "2379";

    private final EmulatedLine line;
    private final SiteKeys keys;
    private final Path folder;
    private final boolean failsOver;
    private final Map<Site, Command> processes = new EnumMap<>(Site.class);

    /** Returns when A is the original, and B follows it. If {@code failsOver} is true, the sites have an arbiter. */
    MovingSites(final EmulatedLine line, final SiteKeys keys, final Path folder, final boolean failsOver)
            throws IOException, InterruptedException {
        this.line = line;
        this.keys = keys;
        this.folder = folder;
        this.failsOver = failsOver;
        if (failsOver) {
            startArbiter();
        }
        for (final Site site : Site.values()) {
            Files.createDirectory(journal(site).getParent());
            start(site, site == Site.A);
        }
        processes.get(Site.B).awaitGreeting("this site is a copy");
        await(Site.A, SiteState::invitesWriters);
    }

    /** A line has only two ends, so etcd runs at B, and survives the kills. Its gateway at A spares the sites a certificate. */
    private void startArbiter() throws IOException {
        final String url = "http://0.0.0.0:" + ETCD_PORT;
        line.start(
                Site.B,
                "etcd",
                List.of(
                        "etcd",
                        "--data-dir=" + folder.resolve("etcd"),
                        "--listen-client-urls=" + url,
                        "--advertise-client-urls=" + url));
        line.start(
                Site.A,
                "the gateway of etcd",
                List.of(
                        "etcd",
                        "gateway",
                        "start",
                        "--endpoints=" + Site.B.address() + ":" + ETCD_PORT,
                        "--listen-addr=127.0.0.1:" + ETCD_PORT,
                        "--retry-delay=200ms"));
    }

    private void start(final Site site, final boolean creates) throws IOException {
        final List<String> words = new ArrayList<>(List.of(
                "link",
                "run",
                journal(site).toString(),
                keys.option(site),
                "--listen=" + site.address() + ":" + PORT,
                "--peer=" + other(site).address() + ":" + PORT,
                "--create=" + creates));
        if (failsOver) {
            words.add("--arbiter=http://127.0.0.1:" + ETCD_PORT + "/bench");
            words.add("--min-in-sync=1"); // the writer continues after the kill of one site
        }
        processes.put(site, line.startVenation(site, words.toArray(String[]::new)));
    }

    static Site other(final Site site) {
        return site == Site.A ? Site.B : Site.A;
    }

    Path journal(final Site site) {
        return folder.resolve(site.name()).resolve(SiteKeys.STREAM);
    }

    /** Makes the copy the original, by a promotion or by a kill of the other site. */
    void moveTo(final Site copy) throws IOException, InterruptedException {
        if (failsOver) {
            settle(copy);
            processes.get(other(copy)).process().destroyForcibly().waitFor();
            await(copy, SiteState::invitesWriters);
        } else {
            try (Promotion promotion = new Promotion(journal(copy), false)) {
                promotion.await(TIMEOUT);
            }
        }
    }

    /** Starts a killed copy again. The process ends with the calling thread. */
    void revive(final Site copy) throws IOException {
        if (failsOver && !processes.get(copy).process().isAlive()) {
            start(copy, false);
        }
    }

    /** Waits until a copy can take over. */
    void settle(final Site copy) throws IOException, InterruptedException {
        if (failsOver) {
            await(other(copy), state -> state.members != null && state.members.size() == 2);
            await(copy, state -> state.members != null && state.members.health().isMember());
        }
    }

    private void await(final Site site, final Predicate<SiteState> condition) throws IOException, InterruptedException {
        final long startNs = System.nanoTime();
        try (JournalControl control = JournalControl.open(journal(site))) {
            while (!condition.test(control.state())) {
                processes.get(site).requireAlive();
                Check.that(
                        System.nanoTime() - startNs < TIMEOUT.toNanos(),
                        "site " + site + " has not reached its role in a minute");
                Interruption.require();
                Thread.sleep(1);
            }
        }
    }
}
