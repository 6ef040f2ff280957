package io.venation.file.internal.source;

import io.venation.file.FileTreeException;
import io.venation.file.SourceOptions;
import io.venation.file.internal.PathBytes;
import io.venation.file.internal.RawPath;
import io.venation.file.internal.target.DeletionGuard;
import io.venation.file.internal.target.TargetOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Converts paths from the command line to absolute paths that can be compared. */
public final class SourcePaths {
    private SourcePaths() {}

    /**
     * Returns the path of an existing source.
     *
     * @param source a file or directory; it can be a symbolic link to one.
     * @return the real path of a directory; for a file, its own name in the real path of its directory.
     * @throws IOException   if it cannot be looked up.
     * @throws FileTreeException if it does not exist, or is neither a file nor a directory.
     */
    public static Path existing(final Path source) throws IOException {
        final Path real;
        try {
            real = source.toRealPath();
        } catch (final NoSuchFileException e) {
            throw new FileTreeException(RawPath.printable(source) + ": no such file or directory", e);
        }
        if (Files.isRegularFile(real)) {
            return source.toAbsolutePath().getParent().toRealPath().resolve(source.getFileName());
        }
        if (!Files.isDirectory(real)) {
            throw new FileTreeException(RawPath.printable(source) + ": is neither a file nor a directory");
        }
        return real;
    }

    /**
     * Returns the path of a target that need not exist.
     *
     * @param target a path whose last names can be new.
     * @return the real path of the existing part, followed by the new names.
     * @throws IOException if it cannot be looked up.
     */
    public static Path target(final Path target) throws IOException {
        final Path absolute = target.toAbsolutePath();
        for (Path there = absolute; there != null; there = there.getParent()) {
            if (Files.exists(there) || Files.exists(there, LinkOption.NOFOLLOW_LINKS)) {
                return there.toRealPath().resolve(there.relativize(absolute)).normalize();
            }
        }
        return absolute.normalize();
    }

    /**
     * Returns the path of a target file. As with {@code cp}, a file goes into an existing directory. Otherwise the
     * target itself is replaced, even if it is a symbolic link to a file.
     *
     * @param target a path.
     * @param source bytes of the file's own name, which it keeps in a directory; empty if it has no name.
     * @return the real path of the directory, followed by the name.
     * @throws IOException   if the directory cannot be looked up.
     * @throws FileTreeException if the file has no name in the directory, or the target cannot be a file.
     */
    public static Path fileTarget(final Path target, final byte[] source) throws IOException {
        final Path absolute = target.toAbsolutePath();
        if (Files.isDirectory(absolute)) {
            if (source.length == 0) {
                throw new FileTreeException("TARGET " + RawPath.printable(target)
                        + " is a directory, and the file has no name of its own: choose TARGET/NAME");
            }
            return PathBytes.resolve(absolute.toRealPath(), source);
        }
        if (absolute.endsWith(".")) { // the command line converts "out/" to "out/."
            throw new FileTreeException("TARGET " + RawPath.printable(absolute.getParent())
                    + " is not a directory: create it, or omit the slash");
        }
        final String defect = RawPath.defect(name(absolute));
        if (defect != null) {
            throw new FileTreeException("TARGET " + RawPath.printable(target) + " " + defect + ": choose another name");
        }
        final Path directory = target(absolute.getParent());
        if (directory.equals(Path.of("/dev"))) { // /dev/stdout is a link, which the copy would replace
            throw new FileTreeException("TARGET " + RawPath.printable(target) + " is in /dev: choose a regular file");
        }
        return directory.resolve(absolute.getFileName());
    }

    /**
     * Refuses a target that equals the source, is inside it or contains it.
     *
     * @param source result of {@link #existing}.
     * @param target result of {@link #target}.
     * @throws IOException if they cannot be compared.
     */
    public static void requireApart(final Path source, final Path target) throws IOException {
        final Path real = source.toRealPath();
        final String where = target.equals(real)
                ? "is SOURCE itself"
                : target.startsWith(real) ? "is inside SOURCE" : real.startsWith(target) ? "contains SOURCE" : null;
        if (where != null && (Files.isDirectory(real) || target.equals(real))) {
            throw new FileTreeException("TARGET " + RawPath.printable(target) + " " + where + ": choose another place");
        }
    }

    /**
     * Identifies a source, so that a receiver can distinguish an update from another source of the same name.
     *
     * @param source result of {@link #existing}.
     * @return 32 bytes: SHA-256 of the name of this host, a zero and the path.
     */
    public static byte[] digest(final Path source) {
        try {
            final MessageDigest sha = MessageDigest.getInstance("SHA-256");
            sha.update(hostName());
            sha.update((byte) 0);
            return sha.digest(PathBytes.bytes(source));
        } catch (final NoSuchAlgorithmException e) {
            throw new AssertionError("every JDK has it", e);
        }
    }

    /**
     * Describes the place of a source for {@link TargetOptions#description}.
     *
     * @param source result of {@link #existing}.
     * @param name under which the user knows it, also if that is a symbolic link.
     * @param options select its entries.
     * @return at most 4,096 bytes; none unless the source is a readable directory.
     */
    public static byte[] describe(final Path source, final byte[] name, final SourceOptions options) {
        return DeletionGuard.describe(source, name, options);
    }

    /** Reads the name from a file on Linux. Elsewhere the JDK returns it, and may ask the network for it. */
    private static byte[] hostName() {
        try {
            return Files.readAllBytes(Path.of("/proc/sys/kernel/hostname"));
        } catch (final IOException e) {
            try {
                return InetAddress.getLocalHost().getHostName().getBytes(StandardCharsets.UTF_8);
            } catch (final UnknownHostException unknown) {
                return new byte[0];
            }
        }
    }

    /**
     * Returns the bytes of a path's last name.
     *
     * @param path any path.
     * @return the bytes; empty for the root directory.
     */
    public static byte[] name(final Path path) {
        return path.getFileName() == null ? new byte[0] : RawPath.name(path);
    }
}
