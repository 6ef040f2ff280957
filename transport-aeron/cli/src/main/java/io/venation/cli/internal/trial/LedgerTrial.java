package io.venation.cli.internal.trial;

import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.RawText;
import io.venation.host.NodeClient;
import io.venation.ledger.Epoch;
import io.venation.ledger.LedgerState;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.StateProof;
import io.venation.ledger.internal.MapProof;
import io.venation.nativehash.internal.ProcessDirectory;
import io.venation.security.NodeId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Runs the commands of {@code venation try ledger} on real processes. One thread. */
public class LedgerTrial extends Trial {
    public static final int MEMBER_COUNT = 3;

    private static final long PATIENCE_NS = TimeUnit.MINUTES.toNanos(3);
    /** Has a height like any other command, but changes nothing. */
    private static final byte[] EMPTY_COMMAND = {};

    private static final String PROOF_OPTION = "--proof";

    /** The last known members. */
    private List<TriedNode> members = List.of();

    @SuppressWarnings("this-escape") // the constructor only stores it
    private final DiskFaults diskFaults = new DiskFaults(this);

    private int commandCount;

    /**
     * Creates the directories of the nodes.
     *
     * @param count   of nodes, at least {@link #MEMBER_COUNT}.
     * @param port    first port of all nodes; 0 for any.
     * @param isQuiet whether to print nothing.
     */
    public LedgerTrial(final Console console, final int count, final int port, final boolean isQuiet)
            throws IOException {
        this(console, count, port, TriedNode.UDP_COUNT, isQuiet);
    }

    /** Does the same for nodes with another number of UDP ports. */
    LedgerTrial(final Console console, final int count, final int port, final int udpCount, final boolean isQuiet)
            throws IOException {
        super(console, isQuiet, new CutNetwork(count, port, udpCount), count);
    }

    @Override
    public Map.Entry<String, Integer> work() {
        return Map.entry("commands", commandCount());
    }

    /** Returns how many commands the clients of the {@link #audit} have submitted. */
    int commandCount() {
        return commandCount;
    }

    /** Returns the nodes that keep the ledger at first. */
    List<TriedNode> firstMembers() {
        return nodes().subList(0, memberCount());
    }

    @Override
    public void start() throws IOException {
        startLedger();
        final TriedNode first = nodes().getFirst();
        print("%d nodes; %s. %s".formatted(nodes().size(), members(first), first.page()));
    }

    /** Returns whom the members trust. */
    Epoch.Trust trust() {
        return Epoch.Trust.MEMBERS;
    }

    /** Returns how many nodes keep the ledger at first. */
    int memberCount() {
        return MEMBER_COUNT;
    }

    /** Starts all processes, and waits until each node can use the ledger. */
    final void startLedger() throws IOException {
        startAll();
        final TriedNode first = nodes().getFirst();
        final List<NodeId> members = new ArrayList<>();
        for (final TriedNode node : firstMembers()) {
            members.add(id(node));
        }
        await(memberCount() + " nodes keep the ledger", () -> {
            if (epoch(first).members().size() < memberCount()) {
                first.client().replaceMembers(members, trust());
            }
            return true;
        });
        for (final TriedNode node : nodes()) {
            awaitLedger(node);
        }
    }

    @Override
    String[] options() {
        return new String[] {"--ledger", "--members", "manual"};
    }

    /** Waits until a node can change the ledger and read its latest state. */
    final void awaitLedger(final TriedNode node) throws IOException {
        await(
                "node " + node.number() + " can use the ledger",
                () -> node.client().state(true) != null);
    }

    /** Waits until all nodes know the same state of the ledger. */
    final void awaitSameState() throws IOException {
        await("all nodes know the same state", () -> {
            final Set<LedgerState> states = new HashSet<>();
            for (final TriedNode node : nodes()) {
                states.add(node.client().state(false).state());
            }
            return states.size() == 1;
        });
    }

    /** Waits until a request succeeds. Until then, nodes start or elect a leader. */
    final void await(final String description, final Condition request) throws IOException {
        await(description, PATIENCE_NS, () -> {
            try {
                return request.isMet();
            } catch (final IOException | UncheckedIOException e) {
                nodes().forEach(TriedNode::disconnect);
                return false;
            }
        });
    }

    static NodeId id(final TriedNode node) throws IOException {
        return NodeId.parse(node.id());
    }

    /** Returns the latest epoch that a node knows. */
    static Epoch epoch(final TriedNode node) throws IOException {
        return node.client().state(false).check().latest();
    }

