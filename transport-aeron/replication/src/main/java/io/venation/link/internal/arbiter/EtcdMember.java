package io.venation.link.internal.arbiter;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.venation.frame.internal.PrintableText;
import io.venation.security.internal.CertificateExpiry;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.NoRouteToHostException;
import java.net.Proxy;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import javax.net.ssl.HttpsURLConnection;
import tools.jackson.jr.ob.JSON;

/** Sends requests to the JSON gateway of one member of etcd. Each new connection resolves its host again. Any thread. */
final class EtcdMember {
    private static final int TIMEOUT_MS = 5_000;
    private static final int ANSWER_LIMIT = 4 << 20;
    private static final int OK = 200;
    private static final int UNAUTHORIZED = 401;
    private static final int TEXT_LIMIT = 150;

    private record Response(int status, String body) {}

    private record Token(EtcdCredentials.Login login, String text) {}

    private final URI url;
    private final EtcdCredentials credentials;

    /** Of the last login, or null. */
    private final AtomicReference<Token> token = new AtomicReference<>();

    // Both are from the last answer.
    private volatile Optional<Object> cluster = Optional.empty();
    private volatile List<X509Certificate> certificates = List.of();

    EtcdMember(final URI url, final EtcdCredentials credentials) {
        this.url = url;
        this.credentials = credentials;
    }

    /** Returns the id of the member's cluster, once it has answered. */
    Optional<Object> cluster() {
        return cluster;
    }

    List<String> warnings(final Instant now) {
        return CertificateExpiry.warnings("etcd at " + this, certificates, now);
    }

    /** Logs in again if the login has changed, or if etcd has forgotten the token. It has not executed the request then. */
    Map<?, ?> call(final String path, final Map<String, Object> body) throws IOException {
        final EtcdCredentials.Login login = credentials.login();
        // Only a success keeps the token, because etcd does not answer at all for one from before a restore.
        Token own = token.getAndSet(null);
        Response response = login == null || (own != null && own.login().equals(login)) ? post(path, body, own) : null;
        if (login != null && (response == null || response.status() == UNAUTHORIZED)) {
            final Map<String, Object> fields = Map.of("name", login.user(), "password", login.password());
            final Map<?, ?> granted = parse(post("auth/authenticate", fields, null));
            own = new Token(login, String.valueOf(granted.get("token")));
            response = post(path, body, own);
        }
        final Map<?, ?> answer = parse(response);
        token.set(own);
        return answer;
    }

    private Response post(final String path, final Map<String, Object> body, final Token own) throws IOException {
        try {
            return exchange(path, body, own);
        } catch (final UnknownHostException e) {
            throw new IOException(url.getHost() + ": unknown host", e);
        } catch (final ConnectException | NoRouteToHostException | SocketTimeoutException e) {
            throw e;
        } catch (final IOException e) {
            throw url.getScheme().equals("https") ? new IOException(credentials.explain(e), e) : e;
        }
    }

    /** etcd ends each error with a trailer, which {@code java.net.http} cannot read. A repeated request does no harm. */
    private Response exchange(final String path, final Map<String, Object> body, final Token own) throws IOException {
        final HttpURLConnection connection =
                (HttpURLConnection) url.resolve("/v3/" + path).toURL().openConnection(Proxy.NO_PROXY);
        if (connection instanceof final HttpsURLConnection secure) {
            secure.setSSLSocketFactory(credentials.sockets());
        }
        connection.setConnectTimeout(TIMEOUT_MS);
        connection.setReadTimeout(TIMEOUT_MS);
        connection.setInstanceFollowRedirects(false);
        connection.setRequestProperty("Content-Type", "application/json");
        if (own != null) {
            connection.setRequestProperty("Authorization", own.text());
        }
        connection.setDoOutput(true);
        try (OutputStream out = connection.getOutputStream()) {
            if (connection instanceof final HttpsURLConnection secure) {
                certificates = Stream.of(secure.getServerCertificates())
                        .map(X509Certificate.class::cast)
                        .toList();
            }
            out.write(JSON.std.asBytes(body));
        }
        final int status = connection.getResponseCode();
        try (InputStream in = status == OK ? connection.getInputStream() : connection.getErrorStream()) {
            return new Response(status, in == null ? "" : new String(in.readNBytes(ANSWER_LIMIT), UTF_8).strip());
        }
    }

    private Map<?, ?> parse(final Response response) throws IOException {
        final String body = response.body();
        final Map<?, ?> answer = body.startsWith("{") && body.endsWith("}") ? JSON.std.mapFrom(body) : Map.of();
        if (response.status() != OK) {
            final String text = Objects.toString(answer.get("message"), body);
            throw new IOException("status " + response.status() + ": "
                    + PrintableText.of(text.substring(0, Math.min(text.length(), TEXT_LIMIT))));
        }
        if (!(answer.get("header") instanceof final Map<?, ?> header)) {
            throw notEtcd(); // otherwise any server could report an empty record
        }
        cluster = Optional.ofNullable(header.get("cluster_id"));
        return answer;
    }

    static IOException notEtcd() {
        return new IOException("its answer is not that of etcd");
    }

    @Override
    public String toString() {
        return url.getAuthority();
    }
}
