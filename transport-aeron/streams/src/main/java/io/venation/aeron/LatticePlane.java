package io.venation.aeron;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.Subscription;
import io.aeron.exceptions.AeronException;
import io.venation.aeron.internal.AeronClients;
import io.venation.aeron.internal.AeronLibrary;
import io.venation.aeron.internal.ChannelProfile;
import io.venation.aeron.internal.ClientGates;
import io.venation.aeron.internal.CounterMetrics;
import io.venation.aeron.internal.driver.DriverSettings;
import io.venation.aeron.internal.encryption.ChannelKeys;
import io.venation.aeron.internal.idle.DriverTurns;
import io.venation.aeron.internal.idle.Waiter;
import io.venation.aeron.internal.stream.ChannelPolicy;
import io.venation.aeron.internal.stream.FrameImage;
import io.venation.aeron.internal.stream.MessageTotals;
import io.venation.aeron.internal.stream.PlaneClient;
import io.venation.aeron.internal.stream.SharedEndpoints;
import io.venation.aeron.internal.stream.StreamTurns;
import io.venation.frame.internal.JvmFlags;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.Kernels;
import io.venation.internal.CallGate;
import io.venation.message.MessageLossHandler;
import io.venation.message.internal.MessageSender;
import io.venation.message.internal.SendingThread;
import io.venation.metrics.Metrics;
import io.venation.seal.FrameVerifier;
import io.venation.seal.internal.FrameSealer;
import io.venation.security.internal.DatagramKeys;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;

/**
 * Opens streams of verified messages or frames. This is the entry point for applications. A plane has one Aeron client and either
 * its own media driver ({@link #launch}) or a connection to another driver ({@link #connect}). The client can be the application's.
 *
 * <p>Any thread may add streams. Each stream except a {@link MessagePublication} then belongs to one thread. Stop the
 * threads that send before {@link #close()}. Those that poll can continue until their subscription is closed.
 */
public final class LatticePlane implements AutoCloseable {
    private static final long DRAIN_PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(200);

    private final PlaneContext context;
    private final EmbeddedDriver driver;
    final Aeron aeron;
    final PlaneClient client;
    private final List<FramePublication> publications = new CopyOnWriteArrayList<>();
    private final List<FrameSubscription> subscriptions = new CopyOnWriteArrayList<>();
    private final List<MessageOutlet> outlets = new CopyOnWriteArrayList<>();
    final ClosedStreams closedStreams;
    /** Run in each duty cycle. */
    final List<Runnable> duties = new CopyOnWriteArrayList<>();

    private final SendingThread sending;
    private final MessageTotals messageTotals = new MessageTotals();
    private final Metrics metrics;
    private final ChannelPolicy policy;
    private final long closeHandlerId;
    private volatile boolean isClosed;

    private LatticePlane(final PlaneContext context, final EmbeddedDriver driver, final Aeron aeron) {
        this.context = context;
        this.driver = driver;
        this.aeron = aeron;
        sending = new SendingThread("venation-messages", threadErrors(context), context.usesInvoker());
        sending.reportClaims(
                context.claimDeadlineNs() > 0 ? context.claimDeadlineNs() : MessageSender.CLAIM_PATIENCE_NS);
        closedStreams = new ClosedStreams(aeron, subscriptions, context);
        policy = new ChannelPolicy(context.isOpen());
        closeHandlerId = ownsClient() ? Aeron.NULL_VALUE : AeronClients.delayUnmapping(aeron);
        metrics = new Metrics(List.of(new CounterMetrics(aeron), messageTotals));
        if (driver != null) {
            policy.applyTo(aeron);
            driver.gate.enter();
        }
        client = new PlaneClient(
                aeron,
                ownsClient() ? ClientGates.open(aeron, this::release) : new CallGate(this::release),
                driver == null || context.usesInvoker() ? null : DriverTurns.of(aeron),
                context.usesInvoker() ? this::doWork : () -> 0);
    }

    /**
     * Starts a plane with its own media driver and the default settings.
     *
     * @return the plane.
     * @throws IOException if no directory for the driver can be created.
     */
    public static LatticePlane launch() throws IOException {
        return launch(new PlaneContext());
    }

