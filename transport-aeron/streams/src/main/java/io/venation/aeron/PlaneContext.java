package io.venation.aeron;

import io.aeron.Aeron;
import io.aeron.driver.ThreadingMode;
import io.venation.aeron.internal.socket.LocalUsers;
import io.venation.frame.internal.C768Schedule;
import io.venation.message.MessageLimits;
import io.venation.receipt.Suite;
import io.venation.tuning.Profile;
import io.venation.tuning.internal.ChannelLimits;
import io.venation.tuning.internal.KnownProperties;
import io.venation.tuning.internal.SocketBuffers;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.agrona.ErrorHandler;
import org.agrona.SystemUtil;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;
import org.slf4j.LoggerFactory;

/**
 * Contains the settings of a plane. Each setting has a default. A system property replaces the default, and a
 * setter replaces both. {@link #conclude()} checks the settings; {@link #toString()} lists them.
 */
public final class PlaneContext implements Cloneable {
    /** System property of {@link #aeronDirectoryName()}. */
    public static final String AERON_DIRECTORY_PROPERTY = "venation.aeron.dir";
    /** System property of {@link #sharesDriver()}. */
    public static final String SHARES_DRIVER_PROPERTY = "venation.driver.shared";
    /** System property of {@link #threadingMode()}. */
    public static final String THREADING_MODE_PROPERTY = "venation.threading.mode";
    /** System property of {@link #mtuLength()}. */
    public static final String MTU_LENGTH_PROPERTY = "venation.mtu.length";
    /** System property of {@link #termLength()}. */
    public static final String TERM_LENGTH_PROPERTY = "venation.term.length";
    /** System property of {@link #windowLength()}. */
    public static final String WINDOW_LENGTH_PROPERTY = "venation.window.length";
    /** System property of {@link #suite()}. */
    public static final String SUITE_PROPERTY = "venation.suite";
    /** System property of {@link #verifyMode()}. */
    public static final String VERIFY_MODE_PROPERTY = "venation.verify.mode";
    /** System property of {@link #sealWorkers()}. */
    public static final String SEAL_WORKERS_PROPERTY = "venation.seal.workers";
    /** System property of {@link #verifyWorkers()}. */
    public static final String VERIFY_WORKERS_PROPERTY = "venation.verify.workers";
    /** System property of {@link #requiresContinuity()}. */
    public static final String CONTINUITY_PROPERTY = "venation.continuity";
    /** System property of {@link #firstSequence()}. */
    public static final String FIRST_SEQUENCE_PROPERTY = "venation.first.sequence";
    /** System property of {@link #claimDeadlineNs()}. */
    public static final String CLAIM_DEADLINE_PROPERTY = "venation.claim.deadline";
    /** System property of {@link #isOpen()}. */
    public static final String OPEN_PROPERTY = LocalUsers.OPEN_PROPERTY;
    /** System property of {@link #closeTimeoutNs()}. */
    public static final String CLOSE_TIMEOUT_PROPERTY = "venation.close.timeout";

    private static final int WINDOW_MINIMUM = 64 * 1024;
    private static final int WORKERS_LIMIT = 64;
    private static final String INVOKER = "INVOKER";
    private static final List<String> THREADING_MODES = List.of(INVOKER, "SHARED", "SHARED_NETWORK", "DEDICATED");
    private static final List<Suite> SUITES = IntStream.range(0, 256)
            .filter(Suite::isByte)
            .mapToObj(Suite::ofByte)
            .toList();

    static { // only a warning, because an application can have its own properties with this prefix
        KnownProperties.problems(System.getProperties().stringPropertyNames())
                .forEach(problem -> LoggerFactory.getLogger(PlaneContext.class).warn(problem));
    }

    private final Profile profile;
    private String aeronDirectoryName = System.getProperty(AERON_DIRECTORY_PROPERTY);
    /** The name of the mode, because its type belongs to Aeron's driver. */
    private String threadingMode;

    private boolean sharesDriver = flag(SHARES_DRIVER_PROPERTY);
    private Aeron aeron;
    /** Null for those of the system properties. */
    private LineOptions lineOptions;

