package io.venation.link.internal.site;

import io.venation.hashing.Kernels;
import io.venation.internal.PrivateFiles;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.Alert;
import io.venation.journal.internal.JournalDirectory;
import io.venation.journal.internal.JournalGap;
import io.venation.journal.internal.Members;
import io.venation.journal.internal.PeerStatus;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamSettings;
import io.venation.journal.internal.state.StateFiles;
import io.venation.link.internal.JournalSearch;
import io.venation.link.internal.wire.LinkProtocol;
import io.venation.store.StoreException;
import io.venation.store.internal.StoreFiles;
import io.venation.store.internal.StoreLock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.agrona.CloseHelper;
import org.agrona.concurrent.NanoClock;

/** Gives an {@link Order} to the site that runs on a directory, and watches the journal for the outcome. One thread, which polls. */
public final class OrderWait implements AutoCloseable {
    /** A site finds a new directory within this time. */
    private static final long START_NS = TimeUnit.SECONDS.toNanos(5);

    /** It connects to a peer that runs, and hears its report, within this time. */
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(20);

    private static final long SHARE_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Path directory;
    private final Order order;
    private final NanoClock clock;
    private long startNs;

    /** These three are null for a new stream. */
    private JournalControl control;

    private SiteState startState;
    private List<JournalGap> startGaps;

    /** Null unless a stream of {@code --together} is deleted. */
    private StreamList list;

    private StoreLock lock;

