package io.venation.link.internal;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;
import com.github.luben.zstd.ZstdDecompressCtx;
import com.github.luben.zstd.util.Native;
import io.venation.message.internal.BlockCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.agrona.CloseHelper;

/** Calls zstd-jni. Streams without compression need neither its jar nor its memory. One thread at a time. */
public final class ZstdCodec implements BlockCodec {
    private static volatile boolean isLoaded;

    private ZstdCompressCtx compressor;
    private ZstdDecompressCtx decompressor;

    /** Loads the native library. Call this method before the first block. Any thread. */
    public static void load() throws IOException {
        if (!isLoaded) {
            try {
                Native.load();
                isLoaded = true;
            } catch (final NoClassDefFoundError e) {
                throw new IOException(
                        "compressed messages need Zstandard. Add the dependency com.github.luben:zstd-jni", e);
            } catch (final LinkageError e) {
                throw new IOException(
                        "compressed messages need Zstandard, which does not load. Its library is unpacked into the temporary"
                                + " directory. If that is full or forbids programs, choose another one with"
                                + " JAVA_TOOL_OPTIONS=-DZstdTempFolder=DIR. Cause: "
                                + String.valueOf(e.getMessage()).replaceAll("\\s+", " "),
                        e);
            }
        }
    }

    @Override
    public int bound(final int length) {
        return Math.toIntExact(Zstd.compressBound(length));
    }

    @Override
    public int compress(
            final ByteBuffer from,
            final int fromOffset,
            final int length,
            final ByteBuffer to,
            final int toOffset,
            final int level) {
        if (compressor == null) {
            compressor = new ZstdCompressCtx().setContentSize(false);
        }
        return compressor
                .setLevel(level)
                .compressDirectByteBuffer(to, toOffset, to.capacity() - toOffset, from, fromOffset, length);
    }

    @Override
    public int decompress(
            final ByteBuffer from, final int fromOffset, final int length, final ByteBuffer to, final int capacity) {
        if (decompressor == null) {
            decompressor = new ZstdDecompressCtx();
        }
        try {
            return decompressor.decompressDirectByteBuffer(to, 0, capacity, from, fromOffset, length);
        } catch (final RuntimeException _) { // the JVM would load a named ZstdException together with this class
            return -1;
        }
    }

    @Override
    public void close() {
        CloseHelper.closeAll(compressor, decompressor);
        compressor = null;
        decompressor = null;
    }
}
