package io.venation.journal;

import io.venation.frame.internal.PrintableText;
import io.venation.journal.internal.ConsumerPositions;
import io.venation.journal.internal.Consumers;
import io.venation.journal.internal.Expiry;
import io.venation.journal.internal.Gauge;
import io.venation.journal.internal.PeerStatus;
import io.venation.journal.internal.ReadPosition;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamContent;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Describes what the sites and consumers of a journal would lose with one segment. It counts messages, or the frames of a byte stream.
 *
 * @param sites     by the name of each site that lacks some of them, how many.
 * @param consumers the same for the consumers.
 */
record RetentionLoss(NavigableMap<String, Long> sites, NavigableMap<String, Long> consumers) {
    /** Examines the frames from {@code first} to before {@code end}. */
    static RetentionLoss of(final Path directory, final JournalControl control, final long first, final long end)
            throws IOException {
        final RetentionLoss loss =
                new RetentionLoss(sitePositions(control, first), consumerPositions(directory, control));
        loss.sites.values().removeIf(sequence -> sequence >= end);
        if (loss.sites.isEmpty() && loss.consumers.isEmpty()) {
            return loss;
        }
        try (MessageNumbers numbers = new MessageNumbers(directory, control)) {
            final long endNumber = numbers.startedBefore(end);
            final long firstNumber = numbers.startedBefore(first);
            for (final Map.Entry<String, Long> site : loss.sites.entrySet()) {
                final long next = site.getValue() <= first ? firstNumber : numbers.endedBefore(site.getValue());
                site.setValue(Math.max(0, endNumber - Math.max(firstNumber, next)));
            }
            loss.consumers.values().removeIf(next -> endNumber != MessageNumbers.UNKNOWN && next >= endNumber);
            final long uncounted = Math.max(firstNumber, Expiry.end(control));
            loss.consumers.replaceAll((_, next) -> Math.max(0, endNumber - Math.max(uncounted, next)));
        }
        return loss;
    }

    /** Returns the first frame that a site of the hold needs. */
    static long heldFrame(final JournalControl control) {
        return lowest(
                sitePositions(control, control.first()), control.state().hold.sites());
    }

    /** Returns the first message that a consumer of the hold needs. */
    static long heldMessage(final Path directory, final JournalControl control) throws IOException {
        return lowest(
                consumerPositions(directory, control), control.state().hold.consumers());
    }

    private static long lowest(final Map<String, Long> positions, final List<String> names) {
        return names.stream()
                .map(name -> positions.getOrDefault(name, Long.MAX_VALUE))
                .reduce(Long.MAX_VALUE, Math::min);
    }

    /** Counts the unread messages of a range that has expired. Logs only the consumers that have not lost any before. */
    static void recordHidden(
            final Path directory,
            final JournalControl control,
            final long former,
            final long end,
            final Consumer<String> log)
            throws IOException {
        final NavigableMap<String, Long> consumers = consumerPositions(directory, control);
        consumers.values().removeIf(next -> next >= end);
        if (consumers.isEmpty()) {
            return;
        }
        final long first;
        try (MessageNumbers numbers = new MessageNumbers(directory, control)) {
            first = Math.max(former, numbers.startedBefore(control.first()));
        }
        final boolean isNews = consumers.values().stream().anyMatch(next -> next >= first);
        consumers.replaceAll((_, next) -> Math.max(0, end - Math.max(first, next)));
        new RetentionLoss(new TreeMap<>(), consumers).record(directory, control, isNews ? log : _ -> {});
    }

    private static NavigableMap<String, Long> sitePositions(final JournalControl control, final long first) {
        final SiteState state = control.state();
        final NavigableMap<String, Long> positions = new TreeMap<>();
        state.hold.sites().forEach(name -> positions.put(name, 0L));
        for (final PeerStatus peer : control.peers()) {
            final long confirmed = peer.confirmed();
            if (state.role().isCopy()
                    && peer.isSource()
                    && peer.isIn(state.epoch().id())) {
                positions.remove(peer.name()); // the frames have come from there
            } else if (!state.role().isCopy() && peer.isSource()) {
                positions.putIfAbsent(
                        peer.name(), peer.durable()); // a former source; this hint never decides a deletion
            } else if (!state.role().isCopy() || confirmed > 0) { // the other peers of a copy follow another site
                positions.put(peer.name(), peer.first() > first ? 0 : confirmed);
            }
        }
        return positions;
    }

    private static NavigableMap<String, Long> consumerPositions(final Path directory, final JournalControl control)
            throws IOException {
        final NavigableMap<String, Long> positions = new TreeMap<>();
        control.state().hold.consumers().forEach(name -> positions.put(name, 0L));
        for (final String name : Consumers.names(directory)) {
            try {
                if (Consumers.isLocal(directory, name) || ConsumerPositions.isShared(directory, control, name)) {
                    final ReadPosition position = ConsumerPositions.position(directory, control, name);
                    positions.put(name, position == null ? 0 : position.lower(control.state()));
                }
            } catch (final IOException _) { // it counts as damaged, and must not stop the retention
                positions.put(name, 0L);
            }
        }
        return positions;
    }

    /** Returns whether a named site or consumer needs the segment. */
    boolean concerns(final SiteState.Hold hold) {
        return hold.sites().stream().anyMatch(sites::containsKey)
                || hold.consumers().stream().anyMatch(consumers::containsKey);
    }

    /** Counts and logs the deletion of the segment. */
    void record(final Path directory, final JournalControl control, final Consumer<String> log) {
        final String unit = control.content() == StreamContent.MESSAGES ? "message" : "frame";
        final List<String> losses = new ArrayList<>();
        sites.forEach((name, count) ->
                losses.add(text(count, unit) + " that site " + PrintableText.of(name) + " has not confirmed"));
        consumers.values().removeIf(count -> count == 0); // they were counted when they expired
        consumers.forEach((name, count) -> losses.add(text(count, unit) + " that consumer " + name + " has not read"));
        if (!losses.isEmpty()) {
            control.add(Gauge.UNREPLICATED_DELETED, sites.values().stream().reduce(0L, Math::max));
            control.add(Gauge.UNREAD_DELETED, consumers.values().stream().reduce(0L, Math::max));
            log.accept("the retention has deleted " + String.join(", and ", losses) + ". To keep more, "
                    + (concerns(control.state().hold)
                            ? "raise --up-to: venation link retain " + directory
                            : "let it wait: venation link retain " + directory
                                    + (sites.isEmpty()
                                            ? " --consumer " + consumers.firstKey()
                                            : " --site " + PrintableText.of(sites.firstKey()))
                                    + " --up-to SIZE"));
        }
    }

    /** A segment inside a long message has the start of none. */
    private static String text(final long count, final String unit) {
        return count == 0 ? "frames" : count + " " + unit + (count == 1 ? "" : "s");
    }
}
