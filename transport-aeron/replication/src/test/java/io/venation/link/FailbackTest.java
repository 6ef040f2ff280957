package io.venation.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.Halves;
import io.venation.journal.JournalControl;
import io.venation.journal.Retention;
import io.venation.link.internal.aeron.LinkAgent;
import io.venation.link.internal.site.Promotion;
import io.venation.store.StoreException;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Lets site a return after site b has taken its stream over. */
final class FailbackTest extends LinkSites {
    private Halves.Copy rewinding(final String directory) {
        return new Halves.Copy("", true, copy("", directory).options());
    }

    private void replicate(final String from, final Halves.Copy to) throws Exception {
        try (LinkAgent source = source(from);
                LinkAgent sink = sink(to)) {
            sinkLog.clear();
            Turns.until(() -> logged("connected to") > 0 && areCopied(from), source, sink);
        }
    }

    private void takeOver(final String directory) throws IOException {
        Halves.failOver(folder.resolve(directory));
    }

    private void cloneDirectory(final String from, final String to) throws IOException {
        Files.createDirectory(folder.resolve(to));
        try (Stream<Path> files = Files.list(folder.resolve(from))) {
            for (final Path file : files.toList()) {
                Files.copy(file, folder.resolve(to).resolve(file.getFileName()));
            }
        }
    }

    private void diverge(final int commonCount, final List<String> lost, final List<String> later) throws Exception {
        write("a", texts("common", commonCount));
        replicate("a", copy("", "b"));
        write("a", lost);
        takeOver("b");
        write("b", later);
    }

    @ParameterizedTest
    @CsvSource({"0, 2, 2", "3, 1, 0", "16, 40, 3", "37, 2, 50"})
    void shouldNameTheForkAndRewindOnRequest(final int commonCount, final int lostCount, final int laterCount)
            throws Exception {
        diverge(commonCount, texts("lost", lostCount), texts("later", laterCount));
        final List<String> before = read("a");
        try (LinkAgent source = source("b")) {
            assertRefused(
                    "frame " + commonCount + " is the first that differs. Nothing was changed. To move",
                    source,
                    copy("", "a"));
        }
        assertEquals(before, read("a"));
        replicate("b", rewinding("a"));
        assertEquals(read("b"), read("a"));
        assertEquals(texts("lost", lostCount), read("a/tail-1"));
    }

    @Test
    void shouldKeepFramesThatBothWritersHaveWritten() throws Exception {
        diverge(3, List.of("same", "lost"), List.of("same", "later"));
        replicate("b", rewinding("a"));
        assertEquals(List.of("lost"), read("a/tail-1"));
        assertTrue(assertThrows(StoreException.class, () -> source("a/tail-1"))
                .getMessage()
                .contains("link read"));
    }

    @Test
    void shouldNotRewindTowardsTheFormerOriginal() throws Exception {
        diverge(3, List.of("lost"), List.of("later"));
        try (LinkAgent source = source("a")) {
            assertRefused("no new take-over", source, rewinding("b"));
        }
        assertEquals("later", read("b").getLast());
    }

