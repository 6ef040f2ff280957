package io.venation.link.internal.source;

import io.venation.journal.JournalControl;
import io.venation.journal.internal.PeerStatus;
import io.venation.link.internal.Environment;
import io.venation.link.internal.Turns;
import io.venation.link.internal.Worker;
import io.venation.link.internal.proof.Signers;
import io.venation.link.internal.scrub.BackgroundScrub;
import io.venation.link.internal.wire.Channel;
import io.venation.link.internal.wire.LinkProtocol;
import io.venation.link.internal.wire.Report;
import io.venation.link.internal.wire.ReportExchange;
import io.venation.session.internal.SessionHandler;
import io.venation.store.StoreException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.agrona.CloseHelper;
import org.agrona.concurrent.AgentTerminationException;

/** Maintains the journals that a site serves, and creates a session for each sink. One thread. */
public final class Source implements ReportExchange.Reporter, AutoCloseable {
    private static final long CHECK_NS = TimeUnit.SECONDS.toNanos(1);

    /** Streams without new frames that one check includes. */
    private static final int IDLE_CHECK_COUNT = 10;

    private final Environment env;
    private final List<SourceStream> streams = new ArrayList<>();
    private final Signers signers;
    private final Worker filler;
    private final Consumer<String> log;
    private final List<SourceSession> sessions = new ArrayList<>();
    private final BackgroundScrub scrub;

    /** The connections that have reported. */
    private final Set<ReportExchange> exchanges = new LinkedHashSet<>();

    /** Null if the streams are fixed. */
    private final ReportExchange.Reporter site;

    private volatile List<String> names = List.of();
    private Consumer<List<SourceStream>> onChange = _ -> {};
    private long version;
    private long checkedNs;
    private int checkIndex;
    private int lostCount;

