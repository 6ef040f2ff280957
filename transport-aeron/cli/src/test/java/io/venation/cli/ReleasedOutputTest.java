package io.venation.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.jr.ob.JSON;
import io.venation.aeron.FreePort;
import io.venation.cli.internal.http.Gateway;
import io.venation.receipt.Digest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs commands and HTTP requests. Their answers must have the JSON fields, with their types, of each release. */
@Timeout(300)
final class ReleasedOutputTest {
    private final Set<String> found = new HashSet<>();

    @TempDir
    private Path folder;

    @BeforeEach
    void createFiles() throws IOException {
        Files.createDirectories(folder.resolve("docs/empty"));
        Files.writeString(folder.resolve("docs/a.txt"), "first");
        Files.createSymbolicLink(folder.resolve("docs/link"), Path.of("a.txt"));
    }

    @Test
    void shouldKeepTheFieldsOfStoresAndSnapshots() throws IOException {
        json("store put", "@docs --store @store");
        json("snapshot create", "one @docs --store @store");
        Files.writeString(folder.resolve("docs/a.txt"), "second");
        json("snapshot create", "two @docs --store @store");
        json("snapshot list", "--store @store");
        json("snapshot diff", "one two --store @store");
        json("snapshot restore", "one @restored --store @store");
        json("snapshot sync", "@store @replica");
        json("snapshot sync --follow", "--until-current @store @follower");
        json("store ls", "--store @store");
        json("store ls one", "--store @store");
        json("store get", "two @got --store @store");
        json("store stat", "--store @store");
        json("store verify", "--store @store");
        json("snapshot rm", "one --store @store");
        json("store rm", "two --store @store");
        json("store sweep", "--store @store");
        ReleasedList.assertKept("store", found);
    }

    @Test
    void shouldKeepTheFieldsOfLocalTools() throws IOException {
        final Object id = JSON.std.mapFrom(json("keys", "--keys @other")).get("node");
        json("keys trust", "other " + id + " --allow store-read --at 127.0.0.1:1 --keys @keys");
        json("keys list", "--keys @keys");
        json("keys remove", "other --keys @keys");
        json("keys rotate", "--keys @keys");
        json("sim", "nodes --seeds 1");
        ReleasedList.assertKept("tools", found);
    }

    @Test
    void shouldKeepTheFieldsOfTransfers() throws Exception {
        final String address = FreePort.findAddress();
        try (Threaded receiver = start("receive --json --into @inbox --listen " + address)) {
            json("send", "@docs --to " + address);
            receiver.waitFor(() -> receiver.out().endsWith("\n"));
            addLines("receive", receiver.out());
            addLines("GET /status", get(receiver, "127.0.0.1/status", ""));
            json("top", "--count 1 --at 127.0.0.1:" + pagePort(receiver));
            receiver.interrupt();
        }
        json("replicate", "@docs @copy --receipts @receipts");
        json("inspect", "@receipts");
        ReleasedList.assertKept("transfer", found);
    }

    /** Lets a source and a sink trust each other, and returns the address of the source. */
    private String introduceSites() throws IOException {
        final String address = FreePort.findAddress();
        final Object sourceId =
                JSON.std.mapFrom(run("keys --json --keys @source-keys")).get("node");
        final Object sinkId =
                JSON.std.mapFrom(run("keys --json --keys @sink-keys")).get("node");
        run("keys trust sink " + sinkId + " --allow read:orders --keys @source-keys");
        run("keys trust source " + sourceId + " --at " + address + " --keys @sink-keys");
        return address;
    }

    @Test
    void shouldKeepTheFieldsOfLinks() throws Exception {
        final String address = introduceSites();
        try (Threaded source = start("link source @orders --keys @source-keys --listen " + address);
                Threaded sink = start("link sink source @copy --keys @sink-keys")) {
            json("link write", "@orders --acknowledge replicated=1");
            json("link read", "@orders");
            json("link status", "@orders");
            addLines("GET /status", get(source, "127.0.0.1/status", ""));
            source.waitFor(() -> CommandRun.of(words("link prove @orders 0")).exitCode() == 0);
            json("link prove", "@orders 0");
            Files.write(
                    folder.resolve("proof"),
                    CommandRun.of(words("link prove @orders 0")).outBytes());
            json("inspect", "@proof");
            sink.interrupt();
            source.interrupt();
        }
        ReleasedList.assertKept("link", found);
    }

