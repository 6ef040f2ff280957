package io.venation.file;

import io.venation.frame.PrintableText;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * Converts file names to bytes and back. {@link Path#toUri()} and {@link Path#of(URI)} preserve every byte in every
 * locale; strings do not.
 */
public final class RawPath {
    /** Longest path or text of a symbolic link, in bytes (Linux PATH_MAX). */
    public static final int LENGTH_LIMIT = 4_096;

    private static final HexFormat HEX = HexFormat.of().withUpperCase();
    /** A path that does not exist, so that the JDK finds no file there when it converts a relative path. */
    private static final Path NOWHERE = Path.of("/\u0001venation-nowhere");

    private static final byte[] RESERVED = TemporaryFiles.PREFIX.getBytes(StandardCharsets.US_ASCII);
    private static final int NOWHERE_LENGTH = decode(NOWHERE.toUri().getRawPath()).length + 1;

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
        return count == rootCount ? new byte[0] : textBytes(path.subpath(rootCount, count));
    }

    /**
     * Returns the bytes of a file's own name.
     *
     * @param path with at least one name.
     * @return the last name.
     */
    public static byte[] name(final Path path) {
        return textBytes(path.getFileName());
    }

    /**
     * Converts bytes to a path below a root.
     *
     * @param root     absolute.
     * @param relative checked by {@link #defect}.
     * @return the path below the root.
     */
    static Path resolve(final Path root, final byte[] relative) {
        return relative.length == 0 ? root : root.resolve(relative(relative));
    }

    /** Appends a relative path to the path of a directory, which is empty for the root. */
    static byte[] below(final byte[] directory, final byte[] name) {
        if (directory.length == 0) {
            return name;
        }
        final byte[] path = new byte[directory.length + 1 + name.length];
        System.arraycopy(directory, 0, path, 0, directory.length);
        path[directory.length] = '/';
        System.arraycopy(name, 0, path, directory.length + 1, name.length);
        return path;
    }

    /**
     * Converts bytes to a relative path.
     *
     * @param relative checked by {@link #defect}, or empty.
     * @return the relative path, or null if it is empty.
     */
    public static Path relative(final byte[] relative) {
        if (relative.length == 0) {
            return null;
        }
        final String text = new String(relative, StandardCharsets.ISO_8859_1);
        if (relative[0] != '/' && isAscii(text)) {
            return Path.of(text);
        }
        final StringBuilder uri = new StringBuilder("file:///x/");
        for (final byte b : relative) {
            if (b == '/') {
                uri.append('/');
            } else {
                uri.append('%').append(HEX.toHexDigits(b));
            }
        }
        final Path path = Path.of(URI.create(uri.toString()));
        return path.subpath(1, path.getNameCount());
    }

    /**
     * Returns the bytes of a path as the system expects them.
     *
     * @param path absolute; it can be the root directory.
     * @return its bytes, without a slash at the end of directories.
     */
    static byte[] bytes(final Path path) {
        if (path.getNameCount() == 0) {
            return new byte[] {'/'};
        }
        // name by name, because toUri adds a slash to directories
        final byte[] names = textBytes(path.subpath(0, path.getNameCount()));
        final byte[] bytes = new byte[names.length + 1];
        bytes[0] = '/';
        System.arraycopy(names, 0, bytes, 1, names.length);
        return bytes;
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
        final byte[] text = textBytes(target);
        final long length = Files.readAttributes(link, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
                .size();
        // toUri adds a slash to directories, which the text does not have
        return length > 0 && length == text.length - 1 ? Arrays.copyOf(text, text.length - 1) : text;
    }

    private static byte[] textBytes(final Path path) {
        if (path.isAbsolute()) {
            return decode(path.toUri().getRawPath());
        }
        final String text = path.toString();
        if (isAscii(text)) { // toUri costs a system call
            return text.getBytes(StandardCharsets.US_ASCII);
        }
        final byte[] whole = decode(NOWHERE.resolve(path).toUri().getRawPath());
        return Arrays.copyOfRange(whole, NOWHERE_LENGTH, whole.length);
    }

    /** Returns whether a text has the same bytes in every locale. */
    private static boolean isAscii(final String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) == 0 || text.charAt(i) > 0x7f) {
                return false;
            }
        }
        return true;
    }

    private static byte[] decode(final String rawPath) {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream(rawPath.length());
        for (int i = 0; i < rawPath.length(); i++) {
            final char c = rawPath.charAt(i);
            if (c == '%') {
                bytes.write(HexFormat.fromHexDigits(rawPath, i + 1, i + 3));
                i += 2;
            } else {
                bytes.write(c);
            }
        }
        return bytes.toByteArray();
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
                if (isReserved(path, start, i)) {
                    return "has a name that begins with " + TemporaryFiles.PREFIX;
                }
                start = i + 1;
            } else if (path[i] == 0) {
                return "contains a NUL byte";
            }
        }
        return null;
    }

    /** Returns whether a name has the prefix of Venation's temporary files. */
    static boolean isReserved(final byte[] path, final int start, final int end) {
        return end - start >= RESERVED.length
                && Arrays.equals(path, start, start + RESERVED.length, RESERVED, 0, RESERVED.length);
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
        return printable(path.isAbsolute() ? bytes(path) : textBytes(path));
    }
}
