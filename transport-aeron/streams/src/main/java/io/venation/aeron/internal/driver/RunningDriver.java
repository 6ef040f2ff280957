package io.venation.aeron.internal.driver;

import io.aeron.Aeron;
import io.aeron.driver.Configuration;
import io.aeron.driver.FlowControlSupplier;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.exceptions.StorageSpaceException;
import io.venation.aeron.internal.AeronClients;
import io.venation.aeron.internal.AeronThreads;
import io.venation.aeron.internal.DriverInternals;
import io.venation.aeron.internal.TermMemory;
import io.venation.aeron.internal.encryption.ChannelNodes;
import io.venation.aeron.internal.idle.DriverIdleStrategy;
import io.venation.aeron.internal.idle.DriverTurns;
import io.venation.aeron.internal.idle.SocketWait;
import io.venation.aeron.internal.idle.WorkingIdleStrategy;
import io.venation.aeron.internal.path.NetworkPaths;
import io.venation.aeron.internal.receive.ReceiveGuard;
import io.venation.aeron.internal.receive.ReceiveMemory;
import io.venation.aeron.internal.send.ArrivalFlow;
import io.venation.aeron.internal.send.SendPacing;
import io.venation.nativehash.internal.ProcessDirectory;
import io.venation.tuning.Profile;
import io.venation.tuning.internal.HostFacts.SharedMemory;
import io.venation.tuning.internal.SocketBuffers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.agrona.CloseHelper;
import org.agrona.SystemUtil;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;
import org.agrona.concurrent.ringbuffer.RingBuffer;

/**
 * Assembles and owns the parts of an {@code EmbeddedDriver}. This class links only against one version of Aeron, so the caller checks
 * the version before it loads the class.
 */
public final class RunningDriver implements AutoCloseable {
    private static final Path SHARED_MEMORY = Path.of("/dev/shm");
    /** For threads that only open and close the streams of a node. */
    private static final long NODE_SLEEP_MS = 5;
    /** Between nodes on one machine. It is an eighth of their shortest term, which is Aeron's limit. */
    private static final int LOOPBACK_MTU = 8_192;

    public final DriverSettings settings;
    public final Aeron aeron;
    public final SendPacing pacing;
    public final ReceiveGuard guard;
    public final DriverTurns turns;

    /** In the order of closing. */
    private final Deque<AutoCloseable> parts = new ArrayDeque<>();

    private final AeronThreads threads;
    private final NetworkPaths paths;
    private final Path directory;
    private final NanoClock nanoClock;
    private final EpochClock epochClock;
    private final DriverWatch watch;
    private final int bufferLength = SocketBuffers.grantedReceiveBytes(
            SystemUtil.getSizeAsInt(Configuration.SOCKET_RCVBUF_LENGTH_PROP_NAME, SocketBuffers.WANTED_BYTES));
    /** Null if Aeron hides it. */
    private final RingBuffer commands;
    /** What a guest runs. It is set before the thread of the driver starts. */
    private DriverInternals.DataTurn dataTurn;

