package io.venation.host.internal.ledger;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.host.internal.cluster.ClusterCodec;
import io.venation.host.internal.connection.DigestCodec;
import io.venation.host.internal.connection.NodeCounters;
import io.venation.internal.codec.cluster.GetFramesEncoder;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.store.FrameSource;
import java.lang.foreign.Arena;
import java.lang.ref.Reference;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Requests frames from other nodes, one node after the other. One thread at a time, which waits. Only {@link #onFrame} may be
 * called from other threads.
 */
final class PeerFrames implements FrameSource {
    /** Frames of one request. Their answers fit into the queue of a connection. */
    static final int REQUEST_LIMIT = 64;

    private static final int DIGEST_LENGTH = ReceiptLayout.DIGEST_LENGTH;
    /** The next node gets the request if the current one is silent for this time. */
    private static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(2);
    /** A silent node gets no request for this time, unless no other node answers. It may not use the ledger. */
    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(30);

    /** A node that needs longer for a request comes after the others, for {@link #PAUSE_NS}. So a liar cannot stay the first one. */
    private static final long SLOW_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long SHORTEST_FRAME_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final byte[] MISSING = {};

    /** An answer. The frame is empty if the node does not have it. */
    private record Answer(Digest digest, byte[] frame) {}

    /** A slow request. On a slow line, all are slow, so the fastest node comes first. */
    private record Slow(long startNs, long durationNs) {}

    private final Supplier<List<Digest>> nodes;
    private final BiConsumer<Digest, byte[]> output;
    private final NodeCounters counters;
    /** If there is no space, answers are lost. So no node can fill the memory. */
    private final BlockingQueue<Answer> answers = new ArrayBlockingQueue<>(2 * REQUEST_LIMIT);
    /** By node that did not answer the last time: when. */
    private final Map<Digest, Long> silentNs = new HashMap<>();

    /** The same for a node that has answered slowly. */
    private final Map<Digest, Slow> slow = new HashMap<>();
    /** A node has {@link #SILENCE_NS} for a whole request, and each valid frame adds this time. So a liar cannot delay every answer. */
    private long frameNs = SHORTEST_FRAME_NS;

    /** The node that has the current request, or null. */
    private volatile Digest asked;
    /** The frames of the current request that have not arrived. */
    private final Set<Digest> waiting = ConcurrentHashMap.newKeySet();

    private final Arena arena = Arena.ofAuto();
    private final long buffer = arena.allocate(LatticeFrame.LENGTH, Long.BYTES).address();

    /**
     * Creates a source.
     *
     * @param nodes  returns the nodes that may have the frames, the best one first.
     * @param output sends a message to a node.
     * @param counters of the node.
     */
    PeerFrames(
            final Supplier<List<Digest>> nodes, final BiConsumer<Digest, byte[]> output, final NodeCounters counters) {
        this.counters = counters;
        this.nodes = nodes;
        this.output = output;
    }

    /** Receives an answer. Ignores it if this node has not asked the sender. A damaged frame counts as missing. */
    void onFrame(final Digest from, final Digest digest, final byte... frame) {
        if (from.equals(asked) && waiting.contains(digest)) {
            final boolean isValid = Digest.of(frame).equals(digest);
            if (frame.length > 0) {
                counters.onFrame(isValid);
            }
            answers.offer(new Answer(digest, isValid ? frame : MISSING));
        }
    }

    @Override
    public long get(final long digest) {
        final long[] found = {NOT_FOUND};
        fetch(digest, 1, (index, frame) -> found[0] = frame);
        return found[0];
    }

    @Override
    public void fetch(final long digests, final int count, final Sink sink) {
        final Map<Digest, Integer> missing = new HashMap<>();
        for (int i = 0; i < count; i++) {
            missing.put(Digest.read(digests + (long) i * DIGEST_LENGTH), i);
        }
        final int wantedCount = missing.size();
        final long nowNs = System.nanoTime();
        silentNs.values().removeIf(sinceNs -> nowNs - sinceNs > PAUSE_NS);
        slow.values().removeIf(request -> nowNs - request.startNs > PAUSE_NS);
        final Set<Digest> silent = Set.copyOf(silentNs.keySet());
        final List<Digest> ordered = nodes.get().stream()
                .sorted(Comparator.<Digest, Boolean>comparing(silent::contains)
                        .thenComparingLong(node -> slow.containsKey(node) ? slow.get(node).durationNs : 0))
                .toList();
        boolean isAnswered = false;
        for (final Digest node : ordered) {
            if (isAnswered && silent.contains(node)) {
                break;
            }
            final List<Digest> wanted = List.copyOf(missing.keySet());
            for (int from = 0; from < wanted.size(); from += REQUEST_LIMIT) {
                if (!request(
                        node, wanted.subList(from, Math.min(wanted.size(), from + REQUEST_LIMIT)), missing, sink)) {
                    break;
                }
                isAnswered = true;
            }
        }
        if (!isAnswered && missing.size() < wantedCount) { // no node was fast enough, so the line is slow
            frameNs = Math.min(2 * frameNs, SILENCE_NS);
        } else {
            frameNs = Math.max(frameNs - frameNs / 8, SHORTEST_FRAME_NS);
        }
        asked = null;
        Reference.reachabilityFence(arena);
    }

    /** Requests frames from a node. Returns false if the node does not answer. */
    private boolean request(
            final Digest node, final List<Digest> wanted, final Map<Digest, Integer> missing, final Sink sink) {
        final byte[] digests = DigestCodec.encode(wanted);
        answers.clear();
        waiting.clear();
        waiting.addAll(wanted);
        asked = node;
        final long startNs = System.nanoTime();
        output.accept(
                node,
                ClusterCodec.encode((to, header) -> new GetFramesEncoder()
                        .wrapAndApplyHeader(to, 0, header)
                        .putDigests(digests, 0, digests.length)));
        long deadlineNs = startNs + SILENCE_NS;
        while (!waiting.isEmpty()) {
            final Answer answer = next(Math.min(SILENCE_NS, deadlineNs - System.nanoTime()));
            if (answer == null) {
                silentNs.put(node, System.nanoTime());
                return false;
            }
            if (waiting.remove(answer.digest) && answer.frame.length == LatticeFrame.LENGTH) {
                deadlineNs += frameNs;
                OffHeap.put(buffer, answer.frame, 0, answer.frame.length);
                sink.onFrame(missing.remove(answer.digest), buffer);
            }
        }
        silentNs.remove(node);
        final long durationNs = System.nanoTime() - startNs;
        if (durationNs > SLOW_NS) {
            slow.put(node, new Slow(startNs, durationNs));
        }
        return true;
    }

    private Answer next(final long timeoutNs) {
        try {
            return answers.poll(timeoutNs, TimeUnit.NANOSECONDS);
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
            return null;
        }
    }
}
