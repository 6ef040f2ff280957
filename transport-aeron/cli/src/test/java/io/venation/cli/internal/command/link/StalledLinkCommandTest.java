package io.venation.cli.internal.command.link;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.cli.CommandRun;
import io.venation.cli.internal.text.StatusJson;
import io.venation.cli.internal.text.TopScreen;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.Alert;
import io.venation.journal.internal.PeerStatus;
import io.venation.link.Acknowledgement;
import io.venation.metrics.Metric;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.jr.ob.JSON;

/** Shows a journal with one stalled site and one that works. The codes are those of docs/internals/formats/journal.md. */
final class StalledLinkCommandTest {
    private static final long FRAMES_LOST = 3;
    private static final long UDP_THROUGH_NAT = 1_400L << 32 | 1_400L << 16 | 0b01_1101;
    private static final long TCP = 0b10_0111;

    @TempDir
    private Path folder;

    private JournalControl control;

    @BeforeEach
    void write() throws IOException {
        assertEquals(
                0,
                CommandRun.withInput("order".getBytes(UTF_8), "link", "write", folder.toString())
                        .exitCode());
        control = JournalControl.open(folder);
        connect("site-b", 0).checked(FRAMES_LOST, System.currentTimeMillis() - 12_000, UDP_THROUGH_NAT, 0);
        connect("site-c", 1).checked(0, 0, TCP, 0);
    }

    private PeerStatus connect(final String name, final long durable) {
        final PeerStatus peer = control.peer(name);
        peer.met(control.state().epoch().id());
        peer.durable(durable, System.currentTimeMillis());
        peer.streaming(true);
        return peer;
    }

    @AfterEach
    void close() {
        control.close();
    }

    private Map<String, Object> json() throws IOException {
        return JSON.std.mapFrom(
                CommandRun.of("link", "status", folder.toString(), "--json").out());
    }

    @Test
    void shouldShowStallAndPathInTheTable() {
        assertLinesMatch(
                List.of(
                        ">> 3 >>",
                        "site-b +stalled +0 +1 frame.* no progress for \\d\\d s, over UDP through NAT, MTU 1,400: short messages arrive.*",
                        "site-c +streaming +1 +0 frames +0 Mbit/s, over TCP, because UDP is blocked"),
                CommandRun.of("link", "status", folder.toString()).out().lines().toList());
    }

    @Test
    void shouldShowStallAndPathInJson() throws IOException {
        final Map<String, Object> json = json();
        final Map<?, ?> stalled = (Map<?, ?>) ((List<?>) json.get("sites")).getFirst();
        assertEquals("stalled", stalled.get("state"));
        assertEquals("frames_lost", ((Map<?, ?>) stalled.get("stall")).get("cause"));
        assertEquals(
                Map.of(
                        "transport",
                        "udp",
                        "udp_blocked",
                        false,
                        "nat",
                        true,
                        "mtu",
                        1_400,
                        "text",
                        "UDP through NAT, MTU 1,400"),
                stalled.get("network_path"));
        assertEquals(2, StatusJson.sum(json, Metric.LINK_CONNECTED));
        assertEquals(1, StatusJson.sum(json, Metric.LINK_STALLED));
        assertEquals(1, StatusJson.sum(json, Metric.LINK_OVER_TCP));
    }

    @Test
    void shouldShowStallAndPathInTop() throws IOException {
        final TopScreen.Status status = TopScreen.Status.of(
                CommandRun.of("link", "status", folder.toString(), "--json").out());
        assertLinesMatch(
                List.of(
                        ">> totals >>",
                        "peer +connected +stalled +over TCP .*",
                        "site-b +yes +yes +no .*",
                        "site-c +yes +no +yes .*",
                        "",
                        "site-b: over UDP through NAT, MTU 1,400",
                        "site-b is stalled: short messages arrive.*",
                        "site-c: over TCP, because UDP is blocked"),
                TopScreen.lines(status, status));
    }

    private List<String> reports(final int siteCount) throws IOException {
        return reports(new Acknowledgement.Replicated(siteCount));
    }

    private List<String> reports(final Acknowledgement level) throws IOException {
        final List<String> lines = new ArrayList<>();
        final StallReporter reporter = new StallReporter(folder, level, lines::add);
        for (int i = 0; i < 5; i++) {
            reporter.check(control);
        }
        return lines;
    }

    @Test
    void shouldTellAWriterAboutMissingAndSlowSites() throws IOException {
        control.peer("site-b").checked(0, 0, 0, 0);
        assertLinesMatch(
                List.of(
                        "waiting for 3 sites, but only 2 ever connected.*",
                        "waiting for site-b, which is connected, but behind"),
                reports(3));
        control.peers().forEach(peer -> peer.streaming(false));
        assertLinesMatch(
                List.of(
                        "waiting, because no site is connected. Check that `venation link run` .*",
                        "waiting for site-b, which is not connected"),
                reports(2));
    }

    @Test
    void shouldNotAdviseToContinueAloneBesideAnAlert() throws IOException {
        control.peers().forEach(peer -> {
            peer.durable(0, 0);
            peer.streaming(false);
        });
        control.notePeer(true);
        assertEquals(
                0,
                CommandRun.withInput(
                                "more".getBytes(UTF_8), "link", "write", folder.toString(), "--acknowledge", "durable")
                        .exitCode());
        assertTrue(reports(Acknowledgement.IN_SYNC).stream().anyMatch(line -> line.contains("--alone")));
        control.peer("site-b").alert(Alert.ROLLED_BACK);
        assertFalse(reports(Acknowledgement.IN_SYNC).stream().anyMatch(line -> line.contains("--alone")));
    }

    @Test
    void shouldTellAWriterOnceIfItNeedsTheStalledSite() throws IOException {
        assertLinesMatch(List.of("waiting for site-b, whose link is stalled: short messages arrive.*"), reports(2));
        assertTrue(reports(1).isEmpty());
    }
}
