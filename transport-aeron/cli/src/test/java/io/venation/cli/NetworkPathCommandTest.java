package io.venation.cli;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.aeron.FreePort;
import io.venation.aeron.NatGateway;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs commands through a gateway with NAT, a firewall and an MTU. */
@Timeout(120)
final class NetworkPathCommandTest {
    @TempDir
    private Path folder;

    private final int port = FreePort.find();
    private final String address = "127.0.0.1:" + port;
    private final byte[] content = new byte[300_000];
    private NatGateway gateway;
    private TestNode server;
    private TestNode client;

    @BeforeEach
    void prepare() throws Exception {
        gateway = new NatGateway(port);
        server = new TestNode(folder.resolve("server"));
        client = new TestNode(folder.resolve("client"));
        server.trust("site-b", client, "--allow", "store-read,send:" + path("inbox/file"));
        client.trust("site-a", server, "--at", "127.0.0.1:" + gateway.port());
        new Random(content.length).nextBytes(content);
        Files.write(folder.resolve("file"), content);
    }

    @AfterEach
    void close() {
        gateway.close();
    }

    private String path(final String name) {
        return folder.resolve(name).toString();
    }

    private Threaded serve(final String... words) throws Exception {
        final Threaded command = server.serve(words);
        command.waitFor(() -> command.err().contains("until interrupted"));
        return command;
    }

    private static void assertRun(final int exitCode, final CommandRun run, final String... patterns) {
        assertEquals(exitCode, run.exitCode(), run::toString);
        for (final String pattern : patterns) {
            assertTrue((run.out() + run.err()).matches("(?s).*" + pattern + ".*"), () -> pattern + "\n" + run);
        }
    }

    private static String pathText(final int mtu) {
        return mtu == 0 ? "TCP, because UDP is blocked" : "UDP through NAT";
    }

    /** On loopback, a datagram has 62,400 bytes, so it takes more pieces than one batch has. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1_280})
    void shouldSendAFile(final int mtu) throws Exception {
        gateway.mtu(mtu);
        try (Threaded receive = serve("receive", "--into", path("inbox"), "--listen", address)) {
            assertRun(0, client.run("send", path("file"), "--to", "site-a"), pathText(mtu));
            receive.interrupt();
        }
        assertArrayEquals(content, Files.readAllBytes(folder.resolve("inbox/file")));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1_400})
    void shouldCopyAStore(final int mtu) throws Exception {
        gateway.mtu(mtu);
        assertRun(0, CommandRun.of("store", "put", path("file"), "--store", path("store")));
        try (Threaded serve = serve("store", "serve", "--store", path("store"), "--listen", address)) {
            assertRun(
                    0, client.run("snapshot", "sync", "site-a", path("copy")), "1 of 1 roots complete", pathText(mtu));
            serve.interrupt();
        }
    }

    @Test
    void shouldDescribeAPath() throws Exception {
        gateway.mtu(1_420);
        try (Threaded receive = serve("receive", "--into", path("inbox"), "--listen", address)) {
            assertRun(
                    0,
                    client.run("doctor", "--to", "site-a"),
                    "ok +keys +the server is site-a",
                    "ok +permission +this node may use `venation receive`",
                    "ok +NAT +the server sees",
                    "ok +MTU +1,420 to the server, 1,420 from it",
                    "ok +round trip +\\d",
                    "ok +loss +0.0 % to the server, 0.0 % from it");
            receive.interrupt();
        }
    }

    @Test
    void shouldPrintTheMissingRuleAndPermission() throws Exception {
        gateway.mtu(0);
        try (Threaded source = serve("link", "source", path("orders"), "--listen", address, "--tcp", "never")) {
            assertRun(
                    4,
                    client.run("doctor", "--to", "site-a"),
                    "error +permission.*venation keys trust NAME " + client.id() + " --allow read:STREAM",
                    "error +UDP to the server +0 of 200.*Sessions fail",
                    "iptables -I INPUT -p udp --dport " + gateway.port() + " -j ACCEPT # on the server");
            server.keys("remove", "site-b");
            assertRun(4, client.run("doctor", "--to", "site-a"), "error +keys.*does not trust this node");
            source.interrupt();
        }
        assertRun(4, client.run("doctor", "--to", "site-a:" + port), "error +TCP.*-p tcp --dport " + port);
    }

    @Test
    void shouldRefuseOptionsThatCannotWork() {
        assertRun(2, client.run("send", path("file"), "--to", "site-a", "--tcp", "yes"), "auto, never or always");
        assertRun(
                2, CommandRun.of("send", path("file"), "--to", address, "--tcp", "always"), "without keys has no TCP");
        assertRun(2, client.run("doctor", "--to", "site-a", "--script"), "neither --dir nor --script");
    }
}
