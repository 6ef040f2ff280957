package io.venation.bench.internal.store;

import io.venation.bench.internal.measure.Check;
import io.venation.bench.internal.measure.Figure;
import io.venation.bench.internal.measure.Figures;
import io.venation.bench.internal.measure.Machine;
import io.venation.bench.internal.measure.RoundsCommand;
import io.venation.cli.internal.process.Interruption;
import io.venation.frame.LatticeFrame;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.nativehash.internal.ProcessDirectory;
import io.venation.store.FrameStore;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.agrona.IoUtil;
import org.lmdbjava.EnvFlags;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Compares the store of this project with RocksDB, LMDB and a plain file: {@code venation bench store}. */
@Command(
        name = "store",
        description = "Measure how fast frames are stored and found: Venation, RocksDB, LMDB and a plain file.",
        footer = {
            "",
            "The frames contain random bytes.",
            "",
            "Variants:",
            "  store            Venation: computes the digest and receipt of each frame",
            "  store-verified   Venation: gets the digests and receipts from the caller",
            "  peer:…           another library: gets the digests from the caller",
            "  peer:file        a plain file: finds frames by position, has no index",
            "  sparse           the index of Venation alone: has no frame contents",
            "",
            "Operations:",
            "  put              store frames that survive the end of the process, but",
            "                   not a loss of power",
            "  put hashed       compute the digests for the other library, then put",
            "  put group        put, with an fsync every --interval-ms and at the end",
            "  put present      put frames that are already stored",
            "  get              find a frame and read its first 8 bytes; Venation and",
            "                   LMDB return a view, the others a copy",
            "  get verified     find a frame and hash it"
        })
public final class BenchStoreCommand extends RoundsCommand {
    private static final String STORE = "store";
    private static final String VERIFIED = "store-verified";
    private static final String DAMAGED = "a stored frame does not match its digest";
    private static final String PEER = "peer:";
    private static final String FILE = PEER + "file";
    private static final int LOOKUPS = 1_000_000;
    private static final long MEBIBYTE = 1 << 20;

    @Option(names = "--dir", paramLabel = "DIR", description = "Folder for the files (default: the temporary folder).")
    private Path directory = Path.of(System.getProperty("java.io.tmpdir"));

    @Option(
            names = "--mib",
            paramLabel = "N",
            defaultValue = "128",
            description = "Total size of the frames (default ${DEFAULT-VALUE} MiB, at most 2,047).")
    private int mebibytes;

    @Option(
            names = "--batch",
            paramLabel = "N",
            defaultValue = "16",
            description = "Number of frames per put and per batched get (default ${DEFAULT-VALUE}, at most 64).")
    private int batch;

    @Option(
            names = "--interval-ms",
            paramLabel = "N",
            defaultValue = "50",
            description = "Time between the fsyncs of `put group` (default ${DEFAULT-VALUE} ms).")
    private int intervalMs;

    @Option(
            names = "--index-entries",
            paramLabel = "N",
            defaultValue = "200000",
            description = "Frames in the sparse store (default ${DEFAULT-VALUE}). Each uses about 360 bytes of disk.")
    private int indexEntries;

    @Option(
            names = "--file-mib",
            paramLabel = "N",
            defaultValue = "64",
            description = "Size of the file that is stored twice (default ${DEFAULT-VALUE} MiB).")
    private int fileMebibytes;

    private final MemorySegment computedKeys =
            Arena.ofAuto().allocate((long) FrameStore.MAX_COUNT * StoreFrames.KEY_LENGTH, Long.BYTES);
    private final Figures<Operation> figures = new Figures<>();
    /** Further fields of some rows, such as a size, from the last round. */
    private final Map<Operation, Map<String, Object>> details = new HashMap<>();

    private final Map<String, FrameKeeper.Opener> keepers = new LinkedHashMap<>();

    /** Called by picocli. */
    public BenchStoreCommand() {
        super(5);
    }

    @Override
    protected void run() throws IOException, InterruptedException {
        final int frameCount = (int) (mebibytes * MEBIBYTE / LatticeFrame.LENGTH);
        if (mebibytes < 1
                || frameCount > StoreFrames.MAX_COUNT
                || batch < 1
                || batch > FrameStore.MAX_COUNT
                || intervalMs < 1
                || indexEntries < 1
                || fileMebibytes < 1
                || rounds < 1) {
            throw new ParameterException(
                    spec.commandLine(), "all numbers must be at least 1, --mib at most 2047, --batch at most 64");
        }
        final FrameKernels kernels = Kernels.select();
        Interruption.defer();
        try (ProcessDirectory directories = ProcessDirectory.create(directory);
                StoreFrames frames = new StoreFrames(frameCount, kernels);
                SparseIndex sparse = new SparseIndex(directories.path().resolve("sparse"), kernels, indexEntries);
                FileInsertion insertion = new FileInsertion(fileMebibytes * MEBIBYTE, kernels)) {
            final Path folder = directories.path();
            addKeepers(frames, kernels);
            sparse.open();
            sparse.fill();
            sparse.closeStore();
            figures.measure(1, rounds, _ -> {
                hash(frames, kernels);
                for (final String variant : keepers.keySet()) {
                    keep(variant, folder.resolve("kept"), frames);
                    if (variant.startsWith(PEER)) {
                        keepHashed(variant, folder.resolve("kept"), frames, kernels);
                    }
                }
                for (final String variant : keepers.keySet()) {
                    group(variant, folder.resolve("kept"), frames);
                }
                find(sparse);
                insert(folder.resolve("objects"), insertion);
            });
        }
        report();
    }

