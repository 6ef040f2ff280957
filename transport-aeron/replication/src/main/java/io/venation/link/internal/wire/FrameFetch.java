package io.venation.link.internal.wire;

import io.venation.frame.internal.SealedFrameLayout;
import io.venation.internal.codec.link.FetchPartDecoder;
import io.venation.internal.codec.link.FetchPartEncoder;
import io.venation.internal.codec.link.FetchRequestDecoder;
import io.venation.internal.codec.link.FetchRequestEncoder;
import io.venation.internal.codec.session.MessageHeaderDecoder;
import io.venation.journal.JournalControl;
import io.venation.journal.JournalReader;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.security.KeyDirectory;
import io.venation.security.Permission;
import io.venation.session.internal.ControlText;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;

/**
 * Fetches frames for a promotion in control messages. A lane is faster, but only the end that has opened the connection can have one. Each end
 * has one open request at a time. One thread.
 */
public final class FrameFetch {
    private static final int PART_LENGTH = SealedFrameLayout.LENGTH / 2;

    private final LinkSession<?> link;
    private final ReportExchange.Reporter site;
    private final ByteArrayOutputStream received = new ByteArrayOutputStream();

    /** Null without an open request. */
    private Consumer<byte[]> receiver;

    /** Null unless that request is still to be sent. */
    private Consumer<FetchRequestEncoder> request;

    /** Null unless the peer waits for an answer. */
    private ByteBuffer unsent;

    FrameFetch(final LinkSession<?> link, final ReportExchange.Reporter site) {
        this.link = link;
        this.site = site;
    }

    /** Requests the next frames, unless the connection is busy. The receiver must verify them. It gets none if the peer lacks them. */
    public void tryRequest(final String stream, final JournalControl.Position start, final Consumer<byte[]> onFrames) {
        if (receiver == null) {
            receiver = onFrames;
            request = encoder -> {
                final byte[] name = LinkProtocol.bytes(stream);
                encoder.next(start.sequence())
                        .putChainHead(start.chainHead().toBytes(), 0, ReceiptLayout.DIGEST_LENGTH)
                        .putStream(name, 0, name.length);
            };
        }
    }

    void onMessage(final MessageHeaderDecoder header, final DirectBuffer buffer, final int offset) {
        if (header.templateId() == FetchRequestDecoder.TEMPLATE_ID) {
            onRequest(new FetchRequestDecoder().wrap(buffer, offset, header.blockLength(), header.version()));
        } else {
            onPart(new FetchPartDecoder().wrap(buffer, offset, header.blockLength(), header.version()));
        }
    }

    private void onRequest(final FetchRequestDecoder message) {
        if (unsent != null) {
            throw LinkProtocol.violation("second request for frames before the answer");
        }
        final String stream = LinkProtocol.text(message.streamLength(), message::getStream);
        final JournalControl.Position start = new JournalControl.Position(
                LinkProtocol.position(message.next()), LinkProtocol.digest(message::getChainHead));
        final KeyDirectory keys = link.env.keys();
        final boolean mayRead =
                keys == null || keys.refusal(link.channel().node(), Permission.Kind.READ, stream) == null;
        unsent = ByteBuffer.wrap(mayRead ? site.frames(stream, start) : new byte[0]);
    }

    private void onPart(final FetchPartDecoder message) {
        final byte[] part = ControlText.bytes(message.contentLength(), PART_LENGTH, message::getContent);
        if (receiver == null || received.size() + part.length > JournalReader.BATCH_LIMIT * SealedFrameLayout.LENGTH) {
            throw LinkProtocol.violation("the peer sends frames that were not requested");
        }
        received.writeBytes(part);
        if (part.length == 0) {
            receiver.accept(received.toByteArray());
            receiver = null;
            received.reset();
        }
    }

    /** Sends one message, and returns the work done. */
    int doWork() {
        if ((request == null && unsent == null) || link.channel().flush() == 0) {
            return 0;
        }
        if (request != null) {
            request.accept(link.channel().begin(new FetchRequestEncoder()));
            request = null;
        } else {
            final int length = Math.min(PART_LENGTH, unsent.remaining());
            final byte[] part = new byte[length];
            unsent.get(part);
            link.channel().begin(new FetchPartEncoder()).putContent(part, 0, length);
            unsent = length == 0 ? null : unsent;
        }
        link.send();
        return 1;
    }
}
