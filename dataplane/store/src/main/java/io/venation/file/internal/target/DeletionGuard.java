package io.venation.file.internal.target;

import io.venation.file.Excludes;
import io.venation.file.FileTreeException;
import io.venation.file.SourceOptions;
import io.venation.file.internal.PathBytes;
import io.venation.file.internal.RawPath;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Refuses a deletion that is almost surely a mistake. It compares the target and its index with a description of the source:
 *
 * <pre>
 *   file system u64 | flags u8 | n × ancestor u64      little-endian, values of {@link DirectoryPlace}
 * </pre>
 */
public final class DeletionGuard {
    private static final int FLAGS_OFFSET = 8;
    private static final int ANCESTORS_OFFSET = 9;
    private static final int ANCESTOR_LIMIT = 500;
    private static final int IS_EMPTY = 1;
    private static final int HAS_OWN_NAME = 2;
    /** Replaces the file system of an unusable index, until a run has a source with entries or deletes. */
    private static final long UNKNOWN = 1;

    // Notes in the index. No entry of a copy has such a path.
    private static final byte[] FILE_SYSTEM = (PathBytes.PREFIX + "file-system").getBytes(StandardCharsets.US_ASCII);
    private static final byte[] OWN_NAME = (PathBytes.PREFIX + "own-name").getBytes(StandardCharsets.US_ASCII);

    private DeletionGuard() {}

    /** Describes a source, or returns no bytes if it is no readable directory. */
    public static byte[] describe(final Path source, final byte[] name, final SourceOptions options) {
        try {
            final List<Long> lineage = DirectoryPlace.lineage(source);
            final Set<Long> ancestors = new LinkedHashSet<>(lineage.subList(0, Math.max(0, lineage.size() - 1)));
            addMounts(source, options, ancestors);
            final boolean hasOwnName = RawPath.defect(name) != null
                    || Files.exists(PathBytes.resolve(source, name), LinkOption.NOFOLLOW_LINKS);
            final int count = Math.min(ancestors.size(), ANCESTOR_LIMIT);
            final ByteBuffer description = ByteBuffer.allocate(ANCESTORS_OFFSET + count * Long.BYTES)
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .putLong(DirectoryPlace.fileSystem(source))
                    .put((byte)
                            ((isEmpty(source, options.excludes()) ? IS_EMPTY : 0) | (hasOwnName ? HAS_OWN_NAME : 0)));
            ancestors.stream().limit(count).forEach(description::putLong);
            return description.array();
        } catch (final IOException _) {
            return new byte[0];
        }
    }

    /** A part of the source can be a mount of an entry of the target. A bind mount can have the file system of the source. */
    private static void addMounts(final Path source, final SourceOptions options, final Set<Long> ancestors)
            throws IOException {
        for (final Path mount : DirectoryPlace.mountsBelow(source)) {
            try {
                final boolean isSkipped = options.isOneFileSystem()
                        && Files.isDirectory(mount)
                        && !Files.getAttribute(mount, "unix:dev").equals(Files.getAttribute(source, "unix:dev"));
                if (!isSkipped && !isExcluded(source, mount, options.excludes())) {
                    ancestors.addAll(DirectoryPlace.lineage(mount));
                }
            } catch (final IOException _) {
                // the copy cannot read it either
            }
        }
    }

    private static boolean isExcluded(final Path source, final Path entry, final Excludes excludes) {
        return !entry.equals(source)
                && (excludes.excludes(RawPath.relative(source, entry), Files.isDirectory(entry))
                        || isExcluded(source, entry.getParent(), excludes));
    }

    /** A bare mount point can have an excluded entry. */
    private static boolean isEmpty(final Path source, final Excludes excludes) throws IOException {
        try (DirectoryStream<Path> included = Files.newDirectoryStream(
                source,
                entry -> !excludes.excludes(
                        RawPath.relative(source, entry), Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)))) {
            return !included.iterator().hasNext();
        } catch (final DirectoryIteratorException e) {
            throw e.getCause();
        }
    }

    /**
     * Checks a copy before its first change, and notes in the index what the next check needs.
     *
     * @param index can be null.
     * @throws FileTreeException if the deletion is refused.
     */
    static void check(final TargetSettings options, final Path copy, final TargetIndex index) throws IOException {
        final boolean isUnusable = index != null && index.isUnusable();
        if (isUnusable) {
            index.note(FILE_SYSTEM, UNKNOWN);
        }
        final long lastFileSystem = isUnusable ? UNKNOWN : index == null ? 0 : index.retain(FILE_SYSTEM);
        final boolean hadOwnName = index != null && index.retain(OWN_NAME) != 0;
        if (options.description.length < ANCESTORS_OFFSET) {
            return;
        }
        final ByteBuffer source = ByteBuffer.wrap(options.description).order(ByteOrder.LITTLE_ENDIAN);
        final long fileSystem = source.getLong(0) | 1;
        final boolean isEmpty = (source.get(FLAGS_OFFSET) & IS_EMPTY) != 0;
        final boolean hasOwnName = (source.get(FLAGS_OFFSET) & HAS_OWN_NAME) != 0;
        if (options.refusesMistakes && Files.isDirectory(copy) && hasEntries(copy)) {
            if (contains(copy, source)) {
                throw refusal(
                        copy, "contains SOURCE or a part of it, so --delete would remove it: choose another place");
            }
            if (isEmpty && lastFileSystem != 0 && lastFileSystem != fileSystem) {
                throw refusal(
                        copy,
                        lastFileSystem == UNKNOWN
                                ? "would be emptied, but SOURCE is empty, and the index that identifies its file system was damaged or unreadable: mount SOURCE"
                                : "would be emptied, but SOURCE is empty and on another file system than in the last run: mount it");
            }
            final byte[] name = options.sourceName;
            if (RawPath.defect(name) == null
                    && !hasOwnName
                    && !hadOwnName
                    && !(index != null && index.has(name))
                    && Files.isDirectory(PathBytes.resolve(copy, name))) {
                throw refusal(
                        copy,
                        "has a directory " + RawPath.printable(name)
                                + ", which --delete would remove with all else that SOURCE lacks: to update that directory, name it as TARGET");
            }
        }
        if (index != null
                && (!isEmpty
                        || options.protection != null)) { // a run that leaves the copy full must not disarm the check
            index.note(FILE_SYSTEM, fileSystem);
        }
        if (index != null && hasOwnName) {
            index.note(OWN_NAME, 1);
        }
    }

    private static boolean hasEntries(final Path copy) {
        try {
            return !DirectoryHandle.isEmpty(copy);
        } catch (final IOException _) {
            return true; // the copy can make its directory readable
        }
    }

    private static boolean contains(final Path copy, final ByteBuffer source) throws IOException {
        final List<Long> lineage = DirectoryPlace.lineage(copy);
        for (int offset = ANCESTORS_OFFSET; offset <= source.limit() - Long.BYTES; offset += Long.BYTES) {
            if (!lineage.isEmpty() && source.getLong(offset) == lineage.getLast()) {
                return true;
            }
        }
        return false;
    }

    private static FileTreeException refusal(final Path copy, final String problem) {
        return new FileTreeException(
                "TARGET " + RawPath.printable(copy) + " " + problem + ", or insist with --force-delete");
    }
}
