package io.venation.link.internal.sim;

import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamEpoch;
import io.venation.journal.internal.Watermark;
import io.venation.link.internal.site.StreamList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/** Creates and deletes an empty stream that moves together with the main one, and checks that all sites agree on it. */
final class SecondStream {
    static final String DIRECTORY = "/prices";
    static final String LIST = "/" + StreamList.NAME;

    private final LinkWorld world;

    /** By site: the id of its stream at the last look. */
    private final Map<Host, UUID> present = new HashMap<>();

    private final Set<UUID> created = new HashSet<>();
    private final Set<UUID> asked = new HashSet<>();

    /** The streams that a command has deleted at one site only, because the arbiter had not recorded them yet. */
    private final Set<UUID> deletedLocally = new HashSet<>();

    /** The streams that a command has reported as deleted at all sites, or that a service has removed. */
    private final Set<UUID> deleted = new HashSet<>();

    /** The streams whose directory the operator has replaced at a site. */
    private final Set<UUID> replaced = new HashSet<>();

    /** The streams that some site has still had at a forced promotion with an arbiter. The promoted site can have missed their deletion. */
    private final Set<UUID> forced = new HashSet<>();

    /** The streams that an original has deleted while it was alone, so that no other site had to confirm it. */
    private final Set<UUID> deletedAlone = new HashSet<>();

    private boolean isForced;
    private long nextMs;

    SecondStream(final LinkWorld world) {
        this.world = world;
    }

    private static SiteState stateAt(final Host host) {
        return StoredState.read(host.disk, DIRECTORY);
    }

    private static UUID idAt(final Host host) {
        final SiteState state = stateAt(host);
        return state == null ? null : state.header.streamId();
    }

    /** Starts a command from time to time, mostly at a site that considers itself the original. */
    void step() {
        if (!world.has(LinkFault.SECOND_STREAM) || world.nowMs() < nextMs) {
            return;
        }
        nextMs = world.soon(700);
        observe();
        final Host host = world.any(world.hosts);
        if (host.holdings.reign != null
                && host.running(StreamProgram.class).isEmpty()
                && (host.holdings.isOriginal() || world.chance(20))) {
            (idAt(host) == null && world.chance(90)
                            ? new StreamProgram.Create(world, host)
                            : new StreamProgram.Delete(world, host))
                    .start();
        }
    }

    private void observe() {
        for (final Host host : world.hosts) {
            final UUID streamId = host.disk.exists(DIRECTORY + "/control") ? idAt(host) : null;
            final UUID former = present.put(host, streamId);
            if (former != null
                    && !former.equals(streamId)
                    && asked.contains(former)
                    && !deletedLocally.contains(former)) {
                deleted.add(former);
                final SiteState list = StoredState.read(host.disk, LIST);
                if (list != null && Watermark.isAlone(list)) {
                    deletedAlone.add(former);
                }
            }
        }
    }

    void onCreated(final Program command) {
        if (!command.mount.isKilled()) {
            world.trace(command + ": created");
            created.add(idAt(command.host));
        }
    }

    /** Returns the id of the stream that the operator wants to delete, or null. */
    UUID onDeletionAsked(final Host host, final boolean reachesAllSites) {
        asked.add(idAt(host));
        if (!reachesAllSites) {
            deletedLocally.add(idAt(host));
        }
        return idAt(host);
    }

    void onDeletedEverywhere(final Program command, final UUID streamId) {
        if (!command.mount.isKilled()) {
            world.trace(command + ": deleted at all sites");
            deleted.add(streamId);
        }
    }

    /** Adds this stream to a promotion of the main one, as {@code link promote PARENT} does. The services must move it otherwise. */
    void promote(final Host host, final boolean force) {
        isForced |= force;
        if (force && world.arbiter != null) {
            world.hosts.forEach(site -> forced.add(idAt(site)));
        }
        if (idAt(host) != null && host.running(StreamProgram.Promote.class).isEmpty() && (force || world.chance(50))) {
            world.setAudit.isWaived |= force;
            new StreamProgram.Promote(world, host, DIRECTORY, force).start();
        }
    }

    /** Follows the advice for a stream or a list that has no original, or two. Returns the site that must then be promoted. */
    Optional<Host> remedy(final Host original) {
        if (difference(original) == null) {
            return Optional.empty();
        }
        final SiteState list = StoredState.read(original.disk, LIST);
        if (list != null && !list.isWritable()) {
            isForced = true;
            world.roles.allowEpoch(original);
            new StreamProgram.Promote(world, original, LIST, true).start();
        }
        final Host keeper = Stream.concat(Stream.of(original), world.hosts.stream())
                .filter(host -> idAt(host) != null)
                .findFirst()
                .orElseThrow();
        for (final Host host : world.hosts) {
            for (final String directory : List.of(LIST, DIRECTORY)) {
                if (!host.equals(keeper)
                        && host.advice.removeIf(
                                line -> line.startsWith(directory.substring(1)) && line.contains("new directory"))) {
                    world.trace(host + " gets a new directory " + directory);
                    host.stop(Program.class);
                    host.disk.delete(directory);
                    replaced.add(present.remove(host));
                }
            }
        }
        return Optional.of(keeper);
    }

    /** Returns null if all sites have the same stream or none, and its original is that of the main stream. */
    String difference(final Host original) {
        for (final Host host : world.hosts) {
            if (world.arbiter != null
                    && host.disk.files(LIST).stream().anyMatch(file -> file.startsWith(LIST + "/tail-"))) {
                return host + " keeps a tail of the list";
            }
        }
        if (!world.has(LinkFault.SECOND_STREAM)) {
            return null;
        }
        observe();
        final UUID streamId = idAt(original);
        for (final Host host : world.hosts) {
            if (!Objects.equals(idAt(host), streamId)) {
                return host + " and " + original + " disagree on the second stream";
            }
            if (streamId != null && stateAt(host).isWritable() != host.equals(original)) {
                return host + " has different roles in the two streams";
            }
        }
        return null;
    }

    /** Checks the stream on which all sites agree. A forced promotion or a lost record can undo a command. */
    void audit(final Host original) {
        final UUID streamId = idAt(original);
        if (streamId != null
                && deleted.contains(streamId)
                && !forced.contains(streamId)
                && !(deletedAlone.contains(streamId) && wasTakenOver(original))
                && !mayBeUndone()) {
            world.fail("a deleted stream has returned");
        }
        if (created.stream()
                .anyMatch(id -> id != null
                        && !id.equals(streamId)
                        && !asked.contains(id)
                        && !(replaced.contains(id) && (isForced || mayBeUndone())))) {
            world.fail("a stream is gone, although nobody has deleted it");
        }
    }

    private static boolean wasTakenOver(final Host host) {
        return stateAt(host).lineage.epochs().stream().anyMatch(epoch -> epoch.cause() == StreamEpoch.Cause.TAKE_OVER);
    }

    private boolean mayBeUndone() {
        return world.arbiter == null ? isForced && world.hosts.size() > 2 : world.arbiter.hasLostRecord();
    }
}
