package io.venation.link.internal.site;

import io.venation.journal.internal.Lineage;
import io.venation.journal.internal.PeerStatus;
import io.venation.journal.internal.Watermark;
import io.venation.link.internal.JournalSearch;
import io.venation.link.internal.request.Answer;
import io.venation.link.internal.request.Order;
import io.venation.link.internal.request.Reply;
import io.venation.link.internal.wire.Report;
import io.venation.link.internal.wire.ReportExchange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;

/**
 * Keeps the streams together. The owner is the original of the {@link StreamList}, and each promotion moves that stream first. A creation or
 * deletion acts when its entry is committed, so an original that was replaced changes nothing. Without an arbiter, an entry is committed when
 * it is acknowledged. One thread.
 */
class Together implements Ownership {
    /** The mark of an arbiter is odd. */
    private static final int MARK = 2;

    static final long TURN_NS = TimeUnit.MILLISECONDS.toNanos(200);

    final SiteContext site;
    final StreamTable streams;
    final Catalog catalog;
    final ListWriter writer;
    final Gathering gathering = new Gathering();

    /** The streams without a journal that this owner has added to the list. */
    private final Set<String> added = new HashSet<>();

    /** Null without a journal. */
    StreamList list;

    long turnNs;

    Together(final SiteContext site, final StreamTable streams) {
        this.site = site;
        this.streams = streams;
        catalog = new Catalog(site, streams);
        writer = new ListWriter(site.env);
        turnNs = site.env.clock().nanoTime() - TURN_NS;
    }

    @Override
    public int mark() {
        final UUID drill = drill();
        return drill == null ? MARK : (drill.hashCode() | 1) << 2; // so no real site is its partner
    }

    /** Returns null unless the list is in a drill. */
    private UUID drill() {
        final SiteStream own = streams.get(StreamList.NAME);
        return own != null && own.isOpen() ? own.served.control.state().lineage.drill() : null;
    }

    @Override
    public Optional<Answer> drillList() throws IOException {
        final SiteStream own = streams.get(StreamList.NAME);
        return own.isOpen() ? Optional.of(own.drill()) : Optional.empty();
    }

    /** Takes the remaining copies out of the real streams, at the site where a drill has begun. */
    private void completeDrill(final SiteStream own) {
        if (own.isWritable() && own.served.control.state().epoch().id().equals(drill())) {
            for (final SiteStream stream : streams.all()) {
                if (stream.isOpen() && stream.served.control.isCopy()) {
                    stream.attempt(stream::drill);
                }
            }
        }
    }

    @Override
    public boolean isOwner() {
        return list != null && streams.get(StreamList.NAME).isWritable();
    }

    @Override
    public boolean isList(final String name) {
        return name.equals(StreamList.NAME);
    }

    @Override
    public Optional<Reply> promoteList(final boolean isForced) {
        final SiteStream own = streams.get(StreamList.NAME);
        return own.isOpen() ? Optional.of(own.promote(isForced)) : Optional.empty();
    }

    @Override
    public void onAlone() throws IOException {
        final SiteStream own = streams.get(StreamList.NAME);
        if (own.isWritable()) {
            OneDisk.begin(own.directory, own.served.control);
        }
    }

    @Override
    public boolean lacksList() {
        final SiteStream own = streams.get(StreamList.NAME);
        return own.streamId() == null
                && site.links.stream()
                        .map(own::reportOf)
                        .anyMatch(report -> report != null && report.journal() != null);
    }

    /** The list begins at a site that has the original of a stream, or wants to create one. */
    @Override
    public boolean allows(final String name, final Order order) {
        return isList(name)
                && ((order == Order.REWIND && !hasRival(streams.get(name)))
                        || (order == Order.CREATE
                                && streams.all().stream()
                                        .anyMatch(other ->
                                                !other.isList() && (other.isWritable() || other.allows(order)))));
    }

    /** Only the operator can choose between two sites that have both taken over. */
    private boolean hasRival(final SiteStream own) {
        return own.streamId() != null
                && site.links.stream()
                        .map(own::reportOf)
                        .anyMatch(report -> report != null
                                && report.journal() != null
                                && own.served
                                                .control
                                                .state()
                                                .lineage
                                                .relationOf(report.journal().lineage())
                                        == Lineage.Relation.CONFLICT);
    }

    @Override
    public boolean mayCreate(final String name) {
        return name.equals(StreamList.NAME) || (isOwner() && list.isCommitted(name));
    }

    @Override
    public boolean mayBegin() {
        final SiteStream own = streams.get(StreamList.NAME);
        return isOwner()
                || (own.streamId() == null
                        && site.links.stream()
                                .map(own::reportOf)
                                .allMatch(report -> report != null && report.kind() == Report.Kind.NOTHING));
    }

    @Override
    public boolean isNew(final String name) {
        return added.contains(name);
    }

    /** The operator has let this site continue alone, so the writers of a new stream must not wait either. */
    @Override
    public void onCreated(final String name) throws IOException {
        final SiteStream stream = streams.get(name);
        added.remove(stream.name);
        if (!stream.isList()
                && Watermark.isAlone(streams.get(StreamList.NAME).served.control.state())) {
            stream.served.control.update(state -> state.watermark = Watermark.ALL);
        }
    }

    /** The names decide only between two sites that both want to begin the list. */
    @Override
    public boolean precedes(final String name, final Report peer) {
        return name.equals(StreamList.NAME)
                ? streams.get(name).allows(Order.CREATE) && site.options.name().compareTo(peer.site()) < 0
                : isOwner();
    }

    @Override
    public boolean isDeleted(final UUID streamId) {
        return list != null && list.isDeleted(streamId);
    }

