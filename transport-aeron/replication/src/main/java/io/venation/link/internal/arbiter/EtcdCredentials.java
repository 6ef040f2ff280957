package io.venation.link.internal.arbiter;

import io.venation.link.Failover;
import io.venation.link.internal.CredentialWatch;
import io.venation.security.internal.PemFiles;
import io.venation.security.internal.WatchedFiles;
import io.venation.tuning.internal.TypedText;
import java.io.IOException;
import java.nio.file.Path;
import java.security.InvalidAlgorithmParameterException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;

/** Holds the present certificates and password with which a site reaches etcd. Any thread. */
final class EtcdCredentials {
    private static final int LOGIN_LIMIT = 4_096;

    record Login(String user, String password) {
        @Override
        public String toString() {
            return user;
        }
    }

    private final Failover settings;

    // Each is null if the settings name no such file.
    private final WatchedFiles<PemFiles.Tls> tls;
    private final WatchedFiles<Login> login;

    private SSLContext context;
    private SSLSocketFactory sockets;

    EtcdCredentials(final Failover settings) throws IOException {
        this.settings = settings;
        final Failover.Files files = settings.files();
        tls = files.issuers() == null && files.certificate() == null
                ? null
                : PemFiles.watch(files.certificate(), files.key(), files.issuers());
        login = files.login() == null
                ? null
                : new WatchedFiles<>(List.of(files.login()), () -> readLogin(files.login()), (last, _) -> last);
    }

    private static Login readLogin(final Path file) throws IOException {
        final List<String> lines = TypedText.read(file, LOGIN_LIMIT).stream()
                .map(TypedText.Line::text)
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .toList();
        if (lines.size() != 1 || !lines.getFirst().matches("[^:]+:.+")) {
            throw new IOException(file + ": must have one line, USER:PASSWORD");
        }
        final String[] parts = lines.getFirst().split(":", 2);
        return new Login(parts[0], parts[1]);
    }

    void addTo(final CredentialWatch watch) {
        if (tls != null) {
            watch.add(tls::poll);
        }
        if (login != null) {
            watch.add(login::poll);
        }
    }

    /** Returns null without a login. */
    Login login() {
        if (login != null) {
            return login.get();
        }
        return settings.user() == null ? null : new Login(settings.user(), settings.password());
    }

    /** Connections are reused only with the same object. So a new certificate applies to the next request. */
    synchronized SSLSocketFactory sockets() {
        final SSLContext present = tls == null ? settings.tls() : tls.get().context();
        if (present == null) {
            return HttpsURLConnection.getDefaultSSLSocketFactory();
        }
        if (!present.equals(context)) {
            context = present;
            sockets = present.getSocketFactory();
        }
        return sockets;
    }

    /** In TLS 1.3, a server refuses a client after the handshake, so the error can be that of any broken connection. */
    String explain(final IOException failure) {
        final String start = "TLS has failed (" + RecordClient.describe(failure) + "). ";
        boolean isRefusedHere = false;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateExpiredException) {
                return "the certificate of etcd has expired (" + cause.getMessage() + "). Renew it";
            }
            isRefusedHere |= cause instanceof CertificateException
                    || cause instanceof InvalidAlgorithmParameterException; // no issuer is left
        }
        if (isRefusedHere) {
            return start + "The certificate of etcd must name its host, and have an issuer of --arbiter-ca";
        }
        final List<String> warnings = tls == null ? List.of() : tls.get().warnings(Instant.now());
        if (!warnings.isEmpty()) {
            return start + String.join(". ", warnings);
        }
        return start
                + (settings.files().certificate() == null
                        ? "If etcd has a trusted CA file, it demands a client certificate, even with a login. Give one with --arbiter-cert"
                        : "Check that etcd trusts the certificate "
                                + settings.files().certificate());
    }
}
