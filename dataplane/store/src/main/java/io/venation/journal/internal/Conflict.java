package io.venation.journal.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * Tells all sites that one of them has given up an epoch. Its readers can move to any site, and know that epoch only by its number, which
 * the winner has used too. It is a reserved {@link SharedPosition}.
 *
 * @param epochNumber of the epoch that was given up.
 * @param firstNumber from this message on, its readers can have others than the stream. It is far beyond the end if they have none.
 * @param timeMs      gives the conflicts one order at all sites.
 */
public record Conflict(long epochNumber, long firstNumber, long timeMs) {
    private static final String PREFIX = ".conflict-";

    /** Stores this conflict, unless the epoch has one. */
    public void store(final Path directory, final JournalView control, final UUID epochId, final Supplier<UUID> ids)
            throws IOException {
        final SharedPosition position = SharedPosition.of(
                        firstNumber, control.state().epoch().id(), control.generation())
                .with(new CommitNote("", Long.toString(epochNumber), timeMs, timeMs, false));
        new SharedFile(directory, control, PREFIX + epochId)
                .update(
                        position,
                        true,
                        ids,
                        (stored, offered, siteId) -> stored == null ? offered.after(null, siteId) : stored);
    }

    /** Returns the conflicts of a stream, the oldest first. A damaged one counts, so that their number never falls. */
    public static List<Conflict> list(final Path directory, final JournalView control) throws IOException {
        final List<Conflict> conflicts = new ArrayList<>();
        for (final String name : Consumers.names(directory, other -> other.startsWith(PREFIX))) {
            final SharedFile file = new SharedFile(directory, control, name);
            final boolean exists = file.exists();
            final SharedPosition position = exists ? file.read() : null;
            final CommitNote note = position == null ? null : position.note();
            if (note != null && note.text().matches("\\d{1,18}")) {
                conflicts.add(new Conflict(Long.parseLong(note.text()), position.next(), note.createdMs()));
            } else if (exists) {
                conflicts.add(new Conflict(-1, Long.MAX_VALUE, 0));
            }
        }
        conflicts.sort(Comparator.comparingLong(Conflict::timeMs));
        return conflicts;
    }
}
