package io.venation.host.internal.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.venation.cam.DeduplicationNetwork.Result.Stored;
import io.venation.cam.internal.FrameHost;
import io.venation.cam.internal.StoreNode;
import io.venation.frame.LatticeFrame;
import io.venation.host.Polling;
import io.venation.host.internal.runtime.NodeThread;
import io.venation.receipt.Digest;
import io.venation.sim.internal.World;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(20)
final class FrameUploadsTest {
    private static final Digest FRAME = new Digest(1, 2, 3, 4);
    private static final byte[] BYTES = new byte[LatticeFrame.LENGTH];
    /** The node does not know this sweep yet, so it begins no put. */
    private static final long SWEEP = 1;

    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private final NodeThread thread = new NodeThread("frames", () -> {}, errors::add);
    private final StoreNode node = new StoreNode(null, null, null, null);
    private final FrameUploads uploads = new FrameUploads(thread, () -> node);

    @AfterEach
    void close() {
        thread.close();
        assertEquals(List.of(), errors);
    }

    private CompletableFuture<Stored> put(final FrameUploads.User user) {
        final CompletableFuture<Stored> result = new CompletableFuture<>();
        thread.run(() -> uploads.put(user, SWEEP, false, Set.of(FRAME), result));
        return result;
    }

    private byte[] fetch() throws Exception {
        final CompletableFuture<byte[]> frame = new CompletableFuture<>();
        thread.run(() -> uploads.fetch(FRAME, frame::complete));
        return frame.get();
    }

    @Test
    void shouldGetAFrameAlthoughAnotherUserDoesNotAnswer() throws Exception {
        put((frame, then) -> {});
        put((frame, then) -> then.accept(BYTES));
        put((frame, then) -> {});
        put((frame, then) -> then.accept(null));
        assertArrayEquals(BYTES, fetch());
    }

    @Test
    void shouldReportThatNoUserHasAFrame() throws Exception {
        assertNull(fetch());
        put((frame, then) -> then.accept(null));
        put((frame, then) -> then.accept(null));
        assertNull(fetch());
    }

    /** Otherwise one user could fill the memory, or lock out the others. */
    @Test
    void shouldLimitTheFramesOfAUser() {
        final FrameUploads.User user = (frame, then) -> {};
        final List<CompletableFuture<Stored>> results = new ArrayList<>();
        for (int i = 0; i <= OfferedFrames.LIMIT; i++) {
            results.add(put(user));
        }
        final String problem = assertThrows(ExecutionException.class, results.getLast()::get)
                .getCause()
                .getMessage();
        assertEquals("too many processes store frames through this node. Try again later", problem);
        assertFalse(results.getFirst().isDone());
    }

    /** A holder whose writes fail requests a frame again and again. That is no progress. */
    @Test
    @Tag("nightly")
    void shouldEndAPutAlthoughAHolderKeepsRequestingItsFrame() throws Exception {
        final World world = new World(1, Set.of(), null);
        final Digest id = world.newId();
        // Without a shard map, each put fails, and the node needs only the default methods of its disk.
        final FrameHost disk = (FrameHost) Proxy.newProxyInstance(
                FrameHost.class.getClassLoader(), new Class<?>[] {FrameHost.class}, InvocationHandler::invokeDefault);
        world.add(id, null, host -> new StoreNode(host, id, null, disk));
        world.run(1_000);
        final FrameUploads failing = new FrameUploads(thread, () -> world.protocol(id, StoreNode.class));
        final CompletableFuture<Stored> result = new CompletableFuture<>();
        failing.put((frame, then) -> then.accept(BYTES), 0, false, Set.of(FRAME), result);

        Polling.until(() -> {
            thread.call(() -> {
                        failing.fetch(FRAME, bytes -> {});
                        world.run(60_000);
                        return null;
                    })
                    .get();
            return result.isDone();
        });

        assertThrows(ExecutionException.class, result::get);
    }

    @Test
    void shouldKeepAFrameWhileAnotherPutNeedsIt() {
        final OfferedFrames offered = new OfferedFrames();
        final CompletableFuture<Stored> first = new CompletableFuture<>();
        final CompletableFuture<Stored> second = new CompletableFuture<>();
        offered.add(Map.of(FRAME, BYTES), first);
        offered.add(Map.of(FRAME, BYTES), second);
        first.complete(null);
        assertArrayEquals(BYTES, offered.get(FRAME));
        second.complete(null);
        assertNull(offered.get(FRAME));
    }
}
