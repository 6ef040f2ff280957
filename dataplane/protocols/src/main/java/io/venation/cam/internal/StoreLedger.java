package io.venation.cam.internal;

import io.venation.cam.Shard;
import io.venation.cam.ShardMap;
import io.venation.cam.internal.StoreMessage.State;
import io.venation.frame.LatticeFrame;
import io.venation.internal.codec.cam.StoreCommandKind;
import io.venation.internal.codec.cam.StoreHeadDecoder;
import io.venation.internal.codec.cam.StoreHeadEncoder;
import io.venation.ledger.CertifiedMap;
import io.venation.ledger.Epoch;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.StateMachine;
import io.venation.ledger.internal.LedgerCreation;
import io.venation.node.internal.NodeTypes;
import io.venation.receipt.Digest;
import io.venation.store.FrameStore;
import io.venation.tree.internal.TreeNodeLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The state on which the nodes of a store agree: the shard map, the wanted roots, the names of snapshots, the open uploads, and the latest
 * sweep. A {@link StoreCommand} changes it. Its result has 8 bytes, see {@link #result}.
 *
 * <p>Users have entries of their own in the same map. They change them with the commands of an {@link OrderedMap}, whose results have
 * one byte. The keys of the store begin with byte 0, and these commands cannot change them. The same holds for the named
 * ledgers, see {@link LedgerCreation}.
 *
 * <pre>
 *   entry 0, …         value
 *   h                  StoreHead
 *   m, part            up to 1,024 bytes of the shard map: the frame with the slots, then the holders
 *   c, shard           nodes that have copied their frames to the joining node, 32 bytes each
 *   d, shard           time in ms, and number of the latest sweep, two longs: see {@link ShardLosses}
 *   u, hash            OpenUpload. Only the user that has opened it knows the secret with this hash
 *   r, digest          nothing: the root is wanted
 *   o, hash of a name  id of the key that owns the name, 32 bytes; digest of the snapshot, 32 bytes; the name in UTF-8
 *   s, key             number of names that this key has changed, a long. Each of its signatures is valid for one number
 *   n, node            bytes that the node can store, a long; their complement, which is negative, while an operator drains the node;
 *                      nothing if it is lost for good
 * </pre>
 *
 * <p>One thread, that of the store.
 */
public class StoreLedger implements StateMachine {
    /** Result of a command that has changed nothing. */
    public static final long REFUSED = -1;
    /** Time in ms until an upload expires. The next sweep ends it then. */
    public static final long UPLOAD_MS = TimeUnit.DAYS.toMillis(1);

    /** Stands for the capacity of a node that is lost for good. */
    public static final long LOST = -1;
    /** Stands for the capacity of a node that gives its frames to others: see {@link StoreCommand#drain}. */
    public static final long DRAINED = -2;

    private static final long DONE = 0;
    /** Nodes that should store each frame, until a command changes this. */
    private static final int COPIES = 3;
    /** The first byte of a command for the map of the users is lower than that of any {@link StoreCommand}. */
    private static final int FIRST_KIND = StoreCommandKind.OPEN.value();

    private static final byte[] HEAD = key('h');
    /** Bytes before the rest of a key. */
    private static final int PREFIX_LENGTH = HEAD.length;

    private static final byte[] NOTHING = {};
    private static final int DIGEST_LENGTH = 32;
    private static final int PART_LENGTH = TreeNodeLayout.MAX_VALUE_LENGTH;
    /** Parts of the shard map that contain the slots. */
    private static final int SLOT_PARTS = LatticeFrame.LENGTH / PART_LENGTH;

    private final OrderedMap entries;
    private final Digest network;
    private final State first;
    private final OpenUploads uploads;
    /** Null if the ledger is older than the store. The next command creates the first state. */
    private State state;
    /** The state that the entries contain, or null. */
    private State written;
    /** Bytes of its shard map. */
    private int mapLength;
    /** Its members may create named ledgers. Null outside a ledger. */
    private Epoch epoch;

    /**
     * Creates the state of a new network, in which one node stores everything.
     *
     * @param store   receives the entries.
     * @param network id of the network.
     * @param founder of the network.
     */
    public StoreLedger(final FrameStore store, final Digest network, final Digest founder) {
        this(store, network, ShardMap.first(COPIES, List.of(founder)), UPLOAD_MS);
    }

    /**
     * Creates the state of a new network.
     *
     * @param store    receives the entries.
     * @param network  id of the network.
     * @param first    first shard map. All members of the ledger must use the same one.
     * @param uploadMs time until an upload expires.
     */
    public StoreLedger(final FrameStore store, final Digest network, final ShardMap first, final long uploadMs) {
        entries = new OrderedMap(store, true);
        this.network = network;
        this.first = new State(first, 1, 1, null);
        uploads = new OpenUploads(entries, uploadMs);
        state = this.first;
    }

    /**
     * Returns the result of a command.
     *
     * @param result from the {@link io.venation.ledger.Outcome}.
     * @return ≥ 0, or {@link #REFUSED}. If the outcome is unknown, returns {@link #REFUSED} too.
     */
    public static long result(final byte... result) {
        return result.length < Long.BYTES
                ? REFUSED
                : ByteBuffer.wrap(result).order(ByteOrder.LITTLE_ENDIAN).getLong();
    }

    /**
     * Reads the part of the state that all nodes follow.
     *
     * @param get   returns the value of an entry.
     * @param known an earlier result, or null.
     * @return {@code known} if nothing has changed, or if the ledger is older than the store.
     */
    public static State read(final UnaryOperator<byte[]> get, final State known) {
        final byte[] value = get.apply(HEAD);
        if (value == null) {
            return known;
        }
        final StoreHeadDecoder head = new StoreHeadDecoder()
                .wrap(new UnsafeBuffer(value), 0, StoreHeadDecoder.BLOCK_LENGTH, StoreHeadDecoder.SCHEMA_VERSION);
        final Digest marks = NodeTypes.digest(head.marks());
        final ShardMap map = known != null && known.map().version() == head.version()
                ? known.map()
                : map(get, Math.toIntExact(head.mapLength()));
        final State state =
                new State(map, head.sweep(), head.sweepLimit(), marks.equals(StoreCommand.NONE) ? null : marks);
        return state.equals(known) ? known : state;
    }

    private static ShardMap map(final UnaryOperator<byte[]> get, final int length) {
        final ByteBuffer bytes = ByteBuffer.allocate(length);
        for (int part = 0; bytes.hasRemaining(); part++) {
            bytes.put(get.apply(key('m', part)));
        }
        return ShardMap.parse(
                Arrays.copyOf(bytes.array(), LatticeFrame.LENGTH),
                Arrays.copyOfRange(bytes.array(), LatticeFrame.LENGTH, length));
    }

    /** Returns whether an entry is the head or a part of the shard map. Each main ledger has them, and they contain no data of users. */
    public static boolean isLayout(final byte... key) {
        return Arrays.equals(key, HEAD)
                || key.length == PREFIX_LENGTH + 1 && Arrays.equals(key, key('m', key[PREFIX_LENGTH]));
    }

    /** Returns the wanted roots in a certified state of the ledger, with the snapshots that have a name. */
    public static List<Digest> roots(final CertifiedMap ledger) {
        final List<Digest> roots = new ArrayList<>();
        ledger.scan(key('r'), (key, value) -> roots.add(Digest.read(key, PREFIX_LENGTH)));
        roots.addAll(SnapshotNames.all(ledger).values());
        return roots;
    }

    /** Returns whether a certified state of the ledger contains a root, apart from the snapshots that have a name. */
    public static boolean isRoot(final CertifiedMap ledger, final Digest root) {
        return ledger.get(key('r', root)) != null;
    }

    /**
     * Returns how many bytes each node can store, as {@link StoreCommand#capacity} has told.
     *
     * @param ledger certified state of the ledger.
     * @return an entry for each node; {@link #LOST} or {@link #DRAINED} for some.
     */
    public static Map<Digest, Long> capacities(final CertifiedMap ledger) {
        final Map<Digest, Long> capacities = new HashMap<>();
        ledger.scan(key('n'), (key, value) -> capacities.put(Digest.read(key, PREFIX_LENGTH), capacity(value)));
        return capacities;
    }

    static long capacity(final byte... value) {
        final long bytes = value.length == 0 ? LOST : ByteBuffer.wrap(value).getLong();
        return value.length > 0 && bytes < 0 ? DRAINED : bytes;
    }

    static byte[] key(final char kind, final byte... rest) {
        return ByteBuffer.allocate(2 + rest.length)
                .put((byte) 0)
                .put((byte) kind)
                .put(rest)
                .array();
    }

    static byte[] key(final char kind, final int index) {
        return key(kind, new byte[] {(byte) index});
    }

    static byte[] key(final char kind, final Digest digest) {
        return key(kind, digest.toBytes());
    }

    static byte[] bytes(final long value) {
        return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
    }

    public State state() {
        return state;
    }

    /** Writes the state to the entries. Several commands can have changed it. */
    private void write() {
        final ShardMap map = state.map();
        if (written == null || !map.hasSlotsOf(written.map())) { // most changes leave the slots as they are
            writeParts(0, map.toFrame());
        }
        if (written == null || map != written.map()) {
            final byte[] holders = map.toBytes();
            int part = writeParts(SLOT_PARTS, holders);
            while (entries.get(key('m', part)) != null) {
                entries.set(key('m', part++), null); // so the root depends only on the state
            }
            mapLength = LatticeFrame.LENGTH + holders.length;
        }
        final byte[] head = new byte[StoreHeadEncoder.BLOCK_LENGTH];
        final StoreHeadEncoder encoder = new StoreHeadEncoder()
                .wrap(new UnsafeBuffer(head), 0)
                .version(state.map().version())
                .mapLength(mapLength)
                .sweep(state.sweep())
                .sweepLimit(state.limit());
        NodeTypes.put(encoder.marks(), state.marks() == null ? StoreCommand.NONE : state.marks());
        entries.set(HEAD, head);
        written = state;
    }

    /** Writes the parts that have changed, and returns the number of the next one. */
    private int writeParts(final int first, final byte... bytes) {
        int next = first;
        for (int from = 0; from < bytes.length; from += PART_LENGTH) {
            final byte[] key = key('m', next++);
            final byte[] part = Arrays.copyOfRange(bytes, from, Math.min(bytes.length, from + PART_LENGTH));
            if (!Arrays.equals(part, entries.get(key))) {
                entries.set(key, part);
            }
        }
        return next;
    }

    @Override
    public void onEpoch(final Epoch current) {
        epoch = current;
    }

    @Override
    public int apply(
            final long logTimeMs,
            final DirectBuffer command,
            final int offset,
            final int length,
            final MutableDirectBuffer result) {
        if (state == null) {
            state = first;
        }
        if (length > 0 && (command.getByte(offset) & 0xFF) < FIRST_KIND) {
            return entries.apply(logTimeMs, command, offset, length, result);
        }
        if (length > 0 && epoch != null && LedgerCreation.isCreation(command.getByte(offset))) {
            result.putByte(0, (byte) LedgerCreation.apply(
                    entries, network, epoch, logTimeMs, new UnsafeBuffer(command, offset, length)));
            return 1;
        }
        long value;
        try {
            value = apply(logTimeMs, StoreCommand.parse(new UnsafeBuffer(command, offset, length)));
        } catch (final IllegalArgumentException | IndexOutOfBoundsException e) { // from a faulty client
            value = REFUSED;
        }
        result.putLong(0, value, ByteOrder.LITTLE_ENDIAN);
        return Long.BYTES;
    }

    private long apply(final long logTimeMs, final StoreCommand command) {
        return switch (command.kind()) {
            case OPEN -> open(OpenUploads.key(command), logTimeMs);
            case CLOSE -> close(command);
            case ABORT -> delete(OpenUploads.key(command));
            case REMOVE -> delete(key('r', command.digest()));
            case CHANGE -> change(command);
            case COPIED -> addCopy(command);
            case CANCEL -> isChanging(command) ? replaceMap(state.map().cancelled(command.shard())) : REFUSED;
            case CAPACITY -> setCapacity(command.digest(), command.number());
            case SPLIT -> command.number() == state.map().version() ? split(command.shard()) : REFUSED;
            case LOSE -> lose(command.digest(), logTimeMs);
            case SWEEP -> sweep(logTimeMs);
            case MARK -> mark(command);
            case ASSIGN -> assign(command);
            case DRAIN -> drain(command.digest(), command.number() != 0);
            case COPIES -> replaceMap(state.map().withCopies(Math.clamp(command.number(), 0, Integer.MAX_VALUE)));
            default -> REFUSED;
        };
    }

    private long delete(final byte... key) {
        if (entries.get(key) == null) {
            return REFUSED;
        }
        entries.set(key, null);
        return DONE;
    }

    private long open(final byte[] key, final long logTimeMs) {
        if (entries.get(key) != null) {
            return REFUSED;
        }
        uploads.add(key, state.sweep(), logTimeMs);
        return state.sweep();
    }

    private long close(final StoreCommand command) {
        if (!isOpen(command)) {
            return REFUSED;
        }
        entries.set(OpenUploads.key(command), null);
        entries.set(key('r', command.digest()), NOTHING);
        return DONE;
    }

    /** Assigns a snapshot to a name, which ends its upload, or removes the name. */
    private long assign(final StoreCommand command) {
        final boolean isRemoval = command.digest().equals(StoreCommand.NONE);
        if (!isRemoval && !isOpen(command) || !SnapshotNames.assign(entries, network, command)) {
            return REFUSED;
        }
        if (!isRemoval) {
            entries.set(OpenUploads.key(command), null);
        }
        return DONE;
    }

    /**
     * {@inheritDoc}
     *
     * <p>Ends all open uploads, because a lost sweep can have freed their frames.
     *
     * <p>Nodes can know later maps and sweeps, so the next ones get higher numbers. Roots can be lost. An upload that nobody can end protects
     * their frames until it expires, so that users can add the roots again.
     */
    @Override
    public void onRecovery(final long logTimeMs) {
        entries.onRecovery(logTimeMs);
        if (state != null) {
            final long count = epoch.generation();
            state = new State(
                    state.map().recovered(count), ShardMap.afterRecovery(state.sweep(), count), state.limit(), null);
            uploads.replaceAll(logTimeMs);
        }
    }

    /** Returns whether the upload of a command can still get a root. A sweep ends the expired ones. Until then, their frames are protected. */
    boolean isOpen(final StoreCommand command) {
        return OpenUploads.matches(entries.get(OpenUploads.key(command)), command);
    }

    /** Begins a sweep, and ends the expired uploads. The limit protects the frames of the other uploads. */
    private long sweep(final long logTimeMs) {
        final long next = state.sweep() + 1;
        state = new State(state.map(), next, uploads.expire(next, logTimeMs), null);
        return next;
    }

    private long mark(final StoreCommand command) {
        if (command.number() != state.sweep()
                || command.shard() != state.map().shards().size() - 1
                || state.marks() != null
                || command.digest().equals(StoreCommand.NONE)) { // the entries would show no marks
            return REFUSED;
        }
        state = new State(state.map(), state.sweep(), state.limit(), command.digest());
        ShardLosses.removeBelow(entries, state.limit());
        return DONE;
    }

    private long split(final int shard) {
        state = new State(state.map().split(shard), state.sweep(), state.limit(), null);
        ShardLosses.split(entries, shard, state.map().shards().size() - 1);
        return DONE;
    }

    /** A node that is drained cannot end this by telling its capacity again, for example after a restart. */
    private long setCapacity(final Digest node, final long bytes) {
        final byte[] known = entries.get(key('n', node));
        if (bytes < 0 || known != null && capacity(known) < 0) {
            return REFUSED;
        }
        entries.set(key('n', node), bytes(bytes));
        return DONE;
    }

    private long drain(final Digest node, final boolean isDrained) {
        final byte[] known = entries.get(key('n', node));
        if (known == null || capacity(known) == LOST) {
            return REFUSED;
        }
        if (capacity(known) == DRAINED != isDrained) {
            entries.set(key('n', node), bytes(~ByteBuffer.wrap(known).getLong()));
        }
        return DONE;
    }

    private long replaceMap(final ShardMap map) {
        state = new State(map, state.sweep(), state.limit(), state.marks());
        return DONE;
    }

    private boolean isChanging(final StoreCommand command) {
        final Shard shard = state.map().shards().get(command.shard());
        return shard.isChanging() && shard.since() == command.number();
    }

    private long change(final StoreCommand command) {
        final Shard shard = state.map().shards().get(command.shard());
        if (shard.isChanging() || shard.since() != command.number() || isLost(command.digest())) {
            return REFUSED;
        }
        final Digest leaving = command.leaving().equals(StoreCommand.NONE) ? null : command.leaving();
        replaceMap(state.map().changing(command.shard(), command.digest(), leaving));
        return setCopies(command.shard(), List.of());
    }

    private long availableCount(final List<Digest> holders) {
        return holders.stream().filter(node -> !isLost(node)).count();
    }

    private boolean isLost(final Digest node) {
        return isLost(entries::get, node);
    }

    static boolean isLost(final UnaryOperator<byte[]> get, final Digest node) {
        final byte[] capacity = get.apply(key('n', node));
        return capacity != null && capacity.length == 0;
    }

    private long lose(final Digest node, final long logTimeMs) {
        if (isLost(node)) {
            return DONE;
        }
        entries.set(key('n', node), NOTHING);
        for (int shard = 0; shard < state.map().shards().size(); shard++) {
            final List<Digest> holders = state.map().holders(shard);
            if (holders.contains(node) && availableCount(holders) < neededCopies(holders.size())) {
                ShardLosses.add(entries, shard, logTimeMs, state.sweep());
            }
            if (state.map().shards().get(shard).isChanging()) {
                setCopies(shard, copies(shard));
            }
        }
        return DONE;
    }

    private long addCopy(final StoreCommand command) {
        if (!isChanging(command) || !state.map().holders(command.shard()).contains(command.digest())) {
            return REFUSED;
        }
        final Set<Digest> copies = new LinkedHashSet<>(copies(command.shard()));
        copies.add(command.digest());
        return setCopies(command.shard(), copies);
    }

    /** Returns the holders that have copied their frames to the joining node. */
    private List<Digest> copies(final int shard) {
        final byte[] value = entries.get(key('c', shard));
        final List<Digest> copies = new ArrayList<>();
        for (int offset = 0; offset < value.length; offset += DIGEST_LENGTH) {
            copies.add(Digest.read(value, offset));
        }
        return copies;
    }

    /** Notes the copies of a joining node. If they are enough, it becomes a holder. */
    private long setCopies(final int shard, final Collection<Digest> copies) {
        final List<Digest> holders = state.map().holders(shard);
        if (copies.size() >= neededCopies(holders.size())
                || holders.stream().allMatch(holder -> isLost(holder) || copies.contains(holder))) {
            return replaceMap(state.map().joined(shard));
        }
        final byte[] value = new byte[copies.size() * DIGEST_LENGTH];
        int offset = 0;
        for (final Digest holder : copies) {
            holder.write(value, offset);
            offset += DIGEST_LENGTH;
        }
        entries.set(key('c', shard), value);
        return DONE;
    }

    /** Returns how many holders have all acknowledged frames together: each majority contains one of them. */
    int neededCopies(final int holderCount) {
        return holderCount - holderCount / 2;
    }

    @Override
    public Digest root() {
        if (state != written) {
            write();
        }
        return entries.root();
    }

    @Override
    public void open(final Digest root) {
        entries.open(root);
        state = read(entries::get, null);
        written = state;
        mapLength = state == null ? 0 : LatticeFrame.LENGTH + state.map().toBytes().length;
    }
}
