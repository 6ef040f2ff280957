package io.venation.link.internal.site;

import io.venation.journal.internal.JournalLock;
import io.venation.journal.internal.Refusals;
import io.venation.link.internal.request.Call;
import io.venation.link.internal.request.Requests;
import io.venation.store.internal.StoreFiles;
import io.venation.store.internal.StoreLock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/** Shows that a site runs a stream, by a lock in its directory {@code run}, and takes the requests for it there. One thread. */
public final class ServiceLock implements AutoCloseable {
    private final Path directory;
    private final StoreLock lock;
    private final Object fileKey;
    private Optional<Requests.Listener> listener = Optional.empty();

    ServiceLock(final Path directory) throws IOException {
        this.directory = directory;
        final Path own = JournalLock.createBelow(directory, directory.resolve(Refusals.SERVICE));
        fileKey = StoreFiles.fileKey(own.resolve(StoreLock.NAME));
        lock = StoreLock.take(own);
    }

    /** Returns whether a site of any process runs the stream. */
    public static boolean isHeld(final Path directory) throws IOException {
        return JournalLock.hasWriter(directory.resolve(Refusals.SERVICE));
    }

    /** Returns whether a site has run the stream, and none does now. */
    public static boolean isReleased(final Path directory) throws IOException {
        return Files.exists(directory.resolve(Refusals.SERVICE)) && !isHeld(directory);
    }

    /** Returns false if the file was deleted or replaced. */
    boolean isInPlace() throws IOException {
        try {
            return Objects.equals(
                    fileKey,
                    StoreFiles.fileKey(directory.resolve(Refusals.SERVICE).resolve(StoreLock.NAME)));
        } catch (final NoSuchFileException _) {
            return false;
        }
    }

    /** Listens, unless commands still reach the present listener. */
    void listen(final Requests requests, final Consumer<Call> receiver) throws IOException {
        if (listener.isEmpty() || !listener.get().isInPlace()) {
            stopListening();
            listener = Optional.of(requests.listen(directory, receiver));
        }
    }

    private void stopListening() {
        listener.ifPresent(Requests.Listener::close);
        listener = Optional.empty();
    }

    @Override
    public void close() {
        stopListening();
        lock.close();
    }
}
