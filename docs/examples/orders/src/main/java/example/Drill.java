package example;

import io.venation.link.LinkMessageReader;
import io.venation.security.KeyDirectory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.agrona.IoUtil;

/** Plays the clients and the operator of two order services, and checks that each answered order exists once at both sites. */
public final class Drill {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int CLIENT_COUNT = 4;

    private final HttpClient http = HttpClient.newHttpClient();
    /** The number with which a service has answered each order. */
    private final Map<String, Long> answers = new ConcurrentHashMap<>();

    private volatile boolean isOrdering = true;
    private Service a;
    private Service b;

    /** The process of one site. */
    private static final class Service {
        final String name;
        final Path home;
        final Path journal;
        final String address = "127.0.0.1:" + freePort();
        final int httpPort = freePort();
        Process process;

        Service(final Path folder, final String name) throws IOException {
            this.name = name;
            home = folder.resolve(name);
            journal = home.resolve("orders");
        }

        private static int freePort() throws IOException {
            try (ServerSocket free = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
                return free.getLocalPort();
            }
        }

        KeyDirectory keys() {
            return new KeyDirectory(home.resolve("keys"));
        }

        void trust(final Service other) throws IOException {
            keys().trust(other.name, other.keys().key().id(), other.address, "read:orders", "promote:orders");
        }

        void start(final Service peer, final String... options) throws IOException {
            final List<String> command = new ArrayList<>(List.of(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-Dvenation.kernel=" + System.getProperty("venation.kernel", "auto"),
                    "-jar",
                    System.getProperty("java.class.path")));
            command.addAll(List.of(home.toString(), address, peer.name, Integer.toString(httpPort)));
            command.addAll(List.of(options));
            process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(home.resolve("log").toFile()))
                    .start();
        }

        /** Types a command, and waits until the service has done it. */
        void command(final String line) throws Exception {
            process.outputWriter().append(line).append('\n').flush();
            await(() -> Files.readString(home.resolve("log")).contains("done: " + line));
        }

        /** Does what {@code kill -9} does. */
        void kill() throws InterruptedException {
            if (process != null) {
                process.destroyForcibly().waitFor();
            }
        }
    }

    void main() throws Exception {
        final Path folder = Files.createTempDirectory("orders");
        System.out.println("The journals and the logs of both sites are in " + folder);
        a = new Service(folder, "site-a");
        b = new Service(folder, "site-b");
        a.trust(b);
        b.trust(a);
        try (http;
                ExecutorService threads = Executors.newCachedThreadPool()) {
            try {
                run(threads);
            } finally {
                threads.shutdownNow();
                a.kill();
                b.kill();
            }
        }
        check(a);
        check(b);
        IoUtil.delete(folder.toFile(), true);
    }

    private void run(final ExecutorService threads) throws Exception {
        a.start(b, "create");
        b.start(a);
        final List<Future<Void>> clients = IntStream.range(0, CLIENT_COUNT)
                .mapToObj(client -> threads.submit(() -> order(client)))
                .toList();
        awaitOrders("A is the original");

        b.command("promote");
        awaitOrders("switchover to B");

        b.kill();
        b.start(a);
        awaitOrders("B was killed, and has started again");

        a.kill();
        await(() -> post(b, "lonely") == null && read(b.journal).contains("lonely"));
        b.kill();
        a.start(b);
        a.command("fail over");
        b.start(a);
        awaitOrders("failover to A, which lacks the last orders of B");
        require(read(b.journal.resolve("tail-1")).contains("lonely"), "B has not rewound");

        place("lonely");
        isOrdering = false;
        for (final Future<Void> client : clients) {
            client.get();
        }
    }

    private Void order(final int client) throws Exception {
        for (int count = 0; isOrdering; count++) {
            place(client + "-" + count);
        }
        return null;
    }

    /** Repeats an order at both sites until one answers. */
    private void place(final String id) throws Exception {
        await(() -> post(a, id) != null || post(b, id) != null);
    }

    /** Returns the number of the order, or null without an answer. */
    private Long post(final Service service, final String id) throws InterruptedException {
        final HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + service.httpPort + "/order/" + id))
                .POST(HttpRequest.BodyPublishers.noBody())
                .timeout(Duration.ofSeconds(1))
                .build();
        try {
            final HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() == 200) {
                answers.put(id, Long.parseLong(response.body().strip()));
            }
            return answers.get(id);
        } catch (final IOException _) { // the service is down, or waits for the other site
            return null;
        }
    }

    private void awaitOrders(final String step) throws Exception {
        final int count = answers.size() + 100;
        await(() -> answers.size() >= count);
        System.out.println(step + ": " + answers.size() + " orders are answered");
    }

    private static void await(final Callable<Boolean> condition) throws Exception {
        final Instant deadline = Instant.now().plus(TIMEOUT);
        while (!condition.call()) {
            require(Instant.now().isBefore(deadline), "the sites make no progress. See their logs");
            Thread.sleep(20);
        }
    }

    private static List<String> read(final Path journal) throws IOException {
        final List<String> ids = new ArrayList<>();
        try (LinkMessageReader reader = LinkMessageReader.open(journal).readUnacknowledged()) {
            reader.poll(
                    (buffer, offset, length, _) -> ids.add(buffer.getStringWithoutLengthUtf8(offset, length)),
                    Integer.MAX_VALUE);
        }
        return ids;
    }

    private void check(final Service service) throws IOException {
        final List<String> ids = read(service.journal);
        require(ids.size() == answers.size(), service.name + " has " + ids.size() + " of " + answers.size() + " orders");
        answers.forEach((id, number) -> require(ids.indexOf(id) == number, id + " is not message " + number));
        System.out.println(service.name + " has each of the " + ids.size() + " answered orders once");
    }

    private static void require(final boolean condition, final String problem) {
        if (!condition) {
            throw new IllegalStateException(problem);
        }
    }
}
