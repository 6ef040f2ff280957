package io.venation.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Finishes the changes during which a process of release 0.3.0 was killed, and continues after a gap. Message n is "order n", in a frame
 * of its own. A segment has four frames.
 *
 * <pre>
 * pending            0 to 3; 4 is in a pending segment
 * restart/a          the original, which has deleted 0 to 11; 12 and 13
 * restart/b          0 and 1; a gap from --restart; 12 and 13
 * rewind/b           the original after a failover at message 2; 0 to 2
 * rewind/saving      the former original, with 0, 1 and "lost 2" to "lost 5", and the consumer ahead at 6. It has saved a part of its tail
 * rewind/committed   the same. It has recorded the fork, but still has all frames
 * rewind/truncated   the same. Only the name of the tail is not final
 * stopping/a, b      0 to 2; b has asked for a switchover, and a waits for its writer
 * granted/a, b       0 to 2; a has handed over, and b does not know that
 * </pre>
 */
@Timeout(300)
final class StoredInterruptionsTest {
    @TempDir
    private Path path;

    private CommandFolder folder;
    private StoredSites sites;

    @BeforeEach
    void unpack() throws Exception {
        folder = CommandFolder.unpack("interrupted-5fcc8497", path);
        sites = StoredSites.inPlace(folder);
    }

    @AfterEach
    void stop() {
        sites.close();
    }

    private static String orders(final int from, final int to) {
        return IntStream.rangeClosed(from, to)
                .mapToObj(number -> "order " + number + "\n")
                .collect(Collectors.joining());
    }

    @Test
    void shouldRecoverTheMessageOfThePendingSegment() {
        assertTrue(Files.exists(path.resolve("pending/orders/pending-0000000000000004")));

        CommandFolder.outputOf(sites.write("./pending/orders", "order 5\n"));

        assertEquals(orders(0, 5), folder.output("link read ./pending/orders"));
        folder.output("link verify ./pending/orders");
    }

    @Test
    void shouldKeepBothSidesOfTheGapAndFollow() throws Exception {
        assertEquals(
                orders(0, 1),
                folder.run("link read ./restart/b/orders --from 0").out());
        assertEquals(orders(12, 13), folder.output("link read ./restart/b/orders --from 12"));
        runBoth("restart");

        sites.replicate("restart/a/orders", "order 14");

        final CommandRun stopped = folder.run("link read ./restart/b/orders --from 0");
        assertEquals(1, stopped.exitCode(), stopped::toString);
        assertEquals("", stopped.out());
        final String saved = "./restart/b/orders/before-0000000000000012";
        assertEquals(orders(0, 1), folder.output("link read " + saved));
        folder.output("link verify " + saved);
        assertEquals(
                List.of(Map.of("first", 2, "next", 12)),
                sites.status("restart/b/orders").get("gaps"));
        assertEquals(orders(12, 14), folder.output("link read ./restart/b/orders --from 12"));
        folder.output("link verify ./restart/b/orders");
    }

    /** A committed rewind needs no further consent. */
    @ParameterizedTest
    @CsvSource({"saving, ' --rewind'", "committed, ''", "truncated, ''"})
    void shouldFinishTheRewind(final String name, final String option) throws Exception {
        final String journal = "./rewind/" + name + "/orders";
        assertTrue(Files.exists(path.resolve(journal + "/rewinding-1")));
        sites.run("b", "./rewind/b/orders");
        sites.run("a", journal + option);

        sites.replicate("rewind/b/orders", "order 3");

        assertEquals(orders(0, 3), folder.output("link read " + journal));
        assertEquals("lost 2\nlost 3\nlost 4\nlost 5\n", folder.output("link read " + journal + "/tail-1"));
        assertFalse(Files.exists(path.resolve(journal + "/rewinding-1")));
        final CommandRun ahead = folder.run("link read " + journal + " --consumer ahead");
        assertEquals(1, ahead.exitCode(), ahead::toString);
        assertTrue(ahead.err().contains("tail-1"), ahead::toString);
        folder.output("link verify " + journal);
    }

    @Test
    void shouldFinishTheRequestedSwitchoverWithTheNextCommand() throws Exception {
        assertNoWriterStarts("stopping");
        runBoth("stopping");

        folder.output("link promote ./stopping/b/orders");

        assertSwitched("stopping");
    }

    @Test
    void shouldFinishTheGrantedSwitchoverWithoutACommand() throws Exception {
        assertNoWriterStarts("granted");

        runBoth("granted");

        sites.awaitOriginal("granted/b/orders");
        assertSwitched("granted");
    }

    private void runBoth(final String scenario) throws Exception {
        sites.run("a", "./" + scenario + "/a/orders");
        sites.run("b", "./" + scenario + "/b/orders");
    }

    private void assertNoWriterStarts(final String scenario) {
        for (final String site : List.of("a", "b")) {
            final CommandRun run = sites.write("./" + scenario + "/" + site + "/orders", "early\n");
            assertEquals(1, run.exitCode(), run::toString);
        }
    }

    private void assertSwitched(final String scenario) throws IOException {
        sites.replicate(scenario + "/b/orders", "order 3");
        assertEquals(orders(0, 3), folder.output("link read ./" + scenario + "/a/orders"));
        assertEquals(1, sites.status(scenario + "/a/orders").get("epoch"));
    }
}
