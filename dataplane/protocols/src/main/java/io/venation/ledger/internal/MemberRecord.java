package io.venation.ledger.internal;

import io.venation.ledger.Epoch;
import io.venation.ledger.EpochHistory;
import io.venation.ledger.LedgerState;
import io.venation.ledger.Recovery;
import io.venation.receipt.Digest;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Records which epoch a member has joined, and which states it has signed last. A node keeps two copies, apart from the log. Immutable.
 *
 * <pre>
 *     0  version, number of signed states   2 × u32
 *     8  id of the ledger                   32 bytes
 *    40  sequence                           u64
 *    48  Joined                             3 × u64
 *    72  Signed, up to three times          96 bytes and 3 × u64
 *   480  BLAKE3 of the bytes before         32 bytes
 * </pre>
 *
 * @param ledger   id of the ledger.
 * @param sequence grows with each change.
 * @param joined   the last epoch in which the node was a member.
 * @param signed   the last state of each of the last epochs in which it has signed one. After a crash, the disk can lack the latest
 *                 epoch. The member then signs the end of the epoch before again.
 */
public record MemberRecord(Digest ledger, long sequence, Joined joined, List<Signed> signed) {
    /** Bytes of a copy: one sector of a disk. */
    public static final int LENGTH = 512;

    private static final int VERSION = 1;
    private static final int EPOCH_LIMIT = 3;
    private static final int DIGEST_LENGTH = 32;
    private static final int STATE_LENGTH = 96;
    private static final int HASH_OFFSET = LENGTH - DIGEST_LENGTH;

    /**
     * Identifies an epoch.
     *
     * @param number   of the epoch; 0 for none.
     * @param attempt  of the epoch.
     * @param recovery number of the epoch that began with the last recovery before; 0 for none, −1 if unknown.
     */
    public record Joined(long number, long attempt, long recovery) {}

    /**
     * A place in a log.
     *
     * @param position   in bytes.
     * @param entryBytes sum of the lengths of all entries before it. No checksum of the log covers these lengths.
     */
    public record LogMark(long position, long entryBytes) {
        /** The beginning of each log. */
        public static final LogMark START = new LogMark(0, 0);
    }

    /**
     * A state that the member has signed.
     *
     * @param state   of the ledger.
     * @param attempt of its epoch.
     * @param mark    up to which the member had applied the log. A shorter log is damaged.
     */
    public record Signed(LedgerState state, long attempt, LogMark mark) {}

    /** Copies the list. */
    public MemberRecord {
        signed = List.copyOf(signed);
    }

    /** Returns the record of a node that has signed nothing, and has joined no epoch after the given one. */
    public static MemberRecord first(final Digest ledger, final long number, final long attempt) {
        return new MemberRecord(ledger, 0, new Joined(number, attempt, -1), List.of());
    }

    /** Returns whether the node has never been a member of an epoch, so that it may begin with an empty log. */
    public boolean isNew(final Epoch epoch, final EpochHistory history) {
        // Without the comparison of the recoveries, an older copy of the history would look like a rival.
        final Epoch last = new Epoch(Math.max(1, joined.number), joined.attempt, epoch.members(), epoch.trust());
        final boolean isReplaced = history.latest().generation() >= last.generation()
                && joined.recovery != lastRecovery(history)
                && history.hasReplaced(last);
        return isReplaced
                || epoch.number() > joined.number
                || (epoch.number() == joined.number && epoch.attempt() > joined.attempt);
    }

    /** Returns whether the node knew that an epoch was over. It joins the next one before that one begins. */
    public boolean hasLeft(final Epoch epoch) {
        return joined.number > epoch.number() + 1
                || signed.stream().anyMatch(each -> each.state.epoch() == epoch.number() + 1);
    }

    private static long lastRecovery(final EpochHistory history) {
        return history.proofs().stream()
                .filter(Recovery.class::isInstance)
                .mapToLong(recovery -> recovery.next().number())
                .max()
                .orElse(0);
    }

