package io.venation.cam.internal;

import io.venation.cam.internal.StoreMessage.FramesStored;
import io.venation.cam.internal.StoreMessage.StoreFrames;
import io.venation.receipt.Digest;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/** Offers frames to other nodes until they have signed that the frames are on their disks. One thread. */
public final class FrameOffers {
    private static final long REPEAT_MS = 500;
    private static final long LONGEST_REPEAT_MS = 8_000;

    private record Key(long put, Digest node) {}

    private static final class Running {
        private final Supplier<StoreFrames> messages;
        private final IntConsumer then;
        /** The last message. An answer must be for this one. */
        private StoreFrames sent;

        Running(final Supplier<StoreFrames> messages, final IntConsumer then) {
            this.messages = messages;
            this.then = then;
        }
    }

    private final StoreNode node;
    private final Map<Key, Running> offers = new HashMap<>();

    FrameOffers(final StoreNode node) {
        this.node = node;
    }

    /**
     * Offers frames to a node. Replaces an earlier offer of the same put.
     *
     * @param put      number of the put.
     * @param to       node that should store them.
     * @param messages returns the current message; null if the offer can end without an answer.
     * @param then     receives the verified {@link FramesStored#newCount}.
     */
    public void offer(final long put, final Digest to, final Supplier<StoreFrames> messages, final IntConsumer then) {
        final Key key = new Key(put, to);
        final Running offer = new Running(messages, then);
        offers.put(key, offer);
        repeat(key, offer, REPEAT_MS);
    }

    private void repeat(final Key key, final Running offer, final long delayMs) {
        if (offers.get(key) != offer) {
            return;
        }
        offer.sent = offer.messages.get();
        if (offer.sent == null) {
            offers.remove(key);
            return;
        }
        node.send(key.node, offer.sent);
        node.host().after(delayMs, () -> repeat(key, offer, Math.min(2 * delayMs, LONGEST_REPEAT_MS)));
    }

    void onStored(final Digest from, final FramesStored answer) {
        final Key key = new Key(answer.put(), from);
        final Running offer = offers.get(key);
        if (offer != null) {
            node.host()
                    .signer()
                    .verify(
                            from,
                            offer.sent.statement(node.network(), answer.newCount()),
                            answer.signature(),
                            isValid -> {
                                if (isValid && offers.remove(key, offer)) {
                                    offer.then.accept(answer.newCount());
                                }
                            });
        }
    }
}
