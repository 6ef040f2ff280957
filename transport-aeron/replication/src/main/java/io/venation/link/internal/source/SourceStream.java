package io.venation.link.internal.source;

import io.venation.file.FileCommitter;
import io.venation.frame.PrintableText;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.JournalDirectory;
import io.venation.journal.JournalReader;
import io.venation.journal.JournalRepair;
import io.venation.journal.PeerStatus;
import io.venation.journal.Retention;
import io.venation.journal.StreamContent;
import io.venation.journal.UnprovenReceipts;
import io.venation.journal.internal.Alert;
import io.venation.journal.internal.Epoch;
import io.venation.journal.internal.Fields;
import io.venation.journal.internal.Lineage;
import io.venation.journal.internal.Role;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.Watermark;
import io.venation.link.LinkSource;
import io.venation.link.internal.Environment;
import io.venation.link.internal.proof.HeadSigner;
import io.venation.link.internal.proof.Signers;
import io.venation.link.internal.read.MessageSearch;
import io.venation.link.internal.wire.LinkProtocol;
import io.venation.link.internal.wire.RefusedDatagrams;
import io.venation.link.internal.wire.Report;
import io.venation.link.internal.write.Originals;
import io.venation.security.TrustedNodes;
import io.venation.store.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** One journal of a {@link LinkSource}, with the state that its sinks share. One thread: that of the source. */
public final class SourceStream implements AutoCloseable {
    public final String name;
    public final Path directory;
    public final JournalControl control;

    final AloneWatch alone = new AloneWatch();

    private final Environment env;
    private final Retention retention;
    private final Consumer<String> log;
    private final Signers signers;
    private final Map<String, SourceLane> sinks = new HashMap<>();
    /** All sites of the journal at the last check, also the unreachable ones. */
    private final Map<String, PeerStatus> sites = new HashMap<>();

    private final RefusedDatagrams refused = new RefusedDatagrams();
    private UnprovenReceipts unproven = new UnprovenReceipts();
    /** Null if the sessions use no keys. */
    private HeadSigner signer;

    private long generation;
    private long checkedWritten;
    private long countedEnd = -1;
    private long countedGeneration;
    private long messageCount = PeerStatus.UNKNOWN;
    /** Null unless the journal was deleted or replaced. */
    private StoreException loss;

    SourceStream(final Environment env, final LinkSource.Options options, final Signers signers, final boolean isAlone)
            throws IOException {
        this.env = env;
        this.signers = signers;
        directory = options.directory();
        name = LinkSource.streamName(directory);
        retention = options.retention();
        log = isAlone ? options.log() : event -> options.log().accept(PrintableText.of(name) + ": " + event);
        if (!JournalDirectory.hasJournal(directory)) {
            try {
                Originals.open(directory, env.kernels(), env.epochClock()).close();
            } catch (final StoreException e) {
                if (!JournalDirectory.hasJournal(directory)) { // otherwise a writer has just created it
                    throw e;
                }
            }
        }
        control = JournalControl.open(directory);
        if (!control.isWritable()) {
            control.close();
            throw new StoreException(
                    directory, "cannot be written by this user. The source records there how far its sinks are");
        }
        if (control.first() != control.header().segmentOf(control.first())) {
            control.close();
            throw new StoreException(
                    directory,
                    "is the tail of a rewound journal, which no sink can copy. Read it: venation link read "
                            + directory);
        }
        control.peers().forEach(peer -> peer.streaming(false));

        generation = control.generation();
        signer = signers.add(directory, control, log);
    }

    /** Returns whether the journal has changed since the last check, has frames that are not durable, or waits for a site. */
    boolean isActive() {
        return control.written() != checkedWritten
                || control.durable() != checkedWritten
                || Watermark.isAlone(control.state());
    }