    @Override
    public void onRoleChanged() {
        turnNs -= TURN_NS;
    }

    @Override
    public int doWork(final long nowNs) {
        if (nowNs - turnNs < TURN_NS) {
            return 0;
        }
        turnNs = nowNs;
        final SiteStream own = streams.get(StreamList.NAME);
        if (own.streamId() != null) {
            own.attempt(() -> {
                writer.check(nowNs);
                final boolean isIdle = writer.isIdle(nowNs);
                read(own);
                list.commitAcknowledged();
                catalog.removeDeleted(list, true);
                addListed(nowNs);
                // An entry that waits for a peer would act at an unknown time.
                if (isIdle
                        && isOwner()
                        && !own.served.control.awaitsPeers()
                        && (site.links.isEmpty()
                                || Watermark.isAlone(own.served.control.state())
                                || own.served.control.peers().stream().anyMatch(PeerStatus::isStreaming))) {
                    writer.append(own, namingEntries());
                }
            });
        }
        completeDrill(own);
        gather(isOwner(), nowNs);
        if (isOwner()) {
            streams.all().stream()
                    .filter(this::lacksOriginal)
                    .forEach(stream -> stream.logOnce(
                            "this site leads the streams, but neither it nor a peer is the original of this one, so"
                                    + " /original answers 503. If no other site is, run: venation link promote --force "
                                    + stream.directory));
        }
        return 0;
    }

    /** A site that is restored from a backup gets its later streams back as copies. */
    private boolean lacksOriginal(final SiteStream stream) {
        return stream.isOpen()
                && stream.served.control.isCopy()
                && !stream.isBeingPromoted()
                && !isDeleted(stream.streamId())
                && site.links.stream()
                        .map(stream::reportOf)
                        .allMatch(report -> report != null
                                && report.journal() != null
                                && report.journal().isCopy()
                                && report.journal().grant() == null);
    }

    /** Applies the new entries of an open list. */
    final void read(final SiteStream own) throws IOException {
        list = list == null ? new StreamList(own.directory, site.env.kernels()) : list;
        if (own.isWritable()) {
            own.served.control.requireSites(site.links.isEmpty() ? 0 : 1, true);
        }
        if (site.options.arbitration() != null) {
            list.deleteTails();
        }
        list.update();
    }

    /** Gives this site a directory for each stream of the list. */
    final void addListed(final long nowNs) {
        catalog.add(
                list.names().stream()
                        .filter(name ->
                                list.isCommitted(name) || list.listings().containsKey(name))
                        .toList(),
                nowNs);
    }

    /** Lets the original of the list ask for the streams that other sites lead. */
    final void gather(final boolean leads, final long nowNs) {
        added.removeIf(name ->
                !isOwner() || streams.get(name) == null || streams.get(name).streamId() != null);
        for (final SiteStream stream : streams.all()) {
            if (!stream.isList()) {
                stream.attempt(() -> gathering.pull(stream, leads && isAtPartner(stream), false, nowNs));
            }
        }
    }

    /** Returns the creations and deletions that the owner wants, unless earlier ones are not committed yet. */
    final List<ListEntry> namingEntries() {
        final List<ListEntry> entries = new ArrayList<>();
        if (!list.isComplete()) {
            return entries;
        }
        for (final SiteStream stream : streams.all()) {
            final UUID streamId = stream.streamId();
            if (stream.isList() || (streamId != null && isDeleted(streamId))) {
                continue;
            }
            if (stream.isWritable() && stream.allows(Order.DELETE)) {
                entries.add(new ListEntry.Removal(streamId, stream.name));
            } else if (!list.names().contains(stream.name)
                    && (streamId != null || (!mayCreate(stream.name) && stream.isCreationAsked()))) {
                entries.add(new ListEntry.Creation(stream.name));
                added.add(stream.name);
            }
        }
        onlyAtPeers().forEach(name -> entries.add(new ListEntry.Creation(name)));
        return entries;
    }

    /** Returns the unlisted streams whose original is a peer, such as those from before the list. */
    private Set<String> onlyAtPeers() {
        final Set<String> names = new TreeSet<>();
        for (final ReportExchange exchange : site.exchanges) {
            exchange.received().forEach((name, report) -> {
                if (streams.get(name) == null
                        && !list.names().contains(name)
                        && isPartner(report)
                        && !isDeleted(report.journal().streamId())
                        && !isAbandoned(name, report)
                        && JournalSearch.isStreamName(name)
                        && site.env.trust().mayPromote(exchange.peer(), name)) {
                    names.add(name);
                }
            });
        }
        return names;
    }

    /** A site without {@code --together} keeps its streams. */
    private boolean isPartner(final Report report) {
        return report.journal() != null
                && report.journal().isOriginal()
                && report.inquiry().arbiter() == mark();
    }

    private boolean isAtPartner(final SiteStream stream) {
        return stream.streamId() != null
                && !stream.isWritable()
                && site.links.stream()
                        .filter(link -> overrulesRivals() || !leadsList(link))
                        .map(stream::reportOf)
                        .filter(Objects::nonNull)
                        .anyMatch(this::isPartner);
    }

    /** Returns whether this site has a better claim than any other that leads the list. */
    boolean overrulesRivals() {
        return false;
    }

    /** Two sites that both lead the list would take the streams from each other for ever. */
    private boolean leadsList(final Link link) {
        final Report report = streams.get(StreamList.NAME).reportOf(link);
        return report != null && report.journal() != null && report.journal().isOriginal();
    }

    @Override
    public void onClosed(final String name) {
        gathering.stop(name);
        if (isList(name)) {
            CloseHelper.quietClose(list);
            list = null;
        }
    }

    @Override
    public void close() {
        CloseHelper.closeAll(writer, catalog);
    }
}
