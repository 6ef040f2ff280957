package io.venation.bench.internal.message;

import io.aeron.Aeron;
import io.aeron.archive.Archive;
import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.archive.client.AeronArchive;
import io.aeron.archive.client.ReplayParams;
import io.aeron.archive.client.ReplicationParams;
import io.aeron.archive.codecs.SourceLocation;
import io.aeron.archive.status.RecordingPos;
import io.aeron.driver.MediaDriver;
import io.venation.bench.internal.wan.EmulatedLine.Site;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/**
 * Adds Aeron Archive to a {@link PlainApplication}. Site A records the stream. Site B replicates that recording, and replays its
 * copy. A replay follows the recorded position, which advances after each {@code fdatasync}.
 *
 * @param folder       of the recording.
 * @param windowLength of the receiver, in bytes.
 * @param roundTripNs  of the path, or 0 if it has no delay.
 */
record ArchiveSite(Path folder, int windowLength, long roundTripNs) {
    /** The longest UDP payload on Ethernet. A replay has the MTU of its recording, so IPC needs it too. */
    private static final int MTU = 1_472;
    /** The archive syncs after each write, so long writes save fsyncs. */
    private static final int WRITE_LENGTH = PlainApplication.TERM_LENGTH;
    /** A short read stays in the cache of the processor. */
    private static final int READ_LENGTH = 256 << 10;

    private static final int SYNC_DATA = 1;
    /** Of the first recording in a new archive. */
    private static final long RECORDING_ID = 0;

    private static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(1);
    private static final int CONTROL_PORT = 8_010;
    private static final String LOCAL_CONTROL = "aeron:ipc?term-length=64k";
    /** The default stream of requests has the id of the application's stream. */
    private static final int LOCAL_CONTROL_STREAM_ID = PlainApplication.STREAM_ID + 1;

    /** Adapts a driver to the path. */
    void tune(final MediaDriver.Context driver) {
        // The kernel counts a datagram with more than its length, so the buffers exceed the window.
        driver.mtuLength(MTU)
                .ipcMtuLength(MTU)
                .initialWindowLength(windowLength)
                .socketRcvbufLength(2 * windowLength)
                .socketSndbufLength(2 * windowLength);
        if (roundTripNs > 0) {
            // The defaults would repeat a NAK hundreds of times in a round trip, and open the window in long steps.
            driver.nakUnicastRetryDelayRatio(roundTripNs / 8 / driver.nakUnicastDelayNs())
                    .statusMessageTimeoutNs(TimeUnit.MILLISECONDS.toNanos(5));
        }
    }

    /** Starts an archive that lasts as long as this process. Site A must be first. */
    void start(final Aeron aeron, final Site site) {
        Archive.launch(new Archive.Context()
                .aeronDirectoryName(aeron.context().aeronDirectoryName())
                .archiveDir(folder.toFile())
                .controlChannel(channel(site, CONTROL_PORT))
                .localControlChannel(LOCAL_CONTROL)
                .localControlStreamId(LOCAL_CONTROL_STREAM_ID)
                .replicationChannel(channel(site, 0))
                .archiveClientContext(new AeronArchive.Context()
                        .messageTimeoutNs(TIMEOUT_NS)
                        .controlResponseChannel(channel(site, 0)))
                .connectTimeoutNs(TIMEOUT_NS)
                .fileSyncLevel(SYNC_DATA)
                .catalogFileSyncLevel(SYNC_DATA)
                .fileIoMaxLength(WRITE_LENGTH)
                .threadingMode(ArchiveThreadingMode.DEDICATED) // an fsync must not delay the replay
                .idleStrategySupplier(PlainApplication::sleeping)
                .recorderIdleStrategySupplier(PlainApplication::sleeping)
                .replayerIdleStrategySupplier(PlainApplication::sleeping));
        try (AeronArchive archive = AeronArchive.connect(new AeronArchive.Context()
                .aeron(aeron)
                .messageTimeoutNs(TIMEOUT_NS)
                .controlRequestChannel(LOCAL_CONTROL)
                .controlRequestStreamId(LOCAL_CONTROL_STREAM_ID)
                .controlResponseChannel(LOCAL_CONTROL))) {
            if (site == Site.A) {
                archive.startRecording(PlainApplication.CHANNEL, PlainApplication.STREAM_ID, SourceLocation.LOCAL);
                awaitRecording(aeron, archive);
            } else {
                archive.replicate(
                        RECORDING_ID,
                        AeronArchive.Configuration.controlStreamId(),
                        channel(Site.A, CONTROL_PORT),
                        new ReplicationParams().fileIoMaxLength(READ_LENGTH));
                awaitRecording(aeron, archive);
                archive.startReplay(
                        RECORDING_ID,
                        PlainApplication.CHANNEL,
                        PlainApplication.STREAM_ID,
                        new ReplayParams().fileIoMaxLength(READ_LENGTH));
            }
        }
    }

    private static void awaitRecording(final Aeron aeron, final AeronArchive archive) {
        Progress.await("the recording of Aeron Archive", () -> {
            archive.checkForErrorResponse();
            return RecordingPos.findCounterIdByRecording(aeron.countersReader(), RECORDING_ID, archive.archiveId())
                    >= 0;
        });
    }

    private static String channel(final Site site, final int port) {
        return "aeron:udp?endpoint=" + site.address() + ":" + port;
    }
}
