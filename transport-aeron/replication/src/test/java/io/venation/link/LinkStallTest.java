package io.venation.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.protocol.HeaderFlyweight;
import io.venation.Halves;
import io.venation.aeron.RelayedLine;
import io.venation.journal.JournalControl;
import io.venation.link.internal.aeron.LinkAgent;
import io.venation.link.internal.wire.StallWatch;
import io.venation.metrics.Metric;
import io.venation.metrics.Samples;
import io.venation.session.SessionEndpoint;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.Lock;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Stops real links in several ways, and reads what both ends report. The clock of the sessions skips the seconds. */
final class LinkStallTest extends LinkSites {
    private static final String SINK_HOST = "127.0.0.2";
    /** An end can need two beats to notice that frames wait. */
    private static final int BEATS = StallWatch.STALL_BEATS + 3;

    private static final int SHORT_LENGTH = 1_000;
    private static final List<String> LONG_FRAME = List.of("x".repeat(5_000));

    private LinkAgent source;
    private LinkAgent sink;
    /** Carries the messages and the frames of the source. */
    private RelayedLine line;

    /** Null while the disk works. */
    private Lock forceLock;

    private boolean dropsLongDatagrams;
    /** Requests of the sink's driver for lost data. */
    private int nakCount;

    @AfterEach
    void end() {
        if (forceLock != null) {
            forceLock.unlock();
        }
        CloseHelper.closeAll(sink, source, line);
    }

    /** Connects a sink. The stream a is copied to copy-a. */
    private void connect(final String... streams) throws Exception {
        for (final String stream : streams) {
            write(stream, texts("first", 1));
        }
        source = source(streams);
        line = new RelayedLine(SINK_HOST);
        line.relay(this::relay);
        final SessionEndpoint direct = SessionEndpoint.to("127.0.0.1", port, 0);
        final SessionEndpoint relayed = new SessionEndpoint(
                direct.name(),
                direct.address(),
                null,
                direct.frameChannel(),
                direct.controlChannel(),
                "aeron:udp?endpoint=" + SINK_HOST + ":" + line.port());
        sink = Halves.sink(
                context(),
                () -> relayed,
                Stream.of(streams).map(name -> copy(name, "copy-" + name)).toList());
        until(() -> areCopied(streams));
    }

    private void relay(final byte[] datagram, final boolean isToSink) {
        if (new HeaderFlyweight(new UnsafeBuffer(datagram)).headerType() == HeaderFlyweight.HDR_TYPE_NAK) {
            nakCount++;
        }
        if (!dropsLongDatagrams || datagram.length <= SHORT_LENGTH) {
            line.send(datagram, isToSink);
        }
    }

    private void until(final BooleanSupplier condition) throws Exception {
        Turns.until(condition, source, sink, Turns.of(line::carry));
    }

    /** Lets a second pass, and waits until the sink has answered the source. */
    private void beat() throws Exception {
        try (JournalControl control = JournalControl.open(folder.resolve("a"))) {
            final long heardMs = control.peer("sink").heardMs();
            Turns.until(() -> System.currentTimeMillis() > heardMs);
            skipSecond();
            until(() -> control.peer("sink").heardMs() > heardMs);
        }
    }

    /** Lets so much time pass that both ends would report a stall. */
    private void outlastStall() throws Exception {
        for (int i = 0; i < BEATS; i++) {
            if (dropsLongDatagrams) {
                final int count = nakCount;
                until(() -> nakCount > count + 1); // the source has had time for the first
            }
            beat();
        }
    }

    private SiteStatus status(final String directory) throws IOException {
        try (JournalControl control = JournalControl.open(folder.resolve(directory))) {
            return SiteStatus.of(control.peers().getFirst());
        }
    }

    private double stalledMetric() throws IOException {
        final Samples samples = new Samples();
        new LinkMetrics(folder.resolve("a")).addTo(samples);
        return samples.values().get(Metric.LINK_STALLED).get(Map.of(Samples.PEER, "sink"));
    }

