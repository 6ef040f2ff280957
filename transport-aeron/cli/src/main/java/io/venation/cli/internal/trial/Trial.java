package io.venation.cli.internal.trial;

import io.venation.cli.internal.http.PageServer;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.Signals;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.agrona.IoUtil;

/** A scenario of {@code venation try}: nodes in processes of their own, and commands that break them. One thread. */
public abstract class Trial implements AutoCloseable {
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(50);
    /** Time between two faults of an audit. */
    private static final long SHORTEST_PAUSE_MS = 200;

    private static final long LONGEST_PAUSE_MS = 1_500;
    private static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(5);

    private final Console console;
    private final boolean isQuiet;
    private final CutNetwork network;
    private final Path directory;
    private final List<TriedNode> nodes;
    private int faultCount;
    private boolean isCut;
    private boolean isDeletedOnClose;

    /** {@link #await} checks it until it is met. */
    @FunctionalInterface
    interface Condition {
        boolean isMet() throws IOException;
    }

    /**
     * Creates the directories of the nodes.
     *
     * @param isQuiet whether to print nothing.
     * @param network connects the nodes. This object closes it.
     * @param count   of nodes.
     */
    Trial(final Console console, final boolean isQuiet, final CutNetwork network, final int count) throws IOException {
        this.console = console;
        this.isQuiet = isQuiet;
        this.network = network;
        directory = Files.createTempDirectory("venation-try-");
        nodes = IntStream.rangeClosed(1, count)
                .mapToObj(number ->
                        new TriedNode(number, directory.resolve(String.valueOf(number)), network.listen(number)))
                .toList();
    }

    /** Starts all processes together, and waits until they have found each other. */
    public abstract void start() throws IOException;

    /** Starts the process of a node, and returns at once. Only node 1 has a page. */
    final void start(final TriedNode node, final String joinLine) throws IOException {
        node.start(address(node), node.number() == 1 ? PageServer.DEFAULT_PORT : 0, joinLine, options());
    }

    /** Returns more options of {@code venation node start}. */
    String[] options() {
        return new String[0];
    }

    /** Starts all processes. Node 1 founds the network, and the others join it. */
    final void startAll() throws IOException {
        final TriedNode first = nodes.getFirst();
        first.directory().address(address(first));
        final String joinLine = joinLine(first);
        for (final TriedNode node : nodes) {
            start(node, node == first ? null : joinLine);
        }
    }

    /** Returns a line with which new nodes join a node. */
    final String joinLine(final TriedNode inviter) throws IOException {
        return inviter.directory()
                .invite(System.currentTimeMillis() + TimeUnit.HOURS.toMillis(1))
                .line();
    }

    /**
     * Injects faults, and checks the result.
     *
     * @return the first failure in one line, or null.
     */
    public abstract String audit(long seed, Duration duration) throws IOException;

    /** Returns what the nodes have done during the {@link #audit}: a plural noun, and a number. */
    public abstract Map.Entry<String, Integer> work();

    /** Returns the disk faults, or null if the scenario has none. */
    public DiskFaults diskFaults() {
        return null;
    }

    /** Runs a command that only this scenario has. Returns false if it has none with this name. */
    abstract boolean run(String name, String argument) throws IOException;

    /** Returns the names of all commands, for a message. */
    abstract String commandNames();

    /** Ends the process of a node, and reports the effect. */
    abstract void kill(TriedNode node) throws IOException;

    /** Runs the command {@code kill}. */
    void kill(final String target) throws IOException {
        kill(node(target, TriedNode::isRunning, "does not run"));
    }

    /** Reports the effect of a {@link #restart} that the user wants. */
    void onRestart(final TriedNode node) throws IOException {
        // the other nodes notice it
    }

    /** Reports the effect of a {@link #heal} that the user wants. */
    void onHeal() throws IOException {
        // the nodes find each other
    }

    /**
     * Runs one command.
     *
     * @throws IllegalArgumentException if it is invalid.
     */
    public final void run(final String line) throws IOException {
        final String[] words = line.split("\\s+", 2);
        final String argument = words.length < 2 ? "" : words[1];
        switch (words[0]) {
            case "" -> {}
            case "kill" -> kill(argument);
            case "start" -> {
                final TriedNode node = node(argument, each -> !each.isRunning() && !each.isStopped(), "runs already");
                restart(node);
                onRestart(node);
            }
            case "stop" -> pause(node(argument, TriedNode::isRunning, "does not run"), true);
            case "cont" -> pause(node(argument, TriedNode::isStopped, "is not stopped"), false);
            case "cut" -> cut(argument);
            case "heal" -> {
                heal();
                onHeal();
            }
            default -> {
                if (words[0].equals("damage") && diskFaults() != null) {
                    diskFaults().run(argument);
                } else if (!run(words[0], argument)) {
                    throw new IllegalArgumentException(words[0] + ": unknown command. Use " + commandNames());
                }
            }
        }
    }

