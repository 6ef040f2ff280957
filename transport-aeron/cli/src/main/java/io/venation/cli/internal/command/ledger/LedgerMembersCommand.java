package io.venation.cli.internal.command.ledger;

import com.fasterxml.jackson.jr.ob.JSON;
import io.venation.cli.CommandFailure;
import io.venation.cli.Console;
import io.venation.cli.Json;
import io.venation.cli.VenationMain;
import io.venation.cli.internal.process.Terminal;
import io.venation.cli.internal.text.NodeStatusText;
import io.venation.host.NodeClient;
import io.venation.ledger.Epoch;
import io.venation.ledger.StateProof;
import io.venation.security.NodeId;
import java.io.IOException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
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

    @Option(names = "--json", description = "Print JSON instead of text.")
    private boolean json;

    @Override
    public Integer call() throws IOException {
        if (approve && (!next.isEmpty() || trust != null) || yes && !approve) {
            throw new ParameterException(
                    spec.commandLine(),
                    approve
                            ? "--approve: omit the next members, because another member has named them"
                            : "--yes: add --approve");
        }
        if (next.isEmpty() && trust != null) {
            throw new ParameterException(spec.commandLine(), "--trust: add the next members");
        }
        if (next.size() > Epoch.MEMBER_LIMIT && trust == Epoch.Trust.MEMBERS) {
            throw new ParameterException(
                    spec.commandLine(), next.size() + " nodes: at most " + Epoch.MEMBER_LIMIT + " can keep the ledger");
        }
        final StateProof proof;
        final Map<String, Object> status;
        final int missingCount;
        try (NodeClient client = node.connect()) {
            status = JSON.std.mapFrom(client.status());
            missingCount = approve
                    ? approve(client, status)
                    : next.isEmpty() ? 0 : replaceMembers(client, NodeStatusText.nodes(status));
            proof = client.state(false); // the members of a later epoch may not have the state yet
        }
        print(proof, status);
        if (missingCount > 0) {
            Console.of(spec)
                    .error("nothing has changed yet. " + missingCount
                            + (missingCount == 1 ? " more member" : " more members")
                            + " must sign the change within an hour. Run at each of them: venation ledger members"
                            + " --approve" + node.arguments());
        }
        return VenationMain.EXIT_OK;
    }

    /** Returns the changes that wait for more signatures. */
    private static List<Map<?, ?>> changes(final Map<String, Object> status) {
        return ((List<?>) status.get("changes"))
                .stream().<Map<?, ?>>map(change -> (Map<?, ?>) change).toList();
    }

    private static List<NodeId> members(final Map<?, ?> change) {
        return ((List<?>) change.get("members"))
                .stream().map(member -> NodeId.parse(member.toString())).toList();
    }

    private static String describe(final Map<?, ?> change, final Map<String, Object> status) {
        return String.join(", ", LedgerRecoverCommand.names(members(change), NodeStatusText.nodes(status))) + " (trust "
                + change.get("trust") + "), signed by "
                + ((List<?>) change.get("signers")).size() + " of " + change.get("needed_signers");
    }

    /** Signs the change of another member. Returns how many more members must do so. */
    private int approve(final NodeClient client, final Map<String, Object> status) throws IOException {
        final List<Map<?, ?>> open = changes(status).stream()
                .filter(change -> !((List<?>) change.get("signers")).contains(status.get("node")))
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
        final Map<?, ?> change = open.getFirst();
        if (!yes) {
            Console.of(spec).error("next members: " + describe(change, status));
            if (!Terminal.confirms(Console.of(spec), "Sign this change? [y/N] ")) {
                throw new CommandFailure("nothing was signed. To sign the change without a question: add --yes");
            }
        }
        return client.replaceMembers(
                members(change),
                Epoch.Trust.valueOf(change.get("trust").toString().toUpperCase(Locale.ROOT)));
    }

    private int replaceMembers(final NodeClient client, final List<Map<?, ?>> nodes) throws IOException {
        final Epoch.Trust nextTrust =
                trust == null ? signers(client.state(false)).trust() : trust;
        final List<NodeId> named = find(next, nextTrust, nodes);
        final Epoch present = signers(client.state(false));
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

    /** Finds the members that a user has named, and checks their number. */
    static List<NodeId> find(final List<String> names, final Epoch.Trust trust, final List<Map<?, ?>> nodes) {
        final List<NodeId> members = names.stream()
                .map(name -> NodeStatusText.find(nodes, name))
                .distinct()
                .toList();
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

    private void print(final StateProof proof, final Map<String, Object> status) {
        final Console console = Console.of(spec);
        final List<Map<?, ?>> nodes = NodeStatusText.nodes(status);
        final List<Map<String, Object>> members = signers(proof).members().stream()
                .map(member -> member(NodeId.of(member).toString(), nodes))
                .toList();
        if (json) {
            final Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("epoch", proof.state().epoch());
            fields.put("trust", signers(proof).trust().name().toLowerCase(Locale.ROOT));
            fields.put("members", members);
            fields.put("changes", status.get("changes"));
            fields.put(NodeStatusText.BLOCKED_UDP, NodeStatusText.blockedUdp(status));
            console.line(Json.of(fields));
            return;
        }
        console.line("%-16s  %-22s  %-12s  %s".formatted("node", "address", "zone", "state"));
        for (final Map<String, Object> member : members) {
            console.line("%-16s  %-22s  %-12s  %s"
                    .formatted(
                            NodeStatusText.shorten(member.get("node").toString()),
                            member.get("address"),
                            member.get("zone"),
                            member.get("state")));
        }
        if (next.isEmpty() && !approve) {
            changes(status).forEach(change -> console.line("proposed members: " + describe(change, status)));
        }
        NodeStatusText.blockedUdp(status)
                .forEach(blocked -> console.error(blocked.get("message").toString()));
    }

    /** Describes a member. The network forgets a node that has been gone for a week. */
    private static Map<String, Object> member(final String id, final List<Map<?, ?>> nodes) {
        final Map<?, ?> known = nodes.stream()
                .filter(each -> id.equals(each.get("node")))
                .findFirst()
                .orElse(Map.of("address", "", "zone", "", "state", "gone"));
        final Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("node", id);
        for (final String name : List.of("address", "zone", "state")) {
            fields.put(name, known.get(name));
        }
        return fields;
    }
}