    /** Recovers the journal, applies the retention, and reads the list of sites. */
    void check(final long nowNs, final boolean isThorough) {
        try {
            if (isInPlace()) {
                generation();
                refused.record(env, control);
                recover(isThorough);
                if (alone.check(control, nowNs)) {
                    report("another site has caught up, so acks=all waits for it again");
                }
                retention.apply(directory, control, env.epochClock().time(), TimeUnit.NANOSECONDS.toMillis(nowNs), log);
                sites.clear();
                control.peers().forEach(site -> sites.put(site.name(), site));
            }
        } catch (final IOException e) {
            report(e);
        }
    }

    private boolean isInPlace() throws IOException {
        try {
            control.requireInPlace();
        } catch (final StoreException e) {
            loss = e;
            signers.remove(signer);
            sites.clear();
        }
        return loss == null;
    }

    /** Returns how often the journal was rewound. After a rewind, it drops the state about the former frames. */
    long generation() {
        if (control.generation() != generation) {
            generation = control.generation();
            unproven = new UnprovenReceipts();
            signers.remove(signer);
            signer = signers.add(directory, control, log);
        }
        return generation;
    }

    /** Makes the frames of a killed writer durable, and repairs the control file. A writer does the latter itself. */
    private void recover(final boolean isThorough) throws IOException {
        final long written = control.written();
        final boolean isStuck = written == checkedWritten && written != control.durable();
        checkedWritten = written;
        if (isThorough) {
            control.checkHints();
        }
        if (isThorough || isStuck) {
            FrameJournal.recover(directory, env.kernels(), env.epochClock());
        }
    }

    /** Returns the number after the durable messages; -1 in a byte stream. */
    public long messageCount() throws IOException {
        final long durable = control.durable();
        if (control.content() == StreamContent.MESSAGES
                && (durable != countedEnd || control.generation() != countedGeneration)) {
            try (MessageSearch search = new MessageSearch(directory, control, env.kernels())) {
                messageCount = search.endBefore(durable).number();
            }
            countedEnd = durable;
            countedGeneration = control.generation();
        }
        return messageCount;
    }

    /** Describes the journal to other sites. Returns null while its state may not be durable. */
    public Report.Journal describe() throws IOException {
        final SiteState state = control.state();
        return state.isSettled || state.commit == 0
                ? new Report.Journal(
                        control.header().streamId(),
                        state.lineage,
                        state.role().isCopy(),
                        state.role().fence() != null,
                        control.durable(),
                        messageCount(),
                        state.role().grant())
                : null;
    }

    /**
     * Notes the epoch of a peer. A later one stops this site's writer and its acknowledgements, if the peer may promote the stream.
     *
     * @return how the peer's epoch relates to this site's.
     */
    public Lineage.Relation meet(final String peer, final Lineage lineage) throws IOException {
        final SiteState state = control.state();
        final Lineage.Relation relation = state.lineage.relationOf(lineage);
        final PeerStatus status = site(peer);
        status.met(LinkProtocol.EPOCHS_VERSION, lineage.last().id());
        if ((relation == Lineage.Relation.NEWER || relation == Lineage.Relation.CONFLICT) && !mayPromote(peer)) {
            alert(peer, Alert.NOT_PERMITTED);
        } else if (relation == Lineage.Relation.NEWER
                && (state.role().fence() == null
                        || state.role().fence().number() < lineage.last().number())) {
            control.update(own -> own.apply(new Role.Fence(lineage)));
            alert(peer, null);
            report(peer + " is in the later epoch " + lineage.last().text()
                    + ", so this site acknowledges nothing more in epoch "
                    + state.epoch().text());
        } else if ((relation == Lineage.Relation.CONFLICT
                        || (relation == Lineage.Relation.NEWER
                                && isRival(state.role().fence(), lineage.last())))
                && !state.hasAbandoned(lineage.last().id())) {
            alert(peer, Alert.CONFLICT);
        } else if (relation == Lineage.Relation.OLDER
                || (relation == Lineage.Relation.SAME && status.alert() == Alert.CONFLICT)) {
            alert(peer, null);
        }
        return relation;
    }

