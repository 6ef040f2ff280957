package io.venation.cli.internal.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.prometheus.metrics.expositionformats.ExpositionFormatWriter;
import io.prometheus.metrics.expositionformats.OpenMetricsTextFormatWriter;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.venation.aeron.internal.socket.LocalUsers;
import io.venation.cli.internal.option.HostPort;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.text.CommandMetrics;
import io.venation.cli.internal.text.Json;
import io.venation.cli.internal.text.StatusJson;
import io.venation.link.internal.SiteView;
import io.venation.metrics.Metrics;
import io.venation.metrics.PrometheusMetrics;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.SystemNanoClock;

/**
 * Shows the status of a command to its {@link LocalUsers}: a page at {@code /}, JSON at {@code /status}, and text for Prometheus at
 * {@code /metrics}. It changes nothing. The hosts below {@code localhost} belong to the {@link Gateway}. The server rejects
 * requests for other host names, because a foreign page could otherwise read the status under a name that leads to this machine
 * (DNS rebinding). A second server can offer {@code /metrics} and a link's {@code /original}, {@code /live} and {@code /ready} at any address.
 * All users can request these three routes at the page too.
 */
public final class PageServer implements AutoCloseable {
    public static final int DEFAULT_PORT = 40_980;

    private static final int OK = 200;
    private static final int BAD_REQUEST = 400;
    private static final int FORBIDDEN = 403;
    private static final int NOT_FOUND = 404;
    private static final int NOT_ALLOWED = 405;
    private static final int UNAVAILABLE = 503;
    private static final String ORIGINAL = "/original";
    private static final String TEXT = "text/plain; charset=utf-8";

    /** A browser opens at most 256 connections. A server closes a connection if all its threads are busy. */
    static final int PAGE_THREADS = 256;

    private static final int METRICS_THREADS = 64;
    private static final int IDLE_SECONDS = 10;

    /**
     * Contains what a page shows.
     *
     * @param command   that runs, for example {@code venation link source}.
     * @param sources   of its metrics.
     * @param details   returns the other fields of the {@link StatusJson}.
     * @param gateway   serves stored files, or null.
     * @param original  answers {@code /original}. The server closes it. Null if the command is no link.
     */
    public record Content(
            String command,
            List<Metrics.Source> sources,
            Supplier<?> details,
            Gateway gateway,
            OriginalCheck original) {
        /** Creates the content for a command that is no link. */
        public Content(
                final String command,
                final List<Metrics.Source> sources,
                final Supplier<?> details,
                final Gateway gateway) {
            this(command, sources, details, gateway, null);
        }

        /** Returns the content for a command that has only metrics, and writes or serves a directory. */
        public static Content of(final String command, final Path directory, final Metrics.Source... sources) {
            final List<Metrics.Source> all = new ArrayList<>(List.of(sources));
            all.add(new CommandMetrics(directory));
            return new Content(command, all, () -> Map.of("directory", directory.toString()), null);
        }
    }

    private final Content content;
    private final LocalUsers users;
    private final Metrics metrics;
    private final List<HttpServer> servers = new ArrayList<>();
    /** Null until the link has started. */
    private volatile AgentHealth health;

    private volatile Supplier<?> laterDetails = Map::of;

    /** 0 if there is no page. */
    private volatile int port;

    private PageServer(final LocalUsers users, final Content content) {
        this.users = users;
        this.content = content;
        metrics = new Metrics(content.sources());
    }

    /**
     * Starts the servers. The flight recorder gets the metrics even if there is no server.
     *
     * @param port           of the page, 0 for none. If the default port is in use, the system chooses another one.
     * @param metricsAddress of the second server, null for none.
     * @param users          who may read the page.
     */
    public static PageServer open(
            final int port, final HostPort metricsAddress, final LocalUsers users, final Content content)
            throws IOException {
        final PageServer page = new PageServer(users, content);
        try {
            if (metricsAddress != null) {
                page.openMetrics(metricsAddress);
            }
            if (port != 0) {
                page.openPage(port);
            }
            return page;
        } catch (final IOException | RuntimeException e) {
            page.close();
            throw e;
        }
    }

