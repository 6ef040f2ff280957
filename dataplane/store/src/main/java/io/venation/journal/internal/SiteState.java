package io.venation.journal.internal;

import io.venation.journal.internal.state.JournalHistory;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.UUID;

/**
 * Contains what the decisions about one journal trust, apart from its frames. Change it only inside {@code JournalControl.update}: all
 * other instances are shared between threads.
 */
public final class SiteState {
    /** The value of {@link #watermark} with which each durable frame counts. */
    static final long NO_WATERMARK = (1L << 48) - 1;

    private static final int DEPARTURE_LIMIT = 256;

    /**
     * Describes an epoch that this site has left.
     *
     * @param firstNumber from this number on, its messages can differ from the present ones.
     * @param isAbandoned whether it has lost a conflict. The site never follows it again.
     */
    public record Departure(long firstNumber, boolean isAbandoned) {}

    /** Contains the values of a {@code RetentionHold}. */
    public record Hold(List<String> sites, List<String> consumers, long bytes) {
        public boolean isEmpty() {
            return sites.isEmpty() && consumers.isEmpty();
        }
    }

    /** Number of the last write; 0 if the state was never stored. */
    public long commit;

    /** Whether both files are known to have this state durably. It is not stored. */
    public boolean isSettled;

    /** The header with which the journal began. */
    public SegmentHeader header;

    private SiteRole role;

    public Lineage lineage;

    /** The id of the epoch that this site has asked its original for, or null. It stays until the site enters another epoch. */
    public UUID request;

    /** Sequence of the first kept frame. */
    public long first;

    /** The frames before this position were durable here. The control file usually knows a later one. */
    public ChainPosition end;

    /** Whether that position is only from a peer, because this original was restored. It then proves nothing about the frames here. */
    public boolean hasEndOfPeer;

    /** That of the next segment. All segments have its layout and its content. */
    public SegmentFormat format = SegmentFormat.PACKED_BYTES;

    public RecordedGaps gaps = RecordedGaps.NONE;

    /** See {@code JournalControl.requireSites}. */
    public int requiredSites;

    /** Whether the last writer needs only the in-sync set. Without an arbiter, {@link #requiredSites} stands for that set. */
    public boolean followsSet;

    /** Null without an arbiter. */
    public Members members;

    /** Whether the stream has a peer, see {@code JournalControl.notePeer}. */
    public boolean hasPeer;

    public Hold hold = new Hold(List.of(), List.of(), Long.MAX_VALUE);

    /** The {@code Watermark} of this epoch is not below this frame. */
    public long watermark;

    /** How often a source has taken back its announcement that each durable frame counts here. */
    public long withdrawals;

    /** By the id of each former epoch, the oldest first. */
    public final SequencedMap<UUID, Departure> departures = new LinkedHashMap<>();

    public JournalHistory history = JournalHistory.EMPTY;

    /** Creates the state of a journal without frames. */
    public SiteState(final SegmentHeader header, final boolean isCopy) {
        this(header, SiteRole.of(isCopy, null, null, null));
    }

    /** Does the same with a stored role. */
    public SiteState(final SegmentHeader header, final SiteRole role) {
        this.header = header;
        this.role = role;
        lineage = Lineage.of(header.streamId());
        first = header.firstSequence();
        end = new ChainPosition(header.firstSequence(), header.chainHead());
    }

    public SiteRole role() {
        return role;
    }

    /** Changes the role within the epoch. */
    public void apply(final SiteRole.Event event) {
        if (event instanceof SiteRole.Enter) {
            throw new IllegalArgumentException("event=" + event + ": needs enter()");
        }
        role = role.after(event, lineage);
    }

    /** Returns the id that sites compare and sign. In a drill, the segments and the positions keep that of the real stream. */
    public UUID streamId() {
        return lineage.streamId(header.streamId());
    }

    public StreamEpoch epoch() {
        return lineage.last();
    }

    /** Returns whether the operator lets the watermark of this original rise without other sites. */
    boolean isAlone() {
        return watermark == NO_WATERMARK && isWritable();
    }

    /** Returns whether a writer may append. */
    public boolean isWritable() {
        return role instanceof SiteRole.Original;
    }

    /** Returns whether clients should write here. With an arbiter, an original does not invite them if another site can have replaced it. */
    public boolean invitesWriters() {
        return isWritable()
                && !isDeleted()
                && (members == null
                        || isAlone()
                        || (members.size() > 0 && !members.health().isIsolated()));
    }

    /** Returns whether the arbiter's record shows that the stream was deleted at its original. */
    public boolean isDeleted() {
        return members != null && members.health().isDeleted();
    }

    /** Returns for how many other sites the watermark and the retention wait, besides the in-sync set. */
    public int countedSites() {
        if (members != null) {
            return followsSet ? 0 : requiredSites;
        }
        return Math.max(requiredSites, hasPeer ? 1 : 0);
    }

    /** Returns whether this site has left an epoch in a conflict. */
    public boolean hasAbandoned(final UUID epochId) {
        return departures.containsKey(epochId) && departures.get(epochId).isAbandoned();
    }

