package io.venation.object.internal;

import io.venation.object.ObjectWriter;

/** Cuts files into the same chunks as an {@link ObjectWriter}, for callers that store no object. Stateless; any thread. */
public final class FileChunks {
    /** The shortest chunk, except for the last one of a file. */
    public static final int MIN_LENGTH = ContentChunker.MIN_LENGTH;

    private FileChunks() {}

    /**
     * Returns the length of the next chunk. The digest of a chunk is that of a frame with its bytes, followed by zeros.
     *
     * @param address absolute address of its first byte.
     * @param length  number of available bytes, at least 1. It may be below 12,288 only at the end of the file.
     * @return 1..12,288.
     */
    public static int next(final long address, final int length) {
        return ContentChunker.next(address, length);
    }
}
