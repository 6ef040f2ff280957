package io.venation.file.internal.target;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Collects sealed files, so that one sync makes many of them durable. One thread adds files, and another one takes them. */
public final class RenameBatches<T> {
    private static final int FILE_LIMIT = 8_192;
    /** Each directory of a waiting file needs a file descriptor. */
    private static final int DIRECTORY_LIMIT = 192;

    private static final long DELAY_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private List<T> files = new ArrayList<>();
    private DirectoryHandle lastDirectory;
    private int directoryCount;
    private boolean isUrgent;
    private volatile boolean isFull;

    public boolean hasRoom() {
        return !isFull;
    }

    /** Returns true for the first file of a batch. One call of {@link #take} must follow then. */
    public synchronized boolean add(final T file, final DirectoryHandle directory) {
        if (files.isEmpty() || !directory.equals(lastDirectory)) {
            lastDirectory = directory;
            directoryCount++;
        }
        files.add(file);
        if (files.size() >= FILE_LIMIT || directoryCount >= DIRECTORY_LIMIT) {
            isFull = true;
            hurry();
        }
        return files.size() == 1;
    }

    /** Ends the wait for more files. */
    public synchronized void hurry() {
        isUrgent = !files.isEmpty();
        notifyAll();
    }

    /** Waits a moment for more files, and returns the batch. */
    public synchronized List<T> take() {
        final long deadlineNs = System.nanoTime() + DELAY_NS;
        try {
            while (!isUrgent && deadlineNs - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, deadlineNs - System.nanoTime());
            }
        } catch (final InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        final List<T> batch = files;
        files = new ArrayList<>();
        directoryCount = 0;
        isUrgent = false;
        isFull = false;
        return batch;
    }
}
