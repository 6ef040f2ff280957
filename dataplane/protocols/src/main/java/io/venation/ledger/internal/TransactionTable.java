package io.venation.ledger.internal;

import io.venation.internal.codec.ledger.TransactionEntryDecoder;
import io.venation.internal.codec.ledger.TransactionEntryEncoder;
import io.venation.internal.codec.ledger.TransactionStatus;
import io.venation.ledger.CertifiedMap;
import io.venation.ledger.OrderedMap;
import io.venation.node.internal.NodeTypes;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Contains the transactions and the locks of a ledger. They are entries of its map, with an index in memory.
 *
 * <pre>
 *   0, t, TransactionId   status, and the ledgers that matter: the home of a prepared transaction, or those of a committed one that
 *                         may still have locks
 *   0, l, key             TransactionId of the transaction that has locked the key
 *   0, v, key             the value that it puts; absent if it deletes the key
 * </pre>
 *
 * <p>One thread.
 */
public final class TransactionTable {
    /** Longest key that a transaction can lock. */
    public static final int KEY_LIMIT = 253;

    private static final byte TRANSACTION = 't';
    private static final byte LOCK = 'l';
    private static final byte VALUE = 'v';
    private static final int PREFIX_LENGTH = 2;
    /** Entries that a command can remove. It adds fewer. */
    private static final int FORGOTTEN_LIMIT = 4;

    /**
     * A ledger of a transaction.
     *
     * @param ledger its id.
     * @param id     of the transaction there.
     */
    public record Participant(Digest ledger, TransactionId id) {
        private static final int LENGTH = 2 * ReceiptLayout.DIGEST_LENGTH + Long.BYTES;

        public byte[] toBytes() {
            final byte[] bytes = Arrays.copyOf(id.toBytes(), LENGTH);
            ledger.write(bytes, LENGTH - ReceiptLayout.DIGEST_LENGTH);
            return bytes;
        }

        public static Participant parse(final byte... bytes) {
            if (bytes.length != LENGTH) {
                throw new IllegalArgumentException("id.length=" + bytes.length + ": must be " + LENGTH);
            }
            return new Participant(
                    Digest.read(bytes, LENGTH - ReceiptLayout.DIGEST_LENGTH), TransactionId.parse(bytes));
        }
    }

    /** An entry of the map. */
    record Entry(TransactionStatus status, List<Participant> ledgers) {
        byte[] toBytes() {
            final byte[] bytes = new byte
                    [TransactionEntryEncoder.BLOCK_LENGTH
                            + TransactionEntryEncoder.LedgersEncoder.HEADER_SIZE
                            + ledgers.size() * TransactionEntryEncoder.LedgersEncoder.sbeBlockLength()];
            final TransactionEntryEncoder.LedgersEncoder group = new TransactionEntryEncoder()
                    .wrap(new UnsafeBuffer(bytes), 0)
                    .status(status)
                    .ledgersCount(ledgers.size());
            for (final Participant each : ledgers) {
                NodeTypes.put(group.next().deadlineMs(each.id.deadlineMs()).ledger(), each.ledger);
            }
            return bytes;
        }

        static Entry parse(final Digest plan, final byte... bytes) {
            final TransactionEntryDecoder decoder = new TransactionEntryDecoder()
                    .wrap(
                            new UnsafeBuffer(bytes),
                            0,
                            TransactionEntryDecoder.BLOCK_LENGTH,
                            TransactionEntryDecoder.SCHEMA_VERSION);
            final List<Participant> ledgers = new ArrayList<>();
            for (final TransactionEntryDecoder.LedgersDecoder each : decoder.ledgers()) {
                ledgers.add(
                        new Participant(NodeTypes.digest(each.ledger()), new TransactionId(each.deadlineMs(), plan)));
            }
            return new Entry(decoder.status(), ledgers);
        }
    }

    /** A committed transaction, whose locks in another ledger may still exist. */
    private record Awaited(TransactionId there, TransactionId here) {}

    private final OrderedMap map;
    private final NavigableSet<byte[]> lockedKeys = new TreeSet<>(Arrays::compareUnsigned);
    /** Prepared transactions, with their keys. */
    private final NavigableMap<TransactionId, List<byte[]>> prepared = new TreeMap<>();
    /** Transactions that can be forgotten after their deadlines. */
    private final NavigableSet<TransactionId> ended = new TreeSet<>();
    /** By ledger. */
    private final Map<Digest, NavigableSet<Awaited>> awaited = new HashMap<>();

    TransactionTable(final OrderedMap map) {
        this.map = map;
    }

    private static byte[] key(final byte kind, final byte... rest) {
        final byte[] key = new byte[PREFIX_LENGTH + rest.length];
        key[1] = kind;
        System.arraycopy(rest, 0, key, PREFIX_LENGTH, rest.length);
        return key;
    }

    private static byte[] withoutPrefix(final byte... key) {
        return Arrays.copyOfRange(key, PREFIX_LENGTH, key.length);
    }

    /** Returns the prepared transactions of a ledger, with their homes. */
    public static Map<TransactionId, Participant> prepared(final CertifiedMap map) {
        return prepared(map, new byte[0], true);
    }

    /** Returns those that have locked a key, or any key with a prefix. */
    public static Map<TransactionId, Participant> prepared(
            final CertifiedMap map, final byte[] wanted, final boolean isPrefix) {
        final List<TransactionId> ids = new ArrayList<>();
        map.scan(key(LOCK, wanted), (key, value) -> {
            if (isPrefix || key.length == PREFIX_LENGTH + wanted.length) {
                ids.add(TransactionId.parse(value));
            }
        });
        final Map<TransactionId, Participant> found = new TreeMap<>();
        ids.forEach(id -> found.put(id, home(map, id)));
        return found;
    }

