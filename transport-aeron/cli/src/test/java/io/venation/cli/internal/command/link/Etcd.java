package io.venation.cli.internal.command.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.aeron.FreePort;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Runs one member of etcd on loopback, with TLS and client certificates or without TLS. */
final class Etcd implements AutoCloseable {
    private final Path folder;
    private final boolean hasTls;
    private final String address;
    private final String peerAddress = "http://" + FreePort.findAddress();
    private Process process;

    Etcd(final Path folder, final boolean hasTls) throws Exception {
        assumeTrue(
                Stream.of("etcd", "etcdctl", "openssl").allMatch(Etcd::isInstalled),
                "skipped: needs etcd, etcdctl and openssl");
        this.folder = Files.createDirectories(folder);
        this.hasTls = hasTls;
        address = (hasTls ? "https://" : "http://") + FreePort.findAddress();
        if (hasTls) {
            run("openssl req -x509 -newkey rsa:2048 -nodes -keyout key.pem -out cert.pem -subj /O=test"
                    + " -addext subjectAltName=IP:127.0.0.1");
        }
        start();
    }

    static boolean isInstalled(final String program) {
        return Stream.of(System.getenv("PATH").split(":", -1))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
    }

    void start() throws Exception {
        final Path log = folder.resolve("log");
        final List<String> words = new ArrayList<>(List.of(("etcd --data-dir data --listen-client-urls " + address
                        + " --advertise-client-urls " + address + " --listen-peer-urls " + peerAddress
                        + " --initial-advertise-peer-urls " + peerAddress + " --initial-cluster default=" + peerAddress)
                .split(" ")));
        if (hasTls) {
            words.addAll(List.of(
                    "--cert-file=cert.pem", "--key-file=key.pem", "--trusted-ca-file=cert.pem", "--client-cert-auth"));
        }
        process = new ProcessBuilder(words)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        while (!Files.readString(log).matches("(?s).*serving (insecure )?client (requests|traffic).*")) {
            assertTrue(process.isAlive(), Files.readString(log));
            Thread.sleep(20);
        }
    }

    String url() {
        return address + "/shop";
    }

    /** Returns the options of a client after the URL. */
    String login() {
        final Path certificate = folder.resolve("cert.pem");
        return hasTls
                ? " --arbiter-ca " + certificate + " --arbiter-cert " + certificate + " --arbiter-key "
                        + folder.resolve("key.pem")
                : "";
    }

    /** Runs a command of etcdctl. It needs a member without TLS. */
    void control(final String command) throws Exception {
        run("etcdctl --endpoints " + address + " " + command);
    }

    private void run(final String command) throws IOException, InterruptedException {
        final Process tool = new ProcessBuilder(command.split(" "))
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        final String output = new String(tool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, tool.waitFor(), output);
    }

    void stop() {
        process.destroyForcibly().onExit().join();
    }

    @Override
    public void close() {
        stop();
    }
}
