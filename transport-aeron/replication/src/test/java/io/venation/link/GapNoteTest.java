package io.venation.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.MemoryFolder;
import io.venation.hashing.Kernels;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.Retention;
import io.venation.journal.internal.FrameLocation;
import io.venation.link.internal.scrub.Gaps;
import io.venation.message.MessageLimits;
import io.venation.message.internal.MessageLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
final class GapNoteTest {
    @TempDir(factory = MemoryFolder.class)
    private Path directory;

    @BeforeEach
    void create() throws IOException {
        new MessageJournal(directory, false).close();
    }

    private LinkMessageWriter writer() throws IOException {
        return LinkMessageWriter.open(directory, new Acknowledgement.Durable(), Retention.ALL);
    }

    /** Writes a frame for each word: a message for a dot, and otherwise a note. */
    private void write(final String words) throws IOException {
        for (final String word : words.split(" ", -1)) {
            try (LinkMessageWriter writer = writer()) {
                assertTrue((word.equals(".")
                                ? writer.offer(MessageJournal.message(0, 9), 0, 9)
                                : writer.offerGap(true, word))
                        > 0);
            }
        }
    }

    /** Returns the numbers of the messages and the texts of the notes. A possible gap is a question mark. */
    private static String read(final LinkMessageReader reader) throws IOException {
        final List<String> events = new ArrayList<>();
        reader.onGap(note -> events.add(note.isCertain() ? note.text() : "?"));
        int count = 1;
        while (count > 0) {
            count = reader.poll((_, _, _, header) -> events.add(Long.toString(header.number())), 1);
        }
        assertEquals(0, count);
        return String.join(" ", events);
    }

    private String readFrom(final long number) throws IOException {
        try (LinkMessageReader reader = LinkMessageReader.open(directory)) {
            reader.seek(number);
            return read(reader);
        }
    }

    private List<String> listed() throws IOException {
        try (JournalControl control = JournalControl.open(directory)) {
            return GapNote.list(directory, control).stream()
                    .map(note -> note.number() + note.text())
                    .toList();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 100_000})
    void shouldReportEachNoteBeforeItsMessageFromEachStart(final int maxLength) throws IOException {
        write("a . . b c . d");
        try (LinkMessageReader reader = LinkMessageReader.open(directory, MessageLimits.of(maxLength))) {
            assertEquals("a 0 1 b c 2 d", read(reader));
            assertEquals(3, reader.end());
        }
        assertEquals("a 0 1 b c 2 d", readFrom(0));
        assertEquals("1 b c 2 d", readFrom(1));
        assertEquals("b c 2 d", readFrom(2));
        assertEquals("d", readFrom(3));
        assertEquals("", readFrom(4));
        assertEquals(List.of("0a", "2b", "2c", "3d"), listed());
    }

    @Test
    void shouldRepeatANoteUntilTheConsumerHasPassedItsMessage() throws IOException {
        write(". a");
        try (LinkConsumer consumer = LinkConsumer.open(directory, "billing")) {
            assertEquals("0 a", read(consumer.messages()));
            consumer.commit();
            write(".");
            final LinkMessageReader reader = consumer.messages();
            reader.onGap(_ -> {
                throw new ArithmeticException();
            });
            assertThrows(ArithmeticException.class, () -> reader.poll((_, _, _, _) -> {}, 1));
            assertEquals("a 1", read(reader));
            consumer.commit();
            assertEquals("", read(consumer.messages()));
        }
    }

    @Test
    void shouldKeepANoteAsLongAsItsMessage() throws IOException {
        write("a . . . . . . b .");
        assertEquals("5 b 6", readFrom(5));
        assertEquals(List.of("0a", "6b"), listed());
        try (FrameJournal journal = FrameJournal.open(directory, Kernels.select(), SystemEpochClock.INSTANCE, false)) {
            journal.retain(new Retention(1, Long.MAX_VALUE), 0, _ -> {});
        }
        assertEquals("b 6", readFrom(6));
        assertEquals(List.of("6b"), listed());
    }

    @Test
    void shouldReportAPossibleGapForALostNote() throws IOException {
        write(". a b . .");
        MessageJournal.flip(directory, 1);
        assertEquals("0 ? b 1 2", readFrom(0));
        MessageJournal.flip(directory, 2);
        MessageJournal.flip(directory, 0);
        assertEquals("? 1 2", readFrom(1));
        assertEquals(List.of(), listed());
        Gaps.record(directory, true, Kernels.select(), SystemEpochClock.INSTANCE);
        assertEquals("? 1 2", readFrom(1));
    }

    @Test
    void shouldNoteWhereTheStreamContinuesAfterALostLastFrame() throws IOException {
        write(". .");
        MessageJournal.flip(directory, 1);
        Gaps.record(directory, true, Kernels.select(), SystemEpochClock.INSTANCE);
        try (LinkMessageReader reader = LinkMessageReader.open(directory)) {
            assertEquals(1 + MessageLayout.COUNT_LIMIT, reader.end());
            assertEquals(
                    reader.end(),
                    GapNote.list(directory, reader.control()).getLast().number());
        }
    }

    @Test
    void shouldFindANoteAfterAnUnfinishedMessageThatIsTooLong(@TempDir final Path other) throws IOException {
        directory = other;
        try (MessageJournal journal = new MessageJournal(directory, false)) {
            journal.append(2, 50_000);
            journal.force();
        }
        write("a .");
        assertEquals("a 0", readFrom(0));
        try (LinkMessageReader reader = LinkMessageReader.open(directory, MessageLimits.of(100))) {
            assertEquals("a 0", read(reader));
        }
    }

    @Test
    void shouldDeliverAMessageThatImitatesANote() throws IOException {
        write("a");
        final FrameLocation note = FrameLocation.of(directory, 0);
        final UnsafeBuffer message = new UnsafeBuffer(new byte[12_255]);
        message.putBytes(0, Files.readAllBytes(note.file()), (int) note.payloadOffset() + 40, 981);
        try (LinkMessageWriter writer = writer()) {
            writer.offer(message, 0, message.capacity());
        }
        assertEquals("a 0", readFrom(0));
        assertEquals(List.of("0a"), listed());
    }

    @Test
    void shouldLimitTheTextToOneLineOfWholeCharacters() throws IOException {
        write("a\nbc" + "é".repeat(600));
        assertEquals("a bc" + "é".repeat(484), readFrom(0));
    }
}
