package io.venation.link;

import static io.venation.link.MessageJournal.numbers;
import static io.venation.link.MessageJournal.readUntil;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.github.luben.zstd.Zstd;
import io.venation.MemoryFolder;
import io.venation.message.ControlledMessageHandler;
import io.venation.message.MessageLimits;
import io.venation.store.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads journals with blocks, also damaged and malformed ones. */
@Timeout(60)
final class BlockReadingTest {
    @TempDir(factory = MemoryFolder.class)
    private Path directory;

    private MessageJournal journal;
    private LinkMessageReader reader;

    /** By the sequence of a frame: the messages that need it. */
    private final Map<Long, List<Long>> needs = new HashMap<>();

    @BeforeEach
    void open() throws IOException {
        journal = new MessageJournal(directory, true);
        journal.level = 1;
        reader = LinkMessageReader.open(directory, MessageLimits.of(100_000));
    }

    @AfterEach
    void close() {
        CloseHelper.closeAll(reader, journal);
    }

    /** Writes compressed and stored blocks, of which some are unfinished, and short messages without a block. */
    private long writeMixed(final long seed) throws IOException {
        final Random random = new Random(seed);
        for (int i = 0; i < 14; i++) {
            final long number = journal.end().number();
            final long sequence = journal.end().sequence();
            journal.level = random.nextInt(4) - 1;
            final int longest = journal.level < 0 ? 300 : 40_000;
            journal.append(
                    1 + random.nextInt(6),
                    random.ints(3, 0, 3)
                            .map(kind -> random.nextInt(kind == 0 ? longest : 300))
                            .toArray());
            for (final long frame : numbers(sequence, journal.end().sequence())) {
                needs.put(frame, numbers(number, journal.end().number()));
            }
        }
        journal.batch(0);
        return journal.end().number();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void shouldFindEachNumber(final long seed) throws IOException {
        final long end = writeMixed(seed);
        assertEquals(end, reader.end());
        for (long number = 0; number <= end; number++) {
            reader.seek(number);
            assertEquals(numbers(number, end), readUntil(0, reader));
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {3, 4})
    void shouldWithholdExactlyTheBlockOfADamagedFrame(final long seed) throws IOException {
        final long end = writeMixed(seed);
        for (long sequence = 0; sequence < journal.end().sequence() - 1; sequence++) {
            MessageJournal.flip(directory, sequence);
            final List<Long> lost = needs.get(sequence);
            reader.seek(0);
            if (lost.isEmpty()) {
                assertEquals(numbers(0, end), readUntil(0, reader));
                MessageJournal.flip(directory, sequence);
                continue;
            }
            assertEquals(numbers(0, lost.getFirst()), readUntil(LinkMessageReader.DAMAGED, reader));
            assertEquals(lost.getLast() + 1, reader.skip());
            assertEquals(numbers(reader.next(), end), readUntil(0, reader));
            reader.seek(lost.getLast());
            assertEquals(List.of(), readUntil(LinkMessageReader.DAMAGED, reader));
            MessageJournal.flip(directory, sequence);
            assertEquals(numbers(lost.getLast(), end), readUntil(0, reader));
        }
    }

    @Test
    void shouldReportABlockWhoseStartWasDeleted() throws IOException {
        journal.level = 0;
        journal.batch(5, 70_000);
        journal.batch(40_000, 7, 8); // frames 6 to 9
        journal.batch(80_000); // the retention keeps a segment's length of frames before the last one
        journal.keepLastSegment();
        for (long number = 0; number < 5; number++) {
            reader.seek(number);
            assertEquals(List.of(), readUntil(LinkMessageReader.NOT_KEPT, reader));
            assertEquals(5, reader.skip());
            assertEquals(List.of(5L), readUntil(0, reader));
        }
    }

    @Test
    void shouldStopAtEachTooLongMessage() throws IOException {
        journal.batch(5, 100_001, 7);
        journal.batch(200_000);
        journal.batch(8);
        assertEquals(numbers(0, 1), readUntil(LinkMessageReader.TOO_LONG, reader));
        assertEquals(List.of(), readUntil(LinkMessageReader.TOO_LONG, reader));
        assertEquals(2, reader.skip());
        assertEquals(numbers(2, 3), readUntil(LinkMessageReader.TOO_LONG, reader));
        assertEquals(4, reader.skip());
        assertEquals(numbers(4, 5), readUntil(0, reader));
    }

    @Test
    void shouldContinueInABlockAfterItsHandlerHasEndedThePoll() throws IOException {
        journal.batch(30_000, 1, 2);
        assertEquals(0, reader.controlledPoll((_, _, _, _) -> ControlledMessageHandler.Action.ABORT, 9));
        assertEquals(1, reader.controlledPoll((_, _, _, _) -> ControlledMessageHandler.Action.BREAK, 9));
        assertEquals(numbers(1, 3), readUntil(0, reader));
    }

    @Test
    void shouldDeliverTheValuesOfRecordsAndPassAnnotations() throws IOException {
        // an annotation of 2 bytes; a record with 2 bytes of attributes and the value "tea"; the message "ok"
        final byte[] entries = HexFormat.of().parseHex("0a7f00" + "19020400746561" + "086f6b");
        journal.block(2, 1, entries.length, Zstd.compress(entries));
        final List<String> texts = new ArrayList<>();
        reader.poll(
                (buffer, offset, length, header) ->
                        texts.add(header.number() + " " + buffer.getStringWithoutLengthUtf8(offset, length)),
                9);
        assertEquals(List.of("0 tea", "1 ok"), texts);
    }

    @ParameterizedTest
    @CsvSource({
        "2, 0, 2, 0461", // fewer messages than the count
        "1, 0, 4, 04610462", // more
        "2, 0, 4, 04610862", // an entry passes the end
        "2, 0, 3, 046103", // an unknown kind
        "2, 0, 5, 0461090562", // attributes pass the end of their entry
        "1, 0, 6, 808080808000", // a head of six bytes
        "1, 0, 3, 0461", // a wrong length
        "1, 0, -1, 0461",
        "1, 1, 2, 0461", // no Zstandard frame
        "1, 2, 2, 0461" // an unknown codec
    })
    void shouldDeliverNothingOfAMalformedBlock(final int count, final int codec, final int length, final String hex)
            throws IOException {
        journal.block(count, codec, length, HexFormat.of().parseHex(hex));
        for (int i = 0; i < 2; i++) {
            final String error = assertThrows(StoreException.class, () -> readUntil(0, reader))
                    .getMessage();
            assertTrue(error.contains("does not continue the messages at number 0"), error);
        }
    }

    @Test
    void shouldBoundTheOutputOfABomb() throws IOException {
        final byte[] bomb = Zstd.compress(new byte[64 << 20]);
        journal.block(1, 1, 64 << 20, bomb);
        journal.block(1, 1, 1_000, bomb);
        assertEquals(List.of(), readUntil(LinkMessageReader.TOO_LONG, reader));
        assertEquals(1, reader.skip());
        assertThrows(StoreException.class, () -> readUntil(0, reader));
    }
}
