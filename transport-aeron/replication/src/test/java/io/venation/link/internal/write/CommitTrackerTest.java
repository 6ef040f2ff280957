package io.venation.link.internal.write;

import static io.venation.link.internal.write.CommitTracker.Outcome.ACKNOWLEDGED;
import static io.venation.link.internal.write.CommitTracker.Outcome.PENDING;
import static io.venation.link.internal.write.CommitTracker.Outcome.UNKNOWN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.internal.Timers;
import io.venation.journal.JournalControl;
import io.venation.journal.Retention;
import io.venation.journal.internal.Lineage;
import io.venation.journal.internal.PeerStatus;
import io.venation.journal.internal.SegmentHeader;
import io.venation.journal.internal.SiteRole;
import io.venation.journal.internal.StreamEpoch;
import io.venation.journal.internal.Watermark;
import io.venation.link.Acknowledgement;
import io.venation.link.internal.site.Retirement;
import io.venation.link.internal.write.CommitTracker.Goal;
import io.venation.link.internal.write.CommitTracker.Outcome;
import io.venation.link.internal.write.WriterOptions.Owner;
import io.venation.link.internal.write.WriterOptions.Threading;
import io.venation.message.internal.MessageSender;
import io.venation.message.internal.StreamEnd;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the stages of a writer with replicated=1 one at a time. Each frame has two messages. */
final class CommitTrackerTest {
    private static final Acknowledgement REPLICATED = new Acknowledgement.Replicated(1);

    @TempDir
    private Path directory;

    private MessageWriter writer;
    private JournalControl control;
    private CommitTracker tracker;
    private PeerStatus site;
    private long ticket;

    @BeforeEach
    void open() throws IOException {
        open(Owner.PROGRAM);
    }

    private static WriterOptions options(final Owner owner) {
        return new WriterOptions(owner, REPLICATED, Retention.ALL, Threading.NONE);
    }

    private void open(final Owner owner) throws IOException {
        open(options(owner));
        site = control.peer("b");
    }

    private void open(final Acknowledgement acknowledgement) throws IOException {
        open(new WriterOptions(Owner.PROGRAM, acknowledgement, Retention.ALL, Threading.NONE));
    }

    private void open(final WriterOptions options) throws IOException {
        close();
        final var queue = new MessageSender.Options(8, 1 << 17, false, () -> 0, () -> 1);
        writer = new MessageWriter(directory, options, null, queue);
        control = writer.journal.control();
        tracker = writer.tracker;
    }

    @AfterEach
    void close() {
        CloseHelper.quietClose(writer);
    }

    private void write(final int frameCount) {
        for (int i = 0; i < 2 * frameCount; i++) {
            ticket = writer.sender.offer(new UnsafeBuffer(new byte[8]), 0, 8, 100L + i);
            if (i % 2 == 1) {
                writer.write();
            }
        }
    }

    private void confirm(final long sequence) {
        site.confirm(sequence, control.state().epoch().id(), 1);
    }

    private Lineage later() {
        final UUID parent = control.state().epoch().id();
        return control.state()
                .lineage
                .with(new StreamEpoch(
                        new UUID(1, 1),
                        parent,
                        control.state().epoch().number() + 1,
                        0,
                        SegmentHeader.NO_HEAD,
                        0,
                        StreamEpoch.Cause.SWITCHOVER));
    }

    private void apply(final SiteRole.Event event) throws IOException {
        control.update(state -> state.apply(event));
        writer.commit();
    }

    /** Checks the last message as a batch with acks=1, and by the writer's acknowledgement. */
    private void assertOutcomes(final Outcome durable, final Outcome acknowledged) {
        assertEquals(
                List.of(durable, acknowledged),
                List.of(tracker.outcome(Goal.DURABLE, ticket), tracker.outcome(ticket)));
    }

    @Test
    void shouldPassFromWrittenToDurableToReplicated() throws IOException {
        write(2);
        assertEquals(4, tracker.writtenCount());
        assertOutcomes(PENDING, PENDING);
        writer.commit();
        confirm(1);
        assertOutcomes(ACKNOWLEDGED, PENDING);
        assertEquals(List.of(2L, 101L), List.of(tracker.acknowledgedCount(), tracker.acknowledgedPosition()));
        confirm(2);
        assertOutcomes(ACKNOWLEDGED, ACKNOWLEDGED);
    }

    /** The first confirmation moves the start of the ring, which then grows twice. */
    @Test
    void shouldAcknowledgeEachFrameOfAGrowingBacklog() {
        write(50);
        writer.commit();
        confirm(40);
        assertEquals(80, tracker.acknowledgedCount());
        write(150);
        writer.commit();
        for (long end = 41; end <= 200; end++) {
            confirm(end);
            assertEquals(2 * end, tracker.acknowledgedCount());
        }
    }

