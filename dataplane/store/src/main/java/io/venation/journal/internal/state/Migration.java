package io.venation.journal.internal.state;

import io.venation.internal.codec.journal.PeerEntryEncoder;
import io.venation.journal.internal.ChainPosition;
import io.venation.journal.internal.Fields;
import io.venation.journal.internal.Lineage;
import io.venation.journal.internal.Members;
import io.venation.journal.internal.SegmentFiles;
import io.venation.journal.internal.SegmentFormat;
import io.venation.journal.internal.SegmentHeader;
import io.venation.journal.internal.SiteRole;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.StreamEpoch;
import io.venation.journal.internal.control.ControlMap;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.store.StoreException;
import io.venation.store.internal.StoreFiles;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;

/**
 * Converts the journals of earlier releases. No other class knows their forms: a state of version 1 to 3 or none, the file {@code history},
 * a control file with the role, the first frame and the format, and the files {@code gap-N} of holes.
 *
 * <p>The conversion only reads, so it also serves a read-only file system and a full disk. The first write of the state stores its result,
 * and commits the migration. The old forms stay valid until then, so an interruption at any step leads to the same state. Segments and
 * positions do not change. The holder of the journal's lock restarts the journal after each {@linkplain #nextHole hole}. One thread.
 */
public final class Migration {
    private static final String HISTORY = "history";
    private static final int HISTORY_LIMIT = 16 << 20;

    /** In a state of version 2, the end of a refill takes the place of the gaps. */
    private static final int REFILL_OFFSET = 113;

    private static final String HOLE_PREFIX = "gap-";

    // offsets in the old control file
    private static final int VERSION = 8;
    private static final int FIRST = 4_096;
    private static final int WRITTEN = 4_112;
    private static final int DURABLE = 4_160;
    private static final int IS_COPY = 4_208;
    private static final int REQUIRED_SITES = 4_232;
    private static final int HAS_MESSAGES = 4_272;
    private static final int GENERATION = 4_288;
    private static final int HISTORY_CHECKSUM = 4_312;
    private static final int STAMP = 4_328;
    private static final int CONTROL_LENGTH =
            ControlMap.PEERS_OFFSET + ControlMap.PEER_LIMIT * PeerEntryEncoder.BLOCK_LENGTH;

    private final Path directory;
    private final long[] segments;

    /** The first pages of the old control file. They are zero if it is missing. */
    private final ByteBuffer control = ByteBuffer.allocate(CONTROL_LENGTH).order(ByteOrder.LITTLE_ENDIAN);

    /** The last four bytes of the history in the old state. */
    private long historyChecksum;

    private Migration(final Path directory) throws IOException {
        this.directory = directory;
        segments = SegmentFiles.list(directory);
        control.put(0, readFile(ControlMap.NAME, CONTROL_LENGTH));
    }

    /** Returns the state of a journal, or null if there is none. The content of its old state is null if it has no valid one. */
    static SiteState read(final Path directory, final int version, final byte[] content, final long commit)
            throws IOException {
        if (version == 3) { // it lacks the last flag
            return SiteState.read(Fields.decoder(Arrays.copyOf(content, content.length + 1)), commit);
        }
        if (version == 2) {
            final ByteBuffer old = ByteBuffer.wrap(content);
            final ByteBuffer current = ByteBuffer.allocate(content.length)
                    .put(old.slice(0, REFILL_OFFSET))
                    .put((byte) 0)
                    .put(old.position(REFILL_OFFSET + Long.BYTES));
            return withRefill(SiteState.read(Fields.decoder(current.array()), commit), old.getLong(REFILL_OFFSET));
        }
        return Files.isDirectory(directory) ? new Migration(directory).convert(content, commit) : null;
    }

    /** The earlier {@code link gap} has moved frames to a tail, and appended them again. Until it had finished, they count as missing. */
    private static SiteState withRefill(final SiteState state, final long refillEnd) {
        state.end = refillEnd > 0 ? new ChainPosition(refillEnd, SegmentHeader.NO_HEAD) : state.end;
        return state;
    }

    /** Returns whether the last tail belongs to such a {@code link gap}, and must return into the journal. */
    public static boolean needsLastTail(final SiteState state) {
        return state.epoch().cause() == StreamEpoch.Cause.GAP
                && state.end.sequence() > 0
                && state.end.chainHead().equals(SegmentHeader.NO_HEAD);
    }

