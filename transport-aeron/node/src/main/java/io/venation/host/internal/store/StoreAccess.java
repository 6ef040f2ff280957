package io.venation.host.internal.store;

import io.venation.cam.DeduplicationNetwork.Result.Stored;
import io.venation.cam.internal.StoreCommand;
import io.venation.ledger.CertifiedMap;
import io.venation.receipt.Digest;
import io.venation.security.KeyDirectory;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/** Gives a {@link NetworkStoreClient} the store of a network, in the process of a node or from another one. Thread-safe. */
public interface StoreAccess extends AutoCloseable {
    /** Most frames per {@link #put}. */
    int PUT_LIMIT = 64;
    /** A node without any answer for this time is closed or cut off. Each request ends sooner, also if it fails. */
    long SILENCE_MS = 60_000;

    /**
     * Stores frames. Waits if too many frames are on their way. If the node is closed, the result never completes.
     *
     * @param sweep   number of the upload.
     * @param isMarks whether the frames are the marks of this sweep, which full nodes store too.
     * @param frames  1 to {@value #PUT_LIMIT} frames by their digests. The caller must not change them, because nodes can request them later.
     * @return completes when a majority of the holders has the frames on disk. Otherwise it fails with one line for the user.
     */
    CompletableFuture<Stored> put(long sweep, boolean isMarks, Map<Digest, byte[]> frames);

    /** Returns how many frames of the puts the nodes have requested from this process. */
    long sentCount();

    /**
     * Requests frames.
     *
     * @param frames 1 to {@link FrameTransfers#REQUEST_LIMIT} digests.
     * @param then   receives each frame once, on any thread; null if no node has provided it.
     */
    void read(List<Digest> frames, BiConsumer<Digest, byte[]> then);

    /**
     * Lets a node read and verify its copies of frames.
     *
     * @param node    that should have them.
     * @param isQuick whether the node only looks them up. It then does not notice new damage.
     * @param frames  1 to {@link FrameChecks#REQUEST_LIMIT} digests.
     * @return the missing and the damaged ones, one bit for each frame, the first one in bit 0; null if the node does not answer. Fails
     *         with one line for the user if the connection has ended.
     */
    CompletableFuture<Long> check(Digest node, boolean isQuick, List<Digest> frames);

    /**
     * Checks that a frame without an answer is missing, and not only the connection.
     *
     * @throws IOException if the connection has ended. The message is one line for the user.
     */
    default void checkOpen() throws IOException {}

    /**
     * Submits a command, and waits for its result.
     *
     * @return see {@link io.venation.cam.internal.StoreLedger#result}.
     * @throws IOException if the outcome is unknown. The message is one line for the user.
     */
    long submit(StoreCommand command) throws IOException;

    /**
     * Returns a state of the ledger that contains all earlier results.
     *
     * @throws IOException if the ledger does not answer. The message is one line for the user.
     */
    CertifiedMap ledger() throws IOException;

    /**
     * Returns the id of the network.
     *
     * @throws IOException if the ledger does not answer. The message is one line for the user.
     */
    Digest network() throws IOException;

    /** Returns the key of the user, and the nodes to which the user has given names. */
    KeyDirectory keys();

    @Override
    void close();
}
