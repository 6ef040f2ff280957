package io.venation.file;

import io.venation.file.internal.CopiedModes;
import io.venation.object.ByteName;
import io.venation.object.DirectoryEntry;
import io.venation.object.DirectoryWriter;
import io.venation.object.ObjectLayout;
import io.venation.object.ObjectWriter;
import io.venation.receipt.Digest;
import io.venation.store.FrameSink;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.ReadableByteChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.agrona.CloseHelper;

/**
 * Stores files and file trees as objects. Names are raw bytes, and symbolic links are stored as links. The root
 * contains a file's bytes or a directory's entries, but not the source's own name, mode and time.
 *
 * <p>One thread: that of the store. Keeps the entries of the open directories in memory.
 */
public final class FileTreeImporter {
    /** The largest number of frames that a {@link #step} puts. */
    static final int STEP_COUNT = ObjectWriter.SOME_COUNT;

    private static final long STILL_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(1);
    /** Entries of a directory that one step stores. Each takes at most a third of a frame. */
    private static final int STEP_ENTRY_COUNT = 64;

    private final ObjectWriter files;
    private final DirectoryWriter directories;
    private final LongConsumer progress;
    private final CopiedModes modes;
    private final Deque<List<DirectoryEntry>> open = new ArrayDeque<>();
    private Path source;
    private FileTreeWalk walk;
    private Path file;
    private Path filePlace;
    private FileState fileState;
    private LinkOption[] fileOptions;
    private Counted channel;
    private Iterator<DirectoryEntry> ending;
    private Digest root;
    private int topMode;
    private boolean isDirectory;
    private long byteCount;
    private long fileCount;

    /**
     * Contains the result of a store operation.
     *
     * @param root        digest of the stored source.
     * @param isDirectory whether the source is a directory.
     * @param bytes       of all files.
     * @param files       number of files.
     */
    public record Stored(Digest root, boolean isDirectory, long bytes, long files) {}

    /**
     * Creates a storer that logs its warnings.
     *
     * @param store    receives the frames; the caller pins the root.
     * @param progress called about every hundred kilobytes with the number of bytes so far.
     */
    public FileTreeImporter(final FrameSink store, final LongConsumer progress) {
        this(store, progress, ObjectLayout.EXTENDED_VERSION, CopiedModes::log);
    }

    /**
     * Creates a storer.
     *
     * @param store          receives the frames; the caller pins the root.
     * @param progress       called about every hundred kilobytes with the number of bytes so far.
     * @param highestVersion of the nodes. With {@link ObjectLayout#VERSION}, directories lose sticky and setgid.
     * @param onWarning      receives one line for each entry that loses a bit of its mode.
     */
    public FileTreeImporter(
            final FrameSink store,
            final LongConsumer progress,
            final int highestVersion,
            final Consumer<String> onWarning) {
        modes = new CopiedModes(highestVersion >= ObjectLayout.EXTENDED_VERSION, onWarning);
        files = new ObjectWriter(store);
        directories = new DirectoryWriter(store);
        this.progress = progress;
    }

    /**
     * Stores a file or a file tree.
     *
     * @param source result of {@link SourcePaths#existing}.
     * @return the result.
     * @throws FileTreeException for a FIFO, socket or device, for an entry that cannot be read, and for a file that changes
     *     while it is read.
     */
    public Stored put(final Path source) {
        begin(source);
        try {
            while (step()) {
                // until the root is stored
            }
        } finally {
            abandon();
        }
        return stored();
    }

    /** Starts to store a source in steps. The caller continues with {@link #step} and can do other work in between. */
    public void begin(final Path source) {
        abandon();
        files.reset();
        directories.reset();
        open.clear();
        this.source = source;
        walk = new FileTreeWalk(source);
        isDirectory = !Files.isRegularFile(source);
        ending = null;
        root = null;
        byteCount = 0;
        fileCount = 0;
    }

