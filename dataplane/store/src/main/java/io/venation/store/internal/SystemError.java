package io.venation.store.internal;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Recognizes errors of the operating system in any language. An exception of the JDK lacks the number of the error, and contains
 * the C library's translated text. So this class gets the text for the number from the same library. Any thread.
 */
public enum SystemError {
    /** {@code EIO}. */
    IO(5, "Input/output error"),
    /** {@code ENOSPC}. */
    NO_SPACE(28, "No space left on device"),
    /** {@code EROFS}. */
    READ_ONLY(30, "Read-only file system"),
    /** {@code EPIPE}. */
    BROKEN_PIPE(32, "Broken pipe"),
    /** {@code EDQUOT}, which has another number on macOS and BSD. */
    NO_QUOTA("Linux".equals(System.getProperty("os.name")) ? 122 : 69, "Disk quota exceeded");

    private static final Map<SystemError, String> TRANSLATIONS = new ConcurrentHashMap<>();

    private final int number;
    /** Serves if the C library cannot be called, and for exceptions that Java code has made. */
    private final String untranslated;

    SystemError(final int number, final String untranslated) {
        this.number = number;
        this.untranslated = untranslated;
    }

    /** Returns whether an operation has failed because the disk or the user's quota is full. */
    public static boolean isDiskFull(final IOException failure) {
        return NO_SPACE.isCauseOf(failure) || NO_QUOTA.isCauseOf(failure);
    }

    /** Returns what the operator can do about a failure of the disk, after a full stop. For other errors, it returns an empty text. */
    public static String remedy(final IOException failure) {
        if (READ_ONLY.isCauseOf(failure)) {
            return ". Mount the file system for writing. If it has become read-only by itself, check the disk first";
        }
        return IO.isCauseOf(failure) ? ". Check the disk and the log of the kernel" : "";
    }

    /** Returns whether an exception of a channel, a stream or a file system reports this error. */
    public boolean isCauseOf(final IOException failure) {
        final String reason = failure instanceof FileSystemException named ? named.getReason() : failure.getMessage();
        return reason != null
                && (reason.equals(untranslated)
                        || reason.equals(TRANSLATIONS.computeIfAbsent(this, SystemError::translation)));
    }

    /** Returns null if the C library cannot be called, for example because the process can open no more files. */
    private String translation() {
        try {
            return LibC.text(number);
        } catch (final Throwable _) {
            return null; // the caller reports the original error
        }
    }
}
