package io.venation.link;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.journal.JournalControl;
import io.venation.journal.internal.SegmentFiles;
import io.venation.link.internal.aeron.LinkAgent;
import io.venation.session.SessionContext;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The clock of the sink stands still, unless a test advances it. */
class LinkBacklogTest extends LinkSites {
    private long nowNs = System.nanoTime();

    private LinkAgent sink() throws IOException {
        return sink(
                new SessionContext(driver.aeron(), kernels, () -> nowNs, new SecureRandom(), null, false),
                copy("", "copy"));
    }

    @Test
    void shouldNotWaitAtTheEndOfABacklog() throws Exception {
        final List<String> texts = texts("x".repeat(3_000), 403);
        write("origin", texts);
        try (LinkAgent source = source("origin");
                LinkAgent sink = sink()) {
            Turns.until(() -> areCopied("origin"), source, sink);
        }
        assertEquals(texts, read("copy"));
    }

    /** The source stops after 21 of 421 frames. */
    @Test
    void shouldWriteAndForceThePartOfABacklogAfterADelay() throws Exception {
        LinkTest.create(folder.resolve("origin"), 21, kernels);
        write("origin", texts("a", 421));
        Files.delete(SegmentFiles.path(folder.resolve("origin"), 21));
        final Path copy = folder.resolve("copy");
        try (LinkAgent source = source("origin");
                LinkAgent sink = sink()) {
            Turns.until(() -> Files.exists(copy.resolve("frames-0000000000000000")), source, sink);
            try (JournalControl control = JournalControl.open(copy)) {
                Turns.until(() -> control.written() > 0, source, sink);
                final int[] turnCount = {0};
                Turns.until(() -> ++turnCount[0] > 100, source, sink);
                assertEquals(16, control.written());
                assertEquals(0, control.durable());
                Turns.until(
                        () -> {
                            nowNs += TimeUnit.MILLISECONDS.toNanos(1);
                            return control.durable() == 21;
                        },
                        source,
                        sink);
            }
        }
    }
}
