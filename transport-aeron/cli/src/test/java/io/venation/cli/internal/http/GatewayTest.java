package io.venation.cli.internal.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.venation.aeron.FreePort;
import io.venation.aeron.internal.socket.FakeOwners;
import io.venation.aeron.internal.socket.LocalUsers;
import io.venation.cli.CommandRun;
import io.venation.cli.internal.option.StoredPath;
import io.venation.cli.internal.text.CommandMetrics;
import io.venation.cli.internal.text.NodeStatusText;
import io.venation.file.internal.RawPath;
import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.hashing.Kernels;
import io.venation.host.NodeContext;
import io.venation.host.NodeDirectory;
import io.venation.host.NodeMetrics;
import io.venation.host.VenationNode;
import io.venation.object.internal.ObjectNodes;
import io.venation.receipt.Digest;
import io.venation.security.KeyDirectory;
import io.venation.store.FrameSource;
import io.venation.store.StoreReader;
import io.venation.store.VerifyPolicy;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.jr.ob.JSON;

/** Requests files of a real store from the page of a real node. */
@Timeout(60)
final class GatewayTest {
    private static final int BIG_LENGTH = 1_000_000;
    private static final UnaryOperator<byte[]> LOST = frame -> null;
    private static final UnaryOperator<byte[]> DAMAGED = frame -> {
        frame[5_000] ^= 1;
        return frame;
    };

    @TempDir
    private static Path folder;

    private static final byte[] BIG = new byte[BIG_LENGTH];
    /** Frames that the store does not have. */
    private static final Map<Digest, byte[]> ADDED = new ConcurrentHashMap<>();
    /** By frame: a change of its bytes. */
    private static final Map<Digest, UnaryOperator<byte[]>> FAULTS = new ConcurrentHashMap<>();
    /** The chunks in the order in which the gateway has requested them. */
    private static final Set<Digest> REQUESTED = ConcurrentHashMap.newKeySet();

    private static final Map<String, Digest> NAMES = new ConcurrentHashMap<>();
    private static volatile CountDownLatch chunksTogether = new CountDownLatch(0);

    /** The only thread that may use the store. */
    private static final ExecutorService STORE_THREAD = Executors.newSingleThreadExecutor();

    private static Digest root;
    private static StoreReader store;
    private static VenationNode node;
    private static PageServer page;
    private static int port;

    private record Response(int status, Map<String, String> headers, byte[] body) {
        String text() {
            return new String(body, UTF_8);
        }

        String header(final String name) {
            return headers.get(name);
        }

        /** Whether the client has everything that the server has announced. */
        boolean isComplete() {
            return body.length == Integer.parseInt(header("Content-Length"));
        }

        @Override
        public String toString() {
            return status + " " + headers + "\n" + text();
        }
    }

    @BeforeAll
    static void open() throws Exception {
        new SplittableRandom(1).nextBytes(BIG);
        final Path site = folder.resolve("site");
        final Path docs = Files.createDirectories(site.resolve("docs"));
        Files.createDirectories(site.resolve("sub"));
        Files.writeString(site.resolve("index.html"), "<h1>Home</h1>");
        Files.writeString(site.resolve("sub/index.html"), "<h1>Below</h1>");
        for (final String name : List.of("a.css", "a.js", "a.mjs", "a.json", "a.svg", "a.md", "a.woff2", "LICENSE")) {
            Files.writeString(site.resolve(name), "text of " + name);
        }
        Files.write(site.resolve("data"), new byte[] {1, 0, 2});
        Files.write(site.resolve("empty.txt"), new byte[0]);
        Files.write(site.resolve("big.bin"), BIG);
        Files.writeString(docs.resolve("a.txt"), "ä");
        Files.writeString(docs.resolve("<img src=x onerror=alert(1)>&\".txt"), "markup");
        Files.writeString(docs.resolve("a b+c%20#?ü.txt"), "signs");
        Files.writeString(docs.resolve(RawPath.relative("\u00FF.txt".getBytes(ISO_8859_1))), "no UTF-8");
        Files.createSymbolicLink(docs.resolve("latest"), Path.of("../sub"));
        Files.createSymbolicLink(site.resolve("sub/home"), Path.of(".."));
        Files.createSymbolicLink(docs.resolve("outside"), Path.of("../../folder"));
        Files.createSymbolicLink(docs.resolve("absolute"), Path.of("/etc/passwd"));

        root = Digest.parse(run("store", "put", site.toString()));
        NAMES.put("my-site", root);
        NAMES.put("snapshot", Digest.parse(run("snapshot", "create", "one", site.toString())));
        STORE_THREAD
                .submit(() -> store = new StoreReader(folder.resolve("store"), Kernels.select(), VerifyPolicy.NEVER))
                .get();

        final Path directory = folder.resolve("node");
        final String address = "127.0.0.1:" + FreePort.find();
        node = VenationNode.launch(new NodeContext(
                        new NodeDirectory(directory, new KeyDirectory(NodeDirectory.keysIn(directory), new char[0])))
                .listen(address)
                .address(address)
                .statusFormat(status -> NodeStatusText.of(status, new CommandMetrics(directory))));
        page = PageServer.open(
                PageServer.DEFAULT_PORT,
                null,
                ownUser(),
                new PageServer.Content(
                        "venation node start",
                        List.of(new NodeMetrics(node)),
                        () -> NodeStatusText.fields(node.status().join(), null),
                        new Gateway(
                                NAMES::get,
                                GatewayTest::frame,
                                folder.resolve("store").toString())));
        port = Integer.parseInt(page.address().replaceAll(".*:|/", ""));
    }

