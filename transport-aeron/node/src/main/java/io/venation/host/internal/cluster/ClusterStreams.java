package io.venation.host.internal.cluster;

import io.aeron.archive.client.AeronArchive;
import io.venation.ledger.Epoch;
import io.venation.ledger.internal.LedgerDefinition;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Numbers the clusters, streams and ports of a ledger. All ledgers of a node share its media driver, and two epochs of each can run at
 * the same time. So these numbers depend on the ledger and on the epoch.
 *
 * @param ledger 0 for the main ledger, otherwise {@link LedgerDefinition#number}.
 */
public record ClusterStreams(int ledger) {
    public static final ClusterStreams MAIN = new ClusterStreams(0);

    /** The stream of {@link UdpProbes}. All ledgers share it. */
    static final int PROBE = 1;

    /** The other streams below this one belong to archives. */
    private static final int FIRST_STREAM_ID = 1_000;
    /** The archive of the main ledger has Aeron's default streams, which are below this one. */
    private static final int FIRST_ARCHIVE_STREAM_ID = 100;

    private static final int ARCHIVE_STREAM_COUNT = 3;
    private static final int STREAM_COUNT = 20;
    private static final int ATTEMPT_COUNT = 16;
    /** Cluster ids of the main ledger, and of each other one. With more, the ids of the streams would be too high. */
    private static final int MAIN_ID_COUNT = 1 << 26;

    private static final int NAMED_ID_COUNT = 1 << 21;
    /** The log needs two ports in each of two epochs. */
    private static final int LOG_PORT_COUNT = 4;

    /** The streams of an epoch. */
    enum Stream {
        ARCHIVE_OF_MODULE,
        ARCHIVE_OF_SERVICE,
        SERVICE,
        MODULE,
        SNAPSHOT_OF_MODULE,
        SNAPSHOT_OF_SERVICE,
        REPLAY_OF_MODULE,
        REPLAY_OF_SERVICE,
        LOG,
        CONSENSUS,
        INGRESS,
        EGRESS
    }

    /** Returns the ledger to which a stream belongs. */
    static int ledgerOf(final int streamId) {
        if (streamId < FIRST_STREAM_ID) {
            return streamId < FIRST_ARCHIVE_STREAM_ID
                    ? 0
                    : 1 + (streamId - FIRST_ARCHIVE_STREAM_ID) / ARCHIVE_STREAM_COUNT;
        }
        final int clusterId = (streamId - FIRST_STREAM_ID) / STREAM_COUNT;
        return clusterId < MAIN_ID_COUNT ? 0 : 1 + (clusterId - MAIN_ID_COUNT) / NAMED_ID_COUNT;
    }

    /** Returns whether clients send a stream. */
    static boolean isForClients(final int streamId) {
        return streamId == PROBE
                || (streamId >= FIRST_STREAM_ID
                        && (streamId - FIRST_STREAM_ID) % STREAM_COUNT == Stream.INGRESS.ordinal());
    }

    /** Returns a number that differs between the clusters that a node can run at the same time. */
    int clusterId(final Epoch epoch) {
        final long id = epoch.number() * ATTEMPT_COUNT + epoch.attempt() % ATTEMPT_COUNT;
        return (int)
                (ledger == 0
                        ? id % MAIN_ID_COUNT
                        : MAIN_ID_COUNT + (ledger - 1) * NAMED_ID_COUNT + id % NAMED_ID_COUNT);
    }

    int id(final Stream stream, final Epoch epoch) {
        return FIRST_STREAM_ID + clusterId(epoch) * STREAM_COUNT + stream.ordinal();
    }

    /** Returns the stream on which the archive of this ledger receives requests. */
    int archiveRequests() {
        return archiveStream(0, AeronArchive.Configuration.CONTROL_STREAM_ID_DEFAULT);
    }

    /** Returns the stream on which it receives the answers of other archives. */
    int archiveAnswers() {
        return archiveStream(1, AeronArchive.Configuration.CONTROL_RESPONSE_STREAM_ID_DEFAULT);
    }

    /** Returns the stream on which this node receives the answers of the archive when it deletes a log. */
    int deletionAnswers() {
        return archiveStream(2, FIRST_STREAM_ID);
    }

    private int archiveStream(final int index, final int ofMain) {
        return ledger == 0 ? ofMain : FIRST_ARCHIVE_STREAM_ID + (ledger - 1) * ARCHIVE_STREAM_COUNT + index;
    }

    /** Returns the port of a node for the log of an epoch. The next port is for members that catch up. */
    int logPort(final Epoch epoch) {
        return firstLogPort() + (int) (epoch.number() % 2) * 2;
    }

    /** Returns the ports of a node for the logs of all epochs. */
    public IntStream logPorts() {
        return IntStream.range(firstLogPort(), firstLogPort() + LOG_PORT_COUNT);
    }

    /** Returns all ports that the ledger needs, as distances from the port of a node. */
    public List<Integer> portOffsets() {
        return IntStream.concat(IntStream.of(ClusterSite.PORT), logPorts())
                .mapToObj(port -> port - ClusterSite.PORT)
                .toList();
    }

    private int firstLogPort() {
        return ClusterSite.PORT + 1 + ledger * LOG_PORT_COUNT;
    }
}
