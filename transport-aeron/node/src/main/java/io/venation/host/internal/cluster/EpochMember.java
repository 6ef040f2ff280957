package io.venation.host.internal.cluster;

import io.aeron.Aeron;
import io.aeron.AeronCounters;
import io.aeron.archive.client.AeronArchive;
import io.aeron.archive.client.ArchiveException;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.ElectionState;
import io.aeron.cluster.RecordingLog;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.client.ClusterEvent;
import io.aeron.cluster.client.ClusterException;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.exceptions.AeronException;
import io.venation.host.internal.cluster.ClusterStreams.Stream;
import io.venation.host.internal.runtime.NodeThread;
import io.venation.ledger.Epoch;
import io.venation.security.NodeId;
import io.venation.store.internal.StoreFiles;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;
import org.agrona.concurrent.EpochClock;

/**
 * The part of one cluster that runs on this node. Each epoch has a cluster of its own. Two of them can run on a node at the
 * same time, so everything that they do not share has a number from {@link ClusterStreams}.
 */
public final class EpochMember implements AutoCloseable {
    /** The members elect another leader if theirs is silent for so long. */
    static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(2);

    private static final String LOG_PREFIX = "epoch-";

    private static final String IPC = "aeron:ipc?term-length=64k";
    /** The longest message is an eighth of a term. */
    private static final String MESSAGE_TERM_LENGTH = "128k";

    /** Small, because the driver pauses the running cluster while it allocates the three terms of a new log. */
    static final int LOG_BUFFER_LENGTH = 1 << 20;

    private static final long HEARTBEAT_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long CANVASS_NS = TimeUnit.SECONDS.toNanos(5);
    static final long ELECTION_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long ELECTION_STATUS_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final int CLIENT_LIMIT = 1_000;
    /** Errors of one election after which it cannot succeed. One or two are usual after a change of the leader. */
    private static final int ELECTION_ERROR_LIMIT = 5;

    /**
     * Tells Aeron how long this member waits before it requests votes, in halves of {@link #ELECTION_NS}. A new member waits a second longer.
     * As the leader, it could answer no command until it had fetched the last changes of the state.
     */
    private static final class NominationDelay extends Random {
        private static final long serialVersionUID = 1L;
        /** One second. */
        private static final int NEW_MEMBER_DELAY = 4;

        private final transient BooleanSupplier isNew;

        NominationDelay(final BooleanSupplier isNew) {
            this.isNew = isNew;
        }

        @Override
        public double nextDouble() {
            return super.nextDouble() + (isNew.getAsBoolean() ? NEW_MEMBER_DELAY : 0);
        }
    }

    /** Directory in shared memory. */
    private final File marks;

    private final ConsensusModule module;
    private final ClusteredServiceContainer container;
    /** Errors of the present election. Only the thread of the module uses this field. */
    private int electionErrorCount;

    private volatile boolean isClosed;