    /**
     * Starts a plane with its own media driver. Its directory is private, unless the context {@linkplain
     * PlaneContext#sharesDriver() shares the driver} with other Aeron clients.
     *
     * @param context settings, which this method checks and completes. Later changes have no effect on the plane.
     * @return the plane.
     * @throws IOException              if no directory for the driver can be created, or the named one has a driver or other files.
     * @throws IllegalArgumentException if a setting is out of range.
     * @throws IllegalStateException    if the driver needs another version of Aeron.
     */
    public static LatticePlane launch(final PlaneContext context) throws IOException {
        if (context.aeron() != null) {
            throw new IllegalArgumentException("aeron: must be unset for launch. To use this client, call connect");
        }
        AeronLibrary.requireForDriver();
        final PlaneContext concluded = context.conclude().clone();
        final EmbeddedDriver driver = EmbeddedDriver.launch(driverSettings(concluded));
        return open(concluded, driver, driver.aeron(), driver);
    }

    /**
     * Connects to a running media driver on this machine, through {@link PlaneContext#aeron()} or a new client. The plane then cannot
     * encrypt. Aeron's own drivers, in Java or in C, also neither pace nor repair long lines.
     *
     * @param context settings, which this method checks and completes. Later changes have no effect on the plane.
     * @return the plane.
     * @throws IllegalArgumentException           if a setting is out of range.
     * @throws IllegalStateException              if Aeron is older than 1.49, or the application's client is closed.
     * @throws io.aeron.exceptions.AeronException if no driver runs in the directory.
     */
    public static LatticePlane connect(final PlaneContext context) {
        AeronLibrary.requireForClient();
        JvmFlags.require();
        final PlaneContext concluded = context.conclude().clone();
        if (context.aeron() != null) {
            if (context.aeron().isClosed()) {
                throw new IllegalStateException("aeron: the client is closed. Connect a new one");
            }
            return new LatticePlane(concluded, null, context.aeron());
        }
        final Aeron.Context aeronContext =
                AeronClients.context(threadErrors(context)).useConductorAgentInvoker(context.usesInvoker());
        if (context.aeronDirectoryName() != null) {
            aeronContext.aeronDirectoryName(context.aeronDirectoryName());
        }
        final Aeron aeron = Aeron.connect(aeronContext);
        return open(concluded, null, aeron, aeron);
    }

    private static LatticePlane open(
            final PlaneContext context, final EmbeddedDriver driver, final Aeron aeron, final AutoCloseable owned) {
        try {
            return new LatticePlane(context, driver, aeron);
        } catch (final RuntimeException | Error e) {
            CloseHelper.quietClose(owned);
            throw e;
        }
    }

    /**
     * Sends queued messages. With {@link PlaneContext#usesInvoker()}, it also runs the plane's own client and driver, and the
     * application must call it in each duty cycle. It does not run the application's client, and polls no subscription.
     *
     * @return the work count for an idle strategy; 0 after {@link #close()}.
     */
    public int doWork() {
        if (isClosed || !client.gate.enter()) {
            return 0;
        }
        try {
            closedStreams.doWork();
            duties.forEach(Runnable::run);
            return sending.doWork() + (ownsClient() ? AeronClients.invoke(aeron) : 0);
        } finally {
            client.gate.leave();
        }
    }

    private static DriverSettings driverSettings(final PlaneContext plane) {
        return new DriverSettings(
                plane.threadingMode(),
                plane.profile().idle(),
                threadErrors(plane),
                plane.receiveLimits(),
                plane.lineOptions(),
                EmbeddedDriver.LOCAL_SILENCE_NS,
                new DatagramKeys(),
                null,
                new DriverSettings.Plane(plane.sharesDriver(), plane.aeronDirectoryName()));
    }

    static ErrorHandler threadErrors(final PlaneContext plane) {
        return AeronClients.forThreads(plane.errorHandler(), plane.usesInvoker());
    }

    private boolean ownsClient() {
        return context.aeron() == null;
    }

    /**
     * Opens a stream to send on.
     *
     * @param channel  an Aeron URI; {@link ChannelProfile#publicationChannel} adds the parameters that it lacks.
     * @param streamId chosen by the application.
     * @return the publication, for one thread.
     * @throws IllegalArgumentException if the channel cannot carry frames, or if it leaves this machine without
     *     encryption and {@link PlaneContext#isOpen()} is false.
     */
    public synchronized FramePublication addPublication(final String channel, final int streamId) {
        final FramePublication frames = publish(
                channel,
                streamId,
                (publication, counters) -> new FramePublication(
                        publication,
                        sealer(),
                        context.firstSequence(),
                        context.profile().batch(),
                        context.claimDeadlineNs(),
                        context.nanoClock(),
                        counters,
                        sealPool(publication),
                        policy,
                        client));
        frames.onClose = endPosition -> closedStreams.add(frames.aeronPublication(), endPosition);
        publications.removeIf(FramePublication::isClosed);
        publications.add(frames);
        return frames;
    }