    /** The option can stay in the configuration of a service, while the source returns with an old backup. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void shouldNotRewindForATakeOverThatItHasFollowed(final int lostCount) throws Exception {
        diverge(3, texts("lost", lostCount), List.of("later"));
        replicate("b", copy("", "backup"));
        write("b", List.of("latest"));
        replicate("b", rewinding("a"));
        try (LinkAgent source = source("backup");
                LinkAgent sink = sink(rewinding("a"))) {
            Turns.until(() -> logged("lacks frame 4, which this site has") > 0, source, sink);
        }
        assertEquals(read("b"), read("a"));
    }

    @ParameterizedTest
    @CsvSource({"3, 5, 2", "3, 40, 2", "16, 5, 2", "14, 5, 4", "14, 40, 2"})
    void shouldKeepWhatARestoredOriginalHasWritten(final int commonCount, final int lostCount, final int newCount)
            throws Exception {
        write("a", texts("common", commonCount));
        cloneDirectory("a", "restored");
        write("a", texts("lost", lostCount));
        replicate("a", copy("", "b"));
        write("restored", texts("new", newCount));
        try (LinkAgent source = source("restored");
                LinkAgent sink = sink(copy("", "b"))) {
            Turns.until(() -> sourceLog.stream().anyMatch(line -> line.contains("do not fit")), source, sink);
        }
        assertTrue(sourceLog.stream().anyMatch(line -> line.contains("link promote --force")), sourceLog::toString);
        assertTrue(sourceLog.stream().noneMatch(line -> line.contains("repaired")), sourceLog::toString);

        takeOver("b");
        replicate("b", rewinding("restored"));
        assertEquals(read("a"), read("restored"));
        assertEquals(texts("new", newCount), read("restored/tail-1"));
    }

    @Test
    void shouldPassARewindOnToTheSinksOfARunningSource() throws Exception {
        diverge(3, texts("lost", 2), texts("later", 9));
        try (LinkAgent relay = source("a");
                LinkAgent third = sink(rewinding("c"))) {
            Turns.until(() -> areCopied("a"), relay, third);
            replicate("b", rewinding("a"));
            Turns.until(() -> areCopied("a"), relay, third);
        }
        assertEquals(read("b"), read("c"));
        assertEquals(texts("lost", 2), read("c/tail-1"));
    }

    @Test
    void shouldNotRewindWithoutACommonFrame() throws Exception {
        diverge(3, texts("lost", 40), texts("later", 40));
        LinkTest.overtake(folder.resolve("b"), new Retention(1, Long.MAX_VALUE));
        try (LinkAgent source = source("b")) {
            assertRefused("they differ before frame 32", source, rewinding("a"));
        }
        assertEquals("lost39", read("a").getLast());
    }

    /** A consumer of the copy would continue at its old position, and so skip messages of the original. */
    @ParameterizedTest
    @CsvSource({"20, true", "0, false"})
    void shouldRestartOnlyIfTheNumbersDoNotFall(final int clonedCount, final boolean isRefused) throws Exception {
        LinkTest.create(folder.resolve("a"), SEGMENT_FRAMES, kernels);
        writeMessage("a", 1);
        cloneDirectory("a", "clone");
        for (int i = 0; i < clonedCount; i++) {
            writeMessage("clone", 1);
        }
        replicate("clone", copy("", "c"));
        for (int i = 0; i < 4; i++) {
            writeMessage("a", SEGMENT_FRAMES * 12_288);
        }
        LinkTest.overtake(folder.resolve("a"), new Retention(1, Long.MAX_VALUE));
        final Halves.Copy restarting = new Halves.Copy(
                "", false, new Halves.Copied(folder.resolve("c"), "sink", true, false, Retention.ALL, sinkLog::add));
        if (isRefused) {
            try (LinkAgent source = source("a")) {
                assertRefused("is in a later frame there than here. Nothing was changed", source, restarting);
            }
        } else {
            replicate("a", restarting);
        }
        try (JournalControl control = JournalControl.open(folder.resolve("c"))) {
            assertEquals(isRefused, control.first() == 0);
        }
    }

    @Test
    void shouldNameWhatACopyLacksAfterTheRetentionHasOvertakenIt() throws Exception {
        diverge(3, List.of(), List.of());
        replicate("b", copy("", "c"));
        write("b", texts("later", 40));
        LinkTest.overtake(folder.resolve("b"), new Retention(1, Long.MAX_VALUE));
        try (LinkAgent source = source("b")) {
            assertRefused("add --restart", source, copy("", "c"));
        }
        try (JournalControl control = JournalControl.open(folder.resolve("c"))) {
            try (Promotion promotion = new Promotion(folder.resolve("c"), false)) {
                assertTrue(assertThrows(StoreException.class, promotion::poll)
                        .getMessage()
                        .contains("lacks 40 frames"));
            }
            assertTrue(StreamStatus.of(folder.resolve("c"), control, 0)
                    .warnings()
                    .toString()
                    .contains("--restart"));
        }
    }
}
