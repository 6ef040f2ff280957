package io.venation.cli.internal.command.inspect;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.venation.cli.internal.option.KernelName;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.RawText;
import io.venation.cli.internal.text.Json;
import io.venation.cli.internal.text.MapKeyText;
import io.venation.consensus.internal.Evidence;
import io.venation.host.internal.DeliveryProof;
import io.venation.ledger.CommandResult;
import io.venation.ledger.CommitReceipt;
import io.venation.ledger.Epoch;
import io.venation.ledger.LedgerState;
import io.venation.ledger.Recovery;
import io.venation.ledger.StateProof;
import io.venation.ledger.internal.MapProof;
import io.venation.ledger.internal.NamedProof;
import io.venation.link.FrameProof;
import io.venation.link.MessageProof;
import io.venation.node.Certificate;
import io.venation.receipt.Digest;
import io.venation.security.NodeId;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks proofs of nodes, and prints what they prove.
 *
 * @param members that the ledger must have in a proof of a value; empty if any members count.
 * @param trust   of these members, for a receipt.
 */
public record ProofPrinter(Console console, String name, boolean json, Set<Digest> members, Epoch.Trust trust) {
    private static final Map<String, Boolean> OK = Map.of("ok", true);

    /** Returns a length that no proof with these first bytes exceeds. */
    public static int lengthLimit(final byte... firstBytes) {
        return MessageProof.isProof(firstBytes) ? MessageProof.LENGTH_LIMIT : MapProof.LENGTH_LIMIT;
    }

    public static boolean isProof(final byte... firstBytes) {
        return FrameProof.isProof(firstBytes)
                || MessageProof.isProof(firstBytes)
                || DeliveryProof.isProof(firstBytes)
                || isProofOfValue(firstBytes)
                || Evidence.isEvidence(firstBytes);
    }

    public static boolean isProofOfValue(final byte... firstBytes) {
        return MapProof.isProof(firstBytes) || NamedProof.isProof(firstBytes) || CommitReceipt.isReceipt(firstBytes);
    }

    public void print(final byte... proof) {
        String command = "link prove DIR SEQUENCE";
        if (Evidence.isEvidence(proof)) {
            print(evidence(proof));
            return;
        }
        if (CommitReceipt.isReceipt(proof)) {
            print(receipt(proof));
            return;
        }
        try {
            if (DeliveryProof.isProof(proof)) {
                command = "node tell TEXT --proof FILE";
                print(DeliveryProof.check(proof));
            } else if (MapProof.isProof(proof)) {
                command = "ledger get KEY --proof FILE";
                final MapProof proven = MapProof.check(proof);
                print(null, List.of(proven));
            } else if (NamedProof.isProof(proof)) {
                command = "ledger get KEY --ledger NAME --proof FILE";
                final NamedProof proven = NamedProof.check(proof);
                print(proven.name(), List.of(proven.definition(), proven.value()));
            } else if (MessageProof.isProof(proof)) {
                command = "link prove DIR NUMBER";
                print(MessageProof.check(proof, KernelName.select("auto")));
            } else {
                print(FrameProof.check(proof, KernelName.select("auto")));
            }
        } catch (final IllegalArgumentException e) {
            throw new CommandFailure(
                    name + ": not a valid proof: " + e.getMessage() + ". Make a new proof: venation " + command, e);
        }
    }

    private Evidence evidence(final byte... proof) {
        try {
            final Evidence evidence = Evidence.parse(proof);
            if (evidence.isValid(Certificate::isValid)) {
                return evidence;
            }
        } catch (final IllegalArgumentException e) {
            // reported below
        }
        throw new CommandFailure(
                name + ": proves nothing, because it is damaged or forged. Copy it again from the node that has"
                        + " made it");
    }

    private CommitReceipt receipt(final byte... proof) {
        if (members.isEmpty()) {
            throw new CommandFailure(
                    name + ": a receipt does not prove who the members of its ledger are. Add --members with their ids."
                            + " List them: venation ledger members --json");
        }
        try {
            final CommitReceipt receipt = CommitReceipt.parse(proof);
            if (receipt.isSignedBy(List.copyOf(members), trust)) {
                return receipt;
            }
        } catch (final IllegalArgumentException e) {
            // reported below
        }
        throw new CommandFailure(name + ": the receipt is damaged, or too few of these members have signed it."
                + (trust == Epoch.Trust.MEMBERS ? " If they do not trust each other, add --trust nobody" : ""));
    }

    private void print(final CommitReceipt proven) {
        final CommandResult applied = proven.applied();
        final String command = HexFormat.of().formatHex(applied.command());
        final String result = HexFormat.of().formatHex(applied.result());
        final List<Signer> signers = signers(proven.certificate());
        if (json) {
            record Commit(Digest ledgerId, long height, String commandHex, String resultHex, List<Signer> nodes) {}
            console.line(Json.merged(OK, new Commit(proven.network(), applied.height(), command, result, signers)));
            return;
        }
        console.line("ledger %s at height %d: command %s, result %s"
                .formatted(proven.network(), applied.height(), command, result));
        signers.forEach(signer -> console.line("signed by member " + signer.id));
    }

    private void print(final Evidence proven) {
        final NodeId node = NodeId.of(proven.liar());
        if (json) {
            record Lie(NodeId id, String lie) {}
            console.line(Json.merged(OK, new Lie(node, proven.lie())));
        } else {
            console.line("node " + node + " has lied: " + proven.lie());
        }
    }

