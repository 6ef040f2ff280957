package io.venation.internal;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;

/**
 * Creates the directories of stores, journals, nodes and keys, so that they are durable and only their owner can read them.
 *
 * <p>Each of them begins with a private lock file, whose mode limits that of all later files. So the data is private even if the
 * mode of the directory cannot be changed, and {@code chmod -R} also applies to future files. Any thread.
 */
public final class PrivateFiles {
    /** Mode of a private file. */
    public static final FileAttribute<Set<PosixFilePermission>> FILE = mode("rw-------");
    /** Name of the lock file of a node or of keys. */
    public static final String LOCK = "lock";
    /** Name of the lock file of a store or a journal. */
    public static final String STORE_LOCK = "venation.lock";

    private static final FileAttribute<Set<PosixFilePermission>> DIRECTORY = mode("rwx------");
    private static final FileAttribute<Set<PosixFilePermission>> ORDINARY_FILE = mode("rw-rw-rw-");
    private static final int STICKY = 01000;
    private static final int ROOT = 0;

    /** Forces the names in a directory to disk. */
    @FunctionalInterface
    public interface DirectoryForce {
        void forceDirectory(Path directory) throws IOException;
    }

    private PrivateFiles() {}

    /** Creates a directory and its missing parents, all private and durable. Existing ones keep their modes. */
    public static void createDirectories(final Path directory) throws IOException {
        Files.createDirectories(directory, DIRECTORY);
        forcePath(directory, FileChannels::forceDirectory);
    }

    /**
     * Makes a directory for new data private and durable.
     *
     * @param directory missing, or without files of other programs. Missing parents get the mode of the umask.
     * @param files     forces the directories.
     */
    public static void claim(final Path directory, final DirectoryForce files) throws IOException {
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(directory.toAbsolutePath().getParent());
            Files.createDirectories(directory, DIRECTORY);
        }
        final Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(directory);
        if (permissions.retainAll(DIRECTORY.value()) && !isForAllUsers(directory)) {
            try {
                Files.setPosixFilePermissions(directory, permissions);
            } catch (final FileSystemException _) {
                // It belongs to another user, as the volume of a container can, or its file system has no modes.
            }
        }
        forcePath(directory, files);
    }

    /** Returns whether a directory has the sticky bit, as {@code /tmp} has. Other programs depend on its mode. */
    public static boolean isForAllUsers(final Path directory) throws IOException {
        return ((int) Files.getAttribute(directory, "unix:mode") & STICKY) != 0;
    }

    /** Returns the mode with which to create a file. The system then applies the umask. */
    public static FileAttribute<Set<PosixFilePermission>> modeOfNew(final Path file) throws IOException {
        for (final String lock : List.of(STORE_LOCK, LOCK)) {
            try {
                final Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(file.resolveSibling(lock));
                permissions.retainAll(ORDINARY_FILE.value());
                permissions.addAll(FILE.value());
                return PosixFilePermissions.asFileAttribute(permissions);
            } catch (final NoSuchFileException | AccessDeniedException _) {
                // If the directory cannot be entered, the creation reports that with the name of the file.
            }
        }
        return ORDINARY_FILE;
    }

    /** Gives a file of root to the owner of another file or directory, if that exists. So a command of root does not shut a service out. */
    public static void keepOwner(final Path file, final Path model) {
        if (!file.getFileSystem().equals(FileSystems.getDefault())) {
            return;
        }
        try {
            if (Files.getAttribute(file, "unix:uid", LinkOption.NOFOLLOW_LINKS).equals(ROOT)
                    && !Files.getAttribute(model, "unix:uid").equals(ROOT)) {
                for (final String attribute : List.of("unix:gid", "unix:uid")) {
                    Files.setAttribute(
                            file, attribute, Files.getAttribute(model, attribute), LinkOption.NOFOLLOW_LINKS);
                }
            }
        } catch (final IOException _) {
            // The model is missing, or this user is not root.
        }
    }

    /** Forces a directory and all its parents on the same file system, because another process may have just created them. */
    private static void forcePath(final Path directory, final DirectoryForce files) throws IOException {
        final Object device = Files.getAttribute(directory, "unix:dev");
        for (Path each = realPath(directory); each != null; each = each.getParent()) {
            try {
                if (!device.equals(Files.getAttribute(each, "unix:dev"))) {
                    return;
                }
                files.forceDirectory(each);
            } catch (final AccessDeniedException _) {
                // Only a user who may list a directory can force it.
            }
        }
    }

    private static Path realPath(final Path directory) throws IOException {
        try {
            return directory.toRealPath();
        } catch (final AccessDeniedException _) { // after sudo, the parents of the working directory can be closed
            return Path.of(".").resolve(directory);
        }
    }

    private static FileAttribute<Set<PosixFilePermission>> mode(final String text) {
        return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(text));
    }
}