    private int mtuLength = SystemUtil.getSizeAsInt(MTU_LENGTH_PROPERTY, 0);
    private int termLength = SystemUtil.getSizeAsInt(TERM_LENGTH_PROPERTY, 0);
    private int windowLength = SystemUtil.getSizeAsInt(WINDOW_LENGTH_PROPERTY, 0);
    private Suite suite = choice(SUITE_PROPERTY, SUITES, Suite::label, Suite.DEFAULT);
    private VerifyMode verifyMode =
            choice(VERIFY_MODE_PROPERTY, List.of(VerifyMode.values()), VerifyMode::name, VerifyMode.EAGER);
    private int sealWorkers = number(SEAL_WORKERS_PROPERTY, Integer::decode);
    private int verifyWorkers = number(VERIFY_WORKERS_PROPERTY, Integer::decode);
    private boolean requiresContinuity = flag(CONTINUITY_PROPERTY);
    private long firstSequence = number(FIRST_SEQUENCE_PROPERTY, Long::decode);
    private long claimDeadlineNs = SystemUtil.getDurationInNanos(CLAIM_DEADLINE_PROPERTY, 0);
    private boolean isOpen = flag(OPEN_PROPERTY);
    private ReceiveLimits receiveLimits = ReceiveLimits.ofProperties();
    private MessageLimits messageLimits = MessageLimits.ofProperties();
    private long closeTimeoutNs = SystemUtil.getDurationInNanos(CLOSE_TIMEOUT_PROPERTY, TimeUnit.SECONDS.toNanos(5));
    private ErrorHandler errorHandler = EmbeddedDriver::logError;
    private NanoClock nanoClock = SystemNanoClock.INSTANCE;

    /**
     * Creates settings from {@link Profile#current()} and the system properties.
     *
     * @throws IllegalArgumentException if the profile or a property is invalid.
     */
    public PlaneContext() {
        this(Profile.current());
    }

    /**
     * Creates settings from a profile and the system properties.
     *
     * @param profile for example from {@link Profile#named}.
     * @throws IllegalArgumentException if a property is invalid.
     */
    public PlaneContext(final Profile profile) {
        this.profile = profile;
        threadingMode = choice(
                THREADING_MODE_PROPERTY,
                THREADING_MODES,
                Function.identity(),
                profile.threads().name());
    }

    /**
     * Returns the profile, which has the defaults for terms, MTU, batches and the driver's threads.
     *
     * @return the profile.
     */
    public Profile profile() {
        return profile;
    }

    private static boolean flag(final String property) {
        final String text = System.getProperty(property, "false");
        if (!text.equalsIgnoreCase("true") && !text.equalsIgnoreCase("false")) {
            throw new IllegalArgumentException(property + "=" + text + ": must be true or false");
        }
        return Boolean.parseBoolean(text);
    }

    /** Returns the number in a system property, or 0 without it. */
    private static <T> T number(final String property, final Function<String, T> parser) {
        final String text = System.getProperty(property, "0");
        try {
            return parser.apply(text);
        } catch (final NumberFormatException e) {
            throw new IllegalArgumentException(property + "=" + text + ": must be a whole number", e);
        }
    }

    /** Returns the value that a system property names. */
    private static <T> T choice(
            final String property, final List<T> values, final Function<T, String> nameOf, final T fallback) {
        final String name = System.getProperty(property, nameOf.apply(fallback));
        for (final T value : values) {
            if (nameOf.apply(value).equals(name)) {
                return value;
            }
        }
        throw new IllegalArgumentException(property + "=" + name + ": must be one of "
                + values.stream().map(nameOf).toList());
    }

    /**
     * Checks all settings, and finds the window length that this machine grants.
     *
     * @return this.
     * @throws IllegalArgumentException if a setting is out of range, as {@code name=value: must be …}.
     */
    public PlaneContext conclude() {
        require(
                mtuLength == 0 || ChannelLimits.isMtu(mtuLength),
                "mtuLength=" + mtuLength + ": must be 0 (fits the channel) or " + ChannelLimits.MTU_RULE);
        require(
                termLength == 0 || ChannelLimits.isTermLength(termLength),
                "termLength=" + termLength + ": must be " + ChannelLimits.TERM_LENGTH_RULE);
        require(
                windowLength == 0 || windowLength >= WINDOW_MINIMUM,
                "windowLength=" + windowLength + ": must be 0 (as much as this machine grants) or at least "
                        + WINDOW_MINIMUM);
        require(
                firstSequence >= 0 && firstSequence <= C768Schedule.MAX_COUNTER,
                "firstSequence=" + firstSequence + ": must be 0.." + C768Schedule.MAX_COUNTER);
        require(
                sealWorkers >= 0 && sealWorkers <= WORKERS_LIMIT,
                "sealWorkers=" + sealWorkers + ": must be 0.." + WORKERS_LIMIT);
        require(
                verifyWorkers >= 0 && verifyWorkers <= WORKERS_LIMIT,
                "verifyWorkers=" + verifyWorkers + ": must be 0.." + WORKERS_LIMIT);
        require(claimDeadlineNs >= 0, "claimDeadlineNs=" + claimDeadlineNs + ": must be ≥ 0 (0: no deadline)");
        require(closeTimeoutNs >= 0, "closeTimeoutNs=" + closeTimeoutNs + ": must be ≥ 0");
        if (windowLength == 0) {
            windowLength = SocketBuffers.grantedReceiveBytes(SocketBuffers.WANTED_BYTES);
        }
        return this;
    }

