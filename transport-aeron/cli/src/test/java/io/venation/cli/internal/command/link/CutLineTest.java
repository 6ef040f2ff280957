package io.venation.cli.internal.command.link;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.cli.CommandRun;
import io.venation.cli.Forked;
import io.venation.cli.TestNode;
import io.venation.cli.internal.text.StatusJson;
import io.venation.metrics.Metric;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.jr.ob.JSON;

/**
 * Cuts the line between the two sites of a stream. Each site is a network namespace, and the packets pass a third one,
 * which loses all of them while it does not forward. Only root can run this test. {@code -Dvenation.link.cuts=100} makes
 * 100 cuts of up to 30 s instead of a few short ones.
 */
@Tag("slow")
final class CutLineTest {
    private static final int CUT_COUNT = Integer.getInteger("venation.link.cuts", 3);
    private static final long SEED = Long.getLong("venation.link.seed", 13);
    private static final int[] CUTS_MS = {300, 7_000, 100, 1_000, 15_000, 3_000, 30_000};
    private static final String SOURCE = "10.79.1.2:40914";
    private static final String STATUS =
            "(?s).*copy +streaming .* 0 frames +[\\d.]+ ms, [\\d.]+ % lost, [\\d,]+ of [\\d,]+ Mbit/s.*";
    private static final int BLOCK_LENGTH = 500_000;
    private static final int BLOCKS_PER_CUT = 6;

    @TempDir
    private Path folder;

    private final String prefix = "vn" + ProcessHandle.current().pid() % 100_000;
    private final String router = prefix + "r";

    private static boolean ip(final String words) throws Exception {
        final List<String> command = new ArrayList<>(List.of("ip"));
        command.addAll(List.of(words.split(" ")));
        return new ProcessBuilder(command).redirectErrorStream(true).start().waitFor() == 0;
    }

    private String site(final int number) {
        return prefix + number;
    }

    @BeforeEach
    void connect() throws Exception {
        assumeTrue(ip("netns add " + router), "skipped: this user cannot create a network namespace");
        for (int i = 1; i <= 2; i++) {
            final String site = site(i);
            for (final String words : List.of(
                    "netns add " + site,
                    "link add " + site + "a netns " + site + " type veth peer name " + site + "b netns " + router,
                    "-n " + site + " addr add 10.79." + i + ".2/24 dev " + site + "a",
                    "-n " + router + " addr add 10.79." + i + ".1/24 dev " + site + "b",
                    "-n " + site + " link set " + site + "a up",
                    "-n " + site + " link set lo up",
                    "-n " + router + " link set " + site + "b up",
                    "-n " + site + " route add default via 10.79." + i + ".1")) {
                assumeTrue(ip(words), () -> "skipped: ip " + words);
            }
        }
        forward(true);
    }

    @AfterEach
    void disconnect() throws Exception {
        for (final String namespace : List.of(site(1), site(2), router)) {
            ip("netns del " + namespace);
        }
    }

    private void forward(final boolean forwards) throws Exception {
        assumeTrue(ip("netns exec " + router + " sysctl -qw net.ipv4.ip_forward=" + (forwards ? 1 : 0)));
    }

    private Forked start(final int site, final String... args) throws Exception {
        return Forked.start(List.of("ip", "netns", "exec", site(site)), Map.of(), args);
    }

    private static byte[] block(final int number) {
        final byte[] block = new byte[BLOCK_LENGTH];
        new SplittableRandom(SEED + number).nextBytes(block);
        return block;
    }

    private static int durable(final String journal) throws Exception {
        final CommandRun status = CommandRun.of("link", "status", journal, "--json");
        return status.exitCode() == 0
                ? (int) StatusJson.sum(JSON.std.mapFrom(status.out()), Metric.LINK_DURABLE_FRAMES_TOTAL)
                : 0;
    }

    @Test
    void shouldLoseNothingIfTheLineIsCut() throws Exception {
        final String journal = folder.resolve("journal").toString();
        final String copy = folder.resolve("copy").toString();
        final TestNode sourceNode = new TestNode(folder.resolve("source-keys"));
        final TestNode sinkNode = new TestNode(folder.resolve("sink-keys"));
        sourceNode.trust("copy", sinkNode, "--allow", "read:journal");
        sinkNode.trust("source", sourceNode);
        int blockCount = 0;
        try (Forked source = start(1, sourceNode.with("link", "source", journal, "--listen", SOURCE));
                Forked sink = start(2, sinkNode.with("link", "sink", SOURCE, copy, "--receive-port", "40915"))) {
            sink.waitFor(() -> sink.err().contains("connected to"));
            try (Forked write = start(1, "link", "write", journal, "--acknowledge", "replicated=1")) {
                final OutputStream input = write.process().getOutputStream();
                for (int cut = 0; cut < CUT_COUNT; cut++) {
                    final int before = durable(copy);
                    for (int i = 0; i < BLOCKS_PER_CUT; i++) {
                        input.write(block(blockCount++));
                    }
                    input.flush();
                    sink.waitFor(() -> durable(copy) > before);
                    forward(false);
                    Thread.sleep(CUTS_MS[cut % CUTS_MS.length]);
                    forward(true);
                }
                input.close();
                while (write.process().isAlive()) { // the blocks of many cuts can be left
                    final int before = durable(copy);
                    sink.waitFor(() -> !write.process().isAlive() || durable(copy) > before);
                }
                assertEquals(0, write.outcome().exitCode());
            }
            assertEquals(durable(journal), durable(copy));
            source.waitFor(() -> CommandRun.of("link", "status", journal).out().matches(STATUS));
            source.interrupt();
            sink.interrupt();
        }
        final byte[] read = CommandRun.of("link", "read", copy).outBytes();
        assertEquals((long) blockCount * BLOCK_LENGTH, read.length);
        for (int i = 0; i < blockCount; i++) {
            assertArrayEquals(block(i), Arrays.copyOfRange(read, i * BLOCK_LENGTH, (i + 1) * BLOCK_LENGTH));
        }
    }

    /** The cut is longer than the timeouts of Aeron, so only the long run has this test. */
    @Test
    @EnabledIfSystemProperty(named = "venation.link.cuts", matches = ".+")
    void shouldSendAFileAcrossACutOfFifteenSeconds() throws Exception {
        final Path inbox = folder.resolve("inbox");
        final Path file = folder.resolve("file");
        for (int i = 0; i < 20; i++) {
            Files.write(file, block(i), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        }
        try (Forked receive = start(1, "receive", "--open", "--listen", SOURCE, "--into", inbox.toString())) {
            receive.waitFor(() -> receive.err().contains("until interrupted"));
            try (Forked send =
                    start(2, "send", "--open", file.toString(), "--to", SOURCE, "--rate", "8m", "--patience", "0s")) {
                send.waitFor(() -> Files.isDirectory(inbox) && inbox.toFile().list().length > 0);
                forward(false);
                Thread.sleep(15_000);
                assertTrue(send.process().isAlive(), "the transfer has ended before the line works again");
                forward(true);
                final CommandRun sent = send.outcome();
                assertEquals(0, sent.exitCode(), sent::toString);
            }
            receive.interrupt();
        }
        assertEquals(-1, Files.mismatch(file, inbox.resolve("file")));
    }
}