    private void assertStalled(final StallCause cause, final String... directories) throws IOException {
        for (final String directory : directories) {
            assertEquals(SiteStatus.State.STALLED, status(directory).state(), directory);
            assertEquals(cause, status(directory).cause(), directory);
        }
    }

    private void assertStreaming(final String... directories) throws IOException {
        for (final String directory : directories) {
            assertEquals(SiteStatus.State.STREAMING, status(directory).state(), directory);
            assertNull(status(directory).problem());
        }
    }

    private static List<String> stallLines(final List<String> log) {
        return log.stream()
                .filter(line -> line.contains("stall"))
                .map(line -> line.replaceAll("\\d+ s$", "N s"))
                .toList();
    }

    /** Takes the lock without which the sink cannot force its first journal. */
    private void hangDisk() throws ReflectiveOperationException {
        forceLock = (Lock) field(field(sink.sink().journal(), "segments"), "lock");
        forceLock.lock();
    }

    private static Object field(final Object owner, final String name) throws ReflectiveOperationException {
        final Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }

    @Test
    void shouldReportThatLongDatagramsAreDropped() throws Exception {
        connect("a");
        dropsLongDatagrams = true;
        final long startMs = System.currentTimeMillis();
        write("a", LONG_FRAME);
        outlastStall();
        assertStalled(StallCause.FRAMES_LOST, "a", "copy-a");
        assertTrue(status("a").stalledSinceMs() >= startMs);
        assertEquals(1, stalledMetric());

        dropsLongDatagrams = false;
        until(() -> areCopied("a"));
        beat();
        assertStreaming("a", "copy-a");
        assertEquals(0, stalledMetric());
        final List<String> lines =
                List.of("stalled at frame 1: " + StallCause.FRAMES_LOST.text(), "continues after a stall of N s");
        assertEquals(lines, stallLines(sinkLog));
        assertEquals(lines.stream().map(line -> "sink sink: " + line).toList(), stallLines(sourceLog));
    }

    @Test
    void shouldReportThatTheDiskOfTheSinkHangs() throws Exception {
        connect("a");
        hangDisk();
        write("a", LONG_FRAME);
        until(() -> sink.sink().journal().next() == 2);
        outlastStall();
        assertStalled(StallCause.SINK_DISK, "a", "copy-a");
    }

    @Test
    void shouldReportOnlyTheStreamWhoseDiskHangs() throws Exception {
        connect("a", "b");
        hangDisk();
        write("a", LONG_FRAME);
        until(() -> sink.sink().journal().next() == 2);
        for (int i = 0; i < BEATS; i++) {
            write("b", LONG_FRAME);
            until(() -> areCopied("b"));
            beat();
        }
        assertStalled(StallCause.SINK_DISK, "a", "copy-a");
        assertStreaming("b", "copy-b");
    }

    @Test
    void shouldNotTakeItsOwnBeatForAnAnswerOfTheSink() throws Exception {
        connect("a");
        try (JournalControl control = JournalControl.open(folder.resolve("a"))) {
            until(() -> control.peer("sink").confirmed() == 1);
            do { // a message of the sink can still be on its way
                control.peer("sink").heard(1);
                skipSecond();
                source.doWork();
            } while (control.peer("sink").heardMs() != 1);
            assertStreaming("a");
        }
    }

    @Test
    void shouldReportASinkThatDoesNotAnswerBeforeItIsDisconnected() throws Exception {
        connect("a");
        hangDisk();
        write("a", LONG_FRAME);
        until(() -> sink.sink().journal().next() == 2); // a frame that is still being sent does not wait yet
        while (status("a").state() == SiteStatus.State.STREAMING) {
            skipSecond();
            source.doWork();
        }
        assertStalled(StallCause.NO_ANSWER, "a");
    }

    @Test
    void shouldNotReportAnIdleLink() throws Exception {
        connect("a");
        outlastStall();
        assertStreaming("a", "copy-a");
        assertEquals(List.of(), stallLines(sourceLog));
        assertEquals(List.of(), stallLines(sinkLog));
    }
}
