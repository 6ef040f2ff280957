package io.venation.link;

import static io.venation.link.MessageJournal.message;
import static io.venation.link.MessageJournal.numbers;
import static io.venation.link.MessageJournal.readUntil;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.MemoryFolder;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.FrameLocation;
import io.venation.message.ControlledMessageHandler;
import io.venation.message.MessageLimits;
import io.venation.message.internal.MessageLayout;
import io.venation.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
final class LinkMessageReaderTest {
    @TempDir(factory = MemoryFolder.class)
    private Path directory;

    private MessageJournal journal;
    private LinkMessageReader reader;

    @BeforeEach
    void open() throws IOException {
        journal = new MessageJournal(directory, true);
        reader = LinkMessageReader.open(directory, MessageLimits.of(100_000));
    }

    @AfterEach
    void close() {
        CloseHelper.closeAll(reader, journal);
    }

    /** Returns the first number of each batch. Some batches end inside a message. */
    private List<Long> writeMixed(final long seed) {
        final Random random = new Random(seed);
        final List<Long> firstNumbers = new ArrayList<>();
        for (int i = 0; i < 14; i++) {
            firstNumbers.add(journal.end().number());
            journal.append(
                    1 + random.nextInt(8),
                    random.ints(3, 0, 4)
                            .map(kind -> random.nextInt(kind == 0 ? 50_000 : 300))
                            .toArray());
        }
        journal.append(1, 0);
        return firstNumbers;
    }

    @Test
    void shouldReportASegmentFromBeforeARewindAfterASeekIntoIt() throws IOException {
        final Path segment = directory.resolve("frames-0000000000000000");
        for (int i = 0; i < MessageJournal.SEGMENT_FRAMES; i++) {
            journal.batch(10);
        }
        final byte[] older = Files.readAllBytes(segment);
        journal.rewind(6);
        for (int i = 0; i < 4; i++) {
            journal.batch(20);
        }
        Files.write(segment, older);
        reader.seek(5);
        final String error = assertThrows(IOException.class, () -> MessageJournal.readUntil(0, reader))
                .getMessage();
        assertTrue(error.contains("frames from 0 to 7"), error);
    }

    @Test
    void shouldKeepTheContentIfTheControlFileAndTheLastHeaderAreDamaged() throws IOException {
        journal.batch(10);
        CloseHelper.closeAll(reader, journal);
        MessageJournal.flipBit(directory.resolve("frames-0000000000000000"), 40);
        Files.write(directory.resolve("control"), new byte[0]);
        reader = LinkMessageReader.open(directory);
        assertEquals(List.of(0L), MessageJournal.readUntil(0, reader));
    }

    @Test
    void shouldFindTheFramesOfAWriterWhoseControlFileWasReplaced() throws Exception {
        final Path control = directory.resolve("control");
        journal.batch(10);
        journal.force();
        final Path older = Files.copy(control, directory.resolve("older"));
        journal.batch(10);
        journal.force();
        Files.move(older, control, StandardCopyOption.ATOMIC_MOVE);
        reader.close();
        reader = LinkMessageReader.open(directory);
        assertEquals(List.of(0L), MessageJournal.readUntil(0, reader));
        CloseHelper.quietClose(journal);
        while (reader.poll((_, _, _, _) -> {}, 1) == 0) {
            Thread.sleep(5);
        }
        assertEquals(2, reader.next());
    }

