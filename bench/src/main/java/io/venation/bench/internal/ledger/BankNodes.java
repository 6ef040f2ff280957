package io.venation.bench.internal.ledger;

import io.venation.bench.internal.measure.MemberProcesses;
import io.venation.host.ClusterLedger;
import io.venation.host.Invitation;
import io.venation.host.NodeClient;
import io.venation.host.NodeContext;
import io.venation.host.NodeDirectory;
import io.venation.host.Transactions;
import io.venation.host.VenationNode;
import io.venation.ledger.Epoch;
import io.venation.security.NodeId;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;

/** Runs two named ledgers on Aeron Cluster. Three processes keep both. The client is a fourth node in this process, and keeps the main ledger. */
final class BankNodes implements AutoCloseable {
    static final List<String> LEDGERS = List.of("paris", "tokyo");
    /** UDP ports of a node with these ledgers. */
    static final int UDP_COUNT = 13;

    private static final int PROCESS_COUNT = 3;
    private static final long INVITATION_MS = TimeUnit.HOURS.toMillis(1);

    private final Path directory;
    private final MemberProcesses processes;
    private final VenationNode node;

    /**
     * Starts the nodes, and creates the ledgers.
     *
     * @param folder for the nodes.
     * @param port   first one of {@link #UDP_COUNT} that are free at 127.0.0.2 to 127.0.0.4, and at 127.0.0.100.
     */
    BankNodes(final Path folder, final int port) throws IOException, InterruptedException {
        directory = folder.resolve("client");
        processes = new MemberProcesses(folder, BankNodes.class.getName());
        node = launch(directory, "127.0.0.100:" + port, null);
        try {
            for (int i = 0; i < PROCESS_COUNT; i++) {
                processes.start(folder.resolve("member-" + i).toString(), MemberProcesses.host(i) + ":" + port);
                processes.tell(i, node.invite(INVITATION_MS).line());
            }
            final List<NodeId> members = new ArrayList<>();
            for (int i = 0; i < PROCESS_COUNT; i++) {
                members.add(NodeId.parse(processes.awaitLine(i)));
            }
            for (final String name : LEDGERS) {
                node.createLedger(name, members, Epoch.Trust.MEMBERS);
            }
        } catch (final IOException | InterruptedException | RuntimeException e) {
            close();
            throw e;
        }
    }

    private static VenationNode launch(final Path directory, final String address, final Invitation invitation)
            throws IOException {
        return VenationNode.launch(new NodeContext(NodeDirectory.withoutPassword(directory))
                .listen(address)
                .invitation(invitation)
                .ledger()
                .onError(Throwable::printStackTrace));
    }

    /**
     * Runs a member until the end of its input. The first line is the join line.
     *
     * @param args directory of the node, and its address.
     * @throws IOException if the node cannot start.
     */
    public static void main(final String[] args) throws IOException {
        final BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII));
        try (VenationNode node = launch(Path.of(args[0]), args[1], Invitation.parse(input.readLine()))) {
            System.out.println(node.id());
            input.readLine();
        }
    }

    ClusterLedger ledger(final int index) throws IOException {
        return node.ledger(LEDGERS.get(index));
    }

    /** Returns the transactions of the node in this process. */
    Transactions transactions() throws IOException {
        return node.transactions();
    }

    /** Connects another application, which can end before the node. */
    Transactions connect() throws IOException {
        final NodeDirectory own = NodeDirectory.withoutPassword(directory);
        final String self = own.trustSelf();
        return Transactions.connect(
                () -> NodeClient.connect(node.address(), self, own.keys()), Throwable::printStackTrace);
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(node, processes);
    }
}
