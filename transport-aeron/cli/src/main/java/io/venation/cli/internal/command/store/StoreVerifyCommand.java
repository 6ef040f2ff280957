package io.venation.cli.internal.command.store;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.option.NetworkOption;
import io.venation.cli.internal.option.ReceivePortOption;
import io.venation.cli.internal.option.StoreOpener;
import io.venation.cli.internal.option.StoredPath;
import io.venation.cli.internal.process.Progress;
import io.venation.cli.internal.process.RawText;
import io.venation.cli.internal.process.Signals;
import io.venation.cli.internal.text.Amount;
import io.venation.cli.internal.text.Json;
import io.venation.frame.LatticeFrame;
import io.venation.graph.NodeVisitor;
import io.venation.graph.internal.FrameReference;
import io.venation.graph.internal.RootWalk;
import io.venation.host.DistributedCAM;
import io.venation.host.NetworkCheck;
import io.venation.object.ByteName;
import io.venation.object.FrameFault;
import io.venation.object.ObjectFault;
import io.venation.receipt.Digest;
import io.venation.receipt.Suite;
import io.venation.replica.FetchListener;
import io.venation.replica.internal.ReplicaFetch;
import io.venation.security.NodeId;
import io.venation.snapshot.Snapshot;
import io.venation.snapshot.Snapshots;
import io.venation.snapshot.internal.DamagedPaths;
import io.venation.store.FrameSource;
import io.venation.store.MappedFrameStore;
import io.venation.store.Scrub;
import io.venation.store.StoreReader;
import io.venation.store.StoreView;
import io.venation.store.internal.VerifyingSource;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Implements {@code venation store verify}. */
@Command(
        name = "verify",
        description =
                "Verify all frames and records of a store, check that no frame reachable from a root is missing, and"
                        + " list the damaged files. The exit code is 1 if anything was damaged or missing; with"
                        + " --repair-from, only if something still is.",
        footer = {
            "",
            "In a read-only directory, only the frames and the roots are verified.",
            "",
            "For HOST:PORT, each node of the network verifies its copies of all frames that are reachable from the roots,"
                    + " and replaces the damaged ones. The exit code is 1 if a frame has no undamaged copy.",
            "",
            "Examples:",
            "  venation store verify --store /srv/store",
            "  venation store verify --store /srv/store --repair-from 10.0.0.2:40913",
            "  venation store verify --store 10.0.0.5:40920"
        })
public final class StoreVerifyCommand extends SingleStoreCommand implements StoreOpener.DamageListener {
    private static final long WAIT_NS = TimeUnit.MILLISECONDS.toNanos(1);
    /** Maximum number of paths to list. A single frame can be part of very many files. */
    private static final int PATH_LIMIT = 1_000;

    @Option(
            names = "--rate",
            paramLabel = "MB",
            description = "Maximum rate in megabytes per second (default: unlimited).")
    private Long megabytesPerSecond;

    @Option(
            names = "--repair-from",
            paramLabel = "SOURCE",
            description = "Copy damaged and missing frames from this store: " + StoreSources.NAMES
                    + ". Damaged records need no source, because the store has a copy of each.")
    private String repairSource;

    @Option(
            names = "--trust-roots",
            description =
                    "Confirm that the listed roots are complete. 'store sweep' needs this after roots may have been"
                            + " lost with a damaged journal.")
    private boolean areRootsTrusted;

    @Mixin
    private ReceivePortOption receivePort;

    @Mixin
    private NetworkOption network;

    /** Frames that are still damaged or missing. */
    private final Map<Digest, Damage> damaged = new LinkedHashMap<>();
    /** Frames that were repaired, or whose records were. */
    private final Set<Digest> repairedFrames = new LinkedHashSet<>();
    /** Damage in the store's own files, which the store has repaired when it was opened. */
    private final List<DamagedFile> records = new ArrayList<>();

    private final List<DamagedPath> paths = new ArrayList<>();
    private int repaired;
    private boolean mayLackRoots;

    /** Describes the fault of a frame, and the roots from which the frame is reachable. */
    private record Damage(Digest digest, String fault, List<Digest> roots) {}

    private record DamagedFile(Path file, String fault, Digest digest) {}

    private record DamagedPath(String snapshot, Digest root, String path, String state) {}

    private record Report(long frames, int roots, Collection<Damage> damaged, List<DamagedPath> paths, boolean isOk) {}

