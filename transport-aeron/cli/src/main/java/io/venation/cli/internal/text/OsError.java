package io.venation.cli.internal.text;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;

/** Describes file errors in the words of the operating system. */
public final class OsError {
    private OsError() {}

    public static String of(final String name, final IOException e) {
        return name + ": " + of(e);
    }

    public static String of(final IOException e) {
        return switch (e) {
            case NoSuchFileException ignored -> "No such file or directory";
            case AccessDeniedException ignored -> "Permission denied";
            case FileSystemException failure
            when failure.getReason() != null ->
                failure.getReason().replace(" or unable to access attributes of symbolic link", "");
            default -> e.getMessage() == null ? e.toString() : e.getMessage();
        };
    }
}
