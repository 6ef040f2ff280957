package io.venation.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.internal.DirectMemory;
import io.venation.journal.FrameJournal;
import io.venation.journal.Retention;
import io.venation.journal.internal.ChainPosition;
import io.venation.journal.internal.FrameLocation;
import io.venation.journal.internal.Lineage;
import io.venation.journal.internal.SegmentHeader;
import io.venation.journal.internal.StreamContent;
import io.venation.journal.internal.StreamEpoch;
import io.venation.link.internal.ZstdCodec;
import io.venation.message.internal.BlockWriter;
import io.venation.message.internal.MessageEncoder;
import io.venation.message.internal.StreamEnd;
import io.venation.receipt.Suite;
import io.venation.seal.internal.FrameSealer;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.LongStream;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.UnsafeBuffer;

/** Builds a journal of messages in small segments, with frames and times that the test chooses. A message's position is its number. */
final class MessageJournal implements AutoCloseable {
    static final int SEGMENT_FRAMES = 8;

    private final FrameKernels kernels = Kernels.select();
    private final FrameJournal journal;
    private StreamEnd end = StreamEnd.empty(0);
    private long timeMs;
    /** The level of the next batches, which are then blocks; -1 for none. */
    int level = -1;

    MessageJournal(final Path directory, final boolean isCopy) throws IOException {
        journal = FrameJournal.create(
                directory,
                new SegmentHeader(UUID.randomUUID(), Suite.DEFAULT, SEGMENT_FRAMES, 0, SegmentHeader.NO_HEAD),
                kernels,
                SystemEpochClock.INSTANCE,
                isCopy);
        journal.declare(StreamContent.MESSAGES);
    }

    static UnsafeBuffer message(final long number, final int length) {
        final byte[] bytes = new byte[length];
        new SplittableRandom(number * 1_000_003 + length).nextBytes(bytes);
        Arrays.fill(bytes, length - length / 4, length, (byte) number); // lets compression gain a quarter
        return new UnsafeBuffer(bytes);
    }

    /** Reads and checks messages until the poll has the given result, which is not positive. Returns their numbers. */
    static List<Long> readUntil(final int result, final LinkMessageReader reader) throws IOException {
        final List<Long> numbers = new ArrayList<>();
        int count;
        do {
            count = reader.poll(
                    (buffer, offset, length, header) -> {
                        assertEquals(message(header.number(), length), new UnsafeBuffer(buffer, offset, length));
                        numbers.add(header.number());
                    },
                    3);
        } while (count > 0);
        assertEquals(result, count);
        return numbers;
    }

    static List<Long> numbers(final long first, final long end) {
        return LongStream.range(first, end).boxed().toList();
    }

    /** Damages a frame, or repairs this damage. */
    static void flip(final Path directory, final long sequence) throws IOException {
        final FrameLocation location = FrameLocation.of(directory, sequence);
        flipBit(location.file(), location.payloadOffset() + Long.BYTES);
    }

    static void flipBit(final Path path, final long offset) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            file.seek(offset);
            final int old = file.read();
            file.seek(offset);
            file.write(old ^ 4);
        }
    }

    /** Writes a durable batch, 10 ms after the last one. */
    void batch(final int... lengths) throws IOException {
        append(MessageEncoder.BATCH_LIMIT, lengths);
        journal.force();
    }

    /** Writes the first frames of a batch, as a writer does that is killed afterwards. */
    void append(final int frameLimit, final int... lengths) {
        final MessageEncoder encoder = new MessageEncoder(
                new FrameSealer(kernels, journal.suite(), true),
                end,
                Long.MAX_VALUE,
                level < 0 ? null : new BlockWriter(new ZstdCodec(), level));
        for (int i = 0; i < lengths.length; i++) {
            assertTrue(encoder.add(message(end.number() + i, lengths[i]), 0, lengths[i], end.number() + i));
        }
        timeMs += 10;
        final int count = Math.min(frameLimit, encoder.seal(timeMs));
        assertEquals(end.sequence() + count, journal.append(encoder.address(0), SealedFrameLayout.STRIDE, count));
        end = StreamEnd.after(encoder.address(count - 1) + SealedFrameLayout.FRAME_OFFSET, journal.next() - 1);
    }

    /** Writes a durable block of one frame from its bytes, with the length of its entries. */
    void block(final int count, final int codec, final int length, final byte[] body) throws IOException {
        final UnsafeBuffer sealed = DirectMemory.allocate(SealedFrameLayout.STRIDE);
        final ByteBuffer payload = ByteBuffer.allocate(45 + body.length).order(ByteOrder.LITTLE_ENDIAN);
        payload.put(new byte[] {'V', 'M', 2, 1})
                .putShort((short) payload.capacity())
                .putShort((short) count);
        payload.putLong(end.number())
                .putLong(timeMs)
                .putLong(-1)
                .putInt(5 + body.length)
                .putInt(0);
        sealed.putBytes(
                SealedFrameLayout.FRAME_OFFSET,
                payload.put((byte) codec).putInt(length).put(body).array());
        new FrameSealer(kernels, journal.suite(), true)
                .seal(sealed.addressOffset(), SealedFrameLayout.STRIDE, 1, end.sequence(), new int[] {payload.capacity()
                });
        journal.append(sealed.addressOffset(), SealedFrameLayout.STRIDE, 1);
        journal.force();
        end = StreamEnd.after(sealed.addressOffset() + SealedFrameLayout.FRAME_OFFSET, journal.next() - 1);
        DirectMemory.free(sealed);
    }

    void force() throws IOException {
        journal.force();
    }

    /** Continues after a gap. */
    void restart(final long sequence, final long number) throws IOException {
        journal.restart(sequence, SegmentHeader.NO_HEAD);
        end = new StreamEnd(sequence, number, number - 1, timeMs);
    }

    void rewind(final long sequence) throws IOException {
        final Lineage later = journal.control()
                .state()
                .lineage
                .with(journal.control()
                        .state()
                        .epoch()
                        .next(
                                UUID.randomUUID(),
                                new ChainPosition(journal.next(), SegmentHeader.NO_HEAD),
                                0,
                                StreamEpoch.Cause.TAKE_OVER));
        final long number = journal.rewind(sequence, later).messageNumber();
        end = new StreamEnd(sequence, number, number - 1, timeMs);
    }

    void keepLastSegment() throws IOException {
        journal.retain(new Retention(1, Long.MAX_VALUE), 0, _ -> {});
    }

    StreamEnd end() {
        return end;
    }

    @Override
    public void close() throws IOException {
        journal.close();
    }
}
