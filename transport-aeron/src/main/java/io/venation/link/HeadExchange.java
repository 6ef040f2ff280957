package io.venation.link;

import io.venation.codec.link.SignedHeadDecoder;
import io.venation.codec.link.SignedHeadEncoder;
import io.venation.codec.session.FailureCode;
import io.venation.codec.session.MessageHeaderDecoder;
import io.venation.journal.JournalControl;
import io.venation.security.KeyDirectory;
import io.venation.security.TrustedNode;
import io.venation.session.Session;
import io.venation.session.SessionException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Future;
import org.agrona.DirectBuffer;

/**
 * Sends the statements ({@link SignedHead}) of this end to the other end, and stores those of the other end.
 *
 * <p>One thread: that of the session.
 */
final class HeadExchange {
    private final Session session;
    private final Path directory;
    private final JournalControl control;
    private final HeadSigner signer;
    private final KeyDirectory keys;

    /** First sequence of the segment whose statement is sent next. */
    private long segment;

    private long sentSize;
    /** Number of {@link HeadSigner#lateSegments} whose statements are sent. */
    private int lateCount;

    /** The next statement to send, as soon as the other end has its frames; or null. */
    private SignedHead waiting;

    /** Value of {@link HeadSigner#signedCount} when all statements were sent. */
    private int seenCount = -1;
    /** Checks and stores the last statement of the other end; or null. */
    private Future<?> keeping;

    /**
     * Creates an exchange that starts before the position of the other end, because the last statements may have been lost.
     *
     * @param peerNext next frame of the other end.
     */
    HeadExchange(
            final Session session,
            final Path directory,
            final JournalControl control,
            final HeadSigner signer,
            final KeyDirectory keys,
            final long peerNext) {
        this.session = session;
        this.directory = directory;
        this.control = control;
        this.signer = signer;
        this.keys = keys;
        segment = Math.max(
                control.first(),
                Math.min(signer.segment(), control.header().segmentOf(peerNext))
                        - control.header().segmentFrames());
    }

    /**
     * Returns whether the session may read a message. A statement waits until the last one is stored, so the other end cannot fill
     * the worker's queue. Also reports if the last one could not be stored.
     */
    boolean isReadyFor(final int templateId) {
        if (keeping != null && keeping.isDone()) {
            final Future<?> done = keeping;
            keeping = null;
            try {
                HeadSigner.requireSuccess(done);
            } catch (final IOException e) { // for example a full disk: the frames are more important
                signer.report(e);
            }
        }
        return keeping == null || templateId != SignedHeadDecoder.TEMPLATE_ID;
    }

    /** Keeps a statement of the other end. Returns false if the message is another one. */
    boolean onMessage(final MessageHeaderDecoder header, final DirectBuffer buffer, final int offset) {
        if (header.templateId() != SignedHeadDecoder.TEMPLATE_ID) {
            return false;
        }
        final byte[] bytes = new byte[SignedHead.LENGTH];
        buffer.getBytes(offset, bytes);
        final SignedHead head = SignedHead.decode(bytes);
        if (head == null
                || !head.streamId().equals(control.header().streamId())
                || head.firstSequence() % control.header().segmentFrames() != 0
                || head.tree().size() > control.header().segmentFrames()
                || head.firstSequence() > control.durable() - head.tree().size()) {
            throw new SessionException(FailureCode.PROTOCOL_VIOLATION, "the signature does not fit the stream");
        }
        try {
            final TrustedNode peer = keys.trusted().find(session.node());
            final boolean isOwn =
                    peer != null && peer.id().equals(head.node()); // false for a moment after a change of keys
            if (isOwn && head.firstSequence() >= control.first()) {
                final boolean isComplete =
                        head.tree().size() == control.header().segmentFrames();
                keeping = signer.submit(() -> SignedHeads.keep(directory, head, isComplete));
            }
        } catch (final IOException e) {
            signer.report(e);
        }
        return true;
    }

    /**
     * Sends a statement if there is a new one. The session has no waiting message.
     *
     * @param peerEnd end of the frames that the other end has.
     * @return work done.
     */
    int doWork(final long peerEnd) {
        if (waiting != null) {
            return waiting.end() <= peerEnd ? send() : 0;
        }
        if (signer.signedCount() == seenCount) {
            return 0;
        }
        if (lateCount < signer.lateSegments().size()) {
            waiting = find(signer.lateSegments().getLong(lateCount));
            lateCount++;
            return 1;
        }
        final SignedHead head = find(segment);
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

    private SignedHead find(final long firstSequence) {
        try {
            return SignedHeads.find(directory, firstSequence, keys.key().id());
        } catch (final IOException e) {
            signer.report(e);
            return null;
        }
    }

    private int send() {
        final SignedHeadEncoder message = session.out().begin(new SignedHeadEncoder());
        message.buffer().putBytes(message.offset(), waiting.bytes());
        session.out().end();
        session.flush();
        if (waiting.firstSequence() == segment) {
            sentSize = waiting.tree().size();
        }
        waiting = null;
        return 1;
    }
}
