package io.venation.bench.internal.lan;

import io.venation.bench.internal.wan.EmulatedLine.Command;
import io.venation.bench.internal.wan.EmulatedLine.Site;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Copies the file with TLS over TCP, for comparison. Both ends are {@code tls.py}. */
final class TlsTransfer implements Transfer {
    static final List<String> PROGRAMS = List.of("python3", "openssl");

    private final Lan lan;
    private final Path script;
    private final Path copy;
    private final String certificate;
    private final String key;
    private final String address;
    private final String python;
    private final Command receiver;

    TlsTransfer(final Lan lan) throws IOException, InterruptedException {
        this.lan = lan;
        final Path folder = lan.newFolder();
        script = folder.resolve("tls.py");
        copy = folder.resolve("copy");
        certificate = folder.resolve("certificate").toString();
        key = folder.resolve("key").toString();
        address = lan.newAddress(Site.B);
        try (InputStream in = TlsTransfer.class.getResourceAsStream("tls.py")) {
            Files.copy(in, script);
        }
        // python3 can be a slow script that selects a version.
        python = lan.line()
                .run(Site.B, "python3", "-c", "import sys; print(sys.executable)")
                .strip();
        lan.line()
                .run(
                        Site.B,
                        "openssl",
                        "req",
                        "-x509",
                        "-newkey",
                        "ed25519",
                        "-nodes",
                        "-subj",
                        "/CN=b",
                        "-keyout",
                        key,
                        "-out",
                        certificate);
        receiver = start(Site.B, "receive", copy);
        receiver.awaitGreeting("receiving");
    }

    private Command start(final Site site, final String role, final Path file) throws IOException {
        final List<String> command = List.of(
                python,
                script.toString(),
                role,
                address,
                certificate,
                key,
                file.toString(),
                Long.toString(lan.byteCount()));
        return lan.line().start(site, "tls.py " + role, command);
    }

    @Override
    public Turn turn() throws IOException, InterruptedException {
        final Path file = lan.file();
        final Meter meter = new Meter(lan, Map.of(Meter.RECEIVER, receiver));
        final Turn turn = meter.untilExit(Meter.SENDER, start(Site.A, "send", file));
        lan.checkFile(copy);
        Files.delete(copy);
        return turn;
    }
}
