package io.venation.journal.internal;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.frame.internal.SealedFrameLayout;
import io.venation.journal.FrameJournal;
import io.venation.journal.JournalControl;
import io.venation.journal.NumberedFrames;
import io.venation.nativehash.internal.NativeLibrary;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each sleep has a timeout of an hour, and uses another mapping of the control file than the writer, as another process does. */
@Timeout(60)
final class JournalWatchTest {
    private static final long HOUR_NS = TimeUnit.HOURS.toNanos(1);

    @TempDir
    private Path folder;

    private final NumberedFrames frames = new NumberedFrames();
    private final List<FrameJournal> journals = new ArrayList<>();
    private final List<JournalControl> controls = new ArrayList<>();

    @AfterEach
    void close() {
        CloseHelper.closeAll(journals);
        CloseHelper.closeAll(controls);
    }

    private FrameJournal create(final boolean isCopy) throws IOException {
        final Path directory = folder.resolve("journal-" + journals.size());
        journals.add(frames.create(
                directory, NumberedFrames.header(), SegmentFormat.PACKED_BYTES, isCopy, StoreFiles.PLAIN));
        controls.add(JournalControl.open(directory));
        return journals.getLast();
    }

    private void append(final FrameJournal journal) {
        assertTrue(journal.append(frames.seal(journal.next(), 1, 0), SealedFrameLayout.LENGTH, 1) > 0);
    }

    /** Starts a thread, and waits until it sleeps in the system. */
    private static Thread startSleeper(final Runnable sleep) throws IOException {
        assumeTrue(NativeLibrary.isAvailable());
        final Path[] task = new Path[1];
        final Thread thread = Thread.ofPlatform().daemon().start(() -> {
            try {
                synchronized (task) {
                    task[0] = Path.of("/proc/thread-self").toRealPath();
                }
            } catch (final IOException e) {
                throw new AssertionError(e);
            }
            sleep.run();
        });
        while (!isAsleep(task) || !isInWait(thread)) {
            assertTrue(thread.isAlive(), "the thread has not slept");
            Thread.onSpinWait();
        }
        return thread;
    }

    private static boolean isAsleep(final Path[] task) throws IOException {
        synchronized (task) {
            return task[0] != null && Files.readString(task[0].resolve("stat")).contains(") S ");
        }
    }

    private static boolean isInWait(final Thread thread) {
        final StackTraceElement[] stack = thread.getStackTrace();
        return stack.length > 0 && stack[0].getMethodName().matches("await(Words?|Pair)|park");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void shouldWakeWhenAnyJournalHasDurableFrames(final int count) throws Exception {
        for (int i = 0; i < count; i++) {
            create(false);
        }
        final JournalWatch watch = new JournalWatch(controls);
        for (final FrameJournal journal : journals) {
            append(journal);
            assertFalse(watch.await(0), "the frame is not durable");
            final Thread sleeper = startSleeper(() -> {
                while (!watch.await(HOUR_NS)) {
                    // a system without futex_waitv polls
                }
            });
            journal.force();
            sleeper.join();
        }
        append(journals.getLast());
        journals.getLast().force();
        assertTrue(watch.await(HOUR_NS), "a change before the call");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldWakeAReader(final boolean isCopy) throws Exception {
        final FrameJournal journal = create(isCopy);
        final Thread sleeper = startSleeper(() -> controls.getFirst().awaitReadable(0, HOUR_NS));
        append(journal);
        if (!isCopy) {
            journal.force();
        }
        sleeper.join();
        controls.getFirst().awaitReadable(0, HOUR_NS); // returns at once
    }

    @Test
    void shouldWakeAWriterWhenAnySiteHasMoreFrames() throws Exception {
        final JournalControl source = create(false).control();
        final PeerStatus first = source.peer("first");
        final PeerStatus second = source.peer("second");
        first.durable(1, 1);
        final Thread sleeper = startSleeper(() -> controls.getFirst().awaitReplicated(2, 0, HOUR_NS));
        second.durable(1, 1);
        sleeper.join();
        controls.getFirst().awaitReplicated(2, 0, HOUR_NS); // returns at once
    }
}
