package io.venation.cli.internal.command.store;

import io.aeron.exceptions.AeronException;
import io.venation.aeron.EmbeddedDriver;
import io.venation.aeron.LineOptions;
import io.venation.cli.internal.option.HostPort;
import io.venation.cli.internal.option.NetworkOption;
import io.venation.cli.internal.option.ReceivePortOption;
import io.venation.cli.internal.option.StorageCommand;
import io.venation.cli.internal.option.StoreOpener;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Signals;
import io.venation.cli.internal.text.Json;
import io.venation.cli.internal.text.PathText;
import io.venation.file.internal.source.SourcePaths;
import io.venation.frame.LatticeFrame;
import io.venation.host.DistributedCAM;
import io.venation.peer.StoreClient;
import io.venation.receipt.Digest;
import io.venation.receipt.Suite;
import io.venation.security.KeyDirectory;
import io.venation.session.NodeConnections;
import io.venation.session.SessionContext;
import io.venation.session.SessionEndpoint;
import io.venation.store.FrameSource;
import io.venation.store.MappedFrameStore;
import io.venation.store.StoreReader;
import io.venation.store.StoreView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.agrona.CloseHelper;
import org.agrona.concurrent.IdleStrategy;

/**
 * Opens the stores that a command reads frames from. Each is a directory, or {@code HOST:PORT} of a served store. If a
 * directory with the name exists, it is used, even if the name looks like {@code HOST:PORT}.
 *
 * <p>The first peer starts a media driver. From then on, an interruption ends the waiting call with a
 * {@link CommandFailure}, so that the command cleans up. One thread.
 */
final class StoreSources implements AutoCloseable {

    /** Describes the valid names in the help of options and parameters. */
    static final String NAMES =
            "a directory, HOST:PORT of `venation store serve`, or a trusted node that has an address"
                    + " (if a directory has the name, it is used)";

    private final StorageCommand command;
    private final ReceivePortOption receivePort;
    private final NetworkOption network;
    private final List<Source> sources = new ArrayList<>();
    private long startNs = System.nanoTime();
    private EmbeddedDriver driver;
    /** Null if all peers are open. */
    private NodeConnections nodes;

    /**
     * Represents an open store.
     *
     * @param name       the name as the user typed it.
     * @param frames     reads frames; a {@link StoreClient} for a peer, a {@code StoreView} for a directory or a network.
     * @param suite      suite of the store.
     */
    record Source(String name, FrameSource frames, Suite suite) {
        /** Returns the length of all frames in the store; −1 for a network. For a peer, this takes a round trip. */
        long length() {
            return switch (frames) {
                case final StoreClient peer -> peer.position().frameCount() * LatticeFrame.LENGTH;
                case final StoreReader reader -> reader.frameCount() * LatticeFrame.LENGTH;
                default -> -1;
            };
        }

        /** Returns the current roots. */
        Collection<Digest> roots() {
            return frames instanceof final StoreClient peer
                    ? peer.roots()
                    : ((StoreView) frames).roots().keySet();
        }
    }

    StoreSources(final StorageCommand command, final ReceivePortOption receivePort, final NetworkOption network) {
        this.network = network;
        this.command = command;
        this.receivePort = receivePort;
    }

    /**
     * Opens a store for reading. Another process may write to it. If the last writer did not close the store, it is
     * recovered in memory.
     */
    Source open(final String name) throws IOException {
        return open(name, null);
    }

    /** Opens a store. If {@code firstFrame} is not null, it is requested with the handshake. The first call must be a {@code get} of it. */
    Source open(final String name, final Digest firstFrame) throws IOException {
        final HostPort peer = peer(name, network);
        if (peer != null) {
            return opened(open(name, peer, firstFrame));
        }
        final Path directory = Path.of(name);
        final Suite suite = StoreOpener.suite(directory);
        final StoreReader reader = command.stores().reader(directory);
        return opened(new Source(name, reader, suite));
    }

    /** Adds the store of a network. {@link #close} closes it. */
    Source add(final String name, final DistributedCAM store) {
        return opened(new Source(name, store, Suite.DEFAULT));
    }

    private Source opened(final Source source) {
        sources.add(source);
        return source;
    }

