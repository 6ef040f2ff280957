package io.venation.ledger;

import io.venation.frame.internal.OffHeap;
import io.venation.internal.codec.ledger.BooleanType;
import io.venation.internal.codec.ledger.MapCommandDecoder;
import io.venation.internal.codec.ledger.MapCommandEncoder;
import io.venation.internal.codec.ledger.MapCondition;
import io.venation.ledger.internal.Bytes;
import io.venation.ledger.internal.MergedWrites;
import io.venation.ledger.internal.ProvisionalWrite;
import io.venation.receipt.Digest;
import io.venation.store.FrameStore;
import io.venation.tree.IndexKey;
import io.venation.tree.TreeBatch;
import io.venation.tree.TreeReader;
import io.venation.tree.TreeSalt;
import io.venation.tree.TreeWriter;
import io.venation.tree.internal.TreeNodeLayout;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A sorted key-value map in a ledger. Commands change it, also on conditions. Reads need no command: each node can open the
 * map of a certified state.
 *
 * <p>The map writes its changes to the store only when the ledger needs the root. Until then, it reads them from memory.
 *
 * <p>Keys have 0 to 255 bytes, values 0 to 1,024. One thread, that of the store.
 */
public final class OrderedMap implements StateMachine {
    /** First byte of the result if the map has the requested contents now. */
    public static final int DONE = 0;
    /** First byte of the result if the condition was not met. Nothing has changed. */
    public static final int CONDITION_FAILED = 1;
    /** First byte of the result if the command is malformed. Nothing has changed. */
    public static final int MALFORMED = 2;
    /** First byte of the result if commands must not change the key, see {@link #isReserved}. Nothing has changed. */
    public static final int RESERVED = 3;
    /**
     * First byte of the result if a transaction has locked the key. Nothing has changed. The condition was not checked, because the
     * value may already be old.
     */
    public static final int LOCKED = 4;

    private static final byte[] NOTHING = {};

    /**
     * A decoded command.
     *
     * @param condition when it changes the entry.
     * @param isDelete  whether it deletes the entry.
     * @param key       of the entry.
     * @param value     new value, if it does not delete the entry.
     * @param expected  current value, for {@link MapCondition#IF_VALUE}.
     */
    public record Change(MapCondition condition, boolean isDelete, byte[] key, byte[] value, byte[] expected) {}

    private final boolean isShared;
    private final Predicate<byte[]> locks;
    private final TreeWriter writer;
    private final TreeReader reader;
    private final TreeBatch batch = new TreeBatch();
    private final IndexKey start = new IndexKey();
    private final MemorySegment memory = Arena.ofAuto().allocate(TreeNodeLayout.MAX_KEY_LENGTH, Long.BYTES);
    private final MapCommandDecoder decoder = new MapCommandDecoder();
    /** Since the last {@link #root}. The value of a deleted key is null. */
    private final NavigableMap<byte[], byte[]> changes = new TreeMap<>(Arrays::compareUnsigned);

    /** Null before the first call of {@link #root} or {@link #open}. Then the store has nothing of this map. */
    private Digest root;

    /**
     * Creates an empty map.
     *
     * @param store receives the nodes of the map.
     */
    public OrderedMap(final FrameStore store) {
        this(store, false);
    }

    /**
     * Creates an empty map.
     *
     * @param store    receives the nodes of the map.
     * @param isShared whether another state machine has entries of its own in the map. Their keys are reserved.
     */
    public OrderedMap(final FrameStore store, final boolean isShared) {
        this(store, isShared, key -> false);
    }

    /** Creates an empty map. Commands cannot change the keys that {@code locks} accepts. */
    public OrderedMap(final FrameStore store, final boolean isShared, final Predicate<byte[]> locks) {
        this.isShared = isShared;
        this.locks = locks;
        writer = new TreeWriter(store, TreeSalt.OPEN);
        reader = new TreeReader(store);
    }

    /**
     * Returns whether a key begins with byte 0. In a shared map, commands cannot change the entries with such keys. In other maps, they
     * cannot change those whose next byte is {@code w}.
     */
    public static boolean isReserved(final byte... key) {
        return key.length > 0 && key[0] == 0;
    }

