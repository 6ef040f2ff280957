package io.venation.cli.internal.command.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.aeron.FreePort;
import io.venation.cli.CommandRun;
import io.venation.cli.Forked;
import io.venation.cli.Polling;
import io.venation.cli.Threaded;
import io.venation.cli.internal.text.NodeStatusText;
import io.venation.host.Invitation;
import io.venation.host.NodeContext;
import io.venation.host.NodeDirectory;
import io.venation.host.VenationNode;
import io.venation.ledger.Epoch;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.Outcome;
import io.venation.ledger.internal.MapProof;
import io.venation.security.KeyDirectory;
import io.venation.security.NodeId;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.jr.ob.JSON;

/** Uses the ledger of real nodes. */
@Timeout(180)
final class LedgerCommandTest {
    private static final int PORT_COUNT = 5;

    @TempDir
    private Path folder;

    private final List<AutoCloseable> nodes = new ArrayList<>();

    @AfterEach
    void close() {
        CloseHelper.closeAll(nodes);
    }

    private static String address() {
        return "127.0.0.1:" + FreePort.find(PORT_COUNT);
    }

    private Path path(final String name) {
        return folder.resolve(name);
    }

    private CommandRun ledger(final String node, final String... words) {
        return CommandRun.of(Stream.concat(
                        Stream.of("ledger"), Stream.concat(Stream.of(words), Stream.of("--dir", path(node) + "")))
                .toArray(String[]::new));
    }

    private static String output(final CommandRun run) {
        assertEquals(0, run.exitCode(), run::toString);
        return run.out();
    }

    private static void assertFails(final String message, final CommandRun run) {
        assertEquals(1, run.exitCode(), run::toString);
        assertTrue(run.err().contains(message), run::toString);
    }

    /** Starts a node in this process. */
    private VenationNode launch(final String name, final String address, final boolean hasLedger) throws IOException {
        final NodeContext context = new NodeContext(
                        new NodeDirectory(path(name), new KeyDirectory(NodeDirectory.keysIn(path(name)), new char[0])))
                .manualLedgerMembers()
                .listen(address)
                .statusFormat(status -> NodeStatusText.of(status, samples -> {}))
                .invitation(nodes.isEmpty() ? null : Invitation.parse(invite("a")));
        final VenationNode node = VenationNode.launch(hasLedger ? context.ledger(OrderedMap::new) : context);
        nodes.add(node);
        return node;
    }

    private String invite(final String name) {
        return output(CommandRun.of("node", "invite", "--dir", path(name) + "")).strip();
    }