    @Test
    void shouldShowAnotherUserNothing() throws Exception {
        final FakeOwners owners = new FakeOwners(FakeOwners.SELF);
        owners.giveRest(FakeOwners.OTHER);
        final LocalUsers users = ownUser();
        users.owners(owners);
        final int ownPort = FreePort.find();
        final Gateway gateway = new Gateway(NAMES::get, GatewayTest::frame, "store");
        try (PageServer _ =
                PageServer.open(ownPort, null, users, new PageServer.Content("test", List.of(), Map::of, gateway))) {
            for (final String path : List.of("/", "/status", "/metrics", "/live")) {
                assertStatus(403, request(ownPort, "GET", "localhost:" + ownPort, path));
                assertStatus(403, request(ownPort, "GET", "my-site.localhost:" + ownPort, path));
            }
        }
    }

    private static LocalUsers ownUser() {
        return new LocalUsers(false, "Use --page-open", _ -> {});
    }

    @AfterAll
    static void close() {
        page.close();
        node.close();
        STORE_THREAD.submit(() -> store.close());
        STORE_THREAD.close();
    }

    @AfterEach
    void repair() {
        while (chunksTogether.getCount() > 0) {
            chunksTogether.countDown();
        }
        FAULTS.clear();
        REQUESTED.clear();
    }

    /** Runs a command on the store, and returns the last line of its output. */
    private static String run(final String... words) {
        final String[] all = Arrays.copyOf(words, words.length + 2);
        all[words.length] = "--store";
        all[words.length + 1] = folder.resolve("store").toString();
        final CommandRun run = CommandRun.of(all);
        assertEquals(0, run.exitCode(), run::toString);
        return run.out().lines().toList().getLast();
    }

    /** Returns a frame, as a node does that has the whole store. */
    private static byte[] frame(final Digest digest) {
        final byte[] frame = ADDED.containsKey(digest) ? ADDED.get(digest) : stored(digest);
        return frame == null
                ? null
                : FAULTS.getOrDefault(digest, UnaryOperator.identity()).apply(frame);
    }

