package io.venation.link.internal.sim;

import io.venation.journal.JournalControl;
import io.venation.journal.RetentionHold;
import io.venation.journal.internal.Expiry;
import io.venation.journal.internal.Watermark;
import io.venation.link.internal.sim.Messages.Message;
import java.io.IOException;
import java.util.List;

/** Starts and stops the applications. After the faults, it writes a last message and compares the streams of all sites. */
final class Users {
    private static final int CHECK_MS = 2_000;
    private static final int REWRITE_MS = 60_000;

    private final LinkWorld world;

    private final ReaderProgram.Memory shared = new ReaderProgram.Memory(true);
    private long nextMs;
    private long writtenMs;
    private WriterProgram lastWriter;
    private String missing = "";

    Users(final LinkWorld world) {
        this.world = world;
    }

    void step() {
        if (world.nowMs() < nextMs) {
            return;
        }
        nextMs = world.soon(200);
        final Host host = chooseHost();
        final Holdings site = host.holdings;
        if (site.reign == null) {
            return;
        }
        if (world.holds && site.state.hold.isEmpty()) {
            hold(host);
        }
        if (world.has(LinkFault.GROUPS)
                && site.isOriginal()
                && host.running(GroupProgram.class).isEmpty()
                && world.chance(30)) {
            new GroupProgram(world, host).start();
        }
        final List<WriterProgram> writers = host.running(WriterProgram.class);
        if (!writers.isEmpty()
                && world.nowMs() >= host.patientUntilMs
                && world.chance(writers.getFirst().result() == null ? 8 : 50)) {
            writers.getFirst().stop();
        } else if (writers.isEmpty() && (site.isOriginal() || world.chance(30)) && !host.isLocked()) {
            final int siteCount = world.arbiter != null && world.chance(75)
                    ? WriterProgram.IN_SYNC
                    : world.random.nextInt(world.hosts.size());
            new WriterProgram(world, host, siteCount, 5 + world.random.nextInt(60)).start();
        } else if (world.chance(40)) {
            read(host);
        }
    }

    /** With more sites, the original would be idle most of the time. */
    private Host chooseHost() {
        final List<Host> originals =
                world.hosts.stream().filter(host -> host.holdings.isOriginal()).toList();
        return world.any(world.isOperated && !originals.isEmpty() && world.plans(25) ? originals : world.hosts);
    }

    /** Runs the shared consumer to the end of a site's stream. */
    void consume(final Host host) {
        if (host.holdings.reign != null) {
            host.stop(ReaderProgram.class);
            new ReaderProgram(world, host, shared).readAll();
        }
    }

    private void hold(final Host host) {
        final List<String> sites =
                world.peers(host).stream().map(peer -> peer.name).toList();
        Command.run(world, host, "retain", process -> {
            try (JournalControl control = JournalControl.openAsItIs(process.directory)) {
                if (control.state().hold.isEmpty()) {
                    host.holdings.heldNumber = Expiry.end(control);
                }
            } catch (final IOException _) {
                // the command reports the damage, or repairs it
            }
            new RetentionHold(sites, List.of(ReaderProgram.CONSUMER), Long.MAX_VALUE).store(process.directory);
        });
    }

    private void read(final Host host) {
        final List<ReaderProgram> readers = host.running(ReaderProgram.class);
        if (!readers.isEmpty()) {
            if (world.chance(50)) {
                readers.getFirst().stop();
            } else {
                new ReaderProgram(world, host, null).readAll();
            }
        } else {

            new ReaderProgram(world, host, world.chance(25) ? null : world.chance(50) ? host.holdings.consumer : shared)
                    .start();
        }
    }

    /** Stops all applications. */
    void finish() {
        for (final Host host : world.hosts) {
            host.stop(WriterProgram.class);
            host.stop(ReaderProgram.class);
        }
    }

    /** Returns whether a new message is acknowledged, and all sites have the same stream. */
    boolean isFinished(final Host original) {
        if (world.nowMs() < nextMs) {
            return false;
        }
        nextMs = world.nowMs() + CHECK_MS;
        // The retention can delete the start of the last message, before a new copy has been compared.
        final boolean isOld = world.has(LinkFault.RETENTION)
                && world.nowMs() - writtenMs > (world.arbiter == null ? REWRITE_MS : REWRITE_MS / 4);
        if (lastWriter != null && (!lastWriter.host.equals(original) || (isOld && lastWriter.result() != null))) {
            lastWriter.stop();
        }
        if ((lastWriter == null || lastWriter.isEnded())
                && original.holdings.reign != null
                && !original.isLocked()
                && (world.arbiter == null || original.holdings.state.invitesWriters())) {
            final int siteCount = world.isChain && !world.hasService
                    ? 1
                    : world.peers(original).size();
            lastWriter = new WriterProgram(world, original, siteCount, 1);
            lastWriter.start();
            writtenMs = world.nowMs();
            nextMs = world.nowMs() + CHECK_MS / 4;
        }
        final Message last = lastWriter == null || lastWriter.isEnded() ? null : lastWriter.result();
        missing = last == null
                ? "no new message is acknowledged" + (lastWriter == null ? "" : " (" + lastWriter.lastWords + ")")
                : Streams.difference(world, last);
        missing = missing == null ? world.secondStream.difference(original) : missing;
        if (missing == null && Watermark.isAlone(original.holdings.state) && !original.isInDrill()) {
            missing = original + " is still alone";
        }
        if (missing == null) {
            world.secondStream.audit(original);
            world.audit.requireSafeMessages(last);
            consume(original);
        }
        return missing == null;
    }

    /** Returns why the run is not finished. */
    String missing() {
        return missing;
    }
}
