package io.venation.cli.internal.command.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.aeron.FreePort;
import io.venation.cli.CommandRun;
import io.venation.cli.Polling;
import io.venation.cli.internal.option.RunningNodeOption;
import io.venation.cli.internal.text.NodeStatusText;
import io.venation.host.NodeContext;
import io.venation.host.NodeDirectory;
import io.venation.host.Transactions;
import io.venation.host.VenationNode;
import io.venation.ledger.AbandonedTransaction;
import io.venation.ledger.ConsistentRead;
import io.venation.ledger.DistributedTransaction;
import io.venation.ledger.Epoch;
import io.venation.ledger.TransactionOutcome;
import io.venation.ledger.internal.NamedProof;
import io.venation.receipt.Digest;
import io.venation.security.KeyDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Uses the named ledgers of real nodes in this process. Node a keeps the main ledger. */
@Timeout(180)
final class NamedLedgerCommandTest {
    /** For three named ledgers. */
    private static final int PORT_COUNT = 17;

    private static final byte[] ACCOUNT = "account/7".getBytes(UTF_8);

    @TempDir
    private Path folder;

    private final List<VenationNode> nodes = new ArrayList<>();
    private final List<Throwable> errors = new CopyOnWriteArrayList<>();

    @AfterEach
    void close() {
        CloseHelper.closeAll(nodes);
        assertEquals(List.of(), errors);
    }

    private VenationNode launch(final String name) throws IOException {
        return launch(name, "127.0.0.1:" + FreePort.find(PORT_COUNT));
    }

    private VenationNode launch(final String name, final String address) throws IOException {
        final Path path = folder.resolve(name);
        nodes.add(VenationNode.launch(
                new NodeContext(new NodeDirectory(path, new KeyDirectory(NodeDirectory.keysIn(path), new char[0])))
                        .manualLedgerMembers()
                        .listen(address)
                        .statusFormat(status -> NodeStatusText.of(status, samples -> {}))
                        .invitation(
                                nodes.isEmpty() || Files.exists(path)
                                        ? null
                                        : nodes.getFirst().invite(TimeUnit.HOURS.toMillis(1)))
                        .ledger()
                        .onError(errors::add)));
        return nodes.getLast();
    }

    private CommandRun ledger(final String node, final String line) {
        return CommandRun.of(Stream.concat(
                        Stream.of(("ledger " + line).split(" ")),
                        Stream.of("--dir", folder.resolve(node).toString()))
                .toArray(String[]::new));
    }

    private String output(final String node, final String line) {
        CommandRun run = ledger(node, line);
        while (run.err()
                .contains("too few of its members run")) { // after a restart, they can need longer to elect a leader
            run = ledger(node, line);
        }
        assertEquals(0, run.exitCode(), run::toString);
        return run.out();
    }

    private static void assertFails(final String message, final CommandRun run) {
        assertEquals(1, run.exitCode(), run::toString);
        assertTrue(run.err().contains(message), run::toString);
    }

    @Test
    @Tag("slow")
    void shouldRemoveTheOnlyMemberOnlyByForce() throws Exception {
        launch("a");
        final VenationNode b = launch("b");
        output("b", "put colour green"); // so the nodes know each other
        output("a", "create paris " + b.address());
        final String directory = "--dir=" + folder.resolve("a");
        assertFails(
                "--ledger paris. To accept the loss, add --force",
                CommandRun.of("node", "remove", b.address(), directory));
        output("a", "put colour blue --ledger paris");
        final CommandRun forced = CommandRun.of("node", "remove", b.address(), directory, "--force");
        assertEquals(0, forced.exitCode(), forced::toString);
    }

