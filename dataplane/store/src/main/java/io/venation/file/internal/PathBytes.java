package io.venation.file.internal;

import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;

/** Joins and converts the bytes of paths, in every locale. Any thread. */
public final class PathBytes {
    /** Files with this prefix are neither sent nor received. */
    public static final String PREFIX = ".venation-";

    private static final HexFormat HEX = HexFormat.of().withUpperCase();
    /** A path that does not exist, so that the JDK finds no file there when it converts a relative path. */
    private static final Path NOWHERE = Path.of("/\u0001venation-nowhere");

    private static final byte[] RESERVED = PREFIX.getBytes(StandardCharsets.US_ASCII);
    private static final int NOWHERE_LENGTH = decode(NOWHERE.toUri().getRawPath()).length + 1;

    private PathBytes() {}

    /**
     * Converts bytes to a path below a root.
     *
     * @param root     absolute.
     * @param relative checked by {@code RawPath.defect}.
     * @return the path below the root.
     */
    public static Path resolve(final Path root, final byte[] relative) {
        return relative.length == 0 ? root : root.resolve(relative(relative));
    }

    /** Appends a relative path to the path of a directory, which is empty for the root. */
    public static byte[] below(final byte[] directory, final byte[] name) {
        if (directory.length == 0) {
            return name;
        }
        final byte[] path = new byte[directory.length + 1 + name.length];
        System.arraycopy(directory, 0, path, 0, directory.length);
        path[directory.length] = '/';
        System.arraycopy(name, 0, path, directory.length + 1, name.length);
        return path;
    }

    /** See {@code RawPath.relative}. */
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
    public static byte[] bytes(final Path path) {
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

    /** Returns the bytes of any path. An absolute directory gets a slash at its end. */
    public static byte[] textBytes(final Path path) {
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

    /** Returns whether a name has the prefix of Venation's temporary files. */
    public static boolean isReserved(final byte[] path, final int start, final int end) {
        return end - start >= RESERVED.length
                && Arrays.equals(path, start, start + RESERVED.length, RESERVED, 0, RESERVED.length);
    }
}
