package io.venation.cli.internal.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.aeron.internal.socket.LocalUsers;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.List;
import java.util.Map;
import org.agrona.concurrent.Agent;
import org.junit.jupiter.api.Test;

final class PageStartTest {
    private static final class Idle implements Agent {
        @Override
        public int doWork() {
            return 0;
        }

        @Override
        public String roleName() {
            return "idle";
        }
    }

    private static int code(final String url) throws IOException {
        final HttpURLConnection connection =
                (HttpURLConnection) URI.create(url).toURL().openConnection();
        try {
            return connection.getResponseCode();
        } finally {
            connection.disconnect();
        }
    }

    @Test
    void shouldSendNoClientsBeforeTheSiteIsPrepared() throws IOException {
        final var content = new PageServer.Content("test", List.of(), Map::of, null, new OriginalCheck(Map::of));
        try (PageServer page =
                PageServer.open(PageServer.DEFAULT_PORT, null, new LocalUsers(false, "", _ -> {}), content)) {
            page.whileEmpty(() -> true);
            assertEquals(503, code(page.address() + "original"));
            page.watch(new Idle(), null);
            assertEquals(200, code(page.address() + "original"));
        }
    }
}
