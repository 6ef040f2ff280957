package io.venation.cli.internal.command.transfer;

import io.aeron.exceptions.AeronException;
import io.venation.aeron.EmbeddedDriver;
import io.venation.aeron.VerifyPool;
import io.venation.cli.internal.option.DefaultStore;
import io.venation.cli.internal.option.MtuOption;
import io.venation.cli.internal.option.PathArgument;
import io.venation.cli.internal.option.SourceSelection;
import io.venation.cli.internal.option.StoreOpener;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.Progress;
import io.venation.cli.internal.process.Signals;
import io.venation.cli.internal.process.VenationCommand;
import io.venation.file.FileTreeException;
import io.venation.file.internal.source.SourcePaths;
import io.venation.receipt.Suite;
import io.venation.session.SessionContext;
import io.venation.session.SessionEndpoint;
import io.venation.session.SessionException;
import io.venation.store.MappedFrameStore;
import io.venation.transfer.ReceiveAgent;
import io.venation.transfer.ReceiveOptions;
import io.venation.transfer.ReceivePolicy;
import io.venation.transfer.SendAgent;
import io.venation.transfer.SendOptions;
import io.venation.transfer.TransferSource;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import org.agrona.concurrent.AgentRunner;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Implements {@code venation replicate}, with the sender, the media driver and the receiver in one process. */
@Command(
        name = "replicate",
        description = "Copy a file or directory as sealed frames, and verify every frame.",
        footer = {
            "",
            "The contents of a directory are copied into TARGET. Files of the same name are updated, others stay"
                    + " unless --delete is given."
                    + " A file is copied to TARGET, or into TARGET if that is a directory. It gets its final name when"
                    + " it is verified and on disk.",
            "",
            "With --store, SOURCE becomes an object of a store. Its root is pinned and printed on the last line.",
            "",
            "Example:",
            "  venation replicate docs /mnt/backup/docs"
        })
public final class ReplicateCommand implements VenationCommand {
    private static final String LOOPBACK = "127.0.0.1";

    /** Lists the transports of the frames. */
    enum Transport {
        ipc,
        udp
    }

    @Spec
    private CommandSpec spec;

