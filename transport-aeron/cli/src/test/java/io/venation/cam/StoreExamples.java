package io.venation.cam;

import io.venation.cam.internal.StoreMessage;
import io.venation.node.Signature;
import io.venation.node.Statement;
import io.venation.node.internal.Message;
import io.venation.receipt.Digest;
import java.util.List;
import java.util.function.Function;

/** Makes the messages between holders that docs/internals/protocols shows. */
public final class StoreExamples {
    private StoreExamples() {}

    /** Returns the request to store a frame, and the answer of a holder that has lacked it. */
    public static List<Message> put(
            final Digest network, final Digest frame, final Function<Statement, Signature> signer) {
        final StoreMessage.StoreFrames request =
                new StoreMessage.StoreFrames(7, 1, false, List.of(new StoreMessage.Offer(frame, 1)));
        return List.of(request, new StoreMessage.FramesStored(7, 1, signer.apply(request.statement(network, 1))));
    }
}
