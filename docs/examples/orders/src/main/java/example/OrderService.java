package example;

import com.sun.net.httpserver.*;
import io.venation.log.*;
import io.venation.message.MessageHandler;
import io.venation.security.KeyDirectory;
import java.io.IOException;
import java.net.*;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.*;

/** Takes orders at /order/ID, and stores each once at two sites. Arguments: HOME LISTEN PEER HTTP_PORT [create] */
public final class OrderService {
    /** A role of this site, and the orders that the site has appended in it. */
    private record Term(Role role, Map<String, CompletableFuture<Long>> placed) {}

    private final Map<String, Long> orders = new ConcurrentHashMap<>(); // the number of each order's message
    private volatile Position applied = Position.START;
    private volatile Term term;

    void main(final String[] args) throws IOException, InterruptedException {
        final KeyDirectory keys = new KeyDirectory(Path.of(args[0], "keys"));
        final Site.Builder builder = Site.builder(Path.of(args[0])).keys(keys).listen(args[1]).peer(args[2]);
        final int port = Integer.parseInt(args[3]);
        final HttpServer http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
        try (Site site = builder.create(args.length > 4).rewind(true).start()) {
            final Log log = site.log("orders");
            log.onRole(role -> term = new Term(role, new ConcurrentHashMap<>()));
            http.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
            http.createContext("/order/", exchange -> answer(log, exchange));
            http.start();
            Thread.ofVirtual().start(() -> obey(log));
            follow(log);
        } finally {
            http.stop(0);
        }
    }

    /** Runs the operator's commands from standard input. */
    private static void obey(final Log log) {
        for (String line = IO.readln(); line != null; line = IO.readln()) {
            try {
                switch (line.strip()) {
                    case "promote" -> log.promote();
                    case "fail over" -> IO.println(log.failOver()); // names the orders that are given up
                    default -> throw new IOException("type promote or fail over");
                }
                IO.println("done: " + line);
            } catch (final IOException | InterruptedException e) {
                IO.println("failed: " + e.getMessage());
            }
        }
    }

    /** Builds the state from the acknowledged orders, at both sites. */
    private void follow(final Log log) throws IOException, InterruptedException {
        final MessageHandler apply = (buffer, offset, length, header) ->
                orders.putIfAbsent(buffer.getStringWithoutLengthUtf8(offset, length), header.number());
        while (true) {
            try (Cursor cursor = log.read(applied)) {
                while (cursor.poll(apply, Duration.ofMinutes(1)) != Cursor.CLOSED) {
                    applied = cursor.position();
                }
                return;
            } catch (final RewoundException e) { // a site that was alone has acknowledged orders that are gone
                applied = e.fork();
                orders.values().removeIf(number -> number >= e.fork().number());
            }
        }
    }

    private void answer(final Log log, final HttpExchange exchange) throws IOException {
        final String id = exchange.getRequestURI().getPath().substring("/order/".length());
        final Term present = term;
        final boolean isReady = present != null
                && present.role().isOriginal()
                && applied.number() >= present.role().position().number();
        final Long known = orders.get(id);
        if (known != null || !exchange.getRequestMethod().equals("POST")) {
            send(exchange, known == null ? 404 : 200, known == null ? "unknown" : known);
        } else if (!isReady) {
            send(exchange, 503, "try the other site");
        } else {
            final byte[] message = id.getBytes(StandardCharsets.UTF_8);
            try {
                send(exchange, 200, present.placed().computeIfAbsent(id, _ -> log.append(message)).join());
            } catch (final CompletionException e) {
                if (e.getCause() instanceof NotStoredException) { // an order in doubt must not be appended again
                    present.placed().remove(id);
                }
                send(exchange, e.getCause() instanceof NotStoredException ? 503 : 504, e.getCause().getMessage());
            }
        }
    }

    private static void send(final HttpExchange exchange, final int status, final Object text) throws IOException {
        try (exchange) {
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().write((text + "\n").getBytes(StandardCharsets.UTF_8));
        }
    }
}
