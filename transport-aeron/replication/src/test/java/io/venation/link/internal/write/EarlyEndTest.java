package io.venation.link.internal.write;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.MemoryFolder;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.Retention;
import io.venation.journal.internal.PeerStatus;
import io.venation.journal.internal.SegmentFiles;
import io.venation.link.Acknowledgement;
import io.venation.link.Compression;
import io.venation.link.LinkMessageReader;
import io.venation.link.internal.batch.BatchWriter;
import io.venation.link.internal.batch.ProducerBatch;
import io.venation.message.internal.BatchEntries;
import io.venation.message.internal.MessageLayout;
import io.venation.message.internal.MessageSender;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Lets a quiet stream with segments of 64 frames age, by clocks that only the test advances. It keeps messages for an hour. */
final class EarlyEndTest {
    private static final int SEGMENT_FRAMES = 64;
    private static final long HOUR_MS = TimeUnit.HOURS.toMillis(1);
    private static final Retention AGE = new Retention(Long.MAX_VALUE, HOUR_MS);

    @TempDir(factory = MemoryFolder.class)
    Path directory;

    private final FrameKernels kernels = Kernels.select();
    private final long startMs = System.currentTimeMillis();
    private long elapsedMs;
    private JournalControl control;

    @BeforeEach
    void create() throws IOException {
        FrameJournal.create(directory, Originals.newHeader(SEGMENT_FRAMES), kernels, this::nowMs, false)
                .close();
        control = JournalControl.open(directory);
    }

    @AfterEach
    void close() {
        control.close();
    }

    private long nowMs() {
        return startMs + elapsedMs;
    }

    private long nowNs() {
        return TimeUnit.MILLISECONDS.toNanos(elapsedMs);
    }

    private MessageWriter open(final Compression compression) throws IOException {
        final MessageWriter writer = new MessageWriter(
                directory,
                new WriterOptions(
                        WriterOptions.Owner.PROGRAM,
                        new Acknowledgement.Durable(),
                        Retention.ALL,
                        WriterOptions.Threading.NONE),
                compression,
                new MessageSender.Options(1 << 20, 1 << 17, false, this::nowNs, this::nowMs));
        writer.start(WriterListener.NONE);
        return writer;
    }

    private void flush(final MessageWriter writer) {
        writer.commit();
        while (writer.write() > 0) {
            writer.commit();
        }
    }

    private void write(final Compression compression, final long position) throws IOException {
        try (MessageWriter writer = open(compression)) {
            assertTrue(writer.sender.offer(new UnsafeBuffer(new byte[5]), 0, 5, position) > 0);
        }
        touch();
    }

    /** Gives the last two segments the time of the test's clock. */
    private void touch() throws IOException {
        final long[] segments = SegmentFiles.list(directory);
        for (int i = Math.max(0, segments.length - 2); i < segments.length; i++) {
            Files.setLastModifiedTime(SegmentFiles.path(directory, segments[i]), FileTime.fromMillis(nowMs()));
        }
        retainAfter(0);
    }

    private void retainAfter(final long delayMs) throws IOException {
        elapsedMs += delayMs;
        AGE.apply(directory, control, nowMs(), elapsedMs, _ -> {});
    }

    private boolean endAsSite() throws IOException {
        final EarlyEnd end = new EarlyEnd(directory, control, this::nowNs, this::nowMs);
        final byte[] request = end.pollWithoutWriter();
        final boolean hasEnded = request != null && end.run(request, kernels);
        if (hasEnded) {
            touch();
        }
        return hasEnded;
    }

