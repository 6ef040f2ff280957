package io.venation.cam.internal;

import io.venation.cam.Shard;
import io.venation.cam.ShardMap;
import io.venation.internal.codec.cam.StoreCommandDecoder;
import io.venation.internal.codec.cam.StoreCommandEncoder;
import io.venation.internal.codec.cam.StoreCommandKind;
import io.venation.node.Signature;
import io.venation.node.internal.NodeTypes;
import io.venation.receipt.Digest;
import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.Set;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A command for the {@link StoreLedger}. The methods document its result.
 *
 * @param kind      of the command.
 * @param shard     number of a shard.
 * @param number    of a sweep, result of {@link #open}, {@link Shard#since}, version of the shard map, bytes, copies, or a boolean.
 * @param digest    root, snapshot, marks or node.
 * @param leaving   holder that a new node replaces.
 * @param name      of a snapshot.
 * @param signature of the owner of the name.
 * @param secret    of an upload.
 */
public record StoreCommand(
        StoreCommandKind kind,
        int shard,
        long number,
        Digest digest,
        Digest leaving,
        String name,
        Signature signature,
        Digest secret) {
    private static final Set<StoreCommandKind> WRITER_KINDS = EnumSet.of(
            StoreCommandKind.OPEN,
            StoreCommandKind.CLOSE,
            StoreCommandKind.ABORT,
            StoreCommandKind.REMOVE,
            StoreCommandKind.ASSIGN);

    /** Stands for a digest that a command does not have. */
    public static final Digest NONE = new Digest(0, 0, 0, 0);

    private StoreCommand(
            final StoreCommandKind kind,
            final int shard,
            final long number,
            final Digest digest,
            final Digest leaving) {
        this(kind, shard, number, digest, leaving, "", Signature.NONE, NONE);
    }

    private static StoreCommand ofUpload(
            final StoreCommandKind kind, final Digest secret, final long sweep, final Digest root) {
        return new StoreCommand(kind, 0, sweep, root, NONE, "", Signature.NONE, secret);
    }

    /**
     * Begins an upload. The result is the sweep number for all its frames.
     *
     * @param secret random. Other users can see the upload in the ledger, but only this number ends it.
     */
    public static StoreCommand open(final Digest secret) {
        return ofUpload(StoreCommandKind.OPEN, secret, 0, NONE);
    }

    /**
     * Ends an upload, and protects its frames from now on. The ledger refuses this if a sweep has ended the upload,
     * because it had expired, or if the ledger was recovered since it began.
     *
     * @param secret of the upload. Its frames are all acknowledged.
     * @param sweep  result of {@link #open}. The ledger refuses the command if the upload has another number; 0 skips this check. The number
     *               changes if a client repeats a lost OPEN after a recovery.
     * @param root   from which they are reachable.
     */
    public static StoreCommand close(final Digest secret, final long sweep, final Digest root) {
        return ofUpload(StoreCommandKind.CLOSE, secret, sweep, root);
    }

    /** Ends an upload without a root. The next sweep frees its frames. */
    public static StoreCommand abort(final Digest secret) {
        return ofUpload(StoreCommandKind.ABORT, secret, 0, NONE);
    }

    /**
     * Assigns a snapshot to a name, or removes the name. A new name belongs to the key that has signed. Later, the ledger accepts only
     * signatures of this key.
     *
     * @param secret    of the upload that this command ends, as {@link #close} does. It has no meaning if the name is removed.
     * @param sweep     as for {@link #close}.
     * @param name      of the snapshot.
     * @param snapshot  digest, or null to remove the name.
     * @param signature of {@link SnapshotNames#assignment}.
     */
    public static StoreCommand assign(
            final Digest secret,
            final long sweep,
            final String name,
            final Digest snapshot,
            final Signature signature) {
        return new StoreCommand(
                StoreCommandKind.ASSIGN,
                0,
                sweep,
                snapshot == null ? NONE : snapshot,
                NONE,
                name,
                signature,
                secret == null ? NONE : secret);
    }

    /** Removes a root. The next sweep frees the frames that no other root needs. */
    public static StoreCommand remove(final Digest root) {
        return new StoreCommand(StoreCommandKind.REMOVE, 0, 0, root, NONE);
    }

    /**
     * Begins to change a holder.
     *
     * @param shard   that is not changing.
     * @param since   {@link Shard#since}. The ledger refuses the command if the shard has changed since then.
     * @param joining new node.
     * @param leaving holder that it replaces, or null.
     */
    public static StoreCommand change(final int shard, final long since, final Digest joining, final Digest leaving) {
        return new StoreCommand(StoreCommandKind.CHANGE, shard, since, joining, leaving == null ? NONE : leaving);
    }

    /**
     * Tells that a joining node has all frames of a holder. After enough such commands, it is a holder.
     *
     * @param shard  that is changing.
     * @param since  {@link Shard#since}.
     * @param holder that has copied its frames to the joining node.
     */
    public static StoreCommand copied(final int shard, final long since, final Digest holder) {
        return new StoreCommand(StoreCommandKind.COPIED, shard, since, holder, NONE);
    }

    /** Ends a change. The holders remain the same. */
    public static StoreCommand cancel(final int shard, final long since) {
        return new StoreCommand(StoreCommandKind.CANCEL, shard, since, NONE, NONE);
    }

    /**
     * Tells how much a node can store for others. The planner gives shards only to nodes that have told it.
     *
     * @param node  that is neither lost nor drained.
     * @param bytes used or free, ≥ 0. A node with 0 gives its shards to others.
     */
    public static StoreCommand capacity(final Digest node, final long bytes) {
        return new StoreCommand(StoreCommandKind.CAPACITY, 0, bytes, node, NONE);
    }

    /**
     * Lets a node give its shards to others, so that an operator can remove it, or lets it store frames again. The ledger refuses this for a
     * node that has not told its capacity, or was lost.
     *
     * @param node      to change.
     * @param isDrained false to use the node again.
     */
    public static StoreCommand drain(final Digest node, final boolean isDrained) {
        return new StoreCommand(StoreCommandKind.DRAIN, 0, isDrained ? 1 : 0, node, NONE);
    }

    /**
     * Splits a shard. No frame moves. Cancels the marks of the latest sweep, because they have one list for each shard.
     *
     * @param shard   that is not changing.
     * @param version of the shard map. The ledger refuses the command if the map has changed since then.
     */
    static StoreCommand split(final int shard, final long version) {
        return new StoreCommand(StoreCommandKind.SPLIT, shard, version, NONE, NONE);
    }

    /**
     * Tells that a node is lost for good. If a majority of a shard's holders is lost, new holders copy what the others have. The node can
     * never be a new holder.
     */
    public static StoreCommand lose(final Digest node) {
        return new StoreCommand(StoreCommandKind.LOSE, 0, 0, node, NONE);
    }

    /**
     * Sets how many nodes should store each frame. The ledger refuses this if a shard has more holders.
     *
     * @param count 1 to {@value ShardMap#COPY_LIMIT}.
     */
    public static StoreCommand copies(final int count) {
        return new StoreCommand(StoreCommandKind.COPIES, 0, count, NONE, NONE);
    }

    /** Begins a sweep. The result is its number. */
    public static StoreCommand sweep() {
        return new StoreCommand(StoreCommandKind.SWEEP, 0, 0, NONE, NONE);
    }

    /**
     * Completes a sweep, so that the holders free all other frames. The ledger refuses this if a later sweep has begun, or if a shard
     * has been split.
     *
     * @param sweep     number of the sweep.
     * @param lastShard highest number of a shard in the marks.
     * @param marks     object with the digests of all wanted frames.
     */
    public static StoreCommand mark(final long sweep, final int lastShard, final Digest marks) {
        return new StoreCommand(StoreCommandKind.MARK, lastShard, sweep, marks, NONE);
    }

    /**
     * Returns whether an encoded command begins or ends an upload, removes a root, or changes a name. Users with the permission to write
     * need only these commands. The others decide where frames are stored, and which are freed.
     *
     * @param command from anywhere.
     */
    public static boolean isOfWriter(final byte... command) {
        return command.length > 0 && WRITER_KINDS.contains(StoreCommandKind.get(command[0]));
    }

    /**
     * Returns whether a user with the permission to write may submit a command. The user's own key must sign an {@code ASSIGN}. Otherwise
     * the removal of this key would not free the name.
     *
     * @param user    id of its key.
     * @param command from anywhere.
     * @throws IndexOutOfBoundsException if it is too short.
     */
    public static boolean isOfWriter(final Digest user, final byte... command) {
        return isOfWriter(command)
                && (StoreCommandKind.get(command[0]) != StoreCommandKind.ASSIGN
                        || parse(new UnsafeBuffer(command)).signature.node().equals(user));
    }

    /** Returns the encoded command. */
    public byte[] toBytes() {
        final byte[] text = name.getBytes(StandardCharsets.UTF_8);
        final byte[] bytes =
                new byte[StoreCommandEncoder.BLOCK_LENGTH + StoreCommandEncoder.nameHeaderLength() + text.length];
        final StoreCommandEncoder encoder = new StoreCommandEncoder()
                .wrap(new UnsafeBuffer(bytes), 0)
                .kind(kind)
                .shard((short) shard)
                .number(number);
        NodeTypes.put(encoder.digest(), digest);
        NodeTypes.put(encoder.leaving(), leaving);
        NodeTypes.put(encoder.signature(), signature);
        NodeTypes.put(encoder.secret(), secret);
        encoder.putName(text, 0, text.length);
        return bytes;
    }

    /**
     * Decodes a command.
     *
     * @throws IndexOutOfBoundsException if it is too short.
     */
    static StoreCommand parse(final DirectBuffer command) {
        final StoreCommandDecoder decoder = new StoreCommandDecoder()
                .wrap(command, 0, StoreCommandDecoder.BLOCK_LENGTH, StoreCommandDecoder.SCHEMA_VERSION);
        return new StoreCommand(
                decoder.kind(),
                decoder.shard(),
                decoder.number(),
                NodeTypes.digest(decoder.digest()),
                NodeTypes.digest(decoder.leaving()),
                new String(StoreCodec.bytes(decoder::wrapName), StandardCharsets.UTF_8),
                NodeTypes.signature(decoder.signature()),
                NodeTypes.digest(decoder.secret()));
    }
}
