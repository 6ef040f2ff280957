package io.venation.link.internal.sink;

import io.venation.internal.Closing;
import io.venation.journal.FrameJournal;
import io.venation.link.internal.Environment;
import io.venation.link.internal.scrub.BackgroundScrub;
import io.venation.link.internal.wire.Channel;
import io.venation.link.internal.wire.LinkProtocol;
import io.venation.link.internal.wire.ReportExchange;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.concurrent.AgentTerminationException;

/** Copies journals from one source: connects, maintains the journals, and gives up streams that cannot continue. One thread. */
public final class Sink implements AutoCloseable {
    private static final long CHECK_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long RETENTION_NS = TimeUnit.SECONDS.toNanos(10);
    private static final int CHECKS_PER_SECOND = 5;

    /** Streams whose files are checked in one second. */
    private static final int FILE_CHECK_COUNT = 10;

    private final Environment env;
    private final Channel.Dialer dialer;

    /** Null if the streams are fixed. */
    private final ReportExchange.Reporter site;

    private final BackgroundScrub scrub;
    /** The streams that the sink has not given up. */
    private final List<SinkStream> streams = new ArrayList<>();

    private final Disks disks;
    private final Retry retry;
    private final Consumer<String> log;

    /** Null between two connections. */
    private SinkSession link;

    /** The name of the source in its last report, or null. */
    private String peer;

    private long checkedNs;
    private long retainedNs;
    private int checkIndex;
    private long checkCount;