    /**
     * Opens a stream to send messages on. Seal workers and the claim deadline do not apply to it.
     *
     * @param channel  as in {@link #addPublication}.
     * @param streamId chosen by the application. The stream carries either messages or frames.
     * @return the publication, for any threads.
     * @throws IllegalArgumentException as in {@link #addPublication}.
     */
    public synchronized MessagePublication addMessagePublication(final String channel, final int streamId) {
        return publishMessages(channel, streamId, outlet -> new MessagePublication(outlet, sealer(), sending));
    }

    /**
     * Opens a stream on which one thread sends messages, and flushes them.
     *
     * @param channel  as in {@link #addPublication}.
     * @param streamId chosen by the application. The stream carries either messages or frames.
     * @return the publication, for one thread.
     * @throws IllegalArgumentException as in {@link #addPublication}.
     */
    public synchronized ExclusiveMessagePublication addExclusiveMessagePublication(
            final String channel, final int streamId) {
        return publishMessages(channel, streamId, outlet -> new ExclusiveMessagePublication(outlet, sealer()));
    }

    private <T extends AutoCloseable> T publishMessages(
            final String channel, final int streamId, final Function<MessageOutlet, T> opener) {
        return publish(
                channel,
                streamId,
                (publication, counters) -> adopt(new SingleOutlet(this, publication, counters), opener));
    }

    /** Opens a publication on an outlet that has its own streams. */
    synchronized MessagePublication publishMessages(final SharedOutlet shared) {
        requireUsable(shared.channel());
        return adopt(shared, outlet -> new MessagePublication(outlet, sealer(), sending));
    }

    private <T extends AutoCloseable> T adopt(final MessageOutlet outlet, final Function<MessageOutlet, T> opener) {
        outlets.removeIf(MessageOutlet::isClosed);
        outlet.totals = messageTotals.ofPublication(outlet.streamId, outlet::isClosed);
        final T opened = opener.apply(outlet);
        outlet.owner = opened;
        outlets.add(outlet);
        return opened;
    }

    /** Opens one stream of a shared outlet. */
    ExclusivePublication addAeronPublication(final String channel, final int streamId) {
        return client.call(() -> openAeronPublication(channel, streamId));
    }

    private ExclusivePublication openAeronPublication(final String channel, final int streamId) {
        return ChannelKeys.addPublication(aeron, ChannelProfile.publicationChannel(channel, context), streamId);
    }

    private <T> T publish(
            final String channel,
            final int streamId,
            final BiFunction<ExclusivePublication, PublicationCounters, T> opener) {
        requireUsable(channel);
        return client.call(() -> openPublication(channel, streamId, opener));
    }

    private <T> T openPublication(
            final String channel,
            final int streamId,
            final BiFunction<ExclusivePublication, PublicationCounters, T> opener) {
        final ExclusivePublication publication = openAeronPublication(channel, streamId);
        try {
            final String stream =
                    "stream " + streamId + " session " + publication.sessionId() + " " + publication.channel();
            return opener.apply(publication, new PublicationCounters(aeron, stream));
        } catch (final RuntimeException e) {
            publication.close();
            throw e;
        }
    }

    private void requireUsable(final String channel) {
        if (isClosed) {
            throw new AeronException("the plane is closed");
        }
        policy.check(channel);
        policy.checkDriver(aeron, channel);
    }

    private SealPool sealPool(final ExclusivePublication publication) {
        return context.sealWorkers() == 0 || publication.maxPayloadLength() < SealedFrameLayout.LENGTH
                ? null
                : new SealPool(context.sealWorkers(), this::sealer);
    }

    private FrameSealer sealer() {
        return new FrameSealer(Kernels.select(), context.suite(), false);
    }

    /**
     * Opens a stream to receive from.
     *
     * @param channel  an Aeron URI; {@link ChannelProfile#subscriptionChannel} adds the parameters that it lacks. If the driver
     *     has opened the endpoint already, the stream shares its socket and buffer lengths.
     * @param streamId chosen by the application.
     * @return the subscription, for one thread.
     * @throws IllegalArgumentException if other machines can send to the channel without encryption and {@link
     *     PlaneContext#isOpen()} is false.
     */
    public synchronized FrameSubscription addSubscription(final String channel, final int streamId) {
        return subscribe(channel, streamId, false);
    }

    /**
     * Opens a stream to receive messages from. {@link PlaneContext#errorHandler()} learns about lost messages, on the polling thread.
     *
     * @param channel  as in {@link #addSubscription}.
     * @param streamId chosen by the application.
     * @return the subscription, for one thread.
     * @throws IllegalArgumentException as in {@link #addSubscription}.
     */
    public MessageSubscription addMessageSubscription(final String channel, final int streamId) {
        return addMessageSubscription(channel, streamId, reportLosses(streamId));
    }

