package io.venation.link.internal.site;

import io.venation.frame.internal.PrintableText;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.ChainPosition;
import io.venation.journal.internal.Lineage;
import io.venation.journal.internal.PeerStatus;
import io.venation.journal.internal.StreamContent;
import io.venation.journal.internal.StreamEpoch;
import io.venation.journal.internal.Watermark;
import io.venation.link.internal.peer.Peer;
import io.venation.link.internal.sink.DiskFault;
import io.venation.link.internal.wire.Report;
import io.venation.link.internal.wire.ReportExchange;
import io.venation.seal.FrameVerifier;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** Fetches the frames that no lane brings during one attempt of a promotion, and names the rest. */
final class Canvass {
    private record Fetched(Heard from, JournalControl.Position start, ByteBuffer frames) {}

    private final StreamContext stream;
    private final Following following;
    private final long startNs;

    /** By connection: the frame that it has failed to bring. */
    private final Map<ReportExchange, Long> lacking = new HashMap<>();

    private Fetched fetched;

    private DiskFault fetchFault;

    Canvass(final StreamContext stream, final Following following) {
        this.stream = stream;
        this.following = following;
        startNs = stream.site.env.clock().nanoTime();
    }

    /** Returns the known sites and the peers that have not answered. */
    private Set<String> silent() {
        final Set<String> names = new TreeSet<>();
        stream.served.peers.list().forEach(peer -> names.add(peer.name));
        stream.site.links.forEach(link -> names.add(link.peer()));
        stream.site.exchanges.stream().filter(stream::hasAnswered).forEach(from -> names.remove(from.peer()));
        return names;
    }

    /** Returns whether an answer is worth waiting for. An original whose connections have ended has been silent long enough. */
    boolean isAnswerDue() {
        final boolean isOnItsWay = stream.site.links.stream()
                .anyMatch(link -> stream.reportOf(link) == null
                        ? !silent().contains(link.peer())
                        : !stream.hasAnswered(link.sink().reports()));
        return isOnItsWay
                || silent().stream()
                        .map(name -> stream.served.peers.named(name).journal())
                        .anyMatch(last -> last == null || !last.isOriginal());
    }

    /** Returns the end of a site's frames that continue this journal's epochs. */
    long endOf(final Peer peer, final Report.Journal journal) {
        final Lineage own = stream.served.control.state().lineage;
        final boolean isClone = journal.isOriginal()
                && own.relationOf(journal.lineage()) == Lineage.Relation.SAME
                && !peer.mayBeOriginal();
        return isClone ? 0 : Math.min(journal.durable(), own.fork(journal.lineage(), StreamEpoch::sequence));
    }

    /** Requests the frames after the end of the journal, unless the connection is busy. */
    void fetch(final Heard source, final ChainPosition end) {
        final JournalControl.Position start = new JournalControl.Position(end.sequence(), end.chainHead());
        source.via()
                .fetch
                .tryRequest(
                        stream.name, start, frames -> fetched = new Fetched(source, start, ByteBuffer.wrap(frames)));
    }

    /** Returns whether a connection has failed to bring the next frame. */
    boolean hasFailed(final ReportExchange via, final long next) {
        return Objects.equals(lacking.get(via), next);
    }

    boolean hasFetched() {
        return fetched != null;
    }

    void appendFetched() throws IOException {
        if (fetched != null) {
            final Fetched last = fetched;
            fetched = null;
            append(last);
        }
    }

