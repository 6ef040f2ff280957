package io.venation.link.internal.site;

import io.venation.link.internal.wire.Dialect;
import io.venation.link.internal.wire.Report;
import java.util.concurrent.TimeUnit;

/** Tells new reports from old ones. A site puts the id into its reports, and its peers repeat it in theirs. */
record Question(long id, long askedNs) {
    static final Question NONE = new Question(0, 0);

    /** An earlier release answers no question, but reports each change within a second. */
    private static final long REPORT_NS = TimeUnit.MILLISECONDS.toNanos(1_500);

    boolean isAnsweredBy(final Report report, final Dialect dialect, final long nowNs) {
        return report != null
                && report.kind() != Report.Kind.UNKNOWN
                && (dialect.hasIdentities() ? report.inquiry().answered().contains(id) : nowNs - askedNs >= REPORT_NS);
    }
}
