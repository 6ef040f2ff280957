package io.venation.link.internal.site;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.link.internal.request.Answer;
import io.venation.link.internal.request.Order;
import io.venation.link.internal.request.Request;
import io.venation.log.Site;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class OrderCallsTest {
    @TempDir
    private Path home;

    @Test
    void shouldNameTheErrorOfTheDiskThatDelaysAnOrder() throws Exception {
        final Path stream = home.resolve("orders");
        final Request request = new Request.Allow(Order.CREATE, TimeUnit.MILLISECONDS.toNanos(500));
        try (Site _ = Site.builder(home).withoutKeys("a").stream(stream).start();
                SiteCall call = new SiteCall(stream, Caller.SYSTEM)) {
            Files.createDirectory(stream.resolve("state-0"));
            final String refusal = assertThrows(
                            IOException.class,
                            () -> SiteCall.await(
                                    () -> call.reachesSite(request) ? call.poll(Answer.Done.class, "has ended") : null,
                                    Duration.ofMinutes(1)))
                    .getMessage();
            assertTrue(refusal.contains("this error at this site: " + stream), refusal);
        }
    }
}