    private static byte[] stored(final Digest digest) {
        final byte[] frame =
                CompletableFuture.supplyAsync(() -> read(digest), STORE_THREAD).join();
        if (frame != null && !isNode(frame)) {
            REQUESTED.add(digest);
            chunksTogether.countDown();
            try {
                chunksTogether.await();
            } catch (final InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
        return frame;
    }

    private static byte[] read(final Digest digest) {
        try (Arena arena = Arena.ofConfined()) {
            final long frame = store.get(StoredPath.write(digest, arena));
            final byte[] bytes = new byte[LatticeFrame.LENGTH];
            if (frame != FrameSource.NOT_FOUND) {
                OffHeap.get(frame, bytes, 0, bytes.length);
            }
            return frame == FrameSource.NOT_FOUND ? null : bytes;
        }
    }

    private static boolean isNode(final byte[] frame) {
        try (Arena arena = Arena.ofConfined()) {
            final long copy = arena.allocate(frame.length).address();
            OffHeap.put(copy, frame, 0, frame.length);
            return ObjectNodes.isNode(copy);
        }
    }

    /** The server has 512 places for connections. */
    @ParameterizedTest
    @CsvSource({
        "GET, 127.0.0.1, /other",
        "GET, my-site.localhost, /a.css",
        "HEAD, my-site.localhost, /a.css",
        "GET, my-site.localhost, /other"
    })
    @Tag("nightly")
    void shouldForgetConnectionsThatTheClientHasReset(final String method, final String host, final String target)
            throws IOException {
        for (int i = 0; i < 1_000; i++) {
            try (Socket socket = new Socket("127.0.0.1", port)) {
                socket.setSoLinger(true, 0);
                socket.getOutputStream()
                        .write((method + " " + target + " HTTP/1.1\r\nHost: " + host + ":" + port + "\r\n\r\n")
                                .getBytes(ISO_8859_1));
            }
            if (i % 20 == 19) { // also keeps the queue of the listener short
                assertTrue(request(method, host + ":" + port, target).status() < 500);
            }
        }
    }

    private static Response get(final String host, final String target, final String... headers) throws IOException {
        return request("GET", host + ".localhost:" + port, target, headers);
    }

    private static Response request(
            final String method, final String host, final String target, final String... headers) throws IOException {
        return request(port, method, host, target, headers);
    }

    private static Response request(
            final int serverPort, final String method, final String host, final String target, final String... headers)
            throws IOException {
        try (Socket socket = new Socket("127.0.0.1", serverPort)) {
            socket.setSoTimeout(30_000); // JUnit cannot interrupt a read
            final String lines = method + " " + target + " HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n"
                    + String.join(
                            "",
                            Arrays.stream(headers).map(line -> line + "\r\n").toList()) + "\r\n";
            socket.getOutputStream().write(lines.getBytes(ISO_8859_1));
            return response(socket.getInputStream().readAllBytes());
        }
    }

    private static Response response(final byte[] bytes) {
        final String all = new String(bytes, ISO_8859_1);
        final int end = all.indexOf("\r\n\r\n");
        assertTrue(end > 0, () -> "no answer: " + all);
        final List<String> lines = all.substring(0, end).lines().toList();
        final Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        lines.stream()
                .skip(1)
                .map(line -> line.split(": ", 2))
                .forEach(line -> headers.merge(line[0], line[1], (first, second) -> first + ", " + second));
        return new Response(
                Integer.parseInt(lines.getFirst().split(" ")[1]),
                headers,
                Arrays.copyOfRange(bytes, end + 4, bytes.length));
    }

    private static void assertStatus(final int status, final Response response) {
        assertEquals(status, response.status, response::toString);
    }

    @ParameterizedTest
    @CsvSource({
        "/, text/html; charset=utf-8",
        "/index.html, text/html; charset=utf-8",
        "/a.css, text/css; charset=utf-8",
        "/a.js, text/javascript; charset=utf-8",
        "/a.mjs, text/javascript; charset=utf-8",
        "/a.json, application/json",
        "/a.svg, image/svg+xml",
        "/a.md, text/markdown; charset=utf-8",
        "/a.woff2, application/octet-stream",
        "/LICENSE, application/octet-stream",
        "/data, application/octet-stream",
        "/empty.txt, text/plain; charset=utf-8"
    })
    void shouldSendTheTypeOfAFile(final String path, final String type) throws IOException {
        final Response file = get("my-site", path + "?v=1");
        assertStatus(200, file);
        assertEquals(type, file.header("Content-Type"));
        assertEquals("nosniff", file.header("X-Content-Type-Options"));
        assertEquals("same-origin", file.header("Cross-Origin-Resource-Policy"));
        assertTrue(file.isComplete());
        final Path stored = folder.resolve("site" + (path.equals("/") ? "/index.html" : path));
        assertArrayEquals(Files.readAllBytes(stored), file.body);

        final Response head = request("HEAD", "my-site.localhost:" + port, path);
        assertEquals(0, head.body.length);
        file.headers.remove("Date");
        head.headers.remove("Date");
        assertEquals(file.headers, head.headers);
    }

    @ParameterizedTest
    @CsvSource({
        "bytes=0-, 206, 0, 1000000",
        "bytes=0-0, 206, 0, 1",
        "bytes=400000-700000, 206, 400000, 700001",
        "bytes=999999-2000000, 206, 999999, 1000000",
        "bytes=-5, 206, 999995, 1000000",
        "bytes=-2000000, 206, 0, 1000000",
        "bytes=1000000-, 416, 0, 0",
        "bytes=-0, 416, 0, 0",
        "bytes=5-4, 200, 0, 1000000",
        "bytes=-, 200, 0, 1000000",
        "bytes=0-1;2-3, 200, 0, 1000000",
        "bytes=99999999999999999999-, 200, 0, 1000000",
        "lines=1-2, 200, 0, 1000000"
    })
    void shouldSendARange(final String range, final int status, final int start, final int end) throws IOException {
        final Response part = get("my-site", "/big.bin", "Range: " + range.replace(';', ','));
        assertStatus(status, part);
        if (status == 416) {
            assertEquals("bytes */1000000", part.header("Content-Range"));
            return;
        }
        assertArrayEquals(Arrays.copyOfRange(BIG, start, end), part.body);
        assertEquals("bytes", part.header("Accept-Ranges"));
        assertEquals(
                status == 206 ? "bytes " + start + "-" + (end - 1) + "/1000000" : null, part.header("Content-Range"));
    }

    @Test
    void shouldLetClientsKeepCopies() throws IOException {
        final Response named = get("my-site", "/a.css");
        final String tag = named.header("ETag");
        assertTrue(tag.matches("\"[0-9a-f]{64}\""), tag);
        assertEquals("no-cache", named.header("Cache-Control"));
        final Response fixed = get(Gateway.label(root), "/a.css");
        assertEquals(tag, fixed.header("ETag"));
        assertEquals("max-age=31536000, immutable", fixed.header("Cache-Control"));

        for (final String known : List.of(tag, "W/" + tag, "\"x\", " + tag, "*")) {
            final Response same = get("my-site", "/a.css", "If-None-Match: " + known);
            assertStatus(304, same);
            assertEquals(0, same.body.length);
            assertEquals(tag, same.header("ETag"));
        }
        assertStatus(200, get("my-site", "/a.css", "If-None-Match: \"x\""));
        assertStatus(206, get("my-site", "/a.css", "Range: bytes=1-2", "If-Range: " + tag));
        assertStatus(200, get("my-site", "/a.css", "Range: bytes=1-2", "If-Range: \"x\""));
    }

    @Test
    void shouldListADirectory() throws IOException {
        assertEquals("<h1>Below</h1>", get("my-site", "/sub/").text());
        assertTrue(
                get("my-site", "/sub/?source").text().contains("<a href=\"./index.html\">index.html</a><td>14 bytes"));
        final Response list = get("my-site", "/docs/");
        assertEquals("text/html; charset=utf-8", list.header("Content-Type"));
        assertEquals("Accept", list.header("Vary"));
        assertTrue(list.isComplete());
        assertFalse(list.text().contains("<img"), list::toString);
        assertTrue(list.text().contains("&lt;img src=x onerror=alert(1)&gt;&amp;&quot;.txt"), list::toString);
        assertTrue(list.text().contains(">latest → ../sub</a>"), list::toString);

        final List<Integer> statuses = new ArrayList<>();
        final Matcher links = Pattern.compile("<a href=\"\\./([^\"]*)\">").matcher(list.text());
        while (links.find()) {
            statuses.add(get("my-site", "/docs/" + links.group(1)).status);
        }
        // three files, a link out of the site, one within it, another one out of it, and a file
        assertEquals(List.of(200, 200, 200, 404, 302, 404, 200), statuses, list::toString);
    }

    @Test
    void shouldListADirectoryAsJson() throws IOException {
        final Response json = get("my-site", "/docs/?json");
        assertEquals("application/json", json.header("Content-Type"));
        final Map<String, Object> fields = JSON.std.mapFrom(json.text());
        final List<?> entries = (List<?>) fields.get("entries");
        assertEquals(7, entries.size());
        final CommandRun ls = CommandRun.of(
                "store", "ls", fields.get("root").toString(), "--json", "--store", folder.resolve("store") + "");
        assertEquals(ls.out().lines().map(GatewayTest::parse).toList(), entries);
        assertArrayEquals(json.body, get("my-site", "/docs/", "Accept: application/json").body);
        assertEquals("application/json", get("my-site", "/?json").header("Content-Type"));
    }

    private static Map<String, Object> parse(final String line) {
        return JSON.std.mapFrom(line);
    }

    @Test
    void shouldNotSendAKnownListingAgain() throws IOException {
        final String known = "If-None-Match: " + get("my-site", "/docs/").header("ETag");

        assertStatus(304, get("my-site", "/docs/", known));
        assertStatus(200, get("my-site", "/docs/?json", known));
        assertStatus(200, get("my-site", "/?source", known));
    }

    /** The commands in a listing must work as they are. */
    @Test
    void shouldShowHowToCopyASite() throws IOException {
        final String page = get("my-site", "/docs/").text();
        final List<String> commands = Pattern.compile("venation (.*?)(?:</pre>)?\n")
                .matcher(page)
                .results()
                .map(command -> command.group(1))
                .toList();
        assertEquals(2, commands.size(), page);
        final Path copy = folder.resolve("copy");
        for (final String command : commands) {
            final CommandRun run =
                    CommandRun.of(command.replace(" my-site ", " " + copy + " ").split(" "));
            assertEquals(0, run.exitCode(), run::toString);
        }
        assertArrayEquals(BIG, Files.readAllBytes(copy.resolve("big.bin")));
        final Matcher address = Pattern.compile("http://([a-z2-7]{52})\\.localhost:" + port + "/")
                .matcher(page);
        assertTrue(address.find(), page);
        assertEquals("<h1>Home</h1>", get(address.group(1), "/").text());
    }

    @ParameterizedTest
    @CsvSource({
        "/docs, /docs/",
        "/docs?source, /docs/?source",
        "/docs/latest, /sub",
        "/docs/latest/index.html, /sub/index.html",
        "/sub/home, /",
    })
    void shouldRedirect(final String path, final String location) throws IOException {
        final Response response = get("my-site", path);
        assertStatus(302, response);
        assertEquals(location, response.header("Location"));
        final Response below = request("GET", "127.0.0.1:" + port, "/" + root + path);
        assertEquals("/" + root + location, below.header("Location"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/missing",
                "/a.css/",
                "/a.css/x",
                "/docs/outside",
                "/docs/absolute",
                "/docs/../a.css",
                "/docs/%2e%2e/a.css",
                "/docs%2Fa.txt",
                "/docs//a.txt",
                "/sub/home//example.com/",
                "/docs/a.txt%00",
                "/DOCS/"
            })
    void shouldNotFindOtherFiles(final String path) throws IOException {
        final Response response = get("my-site", path);
        assertStatus(404, response);
        assertEquals("text/plain; charset=utf-8", response.header("Content-Type"));
        assertEquals("no-store", response.header("Cache-Control"));
        assertTrue(response.isComplete());
    }

    @Test
    void shouldRejectHostileRequests() throws IOException {
        assertStatus(404, get("my-site", "/x".repeat(50_000)));
        assertStatus(404, get("my-site", "/" + "x".repeat(100_000)));
        assertStatus(404, get("other", "/"));
        assertStatus(404, get("a.my-site", "/"));
        assertStatus(404, get("", "/"));
        final String label = Gateway.label(root);
        assertEquals(52, label.length());
        assertStatus(404, get("a".repeat(52), "/"));
        assertStatus(404, get(label.substring(0, 51) + (char) (label.charAt(51) + 1), "/")); // has unused bits
        final Response post = request("POST", "my-site.localhost:" + port, "/", "Content-Length: 0");
        assertStatus(405, post);
        assertEquals("GET, HEAD", post.header("Allow"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "200 | If-Match: TAG",
                "200 | If-Match: *",
                "200 | If-Match: \"a,b\", TAG",
                "200 | If-Match: \"old\";If-Match: TAG",
                "412 | If-Match: W/TAG",
                "412 | If-Match: \"a,*,b\"",
                "412 | If-Match: \"old\";Range: bytes=1-",
                "412 | If-Match: \"old\";If-None-Match: TAG",
                "304 | If-Match: TAG;If-None-Match: W/TAG",
                "304 | If-None-Match: \"old\";If-None-Match: TAG",
                "200 | If-None-Match: \"a,*,b\"",
                "200 | If-Range: W/TAG;Range: bytes=1-",
                "200 | If-Unmodified-Since: Sat, 01 Jan 2000 00:00:00 GMT"
            })
    void shouldEvaluatePreconditions(final int status, final String lines) throws IOException {
        for (final String target : List.of("/a.css", "/docs/")) {
            final String[] headers =
                    lines.replace("TAG", get("my-site", target).header("ETag")).split(";");
            assertStatus(status, get("my-site", target, headers));
            assertStatus(status, request("HEAD", "my-site.localhost:" + port, target, headers));
            assertStatus(404, get("my-site", "/other", headers));
        }
    }

    @Test
    void shouldAnswerHeadForTheStatus() throws IOException {
        for (final String target : List.of("/", "/status", "/metrics")) {
            final Response head = request("HEAD", "localhost", target);
            assertStatus(200, head);
            assertEquals("", head.text());
            assertEquals(request("GET", "localhost", target).header("Content-Type"), head.header("Content-Type"));
            assertEquals("GET, HEAD", request("DELETE", "localhost", target).header("Allow"));
        }
    }

    @Test
    void shouldAcceptLocalHostsWithAnyPort() throws IOException {
        for (final String end : List.of("", ":", ":8080")) {
            for (final String host : List.of("127.0.0.1", "LocalHost", "[::1]", "my-site.localhost")) {
                assertStatus(200, request("GET", host + end, "/"));
            }
            assertTrue(request("GET", "my-site.localhost" + end, "/docs/")
                    .text()
                    .contains(Gateway.label(root) + ".localhost" + end + "/"));
        }
        for (final String host : List.of("", "localhost:x", "a@localhost", "::1")) {
            assertStatus(400, request("GET", host, "/"));
        }
        assertStatus(400, request("GET", "localhost", "/", "Host: example.com"));
    }

    @Test
    void shouldSeparateSitesFromTheStatus() throws IOException {
        final String own = "127.0.0.1:" + port;
        assertTrue(request("GET", own, "/status").text().contains("\"network\""));
        assertTrue(request("GET", "localhost:" + port, "/").text().contains("<title>Venation<"));
        assertStatus(404, get("my-site", "/status"));
        for (final String host : List.of("example.com", "notlocalhost", "my-site.localhost.example.com:" + port)) {
            assertStatus(403, request("GET", host, "/"));
            assertStatus(403, request("GET", host, "/" + root + "/"));
        }
        assertNull(get("my-site", "/").header("Content-Security-Policy"));
        final Response file = request("GET", own, "/" + root + "/");
        assertEquals("<h1>Home</h1>", file.text());
        assertEquals("sandbox", file.header("Content-Security-Policy"));
        assertTrue(request("GET", own, "/" + root + "/docs/")
                .header("Content-Security-Policy")
                .startsWith("sandbox, default-src 'none'"));
        assertEquals("/" + root + "/", request("GET", own, "/" + root).header("Location"));
        assertStatus(404, request("GET", own, "/" + "0".repeat(64) + "/"));
    }

    @Test
    void shouldServeTheObjectOfASnapshot() throws IOException {
        assertEquals("<h1>Home</h1>", get("snapshot", "/").text());
    }

    @Test
    void shouldServeASingleFile() throws IOException {
        final Digest file =
                Digest.parse(get("my-site", "/LICENSE").header("ETag").replace("\"", ""));
        final Response response = get(Gateway.label(file), "/");
        assertEquals("text of LICENSE", response.text());
        assertEquals(
                "text of LICENSE",
                request("GET", "localhost:" + port, "/" + file).text());
    }

    @Test
    @Tag("nightly")
    void shouldNeverSendAPartAsTheWhole() throws IOException {
        assertArrayEquals(BIG, get("my-site", "/big.bin").body);
        final List<Digest> chunks = List.copyOf(REQUESTED);
        for (final UnaryOperator<byte[]> fault : List.of(LOST, DAMAGED)) {
            for (final Digest chunk : chunks) {
                FAULTS.put(chunk, fault);
                final Response response = get("my-site", "/big.bin");
                if (response.status == 200) {
                    assertFalse(response.isComplete());
                    assertArrayEquals(Arrays.copyOf(BIG, response.body.length), response.body);
                } else {
                    assertStatus(502, response);
                    assertTrue(response.text().contains(chunk.toString()), response::toString);
                    assertNull(response.header("ETag"));
                }
                FAULTS.clear();
            }
        }
        FAULTS.put(root, LOST);
        assertStatus(502, get("my-site", "/"));
        assertStatus(404, get(Gateway.label(root), "/"));
    }

    @Test
    void shouldRejectADamagedDirectory() throws IOException {
        final byte[] frame = stored(root);
        for (int i = 0; i < 200; i++) {
            final byte[] changed = frame.clone();
            changed[i] ^= 0x55;
            final Digest digest = Digest.of(changed);
            ADDED.put(digest, changed);
            final int status = get(Gateway.label(digest), "/?source").status;
            assertTrue(Set.of(200, 404, 502).contains(status), "byte " + i + ": " + status);
        }
    }

    @Test
    void shouldAnswerWhileOtherClientsAreSlow() throws IOException {
        try (Socket slow = new Socket("127.0.0.1", port);
                Socket other = new Socket("127.0.0.1", port)) {
            slow.getOutputStream().write("GET / HT".getBytes(ISO_8859_1));
            other.getOutputStream().write("GET / HTTP/1.1\r\nHos".getBytes(ISO_8859_1));
            assertStatus(200, get("my-site", "/"));
            slow.getOutputStream()
                    .write(("TP/1.1\r\nHost: my-site.localhost:" + port + "\r\nConnection: close\r\n\r\n")
                            .getBytes(ISO_8859_1));
            assertStatus(200, response(slow.getInputStream().readAllBytes()));
        }
    }

    /** Requests last long if their clients do not read, or if the ledger does not answer. */
    @Test
    void shouldShowTheStatusWhileTheGatewayIsFull() throws Exception {
        final Semaphore begun = new Semaphore(0);
        final CompletableFuture<Digest> name = new CompletableFuture<>();
        final Function<String, Digest> names = _ -> {
            begun.release();
            return name.join();
        };
        final int ownPort = FreePort.find();
        final Callable<Response> site = () -> request(ownPort, "GET", "my-site.localhost:" + ownPort, "/");
        final PageServer.Content content =
                new PageServer.Content("test", List.of(), Map::of, new Gateway(names, GatewayTest::frame, "store"));
        try (PageServer _ = PageServer.open(ownPort, null, ownUser(), content);
                ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
            final List<Future<Response>> waiting = new ArrayList<>();
            try {
                while (waiting.size() < Gateway.REQUEST_LIMIT) {
                    waiting.add(clients.submit(site));
                    begun.acquire();
                }
                assertStatus(503, site.call());
                assertStatus(200, request(ownPort, "GET", "localhost:" + ownPort, "/status"));
            } finally {
                name.complete(root);
            }
            for (final Future<Response> response : waiting) {
                assertEquals("<h1>Home</h1>", response.get().text());
            }
            assertStatus(200, site.call());
        }
    }

    /** The threads of a page end after a pause, and no garbage collection needs to follow. */
    @Test
    void shouldTakeNoNativeMemoryForANewThread() throws Exception {
        final Gateway gateway = new Gateway(NAMES::get, GatewayTest::frame, "store");
        final HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0, "/", gateway::answerPath);
        server.setExecutor(task ->
                CompletableFuture.runAsync(task, Thread.ofPlatform()::start).join());
        final BufferPoolMXBean direct = ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                .filter(pool -> pool.getName().equals("direct"))
                .findFirst()
                .orElseThrow();
        server.start();
        try {
            final long usedBefore = direct.getMemoryUsed();
            for (int i = 0; i < 50; i++) {
                assertStatus(200, request(server.getAddress().getPort(), "GET", "localhost", "/" + root + "/"));
                final long growth = direct.getMemoryUsed() - usedBefore;
                assertTrue(growth < 8_000_000, "bytes after request " + i + ": " + growth);
            }
        } finally {
            server.stop(0);
        }
    }

    /** Each frame of a network store can take a round trip. */
    @Test
    void shouldRequestManyFramesAtOnce() throws IOException {
        chunksTogether = new CountDownLatch(16);
        assertArrayEquals(BIG, get("my-site", "/big.bin").body);
    }
}
