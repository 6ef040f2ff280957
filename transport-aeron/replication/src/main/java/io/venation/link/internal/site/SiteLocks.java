package io.venation.link.internal.site;

import io.venation.journal.FrameJournal;
import io.venation.journal.internal.JournalLock;
import io.venation.journal.internal.Refusals;
import io.venation.store.internal.StoreFiles;
import io.venation.store.internal.StoreLock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/** Shows by locks in a journal's directory whether a service runs on it, and whether a command waits for a promotion. */
public final class SiteLocks {
    public static final String RUN = Refusals.SERVICE;
    static final String PROMOTE = "promote";

    private SiteLocks() {}

    public static boolean isHeld(final Path directory, final String name) throws IOException {
        return FrameJournal.hasWriter(directory.resolve(name));
    }

    /** Returns the identities of both lock files, or null if one is missing. */
    static List<Object> keys(final Path directory) throws IOException {
        try {
            return Arrays.asList(
                    StoreFiles.fileKey(directory.resolve(RUN).resolve(StoreLock.NAME)),
                    StoreFiles.fileKey(directory.resolve(PROMOTE).resolve(StoreLock.NAME)));
        } catch (final NoSuchFileException _) {
            return null;
        }
    }

    /** Also creates the lock of a promotion, so that it belongs to the service's user and needs no space later. */
    static StoreLock takeForService(final Path directory) throws IOException {
        if (!Files.exists(directory.resolve(PROMOTE).resolve(StoreLock.NAME))) {
            take(directory, PROMOTE).close();
        }
        return take(directory, RUN);
    }

    static StoreLock take(final Path directory, final String name) throws IOException {
        return StoreLock.take(JournalLock.createBelow(directory, directory.resolve(name)));
    }
}
