package io.venation.cli.internal.command.inspect;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.journal.internal.FrameEntry;
import io.venation.journal.internal.SegmentHeader;
import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.Arena;
import java.nio.channels.Channels;
import java.nio.channels.ReadableByteChannel;

/** Restores the sealed frames of a segment of format 2. It reads forwards only, so the input can be a pipe. One thread. */
public final class PackedSegmentInput {
    /** Receives the frames in order. */
    @FunctionalInterface
    public interface FrameHandler {
        /** Receives a sealed frame, which can be damaged, and the offset of its entry in the file. */
        void onFrame(long address, long offset);
    }

    /**
     * Describes an entry or a payload inside which the input ends.
     *
     * @param offset  of its start in the file.
     * @param present bytes of it in the input.
     * @param length  bytes that it should have.
     */
    public record CutOff(long offset, int present, int length) {}

    private final InputStream input;
    private final SegmentHeader header;
    private final byte[] payload = new byte[LatticeFrame.LENGTH];

    /** Continues an input after its header page. */
    public PackedSegmentInput(final ReadableByteChannel channel, final SegmentHeader header) {
        input = Channels.newInputStream(channel);
        this.header = header;
    }

    /** Delivers all frames. Returns null unless the input ends inside one. */
    public CutOff read(final FrameHandler handler) throws IOException {
        final byte[] table = input.readNBytes(header.segmentFrames() * FrameEntry.LENGTH);
        long position = FrameEntry.offset(header.segmentFrames());
        try (Arena arena = Arena.ofConfined()) {
            final long frame = arena.allocate(SealedFrameLayout.LENGTH, 64).address();
            final long entryAddress =
                    arena.allocate(FrameEntry.LENGTH, Long.BYTES).address();
            final FrameEntry entry = new FrameEntry();
            final int count = usedEntries(table);
            for (int i = 0; i < count; i++) {
                if ((i + 1) * FrameEntry.LENGTH > table.length) {
                    return new CutOff(FrameEntry.offset(i), table.length % FrameEntry.LENGTH, FrameEntry.LENGTH);
                }
                OffHeap.put(entryAddress, table, i * FrameEntry.LENGTH, FrameEntry.LENGTH);
                if (entry.wrap(entryAddress, header.firstSequence() + i).isIntact()
                        && entry.payloadOffset() >= position) {
                    skip(entry.payloadOffset() - position);
                    final int present = input.readNBytes(payload, 0, entry.payloadLength());
                    if (present < entry.payloadLength()) {
                        return new CutOff(entry.payloadOffset(), present, entry.payloadLength());
                    }
                    position = entry.payloadEnd();
                    OffHeap.put(frame + SealedFrameLayout.FRAME_OFFSET, payload, 0, present);
                    entry.restoreFrame(frame, header.suite());
                } else {
                    entry.restoreDamaged(frame, header.suite());
                }
                handler.onFrame(frame, FrameEntry.offset(i));
            }
        }
        return null;
    }

    private static int usedEntries(final byte[] table) {
        int length = table.length;
        while (length > 0 && table[length - 1] == 0) {
            length--;
        }
        return Math.ceilDiv(length, FrameEntry.LENGTH);
    }

    /** {@link InputStream#skip} would seek, which fails in a named pipe. */
    private void skip(final long length) throws IOException {
        for (long left = length; left > 0; left -= payload.length) {
            if (input.readNBytes(payload, 0, (int) Math.min(left, payload.length)) == 0) {
                return;
            }
        }
    }
}
