package io.venation.cli.internal.command.transfer;

import io.aeron.exceptions.AeronException;
import io.venation.aeron.EmbeddedDriver;
import io.venation.aeron.LineOptions;
import io.venation.aeron.VerifyPool;
import io.venation.aeron.internal.CounterMetrics;
import io.venation.cli.internal.http.PageOption;
import io.venation.cli.internal.http.PageServer;
import io.venation.cli.internal.option.ConfigFile;
import io.venation.cli.internal.option.DefaultStore;
import io.venation.cli.internal.option.HostPort;
import io.venation.cli.internal.option.KernelName;
import io.venation.cli.internal.option.NetworkOption;
import io.venation.cli.internal.option.StoreOpener;
import io.venation.cli.internal.option.SuiteName;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.ServeRunner;
import io.venation.cli.internal.process.Signals;
import io.venation.cli.internal.process.VenationCommand;
import io.venation.cli.internal.text.CommandMetrics;
import io.venation.file.FileTreeException;
import io.venation.file.internal.source.SourcePaths;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.R96Rule;
import io.venation.receipt.Suite;
import io.venation.security.KeyDirectory;
import io.venation.session.NodeConnections;
import io.venation.session.SessionContext;
import io.venation.session.SessionEndpoint;
import io.venation.session.SessionException;
import io.venation.store.MappedFrameStore;
import io.venation.transfer.ReceiveAgent;
import io.venation.transfer.ReceiveOptions;
import io.venation.transfer.ReceivePolicy;
import io.venation.transfer.internal.TransferFeature;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Implements {@code venation receive}, which receives files and objects until it is interrupted. */
@Command(
        name = "receive",
        description =
                "Receive files and objects from `venation send`, verify every frame, and write them to a folder or a store.",
        footer = {
            "",
            "Serves up to 256 senders at once until interrupted, and prints one summary per transfer. With --into, a"
                    + " source named NAME is written to DIR/NAME. Only the same source can update it later, unless"
                    + " the sender uses --overwrite.",
            "",
            "Example:",
            "  venation receive --listen 0.0.0.0:40912 --into /srv/inbox"
        })
public final class ReceiveCommand implements VenationCommand {
    @Spec
    private CommandSpec spec;

    @Option(
            names = "--listen",
            paramLabel = "HOST:PORT",
            defaultValue = "127.0.0.1:40912",
            converter = HostPort.Converter.class,
            description = "UDP address to listen at (default ${DEFAULT-VALUE}).")
    private HostPort listen;

    @ArgGroup
    private Place place = new Place();

    @Option(
            names = "--suite",
            paramLabel = "blake3|sha3",
            converter = SuiteName.class,
            description = "Accept only this hash function for frame digests (default: any).")
    private DigestAlgorithm digestAlgorithm;

    @Option(
            names = "--r96",
            paramLabel = "mod96|mix17|algebraic",
            converter = RuleName.class,
            description = "Accept only this R96 rule (default: any).")
    private R96Rule rule;

    @Option(
            names = "--kernel",
            paramLabel = "auto|native|vector|scalar",
            defaultValue = "auto",
            converter = KernelName.class,
            description = "Hash kernels (default ${DEFAULT-VALUE}).")
    private String kernel;

    @Option(
            names = "--allow-delete",
            description = "Without keys: accept `send --delete`. With keys, a node needs delete:DIR.")
    private boolean allowsDelete;

    @Option(
            names = "--allow-owners",
            description = "Without keys: accept `send --owners`. With keys, a node needs owners:DIR.")
    private boolean allowsOwners;

    @Option(
            names = "--allow-hard-links",
            description = "Without keys: accept `send --hard-links`. With keys, a node needs hard-links:DIR.")
    private boolean allowsHardLinks;

    @Mixin
    private ConfigFile config;

    @Mixin
    private NetworkOption network;

    @Mixin
    private PageOption pageOption;

    @Option(names = "--json", description = "Print one JSON object per transfer.")
    private boolean json;

    /** Contains the target of the transfers: a folder or a store. */
    private static final class Place {
        @Option(names = "--into", required = true, paramLabel = "DIR", description = "Folder for received files.")
        private Path into;

