package io.venation.aeron;

import io.aeron.Aeron;
import io.aeron.Image;
import io.aeron.Publication;
import io.aeron.driver.Configuration;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.venation.aeron.internal.NetworkPaths;
import io.venation.frame.JvmFlags;
import io.venation.frame.PrintableText;
import io.venation.nativehash.ProcessDirectory;
import io.venation.security.DatagramKeys;
import io.venation.security.DatagramPeer;
import io.venation.tuning.HostFacts.SharedMemory;
import io.venation.tuning.Profile;
import io.venation.tuning.SocketBuffers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.SystemUtil;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SleepingMillisIdleStrategy;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a media driver in this process, with a private directory (0700) and one client. {@link #close()} removes all of
 * them.
 *
 * <p>The {@link Profile} chooses the threads of the driver, and how they wait. The driver of a node always has one thread. Term
 * buffers are written when they are created, so that a full memory file system causes an error here and not a SIGBUS in
 * a kernel. If a process was killed, the next driver that starts removes its directory.
 *
 * <p>Driver and client survive a pause of the process of any length. If the client closes itself, all its streams are
 * closed, {@link Aeron#isClosed()} returns true, and the error handler has received the cause. Launch another driver
 * then.
 */
public final class EmbeddedDriver implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(EmbeddedDriver.class);
    private static final Path SHARED_MEMORY = Path.of("/dev/shm");
    private static final long CLIENT_SLEEP_MS = 1;
    /** For threads that only open and close the streams of a node. */
    private static final long NODE_SLEEP_MS = 5;
    /** Between nodes on one machine. It is an eighth of their shortest term, which is Aeron's limit. */
    private static final int LOOPBACK_MTU = 8_192;
    /**
     * How long an ended image stays mapped. An agent can wait for the disk for that long while it uses the term buffer.
     */
    private static final long LINGER_NS = TimeUnit.SECONDS.toNanos(20);

    /** If Aeron itself closes a client, kernels have this time to finish before the terms are unmapped. */
    private static final long CLOSE_LINGER_NS = TimeUnit.SECONDS.toNanos(1);

    /** A peer on this machine is gone if it is silent for so long. */
    public static final long LOCAL_SILENCE_NS = TimeUnit.SECONDS.toNanos(5);
    /** A peer on another machine can be silent for so long, because the line is cut. */
    public static final long LINE_SILENCE_NS = TimeUnit.SECONDS.toNanos(60);

    private final ProcessDirectory directory;
    private final MediaDriver driver;
    private final Aeron aeron;
    private final SendPacing pacing;
    private final ReceiveGuard guard;
    private final DatagramKeys keys;
    private final ProcessClock clock;
    private final WorkSignal signal;
    private final LineLoad load;
    private final SocketWait wait;
    private final NetworkPaths paths;

    private EmbeddedDriver(
            final ProcessDirectory directory,
            final MediaDriver driver,
            final Aeron aeron,
            final SendPacing pacing,
            final ReceiveGuard guard,
            final DatagramKeys keys,
            final ProcessClock clock,
            final WorkSignal signal,
            final LineLoad load,
            final SocketWait wait,
            final NetworkPaths paths) {
        this.directory = directory;
        this.driver = driver;
        this.aeron = aeron;
        this.pacing = pacing;
        this.guard = guard;
        this.keys = keys;
        this.clock = clock;
        this.signal = signal;
        this.load = load;
        this.wait = wait;
        this.paths = paths;
    }

    /**
     * Starts a driver and connects to it. Errors go to the log.
     *
     * @return the running driver.
     * @throws IOException if there is no space for its files.
     */
    public static EmbeddedDriver launch() throws IOException {
        return launch(LineOptions.ofProperties(), LOCAL_SILENCE_NS);
    }

    /**
     * Starts a driver and connects to it. Errors go to the log.
     *
     * @param options   for streams to other machines.
     * @param silenceNs after which a stream ends, {@link #LOCAL_SILENCE_NS} or {@link #LINE_SILENCE_NS}.
     * @return the running driver.
     * @throws IOException if there is no space for its files.
     */
    public static EmbeddedDriver launch(final LineOptions options, final long silenceNs) throws IOException {
        return launch(options, silenceNs, new DatagramKeys());
    }

    /**
     * Starts a driver and connects to it. Errors go to the log.
     *
     * @param options   for streams to other machines.
     * @param silenceNs after which a stream ends, {@link #LOCAL_SILENCE_NS} or {@link #LINE_SILENCE_NS}.
     * @param keys      for encrypted channels.
     * @return the running driver.
     * @throws IOException if there is no space for its files.
     */
    public static EmbeddedDriver launch(final LineOptions options, final long silenceNs, final DatagramKeys keys)
            throws IOException {
        return launch(options, silenceNs, keys, null);
    }

    /**
     * Starts the driver of a node on one shared thread and connects to it. Errors go to the log.
     *
     * @param options   for streams to other machines.
     * @param silenceNs after which a stream ends, {@link #LOCAL_SILENCE_NS} or {@link #LINE_SILENCE_NS}.
     * @param keys      for channels with {@link ChannelKeys}.
     * @param nodes     of the network, for all other channels; null to encrypt none of them.
     * @return the running driver.
     * @throws IOException if there is no space for its files.
     */
    public static EmbeddedDriver launch(
            final LineOptions options, final long silenceNs, final DatagramKeys keys, final ChannelNodes nodes)
            throws IOException {
        final Profile profile = Profile.current();
        return launch(
                nodes == null ? ThreadingMode.valueOf(profile.threads().name()) : ThreadingMode.SHARED,
                profile.idle(),
                EmbeddedDriver::logError,
                ReceiveLimits.ofProperties(),
                options,
                silenceNs,
                keys,
                nodes);
    }

    /**
     * Starts a driver and connects to it.
     *
     * @param threadingMode the driver's threads.
     * @param errorHandler  receives errors on the threads of driver and client.
     * @param limits        limits of the shared memory for streams from the network.
     * @param options       for streams to other machines.
     * @param silenceNs     after which a stream ends.
     * @return the running driver.
     * @throws IOException if there is no space for its files.
     */
    public static EmbeddedDriver launch(
            final ThreadingMode threadingMode,
            final ErrorHandler errorHandler,
            final ReceiveLimits limits,
            final LineOptions options,
            final long silenceNs)
            throws IOException {
        return launch(
                threadingMode,
                Profile.current().idle(),
                errorHandler,
                limits,
                options,
                silenceNs,
                new DatagramKeys(),
                null);
    }

    static EmbeddedDriver launch(
            final ThreadingMode threadingMode,
            final Profile.Idle idle,
            final ErrorHandler errorHandler,
            final ReceiveLimits limits,
            final LineOptions options,
            final long silenceNs,
            final DatagramKeys keys,
            final ChannelNodes nodes)
            throws IOException {
        JvmFlags.require();
        final ProcessDirectory directory = directory();
        final WorkSignal signal = new WorkSignal(WorkSignal.LONGEST_SLEEP_MS);
        SocketWait wait = null;
        MediaDriver driver = null;
        Aeron aeron = null;
        try {
            final String aeronDirectory = directory.path().resolve("aeron").toString();
            final ProcessClock clock = new ProcessClock(SystemNanoClock.INSTANCE, SystemEpochClock.INSTANCE);
            final long freeBytes = Files.getFileStore(directory.path()).getUsableSpace();
            wait = new SocketWait();
            final NetworkPaths paths = new NetworkPaths(aeronDirectory, clock, wait::wake);
            final SendPacing pacing = new SendPacing(options, keys, nodes, paths);
            final ReceiveGuard guard = new ReceiveGuard(
                    new ReceiveMemory(limits.within(freeBytes), LINGER_NS, clock), keys, nodes, paths, clock);
            final MediaDriver.Context context = driverContext(threadingMode, errorHandler);
            final IntSupplier pathWork =
                    () -> paths.onReceiverTurn() + pacing.answers().poll();
            final LineLoad load = new LineLoad(wait::wake, System::nanoTime);
            final IdleStrategy sleep = load.newServiceStrategy(
                    TimeUnit.MILLISECONDS.toNanos(nodes == null ? CLIENT_SLEEP_MS : NODE_SLEEP_MS));
            if (nodes == null && threadingMode == ThreadingMode.SHARED) {
                context.sharedIdleStrategy(
                        new WorkingIdleStrategy(pathWork, new DriverIdleStrategy(guard, load, wait, context, idle)));
            } else if (nodes == null) {
                context.sharedNetworkIdleStrategy(new WorkingIdleStrategy(pathWork, DriverIdleStrategy.of(idle)))
                        .senderIdleStrategy(
                                new WorkingIdleStrategy(pacing.answers()::poll, DriverIdleStrategy.of(idle)))
                        .receiverIdleStrategy(
                                new WorkingIdleStrategy(paths::onReceiverTurn, DriverIdleStrategy.of(idle)));
            } else {
                context.sharedIdleStrategy(signal.newDriverStrategy())
                        .mtuLength(nodes.source().isLoopbackAddress() ? LOOPBACK_MTU : nodeMtu())
                        .nameResolver(new NodeResolver(nodes))
                        .senderPortManager(new NodePorts(true, nodes.source(), signal))
                        .receiverPortManager(new NodePorts(false, nodes.source(), signal));
            }
            driver = MediaDriver.launch(context.aeronDirectoryName(aeronDirectory)
                    .asyncExecutorIdleStrategy(sleep)
                    .receiveChannelEndpointSupplier(guard)
                    .congestControlSupplier(guard)
                    .sendChannelEndpointSupplier(pacing)
                    .publicationConnectionTimeoutNs(silenceNs)
                    .imageLivenessTimeoutNs(2 * silenceNs)
                    .unicastFlowControlSupplier(pacing)
                    .multicastFlowControlSupplier(pacing)
                    .nanoClock(clock)
                    .epochClock(clock));
            aeron = Aeron.connect(clientContext(errorHandler)
                    .idleStrategy(sleep)
                    .aeronDirectoryName(aeronDirectory)
                    .nanoClock(clock)
                    .epochClock(clock));
            if (nodes == null) { // the thread of a node's driver has no turns for them
                paths.publish();
            }
            return new EmbeddedDriver(directory, driver, aeron, pacing, guard, keys, clock, signal, load, wait, paths);
        } catch (final InternalError e) { // SIGBUS: the file system is full
            throw new IOException(
                    "no room for the media driver in " + directory.path().getParent() + ": free "
                            + (SharedMemory.WANTED_BYTES >> 20) + " MiB there or in " + SHARED_MEMORY,
                    e);
        } finally {
            if (aeron == null) {
                CloseHelper.quietCloseAll(driver, signal, wait, directory);
            }
        }
    }

    private static MediaDriver.Context driverContext(
            final ThreadingMode threadingMode, final ErrorHandler errorHandler) {
        final int windowLength = SocketBuffers.grantedReceiveBytes(
                SystemUtil.getSizeAsInt(Configuration.SOCKET_RCVBUF_LENGTH_PROP_NAME, SocketBuffers.WANTED_BYTES));
        return new MediaDriver.Context()
                .threadingMode(threadingMode)
                .termBufferSparseFile(false)
                .performStorageChecks(true)
                .socketRcvbufLength(windowLength)
                .initialWindowLength(windowLength)
                .errorHandler(errorHandler);
    }

    private static int nodeMtu() {
        return SystemUtil.getSizeAsInt(Configuration.MTU_LENGTH_PROP_NAME, ChannelNodes.MTU);
    }

    /** Creates the settings of a client, for an embedded or an external driver. */
    static Aeron.Context clientContext(final ErrorHandler errorHandler) {
        return new Aeron.Context()
                .resourceLingerDurationNs(LINGER_NS)
                .closeLingerDurationNs(CLOSE_LINGER_NS)
                .idleStrategy(new SleepingMillisIdleStrategy(CLIENT_SLEEP_MS))
                .errorHandler(errorHandler);
    }

    /** Closes a client without the linger time. No kernel may read its streams any more. */
    static void closeClient(final Aeron aeron) {
        aeron.context().closeLingerDurationNs(0);
        withoutInterrupt(() -> CloseHelper.quietClose(aeron));
    }

    /**
     * Clears the interrupt status of the thread during an action. An interrupted thread does not wait for the threads that it stops. It
     * would unmap memory that they still use.
     */
    static void withoutInterrupt(final Runnable close) {
        final boolean isInterrupted = Thread.interrupted();
        try {
            close.run();
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /**
     * Logs an error of the driver, a client or an agent.
     *
     * @param error the error.
     */
    public static void logError(final Throwable error) {
        LOGGER.warn("{}", PrintableText.of(error.toString()));
        if (LOGGER.isInfoEnabled()) {
            LOGGER.info("{}", PrintableText.stackTrace(error));
        }
    }

    private static ProcessDirectory directory() throws IOException {
        return DriverDirectories.OF_PROCESS.create(SHARED_MEMORY);
    }

    /**
     * Returns the client.
     *
     * @return connected until {@link #close()}.
     */
    public Aeron aeron() {
        return aeron;
    }

    /**
     * Creates the settings of another client. Like the driver, it survives a pause of the process.
     *
     * @return for {@link Aeron#connect(Aeron.Context)}.
     */
    public Aeron.Context newClient() {
        return new Aeron.Context()
                .aeronDirectoryName(driver.aeronDirectoryName())
                .nanoClock(clock)
                .epochClock(clock);
    }

    /**
     * Creates an idle strategy for the agents of sessions. It never spins, because the driver and other agents need the processor
     * time. It sleeps for 0.2 to 8 ms. Under a light load, it wakes the driver after work, and the driver wakes it.
     *
     * @return a strategy for any number of threads.
     */
    public IdleStrategy newIdleStrategy() {
        return load.newAgentStrategy(DriverIdleStrategy.LINE_SLEEP_NS);
    }

    /** Returns the signal that wakes the driver of a node, and all threads that use its idle strategy. */
    public WorkSignal signal() {
        return signal;
    }

    /**
     * Returns what the driver has measured on the line of a stream.
     *
     * @param publication that sends the stream.
     * @return the status, which changes; null if the stream has ended.
     */
    public LineStatus lineStatus(final Publication publication) {
        return pacing.status(publication.streamId(), publication.sessionId());
    }

    /**
     * Returns the keys for encrypted channels, see {@link ChannelKeys}.
     *
     * @return the keys, which any thread can change.
     */
    public DatagramKeys keys() {
        return keys;
    }

    /**
     * Returns the peer that sends an image.
     *
     * @param image of an encrypted subscription.
     * @return null if the image is not encrypted, or has ended.
     */
    public DatagramPeer peer(final Image image) {
        return guard.peer(
                image.subscription().channelStatusId(), image.subscription().streamId(), image.sessionId());
    }

    /**
     * Returns the number of datagrams that a driver has dropped because they were forged, repeated, or malformed.
     *
     * @param aeron client of the driver.
     * @return the counter that AeronStat shows as invalid packets.
     */
    public static long refusedDatagrams(final Aeron aeron) {
        return aeron.countersReader().getCounterValue(SystemCounterDescriptor.INVALID_PACKETS.id());
    }

    /** Closes client and driver, and removes the directory. */
    @Override
    public void close() {
        closeClient(aeron);
        withoutInterrupt(() -> CloseHelper.quietCloseAll(driver, paths, signal, wait, directory));
    }
}