    private void print(final FrameProof proven) {
        if (json) {
            record Frame(
                    UUID stream,
                    long sequence,
                    Digest digest,
                    @Json.Inline Signed payload) {}
            final Signed payload = new Signed(proven.payload(), signers(proven.nodes()));
            console.line(Json.merged(OK, new Frame(proven.streamId(), proven.sequence(), proven.digest(), payload)));
            return;
        }
        console.line("frame %d of stream %s: %d bytes, digest %s"
                .formatted(proven.sequence(), proven.streamId(), proven.payload().length, proven.digest()));
        printSigners(proven.nodes());
    }

    private void print(final MessageProof proven) {
        final int length = proven.data().remaining();
        if (json) {
            record Message(
                    UUID stream,
                    long number,
                    long timeMs,
                    @Json.Inline Signed payload) {}
            final byte[] data = new byte[length];
            proven.data().get(data);
            final Signed payload = new Signed(data, signers(proven.nodes()));
            console.line(Json.merged(OK, new Message(proven.streamId(), proven.number(), proven.timeMs(), payload)));
            return;
        }
        console.line("message %d of stream %s: %d bytes, written %s"
                .formatted(proven.number(), proven.streamId(), length, Instant.ofEpochMilli(proven.timeMs())));
        printSigners(proven.nodes());
    }

    /** Only the sites of a link sign a time. */
    private record Signer(NodeId id, Long timeMs) {}

    private record Signed(int bytes, byte[] data, List<Signer> nodes) {
        Signed(final byte[] data, final List<Signer> nodes) {
            this(data.length, data, nodes);
        }
    }

    private static List<Signer> signers(final List<FrameProof.Signer> nodes) {
        return nodes.stream().map(node -> new Signer(node.id(), node.timeMs())).toList();
    }

    private static List<Signer> signers(final Certificate certificate) {
        return certificate.signatures().stream()
                .map(vote -> new Signer(NodeId.of(vote.node()), null))
                .toList();
    }

    private void printSigners(final List<FrameProof.Signer> nodes) {
        for (final FrameProof.Signer node : nodes) {
            console.line("on disk at node " + node.id() + ", signed " + Instant.ofEpochMilli(node.timeMs()));
        }
    }

    private void print(final DeliveryProof proven) {
        final Certificate certificate = proven.certificate();
        if (json) {
            record Delivery(
                    Digest network, Digest id, @Json.Inline Signed payload) {}
            final Signed payload = new Signed(proven.data(), signers(certificate));
            console.line(Json.merged(
                    OK,
                    new Delivery(
                            certificate.statement().network(),
                            certificate.statement().slot(),
                            payload)));
            return;
        }
        console.line(
                "message in network " + certificate.statement().network() + ": " + new String(proven.data(), UTF_8));
        for (final Certificate.Vote vote : certificate.signatures()) {
            console.line("received by node " + NodeId.of(vote.node()));
        }
    }

    /**
     * Prints a value of a ledger.
     *
     * @param ledger its name, or null for the main ledger.
     * @param chain  begins with a proof of the main ledger, and ends with that of the value.
     */
    private void print(final String ledger, final List<MapProof> chain) {
        final MapProof proven = chain.getLast();
        requireMembers(proven.state());
        final String network =
                chain.getFirst().state().certificate().statement().network().toString();
        final Certificate certificate = proven.state().certificate();
        final LedgerState state = proven.state().state();
        final String key = MapKeyText.word(proven.key());
        final String value = proven.value() == null ? null : RawText.decode(proven.value());
        if (json) {
            record Entry(String network, String ledger, String key, String keyHex, String value) {}
            record Recovered(long height, NodeId id) {}
            record State(long height, long timeMs, List<Signer> nodes, List<Recovered> recoveries) {}
            final List<Recovered> recoveries = chain.stream()
                    .map(MapProof::state)
                    .flatMap(ProofPrinter::recoveries)
                    .map(recovery -> new Recovered(recovery.state().height(), NodeId.of(recovery.node())))
                    .toList();
            console.line(Json.merged(
                    OK,
                    new Entry(network, ledger, RawText.decode(proven.key()), MapKeyText.hex(proven.key()), value),
                    new State(state.height(), state.logTimeMs(), signers(certificate), recoveries)));
            return;
        }
        console.line("ledger %sof network %s at height %d, %s: %s"
                .formatted(
                        ledger == null ? "" : ledger + " ",
                        network,
                        state.height(),
                        Instant.ofEpochMilli(state.logTimeMs()),
                        value == null ? key + " has no value" : key + " is " + value));
        for (final Certificate.Vote vote : certificate.signatures()) {
            console.line("signed by member " + NodeId.of(vote.node()));
        }
        if (ledger != null) {
            recoveries(chain.getFirst().state()).forEach(recovery -> console.line("main ledger " + describe(recovery)));
        }
        recoveries(proven.state()).forEach(recovery -> console.line(describe(recovery)));
    }

    /** Former members can invent a history, but not the signatures of the present ones. */
    private void requireMembers(final StateProof proof) {
        if (members.isEmpty()) {
            return;
        }
        final List<Digest> actual = proof.check().signers(proof.state()).members();
        if (!members.equals(Set.copyOf(actual))) {
            throw new CommandFailure(name + ": the ledger has other members in this proof: "
                    + actual.stream().map(node -> NodeId.of(node).toString()).collect(Collectors.joining(","))
                    + ". If it never had these members, the proof is forged");
        }
    }

    /** Returns the recoveries of the ledger before a state. */
    public static Stream<Recovery> recoveries(final StateProof state) {
        return state.changes().stream().filter(Recovery.class::isInstance).map(Recovery.class::cast);
    }

    public static String describe(final Recovery recovery) {
        final String members = recovery.confirmers().isEmpty()
                ? "member " + NodeId.of(recovery.node())
                : "members "
                        + recovery.confirmers().stream()
                                .map(node -> NodeId.of(node).toString())
                                .collect(Collectors.joining(", "));
        return "recovered at height " + recovery.state().height() + " by " + members;
    }
}
