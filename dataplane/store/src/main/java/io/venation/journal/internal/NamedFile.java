package io.venation.journal.internal;

import io.venation.nativehash.internal.Descriptors;
import io.venation.nativehash.internal.NativeLibrary;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.Charset;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import org.agrona.BufferUtil;

/** Finds out whether a name still leads to a file. One thread at a time. With the native library, it allocates nothing while it does. */
final class NamedFile {
    /** The name leads to another file, or to none. */
    static final long GONE = -1;

    private static final int NAME_OFFSET = 2 * Long.BYTES;
    private static final Charset NAMES =
            Charset.forName(System.getProperty("sun.jnu.encoding"), Charset.defaultCharset());

    private final Path path;
    private final Object key;
    /** Has the inode, the length and the name. Null in another file system, and without the native library. */
    private final ByteBuffer status;
    /** That of the name when it has last had the key, or 0. */
    private long inode;

    /** Watches the name of the file that has this key. */
    NamedFile(final Path path, final Object key) {
        this.path = path;
        this.key = key;
        final byte[] name = path.toString().getBytes(NAMES);
        status = NativeLibrary.isAvailable() && path.getFileSystem().equals(FileSystems.getDefault())
                ? ByteBuffer.allocateDirect(NAME_OFFSET + name.length + 1)
                        .order(ByteOrder.nativeOrder())
                        .put(NAME_OFFSET, name)
                : null;
    }

    /** Returns the length of the file, or {@link #GONE}. */
    long length() throws IOException {
        final long present = status == null ? 0 : identify();
        if (present != 0 && present == inode) {
            return status.getLong(Long.BYTES);
        }
        try {
            if (!Objects.equals(key, StoreFiles.fileKey(path))) {
                return GONE;
            }
            inode = present;
            return Files.size(path);
        } catch (final NoSuchFileException _) {
            return GONE;
        }
    }

    /** Fills the status, and returns the inode, or 0 after an error. */
    private long identify() {
        try {
            final long address = BufferUtil.address(status);
            return Descriptors.identify(address + NAME_OFFSET, address) ? status.getLong(0) : 0;
        } finally {
            Reference.reachabilityFence(status);
        }
    }
}