    final TriedNode node(final String number) {
        return nodes.stream()
                .filter(node -> String.valueOf(node.number()).equals(number))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "'" + number + "': must be the number of a node, from 1 to " + nodes.size()));
    }

    private TriedNode node(final String number, final Predicate<TriedNode> property, final String problem) {
        final TriedNode node = node(number);
        if (!property.test(node)) {
            throw new IllegalArgumentException("node " + number + " " + problem);
        }
        return node;
    }

    /** Returns the address at which the other nodes reach a node. */
    final String address(final TriedNode node) {
        return network.address(node.number());
    }

    private void cut(final String groups) {
        final String[] sides = groups.split("\\|", -1);
        if (sides.length != 2) {
            throw new IllegalArgumentException("cut: name two groups of nodes, for example: cut 1 2 | 4 5");
        }
        cut(group(sides[0]), group(sides[1]));
    }

    private List<Integer> group(final String text) {
        return Arrays.stream(text.strip().split("\\s+"))
                .map(number -> node(number).number())
                .toList();
    }

    final void cut(final List<Integer> one, final List<Integer> other) {
        faultCount++;
        isCut = true;
        network.cut(one, other);
        print("no bytes pass between " + one + " and " + other);
    }

    /** Cuts some nodes off from the others. */
    final void cut(final Random random) {
        final List<Integer> numbers =
                new ArrayList<>(nodes.stream().map(TriedNode::number).toList());
        Collections.shuffle(numbers, random);
        final int size = 1 + random.nextInt(numbers.size() - 1);
        cut(numbers.subList(0, size), numbers.subList(size, numbers.size()));
    }

    final boolean isCut() {
        return isCut;
    }

    final void heal() {
        isCut = false;
        network.heal();
        print("all lines work");
    }

    final void killNow(final TriedNode node) {
        faultCount++;
        node.kill();
    }

    final void restart(final TriedNode node) throws IOException {
        start(node, null);
        print("node " + node.number() + " starts");
    }

    final void pause(final TriedNode node, final boolean stops) throws IOException {
        faultCount += stops ? 1 : 0;
        node.pause(stops);
        print("node " + node.number() + (stops ? " is stopped" : " continues"));
    }

    final void fill(final TriedNode node, final boolean fills) throws IOException {
        faultCount += fills ? 1 : 0;
        node.fill(fills);
        print("the disk of node " + node.number() + (fills ? " is full" : " has space again"));
    }

    /** Starts or continues all processes that do not run. Their disks have space again. */
    final void restartAll() throws IOException {
        for (final TriedNode node : nodes) {
            if (node.isFull()) {
                fill(node, false);
                if (!node.hasStarted()) { // its start may have failed, so that it ends soon
                    node.kill();
                }
            }
            if (node.isStopped()) {
                pause(node, false);
            } else if (!node.isRunning()) {
                restart(node);
            }
        }
    }

    /**
     * Waits until clients have more answers. If there are none for some seconds, the next fault is due anyway.
     *
     * @param answerCount returns the number of all answers.
     * @param added       number of answers to wait for.
     */
    final void letClientsWork(final Random random, final IntSupplier answerCount, final int added) {
        final long startNs = System.nanoTime();
        final int target = answerCount.getAsInt() + added;
        Signals.pause(TimeUnit.MILLISECONDS.toNanos(random.nextLong(SHORTEST_PAUSE_MS, LONGEST_PAUSE_MS)));
        while (answerCount.getAsInt() < target && System.nanoTime() - startNs < SILENCE_NS) {
            Signals.require();
            Signals.pause(TimeUnit.MILLISECONDS.toNanos(SHORTEST_PAUSE_MS));
        }
        Signals.require();
    }

    /** Waits until a condition is met. Fails if a process ends by itself, or if it takes too long. */
    final void await(final String description, final long patienceNs, final Condition condition) throws IOException {
        final long startNs = System.nanoTime();
        while (!condition.isMet()) {
            if (System.nanoTime() - startNs > patienceNs) {
                throw new CommandFailure("after " + TimeUnit.NANOSECONDS.toSeconds(patienceNs)
                        + " s, it is still not true that " + description + ". Logs: " + directory);
            }
            requireAlive();
            Signals.pause(POLL_NS);
            Signals.require();
        }
    }

    /** Fails if a process has ended by itself. */
    final void requireAlive() throws IOException {
        for (final TriedNode node : nodes) {
            node.requireAlive();
        }
    }

    final void print(final String text) {
        if (!isQuiet) {
            console.line(text);
        }
    }

    public final Path directory() {
        return directory;
    }

    final List<TriedNode> nodes() {
        return nodes;
    }

    final List<TriedNode> running() {
        return nodes.stream().filter(TriedNode::isRunning).toList();
    }

    final void countFault() {
        faultCount++;
    }

    public final int faultCount() {
        return faultCount;
    }

    /** Returns a file for a proof, whose name contains a text. */
    final Path proof(final String text) {
        return directory.resolve(text.replaceAll("[^A-Za-z0-9]+", "-") + ".proof");
    }

    /** Deletes the directories of the nodes when the processes have ended. The proofs stay. */
    public final void deleteOnClose() {
        isDeletedOnClose = true;
    }

    /** Ends all processes. */
    @Override
    public void close() {
        network.close();
        nodes.forEach(TriedNode::close);
        if (isDeletedOnClose || Signals.isRequested()) {
            nodes.forEach(node -> IoUtil.delete(
                    directory.resolve(String.valueOf(node.number())).toFile(), true));
            directory.toFile().delete(); // fails if it contains proofs
        }
    }
}
