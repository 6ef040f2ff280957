package io.venation.cli.internal.command.link;

import io.venation.internal.PrivateFiles;
import io.venation.link.internal.JournalSearch;
import io.venation.link.internal.site.StreamDirectories;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Lists the streams of {@code link run}.
 *
 * @param named  the directories of the command line.
 * @param parent the value of {@code --all-in}, or null.
 * @param together the same with {@code --together} or an arbiter, otherwise null.
 */
record SiteDirectories(List<Path> named, Path parent, Path together, boolean hasTopics) implements StreamDirectories {
    @Override
    public List<Path> list() throws IOException {
        return parent == null
                ? named
                : Stream.concat(named.stream(), JournalSearch.allIn(parent).stream())
                        .toList();
    }

    @Override
    public boolean isRequired(final Path directory) {
        return named.contains(directory);
    }

    @Override
    public void add(final String name) throws IOException {
        if (parent != null) {
            PrivateFiles.claim(parent.resolve(name), StoreFiles.PLAIN::forceDirectory);
        }
    }
}