    /** Opens the journals, and creates the missing ones. */
    public Source(final Environment env, final List<SourceStream.Options> options) throws IOException {
        this(env, null, options.isEmpty() ? null : options.getFirst().log());
        try {
            names = options.stream()
                    .map(stream -> LinkProtocol.streamName(stream.directory()))
                    .toList();
            LinkProtocol.requireStreams(names);
            for (final SourceStream.Options stream : options) {
                add(stream, options.size() == 1);
            }
        } catch (final IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Creates a source without streams, for a site that adds and removes them, and makes their reports. */
    public Source(final Environment env, final ReportExchange.Reporter site, final Consumer<String> log) {
        this.env = env;
        this.site = site;
        this.log = log;
        signers = new Signers(env, env.workers().apply(Signers.WORKER_NAME));
        filler = env.workers().apply("venation-link-fill");
        scrub = new BackgroundScrub(env);
    }

    /** Starts to serve a journal. Unless it is alone, its events begin with its name. */
    public SourceStream add(final SourceStream.Options options, final boolean isAlone) throws IOException {
        final SourceStream stream = new SourceStream(env, options, signers, filler, isAlone);
        streams.add(stream);
        scrub.add(stream.directory, stream.control, stream::report);
        onChange.accept(streams);
        return stream;
    }

    /** Ends the lanes of a stream, and closes it. */
    public void remove(final SourceStream stream) {
        streams.remove(stream);
        scrub.remove(stream.directory);
        onChange.accept(streams);
        sessions.forEach(session -> session.remove(stream));
        stream.close();
    }

    /** Calls a listener with the streams now, and again before one is closed or after one is added. */
    public void onChange(final Consumer<List<SourceStream>> listener) {
        onChange = listener;
        listener.accept(streams);
    }

    @Override
    public List<String> names() {
        return site == null ? names : site.names();
    }

    private SourceStream find(final String name) {
        return streams.stream()
                .filter(stream -> stream.name.equals(name) && stream.loss() == null)
                .findAny()
                .orElse(null);
    }

    @Override
    public Report report(final String name) {
        final SourceStream stream = find(name);
        try {
            final Report.Journal journal = stream == null ? null : stream.describe();
            if (journal != null) {
                final List<Report> heard = exchanges.stream()
                        .map(from -> from.received(name))
                        .filter(Objects::nonNull)
                        .toList();
                return new Report(
                        "",
                        Report.Kind.JOURNAL,
                        false,
                        journal,
                        null,
                        heard.stream()
                                .map(Report::request)
                                .filter(Objects::nonNull)
                                .findFirst()
                                .orElse(null),
                        "runs `venation link source`, which cannot hand a stream over. Start `venation link run` there",
                        new Report.Inquiry(
                                0,
                                heard.stream()
                                        .map(other -> other.inquiry().question())
                                        .toList(),
                                "",
                                0,
                                0));
            }
        } catch (final IOException e) {
            stream.report(e);
        }
        return Report.of("", names.contains(name) ? Report.Kind.UNKNOWN : Report.Kind.NOTHING);
    }

    @Override
    public byte[] frames(final String name, final JournalControl.Position start) {
        final SourceStream stream = find(name);
        try {
            return stream == null ? new byte[0] : stream.frames(start);
        } catch (final IOException e) {
            stream.report(e);
            return new byte[0];
        }
    }

    @Override
    public long version() {
        return version;
    }

    @Override
    public void onReport(final ReportExchange from, final String name, final Report report) {
        final SourceStream stream = find(name);
        if (stream != null
                && report.journal() != null
                && report.journal().streamId().equals(stream.control.state().streamId())) {
            exchanges.add(from);
            try {
                stream.peers.named(from.peer()).onReport(report.journal());
            } catch (final IOException e) {
                stream.report(e);
            }
        }
    }

    @Override
    public void onEnd(final ReportExchange from) {
        exchanges.remove(from);
    }

    /** Returns the handler for the channel of a new sink. */
    public SessionHandler accept(final Channel channel) {
        sessions.removeIf(session -> session.channel().isEnded());
        sessions.add(new SourceSession(channel, env, streams, site == null ? this : site, log));
        return sessions.getLast();
    }

    public Turns turns() {
        return env.turns();
    }

    public List<SourceStream> streams() {
        return streams;
    }

    /** Maintains the journals, and returns the work done. The channels need turns of their own. */
    public int doWork() {
        final long nowNs = env.clock().nanoTime();
        final int work = signers.doWork(nowNs);
        scrub.doWork(nowNs);
        if (nowNs - checkedNs >= CHECK_NS) {
            checkedNs = nowNs;
            version++;
            sessions.removeIf(session -> session.channel().isEnded());
            checkIndex = checkIndex + IDLE_CHECK_COUNT < streams.size() ? checkIndex + IDLE_CHECK_COUNT : 0;
            for (int i = 0; i < streams.size(); i++) {
                final SourceStream stream = streams.get(i);
                final boolean isThorough = i >= checkIndex && i < checkIndex + IDLE_CHECK_COUNT;
                if (stream.loss() == null && (stream.isActive() || isThorough)) {
                    check(stream, nowNs, isThorough);
                }
            }
        }
        return work;
    }

    private void check(final SourceStream stream, final long nowNs, final boolean isThorough) {
        stream.check(nowNs, isThorough);
        final StoreException loss = stream.loss();
        if (loss != null && site == null) {
            scrub.remove(stream.directory);
            if (++lostCount == streams.size()) {
                throw new AgentTerminationException(loss.getMessage(), loss);
            }
            stream.report(loss.getMessage() + ". The other streams continue");
        }
    }

    /** Returns a function that counts how many of the frames written so far are missing at the connected sinks, or at all sinks. */
    public LongSupplier backlog(final boolean includesAbsent) {
        final List<SourceStream> streams = List.copyOf(this.streams);
        final long[] ends =
                streams.stream().mapToLong(stream -> stream.control.written()).toArray();
        return () -> {
            long frameCount = 0;
            for (int i = 0; i < ends.length; i++) {
                if (!this.streams.contains(streams.get(i))) {
                    continue;
                }
                final List<PeerStatus> sinks = streams.get(i).control.peers();
                if (includesAbsent && sinks.isEmpty()) { // no sink has ever connected
                    frameCount += ends[i];
                }
                for (final PeerStatus sink : sinks) {
                    if (includesAbsent || streams.get(i).streamsTo(sink)) {
                        frameCount += Math.clamp(ends[i] - (sink.isSource() ? ends[i] : sink.confirmed()), 0, ends[i]);
                    }
                }
            }
            return frameCount;
        };
    }

    /** Releases the journals. Close the channels first. */
    @Override
    public void close() {
        CloseHelper.quietCloseAll(scrub, filler, signers);
        CloseHelper.quietCloseAll(streams);
    }
}
