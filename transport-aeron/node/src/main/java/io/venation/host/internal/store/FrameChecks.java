package io.venation.host.internal.store;

import io.venation.host.internal.connection.AnswerSender;
import io.venation.host.internal.connection.DigestCodec;
import io.venation.host.internal.connection.RequestCodec;
import io.venation.host.internal.runtime.NodeThread;
import io.venation.internal.codec.node.BooleanType;
import io.venation.internal.codec.node.CheckFramesDecoder;
import io.venation.internal.codec.node.CheckFramesEncoder;
import io.venation.internal.codec.node.FramesCheckedDecoder;
import io.venation.internal.codec.node.FramesCheckedEncoder;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.security.internal.MessageOutput;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Lets other nodes verify their copies of frames. The frames do not move. One thread, that of the {@link NetworkStore}.
 */
final class FrameChecks {
    /** Most frames in a request: one for each bit of the answer. */
    static final int REQUEST_LIMIT = Long.SIZE;
    /** A node with a slow disk reads many frames in this time. */
    private static final long SILENCE_MS = 20_000;

    private static final int DIGEST_LENGTH = ReceiptLayout.DIGEST_LENGTH;

    private record Request(Digest node, long id) {}

    private final NodeThread thread;
    private final BiConsumer<Digest, byte[]> output;
    private final Map<Request, Consumer<Long>> waiting = new HashMap<>();
    private long requestCount;

    /**
     * Creates an object without requests.
     *
     * @param thread of the owner.
     * @param output sends a message to a node.
     */
    FrameChecks(final NodeThread thread, final BiConsumer<Digest, byte[]> output) {
        this.thread = thread;
        this.output = output;
    }

    /**
     * Asks another node.
     *
     * @param isQuick as in {@link StoreAccess#check}.
     * @param frames  1 to {@value #REQUEST_LIMIT}.
     * @param then    receives the result of that method.
     */
    void ask(final Digest node, final boolean isQuick, final List<Digest> frames, final Consumer<Long> then) {
        final Request request = new Request(node, requestCount++);
        waiting.put(request, then);
        output.accept(node, encode(request.id, node, isQuick, frames));
        thread.after(SILENCE_MS, () -> finish(request, null));
    }

    /** Receives the answer of a node. */
    void onAnswer(final Digest from, final long id, final Long missing) {
        finish(new Request(from, id), missing);
    }

    private void finish(final Request request, final Long missing) {
        final Consumer<Long> then = waiting.remove(request);
        if (then != null) {
            then.accept(missing);
        }
    }

    static byte[] encode(final long id, final Digest node, final boolean isQuick, final List<Digest> frames) {
        final byte[] receiver = DigestCodec.encode(List.of(node));
        final byte[] digests = DigestCodec.encode(frames);
        return RequestCodec.encode((buffer, header) -> new CheckFramesEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .id(id)
                .isQuick(isQuick ? BooleanType.T : BooleanType.F)
                .putNode(receiver, 0, DIGEST_LENGTH)
                .putDigests(digests, 0, digests.length));
    }

    /** Answers a request. */
    static void answer(final MessageOutput output, final long id, final Long missing) {
        AnswerSender.send(
                output,
                (buffer, header) -> new FramesCheckedEncoder()
                        .wrapAndApplyHeader(buffer, 0, header)
                        .id(id)
                        .isSilent(missing == null ? BooleanType.T : BooleanType.F)
                        .missing(missing == null ? 0 : missing));
    }

    static List<Digest> frames(final CheckFramesDecoder request) {
        return DigestCodec.digests(request.digestsLength(), REQUEST_LIMIT, request::getDigests);
    }

    static Long missing(final FramesCheckedDecoder answer) {
        return answer.isSilent() == BooleanType.T ? null : answer.missing();
    }
}