    /** Throws if the directory does not suit the order. */
    public OrderWait(final Path directory, final Order order, final NanoClock clock) throws IOException {
        this.directory = directory;
        this.order = order;
        this.clock = clock;
        startNs = clock.nanoTime();
        if (order == Order.CREATE) {
            prepare();
            return;
        }
        control = JournalControl.open(directory);
        try {
            startState = control.state();
            startGaps = JournalGap.list(directory);
            final Path listDirectory = order == Order.DELETE ? StreamList.of(directory) : null;
            list = listDirectory == null ? null : new StreamList(listDirectory, Kernels.select());
        } catch (final IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Orders a new stream with settings. */
    public OrderWait(final Path directory, final NanoClock clock, final StreamSettings settings) throws IOException {
        this(directory, Order.CREATE, clock);
        settings.plan(directory);
    }

    private void prepare() throws IOException {
        if (JournalDirectory.hasJournal(directory)) {
            throw new StoreException(directory, "has a stream already");
        }
        final Path parent = directory.toAbsolutePath().normalize().getParent();
        if (!Files.isDirectory(parent)) {
            throw new StoreException(parent, "is not a directory. Name the one that `venation link run --all-in` has");
        }
        requireOwner(parent);
        PrivateFiles.claim(directory, StoreFiles.PLAIN::forceDirectory);
        PrivateFiles.keepOwner(directory, parent);
    }

    /** If the streams move together, only their original creates one. */
    private void requireOwner(final Path parent) throws IOException {
        final Path listDirectory = parent.resolve(StreamList.NAME);
        final boolean hasList = Files.exists(listDirectory) && SiteLocks.isHeld(listDirectory, SiteLocks.RUN);
        boolean isCopy = false;
        for (final Path other : hasList ? List.of(listDirectory) : JournalSearch.allIn(parent)) {
            final SiteState state = stateOf(other);
            if (state != null && (hasList || state.members != null)) {
                if (state.role().leads()) {
                    return;
                }
                isCopy = true;
            }
        }
        if (isCopy) {
            throw new StoreException(
                    directory,
                    "is not created, because the streams move together, and this site is a copy. Run the command at the original. If there is none: venation link promote --force "
                            + parent);
        }
    }

    private static SiteState stateOf(final Path stream) {
        try {
            return StateFiles.read(stream);
        } catch (final IOException _) { // a foreign directory harms no other
            return null;
        }
    }

    /** Gives the site more time, because it takes a number of orders in turn. */
    public void shareWith(final int orderCount) {
        startNs = clock.nanoTime() + orderCount * SHARE_NS;
    }

    /**
     * Takes the next step.
     *
     * @return null while it is worth waiting, and then a line for the user.
     * @throws StoreException if no site runs on the directory, or it has not taken the step in time.
     */
    public String poll() throws IOException {
        final String outcome = outcome();
        final long elapsedNs = clock.nanoTime() - startNs;
        if (outcome != null) {
            return outcome;
        }
        if (!SiteLocks.isHeld(directory, SiteLocks.RUN)) {
            if (elapsedNs >= START_NS) {
                throw new StoreException(
                        directory,
                        "no `venation link run` serves this directory. Start it with this directory, or with --all-in and its parent. If it runs, its output has the reason, such as a full disk");
            }
        } else if (lock == null) {
            lock = order.give(directory);
        } else if (elapsedNs >= PATIENCE_NS) {
            throw new StoreException(directory, delay() + ". The output of `venation link run` has the details");
        }
        return null;
    }

    private String outcome() throws IOException {
        if (order == Order.CREATE) {
            if (!JournalDirectory.hasJournal(directory)) {
                return null;
            }
            try (JournalControl created = JournalControl.open(directory)) {
                final Members members = created.state().members;
                if (members != null && members.generation() == 0) { // the arbiter has not recorded it yet
                    return null;
                }
                return created.isCopy()
                        ? "a peer has the stream already, so this site copies it"
                        : "created the stream, and this site is its original";
            }
        }
        control.requireInPlace();
        if (order == Order.DELETE) {
            return control.state().isDeleted() || isDeletedInList() ? "the deletion is recorded" : null;
        }
        if (order == Order.RESTART) {
            return JournalGap.list(directory).stream()
                    .filter(gap -> !startGaps.contains(gap) && control.durable() >= gap.end())
                    .map(gap -> "this site continues without the frames " + gap.first() + " to " + (gap.end() - 1))
                    .findFirst()
                    .orElse(null);
        }
        final SiteState state = control.state();
        return state.role().isCopy()
                        && !state.epoch().id().equals(startState.epoch().id())
                ? "this site follows epoch " + state.epoch().text()
                        + ". If it had other frames, they are in the newest directory tail-N"
                : null;
    }

    private boolean isDeletedInList() throws IOException {
        if (list == null) {
            return false;
        }
        list.update();
        return list.isDeleted(control.header().streamId());
    }

    private String delay() {
        final String alerts = control == null
                ? ""
                : control.peers().stream()
                        .map(this::alertOf)
                        .filter(text -> !text.isEmpty())
                        .collect(Collectors.joining(". "));
        return switch (order) {
            case CREATE ->
                JournalSearch.isJournal(directory)
                        ? "is not created yet, because the arbiter has not confirmed it. A late confirmation can still create the stream"
                        : "is not created, because a peer has not answered that it lacks the stream. Each peer must run, must give this site the permission to read the stream, and must not create it too. With --together, a peer with that option must also confirm the entry in .streams. `venation link delete` removes the empty directory";
            case REWIND ->
                "has not been rewound"
                        + (alerts.isEmpty()
                                ? ", because no peer with a later epoch is connected"
                                : " yet. A rewind that has begun still finishes. " + alerts);
            case DELETE ->
                "is not deleted, because " + (list == null ? "the arbiter has not" : "no other site has")
                        + " confirmed it. A late confirmation can still delete the stream";
            case RESTART ->
                "has not been restarted"
                        + (alerts.isEmpty() ? ", because no peer has deleted its next frames" : " yet. " + alerts);
        };
    }

    private String alertOf(final PeerStatus peer) {
        final Alert alert = peer.alert();
        return alert == null ? "" : alert.text(peer.name(), LinkProtocol.streamName(directory));
    }

    /** Withdraws the order. */
    @Override
    public void close() {
        CloseHelper.quietCloseAll(lock, list, control);
    }
}
