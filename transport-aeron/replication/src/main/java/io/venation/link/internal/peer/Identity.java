package io.venation.link.internal.peer;

import io.venation.journal.internal.PeerStatus;
import io.venation.link.internal.Trust;
import java.util.List;

/**
 * Recognizes a site by its name, and by 64 bits of the ids of its directory and its key. Those are 0 if the site lacks them.
 *
 * @param ancestors the directories from which its own was copied.
 */
record Identity(String name, long directory, long key, List<Long> ancestors) {
    /** Returns whether the directory of an entry is one from which this site can have moved. */
    boolean descendsFrom(final PeerStatus entry) {
        return ancestors.stream().anyMatch(ancestor -> entry.sharesIdentity(ancestor, Trust.NO_KEY));
    }

    /** Returns whether both are the same site. It can change any two parts at once. */
    boolean overlaps(final Identity other) {
        return name.equals(other.name)
                || (directory != 0 && directory == other.directory)
                || (key != Trust.NO_KEY && key == other.key);
    }
}
