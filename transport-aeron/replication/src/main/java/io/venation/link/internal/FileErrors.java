package io.venation.link.internal;

import io.venation.file.internal.target.FileCommitter;
import io.venation.store.StoreException;
import io.venation.store.internal.SystemError;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;

/** Describes the errors of a journal's files for the operator. */
public final class FileErrors {
    private FileErrors() {}

    /** Returns one line that begins with the directory, or with the file if its owner or mode is the cause. */
    public static String describe(final Path directory, final Throwable error) {
        return switch (error) {
            case final UncheckedIOException e -> describe(directory, e.getCause());
            case final StoreException e -> e.getMessage();
            case final AccessDeniedException e ->
                e.getFile() + ": Permission denied. Give it to the user of this service, with chown";
            case IOException e -> directory + ": " + FileCommitter.reason(e) + SystemError.remedy(e);
            default -> directory + ": " + FileCommitter.reason(error);
        };
    }
}
