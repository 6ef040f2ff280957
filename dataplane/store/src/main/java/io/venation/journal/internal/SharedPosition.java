package io.venation.journal.internal;

import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;

/**
 * The position of a shared consumer, with the commits that it includes.
 *
 * <p>Each position is safe by itself: some site has committed all data before it. The versions only decide which position is the later one.
 *
 * @param next       the number of the next message or, in a byte stream, the sequence of the next frame.
 * @param epochId    of the epoch to which this number belongs.
 * @param generation of the journal at this site. Other sites do not get it.
 * @param versions   a version vector: by the id of each site, the number of its last commit. It keeps the {@value #SITE_LIMIT} highest.
 * @param isRemoved  whether the consumer was removed.
 * @param origin     of the last commit.
 * @param note       of the last commit, or null.
 */
public record SharedPosition(
        long next,
        UUID epochId,
        long generation,
        Map<Long, Long> versions,
        boolean isRemoved,
        Origin origin,
        CommitNote note) {
    public static final int SITE_LIMIT = 64;

    private static final long VERSION_LIMIT = Long.MAX_VALUE / 2;

    /**
     * Tells where a position comes from.
     *
     * @param epochNumber    of the epoch in which it was committed; -1 if an earlier release has stored it.
     * @param first          the lowest position that the consumer has had.
     * @param isFromOriginal whether an original has sent it, and no site has changed it since.
     * @param isPermitted    whether each site on its way here may promote the stream.
     */
    public record Origin(long epochNumber, long first, boolean isFromOriginal, boolean isPermitted) {}

    /** Creates a position of this site. {@link #lower} gives it the number of its epoch. */
    public SharedPosition(
            final long next,
            final UUID epochId,
            final long generation,
            final Map<Long, Long> versions,
            final boolean isRemoved) {
        this(next, epochId, generation, versions, isRemoved, new Origin(VERSION_LIMIT, next, false, true), null);
    }

    public SharedPosition {
        versions = versions.entrySet().stream()
                .sorted(Map.Entry.<Long, Long>comparingByValue()
                        .thenComparing(Map.Entry.comparingByKey())
                        .reversed())
                .limit(SITE_LIMIT)
                .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    /** Returns a position that no site has committed yet. */
    public static SharedPosition of(final long next, final UUID epochId, final long generation) {
        return new SharedPosition(next, epochId, generation, Map.of(), false);
    }

    /** Returns what remains of this position in the present epoch. Read the generation before the state. */
    public SharedPosition lower(final long presentGeneration, final SiteState state) {
        final long valid = state.lower(epochId, new ReadPosition(next, generation).lower(state));
        final long latest = state.epoch().number() - (state.epoch().id().equals(epochId) ? 0 : 1);
        return new SharedPosition(
                valid,
                state.epoch().id(),
                presentGeneration,
                versions,
                isRemoved,
                new Origin(
                        Math.min(origin.epochNumber, latest),
                        Math.min(origin.first, valid),
                        origin.isFromOriginal,
                        origin.isPermitted),
                note);
    }

    /** Returns this position as the commit of a site that supersedes another position, which can be null. */
    public SharedPosition after(final SharedPosition former, final long siteId) {
        final Map<Long, Long> all = new HashMap<>(former == null ? Map.of() : former.versions);
        // The highest number keeps the site in a full vector.
        all.put(siteId, Math.min(VERSION_LIMIT, all.values().stream().reduce(0L, Math::max) + 1));
        final long first = former == null || former.isRemoved ? next : Math.min(next, former.origin.first);
        return with(all, new Origin(origin.epochNumber, first, false, true));
    }

    /**
     * Returns the later of two positions in one epoch. A position that has passed the other in a later epoch wins. Otherwise, if neither
     * includes the other, the lower one that is not removed wins.
     */
    public SharedPosition merge(final SharedPosition other) {
        final Map<Long, Long> all = new HashMap<>(versions);
        other.versions.forEach((site, version) -> all.merge(site, version, Math::max));
        final Map<Long, Long> joined = with(all, origin).versions;
        final boolean includesOther = joined.equals(versions);
        // A loss of power can remove a commit that a peer has got, and the next one then has the same version.
        if (includesOther != joined.equals(other.versions)
                && !(includesOther ? other.hasPassed(this) : hasPassed(other))) {
            return includesOther ? this : other;
        }
        final boolean wins = isRemoved == other.isRemoved
                ? hasPassed(other) || (next <= other.next && !other.hasPassed(this))
                : other.isRemoved;
        final SharedPosition winner = wins ? this : other;
        final boolean isEqual = next == other.next && isRemoved == other.isRemoved;
        final BinaryOperator<Boolean> combine = isEqual && includesOther ? Boolean::logicalOr : Boolean::logicalAnd;
        final CommitNote later = CommitNote.LATER.compare(note, other.note) >= 0 ? note : other.note;
        return winner.with(isEqual ? later : winner.note)
                .with(
                        joined,
                        new Origin(
                                Math.max(origin.epochNumber, other.origin.epochNumber),
                                isEqual ? Math.min(origin.first, other.origin.first) : winner.origin.first,
                                combine.apply(origin.isFromOriginal, other.origin.isFromOriginal),
                                combine.apply(origin.isPermitted, other.origin.isPermitted)));
    }

    /** A consumer that has begun after the other position would skip the messages between them. */
    private boolean hasPassed(final SharedPosition other) {
        return other.origin.epochNumber >= 0
                && origin.epochNumber > other.origin.epochNumber
                && origin.first <= other.next
                && other.next < next;
    }

    /** Returns this position after it has passed a site. */
    public SharedPosition via(final boolean isFromOriginal, final boolean isPermitted) {
        return with(versions, new Origin(origin.epochNumber, origin.first, isFromOriginal, isPermitted));
    }

    private SharedPosition with(final Map<Long, Long> all, final Origin newOrigin) {
        return new SharedPosition(next, epochId, generation, all, isRemoved, newOrigin, note);
    }

    public SharedPosition with(final CommitNote newNote) {
        return new SharedPosition(next, epochId, generation, versions, isRemoved, origin, newNote);
    }

    /** Writes all fields except the generation. */
    public void write(final DataOutput out) throws IOException {
        out.writeLong(next);
        Fields.writeId(out, epochId);
        out.writeBoolean(isRemoved);
        out.writeByte(versions.size());
        for (final Map.Entry<Long, Long> version : new TreeMap<>(versions).entrySet()) {
            out.writeLong(version.getKey());
            out.writeLong(version.getValue());
        }
        out.writeBoolean(true); // an earlier release ends here, or continues with zeroes
        out.writeLong(origin.epochNumber + 1);
        out.writeLong(origin.first);
        out.writeBoolean(origin.isFromOriginal);
        out.writeBoolean(origin.isPermitted);
        if (Fields.writePresence(out, note)) {
            note.write(out);
        }
    }

    /** Reads a position, which can come from another site. */
    public static SharedPosition read(final DataInputStream in, final long generation) throws IOException {
        final long next = Fields.readCount(in, Long.MAX_VALUE);
        final UUID epochId = Fields.readId(in);
        final boolean isRemoved = in.readBoolean();
        final Map<Long, Long> versions = new HashMap<>();
        for (int count = in.readUnsignedByte(); count > 0; count--) {
            versions.put(in.readLong(), Fields.readCount(in, VERSION_LIMIT));
        }
        final Origin origin = in.read() > 0
                ? new Origin(
                        Fields.readCount(in, Long.MAX_VALUE) - 1,
                        Fields.readCount(in, next),
                        in.readBoolean(),
                        in.readBoolean())
                : new Origin(-1, next, false, true);
        return new SharedPosition(
                next, epochId, generation, versions, isRemoved, origin, in.read() > 0 ? CommitNote.read(in) : null);
    }
}
