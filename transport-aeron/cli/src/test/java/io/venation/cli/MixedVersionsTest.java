package io.venation.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.jr.ob.JSON;
import io.venation.aeron.FreePort;
import io.venation.cli.internal.trial.TriedNode;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs processes of the released commit against those of this one. The variable {@code VENATION_RELEASED} names a built
 * checkout of the release, with an absolute path. {@code .ci/long MixedVersionsTest} builds one.
 */
@EnabledIfEnvironmentVariable(named = "VENATION_RELEASED", matches = ".+")
@Timeout(900)
final class MixedVersionsTest {
    private static final List<String> NAMES = List.of("a", "b", "c");

    enum Version {
        RELEASED,
        CURRENT
    }

    @TempDir
    private Path path;

    private final List<Forked> processes = new ArrayList<>();
    private final String address = FreePort.findAddress();
    private CommandFolder folder;

    @BeforeEach
    void createFilesAndKeys() throws Exception {
        folder = new CommandFolder(path);
        final byte[] bytes = new byte[1_000_000];
        new Random(1).nextBytes(bytes);
        Files.write(ReleaseRecorder.fileTree(path.resolve("source")).resolve("random"), bytes);
        final TestNode server = new TestNode(path.resolve("server"));
        final TestNode client = new TestNode(path.resolve("client"));
        server.trust("client", client, "--allow", "store-read,store-write,read:orders,send:" + path);
        client.trust("server", server);
    }

    @AfterEach
    void stop() throws Exception {
        try {
            processes.forEach(each -> each.process().destroy());
            for (final Forked each : processes) {
                System.err.print(each.outcome().err());
            }
        } finally {
            CloseHelper.closeAll(processes);
        }
    }

    private Forked start(final Version version, final String line) throws IOException {
        processes.add(
                switch (version) {
                    case RELEASED ->
                        Forked.startJvm(
                                List.of(System.getenv("VENATION_RELEASED") + "/venation"),
                                Map.of("JAVA_HOME", System.getProperty("java.home")),
                                folder.words(line));
                    case CURRENT -> Forked.start(List.of(), Map.of(), folder.words(line));
                });
        return processes.getLast();
    }

    private Forked listen(final Version version, final String line, final String at) throws Exception {
        final Forked server = start(version, line + " --page 0 --listen " + at);
        server.waitFor(() -> server.err().contains(at));
        return server;
    }

    private String output(final Version version, final String line) throws Exception {
        return output(version, line, "");
    }

    private String output(final Version version, final String line, final String input) throws Exception {
        if (version == Version.CURRENT) {
            return CommandFolder.outputOf(CommandRun.withInput(input.getBytes(UTF_8), folder.words(line)));
        }
        final Forked command = start(version, line);
        try (OutputStream in = command.process().getOutputStream()) {
            in.write(input.getBytes(UTF_8));
        }
        return CommandFolder.outputOf(command.outcome());
    }

    private static void end(final Forked server) throws Exception {
        server.process().destroy();
        server.outcome();
    }

    @ParameterizedTest
    @CsvSource({"RELEASED, CURRENT", "CURRENT, RELEASED"})
    void shouldTransferFiles(final Version server, final Version client) throws Exception {
        listen(server, "receive --into ./inbox --keys ./server", address);

        output(client, "send ./source --keys ./client --to " + address);

        folder.assertCopy("inbox/source");
    }

    @ParameterizedTest
    @CsvSource({"RELEASED, CURRENT", "CURRENT, RELEASED"})
    void shouldTransferIntoAStore(final Version server, final Version client) throws Exception {
        listen(server, "receive --store ./store --keys ./server", address);

        final String summary = output(client, "send ./source --json --keys ./client --to " + address);

        output(server, "store get " + JSON.std.mapFrom(summary).get("root") + " ./restored --store ./store");
        folder.assertCopy("restored");
    }

