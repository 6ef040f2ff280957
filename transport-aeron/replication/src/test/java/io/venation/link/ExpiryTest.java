package io.venation.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.MemoryFolder;
import io.venation.hashing.Kernels;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalCommit;
import io.venation.journal.JournalControl;
import io.venation.journal.Retention;
import io.venation.journal.RetentionHold;
import io.venation.journal.internal.Expiry;
import io.venation.journal.internal.Gauge;
import io.venation.journal.internal.SegmentFiles;
import io.venation.link.internal.RetentionText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lets the only segment of a journal age. Its 5 frames have 2 messages each, and are 10 ms apart by a clock that is far behind. */
final class ExpiryTest {
    private static final long WRITTEN_MS = 1_700_000_000_000L;
    private static final Retention LIMITS = RetentionText.add(RetentionText.add(Retention.ALL, "15ms"), "1GB");

    @TempDir(factory = MemoryFolder.class)
    Path directory;

    private final List<String> log = new ArrayList<>();
    private JournalControl control;

    @BeforeEach
    void fill() throws IOException {
        try (MessageJournal journal = new MessageJournal(directory, false)) {
            for (int i = 0; i < 5; i++) {
                journal.batch(10, 10);
            }
        }
        control = JournalControl.open(directory);
        Files.setLastModifiedTime(SegmentFiles.path(directory, 0), FileTime.fromMillis(WRITTEN_MS));
        Retention.ALL.apply(directory, control, WRITTEN_MS, 0, log::add);
    }

    @AfterEach
    void close() {
        control.close();
    }

    /** Returns the first message that is left some time after the last write. */
    private long retain(final long elapsedMs) throws IOException {
        LIMITS.apply(directory, control, WRITTEN_MS + elapsedMs, elapsedMs, log::add);
        return Expiry.end(control);
    }

    private void commit(final long next) throws IOException {
        try (LinkConsumer consumer = LinkConsumer.open(directory, "billing")) {
            consumer.moveTo(next);
        }
    }

    @Test
    void shouldHideEachFrameAtItsAgeAndCountTheUnreadMessages() throws IOException {
        commit(1);
        assertEquals(6, retain(0));
        assertEquals(8, retain(15));
        assertEquals(10, retain(16));
        assertEquals(9, control.get(Gauge.UNREAD_DELETED));
        assertEquals(1, log.size());
        assertTrue(log.getFirst().contains("5 messages that consumer billing has not read"), log::toString);
    }

    /** The simulator cannot repeat a run in which the random id of a stream chooses that moment. */
    @Test
    void shouldChooseTheMomentOfAStepByTheNameOfTheStream(@TempDir(factory = MemoryFolder.class) final Path sites)
            throws IOException {
        final long cutoffMs = cutoffOfNewStream(sites.resolve("a/orders-0"));
        assertEquals(cutoffMs, cutoffOfNewStream(sites.resolve("b/orders-0")));
        assertTrue(Math.abs(cutoffMs - cutoffOfNewStream(sites.resolve("a/orders-1"))) > 1_000);
    }

    private long cutoffOfNewStream(final Path stream) throws IOException {
        try (MessageJournal journal = new MessageJournal(Files.createDirectories(stream), false)) {
            journal.batch(10, 10);
        }
        Files.setLastModifiedTime(SegmentFiles.path(stream, 0), FileTime.fromMillis(WRITTEN_MS));
        try (JournalControl other = JournalControl.open(stream)) {
            RetentionText.add(Retention.ALL, "1h").apply(stream, other, WRITTEN_MS, 0, log::add);
            return other.get(Gauge.EXPIRY_CHECKED_MS);
        }
    }

    @Test
    void shouldIgnoreAJumpOfTheClock() throws IOException {
        LIMITS.apply(directory, control, WRITTEN_MS + 86_400_000, 0, log::add);
        assertEquals(6, Expiry.end(control));
    }

    @Test
    void shouldWaitForTheAcknowledgement() throws IOException {
        control.requireSites(1, false);
        control.update(state -> state.watermark = 0);
        assertEquals(0, retain(100));
        control.peer("b").durable(2, 1);
        assertEquals(4, retain(200));
    }

    @Test
    void shouldWaitForTheHold() throws IOException {
        commit(3);
        new RetentionHold(List.of("b"), List.of("billing"), 1L << 40).store(directory);
        assertEquals(0, retain(100));
        control.peer("b").durable(4, 1);
        assertEquals(3, retain(200));
        commit(10);
        assertEquals(8, retain(300));
        assertEquals(List.of(), log);
    }

    @Test
    void shouldOvertakeARunningReaderButNotAHeldConsumer() throws IOException {
        new RetentionHold(List.of(), List.of("billing"), 1L << 40).store(directory);
        try (LinkMessageReader reader = LinkMessageReader.open(directory);
                LinkConsumer consumer = LinkConsumer.open(directory, "billing")) {
            final LinkMessageReader held = consumer.messages();
            assertEquals(3, held.poll((_, _, _, _) -> {}, 3));
            consumer.commit();
            assertEquals(3, retain(100));
            assertEquals(List.of(), MessageJournal.readUntil(LinkMessageReader.NOT_KEPT, reader));
            assertEquals(MessageJournal.numbers(3, 10), MessageJournal.readUntil(0, held));
        }
    }

    @Test
    void shouldTellAWriterThatAnotherProcessHasOtherLimits() throws IOException {
        new Retention(Long.MAX_VALUE, 60_000).apply(directory, control, WRITTEN_MS, 0, log::add);
        try (FrameJournal journal = FrameJournal.open(directory, Kernels.select(), () -> WRITTEN_MS, false)) {
            final JournalCommit writer = new JournalCommit(journal, LIMITS, () -> 0, () -> {});
            writer.logTo(log::add);
            writer.doWork();
        }
        assertTrue(log.toString().contains("a different --keep"), log::toString);
        assertTrue(log.toString().contains("bytes and 15 ms, but"), log::toString);
    }

    @Test
    void shouldHideNothingAfterDamageToTheControlFile() throws IOException {
        assertEquals(6, retain(0));
        control.set(Gauge.EXPIRED_END, control.get(Gauge.EXPIRED_END) ^ 1);
        assertEquals(0, Expiry.end(control));
        assertEquals(6, retain(1));
    }
}
