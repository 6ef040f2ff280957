package io.venation.journal.internal;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * Contains what a site knows of the in-sync set of a stream that has an arbiter. The service stores it in the {@code SiteState}, where the
 * writers of all processes find it. A member is the tag of a directory.
 *
 * @param directory  the tag of this one. A copied directory has another, so these values are not its own.
 * @param generation the highest that the arbiter has shown for the stream; 0 if it has no record of it.
 * @param size       members of the set, while the arbiter is known to name this directory as the original of this epoch. Otherwise 0.
 *                   Silent members do not count if the others are fewer than the minimum.
 * @param awaited    the other directories that are members, or that a request of this site can still make members.
 * @param minimum    an original acknowledges nothing while the set is smaller.
 * @param overruled  the recorded epoch that the operator has replaced by force, or null.
 * @param health     what the status shows.
 */
public record Members(
        long directory, long generation, int size, List<Long> awaited, int minimum, UUID overruled, Health health) {
    /** Of a site that has not heard its arbiter yet. */
    public static final Members NONE =
            new Members(0, 0, 0, List.of(), 1, null, new Health(false, false, false, false, ""));

    /**
     * Describes the site's relation to its arbiter. No acknowledgement depends on it.
     *
     * @param isMember   whether the last record has this directory in the set.
     * @param isIsolated whether this original reaches neither the arbiter nor a member, or has not been confirmed by them since its start.
     * @param isPaused   whether the operator has paused automatic failover.
     * @param isDeleted  whether the record lists the stream as deleted.
     * @param problem    why the arbiter cannot be used, or an empty text.
     */
    public record Health(boolean isMember, boolean isIsolated, boolean isPaused, boolean isDeleted, String problem) {}

    public Members {
        awaited = awaited.stream().distinct().sorted().toList();
    }

    /** Returns the values for a new epoch, which the arbiter does not know yet. */
    public Members unrecorded() {
        return withSet(0, List.of()).overruling(null);
    }

    public Members withSet(final int nextSize, final List<Long> nextAwaited) {
        return new Members(directory, generation, nextSize, nextAwaited, minimum, overruled, health);
    }

    /** Returns the values for an original that has not heard its arbiter or its members yet. */
    public Members isolated() {
        final Health next = new Health(health.isMember(), true, health.isPaused(), health.isDeleted(), "");
        return new Members(directory, generation, size, awaited, minimum, overruled, next);
    }

    public Members overruling(final UUID epochId) {
        return new Members(directory, generation, size, awaited, minimum, epochId, health);
    }

    /** Returns whether the set is recorded, and large enough for acknowledgements. */
    public boolean isComplete() {
        return size >= Math.max(1, minimum);
    }

    boolean needsOnly(final long directoryTag) {
        return isComplete() && awaited.size() == 1 && awaited.getFirst() == directoryTag;
    }

    void write(final DataOutput out) throws IOException {
        out.writeLong(directory);
        out.writeLong(generation);
        out.writeByte(size);
        out.writeByte(awaited.size());
        for (final long tag : awaited) {
            out.writeLong(tag);
        }
        out.writeByte(minimum);
        if (Fields.writePresence(out, overruled)) {
            Fields.writeId(out, overruled);
        }
        out.writeBoolean(health.isMember());
        out.writeBoolean(health.isIsolated());
        out.writeBoolean(health.isPaused());
        out.writeBoolean(health.isDeleted());
        out.writeUTF(health.problem());
    }

    public static Members read(final DataInput in) throws IOException {
        final long directory = in.readLong();
        final long generation = in.readLong();
        final int size = in.readUnsignedByte();
        final List<Long> awaited = new ArrayList<>();
        for (int count = in.readUnsignedByte(); count > 0; count--) {
            awaited.add(in.readLong());
        }
        return new Members(
                directory,
                generation,
                size,
                awaited,
                in.readUnsignedByte(),
                in.readBoolean() ? Fields.readId(in) : null,
                new Health(in.readBoolean(), in.readBoolean(), in.readBoolean(), in.readBoolean(), in.readUTF()));
    }
}
