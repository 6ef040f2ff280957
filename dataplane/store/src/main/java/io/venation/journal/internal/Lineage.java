package io.venation.journal.internal;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Lists the epochs that have led to the frames of a site. Each is the parent of the next.
 *
 * @param epochs the last 1..{@value #LIMIT}, the oldest first.
 */
public record Lineage(List<StreamEpoch> epochs) {
    /** A lineage with so many epochs fits into one message. */
    public static final int LIMIT = 64;

    /** Tells how another site's epoch relates to this one. */
    public enum Relation {
        SAME,
        /** It descends from this one. */
        NEWER,
        /** This one descends from it. */
        OLDER,
        /** Neither descends from the other, or the records do not reach back far enough. */
        CONFLICT
    }

    public Lineage {
        epochs = List.copyOf(epochs.subList(Math.max(0, epochs.size() - LIMIT), epochs.size()));
    }

    /** Returns the lineage of a stream without a take-over. */
    public static Lineage of(final UUID streamId) {
        return new Lineage(List.of(
                new StreamEpoch(streamId, streamId, 0, 0, SegmentHeader.NO_HEAD, 0, StreamEpoch.Cause.CREATION)));
    }

    public StreamEpoch last() {
        return epochs.getLast();
    }

    public boolean contains(final UUID id) {
        return epochs.stream().anyMatch(epoch -> epoch.id().equals(id));
    }

    public Lineage with(final StreamEpoch epoch) {
        return new Lineage(Stream.concat(epochs.stream(), Stream.of(epoch)).toList());
    }

    public Relation relationOf(final Lineage other) {
        if (last().id().equals(other.last().id())) {
            return Relation.SAME;
        }
        if (other.contains(last().id())) {
            return Relation.NEWER;
        }
        return contains(other.last().id())
                        || other.last().number() < epochs.getFirst().number()
                ? Relation.OLDER
                : Relation.CONFLICT;
    }

    /** Returns the epochs after the last one that another lineage has too. */
    public List<StreamEpoch> beyond(final Lineage other) {
        int common = epochs.size();
        while (common > 0 && !other.contains(epochs.get(common - 1).id())) {
            common--;
        }
        return epochs.subList(common, epochs.size());
    }

    /** Returns the lowest start of the epochs that only one of two lineages has. Returns 0 if they have none in common. */
    public long fork(final Lineage other, final ToLongFunction<StreamEpoch> start) {
        final List<StreamEpoch> own = beyond(other);
        return own.size() == epochs.size()
                ? 0
                : Stream.concat(own.stream(), other.beyond(this).stream())
                        .mapToLong(start)
                        .min()
                        .orElse(Long.MAX_VALUE);
    }

    public void write(final DataOutput out) throws IOException {
        out.writeByte(epochs.size());
        for (final StreamEpoch epoch : epochs) {
            epoch.write(out);
        }
    }

    /** Reads a lineage, which can come from another site. */
    public static Lineage read(final DataInput in) throws IOException {
        final List<StreamEpoch> epochs = new ArrayList<>();
        final int count = in.readUnsignedByte();
        if (count < 1 || count > LIMIT) {
            throw new IOException("a lineage has " + count + " epochs");
        }
        for (int i = 0; i < count; i++) {
            epochs.add(StreamEpoch.read(in));
            if (i > 0 && !epochs.get(i).parent().equals(epochs.get(i - 1).id())) {
                throw new IOException("an epoch does not follow its parent");
            }
        }
        return new Lineage(epochs);
    }
}
