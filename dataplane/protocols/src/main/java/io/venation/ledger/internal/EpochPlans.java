package io.venation.ledger.internal;

import io.venation.ledger.Epoch;
import io.venation.ledger.EpochHistory;
import io.venation.receipt.Digest;
import io.venation.tree.TreeBatch;
import io.venation.tree.TypedValue;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The plans of the members for the next epoch. If f of them can lie, 2f + 1 must sign the same epoch.
 *
 * <p>Members that do not trust each other can continue with any state of their epoch. So these states contain the plans, and the last
 * block of the log. One thread, that of the {@link ReplicatedStateMachine}.
 */
final class EpochPlans {
    /** Key of the planned epoch. With the index of a member, key of the epoch that this member has signed. */
    static final byte PLAN = 'n';
    /** Key of the last block. */
    static final byte BLOCK = 'p';
    /** Time in ms for which a signature is valid. Otherwise a forgotten one could complete a change much later. */
    static final long SIGNED_MS = TimeUnit.HOURS.toMillis(1);

    /** Time for the next members to start. */
    private static final long ATTEMPT_MS = TimeUnit.SECONDS.toMillis(20);

    /** The epoch that a member has signed last, and when. */
    private record Signed(Epoch next, long timeMs) {}

    private final Epoch epoch;
    /** By index of the member; null if it has signed nothing in this attempt. */
    private final Signed[] signed;

    private Epoch candidate;
    /** Log time at which the last member has signed {@link #candidate}. */
    private long plannedMs;
    /** Bit i tells whether member i ends the epoch. */
    private int closers;

    private byte[] block = {};

    EpochPlans(final Epoch epoch) {
        this.epoch = epoch;
        signed = new Signed[epoch.members().size()];
    }

    /** Returns the epoch that enough members have planned last, or null. */
    Epoch candidate() {
        return candidate;
    }

    /** Returns the number of the next attempt. */
    long attempt() {
        return candidate == null ? 1 : candidate.attempt() + 1;
    }

    private boolean isOver(final long timeMs, final long logTimeMs) {
        return epoch.trust() == Epoch.Trust.NOBODY && logTimeMs - timeMs > SIGNED_MS;
    }

    /** Returns whether a signature is valid, and later than the last one of the same member. */
    boolean isLatest(final Digest member, final long timeMs, final long logTimeMs) {
        return !isOver(timeMs, logTimeMs) && timeMs > signedMs(member);
    }

    /** Returns when a member has signed the last plan; 0 if there is none. */
    long signedMs(final Digest member) {
        final Signed last = signed[epoch.members().indexOf(member)];
        return last == null ? 0 : last.timeMs;
    }

    /**
     * Notes that a member has signed an epoch. This replaces its earlier signature.
     *
     * @param count how many members must sign the same epoch.
     * @return whether enough members have done so.
     */
    boolean sign(final Digest member, final Epoch next, final long timeMs, final long logTimeMs, final int count) {
        signed[epoch.members().indexOf(member)] = new Signed(next, timeMs);
        if (signers(logTimeMs).getOrDefault(next, List.of()).size() < count) {
            return false;
        }
        Arrays.fill(signed, null);
        candidate = next;
        plannedMs = logTimeMs;
        closers = 0;
        return true;
    }

    /** Returns the members that have signed each epoch, without the signatures that are too old. */
    Map<Epoch, List<Digest>> signers(final long timeMs) {
        final Map<Epoch, List<Digest>> signers = new LinkedHashMap<>();
        for (int i = 0; i < signed.length; i++) {
            if (signed[i] != null && !isOver(signed[i].timeMs, timeMs)) {
                signers.computeIfAbsent(signed[i].next, key -> new ArrayList<>())
                        .add(epoch.members().get(i));
            }
        }
        return signers;
    }

    /** Returns whether the last attempt can still give the ledger to the members of another epoch. */
    boolean isPlanned(final Epoch next, final long timeMs) {
        return isRecent(timeMs) && EpochHistory.hasSameMembers(candidate, next);
    }

    /** Returns whether the last attempt began less than {@link #ATTEMPT_MS} before a time in ms. */
    boolean isRecent(final long timeMs) {
        return candidate != null && timeMs - plannedMs < ATTEMPT_MS;
    }

    /** Returns whether members can end the epoch now. */
    boolean canClose(final long logTimeMs) {
        return candidate != null && !isOver(plannedMs, logTimeMs);
    }

    /** Notes that a member ends the epoch. Returns whether enough members do. */
    boolean close(final Digest member) {
        closers |= 1 << epoch.members().indexOf(member);
        return isClosed();
    }

    boolean isClosed() {
        return Integer.bitCount(closers) >= epoch.closeCount();
    }

    void endBlock(final byte... last) {
        block = last;
    }

    byte[] block() {
        return block;
    }

    /** Writes the plans to a state. Removes those of an earlier epoch. */
    void write(final TreeBatch batch) {
        final boolean isWritten = epoch.trust() == Epoch.Trust.NOBODY;
        write(batch, new byte[] {BLOCK}, isWritten ? block : null);
        write(batch, new byte[] {PLAN}, isWritten && candidate != null ? bytes(candidate, plannedMs, closers) : null);
        for (int i = 0; i < Epoch.STRANGER_LIMIT; i++) {
            final Signed last = isWritten && i < signed.length ? signed[i] : null;
            write(batch, new byte[] {PLAN, (byte) i}, last == null ? null : bytes(last.next, last.timeMs, 0));
        }
    }

    private static void write(final TreeBatch batch, final byte[] key, final byte[] value) {
        if (value == null) {
            batch.delete(key);
        } else {
            batch.put(key, TypedValue.ofBytes(value));
        }
    }

    /** Returns an epoch behind a time, and two bytes with {@link #closers}. */
    private static byte[] bytes(final Epoch next, final long timeMs, final int closers) {
        final byte[] epoch = next.toBytes();
        final byte[] bytes = new byte[Long.BYTES + Short.BYTES + epoch.length];
        final UnsafeBuffer buffer = new UnsafeBuffer(bytes);
        buffer.putLong(0, timeMs, ByteOrder.LITTLE_ENDIAN);
        buffer.putShort(Long.BYTES, (short) closers, ByteOrder.LITTLE_ENDIAN);
        buffer.putBytes(Long.BYTES + Short.BYTES, epoch);
        return bytes;
    }

    /** Reads an entry of a state of this epoch. */
    void read(final DirectBuffer key, final DirectBuffer value) {
        if (key.getByte(0) == BLOCK) {
            block = new byte[value.capacity()];
            value.getBytes(0, block);
            return;
        }
        final byte[] bytes = new byte[value.capacity() - Long.BYTES - Short.BYTES];
        value.getBytes(Long.BYTES + Short.BYTES, bytes);
        final Epoch next = Epoch.parse(bytes);
        final long timeMs = value.getLong(0, ByteOrder.LITTLE_ENDIAN);
        if (key.capacity() == 1) {
            candidate = next;
            plannedMs = timeMs;
            closers = value.getShort(Long.BYTES, ByteOrder.LITTLE_ENDIAN);
        } else {
            signed[key.getByte(1)] = new Signed(next, timeMs);
        }
    }
}
