package io.venation.link.internal.proof;

import io.venation.internal.codec.link.SignedHeadDecoder;
import io.venation.internal.codec.link.SignedHeadEncoder;
import io.venation.internal.codec.session.MessageHeaderDecoder;
import io.venation.journal.JournalControl;
import io.venation.link.internal.wire.Lane;
import io.venation.security.KeyDirectory;
import io.venation.security.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import org.agrona.DirectBuffer;

/**
 * Sends the statements ({@link SignedHead}) of this end to the other end, and stores those of the other end.
 *
 * <p>One thread: that of the session.
 */
public final class HeadExchange {
    private final Lane lane;
    private final Path directory;
    private final JournalControl control;
    private final HeadSigner signer;
    private final KeyDirectory keys;

    /** First sequence of the segment whose statement is sent next. */
    private long segment;

    private long sentSize;
    /** Number of {@link HeadSigner#lateSegments} whose statements are sent. */
    private int lateCount;

    /** Segments that the other end has signed a second time, because it has lost statements about them. */
    private final SequencedSet<Long> signedAgain = new LinkedHashSet<>();

    /** The times of those signatures, by segment. Each gets one answer, because the answer can be a second signature too. */
    private final Map<Long, Long> answeredMs = new HashMap<>();

    /** The next statement to send, as soon as the other end has its frames; or null. */
    private SignedHead waiting;

    /** Value of {@link HeadSigner#signedCount} when all statements were sent. */
    private int seenCount = -1;

    /**
     * Creates an exchange that starts before the position of the other end, because the last statements may have been lost.
     *
     * @param peerNext next frame of the other end.
     */
    public HeadExchange(
            final Lane lane,
            final Path directory,
            final JournalControl control,
            final HeadSigner signer,
            final KeyDirectory keys,
            final long peerNext) {
        this.lane = lane;
        this.directory = directory;
        this.control = control;
        this.signer = signer;
        this.keys = keys;
        segment = Math.max(
                control.first(),
                Math.min(signer.segment(), control.header().segmentOf(peerNext))
                        - control.header().segmentFrames());
    }

    /** Returns whether the session may read a message. A statement waits until the signer has processed the peer's previous one. */
    public boolean isReadyFor(final int templateId) {
        return templateId != SignedHeadDecoder.TEMPLATE_ID
                || signer.isReadyFor(lane.channel().node());
    }

    /** Keeps a statement of the other end. Returns false if the message is another one. */
    public boolean onMessage(final MessageHeaderDecoder header, final DirectBuffer buffer, final int offset) {
        if (header.templateId() != SignedHeadDecoder.TEMPLATE_ID) {
            return false;
        }
        final byte[] bytes = new byte[SignedHead.LENGTH];
        buffer.getBytes(offset, bytes);
        signer.keep(lane.channel().node(), bytes);
        final SignedHead head = SignedHead.decode(bytes);
        final SignedHead known =
                head.tree().size() == control.header().segmentFrames() ? find(head.firstSequence(), head.node()) : null;
        if (known != null
                && known.end() == head.end()
                && known.timeMs() != head.timeMs()
                && !Objects.equals(answeredMs.put(head.firstSequence(), head.timeMs()), head.timeMs())) {
            signedAgain.add(head.firstSequence());
            seenCount = -1;
        }
        return true;
    }

    /**
     * Sends a statement if there is a new one.
     *
     * @param peerEnd end of the frames that the other end has.
     * @return work done.
     */
    public int doWork(final long peerEnd) {
        if (waiting != null) {
            return waiting.end() <= peerEnd && lane.canSend() ? send() : 0;
        }
        if (signer.signedCount() == seenCount) {
            return 0;
        }
        if (!signedAgain.isEmpty()) {
            waiting = find(signedAgain.removeFirst(), null);
            return 1;
        }
        if (lateCount < signer.lateSegments().size()) {
            waiting = find(signer.lateSegments().getLong(lateCount), null);
            lateCount++;
            return 1;
        }
        final SignedHead head = find(segment, null);
        if (head != null && head.tree().size() > sentSize) {
            waiting = head;
        } else if (segment < signer.segment()) {
            segment += control.header().segmentFrames();
            sentSize = 0;
        } else {
            seenCount = signer.signedCount();
        }
        return 1;
    }

    /** Returns a statement of a node, or of this one for null. */
    private SignedHead find(final long firstSequence, final NodeId node) {
        try {
            return SignedHeads.find(
                    directory, firstSequence, node == null ? keys.key().id() : node);
        } catch (final IOException e) {
            signer.report(e);
            return null;
        }
    }

    private int send() {
        final SignedHeadEncoder message = lane.begin(new SignedHeadEncoder());
        message.buffer().putBytes(message.offset(), waiting.bytes());
        lane.send();
        if (waiting.firstSequence() == segment) {
            sentSize = waiting.tree().size();
        }
        waiting = null;
        return 1;
    }
}