    @Override
    protected int run() throws IOException {
        if (megabytesPerSecond != null && megabytesPerSecond <= 0) {
            throw new ParameterException(spec().commandLine(), "--rate=" + megabytesPerSecond + ": must be above 0");
        }
        if (isNetwork()) {
            return verifyNetwork();
        }
        final Suite suite = suite();
        if (repairSource == null && !areRootsTrusted && !Files.isWritable(directory())) {
            if (megabytesPerSecond != null) {
                throw new ParameterException(spec().commandLine(), "--rate: needs a writable directory");
            }
            console()
                    .error(directory() + ": is read-only. Only its frames and roots are verified, not its journal and"
                            + " index");
            try (StoreReader store = stores().reader(directory())) {
                return verify(store, suite);
            }
        }
        final long frames;
        final int roots;
        try (StoreSources sources = new StoreSources(this, receivePort, network)) {
            final StoreSources.Source source = repairSource == null ? null : sources.open(repairSource);
            sources.requireFit(directory(), suite);
            try (MappedFrameStore store = stores().openChecked(directory(), suite)) {
                roots = store.roots().size();
                if (areRootsTrusted && store.mayLackRoots()) {
                    store.trustRoots();
                }
                mayLackRoots = store.mayLackRoots();
                if (source != null) {
                    store.repairFrom(source.frames());
                }
                scrub(store);
                if (source != null) {
                    fetch(store, source.frames(), suite);
                }
                frames = store.frameCount();
                followRoots(store, suite);
            }
        }
        return report(frames, roots);
    }

    /** Lets the nodes of a network verify and repair their copies. */
    private int verifyNetwork() throws IOException {
        if (repairSource != null || areRootsTrusted || megabytesPerSecond != null) {
            throw new ParameterException(
                    spec().commandLine(),
                    "--rate, --repair-from and --trust-roots need the directory of a store. The nodes of a network"
                            + " repair their frames");
        }
        final NetworkCheck.Result result;
        try (DistributedCAM store = connect()) {
            try (Progress progress = Progress.of(console(), "verified", -1, json())) {
                result = store.verify(new NetworkCheck.Listener() {
                    @Override
                    public void onProgress(final long frameCount) {
                        progress.accept(frameCount * LatticeFrame.LENGTH);
                    }

                    @Override
                    public void onDamage(final Digest frame, final FrameFault fault, final Digest root) {
                        add(frame, fault.sentence(), root);
                    }
                });
            }
            namePaths(store, Suite.DEFAULT);
        }
        result.missing()
                .forEach((node, count) ->
                        console().error("node " + node + ": " + Amount.frames(count) + " missing or damaged"));
        result.silent().forEach(node -> console().error("node " + node + ": does not answer"));
        if (json()) {
            record Copies(Map<NodeId, Long> missingCopies, Set<NodeId> silentNodes) {}
            final Report report =
                    new Report(result.frameCount(), result.rootCount(), damaged.values(), paths, damaged.isEmpty());
            console().line(Json.merged(report, new Copies(result.missing(), result.silent())));
        } else {
            console()
                    .line(Amount.frames(result.frameCount()) + ", " + result.rootCount() + " roots, " + damaged.size()
                            + " damaged");
        }
        return damaged.isEmpty() ? VenationMain.EXIT_OK : VenationMain.EXIT_FAILURE;
    }

    /** Verifies a store in a read-only directory, and repairs nothing. */
    private int verify(final StoreReader store, final Suite suite) {
        mayLackRoots = store.mayLackRoots();
        final VerifyingSource verifying = new VerifyingSource(store, kernels(), suite.digestAlgorithm());
        store.forEach((key, _, _) -> {
            if (verifying.get(key) == FrameSource.NOT_FOUND) {
                onDamaged(Digest.read(key), false);
            }
        });
        followRoots(store, suite);
        return report(store.frameCount(), store.roots().size());
    }

    private void followRoots(final StoreView store, final Suite suite) {
        final RootWalk walk = RootWalk.trusting(store);
        store.roots().keySet().forEach(root -> walk.walk(root, new Damages(root)));
        namePaths(store, suite);
    }

    private int report(final long frames, final int roots) {
        final boolean isWhole = damaged.isEmpty() && !mayLackRoots && (repaired == 0 || repairSource != null);
        if (mayLackRoots) {
            console().error(directory() + ": " + StoreSweepCommand.LOST_ROOTS + directory());
        }
        if (json()) {
            record Repairs(int repaired, List<DamagedFile> records) {}
            final Report report = new Report(frames, roots, damaged.values(), paths, isWhole);
            console().line(Json.merged(report, new Repairs(repaired, records)));
        } else {
            console()
                    .line(Amount.frames(frames) + ", " + roots + " roots, "
                            + (repairSource == null && repaired == 0 ? "" : repaired + " repaired, ") + damaged.size()
                            + " damaged");
        }
        return isWhole ? VenationMain.EXIT_OK : VenationMain.EXIT_FAILURE;
    }

