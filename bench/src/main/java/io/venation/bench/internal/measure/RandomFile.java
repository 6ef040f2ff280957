package io.venation.bench.internal.measure;

import io.venation.cli.internal.process.Interruption;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.SplittableRandom;

/** Writes and recognizes the content of transfers. All files begin with the same random bytes. */
public final class RandomFile {
    private static final int SEED = 12_288;
    private static final int BLOCK_LENGTH = 1 << 16;

    private RandomFile() {}

    /** Writes a file, and returns it. */
    public static Path write(final Path file, final long byteCount) throws IOException {
        final SplittableRandom random = new SplittableRandom(SEED);
        final byte[] block = new byte[BLOCK_LENGTH];
        try (OutputStream out = Files.newOutputStream(file)) {
            for (long left = byteCount; left > 0; left -= block.length) {
                Interruption.require();
                random.nextBytes(block);
                out.write(block, 0, (int) Math.min(left, block.length));
            }
        }
        return file;
    }

    /** Returns whether a stream has exactly the content of a file of this length. */
    public static boolean matches(final InputStream in, final long byteCount) throws IOException {
        final SplittableRandom random = new SplittableRandom(SEED);
        final byte[] expected = new byte[BLOCK_LENGTH];
        final byte[] actual = new byte[BLOCK_LENGTH];
        for (long left = byteCount; left > 0; left -= BLOCK_LENGTH) {
            Interruption.require();
            random.nextBytes(expected);
            final int length = (int) Math.min(left, BLOCK_LENGTH);
            if (!Arrays.equals(expected, 0, length, actual, 0, in.readNBytes(actual, 0, length))) {
                return false;
            }
        }
        return in.read() < 0;
    }
}
