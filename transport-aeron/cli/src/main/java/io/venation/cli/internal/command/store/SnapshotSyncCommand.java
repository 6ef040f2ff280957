package io.venation.cli.internal.command.store;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.command.store.StoreSources.Traffic;
import io.venation.cli.internal.option.ConfigFile;
import io.venation.cli.internal.option.HostPort;
import io.venation.cli.internal.option.NetworkOption;
import io.venation.cli.internal.option.ReceivePortOption;
import io.venation.cli.internal.option.StorageCommand;
import io.venation.cli.internal.option.StoreOpener;
import io.venation.cli.internal.option.StoredPath;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Progress;
import io.venation.cli.internal.process.Signals;
import io.venation.cli.internal.text.Amount;
import io.venation.cli.internal.text.Json;
import io.venation.file.internal.source.SourcePaths;
import io.venation.graph.RootKind;
import io.venation.hashing.DigestAlgorithm;
import io.venation.host.DistributedCAM;
import io.venation.object.FrameFault;
import io.venation.peer.PeerStore;
import io.venation.peer.StoreClient;
import io.venation.receipt.Digest;
import io.venation.receipt.Suite;
import io.venation.replica.FetchListener;
import io.venation.replica.FetchResult;
import io.venation.replica.FollowOptions;
import io.venation.replica.internal.ReplicaFetch;
import io.venation.replica.internal.StoreReconciliation;
import io.venation.session.SessionException;
import io.venation.snapshot.Snapshot;
import io.venation.snapshot.SnapshotWriter;
import io.venation.snapshot.Snapshots;
import io.venation.store.FollowedStore;
import io.venation.store.FrameSource;
import io.venation.store.FrameSourceException;
import io.venation.store.LocalView;
import io.venation.store.LogLimit;
import io.venation.store.MappedFrameStore;
import io.venation.store.RootedStore;
import io.venation.store.StoreReader;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Implements {@code venation snapshot sync}. */
@Command(
        name = "sync",
        description =
                "Copy roots of the store SOURCE, and all frames reachable from them, to the store TARGET. Only frames that"
                        + " TARGET lacks are copied, and each is verified. Another process may write to SOURCE at the"
                        + " same time. After an interruption, the same command continues. If TARGET is a network, the"
                        + " command reads all frames from SOURCE each time, and sends only the missing ones.",
        footer = {
            "",
            "Examples:",
            "  venation snapshot sync /srv/store /mnt/backup monday",
            "  venation snapshot sync 10.0.0.2:40913 /srv/replica --follow",
            "  venation snapshot sync 10.0.0.1:40920 /mnt/backup --network"
        })
