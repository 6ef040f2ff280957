package io.venation.file.internal.source;

import io.venation.file.FileTreeException;
import io.venation.file.internal.RawPath;
import io.venation.file.internal.target.DirectoryHandle;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.UserDefinedFileAttributeView;
import java.util.Arrays;

/**
 * Identifies the source of a file or directory, in an extended attribute. A name in an inbox belongs to the source that
 * sent it first, so another source cannot replace it by accident. While a directory is being restored, the attribute
 * contains the digest of its root.
 *
 * @param source     32 bytes: the result of {@link SourcePaths#digest}, or the digest of a root.
 * @param overwrites whether the sender asks to replace files of another source.
 */
public record SourceMark(byte[] source, boolean overwrites) {
    private static final String ATTRIBUTE = "venation.source";

    /**
     * Refuses a name that belongs to another source or has no known source. An empty directory without a mark is accepted.
     *
     * @param place of the name, which need not exist.
     * @param path  of the name, for the message.
     * @throws IOException   if it cannot be looked up.
     * @throws FileTreeException if it is refused.
     */
    public void require(final Path place, final Path path) throws IOException {
        final BasicFileAttributes there = DirectoryHandle.attributes(place);
        if (!overwrites
                && there != null
                && !isMarked(place)
                && !(there.isDirectory() && DirectoryHandle.isEmpty(place) && !hasMark(place))) {
            throw new FileTreeException(RawPath.printable(path)
                    + " is there already and was not sent from this source: send with --as NAME to choose another name,"
                    + " or with --overwrite to replace it");
        }
    }

    /** A directory with a mark is empty until the first file of its source arrives. */
    private static boolean hasMark(final Path place) {
        final UserDefinedFileAttributeView view = view(place);
        try {
            return view != null && view.list().contains(ATTRIBUTE);
        } catch (final IOException e) {
            return false; // the file system has no such attributes
        }
    }

    /** Marks a file or directory as sent by this source. */
    public void mark(final Path place) {
        final UserDefinedFileAttributeView view = view(place);
        try {
            if (view != null) {
                view.write(ATTRIBUTE, ByteBuffer.wrap(source));
            }
        } catch (final IOException e) {
            // the file system has no such attributes: the next transfer of this name needs --overwrite
        }
    }

    /** Removes the mark. */
    public void unmark(final Path place) {
        final UserDefinedFileAttributeView view = view(place);
        try {
            if (view != null) {
                view.delete(ATTRIBUTE);
            }
        } catch (final IOException e) {
            // there is no mark
        }
    }

    public boolean isMarked(final Path place) {
        final UserDefinedFileAttributeView view = view(place);
        final ByteBuffer there = ByteBuffer.allocate(source.length);
        try {
            return view != null
                    && view.size(ATTRIBUTE) == source.length
                    && view.read(ATTRIBUTE, there) == source.length
                    && Arrays.equals(there.array(), source);
        } catch (final IOException e) {
            return false;
        }
    }

    private static UserDefinedFileAttributeView view(final Path place) {
        return Files.getFileAttributeView(place, UserDefinedFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
    }
}
