package io.venation.store;

import io.venation.receipt.Digest;
import java.util.Map;
import java.util.Optional;

/**
 * Reads a store: frames by digest, and the roots.
 *
 * <p>One thread.
 */
public interface StoreView extends FrameSource {
    /**
     * Copies a frame and verifies the copy, whatever the policy. The caller then has exactly the bytes that were
     * hashed.
     *
     * @param digest absolute address of the 32-byte digest.
     * @param target absolute address of 12,288 bytes. Their contents are undefined if the result is false.
     * @return true if the store has the frame and it is undamaged.
     */
    boolean copy(long digest, long target);

    /**
     * Returns the roots.
     *
     * @return digests and numbers of pins, in the order of their first pins. The map does not change.
     */
    Map<Digest, Long> roots();

    /**
     * Returns the names that the store itself assigns to snapshots. In the store of a network, each name belongs to a key. So a root with
     * the same name in its label is no snapshot there.
     *
     * @return by name: the digest of the snapshot. Empty if the label of each snapshot determines its name.
     */
    default Optional<Map<String, Digest>> names() {
        return Optional.empty();
    }
}
