package io.venation.security;

import io.venation.internal.PrivateFiles;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * Ensures that no other user can read the key of a {@link KeyDirectory}, or replace the key or the list of trusted nodes.
 *
 * <p>Kubernetes gives the group of a pod access to its volumes ({@code fsGroup}). So this class removes the rights of a group instead of
 * refusing them. It cannot change a Secret, which belongs to root and which the pod reads through that group. Any thread.
 */
final class KeyPrivacy {
    private static final int ROOT = 0;
    private static final int ALL_BITS = 07777;
    private static final int GROUP = 0070;
    private static final int OTHERS = 0007;
    private static final int WRITE = 0022;

    private KeyPrivacy() {}

    /** Checks a directory whose files this process reads. */
    static void requireForReading(final Path directory) throws IOException {
        final boolean isOpen = (mode(directory) & (GROUP | OTHERS)) != 0;
        if (isOpen && self() != ROOT) {
            requireOwner(directory.toRealPath(), directory, ROOT);
        }
        boolean hasKeyFiles = false;
        for (final String name : List.of(KeyDirectory.KEY, KeyDirectory.TRUSTED)) {
            final Path file = directory.resolve(name);
            if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
                hasKeyFiles = true;
                final boolean isLink = Files.isSymbolicLink(file);
                if (isLink) {
                    requireOwner(file.toRealPath(), file, owner(directory));
                    restrictDirectory(file.toRealPath().getParent(), false);
                }
                if (isOpen) {
                    requireOwner(file, file, owner(directory));
                }
                if (name.equals(KeyDirectory.KEY)) {
                    restrict(file, GROUP | OTHERS, true);
                } else if (isOpen || isLink) {
                    restrict(file, WRITE, true);
                }
            }
        }
        if (isOpen) {
            restrictDirectory(directory, hasKeyFiles || isEmpty(directory));
        }
    }

    /** Checks a directory in which this process creates files. */
    static void requireForWriting(final Path directory) throws IOException {
        requireForReading(directory);
        if ((mode(directory) & WRITE) != 0) {
            throw new IOException(
                    directory + ": is shared with other users, so it can only be read. Change a private copy of it");
        }
    }

    /** In a sticky directory, users can replace only their own files. */
    private static void restrictDirectory(final Path directory, final boolean mayRepair) throws IOException {
        if (!PrivateFiles.isForAllUsers(directory)) {
            restrict(directory, WRITE, mayRepair);
        }
    }

    private static void restrict(final Path file, final int forbidden, final boolean mayRepair) throws IOException {
        final int mode = mode(file);
        final int excess = mode & forbidden;
        if (excess == 0) {
            return;
        }
        if ((excess & OTHERS) == 0 && mayRepair) {
            if (tryRemoveGroup(file, mode) || ((excess & WRITE) == 0 && owner(file) == ROOT)) {
                return;
            }
        }
        throw new IOException(
                file + ": other users can access it. If none of them has copied or changed the keys: chmod "
                        + (Files.isDirectory(file) ? "700 " : "600 ") + file
                        + (Files.isSymbolicLink(file) ? ". For a Secret of Kubernetes, set defaultMode: 0400" : ""));
    }

    private static boolean tryRemoveGroup(final Path file, final int mode) throws IOException {
        try {
            Files.setAttribute(file, "unix:mode", mode & ~GROUP);
        } catch (final FileSystemException _) {
            return false; // it belongs to another user, or its file system is read-only
        }
        if ((mode(file) & GROUP) != 0) {
            return false; // the file system ignores modes
        }
        LoggerFactory.getLogger(KeyDirectory.class)
                .warn("{}: its group had access, which is now removed. If it has other users, replace the key", file);
        return true;
    }

    private static void requireOwner(final Path place, final Path name, final int accepted) throws IOException {
        final int owner = owner(place, LinkOption.NOFOLLOW_LINKS);
        if (owner != ROOT && owner != accepted && owner != self()) {
            throw new IOException(name + ": belongs to the user " + Integer.toUnsignedString(owner)
                    + ", who can replace it. Keep the keys in a directory of your own");
        }
    }

    private static boolean isEmpty(final Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.findAny().isEmpty();
        }
    }

    private static int self() throws IOException {
        return owner(Path.of("/proc/self"));
    }

    private static int owner(final Path file, final LinkOption... options) throws IOException {
        return (int) Files.getAttribute(file, "unix:uid", options);
    }

    private static int mode(final Path file) throws IOException {
        return (int) Files.getAttribute(file, "unix:mode") & ALL_BITS;
    }
}