    private static List<Long> read(final LinkMessageReader reader) throws IOException {
        final List<Long> numbers = new ArrayList<>();
        reader.onGap(note -> numbers.add(-1L));
        assertTrue(reader.poll((_, _, _, header) -> numbers.add(header.number()), 100) >= 0);
        return numbers;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 7})
    void shouldDeleteTheLastMessageAndKeepWhatTheNextWriterNeeds(final int level) throws IOException {
        write(new Compression(level), 77);
        try (LinkMessageReader idle = LinkMessageReader.open(directory)) {
            assertEquals(List.of(0L), read(idle));
            retainAfter(HOUR_MS - 1);
            assertFalse(endAsSite());
            retainAfter(HOUR_MS / 10);
            assertTrue(endAsSite());
            assertArrayEquals(new long[] {SEGMENT_FRAMES}, SegmentFiles.list(directory));
            retainAfter(9 * HOUR_MS);
            assertFalse(endAsSite());

            assertEquals(List.of(), read(idle));
            try (MessageWriter writer = open(null)) {
                assertEquals(1, writer.recovered.number());
                assertEquals(77, writer.recovered.position());
                assertEquals(level, writer.compression.level());
            }
            write(null, 78);
            assertEquals(List.of(1L), read(idle));
        }
    }

    @Test
    void shouldKeepTheSegmentUntilItsLastMessageHasExpired() throws IOException {
        write(null, 0);
        retainAfter(HOUR_MS / 2);
        write(null, 1);
        retainAfter(HOUR_MS * 6 / 10);
        assertTrue(endAsSite());
        retainAfter(HOUR_MS * 4 / 10);
        assertEquals(0, control.first());
        retainAfter(1);
        assertEquals(SEGMENT_FRAMES, control.first());
    }

    @Test
    void shouldReportTheDeletedMessageToAReaderThatLacksIt() throws IOException {
        write(null, 0);
        try (LinkMessageReader late = LinkMessageReader.open(directory).readExpired()) {
            late.seek(0);
            retainAfter(2 * HOUR_MS);
            assertTrue(endAsSite());
            late.seek(0);
            assertEquals(LinkMessageReader.NOT_KEPT, late.poll((_, _, _, _) -> {}, 1));
        }
    }

    private static long append(final BatchWriter batches, final long producer, final int sequence) {
        final BatchEntries entries = new BatchEntries(new ExpandableArrayBuffer());
        entries.begin(0, null, 0, -1, 0);
        entries.end(new UnsafeBuffer(new byte[1]), 0, 1);
        return batches.append(new ProducerBatch(producer, 0, sequence, 1), false, entries, MessageLayout.NO_POSITION);
    }

    /** The carry has two frames. */
    @Test
    void shouldLetARunningWriterCarryTheSequencesOfItsProducers() throws IOException {
        try (MessageWriter writer = open(Compression.ZSTD)) {
            final BatchWriter batches = new BatchWriter(writer, this::nowNs, null);
            for (int producer = 0; producer < 600; producer++) {
                assertEquals(producer, append(batches, producer, 0));
                if (producer % 100 == 99) {
                    flush(writer);
                }
            }
            touch();
            retainAfter(2 * HOUR_MS);
            flush(writer);
            touch();
            assertEquals(control.first() + 2, control.durable());
        }
        try (MessageWriter writer = open(null)) {
            final BatchWriter batches = new BatchWriter(writer, this::nowNs, null);
            assertEquals(0, append(batches, 0, 0));
            assertEquals(599, append(batches, 599, 0));
            assertEquals(BatchWriter.OUT_OF_ORDER, append(batches, 5, 2));
            assertEquals(600, append(batches, 5, 1));
        }
    }

    @Test
    void shouldDropTheEndIfAMessageComesFirst() throws IOException {
        write(null, 0);
        retainAfter(2 * HOUR_MS);
        try (MessageWriter writer = open(null)) {
            writer.sender.offer(new UnsafeBuffer(new byte[5]), 0, 5, 1);
            flush(writer);
        }
        assertEquals(2, control.durable());
    }

    @Test
    void shouldKeepANoteThatAwaitsItsMessage() throws IOException {
        write(null, 0);
        try (MessageWriter writer = open(null)) {
            writer.sender.offerNote(true, "lost");
        }
        retainAfter(2 * HOUR_MS);
        assertFalse(endAsSite());
        write(null, 1);
        retainAfter(2 * HOUR_MS);
        assertTrue(endAsSite());
    }

    @Test
    void shouldWaitForACopyThatIsDown() throws IOException {
        write(null, 0);
        final PeerStatus copy = control.peer("b");
        copy.durable(1, nowMs());
        copy.streaming(false);
        control.notePeer(true);
        retainAfter(2 * HOUR_MS);
        assertFalse(endAsSite());
        copy.streaming(true);
        assertTrue(endAsSite());
        assertEquals(0, control.first());
        copy.durable(control.durable(), nowMs());
        retainAfter(0);
        assertEquals(SEGMENT_FRAMES, control.first());
    }
}
