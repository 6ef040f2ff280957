package io.venation.link.internal.site;

import io.venation.link.internal.arbiter.FormerRecord;
import io.venation.link.internal.arbiter.FormerRecord.Row;
import io.venation.link.internal.replica.Claim;
import io.venation.link.internal.replica.Listing;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Converts a record of version 1. The original does that, or a site that may take over by the rules of that version. It writes the rows and the
 * deleted streams into a new list, and then replaces the record with one whose set has only this site. So the old value decides between two such
 * sites, and no site joins without catching up. The list admits only those directories of this site that were members. It lives for one turn.
 */
final class RecordMigration {
    private final FormerRecord record;
    private final ListedStreams streams;

    RecordMigration(final FormerRecord record, final ListedStreams streams) {
        this.record = record;
        this.streams = streams;
    }

    /** Returns null unless this site has the stream of a row. */
    private StreamSeat seatOf(final String name) {
        final StreamSeat seat = streams.seatOf(name);
        return seat != null
                        && seat.tag != 0
                        && seat.streamId().getLeastSignificantBits() == record.rows().get(name).stream()
                ? seat
                : null;
    }

    private boolean isMember(final String name) {
        final StreamSeat seat = seatOf(name);
        final Row row = record.rows().get(name);
        return seat != null
                && row.generation() >= seat.generation()
                && row.members().contains(seat.tag);
    }

    /** Returns the streams that can have acknowledged a message. */
    private List<String> formed() {
        return record.rows().keySet().stream()
                .filter(name -> record.rows().get(name).generation() > 0)
                .toList();
    }

    int setSize() {
        return record.rows().values().stream()
                .mapToInt(row -> row.members().size())
                .max()
                .orElse(0);
    }

    /** Returns whether this site is in each set. */
    boolean isMember() {
        return formed().stream().allMatch(this::isMember);
    }

    /** Returns whether this site leads a stream of which it has seen a later row. It must then remove the record. */
    boolean isOutdated() {
        return record.rows().keySet().stream()
                .anyMatch(name -> seatOf(name) != null
                        && seatOf(name).leads()
                        && seatOf(name).generation() > record.rows().get(name).generation());
    }

    /** Returns whether this site converts the record as its original. A record is silent if no site has renewed it for the time of a silence. */
    boolean isOriginal(final boolean isSilent) {
        final boolean mayClaim = isSilent || record.owner() == 0 || streams.any(seat -> seat.tag == record.owner());
        return formed().isEmpty() || (mayClaim && formed().stream().anyMatch(this::leads));
    }

    private boolean leads(final String name) {
        final StreamSeat seat = seatOf(name);
        final Row row = record.rows().get(name);
        final boolean isNamed = isMember(name) && row.members().getFirst() == seat.tag;
        return seat != null
                && row.generation() >= seat.generation()
                && (isNamed
                        ? seat.isNew(row.epochId()) || (seat.leads() && seat.has(row.epochId()))
                        : seat.leads()
                                && (row.epochId().equals(seat.members().overruled())
                                        || (seat.has(row.epochId())
                                                && seat.descentFrom(row.epochId()) != Claim.Descent.SAME)));
    }

    /** Returns whether this site converts the record to take all streams over. */
    boolean isSuccessor(final boolean isSilent, final long silenceNs, final long nowNs) throws IOException {
        if (record.isPaused() || !(isSilent || record.owner() == 0) || !isMember()) {
            return false;
        }
        for (final String name : formed()) {
            final Row row = record.rows().get(name);
            if ((record.owner() != 0
                            && seatOf(name).originalSilentNs(row.epochId(), _ -> Long.MAX_VALUE, nowNs) < silenceNs)
                    || !seatOf(name).isIntact(row.epochId(), row.position())) {
                return false;
            }
        }
        return true;
    }

    /** Returns the entries that a list still needs to say what the record says. */
    List<ListEntry> entries(final StreamList list, final long site) {
        final List<ListEntry> entries = new ArrayList<>();
        record.deleted().stream()
                .filter(streamId -> !list.hasDeletion(streamId))
                .forEach(streamId -> entries.add(new ListEntry.Removal(streamId, "")));
        list.names().stream()
                .filter(name -> !record.rows().containsKey(name))
                .forEach(name -> entries.add(new ListEntry.Omission(name)));
        record.rows().forEach((name, row) -> {
            final StreamSeat seat = seatOf(name);
            if (seat
                    == null) { // the row has only half of the id, so the stream gets its listing when it has moved here
                if (!list.names().contains(name)) {
                    entries.add(new ListEntry.Creation(name));
                }
                return;
            }
            final boolean isElected = isMember(name) && row.members().getFirst() == seat.tag;
            final Listing listing = new Listing(
                    seat.streamId(),
                    row.epochId(),
                    row.position(),
                    row.generation() == 0,
                    isMember(name) && (isElected || !seat.isNew(row.epochId())) ? Map.of(site, seat.tag) : Map.of());
            if (!listing.equals(list.listings().get(name))) {
                entries.add(new ListEntry.Update(name, listing));
            }
        });
        return entries;
    }
}
