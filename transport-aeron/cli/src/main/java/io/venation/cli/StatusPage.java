package io.venation.cli;

import io.venation.cli.internal.http.PageServer;
import io.venation.metrics.Metrics;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Shows the status of a command to this machine: a page at {@code /}, JSON at {@code /status}, and text for Prometheus at
 * {@code /metrics}. It changes nothing.
 */
final class StatusPage implements AutoCloseable {
    private final PageServer server;

    private StatusPage(final PageServer server) {
        this.server = server;
    }

    /** Opens the page of a command on the default port, or on any other. */
    public static StatusPage open(final String command, final Path directory, final Metrics.Source source)
            throws IOException {
        return new StatusPage(
                PageServer.open(PageServer.DEFAULT_PORT, null, PageServer.Content.of(command, directory, source)));
    }

    /** Returns the URL of the page. */
    public String address() {
        return server.address();
    }

    /** Closes all connections, and waits for the threads that use the source. */
    @Override
    public void close() {
        server.close();
    }
}
