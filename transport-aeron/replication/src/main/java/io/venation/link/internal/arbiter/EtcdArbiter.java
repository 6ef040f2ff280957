package io.venation.link.internal.arbiter;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.jr.ob.JSON;
import io.venation.frame.internal.PrintableText;
import io.venation.link.Failover;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSocketFactory;

/** Keeps the value in one key of etcd, through its JSON gateway. Any thread. */
public final class EtcdArbiter implements Arbiter {
    private static final int TIMEOUT_MS = 5_000;
    private static final int ANSWER_LIMIT = 4 << 20;
    private static final int OK = 200;
    private static final int UNAUTHORIZED = 401;
    private static final int TEXT_LIMIT = 150;

    @FunctionalInterface
    private interface Call {
        byte[] run() throws IOException;
    }

    private record Response(int status, String body) {}

    private final Failover settings;
    private final String key;
    /** Null for the default. Connections are reused only with the same object. */
    private final SSLSocketFactory sockets;

    private final ExecutorService calls = Executors.newCachedThreadPool(
            Thread.ofPlatform().daemon().name("venation-arbiter").factory());

    /** Of the last login, or null. */
    private final AtomicReference<String> token = new AtomicReference<>();

    public EtcdArbiter(final Failover settings) {
        this.settings = settings;
        key = base64(settings.arbiter().getPath().getBytes(UTF_8));
        sockets = settings.tls() == null ? null : settings.tls().getSocketFactory();
    }

    private static String base64(final byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }

    @Override
    public CompletableFuture<byte[]> read() {
        return start(() -> valueOf(call("kv/range", Map.of("key", key))));
    }

    @Override
    public CompletableFuture<byte[]> compareAndSet(final byte[] expected, final byte[] next) {
        return start(() -> {
            final Map<String, Object> comparison = expected.length == 0
                    ? Map.of("key", key, "result", "EQUAL", "target", "CREATE", "create_revision", "0")
                    : Map.of("key", key, "result", "EQUAL", "target", "VALUE", "value", base64(expected));
            final Map<?, ?> answer = call(
                    "kv/txn",
                    Map.of(
                            "compare", List.of(comparison),
                            "success", List.of(Map.of("request_put", Map.of("key", key, "value", base64(next)))),
                            "failure", List.of(Map.of("request_range", Map.of("key", key)))));
            if (Boolean.TRUE.equals(answer.get("succeeded"))) { // the gateway omits false
                return next;
            }
            if (first(answer.get("responses")).get("response_range") instanceof final Map<?, ?> range) {
                return valueOf(range);
            }
            throw notEtcd();
        });
    }

    /** Removes the key. */
    public CompletableFuture<?> delete() {
        return start(() -> valueOf(call("kv/deleterange", Map.of("key", key))));
    }

    private static Map<?, ?> first(final Object list) {
        return list instanceof final List<?> all && !all.isEmpty() && all.getFirst() instanceof final Map<?, ?> first
                ? first
                : Map.of();
    }

    private static byte[] valueOf(final Map<?, ?> range) {
        return Base64.getDecoder()
                .decode(Objects.toString(first(range.get("kvs")).get("value"), ""));
    }

    private CompletableFuture<byte[]> start(final Call call) {
        final CompletableFuture<byte[]> result = new CompletableFuture<>();
        calls.execute(() -> {
            try {
                result.complete(call.run());
            } catch (final SSLHandshakeException e) {
                result.completeExceptionally(
                        new IOException("TLS has failed. Check --arbiter-ca and --arbiter-cert: " + e.getMessage(), e));
            } catch (final IOException | RuntimeException e) {
                result.completeExceptionally(e);
            }
        });
        return result;
    }

    /** Logs in again if etcd has forgotten the token. It has not executed the request then. */
    private Map<?, ?> call(final String path, final Map<String, Object> body) throws IOException {
        // Only a success keeps the token, because etcd does not answer at all for one from before a restore.
        String own = token.getAndSet(null);
        Response response = settings.user() != null && own == null ? null : post(path, body, own);
        if (settings.user() != null && (response == null || response.status() == UNAUTHORIZED)) {
            final Map<String, Object> login = Map.of("name", settings.user(), "password", settings.password());
            own = String.valueOf(parse(post("auth/authenticate", login, null)).get("token"));
            response = post(path, body, own);
        }
        final Map<?, ?> answer = parse(response);
        token.set(own);
        return answer;
    }

    /** etcd ends each error with a trailer, which {@code java.net.http} cannot read. A repeated request does no harm. */
    private Response post(final String path, final Map<String, Object> body, final String authorization)
            throws IOException {
        final HttpURLConnection connection = (HttpURLConnection)
                settings.arbiter().resolve("/v3/" + path).toURL().openConnection(Proxy.NO_PROXY);
        if (sockets != null && connection instanceof final HttpsURLConnection secure) {
            secure.setSSLSocketFactory(sockets);
        }
        connection.setConnectTimeout(TIMEOUT_MS);
        connection.setReadTimeout(TIMEOUT_MS);
        connection.setInstanceFollowRedirects(false);
        connection.setRequestProperty("Content-Type", "application/json");
        if (authorization != null) {
            connection.setRequestProperty("Authorization", authorization);
        }
        connection.setDoOutput(true);
        try (OutputStream out = connection.getOutputStream()) {
            out.write(JSON.std.asBytes(body));
        }
        final int status = connection.getResponseCode();
        try (InputStream in = status == OK ? connection.getInputStream() : connection.getErrorStream()) {
            return new Response(status, in == null ? "" : new String(in.readNBytes(ANSWER_LIMIT), UTF_8).strip());
        }
    }

    private static Map<?, ?> parse(final Response response) throws IOException {
        final String body = response.body();
        final Map<?, ?> answer = body.startsWith("{") && body.endsWith("}") ? JSON.std.mapFrom(body) : Map.of();
        if (response.status() != OK) {
            final String text = Objects.toString(answer.get("message"), body);
            throw new IOException("status " + response.status() + ": "
                    + PrintableText.of(text.substring(0, Math.min(text.length(), TEXT_LIMIT))));
        }
        if (!(answer.get("header") instanceof Map<?, ?>)) { // otherwise any server could report an empty record
            throw notEtcd();
        }
        return answer;
    }

    private static IOException notEtcd() {
        return new IOException("its answer is not that of etcd");
    }

    @Override
    public void close() {
        calls.shutdownNow();
    }
}