    /**
     * Starts the member. It takes part in an election, and catches up with the log.
     *
     * @param site    of this node.
     * @param epoch   of the cluster.
     * @param service receives the commands.
     * @param isNew   returns whether the epoch before still runs, without this node. Any thread.
     * @param onElection see {@link CommitGuard}.
     * @param onEnd   runs if the member cannot continue, for example because the disk is full. Close the member then. This can run
     *                several times.
     */
    EpochMember(
            final ClusterSite site,
            final Epoch epoch,
            final ClusteredService service,
            final BooleanSupplier isNew,
            final Consumer<Boolean> onElection,
            final Runnable onEnd) {
        site.startArchive();
        final ClusterStreams streams = site.streams();
        final List<String> members = names(epoch);
        final File directory = directory(site, epoch);
        marks = site.marks(directory.getName());
        // On a full disk, a failed start leaves an empty file. Aeron cannot open it.
        IoUtil.delete(marks, true);
        final Aeron aeron = site.connect();
        final EpochClock clock = aeron.context().epochClock(); // the system clock can jump
        final ConsensusModule.Context context = new ConsensusModule.Context();
        final CommitGuard guard = new CommitGuard(context, clock, onElection, onEnd);
        module = ConsensusModule.launch(context.clusterId(streams.clusterId(epoch))
                .clusterMemberId(members.indexOf(site.node()))
                .clusterMembers(IntStream.range(0, members.size())
                        .mapToObj(id -> endpoints(id, members.get(id), streams.logPort(epoch)))
                        .collect(Collectors.joining("|")))
                .aeron(aeron)
                .ownsAeronClient(true)
                .errorCounter(aeron.addCounter(AeronCounters.CLUSTER_CONSENSUS_MODULE_ERROR_COUNT_TYPE_ID, "errors"))
                .clusterDir(directory)
                .markFileDir(marks)
                .archiveContext(archive(streams, streams.id(Stream.ARCHIVE_OF_MODULE, epoch)))
                .serviceStreamId(streams.id(Stream.SERVICE, epoch))
                .consensusModuleStreamId(streams.id(Stream.MODULE, epoch))
                .snapshotStreamId(streams.id(Stream.SNAPSHOT_OF_MODULE, epoch))
                .replayStreamId(streams.id(Stream.REPLAY_OF_MODULE, epoch))
                .logStreamId(streams.id(Stream.LOG, epoch))
                .consensusStreamId(streams.id(Stream.CONSENSUS, epoch))
                .ingressStreamId(streams.id(Stream.INGRESS, epoch))
                .logChannel("aeron:udp?term-length=" + LOG_BUFFER_LENGTH)
                .ingressChannel("aeron:udp?term-length=" + MESSAGE_TERM_LENGTH)
                .egressChannel("aeron:udp?term-length=" + MESSAGE_TERM_LENGTH) // a client must not choose it
                .consensusChannel("aeron:udp?term-length=64k")
                .replicationChannel(ClusterSite.channel(site.node(), ClusterSite.PORT, "64k"))
                .controlChannel(IPC)
                .snapshotChannel(IPC + "|alias=snapshot")
                .fileSyncLevel(ClusterSite.SYNC_LEVEL)
                .maxConcurrentSessions(CLIENT_LIMIT)
                .leaderHeartbeatIntervalNs(HEARTBEAT_NS)
                .leaderHeartbeatTimeoutNs(SILENCE_NS)
                .startupCanvassTimeoutNs(CANVASS_NS)
                .electionTimeoutNs(ELECTION_NS)
                .electionStatusIntervalNs(ELECTION_STATUS_NS)
                .random(new NominationDelay(isNew))
                .clusterClock(guard)
                .threadFactory(guard)
                .epochClock(clock)
                .idleStrategySupplier(site::newIdleStrategy)
                .terminationHook(onEnd)
                .errorHandler(error -> {
                    if (!isClosed) { // otherwise the module has waited for the service
                        site.errors().onError(error);
                    }
                    if (!isUnreachableMember(error) && hasElectionFailed(context)) {
                        onEnd.run();
                    }
                }));
        try {
            container = ClusteredServiceContainer.launch(new ClusteredServiceContainer.Context()
                    .clusterId(streams.clusterId(epoch))
                    .serviceName("ledger-" + streams.clusterId(epoch))
                    .aeron(site.connectWithThread())
                    .ownsAeronClient(true)
                    .clusterDir(directory)
                    .markFileDir(marks)
                    .archiveContext(archive(streams, streams.id(Stream.ARCHIVE_OF_SERVICE, epoch)))
                    .serviceStreamId(streams.id(Stream.SERVICE, epoch))
                    .consensusModuleStreamId(streams.id(Stream.MODULE, epoch))
                    .snapshotStreamId(streams.id(Stream.SNAPSHOT_OF_SERVICE, epoch))
                    .replayStreamId(streams.id(Stream.REPLAY_OF_SERVICE, epoch))
                    .controlChannel(IPC)
                    .snapshotChannel(IPC + "|alias=snapshot")
                    .clusteredService(service)
                    .threadFactory(NodeThread::newGuest)
                    .epochClock(clock)
                    .idleStrategySupplier(site::newIdleStrategy)
                    .terminationHook(onEnd)
                    .errorHandler(error -> {
                        if (error instanceof ClusterException) {
                            onEnd.run(); // the service has applied more or less than the module assumes
                        } else {
                            site.errors().onError(error);
                        }
                    }));
        } catch (final RuntimeException e) {
            module.close();
            throw e;
        }
    }

    /** Returns whether Aeron cannot open the channel to one member. It reports this in each round of an election, which can still succeed. */
    private static boolean isUnreachableMember(final Throwable error) {
        return error instanceof ClusterEvent && error.getMessage().contains("failed to add consensus publication");
    }

    /**
     * Counts an error of the module. Returns whether the present election cannot succeed.
     *
     * <p>Aeron repeats an election from the committed position. If that position is wrong, the member must start again. It then applies the
     * log from its beginning.
     */
    private boolean hasElectionFailed(final ConsensusModule.Context context) {
        final boolean isElecting = ElectionState.get(context.electionStateCounter()) != ElectionState.CLOSED;
        electionErrorCount = isElecting ? electionErrorCount + 1 : 0;
        return electionErrorCount >= ELECTION_ERROR_LIMIT;
    }

