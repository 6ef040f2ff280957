package io.venation.cli.internal.command.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.aeron.FreePort;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Runs one member of etcd on loopback, without TLS or with the certificates and settings of the guide. */
public final class Etcd implements AutoCloseable {
    private final Path folder;
    private final boolean hasTls;
    private final String address;
    private final String peerAddress = "http://" + FreePort.findAddress();
    private Process process;

    public Etcd(final Path folder, final boolean hasTls) throws Exception {
        assumeTrue(
                Stream.of("etcd", "etcdctl", "openssl").allMatch(Etcd::isInstalled),
                "skipped: needs etcd, etcdctl and openssl");
        this.folder = Files.createDirectories(folder);
        this.hasTls = hasTls;
        address = (hasTls ? "https://" : "http://") + FreePort.findAddress();
        if (hasTls) {
            for (final String command : fromGuide("openssl req .*")) {
                run(command);
            }
        }
        start();
    }

    private List<String> fromGuide(final String pattern) throws IOException {
        final String guide =
                Files.readString(Path.of(System.getProperty("venation.root"), "docs/operating/automatic-failover.md"));
        return Pattern.compile(pattern)
                .matcher(guide)
                .results()
                .map(match -> match.group()
                        .replace("https://10.0.0.3:2379", address)
                        .replace("/etc/etcd", folder.toString())
                        .replace("/etc/venation", folder.toString()))
                .toList();
    }

    static boolean isInstalled(final String program) {
        return Stream.of(System.getenv("PATH").split(":", -1))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
    }

    void start() throws Exception {
        final Path log = folder.resolve("log");
        final ProcessBuilder builder = new ProcessBuilder(("etcd --data-dir data --listen-peer-urls " + peerAddress
                        + " --initial-advertise-peer-urls " + peerAddress + " --initial-cluster default=" + peerAddress)
                .split(" "));
        for (final String setting : fromGuide(hasTls ? "ETCD_\\w+=.*" : "ETCD_\\w+_URLS=.*")) {
            builder.environment().put(setting.split("=", 2)[0], setting.split("=", 2)[1]);
        }
        process = builder.directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        while (!Files.readString(log).matches("(?s).*serving (insecure )?client (requests|traffic).*")) {
            assertTrue(process.isAlive(), Files.readString(log));
            Thread.sleep(20);
        }
    }

    public String url() {
        return address + "/shop";
    }

    /** Returns the options of a client after the URL. */
    String login() throws IOException {
        return hasTls ? fromGuide(" --arbiter-ca /[^']*").getFirst() : "";
    }

    /** Runs a command of etcdctl. It needs a member without TLS. */
    String control(final String command) throws Exception {
        return run("etcdctl --endpoints " + address + " " + command);
    }

    String run(final String command) throws IOException, InterruptedException {
        final Process tool = new ProcessBuilder(command.split(" "))
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        final String output = new String(tool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, tool.waitFor(), output);
        return output;
    }

    void stop() {
        process.destroyForcibly().onExit().join();
    }

    @Override
    public void close() {
        stop();
    }
}
