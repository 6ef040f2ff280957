package io.venation.host.internal.store;

import io.venation.cam.DeduplicationNetwork.Result.Stored;
import io.venation.cam.internal.SnapshotNames;
import io.venation.cam.internal.StoreCommand;
import io.venation.cam.internal.StoreLedger;
import io.venation.cam.internal.StoreMessage.State;
import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.graph.NodeVisitor;
import io.venation.graph.internal.FrameReference;
import io.venation.graph.internal.RootWalk;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.host.NetworkCheck;
import io.venation.ledger.CertifiedMap;
import io.venation.object.FrameFault;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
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

/** Reads and writes the store of a network, for a user or for a sweep. {@code DistributedCAM} describes the methods and their threads. */
public final class NetworkStoreClient implements RootedStore {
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
    public NetworkStoreClient(final StoreAccess access) {
        this(access, false, OwnUpload.KNOWN_LIMIT);
    }

    /**
     * Creates a store.
     *
     * @param ownsAccess whether {@link #close} closes the access.
     * @param knownLimit frames that an upload remembers.
     */
    NetworkStoreClient(final StoreAccess access, final boolean ownsAccess, final int knownLimit) {
        this.access = access;
        upload = new OwnUpload(access, knownLimit);
        ownNames = new OwnNames(access);
        reads = new ParallelReads(access);
        this.ownsAccess = ownsAccess;
    }

    /** Connects to the store of a network, for a process without a node. */
    public static NetworkStoreClient connect(final String address, final String node, final KeyDirectory keys)
            throws IOException {
        return new NetworkStoreClient(new RemoteStore(address, node, keys), true, OwnUpload.KNOWN_LIMIT);
    }

    /** Creates a store for the marks of a sweep. The sweep after the next one frees them. */
    static NetworkStoreClient ofSweep(final StoreAccess access, final long sweep) {
        final NetworkStoreClient store = new NetworkStoreClient(access);
        store.upload.begin(sweep);
        return store;
    }

    // ---- put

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

    @Override
    public boolean pin(final long root) {
        return pin(root, null, false);
    }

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

    /** Puts all frames that are reachable from a root again. Returns false if one is missing. */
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

    /** Checks that a name is free, or belongs to the key of this user. */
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

    /** Lets all nodes free the frames that are not reachable from any root, except those of open uploads. */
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

    /** Lets all nodes read and verify their copies of the frames that are reachable from the roots. */
    public NetworkCheck.Result verify(final NetworkCheck.Listener listener) throws IOException {
        return new HolderCheck(access, listener).run(this);
    }

    @Override
    public boolean isPinned(final long root) {
        return roots().containsKey(Digest.read(root));
    }

    @Override
    public Map<Digest, Long> roots() {
        final Map<Digest, Long> roots = new LinkedHashMap<>();
        StoreLedger.roots(ledger()).forEach(root -> roots.merge(root, 1L, Long::sum));
        return roots;
    }

    // ---- get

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

    @Override
    public boolean contains(final long wanted) {
        return upload.contains(Digest.read(wanted)) || (upload.hasForgotten() && offerOne(wanted));
    }

    // ---- the rest

    @Override
    public long frameCount() {
        return upload.frameCount();
    }

    /** Returns how many frames the nodes have requested, because they lacked them. */
    public long sentCount() {
        return access.sentCount();
    }

    /** Returns the fewest copies that the holders have confirmed for a put of this object. */
    public Optional<Stored> copies() {
        return upload.copies();
    }

    /** Ends the uploads that another object could not end, because its connection was lost. */
    public boolean endUploads(final NetworkStoreClient lost) throws IOException {
        return lost.upload.endAll(access);
    }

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
