package io.venation.host.internal.store;

import io.venation.host.internal.connection.RequestCodec;
import io.venation.host.internal.runtime.NodeThread;
import io.venation.internal.codec.node.BooleanType;
import io.venation.internal.codec.node.ReadFramesEncoder;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.security.internal.MessageOutput;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.agrona.concurrent.NanoClock;

/**
 * Requests frames from other nodes, and from users that store them. Several calls can wait for the same frame of a sender, which sends it
 * once. One thread, that of the {@link NetworkStore}.
 */
public final class FrameTransfers {
    /** Most frames in a request. */
    public static final int REQUEST_LIMIT = 16;
    /** Most frames that a sender has to send at a time. */
    private static final int WINDOW = 8 * REQUEST_LIMIT;

    private static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long CHECK_MS = 1_000;

    /** A node, or the connection of a user, that has to send frames. */
    private final class Source {
        private final Object sender;
        private final Consumer<byte[]> output;
        private final Map<Digest, List<Consumer<byte[]>>> wanted = new HashMap<>();
        private final Deque<Digest> next = new ArrayDeque<>();
        /** By frame: the time of its request. The oldest one is the first. */
        private final SequencedMap<Digest, Long> requested = new LinkedHashMap<>();

        private boolean isPlanned;
        private long heardNs;

        Source(final Object sender, final Consumer<byte[]> output) {
            this.sender = sender;
            this.output = output;
        }

        void add(final Digest frame, final Consumer<byte[]> then) {
            wanted.computeIfAbsent(frame, key -> {
                        next.add(key);
                        return new ArrayList<>();
                    })
                    .add(then);
            if (!isPlanned) {
                isPlanned = true;
                thread.run(this::request); // after other calls that want frames now
            }
        }

        private void request() {
            isPlanned = false;
            while (!next.isEmpty() && requested.size() + REQUEST_LIMIT <= WINDOW) {
                if (requested.isEmpty()) {
                    heardNs = clock.nanoTime();
                }
                final byte[] digests = new byte[Math.min(REQUEST_LIMIT, next.size()) * ReceiptLayout.DIGEST_LENGTH];
                for (int offset = 0; offset < digests.length; offset += ReceiptLayout.DIGEST_LENGTH) {
                    final Digest frame = next.remove();
                    requested.put(frame, clock.nanoTime());
                    frame.write(digests, offset);
                }
                output.accept(RequestCodec.encode((buffer, header) -> new ReadFramesEncoder()
                        .wrapAndApplyHeader(buffer, 0, header)
                        .isLocal(BooleanType.T)
                        .putDigests(digests, 0, digests.length)));
            }
        }

        private void receive(final Digest digest, final byte[] frame) {
            final Long requestedNs = requested.get(digest);
            if (requestedNs == null) {
                return;
            }
            heardNs = clock.nanoTime();
            finish(digest, frame);
            // If the sender answers much later requests, it has not received the earlier one, or the answer is lost.
            while (!requested.isEmpty() && requestedNs - requested.firstEntry().getValue() > SILENCE_NS) {
                finish(requested.firstEntry().getKey(), null);
            }
            request();
        }

        private void finish(final Digest digest, final byte[] frame) {
            requested.remove(digest);
            wanted.remove(digest).forEach(then -> then.accept(frame));
        }

        private boolean isSilent() {
            return !requested.isEmpty() && clock.nanoTime() - heardNs > SILENCE_NS;
        }
    }

    private final NodeThread thread;
    private final NanoClock clock;
    private final BiConsumer<Digest, byte[]> output;
    private final Map<Object, Source> sources = new HashMap<>();

    /**
     * Creates an object that has requested nothing yet.
     *
     * @param thread of the owner.
     * @param clock  measures how long a sender is silent.
     * @param output sends a message to a node.
     */
    FrameTransfers(final NodeThread thread, final NanoClock clock, final BiConsumer<Digest, byte[]> output) {
        this.thread = thread;
        this.clock = clock;
        this.output = output;
        thread.after(CHECK_MS, this::check);
    }

    /**
     * Requests a frame.
     *
     * @param node  that may have the frame.
     * @param frame digest of the frame.
     * @param then  receives the frame; null if the node does not have it, or does not answer.
     */
    void fetch(final Digest node, final Digest frame, final Consumer<byte[]> then) {
        sources.computeIfAbsent(node, key -> new Source(key, message -> output.accept(node, message)))
                .add(frame, then);
    }

    /**
     * Requests a frame from a user.
     *
     * @param user  connection to the process.
     * @param frame digest of the frame.
     * @param then  receives the frame; null if the process does not answer.
     */
    public void fetch(final MessageOutput user, final Digest frame, final Consumer<byte[]> then) {
        sources.computeIfAbsent(
                        user,
                        key -> new Source(
                                key,
                                message -> Thread.startVirtualThread(() -> {
                                    try {
                                        user.send(message); // can wait
                                    } catch (final IOException e) {
                                        // the user has gone
                                    }
                                })))
                .add(frame, then);
    }

    /** Returns how many frames a node still has to send. */
    int load(final Digest node) {
        final Source source = sources.get(node);
        return source == null ? 0 : source.wanted.size();
    }

    /**
     * Receives an answer. Ignores it if this object has not requested the frame there.
     *
     * @param from  the node, or the connection of the user.
     * @param frame that has this digest, or null if the sender does not have it.
     */
    void onFrame(final Object from, final Digest digest, final byte[] frame) {
        final Source source = sources.get(from);
        if (source != null) {
            source.receive(digest, frame);
        }
    }

    /** Gives up the frames of silent senders. Forgets the sources without requests. */
    private void check() {
        thread.after(CHECK_MS, this::check);
        for (final Source source : List.copyOf(sources.values())) {
            if (source.isSilent() || source.wanted.isEmpty()) {
                sources.remove(source.sender);
                source.next.clear();
                List.copyOf(source.wanted.values()).forEach(all -> all.forEach(then -> then.accept(null)));
            }
        }
    }
}
