package io.venation.bench.internal.ledger;

import io.venation.bench.internal.measure.MemberProcesses;
import io.venation.cli.internal.process.Interruption;
import io.venation.host.Invitation;
import io.venation.host.LowPriority;
import io.venation.host.NodeClient;
import io.venation.host.NodeContext;
import io.venation.host.NodeDirectory;
import io.venation.host.VenationNode;
import io.venation.host.internal.Equivocation;
import io.venation.ledger.CommitReceipt;
import io.venation.ledger.Epoch;
import io.venation.ledger.LedgerState;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.StateMachine;
import io.venation.ledger.StateProof;
import io.venation.receipt.Digest;
import io.venation.security.NodeId;
import io.venation.sim.internal.consensus.LyingHost;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Uses the ledger of a network, with encryption. Three members are processes of their own, and the client is another node, in this process.
 * If the members do not trust each other, this node is the fourth one.
 */
final class VenationLedger implements MeasuredLedger {
    private static final int PROCESS_COUNT = 3;
    private static final String CLIENT_HOST = "127.0.0.100";
    private static final long POLL_MS = 5;
    /** Ends the name of a file beside the directory of a member. The member lies while it exists. */
    private static final String LIE = ".lie";

    private static final long INVITATION_MS = TimeUnit.HOURS.toMillis(1);

    /** Has no state, and the result of each command is empty. */
    private record Nothing(OrderedMap map) implements StateMachine {
        @Override
        public int apply(
                final long logTimeMs,
                final DirectBuffer command,
                final int offset,
                final int length,
                final MutableDirectBuffer result) {
            return 0;
        }

        @Override
        public Digest root() {
            return map.root();
        }

        @Override
        public void open(final Digest root) {
            map.open(root);
        }
    }

    private final Path folder;
    private final int port;
    private final boolean hasMap;
    private final Epoch.Trust trust;
    private final MemberProcesses processes;
    /** Of the member processes. If this node is a member, it is the last one. */
    private final List<NodeId> ids = new ArrayList<>();

    private final String joinLine;
    private final AtomicLong answerCount = new AtomicLong();
    private final VenationNode node;
    private boolean withReceipts;
    private volatile CommitReceipt receipt;