    /** Removes the last old file, after the state has become durable. */
    static void finish(final Path directory) throws IOException {
        if (Files.deleteIfExists(directory.resolve(HISTORY))) {
            StoreFiles.PLAIN.forceDirectory(directory);
        }
    }

    /**
     * Names frames that a copy has left out, because its source no longer had them.
     *
     * @param chainHead before the first one, or null if its record is damaged.
     */
    public record Hole(long first, long end, Digest chainHead) {}

    public static boolean hasHoles(final Path directory) throws IOException {
        return SegmentFiles.list(directory, HOLE_PREFIX).length > 0;
    }

    /** Returns the first hole between a frame and the last segment, or null. Deletes the records of all holes outside that range. */
    public static Hole nextHole(final Path directory, final long first) throws IOException {
        Hole next = null;
        for (final long start : SegmentFiles.list(directory, HOLE_PREFIX)) {
            final Path path = SegmentFiles.path(directory, HOLE_PREFIX, start);
            final SegmentHeader record = SegmentHeader.read(path);
            final long later = LongStream.of(SegmentFiles.list(directory))
                    .filter(segment -> segment > start)
                    .findFirst()
                    .orElse(-1);
            final long end = record == null ? later : record.firstSequence();
            if (later < end || end <= first) {
                Files.delete(path);
                StoreFiles.PLAIN.forceDirectory(directory);
            } else if (next == null) {
                next = new Hole(start, end, record == null ? null : record.chainHead());
            }
        }
        return next;
    }

    private SiteState convert(final byte[] content, final long commit) throws IOException {
        final SiteState stored = content == null ? null : decode(Fields.decoder(content));
        final boolean isMigrated = control.getShort(VERSION) == ControlMap.VERSION;
        if (isMigrated && stored == null) {
            throw lostEpochs();
        }
        final SegmentHeader own = isMigrated ? null : SegmentHeader.decode(directory.resolve(ControlMap.NAME), control);
        final SegmentHeader header = stored != null ? stored.header : own != null ? own : firstHeader();
        if (header == null) {
            return null;
        }
        final long stamp = word(STAMP) == ~word(STAMP + Long.BYTES) ? word(STAMP) : 0;
        final SiteState state;
        if (stored != null && commit >= stamp) {
            state = withLaterChanges(stored, commit == stamp);
        } else {
            state = fromControl(header, own == null || isSet(IS_COPY), stamp, stored);
        }
        state.commit = commit;
        state.format = format(own == null ? state.format : SegmentHeader.format(control), state.format);
        if (word(REQUIRED_SITES) > state.requiredSites && word(REQUIRED_SITES) <= ControlMap.PEER_LIMIT) {
            state.requiredSites = (int) word(REQUIRED_SITES); // a full disk has refused the state
        }
        final ChainPosition durable = position(DURABLE);
        final ChainPosition written = position(WRITTEN);
        if (durable != null
                && durable.sequence() > state.end.sequence()
                && (written == null || written.sequence() > durable.sequence() || written.equals(durable))
                && generation() >= state.history.generation()) {
            state.end = durable;
        }
        if (!state.role().isCopy()
                && !Files.exists(directory.resolve("site-0"))
                && !Files.exists(directory.resolve("site-1"))) {
            state.watermark = Math.max(state.watermark, Math.min(earlyConfirmation(), state.end.sequence()));
        }
        return state;
    }

    /** Returns what a copy has confirmed to a release before 0.2.0. Such an entry names no epoch, so it would not count. */
    private long earlyConfirmation() {
        return IntStream.range(0, ControlMap.PEER_LIMIT)
                .map(index -> ControlMap.PEERS_OFFSET + index * PeerEntryEncoder.BLOCK_LENGTH)
                .filter(entry -> word(entry + PeerEntryEncoder.epochTagEncodingOffset()) == 0)
                .mapToLong(entry -> word(entry + PeerEntryEncoder.durableEncodingOffset()))
                .reduce(0, Math::max);
    }

