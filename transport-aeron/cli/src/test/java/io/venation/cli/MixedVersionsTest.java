package io.venation.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import io.venation.aeron.FreePort;
import io.venation.cli.internal.trial.TriedNode;
import io.venation.journal.internal.FrameLocation;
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
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs processes of each release against those of this commit. The variable {@code VENATION_RELEASED} names a directory, with an
 * absolute path. It has a built checkout of each release, or a link to one, with the commit as its name. {@code .ci/long
 * MixedVersionsTest} builds them. The name of each test of a link contains {@code Link}.
 */
@ParameterizedClass
@ValueSource(strings = {MixedVersionsTest.FIRST_RELEASE, MixedVersionsTest.SECOND_RELEASE, "c0dc29a5"})
@EnabledIfEnvironmentVariable(named = "VENATION_RELEASED", matches = ".+")
@Timeout(900)
final class MixedVersionsTest {
    /** Its links have only byte streams. */
    static final String FIRST_RELEASE = "853a9eef";
    /** Its links have messages, but no epochs and no compression. */
    static final String SECOND_RELEASE = "a1c51b39";

    private static final List<String> NAMES = List.of("a", "b", "c");
    /** A line that needs several frames. */
    private static final String LONG = "long ".repeat(10_000) + "\n";

    enum Version {
        RELEASED,
        CURRENT
    }

    @Parameter
    private String release;

    @TempDir
    private Path path;

    private final List<Forked> processes = new ArrayList<>();
    private final String address = FreePort.findAddress();
    private final String secondAddress = FreePort.findAddress();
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
        client.trust("server", server, "--allow", "read:orders");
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
                                List.of(System.getenv("VENATION_RELEASED") + "/" + release + "/venation"),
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
    void shouldCarryAnEncryptedStream(final Version server, final Version client) throws Exception {
        assumeFalse(release.equals(FIRST_RELEASE));
        new TestNode(path.resolve("server"))
                .trust("client", new TestNode(path.resolve("client")), "--allow", "publish:1");
        final Forked receiver = startEncrypted(server, "receive ./server ");
        receiver.waitFor(() -> receiver.err().contains("listening"));

        CommandFolder.outputOf(startEncrypted(client, "send ./client ").outcome());

        receiver.waitFor(() -> receiver.err().contains("received " + EncryptedEnd.LENGTH));
    }