    public RunningDriver(final DriverSettings settings) throws IOException {
        this.settings = settings;
        requireCores(settings);
        threads = new AeronThreads(settings.errorHandler());
        final NamedDirectory named = settings.plane() == null ? null : NamedDirectory.of(settings.plane());
        final ProcessDirectory unnamed = named == null ? DriverDirectories.OF_PROCESS.create(SHARED_MEMORY) : null;
        directory = named == null
                ? own(unnamed).path().resolve("aeron")
                : own(named).path();
        // The clients of other processes compare the driver's heartbeat with the system's time.
        final ProcessClock clock = new ProcessClock(SystemNanoClock.INSTANCE, SystemEpochClock.INSTANCE);
        nanoClock = named == null ? clock : SystemNanoClock.INSTANCE;
        epochClock = named == null ? clock : SystemEpochClock.INSTANCE;
        boolean hasStarted = false;
        try {
            final ChannelNodes nodes = settings.nodes();
            final long freeBytes = Files.getFileStore(directory.getParent()).getUsableSpace();
            turns = new DriverTurns(own(new SocketWait()), System::nanoTime, bufferLength);
            turns.hasStrangers(settings.plane() == null ? nodes == null : named != null);
            if (nodes != null) {
                turns.keepTurns();
            }
            paths = own(new NetworkPaths(directory.toString(), nanoClock, turns::wake));
            pacing = new SendPacing(settings.options(), settings.keys(), nodes, paths);
            final ReceiveMemory memory = new ReceiveMemory(
                    ReceiveMemory.within(settings.limits(), freeBytes), AeronClients.LINGER_NS, nanoClock);
            guard = new ReceiveGuard(memory, settings.keys(), nodes, paths, nanoClock);
            own(turns.publish(directory.toString()));
            final IdleStrategy sleep = turns.newServiceStrategy(
                    TimeUnit.MILLISECONDS.toNanos(nodes == null ? AeronClients.SLEEP_MS : NODE_SLEEP_MS));
            parts.push(threads::release);
            final MediaDriver driver =
                    own(MediaDriver.launch(context(named != null).asyncExecutorIdleStrategy(sleep)));
            if (named != null) {
                named.onStarted();
            }
            commands = DriverInternals.commands(driver.context());
            watch = new DriverWatch(
                    directory,
                    List.of(
                            driver.context().cachedNanoClock(),
                            driver.context().senderCachedNanoClock(),
                            driver.context().receiverCachedNanoClock()),
                    named == null ? SharedMemory.WANTED_BYTES : 0,
                    this::onFailure);
            aeron = connect(driver, sleep);
            if (nodes == null) { // the streams of a node use their own sockets
                paths.publish();
            }
            if (hasThreads()) {
                watch.start();
            }
            hasStarted = true;
        } catch (final InternalError | StorageSpaceException e) { // the first is a SIGBUS
            throw new IOException(
                    "no room for the media driver in " + (named == null ? unnamed.path() : directory).getParent()
                            + ": free " + (SharedMemory.WANTED_BYTES >> 20) + " MiB there"
                            + (named == null ? " or in " + SHARED_MEMORY : ""),
                    e);
        } finally {
            if (!hasStarted) {
                CloseHelper.quietCloseAll(parts);
            }
        }
    }

    /** A spinning thread that shares its core with the application delays each message by a time slice. */
    private static void requireCores(final DriverSettings settings) {
        final int spinning = switch (settings.threadingMode()) {
            case INVOKER -> 0;
            case SHARED, SHARED_NETWORK -> 1;
            case DEDICATED -> 2;
        };
        final int cores = Runtime.getRuntime().availableProcessors();
        if (settings.idle() == Profile.Idle.SPIN && cores <= spinning) {
            throw new IllegalArgumentException("the profile has idle=spin, so it needs " + (spinning + 1)
                    + " cores: " + spinning + " for the media driver, and one for the application. This process has "
                    + cores + ". Use the default profile");
        }
    }

    private boolean hasThreads() {
        return settings.threadingMode() != ThreadingMode.INVOKER;
    }

    /** Stops the agents, and ends the streams of a plane. A client without a thread stays open, because this can be one of its calls. */
    private void onFailure(final IOException cause, final boolean keepsStreams) {
        threads.fail(cause);
        settings.errorHandler().onError(cause);
        if (!keepsStreams && settings.plane() != null && hasThreads()) {
            CloseHelper.quietClose(aeron);
        }
    }

    /** Returns whether the driver has yet to process a command of a client. */
    public boolean hasCommands() {
        return commands != null && commands.size() > 0;
    }

    private <T extends AutoCloseable> T own(final T part) {
        parts.push(part);
        return part;
    }

    private MediaDriver.Context context(final boolean isNamed) {
        final MediaDriver.Context context = new MediaDriver.Context()
                .aeronDirectoryName(directory.toString())
                .threadingMode(settings.threadingMode())
                .termBufferSparseFile(false)
                .performStorageChecks(true)
                .socketRcvbufLength(bufferLength)
                .errorHandler(this::onError)
                .sharedThreadFactory(threads::newDriverThread)
                .sharedNetworkThreadFactory(threads::newDriverThread)
                .senderThreadFactory(threads::newDriverThread)
                .receiverThreadFactory(threads::newDriverThread)
                .conductorThreadFactory(threads::newDriverThread)
                .asyncExecutorThreadFactory(threads::newDriverThread)
                .receiveChannelEndpointSupplier(guard)
                .congestControlSupplier(guard)
                .sendChannelEndpointSupplier(pacing)
                .unicastFlowControlSupplier(pacing)
                .multicastFlowControlSupplier(pacing)
                .nanoClock(nanoClock)
                .epochClock(epochClock);
        if (settings.plane() != null) { // the sessions of the other drivers confirm their data themselves
            final FlowControlSupplier flows =
                    (channel, streamId, id) -> new ArrivalFlow(pacing.newInstance(channel, streamId, id));
            context.unicastFlowControlSupplier(flows)
                    .multicastFlowControlSupplier(flows)
                    .congestControlSupplier(PositionReports.around(guard));
        }
        if (isNamed) { // an application's channels rely on the window and the timeouts of Aeron's own settings
            context.dirDeleteOnStart(true)
                    .dirDeleteOnShutdown(false)
                    .initialWindowLength(Math.min(context.initialWindowLength(), bufferLength));
        } else {
            context.initialWindowLength(bufferLength)
                    .publicationConnectionTimeoutNs(settings.silenceNs())
                    .imageLivenessTimeoutNs(2 * settings.silenceNs());
        }
        return withThreads(settings.nodes() == null ? context : forNode(context, settings.nodes()));
    }

