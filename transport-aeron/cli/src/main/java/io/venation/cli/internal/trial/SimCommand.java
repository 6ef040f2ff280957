package io.venation.cli.internal.trial;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.Progress;
import io.venation.cli.internal.process.Signals;
import io.venation.cli.internal.process.VenationCommand;
import io.venation.cli.internal.text.Amount;
import io.venation.cli.internal.text.Json;
import io.venation.link.internal.sim.LinkFault;
import io.venation.link.internal.sim.LinkSimulation;
import io.venation.sim.Fault;
import io.venation.sim.internal.Scenario;
import io.venation.sim.internal.Simulation;
import io.venation.sim.internal.cam.LoadsScenario;
import io.venation.sim.internal.cam.NetworkScenario;
import io.venation.sim.internal.consensus.StrangersScenario;
import io.venation.sim.internal.guest.GuestsScenario;
import io.venation.sim.internal.ledger.BankScenario;
import io.venation.sim.internal.ledger.CutScenario;
import io.venation.sim.internal.ledger.DisksScenario;
import io.venation.sim.internal.ledger.LedgerScenario;
import io.venation.sim.internal.overlay.NodesScenario;
import java.util.EnumSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import java.util.stream.LongStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Implements {@code venation sim}, which runs protocols in a simulated network with faults. */
@Command(
        name = "sim",
        description = "Run distributed protocols in a simulated network that fails often.",
        footer = {
            "",
            "SCENARIO is one of: nodes (nodes join a network and broadcast messages), ledger (nodes share a map, and replace"
                    + " its members), bank (clients move money between several ledgers), cut (nodes change a map although the lines"
                    + " between them are cut), network (nodes store each frame several times, and replace lost copies), strangers"
                    + " (nodes agree although some of them lie), loads (shards move to balance the reads of the nodes), guests"
                    + " (nodes admit strangers with proofs of work, and refuse stolen and old proofs), disks (members of a ledger"
                    + " start again with damaged files), link (sites replicate a stream, with failovers and damaged files).",
            "",
            "A seed determines a run. If one fails, the command prints how to repeat it, and which faults it needs.",
            "",
            "Examples:",
            "  venation sim nodes",
            "  venation sim nodes --seed 159 --trace"
        })
public final class SimCommand implements VenationCommand {
    private static final Map<String, Supplier<Scenario>> SCENARIOS = new TreeMap<>(Map.of(
            "cut",
            CutScenario::new,
            "disks",
            DisksScenario::new,
            "guests",
            GuestsScenario::new,
            "loads",
            LoadsScenario::new,
            "ledger",
            LedgerScenario::new,
            "network",
            NetworkScenario::new,
            "nodes",
            NodesScenario::new,
            "strangers",
            StrangersScenario::new,
            "bank",
            BankScenario::new));

    private static final String LINK = "link";

    /** The result of a run of any simulator. The supplier searches for the faults that a failure needs. */
    record Run(long seed, String failure, long messageCount, Supplier<Set<? extends Enum<?>>> neededFaults) {}

    /** Runs that wait for a core, or for the result of an earlier seed. So a long run does not stop the other cores. */
    private static final int RUNS_PER_CORE = 4;

    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "SCENARIO", description = "Scenario to run.")
    private String name;

    @Option(
            names = "--seeds",
            paramLabel = "N",
            defaultValue = "1000",
            description = "Number of new seeds to run (default ${DEFAULT-VALUE}).")
    private int seedCount;

    @Option(names = "--seed", paramLabel = "SEED", description = "Run only this seed.")
    private Long seed;

    @Option(names = "--trace", description = "Print each event of the run. Needs --seed.")
    private boolean traces;

    @Option(names = "--json", description = "Print JSON instead of text.")
    private boolean json;

    /** Creates the command for {@code ServiceLoader}. */
    public SimCommand() {}

    @Override
    public Integer call() {
        final Set<String> names = new TreeSet<>(SCENARIOS.keySet());
        names.add(LINK);
        if (!names.contains(name)) {
            throw new ParameterException(
                    spec.commandLine(), name + ": unknown scenario. Choose one of: " + String.join(", ", names));
        }
        if (seedCount < 1 || traces && seed == null) {
            throw new ParameterException(
                    spec.commandLine(),
                    seedCount < 1 ? "--seeds=" + seedCount + ": must be at least 1" : "--trace: add --seed SEED");
        }
        final Console console = Console.of(spec);
        final SplittableRandom random = new SplittableRandom();
        final LongStream seeds = seed == null ? random.longs(seedCount) : LongStream.of(seed);
        final LongSummaryStatistics messages = new LongSummaryStatistics();
        Signals.defer();
        final Optional<Run> failed;
        try (Progress progress = Progress.ofSteps(console, "simulated", seedCount, json || seed != null)) {
            failed = seeds.boxed()
                    .gather(Gatherers.mapConcurrent(
                            RUNS_PER_CORE * Runtime.getRuntime().availableProcessors(),
                            each -> run(each, traces ? console::line : null)))
                    .peek(result -> {
                        messages.accept(result.messageCount());
                        progress.accept(messages.getCount());
                    })
                    .filter(result -> result.failure() != null)
                    .findFirst(); // in the order of the seeds
        }
        if (failed.isPresent()) {
            if (traces) {
                // throws if the output is closed, as after `| head`, which also fails the run
                console.line("the run has failed");
            }
            console.error("seed " + failed.get().seed() + " fails. Searching for the faults that it needs");
            describe(name, failed.get(), json).forEach(console::line);
            return VenationMain.EXIT_FAILURE;
        }
        record Passed(boolean isOk, long runs, long messages) {}
        console.line(
                json
                        ? Json.of(new Passed(true, messages.getCount(), messages.getSum()))
                        : Amount.count(messages.getCount(), "run") + " with " + Amount.messages(messages.getSum())
                                + ", no failure");
        return VenationMain.EXIT_OK;
    }

    private Run run(final long runSeed, final Consumer<String> trace) {
        if (name.equals(LINK)) {
            final LinkSimulation.Result result = LinkSimulation.run(runSeed, EnumSet.allOf(LinkFault.class), trace);
            return new Run(
                    runSeed,
                    result.failure(),
                    result.messageCount(),
                    () -> LinkSimulation.reduce(result).faults());
        }
        final Simulation simulation = new Simulation(SCENARIOS.get(name));
        final Simulation.Result result = simulation.run(runSeed, EnumSet.allOf(Fault.class), trace);
        return new Run(
                runSeed,
                result.failure(),
                result.messageCount(),
                () -> simulation.reduce(result).faults());
    }

    /** Returns the lines about a run that has failed, with the fewest faults with which it still fails. */
    static List<String> describe(final String scenario, final Run result, final boolean asJson) {
        final Set<? extends Enum<?>> faults = result.neededFaults().get();
        if (asJson) {
            record Failed(boolean isOk, long seed, String failure, List<String> faults) {}
            final List<String> names = faults.stream().map(Enum::name).toList();
            return List.of(Json.of(new Failed(false, result.seed(), result.failure(), names)));
        }
        return List.of(
                "seed " + result.seed() + " fails " + result.failure(),
                faults.isEmpty() ? "it also fails without faults" : "it also fails with these faults alone: " + faults,
                "repeat it: venation sim " + scenario + " --seed " + result.seed() + " --trace");
    }
}
