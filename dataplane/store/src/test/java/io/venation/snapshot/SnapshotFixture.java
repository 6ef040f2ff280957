package io.venation.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.graph.NodeVisitor;
import io.venation.graph.internal.DigestSet;
import io.venation.graph.internal.FrameReference;
import io.venation.graph.internal.RootWalk;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.object.ByteName;
import io.venation.object.DirectoryEntry;
import io.venation.object.FrameFault;
import io.venation.object.ObjectReader;
import io.venation.object.ObjectWriter;
import io.venation.object.ReferenceKind;
import io.venation.object.internal.DirectoryWriter;
import io.venation.receipt.Digest;
import io.venation.store.FrameSource;
import io.venation.store.FrameStore;
import io.venation.store.LocalStore;
import io.venation.store.MappedFrameStore;
import io.venation.store.MemoryFrameStore;
import io.venation.store.StoreListener;
import io.venation.store.StoreOptions;
import io.venation.tree.TreeCursor;
import io.venation.tree.TypedValue;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/** Creates random directories in memory, sources with faults, and targets on disk. */
public final class SnapshotFixture implements AutoCloseable {
    public static final Instant TIME = Instant.ofEpochSecond(1_700_000_000, 5);

    public final FrameKernels kernels = Kernels.select();
    public final MemoryFrameStore source = new MemoryFrameStore(kernels, DigestAlgorithm.BLAKE3);
    private final Arena arena = Arena.ofShared();
    public final long digest = arena.allocate(DigestSet.DIGEST_LENGTH, 64).address();
    public final long scratch = arena.allocate(LatticeFrame.LENGTH, 64).address();

    public MappedFrameStore open(final Path directory) throws IOException {
        return MappedFrameStore.open(
                directory, kernels, StoreOptions.DEFAULT.withSegmentSlots(256), StoreListener.NONE);
    }

    /** Creates a directory with up to six entries and up to three levels. Some files are equal, some are long. */
    public Digest directory(final SplittableRandom random, final int depth) {
        return put(source, entries(random, depth));
    }

    List<DirectoryEntry> entries(final SplittableRandom random, final int depth) {
        final List<DirectoryEntry> entries = new ArrayList<>();
        for (int i = random.nextInt(1, 7); i > 0; i--) {
            final ByteName name = ByteName.of("n" + (9 - i));
            switch (random.nextInt(depth > 0 ? 4 : 3)) {
                case 0 -> entries.add(file(name, bytes(random.nextInt(4), random.nextInt(3) * 20_000)));
                case 1 -> entries.add(file(name, bytes(random.nextLong(), random.nextInt(400_000))));
                case 2 -> entries.add(new DirectoryEntry.Link(name, TIME, ByteName.of("to" + random.nextInt())));
                default -> {
                    final List<DirectoryEntry> below = entries(random, depth - 1);
                    entries.add(new DirectoryEntry.Directory(name, 0755, TIME, below.size(), put(source, below)));
                }
            }
        }
        return entries;
    }

    public DirectoryEntry.File file(final ByteName name, final byte[] bytes) {
        return new DirectoryEntry.File(name, 0644, TIME, bytes.length, write(source, bytes));
    }

    public static byte[] bytes(final long seed, final int length) {
        final byte[] bytes = new byte[length];
        new SplittableRandom(seed).nextBytes(bytes);
        return bytes;
    }

    public static Digest write(final FrameStore store, final byte[] bytes) {
        final ObjectWriter writer = new ObjectWriter(store);
        writer.write(bytes, 0, bytes.length);
        return writer.finish();
    }

    public static Digest put(final FrameStore store, final List<DirectoryEntry> entries) {
        final DirectoryWriter writer = new DirectoryWriter(store);
        entries.forEach(writer::add);
        return writer.finish();
    }

    /** Returns all frames reachable from a root. None of them may be damaged. */
    public Set<Digest> reachable(final FrameSource from, final Digest root) {
        final Set<Digest> found = new HashSet<>();
        new RootWalk(from, kernels, DigestAlgorithm.BLAKE3).walk(root, new NodeVisitor() {
            @Override
            public void onNode(final long nodeDigest, final long frame, final FrameReference node) {
                found.add(node.digest());
            }

            @Override
            public void onChunk(final long chunkDigest, final int length) {
                found.add(Digest.read(chunkDigest));
            }

            @Override
            public void onDamage(final Digest address, final FrameFault fault) {
                throw new AssertionError(address + ": " + fault);
            }
        });
        return found;
    }

    public byte[] read(final FrameSource from, final Digest file) {
        final ObjectReader reader = ObjectReader.verifying(from, kernels, DigestAlgorithm.BLAKE3);
        reader.open(file);
        try (Arena room = Arena.ofConfined()) {
            final int length = (int) reader.length();
            final long target = room.allocate(Math.max(1, length), 64).address();
            final byte[] bytes = new byte[(int) reader.read(0, target, length)];
            OffHeap.get(target, bytes, 0, bytes.length);
            return bytes;
        }
    }

    /** Returns the bytes of a typed value, or of the file to which it refers. */
    byte[] valueOf(final FrameSource from, final TreeCursor entry) {
        if (TypedValue.kind(entry.value()) == ReferenceKind.FILE) {
            return read(from, TypedValue.root(entry.value()));
        }
        final byte[] bytes = new byte[entry.valueLength() - TypedValue.BYTES_OFFSET];
        OffHeap.get(entry.value() + TypedValue.BYTES_OFFSET, bytes, 0, bytes.length);
        return bytes;
    }

    boolean contains(final LocalStore store, final Digest address) {
        address.write(digest);
        return store.contains(digest);
    }

    /** Puts a frame of the source into a store. */
    public void give(final LocalStore store, final Digest address) {
        address.write(digest);
        store.put(source.get(digest), LatticeFrame.LENGTH, 1, digest);
    }

    /** Returns a source that lacks some frames and flips a bit in others. */
    public FrameSource without(final Set<Digest> lacking, final Set<Digest> lying) {
        return wanted -> {
            final Digest address = Digest.read(wanted);
            final long frame = source.get(wanted);
            if (lacking.contains(address) || frame == FrameSource.NOT_FOUND) {
                return FrameSource.NOT_FOUND;
            }
            OffHeap.copy(frame, scratch, LatticeFrame.LENGTH);
            if (lying.contains(address)) {
                OffHeap.putU8(scratch + 12_287, OffHeap.getU8(scratch + 12_287) ^ 128);
            }
            return scratch;
        };
    }

    /** Checks that each frame of a target is a frame of the source. */
    public void assertNothingBad(final LocalStore target, final String message) {
        target.forEach((frameDigest, receipt, frame) -> {
            final long original = source.get(frameDigest);
            assertTrue(original != FrameSource.NOT_FOUND, message);
            for (int offset = 0; offset < LatticeFrame.LENGTH; offset += Long.BYTES) {
                assertEquals(OffHeap.getU64(original + offset), OffHeap.getU64(frame + offset), message);
            }
        });
    }

    public static <T> Set<T> some(final SplittableRandom random, final Set<T> of, final double share) {
        final Set<T> some = new HashSet<>();
        for (final T each : of) {
            if (random.nextDouble() < share) {
                some.add(each);
            }
        }
        return some;
    }

    @Override
    public void close() {
        source.close();
        arena.close();
    }
}