    /** Returns whether an epoch is known to be no ancestor of the fence, and not the fence itself. */
    private static boolean isRival(final Epoch fence, final Epoch epoch) {
        return fence.number() - epoch.number() <= 1
                && !fence.id().equals(epoch.id())
                && !fence.parent().equals(epoch.id());
    }

    /** Notes that a site of this epoch has frames that this original has lost. The writer stops until they are back. */
    void onLostFrames(final String peer, final JournalControl.Position end, final boolean hasMessages)
            throws IOException {
        alert(peer, Alert.ROLLED_BACK);
        if (mayPromote(peer) && end.sequence() <= Fields.SEQUENCE_LIMIT) {
            control.force(); // the alert keeps the repair from trusting that end
            control.update(state -> {
                state.end = end.sequence() > state.end.sequence() ? end : state.end;
                state.hasMessages |= hasMessages && !control.isContentDecided();
            });
            FrameJournal.recover(directory, env.kernels(), env.epochClock());
        }
    }

    public boolean mayPromote(final String peer) {
        return env.trust().mayPromote(peer, name);
    }

    /** Returns the entry of a site, which is new if there was none. */
    public PeerStatus site(final String peer) {
        final PeerStatus known = sites.get(peer);
        if (known != null && known.isIntact()) {
            return known;
        }
        sites.put(peer, control.peer(peer));
        return sites.get(peer);
    }

    /** Shows a disagreement with a site, or removes it with null. */
    public void alert(final String peer, final Alert alert) {
        if (site(peer).alert() != alert) {
            site(peer).alert(alert);
            if (alert != null) {
                report(alert.text(peer, name));
            }
        }
    }

    /** Registers a sink. A former lane of the same sink ends. The text of the path ends the line in the log. */
    PeerStatus enter(final String sink, final SourceLane lane, final String pathText) {
        final SourceLane former = sinks.put(sink, lane);
        if (former != null) {
            former.replace();
        }
        report("sink " + sink + ": connected" + pathText);
        if (env.keys() != null && !control.isCopy()) { // a site that a user has renamed must not count twice
            final TrustedNodes trusted = env.keys().trustedOrNone();
            // If the file of trusted nodes is unreadable, it lacks this sink too.
            control.peers().stream()
                    .filter(peer -> trusted.find(sink) != null && trusted.find(peer.name()) == null)
                    .forEach(peer -> peer.durable(0, peer.heardMs()));
        }
        return site(sink);
    }

    /** Shows why a known sink receives no frames. */
    void onRefusal(final String sink, final String reason) {
        final PeerStatus known = sites.get(sink);
        if (known != null && known.isIntact() && !known.isStreaming()) {
            known.failure(reason);
        }
    }

    void leave(final String sink, final SourceLane lane) {
        sinks.remove(sink, lane);
    }

    /** Returns whether a peer of the journal is a connected sink. At a relay, the peers include its own source. */
    public boolean streamsTo(final PeerStatus peer) {
        return peer.isStreaming() && sinks.containsKey(peer.name());
    }

    public Map<String, PeerStatus> sites() {
        return sites;
    }

    public StoreException loss() {
        return loss;
    }

    HeadSigner signer() {
        return signer;
    }

    UnprovenReceipts unproven() {
        return unproven;
    }

    JournalReader newReader() {
        return new JournalReader(directory, control, env.kernels());
    }

    /** Finds out whether a frame that a sink has rejected is damaged here, so that another sink can replace it. */
    void checkRejected(final long from) {
        try (JournalRepair check = new JournalRepair(directory, control, env.kernels())) {
            final long damaged = check.nextDamaged(control.header().segmentOf(from));
            if (damaged != JournalControl.NOT_DAMAGED) {
                control.damagedAgain(damaged);
            }
        } catch (final IOException e) {
            report(e);
        }
    }

    public void report(final IOException error) {
        report(directory + ": " + FileCommitter.reason(error));
    }

    public void report(final String event) {
        log.accept(event);
    }

    @Override
    public void close() {
        signers.remove(signer);
        if (loss == null) {
            loss = new StoreException(directory, "is no longer served");
        }
        control.close();
    }
}
