package io.venation.store;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** Computes CRC32C checksums of data that contains its own checksum. */
final class Checksums {
    private static final byte[] ZERO = new byte[Integer.BYTES];

    private Checksums() {}

    /**
     * Computes the checksum from 0 to the limit, with zeroes in the four bytes at {@code checksumOffset}. Does not
     * change position or limit.
     */
    static int of(final ByteBuffer bytes, final int checksumOffset) {
        return of(new CRC32C(), bytes, 0, bytes.limit(), checksumOffset);
    }

    /** Computes the checksum of a range with a reusable checksum object. Sets the position to 0 and keeps the limit. */
    static int of(final CRC32C crc, final ByteBuffer bytes, final int from, final int to, final int checksumOffset) {
        final int limit = bytes.limit();
        crc.reset();
        bytes.limit(from + checksumOffset).position(from);
        crc.update(bytes);
        crc.update(ZERO, 0, ZERO.length);
        bytes.limit(to).position(from + checksumOffset + Integer.BYTES);
        crc.update(bytes);
        bytes.limit(limit).position(0);
        return (int) crc.getValue();
    }
}
