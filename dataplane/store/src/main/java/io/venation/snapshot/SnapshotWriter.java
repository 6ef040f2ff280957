package io.venation.snapshot;

import io.venation.frame.LatticeFrame;
import io.venation.graph.NodeVisitor;
import io.venation.graph.RootKind;
import io.venation.graph.internal.DigestSet;
import io.venation.graph.internal.RootWalk;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.object.ByteName;
import io.venation.object.DirectoryEntry;
import io.venation.object.FrameFault;
import io.venation.object.ObjectFault;
import io.venation.object.internal.DirectoryWriter;
import io.venation.receipt.Digest;
import io.venation.store.RootedStore;
import java.lang.foreign.Arena;
import java.lang.ref.Reference;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;

/** Creates snapshots in a store; see {@link Snapshots}. One thread, the store's. Not for the hot path. */
public final class SnapshotWriter {
    private static final int MAX_NAME_LENGTH = 255;

    private final RootedStore store;
    private final FrameKernels kernels;
    private final DigestAlgorithm digestAlgorithm;
    private final Arena arena = Arena.ofAuto();
    private final long digest = arena.allocate(DigestSet.DIGEST_LENGTH, 64).address();
    private final long frame = arena.allocate(LatticeFrame.LENGTH, 64).address();

    /**
     * Creates a writer for a store.
     *
     * @param store           contains the roots and receives the snapshots.
     * @param kernels         of the caller's thread.
     * @param digestAlgorithm of the store's suite.
     */
    public SnapshotWriter(final RootedStore store, final FrameKernels kernels, final DigestAlgorithm digestAlgorithm) {
        this.store = Objects.requireNonNull(store, "store");
        this.kernels = Objects.requireNonNull(kernels, "kernels");
        this.digestAlgorithm = Objects.requireNonNull(digestAlgorithm, "digestAlgorithm");
    }

    /**
     * Checks that a name is valid and not in use.
     *
     * @param name of a new snapshot.
     * @throws SnapshotException if the name is empty, longer than 255 bytes, contains a slash or control characters,
     *                           looks like a digest, or belongs to another snapshot.
     */
    public void requireFree(final String name) {
        requireValid(name);
        if (!named(name).isEmpty()) {
            throw new SnapshotException(inUse(name));
        }
    }

    /**
     * Returns the problem that a name belongs to another snapshot.
     *
     * @param name of both.
     * @return one line for the user.
     */
    public static String inUse(final String name) {
        return "name " + name
                + ": there is a snapshot of that name. Choose another one, or replace it: venation snapshot create --replace";
    }

    private List<Digest> named(final String name) {
        return new Snapshots(store, kernels, digestAlgorithm)
                .list().stream()
                        .filter(snapshot -> snapshot.name().equals(name))
                        .map(Snapshot::digest)
                        .toList();
    }

    /**
     * Checks that a name is valid. It can be in use.
     *
     * @param name for {@link #replace}.
     * @throws SnapshotException if the name is invalid, as for {@link #requireFree}.
     */
    public void requireValid(final String name) {
        if (!Snapshots.LABEL_TEXT.matcher("1 0 " + name).matches()
                || name.getBytes(StandardCharsets.UTF_8).length > MAX_NAME_LENGTH
                || name.contains("/")
                || Snapshots.isDigest(name)) {
            throw new SnapshotException("name " + name + ": must be 1.." + MAX_NAME_LENGTH
                    + " bytes without slashes and control characters, and must not look like a digest");
        }
    }

    /**
     * Creates a snapshot and pins it.
     *
     * @param name    a name that {@link #requireFree} accepts.
     * @param root    root of a file, directory or ordered map in the store.
     * @param created the current time.
     * @return the snapshot.
     * @throws SnapshotException if the name is invalid or in use, or if a frame reachable from the root is missing.
     */
    public Snapshot create(final String name, final Digest root, final Instant created) {
        return create(name, root, OptionalInt.empty(), 0, created);
    }

