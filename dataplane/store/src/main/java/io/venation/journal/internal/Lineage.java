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
 * @param epochs the last 1..{@value #LIMIT},  the oldest first.
 * @param drill  the id of the stream since a drill has split it off, or null. It outlasts the epoch in which the drill began.
 */
public record Lineage(List<StreamEpoch> epochs, UUID drill) {
    /** A lineage with so many epochs fits into one message. */
    public static final int LIMIT = 64;

    /** In the byte with the count of the epochs. */
    private static final int DRILL_BIT = 0x80;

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
        return new Lineage(
                List.of(new StreamEpoch(
                        streamId, streamId, 0, 0, SegmentHeader.NO_HEAD, 0, StreamEpoch.Cause.CREATION)),
                null);
    }

    public StreamEpoch last() {
        return epochs.getLast();
    }

    public boolean contains(final UUID id) {
        return epochs.stream().anyMatch(epoch -> epoch.id().equals(id));
    }

    /** Adds an epoch. It throws for one with another parent, because no site could read such a lineage again. */
    public Lineage with(final StreamEpoch epoch) {
        if (!epoch.parent().equals(last().id())) {
            throw new IllegalArgumentException("epoch=" + epoch + ": must follow " + last());
        }
        return new Lineage(Stream.concat(epochs.stream(), Stream.of(epoch)).toList(), drill);
    }

    /** Returns the lineage of a drill that begins with the last epoch, and has its id. */
    public Lineage asDrill() {
        return new Lineage(epochs, last().id());
    }

    /** Returns the id by which other sites know the stream, given the one in its files. */
    public UUID streamId(final UUID ofFiles) {
        return drill == null ? ofFiles : drill;
    }

    public Relation relationOf(final Lineage other) {
        if (last().id().equals(other.last().id())) {
            return Relation.SAME;
        }
        // Each epoch descends from the first one, which an old stream no longer lists.
        if (other.contains(last().id())
                || (last().number() == 0 && other.epochs.getFirst().number() > 0)) {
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
        out.writeByte(epochs.size() | (drill == null ? 0 : DRILL_BIT));
        if (drill != null) {
            Fields.writeId(out, drill);
        }
        for (final StreamEpoch epoch : epochs) {
            epoch.write(out);
        }
    }

    /** Reads a lineage, which can come from another site. */
    public static Lineage read(final DataInput in) throws IOException {
        final List<StreamEpoch> epochs = new ArrayList<>();
        final int head = in.readUnsignedByte();
        final int count = head & ~DRILL_BIT;
        final UUID drill = head == count ? null : Fields.readId(in);
        if (count < 1 || count > LIMIT) {
            throw new IOException("a lineage has " + count + " epochs");
        }
        for (int i = 0; i < count; i++) {
            epochs.add(StreamEpoch.read(in));
            if (i > 0 && !epochs.get(i).parent().equals(epochs.get(i - 1).id())) {
                throw new IOException("an epoch does not follow its parent");
            }
        }
        return new Lineage(epochs, drill);
    }
}