    @Test
    void shouldReadAndChangeTheMap() throws Exception {
        final VenationNode founderNode = launch("a", address(), true);
        assertFails("colour: the ledger does not contain this key at height ", ledger("a", "get", "colour"));
        assertTrue(output(ledger("a", "put", "colour", "green")).matches("height \\d+, \\d+ ms\n"));
        assertEquals("green\n", output(ledger("a", "get", "colour", "--proof", path("alone") + "")));
        assertFails("colour: has a value already", ledger("a", "put", "colour", "red", "--if-absent"));
        output(ledger("a", "put", "colour", "blue", "--if", "green"));
        assertFails("does not have the value green", ledger("a", "put", "colour", "red", "--if", "green"));
        output(ledger("a", "put", "shape", "round"));

        final Path proof = path("proof");
        assertFails(
                "would disclose 1 other entry. To allow that, add --disclose",
                ledger("a", "get", "colour", "--proof", proof + ""));
        assertFalse(Files.exists(proof));
        assertEquals(2, ledger("a", "get", "colour", "--disclose").exitCode());
        assertEquals(2, ledger("a", "get", "colour", "--stale", "--latest").exitCode());
        assertEquals("blue\n", output(ledger("a", "get", "colour", "--disclose", "--proof", proof + "")));
        assertTrue(output(CommandRun.of("inspect", proof + "")).contains(": colour is blue\nsigned by member "));
        final byte[] bytes = Files.readAllBytes(proof);
        final MapProof real = MapProof.check(bytes);
        final String founder =
                NodeId.of(real.state().first().members().getFirst()).toString();
        final String stranger = NodeId.of(new byte[32]).toString();
        output(CommandRun.of("inspect", proof + "", "--members", founder));
        assertFails(
                "other members in this proof: " + founder,
                CommandRun.of("inspect", proof + "", "--members", founder + "," + stranger));
        assertFails(
                "--members cannot check it", CommandRun.withInput(new byte[0], "inspect", "-", "--members", founder));
        for (final String noIds : List.of("", ",", "site-a")) {
            assertEquals(
                    2, CommandRun.of("inspect", proof + "", "--members", noIds).exitCode());
        }
        final byte[] similar =
                new MapProof(real.state(), "colour \uFE0F".getBytes(UTF_8), null, real.frames()).toBytes();
        assertTrue(output(CommandRun.withInput(similar, "inspect", "-"))
                .contains(": \"colour \\xef\\xb8\\x8f\" has no value\n"));
        bytes[bytes.length / 2] ^= 1;
        assertFails("not a valid proof", CommandRun.withInput(bytes, "inspect", "-"));

        final String second = address();
        final VenationNode secondNode = launch("b", second, true);
        assertEquals("round\n", output(ledger("b", "get", "shape")), "b is no member, and has no frames");
        shouldReadTheCurrentValue(founderNode, secondNode);
        assertEquals("colour  blue\nshape  round\n", output(ledger("b", "scan", "", "--latest")));
        assertEquals(
                "{\"key\":\"shape\",\"value\":\"round\"}\n", output(ledger("b", "scan", "s", "--latest", "--json")));
        assertFails("only a member of the ledger can change the members", ledger("b", "members", second));
        assertTrue(output(ledger("a", "members", second)).contains(second));
        assertTrue(output(ledger("a", "delete", "colour", "--json")).startsWith("{\"ok\":true,\"height\":"));
        assertFails("does not contain this key", ledger("a", "get", "colour", "--latest"));

        shouldUseAnotherNode(second);
        shouldChangeTheMapWithoutAMajority();
        launch("c", address(), false);
        assertFails("the node does not use the ledger. Start it with --ledger", ledger("c", "get", "colour"));
        assertEquals(2, ledger("a", "put", "k".repeat(256), "").exitCode());
    }

    /** Without a receipt, the members sign a command only after a second, so no node has it in its copy yet. */
    private void shouldReadTheCurrentValue(final VenationNode writer, final VenationNode reader) {
        putWithoutReceipt(writer, "one");
        assertEquals("one\n", output(ledger("b", "get", "shape")));
        putWithoutReceipt(writer, "two");
        assertEquals("shape  two\n", output(ledger("b", "scan", "s")));
        putWithoutReceipt(writer, "round");
        final byte[] value = reader.ledger().map(reader.ledger().state()).get("shape".getBytes(UTF_8));
        assertEquals("round", new String(value, UTF_8));
    }

    private static void putWithoutReceipt(final VenationNode node, final String shape) {
        final CompletableFuture<Outcome> done = new CompletableFuture<>();
        final byte[] put = OrderedMap.put("shape".getBytes(UTF_8), shape.getBytes(UTF_8));
        node.ledger().submit(new UnsafeBuffer(put), 0, put.length, false, done::complete);
        done.join();
    }

    private void shouldUseAnotherNode(final String address) throws IOException {
        final NodeId user = new KeyDirectory(NodeDirectory.keysIn(path("a")), new char[0])
                .key()
                .id();
        output(CommandRun.of(
                "keys",
                "trust",
                user.name(),
                user + "",
                "--allow",
                "operate",
                "--keys",
                NodeDirectory.keysIn(path("b")) + ""));
        assertTrue(output(ledger("a", "put", "far", "away", "--at", address, "--json"))
                .startsWith("{\"ok\":true,\"height\":"));
        final String read = output(ledger("a", "get", "far", "--latest", "--at", address, "--json"));
        assertEquals("away", JSON.std.mapFrom(read).get("value"));
        output(ledger("a", "delete", "far", "--at", address));
    }