    private Forked startEncrypted(final Version version, final String line) throws IOException {
        final String lib = System.getenv("VENATION_RELEASED") + "/" + release + "/transport-aeron/target/lib";
        final String own = System.getProperty("java.class.path");
        final List<String> command = List.of(
                System.getProperty("java.home") + "/bin/java",
                "@" + lib + "/jvm.options",
                "-cp",
                version == Version.RELEASED ? lib + "/*:" + own : own,
                EncryptedEnd.class.getName());
        processes.add(Forked.startJvm(command, Map.of(), folder.words(line + address)));
        return processes.getLast();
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

    @ParameterizedTest
    @CsvSource({"RELEASED, CURRENT", "CURRENT, RELEASED"})
    void shouldReplicateALinkWithMessages(final Version server, final Version client) throws Exception {
        assumeMessages();
        output(server, "link write ./orders --lines", "one\n");
        listen(server, "link source ./orders --keys ./server", address);
        final Forked sink = start(client, "link sink " + address + " ./copy --keys ./client --page 0");

        output(server, "link write ./orders --lines --acknowledge replicated=1", LONG + "three\n");

        assertEquals("one\n" + LONG + "three\n", output(client, "link read ./copy"));
        sink.waitFor(() -> signerCount("./copy", 1) == 2);
        output(Version.RELEASED, "inspect ./proof");
    }

    @ParameterizedTest
    @CsvSource({"RELEASED, CURRENT", "CURRENT, RELEASED"})
    void shouldTakeALinkOverAndRewind(final Version first, final Version second) throws Exception {
        assumeMessages();
        output(first, "link write ./a/orders --lines", "one\n");
        final Forked source = listen(first, "link source ./a/orders --keys ./server", address);
        final Forked sink = start(second, "link sink " + address + " ./b/orders --keys ./client --page 0");
        output(first, "link write ./a/orders --lines --acknowledge replicated=1", "two\n");
        end(sink);
        end(source);
        output(first, "link write ./a/orders --lines", "lost\n");

        output(second, "link write ./b/orders --lines --take-over", "three\n");
        listen(second, "link source ./b/orders --keys ./client", address);
        start(first, "link sink " + address + " ./a/orders --rewind --keys ./server --page 0");
        output(second, "link write ./b/orders --lines --acknowledge replicated=1", "four\n");

        assertEquals("one\ntwo\nthree\nfour\n", output(first, "link read ./a/orders"));
        assertEquals("lost\n", output(first, "link read ./a/orders/tail-1"));
    }

    /** An application keeps its released library, while the services at both sites are upgraded. */
    @Test
    void shouldLetReleasedProgramsUseTheirJournalsBesideAnUpgradedLink() throws Exception {
        final String write = "link write ./orders" + (release.equals(FIRST_RELEASE) ? "" : " --lines");
        final String read = "link read ./copy" + (release.equals(FIRST_RELEASE) ? "" : " --consumer billing");
        final String replicate = write + " --acknowledge replicated=1";
        final String source = "link source ./orders --keys ./server";
        final String sink = "link sink " + address + " ./copy --keys ./client --page 0";
        output(Version.RELEASED, write, "one\n");
        final Forked releasedSource = listen(Version.RELEASED, source, address);
        final Forked releasedSink = start(Version.RELEASED, sink);
        output(Version.RELEASED, replicate, "two\n");
        final Forked reader = start(Version.RELEASED, read + " --follow");
        reader.waitFor(() -> reader.out().equals("one\ntwo\n"));
        end(releasedSink);
        end(releasedSource);

        listen(Version.CURRENT, source, address);
        start(Version.CURRENT, sink);
        output(Version.RELEASED, replicate, LONG);
        output(Version.CURRENT, replicate, "four\n");
        output(Version.RELEASED, replicate, "five\n");

        final String all = "one\ntwo\n" + LONG + "four\nfive\n";
        reader.waitFor(() -> reader.out().length() >= all.length());
        assertEquals(all, reader.out());
        assertEquals(all, output(Version.RELEASED, "link read ./orders"));
        assertEquals(all, output(Version.RELEASED, "link read ./copy"));
        assertEquals(all, output(Version.CURRENT, "link read ./copy"));
    }

    @Test
    void shouldLetReleasedProgramsRecoverALinkWithZeroedSpace() throws Exception {
        assumeMessages();
        final String write = "link write ./orders --lines";
        final StringBuilder all = new StringBuilder();
        final Forked writer = start(Version.CURRENT, write);
        for (int i = 0; i < 10; i++) {
            all.append("order ").append(i).append('\n');
            writer.process().getOutputStream().write(("order " + i + "\n").getBytes(UTF_8));
            writer.process().getOutputStream().flush();
            writer.waitFor(() ->
                    CommandRun.of(folder.words("link read ./orders")).out().contentEquals(all));
        }
        final FrameLocation last = FrameLocation.of(path.resolve("orders"), 9);
        assertTrue(Files.size(last.file()) > last.payloadOffset() + last.payloadLength());
        assertEquals(all.toString(), output(Version.RELEASED, "link read ./orders"));
        writer.process().destroyForcibly().waitFor();

        if (hasEpochs()) { // earlier releases lack the command
            output(Version.RELEASED, "link verify ./orders");
        }
        output(Version.RELEASED, write, "last\n");
        assertEquals(all + "last\n", output(Version.RELEASED, "link read ./orders"));
        assertEquals(all + "last\n", output(Version.CURRENT, "link read ./orders"));
    }

    @Test
    void shouldNotPromoteALinkBesideAReleasedWriter() throws Exception {
        assumeFalse(hasEpochs(), "the writer of this release stops for a promotion");
        final String other = FreePort.findAddress();
        final String write =
                "link write ./a/orders --acknowledge replicated=1" + (release.equals(FIRST_RELEASE) ? "" : " --lines");
        output(Version.RELEASED, write.replace("replicated=1", "durable"), "one\n");
        listen(Version.CURRENT, "link run ./a/orders --peer " + other, address);
        final Forked copy = listen(Version.CURRENT, "link run ./b/orders --peer " + address, other);
        copy.waitFor(() -> copy.err().contains("connected to the stream"));
        final Forked writer = start(Version.RELEASED, write);
        try (OutputStream in = writer.process().getOutputStream()) {
            in.write("two\n".getBytes(UTF_8));
            in.flush();
            writer.waitFor(() ->
                    CommandRun.of(folder.words("link read ./b/orders")).out().contains("two"));
            final CommandRun refused = CommandRun.of(folder.words("link promote ./b/orders"));
            assertTrue(refused.err().contains("has a writer that does not stop"), refused::toString);
            in.write("three\n".getBytes(UTF_8));
        }
        assertEquals(0, writer.outcome().exitCode());

        output(Version.CURRENT, "link promote ./b/orders");

        final Forked late = start(Version.RELEASED, write);
        late.process().getOutputStream().close();
        assertTrue(late.outcome().err().matches("(?s).*(is a copy|is open for writing).*")); // by the sink
        assertEquals("one\ntwo\nthree\n", output(Version.CURRENT, "link read ./b/orders"));
    }

    @Test
    void shouldRefuseACompressedLinkToReleasedPrograms() throws Exception {
        assumeTrue(release.equals(SECOND_RELEASE), "this release has no messages, or can read compressed ones");
        final String compress = "link write ./orders --lines --compress zstd";
        final String source = "link source ./orders --keys ./server";
        output(Version.RELEASED, "link write ./orders --lines", "one\n");
        final Forked releasedSource = listen(Version.RELEASED, source, address);
        final Forked sink = start(Version.RELEASED, "link sink " + address + " ./copy --keys ./client --page 0");
        output(Version.RELEASED, "link write ./orders --lines --acknowledge replicated=1", "two\n");
        final CommandRun early = CommandRun.withInput(new byte[0], folder.words(compress));
        assertTrue(early.err().contains("Update all sites first"), early::toString);
        end(releasedSource);

        listen(Version.CURRENT, source, address);
        output(Version.CURRENT, "link write ./orders --lines --acknowledge replicated=1", "three\n");
        output(Version.CURRENT, compress, LONG);

        sink.waitFor(() -> sink.err().contains("cannot copy the compressed messages"));
        assertEquals("one\ntwo\nthree\n", output(Version.RELEASED, "link read ./copy"));
        final CommandRun refused = start(Version.RELEASED, "link read ./orders").outcome();
        assertTrue(refused.exitCode() == 1 && refused.err().contains("has version 3"), refused::toString);
        end(sink);
        start(Version.CURRENT, "link sink " + address + " ./copy --keys ./client --page 0");
        output(Version.CURRENT, "link write ./orders --lines --acknowledge replicated=1", "five\n");
        assertEquals("one\ntwo\nthree\n" + LONG + "five\n", output(Version.CURRENT, "link read ./copy"));
        assertTrue(start(Version.RELEASED, "link read ./copy").outcome().err().contains("has version 3"));
    }

    @ParameterizedTest
    @CsvSource({"RELEASED, CURRENT", "CURRENT, RELEASED"})
    void shouldSwitchALinkOverAndBackWithASharedConsumer(final Version a, final Version b) throws Exception {
        prepareSites();
        output(a, "link write ./a/orders --lines --compress zstd", "one\n");
        runSiteA(a, "");
        runSiteB(b);
        replicate(a, "./a/orders", LONG);
        output(a, "link consumer ./a/orders billing --shared --to 1");
        folder.awaitConsumer("./b/orders", "billing", 1);

        output(b, "link promote ./b/orders");
        replicate(b, "./b/orders", "three\n");
        assertRole(a, "./a/orders", "copy", 1);
        assertEquals(LONG + "three\n", output(b, "link read ./b/orders --consumer billing"));
        folder.awaitConsumer("./a/orders", "billing", 3);

        output(a, "link promote ./a/orders");
        replicate(a, "./a/orders", "four\n");
        assertRole(b, "./b/orders", "copy", 2);
        assertEquals("four\n", output(a, "link read ./a/orders --consumer billing"));
        folder.awaitConsumer("./b/orders", "billing", 4);
        assertEquals("one\n" + LONG + "three\nfour\n", output(b, "link read ./b/orders"));
    }

    @ParameterizedTest
    @CsvSource({"RELEASED, CURRENT", "CURRENT, RELEASED"})
    void shouldFailALinkOverAndRewindASharedConsumer(final Version a, final Version b) throws Exception {
        prepareSites();
        output(a, "link write ./a/orders --lines", "one\n");
        final Forked lost = runSiteA(a, "");
        runSiteB(b);
        replicate(a, "./a/orders", "two\n");
        end(lost);
        output(a, "link write ./a/orders --lines", "lost\n");
        output(a, "link consumer ./a/orders billing --shared --to 3");

        output(b, "link promote ./b/orders --force");
        runSiteA(a, " --rewind");
        replicate(b, "./b/orders", "three\n");

        assertRole(a, "./a/orders", "copy", 1);
        assertEquals("one\ntwo\nthree\n", output(a, "link read ./a/orders"));
        assertEquals("lost\n", output(a, "link read ./a/orders/tail-1"));
        folder.awaitConsumer("./b/orders", "billing", 2);
        assertEquals("three\n", output(b, "link read ./b/orders --consumer billing"));
    }

    @Test
    void shouldStopAReleasedWriterForTheSwitchoverOfALink() throws Exception {
        prepareSites();
        output(Version.RELEASED, "link write ./a/orders --lines", "one\n");
        runSiteA(Version.CURRENT, "");
        runSiteB(Version.CURRENT);
        final Forked writer = start(
                Version.RELEASED, "link write ./a/orders --lines --acknowledge replicated=1 --print-acknowledged");
        try (OutputStream in = writer.process().getOutputStream()) {
            in.write("two\n".getBytes(UTF_8));
            in.flush();
            writer.waitFor(() -> writer.out().contains("acknowledged 2"));

            output(Version.CURRENT, "link promote ./b/orders");

            assertEquals(1, writer.outcome().exitCode());
        }
        replicate(Version.RELEASED, "./b/orders", "three\n");
        assertEquals("one\ntwo\nthree\n", output(Version.RELEASED, "link read ./a/orders"));
    }

    private boolean hasEpochs() {
        return !release.equals(FIRST_RELEASE) && !release.equals(SECOND_RELEASE);
    }

    /** Lets the sites a and b trust each other, or skips the test if the release lacks {@code link run}. */
    private void prepareSites() throws Exception {
        assumeTrue(hasEpochs(), "this release has no epochs");
        final TestNode a = new TestNode(path.resolve("a-keys"));
        final TestNode b = new TestNode(path.resolve("b-keys"));
        a.trust("b", b, "--allow", "read:orders,promote:orders", "--at", secondAddress);
        b.trust("a", a, "--allow", "read:orders,promote:orders", "--at", address);
    }

    private Forked runSiteA(final Version version, final String options) throws Exception {
        return listen(version, "link run ./a/orders --keys ./a-keys --peer b" + options, address);
    }

    private void runSiteB(final Version version) throws Exception {
        listen(version, "link run ./b/orders --keys ./b-keys --peer a", secondAddress);
    }

    private void replicate(final Version version, final String journal, final String lines) throws Exception {
        output(version, "link write " + journal + " --lines --acknowledge replicated=1", lines);
    }

    private void assertRole(final Version version, final String journal, final String role, final int epoch)
            throws Exception {
        final Map<String, Object> status = JSON.std.mapFrom(output(version, "link status --json " + journal));
        assertEquals(List.of(role, epoch), List.of(status.get("role"), status.get("epoch")));
    }

    private void assumeMessages() {
        assumeFalse(release.equals(FIRST_RELEASE), "this release has no messages");
    }

    /** Writes the proof of a message to {@code ./proof}, and returns how many nodes have signed it. */
    private int signerCount(final String journal, final long number) throws IOException {
        final CommandRun prove = folder.run("link prove " + journal + " " + number);
        if (prove.exitCode() != 0) {
            return 0;
        }
        Files.write(path.resolve("proof"), prove.outBytes());
        return ((List<?>) JSON.std
                        .mapFrom(folder.output("inspect ./proof --json"))
                        .get("nodes"))
                .size();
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