    @Test
    void shouldWaitByDefaultOnlyWhileTheStreamHasAPeer() throws IOException {
        site.remove();
        open(Acknowledgement.DEFAULT);
        write(1);
        writer.commit();
        assertOutcomes(ACKNOWLEDGED, ACKNOWLEDGED);

        control.notePeer(true);
        write(1);
        writer.commit();
        assertOutcomes(ACKNOWLEDGED, PENDING);
        assertEquals(1, Watermark.of(control));

        assertTrue(Retirement.forget(directory, "never-connected"));
        assertOutcomes(ACKNOWLEDGED, ACKNOWLEDGED);
        assertEquals(2, Watermark.of(control));
    }

    @Test
    void shouldWaitByDefaultUntilTheLastPeerIsForgotten() throws IOException {
        control.peer("c");
        open(Acknowledgement.DEFAULT);
        write(1);
        writer.commit();
        assertFalse(Retirement.forget(directory, "d"));
        assertTrue(Retirement.forget(directory, "b"));
        assertOutcomes(ACKNOWLEDGED, PENDING);
        assertTrue(Retirement.forget(directory, "c"));
        assertOutcomes(ACKNOWLEDGED, ACKNOWLEDGED);
    }

    @Test
    void shouldRequireTheForgottenSiteOnlyForAnOpenWriter() throws IOException {
        write(1);
        writer.commit();
        assertTrue(Retirement.forget(directory, "b"));
        assertEquals(0, Watermark.of(control));
        control.peer("c");
        close();
        assertTrue(Retirement.forget(directory, "c"));
        try (JournalControl left = JournalControl.open(directory)) {
            assertEquals(1, Watermark.of(left));
        }
    }

    @Test
    void shouldNotLetAWeakerWriterRaiseTheWatermark() throws IOException {
        open(Acknowledgement.IN_SYNC);
        open(new Acknowledgement.Durable());
        write(2);
        writer.commit();
        assertOutcomes(ACKNOWLEDGED, ACKNOWLEDGED);
        close();
        try (JournalControl left = JournalControl.open(directory)) {
            assertEquals(0, Watermark.of(left));
            left.peer("b").confirm(1, left.state().epoch().id(), 1);
            assertEquals(1, Watermark.of(left));
        }
    }

    @Test
    void shouldKeepTheNumberOfSitesAfterAWeakerWriter() throws IOException {
        open(new Acknowledgement.Replicated(2));
        open(new Acknowledgement.Written());
        write(1);
        writer.commit();
        control.peer("b").confirm(1, control.state().epoch().id(), 1);
        assertEquals(0, Watermark.of(control));
        control.peer("c").confirm(1, control.state().epoch().id(), 1);
        assertEquals(1, Watermark.of(control));
    }

    @Test
    void shouldLetOnlyProducersContinueAlone() throws IOException {
        control.update(state -> state.watermark = Watermark.ALL);
        write(1);
        assertOutcomes(PENDING, PENDING);
        writer.commit();
        assertOutcomes(ACKNOWLEDGED, PENDING);
        open(Owner.TOPIC);
        write(1);
        assertOutcomes(PENDING, PENDING);
        writer.commit();
        assertOutcomes(ACKNOWLEDGED, ACKNOWLEDGED);
    }

    @Test
    void shouldNotCountTheWatermarkOfAWeakerWriterForARepeatedBatch() throws IOException {
        write(1);
        writer.commit();
        control.update(state -> state.watermark = 1);
        open(Owner.TOPIC);
        assertEquals(PENDING, tracker.outcome(0));
        confirm(1);
        assertEquals(ACKNOWLEDGED, tracker.outcome(0));
    }

    @Test
    void shouldAcknowledgeDuringASwitchover() throws IOException {
        write(1);
        apply(new SiteRole.StopWriter("b"));
        assertTrue(writer.isHolding() && writer.sender.isClosed() && !writer.isStopped());
        assertOutcomes(ACKNOWLEDGED, PENDING);
        confirm(1);
        writer.commit();
        assertTrue(writer.isStopped());
        assertOutcomes(ACKNOWLEDGED, ACKNOWLEDGED);
    }

    @Test
    void shouldNotDelayASwitchoverForALostSiteForEver() throws IOException {
        write(1);
        control.update(state -> state.apply(new SiteRole.StopWriter("b")));
        assertTrue(tracker.holdsSwitchover(0) && tracker.holdsSwitchover(2_999_999_999L));
        assertFalse(tracker.holdsSwitchover(3_000_000_000L));
    }

    /** A virtual thread that is blocked in native code has the state RUNNABLE, and keeps its carrier. */
    @Test
    void shouldParkVirtualThreadsUntilTheirAcknowledgement() throws Exception {
        write(1);
        writer.commit();
        final List<FutureTask<Outcome>> waits = Stream.generate(
                        () -> new FutureTask<>(() -> tracker.await(ticket, Long.MAX_VALUE)))
                .limit(1_000)
                .toList();
        for (final Thread thread :
                waits.stream().map(Thread::startVirtualThread).toList()) {
            Turns.until(() -> thread.getState() == Thread.State.TIMED_WAITING);
        }
        confirm(1);
        for (final FutureTask<Outcome> wait : waits) {
            assertEquals(ACKNOWLEDGED, wait.get());
        }
    }