    private void shouldChangeTheMapWithoutAMajority() throws Exception {
        final String result = output(ledger("a", "put", "size", "small", "--provisional"));
        assertTrue(result.matches("provisional, known to [12] of 2 nodes\n"), result);
        assertTrue(output(ledger("a", "get", "size", "--stale")).matches("small(  provisional)?\n"));
        assertEquals("small\n", output(ledger("a", "get", "size")));
        Polling.until(() -> ledger("b", "get", "size", "--latest").out().equals("small\n"));
        assertEquals(
                2,
                ledger("a", "put", "size", "big", "--provisional", "--if", "small")
                        .exitCode());
        assertEquals(2, ledger("a", "put", "k".repeat(153), "", "--provisional").exitCode());

        final String writer = "0".repeat(64);
        final String entry = "conflicts/size/" + writer + "/7";
        output(ledger("a", "put", entry, "big"));
        assertEquals("size  big  " + writer.substring(32) + "  " + entry + "\n", output(ledger("a", "conflicts")));
        assertEquals("size is big\n", output(ledger("a", "conflicts", "--take", "size")));
        assertEquals("big\n", output(ledger("a", "get", "size", "--latest")));
        assertEquals("", output(ledger("a", "conflicts")));
        assertFails("size: has no conflict", ledger("a", "conflicts", "--take", "size"));
    }

    @Test
    void shouldLetStrangersKeepTheMap() throws Exception {
        final String[] addresses = new String[4];
        final List<VenationNode> all = new ArrayList<>();
        for (int i = 0; i < addresses.length; i++) {
            addresses[i] = address();
            all.add(launch("abcd".substring(i, i + 1), addresses[i], true));
        }
        Polling.until(() -> all.getFirst().status().join().members().size() >= addresses.length);
        assertFails(
                "if the members do not trust each other, there must be 4, 7, 10 or 13",
                ledger("a", "members", addresses[0], addresses[1], addresses[2], "--trust", "nobody"));
        final CommandRun members = ledger(
                "a", "members", addresses[0], addresses[1], addresses[2], addresses[3], "--trust", "nobody", "--json");
        assertTrue(output(members).contains("\"trust\":\"nobody\""), members::toString);
        output(ledger("d", "put", "colour", "green"));
        assertFails("do not trust each other", ledger("d", "put", "colour", "red", "--provisional"));
        final Path proof = path("proof");
        assertEquals("green\n", output(ledger("c", "get", "colour", "--disclose", "--proof", proof + "")));
        assertEquals(
                2,
                output(CommandRun.of("inspect", proof + ""))
                        .lines()
                        .filter(line -> line.startsWith("signed by member "))
                        .count());

        final CommandRun proposal =
                ledger("a", "members", addresses[0], addresses[1], addresses[2], "--trust", "members");
        assertTrue(proposal.err().contains("nothing has changed yet. 2 more members must sign"), proposal::toString);
        awaitProposal("b", true);
        assertFails("nothing was signed", ledger("b", "members", "--approve"));
        final CommandRun withdrawal =
                ledger("a", "members", addresses[3], addresses[2], addresses[1], addresses[0]); // in any order
        assertTrue(withdrawal.err().contains("no longer signs another change"), withdrawal::toString);
        awaitProposal("b", false);
        assertFails("no change waits for the signature of this node", ledger("b", "members", "--approve"));
        output(ledger("a", "members", addresses[0], addresses[1], addresses[2], "--trust", "members"));
        for (final String other : List.of("b", "c")) {
            awaitProposal(other, true);
            output(ledger(other, "members", "--approve", "--yes"));
        }
        assertTrue(output(ledger("c", "members", "--json")).contains("\"trust\":\"members\""));
    }

