package io.venation.link.internal.sim;

import io.venation.journal.FrameJournal;
import io.venation.journal.internal.StreamEpoch;
import io.venation.link.internal.request.Request;
import io.venation.link.internal.scrub.Gaps;
import io.venation.link.internal.site.StreamList;
import io.venation.link.internal.write.Originals;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Moves the original while faults happen. Afterwards it chooses one original, and follows the advice of the link. */
final class Operator {
    /** The link gets this time to repair itself, before each remedy that gives up data. */
    private static final long PATIENCE_MS = 35_000;

    private static final long VERIFY_MS = 5_000;

    /** A site logs this advice once, and it holds until the site can continue. */
    static final String FORCE_ALL = "promote --force PARENT";

    private static final String CONFLICT = "at the sites of the other with --rewind";

    private final LinkWorld world;
    private final Links links;
    private Host original;
    private long nextMs;
    private long verifyMs;
    private long remedyMs = Long.MAX_VALUE;
    private int copyRemedyCount;
    private int remedyCount;

    Operator(final LinkWorld world) {
        this.world = world;
        links = new Links(world);
        original = world.hosts.getFirst();
        if (!world.hasService) {
            Command.run(
                    world,
                    original,
                    "create",
                    process -> FrameJournal.create(
                                    process.directory,
                                    Originals.newHeader(Host.SEGMENT_FRAMES),
                                    world.kernels,
                                    process.env.epochClock(),
                                    false)
                            .close());
        }
        world.hosts.forEach(host -> links.redirect(host, original));
    }

    Host original() {
        return original;
    }

    private boolean isHealing() {
        return remedyMs != Long.MAX_VALUE;
    }

    void step() {
        if (world.nowMs() < nextMs) {
            return;
        }
        nextMs = world.soon(300);
        world.hosts.stream()
                .filter(host -> host.holdings.isOriginal() && !host.isDrilled)
                .max(Comparator.<Host, Boolean>comparing(host -> world.setAudit.isRecorded(host.holdings.state.epoch()))
                        .thenComparingInt(host -> host.holdings.reign.index))
                .ifPresent(host -> original = host);
        final Host host = world.any(world.hosts);
        if (isHealing()) {
            heal();
        } else if (host.equals(original) || world.chance(15)) {
            links.redirect(host, original);
        } else if (world.chance(8) && host.holdings.reign != null && host.holdings.reign.parent != null) {
            links.redirect(host, host.holdings.reign.parent.host); // an old configuration comes back
        }
        if (!isHealing() && world.has(LinkFault.ALONE) && world.chance(3)) {
            continueAlone(world.chance(70) ? original : host);
        }
        links.redirect(original, original);
        world.hosts.forEach(this::maintain);
    }

    /** Starts the missing processes of a site. */
    void maintain(
            final Host host) { // In a long chain, the losing original yields only to a neighbour without --rewind.
        final boolean hasWon = world.isChain
                && world.hosts.size() > 3
                && Objects.equals(host.holdings.reign, original.holdings.reign)
                && !world.siteAudit.hasTwinMessage(host)
                && host.advises(CONFLICT);
        links.maintain(
                host,
                !host.equals(original) && !host.isInDrill() && !hasWon && (world.arbiter == null || remedyCount > 0));
    }

    /** Starts to make a copy the original. After a forced promotion, the former one can continue for some time. */
    void failOver() {
        final Host host = world.any(world.hosts);
        if (host.holdings.reign == null || host.holdings.isOriginal()) {
            return;
        }
        promote(host, !world.hasService || world.chance(world.arbiter == null ? 40 : 5));
    }

    private void continueAlone(final Host host) {
        if (host.holdings.reign != null && !host.isDrilled) {
            world.aloneAudit.onAsked(host);
            promote(host, new Request.Promote(true, true, false));
        }
    }

    void promote(final Host host, final boolean isForced) {
        promote(host, Request.Promote.of(isForced));
    }

    private void promote(final Host host, final Request.Promote request) {
        final boolean isForced = request.isForced();
        if ((host.isDrilled || !host.isInDrill())
                && host.running(PromoteProgram.class).isEmpty()) {
            host.stop(SinkProgram.class);
            world.setAudit.isWaived |= isForced;
            final boolean isDrill = isForced && host.isDrilled && world.nowMs() % 3 != 0;
            final Program command = new PromoteProgram(world, host, isDrill ? new Request.Drill() : request);
            command.start();
            command.step();
            world.secondStream.promote(host, isForced);
        }
    }

    /** Notes that the faults have ended, and that no remedy is needed for a further time. */
    void beginHealing(final long delayMs) {
        remedyMs = world.nowMs() + delayMs + PATIENCE_MS;
    }

