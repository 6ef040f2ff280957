package io.venation.store;

import io.venation.store.internal.StoreFiles;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Records the directories that were forced. */
public final class ForcedDirectories extends StoreFiles {
    private final Set<Path> forced = new HashSet<>();

    @Override
    public void forceDirectory(final Path directory) {
        forced.add(directory);
    }

    /** Returns whether all these directories were forced. */
    public boolean include(final Path... directories) {
        return forced.containsAll(List.of(directories));
    }
}
