package io.venation.file.internal.source;

import io.venation.file.FileTreeException;
import io.venation.file.OmittedEntries;
import io.venation.file.SourceOptions;
import io.venation.file.internal.EntryState;
import io.venation.file.internal.Failures;
import io.venation.file.internal.PathBytes;
import io.venation.file.internal.RawPath;
import io.venation.file.internal.SourceCalls;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Reads a file or file tree depth first, with names in byte order. It keeps the directories on the current path open,
 * with their names. It follows no symbolic link below its root, even if one replaces a directory during the walk. One
 * thread.
 *
 * <p>An excluded, skipped or failed entry has no step. If a {@link LiveFile} discards a file, the next step can have the
 * same name again, with any kind.
 */
public final class FileTreeWalk implements AutoCloseable {
    /** Kinds of steps. */
    public enum Kind {
        /** A directory, before its contents. */
        DIRECTORY_BEGIN,
        /** A regular file. */
        FILE,
        /** A symbolic link. */
        LINK,
        /** A directory, after its contents. */
        DIRECTORY_END
    }

    private static final int ATTEMPT_LIMIT = 4;
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(25);
    /** After so many pauses in one walk, further attempts follow at once. */
    private static final int PAUSE_LIMIT = 40;

    private static final String SPECIAL = "is a FIFO, socket or device";
    private static final Pattern TEMPORARY_NAME = Pattern.compile(
            Pattern.quote(PathBytes.PREFIX) + "([0-9a-f]{16}-(record|index[0-9]*|[0-9]+\\.part.*)|doctor-[0-9]{9,})");

    private record Level(
            int descriptor, byte[] name, byte[] relative, EntryState state, int mode, Deque<byte[]> names) {}

    private final Path root;
    private final SourceOptions options;
    private final OmittedEntries omitted;
    private final SourceCalls calls = new SourceCalls(this::path);
    private final Deque<Level> levels = new ArrayDeque<>();
    private Consumer<byte[]> onSkipped = _ -> {};
    private Consumer<byte[]> onBusy = _ -> {};
    private Kind kind;
    /** The descriptor of the directory that contains the entry. */
    private int parent = SourceCalls.WORKING_DIRECTORY;
    /** For the root, its whole path. */
    private byte[] name;

    private byte[] relative;
    private Path path;
    private EntryState state;
    private byte[] linkText;
    private int failureCount;
    private int pauseCount;
    private boolean isVisitDue;

    /**
     * Creates a walk.
     *
     * @param root    a file or directory. It is never excluded or omitted: if it cannot be read, the walk fails.
     * @param options select the entries.
     * @param omitted receives the skipped and failed entries.
     */
    public FileTreeWalk(final Path root, final SourceOptions options, final OmittedEntries omitted) {
        this.root = root;
        this.options = options;
        this.omitted = omitted;
    }

    /** Passes the {@link #relative} path of each skipped FIFO, socket or device to a consumer. */
    public void onSkipped(final Consumer<byte[]> consumer) {
        onSkipped = consumer;
    }

    /** Passes the {@link #relative} path of each entry that has failed only because it keeps changing or has vanished. */
    public void onBusy(final Consumer<byte[]> consumer) {
        onBusy = consumer;
    }

    /**
     * Moves to the next step.
     *
     * @return false at the end.
     * @throws IOException   if the root cannot be read, or any directory of a strict walk.
     * @throws FileTreeException in a strict walk, for a FIFO, socket or device, and for a path that no target accepts.
     */
    public boolean next() throws IOException {
        if (relative == null) {
            moveTo(PathBytes.bytes(root.toAbsolutePath()), new byte[0]);
            isVisitDue = true;
        } else if (kind == Kind.DIRECTORY_END && !levels.isEmpty()) {
            calls.close(levels.pop().descriptor);
            kind = null;
        }
        while (!visitIfDue()) {
            final Level level = levels.peek();
            if (level == null) {
                return false;
            }
            if (level.names.isEmpty()) {
                moveTo(level.name, level.relative);
                state = level.state;
                kind = Kind.DIRECTORY_END;
                return true;
            }
            final byte[] next = level.names.remove();
            final byte[] previous = relative;
            parent = level.descriptor;
            moveTo(next, PathBytes.below(level.relative, next));
            isVisitDue = !Arrays.equals(relative, previous); // a changing directory can list a name twice
        }
        return true;
    }

    public Kind kind() {
        return kind;
    }

    /** Returns the bytes of the entry's path below the root; none for the root. The caller must not change them. */
    public byte[] relative() {
        return relative;
    }

    /** Returns the state of the entry. Both steps of a directory have its state from before it was listed. */
    public EntryState state() {
        return state;
    }

    /** Returns the text of the current {@link Kind#LINK}. */
    public byte[] linkText() {
        return linkText;
    }

    /** Returns the mode of the current directory without the rights that its access control list denies to some user. */
    public int directoryMode() {
        return levels.element().mode;
    }

    /** Returns whether the walk leaves out the contents of the current directory, because it is on another file system. */
    public boolean isOtherFileSystem() {
        return options.isOneFileSystem()
                && !isRoot()
                && state.device() != levels.getLast().state.device();
    }

    /** Returns the path of the entry, for messages. {@link #relative} is faster. */
    public Path path() {
        if (path == null && relative != null) {
            path = PathBytes.resolve(root, relative);
        }
        return path;
    }

