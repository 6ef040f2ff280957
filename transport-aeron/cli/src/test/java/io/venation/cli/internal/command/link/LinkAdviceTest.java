package io.venation.cli.internal.command.link;

import static io.venation.cli.internal.command.link.JournalCommands.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.SmallDisk;
import io.venation.cli.CommandRun;
import io.venation.cli.internal.text.StatusJson;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.Alert;
import io.venation.metrics.Metric;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.jr.ob.JSON;

/** Damages a journal that no other site has, and does what each error recommends. */
@Timeout(60)
final class LinkAdviceTest {
    @TempDir
    private Path folder;

    private JournalCommands site;

    @BeforeEach
    void name() {
        site = new JournalCommands(folder.resolve("orders"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"write", "write --lines"})
    void shouldLeadAConsumerFromDamageOverAGapToTheNextData(final String write) throws IOException {
        site.write(write, "a", "b", "c");
        assertEquals("3 frames verified, no damage\n", site.out("verify"));
        assertContains("nothing is given up", site.out("gap"));
        site.damage(1);

        final CommandRun read = site.run("read --consumer app", "");
        assertEquals("a\n", read.out());
        assertFalse(read.err().contains("--to"), read::toString);
        final CommandRun verified = site.follow(read.err());
        assertEquals(1, verified.exitCode());
        assertEquals("3 frames verified, 1 segment damaged\n", verified.out());
        assertContains("no site is connected", verified.err());
        assertEquals(1, StatusJson.sum(site.status(), Metric.LINK_DAMAGED_SEGMENTS));

        final CommandRun gap = site.follow(verified.err());
        assertContains(
                write.equals("write") ? "given up: frame 1\n" : "given up: frame 1, with message number 1\n",
                gap.out());
        assertEquals(List.of(Map.of("epoch", 0, "first", 1)), site.status().get("recorded_gaps"));
        assertEquals(List.of(), site.status().get("warnings"));

        final String skip = site.error("read --consumer app");
        assertContains("from 1 to 1 are missing: `venation link gap` has given them up", skip);
        assertEquals(0, site.follow(skip).exitCode());
        site.write(write, "d");
        assertEquals("c\nd\n", site.out("read --consumer app"));
    }

    @Test
    void shouldWarnOfAFullDiskUntilThereIsSpace() throws Exception {
        assumeTrue(SmallDisk.mount(folder, "size=8m"), "skipped: this user cannot mount a small disk");
        try {
            site.write("write --lines", "a");
            SmallDisk.fillUp(folder);
            assertContains("warning: the disk is full", site.out("status"));
            Files.delete(folder.resolve("filler"));
            assertEquals(List.of(), site.status().get("warnings"));
        } finally {
            SmallDisk.unmount(folder);
        }
    }

    @Test
    void shouldNotGiveUpFramesThatASiteHasKeptThroughARollback() throws IOException {
        site.write("write --lines", "a", "b", "c");
        site.truncate(2);
        try (JournalControl control = JournalControl.open(folder.resolve("orders"))) {
            control.peer("site-b").alert(Alert.ROLLED_BACK);
        }
        final String verify = site.run("verify", "").err();
        assertContains("site-b has frames that this original has lost", verify);
        assertFalse(verify.contains("link gap"), verify);
        assertContains("promote --force` there", site.error("gap"));
        assertContains("given up", site.out("gap --force"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"write", "write --lines"})
    void shouldNotSkipFramesThatAnotherSiteCanHave(final String write) throws IOException {
        site.write(write, "a", "b", "c");
        site.truncate(1);
        final String read = site.error("read --consumer app");
        assertContains("venation link verify", read);
        assertFalse(read.contains("--to"), read);
        assertEquals(false, site.status().get("writable"));

        final CommandRun verified = site.follow(site.run(write, "d\n").err());
        assertContains("given up: frames 1 to 2", site.follow(verified.err()).out());
        site.write(write, "d");
        assertEquals(0, site.follow(site.error("read --consumer app")).exitCode());
        assertEquals("d\n", site.out("read --consumer app"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " --shared"})
    void shouldReportTheDamagedPositionOfAConsumer(final String option) throws IOException {
        site.write("write --lines", "a");
        site.out("consumer app --to first" + option);
        site.out("verify");
        try (Stream<Path> files = Files.list(site.directory().resolve("consumers/app"))) {
            for (final Path file : files.toList()) {
                Files.writeString(file, "x".repeat((int) Files.size(file)));
            }
        }
        final CommandRun verified = site.run("verify", "");
        assertEquals(1, verified.exitCode());
        assertEquals("1 frame verified, position of consumer app damaged\n", verified.out());
        assertContains("app --to NUMBER", verified.err());
        assertEquals(
                List.of("app"),
                JSON.std.mapFrom(site.run("verify --json", "").out()).get("damaged_consumers"));
        site.out("consumer app --to first");
        site.out("verify");
    }

    @Test
    void shouldLeadAWriterPastADamagedLastFrame() throws IOException {
        site.write("write --lines", "a", "b");
        site.damage(1);
        final CommandRun verified = site.follow(site.run("write --lines", "c\n").err());
        assertEquals(0, site.follow(verified.err()).exitCode(), verified::toString);
        site.write("write --lines", "c");
    }

    @Test
    void shouldNameAllOfALongMessageThatLosesOneFrame() throws IOException {
        site.write("write --lines", "a", "b".repeat(30_000), "c");
        site.damage(2);
        assertEquals(
                List.of(Map.of("first", 2, "next", 3, "first_message", 1, "next_message", 2)),
                JSON.std.mapFrom(site.out("gap --json")).get("gaps"));
        assertEquals("c\n", site.out("read --from 2"));
    }

    @Test
    @Tag("slow")
    void shouldNeedForceToGiveUpWhatASiteHasHad() throws IOException {
        site.write("write --lines", "a", "b", "c");
        try (JournalControl control = JournalControl.open(site.directory())) {
            control.peer("site-b").durable(3, System.currentTimeMillis());
        }
        site.damage(1);
        assertEquals(
                List.of(1),
                JSON.std.mapFrom(site.run("verify --json", "").out()).get("damaged"));
        assertContains("site-b has had frame 1", site.error("gap"));
        assertContains("given up: frame 1", site.out("gap --force"));
    }

    @Test
    void shouldNotMoveAConsumerWithTheAdviceOfTheStatus() throws IOException {
        site.write("write --lines", "a");
        site.out("read --consumer app");
        site.write("write --lines", "b", "c");
        site.damage(1);
        site.out("gap");
        final Map<?, ?> consumer = (Map<?, ?>) ((List<?>) site.status().get("consumers")).getFirst();
        assertContains(
                "Continue with --from 2",
                site.follow((String) consumer.get("error")).err());
        assertEquals(1, StatusJson.sum(site.status(), Metric.LINK_CONSUMER_BLOCKED));
    }

    @ParameterizedTest
    @ValueSource(strings = {"status", "verify"})
    void shouldRebuildALostControlFile(final String command) throws IOException {
        site.write("write --lines", "a");
        Files.delete(site.directory().resolve("control"));
        site.out(command);
        assertEquals("original", site.status().get("role"));
        assertEquals("a\n", site.out("read"));
    }
}
