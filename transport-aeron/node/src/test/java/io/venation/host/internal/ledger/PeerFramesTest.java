package io.venation.host.internal.ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.frame.LatticeFrame;
import io.venation.host.internal.connection.DigestCodec;
import io.venation.host.internal.connection.FrameCounts;
import io.venation.host.internal.connection.NodeCounters;
import io.venation.receipt.Digest;
import io.venation.store.FrameSource;
import java.lang.foreign.Arena;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Requests a frame from nodes that answer at once, or not at all. */
final class PeerFramesTest {
    private static final Digest FIRST = new Digest(1, 0, 0, 0);
    private static final Digest SECOND = new Digest(2, 0, 0, 0);
    private static final Digest STRANGER = new Digest(3, 0, 0, 0);

    private final byte[] frame = new byte[LatticeFrame.LENGTH];
    private final Digest digest = Digest.of(frame);
    private final List<Digest> asked = new ArrayList<>();
    private boolean isFirstSilent;
    private final NodeCounters counters = new NodeCounters();
    private final PeerFrames frames =
            new PeerFrames(() -> List.of(FIRST, SECOND), (node, request) -> answer(node), counters);

    private void answer(final Digest node) {
        asked.add(node);
        if (node.equals(SECOND)) {
            for (int i = 0; i < 1_000; i++) {
                frames.onFrame(STRANGER, digest); // it does not have the frame, but has not been asked
            }
            frames.onFrame(SECOND, digest, frame);
        } else if (!isFirstSilent) {
            final byte[] damaged = frame.clone();
            damaged[7] = 1;
            frames.onFrame(FIRST, digest, damaged);
        }
    }

    private void fetch() {
        fetch(frames);
    }

    private void fetch(final PeerFrames source) {
        try (Arena arena = Arena.ofConfined()) {
            final long address = arena.allocate(32, Long.BYTES).address();
            digest.write(address);
            assertNotEquals(FrameSource.NOT_FOUND, source.get(address));
        }
    }

    @Test
    void shouldAskTheNextNodeIfAFrameIsDamaged() {
        fetch();
        assertEquals(List.of(FIRST, SECOND), asked);
        assertEquals(List.of(1.0, 1.0), FrameCounts.verifiedAndRejected(counters));
    }

    /** Each request to a silent node takes seconds, and the state can need many requests. */
    @Test
    @Tag("nightly")
    void shouldAskASilentNodeLast() {
        isFirstSilent = true;
        fetch();
        fetch();
        assertEquals(List.of(FIRST, SECOND, SECOND), asked);
    }

    @Test
    void shouldAskASlowNodeLast() {
        final PeerFrames[] source = {null};
        source[0] = new PeerFrames(
                () -> List.of(FIRST, SECOND),
                (node, request) -> {
                    asked.add(node);
                    CompletableFuture.delayedExecutor(node.equals(FIRST) ? 600 : 0, TimeUnit.MILLISECONDS)
                            .execute(() -> source[0].onFrame(node, digest, frame));
                },
                counters);
        fetch(source[0]);
        asked.clear();
        fetch(source[0]);
        assertEquals(SECOND, asked.getFirst());
    }

    /** Each of its answers comes in time. */
    @Test
    @Tag("nightly")
    void shouldAskTheNextNodeIfTheAnswersDribble() {
        final List<Digest> wanted = IntStream.range(0, PeerFrames.REQUEST_LIMIT)
                .mapToObj(i -> i == 0 ? digest : new Digest(i, 1, 0, 0))
                .toList();
        final PeerFrames[] source = {null};
        final AtomicInteger sentCount = new AtomicInteger();
        final Thread liar = new Thread(() -> {
            for (int i = 0; i < wanted.size() && !Thread.currentThread().isInterrupted(); i++) {
                sentCount.incrementAndGet();
                source[0].onFrame(FIRST, wanted.get(i));
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
            }
        });
        source[0] = new PeerFrames(
                () -> List.of(FIRST, SECOND),
                (node, request) -> {
                    if (node.equals(FIRST)) {
                        liar.start();
                    } else {
                        wanted.forEach(each -> source[0].onFrame(SECOND, each, frame));
                    }
                },
                counters);
        final List<Integer> found = new ArrayList<>();
        try (Arena arena = Arena.ofConfined()) {
            final long digests = arena.allocateFrom(ValueLayout.JAVA_BYTE, DigestCodec.encode(wanted))
                    .address();
            source[0].fetch(digests, wanted.size(), (index, address) -> found.add(index));
        }
        assertEquals(List.of(0), found);
        assertTrue(sentCount.get() < wanted.size(), "it has waited for all answers");
        liar.interrupt();
    }
}
