package io.venation.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.venation.hashing.Kernels;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.PeerStatus;
import io.venation.link.internal.wire.PathWatch;
import io.venation.link.internal.wire.StallWatch;
import io.venation.link.internal.write.Originals;
import io.venation.session.PathStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.SystemEpochClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StallWatchTest {
    private static final PathStatus UDP =
            new PathStatus(false, PathStatus.Udp.WORKS, true, 1_400, 9_000, true, 81_000_000, 65_535);
    private static final PathStatus TCP = new PathStatus(true, PathStatus.Udp.BLOCKED, true, 0, 0, false, 0, 40_913);
    private static final PathStatus BLOCKED =
            new PathStatus(false, PathStatus.Udp.BLOCKED, false, 0, 0, false, 0, 40_913);

    private final List<String> log = new ArrayList<>();
    private JournalControl control;
    private PeerStatus peer;
    private StallWatch watch;
    private PathStatus path;

    @BeforeEach
    void open(@TempDir final Path folder) throws IOException {
        Originals.open(folder, Kernels.select(), SystemEpochClock.INSTANCE).close();
        control = JournalControl.open(folder);
        peer = control.peer("sink");
        peer.streaming(true);
        watch = new StallWatch(peer, 0, null, log::add);
    }

    @AfterEach
    void close() {
        control.close();
    }

    private void beats(final int count, final long sinkDurable, final StallCause suspect) {
        for (int i = 0; i < count; i++) {
            watch.onBeat(sinkDurable, suspect, path);
        }
    }

    @Test
    void shouldNotReportASlowLinkThatAdvances() {
        for (int position = 0; position < 10; position++) {
            beats(StallWatch.STALL_BEATS, position, StallCause.FRAMES_LOST);
            assertEquals(SiteStatus.State.STREAMING, SiteStatus.of(peer).state());
        }
        assertEquals(List.of(), log);
    }

    @Test
    void shouldLogOnceAndShowTheLatestCause() {
        beats(StallWatch.STALL_BEATS + 1, 7, StallCause.FRAMES_LOST);
        path = BLOCKED;
        beats(3, 7, StallCause.NETWORK_PATH);
        assertEquals(BLOCKED.problem(), SiteStatus.of(peer).problem());
        beats(1, 8, StallCause.NETWORK_PATH);
        assertNull(SiteStatus.of(peer).problem());
        assertEquals(
                List.of("stalled at frame 7: " + StallCause.FRAMES_LOST.text(), "continues after a stall of 9 s"), log);
    }

    @Test
    void shouldRecordThePath() {
        assertNull(SiteStatus.of(peer).path());
        for (final PathStatus each : List.of(UDP, TCP, BLOCKED)) {
            path = each;
            beats(1, 0, null);
            assertEquals(each, SiteStatus.of(peer).path());
        }
    }

    /** A process of release 0.1.0 only sets that the peer is connected. */
    @Test
    void shouldNotShowTheStallOfAnEarlierConnection() {
        path = TCP;
        beats(StallWatch.STALL_BEATS + 1, 0, StallCause.SINK_DISK);
        peer.streaming(false);
        peer.streaming(true);
        assertEquals(new SiteStatus("sink", SiteStatus.State.STREAMING, null, 0, null), SiteStatus.of(peer));
    }

    @Test
    void shouldLogOnlyAChangeBetweenUdpAndTcp() {
        final PathWatch paths = new PathWatch(() -> path, log::add);
        assertEquals("", paths.describe());
        path = UDP;
        assertEquals(", over UDP through NAT, MTU 1,400", paths.describe());
        path = BLOCKED;
        paths.onBeat();
        assertEquals(StallCause.NETWORK_PATH, paths.fault());
        for (final PathStatus each : List.of(TCP, TCP, UDP, UDP)) {
            path = each;
            paths.onHeard();
            paths.onBeat();
            assertNull(paths.fault());
        }
        assertEquals(List.of("now over TCP", "now over UDP through NAT, MTU 1,400"), log);
    }
}
