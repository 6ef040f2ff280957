package io.venation.sim.internal;

import java.util.Arrays;

/**
 * Sorts the events of a {@link World} by their time, then by the order in which they were added. It is a heap with four children
 * for each parent. The times are in an array of their own, because a {@code PriorityQueue} took a sixth of the time of a simulation.
 */
final class EventQueue {
    private static final int CHILD_COUNT = 4;

    /** An action of a node, or of the world if the node is null. */
    record Event(long order, SimulatedNode node, Runnable action) {}

    private long[] timesNs = new long[256];
    private Event[] events = new Event[timesNs.length];
    private int size;
    private long addedCount;

    /** Returns the time of the first event, or {@code Long.MAX_VALUE} if there is none. */
    long firstNs() {
        return size == 0 ? Long.MAX_VALUE : timesNs[0];
    }

    void add(final long timeNs, final SimulatedNode node, final Runnable action) {
        if (size == events.length) {
            timesNs = Arrays.copyOf(timesNs, 2 * size);
            events = Arrays.copyOf(events, 2 * size);
        }
        int index = size++;
        while (index > 0 && timeNs < timesNs[(index - 1) / CHILD_COUNT]) {
            move((index - 1) / CHILD_COUNT, index);
            index = (index - 1) / CHILD_COUNT;
        }
        timesNs[index] = timeNs;
        events[index] = new Event(addedCount++, node, action);
    }

    /** Removes the first event. There must be one. */
    Event remove() {
        final Event first = events[0];
        final int last = --size;
        int index = 0;
        while (CHILD_COUNT * index + 1 < size) {
            final int firstChild = CHILD_COUNT * index + 1;
            int earliest = firstChild;
            for (int child = firstChild + 1; child < Math.min(firstChild + CHILD_COUNT, size); child++) {
                earliest = isBefore(child, earliest) ? child : earliest;
            }
            if (isBefore(last, earliest)) {
                break;
            }
            move(earliest, index);
            index = earliest;
        }
        move(last, index);
        events[last] = null;
        return first;
    }

    private boolean isBefore(final int one, final int other) {
        return timesNs[one] == timesNs[other] ? events[one].order < events[other].order : timesNs[one] < timesNs[other];
    }

    private void move(final int from, final int to) {
        timesNs[to] = timesNs[from];
        events[to] = events[from];
    }
}