    private void openMetrics(final HostPort address) throws IOException {
        try {
            start(listen(address.address(), address.port()), METRICS_THREADS, exchange -> {
                // One answer fits into the socket's buffer. A client that requests many and reads none would keep its
                // thread.
                exchange.getResponseHeaders().set("Connection", "close");
                answer(exchange, false);
            });
        } catch (final BindException e) {
            throw new CommandFailure(
                    "--metrics=" + address.text() + ": " + e.getMessage() + ". Choose another address", e);
        }
    }

    private void openPage(final int wanted) throws IOException {
        final HttpServer server;
        try {
            server = listen(InetAddress.ofLiteral("127.0.0.1"), wanted);
        } catch (final BindException e) {
            if (wanted == DEFAULT_PORT) {
                openPage(0);
            } else if (wanted != 0) { // without loopback, even port 0 fails: then there is no page
                throw new CommandFailure("--page=" + wanted + ": " + e.getMessage() + ". Choose another port", e);
            }
            return;
        }
        port = server.getAddress().getPort();
        start(server, PAGE_THREADS, this::answerLocal);
    }

    private static HttpServer listen(final InetAddress host, final int port) throws IOException {
        // Otherwise Nagle's algorithm delays each answer of more than 8 kB on a used connection by 40 ms.
        System.setProperty("sun.net.httpserver.nodelay", "true");
        // Otherwise clients that never complete a request take all threads, or all files of the process.
        System.setProperty("sun.net.httpserver.maxReqTime", Integer.toString(IDLE_SECONDS));
        System.setProperty("jdk.httpserver.maxConnections", Integer.toString(2 * PAGE_THREADS));
        return HttpServer.create(new InetSocketAddress(host, port), 0);
    }

    private void start(final HttpServer server, final int threadLimit, final HttpHandler handler) {
        server.createContext("/", handler);
        server.setExecutor(
                new ThreadPoolExecutor( // a slow client occupies its own thread only
                        0,
                        threadLimit,
                        IDLE_SECONDS,
                        TimeUnit.SECONDS,
                        new SynchronousQueue<>(),
                        Thread.ofPlatform().daemon().name("page-", 0).factory()));
        server.start();
        servers.add(server);
    }

    /**
     * Returns an agent that runs the agent of a link, and lets {@code /live} and {@code /ready} follow it.
     *
     * @param site is called between the turns; null for a source or a sink.
     */
    public Agent watch(final Agent link, final Supplier<SiteView> site) {
        health = new AgentHealth(link, site, SystemNanoClock.INSTANCE);
        return health;
    }

    /** Sets whether {@code /original} sends clients to this site of a link while no stream has messages. */
    public void whileEmpty(final BooleanSupplier acceptsClients) {
        content.original().whileEmpty(acceptsClients);
    }

    /** Adds fields to the status, from a source that starts after this server. */
    public void addDetails(final Supplier<?> details) {
        laterDetails = details;
    }

    /** Returns the URL of the page. */
    public String address() {
        return "http://127.0.0.1:" + port + "/";
    }

    /** Returns the end of the line that a command prints at its start. It is empty if there is no page. */
    public String greeting() {
        return port == 0 ? "" : ". Page: " + address();
    }

    private void answerLocal(final HttpExchange exchange) throws IOException {
        final RequestHost host = RequestHost.of(exchange);
        final Gateway gateway = content.gateway();
        final String refusal = isHealthRoute(exchange.getRequestURI().getPath())
                ? null
                : users.refusalOfClient(exchange.getLocalAddress(), exchange.getRemoteAddress());
        if (refusal != null) {
            exchange.getResponseHeaders().set("Connection", "close");
            send(exchange, FORBIDDEN, refusal);
        } else if (host == null) {
            send(exchange, BAD_REQUEST, "the request needs one valid Host header");
        } else if (gateway != null && host.siteLabel() != null) {
            gateway.answerHost(exchange, host.siteLabel());
        } else if (!host.isLoopback()) {
            send(exchange, FORBIDDEN, "open " + address());
        } else if (gateway == null || !gateway.answerPath(exchange)) {
            answer(exchange, true);
        }
    }

