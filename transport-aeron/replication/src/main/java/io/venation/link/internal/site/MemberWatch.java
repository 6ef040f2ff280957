package io.venation.link.internal.site;

import io.venation.journal.JournalControl;
import io.venation.journal.internal.Alert;
import io.venation.journal.internal.PeerStatus;
import io.venation.link.internal.peer.Peer;
import io.venation.link.internal.wire.PositionChecks;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Measures for how long the disk and the peers of one stream have been silent, by this site's monotonic clock. One thread. */
final class MemberWatch {
    /** A connected peer answers every second. */
    private static final long RECENT_NS = TimeUnit.MILLISECONDS.toNanos(1_500);

    /** A site has nearly caught up if it has the frames that were durable about so long ago. */
    private static final long NEAR_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /** The site looks more often than this, unless its thread is stopped. */
    private static final long ABSENCE_NS = TimeUnit.SECONDS.toNanos(1);

    private static final class Signs {
        long heardMs = -1;
        long heardNs;
        /** -1 without an entry, for example after {@code link forget}. */
        long confirmed;

        /** The last ticket of the shared positions that it has confirmed. */
        long ticket;

        /** Whether it lacks old frames that this site keeps. A peer shows that only with its first confirmation. */
        boolean beganLate;

        boolean isBarred;

        /** Null without an entry. */
        String name;
        /** When it has last confirmed frames or positions, or has answered while none were waiting. */
        long progressNs;

        Signs(final long nowNs) {
            heardNs = nowNs;
            progressNs = nowNs;
        }
    }

    /** By the tag of a directory. */
    private final Map<Long, Signs> sites = new HashMap<>();

    private final List<Long> candidates = new ArrayList<>();
    private long nowNs;
    private long durable;
    private long ticket;
    private long diskNs;
    private long nearEnd;
    private long nextNearEnd = Long.MAX_VALUE;
    private long nearNs;

    MemberWatch(final long startNs) {
        nowNs = startNs;
        diskNs = startNs;
        nearNs = startNs - NEAR_NS;
    }

    /** Reads the control file. The awaited sites are watched even without an entry. */
    void observe(final JournalControl control, final List<Peer> peers, final List<Long> awaited, final long timeNs) {
        final long absentNs = timeNs - nowNs - ABSENCE_NS;
        if (absentNs > 0) { // this process was suspended, which is no fault of its disk or its peers
            diskNs += absentNs;
            for (final Signs signs : sites.values()) {
                signs.heardNs += absentNs;
                signs.progressNs += absentNs;
            }
        }
        nowNs = timeNs;
        final PositionChecks checks = PositionChecks.of(control);
        ticket = checks.lastTicket();
        if (durable != control.durable() || durable >= control.written()) {
            durable = control.durable();
            diskNs = nowNs;
        }
        if (nowNs - nearNs >= NEAR_NS) {
            nearNs = nowNs;
            nearEnd = Math.min(nextNearEnd, durable);
            nextNearEnd = durable;
        }
        final List<Long> present = new ArrayList<>();
        candidates.clear();
        for (final Peer peer : peers) {
            final long tag = peer.entry().directoryTag();
            if (tag != 0) {
                present.add(tag);
                observe(peer, signsOf(tag), control, checks.confirmedBy(tag));
            }
        }
        sites.keySet().removeIf(tag -> !present.contains(tag) && !awaited.contains(tag));
        awaited.stream().filter(tag -> !present.contains(tag)).forEach(tag -> {
            signsOf(tag).confirmed = -1;
            signsOf(tag).name = null;
        });
    }

    private void observe(final Peer peer, final Signs signs, final JournalControl control, final long confirmedTicket) {
        final PeerStatus entry = peer.entry();
        final boolean isHeard = signs.heardMs != entry.heardMs();
        final long confirmed = entry.confirmed();
        // Positions count only while no frame waits, so they cannot keep a member whose frames are stuck.
        if (confirmed > signs.confirmed
                || (confirmed >= durable && (confirmedTicket > signs.ticket || (isHeard && signs.ticket >= ticket)))) {
            signs.progressNs = nowNs;
        }
        signs.ticket = Math.max(signs.ticket, confirmedTicket);
        signs.heardNs = isHeard ? nowNs : signs.heardNs;
        signs.heardMs = entry.heardMs();
        signs.confirmed = confirmed;
        signs.beganLate = entry.first() > control.first(); // after the confirmation, which is written last
        signs.isBarred = !peer.mayPromote();
        signs.name = peer.name;
        if (nowNs - signs.progressNs < RECENT_NS
                && confirmed >= nearEnd
                && entry.isStreaming()
                && !entry.isSource()
                && entry.isIn(control.state().epoch().id())
                && !signs.beganLate
                && (entry.alert() == null || entry.alert() == Alert.OTHER_ARBITER)
                && !signs.isBarred) {
            candidates.add(entry.directoryTag());
        }
    }

    private Signs signsOf(final long tag) {
        return sites.computeIfAbsent(tag, _ -> new Signs(nowNs));
    }

    /** Returns the copies that follow this original closely, have all that it keeps, and may take over. */
    List<Long> candidates() {
        return candidates;
    }

    /** Returns the name of the peer with a directory, or null. */
    String nameOf(final long tag) {
        return sites.containsKey(tag) ? sites.get(tag).name : null;
    }

    /** Returns the directory of a peer, or 0. */
    long directoryOf(final String name) {
        return sites.keySet().stream()
                .filter(tag -> name != null && name.equals(nameOf(tag)))
                .findAny()
                .orElse(0L);
    }

    /** Returns the time since the last sign of life of a site. */
    long silentNs(final long tag) {
        return sites.containsKey(tag) ? nowNs - sites.get(tag).heardNs : Long.MAX_VALUE;
    }

    /** Returns whether a frame or a shared position waits for a site. */
    boolean isAwaited(final long tag) {
        return signsOf(tag).confirmed < durable || signsOf(tag).ticket < ticket;
    }

    /** Returns for how long a site has confirmed nothing, or 0 if nothing waits for it. */
    long stalledNs(final long tag) {
        return isAwaited(tag) ? nowNs - signsOf(tag).progressNs : 0;
    }

    /** Returns whether a site has confirmed all frames that this site keeps before a sequence. */
    boolean hasAllBefore(final long tag, final long end) {
        return signsOf(tag).confirmed >= end && !signsOf(tag).beganLate;
    }

    /** Returns whether a site lacks the permission to take over. */
    boolean isBarred(final long tag) {
        return signsOf(tag).isBarred;
    }

    /** Returns for how long written frames have not become durable here. */
    long diskStalledNs() {
        return nowNs - diskNs;
    }
}
