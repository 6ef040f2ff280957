package io.venation.host;

import io.aeron.Aeron;
import io.aeron.RethrowingErrorHandler;
import io.aeron.archive.Archive;
import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.archive.ArchiveTool;
import io.aeron.archive.client.AeronArchive;
import io.aeron.archive.client.ArchiveException;
import io.aeron.cluster.service.ClusterTerminationException;
import io.aeron.exceptions.AeronException;
import io.venation.aeron.EmbeddedDriver;
import io.venation.aeron.WorkSignal;
import io.venation.frame.OffHeap;
import java.io.File;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NoOpLock;
import org.agrona.concurrent.SleepingIdleStrategy;

/**
 * Contains what the clusters of all epochs of a ledger share at one node: the media driver, the archive with their logs, and a directory.
 *
 * <p>Port 1 of the node, see {@link io.venation.aeron.ChannelNodes}, is enough for everything except the log, which needs two sockets of
 * its own in each epoch: see {@link ClusterStreams}. Thread-safe.
 */
final class ClusterSite implements AutoCloseable {
    /** Port of a node for all streams except the log. */
    static final int PORT = 1;
    /** A commit waits for the disks of a majority. */
    static final int SYNC_LEVEL = 1;

    /** Sleep of a part that waits for the driver. If it yielded instead, a start would take the processor from the running cluster. */
    private static final long ANSWER_SLEEP_NS = 500_000;

    private static final String ARCHIVE = "archive";
    private static final int SEGMENT_LENGTH = 4 << 20;
    private static final int CATALOG_LENGTH = 64 << 10;
    /** The error of an archive with a torn message. Only its text tells the id of the recording. */
    private static final Pattern TORN = Pattern.compile("incomplete last fragment .*/(\\d+)-\\d+\\.rec");

    private final EmbeddedDriver driver;
    private final String node;
    private final Path directory;
    private final ErrorHandler errors;
    private final ClusterStreams streams;
    /** Null before {@link #startArchive}. */
    private Archive archive;

    /**
     * Creates a site whose archive does not run yet.
     *
     * @param driver    of the node.
     * @param node      name of the node in channels.
     * @param streams   of the ledger.
     * @param directory of all clusters.
     * @param errors    receives errors after which the clusters continue.
     */
    ClusterSite(
            final EmbeddedDriver driver,
            final String node,
            final ClusterStreams streams,
            final Path directory,
            final ErrorHandler errors) {
        this.driver = driver;
        this.node = node;
        this.directory = directory;
        this.errors = error -> report(errors, error);
        this.streams = streams;
    }

    /** Returns whether it is certain that the archive does not exist. It can have been lost, or never have started. */
    boolean lacksArchive() {
        return Files.notExists(directory.resolve(ARCHIVE).resolve("archive.catalog"));
    }

    /** Starts the archive, unless it runs. Only members need it. */
    synchronized void startArchive() {
        while (archive == null) {
            try {
                archive = Archive.launch(newArchive());
            } catch (final ArchiveException e) {
                if (!removeTornMessage(e)) {
                    throw e;
                }
            }
        }
    }

    private Archive.Context newArchive() {
        return new Archive.Context()
                .aeronDirectoryName(aeronDirectory())
                .archiveDir(directory.resolve(ARCHIVE).toFile())
                .markFileDir(marks("archive"))
                .controlChannel(channel(node, PORT, "64k"))
                .replicationChannel(channel(node, PORT, "64k"))
                .archiveClientContext(new AeronArchive.Context()
                        .controlResponseChannel(channel(node, PORT, "64k"))
                        .controlResponseStreamId(streams.archiveAnswers()))
                .controlStreamId(streams.archiveRequests())
                .localControlStreamId(streams.archiveRequests())
                .localControlChannel("aeron:ipc?term-length=64k")
                .recordingEventsEnabled(false)
                .threadingMode(ArchiveThreadingMode.SHARED)
                .idleStrategySupplier(this::newIdleStrategy)
                .segmentFileLength(SEGMENT_LENGTH)
                .catalogCapacity(CATALOG_LENGTH)
                .fileSyncLevel(SYNC_LEVEL)
                .catalogFileSyncLevel(SYNC_LEVEL)
                .recordChecksum(ClusterSite::checksum)
                .nanoClock(driver.newClient().nanoClock())
                .epochClock(driver.newClient().epochClock())
                .errorHandler(errors);
    }

