package io.venation.cli.internal.trial;

import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.Signals;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.link.Acknowledgement;
import io.venation.link.MessageProof;
import io.venation.link.internal.scrub.Verification;
import io.venation.nativehash.internal.ProcessDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.UnsafeBuffer;

/** Runs {@code venation try link}: sites in processes of their own, one fault after the other, and an audit. One thread. */
public final class LinkTrial implements AutoCloseable {
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(60);

    /**
     * Contains the result of a trial, for {@code --json} too.
     *
     * @param failure      the first one in one line, or null.
     * @param messages     number of acknowledged ones.
     * @param proofSigners number of sites that have signed the proof of the last message.
     */
    public record Audit(
            String failure,
            int faults,
            int messages,
            long messagesPerS,
            double delayP50Ms,
            double delayMaxMs,
            int proofSigners) {

        /** Describes an audit that has passed. */
        public List<String> lines() {
            return List.of(
                    "audit after " + faults + (faults == 1 ? " fault" : " faults") + ": no failure",
                    String.format(
                            Locale.ROOT,
                            "  %,d messages were acknowledged; none is lost, doubled or reordered",
                            messages),
                    "  all sites have the same messages, and each frame matches its digest",
                    String.format(
                            Locale.ROOT,
                            "  no message waited more than %.1f s for the end of a fault",
                            delayMaxMs / 1e3),
                    "  the proof of the last message is valid, and " + proofSigners
                            + " sites have signed it (link prove)");
        }
    }

    /** {@link #retry} repeats it until it succeeds. */
    @FunctionalInterface
    interface Attempt {
        void run() throws IOException;
    }

    /** Each fault ends when all sites work again. */
    interface Faults {
        int kindCount();

        /** Injects a fault. They count from 0. */
        void inject(int index) throws IOException;
    }

    final FrameKernels kernels = Kernels.select();
    final LinkClients clients;
    final List<TriedSite> sites = new ArrayList<>();
    final CutNetwork network;

    /** Null if the trial fails over as an operator would. */
    private final TriedArbiter arbiter;

    private final Console console;
    private final boolean isQuiet;
    private final int siteCount;
    private final Path directory;
    private boolean hasFailed;
    private int signerCount;

    /** Reserves a port for each site, from {@code port} on; 0 for any. The arbiter can be null, and the trial closes it. */
    public LinkTrial(
            final Console console,
            final int siteCount,
            final int port,
            final boolean isQuiet,
            final TriedArbiter arbiter)
            throws IOException {
        this.console = console;
        this.isQuiet = isQuiet;
        this.siteCount = siteCount;
        network = new CutNetwork(siteCount, port, 1);
        this.arbiter = arbiter;
        clients = new LinkClients(arbiter == null ? new Acknowledgement.Replicated(1) : Acknowledgement.IN_SYNC);
        directory = Files.createTempDirectory("venation-try-");
    }

    /** Returns the directory with the journals and logs. It stays only after a failure. */
    public Path directory() {
        return directory;
    }

    /** Injects faults until the first limit is reached, and checks the result. Without a limit, it injects each kind once. */
    public Audit run(final long seed, final Integer faultLimit, final Duration duration) throws IOException {
        if (arbiter != null) {
            arbiter.check(network);
        }
        long startNs = System.nanoTime();
        long durationNs;
        int faultCount = 0;
        String failure = null;
        try {
            start();
            startNs = System.nanoTime();
            final Faults faults = arbiter == null
                    ? new LinkFaults(this, new Random(seed))
                    : new ArbiterFaults(this, new Random(seed));
            final int limit =
                    faultLimit != null ? faultLimit : duration == null ? faults.kindCount() : Integer.MAX_VALUE;
            while (faultCount < limit && (duration == null || System.nanoTime() - startNs < duration.toNanos())) {
                faults.inject(faultCount++);
            }
            drain();
            durationNs = System.nanoTime() - startNs;
            audit();
        } catch (final CommandFailure | IOException e) {
            Signals.require(); // Ctrl-C in a terminal ends the sites too
            hasFailed = true;
            failure = e.getMessage();
            durationNs = System.nanoTime() - startNs;
        }
        return new Audit(
                failure,
                faultCount,
                clients.acknowledgedCount(),
                Math.round(clients.acknowledgedCount() * 1e9 / durationNs),
                clients.delayMs(0.5),
                clients.delayMs(1),
                signerCount);
    }

