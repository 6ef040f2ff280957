package io.venation.cam.internal;

import io.venation.cam.Shard;
import io.venation.cam.ShardMap;
import io.venation.node.Signature;
import io.venation.node.Statement;
import io.venation.node.internal.Message;
import io.venation.receipt.Digest;
import java.util.HashSet;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/** The messages between the nodes of a store, and the durable state of a node. */
public sealed interface StoreMessage extends Message {
    /**
     * Most frames in a message. Each takes 40 bytes, and a connection between two nodes carries messages of up to 65,535 bytes. The rest
     * is for later fields.
     */
    int FRAME_LIMIT = 1_600;

    /**
     * A frame that a node should store.
     *
     * @param frame digest of the frame.
     * @param sweep number of the upload. Only sweeps with a higher limit may free the frame.
     */
    record Offer(Digest frame, long sweep) {
        private static final int LENGTH = 32 + Long.BYTES;

        /** Checks the number. */
        public Offer {
            checkRange("sweep", sweep, 0, Long.MAX_VALUE);
        }
    }

    /**
     * Asks a node to store frames. It fetches those that it lacks from the sender. Uploads, repair and changes of holders all use
     * this message.
     *
     * @param put     number of the put, which repeated messages share.
     * @param version latest change of these shards that the sender knows: the highest {@link Shard#since}.
     * @param isMarks whether the frames are the marks of a sweep. A full node stores them too, because it needs them to free frames.
     * @param frames  up to {@value #FRAME_LIMIT} different ones.
     */
    record StoreFrames(long put, long version, boolean isMarks, List<Offer> frames) implements StoreMessage {
        /** Copies the list, and checks everything. */
        public StoreFrames {
            checkRange("version", version, 0, Long.MAX_VALUE);
            frames = List.copyOf(frames);
            checkFrames(frames.stream().map(Offer::frame).toList());
        }

        /**
         * Returns what a node signs when it has all frames on its disk.
         *
         * @param network  id of the network.
         * @param newCount as in {@link FramesStored}.
         */
        public Statement statement(final Digest network, final int newCount) {
            final byte[] bytes = new byte[Long.BYTES + frames.size() * Offer.LENGTH];
            final UnsafeBuffer buffer = new UnsafeBuffer(bytes);
            buffer.putLong(0, put);
            int offset = Long.BYTES;
            for (final Offer offer : frames) {
                buffer.putLong(offset, offer.sweep);
                offer.frame.write(bytes, offset + Long.BYTES);
                offset += Offer.LENGTH;
            }
            return new Statement(
                    network, version, Statement.Kind.STORAGE, Digest.of(bytes), new Digest(newCount, 0, 0, 0));
        }
    }

    /**
     * Answers {@link StoreFrames}: all frames are on the disk of the sender.
     *
     * @param put       number of the put.
     * @param newCount  most frames that the sender lacked when it received a message of this put.
     * @param signature of {@link StoreFrames#statement}.
     */
    record FramesStored(long put, int newCount, Signature signature) implements StoreMessage {
        /** Checks the count. */
        public FramesStored {
            checkRange("newCount", newCount, 0, FRAME_LIMIT);
        }
    }

    /**
     * Summarises all frames in a shard, for another holder.
     *
     * @param shard number of the shard.
     * @param sum   of the digests: see {@link FrameHost#sum}.
     */
    record Compare(int shard, Digest sum) implements StoreMessage {
        /** Checks the number of the shard. */
        public Compare {
            checkRange("shard", shard, 0, ShardMap.SHARD_LIMIT - 1);
        }
    }

    /**
     * Finds the frames that one of two holders lacks.
     *
     * @param shard  number of the shard.
     * @param ranges message of the {@link io.venation.replica.internal.SetReconciler}. Do not change the array.
     */
    record Reconcile(int shard, byte[] ranges) implements StoreMessage {
        /** Checks the number of the shard. */
        public Reconcile {
            checkRange("shard", shard, 0, ShardMap.SHARD_LIMIT - 1);
        }
    }

    /**
     * Requests {@link StoreFrames} from another holder.
     *
     * @param limit  lowest sweep number of the requested frames. The others are garbage.
     * @param frames up to {@value #FRAME_LIMIT} different ones.
     */
    record WantFrames(long limit, List<Digest> frames) implements StoreMessage {
        /** Copies the list, and checks everything. */
        public WantFrames {
            checkRange("limit", limit, 0, Long.MAX_VALUE);
            frames = List.copyOf(frames);
            checkFrames(frames);
        }
    }

    /**
     * The part of the ledger that all nodes follow. It is also the durable state of a node.
     *
     * @param map   tells which nodes store a frame.
     * @param sweep number of the latest sweep, ≥ 1.
     * @param limit the sweep frees only frames with a lower number.
     * @param marks object with the digests of all wanted frames. The sweep frees nothing while it is null.
     */
    record State(ShardMap map, long sweep, long limit, Digest marks) implements StoreMessage {
        /** Checks the numbers. */
        public State {
            checkRange("sweep", sweep, 1, Long.MAX_VALUE);
            checkRange("limit", limit, 1, sweep);
        }

        /** Returns the shard of a frame. */
        public Shard shardOf(final Digest frame) {
            return map.shards().get(map.shardOf(frame));
        }

        /** Returns a message that is valid until one of its shards changes. */
        public StoreFrames message(final long put, final boolean isMarks, final List<Offer> frames) {
            final long version = frames.stream()
                    .mapToLong(offer -> shardOf(offer.frame).since())
                    .max()
                    .orElse(0);
            return new StoreFrames(put, version, isMarks, frames);
        }
    }

    private static void checkFrames(final List<Digest> frames) {
        checkRange("frames", frames.size(), 0, FRAME_LIMIT);
        if (new HashSet<>(frames).size() < frames.size()) {
            throw new IllegalArgumentException("frames=" + frames.size() + ": must be different");
        }
    }

    private static void checkRange(final String name, final long value, final long lowest, final long highest) {
        if (value < lowest || value > highest) {
            throw new IllegalArgumentException(name + "=" + value + ": must be from " + lowest + " to " + highest);
        }
    }
}
