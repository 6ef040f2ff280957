package io.venation.aeron;

import io.venation.transfer.Turns;
import java.io.File;
import java.util.concurrent.locks.LockSupport;
import org.agrona.IoUtil;
import org.agrona.concurrent.AtomicBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Runs one end of a stream in a process that a test kills. The process reports when it reaches a point, then stops
 * there or continues until it is killed. It writes the number of committed or received frames to a mapped file, which
 * survives it.
 */
final class DoomedProcess {
    /** Number of frames that are committed before the point. */
    static final int COMMITTED_BEFORE = 2;

    /** The progress file contains the number of frames, and then the id of the Aeron client. */
    static final int CLIENT_ID_OFFSET = Long.BYTES;

    static final int PROGRESS_LENGTH = 2 * Long.BYTES;

    private DoomedProcess() {}

    /** The point at which the process is killed. */
    enum Point {
        CLAIMED,
        FILLED,
        SEALED,
        COMMITTED,
        /** A publisher at any of the points above: it sends without end. */
        SENDING,
        /** A subscriber that has joined but not polled. */
        JOINED,
        /** Inside the handler, with a verified frame. Other frames of the run follow. */
        HANDLING,
        /** A subscriber between two polls. */
        POLLED,
        /** A subscriber at any of the points above: it polls without end. */
        POLLING;

        boolean isOfPublisher() {
            return ordinal() <= SENDING.ordinal();
        }
    }

    /**
     * Arguments: the driver's directory, channel, stream id, point, frames per batch or poll, workers, progress file.
     */
    public static void main(final String[] arguments) throws Exception {
        final Point point = Point.valueOf(arguments[3]);
        final int limit = Integer.parseInt(arguments[4]);
        final int workerCount = Integer.parseInt(arguments[5]);
        final AtomicBuffer progress = new UnsafeBuffer(IoUtil.mapExistingFile(new File(arguments[6]), "progress"));
        final LatticePlane plane = LatticePlane.connect(new PlaneContext()
                .isOpen(true)
                .aeronDirectoryName(arguments[0])
                .termLength(TestStream.TERM_LENGTH)
                .requiresContinuity(true)
                .sealWorkers(workerCount)
                .verifyWorkers(workerCount));
        progress.putLongRelease(CLIENT_ID_OFFSET, plane.aeron().clientId());
        final int streamId = Integer.parseInt(arguments[2]);
        if (point.isOfPublisher()) {
            final FramePublication publication = plane.addPublication(arguments[1], streamId);
            Turns.until(publication::isConnected);
            publish(publication, point, limit, progress);
        } else {
            final FrameSubscription subscription = plane.addSubscription(arguments[1], streamId);
            Turns.until(subscription::isConnected);
            subscribe(subscription, point, limit, progress);
        }
    }

    private static void publish(
            final FramePublication publication, final Point point, final int limit, final AtomicBuffer progress)
            throws Exception {
        final NumberedSender sender = new NumberedSender(publication);
        Turns.until(() -> sender.claim(COMMITTED_BEFORE));
        sender.fill();
        sender.batch.commit();
        if (point == Point.SENDING) {
            while (publication.counters().framesSealed() < COMMITTED_BEFORE) {
                publication.flush(); // with workers, the commit has not published the frames
                Thread.yield();
            }
            say(point);
            for (int count = 1; ; count = count % limit + 1) {
                final int wanted = count;
                Turns.until(() -> sender.claim(wanted));
                sender.fill();
                sender.batch.commit();
                // with workers, a frame counts when it is published; without workers, before the commit
                progress.putLongRelease(0, publication.counters().framesSealed());
            }
        }
        Turns.until(() -> sender.claim(limit));
        if (point != Point.CLAIMED) {
            sender.fill();
        }
        if (point == Point.SEALED) {
            sender.batch.seal();
        }
        if (point == Point.COMMITTED) {
            sender.batch.commit();
        }
        stop(point);
    }

    private static void subscribe(
            final FrameSubscription subscription, final Point point, final int limit, final AtomicBuffer progress)
            throws Exception {
        if (point == Point.JOINED) {
            stop(point);
        }
        final NumberedReader reader = new NumberedReader();
        reader.afterwards = point == Point.HANDLING ? () -> stop(point) : () -> {};
        Turns.until(() -> subscription.poll(reader, limit) > 0);
        if (point == Point.POLLED) {
            stop(point);
        }
        say(point);
        while (true) {
            Turns.rapidlyUntil(() -> subscription.poll(reader, limit) > 0);
            progress.putLongRelease(0, reader.count);
        }
    }

    private static void say(final Point point) {
        System.out.println(point);
        System.out.flush();
    }

    private static void stop(final Point point) {
        say(point);
        while (true) {
            LockSupport.park();
        }
    }
}
