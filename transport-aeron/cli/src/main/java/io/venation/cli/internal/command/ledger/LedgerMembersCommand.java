package io.venation.cli.internal.command.ledger;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.option.OptionRules;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.Terminal;
import io.venation.cli.internal.text.Amount;
import io.venation.cli.internal.text.Json;
import io.venation.cli.internal.text.NodeReport;
import io.venation.cli.internal.text.NodeStatusText;
import io.venation.host.NodeClient;
import io.venation.ledger.Epoch;
import io.venation.ledger.StateProof;
import io.venation.security.NodeId;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Implements {@code venation ledger members}. */
@Command(
        name = "members",
        description = "Print the nodes that keep the ledger, or let other nodes keep it.",
        footer = {
            "",
            "The ledger works as long as more than half of its members run. While the members change, it continues to work.",
            "",
            "With --trust nobody, 4, 7, 10 or 13 members keep the ledger, although 1, 2, 3 or 4 of them may lie or stop. More than two"
                    + " thirds of them must sign each change within an hour. Run the command with the next members at one, and with"
                    + " --approve at the others. To withdraw a signature, run the command with the current members.",
            "",
            "Examples:",
            "  venation ledger members",
            "  venation ledger members 10.0.0.1:40920 10.0.0.2:40920 10.0.0.3:40920",
            "  venation ledger members 10.0.0.1:40920 10.0.0.2:40920 10.0.0.3:40920 10.0.0.4:40920 --trust nobody",
            "  venation ledger members --approve"
        })
