package io.venation.store;

import io.venation.store.internal.StoreFiles;
import java.nio.file.Path;

/** Lists the kinds of files in a store, with their names. */
enum FileKind {
    SEGMENT(1, "segment-"),
    JOURNAL(2, "journal-"),
    INDEX(3, "index-"),
    CONTROL(4, "control"),
    CHECKPOINT(5, "checkpoint");

    private final int code;
    private final String prefix;

    FileKind(final int code, final String prefix) {
        this.code = code;
        this.prefix = prefix;
    }

    int code() {
        return code;
    }

    /** Returns the path of a kind that has one file. */
    Path path(final Path directory) {
        return directory.resolve(prefix);
    }

    /** Returns the path of a kind with numbered files. The name ends with eight hexadecimal digits. */
    Path path(final Path directory, final long number) {
        return directory.resolve("%s%08x".formatted(prefix, number));
    }

    /** Whether a file has the name of this kind, with a number if the kind has one. */
    boolean isOf(final Path file) {
        return file.endsWith(prefix) || number(file) >= 0;
    }

    /** Returns whether a file is an incomplete file of a store. */
    static boolean isTemporary(final Path file) {
        final String name = file.getFileName().toString();
        if (!name.endsWith(StoreFiles.TEMPORARY)) {
            return false;
        }
        final Path complete = Path.of(name.substring(0, name.length() - StoreFiles.TEMPORARY.length()));
        return CHECKPOINT.isOf(complete) || JOURNAL.isOf(complete) || SEGMENT.isOf(complete);
    }

    /** Returns the number in the name of a file of this kind, or −1 if the file has another kind. */
    long number(final Path file) {
        final String name = file.getFileName().toString();
        if (!name.startsWith(prefix) || name.length() != prefix.length() + 8) {
            return -1;
        }
        try {
            return Long.parseLong(name, prefix.length(), name.length(), 16);
        } catch (final NumberFormatException _) {
            return -1;
        }
    }
}