    /**
     * Puts at most {@link #STEP_COUNT} frames.
     *
     * @return false when the result of {@link #stored} is complete.
     * @throws FileTreeException for the reasons given at {@link #put}.
     */
    public boolean step() {
        if (root != null) {
            return false;
        }
        try {
            if (file != null) {
                storeSome();
            } else if (ending != null) {
                endSome();
            } else if (isDirectory) {
                walk.next();
                enter();
            } else {
                beginFile(source, source);
            }
        } catch (final IOException e) {
            final Path where = walk.path() == null ? source : walk.path();
            throw new FileTreeException(where, e);
        }
        return root == null;
    }

    public Stored stored() {
        return new Stored(root, isDirectory, byteCount, fileCount);
    }

    /** Returns the mode for a copy of the stored source itself. The root does not contain it, but a snapshot can. */
    public int topMode() {
        return topMode;
    }

    /** Closes the open files and directories of a source. */
    public void abandon() {
        closeFile();
        CloseHelper.quietClose(walk);
    }

    private void closeFile() {
        CloseHelper.quietClose(channel);
        channel = null;
        file = null;
    }

    private void enter() throws IOException {
        final Path path = walk.path();
        switch (walk.kind()) {
            case DIRECTORY_BEGIN -> open.push(new ArrayList<>());
            case FILE -> beginFile(path, walk.place(), LinkOption.NOFOLLOW_LINKS);
            case LINK -> {
                final ByteName text = ByteName.of(RawPath.linkText(walk.place()));
                add(new DirectoryEntry.Link(
                        name(path), walk.attributes().lastModifiedTime().toInstant(), text));
            }
            case DIRECTORY_END -> ending = open.element().iterator();
        }
    }

    private void endSome() throws IOException {
        for (int i = 0; i < STEP_ENTRY_COUNT && ending.hasNext(); i++) {
            directories.add(ending.next());
        }
        if (ending.hasNext()) {
            return;
        }
        ending = null;
        final int count = open.pop().size();
        final Digest directory = directories.finish();
        final FileState state = FileState.of(walk.place());
        final int mode = modes.ofDirectory(walk.path(), modes.ofSource(walk.path(), walk.place(), state));
        if (open.isEmpty()) {
            topMode = mode;
            root = directory;
            return;
        }
        add(new DirectoryEntry.Directory(name(walk.path()), mode, state.modified(), count, directory));
    }

    private void add(final DirectoryEntry entry) {
        open.element().add(entry);
    }

    private static ByteName name(final Path path) {
        return ByteName.of(RawPath.name(path));
    }

    private void beginFile(final Path path, final Path place, final LinkOption... options) throws IOException {
        fileState = FileState.of(place, options);
        fileOptions = options;
        file = path;
        filePlace = place;
    }

    private void storeSome() throws IOException {
        if (channel == null) {
            if (fileState.mayChangeUnseen()) {
                LockSupport.parkNanos(STILL_WAIT_NS);
                return;
            }
            channel = new Counted(OpenDirectory.read(file, filePlace, fileOptions.length == 0));
        }
        if (files.writeSome(channel) < 0) {
            endFile();
        }
    }

    private void endFile() throws IOException {
        if (!FileState.of(filePlace, fileOptions).equals(fileState) || files.length() != fileState.size()) {
            throw new FileTreeException(
                    RawPath.printable(file) + " changed while it was read: store it again when it no longer changes");
        }
        final Path path = file;
        final int mode = modes.ofFile(path, modes.ofSource(path, filePlace, fileState));
        closeFile();
        fileCount++;
        final Digest stored = files.finish();
        if (isDirectory) {
            add(new DirectoryEntry.File(name(path), mode, fileState.modified(), fileState.size(), stored));
        } else {
            topMode = mode;
            root = stored;
        }
    }

    /** Counts the bytes that are read. */
    private final class Counted implements ReadableByteChannel {
        private final FileChannel channel;

        Counted(final FileChannel channel) {
            this.channel = channel;
        }

        @Override
        public int read(final ByteBuffer target) throws IOException {
            final int count = channel.read(target);
            byteCount += Math.max(count, 0);
            progress.accept(byteCount);
            return count;
        }

        @Override
        public boolean isOpen() {
            return channel.isOpen();
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }
}
