package io.venation.link.model;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.agrona.collections.LongHashSet;

/** Searches the states of a model. Two states with the same fingerprint of 64 bits count as one. */
final class Search {
    static final int ARBITER = -1;

    static final String NO_HEALING = "the group does not heal";

    private static final int WALK_LENGTH = 200;
    private static final int MOOD_LENGTH = 20;
    private static final int HEALING_LIMIT = 2_000;

    enum Kind {
        /** A healthy site takes such a step sooner or later. */
        PROGRESS,
        LOAD,
        /** A fault, or a decision that only a wrong suspicion justifies. */
        FAULT
    }

    private record Step<G>(Kind kind, String what, int site, Consumer<G> change) {}

    /** Collects the steps that a state allows. */
    static final class Steps<G> {
        private final List<Step<G>> all = new ArrayList<>();
        private final boolean ignoresBounds;

        private Steps(final boolean ignoresBounds) {
            this.ignoresBounds = ignoresBounds;
        }

        /** Adds a step. Its change gets a copy of the state. */
        void add(final Kind kind, final String what, final int site, final Consumer<G> change) {
            all.add(new Step<>(kind, what, site, change));
        }

        boolean ignoresBounds() {
            return ignoresBounds;
        }
    }

    /** The last step to a state. The path to the first state is null. */
    private record Path(Path before, String what, int site) {}

    private record Node<G>(G state, Path path) {}

    /**
     * The result of a search.
     *
     * @param failure has the broken invariant and the steps to it, or is null.
     */
    record Result(long stateCount, String failure) {}

    private Search() {}

    /** Visits all states. */
    static <G extends Group<G>> Result all(final G first) {
        final LongHashSet seen = new LongHashSet();
        final Deque<Node<G>> open = new ArrayDeque<>(List.of(new Node<>(first, null)));
        seen.add(first.fingerprint());
        while (!open.isEmpty()) {
            final Node<G> node = open.removeLast();
            for (final Step<G> step : stepsOf(node.state, false)) {
                final Node<G> next = take(node, step);
                final String violation = next.state.violation();
                if (violation != null) {
                    return new Result(seen.size(), describe(violation, next.path));
                }
                if (seen.add(next.state.fingerprint())) {
                    open.addLast(next);
                }
            }
        }
        return new Result(seen.size(), null);
    }

    /** Takes random steps, which reach deeper than {@link #all}. Then the faults end, and the group must heal. */
    static <G extends Group<G>> Result walk(final G first, final long seed) {
        final SplittableRandom random = new SplittableRandom(seed);
        final int length = 1 + random.nextInt(WALK_LENGTH);
        long mood = random.nextLong();
        Node<G> node = new Node<>(first, null);
        for (int count = 0; count < length + HEALING_LIMIT; count++) {
            final boolean heals = count >= length;
            if (heals && node.state.isHealthy()) {
                return new Result(count, null);
            }
            mood = random.nextInt(heals ? 1 : MOOD_LENGTH) == 0 ? random.nextLong() : mood;
            final List<Step<G>> steps = stepsOf(node.state, heals);
            steps.removeIf(step -> heals && step.kind != Kind.PROGRESS);
            if (steps.isEmpty()) {
                break;
            }
            node = take(node, choose(steps, mood, random));
            final String violation = node.state.violation();
            if (violation != null) {
                return new Result(count, describe(violation, node.path));
            }
        }
        return new Result(length + HEALING_LIMIT, describe(NO_HEALING, node.path));
    }

    /** A mood makes some sites and some kinds of steps slow, as a partition or a stalled disk does. Equal chances would hardly do that. */
    private static <G> Step<G> choose(final List<Step<G>> steps, final long mood, final SplittableRandom random) {
        Step<G> fastest = null;
        double shortest = Double.MAX_VALUE;
        for (final Step<G> step : steps) {
            final long slowness = (mix(mood, step.site) & 1) * 4
                    + (mix(mood, step.what.hashCode()) & 1) * 4
                    + (step.kind == Kind.PROGRESS ? 0 : 3);
            final double time = random.nextExponential() * (1 << slowness);
            if (time < shortest) {
                shortest = time;
                fastest = step;
            }
        }
        return fastest;
    }

    private static <G extends Group<G>> List<Step<G>> stepsOf(final G state, final boolean ignoresBounds) {
        final Steps<G> steps = new Steps<>(ignoresBounds);
        state.addSteps(steps);
        return steps.all;
    }

    private static <G extends Group<G>> Node<G> take(final Node<G> node, final Step<G> step) {
        final G next = node.state.copy();
        step.change.accept(next);
        next.settle();
        return new Node<>(next, new Path(node.path, step.what, step.site));
    }

    private static String describe(final String violation, final Path last) {
        final Deque<String> steps = new ArrayDeque<>();
        for (Path path = last; path != null; path = path.before) {
            steps.addFirst(name(path.site) + " " + path.what);
        }
        return violation + " after: " + String.join(", ", steps);
    }

    static String name(final int site) {
        return site == ARBITER ? "the arbiter" : Character.toString('A' + site);
    }

    /** Adds a value to a fingerprint. */
    static long mix(final long hash, final long value) {
        long bits = (hash ^ (hash >>> 31)) * 0x9E3779B97F4A7C15L + value;
        bits = (bits ^ (bits >>> 32)) * 0xD6E8FEB86659FD93L;
        return bits ^ (bits >>> 29);
    }
}
