package io.venation.file.internal.target;

import io.venation.file.internal.OpenDirectory;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/**
 * Names the temporary files of one writer and keeps a locked record of them. If the process is killed, the files and
 * the record stay. {@link #removeAbandoned} finds a record without a lock and removes its files.
 *
 * <pre>
 * .venation-0123456789abcdef-record       in the root: i32 length of the scope or −1, scope, bytes of the owner
 * .venation-0123456789abcdef-0.part       in the root, or in or below the scope
 * </pre>
 *
 * <p>One thread. Any thread may call {@link #removeAbandoned}.
 */
public final class TemporaryFiles implements AutoCloseable {
    private final TemporaryRecord record;

    /**
     * Creates the record.
     *
     * @param root  directory of the record. It must stay open until {@link #close}.
     * @param scope bytes of the path of a directory; the temporary files are in or below it. Empty: in or below the
     *     root. Null: only in the root itself.
     * @throws IOException if the record cannot be created.
     */
    public TemporaryFiles(final OpenDirectory root, final byte[] scope) throws IOException {
        record = new TemporaryRecord(root.handle, scope);
    }

    /** Returns a new name for a temporary file. */
    public Path next() {
        return record.next();
    }

    /** Creates a file of such a name for writing. */
    public static FileChannel create(final Path place) throws IOException {
        return TemporaryRecord.create(place);
    }

    @Override
    public void close() throws IOException {
        record.close();
    }

    /**
     * Removes the temporary files of killed processes. Files that cannot be removed stay for the next call.
     *
     * @param directory root of earlier writers; it need not exist.
     */
    public static void removeAbandoned(final Path directory) {
        TemporaryRecord.removeAbandoned(directory);
    }
}
