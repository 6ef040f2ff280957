package io.venation.aeron;

import io.aeron.Aeron;
import io.aeron.AeronCounters;
import io.aeron.Image;
import io.aeron.Publication;
import io.aeron.driver.ThreadingMode;
import io.venation.aeron.internal.AeronClients;
import io.venation.aeron.internal.AeronLibrary;
import io.venation.aeron.internal.AeronThreads;
import io.venation.aeron.internal.ClientGates;
import io.venation.aeron.internal.congestion.LineFigures;
import io.venation.aeron.internal.driver.DriverSettings;
import io.venation.aeron.internal.driver.RunningDriver;
import io.venation.aeron.internal.encryption.ChannelNodes;
import io.venation.aeron.internal.encryption.StreamGates;
import io.venation.aeron.internal.path.LineStatus;
import io.venation.frame.internal.JvmFlags;
import io.venation.internal.CallGate;
import io.venation.security.internal.DatagramKeys;
import io.venation.security.internal.DatagramPeer;
import io.venation.tuning.Profile;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.IdleStrategy;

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
 * then, and after a {@link #failure()}.
 *
 * <p>The driver of a plane can have a {@linkplain PlaneContext#aeronDirectoryName() named directory} instead. Each {@code launch} throws
 * {@link IllegalStateException} if the version of Aeron does not fit.
 */
public final class EmbeddedDriver implements AutoCloseable {
    /** A peer on this machine is gone if it is silent for so long. */
    public static final long LOCAL_SILENCE_NS = TimeUnit.SECONDS.toNanos(5);
    /** A peer on another machine can be silent for so long, because the line is cut. */
    public static final long LINE_SILENCE_NS = TimeUnit.SECONDS.toNanos(60);

    private final RunningDriver driver;

    /** A plane stays inside until it is released. */
    final CallGate gate;

    private EmbeddedDriver(final DriverSettings settings) throws IOException {
        driver = new RunningDriver(settings);
        gate = ClientGates.open(driver.aeron, () -> CloseHelper.quietClose(driver));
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
        return launch(options, silenceNs, new DatagramKeys(), null);
    }

    /**
     * Starts a driver and connects to it. With {@code nodes}, it runs on one shared thread. Errors go to the log.
     *
     * @param options   for streams to other machines.
     * @param silenceNs after which a stream ends, {@link #LOCAL_SILENCE_NS} or {@link #LINE_SILENCE_NS}.
     * @param keys      for channels with {@code ChannelKeys}.
     * @param nodes     of the network, for all other channels; null to encrypt none of them.
     * @return the running driver.
     * @throws IOException if there is no space for its files.
     */
    public static EmbeddedDriver launch(
            final LineOptions options, final long silenceNs, final DatagramKeys keys, final ChannelNodes nodes)
            throws IOException {
        AeronLibrary.requireForDriver();
        final Profile profile = Profile.current();
        return launch(new DriverSettings(
                nodes == null ? ThreadingMode.valueOf(profile.threads().name()) : ThreadingMode.SHARED,
                nodes == null ? profile.idle() : Profile.Idle.SLEEP,
                EmbeddedDriver::logError,
                ReceiveLimits.ofProperties(),
                options,
                silenceNs,
                keys,
                nodes,
                null));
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
        AeronLibrary.requireForDriver();
        return launch(new DriverSettings(
                threadingMode,
                Profile.current().idle(),
                errorHandler,
                limits,
                options,
                silenceNs,
                new DatagramKeys(),
                null,
                null));
    }

    static EmbeddedDriver launch(final DriverSettings settings) throws IOException {
        JvmFlags.require();
        return new EmbeddedDriver(settings);
    }

    /**
     * Logs an error of the driver, a client or an agent.
     *
     * @param error the error.
     */
    public static void logError(final Throwable error) {
        AeronClients.logError(error);
    }

    /**
     * Returns the client.
     *
     * @return connected until {@link #close()}.
     */
    public Aeron aeron() {
        return driver.aeron;
    }

    /**
     * Creates the settings of another client. It survives a pause of the process if the driver's own client does.
     *
     * @return for {@link Aeron#connect(Aeron.Context)}.
     */
    public Aeron.Context newClient() {
        return driver.adapt(new Aeron.Context());
    }

    /**
     * Creates an idle strategy for the agents of sessions. It never spins, because the driver and other agents need the processor
     * time. It runs the driver after work, and sleeps until a datagram arrives, for at most 8 ms.
     *
     * @return a strategy for any number of threads.
     */
    public IdleStrategy newIdleStrategy() {
        if (driver.settings.plane() == null) {
            driver.turns.hasStrangers(false);
        }
        return driver.turns.newAgentStrategy();
    }

    /**
     * Returns what the driver has measured on the line of a stream.
     *
     * @param publication that sends the stream.
     * @return the status, which changes; null if the stream has ended.
     */
    public LineStatus lineStatus(final Publication publication) {
        final LineFigures figures = driver.pacing.status(publication.streamId(), publication.sessionId());
        return figures == null ? null : new LineStatus(figures);
    }

    /**
     * Returns the keys for encrypted channels, see {@code ChannelKeys}.
     *
     * @return the keys, which any thread can change.
     */
    public DatagramKeys keys() {
        return driver.settings.keys();
    }

    /**
     * Returns the peer that sends an image.
     *
     * @param image of an encrypted subscription.
     * @return null if the image is not encrypted, or has ended.
     */
    public DatagramPeer peer(final Image image) {
        return driver.guard.peer(
                image.subscription().channelStatusId(), image.subscription().streamId(), image.sessionId());
    }

    /**
     * Returns the number of datagrams that a driver has dropped because they were forged, repeated, or malformed.
     *
     * @param aeron client of the driver.
     * @return the counter that AeronStat shows as invalid packets.
     */
    public static long refusedDatagrams(final Aeron aeron) {
        return aeron.countersReader().getCounterValue(AeronCounters.SYSTEM_COUNTER_ID_INVALID_PACKETS);
    }

    /**
     * Returns why this driver can no longer work: its files were removed, a thread has ended or hangs, or its file system stays full. The
     * error handler receives the cause, and the agents of this driver stop. Close it then, and launch another one.
     *
     * @return one line for the user, or null.
     */
    public String failure() {
        final Throwable failure = AeronThreads.failure(driver.aeron);
        return failure == null ? null : AeronThreads.sentence(failure);
    }

    boolean hasCommands() {
        return driver.hasCommands();
    }

    StreamGates gates() {
        return driver.guard.gates();
    }

    /** Closes client and driver, and removes the directory. If a plane, a receiver of files or a turn still uses them, that waits for its end. */
    @Override
    public void close() {
        gate.close();
    }
}
