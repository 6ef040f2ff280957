package io.venation.link.internal.site;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Lists the directories of a site's streams. The last part of each is the name of its stream. */
@FunctionalInterface
public interface StreamDirectories {
    /**
     * Returns up to 1,024 directories. The site calls this method every second.
     *
     * @throws IOException if the list is unknown. The streams then stay as they are.
     */
    List<Path> list() throws IOException;

    /**
     * Returns whether the site must refuse to start if a listed directory has other files or cannot be read. Otherwise it logs that, and
     * runs the other streams. Return false for a directory that a search has found. If the streams move together, the site also
     * deletes such a directory when the original has deleted its stream.
     */
    default boolean isRequired(final Path directory) {
        return true;
    }

    /**
     * Adds a stream that moves together with the others, so that the next list has it. Otherwise this site cannot take over. The default adds none.
     *
     * @param name of a directory. It has no slash, and does not begin with a dot.
     */
    default void add(final String name) throws IOException {}

    /** Tells that the site has opened the journal of a stream, which can be new. It must not wait. */
    default void onOpened(final String name) {}

    /**
     * Returns the parent in which the site keeps {@code .streams}, the list of its streams. Without an arbiter, that gives them one
     * original. The default is null: each stream then has its own original, or a site with an arbiter chooses a place.
     */
    default Path together() {
        return null;
    }

    /** Returns whether each stream that the site creates gets the settings of a topic. */
    default boolean hasTopics() {
        return false;
    }
}