    private void awaitProposal(final String node, final boolean isThere) throws Exception {
        Polling.until(() -> output(ledger(node, "members")).contains("proposed members: 127.0.0.1:") == isThere);
    }

    @Test
    void shouldPrintChanges() throws Exception {
        final String address = address();
        final VenationNode node = launch("a", address, true);
        try (Forked watch =
                Forked.start(List.of(), Map.of(), "ledger", "watch", "col", "--json", "--dir", path("a") + "")) {
            final AtomicInteger count = new AtomicInteger();
            watch.waitFor(() -> {
                output(ledger("a", "put", "colour", "green" + count.incrementAndGet()));
                return watch.out().contains("{\"key\":\"colour\",\"value\":\"green");
            });
            output(ledger("a", "put", "shape", "round"));
            output(ledger("a", "delete", "colour"));
            watch.waitFor(() -> watch.out().contains("{\"key\":\"colour\",\"height\":"));
            nodes.remove(node);
            node.close();
            watch.waitFor(() -> watch.err().contains("The command connects again"));
            launch("a", address, true);
            output(ledger("a", "put", "colour", "blue"));
            watch.waitFor(() -> watch.out().contains("\"blue\""));
            assertFalse(watch.out().contains("round"), "the key has another prefix");
        }
    }

    private String[] words(final String name, final String... more) {
        final List<String> words = new ArrayList<>(
                List.of("node", "start", "--ledger", "--dir", path(name) + "", "--listen", address(), "--page", "0"));
        words.addAll(List.of(more));
        return words.toArray(String[]::new);
    }

    private Threaded start(final String name, final String... more) throws Exception {
        final Threaded node = Threaded.start(words(name, more));
        nodes.add(node);
        return node;
    }

    /** Two of three members are lost with their directories. The last one, and a node that was no member, have the state. */
    @Test
    @Tag("long")
    void shouldContinueAfterTheLossOfAMajority() throws Exception {
        final String first = address();
        final String second = address();
        final String third = address();
        final VenationNode a = launch("a", first, true);
        final VenationNode b = launch("b", second, true);
        launch("c", third, true);
        launch("d", address(), true);
        output(ledger("a", "put", "colour", "green"));
        assertFails("the ledger works", ledger("a", "recover", "--yes"));
        // a does not know all nodes at once
        output(Polling.until(
                () -> ledger("a", "members", first, second, third),
                run -> !run.err().contains("no node has this address")));
        output(ledger("d", "put", "shape", "round"));
        output(ledger("c", "get", "shape", "--latest"));
        Polling.until(() -> ledger("d", "get", "shape", "--stale").out().equals("round\n"));
        nodes.removeAll(List.of(a, b));
        a.close();
        b.close();
        IoUtil.delete(path("a").toFile(), false);
        IoUtil.delete(path("b").toFile(), false);
        assertEquals("colour  green\nshape  round\n", output(ledger("d", "scan", "", "--stale")), "d has a copy");
        assertFails("add --stale", ledger("d", "get", "shape"));

        // d notices their end after some seconds
        final CommandRun refusal = Polling.until(
                () -> ledger("d", "recover"),
                run -> !run.err().contains(first) && !run.err().contains(second));
        assertFails("Run this command on the machine of " + third + ": venation ledger recover", refusal);
        final CommandRun plan = ledger("c", "recover", third);
        assertFails("nothing was changed", plan);
        assertTrue(
                plan.out().contains("keep these members off until the ledger is recovered: " + first + ", " + second),
                plan::toString);
        final Map<String, Object> fields =
                JSON.std.mapFrom(ledger("c", "recover", third, "--json").out());
        assertEquals(false, fields.get("recovered"));
        assertEquals(List.of(third), fields.get("members"));
        assertEquals(List.of(first, second), fields.get("off"));
        final String recovered = confirmRecovery("c", third);
        assertTrue(recovered.matches("recovered at height \\d+\\. Members: " + third), recovered);
        assertEquals("round\n", output(ledger("d", "get", "shape", "--latest")));
        output(ledger("d", "put", "colour", "blue", "--if", "green"));

        final Path proof = path("proof");
        assertEquals("blue\n", output(ledger("c", "get", "colour", "--disclose", "--proof", proof + "")));
        final String height = recovered.split(" ")[3].replace(".", "");
        final String inspected = output(CommandRun.of("inspect", proof + ""));
        assertTrue(inspected.contains("\nrecovered at height " + height + " by member "), inspected);
    }

