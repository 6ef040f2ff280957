package io.venation.file.internal;

import io.venation.frame.internal.PrintableText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;

/**
 * Converts file names to bytes and back. {@link Path#toUri()} and {@code Path.of(URI)} preserve every byte in every
 * locale; strings do not.
 */
public final class RawPath {
    /** Longest path or text of a symbolic link, in bytes (Linux PATH_MAX). */
    public static final int LENGTH_LIMIT = 4_096;

    private RawPath() {}

    /**
     * Returns the bytes of a path below a root, with names separated by {@code /}.
     *
     * @param root absolute.
     * @param path the root itself (the result is empty) or a path below it.
     * @return the bytes of the relative path.
     */
    public static byte[] relative(final Path root, final Path path) {
        final int rootCount = root.getNameCount();
        final int count = path.getNameCount();
        return count == rootCount ? new byte[0] : PathBytes.textBytes(path.subpath(rootCount, count));
    }

    /**
     * Returns the bytes of a file's own name.
     *
     * @param path with at least one name.
     * @return the last name.
     */
    public static byte[] name(final Path path) {
        return PathBytes.textBytes(path.getFileName());
    }

    /**
     * Converts bytes to a relative path.
     *
     * @param relative checked by {@link #defect}, or empty.
     * @return the relative path, or null if it is empty.
     */
    public static Path relative(final byte[] relative) {
        return PathBytes.relative(relative);
    }

    /**
     * Returns the exact text of a symbolic link.
     *
     * @param link a symbolic link.
     * @return its bytes, as readlink(2) returns them.
     * @throws IOException if it cannot be read.
     */
    public static byte[] linkText(final Path link) throws IOException {
        final Path target = Files.readSymbolicLink(link);
        final byte[] text = PathBytes.textBytes(target);
        final long length = Files.readAttributes(link, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
                .size();
        // toUri adds a slash to directories, which the text does not have
        return length > 0 && length == text.length - 1 ? Arrays.copyOf(text, text.length - 1) : text;
    }

    /**
     * Checks a path from a peer.
     *
     * @param path relative, names separated by {@code /}.
     * @return the defect in words, or null if the path is valid and stays below the root.
     */
    public static String defect(final byte[] path) {
        if (path.length == 0) {
            return "is empty";
        }
        if (path.length > LENGTH_LIMIT) {
            return "is longer than " + LENGTH_LIMIT + " bytes";
        }
        if (path[0] == '/') {
            return "is absolute";
        }
        int start = 0;
        for (int i = 0; i <= path.length; i++) {
            if (i == path.length || path[i] == '/') {
                final int length = i - start;
                if (length == 0) {
                    return "has an empty name";
                }
                if (length == 1 && path[start] == '.' || length == 2 && path[start] == '.' && path[start + 1] == '.') {
                    return "has a name . or ..";
                }
                if (PathBytes.isReserved(path, start, i)) {
                    return "has a name that begins with " + PathBytes.PREFIX;
                }
                start = i + 1;
            } else if (path[i] == 0) {
                return "contains a NUL byte";
            }
        }
        return null;
    }

    /**
     * Returns a name for one line of text: as UTF-8, with the escapes of {@link PrintableText}.
     *
     * @param path bytes of a path.
     * @return printable text.
     */
    public static String printable(final byte[] path) {
        return PrintableText.of(new String(path, StandardCharsets.UTF_8));
    }

    /**
     * Returns a path for one line of text.
     *
     * @param path any path.
     * @return printable text.
     */
    public static String printable(final Path path) {
        return printable(path.isAbsolute() ? PathBytes.bytes(path) : PathBytes.textBytes(path));
    }
}
