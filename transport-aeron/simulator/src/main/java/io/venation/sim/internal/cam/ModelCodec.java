package io.venation.sim.internal.cam;

import io.venation.cam.internal.StoreCodec;
import io.venation.cam.internal.StoreMessage;
import io.venation.cam.internal.StoreMessage.Offer;
import io.venation.cam.internal.StoreMessage.StoreFrames;
import io.venation.ledger.internal.LedgerCodec;
import io.venation.node.internal.Message;
import io.venation.node.internal.MessageCodec;
import io.venation.receipt.Digest;
import io.venation.sim.internal.cam.ModelSite.Contents;
import io.venation.sim.internal.cam.ModelSite.Request;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Encodes all messages of the {@link NetworkScenario}. The first byte tells which codec has the rest. The messages of the
 * {@link ModelSite} are lists of frames, so they use {@link StoreFrames}.
 */
final class ModelCodec implements MessageCodec {
    private static final byte LEDGER = 0;
    private static final byte STORE = 1;
    private static final byte REQUEST = 2;
    private static final byte CONTENTS = 3;

    private final LedgerCodec ledger = new LedgerCodec();
    private final StoreCodec store = new StoreCodec();

    @Override
    public int encode(final Message message, final MutableDirectBuffer buffer, final int offset) {
        return switch (message) {
            case final StoreMessage sent -> encode(STORE, store, sent, buffer, offset);
            case final Request request ->
                encode(REQUEST, store, frames(request.fetch(), request.frames()), buffer, offset);
            case final Contents contents ->
                encode(CONTENTS, store, frames(contents.fetch(), contents.frames()), buffer, offset);
            default -> encode(LEDGER, ledger, message, buffer, offset);
        };
    }

    private static int encode(
            final byte kind,
            final MessageCodec codec,
            final Message message,
            final MutableDirectBuffer buffer,
            final int offset) {
        buffer.putByte(offset, kind);
        return 1 + codec.encode(message, buffer, offset + 1);
    }

    private static StoreFrames frames(final long fetch, final List<Digest> frames) {
        return new StoreFrames(
                fetch,
                0,
                false,
                frames.stream().map(frame -> new Offer(frame, 0)).toList());
    }

    @Override
    public Message decode(final DirectBuffer buffer, final int offset, final int length) {
        final byte kind = buffer.getByte(offset);
        final Message message = (kind == LEDGER ? ledger : store).decode(buffer, offset + 1, length - 1);
        if (kind == LEDGER || kind == STORE) {
            return message;
        }
        if (!(message instanceof final StoreFrames list)) {
            throw new IllegalArgumentException("kind=" + kind + ": is no list of frames");
        }
        final List<Digest> frames = list.frames().stream().map(Offer::frame).toList();
        return kind == REQUEST ? new Request(list.put(), frames) : new Contents(list.put(), frames);
    }
}