    @ParameterizedTest
    @CsvSource({"RELEASED, CURRENT", "CURRENT, RELEASED"})
    void shouldCopyAndFollowAServedStore(final Version server, final Version client) throws Exception {
        final String sync = "snapshot sync " + address + " ./replica --keys ./client";
        output(server, "snapshot create monday ./source --store ./store");
        listen(server, "store serve --store ./store --keys ./server", address);

        output(client, sync + " --all");
        output(server, "snapshot create tuesday ./source/hello.txt --store ./store");
        output(client, sync + " --follow --until-current");

        output(client, "snapshot restore monday ./restored --store ./replica");
        folder.assertCopy("restored");
        assertEquals("hello", output(client, "store cat tuesday --store ./replica"));
    }

    @ParameterizedTest
    @CsvSource({"RELEASED, CURRENT", "CURRENT, RELEASED"})
    void shouldReplicateALink(final Version server, final Version client) throws Exception {
        output(server, "link write ./orders", "one\n");
        listen(server, "link source ./orders --keys ./server", address);
        start(client, "link sink " + address + " ./copy --keys ./client --page 0");

        output(server, "link write ./orders --acknowledge replicated=1", "two\n");

        assertEquals("one\ntwo\n", output(client, "link read ./copy"));
    }

    @Test
    void shouldUpgradeThreeNodesOneByOne() throws Exception {
        final Map<String, String> addresses = new HashMap<>();
        final Map<String, Forked> nodes = new HashMap<>();
        final Map<String, Version> versions = new HashMap<>();
        for (final String name : NAMES) {
            final String join = nodes.isEmpty()
                    ? ""
                    : " --join "
                            + output(Version.RELEASED, "node invite --dir ./a").strip();
            addresses.put(name, "127.0.0.1:" + FreePort.find(TriedNode.UDP_COUNT));
            nodes.put(name, listen(Version.RELEASED, "node start --store --dir ./" + name + join, addresses.get(name)));
            versions.put(name, Version.RELEASED);
        }
        folder.await(
                "ledger members --dir ./a",
                members -> addresses.values().stream().allMatch(members::contains));
        awaitLedger(NAMES);
        output(Version.RELEASED, "snapshot create before ./source --dir ./a --store " + addresses.get("a"));
        final List<String> keys = new ArrayList<>();

        for (final String name : NAMES) {
            final List<String> others =
                    NAMES.stream().filter(other -> !other.equals(name)).toList();
            end(nodes.get(name));
            awaitLedger(others); // without b, the majority consists of both versions
            for (final String other : others) {
                keys.add(put(versions.get(other), other, "without-" + name));
            }

            listen(Version.CURRENT, "node start --store --dir ./" + name, addresses.get(name));
            versions.put(name, Version.CURRENT);
            awaitLedger(NAMES);
            for (final String each : NAMES) {
                keys.add(put(versions.get(each), each, "with-" + name));
            }
            Files.writeString(path.resolve("note"), name.repeat(20_000));
            output(
                    Version.CURRENT,
                    "snapshot create with-" + name + " ./note --dir ./" + name + " --store " + addresses.get(name));
            for (final String each : NAMES) {
                assertEquals(
                        name.repeat(20_000),
                        output(
                                versions.get(each),
                                "store cat with-" + name + " --dir ./" + each + " --store " + addresses.get(each)));
                for (final String key : keys) {
                    assertEquals(key + "\n", folder.output("ledger get " + key + " --latest --dir ./" + each));
                }
            }
        }

        output(Version.RELEASED, "snapshot restore before ./restored --dir ./c --store " + addresses.get("c"));
        folder.assertCopy("restored");
        folder.output("ledger get " + put(Version.RELEASED, "c", "after") + " --latest --proof ./proof --dir ./a");
        output(Version.RELEASED, "inspect ./proof");
    }

    /** Waits until each of the nodes can write, and gets a certificate. */
    private void awaitLedger(final List<String> names) throws InterruptedException {
        for (final String name : names) {
            folder.await("ledger put probe " + name + " --dir ./" + name);
            folder.await("ledger get probe --latest --proof ./probe --dir ./" + name);
        }
    }

    /** Writes a new key with itself as the value, and returns it. */
    private String put(final Version client, final String node, final String step) throws Exception {
        final String key = step + "-at-" + node;
        output(client, "ledger put " + key + " " + key + " --dir ./" + node);
        return key;
    }
}
