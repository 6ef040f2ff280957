package io.venation.host.internal.cluster;

import static io.aeron.logbuffer.FrameDescriptor.FRAME_ALIGNMENT;
import static io.aeron.protocol.DataHeaderFlyweight.HEADER_LENGTH;

import io.aeron.Aeron;
import io.aeron.archive.codecs.RecordingDescriptorDecoder;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.codecs.MessageHeaderDecoder;
import io.aeron.cluster.codecs.NewLeadershipTermEventDecoder;
import io.aeron.cluster.codecs.SessionMessageHeaderDecoder;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.venation.ledger.internal.MemberRecord.LogMark;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Verifies the segment files of one recording in an archive that does not run. They contain Aeron's fragments. The archive has replaced
 * the session id of each with a checksum, which does not cover the header.
 *
 * <p>One thread, and one call of {@link #verify}.
 */
final class LogRecording {
    /** A disk writes so many bytes completely or not at all. */
    private static final int SECTOR_LENGTH = 512;

    private record Padding(Path file, int offset, int checksum) {}

    private final Path archive;
    private final long id;
    private final long stopPosition;
    private final int initialTermId;
    private final int bufferLength;
    private final int segmentLength;
    private final int mtu;
    private final UnsafeBuffer segment = new UnsafeBuffer(0, 0);
    private final DataHeaderFlyweight header = new DataHeaderFlyweight();
    private final MessageHeaderDecoder message = new MessageHeaderDecoder();

    private long position;
    private long segmentPosition = Aeron.NULL_VALUE;
    /** Bytes of the message that has begun and not ended; 0 between two messages. */
    private int messageLength;

    /** The last fragment if it is padding; otherwise null. */
    private Padding padding;

    private boolean isEntry;
    private long entryBytes;
    private long term = Aeron.NULL_VALUE;

    LogRecording(final Path archive, final RecordingDescriptorDecoder descriptor) {
        this.archive = archive;
        id = descriptor.recordingId();
        position = descriptor.startPosition();
        stopPosition = descriptor.stopPosition();
        initialTermId = descriptor.initialTermId();
        bufferLength = descriptor.termBufferLength();
        segmentLength = descriptor.segmentFileLength();
        mtu = descriptor.mtuLength();
    }

    /**
     * The result of a check.
     *
     * @param length     of the log in bytes.
     * @param markedTerm the term of Raft at the mark; −1 for none.
     * @param files      the segments up to the end of the log.
     */
    record Extent(long length, long markedTerm, List<Path> files) {}

    /**
     * Checks all fragments. If a crash has torn the last write, removes it. It never was durable here, so no commit has counted it.
     *
     * @param mark up to which the log is known to have been durable.
     * @throws DamagedFileException if a fragment is damaged, or the log does not reach the mark.
     */
    Extent verify(final LogMark mark) throws IOException {
        load(position - position % segmentLength);
        readTo(mark.position());
        if (!mark.equals(LogMark.START) && !mark.equals(new LogMark(position, entryBytes))) {
            throw new DamagedFileException(file(), "is damaged before byte " + (position - segmentPosition));
        }
        final long markedTerm = term;
        if (stopPosition == Aeron.NULL_VALUE) {
            while (next()) {
                // to the end
            }
            requireTornEnd();
            protectLastPadding();
        } else {
            readTo(stopPosition);
            if (position != stopPosition) {
                throw new DamagedFileException(archive.resolve(ArchiveCatalog.NAME), "is damaged or out of date");
            }
        }
        if (position == segmentPosition + segmentLength) {
            load(position);
        }
        clearTail();
        return new Extent(
                position,
                markedTerm,
                files().stream()
                        .filter(file -> startOf(file) <= segmentPosition)
                        .toList());
    }

    private void readTo(final long end) throws IOException {
        while (position < end) {
            if (!next()) {
                throw damaged();
            }
        }
    }

    private Path file() {
        return archive.resolve(id + "-" + segmentPosition + ".rec");
    }

    private DamagedFileException damaged() {
        return new DamagedFileException(
                file(), Files.exists(file()) ? "is damaged at byte " + (position - segmentPosition) : "is missing");
    }

    /** Returns the segment files that exist. */
    private List<Path> files() throws IOException {
        try (Stream<Path> all = Files.list(archive)) {
            return all.filter(file -> file.getFileName().toString().matches(id + "-\\d{1,18}\\.rec"))
                    .toList();
        }
    }

    /** Passes the next fragment, if it is valid. */
    private boolean next() throws IOException {
        final int offset = (int) (position % segmentLength);
        if (segmentPosition != position - offset) {
            load(position - offset);
        }
        header.wrap(segment, offset, HEADER_LENGTH);
        final int length = header.frameLength();
        if (length < HEADER_LENGTH
                || length > bufferLength - offset % bufferLength
                || header.version() != HeaderFlyweight.CURRENT_VERSION
                || header.termOffset() != offset % bufferLength
                || header.termId() != initialTermId + (int) (position / bufferLength)) {
            return false;
        }
        final int body = offset + HEADER_LENGTH;
        final int end = offset + BitUtil.align(length, FRAME_ALIGNMENT);
        final boolean isValid = switch (header.headerType()) {
            case HeaderFlyweight.HDR_TYPE_PAD -> end % bufferLength == 0 || isZero(segment.byteArray(), body, end);
            case HeaderFlyweight.HDR_TYPE_DATA ->
                header.sessionId() == checksum(segment.byteArray(), body, end - body) && addFragment(body, length);
            default -> false;
        };
        if (isValid) {
            padding = header.headerType() == HeaderFlyweight.HDR_TYPE_PAD
                    ? new Padding(file(), offset, checksum(segment.byteArray(), body, end - body))
                    : null;
            position += end - offset;
        }
        return isValid;
    }

    private void load(final long start) throws IOException {
        segmentPosition = start;
        final long length = Files.notExists(file()) ? 0 : Files.size(file()); // a crash can leave a new one empty
        // Aeron shortens the last file for a moment when it removes entries.
        if (length != 0 && length != segmentLength && start + length != stopPosition) {
            throw new DamagedFileException(file(), "has " + length + " bytes instead of " + segmentLength);
        }
        segment.wrap(length == 0 ? new byte[segmentLength] : Arrays.copyOf(Files.readAllBytes(file()), segmentLength));
    }

    /** A message can lack its end, if a leader has failed in the middle of it. */
    private boolean addFragment(final int body, final int length) {
        final boolean isFirst = (header.flags() & DataHeaderFlyweight.BEGIN_FLAG) != 0;
        final boolean isLast = (header.flags() & DataHeaderFlyweight.END_FLAG) != 0;
        if ((!isFirst && messageLength == 0) || (!isLast && length != mtu)) {
            return false;
        }
        if (isFirst) {
            messageLength = 0;
            isEntry = message.wrap(segment, body).templateId() == SessionMessageHeaderDecoder.TEMPLATE_ID;
            if (message.templateId() == NewLeadershipTermEventDecoder.TEMPLATE_ID) {
                term = new NewLeadershipTermEventDecoder()
                        .wrapAndApplyHeader(segment, body, message)
                        .leadershipTermId();
            }
        }
        messageLength += length - HEADER_LENGTH;
        if (isLast) {
            entryBytes += isEntry ? messageLength - AeronCluster.SESSION_HEADER_LENGTH : 0;
            messageLength = 0;
        }
        return true;
    }

    /** A torn write is in the last segment, and a sector of its first invalid fragment still has the zeroes of a new file. */
    private void requireTornEnd() throws IOException {
        final byte[] bytes = segment.byteArray();
        final int offset = (int) (position - segmentPosition);
        final int end = Math.min(segmentLength, offset + Math.clamp(header.frameLength(), HEADER_LENGTH, mtu));
        boolean isTorn = false;
        for (int from = offset; from < end; from = BitUtil.align(from + 1, SECTOR_LENGTH)) {
            isTorn |= isZero(bytes, from, BitUtil.align(from + 1, SECTOR_LENGTH));
        }
        if (!isTorn || files().stream().anyMatch(file -> startOf(file) > segmentPosition)) {
            throw damaged();
        }
    }

    /** The archive writes no checksum for padding. Without one, it would take the zeroes for a torn write, and refuse to start. */
    private void protectLastPadding() throws IOException {
        if (padding != null) {
            try (FileChannel channel = StoreFiles.openExisting(padding.file, true)) {
                StoreFiles.write(
                        channel,
                        ByteBuffer.allocate(Integer.BYTES)
                                .order(ByteOrder.LITTLE_ENDIAN)
                                .putInt(0, padding.checksum),
                        padding.offset + (long) DataHeaderFlyweight.SESSION_ID_FIELD_OFFSET);
            }
        }
    }

    /** Removes the rest of a write that a crash or a full disk has ended. After the next crash, it would look like a part of the log. */
    private void clearTail() throws IOException {
        if (Files.notExists(file())) {
            return;
        }
        final int offset = (int) (position - segmentPosition);
        final boolean isShort = Files.size(file()) < segmentLength;
        int used = segmentLength;
        while (!isShort && used > offset && segment.getByte(used - 1) == 0) {
            used--;
        }
        if (used > offset) {
            try (FileChannel channel = StoreFiles.openExisting(file(), true)) {
                StoreFiles.writeZeroes(channel, offset, used - offset);
                StoreFiles.PLAIN.force(file(), channel);
            }
        }
    }

    private static long startOf(final Path file) {
        final String name = file.getFileName().toString();
        return Long.parseLong(name.substring(name.indexOf('-') + 1, name.indexOf('.')));
    }

    static boolean isZero(final byte[] bytes, final int from, final int to) {
        for (int i = from; i < to; i++) {
            if (bytes[i] != 0) {
                return false;
            }
        }
        return true;
    }

    /** Computes the checksum that {@link ClusterSite} gives the archive. */
    static int checksum(final byte[] bytes, final int offset, final int length) {
        final CRC32C checksum = new CRC32C();
        checksum.update(bytes, offset, length);
        return (int) checksum.getValue();
    }
}
