package io.venation.cli.internal.trial;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.command.link.ArbiterLogin;
import io.venation.cli.internal.option.OptionRules;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.Signals;
import io.venation.cli.internal.process.Terminal;
import io.venation.cli.internal.process.VenationCommand;
import io.venation.cli.internal.text.Json;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Implements {@code venation try}, which runs a small network on this machine. */
@Command(
        name = "try",
        description = "Run a link or a small network on this machine, and break it.",
        footer = {
            "",
            "SCENARIO is one of:",
            "  link                 sites replicate a stream, and take over from each other",
            "  nodes                nodes find each other and broadcast messages",
            "  ledger               nodes keep a small map together",
            "  cut                  nodes keep writing to the map while lines are cut",
            "  strangers            nodes keep the map, although one of them lies",
            "  bank                 money moves between two ledgers in transactions",
            "  network              nodes store files together",
            "",
            "link measures a commit and the rate under load, and then injects each kind of fault once. With --faults, --seconds or --arbiter, it only injects faults.",
            "",
            "The other scenarios read from standard input:",
            "  kill N, start N      end the process of node N, or start it again",
            "  stop N, cont N       pause the process of node N, or continue it",
            "  cut 1 2 | 4 5        stop all bytes between two groups of nodes",
            "  heal                 end all cuts",
            "  quit",
            "",
            "Only with nodes:",
            "  tell TEXT            send TEXT to all nodes, and write a proof of delivery",
            "",
            "Only with ledger, cut and strangers:",
            "  put KEY VALUE        change the map",
            "  delete KEY           delete an entry",
            "  get KEY [--proof]    print a value; with --proof, also write a proof of it",
            "",
            "Only with ledger, strangers and network:",
            "  damage N [flip|zero|truncate|delete|older [FILE]]",
            "                       kill node N, damage one of its files, and start it",
            "",
            "Only with cut:",
            "  put KEY VALUE --provisional [--at N]",
            "                       change the map of node N without a majority",
            "",
            "Only with strangers:",
            "  lie N                let node N sign different votes for different nodes",
            "",
            "Only with ledger:",
            "  members [N...]       print the nodes that keep the map, or let others do it",
            "  recover              continue without the lost members, if too few run",
            "",
            "Only with bank:",
            "  run SECONDS          move money, and check the total of all accounts",
            "  kill client          end the application in the middle of its transfers",
            "",
            "Only with network:",
            "  put PATH             store a file or directory",
            "  get OBJECT TARGET    write a stored file or directory to TARGET",
            "  name PATH NAME       store a file or directory, and publish it as a web site",
            "",
            "With --seconds, the command injects such faults itself, checks the result, and ends with exit code 0 or 1.",
            "",
            "Examples:",
            "  venation try link",
            "  venation try ledger",
            "  venation try nodes --seconds 20"
        })
public final class TryCommand implements VenationCommand {
    private static final int FIRST_PORT = 40_920;
    /** Nodes with a ledger whose ports end before that of the page. */
    private static final int MOST_WITH_LEDGER = 12;

    /** Kinds of networks. */
    private enum Scenario {
        NODES("nodes find each other and broadcast messages", 2, 5, 50, NodesTrial::new),
        LEDGER(
                "nodes keep a small map together",
                LedgerTrial.MEMBER_COUNT,
                LedgerTrial.MEMBER_COUNT + 1,
                MOST_WITH_LEDGER,
                LedgerTrial::new),
        CUT(
                "nodes keep writing to a small map while the lines between them are cut",
                LedgerTrial.MEMBER_COUNT + 1,
                5,
                MOST_WITH_LEDGER,
                CutTrial::new),
        STRANGERS(
                "nodes keep a small map together, although one of them lies",
                StrangersTrial.FEWEST,
                StrangersTrial.FEWEST,
                MOST_WITH_LEDGER,
                StrangersTrial::new),
        BANK(
                "money moves between two ledgers in transactions",
                StrangersTrial.FEWEST,
                StrangersTrial.FEWEST,
                MOST_WITH_LEDGER * TriedNode.UDP_COUNT / BankTrial.UDP_COUNT,
                BankTrial::new),
        NETWORK(
                "nodes store files together",
                NetworkTrial.COPY_COUNT,
                5,
                MOST_WITH_LEDGER,
                (console, count, port, isQuiet) ->
                        new NetworkTrial(console, count, port, isQuiet, words -> VenationMain.runPart(words, console)));

        private final String description;
        private final int fewest;
        private final int count;
        private final int most;
        private final Start start;

