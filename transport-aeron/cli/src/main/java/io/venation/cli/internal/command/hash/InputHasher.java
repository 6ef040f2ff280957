package io.venation.cli.internal.command.hash;

import io.venation.hashing.Blake3;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.ReadableByteChannel;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * Hashes inputs one after another. BLAKE3 hashes files from 1 MiB with several threads. One thread calls.
 *
 * <p>Files are read, not mapped. If a mapped file shrinks, a kernel that reads beyond its end crashes the process.
 * Reading into a buffer that stays in the cache takes 10 % longer.
 */
final class InputHasher {
    private static final int BUFFER_LENGTH = 1 << 17;
    private static final long SUBTREES_LENGTH_MIN = 1 << 20;

    private final DigestAlgorithm algorithm;
    private final Blake3 blake3;
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_LENGTH);
    private final MemorySegment segment = MemorySegment.ofBuffer(buffer);

    InputHasher(final DigestAlgorithm algorithm, final FrameKernels kernels) {
        this.algorithm = algorithm;
        blake3 = Blake3.hasher(kernels);
    }

    /** Returns the sum of the rest of a stream. */
    byte[] hashStream(final ReadableByteChannel input) throws IOException {
        blake3.reset();
        return finish(input);
    }

    /** Returns the sum of a file. */
    byte[] hashFile(final FileChannel file) throws IOException {
        blake3.reset();
        final long length = file.size();
        if (algorithm == DigestAlgorithm.BLAKE3 && length >= SUBTREES_LENGTH_MIN) {
            final int threads = Runtime.getRuntime().availableProcessors();
            blake3.updateParallel((position, target) -> readFully(file, position, target), length, threads);
            file.position(length);
        }
        return finish(file);
    }

    private byte[] finish(final ReadableByteChannel input) throws IOException {
        if (algorithm == DigestAlgorithm.SHA3_256) {
            return sha3(input);
        }
        while (input.read(buffer.clear()) >= 0) {
            blake3.update(segment.asSlice(0, buffer.position()));
        }
        return blake3.digest();
    }

    private byte[] sha3(final ReadableByteChannel input) throws IOException {
        try {
            final MessageDigest sha3 = MessageDigest.getInstance("SHA3-256");
            while (input.read(buffer.clear()) >= 0) {
                sha3.update(buffer.flip());
            }
            return sha3.digest();
        } catch (final NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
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
