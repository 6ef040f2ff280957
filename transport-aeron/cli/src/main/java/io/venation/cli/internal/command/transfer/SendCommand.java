package io.venation.cli.internal.command.transfer;

import io.aeron.exceptions.AeronException;
import io.venation.aeron.EmbeddedDriver;
import io.venation.cli.VenationMain;
import io.venation.cli.internal.option.ConfigFile;
import io.venation.cli.internal.option.DurationText;
import io.venation.cli.internal.option.HostPort;
import io.venation.cli.internal.option.LineOption;
import io.venation.cli.internal.option.MtuOption;
import io.venation.cli.internal.option.NetworkOption;
import io.venation.cli.internal.option.ReceivePortOption;
import io.venation.cli.internal.option.SourceSelection;
import io.venation.cli.internal.option.StoreOpener;
import io.venation.cli.internal.option.StoredPath;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.Progress;
import io.venation.cli.internal.process.RawText;
import io.venation.cli.internal.process.Signals;
import io.venation.cli.internal.process.VenationCommand;
import io.venation.cli.internal.text.OmissionReport;
import io.venation.file.FileTreeException;
import io.venation.file.internal.source.SourcePaths;
import io.venation.hashing.FrameKernels;
import io.venation.object.ObjectDamageException;
import io.venation.receipt.Suite;
import io.venation.security.KeyDirectory;
import io.venation.session.NodeConnections;
import io.venation.session.SessionContext;
import io.venation.session.SessionEndpoint;
import io.venation.session.SessionException;
import io.venation.snapshot.SnapshotException;
import io.venation.transfer.SendAgent;
import io.venation.transfer.SendOptions;
import io.venation.transfer.TransferSource;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** Implements {@code venation send}. */
@Command(
        name = "send",
        description =
                "Send a file or directory to `venation receive`. The command ends when the receiver has verified it and"
                        + " written it to disk.",
        footer = {
            "",
            "A receiver with a store gets only the frames that it lacks, so after an interruption the same command"
                    + " continues.",
            "",
            "With --store, SOURCE is OBJECT[/PATH]. OBJECT is " + StoredPath.OBJECT
                    + ". A snapshot arrives with its name.",
            "",
            "Examples:",
            "  venation send docs --to 10.0.0.2:40912",
            "  venation send monday --store /srv/store --to 10.0.0.2:40912"
        })
public final class SendCommand implements VenationCommand {
    @Spec
    private CommandSpec spec;

    @Parameters(
            index = "0",
            paramLabel = "SOURCE",
            description = "A file or directory, or with --store a stored object.")
    private String source;

    @Option(
            names = "--store",
            paramLabel = "DIR",
            description = "Store that contains SOURCE (default: SOURCE is a file).")
    private Path store;

    @Option(
            names = "--to",
            required = true,
            paramLabel = "HOST:PORT",
            description =
                    "Address at which `venation receive` listens, or the name of a trusted node that has an address.")
    private String to;

    @Option(
            names = "--as",
            paramLabel = "NAME",
            description = "Name of the copy in the receiver's folder (default: the name of SOURCE).")
    private String name;

    @Option(
            names = "--overwrite",
            description = "Replace files that another source has sent under this name. Other files stay.")
    private boolean overwrites;

    @Option(
            names = "--patience",
            paramLabel = "DURATION",
            defaultValue = "10m",
            converter = DurationText.class,
            description =
                    "If the receiver disappears, wait this long for it and then continue (default ${DEFAULT-VALUE})."
                            + " Files that are in place are not sent again. 0s: do not wait.")
    private Duration patience;

    @Mixin
    private LineOption line;

    @Mixin
    private MtuOption mtu;

    @Mixin
    private ReceivePortOption receivePort;

    @Mixin
    private ConfigFile config;

    @Mixin
    private NetworkOption network;

    @Mixin
    private SourceSelection selection;

    @Mixin
    private CopyOptions copyOptions;

    @Mixin
    private TransferOptions options;

    private SendOptions sendOptions;

    private HostPort address;
    private KeyDirectory keys;

    /** Creates the command for {@code ServiceLoader}. */
    public SendCommand() {}