    @Test
    @Tag("slow")
    void shouldKeepSeparateMapsOnTheSameNodes() throws Exception {
        final VenationNode a = launch("a");
        final VenationNode b = launch("b");
        final String both = a.address() + " " + b.address();
        output("b", "put colour green"); // so the nodes know each other
        assertFails(
                "only a member of the main ledger can create another one", ledger("b", "create paris " + b.address()));
        assertFails("there must be 4, 7, 10 or 13", ledger("a", "create paris --trust nobody " + both));
        assertFails("has this node twice", ledger("a", "create paris " + both + " " + both));
        assertEquals(2, ledger("a", "create ../paris " + both).exitCode());
        assertEquals("ledger paris works. Select it with --ledger paris\n", output("a", "create paris " + both));
        output("a", "create paris " + both);
        assertFails("paris: another ledger has this name", ledger("a", "create paris " + b.address()));
        output("a", "create lima " + both);
        assertTrue(
                output("a", "list").matches("ledger .*\nparis +\\+5 to \\+8 +\\w{64}\nlima +\\+9 to \\+12 +\\w{64}\n"));
        assertFails("rome: the node knows no ledger with this name", ledger("a", "get colour --ledger rome"));

        output("a", "put colour blue --ledger paris");
        output("b", "put colour red --ledger lima");
        assertEquals("green\n", output("b", "get colour --latest"));
        assertEquals("colour  red\n", output("a", "scan c --latest --ledger lima"));
        shouldProveAValue(a.network());

        assertTrue(output("a", "members --ledger paris --json " + b.address()).startsWith("{\"epoch\":2,"));
        assertTrue(output("a", "members --ledger lima --json").startsWith("{\"epoch\":1,"));
        b.close();
        launch("b", b.address());
        assertEquals("blue\n", output("a", "get colour --latest --ledger paris"));
        assertEquals("red\n", output("b", "get colour --latest --ledger lima"));
    }

    @Test
    @Tag("long")
    void shouldMarkProvisionalValuesUntilAMajorityReturns() throws Exception {
        final VenationNode a = launch("a");
        final VenationNode b = launch("b");
        output("b", "put colour green"); // so the nodes know each other
        output("a", "create paris " + a.address() + " " + b.address());
        output("a", "put colour blue --ledger paris");
        b.close();
        assertEquals(
                "provisional, known to 1 of 2 nodes\n", output("a", "put size small --provisional --ledger paris"));
        assertEquals("small  provisional\n", output("a", "get size --stale --ledger paris"));
        assertEquals("size  small  provisional\n", output("a", "scan s --stale --ledger paris"));
        final CompletableFuture<TransactionOutcome> outcome = new CompletableFuture<>();
        new DistributedTransaction(a.transactions().client())
                .put(a.transactions().ledger("paris"), "shape".getBytes(UTF_8), ACCOUNT)
                .run(outcome::complete);
        assertFails("nothing has changed: ", ledger("a", "put sound loud --if-absent --ledger paris"));
        // The client has never reached paris, so it has sent no COMMIT.
        assertEquals(TransactionOutcome.Kind.UNAVAILABLE, outcome.get().kind());
        launch("b", b.address());
        Polling.until(() -> ledger("a", "scan s --ledger paris").out().equals("size  small\n"));
        assertEquals("size  small\n", output("b", "scan s --latest --ledger paris"));
    }

    /**
     * A member that has missed a whole term of a leader copies it from the archive of another member. The others have forgotten its address,
     * and must elect a leader without it.
     */
    @Test
    @Tag("long")
    void shouldLetAMemberCatchUp() throws Exception {
        final VenationNode a = launch("a");
        VenationNode b = launch("b");
        output("b", "put colour white"); // so both have written the state of the overlay
        final byte[] ofA = Files.readAllBytes(folder.resolve("a/overlay"));
        final byte[] ofB = Files.readAllBytes(folder.resolve("b/overlay"));
        final VenationNode c = launch("c");
        a.createLedger("paris", List.of(a.id(), b.id(), c.id()), Epoch.Trust.MEMBERS);
        output("c", "put colour red --ledger paris");
        c.close();
        output("a", "put colour green --ledger paris");
        a.close();
        b.close();
        Files.write(folder.resolve("a/overlay"), ofA);
        Files.write(folder.resolve("b/overlay"), ofB);
        launch("a", a.address());
        b = launch("b", b.address());
        output("a", "put colour blue --ledger paris");
        b.close();
        launch("c", c.address());
        assertEquals("blue\n", output("c", "get colour --latest --ledger paris"));
    }

