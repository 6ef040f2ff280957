package io.venation.link.internal.site;

import io.venation.hashing.Kernels;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.JournalDirectory;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.control.ControlMap;
import io.venation.journal.internal.state.StateFiles;
import io.venation.link.internal.JournalSearch;
import io.venation.store.StoreException;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.agrona.concurrent.NanoClock;

/**
 * Deletes the directory of a stream beside a running site. It first gives the directory a hidden name, so that neither the site nor a kill
 * can leave a part of the journal behind under the name of the stream. One thread, which polls.
 */
public final class Deletion {
    /** A site closes a stream within this time, unless it is suspended. */
    private static final long RELEASE_NS = TimeUnit.SECONDS.toNanos(10);

    /** A site that has the directory in its command line then creates it again within this time. */
    private static final long RETURN_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Bytes of a name whose hidden form still fits into the 255 of a file system. */
    private static final int NAME_LIMIT = 246;

    private final Path directory;
    private final Path hidden;
    private final NanoClock clock;
    private long startNs;
    private long quietNs;

    /** Throws unless the directory is that of a stream, or an earlier deletion has not finished. */
    public Deletion(final Path stream, final NanoClock clock) throws IOException {
        this.clock = clock;
        if (Files.isSymbolicLink(stream)) {
            throw new StoreException(stream, "is a symbolic link. Remove it, and delete its target");
        }
        directory = Files.exists(stream) ? stream.toRealPath() : stream.toAbsolutePath();
        hidden = hidden(directory);
        if (!Files.exists(directory) && !Files.exists(hidden, LinkOption.NOFOLLOW_LINKS)) {
            throw new StoreException(stream, "does not exist");
        }
        if (!JournalSearch.isJournal(directory)) {
            try {
                JournalDirectory.hasJournal(directory);
            } catch (final StoreException _) {
                throw new StoreException(stream, "contains no journal, so it is not deleted. Name one stream");
            }
        }
    }

    private static Path hidden(final Path directory) {
        final String name = directory.getFileName().toString();
        final byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
        return directory.resolveSibling(
                "." + (bytes.length > NAME_LIMIT ? UUID.nameUUIDFromBytes(bytes) : name) + ".deleted");
    }

    /** Removes the journals that interrupted deletions have left in a directory. */
    static void removeLeftovers(final Path parent) throws IOException {
        try (DirectoryStream<Path> leftovers = Files.newDirectoryStream(
                parent, path -> path.getFileName().toString().matches("\\..+\\.deleted"))) {
            for (final Path leftover : leftovers) {
                if (Files.exists(leftover.resolve(ControlMap.NAME))) {
                    removeTree(leftover);
                }
            }
        }
    }

    /** Returns whether an earlier deletion of a stream has left files. */
    public static boolean isUnfinished(final Path directory) {
        return Files.exists(hidden(directory), LinkOption.NOFOLLOW_LINKS);
    }

    /**
     * Returns whether the order to delete must succeed before {@link #begin}, and stay open until then. All sites then delete the stream.
     *
     * @throws StoreException if only another site can give that order.
     */
    public boolean needsOrder() throws IOException {
        if (directory.endsWith(StreamList.NAME)) {
            throw new StoreException(directory, "is the list of the streams that move together. Name one of those");
        }
        final SiteState state = StateFiles.read(directory);
        final Path list = StreamList.of(directory);
        if (list != null && (state == null || state.members == null)) {
            return isListed(list, state);
        }
        if (state == null || state.members == null || state.isDeleted()) {
            return false;
        }
        if (!state.role().leads() && (state.members.generation() > 0 || (list != null && hasListing(list, state)))) {
            throw new StoreException(
                    directory, "has an arbiter, so delete it at its original. The other sites then follow");
        }
        return state.role().leads();
    }

    /** The list can count on a copy before that has learned of it. */
    private boolean hasListing(final Path list, final SiteState state) throws IOException {
        try (StreamList entries = new StreamList(list, Kernels.select())) {
            entries.update();
            return entries.listings().values().stream()
                    .anyMatch(listing -> listing.streamId().equals(state.streamId()));
        }
    }

    private boolean isListed(final Path list, final SiteState state) throws IOException {
        try (StreamList entries = new StreamList(list, Kernels.select())) {
            entries.update();
            entries.commitAcknowledged();
            if (state == null) {
                if (entries.names().contains(directory.getFileName().toString()) && Files.exists(directory)) {
                    throw new StoreException(
                            directory,
                            "belongs to the link, but has no journal here. Delete it at its original. If no site has it, create it first");
                }
                return false;
            }
            try (JournalControl control = JournalControl.open(directory)) {
                if (entries.isDeleted(control.state().streamId())) {
                    return false;
                }
            }
        }
        if (!state.isWritable()) {
            throw new StoreException(
                    directory, "moves with other streams, so delete it at its original. The other sites then follow");
        }
        return true;
    }

    /** Takes the stream from the site, durably. */
    public void begin() throws IOException {
        if (Files.exists(directory)) {
            removeFiles();
            Files.move(directory, hidden, StandardCopyOption.ATOMIC_MOVE);
            StoreFiles.PLAIN.forceDirectory(hidden.getParent());
        }
        startNs = clock.nanoTime();
        quietNs = startNs;
    }

    /**
     * Removes the files when the site has closed them. Returns false until then.
     *
     * @throws StoreException if the site has created the directory again. The files are removed nevertheless.
     */
    public boolean tryFinish() throws IOException {
        final long nowNs = clock.nanoTime();
        if (nowNs - startNs < RELEASE_NS && ServiceLock.isHeld(hidden)) {
            quietNs = nowNs + RETURN_NS;
        }
        if (nowNs - quietNs < 0) {
            return false;
        }
        removeFiles();
        if (Files.exists(directory)) {
            throw new StoreException(
                    directory,
                    "was deleted, but a running site names this directory, and has created it again. Start that site without it, and repeat the command");
        }
        return true;
    }

    void removeFiles() throws IOException {
        removeTree(hidden);
    }

    private static void removeTree(final Path root) throws IOException {
        if (Files.exists(root, LinkOption.NOFOLLOW_LINKS)) {
            try (Stream<Path> paths = Files.walk(root)) {
                for (final Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                    Files.deleteIfExists(path);
                }
            }
        }
    }
}