    /** Describes the members as a node sees them, and their leader. */
    private String members(final TriedNode observer) throws IOException {
        return keepers(observer) + ", " + leader(observer) + " leads";
    }

    /** Names the members as a node sees them. */
    final String keepers(final TriedNode observer) throws IOException {
        final List<String> numbers = new ArrayList<>();
        for (final TriedNode member : updateMembers(epoch(observer))) {
            numbers.add(String.valueOf(member.number()));
        }
        final String last = numbers.removeLast();
        return (numbers.isEmpty() ? last + " keeps" : String.join(", ", numbers) + " and " + last + " keep")
                + " the ledger";
    }

    /** Finds the members of an epoch, also for {@link #requireMajority}. */
    private List<TriedNode> updateMembers(final Epoch epoch) throws IOException {
        final List<TriedNode> found = new ArrayList<>();
        for (final TriedNode node : nodes()) {
            if (epoch.members().contains(id(node).digest())) {
                found.add(node);
            }
        }
        members = found;
        return found;
    }

    /** Asks a running node for the members. */
    final List<TriedNode> currentMembers() throws IOException {
        await("a node knows the members", () -> !updateMembers(epoch(first())).isEmpty());
        return members;
    }

    /** Fails if the ledger cannot change. */
    private void requireMajority() {
        final long runningCount = members.stream().filter(TriedNode::isRunning).count();
        require(
                trust() == Epoch.Trust.MEMBERS
                        ? 2 * runningCount > members.size()
                        : 3 * runningCount > 2 * members.size(),
                "too few members run, so the ledger cannot change. Start one of them" + otherRemedy());
    }

    /** Returns what else helps if too few members run. */
    String otherRemedy() {
        return ", or continue without them: recover";
    }

    /** Returns the number of the node that leads the members. Waits until the observer is connected to it. */
    private int leader(final TriedNode observer) throws IOException {
        final int[] number = {0};
        await("the ledger has a leader", () -> {
            final NodeId leader = observer.status().leader();
            for (final TriedNode node : nodes()) {
                if (id(node).equals(leader)) {
                    number[0] = node.number();
                }
            }
            return number[0] > 0;
        });
        return number[0];
    }

    @Override
    public String audit(final long seed, final Duration duration) throws IOException {
        try (LedgerAudit audit = new LedgerAudit(this, seed)) {
            final String failure = audit.run(duration);
            commandCount = audit.commandCount();
            return failure;
        }
    }

    @Override
    public DiskFaults diskFaults() {
        return diskFaults;
    }

    /** Begins the faults of an audit that must not coincide with a damaged disk. */
    void afterDiskFaults(final long seed) throws IOException {
        // only members that trust nobody have such faults
    }

    @Override
    String commandNames() {
        return "put, get, delete, members, recover, damage, kill, start, stop, cont, cut, heal or quit";
    }

    @Override
    boolean run(final String name, final String argument) throws IOException {
        try {
            return execute(name, argument);
        } catch (final IOException | UncheckedIOException e) { // for example, too few members run
            nodes().forEach(TriedNode::disconnect);
            throw new IllegalArgumentException((e instanceof UncheckedIOException ? e.getCause() : e).getMessage(), e);
        }
    }

    /** Does the same as {@link #run}, and can fail if the ledger does not answer. */
    boolean execute(final String name, final String argument) throws IOException {
        final String[] words = words(argument);
        switch (name) {
            case "put" -> {
                require(words.length == 2, "put: add a key and a value");
                submit(OrderedMap.put(RawText.encode(words[0]), RawText.encode(words[1])));
            }
            case "delete" -> {
                require(words.length == 1, "delete: add a key");
                submit(OrderedMap.delete(RawText.encode(words[0])));
            }
            case "get" -> {
                final boolean hasProof = words.length == 2 && words[1].equals(PROOF_OPTION);
                require(words.length == 1 || hasProof, "get: add a key, and " + PROOF_OPTION + " for a proof");
                get(words[0], hasProof);
            }
            case "members" -> replaceMembers(argument.strip());
            case "recover" -> recover();
            default -> {
                return false;
            }
        }
        return true;
    }

    /** Returns up to two words. The second one can contain spaces. */
    static String[] words(final String argument) {
        return argument.isBlank() ? new String[0] : argument.strip().split("\\s+", 2);
    }

    static void require(final boolean condition, final String problem) {
        if (!condition) {
            throw new IllegalArgumentException(problem);
        }
    }

    private static TriedNode first(final List<TriedNode> running, final String problem) {
        require(!running.isEmpty(), problem);
        return running.getFirst();
    }

