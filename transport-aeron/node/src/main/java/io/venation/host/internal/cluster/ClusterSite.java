package io.venation.host.internal.cluster;

import io.aeron.Aeron;
import io.aeron.RethrowingErrorHandler;
import io.aeron.archive.Archive;
import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.archive.client.AeronArchive;
import io.aeron.archive.client.ArchiveException;
import io.aeron.cluster.RecordingLog;
import io.aeron.cluster.service.ClusterTerminationException;
import io.aeron.exceptions.AeronException;
import io.venation.aeron.EmbeddedDriver;
import io.venation.aeron.internal.encryption.ChannelNodes;
import io.venation.aeron.internal.idle.DriverTurns;
import io.venation.frame.internal.OffHeap;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NoOpLock;
import org.agrona.concurrent.SleepingIdleStrategy;

/**
 * Contains what the clusters of all epochs of a ledger share at one node: the media driver, the archive with their logs, and a directory.
 *
 * <p>Port 1 of the node, see {@link io.venation.aeron.internal.encryption.ChannelNodes}, is enough for everything except the log, which needs two sockets of
 * its own in each epoch: see {@link ClusterStreams}. Thread-safe.
 */
public final class ClusterSite implements AutoCloseable {
    /** Port of a node for all streams except the log. */
    public static final int PORT = 1;
    /** A commit waits for the disks of a majority. */
    static final int SYNC_LEVEL = 1;

    /** Sleep of a part that waits for the driver. If it yielded instead, a start would take the processor from the running cluster. */
    private static final long ANSWER_SLEEP_NS = 500_000;

    static final String ARCHIVE = "archive";
    private static final int SEGMENT_LENGTH = 4 << 20;
    private static final int CATALOG_LENGTH = 64 << 10;
    /** The errors of an archive that reads a damaged recording. Only their texts tell the file. */
    private static final Pattern DAMAGE = Pattern.compile(
            "(?:CRC checksum mismatch|unexpected end of recording|recording segment not found).*segmentFile=((\\d+)-\\d+\\.rec)");

    /** The errors of a member that has heard the leader at the first port, and has then waited in vain at a port of the log. */
    private static final Pattern MISSED_LOG = Pattern.compile("failed to join (?:live|catchup) log$");

    private final Set<Long> damagedRecordings = ConcurrentHashMap.newKeySet();
    private final AtomicInteger missedLogCount = new AtomicInteger();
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
    public ClusterSite(
            final EmbeddedDriver driver,
            final String node,
            final ClusterStreams streams,
            final Path directory,
            final ErrorHandler errors) {
        this.driver = driver;
        this.node = node;
        this.directory = directory;
        this.errors = error -> {
            countMissedLog(error);
            report(errors, error);
        };
        this.streams = streams;
    }

    /** Starts the archive, unless it runs. Only members need it. {@link LogCheck} must have run before. */
    public synchronized void startArchive() {
        if (archive == null) {
            archive = Archive.launch(newArchive());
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
                        .controlMtuLength(ChannelNodes.MTU) // these channels ignore the MTU of the driver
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
                .replayChecksum(ClusterSite::checksum)
                .nanoClock(driver.newClient().nanoClock())
                .epochClock(driver.newClient().epochClock())
                .errorHandler(this::onArchiveError);
    }

    /**
     * Protects each fragment of a log, so that the archive passes no damaged one on. It also tells a complete last message from one
     * that a crash has torn. The checksums of Aeron need a JVM flag that opens a package of the JDK.
     */
    private static int checksum(final long address, final int offset, final int length) {
        final CRC32C checksum = new CRC32C();
        checksum.update(OffHeap.buffer(address + offset, length));
        return (int) checksum.getValue();
    }

    /** Reports a damaged recording once, instead of at each attempt to read it. */
    private void onArchiveError(final Throwable error) {
        final Matcher damage = DAMAGE.matcher(String.valueOf(error.getMessage()));
        if (!damage.find()) {
            errors.onError(error);
        } else if (Stream.of(error.getStackTrace())
                        .anyMatch(call -> call.getClassName().endsWith(".ReplaySession"))
                && damagedRecordings.add(
                        Long.parseLong(damage.group(2)))) { // otherwise another archive has sent the error
            errors.onError(new IOException(directory.resolve(ARCHIVE).resolve(damage.group(1))
                    + ": is damaged. The members begin a new log when a majority runs. Check the disk"));
        }
    }

    /** Returns whether the archive has found damage in a log since its start. */
    boolean isDamaged(final File log) {
        if (damagedRecordings.isEmpty() || !new File(log, LogCheck.TERMS).exists()) {
            return false;
        }
        try (RecordingLog terms = new RecordingLog(log, false)) {
            return damagedRecordings.contains(terms.findLastTermRecordingId());
        }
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
        if (!isEvent && !DAMAGE.matcher(String.valueOf(error.getMessage())).find()) { // see onArchiveError
            errors.onError(error);
        }
    }

    private void countMissedLog(final Throwable error) {
        if (MISSED_LOG.matcher(String.valueOf(error.getMessage())).find()) {
            missedLogCount.incrementAndGet();
        }
    }

    /** Returns how many elections have failed since the last call, because the log has not arrived at this node. */
    int takeMissedLogCount() {
        return missedLogCount.getAndSet(0);
    }

    /** Returns a UDP channel to a node. */
    static String channel(final String node, final int port, final String termLength) {
        return "aeron:udp?endpoint=" + node + ":" + port + "|term-length=" + termLength;
    }

    /** Creates the idle strategy of a thread that uses the driver. */
    IdleStrategy newIdleStrategy() {
        return driver.newIdleStrategy();
    }

    /** Returns what wakes the threads of this site. */
    public DriverTurns turns() {
        return DriverTurns.of(driver.aeron());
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

    public ClusterStreams streams() {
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