    /**
     * Starts the nodes.
     *
     * @param folder for the nodes.
     * @param port   that is free at 127.0.0.2 to 127.0.0.5 and at 127.0.0.100, with the next four.
     * @param hasMap whether the ledger keeps a map. Otherwise its state machine does nothing.
     * @param trust  whether the members trust each other.
     */
    VenationLedger(final Path folder, final int port, final boolean hasMap, final Epoch.Trust trust)
            throws IOException, InterruptedException {
        this.folder = folder;
        this.port = port;
        this.hasMap = hasMap;
        this.trust = trust;
        processes = new MemberProcesses(folder, VenationLedger.class.getName());
        try {
            joinLine = start("");
            for (int i = 1; i < PROCESS_COUNT; i++) {
                start(joinLine);
            }
            node = node(folder.resolve("client"), CLIENT_HOST + ":" + port, joinLine, hasMap);
            if (trust == Epoch.Trust.NOBODY) {
                ids.add(node.id());
            }
            replaceMembers(IntStream.range(0, ids.size()).boxed().toList());
            awaitEpoch(2);
        } catch (final IOException | InterruptedException | RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Starts a process that can become a member. Returns a line with which others can join its network. */
    private String start(final String line) throws IOException, InterruptedException {
        final int number = ids.size();
        final String address = MemberProcesses.host(number) + ":" + port;
        processes.start(folder.resolve("member-" + number).toString(), address, String.valueOf(hasMap), trust.name());
        processes.tell(number, line);
        final String[] words = processes.awaitLine(number).split(" ", 2);
        ids.add(NodeId.parse(words[0]));
        return words[1];
    }

    /** Starts a process that can replace a member, and returns its number. */
    int startAnother() throws IOException, InterruptedException {
        start(joinLine);
        return ids.size() - 1;
    }

    private static VenationNode node(
            final Path directory, final String address, final String joinLine, final boolean hasMap)
            throws IOException {
        return VenationNode.launch(new NodeContext(NodeDirectory.withoutPassword(directory))
                .manualLedgerMembers()
                .listen(address)
                .invitation(joinLine.isEmpty() ? null : Invitation.parse(joinLine))
                .ledger(store -> hasMap ? new OrderedMap(store) : new Nothing(new OrderedMap(store)))
                .onError(VenationLedger::report));
    }

    /** Prints an error, except that a member has lied: the benchmark has told it to. */
    private static void report(final Throwable error) {
        if (!String.valueOf(error.getMessage()).contains(" has lied: ")) {
            error.printStackTrace();
        }
    }

    /**
     * Runs a member. It reads a line to join a network, which is empty for the founder. Each further line contains the ids of the
     * next members.
     *
     * @param args directory of the node, its address, whether the ledger keeps a map, and the trust of the next members.
     * @throws IOException if the node cannot start.
     */
    public static void main(final String[] args) throws IOException {
        LowPriority.lowerCompiler();
        if (Epoch.Trust.valueOf(args[3]) == Epoch.Trust.NOBODY) {
            Equivocation.enable(LyingHost.whenever(() -> Files.exists(Path.of(args[0] + LIE))));
        }
        final BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII));
        try (VenationNode node = node(Path.of(args[0]), args[1], input.readLine(), Boolean.parseBoolean(args[2]))) {
            System.out.println(node.id() + " " + node.invite(INVITATION_MS).line());
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                node.ledger()
                        .replaceMembers(
                                Stream.of(line.split(" ")).map(NodeId::parse).toList(), Epoch.Trust.valueOf(args[3]));
            }
        }
    }

    /**
     * Gives the ledger other members, without waiting.
     *
     * @param next numbers of processes. Process 0 must be a current member.
     */
    void replaceMembers(final List<Integer> next) throws IOException {
        final String line =
                next.stream().map(member -> ids.get(member).toString()).collect(Collectors.joining(" "));
        processes.tell(0, line);
    }

    /** Returns the epoch of the latest state that this node knows, or 0. */
    long epoch() {
        final LedgerState state = node.ledger().staleState();
        return state == null ? 0 : state.epoch();
    }

    private void awaitEpoch(final long number) throws IOException, InterruptedException {
        while (epoch() < number) {
            Interruption.require();
            processes.requireAlive();
            Thread.sleep(POLL_MS);
        }
    }

    Epoch.Trust trust() {
        return trust;
    }

    /** Returns the number of the process that leads the members. It can be this one, after all others. */
    int leader() throws IOException, InterruptedException {
        while (true) {
            final Digest leader = node.status().join().leader();
            for (int i = 0; i < ids.size(); i++) {
                if (ids.get(i).digest().equals(leader)) {
                    return i;
                }
            }
            Interruption.require();
            processes.requireAlive();
            Thread.sleep(POLL_MS);
        }
    }

    /** Lets a member that trusts nobody send each peer something else, or ends this. */
    void lie(final int member, final boolean lies) throws IOException {
        final Path file = folder.resolve("member-" + member + LIE);
        if (lies) {
            Files.createFile(file);
        } else {
            Files.delete(file);
        }
    }

    /** Returns whether this node has evidence against a member. */
    boolean isProven(final int member) {
        return node.status().join().lies().containsKey(ids.get(member).digest());
    }

    MemberProcesses processes() {
        return processes;
    }

    /** Returns a certified state with its proof. */
    StateProof proof() throws IOException {
        final NodeDirectory own = NodeDirectory.withoutPassword(folder.resolve("client"));
        try (NodeClient client = NodeClient.connect(node.address(), own.trustSelf(), own.keys())) {
            return client.state(true);
        }
    }

    /** Selects whether each command has a receipt from now on. */
    void withReceipts(final boolean isOn) {
        withReceipts = isOn;
    }

    /** Returns the last receipt, or null. */
    CommitReceipt receipt() {
        return receipt;
    }

    @Override
    public boolean submit(final DirectBuffer command, final int length) {
        return node.ledger().submit(command, 0, length, withReceipts, outcome -> {
                    if (outcome.receipt() != null) {
                        receipt = outcome.receipt();
                    }
                    answerCount.incrementAndGet();
                })
                >= 0;
    }

    @Override
    public long answerCount() {
        return answerCount.get();
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(node, processes);
    }
}
