package io.venation.consensus.internal;

import io.venation.node.Signature;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import java.nio.ByteOrder;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A frame of commands, signed by the node that has accepted them. So no member can act for the clients of another node.
 *
 * @param node      that has accepted the commands.
 * @param number    random, so that an entry has another id if the node submits it again. The members ignore frames with a decided id.
 * @param entry     of the log. Do not change the array.
 * @param signature of the node.
 * @param group     ids of all frames that the signature covers. Empty if it covers only this one.
 */
public record CommandFrame(Digest node, long number, byte[] entry, Signature signature, List<Digest> group) {
    /** Longest entry in bytes: a receipt and a whole frame. */
    static final int ENTRY_LIMIT = 12_416;

    /** Most frames with one signature. */
    static final int GROUP_LIMIT = 16;

    public CommandFrame {
        group = List.copyOf(group);
        if (group.size() > GROUP_LIMIT) {
            throw new IllegalArgumentException("group.size()=" + group.size() + " not in 0.." + GROUP_LIMIT);
        }
    }

    /** Creates a frame with a signature of its own. */
    public CommandFrame(final Digest node, final long number, final byte[] entry, final Signature signature) {
        this(node, number, entry, signature, List.of());
    }

    /** Returns the id of the frame: BLAKE3 of the node, the entry and the number. */
    Digest id() {
        return id(node, number, entry);
    }

    static Digest id(final Digest node, final long number, final byte... entry) {
        final byte[] hashed = new byte[ReceiptLayout.DIGEST_LENGTH + entry.length + Long.BYTES];
        node.write(hashed, 0);
        System.arraycopy(entry, 0, hashed, ReceiptLayout.DIGEST_LENGTH, entry.length);
        new UnsafeBuffer(hashed).putLong(hashed.length - Long.BYTES, number, ByteOrder.LITTLE_ENDIAN);
        return Digest.of(hashed);
    }
}