    private SiteState decode(final DataInputStream in) throws IOException {
        final SegmentHeader header = Fields.readHeader(in);
        final boolean isCopy = in.readBoolean();
        final int requiredSites = in.readByte();
        final long first = in.readLong();
        final ChainPosition end = Fields.readPosition(in);
        final boolean hasMessages = in.readBoolean();
        final long refillEnd = in.readLong();
        final Lineage lineage = Lineage.read(in);
        final SiteState state = new SiteState(
                header,
                SiteRole.of(
                        isCopy,
                        in.readBoolean() ? StreamEpoch.read(in) : null,
                        in.readBoolean() ? in.readUTF() : null,
                        in.readBoolean() ? StreamEpoch.read(in) : null));
        state.requiredSites = requiredSites;
        state.first = first;
        state.end = end;
        state.format = hasMessages ? SegmentFormat.PACKED_MESSAGES : SegmentFormat.PACKED_BYTES;
        withRefill(state, refillEnd);
        state.lineage = lineage;
        if (in.readBoolean()) { // with the id of the present epoch, it is only the outcome of a command
            final UUID request = Fields.readId(in);
            in.readBoolean();
            in.readUTF();
            state.request = request.equals(state.epoch().id()) ? null : request;
        }
        for (int count = in.readUnsignedShort(); count > 0; count--) {
            state.departures.put(Fields.readId(in), new SiteState.Departure(in.readLong(), in.readBoolean()));
        }
        final byte[] history = in.readNBytes(in.readInt());
        historyChecksum = history.length == 0 ? 0 : ByteBuffer.wrap(history).getInt(history.length - Integer.BYTES);
        state.history = JournalHistory.decode(history);
        state.hold = new SiteState.Hold(Fields.readNames(in), Fields.readNames(in), in.readLong());
        state.watermark = in.available() > 0 ? in.readLong() : 0;
        if (in.available() > 0) {
            state.followsSet = in.readBoolean();
            state.members = in.readBoolean() ? Members.read(in) : null;
        }
        state.hasPeer = in.available() > 0 && in.readBoolean();
        return state;
    }

    /** Adds what a release before 0.2.0 has changed since the last write of the state, and what a full disk has refused. */
    private SiteState withLaterChanges(final SiteState state, final boolean isDescribed) throws IOException {
        final JournalHistory file = Objects.requireNonNullElse(historyFile(), JournalHistory.EMPTY);
        final List<JournalHistory.Entry> takeOvers = file.takeOvers().stream()
                .filter(takeOver -> !state.history.hasFollowed(takeOver.id()))
                .toList();
        final boolean isRewound = file.generation() > state.history.generation();
        for (final JournalHistory.Entry takeOver : takeOvers) {
            final boolean leads = !isSet(IS_COPY) && (state.role().leads() || !state.lineage.contains(takeOver.id()));
            state.enter(with(state.lineage, takeOver), leads, null);
        }
        final boolean isChanged = isRewound || !takeOvers.isEmpty();
        state.history = isChanged ? file : state.history;
        state.end = isRewound ? file.lastFork() : state.end;
        if (isChanged
                ? isSet(IS_COPY)
                : isDescribed && word(IS_COPY) == -1 && state.role().leads()) {
            state.apply(new SiteRole.Follow());
        }
        final long first = word(FIRST);
        if (segments.length > 0
                && first == state.header.segmentOf(first)
                && first <= segments[Math.min(1, segments.length - 1)]) {
            state.first = Math.max(state.first, Math.min(first, segments[0]));
        }
        return state;
    }

    /** Returns the state of a journal without a current one. If its role is unknown, it is a copy. */
    private SiteState fromControl(
            final SegmentHeader header, final boolean isCopy, final long stamp, final SiteState older)
            throws IOException {
        final SiteState state = new SiteState(header, isCopy);
        state.history = historyFile();
        if (state.history == null) {
            throw new StoreException(
                    directory.resolve(HISTORY),
                    "is damaged. Restore it from a backup, or delete it to continue without the records of take-overs and rewinds");
        }
        if (!Files.exists(directory.resolve(HISTORY))) {
            if (stamp > 0 && word(HISTORY_CHECKSUM) != historyChecksum) {
                throw lostEpochs();
            }
            state.history = older == null ? JournalHistory.EMPTY : older.history;
        }
        for (final JournalHistory.Entry takeOver : state.history.takeOvers()) {
            state.lineage = with(state.lineage, takeOver);
        }
        state.end = state.history.generation() > 0 ? state.history.lastFork() : state.end;
        if (segments.length > 0) {
            final long first = word(FIRST);
            final boolean isTail = isCopy
                    && header.segmentOf(first) == segments[0]
                    && directory.toRealPath().toString().matches(".*/tail-\\d+");
            final boolean isLost = first >= state.first && first == header.segmentOf(first) && first < segments[0];
            state.first = isTail || isLost ? first : segments[0];
        }
        return state;
    }