    /**
     * Creates a snapshot that records the mode of its source, and pins it.
     *
     * @param name    a name that {@link #requireFree} accepts.
     * @param root    root of a file, directory or ordered map in the store.
     * @param topMode mode of that file or directory, 0..07777. Without it, a restore makes the top entry private.
     * @param missingCount entries of the source that the directory {@code root} lacks; 0 if it is complete.
     * @param created the current time.
     * @return the snapshot.
     * @throws SnapshotException if the name is invalid or in use, or if a frame reachable from the root is missing.
     */
    public Snapshot create(
            final String name,
            final Digest root,
            final OptionalInt topMode,
            final long missingCount,
            final Instant created) {
        requireFree(name);
        return write(name, root, topMode, missingCount, created, false);
    }

    /**
     * Creates a snapshot and pins it. Then unpins the earlier snapshot with this name, if there is one.
     *
     * @param name         a name that {@link #requireValid} accepts.
     * @param root         root of a file, directory or ordered map in the store.
     * @param topMode      mode of that file or directory, 0..07777. Without it, a restore makes the top entry private.
     * @param missingCount entries of the source that the directory {@code root} lacks; 0 if it is complete.
     * @param created      the current time.
     * @return the snapshot.
     * @throws SnapshotException if the name is invalid, or if a frame reachable from the root is missing.
     */
    public Snapshot replace(
            final String name,
            final Digest root,
            final OptionalInt topMode,
            final long missingCount,
            final Instant created) {
        requireValid(name);
        final List<Digest> earlier =
                store.names().isPresent() ? List.of() : named(name); // a store that assigns names replaces it itself
        final Snapshot snapshot = write(name, root, topMode, missingCount, created, true);
        for (final Digest each : earlier) {
            each.write(digest);
            while (!each.equals(snapshot.digest()) && store.unpin(digest)) {
                // a root can be pinned several times
            }
        }
        return snapshot;
    }

    private Snapshot write(
            final String name,
            final Digest root,
            final OptionalInt topMode,
            final long missingCount,
            final Instant created,
            final boolean isReplacing) {
        requireComplete(root);
        final RootKind kind = RootKind.of(frame);
        final long length = kind.length(frame);
        final long sequence = store.position();
        final DirectoryWriter writer = new DirectoryWriter(store);
        writer.add(
                switch (kind) {
                    case FILE -> new DirectoryEntry.File(Snapshots.ROOT, topMode.orElse(0644), created, length, root);
                    case DIRECTORY ->
                        new DirectoryEntry.Directory(Snapshots.ROOT, topMode.orElse(0755), created, length, root);
                    case TREE -> new DirectoryEntry.Tree(Snapshots.ROOT, created, length, root);
                    case FRAME ->
                        throw new SnapshotException("root " + root + ": not a file, directory or ordered map");
                },
                missingCount);
        final Instant labelTime = topMode.isPresent() ? created.plus(Snapshots.VERSION_2_MARK) : created;
        writer.add(new DirectoryEntry.Link(Snapshots.LABEL, labelTime, ByteName.of("1 " + sequence + " " + name)));
        final Digest address = writer.finish();
        address.write(digest);
        if (!store.pinSnapshot(digest, name, isReplacing)) {
            throw new SnapshotException("root " + root + ": a frame is missing");
        }
        Reference.reachabilityFence(this);
        return Snapshots.read(store, kernels, digestAlgorithm, address);
    }

    /**
     * Checks that all frames reachable from the root are in the store. Leaves a verified copy of the root in
     * {@code frame}.
     */
    private void requireComplete(final Digest root) {
        new RootWalk(store, kernels, digestAlgorithm).walkNodes(root, new NodeVisitor() {
            @Override
            public void onChunk(final long chunk, final int length) {
                if (!store.contains(chunk)) {
                    onDamage(Digest.read(chunk), ObjectFault.MISSING_FRAME);
                }
            }

            @Override
            public void onDamage(final Digest damaged, final FrameFault fault) {
                throw new SnapshotException("root " + root + ": frame " + damaged + ": " + fault.sentence());
            }
        });
        root.write(digest);
        if (!store.copy(digest, frame)) {
            throw new SnapshotException("root " + root + ": damaged");
        }
    }
}
