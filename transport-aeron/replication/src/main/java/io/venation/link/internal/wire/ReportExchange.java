package io.venation.link.internal.wire;

import io.venation.internal.codec.link.SiteReportDecoder;
import io.venation.internal.codec.link.SiteReportEncoder;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.Fields;
import io.venation.journal.internal.PeerStatus;
import io.venation.session.ControlWriter;
import io.venation.session.internal.ControlText;
import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * Exchanges the {@link Report}s of one connection. The client reports each of its streams, and the server answers for each of these names.
 * Both then send each change. One thread. Allocates only for a change.
 */
public final class ReportExchange {
    /** Makes the reports of a site, and takes those of its peers. */
    public interface Reporter {
        /** Returns the names of the site's streams, also of those without a journal. Any thread. */
        List<String> names();

        Report report(String stream);

        /** Returns up to 16 sealed frames after a position. Returns none if the journal does not continue it. */
        byte[] frames(String stream, JournalControl.Position start);

        /** Returns a number that changes with each report. */
        long version();

        void onReport(ReportExchange from, String stream, Report report);

        /** Drops the reports of a connection that has ended. */
        void onEnd(ReportExchange from);
    }

    public final FrameFetch fetch;

    private final LinkSession<?> link;
    private final Reporter reporter;

    /** Null at a client. */
    private final Predicate<String> mayRead;

    /** By stream. The value is null before the first report. */
    private final Map<String, Report> sent = new LinkedHashMap<>();

    private final Map<String, Report> received = new HashMap<>();
    private long sentVersion = -1;
    private String peer;
    private boolean isSelf;

    public ReportExchange(final LinkSession<?> link, final Reporter reporter, final Predicate<String> mayRead) {
        this.link = link;
        this.reporter = reporter;
        this.mayRead = mayRead;
        fetch = new FrameFetch(link, reporter);
    }

    /** Returns whether the peer has opened the connection. Only then can it follow this site. */
    public boolean isInbound() {
        return mayRead != null;
    }

    /** Returns whether both ends of the connection are this site. */
    public boolean isSelf() {
        return isSelf;
    }

    /** Returns the name of the peer; null before its first report. */
    public String peer() {
        return peer;
    }

    /** Returns the peer's last report of a stream, or null. */
    public Report received(final String stream) {
        return received.get(stream);
    }

    /** Returns the last reports of all streams, by their names. */
    public Map<String, Report> received() {
        return Collections.unmodifiableMap(received);
    }

    void onMessage(final SiteReportDecoder message) {
        final String stream = LinkProtocol.text(message.streamLength(), message::getStream);
        final Report report;
        try {
            report = Report.read(Fields.decoder(
                    ControlText.bytes(message.reportLength(), ControlWriter.MESSAGE_LIMIT, message::getReport)));
        } catch (final IOException e) {
            throw LinkProtocol.violation("a report is malformed: " + e.getMessage());
        }
        peer = Objects.requireNonNullElse(link.channel().node(), report.site());
        if (!PeerStatus.isName(peer) && !(mayRead == null && peer.isEmpty())) {
            throw LinkProtocol.violation("the name of a site must be printable, and not empty");
        }
        if (!sent.containsKey(stream)) {
            if (mayRead == null || sent.size() == 2 * LinkProtocol.STREAM_LIMIT) {
                throw LinkProtocol.violation("the peer reports too many streams");
            }
            sent.put(stream, null);
            refresh();
        }
        peer = peer.isEmpty() ? link.channel().address() : peer;
        isSelf = message.process() == link.env.processId();
        if (!isSelf && (mayRead == null || mayRead.test(stream))) {
            received.put(stream, report);
            reporter.onReport(this, stream, report);
        }
    }

    /** Compares all reports again, for example because the permissions have changed. */
    public void refresh() {
        received.keySet().removeIf(stream -> mayRead != null && !mayRead.test(stream));
        sentVersion = -1;
    }

    /** Sends the changed reports, and returns the work done. */
    public int doWork() {
        final long version = reporter.version();
        if (version == sentVersion) {
            return fetch.doWork();
        }
        if (mayRead == null) {
            reporter.names().forEach(stream -> sent.putIfAbsent(stream, null));
        }
        int work = 0;
        for (final Map.Entry<String, Report> last : sent.entrySet()) {
            final Report report = mayRead == null || mayRead.test(last.getKey())
                    ? reporter.report(last.getKey())
                    : Report.of("", Report.Kind.UNKNOWN);
            if (!report.equals(last.getValue())) {
                if (link.channel().flush() == 0) {
                    return work;
                }
                final byte[] stream = LinkProtocol.bytes(last.getKey());
                final byte[] bytes = Fields.encode(report::write);
                link.channel()
                        .begin(new SiteReportEncoder())
                        .process(link.env.processId())
                        .putStream(stream, 0, stream.length)
                        .putReport(bytes, 0, bytes.length);
                link.send();
                last.setValue(report);
                work++;
            }
        }
        sentVersion = version;
        return work;
    }

    public void close() {
        received.clear();
        reporter.onEnd(this);
    }
}