    MessageLossHandler reportLosses(final int streamId) {
        return (sessionId, loss) -> context.errorHandler()
                .onError(new IllegalStateException(
                        "streamId=" + streamId + " sessionId=" + sessionId + ": " + loss.sentence()));
    }

    /**
     * Opens a stream to receive messages from. The polling thread verifies each frame, in any {@link VerifyMode}.
     *
     * @param channel  as in {@link #addSubscription}.
     * @param streamId chosen by the application.
     * @param losses   learns about messages that are not delivered.
     * @return the subscription, for one thread.
     * @throws IllegalArgumentException as in {@link #addSubscription}.
     */
    public synchronized MessageSubscription addMessageSubscription(
            final String channel, final int streamId, final MessageLossHandler losses) {
        Objects.requireNonNull(losses, "losses");
        return new MessageSubscription(subscribe(channel, streamId, true), context, losses, messageTotals);
    }

    private FrameSubscription subscribe(final String channel, final int streamId, final boolean hasMessages) {
        requireUsable(channel);
        return client.call(() -> openSubscription(channel, streamId, hasMessages));
    }

    private FrameSubscription openSubscription(final String channel, final int streamId, final boolean hasMessages) {
        final String complete = SharedEndpoints.join(channel, aeron.countersReader())
                .orElseGet(() -> ChannelProfile.subscriptionChannel(channel, context));
        final StreamTurns turns = client.turnsOf(complete, streamId);
        // without the client's default handlers, which expect the images of the application
        final Subscription subscription = ChannelKeys.subscribe(
                aeron,
                complete,
                () -> aeron.addSubscription(
                        complete, streamId, _ -> turns.wake(Waiter.ALL), _ -> turns.wake(Waiter.ALL)));
        try {
            final SubscriptionCounters counters =
                    new SubscriptionCounters(aeron, "stream " + streamId + " " + subscription.channel());
            final VerifyPool pool =
                    hasMessages || context.verifyWorkers() == 0 ? null : new VerifyPool(context.verifyWorkers());
            final FrameSubscription frames = new FrameSubscription(
                    subscription,
                    image -> open(image, hasMessages, pool, counters),
                    pool,
                    counters,
                    policy,
                    client,
                    turns);
            subscriptions.removeIf(FrameSubscription::isClosed);
            subscriptions.add(frames);
            return frames;
        } catch (final RuntimeException e) {
            subscription.close();
            throw e;
        }
    }

    private FrameImage open(
            final Image image, final boolean hasMessages, final VerifyPool pool, final SubscriptionCounters counters) {
        final FrameImage.Intake intake = isChangeable(image) ? FrameImage.Intake.COPIED : FrameImage.Intake.IN_PLACE;
        return new FrameImage(
                image,
                () -> new FrameVerifier(Kernels.select(), context.suite()),
                hasMessages ? VerifyMode.EAGER : context.verifyMode(),
                hasMessages ? FrameImage.Intake.SHORT : intake,
                false,
                !hasMessages && context.requiresContinuity(), // the decoder checks the numbers of messages
                FrameVerifier.ANY_SEQUENCE,
                counters,
                pool);
    }

    /**
     * Returns whether received frames can change after their verification. Without {@code ReceiveGuard}, a driver lets
     * a hostile sender write into received frames.
     */
    private boolean isChangeable(final Image image) {
        return driver == null
                && context.verifyMode() == VerifyMode.EAGER
                && !image.sourceIdentity().equals(CommonContext.IPC_CHANNEL);
    }

    /**
     * Returns the settings.
     *
     * @return the complete settings; changes have no effect.
     */
    public PlaneContext context() {
        return context.clone();
    }

    /**
     * Returns the Aeron client of this plane. Its own publications and subscriptions cannot wake the plane's driver. So from this call on,
     * the driver's thread looks for their work at least every 0.2 ms.
     *
     * @return the application's client, or one that is connected until {@link #close()}.
     */
    public Aeron aeron() {
        client.onStranger();
        return aeron;
    }

    /**
     * Returns the metrics of the driver and of all its open streams, also those of other planes. It also counts the messages of this
     * plane by stream id.
     *
     * @return the registry, which {@link #close()} closes.
     */
    public Metrics metrics() {
        return metrics;
    }

    /**
     * Returns the keys for encrypted channels, see {@link ChannelKeys}.
     *
     * @return the keys of the driver in this process.
     * @throws IllegalStateException if the driver runs elsewhere, because it cannot encrypt.
     */
    public DatagramKeys keys() {
        return driver().keys();
    }

