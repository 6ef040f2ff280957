package io.venation.file.internal.target;

import io.venation.file.FileTreeException;
import io.venation.file.internal.EntryState;
import io.venation.file.internal.Failures;
import io.venation.file.internal.RawPath;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.Arrays;
import org.agrona.CloseHelper;

/** Finds entries below a root. It keeps the last directory open, because successive entries mostly share it. One thread. */
public final class DirectoryCursor implements AutoCloseable {
    private final DirectoryHandle root;
    private DirectoryHandle parent;
    private byte[] parentPath;

    public DirectoryCursor(final DirectoryHandle root) {
        this.root = root;
    }

    /** Returns the entry of a checked path. It is valid until the next call. */
    public TargetEntry find(final byte[] path) throws IOException {
        int start = path.length;
        while (start > 0 && path[start - 1] != '/') {
            start--;
        }
        final int end = Math.max(0, start - 1);
        if (parent == null || !Arrays.equals(path, 0, end, parentPath, 0, parentPath.length)) {
            close();
            parentPath = Arrays.copyOf(path, end);
            parent = end == 0 ? root.share() : root.below(RawPath.relative(parentPath));
        }
        return new TargetEntry(parent, RawPath.relative(Arrays.copyOfRange(path, start, path.length)));
    }

    /** Does the same as {@link #find}, but ends the copy if the path does not lead through directories. */
    public TargetEntry require(final byte[] path) {
        try {
            return find(path);
        } catch (final IOException e) {
            final String folder = e instanceof final FileSystemException failure ? failure.getFile() : "";
            throw new FileTreeException(
                    "path " + RawPath.printable(path) + ": its folder " + folder + " " + Failures.reason(e)
                            + "; nothing is written through it",
                    e);
        }
    }

    /** Returns the attributes of an entry, or null if it is missing or cannot be examined. */
    public EntryState tryState(final byte[] path) {
        try {
            return find(path).state();
        } catch (final IOException _) {
            return null;
        }
    }

    @Override
    public void close() {
        CloseHelper.close(parent);
        parent = null;
    }
}