    /** Returns a command that puts a value. */
    public static byte[] put(final byte[] key, final byte[] value) {
        return command(MapCondition.ALWAYS, false, key, value, NOTHING);
    }

    /** Returns a command that puts a value if the map does not contain the key. */
    public static byte[] putIfAbsent(final byte[] key, final byte[] value) {
        return command(MapCondition.IF_ABSENT, false, key, value, NOTHING);
    }

    /** Returns a command that puts a value if the current value of the key is {@code expected}. */
    public static byte[] putIfValue(final byte[] key, final byte[] value, final byte[] expected) {
        return command(MapCondition.IF_VALUE, false, key, value, expected);
    }

    /** Returns a command that deletes a key. */
    public static byte[] delete(final byte[] key) {
        return command(MapCondition.ALWAYS, true, key, NOTHING, NOTHING);
    }

    /** Returns a command that deletes a key if its current value is {@code expected}. */
    public static byte[] deleteIfValue(final byte[] key, final byte[] expected) {
        return command(MapCondition.IF_VALUE, true, key, NOTHING, expected);
    }

    /** Returns a command that changes nothing. Its condition is that the map does not contain the key. */
    public static byte[] deleteIfAbsent(final byte[] key) {
        return command(MapCondition.IF_ABSENT, true, key, NOTHING, NOTHING);
    }

    private static void checkLengths(final byte[] key, final byte[] value) {
        if (key.length > TreeNodeLayout.MAX_KEY_LENGTH || value.length > TreeNodeLayout.MAX_VALUE_LENGTH) {
            throw new IllegalArgumentException("key.length=" + key.length + " value.length=" + value.length
                    + ": must be at most " + TreeNodeLayout.MAX_KEY_LENGTH + " and " + TreeNodeLayout.MAX_VALUE_LENGTH);
        }
    }

    private static byte[] command(
            final MapCondition condition,
            final boolean isDelete,
            final byte[] key,
            final byte[] value,
            final byte[] expected) {
        checkLengths(key, value);
        final int lengthBytes = MapCommandEncoder.keyHeaderLength()
                + MapCommandEncoder.valueHeaderLength()
                + MapCommandEncoder.expectedHeaderLength();
        final byte[] bytes =
                new byte[MapCommandEncoder.BLOCK_LENGTH + lengthBytes + key.length + value.length + expected.length];
        new MapCommandEncoder()
                .wrap(new UnsafeBuffer(bytes), 0)
                .condition(condition)
                .isDelete(isDelete ? BooleanType.T : BooleanType.F)
                .putKey(key, 0, key.length)
                .putValue(value, 0, value.length)
                .putExpected(expected, 0, expected.length);
        return bytes;
    }

    @Override
    public int apply(
            final long logTimeMs,
            final DirectBuffer command,
            final int offset,
            final int length,
            final MutableDirectBuffer result) {
        result.putByte(0, (byte) apply(new UnsafeBuffer(command, offset, length)));
        return 1;
    }

    private int apply(final DirectBuffer command) {
        if (command.capacity() > 0 && command.getByte(0) == MapCondition.PROVISIONAL.value()) {
            return merge(command);
        }
        final Change change = decode(command);
        final int code = check(change);
        if (code == DONE) {
            set(change.key, change.isDelete ? null : change.value);
        }
        return code;
    }

    /** Decodes a command. Returns null if it is malformed. */
    public Change decode(final DirectBuffer command) {
        try {
            decoder.wrap(command, 0, MapCommandDecoder.BLOCK_LENGTH, MapCommandDecoder.SCHEMA_VERSION);
            final MapCondition condition = decoder.condition();
            final boolean isDelete = decoder.isDelete() == BooleanType.T;
            final byte[] key = new byte[decoder.keyLength()];
            decoder.getKey(key, 0, key.length);
            final byte[] value = new byte[decoder.valueLength()];
            decoder.getValue(value, 0, value.length);
            final byte[] expected = new byte[decoder.expectedLength()];
            decoder.getExpected(expected, 0, expected.length);
            return new Change(condition, isDelete, key, value, expected);
        } catch (final IndexOutOfBoundsException e) {
            return null;
        }
    }