    private void start() throws IOException {
        for (int number = 1; number <= siteCount; number++) {
            sites.add(new TriedSite(
                    directory,
                    number,
                    network.listen(number),
                    arbiter == null ? List.of("--rewind") : arbiter.options(number, network)));
        }
        for (final TriedSite site : sites) {
            for (final TriedSite peer : others(site)) {
                site.addPeer(peer, network.address(peer.number));
            }
        }
        print(siteCount + " sites start on this machine, each a process of `venation link run` with its own key");
        for (final TriedSite site : sites) {
            site.start();
        }
        for (final TriedSite site : sites) {
            retry(site + " has the stream", site::requireServed);
        }
        retry("the writer is open", () -> clients.write(sites.getFirst()));
        settle(sites.getFirst());
        print("site A is the original: an application writes there, and each site has a reader");
        print("a message is acknowledged when it is on the disks of "
                + (arbiter == null ? "two sites" : "all sites that are in sync"));
    }

    List<TriedSite> others(final TriedSite site) {
        return sites.stream().filter(other -> !other.equals(site)).toList();
    }

    /** Waits until all sites follow the original, and their readers have got a new message. */
    void settle(final TriedSite original) throws IOException {
        await("the writer of the former original has stopped", clients::hasFormerStopped);
        for (final TriedSite site : others(original)) {
            await(site + " follows " + original, () -> original.leads(site));
        }
        for (final TriedSite site : sites) {
            clients.read(site, clients.acknowledgedCount());
        }
        final int count = clients.offeredCount() + 1;
        await("all sites have a new message", () -> clients.allHave(count));
    }

    /** Ends the offers, and waits until all sites have all messages. */
    void drain() throws IOException {
        clients.offer(false);
        await("all sites have all messages", () -> clients.allHave(clients.offeredCount()));
    }

    /** Does the same as {@code link verify}, and throws if a frame is damaged or missing. */
    void verify(final TriedSite site) throws IOException {
        final List<Long> damaged = Verification.run(site.journal, kernels, SystemEpochClock.INSTANCE)
                .damaged();
        if (!damaged.isEmpty()) {
            throw new IOException("frame " + damaged.getFirst() + " is damaged at " + site);
        }
    }

    private void audit() throws IOException {
        for (final TriedSite site : sites) {
            verify(site);
            clients.closeReader(site);
            clients.read(site, 0);
        }
        drain();
        final long last = clients.acknowledgedCount() - 1L;
        final TriedSite site = sites.getFirst();
        retry("two sites have signed message " + last, () -> {
            final MessageProof proof =
                    MessageProof.check(MessageProof.makeDisclosing(site.journal, last, kernels), kernels);
            final byte[] data = new byte[proof.data().remaining()];
            proof.data().get(data);
            if (!clients.isWritten(last, new UnsafeBuffer(data), 0, data.length)) {
                throw new CommandFailure("the proof of message " + last + " contains another message");
            }
            signerCount = proof.nodes().size();
            if (signerCount < 2) {
                throw new IOException("only one has");
            }
        });
    }

    /** Lets the clients work until a condition is met. Fails if a process ends by itself, or if it takes too long. */
    void await(final String description, final Trial.Condition condition) throws IOException {
        final long startNs = System.nanoTime();
        while (!condition.isMet()) {
            if (System.nanoTime() - startNs > PATIENCE_NS) {
                throw impatience(description);
            }
            if (clients.doWork() == 0) {
                Signals.pause(POLL_NS);
            }
            Signals.require();
            sites.forEach(TriedSite::requireAlive);
        }
    }

    /** Lets the clients work for some time. */
    void work(final long durationNs) throws IOException {
        final long startNs = System.nanoTime();
        await("the time is over", () -> System.nanoTime() - startNs >= durationNs);
    }

    /** Repeats a step that fails while a site starts or repairs itself. */
    void retry(final String description, final Attempt attempt) throws IOException {
        final long startNs = System.nanoTime();
        while (true) {
            try {
                attempt.run();
                return;
            } catch (final IOException e) {
                if (System.nanoTime() - startNs > PATIENCE_NS) {
                    throw impatience(description + " (" + e.getMessage() + ")");
                }
            }
            work(RETRY_NS);
        }
    }

    private static CommandFailure impatience(final String description) {
        return new CommandFailure("after " + TimeUnit.NANOSECONDS.toSeconds(PATIENCE_NS)
                + " s, it is still not true that " + description);
    }

    void print(final String line) throws IOException {
        for (final TriedSite site : sites) {
            site.note(line);
        }
        if (!isQuiet) {
            console.line(line);
        }
    }

    /** Ends all processes, and deletes what they have left. */
    @Override
    public void close() {
        sites.forEach(TriedSite::kill);
        network.close();
        clients.close();
        CloseHelper.close(arbiter);
        ProcessDirectory.deleteDead(Path.of("/dev/shm"));
        ProcessDirectory.deleteDead(directory.getParent());
        if (!hasFailed) {
            IoUtil.delete(directory.toFile(), true);
        }
    }
}