    /**
     * Copies the settings.
     *
     * @return an object that changes independently of this one.
     */
    @Override
    public PlaneContext clone() {
        try {
            return (PlaneContext) super.clone();
        } catch (final CloneNotSupportedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void require(final boolean holds, final String message) {
        if (!holds) {
            throw new IllegalArgumentException(message);
        }
    }

    /**
     * Returns the directory of the media driver, for {@link LatticePlane#connect} and for a {@linkplain #sharesDriver() shared} driver.
     *
     * @return the directory, or null for the system property {@code aeron.dir}, and without that, Aeron's default.
     */
    public String aeronDirectoryName() {
        return aeronDirectoryName;
    }

    /**
     * Sets {@link #aeronDirectoryName()}.
     *
     * @param value the directory or null.
     * @return this.
     */
    public PlaneContext aeronDirectoryName(final String value) {
        aeronDirectoryName = value;
        return this;
    }

    /**
     * Returns whether {@link LatticePlane#launch} starts the application's driver, to which any Aeron client can connect. Otherwise the
     * driver has a private directory, and leaves {@code aeron.dir} to another driver.
     *
     * @return true if it was set, or if {@link #aeronDirectoryName()} is.
     */
    public boolean sharesDriver() {
        return sharesDriver || aeronDirectoryName != null;
    }

    /**
     * Sets {@link #sharesDriver()}.
     *
     * @param value true to start the driver where stock clients look for it.
     * @return this.
     */
    public PlaneContext sharesDriver(final boolean value) {
        sharesDriver = value;
        return this;
    }

    /**
     * Returns the threading mode of the driver in this process. The default is that of the profile.
     *
     * @return the mode.
     */
    public ThreadingMode threadingMode() {
        return ThreadingMode.valueOf(threadingMode);
    }

    /**
     * Sets {@link #threadingMode()}.
     *
     * @param value the mode.
     * @return this.
     */
    public PlaneContext threadingMode(final ThreadingMode value) {
        threadingMode = Objects.requireNonNull(value, "threadingMode").name();
        return this;
    }

    /**
     * Returns whether the application runs the plane with {@link LatticePlane#doWork()}. The plane then starts no thread for messages,
     * for its client or for its driver. This is the threading mode {@code INVOKER}.
     *
     * @return false by default.
     */
    public boolean usesInvoker() {
        return threadingMode.equals(INVOKER);
    }

    /**
     * Sets {@link #usesInvoker()}.
     *
     * @param value true to run the plane in the application's duty cycle.
     * @return this.
     */
    public PlaneContext usesInvoker(final boolean value) {
        if (value != usesInvoker()) {
            threadingMode = value ? INVOKER : profile.threads().name();
        }
        return this;
    }

    /**
     * Returns the application's client for {@link LatticePlane#connect}. The plane does not close it. Close the plane first, because
     * the client unmaps the buffers of all its streams.
     *
     * @return the client, or null if the plane opens its own.
     */
    public Aeron aeron() {
        return aeron;
    }

    /**
     * Sets {@link #aeron()}.
     *
     * @param value the client or null.
     * @return this.
     */
    public PlaneContext aeron(final Aeron value) {
        aeron = value;
        return this;
    }

    /**
     * Returns the rate limit and the parity of streams to other machines, for {@link LatticePlane#launch}.
     *
     * @return by default {@link LineOptions#ofProperties()}.
     */
    public LineOptions lineOptions() {
        return lineOptions == null ? LineOptions.ofProperties() : lineOptions;
    }

    /**
     * Sets {@link #lineOptions()}.
     *
     * @param value the options.
     * @return this.
     */
    public PlaneContext lineOptions(final LineOptions value) {
        lineOptions = Objects.requireNonNull(value, "lineOptions");
        return this;
    }

    /**
     * Returns the MTU of publications whose URI has none. 0 means 12,480 for IPC, that of the profile for
     * loopback, and 1,440 elsewhere. Below 12,480, frames are sent in fragments.
     *
     * @return bytes, 0 or a multiple of 32.
     */
    public int mtuLength() {
        return mtuLength;
    }

    /**
     * Sets {@link #mtuLength()}.
     *
     * @param value bytes, 0 or a multiple of 32.
     * @return this.
     */
    public PlaneContext mtuLength(final int value) {
        mtuLength = value;
        return this;
    }

    /**
     * Returns the term length of publications whose URI has none. 0 means that of the profile for IPC and
     * loopback, and 16 MiB elsewhere.
     *
     * @return bytes, 0 or a power of two.
     */
    public int termLength() {
        return termLength;
    }

    /**
     * Sets {@link #termLength()}.
     *
     * @param value bytes, 0 or a power of two.
     * @return this.
     */
    public PlaneContext termLength(final int value) {
        termLength = value;
        return this;
    }

    /**
     * Returns the window and socket buffer length of UDP subscriptions whose URI has none. 0 means 4 MiB, or less
     * if this machine grants less.
     *
     * @return bytes.
     */
    public int windowLength() {
        return windowLength;
    }

    /**
     * Sets {@link #windowLength()}.
     *
     * @param value bytes.
     * @return this.
     */
    public PlaneContext windowLength(final int value) {
        windowLength = value;
        return this;
    }

    /**
     * Returns the hashes that both ends use.
     *
     * @return the suite.
     */
    public Suite suite() {
        return suite;
    }

    /**
     * Sets {@link #suite()}.
     *
     * @param value the suite.
     * @return this.
     */
    public PlaneContext suite(final Suite value) {
        suite = Objects.requireNonNull(value, "suite");
        return this;
    }

    /**
     * Returns when subscriptions verify frames.
     *
     * @return the mode.
     */
    public VerifyMode verifyMode() {
        return verifyMode;
    }

    /**
     * Sets {@link #verifyMode()}.
     *
     * @param value the mode.
     * @return this.
     */
    public PlaneContext verifyMode(final VerifyMode value) {
        verifyMode = Objects.requireNonNull(value, "verifyMode");
        return this;
    }

    /**
     * Returns the number of threads per publication that seal committed frames while the caller fills the next
     * ones. With 0, and on fragmenting channels, the committing thread seals. Workers help if cores are idle and
     * the caller needs time to fill frames. With workers, the publication's next call publishes the frames, see
     * {@link FramePublication#flush()}.
     *
     * @return threads, 0..64.
     */
    public int sealWorkers() {
        return sealWorkers;
    }

    /**
     * Sets {@link #sealWorkers()}.
     *
     * @param value threads, 0..64.
     * @return this.
     */
    public PlaneContext sealWorkers(final int value) {
        sealWorkers = value;
        return this;
    }

    /**
     * Returns the number of threads per subscription that verify frames ahead of the polling thread. With 0, the
     * polling thread verifies. Workers help if cores are idle and the consumer has work of its own.
     *
     * @return threads, 0..64.
     */
    public int verifyWorkers() {
        return verifyWorkers;
    }

    /**
     * Sets {@link #verifyWorkers()}.
     *
     * @param value threads, 0..64.
     * @return this.
     */
    public PlaneContext verifyWorkers(final int value) {
        verifyWorkers = value;
        return this;
    }

    /**
     * Returns whether the sequences of a session must be consecutive. The first valid frame that a subscription
     * receives of the session sets the expected sequence, so the subscription can join at any time. Each later
     * frame must have the next sequence; rejected frames count as well. Off by default: Aeron keeps the order, and
     * each sequence is checked against the receipt's other fields.
     *
     * @return true if they must be consecutive.
     */
    public boolean requiresContinuity() {
        return requiresContinuity;
    }

    /**
     * Sets {@link #requiresContinuity()}.
     *
     * @param value true if sequences must be consecutive.
     * @return this.
     */
    public PlaneContext requiresContinuity(final boolean value) {
        requiresContinuity = value;
        return this;
    }

    /**
     * Returns the sequence of a publication's first frame.
     *
     * @return the sequence, 0 by default.
     */
    public long firstSequence() {
        return firstSequence;
    }

    /**
     * Sets {@link #firstSequence()}.
     *
     * @param value the sequence, ≥ 0.
     * @return this.
     */
    public PlaneContext firstSequence(final long value) {
        firstSequence = value;
        return this;
    }

    /**
     * Returns how long a claim may stay open. After that, the publication's next claim aborts it; before that, the
     * next claim throws. 0 means no deadline.
     *
     * @return nanoseconds.
     */
    public long claimDeadlineNs() {
        return claimDeadlineNs;
    }

    /**
     * Sets {@link #claimDeadlineNs()}.
     *
     * @param value nanoseconds.
     * @return this.
     */
    public PlaneContext claimDeadlineNs(final long value) {
        claimDeadlineNs = value;
        return this;
    }

    /**
     * Returns whether channels to and from other machines may be open to everyone there. Otherwise the plane refuses
     * them, unless they are encrypted with {@code ChannelKeys}. On loopback, a plane that is not open exchanges datagrams
     * only with its own user and root. It refuses UDP through an external driver, which cannot check that.
     *
     * @return false by default.
     */
    public boolean isOpen() {
        return isOpen;
    }

    /**
     * Sets {@link #isOpen()}.
     *
     * @param value true in a closed network.
     * @return this.
     */
    public PlaneContext isOpen(final boolean value) {
        isOpen = value;
        return this;
    }

    /**
     * Returns the limits on shared memory for streams from the network. They apply to the driver that {@link
     * LatticePlane#launch} starts. An external driver has its own limits.
     *
     * @return the limits.
     */
    public ReceiveLimits receiveLimits() {
        return receiveLimits;
    }

    /**
     * Sets {@link #receiveLimits()}.
     *
     * @param value the limits.
     * @return this.
     */
    public PlaneContext receiveLimits(final ReceiveLimits value) {
        receiveLimits = Objects.requireNonNull(value, "receiveLimits");
        return this;
    }

    /**
     * Returns the limits of streams of messages.
     *
     * @return by default {@link MessageLimits#ofProperties()}.
     */
    public MessageLimits messageLimits() {
        return messageLimits;
    }

    /**
     * Sets {@link #messageLimits()}.
     *
     * @param value the limits.
     * @return this.
     */
    public PlaneContext messageLimits(final MessageLimits value) {
        messageLimits = Objects.requireNonNull(value, "messageLimits");
        return this;
    }

    /**
     * Returns how long {@link LatticePlane#close()} waits for readers that make no progress. The default is 5 s.
     *
     * @return nanoseconds.
     */
    public long closeTimeoutNs() {
        return closeTimeoutNs;
    }

    /**
     * Sets {@link #closeTimeoutNs()}.
     *
     * @param value nanoseconds.
     * @return this.
     */
    public PlaneContext closeTimeoutNs(final long value) {
        closeTimeoutNs = value;
        return this;
    }

    /**
     * Returns the handler for errors on the threads of driver and client. By default, errors go to the log. There
     * is no system property.
     *
     * @return the handler.
     */
    public ErrorHandler errorHandler() {
        return errorHandler;
    }

    /**
     * Sets {@link #errorHandler()}.
     *
     * @param value the handler.
     * @return this.
     */
    public PlaneContext errorHandler(final ErrorHandler value) {
        errorHandler = Objects.requireNonNull(value, "errorHandler");
        return this;
    }

    /**
     * Returns the clock for claim deadlines. There is no system property.
     *
     * @return the clock.
     */
    public NanoClock nanoClock() {
        return nanoClock;
    }

    /**
     * Sets {@link #nanoClock()}.
     *
     * @param value the clock.
     * @return this.
     */
    public PlaneContext nanoClock(final NanoClock value) {
        nanoClock = Objects.requireNonNull(value, "nanoClock");
        return this;
    }

    @Override
    public String toString() {
        return "PlaneContext{"
                + "profile=" + profile
                + ", aeronDirectoryName=" + aeronDirectoryName
                + ", threadingMode=" + threadingMode
                + ", mtuLength=" + mtuLength
                + ", termLength=" + termLength
                + ", windowLength=" + windowLength
                + ", suite=" + suite.label()
                + ", verifyMode=" + verifyMode
                + ", sealWorkers=" + sealWorkers
                + ", verifyWorkers=" + verifyWorkers
                + ", requiresContinuity=" + requiresContinuity
                + ", firstSequence=" + firstSequence
                + ", claimDeadlineNs=" + claimDeadlineNs
                + ", isOpen=" + isOpen
                + ", receiveLimits=" + receiveLimits
                + ", closeTimeoutNs=" + closeTimeoutNs
                + ", errorHandler=" + errorHandler
                + ", nanoClock=" + nanoClock
                + "}";
    }
}