    /** Returns whether a path is one of a link, which has no gateway, and its answer contains no name and no path. */
    private boolean isHealthRoute(final String path) {
        return content.original() != null
                && content.gateway() == null
                && ("/live".equals(path) || "/ready".equals(path) || (path + "/").startsWith(ORIGINAL + "/"));
    }

    private void answer(final HttpExchange exchange, final boolean isLocal) throws IOException {
        final String path = exchange.getRequestURI().getPath();
        try {
            if (!List.of("GET", "HEAD").contains(exchange.getRequestMethod())) {
                exchange.getResponseHeaders().set("Allow", "GET, HEAD");
                send(exchange, NOT_ALLOWED, "this page only answers GET and HEAD");
            } else if ("/metrics".equals(path)) {
                sendMetrics(exchange);
            } else if (content.original() != null && (path + "/").startsWith(ORIGINAL + "/")) {
                final boolean isOriginal = health != null // before that, the port for Kafka's clients is closed
                        && content.original().test(path.substring(Math.min(path.length(), ORIGINAL.length() + 1)));
                send(exchange, isOriginal ? OK : UNAVAILABLE, isOriginal ? "write here" : "do not write here");
            } else if (content.original() != null && "/live".equals(path)) {
                sendHealth(exchange, "live", health == null ? "" : health.liveProblem());
            } else if (content.original() != null && "/ready".equals(path)) {
                sendHealth(exchange, "ready", health == null ? Readiness.STARTING : health.readyProblem());
            } else if (isLocal && "/status".equals(path)) {
                send(exchange, OK, "application/json; charset=utf-8", status().getBytes(UTF_8));
            } else if (isLocal && "/".equals(path)) {
                try (InputStream page = PageServer.class.getResourceAsStream("status.html")) {
                    send(exchange, OK, "text/html; charset=utf-8", page.readAllBytes());
                }
            } else {
                send(
                        exchange,
                        NOT_FOUND,
                        (isLocal ? "there are only /, /status and /metrics" : "there is only /metrics")
                                + (content.original() == null ? "" : ", and /live, /ready and " + ORIGINAL));
            }
        } catch (final RuntimeException e) { // the text can contain paths
            send(exchange, UNAVAILABLE, "the status cannot be read" + (isLocal ? ": " + e.getMessage() : ""));
        }
    }

    private static void sendHealth(final HttpExchange exchange, final String yes, final String problem)
            throws IOException {
        send(exchange, problem.isEmpty() ? OK : UNAVAILABLE, problem.isEmpty() ? yes : problem);
    }

    private void sendMetrics(final HttpExchange exchange) throws IOException {
        final ExpositionFormatWriter open = OpenMetricsTextFormatWriter.create();
        final ExpositionFormatWriter writer =
                open.accepts(exchange.getRequestHeaders().getFirst("Accept"))
                        ? open
                        : PrometheusTextFormatWriter.create();
        final ByteArrayOutputStream text = new ByteArrayOutputStream();
        writer.write(text, new PrometheusMetrics(metrics).collect());
        send(exchange, OK, writer.getContentType(), text.toByteArray());
    }

    private String status() {
        record Details(
                @Json.Inline Object first, @Json.Inline Object later) {}
        return StatusJson.of(
                content.command(), metrics.read(), new Details(content.details().get(), laterDetails.get()));
    }

    private static void send(final HttpExchange exchange, final int code, final String text) throws IOException {
        send(exchange, code, TEXT, text.getBytes(UTF_8));
    }

    private static void send(final HttpExchange exchange, final int code, final String type, final byte[] bytes)
            throws IOException {
        try (exchange) {
            exchange.getResponseHeaders().set("Content-Type", type);
            exchange.getResponseHeaders().set("Cache-Control", "no-store");
            exchange.getResponseHeaders()
                    .set(
                            "Content-Security-Policy",
                            "default-src 'self'; script-src 'unsafe-inline'; style-src 'unsafe-inline'");
            SiteRequest.send(exchange, code, bytes);
        }
    }

    /** Closes all connections, and waits for the threads that use the sources or the gateway. */
    @Override
    public void close() {
        metrics.close(); // first, so that no waiting request reads a slow source
        for (final HttpServer server : servers) {
            server.stop(0);
            ((ExecutorService) server.getExecutor()).close();
        }
        CloseHelper.close(content.original());
    }
}