    /** Returns the names of the members in channels. */
    static List<String> names(final Epoch epoch) {
        return epoch.members().stream().map(member -> NodeId.of(member).name()).toList();
    }

    /** Describes a member, as Aeron Cluster needs it: ingress, consensus, log, catch-up and archive. */
    private static String endpoints(final int id, final String node, final int logPort) {
        return id + ","
                + IntStream.of(ClusterSite.PORT, ClusterSite.PORT, logPort, logPort + 1, ClusterSite.PORT)
                        .mapToObj(port -> node + ":" + port)
                        .collect(Collectors.joining(","));
    }

    private static AeronArchive.Context archive(final ClusterStreams streams, final int responseStreamId) {
        return new AeronArchive.Context()
                .controlRequestChannel(IPC)
                .controlRequestStreamId(streams.archiveRequests())
                .controlResponseChannel(IPC)
                .controlResponseStreamId(responseStreamId);
    }

    /** Returns the settings of a client on a node, which need not be a member. */
    static AeronCluster.Context client(final String node, final ClusterStreams streams, final Epoch epoch) {
        final List<String> members = names(epoch);
        return new AeronCluster.Context()
                .ingressChannel("aeron:udp?term-length=" + MESSAGE_TERM_LENGTH)
                .ingressStreamId(streams.id(Stream.INGRESS, epoch))
                .ingressEndpoints(IntStream.range(0, members.size())
                        .mapToObj(id -> id + "=" + members.get(id) + ":" + ClusterSite.PORT)
                        .collect(Collectors.joining(",")))
                .egressChannel(ClusterSite.channel(node, ClusterSite.PORT, MESSAGE_TERM_LENGTH))
                .egressStreamId(streams.id(Stream.EGRESS, epoch));
    }

    /** Returns the directory of the log of an epoch. */
    public static File directory(final ClusterSite site, final Epoch epoch) {
        return site.directory()
                .resolve(LOG_PREFIX + epoch.number() + "-" + epoch.attempt())
                .toFile();
    }

    /** Returns the directories of all logs. */
    static List<File> logs(final Path ledger) {
        final File[] logs =
                ledger.toFile().listFiles((parent, name) -> name.matches(LOG_PREFIX + "\\d{1,18}-\\d{1,18}"));
        return logs == null ? List.of() : List.of(logs);
    }

    /** Returns the number of the epoch to which a log belongs. */
    static long epochNumber(final File log) {
        return Long.parseLong(log.getName().split("-")[1]);
    }

    /** Returns the attempt to begin the epoch to which a log belongs. */
    static long attempt(final File log) {
        return Long.parseLong(log.getName().split("-")[2]);
    }

    /** Makes the directory of a log that does not exist yet. It survives a loss of power. */
    static void makeLog(final ClusterSite site, final Epoch epoch) throws IOException {
        Files.createDirectories(directory(site, epoch).toPath());
        StoreFiles.PLAIN.forceDirectory(site.directory());
    }

    /** Deletes the log in a {@link #directory}. Its member is closed. If the archive is busy, the directory stays. */
    static void deleteLog(final ClusterSite site, final File directory) {
        site.startArchive();
        try (RecordingLog recordings = new RecordingLog(directory, false);
                AeronArchive archive = AeronArchive.connect(
                        archive(site.streams(), site.streams().deletionAnswers())
                                .aeron(site.connect())
                                .ownsAeronClient(true))) {
            recordings.entries().stream()
                    .mapToLong(entry -> entry.recordingId)
                    .distinct()
                    .forEach(id -> purge(archive, id));
        } catch (final RuntimeException e) {
            site.errors().onError(e);
            if (e instanceof AeronException && !(e instanceof ClusterException)) {
                return; // the archive is busy, and the next call needs the ids of the recordings
            }
        }
        IoUtil.delete(directory, true);
    }

    private static void purge(final AeronArchive archive, final long recordingId) {
        try {
            archive.purgeRecording(recordingId);
        } catch (final ArchiveException e) {
            if (e.errorCode() != ArchiveException.UNKNOWN_RECORDING) { // otherwise an earlier call has deleted it
                throw e;
            }
        }
    }

    @Override
    public void close() {
        isClosed = true;
        CloseHelper.quietCloseAll(module, container);
        IoUtil.delete(marks, true); // two megabytes for each epoch
    }
}