    /** Returns this record after the node has joined an epoch. */
    public MemberRecord withJoined(final Epoch epoch, final EpochHistory history) {
        return new MemberRecord(
                ledger, sequence + 1, new Joined(epoch.number(), epoch.attempt(), lastRecovery(history)), signed);
    }

    /** Returns this record after the member has signed a state. */
    public MemberRecord withSigned(final Epoch epoch, final LedgerState state, final LogMark mark) {
        final List<Signed> next = new ArrayList<>(signed);
        next.removeIf(each -> each.state.epoch() == epoch.number());
        if (next.size() == EPOCH_LIMIT) {
            next.removeFirst();
        }
        next.add(new Signed(state, epoch.attempt(), mark));
        return new MemberRecord(ledger, sequence + 1, joined, next);
    }

    /** Returns the last state that the member has signed in an epoch. */
    public Optional<Signed> signedIn(final long number, final long attempt) {
        return signed.stream()
                .filter(each -> each.state.epoch() == number && each.attempt == attempt)
                .findFirst();
    }

    /** Returns the last state that the member has signed in an epoch, or null. */
    public LedgerState lastSigned(final Epoch epoch) {
        return signedIn(epoch.number(), epoch.attempt()).map(Signed::state).orElse(null);
    }

    /** Returns a copy of {@link #LENGTH} bytes. */
    public byte[] toBytes() {
        final byte[] bytes = new byte[LENGTH];
        final ByteBuffer to = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        to.putInt(VERSION).putInt(signed.size()).put(ledger.toBytes()).putLong(sequence);
        to.putLong(joined.number).putLong(joined.attempt).putLong(joined.recovery);
        for (final Signed each : signed) {
            to.put(each.state.toBytes()).putLong(each.attempt);
            to.putLong(each.mark.position).putLong(each.mark.entryBytes);
        }
        hash(bytes).write(bytes, HASH_OFFSET);
        return bytes;
    }

    /**
     * Decodes the newest of the undamaged copies. A signature leaves the node only when all copies are durable, so one is enough.
     *
     * @param ledger id of the ledger. Copies of other ledgers do not count.
     * @param copies from the disk.
     * @return the record; empty if all copies are damaged.
     * @throws IllegalArgumentException if a copy has an unknown version.
     */
    public static Optional<MemberRecord> newest(final Digest ledger, final List<byte[]> copies) {
        return copies.stream()
                .filter(MemberRecord::isWhole)
                .map(MemberRecord::parse)
                .filter(each -> each.ledger.equals(ledger))
                .max(Comparator.comparingLong(MemberRecord::sequence));
    }

    /** Returns whether a copy matches its checksum. */
    public static boolean isWhole(final byte[] copy) {
        return copy.length == LENGTH && hash(copy).equals(Digest.read(copy, HASH_OFFSET));
    }

    private static Digest hash(final byte[] copy) {
        return Digest.of(Arrays.copyOf(copy, HASH_OFFSET));
    }

    private static MemberRecord parse(final byte[] copy) {
        final ByteBuffer from = ByteBuffer.wrap(copy).order(ByteOrder.LITTLE_ENDIAN);
        final int version = from.getInt();
        if (version != VERSION) {
            throw new IllegalArgumentException("has the unknown version " + version);
        }
        final int count = from.getInt();
        final Digest ledger = Digest.read(next(from, DIGEST_LENGTH), 0);
        final long sequence = from.getLong();
        final Joined joined = new Joined(from.getLong(), from.getLong(), from.getLong());
        final List<Signed> signed = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            final LedgerState state = LedgerState.parse(next(from, STATE_LENGTH));
            signed.add(new Signed(state, from.getLong(), new LogMark(from.getLong(), from.getLong())));
        }
        return new MemberRecord(ledger, sequence, joined, signed);
    }

    private static byte[] next(final ByteBuffer from, final int length) {
        final byte[] bytes = new byte[length];
        from.get(bytes);
        return bytes;
    }
}
