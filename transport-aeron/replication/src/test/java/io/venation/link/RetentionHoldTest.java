package io.venation.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.MemoryFolder;
import io.venation.journal.JournalControl;
import io.venation.journal.Retention;
import io.venation.journal.RetentionHold;
import io.venation.journal.internal.ConsumerFile;
import io.venation.journal.internal.Consumers;
import io.venation.journal.internal.FrameLocation;
import io.venation.journal.internal.Gauge;
import io.venation.journal.internal.SharedFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Applies a retention that wants only the last segment. Each segment has 8 frames with 2 messages each. */
final class RetentionHoldTest {
    @TempDir(factory = MemoryFolder.class)
    Path directory;

    private final List<String> log = new ArrayList<>();
    private JournalControl control;

    private void fill(final boolean isCopy) throws IOException {
        try (MessageJournal journal = new MessageJournal(directory, isCopy)) {
            for (int i = 0; i < 3 * MessageJournal.SEGMENT_FRAMES + 1; i++) {
                journal.batch(10, 10);
            }
        }
        control = JournalControl.open(directory);
    }

    @AfterEach
    void close() {
        control.close();
    }

    /** Returns the first kept frame. */
    private long retain() throws IOException {
        new Retention(1, Long.MAX_VALUE).apply(directory, control, System.currentTimeMillis(), 0, log::add);
        return control.first();
    }

    private void commit(final long next, final boolean isShared) throws IOException {
        try (LinkConsumer consumer = LinkConsumer.open(directory, "billing")) {
            consumer.moveTo(next);
            if (isShared) {
                consumer.share();
            }
        }
    }

    private void hold(final List<String> sites, final List<String> consumers) throws IOException {
        new RetentionHold(sites, consumers, 1L << 40).store(directory);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldWaitForANamedConsumer(final boolean isShared) throws IOException {
        fill(false);
        hold(List.of(), List.of("billing"));
        assertEquals(0, retain());
        commit(31, isShared);
        assertEquals(8, retain());
        commit(32, isShared);
        assertEquals(16, retain());
        commit(50, isShared);
        Files.write(
                Consumers.directoryOf(directory, "billing").resolve(isShared ? SharedFile.NAME : ConsumerFile.NAME),
                new byte[1]);
        assertEquals(16, retain());
        assertEquals(List.of(), log);
    }

    @Test
    void shouldWaitUntilANamedSiteHasConfirmedInThisEpoch() throws IOException {
        fill(false);
        hold(List.of("b"), List.of());
        assertEquals(0, retain());
        control.peer("b").confirm(25, UUID.randomUUID(), 1);
        assertEquals(0, retain());
        control.peer("b").announce(25, 50, 1);
        assertEquals(0, retain());
        control.peer("b").durable(15, 1);
        assertEquals(8, retain());
        assertEquals(List.of(), log);
    }

    @Test
    void shouldNotWaitForTheSourceOfACopy() throws IOException {
        fill(true);
        hold(List.of("a"), List.of());
        control.peer("a").announce(25, 50, 1);
        control.peer("a").met(control.state().epoch().id());
        control.peer("sibling").met(control.state().epoch().id());
        assertEquals(24, retain());
        assertEquals(List.of(), log);
    }

    @Test
    void shouldNotCountWhatTheFormerOriginalHasSent() throws IOException {
        fill(false);
        control.peer("a").announce(20, 40, 1);
        assertEquals(24, retain());
        assertEquals(8, control.get(Gauge.UNREPLICATED_DELETED));
    }

    @Test
    void shouldDeleteAboveTheSizeAndCountEachMessageOnce() throws IOException {
        fill(false);
        commit(5, false);
        control.peer("b").durable(6, 1);
        final long segmentBytes = Files.size(FrameLocation.of(directory, 8).file());
        new RetentionHold(List.of("b"), List.of("billing"), segmentBytes * 7 / 2).store(directory);
        assertEquals(8, retain());
        assertEquals(8, retain());
        assertEquals(1, log.size());
        assertTrue(
                log.getFirst()
                        .contains(
                                "4 messages that site b has not confirmed, and 11 messages that consumer billing has not read"),
                log::toString);
        RetentionHold.NONE.store(directory);
        assertEquals(24, retain());
        assertEquals(3, log.size());
        assertEquals(48 - 12, control.get(Gauge.UNREPLICATED_DELETED));
        assertEquals(48 - 5, control.get(Gauge.UNREAD_DELETED));
    }
}
