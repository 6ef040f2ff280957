package io.venation.file.internal.source;

import io.venation.file.internal.PathBytes;
import io.venation.file.internal.RawPath;
import io.venation.file.internal.SourceCalls;
import io.venation.store.internal.LibC;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * Reads the POSIX access control lists of Linux; see acl(5). The mode of a file with a list can permit more than the list: its group bits
 * are only a mask, and an entry can exclude a user. Any thread.
 *
 * <pre>
 *   | version u32 | tag u16 | rights u16 | id u32 | tag u16 | ...
 * </pre>
 */
public final class AccessControlList {
    private static final int ENTRY_LENGTH = 8;
    private static final int NAMED_USER = 2;
    private static final int OWNING_GROUP = 4;
    private static final int NAMED_GROUP = 8;
    private static final int NOT_OWNER = 0077;
    private static final byte[] ATTRIBUTE = "system.posix_acl_access".getBytes(StandardCharsets.US_ASCII);

    private AccessControlList() {}

    /** Returns the bits of a file's mode that give no user more rights than its list does. */
    public static int limit(final Path place, final int mode) throws IOException {
        return limit(PathBytes.bytes(place.toAbsolutePath()), mode);
    }

    /** Does the same for an open file. */
    public static int limit(final int descriptor, final int mode) throws IOException {
        return limit(SourceCalls.place(descriptor).getBytes(StandardCharsets.US_ASCII), mode);
    }

    private static int limit(final byte[] place, final int mode) throws IOException {
        final ByteBuffer list = ByteBuffer.wrap(read(place)).order(ByteOrder.LITTLE_ENDIAN);
        final int mask = (mode >> 3) & 7;
        int group = mask;
        int others = mode & 7;
        for (int offset = Integer.BYTES; offset + ENTRY_LENGTH <= list.limit(); offset += ENTRY_LENGTH) {
            final int tag = list.getShort(offset);
            final int rights = list.getShort(offset + Short.BYTES) & mask;
            if (tag == NAMED_USER || tag == OWNING_GROUP) {
                group &= rights;
            }
            if (tag == NAMED_USER || tag == NAMED_GROUP) {
                others &= rights;
            }
        }
        return (mode & ~NOT_OWNER) | (group << 3) | others;
    }

    /** Returns no bytes if the file or its file system has no list. */
    private static byte[] read(final byte[] place) throws IOException {
        final byte[] list = new byte[Math.max(0, LibC.call("getxattr", place, ATTRIBUTE, 0, 0))];
        if (list.length > 0) {
            LibC.require(
                    LibC.call("getxattr", place, ATTRIBUTE, MemorySegment.ofArray(list), list.length),
                    Path.of("/").resolve(RawPath.relative(place)));
        }
        return list;
    }
}