    @Test
    void shouldIgnoreADamagedReceiptBeforeItsStart() throws IOException {
        for (int i = 0; i < MessageJournal.SEGMENT_FRAMES + 2; i++) {
            journal.batch(10);
        }
        final FrameLocation location = FrameLocation.of(directory, 1);
        MessageJournal.flipBit(location.file(), location.digestOffset());
        reader.seek(5);
        assertEquals(MessageJournal.numbers(5, 10), MessageJournal.readUntil(0, reader));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void shouldFindEachNumberAndTime(final long seed) throws IOException {
        final List<Long> firstNumbers = writeMixed(seed);
        final long end = journal.end().number();
        assertEquals(end, reader.end());
        for (long number = 0; number <= end; number++) {
            reader.seek(number);
            assertEquals(numbers(number, end), readUntil(0, reader));
        }
        for (int batch = 0; batch < firstNumbers.size(); batch++) {
            for (final long timeMs : List.of(10L * batch + 1, 10L * batch + 10)) {
                reader.seekToTime(timeMs);
                assertEquals(firstNumbers.get(batch), reader.next());
            }
        }
        reader.seekToTime(Long.MAX_VALUE);
        assertEquals(end, reader.next());
        reader.seek(end + 1);
        journal.batch(1, 2);
        assertEquals(List.of(end + 1), readUntil(0, reader));
    }

    @ParameterizedTest
    @ValueSource(longs = {3, 4})
    void shouldWithholdExactlyTheMessagesOfADamagedFrame(final long seed) throws IOException {
        writeMixed(seed);
        journal.force();
        final long end = journal.end().number();
        final Map<Long, List<Long>> byFrame = new HashMap<>();
        reader.poll(
                (buffer, offset, length, header) -> {
                    for (int i = 0; i <= (length - 1) / MessageLayout.FRAGMENT_LIMIT; i++) {
                        byFrame.computeIfAbsent(header.receipt().sequence() - i, _ -> new ArrayList<>())
                                .add(header.number());
                    }
                },
                Integer.MAX_VALUE);
        for (long sequence = 0; sequence < journal.end().sequence() - 1; sequence++) {
            MessageJournal.flip(directory, sequence);
            final List<Long> lost = byFrame.getOrDefault(sequence, List.of());
            reader.seek(0);
            if (!lost.isEmpty()) {
                assertEquals(numbers(0, lost.getFirst()), readUntil(LinkMessageReader.DAMAGED, reader));
                assertEquals(sequence, reader.control().damaged());
                assertEquals(lost.getLast() + 1, reader.skip());
                assertEquals(numbers(reader.next(), end), readUntil(0, reader));
                reader.seek(lost.getLast());
                assertEquals(List.of(), readUntil(LinkMessageReader.DAMAGED, reader));
                MessageJournal.flip(directory, sequence);
                assertEquals(numbers(lost.getLast(), end), readUntil(0, reader));
            } else {
                assertEquals(numbers(0, end), readUntil(0, reader));
                MessageJournal.flip(directory, sequence);
            }
        }
    }

    @Test
    void shouldReportAMessageWhoseStartWasDeleted() throws IOException {
        journal.batch(5, 40_000);
        journal.batch(60_000, 7, 8); // frames 5 to 9
        reader.seek(0);
        journal.keepLastSegment();
        assertEquals(List.of(), readUntil(LinkMessageReader.NOT_KEPT, reader));
        assertEquals(3, reader.skip());
        for (long number = 0; number < 3; number++) {
            reader.seek(number);
            assertEquals(List.of(), readUntil(LinkMessageReader.NOT_KEPT, reader));
            assertEquals(number, reader.next());
            assertEquals(3, reader.skip());
            assertEquals(numbers(3, 5), readUntil(0, reader));
        }
        try (LinkMessageReader late = LinkMessageReader.open(directory)) {
            assertEquals(3, late.next());
            assertEquals(numbers(3, 5), readUntil(0, late));
        }
    }

    @Test
    void shouldReportAGap() throws IOException {
        journal.append(2, 5, 40_000);
        assertEquals(numbers(0, 1), readUntil(0, reader));
        journal.restart(80, 500);
        assertEquals(List.of(), readUntil(LinkMessageReader.NOT_KEPT, reader));
        assertEquals(1, reader.skip());
        journal.batch(1, 2);
        assertEquals(numbers(500, 502), readUntil(0, reader));
        reader.seek(499);
        assertEquals(List.of(), readUntil(LinkMessageReader.NOT_KEPT, reader));
        assertEquals(500, reader.skip());
        assertEquals(JournalControl.NOT_DAMAGED, reader.control().damaged());
    }

    @Test
    void shouldStopAtATooLongMessageUnlessItWasAborted() throws IOException {
        journal.append(3, 5, 100_001);
        assertEquals(numbers(0, 1), readUntil(0, reader));
        journal.batch(6, 100_001, 7);
        assertEquals(numbers(1, 2), readUntil(LinkMessageReader.TOO_LONG, reader));
        assertEquals(3, reader.skip());
        assertEquals(numbers(3, 4), readUntil(0, reader));
    }

    @Test
    void shouldObeyItsHandlers() throws IOException {
        journal.batch(30_000, 1, 2, 3);
        assertEquals(0, reader.controlledPoll((_, _, _, _) -> ControlledMessageHandler.Action.ABORT, 9));
        assertEquals(1, reader.controlledPoll((_, _, _, _) -> ControlledMessageHandler.Action.BREAK, 9));
        assertThrows(
                ArithmeticException.class,
                () -> reader.poll(
                        (_, _, _, _) -> {
                            throw new ArithmeticException();
                        },
                        9));
        assertEquals(
                1,
                reader.poll(
                        (buffer, offset, length, _) -> {
                            assertThrows(IllegalStateException.class, () -> reader.seek(0));
                            reader.close();
                            assertEquals(message(2, 2), new UnsafeBuffer(buffer, offset, length));
                        },
                        9));
        assertThrows(IllegalStateException.class, () -> readUntil(0, reader));
    }

    @Test
    void shouldStopOnlyIfItHasDeliveredMessagesBeyondAFork() throws IOException {
        journal.append(3, 5, 40_000);
        assertEquals(numbers(0, 1), readUntil(0, reader));
        journal.rewind(2);
        journal.batch(6);
        journal.batch(7);
        assertEquals(1, reader.poll((_, _, length, _) -> assertEquals(6, length), 1));
        journal.rewind(3); // the reader has this frame in memory
        journal.batch(8);
        assertEquals(1, reader.poll((_, _, length, _) -> assertEquals(8, length), 9));
        journal.rewind(2);
        journal.batch(1, 2, 3);
        for (int i = 0; i < 2; i++) {
            final String error = assertThrows(StoreException.class, () -> readUntil(0, reader))
                    .getMessage();
            assertTrue(error.contains("has passed the messages from 1 to 2"), error);
        }
        reader.seek(1);
        assertEquals(numbers(1, 4), readUntil(0, reader));
    }
}