    /**
     * Returns the media driver of this plane, which encrypted streams and links need.
     *
     * @return the driver, which {@link #close()} closes.
     * @throws IllegalStateException if the plane has connected to another driver.
     */
    public EmbeddedDriver driver() {
        if (driver == null) {
            throw new IllegalStateException(
                    "an external media driver cannot encrypt channels. Use a plane from LatticePlane.launch");
        }
        return driver;
    }

    /**
     * Returns whether the plane and all its streams have ended. If an external driver stops, its planes end. A plane
     * with an external driver also ends if its process pauses for 10 s; so does one with a named directory. Its own driver ends it
     * after {@linkplain EmbeddedDriver#failure() the loss of its files or of a thread}.
     * {@link PlaneContext#errorHandler()} receives the cause. Close the plane then and create another one.
     *
     * @return true after {@link #close()}, or if Aeron has closed the client.
     */
    public boolean isClosed() {
        return isClosed || aeron.isClosed();
    }

    /**
     * Closes the publications, waits until their data has arrived, and closes the subscriptions. Accepted messages are sent first, and open
     * claims are aborted. Data has arrived when the subscribers on this driver have read it, and the drivers of the other ones have confirmed it.
     *
     * <p>The wait ends if no reader has advanced for {@link PlaneContext#closeTimeoutNs()}. {@link PlaneContext#errorHandler()} then learns
     * how many bytes of each stream are not known to have arrived. It also receives the error of {@link MessagePublication#close()}.
     */
    @Override
    public synchronized void close() {
        if (!isClosed) {
            try {
                AeronClients.withoutInterrupt(this::closeAll);
            } finally {
                isClosed = true;
            }
        }
    }

    private void closeAll() {
        metrics.close();
        try {
            closedStreams.beginClose();
            closeUnattended();
            closeEach(publications);
            closeEach(outlets.stream().map(outlet -> outlet.owner).toList());
            sending.close();
            awaitDrained();
        } finally {
            try {
                CloseHelper.quietCloseAll(subscriptions);
                closedStreams.close();
            } finally {
                client.gate.close();
            }
        }
    }

    /** Closes all streams, whatever they or the error handler throw. */
    private void closeEach(final List<? extends AutoCloseable> streams) {
        for (final AutoCloseable stream : streams) {
            CloseHelper.quietClose(() -> CloseHelper.close(context.errorHandler(), stream));
        }
    }

    /** Runs after the last call of any stream has left. */
    private void release() {
        if (!ownsClient()) {
            aeron.removeCloseHandler(closeHandlerId);
        } else if (client.hasStrayClaim()) {
            AeronClients.withoutInterrupt(() -> CloseHelper.quietClose(aeron)); // unmaps after its linger time
        } else {
            AeronClients.close(aeron);
        }
        if (driver != null) {
            driver.close();
            driver.gate.leave();
        }
    }

    private void closeUnattended() {
        subscriptions.stream().filter(FrameSubscription::isUnattended).forEach(CloseHelper::quietClose);
    }

    private void awaitDrained() {
        long progressNs = System.nanoTime();
        while (true) {
            final boolean isPublishing = isPublishing(); // first, because a publication adds its stream when it ends
            if (closedStreams.check()) {
                progressNs = System.nanoTime();
            }
            if ((!isPublishing && closedStreams.isEmpty()) || !pause(progressNs)) {
                break;
            }
            closeUnattended();
        }
        CloseHelper.quietCloseAll(subscriptions);
        boolean hasTime = true;
        while (hasTime && isLeaving()) {
            hasTime = pause(progressNs);
        }
    }

    /** Returns false if the timeout is over. */
    private boolean pause(final long progressNs) {
        if (System.nanoTime() - progressNs >= context.closeTimeoutNs()) {
            return false;
        }
        AeronClients.await(aeron, DRAIN_PAUSE_NS);
        return true;
    }

    private boolean isPublishing() {
        return publications.stream().anyMatch(stream -> stream.calls.isBusyElsewhere())
                || outlets.stream().anyMatch(outlet -> !outlet.isClosed());
    }

    /** The senders of UDP streams learn how far they were read only if the driver sees the subscriptions close. */
    private boolean isLeaving() {
        return subscriptions.stream().anyMatch(stream -> stream.calls.isBusyElsewhere())
                || (driver != null
                        && !aeron.isClosed()
                        && driver.hasCommands()
                        && subscriptions.stream()
                                .anyMatch(stream -> stream.channel().startsWith(CommonContext.UDP_CHANNEL)));
    }
}