    /**
     * Returns the path for reading the entry. It is valid until the next step. For a file or link below the root, add
     * {@link LinkOption#NOFOLLOW_LINKS}; for a directory, do not.
     */
    public Path place() {
        if (kind == Kind.DIRECTORY_END) {
            return Path.of(SourceCalls.place(levels.element().descriptor));
        }
        return isRoot() ? root : PathBytes.resolve(Path.of(SourceCalls.place(parent)), name);
    }

    /**
     * Checks that the current file can be opened, for a caller that does not read it.
     *
     * @return false if it cannot. The walk then visits it again or reports it.
     * @throws IOException instead, for the root and in a strict walk.
     */
    public boolean checkReadable() throws IOException {
        try {
            calls.requireReadable(parent, name);
            return true;
        } catch (final IOException e) {
            retry(e);
            return false;
        }
    }

    public byte[] name() {
        return name;
    }

    boolean isStrict() {
        return options.isStrict();
    }

    boolean isRetry() {
        return failureCount > 0;
    }

    SourceCalls calls() {
        return calls;
    }

    /** Returns a descriptor of whatever has the current name now. The caller closes it. */
    int refer() throws IOException {
        return calls.refer(parent, name, isRoot());
    }

    /** Visits the current name again in the next step, or reports it after the last attempt. Throws if the job cannot omit it. */
    void retry(final IOException failure) throws IOException {
        final boolean isLast = ++failureCount == ATTEMPT_LIMIT;
        if (options.isStrict() || (isLast && isRoot())) {
            throw failure;
        }
        isVisitDue = !isLast;
        if (isLast) {
            omitted.fail(relative, Failures.reason(failure));
            if (failure instanceof FileChanged || failure instanceof NoSuchFileException) {
                onBusy.accept(relative);
            }
        } else if (pauseCount < PAUSE_LIMIT && !(failure instanceof AccessDeniedException)) {
            pauseCount++;
            LockSupport.parkNanos(PAUSE_NS);
        }
    }

    private boolean isRoot() {
        return relative.length == 0;
    }

    private void moveTo(final byte[] name, final byte[] relative) {
        this.name = name;
        this.relative = relative;
        path = null;
        failureCount = 0;
    }

    private boolean visitIfDue() throws IOException {
        while (isVisitDue) {
            isVisitDue = false;
            try {
                return visit();
            } catch (final IOException e) {
                retry(e);
            }
        }
        return false;
    }

    /** Reads the current entry, and returns whether it has a step. */
    private boolean visit() throws IOException {
        if (isRoot()) {
            final EntryState before = state;
            state = calls.state(parent, name, true);
            if (before != null && before.type() != state.type()) {
                throw new FileTreeException(RawPath.printable(root) + " was replaced while it was read: try again");
            }
        } else if (!select()) {
            return false;
        }
        switch (state.type()) {
            case FILE -> kind = Kind.FILE;
            case DIRECTORY -> enter();
            case LINK -> {
                linkText = calls.linkText(parent, name);
                kind = Kind.LINK;
            }
            case SPECIAL -> {
                requireOmissible(SPECIAL + "; only files, directories and symbolic links are sent");
                if (isRetry()) {
                    omitted.fail(relative, "was replaced by a FIFO, socket or device");
                } else {
                    omitted.skip(relative, SPECIAL);
                    onSkipped.accept(relative);
                }
                return false;
            }
        }
        return true;
    }

    /** Reads the state of an entry below the root, and returns whether the entry belongs in a copy. */
    private boolean select() throws IOException {
        final boolean isExcludedFile = options.excludes().excludes(relative, false);
        if (isExcludedFile && options.excludes().excludes(relative, true)) {
            return false; // it need not be readable
        }
        final boolean isReserved = PathBytes.isReserved(name, 0, name.length);
        if (isReserved
                && TEMPORARY_NAME.matcher(RawPath.printable(name)).matches()
                && !Files.isDirectory(
                        PathBytes.resolve(Path.of(SourceCalls.place(parent)), name), LinkOption.NOFOLLOW_LINKS)) {
            return false;
        }
        state = calls.state(parent, name, false);
        if (state.type() == EntryState.Type.DIRECTORY ? options.excludes().excludes(relative, true) : isExcludedFile) {
            return false;
        }
        if (isReserved || relative.length > RawPath.LENGTH_LIMIT) {
            final String reason = isReserved
                    ? "names that begin with " + PathBytes.PREFIX
                            + " are reserved for temporary files: remove or rename it"
                    : "the path is longer than " + RawPath.LENGTH_LIMIT + " bytes: shorten it";
            requireOmissible(reason);
            omitted.fail(relative, reason);
            return false;
        }
        return true;
    }

    private void requireOmissible(final String reason) {
        if (options.isStrict() || isRoot()) {
            throw new FileTreeException(RawPath.printable(path()) + ": " + reason);
        }
    }

    private void enter() throws IOException {
        final boolean isListed = !isOtherFileSystem();
        final int descriptor = isListed ? calls.openDirectory(parent, name, isRoot()) : refer();
        try {
            if (isListed) {
                state = calls.state(descriptor); // the name can have passed to another directory
            }
            final int mode = AccessControlList.limit(descriptor, state.mode());
            final List<byte[]> names = isOtherFileSystem() ? List.of() : calls.names(descriptor);
            levels.push(new Level(descriptor, name, relative, state, mode, new ArrayDeque<>(names)));
            kind = Kind.DIRECTORY_BEGIN;
        } catch (final IOException | RuntimeException e) {
            calls.close(descriptor);
            throw e;
        }
    }

    @Override
    public void close() {
        levels.forEach(level -> calls.close(level.descriptor));
        levels.clear();
        isVisitDue = false;
    }
}
