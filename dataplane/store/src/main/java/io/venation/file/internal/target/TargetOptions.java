package io.venation.file.internal.target;

import io.venation.file.FileTreeException;
import io.venation.file.internal.source.SourcePaths;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/** Selects what a {@link TargetFileTree} does beyond writing entries. All paths are relative to the source. One thread. */
public final class TargetOptions {
    /** Selects the entries that are never deleted. */
    @FunctionalInterface
    public interface Protection {
        boolean covers(byte[] relative, boolean isDirectory);
    }

    final TargetSettings settings;

    /**
     * Creates options with which an entry replaces one of another kind.
     *
     * @param onFailure receives each entry that cannot be written, on the thread of the tree. The copy continues unless it throws. The
     *     entries in a failed directory are dropped without a call. Errors that affect all entries, such as a full disk, are thrown instead.
     */
    public TargetOptions(final BiConsumer<byte[], FileTreeException> onFailure) {
        settings = new TargetSettings(Objects.requireNonNull(onFailure));
    }

    /** Returns options that end the copy at the first failure, and at an entry of another kind. */
    public static TargetOptions refusing() {
        return keepingKinds((_, failure) -> {
            throw failure;
        });
    }

    /** Returns options with which an entry of another kind is a failure. */
    static TargetOptions keepingKinds(final BiConsumer<byte[], FileTreeException> onFailure) {
        final TargetOptions options = new TargetOptions(onFailure);
        options.settings.replacesKinds = false;
        return options;
    }

    /** Deletes the entries that the source lacks, after {@link TargetFileTree#confirmCompleteScan}. */
    public TargetOptions delete(final Protection protection, final Consumer<byte[]> onDeleted) {
        settings.protection = Objects.requireNonNull(protection)::covers;
        settings.onDeleted = Objects.requireNonNull(onDeleted);
        return this;
    }

    /** Deletes at most so many entries. If more are surplus, that is reported as a failure. */
    public TargetOptions deleteLimit(final long entryCount) {
        settings.deleteLimit = entryCount;
        return this;
    }

    /** Passes a path and a text for each difference from the source that is no failure, such as a surplus entry that stays. The default logs it. */
    public TargetOptions onWarning(final BiConsumer<byte[], String> consumer) {
        settings.onWarning = Objects.requireNonNull(consumer);
        return this;
    }

    /** Passes the result of {@link SourcePaths#describe}, which {@link #refuseMistakes} needs in this run and in the next one. */
    public TargetOptions description(final byte[] description) {
        settings.description = description.clone();
        return this;
    }

    /**
     * Refuses the copy if the source is inside it, or is empty and on another file system than in the last run. With an unusable
     * index, it refuses each empty source.
     *
     * @param sourceName also refuses a copy with a directory of this name that did not come from the source. It can be empty.
     */
    public TargetOptions refuseMistakes(final byte[] sourceName) {
        settings.refusesMistakes = true;
        settings.sourceName = sourceName.clone();
        return this;
    }

    /** Permits {@link TargetFileTree#deferHardLink}. */
    public TargetOptions hardLinks() {
        settings.hasHardLinks = true;
        return this;
    }

    /** Keeps the index for {@link TargetFileTree#keepIfUnchanged} in the cache directory of the user. */
    public TargetOptions incremental() {
        return incremental(TargetIndex.defaultDirectory());
    }

    /** Keeps the index for {@link TargetFileTree#keepIfUnchanged} in a directory outside the copy. */
    public TargetOptions incremental(final Path indexDirectory) {
        settings.indexDirectory = indexDirectory;
        return this;
    }

    /** Identifies the source with any bytes, so that each source of a target has its own index. */
    public TargetOptions source(final byte[] identity) {
        settings.source = identity.clone();
        return this;
    }

    /** Reads the index only if {@code tryTake} grants the bytes of heap that it needs. */
    public TargetOptions indexHeap(final LongPredicate tryTake) {
        settings.indexHeap = Objects.requireNonNull(tryTake);
        return this;
    }
}
