package io.venation.link;

import static io.venation.link.MessageJournal.numbers;
import static io.venation.link.MessageJournal.readUntil;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.MemoryFolder;
import io.venation.SmallDisk;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.ConsumerFile;
import io.venation.store.StoreException;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
final class LinkConsumerTest {
    @TempDir(factory = MemoryFolder.class)
    private Path directory;

    private List<Long> consume(final String name) throws IOException {
        try (LinkConsumer consumer = LinkConsumer.open(directory, name)) {
            final List<Long> numbers = readUntil(0, consumer.messages());
            consumer.commit();
            return numbers;
        }
    }

    private void move(final long next) throws IOException {
        try (LinkConsumer consumer = LinkConsumer.open(directory, "a")) {
            consumer.moveTo(next);
        }
    }

    private ConsumerStatus status() throws IOException {
        try (JournalControl control = JournalControl.open(directory)) {
            return ConsumerStatus.list(directory, control, 1_000).getFirst();
        }
    }

    private void assertBlocked(final String problem) throws IOException {
        final String error =
                assertThrows(StoreException.class, () -> consume("a")).getMessage();
        assertTrue(error.contains(problem), error);
        assertEquals(error, directory + ": " + status().failure());
    }

    @Test
    void shouldRepeatWhatWasNotCommittedAndReadOnlyDurableMessages() throws IOException {
        try (MessageJournal journal = new MessageJournal(directory, true)) {
            journal.batch(1, 2, 30_000);
            journal.append(1, 4);
            try (LinkConsumer consumer = LinkConsumer.open(directory, "a")) {
                final LinkMessageReader reader = consumer.messages();
                assertEquals(1, reader.poll((_, _, _, _) -> {}, 1));
                consumer.commit();
                assertEquals(numbers(1, 3), readUntil(0, reader));
                assertThrows(StoreException.class, () -> consume("a"));
                assertThrows(StoreException.class, () -> LinkConsumer.remove(directory, "a"));
            }
            assertEquals(new ConsumerStatus("a", 1, 2, 990, ""), status());
            journal.batch(5);
            assertEquals(numbers(1, 5), consume("a"));
            assertEquals(new ConsumerStatus("a", 5, 0, 0, ""), status());
        }
    }

    @Test
    void shouldNeverSkipAMessageAfterDamageToItsPosition() throws IOException {
        try (MessageJournal journal = new MessageJournal(directory, false)) {
            journal.batch(1, 2, 3);
        }
        final Path file = directory.resolve("consumers/a/position");
        move(3);
        move(1);
        move(2);
        for (int offset = 0; offset < 48; offset++) {
            MessageJournal.flipBit(file, offset);
            assertEquals(1, status().next());
            MessageJournal.flipBit(file, offset);
        }
        move(0);
        MessageJournal.flipBit(file, 32);
        assertEquals(0, status().next());
        MessageJournal.flipBit(file, ConsumerFile.PAGE_LENGTH + 32);
        assertBlocked("position that is damaged");
        move(2);
        assertEquals(numbers(2, 3), consume("a"));
    }

    @Test
    void shouldStopBeyondAForkAlsoIfTheJournalHasGrownAgain() throws IOException {
        try (MessageJournal journal = new MessageJournal(directory, true)) {
            journal.batch(1, 2);
            consume("b");
            journal.batch(3);
            consume("a");
            journal.rewind(1);
            journal.batch(4, 5, 6);
        }
        assertBlocked("consumer a has passed the messages from 2 to 2");
        move(2);
        for (final String name : List.of("a", "b")) {
            assertEquals(numbers(2, 5), consume(name));
            assertEquals(List.of(), consume(name));
        }
    }

    @Test
    void shouldReadASavedTailFromTheMessageThatTheForkHasCut() throws IOException {
        try (MessageJournal journal = new MessageJournal(directory, true)) {
            journal.batch(1);
            journal.batch(120_000, 2);
            journal.rewind(MessageJournal.SEGMENT_FRAMES + 1);
        }
        assertEquals(numbers(0, 1), consume("a"));
        try (LinkConsumer consumer = LinkConsumer.open(directory.resolve("tail-1"), "a")) {
            assertEquals(numbers(1, 3), readUntil(0, consumer.messages()));
        }
    }

    @Test
    void shouldReportMessagesThatRetentionHasDeleted() throws IOException {
        try (MessageJournal journal = new MessageJournal(directory, false)) {
            move(0);
            journal.batch(1, 120_000, 2);
            journal.keepLastSegment();
        }
        try (LinkConsumer consumer = LinkConsumer.open(directory, "a")) {
            assertEquals(List.of(), readUntil(LinkMessageReader.NOT_KEPT, consumer.messages()));
        }
        assertEquals(
                "its next data is deleted. To find the next readable position: venation link read " + directory
                        + " --from 0",
                status().failure());
        assertEquals(numbers(2, 3), consume("new"));
        move(1); // the last frames of this message are kept
        assertTrue(status().failure().startsWith("its next data is deleted."), status()::toString);
    }

    @Test
    void shouldAdviseARepairIfItsNextFrameIsDamaged() throws IOException {
        try (MessageJournal journal = new MessageJournal(directory, false)) {
            move(0);
            journal.batch(1);
            journal.batch(2);
        }
        MessageJournal.flip(directory, 0);
        assertTrue(status().failure().contains("damaged. First run `venation link verify "), status()::toString);
    }

    @Test
    void shouldCommitOnAFullDisk() throws Exception {
        assumeTrue(SmallDisk.mount(directory, "size=1m"), "skipped: this user cannot mount a small disk");
        try (MessageJournal journal = new MessageJournal(directory, false)) {
            move(0);
            journal.batch(1, 2);
            assertThrows(IOException.class, () -> Files.write(directory.resolve("filler"), new byte[1 << 20]));
            assertEquals(numbers(0, 2), consume("a"));
            assertEquals(List.of(), consume("a"));
            assertThrows(FileSystemException.class, () -> consume("new"));
        } finally {
            SmallDisk.unmount(directory);
        }
    }
}