    private StoreException lostEpochs() {
        return new StoreException(
                directory,
                "its files state-0 and state-1 are both damaged or too old, so its role and its epochs are lost. Copy the stream from another"
                        + " site into a new directory. If no site has it, delete the file control to continue as a copy without these epochs");
    }

    /** Adds a take-over of which only the history has a record. Its first message is unknown, so all count as changed. */
    private static Lineage with(final Lineage lineage, final JournalHistory.Entry takeOver) {
        final ChainPosition start = new ChainPosition(takeOver.sequence(), takeOver.chainHead());
        return lineage.contains(takeOver.id())
                ? lineage
                : lineage.with(lineage.last().next(takeOver.id(), start, 0, StreamEpoch.Cause.OLD_TAKE_OVER));
    }

    /** The header of the last segment has a checksum, and the content in the control file has none. Blocks reach that file first. */
    private SegmentFormat format(final SegmentFormat ofControl, final SegmentFormat ofState) throws IOException {
        for (int i = segments.length - 1; i >= 0 && ofControl != SegmentFormat.PACKED_BLOCKS; i--) {
            final SegmentFormat format = SegmentHeader.readFormat(SegmentFiles.path(directory, segments[i]));
            if (format != null) {
                return format;
            }
        }
        return ofControl != SegmentFormat.PACKED_BYTES
                ? ofControl
                : isSet(HAS_MESSAGES) ? SegmentFormat.PACKED_MESSAGES : ofState;
    }

    private SegmentHeader firstHeader() throws IOException {
        for (final long first : segments) {
            final SegmentHeader header = SegmentHeader.read(SegmentFiles.path(directory, first));
            if (header != null) {
                return header;
            }
        }
        if (segments.length > 0) {
            throw new StoreException(
                    directory, "the headers of all its files are damaged. Restore it from another site");
        }
        return null;
    }

    /** Returns the first half of the file whose checksum is right: an empty history without the file, and null if both are damaged. */
    private JournalHistory historyFile() throws IOException {
        final byte[] bytes = readFile(HISTORY, HISTORY_LIMIT);
        final int half = bytes.length / 2;
        final int length = half - Integer.BYTES;
        for (int offset = 0; length > 0 && offset <= half; offset += half) {
            final CRC32C crc = new CRC32C();
            crc.update(bytes, offset, length);
            if (ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).getInt(offset + length) == (int) crc.getValue()) {
                return JournalHistory.decode(Arrays.copyOfRange(bytes, offset, offset + length));
            }
        }
        return Files.exists(directory.resolve(HISTORY)) ? null : JournalHistory.EMPTY;
    }

    private byte[] readFile(final String name, final int limit) throws IOException {
        synchronized (ControlMap.MONITORS.of(directory)) {
            try (FileChannel file = StoreFiles.open(directory.resolve(name), StandardOpenOption.READ)) {
                final byte[] bytes = new byte[(int) Math.min(file.size(), limit)];
                StoreFiles.read(file, ByteBuffer.wrap(bytes), 0);
                return bytes;
            } catch (final NoSuchFileException _) {
                return new byte[0];
            }
        }
    }

    /** Returns null if the two copies of the sequence differ. */
    private ChainPosition position(final int offset) {
        final long sequence = word(offset);
        return sequence == word(offset + Long.BYTES + ReceiptLayout.DIGEST_LENGTH) && sequence <= Fields.SEQUENCE_LIMIT
                ? new ChainPosition(sequence, Digest.read(control.array(), offset + Long.BYTES))
                : null;
    }

    /** Two of three copies decide. */
    private long generation() {
        final long first = word(GENERATION);
        return first == word(GENERATION + Long.BYTES) ? first : word(GENERATION + 2 * Long.BYTES);
    }

    /** Most bits decide. */
    private boolean isSet(final int offset) {
        return Long.bitCount(word(offset)) > Long.SIZE / 2;
    }

    private long word(final int offset) {
        return control.getLong(offset);
    }
}