        /** Creates the directories of the nodes. */
        @FunctionalInterface
        interface Start {
            Trial create(Console console, int count, int port, boolean isQuiet) throws IOException;
        }

        Scenario(final String description, final int fewest, final int count, final int most, final Start start) {
            this.description = description;
            this.fewest = fewest;
            this.count = count;
            this.most = most;
            this.start = start;
        }

        /** Returns the name that the user types. */
        String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @Spec
    private CommandSpec spec;

    @Parameters(
            paramLabel = "SCENARIO",
            arity = "0..1",
            description = "Scenario to run. Without it, list the scenarios.")
    private String name;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = "Number of nodes (default 5; 4 for ledger, strangers and bank; 2 sites for link).")
    private Integer nodeCount;

    @Option(
            names = "--port",
            paramLabel = "PORT",
            defaultValue = "" + FIRST_PORT,
            description = "First port of the nodes; 0 for any free ports (default ${DEFAULT-VALUE}).")
    private int port;

    @Option(names = "--seconds", paramLabel = "N", description = "Inject faults for N seconds, and check the result.")
    private Integer seconds;

    @Option(
            names = "--disk-faults",
            paramLabel = "N",
            description =
                    "With ledger, strangers and network: damage N files, up to eight per restart, and check the result."
                            + " The other faults of --seconds follow (default: damage files for a quarter of --seconds).")
    private Integer diskFaultCount;

    @Option(names = "--faults", paramLabel = "N", description = "With link: end after N faults.")
    private Integer faultCount;

    @Option(
            names = "--arbiter",
            split = ",",
            paramLabel = "URL",
            description =
                    "With link: let the sites fail over by themselves, through these members of one etcd. The trial uses a new key below the path, and removes it.")
    private List<String> arbiter;

    @Mixin
    private ArbiterLogin login;

    @Option(names = "--seed", paramLabel = "SEED", description = "Seed of the faults. The times still differ.")
    private Long seed;

    @Option(names = "--json", description = "Print the result as JSON.")
    private boolean json;

    /** Creates the command for {@code ServiceLoader}. */
    public TryCommand() {}