    private void shouldProveAValue(final Digest network) throws IOException {
        final Path ofParis = folder.resolve("paris.proof");
        final Path ofLima = folder.resolve("lima.proof");
        assertFails("of this ledger and the main one", ledger("b", "get colour --ledger paris --proof " + ofParis));
        assertEquals("blue\n", output("b", "get colour --disclose --ledger paris --proof " + ofParis));
        assertEquals("red\n", output("b", "get colour --disclose --ledger lima --proof " + ofLima));
        final String text = CommandRun.of("inspect", ofParis.toString()).out();
        assertTrue(
                text.matches("ledger paris of network " + network
                        + " at height .*: colour is blue\n(signed by member .*\n){2}"),
                text);

        final byte[] bytes = Files.readAllBytes(ofParis);
        final NamedProof paris = NamedProof.check(bytes);
        final NamedProof lima = NamedProof.check(Files.readAllBytes(ofLima));
        assertThrows(IllegalArgumentException.class, () -> new NamedProof(paris.definition(), lima.value()));
        assertThrows(IllegalArgumentException.class, () -> new NamedProof(paris.value(), paris.value()));
        bytes[bytes.length - 20] ^= 1;
        assertFails("not a valid proof", CommandRun.withInput(bytes, "inspect", "-"));
    }

    @Test
    void shouldChangeSeveralLedgersOrNone() throws Exception {
        final VenationNode node = launch("a");
        for (final String name : List.of("paris", "tokyo")) {
            node.createLedger(name, List.of(node.id()), Epoch.Trust.MEMBERS);
        }
        output("a", "put account/7 100 --ledger paris");
        final byte[] account = ACCOUNT;
        final byte[] less = "90".getBytes(UTF_8);
        final byte[] more = "10".getBytes(UTF_8);
        final CompletableFuture<TransactionOutcome> outcome = new CompletableFuture<>();
        // begin
        final Transactions transactions = node.transactions();
        final Digest paris = transactions.ledger("paris");
        final Digest tokyo = transactions.ledger("tokyo");
        final byte[] seen = transactions.read(paris).get(paris, account);
        new DistributedTransaction(transactions.client())
                .put(tokyo, account, more)
                .expect(paris, account, seen) // refused if the value has changed
                .put(paris, account, less)
                .run(outcome::complete);
        // end
        assertEquals(TransactionOutcome.Kind.COMMITTED, outcome.get().kind());
        assertEquals(paris, outcome.get().receipt().network(), "the oldest ledger decides");
        assertEquals("10\n", output("a", "get account/7 --latest --ledger tokyo"));
        final CompletableFuture<TransactionOutcome> again = new CompletableFuture<>();
        new DistributedTransaction(transactions.client())
                .put(tokyo, account, less)
                .expect(paris, account, seen)
                .run(again::complete);
        assertEquals(TransactionOutcome.Kind.CHANGED, again.get().kind());
        assertArrayEquals(more, transactions.read(tokyo).get(tokyo, account));

        abandon(node, "read", true);
        assertArrayEquals(
                "read".getBytes(UTF_8), transactions.read(tokyo).get(tokyo, account), "needs the decision of paris");
        abandon(node, "committed", true);
        assertEquals("committed\n", output("a", "get account/7 --latest --ledger tokyo"));
        abandon(node, "aborted", false);
        assertEquals("account/7  committed\n", output("a", "scan account --latest --ledger tokyo"));
        abandon(node, "locked", true);
        output("a", "put account/7 free --if locked --ledger tokyo"); // waits until the node ends the lock
        assertEquals("locked\n", output("a", "get account/7 --latest --ledger paris"));
        shouldAlsoReadLaterLedgers(node);
    }

    /** Paris decides, so tokyo must accept the receipts of its members before and after they begin to distrust each other. */
    @Test
    @Tag("long")
    void shouldContinueIfALedgerMovesToConsensus() throws Exception {
        final VenationNode a = launch("a");
        final StringBuilder all = new StringBuilder(a.address());
        for (final String name : List.of("b", "c", "d")) {
            all.append(' ').append(launch(name).address());
            output(name, "put colour green"); // so the nodes know each other
        }
        output("a", "create paris " + a.address());
        output("a", "create tokyo " + a.address());
        putInBoth(a, "before");

        output("a", "members --trust nobody --ledger paris " + all);
        putInBoth(a, "after");

        assertEquals("after\n", output("a", "get account/7 --latest --ledger tokyo"));
        final Path proof = folder.resolve("paris.proof");
        assertEquals("after\n", output("b", "get account/7 --disclose --ledger paris --proof " + proof));
        final String text = CommandRun.of("inspect", proof.toString()).out();
        assertTrue(text.startsWith("ledger paris of network " + a.network()), text);
        assertFails("trust", ledger("a", "put size small --provisional --ledger paris"));
    }