    /** Lowers a position that a reader has reached in an epoch to the part that is still valid. In an unknown epoch, nothing is. */
    public long lower(final UUID epochId, final long position) {
        if (epoch().id().equals(epochId)) {
            return position;
        }
        return departures.containsKey(epochId)
                ? Math.min(position, departures.get(epochId).firstNumber())
                : 0;
    }

    /** Moves to another epoch. With a fork, which can be null, the journal ends there, whatever the epochs record. */
    public void enter(final Lineage next, final boolean leads, final JournalHistory.Entry removal) {
        if (!Objects.equals(lineage.drill(), next.drill())) {
            throw new IllegalStateException("a site follows no other stream: own=" + lineage + ", next=" + next);
        }
        long removedNumber = Long.MAX_VALUE;
        if (removal != null) {
            end = new ChainPosition(removal.sequence(), removal.chainHead());
            removedNumber = removal.messageNumber() < 0 ? removal.sequence() : removal.messageNumber();
        }
        history = history.after(lineage, next, removal);
        role = role.after(new SiteRole.Enter(next, leads), lineage);
        final long fork = Math.min(removedNumber, lineage.fork(next, StreamEpoch::firstNumber));
        departures.replaceAll((_, former) -> new Departure(Math.min(fork, former.firstNumber()), former.isAbandoned()));
        departures.put(epoch().id(), new Departure(fork, false));
        for (final StreamEpoch left : lineage.beyond(next)) {
            departures.merge(
                    left.id(), new Departure(fork, true), (former, _) -> new Departure(former.firstNumber(), true));
        }
        departures.remove(next.last().id());
        while (departures.size() > DEPARTURE_LIMIT) {
            departures.pollFirstEntry();
        }
        lineage = next;
        watermark = 0;
        members = members == null ? null : members.unrecorded();
        request = null;
    }

    /** Writes all stored fields except the commit. */
    public void write(final DataOutput out) throws IOException {
        Fields.writeHeader(out, header);
        out.writeBoolean(role.isCopy());
        out.writeByte(requiredSites);
        out.writeLong(first);
        Fields.writePosition(out, end);
        out.writeByte(format.version);
        out.writeByte(format.contentCode());
        gaps.write(out);
        lineage.write(out);
        if (Fields.writePresence(out, role.fence())) {
            role.fence().write(out);
        }
        if (Fields.writePresence(out, role.successor())) {
            out.writeUTF(role.successor());
        }
        if (Fields.writePresence(out, role.grant())) {
            role.grant().write(out);
        }
        if (Fields.writePresence(out, request)) {
            Fields.writeId(out, request);
        }
        out.writeShort(departures.size());
        for (final Map.Entry<UUID, Departure> departure : departures.entrySet()) {
            Fields.writeId(out, departure.getKey());
            out.writeLong(departure.getValue().firstNumber());
            out.writeBoolean(departure.getValue().isAbandoned());
        }
        final byte[] entries = history.encode();
        out.writeInt(entries.length);
        out.write(entries);
        Fields.writeNames(out, hold.sites());
        Fields.writeNames(out, hold.consumers());
        out.writeLong(hold.bytes());
        out.writeLong(watermark);
        out.writeBoolean(followsSet);
        if (Fields.writePresence(out, members)) {
            members.write(out);
        }
        out.writeBoolean(hasPeer);
        out.writeLong(withdrawals);
        out.writeBoolean(hasEndOfPeer);
    }

    /** Reads what {@link #write} has written. */
    public static SiteState read(final DataInputStream in, final long commit) throws IOException {
        final SiteState state = new SiteState(Fields.readHeader(in), true);
        state.commit = commit;
        final boolean isCopy = in.readBoolean();
        state.requiredSites = in.readByte();
        state.first = in.readLong();
        state.end = Fields.readPosition(in);
        state.format = SegmentFormat.of(in.readUnsignedByte(), in.readUnsignedByte());
        state.gaps = RecordedGaps.read(in);
        state.lineage = Lineage.read(in);
        state.role = SiteRole.of(
                isCopy,
                in.readBoolean() ? StreamEpoch.read(in) : null,
                in.readBoolean() ? in.readUTF() : null,
                in.readBoolean() ? StreamEpoch.read(in) : null);
        state.request = in.readBoolean() ? Fields.readId(in) : null;
        for (int count = in.readUnsignedShort(); count > 0; count--) {
            state.departures.put(Fields.readId(in), new Departure(in.readLong(), in.readBoolean()));
        }
        state.history = JournalHistory.decode(in.readNBytes(in.readInt()));
        state.hold = new Hold(Fields.readNames(in), Fields.readNames(in), in.readLong());
        state.watermark = in.readLong();
        state.followsSet = in.readBoolean();
        state.members = in.readBoolean() ? Members.read(in) : null;
        state.hasPeer = in.readBoolean();
        state.withdrawals = in.readLong();
        state.hasEndOfPeer = in.readBoolean();
        return state;
    }
}
