package io.venation.bench.internal.message;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.ExclusivePublication;
import io.aeron.FragmentAssembler;
import io.aeron.Subscription;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.venation.bench.internal.wan.EmulatedLine.Site;
import io.venation.cli.internal.process.CommandFailure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;

/**
 * Runs one site of an ordinary Aeron application on Aeron's own driver. Site A publishes numbered messages, and site B checks
 * every byte of them. A request is the total count to reach, and the answer repeats it. One thread.
 */
public final class PlainApplication {
    static final String CHANNEL = CommonContext.IPC_CHANNEL;
    static final int STREAM_ID = 10;
    /** The default of Aeron for networks. A replication has the terms of its recording. */
    static final int TERM_LENGTH = 16 << 20;

    private static final int BATCH_COUNT = 1_024;
    /** The wait for the first message includes the start of the link, which is slow on a busy machine. */
    private static final long STALL_NS = TimeUnit.MINUTES.toNanos(3);

    private final Payload payload = new Payload(Payload.TYPICAL_LENGTH);
    private final IdleStrategy idle = sleeping();
    private final ExclusivePublication publication;
    private final Subscription subscription;
    private final FragmentAssembler checker;
    private long count;

    private PlainApplication(final Aeron aeron, final Site site) {
        publication = site == Site.A ? aeron.addExclusivePublication(CHANNEL, STREAM_ID) : null;
        subscription = site == Site.B ? aeron.addSubscription(CHANNEL, STREAM_ID) : null;
        checker = new FragmentAssembler((buffer, offset, length, _) -> payload.check(count++, buffer, offset, length));
    }

    /** Takes the site and the directory of the driver. The components of an {@link ArchiveSite} may follow. */
    public static void main(final String[] arguments) throws IOException, InterruptedException, ExecutionException {
        Thread.setDefaultUncaughtExceptionHandler((_, error) -> fail(error));
        final Site site = Site.valueOf(arguments[0]);
        final ArchiveSite archive = arguments.length == 2
                ? null
                : new ArchiveSite(Path.of(arguments[2]), Integer.parseInt(arguments[3]), Long.parseLong(arguments[4]));
        final MediaDriver.Context driver = new MediaDriver.Context()
                .aeronDirectoryName(arguments[1])
                .threadingMode(ThreadingMode.SHARED)
                .ipcTermBufferLength(TERM_LENGTH)
                .termBufferSparseFile(false)
                .sharedIdleStrategy(sleeping());
        if (archive != null) {
            archive.tune(driver);
        }
        MediaDriver.launch(driver);
        final Aeron aeron = Aeron.connect(
                new Aeron.Context().aeronDirectoryName(arguments[1]).errorHandler(PlainApplication::fail));
        final PlainApplication application = new PlainApplication(aeron, site);
        if (archive != null) {
            archive.start(aeron, site);
        }
        Thread.currentThread().setName(site == Site.A ? "publisher" : "subscriber");
        Requests.serve(request -> Long.toString(application.reach(Long.parseLong(request))));
        System.exit(0);
    }

    /** Returns a strategy that neither spins nor yields, because there can be more busy threads than cores. */
    static IdleStrategy sleeping() {
        return new BackoffIdleStrategy(0, 0, TimeUnit.MICROSECONDS.toNanos(50), TimeUnit.MILLISECONDS.toNanos(1));
    }

    /** Ends the process. The benchmark reports the last line of its errors. */
    private static void fail(final Throwable error) {
        System.err.println(
                error instanceof CommandFailure
                        ? error.getMessage()
                        : error.toString().replace('\n', ' '));
        Runtime.getRuntime().halt(1);
    }

    private long reach(final long total) {
        long progressNs = System.nanoTime();
        while (count < total) {
            final int limit = (int) Math.min(BATCH_COUNT, total - count);
            final int workCount = publication == null ? subscription.poll(checker, limit) : publish(limit);
            if (workCount > 0) {
                progressNs = System.nanoTime();
            } else if (System.nanoTime() - progressNs > STALL_NS) {
                throw new CommandFailure("waited three minutes for message " + count
                        + ". Check the free space in --dir, stop other programs, and try again");
            }
            idle.idle(workCount);
        }
        return count;
    }

    private int publish(final int limit) {
        int published = 0;
        while (published < limit && publication.offer(payload.numbered(count)) > 0) {
            count++;
            published++;
        }
        return published;
    }
}