    /** Opens the journals that exist. */
    public Sink(final Environment env, final Channel.Dialer dialer, final List<SinkStream.Options> copies)
            throws IOException {
        this(env, dialer, null, requireDistinct(copies).getFirst().log());
        try {
            for (final SinkStream.Options copy : copies) {
                scrub.add(copy.directory(), add(new SinkStream(env, copy, disks, copies.size() == 1), null)::report);
            }
        } catch (final IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Creates a sink without streams, for a site that adds and removes them. It stays connected, and exchanges reports. */
    public Sink(
            final Environment env,
            final Channel.Dialer dialer,
            final ReportExchange.Reporter site,
            final Consumer<String> log) {
        this.env = env;
        this.dialer = dialer;
        this.site = site;
        this.log = log;
        disks = new Disks(env);
        scrub = new BackgroundScrub(env);
        retry = new Retry(log);
    }

    /** Starts to copy a stream. It takes the journal, which is null unless the caller has opened it. */
    public SinkStream add(final SinkStream.Options copy, final FrameJournal journal) throws IOException {
        return add(new SinkStream(env, copy, disks, false), journal);
    }

    private SinkStream add(final SinkStream stream, final FrameJournal journal) throws IOException {
        if (journal == null) {
            stream.open();
        } else {
            stream.use(journal);
        }
        streams.add(stream);
        if (link != null) {
            link.add(stream);
        }
        return stream;
    }

    /** Stops copying a stream. Returns its journal, which the caller must close, or null. */
    public FrameJournal remove(final SinkStream stream, final String reason) {
        if (streams.remove(stream) && link != null) {
            link.remove(stream, stream.giveUp(reason));
        }
        return stream.release();
    }

    /** Returns the reports of the source, or null if it is not connected. */
    public ReportExchange reports() {
        return link == null || link.channel().isEnded() ? null : link.reports;
    }

    /** Returns the time since the source has last shown on this connection that its thread runs. It does that every second. */
    public long silentNs(final long nowNs) {
        return reports() == null || link.pingedNs == 0 ? Long.MAX_VALUE : Math.max(0, nowNs - link.pingedNs);
    }

    /** Returns why the source is not connected, or null if it is, or if the first attempt has not ended. */
    public String failure() {
        return retry.failure().isEmpty() ? null : retry.failure();
    }

    public String peer() {
        return peer;
    }

    /** Connects without a pause, because the source has shown that it runs. */
    public void hurry() {
        retry.onProgress();
    }

    private static List<SinkStream.Options> requireDistinct(final List<SinkStream.Options> copies) {
        final Set<Path> directories = new HashSet<>();
        for (final SinkStream.Options copy : copies) {
            final Path directory = copy.directory();
            if (copy.stream().isEmpty() && copies.size() > 1) {
                throw new IllegalArgumentException(
                        directory + ": has no stream. With several directories, name the stream of each");
            }
            if (copy.stream().getBytes(StandardCharsets.UTF_8).length > LinkProtocol.TEXT_LIMIT) {
                throw new IllegalArgumentException(
                        "the name of a stream must have at most " + LinkProtocol.TEXT_LIMIT + " bytes");
            }
            if (!directories.add(directory.toAbsolutePath().normalize())) {
                throw new IllegalArgumentException(directory + ": is given twice. Give each stream its own directory");
            }
        }
        LinkProtocol.requireStreams(
                copies.stream().map(SinkStream.Options::stream).toList());
        return copies;
    }

    /** Runs one turn. */
    public int doWork() {
        final long nowNs = env.clock().nanoTime();
        if (nowNs - checkedNs >= CHECK_NS) {
            disks.check();
            check(nowNs);
        }
        final int stored = disks.doWork(nowNs);
        scrub.doWork(nowNs);
        if (link == null) {
            return retry.isDue(nowNs) && dialer.prepare() && retry.tryStart(nowNs) ? connect() : stored;
        }
        final int work = stored + link.channel().doWork();
        peer = link.reports == null || link.reports.peer() == null ? peer : link.reports.peer();
        if (link.channel().isEnded()) {
            final String reason = link.reason();
            disconnect();
            check(nowNs);
            retry.onFailure(reason);
        }
        return work;
    }

    /** Maintains the journals, and removes the streams that cannot continue. */
    private void check(final long nowNs) {
        checkedNs = nowNs;
        final boolean retains = nowNs - retainedNs >= RETENTION_NS;
        if (retains) {
            retainedNs = nowNs;
        }
        final boolean checksFiles = ++checkCount % CHECKS_PER_SECOND == 0;
        if (checksFiles) {
            checkIndex = checkIndex + FILE_CHECK_COUNT < streams.size() ? checkIndex + FILE_CHECK_COUNT : 0;
        }
        for (int i = streams.size() - 1; i >= 0; i--) {
            final SinkStream stream = streams.get(i);
            if (stream.isAvoided()) {
                continue;
            }
            if (site == null) { // the source of a site counts them
                stream.recordRefusedDatagrams();
            }
            if (checksFiles && i >= checkIndex && i < checkIndex + FILE_CHECK_COUNT) {
                stream.check();
            }
            if (retains) {
                stream.retain(nowNs);
            }
            stream.reportEvents();
            final Exception failure = stream.finalFailure();
            if (failure != null && site == null) {
                if (streams.size() == 1) {
                    throw new AgentTerminationException(failure.getMessage(), failure);
                }
                if (link != null) {
                    link.remove(stream, failure);
                }
                scrub.remove(stream.directory);
                streams.remove(i).close();
                stream.report(failure.getMessage() + ". This stream has stopped");
            }
        }
    }

    private int connect() {
        try {
            link = new SinkSession(env, dialer, streams, retry, site, log);
            link.formerName = peer;
        } catch (final IOException e) {
            retry.onFailure("the source cannot be reached: " + e.getMessage());
        }
        return 1;
    }

    private void disconnect() {
        if (link != null) {
            link.channel().close();
            link = null;
        }
    }

    /** Returns the journal of the first stream, or null. */
    public FrameJournal journal() {
        return streams.getFirst().journal();
    }

    /** Ends the session, and forces the journals to disk. */
    @Override
    public void close() {
        Closing.all(this::disconnect, disks, scrub, () -> Closing.all(streams));
    }
}
