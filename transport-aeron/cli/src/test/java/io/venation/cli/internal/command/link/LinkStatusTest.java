package io.venation.cli.internal.command.link;

import static io.venation.cli.internal.command.link.JournalCommands.assertContains;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import io.venation.cli.CommandRun;
import io.venation.cli.Polling;
import io.venation.cli.internal.text.StatusJson;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.Alert;
import io.venation.journal.internal.ChainPosition;
import io.venation.journal.internal.Gauge;
import io.venation.journal.internal.PeerStatus;
import io.venation.journal.internal.SavedTail;
import io.venation.journal.internal.SiteRole;
import io.venation.journal.internal.StreamEpoch;
import io.venation.link.StreamStatus;
import io.venation.metrics.Metric;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.channels.Pipe;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sets the entries of a journal as a link would, and checks what the status and a writer say. */
@Timeout(60)
final class LinkStatusTest {
    @TempDir
    private Path folder;

    private JournalCommands site;

    @BeforeEach
    void name() {
        site = new JournalCommands(folder.resolve("orders"));
    }

    private static PeerStatus meet(final JournalControl control, final String name) {
        final PeerStatus peer = control.peer(name);
        peer.met(control.state().epoch().id());
        return peer;
    }

    @Test
    void shouldShowWhatEachSiteLacks() throws IOException {
        site.write("write --lines", "a", "b\nc\nd");
        site.out("consumer app --shared");
        try (JournalControl control = JournalControl.open(site.directory())) {
            meet(control, "slow").durable(1, System.currentTimeMillis());
            meet(control, "rival").alert(Alert.CONFLICT);
            meet(control, "current").durable(control.durable(), System.currentTimeMillis());
            control.add(Gauge.UNREPLICATED_DELETED, 7);
            control.add(Gauge.UNREAD_DELETED, 8);
        }
        assertLinesMatch(
                List.of(
                        "original in epoch 0 \\(\\w{8}\\), no damage known, not scrubbed yet",
                        ">> positions >>",
                        "the retention has deleted 7 messages that a site lacked, and 8 messages that a consumer had not read",
                        "site .*",
                        "slow +unreachable +1 +3 messages in \\d frames?, \\d+ m?s .*",
                        "rival +unreachable +0 +4 messages in .*",
                        "current .* 0 frames .*",
                        "consumer .*",
                        "app \\(shared\\) +0 +4 messages, .*",
                        "warning: rival has another original than this site.*"),
                site.out("status").lines().toList());
        final Map<String, Object> status = site.status();
        assertEquals(7, StatusJson.sum(status, Metric.LINK_LAG_MESSAGES));
        assertEquals(1, StatusJson.sum(status, Metric.LINK_PEER_ALERT));
        assertEquals(7, StatusJson.sum(status, Metric.LINK_UNREPLICATED_DELETED_TOTAL));
        assertEquals(8, StatusJson.sum(status, Metric.LINK_UNREAD_DELETED_TOTAL));
    }

    @Test
    void shouldShowWhatACopyLacksAndWhatATakeOverGivesUp() throws IOException {
        site.write("write --lines", "a");
        try (JournalControl control = JournalControl.open(site.directory())) {
            control.update(state -> state.apply(new SiteRole.Follow()));
            meet(control, "site-a").announce(5, 1_001, System.currentTimeMillis());
            meet(control, "site-c");
        }
        assertContains("this site: 1,000 messages in 4 frames", site.out("status"));
        assertEquals(1_000, StatusJson.sum(site.status(), Metric.LINK_BEHIND_MESSAGES));
        assertEquals(0, StatusJson.sum(site.status(), Metric.LINK_LAG_FRAMES), "site-c does not follow this copy");

        assertContains(
                "warning: this site lacks 1,000 messages in 4 frames that site-a had",
                site.run("promote --force", "").err());
        final CommandRun waiting = site.run("write --lines --timeout 0.1s", "b\n");
        assertEquals(1, waiting.exitCode());
        assertContains("from 1 to 1 are written, but not acknowledged", waiting.err());
        final String status = site.out("status");
        assertContains("original in epoch 1", status);
        assertContains("warning: site-a has not seen epoch 1", status);
        assertContains("warning: site-c has not seen epoch 1", status);
    }

    @Test
    void shouldShowATailUntilItIsDeleted() throws IOException {
        site.write("write --lines", "a");
        final Path tail = Files.createDirectory(SavedTail.path(site.directory(), 1));
        assertContains(
                "warning: a rewind has moved messages out of the stream, into the tail " + tail, site.out("status"));
        assertContains("1 tail, 1 warning", site.out("list"));
        assertEquals(1, StatusJson.sum(site.status(), Metric.LINK_TAILS));
        Files.delete(tail);
        assertEquals(List.of(), site.status().get("warnings"));
        assertEquals(0, StatusJson.sum(site.status(), Metric.LINK_TAILS));
    }

    @Test
    void shouldShowAnOriginalThatTakesNoWriter() throws IOException {
        site.write("write --lines", "a");
        try (JournalControl control = JournalControl.open(site.directory())) {
            control.update(state -> state.apply(new SiteRole.StopWriter("site-b")));
            assertEquals("handing_over", site.status().get("role"));
            fence(control);
        }
        assertEquals("superseded", site.status().get("role"));
        assertEquals(false, site.status().get("writable"));
    }

    static void fence(final JournalControl control) throws IOException {
        control.update(state -> state.apply(new SiteRole.Fence(state.lineage.with(state.epoch()
                .next(
                        UUID.randomUUID(),
                        new ChainPosition(
                                control.durable(), control.durablePosition().chainHead()),
                        1,
                        StreamEpoch.Cause.TAKE_OVER)))));
    }

    @Test
    void shouldWarnIfTheStreamIsAheadOfTheClock() throws IOException {
        site.write("write --lines", "a");
        try (JournalControl control = JournalControl.open(site.directory())) {
            final long nowMs = System.currentTimeMillis();
            assertEquals(
                    List.of(), StreamStatus.of(site.directory(), control, nowMs).warnings());
            final StreamStatus early = StreamStatus.of(site.directory(), control, nowMs - 3_600_000);
            assertContains("s ahead of this clock", early.warnings().getFirst());
            assertEquals(1, early.warnings().size());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"write", "write --lines"})
    void shouldKeepTheDataAfterATimeout(final String write) {
        final CommandRun run = site.run(write + " --acknowledge replicated=1 --timeout 0.2s", "a\n");
        assertEquals(1, run.exitCode());
        assertContains("no acknowledgement for 200 ms", run.err());
        assertContains("from 0 to 0 are written, but not acknowledged", run.err());
        assertEquals("a\n", site.out("read --unacknowledged"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"write", "write --lines"})
    void shouldEndAWriterThatWaitsForInputAtATakeOver(final String write) throws Exception {
        site.write(write, "a");
        final Pipe pipe = Pipe.open();
        final ByteArrayOutputStream err = new ByteArrayOutputStream();
        final FutureTask<Integer> writer =
                new FutureTask<>(() -> CommandRun.run(site.words(write), CommandRun.console(pipe.source(), err, err)));
        Thread.ofPlatform().daemon().start(writer);
        try (Pipe.SinkChannel input = pipe.sink();
                JournalControl control = JournalControl.open(site.directory())) {
            input.write(UTF_8.encode("b\n"));
            Polling.until(() -> control.durable() == 2);
            fence(control);
            assertEquals(1, writer.get());
        }
        assertLinesMatch(
                List.of(
                        ".*another site has taken the stream over.* from 1 to 1 are acknowledged. Later input was not written"),
                err.toString(UTF_8).lines().toList());
    }
}
