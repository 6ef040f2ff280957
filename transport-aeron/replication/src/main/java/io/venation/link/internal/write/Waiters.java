package io.venation.link.internal.write;

import java.util.Arrays;
import java.util.concurrent.locks.LockSupport;

/**
 * Lists the threads that wait for tickets, so that an acknowledgement wakes only those that it concerns. Any thread. Allocates only if more
 * threads wait than ever before.
 */
final class Waiters {
    private static final int FIRST_CAPACITY = 16;

    /** In ascending order, from {@link #head} to {@link #end}. */
    private long[] tickets = new long[FIRST_CAPACITY];

    private Thread[] threads = new Thread[FIRST_CAPACITY];
    private int head;
    private int end;
    /** Lets a thread see without the lock that it need not wake another. */
    private volatile long lowestTicket = Long.MAX_VALUE;
    /** The thread with that ticket, or null. */
    private volatile Thread first;

    /** Adds the calling thread. */
    synchronized void add(final long ticket) {
        if (end == tickets.length) {
            makeRoom();
        }
        int index = end++;
        for (; index > head && tickets[index - 1] > ticket; index--) {
            tickets[index] = tickets[index - 1];
            threads[index] = threads[index - 1];
        }
        tickets[index] = ticket;
        threads[index] = Thread.currentThread();
        lowestTicket = tickets[head];
        first = threads[head];
    }

    private void makeRoom() {
        final int count = end - head;
        if (count > tickets.length / 2) {
            tickets = Arrays.copyOf(tickets, 2 * tickets.length);
            threads = Arrays.copyOf(threads, tickets.length);
        }
        System.arraycopy(tickets, head, tickets, 0, count);
        System.arraycopy(threads, head, threads, 0, count);
        Arrays.fill(threads, count, end, null);
        head = 0;
        end = count;
    }

    /** Removes the calling thread, if it is still listed for a ticket. */
    synchronized void remove(final long ticket) {
        for (int i = head; i < end && tickets[i] <= ticket; i++) {
            if (tickets[i] == ticket && threads[i].equals(Thread.currentThread())) {
                System.arraycopy(tickets, head, tickets, head + 1, i - head);
                System.arraycopy(threads, head, threads, head + 1, i - head);
                removeHead();
                return;
            }
        }
    }

    private Thread removeHead() {
        final Thread thread = threads[head];
        threads[head++] = null;
        lowestTicket = head < end ? tickets[head] : Long.MAX_VALUE;
        first = head < end ? threads[head] : null;
        return thread;
    }

    /** Removes and wakes the threads whose tickets are not higher than one. */
    void wakeUpTo(final long ticket) {
        for (Thread thread = take(ticket); thread != null; thread = take(ticket)) {
            if (!thread.equals(Thread.currentThread())) {
                LockSupport.unpark(thread); // without the lock, because that thread can take the core
            }
        }
    }

    private Thread take(final long ticket) {
        if (lowestTicket > ticket) {
            return null;
        }
        synchronized (this) {
            return head < end && tickets[head] <= ticket ? removeHead() : null;
        }
    }

    /** Wakes the thread with the lowest ticket, without the lock. It stays listed. Returns false if no thread waits. */
    boolean wakeFirst() {
        final Thread thread = first;
        LockSupport.unpark(thread);
        return thread != null;
    }

    /** Wakes the thread that has the longest wait before it, if there is one. It stays listed. */
    void wakeLast() {
        final Thread thread;
        synchronized (this) {
            thread = head < end ? threads[end - 1] : null;
        }
        LockSupport.unpark(thread);
    }
}