    /**
     * Lets the archive recognise a complete last message after a crash. Without a checksum, it takes a message for torn if its last page
     * contains only zeroes. The checksums of Aeron need a JVM flag that opens a package of the JDK.
     */
    private static int checksum(final long address, final int offset, final int length) {
        final CRC32C checksum = new CRC32C();
        checksum.update(OffHeap.buffer(address + offset, length));
        return (int) checksum.getValue();
    }

    /**
     * Removes the last message of a log, if the archive has refused to start because a crash has torn it. The message never was durable
     * here, so no commit has counted this node.
     *
     * @return whether the archive can start again.
     */
    private boolean removeTornMessage(final ArchiveException failure) {
        final Matcher torn = TORN.matcher(failure.getMessage());
        return torn.find()
                && ArchiveTool.verifyRecording(
                        new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8),
                        directory.resolve(ARCHIVE).toFile(),
                        Long.parseLong(torn.group(1)),
                        Set.of(),
                        null,
                        segment -> true);
    }

    /**
     * Passes errors on, but not the planned end of a cluster, connections that Aeron opens again, and elections that fail at a wrong
     * position. After such elections, {@link EpochClusters} starts the member again.
     */
    private static void report(final ErrorHandler errors, final Throwable error) {
        final boolean isEvent = switch (error) {
            case final ClusterTerminationException end -> end.isExpected();
            case final ArchiveException wrong when wrong.errorCode() == ArchiveException.INVALID_POSITION -> true;
            case final AeronException event -> event.category() == AeronException.Category.WARN;
            default -> false;
        };
        if (!isEvent) {
            errors.onError(error);
        }
    }

    /** Returns a UDP channel to a node. */
    static String channel(final String node, final int port, final String termLength) {
        return "aeron:udp?endpoint=" + node + ":" + port + "|term-length=" + termLength;
    }

    /** Creates the idle strategy of a thread that uses the driver. */
    IdleStrategy newIdleStrategy() {
        return driver.signal().newIdleStrategy();
    }

    /** Returns what wakes the threads of this site. */
    WorkSignal signal() {
        return driver.signal();
    }

    /** Connects a client for a part of a cluster, which drives it on its own thread and closes it. */
    Aeron connect() {
        return Aeron.connect(newClient().useConductorAgentInvoker(true).clientLock(NoOpLock.INSTANCE));
    }

    /** Does the same for a part that can be busy for a long time. Another thread keeps its connection to the driver. */
    Aeron connectWithThread() {
        return Aeron.connect(
                newClient().threadFactory(Thread.ofPlatform().daemon().factory()));
    }

    private Aeron.Context newClient() {
        return driver.newClient()
                .errorHandler(errors)
                .subscriberErrorHandler(RethrowingErrorHandler.INSTANCE)
                .awaitingIdleStrategy(new SleepingIdleStrategy(ANSWER_SLEEP_NS));
    }

    /** Returns the client of this node, for the thread of the ledger. */
    Aeron aeron() {
        return driver.aeron();
    }

    String aeronDirectory() {
        return driver.aeron().context().aeronDirectoryName();
    }

    ClusterStreams streams() {
        return streams;
    }

    String node() {
        return node;
    }

    Path directory() {
        return directory;
    }

    ErrorHandler errors() {
        return errors;
    }

    /** Returns a directory for files that are valid only while this process runs, so a killed process delays no restart. */
    File marks(final String name) {
        return Path.of(aeronDirectory())
                .resolveSibling("marks")
                .resolve(streams.ledger() + "-" + name)
                .toFile();
    }

    @Override
    public synchronized void close() {
        CloseHelper.quietClose(archive);
    }
}