    private static Participant home(final CertifiedMap map, final TransactionId id) {
        return Entry.parse(id.plan(), map.get(key(TRANSACTION, id.toBytes())))
                .ledgers
                .getFirst();
    }

    /**
     * Returns a value. If a transaction has locked the key, the map of its home decides.
     *
     * @param maps   by ledger.
     * @param ledger contains the key.
     * @param key    to look up.
     */
    public static byte[] get(final Map<Digest, CertifiedMap> maps, final Digest ledger, final byte... key) {
        final CertifiedMap map = maps.get(ledger);
        final byte[] lock = key.length > KEY_LIMIT ? null : map.get(key(LOCK, key));
        if (lock != null) {
            final Participant home = home(map, TransactionId.parse(lock));
            final byte[] decision = maps.get(home.ledger).get(key(TRANSACTION, home.id.toBytes()));
            if (decision != null && Entry.parse(home.id.plan(), decision).status == TransactionStatus.COMMITTED) {
                return map.get(key(VALUE, key));
            }
        }
        return map.get(key);
    }

    /** Reads the entries after the map has changed. */
    void open() {
        lockedKeys.clear();
        prepared.clear();
        ended.clear();
        awaited.clear();
        map.scan(key(TRANSACTION), Integer.MAX_VALUE).forEach((key, value) -> {
            final TransactionId id = TransactionId.parse(withoutPrefix(key));
            index(id, Entry.parse(id.plan(), value));
        });
        map.scan(key(LOCK), Integer.MAX_VALUE).forEach((key, value) -> {
            lockedKeys.add(withoutPrefix(key));
            prepared.get(TransactionId.parse(value)).add(withoutPrefix(key));
        });
    }

    private void index(final TransactionId id, final Entry entry) {
        if (entry.status == TransactionStatus.PREPARED) {
            prepared.put(id, new ArrayList<>());
        } else if (entry.ledgers.isEmpty()) {
            ended.add(id);
        }
        if (entry.status == TransactionStatus.COMMITTED) {
            entry.ledgers.forEach(each -> awaited.computeIfAbsent(
                            each.ledger,
                            ledger -> new TreeSet<>(
                                    Comparator.comparing(Awaited::there).thenComparing(Awaited::here)))
                    .add(new Awaited(each.id, id)));
        }
    }

    private void put(final TransactionId id, final Entry entry) {
        map.set(key(TRANSACTION, id.toBytes()), entry.toBytes());
        index(id, entry);
    }

    /** Returns an entry, or null. */
    Entry get(final TransactionId id) {
        final byte[] entry = map.get(key(TRANSACTION, id.toBytes()));
        return entry == null ? null : Entry.parse(id.plan(), entry);
    }

    boolean isLocked(final byte... key) {
        return !lockedKeys.isEmpty() && lockedKeys.contains(key);
    }

    /** Returns the earliest deadline of a prepared transaction, or {@link Long#MAX_VALUE}. */
    long earliestMs() {
        return prepared.isEmpty() ? Long.MAX_VALUE : prepared.firstKey().deadlineMs();
    }

    /**
     * Prepares a transaction: locks its keys, and stores their next values. It also locks keys that the transaction only reads. Otherwise two
     * transactions could each miss the write of the other one.
     */
    void prepare(final TransactionId id, final Participant home, final List<OrderedMap.Change> changes) {
        put(id, new Entry(TransactionStatus.PREPARED, List.of(home)));
        for (final OrderedMap.Change change : changes) {
            map.set(key(LOCK, change.key()), id.toBytes());
            if (!change.isDelete()) {
                map.set(key(VALUE, change.key()), change.value());
            }
            lockedKeys.add(change.key());
            prepared.get(id).add(change.key());
        }
    }

    /** Ends a prepared transaction, and unlocks its keys. */
    void resolve(final TransactionId id, final TransactionStatus decision) {
        for (final byte[] key : prepared.remove(id)) {
            if (decision == TransactionStatus.COMMITTED) {
                map.set(key, map.get(key(VALUE, key)));
            }
            map.set(key(LOCK, key), null);
            map.set(key(VALUE, key), null);
            lockedKeys.remove(key);
        }
        end(id, decision, List.of());
    }

    /**
     * Stores the end of a transaction.
     *
     * @param id           in this ledger.
     * @param status       its result.
     * @param participants that may have locks until they know the result.
     */
    void end(final TransactionId id, final TransactionStatus status, final List<Participant> participants) {
        put(id, new Entry(status, participants));
    }

    /** Removes some transactions whose deadlines are over, if no ledger can ask for them. */
    void forget(final long logTimeMs) {
        for (int i = 0; i < FORGOTTEN_LIMIT && !ended.isEmpty() && ended.first().deadlineMs() < logTimeMs; i++) {
            map.set(key(TRANSACTION, ended.pollFirst().toBytes()), null);
        }
    }

    /**
     * Notes that a ledger has no locks of older transactions.
     *
     * @param ledger     its id.
     * @param earliestMs see {@link TransactionResult}.
     */
    void release(final Digest ledger, final long earliestMs) {
        final NavigableSet<Awaited> waiting = awaited.getOrDefault(ledger, new TreeSet<>());
        for (int i = 0; i < FORGOTTEN_LIMIT && !waiting.isEmpty(); i++) {
            final Awaited first = waiting.first();
            if (first.there.deadlineMs() >= earliestMs) {
                break;
            }
            waiting.pollFirst();
            final List<Participant> others = new ArrayList<>(get(first.here).ledgers);
            others.removeIf(each -> each.ledger.equals(ledger));
            put(first.here, new Entry(TransactionStatus.COMMITTED, others));
        }
    }
}
