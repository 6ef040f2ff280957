package io.venation.cli.internal.trial;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Finds wrong answers of a ledger to several clients that change and read one map. Each answer names its place in the order of all
 * commands. So one pass over the answers repeats them on a simple map, and compares the results.
 *
 * <p>A command without an answer can have taken effect at any time since its start, at most once, or never. The pass applies it
 * only if it explains a later result. Each command puts another value, so the value names the command.
 */
final class MapHistory {
    /** Index of a read, which has seen all commands of its height. */
    static final int READ = Integer.MAX_VALUE;

    /**
     * A command or a read.
     *
     * @param key           that it changes or reads.
     * @param value         to put; null for a read.
     * @param isConditional whether the result depends on the current value. That of a read does.
     * @param expected      the current value under the condition; null if there must be none.
     * @param startNs       when the client has sent it.
     * @param endNs         when the client had the answer.
     * @param height        of the answer; 0 if there was none.
     * @param index         of the answer, or {@link #READ}.
     * @param isMet         whether the condition was met, if there was an answer.
     */
    record Event(
            String key,
            String value,
            boolean isConditional,
            String expected,
            long startNs,
            long endNs,
            long height,
            int index,
            boolean isMet) {
        private String describe() {
            return (value == null ? "a read of " + key : "the command that puts " + value + " to " + key)
                    + (height == 0 ? " without an answer" : " at height " + height);
        }
    }

    private final Map<String, String> map = new HashMap<>();
    /** By value: the commands without an answer that have not been applied. */
    private final Map<String, Event> unanswered = new HashMap<>();

    /** The applied event that has started last, or null. */
    private Event latest;

    private MapHistory() {}

    /**
     * Checks the answers.
     *
     * @param events of all clients, in any order.
     * @return the first wrong one, in one line for the user; null if all are right.
     */
    static String firstWrong(final List<Event> events) {
        final MapHistory history = new MapHistory();
        final List<Event> answered = new ArrayList<>();
        for (final Event event : events) {
            if (event.height > 0) {
                answered.add(event);
            } else {
                history.unanswered.put(event.value, event);
            }
        }
        answered.sort(Comparator.comparingLong(Event::height)
                .thenComparingInt(Event::index)
                .thenComparingLong(Event::startNs));
        Event last = null;
        for (final Event event : answered) {
            if (last != null && event.index != READ && event.height == last.height && event.index == last.index) {
                return event.describe() + " has the same place as " + last.describe();
            }
            final String problem = history.apply(event);
            if (problem != null) {
                return problem;
            }
            last = event;
        }
        return null;
    }

    private String apply(final Event event) {
        final String current = map.get(event.key);
        if (!isExplained(event)) {
            return event.describe() + (event.isMet ? " found " : " did not find ") + describe(event.expected)
                    + ", but the commands before it left " + describe(current);
        }
        if (latest != null && event.endNs < latest.startNs) {
            return event.describe() + " was ordered after " + latest.describe()
                    + ", although it had its answer before that one was sent";
        }
        pass(event, event.isMet && event.value != null);
        return null;
    }

    private static String describe(final String value) {
        return value == null ? "no value" : value;
    }

    private void pass(final Event event, final boolean isChange) {
        if (isChange) {
            map.put(event.key, event.value);
        }
        if (latest == null || event.startNs > latest.startNs) {
            latest = event;
        }
    }

    private boolean isExplained(final Event event) {
        if (!event.isConditional) {
            return event.isMet;
        }
        return event.isMet
                ? reach(event.key, event.expected)
                : !Objects.equals(map.get(event.key), event.expected)
                        || unanswered.values().stream().anyMatch(other -> other.key.equals(event.key));
    }

    /** Applies commands without an answer, if the key can get a value in this way. */
    private boolean reach(final String key, final String value) {
        if (Objects.equals(map.get(key), value)) {
            return true;
        }
        final Event writer = unanswered.remove(value);
        if (writer == null || !writer.key.equals(key) || writer.isConditional && !reach(key, writer.expected)) {
            return false;
        }
        pass(writer, true);
        return true;
    }
}