    private void append(final Fetched batch) throws IOException {
        final Report.Journal source = batch.from().journal();
        final long next = batch.start().sequence();
        final int count = Math.clamp(
                endOf(batch.from().peer(), source) - next, 0, batch.frames().remaining() / SealedFrameLayout.LENGTH);
        try (FrameJournal journal = following.openJournal();
                Arena arena = Arena.ofConfined()) {
            if (!batch.start().equals(journal.control().durablePosition())) {
                return;
            }
            lacking.put(batch.from().via(), next);
            final FrameVerifier verifier = new FrameVerifier(stream.site.env.kernels(), journal.suite());
            final MemorySegment frame = arena.allocate(SealedFrameLayout.STRIDE, Long.SIZE);
            if (journal.control().isCopy()) {
                // The last source can have let each durable frame count, but that does not hold for these.
                Watermark.onAnnounced(
                        journal.control(), 0, journal.control().state().epoch().id());
                stream.served.peers.own.expect(
                        batch.from().peer().provenance(source.site(), source.isOriginal()), true);
            }
            if (!journal.control().isContentDecided()) {
                journal.declare(source.messageCount() < 0 ? StreamContent.BYTES : StreamContent.MESSAGES);
            }
            for (int i = 0; i < count && journal.next() == next + i; i++) {
                frame.asByteBuffer().put(0, batch.frames(), i * SealedFrameLayout.LENGTH, SealedFrameLayout.LENGTH);
                if ((verifier.verify(frame.address(), SealedFrameLayout.STRIDE, 1, next + i, true) & 1) != 0) {
                    fetchFault = DiskFault.of(
                            journal.append(frame.address(), SealedFrameLayout.STRIDE, 1), stream.site.env.clock());
                }
            }
            verifier.trim();
        }
    }

    /** Returns why this site's disk has refused the frames of another site during this attempt, or an empty text. */
    String diskFault() {
        final DiskFault ofLane = following.diskFault();
        final DiskFault fault = ofLane != null && ofLane.timeNs() - startNs >= 0 ? ofLane : fetchFault;
        return fault == null ? "" : fault.reason();
    }

    /** Names the frames that other sites have reported, and that this one lacks. */
    String missing() throws IOException {
        final List<Losses.Claim> claims = new ArrayList<>();
        for (final Peer peer : stream.served.peers.list()) {
            final Report.Journal journal = peer.journal();
            if (journal != null) {
                final JournalControl control = stream.served.control;
                final long common = endOf(peer, journal);
                // All frames of a later epoch are missing, also those whose sequences this site has used for others.
                final long end = control.state().lineage.relationOf(journal.lineage()) == Lineage.Relation.NEWER
                                && peer.vouchesForEpoch(journal.site())
                        ? journal.durable() + Math.max(0, control.written() - common)
                        : common;
                claims.add(new Losses.Claim(
                        peer.name,
                        end,
                        end == journal.durable() ? journal.messageCount() : PeerStatus.UNKNOWN,
                        peer.reportedMs()));
            }
        }
        return Losses.describe(stream.directory, stream.served.control, stream.site.env.kernels(), claims);
    }

    /** Names the sites whose frames a take-over can give up, beyond those that are {@linkplain #missing missing}. */
    List<String> warnings() throws IOException {
        final Set<String> silent = silent();
        final List<String> warnings = new ArrayList<>();
        if (!silent.isEmpty()) {
            warnings.add("no answer from " + PrintableText.of(String.join(", ", silent))
                    + ". Data that exists only there is given up");
        } else if (stream.site.exchanges.isEmpty()) {
            warnings.add("no other site was asked, because this one has no peer");
        }
        for (final Link link : stream.site.links) {
            if (!silent.contains(link.peer())
                    && (link.sink().reports() == null
                            || !stream.hasAnswered(link.sink().reports()))) {
                warnings.add(link.peer()
                        + " has answered, but not at its address. Either this site lacks the permission read:"
                        + PrintableText.of(stream.name)
                        + " there, or a clone has answered. Data that exists only there is given up");
            }
        }
        for (final Peer peer : stream.served.peers.list()) {
            final Report.Journal journal = peer.journal();
            if (journal != null && journal.durable() > endOf(peer, journal)) {
                warnings.add(peer.name + " has frames of another original, in epoch "
                        + journal.lineage().last().text() + ". They are given up");
            } else if (journal != null && stream.served.differsFrom(journal)) {
                warnings.add(peer.name + " has other frames than this site, before frame " + journal.durable()
                        + ". They are given up");
            } else if (journal != null && journal.isOriginal() && !silent.contains(peer.name)) {
                warnings.add(peer.name + " still runs as the original. Data that it has not sent is given up");
            }
        }
        return warnings;
    }
}