    private void onError(final Throwable error) {
        if (turns.isGuest()) { // the handler can close the stream that this thread is inside
            turns.defer(() -> onError(error));
        } else {
            TermMemory.onError(error);
            settings.errorHandler().onError(error);
        }
    }

    private MediaDriver.Context withThreads(final MediaDriver.Context context) {
        if (settings.threadingMode() == ThreadingMode.INVOKER) {
            return context.asyncExecutorEnabled(false);
        }
        if (settings.threadingMode() == ThreadingMode.SHARED) {
            return context.sharedThreadFactory(runner -> {
                        dataTurn = DriverInternals.DataTurn.of(((AgentRunner) runner).agent(), nanoClock);
                        return threads.newDriverThread(runner);
                    })
                    .sharedIdleStrategy(
                            receiving(context, this::runLines, usesSockets -> runAsGuest(context, usesSockets)));
        }
        return context.sharedNetworkIdleStrategy(receiving(context, this::runLines, null))
                .senderIdleStrategy(new WorkingIdleStrategy(pacing::onTurn, DriverIdleStrategy.of(settings.idle())))
                .receiverIdleStrategy(receiving(context, paths::onReceiverTurn, null));
    }

    private IdleStrategy receiving(
            final MediaDriver.Context context, final IntSupplier work, final DriverIdleStrategy.GuestTurn guestTurn) {
        return new WorkingIdleStrategy(
                work, new DriverIdleStrategy(guard, turns, context, pacing::isHolding, guestTurn, settings.idle()));
    }

    private static MediaDriver.Context forNode(final MediaDriver.Context context, final ChannelNodes nodes) {
        final int mtu = nodes.source().isLoopbackAddress()
                ? LOOPBACK_MTU
                : SystemUtil.getSizeAsInt(Configuration.MTU_LENGTH_PROP_NAME, ChannelNodes.MTU);
        return context.mtuLength(mtu)
                .nameResolver(new NodeResolver(nodes))
                .senderPortManager(new NodePorts(true, nodes.source()))
                .receiverPortManager(new NodePorts(false, nodes.source()));
    }

    /** Runs a turn in another thread than the driver's, with the same handling of errors. */
    private int runAsGuest(final MediaDriver.Context context, final boolean usesSockets) {
        try {
            return (usesSockets ? dataTurn.moveDatagrams() + runLines() : 0) + dataTurn.moveWindows();
        } catch (final Exception e) {
            context.countedErrorHandler().onError(e);
            return 0;
        }
    }

    private int runLines() {
        return paths.onReceiverTurn() + pacing.onTurn();
    }

    private Aeron connect(final MediaDriver driver, final IdleStrategy sleep) {
        final Aeron.Context client = adapt(AeronClients.context(settings.errorHandler()))
                .idleStrategy(sleep)
                .threadFactory(threads);
        if (settings.plane() != null) { // ends the sleep of the polls
            client.availableImageHandler(_ -> turns.onChange()).unavailableImageHandler(_ -> turns.onChange());
        }
        final AgentInvoker agents = driver.sharedAgentInvoker();
        if (agents != null) {
            final AgentInvoker invoker = own(new AgentInvoker(
                    settings.errorHandler(),
                    null,
                    new InvokedDriver(() -> agents.invoke() + runLines() + watch.poll())));
            invoker.start();
            client.useConductorAgentInvoker(true).driverAgentInvoker(invoker);
        }
        return Aeron.connect(client);
    }

    /** Gives a client the directory and the clocks of this driver. */
    public Aeron.Context adapt(final Aeron.Context client) {
        return client.aeronDirectoryName(directory.toString())
                .nanoClock(nanoClock)
                .epochClock(epochClock);
    }

    @Override
    public void close() {
        AeronClients.withoutInterrupt(() -> CloseHelper.quietClose(watch::stop));
        AeronClients.close(aeron);
        if (watch.isStalled()) { // Aeron waits for its threads without a limit, so the process would never end
            Thread.ofPlatform().daemon().name("venation-driver-close").start(() -> CloseHelper.quietCloseAll(parts));
        } else {
            AeronClients.withoutInterrupt(() -> CloseHelper.quietCloseAll(parts));
        }
    }
}