    /** Returns the node that runs the commands of the user. */
    final TriedNode first() {
        return first(running(), "no node runs. Start one of them");
    }

    /** Submits a command, and prints the result. */
    void submit(final byte... command) throws IOException {
        final NodeClient.Submission submission = first().client().submitCertified(command);
        print("height %d, %.0f ms".formatted(submission.outcome().height(), submission.durationNs() / 1e6));
    }

    private void get(final String key, final boolean hasProof) throws IOException {
        final NodeClient client = first().client();
        final StateProof state = client.state(true);
        final MapProof found = MapProof.of(state, RawText.encode(key), client::frame);
        final String value = (found.value() == null ? "no value" : RawText.decode(found.value())) + " at height "
                + state.state().height();
        if (!hasProof) {
            print(value);
            return;
        }
        final Path file = proof(key);
        Files.write(file, found.toBytes());
        print("%s, signed by %d of %d: %s"
                .formatted(
                        value,
                        state.certificate().signatures().size(),
                        state.check().signers(state.state()).members().size(),
                        file));
    }

    @Override
    void kill(final TriedNode node) throws IOException {
        final long startNs = System.nanoTime();
        final TriedNode observer = killMember(node);
        await("writes continue", () -> observer.client().submit(EMPTY_COMMAND) != null);
        print("writes continue after %.1f s%s".formatted((System.nanoTime() - startNs) / 1e9, newLeader(observer)));
    }

    /** Returns the end of a message, which names the new leader. */
    String newLeader(final TriedNode observer) throws IOException {
        return "; " + leader(observer) + " leads";
    }

    /** Submits a command that changes nothing. */
    static void submitNothing(final TriedNode node) throws IOException {
        node.client().submit(EMPTY_COMMAND);
    }

    /** Ends the process of a node. Returns another one, with which the ledger can change. */
    final TriedNode killMember(final TriedNode node) throws IOException {
        killNow(node);
        final TriedNode observer = first();
        updateMembers(epoch(observer));
        requireMajority();
        return observer;
    }

    @Override
    void onRestart(final TriedNode node) throws IOException {
        requireMajority();
        final long startNs = System.nanoTime();
        awaitLedger(node);
        print("node %d can use the ledger after %.1f s".formatted(node.number(), (System.nanoTime() - startNs) / 1e9));
    }

    private TriedNode firstMember() throws IOException {
        return first(
                updateMembers(epoch(first())).stream()
                        .filter(TriedNode::isRunning)
                        .toList(),
                "no member runs. Start one of them");
    }

    /** Continues without the members that do not run. */
    private void recover() throws IOException {
        final TriedNode member = firstMember();
        final long height = member.client().recover(List.of(), true).height();
        print("recovered at height " + height + "; " + members(member));
    }

    /** Replaces the members while another client writes. */
    private void replaceMembers(final String numbers) throws IOException {
        final TriedNode member = firstMember();
        if (numbers.isEmpty()) {
            print(members(member));
            return;
        }
        final List<NodeId> next = new ArrayList<>();
        int runningCount = 0;
        for (final String number : numbers.split("\\s+")) {
            final TriedNode node = node(number);
            next.add(id(node));
            runningCount += node.isRunning() ? 1 : 0;
        }
        require(2 * runningCount > next.size(), "too few of these nodes run. Start more of them first");
        final AtomicBoolean isDone = new AtomicBoolean();
        final CompletableFuture<Long> longestNs = CompletableFuture.supplyAsync(() -> longestWriteNs(member, isDone));
        try {
            await("the members have changed", () -> {
                member.client().replaceMembers(next, trust());
                return true;
            });
        } finally {
            isDone.set(true);
        }
        print("epoch %d; the longest write took %.0f ms".formatted(epoch(member).number(), longestNs.join() / 1e6));
    }

    /** Writes until the members have changed. Returns the time of the slowest write. */
    private static long longestWriteNs(final TriedNode node, final AtomicBoolean isDone) {
        long longestNs = 0;
        long startNs = System.nanoTime();
        try (NodeClient client = node.connect()) {
            while (!isDone.get()) {
                startNs = System.nanoTime();
                client.submit(EMPTY_COMMAND);
                longestNs = Math.max(longestNs, System.nanoTime() - startNs);
            }
            return longestNs;
        } catch (final IOException e) { // the ledger has not answered for many seconds
            return System.nanoTime() - startNs;
        }
    }

    @Override
    public void close() {
        super.close();
        ProcessDirectory.deleteDead(Path.of("/dev/shm")); // of the nodes
    }
}