    private void addKeepers(final StoreFrames frames, final FrameKernels kernels) {
        final StoreCheck check = new StoreCheck(frames, kernels);
        keepers.put(STORE, folder -> new MappedKeeper(folder, frames, kernels, true));
        keepers.put(VERIFIED, folder -> new MappedKeeper(folder, frames, kernels, false));
        keepers.put("peer:rocksdb", folder -> new RocksKeeper(folder, frames, check, false));
        keepers.put("peer:rocksdb-blobs", folder -> new RocksKeeper(folder, frames, check, true));
        keepers.put("peer:lmdb", folder -> new LmdbKeeper(folder, frames, check, EnvFlags.MDB_NOSYNC));
        keepers.put(
                "peer:lmdb-writemap",
                folder -> new LmdbKeeper(folder, frames, check, EnvFlags.MDB_NOSYNC, EnvFlags.MDB_WRITEMAP));
        keepers.put(FILE, folder -> new FileKeeper(folder, frames, check));
    }

    /** Measures hashing alone, which is the first step of a put into the store. */
    private void hash(final StoreFrames frames, final FrameKernels kernels) {
        time("hash", "blake3", frames.count(), LatticeFrame.LENGTH, () -> {
            for (int first = 0; first < frames.count(); first += batch) {
                hash(frames, kernels, first, Math.min(batch, frames.count() - first));
            }
        });
    }

    private void hash(final StoreFrames frames, final FrameKernels kernels, final int first, final int count) {
        final long keys = computedKeys.address();
        kernels.digests(
                DigestAlgorithm.BLAKE3, frames.frame(first), LatticeFrame.LENGTH, count, keys, StoreFrames.KEY_LENGTH);
        Check.that(
                StoreCheck.isEqual(keys, frames.key(first), (long) count * StoreFrames.KEY_LENGTH),
                "a computed digest is wrong");
    }

    /**
     * Measures another library with the same work as a put into the store, except for the receipts: it computes the
     * digests with the kernels of this project, and then stores the frames.
     */
    private void keepHashed(
            final String variant, final Path folder, final StoreFrames frames, final FrameKernels kernels)
            throws IOException, InterruptedException {
        Machine.settle();
        try (FrameKeeper keeper = keepers.get(variant).open(folder)) {
            time("put hashed", variant, frames.count(), LatticeFrame.LENGTH, () -> {
                for (int first = 0; first < frames.count(); first += batch) {
                    final int count = Math.min(batch, frames.count() - first);
                    hash(frames, kernels, first, count);
                    keeper.put(first, count);
                }
            });
        }
        IoUtil.delete(folder.toFile(), false);
    }

    /** Stores all frames, reads them, closes the storage and opens it again. */
    private void keep(final String variant, final Path folder, final StoreFrames frames)
            throws IOException, InterruptedException {
        final int count = frames.count();
        Machine.settle();
        try (FrameKeeper keeper = keepers.get(variant).open(folder)) {
            time("put", variant, count, LatticeFrame.LENGTH, () -> putAll(keeper, count));
            if (!variant.equals(FILE)) {
                final int hashedLength = variant.equals(STORE) ? LatticeFrame.LENGTH : 0;
                time("put present", variant, count, hashedLength, () -> putAllAgain(keeper, count));
            }
            if (!variant.equals(VERIFIED)) {
                time("get", variant, count, 0, () -> {
                    for (int i = 0; i < count; i++) {
                        StoreCheck.sameStart(keeper.get(frames.at(i), 0), frames.frame(frames.at(i)));
                    }
                });
                time("get verified", variant, count, LatticeFrame.LENGTH, () -> {
                    for (int i = 0; i < count; i++) {
                        Check.that(keeper.getVerified(frames.at(i), 1), DAMAGED);
                    }
                });
                time("get verified batch", variant, count, LatticeFrame.LENGTH, () -> {
                    for (int first = 0; first < count; first += batch) {
                        Check.that(keeper.getVerified(first, Math.min(batch, count - first)), DAMAGED);
                    }
                });
            }
        }
        if (!variant.equals(VERIFIED) && !variant.equals(FILE)) {
            open(variant, folder, frames);
        }
        IoUtil.delete(folder.toFile(), false);
    }

    private void open(final String variant, final Path folder, final StoreFrames frames) {
        final FrameKeeper[] opened = new FrameKeeper[1];
        time("open", variant, 1, 0, () -> opened[0] = keepers.get(variant).open(folder));
        try (FrameKeeper keeper = opened[0]) {
            StoreCheck.sameStart(keeper.get(frames.at(0), 0), frames.frame(frames.at(0)));
        }
    }