public final class SnapshotSyncCommand extends StorageCommand {
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);

    @Parameters(index = "0", paramLabel = "SOURCE", description = "Store to copy from: " + StoreSources.NAMES + ".")
    private String source;

    @Parameters(
            index = "1",
            paramLabel = "TARGET",
            description =
                    "Store to copy to: a directory, which is created if it is missing, or HOST:PORT of a node that runs with --store.")
    private Path target;

    @Parameters(
            index = "2..*",
            arity = "0..*",
            paramLabel = "ROOT",
            description = "Snapshots or other roots to copy (default: all roots of SOURCE). Each is "
                    + StoredPath.OBJECT + ".")
    private List<String> roots = List.of();

    @Option(
            names = "--from",
            paramLabel = "SOURCE",
            description = "Further store, named like SOURCE, for frames that are missing or damaged in the stores"
                    + " before it. Can be repeated.")
    private List<String> others = List.of();

    @Option(
            names = "--all",
            description = "First copy every frame of SOURCE that TARGET lacks, found by set reconciliation.")
    private boolean all;

    @Option(
            names = "--follow",
            description =
                    "Follow the log of SOURCE until interrupted, and copy new roots as they are pinned. A later call"
                            + " continues at the same position. With a snapshot as ROOT, start at the position of the"
                            + " snapshot; otherwise first copy all roots. If the connection to SOURCE is lost, connect"
                            + " again.")
    private boolean follow;

    @Option(
            names = "--until-current",
            description = "With --follow: end when TARGET is up to date, or when the connection to SOURCE is lost.")
    private boolean untilCurrent;

    @Option(
            names = "--mirror",
            description =
                    "With --follow: when SOURCE unpins a root, unpin it in TARGET too, even if TARGET had pinned it itself."
                            + " The first run can also unpin all roots that SOURCE lacks"
                            + " (default: TARGET keeps all roots).")
    private boolean mirror;

    @Option(
            names = "--published",
            description = "With --follow: also copy changes that SOURCE could still lose in a power failure"
                    + " (default: only durable changes).")
    private boolean published;

    @Option(
            names = "--network",
            description = "SOURCE is HOST:PORT of a node that runs with --store, not of `venation store serve`.")
    private boolean isFromNetwork;

    @Mixin
    private NodeKeyOption nodeKey;

    @Mixin
    private ReceivePortOption receivePort;

    @Mixin
    private ConfigFile config;

    @Mixin
    private NetworkOption network;

    @Override
    protected int run() throws IOException {
        checkUsage();
        if (follow) {
            return follow();
        }
        try (StoreSources sources = new StoreSources(this, receivePort, network)) {
            final boolean hasDigests = !roots.isEmpty() && roots.stream().allMatch(Snapshots::isDigest);
            if (!hasDigests && !isFromNetwork) {
                warnUnauthenticated();
            }
            final Optional<Suite> existing =
                    NodeKeyOption.isAddress(target) ? Optional.of(Suite.DEFAULT) : MappedFrameStore.suite(target);
            // For a new target, requireAny begins with the first root. Request that frame with the handshake.
            final StoreSources.Source first = isFromNetwork
                    ? sources.add(source, nodeKey.connect(console(), source))
                    : sources.open(source, hasDigests && existing.isEmpty() ? Digest.parse(roots.getFirst()) : null);
            for (final String other : others) {
                sources.open(other);
            }
            final Suite suite = existing.orElse(first.suite());
            sources.requireFit(target, suite);
            final Collection<Digest> wanted = wanted(first, suite);
            if (!roots.isEmpty() && existing.isEmpty()) {
                requireAny(wanted, sources); // do not create the target in vain
            }
            return sync(sources, first, suite, wanted);
        }
    }

    private void checkUsage() {
        if (all && !roots.isEmpty()) {
            throw new ParameterException(spec().commandLine(), "Use either --all or ROOTs, not both");
        }
        if (isFromNetwork && HostPort.orNull(source) == null) {
            throw new ParameterException(spec().commandLine(), "--network: SOURCE must be HOST:PORT");
        }
        if ((isFromNetwork || NodeKeyOption.isAddress(target)) && (all || follow)) {
            throw new ParameterException(
                    spec().commandLine(),
                    "--all and --follow do not work with a network, because no node has a list or a log of all frames");
        }
        if (!follow && (untilCurrent || mirror || published)) {
            throw new ParameterException(
                    spec().commandLine(), "--until-current, --mirror and --published need --follow");
        }
        if (follow && (all || !others.isEmpty() || roots.size() > 1)) {
            throw new ParameterException(
                    spec().commandLine(),
                    "--follow takes at most one ROOT and cannot be combined with --all or --from");
        }
    }

    /** Warns if the roots come from a peer that is not authenticated. The target pins them. */
    private void warnUnauthenticated() throws IOException {
        final HostPort peer = StoreSources.peer(source, network);
        if (peer != null) {
            network.clientKeys(peer, "choose the roots that TARGET pins");
            network.refuseUnused();
        }
    }

    private int follow() throws IOException {
        if (StoreSources.peer(source, network) != null) {
            return followPeer();
        }
        final Path directory = Path.of(source);
        SourcePaths.requireApart(SourcePaths.existing(directory), SourcePaths.target(target));
        final Suite sourceSuite = StoreOpener.suite(directory);
        final Suite suite = MappedFrameStore.suite(target).orElse(sourceSuite);
        StoreSources.requireSame(target, suite, source, sourceSuite);
        try (StoreReader reader = stores().recoveredReader(directory);
                MappedFrameStore store = stores().open(target, suite)) {
            return follow(reader, store, suite, root(reader, suite), () -> null);
        }
    }

    /** Represents a connection to the served store SOURCE. */
    private record Connection(StoreSources sources, PeerStore followed, Suite suite) {
        void close() {
            sources.close();
        }
    }

    /** Follows a served store. If the connection is lost, connects again, except with {@code --until-current}. */
    private int followPeer() throws IOException {
        warnUnauthenticated();
        Connection peer = connect();
        try {
            Optional<Digest> root = root(peer.followed, peer.suite);
            try (MappedFrameStore store = stores().open(target, peer.suite)) {
                for (boolean isAgain = false; ; isAgain = true) {
                    try {
                        if (isAgain && store.followed(peer.followed.storeId()).isPresent()) {
                            // SOURCE may have removed the snapshot
                            root = root.filter(peer.followed.roots()::containsKey);
                        }
                        return follow(peer.followed, store, peer.suite, root, peer.sources::traffic);
                    } catch (final SessionException e) {
                        if (untilCurrent) {
                            throw e;
                        }
                        console().error(e.getMessage() + ". The command connects again");
                    }
                    final UUID storeId = peer.followed.storeId();
                    peer.close();
                    peer = connectAgain();
                    if (!peer.followed.storeId().equals(storeId)) { // with --mirror, TARGET would lose its roots
                        throw new CommandFailure(source + ": another store is served there now. To follow it, start the"
                                + " command again");
                    }
                }
            }
        } finally {
            peer.close();
        }
    }

    private Connection connect() throws IOException {
        final StoreSources sources = new StoreSources(this, receivePort, network);
        Connection connection = null;
        try {
            final StoreSources.Source peer = sources.open(source);
            final Suite suite = MappedFrameStore.suite(target).orElse(peer.suite());
            sources.requireFit(target, suite);
            connection = new Connection(sources, new PeerStore((StoreClient) peer.frames()), suite);
            return connection;
        } finally {
            if (connection == null) {
                sources.close();
            }
        }
    }

    private Connection connectAgain() throws IOException {
        while (true) {
            Signals.pause(RETRY_NS);
            try {
                return connect();
            } catch (final SessionException | SocketException | UnknownHostException e) {
                // the store is not served yet, or this host has no network
            } catch (final CommandFailure e) {
                if (!(e.getCause() instanceof UnknownHostException)) {
                    throw e;
                }
            }
        }
    }

    private int follow(
            final FollowedStore followed,
            final MappedFrameStore store,
            final Suite suite,
            final Optional<Digest> root,
            final Supplier<Traffic> traffic)
            throws IOException {
        final FollowOptions options = new FollowOptions(
                published ? LogLimit.PUBLISHED : LogLimit.DURABLE, mirror, FollowOptions.DEFAULT.rememberIntervalNs());
        return new FollowRunner(this, source, options, untilCurrent, traffic).run(followed, store, suite, root);
    }

    /** Finds the snapshot at whose position the command starts to follow. */
    private Optional<Digest> root(final FollowedStore followed, final Suite suite) {
        return roots.stream()
                .findFirst()
                .map(
                        new Snapshots(followed, () -> followed.roots().keySet(), kernels(), suite.digestAlgorithm())
                                ::findRoot);
    }

    private Collection<Digest> wanted(final StoreSources.Source first, final Suite suite) {
        final Snapshots snapshots = first.frames() instanceof final DistributedCAM store
                ? new Snapshots(store, kernels(), suite.digestAlgorithm()) // its ledger has the names
                : new Snapshots(first.frames(), first::roots, kernels(), suite.digestAlgorithm());
        return roots.isEmpty()
                ? first.roots()
                : roots.stream().map(snapshots::findRoot).toList();
    }

    private static void requireAny(final Collection<Digest> wanted, final StoreSources sources) {
        FrameSourceException failure = null;
        try (Arena arena = Arena.ofConfined()) {
            for (final Digest root : wanted) {
                final long digest = StoredPath.write(root, arena);
                for (final FrameSource source : sources.frames()) {
                    try {
                        if (source.get(digest) != FrameSource.NOT_FOUND) {
                            return;
                        }
                    } catch (final FrameSourceException e) { // another source may have the frame
                        failure = failure == null ? e : failure;
                    }
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
        throw new CommandFailure("frame " + wanted.iterator().next()
                + ": missing in all sources. List the roots of a source: venation store ls --store DIR");
    }

    private StoreReconciliation.Result reconcile(
            final MappedFrameStore store,
            final StoreSources sources,
            final StoreSources.Source first,
            final DigestAlgorithm digestAlgorithm,
            final FetchListener listener) {
        return first.frames() instanceof final StoreClient peer
                ? StoreReconciliation.run(store, peer, sources.frames(), kernels(), digestAlgorithm, listener)
                : StoreReconciliation.run(
                        store, (LocalView) first.frames(), sources.frames(), kernels(), digestAlgorithm, listener);
    }

    private int sync(
            final StoreSources sources,
            final StoreSources.Source first,
            final Suite suite,
            final Collection<Digest> wanted)
            throws IOException {
        final long totalBytes = roots.isEmpty() ? first.length() : -1; // a root can be any part of the store
        FetchResult sum = new FetchResult(0, 0, 0, 0, 0);
        StoreReconciliation.Result reconciled = null;
        long complete = 0;
        try (RootedStore store = NodeKeyOption.isAddress(target)
                        ? nodeKey.connect(console(), target.toString())
                        : stores().open(target, suite);
                Progress progress = Progress.of(console(), "synced", totalBytes, json())) {
            final FetchListener listener = new Faults(sources, progress);
            if (all) {
                reconciled = reconcile((MappedFrameStore) store, sources, first, suite.digestAlgorithm(), listener);
                sum = reconciled.frames();
            }
            final ReplicaFetch fetch =
                    new ReplicaFetch(store, kernels(), suite.digestAlgorithm(), sources.frames(), listener);
            for (final Digest root : wanted) {
                final FetchResult result =
                        store instanceof final DistributedCAM nodes ? publish(fetch, root, nodes) : fetch.fetch(root);
                complete += result.isComplete() ? 1 : 0;
                sum = sum.plus(result);
            }
        }
        report(sources, wanted.size(), complete, sum, reconciled, sources.seconds());
        return sum.isComplete() ? VenationMain.EXIT_OK : VenationMain.EXIT_FAILURE;
    }

    /** Copies a root into a network, and gives a snapshot its name there. Fails if another snapshot has this name. */
    private FetchResult publish(final ReplicaFetch fetch, final Digest root, final DistributedCAM store) {
        final FetchResult result = fetch.follow(root, null);
        store.force();
        if (result.isComplete() && !pin(store, root)) {
            throw new CommandFailure(root + ": a frame is missing. Try again");
        }
        return result;
    }

    private boolean pin(final DistributedCAM store, final Digest root) {
        try (Arena arena = Arena.ofConfined()) {
            final long digest = StoredPath.write(root, arena);
            final long frame = store.get(digest);
            if (frame == FrameSource.NOT_FOUND) {
                return false;
            }
            final Snapshot snapshot = RootKind.of(frame) == RootKind.DIRECTORY
                    ? Snapshots.read(store, kernels(), DigestAlgorithm.BLAKE3, root)
                    : null;
            if (snapshot == null) {
                return store.pin(digest);
            }
            new SnapshotWriter(store, kernels(), DigestAlgorithm.BLAKE3).requireValid(snapshot.name());
            return root.equals(store.names().orElseThrow().get(snapshot.name()))
                    || store.pinSnapshot(digest, snapshot.name(), false);
        }
    }

    private void report(
            final StoreSources sources,
            final int rootCount,
            final long complete,
            final FetchResult sum,
            final StoreReconciliation.Result reconciled,
            final double seconds) {
        final Traffic traffic = sources.traffic();
        if (!json()) {
            final String crossed = traffic == null
                    ? ""
                    : String.format(
                            Locale.ROOT, "%,d round trips, %s, ", traffic.roundTrips(), Amount.of(traffic.wireBytes()));
            console()
                    .line(String.format(
                            Locale.ROOT,
                            "%,d of %,d roots complete, %s fetched (%s), %,d shared, %,d missing, %,d malformed,"
                                    + " %s%.3f s%s",
                            complete,
                            rootCount,
                            Amount.frames(sum.fetched()),
                            Amount.of(sum.fetchedBytes()),
                            sum.shared(),
                            sum.missing(),
                            sum.malformed(),
                            crossed,
                            seconds,
                            Traffic.pathText(traffic)));
            return;
        }
        record Copied(
                int roots, long rootsComplete, @Json.Inline FetchedFrames frames, long bytesShared) {}
        record Messages(int messages, long messageBytes) {}
        final Copied copied = new Copied(rootCount, complete, FetchedFrames.of(sum), sum.sharedBytes());
        final Messages messages =
                reconciled == null ? null : new Messages(reconciled.messages(), reconciled.messageBytes());
        console().line(Json.merged(copied, messages, traffic, Map.of("seconds", seconds)));
    }

    /** Prints each missing, damaged or malformed frame. */
    private final class Faults implements FetchListener {
        private final StoreSources sources;
        private final Progress progress;

        Faults(final StoreSources sources, final Progress progress) {
            this.sources = sources;
            this.progress = progress;
        }

        @Override
        public void onRejected(final Digest digest, final int index) {
            console().error("frame " + digest + ": damaged in " + sources.name(index));
        }

        @Override
        public void onSourceFailed(final int index, final String reason) {
            console().error(reason + ". The command continues with the other sources");
        }

        @Override
        public void onMissing(final Digest digest) {
            console().error("frame " + digest + ": missing");
        }

        @Override
        public void onMalformed(final Digest digest, final FrameFault fault) {
            console().error("frame " + digest + ": " + fault.sentence());
        }

        @Override
        public void onProgress(final long bytes) {
            progress.accept(bytes);
        }
    }
}