    @Override
    public Integer call() throws IOException {
        final Console console = Console.of(spec);
        address = network.peer(to);
        keys = network.clientKeys(address, "send");
        network.refuseUnused();
        if (store != null && (name != null || overwrites)) {
            throw new ParameterException(spec.commandLine(), "--store cannot be combined with --as or --overwrite");
        }
        if (store != null) {
            copyOptions.requireUnused();
            selection.requireUnused("a stored object");
        }
        sendOptions = copyOptions.of(selection, console, options.json(), false);
        Signals.defer();
        try {
            return store == null ? sendFiles(console) : sendObject(console);
        } catch (final SessionException
                | FileTreeException
                | AeronException
                | ObjectDamageException
                | SnapshotException e) {
            throw new CommandFailure(e.getMessage(), e);
        }
    }

    private int sendFiles(final Console console) throws IOException {
        if (source.isEmpty()) {
            throw new ParameterException(spec.commandLine(), "SOURCE must not be empty");
        }
        final Path from = SourcePaths.existing(Path.of(source));
        final SourceSize size = SourceSize.of(from, sendOptions, console, options.json());
        final SessionEndpoint receiver = receiver(size.frameLimit());
        final byte[] called = name == null ? SourcePaths.name(from) : RawText.encode(name);
        return send(
                console,
                receiver,
                size.bytes(),
                context -> new SendAgent(
                        context,
                        receiver,
                        new TransferSource.Files(from, called, overwrites),
                        sendOptions,
                        options.suite(),
                        patience.toNanos(),
                        reason -> onInterrupted(console, reason)));
    }

    private int sendObject(final Console console) throws IOException {
        final StoredPath path = storedPath();
        final SessionEndpoint receiver = receiver(Long.MAX_VALUE);
        final FrameKernels kernels = options.kernels();
        return new StoreOpener(console, kernels).read(store, (frames, there) -> {
            final Suite suite = options.suite(store, there);
            final StoredPath.Target contents = path.resolve(frames, kernels, there);
            final StoredPath.Target object = path.names().isEmpty() ? path.object(frames, kernels, there) : contents;
            frames.handOver(); // to the agent
            final int exitCode = send(
                    console,
                    receiver,
                    -1,
                    context -> new SendAgent(
                            context,
                            receiver,
                            new TransferSource.StoredObject(frames, object.root()),
                            suite,
                            patience.toNanos(),
                            reason -> onInterrupted(console, reason)));
            return exitCode == VenationMain.EXIT_OK
                    ? OmissionReport.finish(console, source, contents.missingCount())
                    : exitCode;
        });
    }

    private StoredPath storedPath() {
        try {
            return new StoredPath.Converter().convert(source);
        } catch (final TypeConversionException e) {
            throw new ParameterException(
                    spec.commandLine(), "Invalid value for SOURCE with --store: " + e.getMessage(), e);
        }
    }

    private void onInterrupted(final Console console, final String reason) {
        console.error(reason + ". The command waits up to " + patience.toSeconds() + " s for it and then continues");
    }

    private SessionEndpoint receiver(final long frameLimit) throws IOException {
        return SessionEndpoint.to(address.host(), address.port(), mtu.bytes(), frameLimit, receivePort.port())
                .of(address.node());
    }

    private int send(
            final Console console,
            final SessionEndpoint receiver,
            final long totalBytes,
            final Function<SessionContext, SendAgent> agent)
            throws IOException {
        receivePort.requireFree();
        try (NodeConnections nodes = network.connect(address, receiver, keys);
                EmbeddedDriver driver = network.admitUsers(address.launchDriver(line.options(), nodes));
                Progress progress = Progress.of(console, "sent", totalBytes, options.json() || selection.isDryRun())) {
            final TransferReport report = SendRunner.run(
                    agent.apply(SessionContext.of(driver.aeron(), options.kernels(), nodes)),
                    copyOptions.deleteOptions(false),
                    driver.newIdleStrategy(),
                    progress,
                    console);
            return report.printSent(
                    console,
                    report.name() + " sent to " + report.summary().peer() + ": ",
                    sendOptions.omitted(),
                    options.json());
        }
    }
}