    private void putAll(final FrameKeeper keeper, final int frameCount) {
        for (int first = 0; first < frameCount; first += batch) {
            keeper.put(first, Math.min(batch, frameCount - first));
        }
    }

    private void putAllAgain(final FrameKeeper keeper, final int frameCount) {
        int present = 0;
        for (int first = 0; first < frameCount; first += batch) {
            present += keeper.putAgain(first, Math.min(batch, frameCount - first));
        }
        Check.that(present == frameCount, "a stored frame is missing");
    }

    /** Stores all frames while another thread calls fsync at intervals. The measurement ends after the last fsync. */
    private void group(final String variant, final Path folder, final StoreFrames frames)
            throws IOException, InterruptedException {
        Machine.settle();
        final CountDownLatch isAllPut = new CountDownLatch(1);
        try (FrameKeeper keeper = keepers.get(variant).open(folder)) {
            final Thread commit = Thread.ofPlatform().name("commit").start(() -> forceUntil(isAllPut, keeper));
            try {
                time("put group", variant, frames.count(), LatticeFrame.LENGTH, () -> {
                    putAll(keeper, frames.count());
                    keeper.force();
                });
            } finally {
                isAllPut.countDown();
                commit.join();
            }
        }
        IoUtil.delete(folder.toFile(), false);
    }

    private void forceUntil(final CountDownLatch isAllPut, final FrameKeeper keeper) {
        try {
            while (!isAllPut.await(intervalMs, TimeUnit.MILLISECONDS)) {
                keeper.force();
            }
        } catch (final InterruptedException e) {
            throw new IllegalStateException(e); // no thread interrupts this one
        }
    }

    /** Opens the sparse store after a crash and after a regular close, and looks up frames. */
    private void find(final SparseIndex sparse) {
        final Operation crashed = time("open after crash", "sparse", 1, 0, sparse::openAfterCrash);
        sparse.closeStore();
        final Operation opened = time("open", "sparse", 1, 0, sparse::open);
        time("get", "sparse", LOOKUPS, 0, () -> sparse.find(LOOKUPS));
        time("get absent", "sparse", LOOKUPS, 0, () -> sparse.miss(LOOKUPS));
        details(crashed).put("index_entries", indexEntries);
        details(opened).put("index_entries", indexEntries);
        details(opened).put("index_bytes_per_frame", (double) sparse.indexBytes() / indexEntries);
        sparse.closeStore();
    }

    private void insert(final Path folder, final FileInsertion insertion) {
        insertion.open(folder);
        time("object", "put", 1, insertion.length(), insertion::put);
        final Operation inserted = time("object", "1 KiB inserted", 1, insertion.length(), insertion::putInserted);
        insertion.check();
        details(inserted).put("frames_shared_percent", insertion.sharedPercent());
        insertion.closeStore();
        IoUtil.delete(folder.toFile(), false);
    }

    private Operation time(
            final String what, final String variant, final int count, final long bytesEach, final Runnable work) {
        final Operation operation = new Operation(what, variant, count, bytesEach);
        operation.time(figures, work);
        return operation;
    }

    private Map<String, Object> details(final Operation operation) {
        return details.computeIfAbsent(operation, _ -> new LinkedHashMap<>());
    }

    private void report() {
        output.line("%s", Machine.describe());
        output.line(
                "%,d MiB of frames of 12,288 bytes, %d per put, %d rounds, fsync every %d ms in `put group`",
                mebibytes, batch, rounds, intervalMs);
        output.line(
                "%-32s %8s %15s %13s %25s %12s %8s",
                "", "GB/s", "min..max", "per second", "min..max", "ns each", "B each");
        final Map<String, List<String>> linesByWhat = new TreeMap<>();
        figures.forEach((operation, _) -> {
            output.row(operation.what(), operation.variant(), operation.fields(figures), details(operation));
            linesByWhat
                    .computeIfAbsent(operation.what(), _ -> new ArrayList<>())
                    .add(line(operation));
        });
        linesByWhat.values().forEach(lines -> lines.forEach(line -> output.line("%s", line)));
    }

    private String line(final Operation operation) {
        final Figure ns = figures.get(operation);
        final StringBuilder line = new StringBuilder("%-32s ".formatted(operation.what() + ' ' + operation.variant()));
        line.append(
                operation.bytesEach() == 0
                        ? " ".repeat(24)
                        : format("%8.3f %7.3f..%-6.3f", ns.rate((double) operation.bytesEach())));
        line.append(format(" %,13.0f %,12.0f..%-,11.0f", ns.rate(1e9)));
        line.append(String.format(Locale.ROOT, " %,12.0f %8.1f", ns.median(), operation.allocated(figures)));
        details(operation)
                .forEach((field, value) -> line.append(
                        String.format(Locale.ROOT, value instanceof Double ? "  %s %.2f" : "  %s %s", field, value)));
        return line.toString();
    }

    private static String format(final String format, final Figure.Range range) {
        return String.format(Locale.ROOT, format, range.median(), range.min(), range.max());
    }
}
