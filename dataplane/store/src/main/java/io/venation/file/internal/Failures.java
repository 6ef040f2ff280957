package io.venation.file.internal;

import io.venation.file.FileTreeException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Puts the failures of entries into words. Any thread. */
public final class Failures {
    // The protocol has one outcome for all failures, so a sender recognizes failed deletions by their texts.
    public static final String REFUSED = "surplus entries cannot be deleted (";
    public static final String LIMITED = "--max-delete leaves ";

    private Failures() {}

    /** Reports a path and the reason why an operation on it has failed. */
    public static FileTreeException at(final Path path, final Throwable cause) {
        return new FileTreeException(RawPath.printable(path) + ": " + reason(cause), cause);
    }

    public static String reason(final Throwable e) {
        return switch (e) {
            case FileTreeException failure -> failure.getMessage();
            case AccessDeniedException ignored -> "Permission denied";
            case NoSuchFileException ignored -> "No such file or directory";
            case FileSystemException failure when failure.getReason() != null -> failure.getReason();
            case FileSystemException failure ->
                failure.getClass().getSimpleName().replace("Exception", "");
            default -> e.getMessage() == null ? e.toString() : e.getMessage();
        };
    }

    /** Returns whether a receiver gives this reason for entries that it has not deleted. */
    public static boolean concernsDeletion(final String reason) {
        final String text = reason.replaceFirst("^at the target: ", "");
        return text.startsWith(REFUSED) || text.startsWith(LIMITED);
    }
}