    private Source open(final String name, final HostPort peer, final Digest firstFrame) throws IOException {
        final KeyDirectory keys = driver == null ? network.clientKeys(peer, null) : network.keys(peer, null);
        final SessionEndpoint endpoint = SessionEndpoint.to(
                        peer.host(), peer.port(), 0, Long.MAX_VALUE, receivePort.port())
                .of(peer.node());
        if (driver == null) {
            Signals.defer();
            receivePort.requireFree();
            nodes = network.connect(peer, endpoint, keys);
            driver = peer.launchDriver(LineOptions.ofProperties(), nodes);
            startNs = System.nanoTime();
            // Loads the libraries of the store while the session connects. Opening the store reports any error again.
            CompletableFuture.runAsync(
                    MappedFrameStore::prepare, Thread.ofPlatform().daemon()::start);
        }
        if (nodes == null) {
            nodes = network.connections(driver, keys);
        }
        try {
            final StoreClient frames = new StoreClient(
                    SessionContext.of(driver.aeron(), command.kernels(), keys == null ? null : nodes),
                    endpoint,
                    new Waiting(driver.newIdleStrategy()),
                    firstFrame);
            return new Source(name, frames, frames.suite());
        } catch (final AeronException e) {
            throw new CommandFailure(name + ": " + e.getMessage(), e);
        }
    }

    /** Returns the address of a served store, or null if the name is that of a directory. */
    static HostPort peer(final String name, final NetworkOption network) throws IOException {
        if (Files.isDirectory(Path.of(name))) {
            return null;
        }
        final HostPort node = network.node(name);
        return node == null ? HostPort.orNull(name) : node;
    }

    /** Rejects a target that overlaps a source or uses another hash function for its digests. */
    void requireFit(final Path target, final Suite suite) throws IOException {
        for (final Source source : sources) {
            if (source.frames() instanceof StoreReader && !NodeKeyOption.isAddress(target)) {
                SourcePaths.requireApart(SourcePaths.existing(Path.of(source.name())), SourcePaths.target(target));
            }
            requireSame(target, suite, source.name(), source.suite());
        }
    }

    /** Rejects a target whose digests use another hash function than those of the source. */
    static void requireSame(final Path target, final Suite suite, final String source, final Suite sourceSuite) {
        if (sourceSuite.digestAlgorithm() != suite.digestAlgorithm()) {
            throw new CommandFailure(target + ": the store's suite is " + suite.label() + ", that of " + source + " is "
                    + sourceSuite.label() + ". Both stores must use the same hash function");
        }
    }

    /** Returns the duration of the work so far. As for {@code send}, it begins when the media driver has started. */
    double seconds() {
        return (System.nanoTime() - startNs) / 1e9;
    }

    /** Returns the frames of all open stores, in the order in which they were opened. */
    List<FrameSource> frames() {
        return sources.stream().map(Source::frames).toList();
    }

    /** Returns the name of a store by its index in {@link #frames}. */
    String name(final int index) {
        return sources.get(index).name();
    }

    /** Contains the round trips, the bytes and the network paths of all peers. */
    record Traffic(long roundTrips, long wireBytes, List<SourcePath> networkPaths) {
        /** Returns the end of a summary, which names the different network paths; an empty text for null. */
        static String pathText(final Traffic traffic) {
            return traffic == null
                    ? ""
                    : traffic.networkPaths.stream()
                            .map(source -> ", over " + source.path.text())
                            .distinct()
                            .collect(Collectors.joining());
        }
    }

    record SourcePath(String source, @Json.Inline PathText.Fields path) {}

    /** Returns null if all stores are directories. */
    Traffic traffic() {
        final List<StoreClient> peers = new ArrayList<>();
        final List<SourcePath> paths = new ArrayList<>();
        for (final Source source : sources) {
            if (source.frames() instanceof final StoreClient peer) {
                peers.add(peer);
                Optional.ofNullable(PathText.fields(peer.path()))
                        .ifPresent(path -> paths.add(new SourcePath(source.name(), path)));
            }
        }
        return peers.isEmpty()
                ? null
                : new Traffic(
                        peers.stream().mapToLong(StoreClient::roundTrips).sum(),
                        peers.stream().mapToLong(StoreClient::wireBytes).sum(),
                        paths);
    }

    @Override
    public void close() {
        for (final Source source : sources) {
            CloseHelper.quietClose((AutoCloseable) source.frames());
        }
        CloseHelper.quietCloseAll(nodes, driver);
    }

    /** Waits with another strategy, and ends the command if the process is interrupted. */
    private record Waiting(IdleStrategy strategy) implements IdleStrategy {
        @Override
        public void idle(final int workCount) {
            Signals.require();
            strategy.idle(workCount);
        }

        @Override
        public void idle() {
            idle(0);
        }

        @Override
        public void reset() {
            strategy.reset();
        }
    }
}
