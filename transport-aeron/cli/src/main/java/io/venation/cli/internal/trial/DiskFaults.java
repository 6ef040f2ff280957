package io.venation.cli.internal.trial;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** Damages the files of one node of a trial at a time, and waits until the node is healthy again. One thread. */
public final class DiskFaults {
    /** Most files per restart if the user wants a number of faults, and otherwise. */
    private static final int DENSE_FILE_LIMIT = 8;

    private static final int FILE_LIMIT = 2;
    /** Without a wanted number, new faults begin in this part of an audit. */
    private static final int DURATION_DIVISOR = 4;

    private final LedgerTrial trial;
    /** Null if the time decides. */
    private Integer wantedCount;

    private int count;
    private int haltCount;

    DiskFaults(final LedgerTrial trial) {
        this.trial = trial;
    }

    /** Sets the number of faults in the audit. */
    public void want(final int faultCount) {
        wantedCount = faultCount;
    }

    public int count() {
        return count;
    }

    /** Returns how often a node has halted and named a remedy. */
    public int haltCount() {
        return haltCount;
    }

    /** Returns whether an audit with this start and duration needs more disk faults. */
    boolean isDue(final long startNs, final Duration duration) {
        return wantedCount == null
                ? count == 0 || System.nanoTime() - startNs < duration.toNanos() / DURATION_DIVISOR
                : count < wantedCount;
    }

    /** Returns when the other faults of an audit end. They begin now, and get at least half of its duration. */
    static long endOfOthersNs(final long startNs, final Duration duration) {
        final long nowNs = System.nanoTime();
        return nowNs + Math.max(duration.toNanos() / 2, duration.toNanos() - (nowNs - startNs));
    }

    /**
     * Damages some files of a node. Often another member lags, so that the damaged node is one of the few with the latest commands.
     * Sometimes all nodes are killed, so that it can win an election.
     *
     * @param work waits until the clients have more answers.
     */
    void inject(final Random random, final Runnable work) throws IOException {
        final List<TriedNode> members = new ArrayList<>(trial.currentMembers());
        final List<TriedNode> candidates = random.nextBoolean() ? members : trial.nodes();
        final TriedNode node = candidates.get(random.nextInt(candidates.size()));
        members.remove(node);
        node.disk().backUp(random);
        work.run();
        if (random.nextBoolean()) {
            trial.pause(members.get(random.nextInt(members.size())), true);
            work.run();
        }
        final NodeRepair repair = new NodeRepair(trial);
        if (random.nextInt(4) == 0) {
            trial.nodes().forEach(trial::killNow);
            trial.print("all nodes are killed");
        } else {
            trial.killNow(node);
        }
        final int target = wantedCount == null
                ? count + 1 + random.nextInt(FILE_LIMIT)
                : Math.min(wantedCount, count + 1 + random.nextInt(DENSE_FILE_LIMIT));
        final List<Path> files = new ArrayList<>(node.disk().files());
        while (count < target && !files.isEmpty()) {
            files.remove(damage(node, files, anyFault(random), random));
        }
        restart(node, repair);
    }

    /** Runs the command {@code damage N [KIND [FILE]]}. */
    void run(final String argument) throws IOException {
        final String[] words = argument.strip().split("\\s+", 3);
        final TriedNode node = trial.node(words[0]);
        final Random random = new Random();
        final DiskFault fault = words.length > 1 ? DiskFault.parse(words[1]) : anyFault(random);
        final String name = words.length > 2 ? words[2] : "";
        LedgerTrial.require(
                !files(node, name).isEmpty(),
                name + ": no such file in " + node.directory().path());
        LedgerTrial.require(
                !trial.isCut() && trial.nodes().stream().allMatch(each -> each.isRunning() && !each.isLiar()),
                "damage: all nodes must run, reach each other and be honest, so that only a minority is faulty");
        node.disk().backUp(random);
        node.client().state(true); // a write, after which the copies are older
        final NodeRepair repair = new NodeRepair(trial);
        trial.killNow(node);
        if (damage(node, files(node, name), fault, random) == null) {
            trial.print("node " + node.number() + ": this fault changes no file");
        }
        restart(node, repair);
    }

    private static List<Path> files(final TriedNode node, final String name) {
        final Path selected = node.directory().path().resolve(name);
        return node.disk().files().stream()
                .filter(file -> file.startsWith(selected))
                .toList();
    }

    private static DiskFault anyFault(final Random random) {
        final List<DiskFault> faults = List.of(DiskFault.values());
        return faults.get(random.nextInt(faults.size()));
    }

    /** Damages one of the files, and returns it. Returns null if the fault would change none of them. */
    private Path damage(final TriedNode node, final List<Path> files, final DiskFault fault, final Random random)
            throws IOException {
        final List<Path> shuffled = new ArrayList<>(files);
        Collections.shuffle(shuffled, random);
        for (final Path file : shuffled) {
            final String effect = node.disk().damage(file, fault, random);
            if (effect != null) {
                count++;
                trial.countFault();
                trial.print("node " + node.number() + ": " + effect);
                node.note(effect);
                return file;
            }
        }
        return null;
    }

    private void restart(final TriedNode node, final NodeRepair repair) throws IOException {
        final long startNs = System.nanoTime();
        trial.restartAll();
        haltCount += repair.awaitHealth();
        trial.print("node %d is healthy after %.1f s".formatted(node.number(), (System.nanoTime() - startNs) / 1e9));
    }
}
