package io.venation.cli.internal.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;

/** Ends a request for a stored object with a line of text: an error, or a redirection. */
final class ShortAnswer extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final int FOUND = 302;

    private final int status;
    /** Null if this is an error. */
    private final String location;

    ShortAnswer(final int status, final String text) {
        this(status, text, null);
    }

    private ShortAnswer(final int status, final String text, final String location) {
        super(text, null, false, false);
        this.status = status;
        this.location = location;
    }

    /** Returns a redirection to another path of the same host. */
    static ShortAnswer redirect(final String location) {
        return new ShortAnswer(FOUND, location, location);
    }

    /** Sends the status and the text. The caller closes the exchange. */
    void send(final HttpExchange exchange) throws IOException {
        final byte[] text = (getMessage() + "\n").getBytes(UTF_8);
        final Headers headers = exchange.getResponseHeaders();
        headers.set("Content-Type", "text/plain; charset=utf-8");
        headers.set("Cache-Control", "no-store");
        if (location != null) {
            headers.set("Location", location);
        }
        SiteRequest.send(exchange, status, text);
    }
}