    @Parameters(index = "0", paramLabel = "SOURCE", description = "A file or directory.")
    private Path source;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "TARGET",
            converter = PathArgument.Target.class,
            description = "The copy: a file or directory.")
    private Path target;

    @Option(
            names = "--store",
            paramLabel = "DIR",
            description =
                    "Copy to this store instead of TARGET, and send only the frames that it lacks; created if missing."
                            + " Default without TARGET: $" + DefaultStore.VARIABLE + ".")
    private Path store;

    @Option(
            names = "--transport",
            paramLabel = "ipc|udp",
            defaultValue = "ipc",
            description = "Shared memory, or UDP over loopback (default ${DEFAULT-VALUE}).")
    private Transport transport;

    @Mixin
    private MtuOption mtu;

    @Option(
            names = "--receipts",
            paramLabel = "FILE",
            description = "Write the 128-byte receipts to this file, in order.")
    private Path receipts;

    @Mixin
    private SourceSelection selection;

    @Mixin
    private CopyOptions copyOptions;

    @Mixin
    private TransferOptions options;

    private SendOptions sendOptions;

    /** Creates the command for {@code ServiceLoader}. */
    public ReplicateCommand() {}

    @Override
    public Integer call() throws IOException {
        final Console console = Console.of(spec);
        if (target == null && store == null) {
            store = DefaultStore.directory().orElse(null);
        }
        if ((target == null) == (store == null)) {
            throw new ParameterException(spec.commandLine(), "Give either TARGET or --store DIR");
        }
        requireCompatibleOptions();
        sendOptions = copyOptions.of(selection, console, options.json(), store == null);
        Signals.defer();
        try {
            final Path from = SourcePaths.existing(source);
            requireOutside(from);
            final long totalBytes =
                    SourceSize.of(from, sendOptions, console, options.json()).bytes();
            final TransferReport report =
                    store == null ? copy(console, from, totalBytes) : store(console, from, totalBytes);
            return report.printSent(console, "", sendOptions.omitted(), options.json());
        } catch (final SessionException | FileTreeException | AeronException e) {
            throw new CommandFailure(e.getMessage(), e);
        }
    }

    private void requireCompatibleOptions() {
        if (store != null) {
            copyOptions.requireUnused();
        }
        if (mtu.bytes() != 0 && transport == Transport.ipc) {
            throw new ParameterException(spec.commandLine(), "--mtu needs --transport udp");
        }
        if (selection.isDryRun() && store != null) {
            throw new ParameterException(
                    spec.commandLine(), "--dry-run needs TARGET. For a store: venation store put --dry-run");
        }
        if (selection.isDryRun() && receipts != null) {
            throw new ParameterException(spec.commandLine(), "--dry-run has no receipts: omit --receipts");
        }
    }

    private TransferReport copy(final Console console, final Path from, final long totalBytes) throws IOException {
        final boolean isFile = Files.isRegularFile(from);
        final Path to = isFile ? SourcePaths.fileTarget(target, SourcePaths.name(from)) : SourcePaths.target(target);
        SourcePaths.requireApart(from, to);
        return replicate(
                console,
                from,
                totalBytes,
                isFile
                        ? new ReceiveOptions.Folder(to.getParent(), SourcePaths.name(to))
                        : new ReceiveOptions.Folder(to, null),
                options.suite());
    }

    private TransferReport store(final Console console, final Path from, final long totalBytes) throws IOException {
        final Path to = SourcePaths.target(store);
        if (Files.isDirectory(from) && (to.startsWith(from) || from.startsWith(to))) {
            throw new CommandFailure("--store " + store + " and SOURCE " + source
                    + ": one is inside the other. Choose separate directories");
        }
        final Suite there = options.suiteAt(store);
        final Suite suite = options.suite(store, there);
        try (MappedFrameStore frames = new StoreOpener(console, options.kernels()).open(store, there)) {
            return replicate(console, from, totalBytes, new ReceiveOptions.Store(frames, there), suite);
        }
    }

    /** Rejects a receipt file inside the source, because it would change while it is read. */
    private void requireOutside(final Path from) throws IOException {
        if (receipts != null
                && Files.isDirectory(from)
                && SourcePaths.target(receipts).startsWith(from)) {
            throw new CommandFailure("--receipts " + receipts + " is inside SOURCE. Choose a file outside it");
        }
    }

    private TransferReport replicate(
            final Console console,
            final Path from,
            final long totalBytes,
            final ReceiveOptions.Target to,
            final Suite suite)
            throws IOException {
        final ReceiveOptions receiveOptions =
                new ReceiveOptions(to, suite::equals, suite.label(), receipts, summary -> {});
        try (EmbeddedDriver driver = EmbeddedDriver.launch()) {
            final SessionEndpoint receiver;
            final SessionEndpoint sender;
            if (transport == Transport.ipc) {
                receiver = SessionEndpoint.ipc();
                sender = receiver;
            } else {
                final int port = freePort();
                receiver = SessionEndpoint.at(LOOPBACK, port);
                sender = SessionEndpoint.to(LOOPBACK, port, mtu.bytes());
            }
            final ReceiveAgent receiveAgent = new ReceiveAgent(
                    SessionContext.of(driver.aeron(), options.kernels()),
                    receiver,
                    receiveOptions,
                    new ReceivePolicy(sendOptions.features(), selection.isDryRun(), (_, _) -> {}),
                    new VerifyPool(1));
            try (AgentRunner runner =
                            new AgentRunner(driver.newIdleStrategy(), EmbeddedDriver::logError, null, receiveAgent);
                    Progress progress =
                            Progress.of(console, "sent", totalBytes, options.json() || selection.isDryRun())) {
                AgentRunner.startOnThread(runner, Thread.ofPlatform().daemon().factory());
                return SendRunner.run(
                        new SendAgent(
                                SessionContext.of(driver.aeron(), options.kernels()),
                                sender,
                                new TransferSource.Files(from, name(from), false),
                                sendOptions,
                                suite,
                                0,
                                _ -> {}),
                        copyOptions.deleteOptions(!namesContents()),
                        driver.newIdleStrategy(),
                        progress,
                        console);
            }
        }
    }

    /** The check of a deletion needs the name that the user has typed, which can be that of a symbolic link. */
    private byte[] name(final Path from) {
        return SourcePaths.name(copyOptions.deletes() ? source.toAbsolutePath().normalize() : from);
    }

    /** Returns whether SOURCE is spelled as rsync needs it to copy the contents of a directory. */
    private boolean namesContents() {
        final String text =
                "/" + spec.positionalParameters().getFirst().stringValues().getFirst();
        return text.endsWith("/") || text.endsWith("/.");
    }

    private static int freePort() throws IOException {
        try (DatagramSocket socket = new DatagramSocket(new InetSocketAddress(LOOPBACK, 0))) {
            return socket.getLocalPort();
        }
    }
}