    private void heal() {
        world.hosts.forEach(host -> links.redirect(host, original));
        if (world.nowMs() >= verifyMs) {
            verifyMs = world.nowMs() + VERIFY_MS;
            for (final Host host : world.hosts) {
                if (endsDrill(host) || lacksEarlierFrames(host)) {
                    replace(host);
                } else if (host.holdings.isDamaged) {
                    Command.verify(world, host);
                }
            }
        }
        if (world.nowMs() >= remedyMs) {
            remedyMs = world.nowMs() + PATIENCE_MS;
            if (world.arbiter != null
                    && !world.setAudit.isWaived
                    && !world.has(LinkFault.DAMAGE)
                    && !world.arbiter.hasLostRecord()
                    && world.hosts.stream().noneMatch(this::hasDeletedFork)
                    && !world.has(LinkFault.ROLLBACK)) {
                world.fail("the sites do not recover without the operator");
            }
            remedy();
        }
    }

    /** A copy of a deposed original can delete the frames that a rewind needs. */
    private boolean hasDeletedFork(final Host host) {
        return host.holdings.state != null
                && original.holdings.state != null
                && host.holdings.state.lineage.fork(original.holdings.state.lineage, StreamEpoch::sequence)
                        < host.holdings.state.first;
    }

    private boolean endsDrill(final Host host) {
        return host.isInDrill()
                && (host.holdings.isTwin()
                        || !host.equals(host.holdings.reign.host)
                        || world.hosts.stream()
                                .anyMatch(other ->
                                        other.advises("If that is a drill") || other.advises("To end the drill")));
    }

    private boolean lacksEarlierFrames(final Host host) {
        return !host.equals(original)
                && original.advice.removeIf(line -> line.contains(host.name + " lacks earlier frames"));
    }

    private void remedy() {
        final List<Host> others = world.hosts.stream()
                .filter(host -> !host.equals(original) && !host.isDrilled)
                .toList();
        final Optional<Host> successor =
                others.stream().filter(host -> host.holdings.reign != null).findFirst();
        remedyCount++;
        world.hosts.forEach(this::omitAwaitedPeer);
        deleteStaleSegment();
        final Optional<Host> keeper = world.secondStream.remedy(original);
        if (isChainBlocked()) {
            connectAllSites();
        } else if (original.holdings.isOriginal()
                && successor.isPresent()
                && original.advice.removeIf(line -> line.contains("a frame first, or promote another site"))) {
            promote(successor.get(), true);
        } else if (!original.holdings.isOriginal()
                || (original.holdings.state.members != null && original.holdings.state.members.size() == 0)) {
            final Host latest = world.hosts.stream()
                    .filter(host -> host.holdings.reign != null && !host.isDrilled && !host.isInDrill())
                    .max(Comparator.<Host>comparingInt(host -> host.holdings.reign.index)
                            .thenComparing(host -> !host.advises("Keep this directory"))
                            .thenComparing(original::equals))
                    .orElse(null);
            if (latest != null) {
                if (world.arbiter != null) { // an original that the arbiter does not name can have a writer
                    latest.stop(WriterProgram.class);
                }
                promote(latest, true);
                if (world.arbiter != null
                        && (world.arbiter.hasLostRecord() || world.arbiter.row() == null)
                        && latest.equals(original)) {
                    remedyCopies(); // a new record needs their consent
                }
            } else if (world.roles.isRolledBack()
                    && world.hosts.stream().allMatch(host -> host.holdings.reign == null)) {
                world.trace("no site has the stream, so " + original + " creates it again");
                original.creates = true;
                original.stop(ServiceProgram.class);
            } else if (world.roles.isRolledBack()) {
                world.trace("only read-only sites still have the stream, so they get the permission");
                world.hosts.forEach(host -> host.isDrilled = false);
            }
        } else if (original.advises("promote --force` there")
                && world.roles.isRolledBack()
                && world.hosts.stream().anyMatch(host -> !host.isDrilled && host.advises("has another history"))) {
            others.stream()
                    .filter(host -> original.advises(host.name + " has frames that"))
                    .findFirst()
                    .ifPresent(host -> promote(host, true));
            original.advice.removeIf(line -> line.contains("promote --force` there") && !line.contains("add --force"));
            if (original.advises("add --force")) {
                recordGap();
                original.advice.clear();
            }
        } else if (original.holdings.isDamaged && !Command.verify(world, original)) {
            if (world.isChain) {
                connectAllSites();
            } else {
                recordGap();
            }
        } else {
            remedyCopies();
        }
        if (remedyCount > 1
                && original.holdings.state != null
                && original.advice.removeIf(line -> line.contains(FORCE_ALL))) {
            original.stop(WriterProgram.class);
            promote(original, true);
        }
        // last, because a new directory ends the commands of its site
        keeper.filter(host -> !isOtherSitePromoted(host)).ifPresent(host -> world.secondStream.promote(host, true));
    }