    private void scrub(final MappedFrameStore store) {
        final Scrub scrub = store.scrub(
                megabytesPerSecond == null
                        ? Long.MAX_VALUE
                        : Math.min(megabytesPerSecond, Long.MAX_VALUE / 1_000_000) * 1_000_000);
        while (!scrub.isDone()) {
            Signals.require();
            if (scrub.doWork(System.nanoTime()) == 0 && !scrub.isDone()) {
                LockSupport.parkNanos(WAIT_NS);
            }
        }
    }

    /**
     * Fetches missing frames from the source. This includes frames that the store quarantined while it was opened,
     * before the source was set.
     */
    private void fetch(final MappedFrameStore store, final FrameSource source, final Suite suite) {
        final ReplicaFetch fetch =
                new ReplicaFetch(store, kernels(), suite.digestAlgorithm(), List.of(source), new FetchListener() {
                    @Override
                    public void onProgress(final long bytes) {
                        Signals.require();
                    }
                });
        for (final Digest root : store.roots().keySet()) {
            repaired += Math.toIntExact(fetch.fetch(root).fetched());
        }
        try (Arena arena = Arena.ofConfined()) {
            damaged.keySet()
                    .removeIf(digest -> store.contains(StoredPath.write(digest, arena)) && repairedFrames.add(digest));
        }
    }

    @Override
    protected StoreOpener.DamageListener damageListener() {
        return this;
    }

    /** Records a damaged frame. The store reports it when it is opened or scrubbed. */
    @Override
    public void onDamaged(final Digest digest, final boolean isRepaired) {
        if (isRepaired) {
            repaired++;
            repairedFrames.add(digest);
            StoreOpener.printing(console()).onDamaged(digest, true);
        } else {
            add(digest, ObjectFault.WRONG_ADDRESS.sentence(), null);
        }
    }

    /** Records damage in one of the store's files. The store has already repaired it. */
    @Override
    public void onDamagedFile(final Path file, final String what, final Optional<Digest> frame) {
        repaired++;
        frame.ifPresent(repairedFrames::add);
        records.add(new DamagedFile(file.getFileName(), what, frame.orElse(null)));
        console()
                .error(file + ": " + what
                        + frame.map(digest -> ", belongs to frame " + digest).orElse("") + ": repaired");
    }

    private void add(final Digest digest, final String fault, final Digest root) {
        final Damage damage = damaged.computeIfAbsent(digest, _ -> new Damage(digest, fault, new ArrayList<>()));
        if (root != null) {
            damage.roots.add(root);
        }
        console().error("frame " + digest + ": " + fault + (root == null ? "" : ", below root " + root));
    }

    /** Lists the files with damaged frames, then the files with repaired frames. */
    private void namePaths(final StoreView store, final Suite suite) {
        repairedFrames.removeAll(damaged.keySet());
        if (damaged.isEmpty() && repairedFrames.isEmpty()) {
            return;
        }
        final Map<Digest, Snapshot> snapshots = new HashMap<>();
        new Snapshots(store, kernels(), suite.digestAlgorithm())
                .list()
                .forEach(snapshot -> snapshots.put(snapshot.digest(), snapshot));
        final boolean isComplete = namePaths(store, snapshots, damaged.keySet(), "damaged")
                && namePaths(store, snapshots, repairedFrames, "repaired");
        if (!isComplete) {
            console().error("more files contain damaged frames; only the first " + PATH_LIMIT + " are listed");
        }
    }

    private boolean namePaths(
            final StoreView store,
            final Map<Digest, Snapshot> snapshots,
            final Set<Digest> frames,
            final String state) {
        final DamagedPaths damage = new DamagedPaths(store, frames);
        for (final Digest root : store.roots().keySet()) {
            final Snapshot snapshot = snapshots.get(root);
            final Digest top = snapshot == null ? root : snapshot.root();
            if (!damage.forEach(top, path -> namePath(snapshot, root, path, state))) {
                return false;
            }
        }
        return true;
    }

    private boolean namePath(
            final Snapshot snapshot, final Digest root, final List<ByteName> names, final String state) {
        if (paths.size() == PATH_LIMIT) {
            return false;
        }
        final String path =
                names.stream().map(ByteName::bytes).map(RawText::decode).collect(Collectors.joining("/"));
        paths.add(new DamagedPath(snapshot == null ? null : snapshot.name(), root, path, state));
        console()
                .error((snapshot == null ? "root " + root : "snapshot " + snapshot.name())
                        + (path.isEmpty() ? "" : ": " + path) + ": " + state);
        return true;
    }

    /** Records the damage that a walk from one root finds. */
    private final class Damages implements NodeVisitor {
        private final Digest root;

        Damages(final Digest root) {
            this.root = root;
        }

        @Override
        public void onNode(final long digest, final long frame, final FrameReference node) {
            Signals.require();
        }

        @Override
        public void onDamage(final Digest digest, final FrameFault fault) {
            add(digest, fault.sentence(), root);
        }
    }
}
