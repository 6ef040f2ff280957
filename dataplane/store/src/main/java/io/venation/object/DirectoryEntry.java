package io.venation.object;

import io.venation.object.internal.ObjectLayout;
import io.venation.receipt.Digest;
import java.time.Instant;
import java.util.Objects;

/** Describes a file, directory, ordered map or symbolic link in a directory. */
public sealed interface DirectoryEntry {
    /**
     * Returns the name.
     *
     * @return 1..255 bytes: {@link ByteName#isFileName}.
     */
    ByteName name();

    /**
     * Returns the time of the last modification.
     *
     * @return the time.
     */
    Instant modified();

    /**
     * Describes a file.
     *
     * @param name     name of the file.
     * @param mode     permission bits with sticky, setgid and setuid, 0..07777.
     * @param modified time of the last modification.
     * @param length   bytes.
     * @param root     its root.
     */
    record File(ByteName name, int mode, Instant modified, long length, Digest root) implements DirectoryEntry {
        /** Checks name, mode and length. */
        public File {
            check(name, mode, modified);
            checkLength(length, root);
        }
    }

    /**
     * Describes a directory.
     *
     * @param name     name of the directory.
     * @param mode     permission bits with sticky, setgid and setuid, 0..07777.
     * @param modified time of the last modification.
     * @param length   number of its entries.
     * @param root     its root.
     */
    record Directory(ByteName name, int mode, Instant modified, long length, Digest root) implements DirectoryEntry {
        /** Checks name, mode and length. */
        public Directory {
            check(name, mode, modified);
            checkLength(length, root);
        }
    }

    /**
     * Describes an ordered map.
     *
     * @param name     name of the map.
     * @param modified time of the last modification.
     * @param length   number of its entries.
     * @param root     its root, a node of {@code io.venation.tree}.
     */
    record Tree(ByteName name, Instant modified, long length, Digest root) implements DirectoryEntry {
        /** Checks name and length. */
        public Tree {
            check(name, 0, modified);
            checkLength(length, root);
        }
    }

    /**
     * Describes a symbolic link.
     *
     * @param name     name of the link.
     * @param modified time of the last modification.
     * @param text     target of the link, 1..4,095 bytes without a zero byte.
     */
    record Link(ByteName name, Instant modified, ByteName text) implements DirectoryEntry {
        /** Checks name and text. */
        public Link {
            check(name, 0, modified);
            if (text.length() == 0 || text.length() > ObjectLayout.MAX_TEXT_LENGTH || text.contains(0)) {
                throw new IllegalArgumentException(
                        "text=" + text + ": must be 1.." + ObjectLayout.MAX_TEXT_LENGTH + " bytes, none of them zero");
            }
        }
    }

    private static void check(final ByteName name, final int mode, final Instant modified) {
        if (!name.isFileName()) {
            throw new IllegalArgumentException("name=" + name + ": must be 1.." + ObjectLayout.MAX_NAME_LENGTH
                    + " bytes without slash or zero, and neither . nor ..");
        }
        if (mode < 0 || mode > ObjectLayout.MAX_EXTENDED_MODE) {
            throw new IllegalArgumentException("mode=" + Integer.toOctalString(mode) + " not in 0..07777");
        }
        Objects.requireNonNull(modified, "modified");
    }

    private static void checkLength(final long length, final Digest root) {
        if (length < 0) {
            throw new IllegalArgumentException("length=" + length + " not ≥ 0");
        }
        Objects.requireNonNull(root, "root");
    }
}
