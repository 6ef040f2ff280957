package io.venation.host;

import io.venation.cam.DeduplicationNetwork.Result.Stored;
import io.venation.host.internal.store.NetworkStoreClient;
import io.venation.receipt.Digest;
import io.venation.security.KeyDirectory;
import io.venation.store.RootedStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;

/**
 * Reads and writes the store of a network. {@link #force} returns when a majority of the holders of each frame has it on disk. {@link #pin}
 * adds a root to the ledger. All classes that read and write stores work with it.
 *
 * <p>The first put after a pin begins an upload. Its frames are protected for a day. If their root is not pinned by then, a sweep frees them.
 *
 * <p>If a put fails, the next call of {@link #force}, {@link #pin} or {@link #put} throws an exception. Frames can be missing then, so write
 * the object again. The next pin first checks all frames below its root.
 *
 * <p>One thread. {@link #force}, {@link #position} and {@link #durablePosition} may be called from others.
 */
public final class DistributedCAM implements RootedStore {
    private final NetworkStoreClient client;

    DistributedCAM(final NetworkStoreClient client) {
        this.client = client;
    }

    /**
     * Connects to the store of a network, for a process without a node. If the connection ends, all calls fail. Connect again then.
     *
     * @param address {@code HOST:PORT} of a node.
     * @param node    name of the trusted node that must be there, or null for any.
     * @param keys    contains the key of the user, and the trusted nodes.
     * @return the store, for the calling thread.
     * @throws IOException if the node does not answer, or one of the nodes does not trust the other.
     */
    public static DistributedCAM connect(final String address, final String node, final KeyDirectory keys)
            throws IOException {
        return new DistributedCAM(NetworkStoreClient.connect(address, node, keys));
    }

    /**
     * {@inheritDoc}
     *
     * <p>The result tells which frames this upload has not offered before. Holders that have a frame already do not receive it again.
     */
    @Override
    public long put(final long frames, final long stride, final int count, final long digests) {
        return client.put(frames, stride, count, digests);
    }

    @Override
    public long putVerified(
            final long frames,
            final long stride,
            final int count,
            final long mask,
            final long digests,
            final long receipts) {
        return client.putVerified(frames, stride, count, mask, digests, receipts);
    }

    /**
     * {@inheritDoc}
     *
     * @throws UncheckedIOException if a put has failed, until the next put or pin.
     */
    @Override
    public void force() {
        client.force();
    }

    @Override
    public long position() {
        return client.position();
    }

    @Override
    public long durablePosition() {
        return client.durablePosition();
    }

    /**
     * {@inheritDoc}
     *
     * <p>This ends the upload. If the upload has not offered all frames below a new root, the method first reads and offers them, because a
     * sweep could be about to free them. So the pin of a changed tree reads the whole tree. After 2²² frames, an upload no
     * longer notices frames that it has not offered. Call {@link #offer} then.
     */
    @Override
    public boolean pin(final long root) {
        return client.pin(root);
    }

    /**
     * {@inheritDoc}
     *
     * <p>A new name belongs to the key of this user. If the name belongs to another key, this method fails.
     */
    @Override
    public boolean pinSnapshot(final long snapshot, final String name, final boolean isReplacing) {
        return client.pinSnapshot(snapshot, name, isReplacing);
    }

    /**
     * Reads all frames that are reachable from a stored object, and puts them again. So the current upload protects them until its root is
     * pinned, also if somebody removes the object.
     *
     * @param root of the object.
     * @return false if a frame is missing.
     */
    public boolean offer(final Digest root) {
        return client.offer(root);
    }

    /**
     * {@inheritDoc}
     *
     * <p>If the root is a snapshot of this user, this removes its name. If it is only a snapshot of others, this method fails.
     */
    @Override
    public boolean unpin(final long root) {
        return client.unpin(root);
    }

    @Override
    public Optional<Map<String, Digest>> names() {
        return client.names();
    }

    /**
     * Checks that a name is free, or belongs to the key of this user.
     *
     * @param name of a snapshot.
     * @throws UncheckedIOException if the name belongs to another key. The message is one line for the user.
     */
    public void requireOwner(final String name) {
        client.requireOwner(name);
    }

    /**
     * Lets all nodes free the frames that are not reachable from any root, except those of open uploads.
     *
     * @return the number of reachable frames.
     * @throws IOException if one of them is missing or damaged, or if another sweep begins. Nothing is freed then.
     */
    public long sweep() throws IOException {
        return client.sweep();
    }

    /**
     * Lets all nodes read and verify their copies of the frames that are reachable from the roots. They replace the damaged copies.
     *
     * @param listener receives the progress, and the frames without an undamaged copy.
     * @return the counts.
     * @throws IOException if the connection ends.
     */
    public NetworkCheck.Result verify(final NetworkCheck.Listener listener) throws IOException {
        return client.verify(listener);
    }

    @Override
    public boolean isPinned(final long root) {
        return client.isPinned(root);
    }

    /** {@inheritDoc} Each root has one pin, and one for each of its names. */
    @Override
    public Map<Digest, Long> roots() {
        return client.roots();
    }

    /** {@inheritDoc} The address is valid until the next call of any method. */
    @Override
    public long get(final long wanted) {
        return client.get(wanted);
    }

    @Override
    public boolean keepsFrames() {
        return client.keepsFrames();
    }

    @Override
    public boolean copy(final long wanted, final long target) {
        return client.copy(wanted, target);
    }

    /** {@inheritDoc} The frames are verified. */
    @Override
    public void fetch(final long digests, final int count, final Sink sink) {
        client.fetch(digests, count, sink);
    }

    @Override
    public void expect(final long digests, final int stride, final int count) {
        client.expect(digests, stride, count);
    }

    @Override
    public void expectNode(final long node) {
        client.expectNode(node);
    }

    /**
     * Returns whether this upload has offered a frame. If another upload has stored it, it can be garbage, and a sweep may be about to free
     * it. So each upload must offer all of its frames.
     *
     * <p>A long upload does not remember all of them. Then this method offers the frame again if a node has it.
     */
    @Override
    public boolean contains(final long wanted) {
        return client.contains(wanted);
    }

    /** Returns the number of frames that this object has offered. No node knows all frames of the network. */
    @Override
    public long frameCount() {
        return client.frameCount();
    }

    /** Returns how many frames the nodes have requested, because they lacked them. The objects of {@link VenationNode#cam} share this count. */
    public long sentCount() {
        return client.sentCount();
    }

    /** Returns the fewest copies that the holders have confirmed for a put of this object. It is empty before the end of the first put. */
    public Optional<Stored> copies() {
        return client.copies();
    }

    /**
     * Ends the uploads that another object could not end, because its connection was lost. Otherwise they stay open for a day, and sweeps
     * free no frame that anybody has stored since their start.
     *
     * @param lost is closed, and no other thread uses it.
     * @return false if the ledger can still open an upload of {@code lost}, because a node that is cut off can hold its OPEN command. Call
     *     this method again later.
     * @throws IOException if this connection fails too. Call this method again with the next one.
     */
    public boolean endUploads(final DistributedCAM lost) throws IOException {
        return client.endUploads(lost.client);
    }

    /** Ends an upload without a root. */
    @Override
    public void close() {
        client.close();
    }
}