    @Test
    void shouldKeepTheFieldsAndRoutesOfLinksWithMessages() throws Exception {
        final String address = introduceSites();
        json("link write --lines", "@orders");
        try (Threaded source = start("link source @orders --keys @source-keys --listen " + address);
                Threaded sink = start("link sink source @copy --keys @sink-keys")) {
            json("link write --lines --positions --print-acknowledged", "@orders --acknowledge replicated=1");
            json("link write --last-position", "@orders");
            json("link read", "@orders");
            for (final String journal : List.of("@orders", "@copy")) {
                json("link consumer", journal + " billing --to 1");
            }
            for (final Threaded site : List.of(source, sink)) {
                final String name = site == source ? "source" : "sink";
                site.waitFor(() -> addLines("GET /status at a " + name, get(site, "127.0.0.1/status", ""))
                        .contains("\"mtu\""));
                get(site, "127.0.0.1/", "");
                get(site, "127.0.0.1/metrics", "");
            }
            json("link status", "@orders");
            json("link consumer --remove", "@orders billing");
            source.waitFor(() -> CommandRun.of(words("link prove @orders 0")).exitCode() == 0);
            json("link prove", "@orders 0");
            Files.write(
                    folder.resolve("proof"),
                    CommandRun.of(words("link prove @orders 0")).outBytes());
            json("inspect", "@proof");
            sink.interrupt();
            source.waitFor(() -> json("link status", "@orders").contains("\"error\""));
            source.interrupt();
        }
        ReleasedList.assertKept("messages", found);
    }

    /** The recorded sites have shared consumers, notes of gaps and Kafka's records. */
    @Test
    void shouldKeepTheFieldsAndRoutesOfSites() throws Exception {
        CommandFolder.unpack("sites-c0dc29a5", folder);
        final String first = FreePort.findAddress();
        final String second = FreePort.findAddress();
        json("link read", "@a/orders --from 1000");
        json("link prove", "@a/orders 1003");
        json("inspect", "@record.proof");
        json("link retain", "@a/orders");
        json("link verify", "@a/orders");
        json("link consumer --shared", "@a/orders audit --to 1");
        for (final String journal : List.of("@a/orders", "@b/orders", "@alone/orders", "@gapped")) {
            json("link status", journal);
        }
        try (Threaded b = start("link run @b/orders --keys @b/keys --listen " + second + " --peer " + first)) {
            try (Threaded a = start("link run @a/orders --keys @a/keys --listen " + first + " --peer " + second)) {
                run("link write @a/orders --lines --acknowledge replicated=1");
                a.waitFor(() ->
                        addLines("GET /status", get(a, "127.0.0.1/status", "")).contains("\"mtu\""));
                for (final Threaded site : List.of(a, b)) {
                    get(site, "127.0.0.1/original", "");
                    get(site, "127.0.0.1/original/orders", "");
                }
                json("link promote", "@b/orders");
                run("link write @b/orders --lines --acknowledge replicated=1");
                b.interrupt();
                json("link promote --force", "@a/orders");
            }
        }
        final Path segment = folder.resolve("gapped/frames-0000000000000000");
        Files.writeString(segment, Files.readString(segment, ISO_8859_1).replace("milk", "MILK"), ISO_8859_1);
        addLines(
                "link verify with damage",
                CommandRun.of(words("link verify --json @gapped")).out());
        json("link gap", "@gapped");
        ReleasedList.assertKept("sites", found);
    }

    @Test
    void shouldKeepTheFieldsAndRoutesOfNodes() throws Exception {
        final String address = "127.0.0.1:" + FreePort.find(5);
        final String at = "--dir @node --at " + address;
        final String store = "--dir @node --store " + address;
        try (Threaded node = start("node start --json --store --dir @node --listen " + address)) {
            json("ledger put", "colour green " + at);
            json("ledger get", "colour --proof @value " + at);
            json("inspect @value", "");
            json("ledger scan", "colour " + at);
            json("ledger delete", "colour " + at);
            json("ledger members", at);
            json("node invite", "--dir @node");
            json("node tell", "hello --at-least 1 --proof @message " + at);
            json("inspect @message", "");
            node.waitFor(() -> node.out().endsWith("\n"));
            addLines("node start", node.out());
            final String root = (String)
                    JSON.std.mapFrom(json("store put", "@docs " + store)).get("root");
            json("snapshot create", "site @docs " + store);
            json("snapshot list", store);
            json("store verify", store);
            node.waitFor(() -> isComplete(json("node status", at)));
            node.waitFor(() -> isComplete(addLines("GET /status", get(node, "127.0.0.1/status", root))));
            for (final String route : List.of("127.0.0.1/", "localhost/", "127.0.0.1/metrics")) {
                get(node, route, root);
            }
            for (final String site : List.of("127.0.0.1/DIGEST", "BASE32.localhost", "site.localhost")) {
                assertEquals("first", get(node, site + "/a.txt", root));
                get(node, site + "/", root);
                get(node, site + "/?source", root);
                addLines("GET ?json", get(node, site + "/?json", root).replace("\n", ""));
                get(node, site + "/empty", root);
                get(node, site + "/missing", root);
            }
            node.interrupt();
        }
        ReleasedList.assertKept("node", found);
    }

