package io.venation.cli.internal.command.hash;

import io.venation.hashing.Blake3;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/**
 * Hashes inputs one after another. BLAKE3 hashes files from 1 MiB with several threads. One thread calls.
 *
 * <p>Files are read, not mapped. If a mapped file shrinks, a kernel that reads beyond its end crashes the process.
 * Reading into a buffer that stays in the cache takes 10 % longer.
 */
public final class InputHasher {
    private static final int BUFFER_LENGTH = 1 << 17;
    private static final long SUBTREES_LENGTH_MIN = 1 << 20;

    private final InputDigest digest;
    private final int threads;
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_LENGTH);
    private final MemorySegment segment = MemorySegment.ofBuffer(buffer);

    public InputHasher(final InputDigest digest, final int threads) {
        this.digest = digest;
        this.threads = threads;
    }

    /** Hashes the rest of an input. The returned digest is valid until the next call. */
    public InputDigest hash(final HashInput input) throws IOException {
        digest.reset();
        if (input.file() != null && digest instanceof InputDigest.Blake3Digest(Blake3 blake3)) {
            final FileChannel file = input.file();
            final long length = file.size();
            if (length >= SUBTREES_LENGTH_MIN) {
                blake3.updateParallel((position, target) -> readFully(file, position, target), length, threads);
                file.position(length);
            }
        }
        while (input.channel().read(buffer.clear()) >= 0) {
            digest.update(segment.asSlice(0, buffer.position()));
        }
        return digest;
    }

    /** Fills the target with the bytes of the file from {@code position}. */
    static void readFully(final FileChannel file, final long position, final MemorySegment target) throws IOException {
        final ByteBuffer bytes = target.asByteBuffer();
        while (bytes.hasRemaining()) {
            if (file.read(bytes, position + bytes.position()) < 0) {
                throw new IOException("shrank while it was read");
            }
        }
    }
}
