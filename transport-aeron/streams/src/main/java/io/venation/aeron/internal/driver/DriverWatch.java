package io.venation.aeron.internal.driver;

import io.aeron.CncFileDescriptor;
import io.venation.aeron.internal.TermMemory;
import io.venation.internal.Loops;
import io.venation.tuning.internal.HostFacts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.NanoClock;

/**
 * Finds out that a driver can no longer work, and reports it once. Such a driver raises no error by itself, or only one for each new stream.
 *
 * <ul>
 *   <li>Its files are gone. For example, systemd removes a user's files from {@code /dev/shm} at the logout.
 *   <li>One of its threads has hung or ended.
 *   <li>Other programs have filled its file system. A new driver would use the temporary directory instead.
 * </ul>
 *
 * <p>It checks once a second, with three calls of {@code stat}. It counts checks instead of time, so a pause of the process is no failure.
 */
final class DriverWatch {
    static final int PATIENCE_CHECKS = 30;

    /** Less than the 10 s after which a client gives up its driver. */
    private static final int STALL_CHECKS = 5;

    private static final long CHECK_NS = TimeUnit.SECONDS.toNanos(1);

    /** Learns of the failure. */
    interface Listener {
        /** Receives the cause, and whether the streams that are open still work. */
        void onFailure(IOException cause, boolean keepsStreams);
    }

    private final Path directory;
    private final Object controlFile;
    private final List<NanoClock> turnClocks;
    private final long[] turnsNs;
    private final int[] stalledCounts;
    private final long wantedBytes;
    private final Listener listener;
    private final AtomicBoolean isOver = new AtomicBoolean();
    private final Thread thread =
            Thread.ofPlatform().daemon().name("venation-driver-watch").unstarted(Loops.lasting(this::run));

    private volatile boolean isStalled;
    private long checkedNs = System.nanoTime();
    private long refusalCount = TermMemory.refusalCount();
    /** Checks since the first stream that found the file system full; 0 while there is room. */
    private int fullCount;

    /**
     * Creates the watch of a running driver.
     *
     * @param turnClocks  each returns the time of the last turn of one part of the driver.
     * @param wantedBytes of the file system that must be free or belong to this driver; 0 if a new driver would have no other place.
     */
    DriverWatch(
            final Path directory, final List<NanoClock> turnClocks, final long wantedBytes, final Listener listener) {
        this.directory = directory;
        this.turnClocks = turnClocks;
        this.wantedBytes = wantedBytes;
        this.listener = listener;
        controlFile = controlFile();
        turnsNs = new long[turnClocks.size()];
        stalledCounts = new int[turnClocks.size()];
    }

    void start() {
        thread.start();
    }

    private void run() {
        while (!isOver.get()) {
            poll();
            LockSupport.parkNanos(CHECK_NS);
        }
    }

    /** Runs a check if one is due. A driver without threads calls this in each turn. Returns no work. */
    int poll() {
        if (System.nanoTime() - checkedNs >= CHECK_NS && !isOver.get()) {
            checkedNs = System.nanoTime();
            check();
        }
        return 0;
    }

    void check() {
        if (!hasFiles()) {
            fail(
                    directory + ": the files of the media driver were removed. Start the process again. If systemd"
                            + " removes them at a logout, run it as a system user, or set RemoveIPC=no in logind.conf",
                    false);
        } else if (countStalls() >= PATIENCE_CHECKS) {
            fail(
                    "a thread of the media driver has not run for " + PATIENCE_CHECKS + " s. Start the process again",
                    false);
        } else if (staysFull()) {
            fail(
                    directory + ": its file system is full, and has had no room for a stream for " + PATIENCE_CHECKS
                            + " s. Free " + HostFacts.size(wantedBytes) + " there, or start the process again",
                    true);
        }
    }

    private void fail(final String problem, final boolean keepsStreams) {
        final IOException cause = new IOException(problem);
        if (!isOver.getAndSet(true)) {
            listener.onFailure(cause, keepsStreams);
        }
    }

    private boolean hasFiles() {
        return controlFile != null
                && controlFile.equals(controlFile())
                && Files.isDirectory(directory.resolve(TermMemory.IMAGES))
                && Files.isDirectory(directory.resolve(TermMemory.PUBLICATIONS));
    }

    /** Returns the identity of the control file, or null if it is missing. */
    private Object controlFile() {
        try {
            final Path file = directory.resolve(CncFileDescriptor.CNC_FILE);
            return Objects.requireNonNullElse(
                    Files.readAttributes(file, BasicFileAttributes.class).fileKey(), file);
        } catch (final IOException _) {
            return null;
        }
    }

    /** Returns the number of checks since the last turn of the slowest part. */
    private int countStalls() {
        int longest = 0;
        for (int i = 0; i < turnsNs.length; i++) {
            final long turnNs = turnClocks.get(i).nanoTime();
            stalledCounts[i] = turnNs == turnsNs[i] ? stalledCounts[i] + 1 : 0;
            turnsNs[i] = turnNs;
            longest = Math.max(longest, stalledCounts[i]);
        }
        isStalled = longest >= STALL_CHECKS;
        return longest;
    }

    /** The driver's own streams are no reason, because their memory returns when they end. */
    private boolean staysFull() {
        final long earlierCount = refusalCount;
        refusalCount = TermMemory.refusalCount();
        final boolean hasRefused = refusalCount != earlierCount;
        if (hasRefused || fullCount > 0) {
            final File folder = directory.toFile();
            fullCount = folder.getUsableSpace() + length(folder) < wantedBytes ? fullCount + 1 : 0;
        }
        return hasRefused && fullCount > PATIENCE_CHECKS;
    }

    private static long length(final File file) {
        long length = file.length();
        for (final File child : Objects.requireNonNullElse(file.listFiles(), new File[0])) {
            length += length(child);
        }
        return length;
    }

    /** Returns whether a thread of the driver may never end. */
    boolean isStalled() {
        return isStalled;
    }

    /** Ends the checks. It does not wait for the listener, which can close the driver. */
    void stop() throws InterruptedException {
        if (!isOver.getAndSet(true)) {
            LockSupport.unpark(thread);
            thread.join();
        }
    }
}
