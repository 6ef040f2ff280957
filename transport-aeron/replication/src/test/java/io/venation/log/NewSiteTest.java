package io.venation.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a log at a site that does not have the stream yet. */
@Tag("slow")
final class NewSiteTest extends Sites {
    @Test
    void shouldWaitForTheEndOrFail() throws Exception {
        try (Site lonely = start(builder("b", "a").timeout(Duration.ofMillis(50)))) {
            assertThrows(IOException.class, lonely.log("orders")::end);
            assertThrows(IOException.class, lonely.log("orders")::first);
        }
        try (Site alone = start("a")) {
            append(alone.log("orders"), "one", "two");
        }
        start("a", "b");
        assertEquals(2, start("b", "a").log("orders").end().number());
    }
}