    @Test
    void shouldAcknowledgeNothingAfterAFence() throws Exception {
        write(1);
        apply(new SiteRole.Fence(later()));
        confirm(1);
        assertOutcomes(UNKNOWN, UNKNOWN);
        assertEquals(UNKNOWN, tracker.await(ticket, Long.MAX_VALUE));
    }

    @Test
    void shouldIgnoreWhatALaterWriterMakesSafe() throws IOException {
        write(1);
        writer.commit();
        confirm(1);
        final long safe = ticket;
        write(1);
        tracker.close();
        writer.commit();
        confirm(2);
        assertEquals(ACKNOWLEDGED, tracker.outcome(safe));
        assertOutcomes(UNKNOWN, UNKNOWN);
    }

    /** No thread sleeps on the control file, so only the signal can end the waits. The thread that gets it can leave first. */
    @Test
    @Timeout(60)
    void shouldPassTheSignalOfALocalSiteToEachThread() throws Exception {
        open(Owner.LOG);
        for (int round = 0; round < 50; round++) {
            final List<FutureTask<Outcome>> waits = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                write(1);
                final long own = ticket;
                final long timeoutNs = i == 0 ? 10_000L * round : Long.MAX_VALUE;
                waits.add(new FutureTask<>(() -> tracker.await(own, timeoutNs)));
            }
            writer.commit();
            waits.forEach(wait -> Thread.ofPlatform().daemon().start(wait));
            confirm(control.durable());
            tracker.onConfirmed();
            for (final FutureTask<Outcome> wait : waits.subList(1, waits.size())) {
                assertEquals(ACKNOWLEDGED, wait.get());
            }
        }
    }

    @Test
    void shouldTrackTheMessagesOfAnEarlierWriter() throws IOException {
        write(2);
        writer.commit();
        confirm(1);
        writer.close();
        open();
        assertEquals(2, tracker.acknowledgedCount());
        ticket = 0;
        writer.commit();
        assertOutcomes(ACKNOWLEDGED, PENDING);
        confirm(2);
        assertOutcomes(ACKNOWLEDGED, ACKNOWLEDGED);
        assertEquals(4, tracker.acknowledgedCount());
    }

    /** The thread that watches the control file leaves first, last, or in between. */
    @Test
    @Timeout(60)
    void shouldWakeEachWaitingThreadForItsOwnTicket() throws Exception {
        final Random random = new Random(1);
        Timers.prolong(TimeUnit.HOURS.toNanos(1));
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (int round = 0; round < 10; round++) {
                final List<FutureTask<Outcome>> waits = new ArrayList<>();
                for (int i = 0; i < 40; i++) {
                    write(1);
                    final long own = ticket;
                    waits.add(new FutureTask<>(() -> tracker.await(own, Long.MAX_VALUE)));
                }
                writer.commit();
                final long last = ticket;
                final Future<Outcome> impatient = threads.submit(() -> tracker.await(last, 1_000_000));
                final List<FutureTask<Outcome>> starts = new ArrayList<>(waits);
                Collections.shuffle(starts, random);
                starts.forEach(wait -> Thread.ofPlatform().daemon().start(wait));
                assertEquals(PENDING, impatient.get());
                for (int i = 0; i < waits.size(); i++) {
                    assertFalse(waits.get(i).isDone());
                    (random.nextBoolean() ? site : control.peer("c"))
                            .confirm(
                                    40L * round + i + 1, control.state().epoch().id(), 1);
                    assertEquals(ACKNOWLEDGED, waits.get(i).get());
                }
            }
        } finally {
            Timers.prolong(0);
        }
    }

    @Test
    void shouldCountFramesAndNeverFall() throws IOException {
        final CommitTracker frames = new CommitTracker(control, options(Owner.PROGRAM), null, StreamEnd.empty(0));
        write(3);
        writer.commit();
        confirm(2);
        assertEquals(List.of(ACKNOWLEDGED, PENDING), List.of(frames.outcome(2), frames.outcome(3)));
        confirm(0);
        assertEquals(List.of(3L, 2L), List.of(frames.writtenCount(), frames.acknowledgedCount()));
    }

    @Test
    void shouldAcknowledgeInEvenStepsAfterALongPartition() {
        write(10_000);
        writer.commit();
        for (long sequence = 20; sequence <= 10_000; sequence++) {
            confirm(sequence);
            final long count = tracker.acknowledgedCount();
            assertTrue(count <= 2 * sequence && count > 2 * (sequence - 20), "sequence=" + sequence);
            assertEquals(99 + count, tracker.acknowledgedPosition());
        }
        assertEquals(ACKNOWLEDGED, tracker.outcome(ticket));
    }
}