    /** Answers the question of {@code recover} on a terminal. Other systems than Linux pass {@code --yes}. Returns the last line. */
    private String confirmRecovery(final String node, final String member) throws Exception {
        if (!OS.LINUX.isCurrentOs()) {
            return output(ledger(node, "recover", member, "--yes")).strip();
        }
        try (Forked recovery = Forked.start(
                        Forked.ON_A_TERMINAL, Map.of(), "ledger", "recover", member, "--dir", path(node) + "");
                Writer keys = recovery.process().outputWriter()) {
            recovery.waitFor(() -> recovery.out().contains("Recover the ledger? [y/N]"));
            keys.write("y\n");
            keys.flush();
            return output(recovery.outcome()).strip().replaceFirst("(?s).*(?=recovered at height)", "");
        }
    }

    /** Without {@code --members manual}, the founder looks for better members once a second. It would choose all three nodes during the reads. */
    @Test
    @Tag("nightly")
    void shouldKeepItsMembersIfTheUserChoosesThem() throws Exception {
        final Threaded founder = start("a", "--members", "manual");
        final VenationNode second = launch("b", address(), true);
        launch("c", address(), true);
        output(ledger("b", "put", "colour", "green"));
        output(ledger("c", "put", "shape", "round"));
        founder.waitFor(() -> second.ledger().staleState() != null);
        final long startMs = second.ledger().staleState().logTimeMs();
        founder.waitFor(() -> {
            output(ledger("b", "get", "shape", "--latest"));
            return second.ledger().staleState().logTimeMs() - startMs > 5_000;
        });
        assertEquals(1, memberCount("a"));
    }

    /** The nodes choose the members without help. */
    @Test
    @Tag("long")
    void shouldSurviveTheEndOfTheFounder() throws Exception {
        final Forked founder = Forked.start(List.of(), Map.of(), words("a"));
        nodes.add(founder);
        founder.waitFor(() -> founder.err().contains(" runs at "));
        final String line = Files.writeString(path("join-line"), invite("a")).toString();
        final Threaded second = start("b", "--join", line);
        start("c", "--join", line);
        output(ledger("a", "put", "colour", "green"));
        second.waitFor(() -> memberCount("b") == 3);
        nodes.remove(founder);
        founder.close();
        output(await("b", "put", "shape", "round"));
        assertEquals("colour  green\nshape  round\n", output(await("c", "scan", "", "--latest")));
    }

    /** Repeats a command until the members have elected a leader. */
    private CommandRun await(final String node, final String... words) {
        CommandRun run = ledger(node, words);
        while (run.err().contains("too few of its members run")) {
            run = ledger(node, words);
        }
        return run;
    }

    private int memberCount(final String node) throws IOException {
        final CommandRun run = ledger(node, "members", "--stale", "--json");
        assertFalse(run.err().contains("does not use the ledger"), "it starts with --ledger");
        return run.exitCode() == 0
                ? ((List<?>) JSON.std.mapFrom(run.out()).get("members")).size()
                : 0; // it may still start
    }

    @Test
    @Tag("nightly")
    void shouldReadThePasswordOnce() throws Exception {
        launch("a", address(), true);
        new KeyDirectory(NodeDirectory.keysIn(path("a")), new char[0]).changePassword("open sesame".toCharArray());
        output(Forked.withInput(
                "open sesame\n".getBytes(UTF_8),
                "ledger",
                "put",
                "k",
                "v",
                "--if-absent",
                "--password-file",
                "/dev/stdin",
                "--dir",
                path("a") + ""));
    }

