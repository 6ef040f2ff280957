package io.venation.cli.internal.command.link;

import io.aeron.Aeron;
import io.aeron.AvailableImageHandler;
import io.aeron.CncFileDescriptor;
import io.aeron.CommonContext;
import io.aeron.exceptions.AeronException;
import io.aeron.exceptions.RegistrationException;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.Signals;
import io.venation.file.internal.Failures;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.agrona.CloseHelper;
import org.agrona.concurrent.NoOpLock;
import org.agrona.concurrent.status.CountersReader;

/**
 * Connects a bridge to the media driver of an application, and connects again after a loss.
 *
 * <p>One thread. The client has no thread of its own, so Aeron unmaps buffers only inside the methods of this class.
 */
final class DriverConnection implements AutoCloseable {
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final AeronStream stream;
    private final Console console;
    private final AvailableImageHandler imageHandler;
    private Aeron aeron;
    private long driverStartMs;
    private Throwable error;
    private boolean hasConnected;

    DriverConnection(final AeronStream stream, final Console console, final AvailableImageHandler imageHandler) {
        this.imageHandler = imageHandler;
        this.stream = stream;
        this.console = console;
    }

    /** Fails if no driver runs, which at the start of a command usually means a wrong directory. */
    static void requireDriver(final AeronStream stream) {
        try {
            if (!isDriverActive(stream)) {
                throw new CommandFailure(stream.directory()
                        + ": no Aeron media driver runs here. Start it, or give its directory with --aeron-dir");
            }
        } catch (final IOException
                | AeronException
                | IllegalArgumentException
                | IllegalStateException
                | IndexOutOfBoundsException e) {
            throw unusable(stream, e);
        }
    }

    private static boolean isDriverActive(final AeronStream stream) throws IOException {
        try {
            return startMs(stream) != 0
                    && CommonContext.isDriverActive(
                            stream.directory().toFile(), new CommonContext().driverTimeoutMs(), _ -> {});
        } catch (final NoSuchFileException e) {
            return false;
        }
    }

    private static long startMs(final AeronStream stream) throws IOException {
        final ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.nativeOrder());
        try (FileChannel file = FileChannel.open(stream.directory().resolve(CncFileDescriptor.CNC_FILE))) {
            StoreFiles.read(file, bytes, CncFileDescriptor.startTimestampOffset(0));
        }
        return bytes.getLong(0);
    }

    private static CommandFailure unusable(final AeronStream stream, final Exception cause) {
        return new CommandFailure(
                stream.directory() + ": cannot use the Aeron media driver (" + text(cause)
                        + "). Check that it runs, and that this user may write its files",
                cause);
    }

    private static String text(final Throwable cause) {
        return cause instanceof IOException io
                ? Failures.reason(io)
                : String.valueOf(cause.getMessage())
                        .replaceAll("(ERROR|FATAL|WARN) - |(\\w+\\.)+\\w+Exception ?: |, errorCodeValue=\\d+", "")
                        .replaceAll("\\s+", " ");
    }

    /**
     * Adds a publication or subscription. If the driver was lost, it waits for the next one.
     *
     * @return the result of the function, or null after a signal.
     */
    <T> T add(final Function<Aeron, T> opener) {
        do {
            try {
                if (aeron != null || connect()) {
                    final T resource = opener.apply(aeron);
                    hasConnected = true;
                    return resource;
                }
            } catch (final IOException
                    | AeronException
                    | IllegalArgumentException
                    | IllegalStateException
                    | IndexOutOfBoundsException e) {
                // Without a client, the cause can be a new driver that replaces its files.
                if (aeron != null && isRefusal(e)) {
                    throw new CommandFailure(
                            stream.name() + ": the media driver refuses it (" + text(e) + "). Check the channel", e);
                }
                close();
                if (!hasConnected) {
                    throw unusable(stream, e);
                }
            }
        } while (Signals.pause(RETRY_NS));
        return null;
    }

    private static boolean isRefusal(final Exception cause) {
        return cause instanceof RegistrationException
                || !(cause instanceof IOException || cause instanceof AeronException);
    }

    private boolean connect() throws IOException {
        if (hasConnected && !isDriverActive(stream)) {
            return false;
        }
        error = null;
        aeron = Aeron.connect(new Aeron.Context()
                .aeronDirectoryName(stream.directory().toString())
                .clientName("venation-link")
                .useConductorAgentInvoker(true)
                .availableImageHandler(imageHandler)
                .clientLock(NoOpLock.INSTANCE)
                .errorHandler(cause -> error = error == null ? cause : error));
        driverStartMs = startMs(stream);
        return true;
    }

    /** Does the work of the client. Returns false if the connection is lost: its buffers and counters are then unmapped. */
    boolean service() {
        aeron.conductorAgentInvoker().invoke();
        if (error == null && !aeron.isClosed()) {
            return true;
        }
        console.error(stream.directory() + ": the connection to the media driver is lost"
                + (error == null ? "" : " (" + text(error) + ")") + ". The command connects again when a driver runs");
        close();
        return false;
    }

    /** Returns when the driver has started, in ms since 1970. Its ids are unique only together with this time. */
    long driverStartMs() {
        return driverStartMs;
    }

    CountersReader counters() {
        return aeron.countersReader();
    }

    @Override
    public void close() {
        CloseHelper.quietClose(aeron);
        aeron = null;
    }
}
