package io.venation.journal.internal;

import io.venation.journal.JournalControl;
import io.venation.nativehash.internal.Futex;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Lets a thread sleep until one of several journals has new durable frames. Their writers can be other processes. Without the native
 * library, or with several journals before Linux 5.16, it looks at them every millisecond.
 *
 * <p>One thread waits. Close the journals after it has ended. Allocates nothing after construction.
 */
public final class JournalWatch {
    /** The largest number of journals for one thread. */
    public static final int JOURNAL_LIMIT = Futex.WORD_LIMIT;

    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final List<JournalControl> journals;
    private final int[] words;
    private final Futex futex;

    /**
     * Starts to watch.
     *
     * @param journals 1..{@link #JOURNAL_LIMIT} control files.
     */
    public JournalWatch(final List<JournalControl> journals) {
        this.journals = List.copyOf(journals);
        futex = new Futex(journals.stream()
                .mapToLong(journal -> journal.hints.durable.wordAddress())
                .toArray());
        words = new int[journals.size()];
        takeChanges();
    }

    /**
     * Sleeps, unless a journal has changed since the last call. It can return early, but not because of an interrupt.
     *
     * @param timeoutNs longest sleep.
     * @return whether a durable position has changed.
     */
    public boolean await(final long timeoutNs) {
        if (!futex.await(timeoutNs)) {
            LockSupport.parkNanos(Math.min(timeoutNs, POLL_NS));
        }
        return takeChanges();
    }

    private boolean takeChanges() {
        boolean hasChanged = false;
        for (int i = 0; i < words.length; i++) {
            final int word = (int) journals.get(i).hints.durable.word();
            hasChanged |= word != words[i];
            words[i] = word;
            futex.expect(i, word);
        }
        return hasChanged;
    }

    /** Ends a running {@link #await}, but no later one. Any thread. */
    public void wake() {
        Futex.wake(journals.getFirst().hints.durable.wordAddress());
    }
}