public final class LedgerMembersCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private LedgerOption node;

    @Parameters(
            paramLabel = "NODE",
            arity = "0..*",
            description =
                    "The next members, up to 7: their addresses, or ids from `venation node status --json`. They must run"
                            + " with --ledger.")
    private List<String> next = List.of();

    @Option(
            names = "--trust",
            paramLabel = "members|nobody",
            description = "Whether the next members trust each other. By default, this does not change.")
    private Epoch.Trust trust;

    @Option(
            names = "--approve",
            description = "Sign the change that another member has proposed, if the members do not trust each other.")
    private boolean approve;

    @Option(names = "--yes", description = "With --approve: do not ask for confirmation.")
    private boolean yes;

    @Mixin
    private StaleOption stale;

    @Option(names = "--json", description = "Print JSON instead of text.")
    private boolean json;

    @Override
    public Integer call() throws IOException {
        new OptionRules(spec).needs("--yes", "--approve");
        if (approve && (!next.isEmpty() || trust != null)) {
            throw new ParameterException(
                    spec.commandLine(), "--approve: omit the next members, because another member has named them");
        }
        if (next.isEmpty() && trust != null) {
            throw new ParameterException(spec.commandLine(), "--trust: add the next members");
        }
        if (next.size() > Epoch.MEMBER_LIMIT && trust == Epoch.Trust.MEMBERS) {
            throw new ParameterException(
                    spec.commandLine(), next.size() + " nodes: at most " + Epoch.MEMBER_LIMIT + " can keep the ledger");
        }
        final boolean isChange = approve || !next.isEmpty();
        if (isChange && stale.isStale()) {
            throw new ParameterException(spec.commandLine(), "--stale: only lists the members. Omit it for a change");
        }
        final StateProof proof;
        final NodeReport status;
        final int missingCount;
        try (NodeClient client = node.connect()) {
            status = NodeReport.of(client);
            missingCount = approve ? approve(client, status) : next.isEmpty() ? 0 : replaceMembers(client, status);
            // After a change, this node has a state of the members that have resulted from it.
            proof = isChange ? client.state(false) : stale.state(client);
        }
        print(proof, status);
        if (missingCount > 0) {
            Console.of(spec)
                    .error("nothing has changed yet. " + Amount.count(missingCount, "more member")
                            + " must sign the change within an hour. Run at each of them: venation ledger members"
                            + " --approve" + node.arguments());
        }
        return VenationMain.EXIT_OK;
    }

    private static String describe(final NodeReport.Change change, final NodeReport status) {
        return String.join(", ", status.names(change.members())) + " (trust "
                + change.trust().name().toLowerCase(Locale.ROOT) + "), signed by "
                + change.signers().size() + " of " + change.neededSigners();
    }

    /** Signs the change of another member. Returns how many more members must do so. */
    private int approve(final NodeClient client, final NodeReport status) throws IOException {
        final List<NodeReport.Change> open = status.changes().stream()
                .filter(change -> !change.signers().contains(status.node()))
                .toList();
        if (open.size() != 1) {
            throw new CommandFailure(
                    open.isEmpty()
                            ? "no change waits for the signature of this node. List the changes: venation ledger members"
                                    + node.arguments()
                            : open.size()
                                    + " changes wait for a signature. Choose one, and name its members: venation ledger"
                                    + " members NODE…" + node.arguments());
        }
        final NodeReport.Change change = open.getFirst();
        if (!yes) {
            Console.of(spec).error("next members: " + describe(change, status));
            if (!Terminal.confirms(Console.of(spec), "Sign this change? [y/N] ")) {
                throw new CommandFailure("nothing was signed. To sign the change without a question: add --yes");
            }
        }
        return client.replaceMembers(change.members(), change.trust());
    }

    private int replaceMembers(final NodeClient client, final NodeReport status) throws IOException {
        final Epoch present = signers(client.state(true)); // an old state could have another trust
        final Epoch.Trust nextTrust = trust == null ? present.trust() : trust;
        final List<NodeId> named = find(next, nextTrust, status);
        final List<NodeId> own = present.members().stream().map(NodeId::of).toList();
        final List<NodeId> members;
        // A signature covers the order of the members, so all users must choose the same order.
        if (present.trust() == Epoch.Trust.NOBODY) {
            members = Set.copyOf(own).equals(Set.copyOf(named))
                    ? own
                    : named.stream()
                            .sorted(Comparator.comparing(NodeId::digest))
                            .toList();
        } else {
            members = named;
        }
        final int missingCount = client.replaceMembers(members, nextTrust);
        if (nextTrust == Epoch.Trust.NOBODY && present.trust() == nextTrust && own.equals(members)) {
            Console.of(spec).error("this node no longer signs another change");
            return 0;
        }
        return missingCount;
    }

    /** Finds the members that a user has named. A repeated one would leave the ledger with fewer members than the user expects. */
    static List<NodeId> find(final List<String> names, final NodeReport status) {
        final List<NodeId> members = names.stream().map(status::find).toList();
        for (int i = 0; i < members.size(); i++) {
            if (members.indexOf(members.get(i)) < i) {
                throw new CommandFailure(names.get(i) + ": the list has this node twice. Name each member once");
            }
        }
        return members;
    }

    /** Does the same, and checks their number. */
    static List<NodeId> find(final List<String> names, final Epoch.Trust trust, final NodeReport status) {
        final List<NodeId> members = find(names, status);
        if (!trust.allows(members.size())) {
            throw new CommandFailure(members.size() + " nodes: "
                    + (trust == Epoch.Trust.NOBODY
                            ? "if the members do not trust each other, there must be 4, 7, 10 or 13"
                            : "at most " + Epoch.MEMBER_LIMIT + " can keep the ledger"));
        }
        return members;
    }

    private static Epoch signers(final StateProof proof) {
        return proof.check().signers(proof.state());
    }

    private void print(final StateProof proof, final NodeReport status) {
        final Console console = Console.of(spec);
        record Member(NodeId node, String address, String zone, String state) {}
        final List<Member> members = signers(proof).members().stream()
                .map(NodeId::of)
                .map(id -> status.withId(id)
                        .map(known -> new Member(id, known.address(), known.zone(), known.stateText()))
                        .orElse(new Member(id, "", "", "gone")))
                .toList();
        if (json) {
            record Members(long epoch, Epoch.Trust trust, List<Member> members) {}
            record Pending(List<NodeReport.Change> changes, List<NodeReport.Blocked> blockedUdp) {}
            console.line(Json.merged(
                    new Members(proof.state().epoch(), signers(proof).trust(), members),
                    new Pending(status.changes(), status.blockedUdp())));
            return;
        }
        console.line("%-16s  %-22s  %-12s  %s".formatted("node", "address", "zone", "state"));
        for (final Member member : members) {
            console.line("%-16s  %-22s  %-12s  %s"
                    .formatted(NodeStatusText.shorten(member.node), member.address, member.zone, member.state));
        }
        if (next.isEmpty() && !approve) {
            status.changes().forEach(change -> console.line("proposed members: " + describe(change, status)));
        }
        status.blockedUdp().forEach(blocked -> console.error(blocked.message()));
    }
}