    @Test
    @Tag("long")
    void shouldRecoverMembersThatTrustNobody() throws Exception {
        final List<VenationNode> all = new ArrayList<>();
        for (final String name : List.of("a", "b", "c", "d", "e", "f")) {
            all.add(launch(name, address(), true));
        }
        final List<String> addresses = all.stream().map(VenationNode::address).toList();
        all.getFirst()
                .ledger()
                .replaceMembers(all.subList(0, 4).stream().map(VenationNode::id).toList(), Epoch.Trust.NOBODY);
        Polling.until(() -> all.stream().allMatch(node -> node.ledger().epoch().trust() == Epoch.Trust.NOBODY));
        output(ledger("c", "put", "colour", "green"));
        assertEquals("green\n", output(ledger("d", "get", "colour", "--latest")));
        assertFails("the ledger works", ledger("c", "recover", "--yes"));
        inspectReceipt(all);
        Polling.until(() -> all.get(2).ledger().hasLatestState()
                && all.get(2).ledger().staleState().equals(all.get(3).ledger().staleState()));
        all.get(0).close();
        all.get(1).close();

        final CommandRun first = ledger("c", "recover", "--yes");
        assertFails("and waits for " + addresses.get(3) + ". Run there", first);
        final String[] command =
                (first.err().replaceFirst("(?s).*venation ledger ", "").strip() + " --yes").split(" ");
        CommandRun last = ledger("d", command);
        if (last.exitCode() != 0) { // this member has a later state
            last = ledger("c", command);
        }
        assertTrue(output(last).startsWith("recovered at height "), last::toString);
        assertEquals(
                Set.copyOf(addresses.subList(2, 6)),
                Set.of(last.out().strip().replaceFirst(".*Members: ", "").split(", ")));
        output(ledger("e", "put", "colour", "blue", "--if", "green"));
        final Path proof = path("proof");
        output(ledger("f", "get", "colour", "--disclose", "--proof", proof + ""));
        final String inspected = output(CommandRun.of("inspect", proof + ""));
        assertTrue(
                inspected.contains(
                        " by members " + all.get(2).id() + ", " + all.get(3).id()),
                inspected);

        final String record = "/evidence/2.certificates";
        final String compared = output(CommandRun.of("ledger", "compare", path("c") + record, path("d") + record));
        assertTrue(compared.matches("[1-9]\\d* certificates, evidence against 0 members\n"), compared);
    }

    /** Checks a receipt of the first four nodes offline. */
    private void inspectReceipt(final List<VenationNode> all) throws Exception {
        final CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        final byte[] command = OrderedMap.put(new byte[] {1}, new byte[] {2});
        all.getFirst().ledger().submit(new UnsafeBuffer(command), 0, command.length, true, outcome::complete);
        final byte[] receipt = outcome.get().receipt().toBytes();
        final List<String> ids = all.stream().map(node -> node.id().toString()).toList();
        final String members = String.join(",", ids.subList(0, 4));
        final String text =
                output(CommandRun.withInput(receipt, "inspect", "-", "--members", members, "--trust", "nobody"));
        assertTrue(
                text.contains("command " + HexFormat.of().formatHex(command) + ", result 00\nsigned by member "), text);
        assertFails("add --trust nobody", CommandRun.withInput(receipt, "inspect", "-", "--members", members));
        assertFails("Add --members", CommandRun.withInput(receipt, "inspect", "-"));
        assertFails(
                "too few of these members",
                CommandRun.withInput(receipt, "inspect", "-", "--members", String.join(",", ids.subList(3, 6))));
        receipt[receipt.length - 1] ^= 1; // of the result
        assertFails(
                "is damaged", CommandRun.withInput(receipt, "inspect", "-", "--members", members, "--trust", "nobody"));
    }
}
