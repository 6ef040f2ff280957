package io.venation.link.internal.peer;

import io.venation.journal.JournalControl;
import io.venation.journal.internal.Gauge;
import io.venation.journal.internal.SiteRole;
import io.venation.link.internal.Trust;
import io.venation.link.internal.wire.Provenance;
import io.venation.link.internal.wire.SiteFacts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Keeps the {@link SiteFacts} of this directory. Only the process that can follow other sites changes them. One thread. */
public final class OwnSite {
    private final Path directory;
    private final JournalControl control;
    private final SiteFile[] files = new SiteFile[2];
    private SiteFile best;
    private long changes;

    public OwnSite(final Path directory, final JournalControl control) {
        this.directory = directory;
        this.control = control;
    }

    /** Returns whether a link has given a directory an id. */
    public static boolean exists(final Path directory) {
        return Files.exists(SiteFile.path(directory, 0)) || Files.exists(SiteFile.path(directory, 1));
    }

    /** Allocates nothing while the files are unchanged. */
    private SiteFile current() throws IOException {
        return best == null || changes != control.get(Gauge.SITE_CHANGES) ? load() : best;
    }

    private SiteFile load() throws IOException {
        best = null;
        changes = control.get(Gauge.SITE_CHANGES);
        final UUID streamId = control.header().streamId();
        for (int i = 0; i < files.length; i++) {
            files[i] = SiteFile.read(directory, i);
        }
        best = Stream.of(files)
                .filter(file -> file != null && file.streamId().equals(streamId))
                .max(Comparator.comparingLong(SiteFile::commit).thenComparing(SiteFile::isBound))
                .orElse(new SiteFile(0, streamId, SiteFacts.UNKNOWN, SiteFile.Original.NONE, false));
        return best;
    }

    public SiteFacts facts() throws IOException {
        return (current().isBound() ? best.facts() : SiteFacts.UNKNOWN).with(provenance());
    }

    /** An original vouches for all its frames. */
    public Provenance provenance() throws IOException {
        return control.isCopy() ? current().facts().provenance() : Provenance.ALL;
    }

    /** Repairs the files, and gives the directory an id unless it has one of its own. */
    public void establish(final Supplier<UUID> ids) throws IOException {
        final SiteFile known = load();
        if (!known.isBound()) { // two directories must not use one grant
            control.update(state -> state.request = known.commit() == 0 ? state.request : null);
        }
        final long end = control.written();
        final long first =
                known.isBound() && known.facts().first() <= end ? known.facts().first() : control.first();
        store(
                new SiteFacts(
                        known.isBound() ? known.facts().id() : ids.get(),
                        known.isBound()
                                ? known.facts().ancestors()
                                : known.facts().ancestorsOfCopy(),
                        first,
                        provenance()),
                known.original());
    }

    /** Notes that the journal is about to skip the frames before a sequence. */
    public void skipTo(final long sequence) throws IOException {
        final SiteFacts facts = established();
        store(new SiteFacts(facts.id(), facts.ancestors(), sequence, facts.provenance()), best.original());
    }

    /** Prepares for the epoch and the frames of a source. The provenance is then true whether or not the journal gets them. */
    public void expect(final Provenance source, final boolean isSameEpoch) throws IOException {
        final SiteFacts facts = established();
        store(
                facts.with(facts.provenance().or(facts.provenance().continuedBy(source, receivedEnd(), isSameEpoch))),
                best.original());
    }

    /** Notes that the journal is a prefix of a source, and has its epoch. */
    public void follow(final Peer source, final SiteFacts site, final boolean isOriginal) throws IOException {
        final SiteFacts facts = established();
        final UUID epochId = control.state().epoch().id();
        final boolean isNews = source.key() != Trust.NO_KEY
                && (isOriginal || !best.original().epochId().equals(epochId));
        store(
                facts.with(facts.provenance().continuedBy(source.provenance(site, isOriginal), receivedEnd(), true)),
                isNews ? new SiteFile.Original(epochId, source.name, source.key(), isOriginal) : best.original());
    }

    /** A new journal can begin at a later frame. It must not vouch for the chain head that its source has named there. */
    private long receivedEnd() {
        return control.written() == control.header().firstSequence() ? 0 : control.written();
    }

    /** Returns whether the original of this epoch is known to be another site. A site can change its name or its key. */
    boolean knowsOtherOriginal(final String name, final long key) {
        try {
            final SiteFile.Original known = current().original();
            return control.state().role() instanceof SiteRole.HandedOver
                    || (known.epochId().equals(control.state().epoch().id())
                            && (known.name().equals(name) || known.key() == key) != known.isThatSite());
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private SiteFacts established() throws IOException {
        if (!current().isBound()) {
            establish(UUID::randomUUID);
        }
        return facts();
    }

    private void store(final SiteFacts facts, final SiteFile.Original original) throws IOException {
        final boolean isSame = facts.equals(best.facts()) && original.equals(best.original());
        final SiteFile next = new SiteFile(best.commit() + (isSame ? 0 : 1), best.streamId(), facts, original, true);
        for (int i = 0; i < files.length; i++) {
            if (!next.equals(files[i])) {
                control.requireInPlace();
                try {
                    next.write(directory, i);
                } finally {
                    control.add(Gauge.SITE_CHANGES, 1);
                }
            }
        }
    }
}
