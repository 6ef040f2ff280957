package io.venation.peer;

import io.aeron.Aeron;
import io.venation.aeron.EmbeddedDriver;
import io.venation.aeron.FreePort;
import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.object.ByteName;
import io.venation.object.DirectoryEntry;
import io.venation.object.ObjectWriter;
import io.venation.object.internal.DirectoryWriter;
import io.venation.receipt.Digest;
import io.venation.replica.FetchListener;
import io.venation.replica.internal.ReplicaFetch;
import io.venation.session.SessionContext;
import io.venation.session.SessionEndpoint;
import io.venation.store.FrameSource;
import io.venation.store.MappedFrameStore;
import io.venation.store.StoreListener;
import io.venation.store.StoreOptions;
import io.venation.transfer.TestLink;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SleepingMillisIdleStrategy;

/** Runs a driver, a store that is served on its own thread, and peers. */
final class TestServe implements AutoCloseable {
    final FrameKernels kernels = Kernels.select();
    final EmbeddedDriver driver;
    final SessionEndpoint peerEndpoint;
    final Set<Digest> damaged = ConcurrentHashMap.newKeySet();
    final List<PeerSummary> ended = new CopyOnWriteArrayList<>();
    /** How far the serving agent's clock is ahead. */
    final AtomicLong aheadNs = new AtomicLong();

    private final Path directory;
    private final SessionEndpoint serveEndpoint;
    private final int mtu;
    private final Arena arena = Arena.ofShared();
    ServeAgent agent;
    private AgentRunner runner;

    TestServe(final TestLink.Channel channel, final Path directory, final int peerLimit) throws IOException {
        this.directory = directory;
        driver = EmbeddedDriver.launch();
        mtu = channel.mtu;
        final boolean isIpc = channel == TestLink.Channel.IPC;
        final int port = isIpc ? 0 : FreePort.find();
        peerEndpoint = isIpc ? SessionEndpoint.ipc() : SessionEndpoint.to("127.0.0.1", port, 0);
        serveEndpoint = isIpc ? peerEndpoint : SessionEndpoint.at("127.0.0.1", port);
        serve(peerLimit);
    }

    void serve(final int peerLimit) throws IOException {
        final NanoClock clock = () -> slowNanos() + aheadNs.get();
        agent = new ServeAgent(
                context(clock),
                serveEndpoint,
                new ServeOptions(
                        directory,
                        MappedFrameStore.suite(directory).orElseThrow(),
                        mtu,
                        peerLimit,
                        damaged::add,
                        ended::add));
        runner = new AgentRunner(
                new SleepingMillisIdleStrategy(1),
                error -> {
                    throw new AssertionError(error);
                },
                null,
                agent);
        AgentRunner.startOnThread(runner, Thread.ofPlatform().daemon().factory());
    }

    /** Slows the clock down, so that a busy machine causes no timeouts. */
    private static long slowNanos() {
        return System.nanoTime() / 10;
    }

    void stop() {
        runner.close();
    }

    Aeron aeron() {
        return driver.aeron();
    }

    StoreClient peer() {
        return peer(null);
    }

    /** Connects, and requests a frame with the handshake. */
    StoreClient peer(final Digest first) {
        return new StoreClient(context(TestServe::slowNanos), peerEndpoint, new SleepingMillisIdleStrategy(1), first);
    }

    SessionContext context(final NanoClock clock) {
        return new SessionContext(aeron(), Kernels.select(), clock, new SecureRandom(), null, false);
    }

    static MappedFrameStore open(final Path directory) throws IOException {
        return MappedFrameStore.open(
                directory, Kernels.select(), StoreOptions.DEFAULT.withSegmentSlots(256), StoreListener.NONE);
    }

    /** Puts a directory of random files into a store and pins it. */
    static Digest fill(final Path directory, final long seed, final int... lengths) throws IOException {
        try (MappedFrameStore store = open(directory);
                Arena arena = Arena.ofConfined()) {
            final DirectoryWriter writer = new DirectoryWriter(store);
            for (int i = 0; i < lengths.length; i++) {
                final byte[] bytes = new byte[lengths[i]];
                new SplittableRandom(seed + i).nextBytes(bytes);
                final ObjectWriter file = new ObjectWriter(store);
                file.write(bytes, 0, bytes.length);
                writer.add(new DirectoryEntry.File(
                        ByteName.of("file " + i), 0644, Instant.ofEpochSecond(1), lengths[i], file.finish()));
            }
            final Digest root = writer.finish();
            final long digest = arena.allocate(32, 8).address();
            root.write(digest);
            store.pin(digest);
            return root;
        }
    }

    static ReplicaFetch fetch(
            final MappedFrameStore target, final FetchListener listener, final FrameSource... sources) {
        return new ReplicaFetch(target, Kernels.select(), DigestAlgorithm.BLAKE3, List.of(sources), listener);
    }

    /** Returns the digests of all frames of a store. */
    static Set<Digest> addresses(final MappedFrameStore store) {
        final Set<Digest> addresses = new HashSet<>();
        store.forEach((digest, receipt, frame) -> addresses.add(Digest.read(digest)));
        return addresses;
    }

    /** Asserts that a source returns the correct frame for each digest. */
    void assertGives(final FrameSource source, final Set<Digest> addresses) {
        final List<Digest> list = List.copyOf(addresses);
        final int count = list.size();
        final long digests = arena.allocate(count * 32L, 8).address();
        for (int i = 0; i < count; i++) {
            list.get(i).write(digests + 32L * i);
        }
        final Set<Digest> given = new HashSet<>();
        final long computed = arena.allocate(32, 8).address();
        source.fetch(digests, count, (index, frame) -> {
            kernels.digests(DigestAlgorithm.BLAKE3, frame, LatticeFrame.LENGTH, 1, computed, 32);
            if (!OffHeap.isSame(computed, digests + 32L * index, 32) || !given.add(list.get(index))) {
                throw new AssertionError("index=" + index + " is not what was asked for, or comes again");
            }
        });
        if (given.size() != count) {
            throw new AssertionError(given.size() + " of " + count + " frames came");
        }
    }

    @Override
    public void close() {
        stop();
        driver.close();
        arena.close();
    }
}
