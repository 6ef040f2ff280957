package io.venation.host.internal.connection;

import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.session.internal.ControlText;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Encodes and decodes the digests in messages. */
public final class DigestCodec {
    private DigestCodec() {}

    /** Returns digests one after the other, 32 bytes each. */
    public static byte[] encode(final Collection<Digest> frames) {
        final byte[] digests = new byte[frames.size() * ReceiptLayout.DIGEST_LENGTH];
        int offset = 0;
        for (final Digest frame : frames) {
            frame.write(digests, offset);
            offset += ReceiptLayout.DIGEST_LENGTH;
        }
        return digests;
    }

    /** Reads digests that {@link #encode} has written, up to a limit. */
    public static List<Digest> digests(final int length, final int limit, final ControlText.Getter getter) {
        final byte[] digests = new byte[Math.clamp(length, 0, limit * ReceiptLayout.DIGEST_LENGTH)];
        getter.get(digests, 0, digests.length);
        final List<Digest> wanted = new ArrayList<>();
        for (int offset = 0;
                offset + ReceiptLayout.DIGEST_LENGTH <= digests.length;
                offset += ReceiptLayout.DIGEST_LENGTH) {
            wanted.add(Digest.read(digests, offset));
        }
        return wanted;
    }

    /** Reads a digest that is a field of a message. */
    public static Digest digest(final ControlText.Getter getter) {
        final byte[] digest = new byte[ReceiptLayout.DIGEST_LENGTH];
        getter.get(digest, 0, digest.length);
        return Digest.read(digest, 0);
    }
}
