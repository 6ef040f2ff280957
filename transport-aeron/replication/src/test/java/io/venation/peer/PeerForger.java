package io.venation.peer;

import io.aeron.ExclusivePublication;
import io.aeron.Subscription;
import io.venation.internal.codec.peer.BooleanType;
import io.venation.internal.codec.peer.FramesReplyDecoder;
import io.venation.internal.codec.peer.FramesRequestEncoder;
import io.venation.internal.codec.peer.LogReplyDecoder;
import io.venation.internal.codec.peer.LogRootReplyDecoder;
import io.venation.internal.codec.peer.LogRootsReplyDecoder;
import io.venation.internal.codec.peer.ReconciliationPartDecoder;
import io.venation.internal.codec.peer.ReconciliationPartEncoder;
import io.venation.internal.codec.session.FailureDecoder;
import io.venation.internal.codec.session.MessageHeaderDecoder;
import io.venation.internal.codec.session.OpenRequestEncoder;
import io.venation.session.ControlReader;
import io.venation.session.ControlWriter;
import io.venation.transfer.Turns;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A peer on IPC that sends any message a test needs, with correct digests. It receives frames only on request. */
final class PeerForger implements AutoCloseable, ControlReader.Consumer {
    private static int streamCount;

    private final int streamId = 2_000 + ++streamCount;
    private final TestServe serve;
    private final Subscription replies;
    private final Subscription frames;
    private final ExclusivePublication publication;
    final ControlWriter control;
    private ControlReader reader;
    boolean isWelcome;
    boolean hasReconciled;
    int givenCount;
    String failure;

    PeerForger(final TestServe serve) {
        this.serve = serve;
        replies = serve.aeron().addSubscription("aeron:ipc", streamId);
        frames = serve.aeron().addSubscription("aeron:ipc", -streamId);
        publication = serve.aeron()
                .addExclusivePublication(serve.peerEndpoint.controlChannel(), PeerProtocol.PROTOCOL.controlStreamId());
        control = new ControlWriter(publication, serve.kernels);
    }

    PeerForger hello(final Consumer<OpenRequestEncoder> change) throws Exception {
        final OpenRequestEncoder hello = control.begin(new OpenRequestEncoder())
                .protocol(PeerProtocol.PROTOCOL.schemaId())
                .lowestVersion(PeerProtocol.PROTOCOL.version())
                .highestVersion(PeerProtocol.PROTOCOL.version())
                .sessionId(streamId)
                .framesSessionId(0)
                .suite((short) 0)
                .replyStreamId(streamId)
                .framesStreamId(-streamId)
                .replyPort(0)
                .framesPort(0);
        change.accept(hello);
        return end();
    }

    PeerForger welcomed() throws Exception {
        hello(hello -> {});
        Turns.until(() -> poll().isWelcome);
        return this;
    }

    PeerForger frames(final long number, final byte[] digests) throws Exception {
        control.begin(new FramesRequestEncoder()).number(number).putDigests(digests, 0, digests.length);
        return end();
    }

    PeerForger part(final int isLast, final byte[] content, final int length) throws Exception {
        control.begin(new ReconciliationPartEncoder())
                .isLast(BooleanType.get((short) isLast))
                .putContent(content, 0, length);
        return end();
    }

    /** Completes the current message and sends it. */
    PeerForger end() throws Exception {
        control.end();
        Turns.until(() -> poll().failure != null || control.flush() == 1);
        return this;
    }

    /** Sends bytes as they are. */
    void send(final byte[] bytes, final int length) throws Exception {
        Turns.until(() -> publication.offer(new UnsafeBuffer(bytes), 0, length) >= 0);
    }

    /** Returns the server's reason for the end of the session. */
    String failure() throws Exception {
        Turns.until(() -> poll().failure != null);
        return failure;
    }

    PeerForger poll() {
        if (reader == null && replies.imageCount() > 0) {
            reader = new ControlReader(replies.imageAtIndex(0), serve.kernels, this);
        }
        if (reader != null) {
            reader.poll(8);
        }
        return this;
    }

    /** Frees the window for more frames and ignores their contents. */
    PeerForger pollFrames() {
        frames.poll((buffer, offset, length, header) -> {}, 64);
        return this;
    }

    @Override
    public boolean isReadyFor(final MessageHeaderDecoder header) {
        return true;
    }

    @Override
    public void onMessage(final MessageHeaderDecoder header, final DirectBuffer buffer, final int offset) {
        if (header.schemaId() == FailureDecoder.SCHEMA_ID) {
            if (header.templateId() == FailureDecoder.TEMPLATE_ID) {
                final FailureDecoder message =
                        new FailureDecoder().wrap(buffer, offset, header.blockLength(), header.version());
                final byte[] text = new byte[message.textLength()];
                message.getText(text, 0, text.length);
                failure = new String(text, StandardCharsets.UTF_8);
            } else {
                isWelcome = true;
            }
            return;
        }
        switch (header.templateId()) {
            case FramesReplyDecoder.TEMPLATE_ID -> givenCount++;
            case ReconciliationPartDecoder.TEMPLATE_ID -> hasReconciled = true;
            case LogReplyDecoder.TEMPLATE_ID, LogRootsReplyDecoder.TEMPLATE_ID, LogRootReplyDecoder.TEMPLATE_ID -> {}
            default -> throw new AssertionError("templateId=" + header.templateId());
        }
    }

    @Override
    public void close() {
        CloseHelper.closeAll(control, frames, replies);
    }
}
