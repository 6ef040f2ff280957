package io.venation.link.internal.source;

import io.venation.aeron.internal.path.LineStatus;
import io.venation.internal.codec.link.ChainRequestDecoder;
import io.venation.internal.codec.link.FollowReplyEncoder;
import io.venation.internal.codec.link.FollowRequestDecoder;
import io.venation.internal.codec.link.FollowResult;
import io.venation.internal.codec.session.FailureCode;
import io.venation.internal.codec.session.MessageHeaderDecoder;
import io.venation.journal.internal.PeerStatus;
import io.venation.link.internal.wire.FollowRequest;
import io.venation.link.internal.wire.Lane;
import io.venation.link.internal.wire.LinkProtocol;
import io.venation.session.SessionException;
import java.io.IOException;
import java.nio.file.Path;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/** Takes the request of a sink for one stream through its states. One thread: that of the source. */
final class SourceLane extends Lane {
    private enum State {
        /** The request has not arrived. */
        NEW,
        /** No stream fits the request, and the reply is due. */
        NO_STREAM,
        /** That reply is sent. */
        DECLINED,
        /** The histories are compared as soon as a reply can be sent. */
        COMPARING,
        /** Damage here prevents the comparison, and the sink cannot repair it. The next attempt follows some beats later. */
        DAMAGED,
        /** The sink is repairing that damage. */
        REPAIRING,
        /** The sink gets no frames. It can search for the first one that differs. */
        REFUSED,
        STREAMING,
        /** The same site has opened another lane. */
        REPLACED
    }

    private final SourceSession source;
    private State state = State.NEW;

    /** From {@link State#COMPARING} on. */
    private Comparison comparison;
    /** Null before the request of the sink. */
    private Path directory;

    /** From {@link State#STREAMING} on. */
    private Feed feed;

    SourceLane(final SourceSession source, final int id) {
        super(source, id);
        this.source = source;
    }

    private State state() {
        return state == State.STREAMING && feed.follower.isReplaced() ? State.REPLACED : state;
    }

    /** Returns null before the request, and if no stream fits it. */
    SourceStream stream() {
        return comparison == null ? null : comparison.stream;
    }

    /** Returns whether the sink has got as far as its first frame. */
    boolean hasStreamed() {
        return feed != null;
    }

    @Override
    public Path directory() {
        return directory;
    }

    @Override
    public boolean isReadyFor(final int templateId) {
        return state() == State.STREAMING ? feed.isReadyFor(templateId) : state() != State.REPLACED;
    }

    @Override
    public void onMessage(final MessageHeaderDecoder header, final DirectBuffer buffer, final int offset)
            throws IOException {
        if (header.templateId() == FollowRequestDecoder.TEMPLATE_ID) {
            onFollow(FollowRequest.of(
                    new FollowRequestDecoder().wrap(buffer, offset, header.blockLength(), header.version())));
            return;
        }
        if (comparison == null) {
            throw LinkProtocol.violation("the sink has requested no stream");
        }
        if (state == State.STREAMING && feed.onMessage(header, buffer, offset)) {
            return;
        }
        comparison.requireSameJournal();
        if (header.templateId() == ChainRequestDecoder.TEMPLATE_ID) {
            comparison.onChainRequest(
                    new ChainRequestDecoder().wrap(buffer, offset, header.blockLength(), header.version()));
        } else if (!comparison.repair.onMessage(header, buffer, offset)) {
            throw LinkProtocol.unknown(header);
        }
    }

    private void onFollow(final FollowRequest request) throws IOException {
        if (state != State.NEW) {
            throw LinkProtocol.violation("second request of a sink");
        }
        final String name =
                channel().node() == null ? request.name() : channel().node();
        if (!PeerStatus.isName(name)) {
            throw LinkProtocol.violation("the name of a sink must be printable, and not empty");
        }
        final SourceStream stream =
                source.choose(name, request.stream(), request.isEmpty() ? null : request.streamId());
        if (stream == null) {
            state = State.NO_STREAM;
            decline();
            return;
        }
        directory = stream.directory;
        stream.requireInPlace();
        comparison = new Comparison(this, source.env, stream, name, request);
        state = State.COMPARING;
        stream.peers.admit(comparison.peer, request);
        answer();
    }

    private int decline() {
        if (!canSend()) {
            return 0;
        }
        final byte[] names = LinkProtocol.bytes(source.access().names());
        final FollowReplyEncoder reply = begin(new FollowReplyEncoder());
        reply.buffer().setMemory(reply.offset(), FollowReplyEncoder.BLOCK_LENGTH, (byte) 0);
        reply.result(FollowResult.NO_STREAM)
                .putStream(names, 0, names.length)
                .putLineage(names, 0, 0)
                .putSite(names, 0, 0)
                .putGaps(names, 0, 0);
        send();
        state = State.DECLINED;
        return 1;
    }

    private int answer() throws IOException {
        comparison.requireSameJournal();
        if (!canSend()) {
            return 0;
        }
        final Comparison.Verdict verdict = comparison.compare();
        if (verdict == null) {
            state = State.DAMAGED;
        } else if (verdict.streams()) {
            feed = new Feed(this, source, comparison, verdict);
            state = State.STREAMING;
            comparison.reply(verdict);
            feed.start();
        } else {
            state = State.REFUSED;
            comparison.reply(verdict);
        }
        return 1;
    }

    private int repair() throws IOException {
        comparison.requireSameJournal();
        if (comparison.repair.isBusy()) {
            state = State.REPAIRING;
        } else if (state == State.REPAIRING) {
            state = State.COMPARING;
        }
        return comparison.repair.doWork();
    }

    @Override
    public void onPing() {
        if (state() == State.STREAMING && stream().loss() == null) {
            feed.onHeard();
        }
    }

    @Override
    public boolean hasNews() {
        return state() == State.STREAMING ? feed.hasNews() : state() == State.REPLACED;
    }

    @Override
    public int onTurn() throws IOException {
        return switch (state()) {
            case NEW, DECLINED -> 0;
            case NO_STREAM -> decline();
            case COMPARING -> answer();
            case DAMAGED, REPAIRING -> repair();
            case REFUSED -> {
                comparison.requireSameJournal();
                yield comparison.sendChainHead();
            }
            case STREAMING -> feed.onTurn();
            case REPLACED ->
                throw new SessionException(
                        FailureCode.INTERRUPTED,
                        "a sink with the same name has connected. If these are two sinks, give each its own "
                                + (channel().node() == null ? "--name" : "key, in a directory for --keys"));
        };
    }

    /** Returns whether the sink has confirmed frames since the last beat. */
    boolean hasAdvanced() {
        return !isEnded && state() == State.STREAMING && feed.hasAdvanced();
    }

    /** Updates the status, once a second. The line is null if the driver has not measured it. */
    void onBeat(final LineStatus line, final long roundTripNs, final long elapsedNs) throws IOException {
        if (state() == State.STREAMING) {
            feed.onBeat(line, roundTripNs, elapsedNs);
        } else if (comparison.repair.onBeat() && state == State.DAMAGED && !comparison.repair.isBusy()) {
            state = State.COMPARING;
        }
    }

    @Override
    public void onEnd(final SessionException failure) {
        CloseHelper.quietClose(comparison);
        if (state == State.STREAMING) {
            feed.end(failure);
        } else if (comparison != null
                && failure != null
                && stream().loss() == null
                && comparison.peer.hasEntry()
                && !comparison.peer.entry().isStreaming()) {
            comparison.peer.entry().failure(failure.getMessage());
        }
    }
}
