package io.venation.link.internal.site;

import io.venation.frame.internal.PrintableText;
import io.venation.journal.FrameJournal;
import io.venation.journal.Retention;
import io.venation.link.internal.FileErrors;
import io.venation.link.internal.replica.Replica;
import io.venation.link.internal.replica.Rivalry;
import io.venation.link.internal.request.Order;
import io.venation.link.internal.source.SourceStream;
import io.venation.link.internal.wire.Report;
import io.venation.link.internal.wire.ReportExchange;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Set;
import java.util.UUID;

/** Contains what the parts of one stream know: its journal, the reports of its peers, and the steps that it may take. One thread. */
abstract class StreamContext {

    final SiteContext site;
    final String name;
    final Path directory;
    final Replica replica;

    /** The orders for which a command waits. */
    final Set<Order> orders = EnumSet.noneOf(Order.class);

    /** Null without a journal. */
    SourceStream served;

    /** Of the stream that this site has created since its start, or null. */
    UUID createdId;

    /** The last error of the disk since {@link #logAgain}, or an empty text. */
    private String error = "";

    private final Set<String> logged = new HashSet<>();

    /** Tells new reports from old ones. The site puts it into its reports, and its peers repeat it in theirs. */
    private long question;

    StreamContext(final SiteContext site, final String name, final Path directory) {
        this.site = site;
        this.name = name;
        this.directory = directory;
        replica = new Replica(name, directory);
    }

    final boolean isOpen() {
        return served != null && served.loss() == null;
    }

    /** Returns null without an open journal. */
    final UUID streamId() {
        return isOpen() ? served.control.state().streamId() : null;
    }

    final boolean isWritable() {
        return isOpen() && served.control.state().isWritable();
    }

    final boolean isList() {
        return site.group.isList(name);
    }

    /** Takes the lock of the journal. It throws if the control file was replaced, because the decision has then used an old state. Any thread. */
    final FrameJournal openJournal() throws IOException {
        served.control.requireInPlace();
        return FrameJournal.open(directory, site.env.newKernels(), site.env.epochClock(), true);
    }

    final Retention retention() {
        return isList() ? Retention.ALL : site.options.retention();
    }

    final boolean allows(final Order order) {
        if (order == Order.CREATE && isList() && site.options.arbitration() != null) {
            return site.group.allows(name, order);
        }
        return !(order == Order.RESTART && isList()) // a list with a gap would lack streams
                && (isOrdered(order) || site.group.allows(name, order));
    }

    /** Returns whether the operator allows a step, by an option or with a command. */
    final boolean isOrdered(final Order order) {
        return site.options.allows(order) || orders.contains(order);
    }

    /** Needs an open journal. */
    final Rivalry rivalry() {
        return new Rivalry(
                served.control.state(),
                allows(Order.REWIND),
                site.links.stream()
                        .map(this::reportOf)
                        .filter(report -> report != null && report.journal() != null)
                        .toList(),
                hasHeardAll());
    }

    /** Returns whether each peer has reported, or is unreachable. */
    final boolean hasHeardAll() {
        return site.links.stream()
                .allMatch(link -> reportOf(link) != null || link.sink().failure() != null);
    }

    final void log(final String event) {
        site.options.log().accept(PrintableText.of(name) + ": " + event);
    }

    /** Logs a lasting condition once, until {@link #logAgain}. */
    final void logOnce(final String event) {
        if (logged.add(event)) {
            log(event);
        }
    }

    final void logAgain() {
        logged.clear();
        error = "";
    }

    /** Logs an error of the disk once, and keeps it for the commands that wait. */
    final void onError(final Exception cause) {
        error = FileErrors.describe(directory, cause);
        logOnce(error);
    }

    final String error() {
        return error;
    }

    /** Logs the error of a step, so that one disk stops no other stream. */
    final void attempt(final Step step) {
        try {
            step.run();
        } catch (final IOException | UncheckedIOException e) {
            onError(e);
        }
    }

    /** Ends this decision with a durable step, which runs {@link SideBySide} with those of other streams. The second step continues the decision. */
    abstract void defer(Step step, Step then);

    /** Asks all peers for a new report. */
    final void ask() {
        question = UUID.randomUUID().getLeastSignificantBits();
    }

    final long question() {
        return question;
    }

    /** Returns whether the last report of a connection was made after the last {@link #ask}. */
    final boolean hasAnswered(final ReportExchange from) {
        final Report report = from.received(name);
        return report != null
                && report.kind() != Report.Kind.UNKNOWN
                && report.inquiry().answered().contains(question);
    }

    final Report reportOf(final Link link) {
        final ReportExchange exchange = link.sink().reports();
        return exchange == null ? null : reportOf(exchange);
    }

    /**
     * A peer that still has a deleted stream of this name counts as empty. So does one with a foreign stream, for a new copy. An empty
     * peer that can be a former owner counts as silent.
     */
    final Report reportOf(final ReportExchange exchange) {
        final Report other = exchange.received(name);
        if (other != null && other.journal() != null && !isStray(other)) {
            return other;
        }
        if (other == null || (served == null && site.group.isBehind(exchange))) {
            return null;
        }
        return other.journal() == null ? other : Report.of(other.site(), Report.Kind.NOTHING);
    }

    private boolean isStray(final Report other) {
        final UUID streamId = other.journal().streamId();
        return served == null
                ? site.group.isForeign(name, streamId) || site.group.isAbandoned(name, other)
                : site.group.isDeleted(streamId);
    }
}
