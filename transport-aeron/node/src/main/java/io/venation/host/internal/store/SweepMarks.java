package io.venation.host.internal.store;

import io.venation.cam.ShardMap;
import io.venation.cam.internal.StoreLedger;
import io.venation.cam.internal.StoreMessage.State;
import io.venation.frame.LatticeFrame;
import io.venation.graph.NodeVisitor;
import io.venation.graph.RootKind;
import io.venation.graph.internal.FrameReference;
import io.venation.graph.internal.RootWalk;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.Kernels;
import io.venation.host.NetworkCheck;
import io.venation.object.FrameFault;
import io.venation.object.ObjectReader;
import io.venation.object.ObjectWriter;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * The frames that a sweep must keep, as a file in the network. Each call waits for other nodes.
 *
 * <pre>
 *   number of frames in each shard, 8 bytes × 256 │ digests of shard 0 │ digests of shard 1 │ …
 * </pre>
 *
 * @param root       of the file.
 * @param frameCount number of the frames.
 */
record SweepMarks(Digest root, long frameCount) {
    private static final int DIGEST_LENGTH = ReceiptLayout.DIGEST_LENGTH;
    private static final int HEAD_LENGTH = ShardMap.SHARD_LIMIT * Long.BYTES;

    /**
     * Finds all frames that are reachable from the roots, and writes their digests.
     *
     * @return the file.
     * @throws IOException if a frame is missing or damaged. Nothing may be freed then.
     */
    static SweepMarks write(final StoreAccess access, final State state) throws IOException {
        final NetworkStoreClient store = NetworkStoreClient.ofSweep(access, state.sweep());
        final Set<Digest> wanted = new HashSet<>();
        final RootWalk walk = new RootWalk(store, Kernels.select(), DigestAlgorithm.BLAKE3);
        for (final Digest root : StoreLedger.roots(access.ledger())) {
            final Digest[] damaged = {null};
            final Optional<RootKind> kind = walk.walkNodes(root, new NodeVisitor() {
                @Override
                public void onNode(final long digest, final long frame, final FrameReference node) {
                    wanted.add(Digest.read(digest));
                }

                @Override
                public void onChunk(final long digest, final int length) {
                    wanted.add(Digest.read(digest));
                }

                @Override
                public void onDamage(final Digest digest, final FrameFault fault) {
                    damaged[0] = digest;
                }
            });
            if (kind.isEmpty() || kind.get() == RootKind.FRAME || damaged[0] != null) {
                throw new IOException("nothing was freed, because frame " + (damaged[0] == null ? root : damaged[0])
                        + " is missing, damaged or of an unknown kind. Store its files again, or remove root " + root
                        + ": venation store rm");
            }
        }
        requireFrames(access, wanted);
        final Digest root = write(store, state.map(), wanted);
        store.force();
        return new SweepMarks(root, wanted.size());
    }

    /**
     * Lets the holders look up the wanted frames, because the walk has not read the frames without references.
     *
     * @throws IOException if a frame is missing.
     */
    private static void requireFrames(final StoreAccess access, final Set<Digest> wanted) throws IOException {
        final Set<Digest> missing = new HashSet<>();
        new HolderCheck(access, new NetworkCheck.Listener() {
                    @Override
                    public void onProgress(final long frameCount) {
                        // the caller has no use for it
                    }

                    @Override
                    public void onDamage(final Digest frame, final FrameFault fault, final Digest root) {
                        missing.add(frame);
                    }
                })
                .lookUp(wanted);
        if (!missing.isEmpty()) {
            throw new IOException("nothing was freed, because no running node has frame "
                    + missing.iterator().next()
                    + ". Find its files: venation store verify --store HOST:PORT. Then store"
                    + " them again, or remove them: venation store rm");
        }
    }

    private static Digest write(final NetworkStoreClient store, final ShardMap map, final Set<Digest> wanted) {
        final Digest[] sorted = wanted.toArray(new Digest[0]);
        Arrays.sort(
                sorted,
                Comparator.comparingInt((Digest frame) -> map.shardOf(frame)).thenComparing(Comparator.naturalOrder()));
        final ByteBuffer head = ByteBuffer.allocate(HEAD_LENGTH).order(ByteOrder.LITTLE_ENDIAN);
        for (final Digest frame : sorted) {
            final int at = map.shardOf(frame) * Long.BYTES;
            head.putLong(at, head.getLong(at) + 1);
        }
        final ObjectWriter writer = new ObjectWriter(store);
        writer.write(head.array(), 0, HEAD_LENGTH);
        final byte[] digest = new byte[DIGEST_LENGTH];
        for (final Digest frame : sorted) {
            frame.write(digest, 0);
            writer.write(digest, 0, DIGEST_LENGTH);
        }
        return writer.finish();
    }

    /** Reads the frames of a shard. */
    static Set<Digest> read(final StoreAccess access, final Digest marks, final int shard) throws IOException {
        final ObjectReader reader = ObjectReader.trusting(new NetworkStoreClient(access)); // it has verified the frames
        reader.open(marks);
        final ByteBuffer head = ByteBuffer.allocateDirect(HEAD_LENGTH).order(ByteOrder.LITTLE_ENDIAN);
        reader.read(0, head);
        long from = 0;
        for (int before = 0; before < shard; before++) {
            from += head.getLong(before * Long.BYTES);
        }
        final int count = Math.toIntExact(head.getLong(shard * Long.BYTES));
        final Set<Digest> frames = new HashSet<>();
        final ByteBuffer digests = ByteBuffer.allocateDirect(LatticeFrame.LENGTH);
        for (long done = 0; done < count; done += digests.limit() / DIGEST_LENGTH) {
            digests.clear().limit((int) Math.min(digests.capacity(), (count - done) * DIGEST_LENGTH));
            final long offset = HEAD_LENGTH + (from + done) * DIGEST_LENGTH;
            if (reader.read(offset, digests) < digests.limit()) {
                throw new IOException("the marks of the sweep are too short");
            }
            final byte[] bytes = new byte[digests.position()];
            digests.flip().get(bytes);
            for (int at = 0; at < bytes.length; at += DIGEST_LENGTH) {
                frames.add(Digest.read(bytes, at));
            }
        }
        return frames;
    }
}