    /** Returns the result that a command has now: {@link #DONE} if it can change its entry. The command can be null. */
    public int check(final Change change) {
        if (change == null
                || change.key.length > TreeNodeLayout.MAX_KEY_LENGTH
                || change.value.length > TreeNodeLayout.MAX_VALUE_LENGTH) {
            return MALFORMED;
        }
        if (isProtected(change.key)) {
            return RESERVED;
        }
        if (locks.test(change.key)) {
            return LOCKED;
        }
        final boolean isMet;
        switch (change.condition) {
            case ALWAYS -> isMet = true;
            case IF_ABSENT -> isMet = get(change.key) == null;
            case IF_VALUE -> isMet = Arrays.equals(get(change.key), change.expected);
            default -> {
                return MALFORMED;
            }
        }
        return isMet ? DONE : CONDITION_FAILED;
    }

    /** Returns whether commands cannot change an entry. A wrong counter of {@link MergedWrites} would stop all members. */
    private boolean isProtected(final byte... key) {
        return isShared && isReserved(key) || MergedWrites.isOwn(key);
    }

    private int merge(final DirectBuffer command) {
        final ProvisionalWrite write;
        try {
            write = ProvisionalWrite.parse(command);
        } catch (final IllegalArgumentException | IndexOutOfBoundsException e) {
            return MALFORMED;
        }
        if (isProtected(write.key())) {
            return RESERVED;
        }
        return MergedWrites.merge(this, write, locks.test(write.key()));
    }

    @Override
    public void onRecovery(final long logTimeMs) {
        MergedWrites.recover(this);
    }

    /**
     * Changes an entry without a command. Other state machines use this method to store their state in a map.
     *
     * @param key   up to 255 bytes.
     * @param value up to 1,024 bytes, or null to delete the entry.
     * @throws IllegalArgumentException if one is longer.
     */
    public void set(final byte[] key, final byte[] value) {
        checkLengths(key, value == null ? NOTHING : value);
        changes.put(key.clone(), value == null ? null : value.clone());
    }

    /**
     * Returns a value.
     *
     * @param key to look up.
     * @return a copy of the value, or null if the map does not contain the key.
     */
    public byte[] get(final byte... key) {
        if (changes.containsKey(key)) {
            final byte[] value = changes.get(key);
            return value == null ? null : value.clone();
        }
        return root == null ? null : reader.get(key);
    }

    /**
     * Returns the first entries whose keys begin with a prefix.
     *
     * @param prefix up to 255 bytes; empty for all entries.
     * @param limit  most entries.
     * @return a copy, in ascending order by unsigned bytes.
     */
    public NavigableMap<byte[], byte[]> scan(final byte[] prefix, final int limit) {
        final NavigableMap<byte[], byte[]> found = new TreeMap<>(Arrays::compareUnsigned);
        OffHeap.put(memory.address(), prefix, 0, prefix.length);
        start.clear().rest(memory.address(), prefix.length);
        final long entryLimit = (long) limit + changes.size(); // each change can delete an entry
        if (root != null) {
            reader.scan(start, entryLimit, (key, keyLength, value, valueLength) -> {
                final byte[] entryKey = new byte[keyLength];
                OffHeap.get(key, entryKey, 0, keyLength);
                final byte[] entryValue = new byte[valueLength];
                OffHeap.get(value, entryValue, 0, valueLength);
                found.put(entryKey, entryValue);
            });
        }
        Reference.reachabilityFence(memory);
        for (final Map.Entry<byte[], byte[]> change : changes.tailMap(prefix).entrySet()) {
            final byte[] key = change.getKey();
            if (!Bytes.startsWith(key, prefix)) {
                break;
            }
            if (change.getValue() == null) {
                found.remove(key);
            } else {
                found.put(key, change.getValue());
            }
        }
        while (found.size() > limit) {
            found.pollLastEntry();
        }
        return found;
    }

    @Override
    public Digest root() {
        if (root == null || !changes.isEmpty()) {
            batch.clear();
            changes.forEach((key, value) -> {
                if (value == null) {
                    batch.delete(key);
                } else {
                    batch.put(key, value);
                }
            });
            open(writer.apply(root == null ? writer.empty() : root, batch));
        }
        return root;
    }

    @Override
    public void open(final Digest newRoot) {
        changes.clear();
        root = newRoot;
        reader.open(root);
    }
}
