package io.venation.file;

import io.venation.file.internal.CopiedModes;
import io.venation.file.internal.Failures;
import io.venation.file.internal.source.FileTreeWalk;
import io.venation.file.internal.source.LiveFile;
import io.venation.object.ByteName;
import io.venation.object.DirectoryEntry;
import io.venation.object.ObjectWriter;
import io.venation.object.internal.DirectoryWriter;
import io.venation.receipt.Digest;
import io.venation.store.FrameSink;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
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
    /** Entries of a directory that one step stores. Each takes at most a third of a frame. */
    private static final int STEP_ENTRY_COUNT = 64;

    private enum Phase {
        WALK,
        BEGIN_FILE,
        READ_FILE,
        END_FILE,
        END_DIRECTORY
    }

    /** An open directory: its entries so far, the counts of the incomplete ones, and the failures of the job before it. */
    private record Level(List<DirectoryEntry> entries, Map<ByteName, Long> missingCounts, long failedBefore) {}

    private final ObjectWriter files;
    private final DirectoryWriter directories;
    private final LongConsumer progress;
    private final CopiedModes modes;
    private final Deque<Level> open = new ArrayDeque<>();
    private OmittedEntries omitted;
    private Path source;
    private FileTreeWalk walk;
    private LiveFile file;
    private Phase phase;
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
     * @param progress called after each step with the number of bytes so far. It can throw to cancel.
     */
    public FileTreeImporter(final FrameSink store, final LongConsumer progress) {
        this(store, progress, CopiedModes::log);
    }

    /**
     * Creates a storer.
     *
     * @param store     receives the frames; the caller pins the root.
     * @param progress  called after each step with the number of bytes so far. It can throw to cancel.
     * @param onWarning receives one line for each entry that loses a bit of its mode.
     */
    public FileTreeImporter(final FrameSink store, final LongConsumer progress, final Consumer<String> onWarning) {
        modes = new CopiedModes(onWarning);
        files = new ObjectWriter(store);
        directories = new DirectoryWriter(store);
        this.progress = progress;
    }

    /**
     * Stores a file or a file tree.
     *
     * @param source result of {@code SourcePaths.existing}.
     * @return the result.
     * @throws FileTreeException for a FIFO, socket or device, for an entry that cannot be read, and for a file that changes
     *     while it is read.
     */
    public Stored put(final Path source) {
        return put(source, SourceOptions.STRICT, new OmittedEntries());
    }

    /**
     * Stores the selected entries of a source.
     *
     * @param source  result of {@code SourcePaths.existing}.
     * @param options select the entries.
     * @param omitted receives the entries that the result lacks.
     * @return the result.
     * @throws FileTreeException if the source itself cannot be read, or if the options are strict and an entry cannot be stored.
     */
    public Stored put(final Path source, final SourceOptions options, final OmittedEntries omitted) {
        begin(source, options, omitted);
        try {
            while (step()) {
                // until the root is stored
            }
        } finally {
            abandon();
        }
        return stored();
    }

    /**
     * Starts to store the selected entries of a source in steps. The caller continues with {@link #step} and can do other
     * work in between. The frames of a discarded file stay in the sink, unreachable.
     */
    public void begin(final Path source, final SourceOptions options, final OmittedEntries omitted) {
        abandon();
        files.reset();
        directories.reset();
        open.clear();
        this.source = source;
        this.omitted = omitted;
        walk = new FileTreeWalk(source, options, omitted);
        file = new LiveFile(walk);
        phase = Phase.WALK;
        isDirectory = !Files.isRegularFile(source);
        ending = null;
        root = null;
        byteCount = 0;
        fileCount = 0;
    }

    /**
     * Puts at most {@link ObjectWriter#SOME_COUNT} frames.
     *
     * @return false when the result of {@link #stored} is complete.
     * @throws FileTreeException for the reasons given at {@link #put}.
     */
    public boolean step() {
        if (root != null) {
            return false;
        }
        try {
            switch (phase) {
                case WALK -> enter();
                case BEGIN_FILE -> beginFile();
                case READ_FILE -> storeSome();
                case END_FILE -> endFile();
                case END_DIRECTORY -> endSome();
            }
        } catch (final IOException e) {
            final Path where = walk.path() == null ? source : walk.path();
            throw Failures.at(where, e);
        }
        progress.accept(byteCount); // also while a large file gets its checksum, so that the caller can cancel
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
        CloseHelper.quietCloseAll(file, walk);
    }

    private void enter() throws IOException {
        walk.next();
        switch (walk.kind()) {
            case DIRECTORY_BEGIN -> open.push(new Level(new ArrayList<>(), new HashMap<>(), omitted.failedCount()));
            case FILE -> beginFile();
            case LINK -> add(new DirectoryEntry.Link(name(), walk.state().modified(), ByteName.of(walk.linkText())));
            case DIRECTORY_END -> {
                ending = open.element().entries.iterator();
                phase = Phase.END_DIRECTORY;
            }
        }
    }

    private void endSome() {
        for (int i = 0; i < STEP_ENTRY_COUNT && ending.hasNext(); i++) {
            final DirectoryEntry entry = ending.next();
            directories.add(entry, open.element().missingCounts.getOrDefault(entry.name(), 0L));
        }
        if (ending.hasNext()) {
            return;
        }
        ending = null;
        final Level level = open.pop();
        final int count = level.entries.size();
        final Digest directory = directories.finish();
        final int mode = modes.ofDirectory(walk);
        phase = Phase.WALK;
        if (open.isEmpty()) {
            topMode = mode;
            root = directory;
            return;
        }
        if (omitted.failedCount() > level.failedBefore) {
            open.element().missingCounts.put(name(), omitted.failedCount() - level.failedBefore);
        }
        add(new DirectoryEntry.Directory(name(), mode, walk.state().modified(), count, directory));
    }

    private void add(final DirectoryEntry entry) {
        open.element().entries.add(entry);
    }

    private ByteName name() {
        return ByteName.of(walk.name());
    }

    private void beginFile() {
        phase = switch (file.begin()) {
            case PENDING -> Phase.BEGIN_FILE;
            case OK -> Phase.READ_FILE;
            case DISCARD -> Phase.WALK;
        };
    }

    private void storeSome() throws IOException {
        final long before = files.length();
        if (files.writeSome(file) < 0) {
            phase = Phase.END_FILE;
        }
        byteCount += files.length() - before;
    }

    private void endFile() {
        final LiveFile.Status status = file.end();
        if (status == LiveFile.Status.PENDING) {
            return;
        }
        phase = Phase.WALK;
        if (status == LiveFile.Status.DISCARD) {
            byteCount -= files.length();
            files.reset();
            return;
        }
        final int mode = modes.ofFile(walk, file);
        fileCount++;
        final Digest stored = files.finish();
        if (open.isEmpty()) {
            topMode = mode;
            root = stored;
        } else {
            add(new DirectoryEntry.File(
                    name(), mode, file.state().modified(), file.state().size(), stored));
        }
    }
}