    /** Tries again if the ledgers are slow. A repetition does no harm. */
    private static void putInBoth(final VenationNode node, final String value) throws Exception {
        final Transactions transactions = node.transactions();
        final BlockingQueue<TransactionOutcome> outcomes = new LinkedBlockingQueue<>();
        do {
            new DistributedTransaction(transactions.client())
                    .put(transactions.ledger("paris"), ACCOUNT, value.getBytes(UTF_8))
                    .put(transactions.ledger("tokyo"), ACCOUNT, value.getBytes(UTF_8))
                    .run(outcomes::add);
        } while (outcomes.take().kind() != TransactionOutcome.Kind.COMMITTED);
    }

    /** Money can move from paris through lima to tokyo. Only the state of lima shows that the second step depends on the first one. */
    private static void shouldAlsoReadLaterLedgers(final VenationNode node) throws Exception {
        node.createLedger("lima", List.of(node.id()), Epoch.Trust.MEMBERS);
        final Transactions transactions = node.transactions();
        final Digest tokyo = transactions.ledger("tokyo");
        final Digest lima = transactions.ledger("lima");
        final CompletableFuture<TransactionOutcome> outcome = new CompletableFuture<>();
        new DistributedTransaction(transactions.client())
                .put(lima, ACCOUNT, ACCOUNT)
                .put(tokyo, ACCOUNT, ACCOUNT)
                .run(outcome::complete);
        assertEquals(TransactionOutcome.Kind.COMMITTED, outcome.get().kind());
        final ConsistentRead read = transactions.read(transactions.ledger("paris"));
        assertEquals(Set.of(), read.missing());
        assertArrayEquals(ACCOUNT, read.get(lima, ACCOUNT));
    }

    /** Leaves a lock in tokyo. */
    private void abandon(final VenationNode node, final String value, final boolean commits) throws Exception {
        final Digest paris = node.transactions().ledger("paris");
        final Digest tokyo = node.transactions().ledger("tokyo");
        while (!AbandonedTransaction.run(
                node.ledger("paris"), paris, node.ledger("tokyo"), tokyo, ACCOUNT, value.getBytes(UTF_8), commits)) {
            Thread.sleep(20); // the last one still has its lock, or the node has aborted this one
        }
    }

    @Test
    @Tag("nightly")
    void shouldReportWhyATransactionWaits() throws Exception {
        final VenationNode node = launch("a");
        node.createLedger("paris", List.of(node.id()), Epoch.Trust.MEMBERS);
        final Path path = folder.resolve("a");
        final NodeDirectory directory =
                new NodeDirectory(path, new KeyDirectory(NodeDirectory.keysIn(path), new char[0]));
        final AtomicBoolean isCut = new AtomicBoolean();
        final CompletableFuture<Throwable> reported = new CompletableFuture<>();
        final Transactions.Connector connector = () -> {
            if (isCut.get()) {
                throw new IOException("the line is cut");
            }
            return RunningNodeOption.connect(directory, node.address(), true);
        };
        try (Transactions transactions = Transactions.connect(connector, reported::complete)) {
            final Digest paris = transactions.ledger("paris");
            final Transactions closeable = transactions; // the compiler warns about a direct call
            final CompletableFuture<TransactionOutcome> outcome = new CompletableFuture<>();
            isCut.set(true);
            new DistributedTransaction(transactions.client())
                    .put(paris, ACCOUNT, ACCOUNT)
                    .run(result -> {
                        closeable.close(); // must not wait for its own thread
                        outcome.complete(result);
                    });
            assertEquals(
                    "paris: transactions wait for this ledger: the line is cut",
                    reported.get().getMessage());
            isCut.set(false);
            assertEquals(TransactionOutcome.Kind.COMMITTED, outcome.get().kind());
        }
    }

    @Test
    void shouldShowTheExampleThatCompiles() throws IOException {
        final Path root = Path.of(System.getProperty("venation.root"));
        final String source = Files.readString(
                Path.of("src/test/java/io/venation/cli/internal/command/ledger/NamedLedgerCommandTest.java"));
        final String compiled = source.substring(source.indexOf("// begin\n") + 9, source.indexOf("        // end"));
        assertTrue(Files.readString(root.resolve("docs/guides/transactions.md"))
                .contains("```java\n" + compiled.stripTrailing().stripIndent() + "\n```"));
    }
}