    /** The guarantees tell the operator to delete a restored segment that no other site can replace. A gap then gives its frames up. */
    private void deleteStaleSegment() {
        final String file = original.holdings.staleSegment;
        if (file != null
                && original.advice.removeIf(line -> line.contains("does not continue the messages"))
                && original.disk.exists(file)) {
            world.trace("the operator deletes " + file + " at " + original);
            original.disk.delete(file);
        }
    }

    /** Two promotions would take the streams from each other. */
    private boolean isOtherSitePromoted(final Host host) {
        return world.hosts.stream()
                .anyMatch(other -> !other.equals(host)
                        && !other.running(PromoteProgram.class).isEmpty());
    }

    /** Follows the advice of a site that waits before a gap, for a peer that cannot serve it. The next remedy lists that peer again. */
    private void omitAwaitedPeer(final Host host) {
        host.unlisted.clear();
        if (remedyCount > 1) {
            world.peers(host).stream()
                    .filter(peer -> !peer.equals(original)
                            && host.advice.removeIf(
                                    line -> line.contains("--restart waits, because " + peer.name + " ")))
                    .forEach(host.unlisted::add);
        }
    }

    /** A read-only site passes frames on, but no epoch and no repair. A new directory in the middle can copy the wrong neighbour. */
    private boolean isChainBlocked() {
        return world.isChain
                && (remedyCount > 2
                        || (world.hosts.stream().anyMatch(host -> host.isDrilled)
                                && (world.roles.reignCount() > 1 || original.holdings.isDamaged)));
    }

    private void remedyCopies() {
        final boolean hasConflict = world.hosts.stream().anyMatch(host -> host.advises(CONFLICT));
        // No guarantee covers what a site has done with an older directory.
        final boolean startsAgain = world.roles.isRolledBack() && ++copyRemedyCount > 1;
        for (final Host host : world.hosts) {
            if (!host.equals(original)
                    && (startsAgain
                            || Streams.hasDrillMessage(world, host, original)
                            || hasGivenUpOriginal(host)
                            || needsNewDirectory(host))) {
                replace(host);
            } else if (hasConflict && !host.equals(original)) {
                host.advice.add(CONFLICT); // in a chain, the other original sees no conflict itself
            }
            host.advice.removeIf(line -> line.contains("new directory"));
        }
    }

    private boolean hasGivenUpOriginal(final Host host) {
        return host.holdings.state != null
                && host.holdings.state.hasAbandoned(
                        original.holdings.state.epoch().id());
    }

    /** Only a deletion, an older directory or a twin can leave a copy without the frames that it needs to continue or to heal. */
    private boolean needsNewDirectory(final Host host) {
        return (world.has(LinkFault.RETENTION) || world.roles.isRolledBack() || world.siteAudit.hasTwinMessage(host))
                ? host.advises("new directory") || (host.holdings.isDamaged && !Command.verify(world, host))
                : host.advises("Keep this directory");
    }

    /** Only the last site of a chain can still have a frame. */
    private void connectAllSites() {
        world.trace("all sites connect to the original");
        world.isChain = false;
        world.hosts.forEach(host -> host.stop(ServiceProgram.class));
    }

    private void recordGap() {
        original.stop(WriterProgram.class);
        final String repairable = Streams.repairable(world, original);
        final boolean isForced = original.advises("or the site is lost, add --force");
        final boolean isRecorded = !original.isLocked()
                && Command.run(
                        world,
                        original,
                        isForced ? "gap --force" : "gap",
                        process -> Gaps.record(process.directory, isForced, world.kernels, process.env.epochClock()));
        world.audit.hasGap |= isRecorded;
        if (original.advice.removeIf(line -> line.contains("begin an epoch: venation link promote --force"))) {
            promote(original, true);
        }
        if (isRecorded && repairable != null) {
            world.fail(repairable);
        }
    }

    private void replace(final Host host) {
        world.trace(host + " gets a new directory");
        host.stop(Program.class);
        host.disk.delete(Host.DIRECTORY);
        // The list keeps its directory, and so its conflict.
        host.advice.removeIf(line -> !(line.startsWith(StreamList.NAME) && line.contains(CONFLICT)));
        host.creates = false;
        host.holdings.isDamaged = true;
        world.roles.onReplaced(host);
    }
}