    /** A status lacks some fields until the node has a leader, and the reports on its disk and its shard. */
    private static boolean isComplete(final String status) throws IOException {
        final Map<String, Object> fields = JSON.std.mapFrom(status);
        return fields.containsKey("leader")
                && status.contains("\"disk_bytes\"")
                && fields.get("store") instanceof final Map<?, ?> store
                && store.get("shards") instanceof final List<?> shards
                && shards.stream().anyMatch(shard -> ((Map<?, ?>) shard).containsKey("frames"));
    }

    /** Splits a command line. {@code @name} is a path in the folder of the test. */
    private String[] words(final String line) {
        return Stream.of(line.split(" +"))
                .map(word ->
                        word.startsWith("@") ? folder.resolve(word.substring(1)).toString() : word)
                .toArray(String[]::new);
    }

    private Threaded start(final String line) throws Exception {
        return Threaded.start(words(line));
    }

    private String run(final String line) {
        final CommandRun run = CommandRun.withInput("1 input\n".getBytes(UTF_8), words(line));
        assertEquals(0, run.exitCode(), () -> line + ": " + run);
        return run.out();
    }

    /** Runs a command, adds its fields, and returns its output. */
    private String json(final String command, final String arguments) throws IOException {
        return addLines(command, run(command + " --json " + arguments));
    }

    private static int pagePort(final Threaded server) throws IOException {
        return Integer.parseInt(server.err().replaceFirst("(?s).*Page: http://[^:]+:(\\d+)/.*", "$1"));
    }

    /** Requests {@code HOST/PATH} from the page of a server, adds the status and the media type, and returns the body. */
    private String get(final Threaded server, final String route, final String root) throws IOException {
        final int port = pagePort(server);
        final String label = root.isEmpty() ? "" : Gateway.label(Digest.parse(root));
        final String[] url =
                route.replace("DIGEST", root).replace("BASE32", label).split("/", 2);
        try (Socket socket = new Socket(InetAddress.ofLiteral("127.0.0.1"), port)) {
            final String request = "GET /" + url[1] + " HTTP/1.0\r\nHost: " + url[0] + ":" + port + "\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(UTF_8));
            final String[] answer = new String(socket.getInputStream().readAllBytes(), UTF_8).split("\r\n\r\n", 2);
            found.add("GET " + route + ": "
                    + answer[0].replaceFirst("(?is)\\S+ (\\d+).*\ncontent-type: ([^;\r]+).*", "$1 $2"));
            return answer[1];
        }
    }

    private String addLines(final String source, final String output) throws IOException {
        for (final String line : output.lines().toList()) {
            add(source + ": ", JSON.std.anyFrom(line));
        }
        return output;
    }

    /** Adds the path and the type of each field. */
    private void add(final String path, final Object value) {
        switch (value) {
            // The metrics that have values change with time. MonitoringTest compares their names and labels.
            case Map<?, ?> metrics
            when path.endsWith(".metrics") -> metrics.values().forEach(metric -> add(path + ".*", metric));
            case Map<?, ?> _ when path.endsWith(".labels") -> found.add(path + " object");
            case Map<?, ?> fields -> fields.forEach((name, field) -> add(path + "." + name, field));
            case List<?> elements -> {
                found.add(path + " array");
                elements.forEach(element -> add(path + "[]", element));
            }
            case Number _ -> found.add(path + " number");
            case Boolean _ -> found.add(path + " boolean");
            case String _ -> found.add(path + " string");
            case null, default -> found.add(path + " null");
        }
    }
}
