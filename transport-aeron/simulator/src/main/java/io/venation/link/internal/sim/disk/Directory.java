package io.venation.link.internal.sim.disk;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** The cached and the durable names of a directory, and the changes that lead from the durable to the cached ones. */
final class Directory extends Node {
    final TreeMap<String, Node> entries = new TreeMap<>();
    private final TreeMap<String, Node> durable = new TreeMap<>();
    private final ArrayDeque<Change> changes = new ArrayDeque<>();

    /** A name in a directory. */
    record Entry(Directory directory, String name) {
        Node node() {
            return directory.entries.get(name);
        }
    }

    /** A creation has no source, and a deletion has no target. A rename is atomic, also between two directories. */
    private record Change(long order, Entry source, Entry target, Node node, List<Directory> directories) {}

    Directory(final long number) {
        super(number);
    }

    /** Moves a node between two names, of which one can be null. The order must increase with each call. */
    static void change(final long order, final Entry source, final Entry target, final Node node, final long nowMs) {
        final List<Directory> directories = Stream.of(source, target)
                .filter(Objects::nonNull)
                .map(Entry::directory)
                .distinct()
                .toList();
        final Change change = new Change(order, source, target, node, directories);
        apply(change, directory -> directory.entries);
        for (final Directory directory : directories) {
            directory.changes.add(change);
            directory.modifiedMs = nowMs;
        }
    }

    private static void apply(final Change change, final Function<Directory, Map<String, Node>> names) {
        if (change.source != null) {
            names.apply(change.source.directory).remove(change.source.name);
        }
        if (change.target != null) {
            names.apply(change.target.directory).put(change.target.name, change.node);
        }
    }

    /** Returns the durable node of a name, or null if a loss of power can remove the name. */
    Node certain(final String name) {
        final Entry entry = new Entry(this, name);
        return changes.stream().anyMatch(change -> entry.equals(change.source)) ? null : durable.get(name);
    }

    private void forceBefore(final long order) {
        while (!changes.isEmpty() && changes.peek().order < order) {
            final Change change = changes.peek();
            for (final Directory directory : change.directories) {
                directory.forceBefore(change.order);
                directory.changes.remove();
            }
            apply(change, directory -> directory.durable);
        }
    }

    @Override
    void force() {
        forceBefore(Long.MAX_VALUE);
    }

    @Override
    void forcePart(final RandomGenerator random) {
        for (int count = changes.isEmpty() ? 0 : random.nextInt(changes.size() + 1); count > 0; count--) {
            forceBefore(changes.element().order + 1);
        }
    }

    @Override
    void revert() {
        changes.clear();
        entries.clear();
        entries.putAll(durable);
    }
}
