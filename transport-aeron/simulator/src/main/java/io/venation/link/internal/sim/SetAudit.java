package io.venation.link.internal.sim;

import io.venation.journal.JournalControl;
import io.venation.journal.internal.StreamEpoch;
import io.venation.link.internal.arbiter.ArbiterRecord.Row;
import io.venation.link.internal.peer.OwnSite;
import io.venation.link.internal.sim.Messages.Message;
import io.venation.link.internal.site.StreamList;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;

/** Checks that each member of the recorded set has each message that was acknowledged as in-sync, and that none is ever lost. */
final class SetAudit {
    /** No faults explain more changes of the set in this time. */
    private static final int ROW_LIMIT = 40;

    private static final int ROW_PERIOD_MS = 5_000;

    private final LinkWorld world;
    private final Queue<Long> rowTimesMs = new ArrayDeque<>();
    private final Map<Long, Host> owners = new HashMap<>();
    private final List<Message> acknowledged = new ArrayList<>();

    /** Of the last row, or null. */
    private Host original;

    /** The highest first frame that a recorded original has had. */
    private long deletedEnd;

    /** The sites that a row has named as the original. */
    final Set<Host> originals = new HashSet<>();

    /** Whether the operator has overruled the arbiter. */
    boolean isWaived;

    SetAudit(final LinkWorld world) {
        this.world = world;
    }

    /** Returns the site that has, or has had, a directory of the list; null if the audit has never seen it. */
    private Host ownerOf(final long tag) {
        if (!owners.containsKey(tag)) {
            for (final Host host : world.machines) {
                final Path list = host.directory().resolveSibling(StreamList.NAME);
                try (JournalControl control = JournalControl.open(list)) {
                    owners.put(new OwnSite(list, control).facts().tag(), host);
                } catch (final IOException _) {
                    // it has no journal
                }
            }
        }
        return owners.get(tag);
    }

    String describe(final long tag) {
        return String.valueOf(ownerOf(tag));
    }

    /** A new writer also counts the messages of earlier ones, which have had their own levels. */
    void onAcknowledged(final Message message) {
        acknowledged.add(message);
        final Row row = world.arbiter.row();
        if (row != null) {
            // The operator has overruled the arbiter, but its set counts again now.
            final boolean wasWaived = isWaived;
            isWaived &= !(world.aloneAudit.hasBeenAlone(message.reign)
                    && !world.arbiter.hasLostRecord()
                    && message.reign.host.equals(ownerOf(row.original())));
            check(row, message);
            isWaived = wasWaived;
        } else if (!world.arbiter.hasLostRecord()) {
            fail(message + " is acknowledged as in-sync, but the arbiter has no record");
        }
    }

    void onRow(final Row row) {
        rowTimesMs.add(world.nowMs());
        if (rowTimesMs.size() > ROW_LIMIT && world.nowMs() - rowTimesMs.remove() < ROW_PERIOD_MS) {
            world.fail("the sites change the record without end");
        }
        noteDeletions();
        final Host next = ownerOf(row.original());
        originals.add(next);
        if (next != null
                && next.holdings.state != null
                && next.holdings.state.role().leads()
                && next.holdings.state.epoch().cause() == StreamEpoch.Cause.SWITCHOVER) {
            original = next; // the operator can choose a site that keeps less, or has restarted
        }
        acknowledged.forEach(message -> check(row, message));
        original = next;
        world.groupAudit.checkMembers();
    }

    /** Returns the sites of the recorded set, unless the operator has overruled it. */
    List<Host> members() {
        final Row row = world.arbiter == null || isWaived ? null : world.arbiter.row();
        return row == null
                ? List.of()
                : row.members().stream()
                        .map(this::ownerOf)
                        .filter(Objects::nonNull)
                        .toList();
    }

    private void check(final Row row, final Message message) {
        for (final long tag : row.members()) {
            final Host member = ownerOf(tag);
            if (member != null && !member.holdings.everDurable.get(message.id)) {
                member.holdings.rescan();
                if (!member.holdings.everDurable.get(message.id) && isKept(message)) {
                    fail(message + " is acknowledged as in-sync, but the member " + member + " has never had it");
                }
            }
        }
    }

    /** A member needs only what the original keeps. A message can begin in a segment that is deleted. */
    private boolean isKept(final Message message) {
        noteDeletions();
        return deletedEnd == 0 || message.frameEnd > deletedEnd + Host.SEGMENT_FRAMES;
    }

    private void noteDeletions() {
        if (original != null && original.holdings.state != null) {
            deletedEnd = Math.max(deletedEnd, original.holdings.state.first);
        }
    }

    /** Returns whether the list of the recorded original has an epoch of the main stream, and that site is in it. */
    boolean isRecorded(final StreamEpoch epoch) {
        final Row row = world.arbiter == null ? null : world.arbiter.row();
        final Host owner = row == null ? null : ownerOf(row.original());
        return owner != null
                && owner.holdings.state != null
                && owner.holdings.state.epoch().equals(epoch)
                && lists(owner, epoch);
    }

    /** Like {@link #isRecorded}, but the last row that was written to each arbiter counts, even if it is lost or overruled. */
    boolean wasElected(final Host host, final StreamEpoch epoch) {
        return world.arbiter != null
                && world.arbiter.lastOriginals.values().stream().anyMatch(tag -> host.equals(ownerOf(tag)))
                && lists(host, epoch);
    }

    private static boolean lists(final Host host, final StreamEpoch epoch) {
        return host.disk.files(SecondStream.LIST).stream()
                .filter(file -> file.contains("/frames-") || file.contains("/pending-"))
                .anyMatch(file ->
                        new String(host.disk.read(file), StandardCharsets.ISO_8859_1).contains(" " + epoch.id() + " "));
    }

    /** Checks the stream of the last original. */
    void requireAll(final Set<Message> stream) {
        acknowledged.stream()
                .filter(message -> !stream.contains(message) && !world.has(LinkFault.DAMAGE))
                .findFirst()
                .ifPresent(message -> fail(message + " was acknowledged as in-sync, and is lost"));
    }

    private void fail(final String problem) {
        if (!isWaived && !world.audit.hasGap && !world.roles.isRolledBack()) {
            world.fail(problem);
        }
    }
}
