package io.venation.host.internal.store;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.graph.internal.NodeKinds;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.store.FrameStore;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.ref.Reference;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Reads frames for a {@link NetworkStoreClient}, several requests at a time, also those that it will probably need next. One thread. */
final class ParallelReads {
    /** Most frames that are on their way to this object. */
    private static final int WINDOW = 8 * FrameTransfers.REQUEST_LIMIT;

    /** A frame that has arrived; null if no node has provided it. */
    private record Arrival(Digest digest, byte[] frame) {}

    private final StoreAccess access;
    private final Arena arena = Arena.ofAuto();
    private final long frame = arena.allocate(LatticeFrame.LENGTH, 64).address();
    private final BlockingQueue<Arrival> arrivals = new LinkedBlockingQueue<>();
    /** Frames that are on their way. */
    private final Set<Digest> requested = new HashSet<>();
    /** Frames that the reader will probably need next. */
    private final Deque<Digest> expected = new ArrayDeque<>();

    /** The node of the last {@link #expectNode}, or null. */
    private Digest nextNode;

    /** The frames to which it refers. Null until it has arrived. */
    private List<Digest> belowNextNode;
    /** The last frames that have arrived. The reader has not needed all of them yet. */
    private final Map<Digest, byte[]> recent = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(final Map.Entry<Digest, byte[]> eldest) {
            return size() > 2 * WINDOW;
        }
    };

    ParallelReads(final StoreAccess access) {
        this.access = access;
    }

    /** Implements {@link FrameStore#expect}. */
    void expect(final long digests, final int stride, final int count) {
        expected.clear();
        for (int i = 0; i < Math.min(count, WINDOW); i++) {
            expected.add(Digest.read(digests + (long) i * stride));
        }
    }

    /** Implements {@link FrameStore#expectNode}. */
    void expectNode(final Digest node) {
        if (!node.equals(nextNode)) {
            nextNode = node;
            belowNextNode = null;
        }
        final byte[] bytes = recent.remove(node);
        if (bytes == null) {
            expected.addFirst(node); // each call of expect() clears the queue
            return;
        }
        recent.put(node, bytes); // now it is the last one that the map would drop
        if (belowNextNode == null) {
            belowNextNode = new ArrayList<>();
            OffHeap.put(frame, bytes, 0, LatticeFrame.LENGTH);
            if (NodeKinds.hasReferences(frame)) {
                NodeKinds.references(frame, (target, kind, level, length) -> belowNextNode.add(Digest.read(target)));
            }
        }
        expected.addAll(belowNextNode.subList(0, Math.clamp(WINDOW - expected.size(), 0, belowNextNode.size())));
    }

    /** Implements {@link FrameStore#fetch}. */
    void fetch(final long digests, final int count, final FrameStore.Sink sink) {
        final Map<Digest, List<Integer>> wanted = new LinkedHashMap<>(); // a file can contain a chunk several times
        for (int i = 0; i < count; i++) {
            wanted.computeIfAbsent(
                            Digest.read(digests + (long) i * ReceiptLayout.DIGEST_LENGTH), key -> new ArrayList<>())
                    .add(i);
        }
        while (!arrivals.isEmpty()) {
            receive(arrivals.remove());
        }
        wanted.entrySet().removeIf(entry -> pass(recent.get(entry.getKey()), entry.getValue(), sink));
        final Queue<Digest> next = new ArrayDeque<>(wanted.keySet());
        request(next);
        while (!wanted.isEmpty()) {
            final Arrival arrival = take();
            receive(arrival);
            final List<Integer> indices = wanted.remove(arrival.digest);
            if (indices != null && !pass(arrival.frame, indices, sink)) {
                checkOpen();
            }
            request(next);
        }
        Reference.reachabilityFence(arena);
    }

    private void receive(final Arrival arrival) {
        requested.remove(arrival.digest);
        if (arrival.frame != null) {
            recent.put(arrival.digest, arrival.frame);
        }
    }

    private boolean pass(final byte[] found, final List<Integer> indices, final FrameStore.Sink sink) {
        if (found == null) {
            return false;
        }
        OffHeap.put(frame, found, 0, LatticeFrame.LENGTH);
        indices.forEach(index -> sink.onFrame(index, frame));
        return true;
    }

    /** Requests frames, and then the expected ones, as long as not too many are on their way. */
    private void request(final Queue<Digest> next) {
        while (requested.size() + FrameTransfers.REQUEST_LIMIT <= WINDOW && !(next.isEmpty() && expected.isEmpty())) {
            final List<Digest> request = new ArrayList<>();
            while (request.size() < FrameTransfers.REQUEST_LIMIT && !(next.isEmpty() && expected.isEmpty())) {
                final Digest wanted = next.isEmpty() ? expected.remove() : next.remove();
                if (!recent.containsKey(wanted) && requested.add(wanted)) {
                    request.add(wanted);
                }
            }
            if (!request.isEmpty()) {
                access.read(request, (found, bytes) -> arrivals.add(new Arrival(found, bytes)));
            }
        }
    }

    private void checkOpen() {
        try {
            access.checkOpen();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Arrival take() {
        try {
            final Arrival arrival = arrivals.poll(StoreAccess.SILENCE_MS, TimeUnit.MILLISECONDS);
            if (arrival == null) {
                requested.clear(); // otherwise a later call could wait for them
                throw silent();
            }
            return arrival;
        } catch (final InterruptedException e) {
            throw interrupted();
        }
    }

    static UncheckedIOException interrupted() {
        Thread.currentThread().interrupt();
        return new UncheckedIOException(new InterruptedIOException("interrupted"));
    }

    static UncheckedIOException silent() {
        return new UncheckedIOException(new IOException("the node does not answer. Check that it runs, and try again"));
    }
}
