package io.venation.log;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.hashing.Kernels;
import io.venation.journal.FrameJournal;
import io.venation.journal.Retention;
import io.venation.journal.internal.Lineage;
import io.venation.journal.internal.StreamEpoch;
import io.venation.link.Acknowledgement;
import io.venation.link.LinkMessageWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.agrona.concurrent.SystemEpochClock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Starts sites on directories that are behind those of their peers. */
@Tag("slow")
final class ResumptionTest extends Sites {
    private Path orders(final String site) {
        return folder.resolve(site).resolve("orders");
    }

    private void appendAtA(final String text) throws IOException {
        try (Site site = builder("a", "b").start()) {
            append(site.log("orders"), text);
        }
    }

    /** Leaves site a with the first of two messages. */
    private void restoreA() throws IOException {
        appendAtA("one");
        final Path backup = Files.createDirectory(folder.resolve("backup"));
        try (Stream<Path> files = Files.list(orders("a"))) {
            for (final Path file : files.filter(Files::isRegularFile).toList()) {
                Files.copy(file, backup.resolve(file.getFileName()));
            }
        }
        appendAtA("two");
        Files.move(orders("a"), folder.resolve("lost"));
        Files.move(backup, orders("a"));
    }

    @Test
    void shouldLetAWriterWaitForTheMessagesThatARestoredOriginalLacks() throws Exception {
        start("b", "a").log("orders");
        restoreA();
        start("a", "b");
        try (LinkMessageWriter writer = LinkMessageWriter.open(orders("a"), Acknowledgement.DEFAULT, Retention.ALL)) {
            assertEquals(2, writer.writtenCount());
        }
    }

    @Test
    void shouldAppendAfterTheMessagesThatARestoredOriginalLacks() throws Exception {
        final Log atB = start("b", "a").log("orders");
        restoreA();

        assertEquals(2, start("a", "b").log("orders").append(bytes("three")).join());
        try (Cursor cursor = atB.read(Position.START)) {
            assertEquals(List.of("one", "two", "three"), take(cursor, 3));
        }
    }

    @Test
    void shouldNeverReportAReplacedOriginalAsTheOriginal() throws Exception {
        final Site b = start("b", "a");
        b.log("orders");
        appendAtA("one");
        b.failOver("orders");

        final Log atA = start("a", "b").log("orders");
        final CompletableFuture<Long> append = atA.append(bytes("stale"));
        assertContains("not the original", failure(NotStoredException.class, append));
        append(b.log("orders"), "two");
        try (Cursor cursor = atA.read(Position.START)) {
            assertEquals(List.of("one", "two"), take(cursor, 2));
        }
    }

    @Test
    void shouldCopyAStreamThatNoLongerListsItsFirstEpoch() throws Exception {
        try (Site alone = builder("a").start()) {
            append(alone.log("orders"), "one");
        }
        try (FrameJournal journal = FrameJournal.open(orders("a"), Kernels.select(), SystemEpochClock.INSTANCE, true)) {
            for (int i = 0; i < Lineage.LIMIT; i++) {
                journal.lead(journal.nextEpoch(UUID.randomUUID(), StreamEpoch.Cause.TAKE_OVER), _ -> {});
            }
        }
        final Log atB = start("b", "a").log("orders");
        appendAtA("two");
        try (Cursor cursor = atB.read(Position.START)) {
            assertEquals(List.of("one", "two"), take(cursor, 2));
        }
    }
}
