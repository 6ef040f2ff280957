package io.venation.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.hashing.Kernels;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.Alert;
import io.venation.link.MessageProof;
import io.venation.link.internal.request.Answer;
import io.venation.link.internal.request.Request;
import io.venation.link.internal.site.Caller;
import io.venation.link.internal.site.Promotion;
import io.venation.store.StoreException;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Rehearses a failover at a site that even has the permission for a real one. */
@Tag("slow")
final class DrillTest extends Sites {
    private Path directory(final String site, final String stream) {
        return folder.resolve(site).resolve(stream);
    }

    private Answer.Promoted drill(final String site) throws IOException, InterruptedException {
        try (Promotion promotion = new Promotion(directory(site, "orders"), new Request.Drill(), Caller.SYSTEM)) {
            return promotion.await(PATIENCE);
        }
    }

    /** Returns null until the site has signed the message. */
    private UUID provenStream(final String site, final long number) {
        try {
            return MessageProof.check(
                            MessageProof.makeDisclosing(directory(site, "orders"), number, Kernels.select()),
                            Kernels.select())
                    .streamId();
        } catch (final IOException _) {
            return null;
        }
    }

    private static void assertMessages(final Log log, final String... texts) throws Exception {
        try (Cursor cursor = log.read(Position.START)) {
            assertEquals(List.of(texts), take(cursor, texts.length));
        }
    }

    @Test
    void shouldKeepTheDrillAndTheRealStreamApart() throws Exception {
        final Log atA = start("a", "b").log("orders");
        final Log atB = start("b", "a").log("orders");
        append(atA, "one");
        assertContains("is the original", assertThrows(StoreException.class, () -> drill("a")));

        assertTrue(drill("b").isChanged());
        assertFalse(drill("b").isChanged());
        awaitOriginal(atB);
        append(atB, "rehearsed");
        final Log atC = start("c", "b", "a").log("orders");
        append(atA, "two");

        assertMessages(atA, "one", "two");
        assertMessages(atB, "one", "rehearsed");
        assertMessages(atC, "one", "two");
        try (JournalControl real = JournalControl.open(directory("a", "orders"));
                JournalControl drill = JournalControl.open(directory("b", "orders"))) {
            assertNotEquals(real.state().streamId(), drill.state().streamId());
            Turns.until(() -> real.peer("b").alert() == Alert.DRILL);
            assertTrue(real.state().isWritable());
            Turns.until(() -> drill.state().streamId().equals(provenStream("b", 1)));
        }
    }

    @Test
    void shouldTakeAllStreamsOfAGroupIntoTheDrill() throws Exception {
        final Site a = start(builder("a", "b").together(true));
        final Site b = start(builder("b", "a").together(true));

        append(a.log("orders"), "one");
        append(a.log("stocks"), "stock");

        drill("b");
        awaitOriginal(b.log("stocks"));
        append(b.log("stocks"), "rehearsed");
        assertMessages(b.log("stocks"), "stock", "rehearsed");
        try (JournalControl real = JournalControl.open(directory("a", "stocks"))) {
            Turns.until(() -> real.peer("b").alert() == Alert.DRILL);
            assertTrue(real.state().isWritable());
        }
    }

    @Test
    void shouldCopyADrillThatBeganWithoutItsSite() throws Exception {
        try (Site a = builder("a", "b").start();
                Site b = builder("b", "a").start()) {
            b.log("orders");
            append(a.log("orders"), "one");
        }
        assertTrue(drill("b").isChanged());

        final Log atB = start("b", "c").log("orders");
        final Log atC = start("c", "b").log("orders");
        append(atB, "rehearsed");
        assertMessages(atC, "one", "rehearsed");
    }
}
