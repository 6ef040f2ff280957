package io.venation.host;

import io.venation.cam.DeduplicationNetwork.Result.Stored;
import io.venation.cam.SnapshotNames;
import io.venation.cam.StoreCommand;
import io.venation.cam.StoreLedger;
import io.venation.cam.StoreMessage.State;
import io.venation.frame.LatticeFrame;
import io.venation.frame.OffHeap;
import io.venation.graph.FrameReference;
import io.venation.graph.NodeVisitor;
import io.venation.graph.RootWalk;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.ledger.CertifiedMap;
import io.venation.object.FrameFault;
import io.venation.receipt.Digest;
import io.venation.receipt.ReceiptLayout;
import io.venation.security.KeyDirectory;
import io.venation.snapshot.SnapshotWriter;
import io.venation.store.RootedStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads and writes the store of a network. {@link #force} returns when a majority of the holders of each frame has it on disk. {@link #pin}
 * adds a root to the ledger. All classes that read and write stores work with it.
 *
 * <p>The first put after a pin begins an upload. Its frames are protected for a day. If their root is not pinned by then, a sweep frees them.
 *
 * <p>If a put fails, the next call of {@link #force}, {@link #pin} or {@link #put} throws an exception. Frames can be missing then, so write
 * the object again. The next pin first checks all frames below its root.
 *
 * <p>One thread. {@link #force}, {@link #position} and {@link #durablePosition} may be called from others.
 */
public final class DistributedCAM implements RootedStore {
    private static final int DIGEST_LENGTH = ReceiptLayout.DIGEST_LENGTH;

    private final StoreAccess access;
    private final OwnUpload upload;
    private final OwnNames ownNames;
    private final ParallelReads reads;
    private final boolean ownsAccess;
    private final FrameKernels kernels = Kernels.select();
    private final Arena arena = Arena.ofAuto();
    private final long frame = arena.allocate(LatticeFrame.LENGTH, 64).address();
    private final long digest = arena.allocate(DIGEST_LENGTH, Long.BYTES).address();

    /**
     * Creates a store.
     *
     * @param access to the network. {@link #close} does not close it.
     */
    DistributedCAM(final StoreAccess access) {
        this(access, false, OwnUpload.KNOWN_LIMIT);
    }

    /**
     * Creates a store.
     *
     * @param ownsAccess whether {@link #close} closes the access.
     * @param knownLimit frames that an upload remembers.
     */
    DistributedCAM(final StoreAccess access, final boolean ownsAccess, final int knownLimit) {
        this.access = access;
        upload = new OwnUpload(access, knownLimit);
        ownNames = new OwnNames(access);
        reads = new ParallelReads(access);
        this.ownsAccess = ownsAccess;
    }

    /**
     * Connects to the store of a network, for a process without a node. If the connection ends, all calls fail. Connect again then.
     *
     * @param address {@code HOST:PORT} of a node.
     * @param node    name of the trusted node that must be there, or null for any.
     * @param keys    contains the key of the user, and the trusted nodes.
     * @return the store, for the calling thread.
     * @throws IOException if the node does not answer, or one of the nodes does not trust the other.
     */
    public static DistributedCAM connect(final String address, final String node, final KeyDirectory keys)
            throws IOException {
        return new DistributedCAM(new RemoteStore(address, node, keys), true, OwnUpload.KNOWN_LIMIT);
    }

    /** Creates a store for the marks of a sweep. The sweep after the next one frees them. */
    static DistributedCAM ofSweep(final StoreAccess access, final long sweep) {
        final DistributedCAM store = new DistributedCAM(access);
        store.upload.begin(sweep);
        return store;
    }

    // ---- put

    /**
     * {@inheritDoc}
     *
     * <p>The result tells which frames this upload has not offered before. Holders that have a frame already do not receive it again.
     */
    @Override
    public long put(final long frames, final long stride, final int count, final long digests) {
        kernels.digests(DigestAlgorithm.BLAKE3, frames, stride, count, digests, DIGEST_LENGTH);
        return putVerified(frames, stride, count, -1, digests, 0);
    }

    @Override
    public long putVerified(
            final long frames,
            final long stride,
            final int count,
            final long mask,
            final long digests,
            final long receipts) {
        return upload.put(frames, stride, count, mask, digests);
    }

    private long submit(final StoreCommand command) {
        try {
            return access.submit(command);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * {@inheritDoc}
     *
     * @throws UncheckedIOException if a put has failed, until the next put or pin.
     */
    @Override
    public void force() {
        upload.force();
    }

    @Override
    public long position() {
        return upload.position();
    }

    @Override
    public long durablePosition() {
        return upload.durablePosition();
    }

    // ---- roots

    /**
     * {@inheritDoc}
     *
     * <p>This ends the upload. If the upload has not offered all frames below a new root, the method first reads and offers them, because a
     * sweep could be about to free them. So the pin of a changed tree reads the whole tree. After 2²² frames, an upload no
     * longer notices frames that it has not offered. Call {@link #offer} then.
     */
    @Override
    public boolean pin(final long root) {
        return pin(root, null, false);
    }

    /**
     * {@inheritDoc}
     *
     * <p>A new name belongs to the key of this user. If the name belongs to another key, this method fails.
     */
    @Override
    public boolean pinSnapshot(final long snapshot, final String name, final boolean isReplacing) {
        return pin(snapshot, name, isReplacing);
    }

    private boolean pin(final long root, final String name, final boolean isReplacing) {
        final Digest pinned = Digest.read(root);
        if (!upload.isOpen() && name == null && StoreLedger.isRoot(ledger(), pinned)) {
            return true;
        }
        final boolean isOffered = (upload.isWhole(pinned) || offer(pinned)) && offerOne(root);
        if (isOffered) {
            upload.end((secret, sweep) -> name == null
                    ? submit(StoreCommand.close(secret, sweep, pinned)) != StoreLedger.REFUSED
                    : assign(secret, sweep, name, pinned, isReplacing));
        }
        return isOffered;
    }

    private boolean assign(
            final Digest secret,
            final long sweep,
            final String name,
            final Digest snapshot,
            final boolean isReplacing) {
        try {
            return ownNames.assign(secret, sweep, name, snapshot, earlier -> {
                if (earlier != null && !isReplacing) {
                    throw new UncheckedIOException(new IOException(SnapshotWriter.inUse(name)));
                }
                return true;
            });
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Offers a stored frame, unless the upload has already done so. Returns false if no node has it. */
    private boolean offerOne(final long address) {
        if (upload.contains(Digest.read(address))) {
            return true;
        }
        final long found = get(address);
        if (found != NOT_FOUND) {
            put(found, LatticeFrame.LENGTH, 1, digest);
        }
        return found != NOT_FOUND;
    }

    /**
     * Reads all frames that are reachable from a stored object, and puts them again. So the current upload protects them until its root is
     * pinned, also if somebody removes the object.
     *
     * @param root of the object.
     * @return false if a frame is missing.
     */
    public boolean offer(final Digest root) {
        final boolean[] isWhole = {true};
        final RootWalk walk = new RootWalk(this, kernels, DigestAlgorithm.BLAKE3);
        return walk.walkNodes(root, new NodeVisitor() {
                            @Override
                            public void onNode(final long address, final long node, final FrameReference reference) {
                                put(node, LatticeFrame.LENGTH, 1, digest);
                            }

                            @Override
                            public void onChunk(final long address, final int length) {
                                // stops at the first missing frame, because each takes seconds
                                isWhole[0] = isWhole[0] && offerOne(address);
                            }

                            @Override
                            public void onDamage(final Digest damaged, final FrameFault fault) {
                                isWhole[0] = false;
                            }
                        })
                        .isPresent()
                && isWhole[0];
    }

    /**
     * {@inheritDoc}
     *
     * <p>If the root is a snapshot of this user, this removes its name. If it is only a snapshot of others, this method fails.
     */
    @Override
    public boolean unpin(final long root) {
        final Digest removed = Digest.read(root);
        final CertifiedMap ledger = ledger();
        final List<String> names = SnapshotNames.all(ledger).entrySet().stream()
                .filter(entry -> entry.getValue().equals(removed))
                .map(Map.Entry::getKey)
                .toList();
        try {
            for (final String name : names) {
                if (ownNames.isOwn(ledger, name)) {
                    return ownNames.assign(null, 0, name, null, removed::equals);
                }
            }
            final boolean isDone = access.submit(StoreCommand.remove(removed)) != StoreLedger.REFUSED;
            if (!isDone && !names.isEmpty()) {
                ownNames.requireOwn(ledger, names.getFirst());
            }
            return isDone;
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    // ---- names

    @Override
    public Optional<Map<String, Digest>> names() {
        return Optional.of(SnapshotNames.all(ledger()));
    }

    /**
     * Checks that a name is free, or belongs to the key of this user.
     *
     * @param name of a snapshot.
     * @throws UncheckedIOException if the name belongs to another key. The message is one line for the user.
     */
    public void requireOwner(final String name) {
        try {
            ownNames.requireOwn(access.ledger(), name);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the current state of the ledger. */
    private CertifiedMap ledger() {
        try {
            return access.ledger();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Lets all nodes free the frames that are not reachable from any root, except those of open uploads.
     *
     * @return the number of reachable frames.
     * @throws IOException if one of them is missing or damaged, or if another sweep begins. Nothing is freed then.
     */
    public long sweep() throws IOException {
        final long number = submit(StoreCommand.sweep());
        final State state = StoreLedger.read(access.ledger()::get, null);
        final SweepMarks marks = SweepMarks.write(access, state);
        final int lastShard = state.map().shards().size() - 1;
        if (submit(StoreCommand.mark(number, lastShard, marks.root())) == StoreLedger.REFUSED) {
            throw new IOException("another sweep has begun, or the shards have changed. Try again");
        }
        return marks.frameCount();
    }

    /**
     * Lets all nodes read and verify their copies of the frames that are reachable from the roots. They replace the damaged copies.
     *
     * @param listener receives the progress, and the frames without an undamaged copy.
     * @return the counts.
     * @throws IOException if the connection ends.
     */
    public NetworkCheck.Result verify(final NetworkCheck.Listener listener) throws IOException {
        return new NetworkCheck(access, listener).run(this);
    }

    @Override
    public boolean isPinned(final long root) {
        return roots().containsKey(Digest.read(root));
    }

    /** {@inheritDoc} Each root has one pin, and one for each of its names. */
    @Override
    public Map<Digest, Long> roots() {
        final Map<Digest, Long> roots = new LinkedHashMap<>();
        StoreLedger.roots(ledger()).forEach(root -> roots.merge(root, 1L, Long::sum));
        return roots;
    }

    // ---- get

    /** {@inheritDoc} The address is valid until the next call of any method. */
    @Override
    public long get(final long wanted) {
        final long[] found = {NOT_FOUND};
        fetch(wanted, 1, (index, address) -> {
            OffHeap.copy(address, frame, LatticeFrame.LENGTH);
            found[0] = frame;
        });
        return found[0];
    }

    @Override
    public boolean keepsFrames() {
        return false;
    }

    @Override
    public boolean copy(final long wanted, final long target) {
        final long found = get(wanted);
        if (found != NOT_FOUND) {
            OffHeap.copy(found, target, LatticeFrame.LENGTH);
        }
        return found != NOT_FOUND;
    }

    /** {@inheritDoc} The frames are verified. */
    @Override
    public void fetch(final long digests, final int count, final Sink sink) {
        reads.fetch(digests, count, sink);
    }

    @Override
    public void expect(final long digests, final int stride, final int count) {
        reads.expect(digests, stride, count);
    }

    @Override
    public void expectNode(final long node) {
        reads.expectNode(Digest.read(node));
    }

    /**
     * Returns whether this upload has offered a frame. If another upload has stored it, it can be garbage, and a sweep may be about to free
     * it. So each upload must offer all of its frames.
     *
     * <p>A long upload does not remember all of them. Then this method offers the frame again if a node has it.
     */
    @Override
    public boolean contains(final long wanted) {
        return upload.contains(Digest.read(wanted)) || upload.hasForgotten() && offerOne(wanted);
    }

    // ---- the rest

    /** Returns the number of frames that this object has offered. No node knows all frames of the network. */
    @Override
    public long frameCount() {
        return upload.frameCount();
    }

    /** Returns how many frames the nodes have requested, because they lacked them. The objects of {@link VenationNode#cam} share this count. */
    public long sentCount() {
        return access.sentCount();
    }

    /** Returns the fewest copies that the holders have confirmed for a put of this object. It is empty before the end of the first put. */
    public Optional<Stored> copies() {
        return upload.copies();
    }

    /**
     * Ends the uploads that another object could not end, because its connection was lost. Otherwise they stay open for a day, and sweeps
     * free no frame that anybody has stored since their start.
     *
     * @param lost is closed, and no other thread uses it.
     * @return false if the ledger can still open an upload of {@code lost}, because a node that is cut off can hold its OPEN command. Call
     *     this method again later.
     * @throws IOException if this connection fails too. Call this method again with the next one.
     */
    public boolean endUploads(final DistributedCAM lost) throws IOException {
        return lost.upload.endAll(access);
    }

    /** Ends an upload without a root. */
    @Override
    public void close() {
        try {
            upload.close();
        } finally {
            if (ownsAccess) {
                access.close();
            }
        }
    }
}