        @Option(
                names = "--store",
                required = true,
                paramLabel = "DIR",
                description =
                        "Store for received objects; created if missing. Each transfer becomes an object and its root is"
                                + " pinned. Frames that the store already has are not sent. Default without --into: $"
                                + DefaultStore.VARIABLE + ".")
        private Path store;
    }

    /** Creates the command for {@code ServiceLoader}. */
    public ReceiveCommand() {}

    @Override
    public Integer call() throws IOException {
        final Console console = Console.of(spec);
        final Optional<Path> store = place.into != null
                ? Optional.empty()
                : Optional.ofNullable(place.store).or(DefaultStore::directory);
        if (place.into == null && store.isEmpty()) {
            throw new ParameterException(spec.commandLine(), "Give either --into DIR or --store DIR");
        }
        final KeyDirectory keys = network.keys(listen, "send");
        network.refuseUnused();
        if (!permitted().isEmpty() && (keys != null || store.isPresent())) {
            final String name = permitted().iterator().next().option().substring("--".length());
            throw new ParameterException(
                    spec.commandLine(),
                    "--allow-" + name
                            + (store.isPresent()
                                    ? " does not apply to a store: omit it"
                                    : " applies only without keys. Allow each node: venation keys trust NAME ID --allow send:DIR,"
                                            + name + ":DIR"));
        }
        Signals.defer();
        return store.isEmpty()
                ? receive(console, keys, place.into, new ReceiveOptions.Inbox(SourcePaths.target(place.into)))
                : store(console, keys, store.get());
    }

    private int store(final Console console, final KeyDirectory keys, final Path directory) throws IOException {
        final Suite suite = StoreOpener.suite(directory, digestAlgorithm, rule);
        try (MappedFrameStore store = new StoreOpener(console, KernelName.select(kernel)).open(directory, suite)) {
            return receive(console, keys, directory, new ReceiveOptions.Store(store, suite));
        }
    }

    private int receive(
            final Console console, final KeyDirectory keys, final Path directory, final ReceiveOptions.Target target)
            throws IOException {
        final CommandMetrics.Sessions sessions = new CommandMetrics.Sessions();
        final ReceiveOptions options = new ReceiveOptions(
                target,
                this::accepts,
                (digestAlgorithm == null ? "any hash" : digestAlgorithm.name()) + " with "
                        + (rule == null ? "any rule" : rule.label()),
                null,
                _ -> {});
        final ReceivePolicy policy = new ReceivePolicy(permitted(), false, (summary, details) -> {
            final TransferReport report = new TransferReport(summary, details);
            sessions.ended(report.isComplete());
            report.printReceived(console, json);
        });
        final SessionEndpoint endpoint = listen.toListen();
        try (EmbeddedDriver driver = listen.launchDriver(LineOptions.ofProperties());
                NodeConnections nodes = network.connections(driver, keys);
                PageServer page = pageOption.open(directory, new CounterMetrics(driver.aeron()), sessions)) {
            return ServeRunner.run(
                    new ReceiveAgent(
                            SessionContext.of(driver.aeron(), KernelName.select(kernel), nodes)
                                    .counted(),
                            endpoint,
                            options,
                            policy,
                            new VerifyPool(1)),
                    driver.newIdleStrategy(),
                    console,
                    "receiving at " + listen.text() + NetworkOption.trusted("from", keys) + " until interrupted"
                            + page.greeting());
        } catch (final SessionException | FileTreeException | AeronException e) {
            throw new CommandFailure(e.getMessage(), e);
        }
    }

    private Set<TransferFeature> permitted() {
        final Set<TransferFeature> features = EnumSet.allOf(TransferFeature.class);
        features.removeIf(feature -> !switch (feature) {
            case DELETE -> allowsDelete;
            case OWNERS -> allowsOwners;
            case HARD_LINKS -> allowsHardLinks;
            case INCREMENTAL, DRY_RUN, GROUPS, KEEP_MODES -> false;
        });
        return features;
    }

    private boolean accepts(final Suite suite) {
        return (digestAlgorithm == null || digestAlgorithm == suite.digestAlgorithm())
                && (rule == null || rule == suite.rule());
    }
}