    @Override
    public Integer call() throws IOException {
        final Console console = Console.of(spec);
        new OptionRules(spec)
                .unused(
                        "--nodes --port --seconds --disk-faults --faults --arbiter --seed --json",
                        name == null,
                        "without a scenario");
        login.requireArbiter();
        if (name == null) {
            console.line("link      sites replicate a stream, and take over from each other: venation try link");
            for (final Scenario each : Scenario.values()) {
                console.line("%-9s %s: venation try %s".formatted(each.text(), each.description, each.text()));
            }
            return VenationMain.EXIT_OK;
        }
        require(seconds == null || seconds >= 1, "--seconds=" + seconds + ": must be at least 1");
        if (name.equals("link")) {
            return tryLink(console);
        }
        require(faultCount == null, "--faults: only link has this option. Use --seconds N");
        require(arbiter == null, "--arbiter: only link has this option");
        final Scenario scenario = Arrays.stream(Scenario.values())
                .filter(each -> each.text().equals(name))
                .findFirst()
                .orElseThrow(
                        () -> new ParameterException(
                                spec.commandLine(),
                                name
                                        + ": unknown scenario. Choose one of: link, nodes, ledger, cut, strangers, bank, network"));
        final int count = nodeCount == null ? scenario.count : nodeCount;
        if (count < scenario.fewest || count > scenario.most) {
            throw new ParameterException(
                    spec.commandLine(), "--nodes=" + count + ": must be " + scenario.fewest + " to " + scenario.most);
        }
        if (diskFaultCount != null
                && (diskFaultCount < 0
                        || !EnumSet.of(Scenario.LEDGER, Scenario.STRANGERS, Scenario.NETWORK)
                                .contains(scenario))) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--disk-faults=" + diskFaultCount
                            + (diskFaultCount < 0
                                    ? ": must be at least 0"
                                    : ": only ledger, strangers and network have disk faults"));
        }
        final boolean isInteractive = seconds == null && diskFaultCount == null;
        if (diskFaultCount == null) {
            new OptionRules(spec).needs("--seed --json", "--seconds");
        }
        Signals.defer();
        final long chosenSeed = chooseSeed();
        try (Trial trial = scenario.start.create(console, count, port, json)) {
            trial.start();
            if (diskFaultCount != null) {
                trial.diskFaults().want(diskFaultCount);
            }
            if (isInteractive) {
                interact(console, trial);
            } else {
                final String failure = trial.audit(chosenSeed, Duration.ofSeconds(seconds == null ? 0 : seconds));
                report(console, trial, chosenSeed, failure);
                if (failure != null) {
                    return VenationMain.EXIT_FAILURE; // the logs stay
                }
            }
            trial.deleteOnClose();
            return VenationMain.EXIT_OK;
        }
    }

    private long chooseSeed() {
        return seed == null ? new SplittableRandom().nextLong(1_000_000_000) : seed;
    }

    private void require(final boolean holds, final String message) {
        if (!holds) {
            throw new ParameterException(spec.commandLine(), message);
        }
    }

    /** Contains the first fields of the JSON of each trial. */
    private record Outcome(boolean isOk, long seed) {}

    private int tryLink(final Console console) throws IOException {
        final int count = nodeCount == null ? 2 : nodeCount;
        require(count == 2 || count == 3, "--nodes=" + count + ": must be 2 to 3");
        require(diskFaultCount == null, "--disk-faults: link always damages files. Use --faults N");
        require(faultCount == null || faultCount >= 1, "--faults=" + faultCount + ": must be at least 1");
        Signals.defer();
        final long chosenSeed = chooseSeed();
        final TriedArbiter etcd = arbiter == null ? null : new TriedArbiter(login.failover(arbiter), login.arguments());
        try (LinkTrial trial = new LinkTrial(console, count, port, json, etcd)) {
            final Record speed = faultCount == null && seconds == null && arbiter == null ? measure(console) : null;
            final LinkTrial.Audit audit =
                    trial.run(chosenSeed, faultCount, seconds == null ? null : Duration.ofSeconds(seconds));
            if (json) {
                console.line(Json.merged(new Outcome(audit.failure() == null, chosenSeed), audit, speed));
            } else if (audit.failure() == null) {
                audit.lines().forEach(console::line);
            } else {
                console.line("the audit has failed: " + audit.failure() + ". Repeat: venation try link --nodes " + count
                        + " --faults " + Math.max(1, audit.faults()) + " --seed " + chosenSeed
                        + (arbiter == null ? "" : ", with the same arbiter") + ". Logs: "
                        + trial.directory());
            }
            return audit.failure() == null ? VenationMain.EXIT_OK : VenationMain.EXIT_FAILURE;
        }
    }

    /** Returns the fields of the JSON output. */
    private Record measure(final Console console) throws IOException {
        if (!json) {
            console.line("first the speed of two sites on this machine, with encryption and their default settings");
        }
        final LinkSpeed speed = LinkSpeed.measure();
        if (!json) {
            speed.lines().forEach(console::line);
            console.line("");
        }
        return speed.fields();
    }

    private void report(final Console console, final Trial trial, final long usedSeed, final String failure) {
        final String workName = trial.work().getKey();
        final int workCount = trial.work().getValue();
        final DiskFaults disks = trial.diskFaults();
        if (json) {
            record Disks(int diskFaults, int halts) {}
            record Faults(
                    int faults,
                    @Json.Inline Disks disks,
                    @Json.Inline Map<String, Integer> work,
                    String failure) {}
            final Disks faulty = disks == null ? null : new Disks(disks.count(), disks.haltCount());
            console.line(Json.merged(
                    new Outcome(failure == null, usedSeed),
                    new Faults(trial.faultCount(), faulty, Map.of(workName, workCount), failure)));
        } else {
            if (disks != null) {
                console.line("%d disk faults, %d halts with a remedy".formatted(disks.count(), disks.haltCount()));
            }
            console.line("%d faults, %d %s: %s"
                    .formatted(
                            trial.faultCount(),
                            workCount,
                            workName,
                            failure == null
                                    ? "no failure"
                                    : failure + ". Repeat: venation try " + name
                                            + (seconds == null ? "" : " --seconds " + seconds)
                                            + (diskFaultCount == null ? "" : " --disk-faults " + diskFaultCount)
                                            + " --seed " + usedSeed + ". Logs: " + trial.directory()));
        }
    }

    private static void interact(final Console console, final Trial trial) throws IOException {
        final BufferedReader input = new BufferedReader( // a reader of a file's channel waits for the end of the input
                new InputStreamReader(Channels.newInputStream(console.in()), StandardCharsets.UTF_8));
        Signals.closeOnRequest(console.in());
        while (true) {
            if (Terminal.isTerminal(console)) {
                console.write(new byte[] {'>', ' '});
            }
            final String line = input.readLine();
            Signals.require();
            if (line == null || line.strip().equals("quit")) {
                return;
            }
            try {
                trial.run(line.strip());
            } catch (final IllegalArgumentException e) {
                console.error(e.getMessage());
            }
        }
    }
}
