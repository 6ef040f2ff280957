package io.venation.link.internal.site;

import io.venation.frame.internal.PrintableText;
import io.venation.journal.internal.StreamEpoch;
import io.venation.link.internal.arbiter.ArbiterRecord;
import io.venation.link.internal.replica.Listing;
import io.venation.link.internal.request.Order;
import io.venation.link.internal.wire.Report;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** Compares the record of the arbiter and the list with the reports of the sites, to find a wrong URL, a lost stream or an unusable list. One thread. */
final class RecordCheck {
    private final SiteContext site;
    private final StreamTable streams;
    private final long patienceNs;
    private String mismatch = "";
    private long mismatchNs;
    private boolean isLasting;

    /** A report can be newer or older than a record, so a mismatch counts only after a time. */
    RecordCheck(final SiteContext site, final StreamTable streams, final long patienceNs) {
        this.site = site;
        this.streams = streams;
        this.patienceNs = patienceNs;
    }

    /** Returns the mismatch with its remedy, or an empty text. */
    String problem() {
        return isLasting ? mismatch : "";
    }

    void onAnswer(final ArbiterRecord record, final Map<String, Listing> listings, final long nowNs) {
        mismatchNs = mismatch.isEmpty() ? nowNs : mismatchNs;
        mismatch = find(record, listings);
        isLasting = nowNs - mismatchNs >= patienceNs;
    }

    private String find(final ArbiterRecord record, final Map<String, Listing> listings) {
        if (streams.get(StreamList.NAME).seat() instanceof GroupSeat seat && seat.lacksRowOfPeer()) {
            return "it lacks the record that another site has seen. Give all sites the same --arbiter."
                    + " If etcd has lost the record, start all sites, so that the original writes it again";
        }
        if (record.isEmpty()
                && streams.get(StreamList.NAME).seat() instanceof final GroupSeat seat
                && rivals(seat).findAny().isPresent()) {
            return "it has no record, and the sites have different lists of the streams. Choose the original: venation link promote --force PARENT";
        }
        if (record.former() != null) {
            return "its record is from an earlier release. Upgrade and start the original, which converts it."
                    + " If that site is lost and no other takes over, choose one: venation link promote --force PARENT."
                    + " If the record belongs to another link, choose another path in --arbiter";
        }
        if (record.row() != null && isNowhere(StreamList.NAME, record.row().link())) {
            return "its record names a list of streams that no site has. If the record belongs to another link, choose another path in --arbiter."
                    + " Otherwise delete the key in etcd";
        }
        for (final Map.Entry<String, Listing> entry : listings.entrySet()) {
            if (!entry.getValue().isForming()
                    && isNowhere(entry.getKey(), entry.getValue().streamId())) {
                return "the link has the stream " + PrintableText.of(entry.getKey())
                        + ", which no site has. Restore it, or give it up: venation link promote --force PARENT";
            }
        }
        return "";
    }

    /** Returns why this site must copy its list again. A site outside the set loses nothing by that, and no earlier row has its new tag. */
    Optional<String> flawOfList(final GroupSeat seat, final ArbiterRecord record) {
        if (record != null
                && record.isEmpty()
                && !seat.isFormed()
                && rivals(seat).anyMatch(rival -> outranks(rival, seat))) {
            return Optional.of("another site has begun one too");
        }
        if (record == null || record.former() != null || seat.isMember() || seat.succeeds()) {
            return Optional.empty();
        }
        for (final Link link : site.links) {
            final Report report = seat.stream.reportOf(link);
            final Report.Journal other = report == null ? null : report.journal();
            if (other == null || !other.isOriginal()) {
                continue;
            }
            final boolean isRecorded =
                    record.row() != null && other.site().tag() == record.row().original();
            if (isRecorded && !other.streamId().equals(seat.streamId())) {
                return Optional.of("the arbiter has recorded another one");
            }

            final boolean mustFollow = seat.isCurrent()
                    ? isRecorded && other.lineage().contains(record.row().epochId())
                    : yieldsWithoutRow(seat, link, report);
            final long fork = seat.control.state().lineage.fork(other.lineage(), StreamEpoch::sequence);
            final long first = Math.max(other.first(), seat.control.first());
            if (mustFollow
                    && first > 0
                    && (first > seat.control.durable() || (fork < seat.control.durable() && fork <= first))) {
                return Optional.of("the original has deleted the entries that would continue it");
            }
        }
        return Optional.empty();
    }

    /** An original writes a lost row again only when its peers follow it. In a conflict, {@code --rewind} names the loser. */
    private boolean yieldsWithoutRow(final GroupSeat seat, final Link link, final Report original) {
        return original.journal().streamId().equals(seat.streamId())
                && site.env.trust().mayPromote(link.peer(), StreamList.NAME)
                && switch (seat.control
                        .state()
                        .lineage
                        .relationOf(original.journal().lineage())) {
                    case SAME -> !seat.leads();
                    case NEWER -> true;
                    case OLDER -> false;
                    case CONFLICT -> seat.stream.allows(Order.REWIND) && !original.rewinds();
                };
    }

    /** Returns the reports of the peers that have another list. Two sites can begin one if the arbiter loses its record meanwhile. */
    Stream<Report> rivals(final GroupSeat seat) {
        return site.links.stream()
                .filter(link -> site.env.trust().mayPromote(link.peer(), StreamList.NAME))
                .map(seat.stream::reportOf)
                .filter(report -> report != null
                        && report.journal() != null
                        && report.inquiry().arbiter() == site.group.mark()
                        && !report.journal().streamId().equals(seat.streamId()));
    }

    private boolean outranks(final Report rival, final GroupSeat seat) {
        final boolean yields = seat.leads()
                ? rival.site().compareTo(site.options.name()) < 0
                : seat.originalSilentNs(
                                seat.epochId(),
                                _ -> Long.MAX_VALUE,
                                site.env.clock().nanoTime())
                        >= patienceNs;
        return rival.inquiry().generation() > 0 || (rival.journal().isOriginal() && yields);
    }

    private boolean isNowhere(final String name, final UUID streamId) {
        final SiteStream stream = streams.get(name);
        return stream != null
                && lacks(stream.report(), streamId)
                && site.links.stream().allMatch(link -> lacks(stream.reportOf(link), streamId));
    }

    private static boolean lacks(final Report report, final UUID streamId) {
        return report != null
                && report.kind() != Report.Kind.UNKNOWN
                && (report.journal() == null || !report.journal().streamId().equals(streamId));
    }
}
