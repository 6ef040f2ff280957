package io.venation.link.internal.site;

import io.venation.frame.internal.PrintableText;
import io.venation.link.internal.arbiter.ArbiterRecord;
import io.venation.link.internal.arbiter.ArbiterRecord.Row;
import io.venation.link.internal.wire.Report;

/** Compares the record of the arbiter with the reports of the sites, to find a wrong URL or the record of another link. One thread. */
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

    void onAnswer(final ArbiterRecord record, final long nowNs) {
        mismatchNs = mismatch.isEmpty() ? nowNs : mismatchNs;
        mismatch = find(record);
        isLasting = nowNs - mismatchNs >= patienceNs;
    }

    private String find(final ArbiterRecord record) {
        for (final SiteStream stream : streams.all()) {
            final Row row = record.rows().get(stream.name);
            if (stream.seat() != null && stream.seat().lacksRowOfPeer()) {
                return "it lacks the record that another site has seen. Give all sites the same --arbiter."
                        + " If etcd has lost the record, start all sites, so that the original writes it again";
            }
            if (row != null
                    && lacks(stream.report(), row)
                    && site.links.stream().allMatch(link -> lacks(stream.reportOf(link), row))) {
                return "its record has the stream " + PrintableText.of(stream.name)
                        + ", which no site has. If the record belongs to another link, choose another path in --arbiter."
                        + " Otherwise restore the stream, or delete the key in etcd";
            }
        }
        return "";
    }

    private static boolean lacks(final Report report, final Row row) {
        return report != null
                && report.kind() != Report.Kind.UNKNOWN
                && (report.journal() == null || !row.describes(report.journal().streamId()));
    }
}
