package io.venation.link.internal.peer;

import io.venation.link.internal.Trust;

/** Recognizes a site by its name, and by 64 bits of the ids of its directory and its key. Those are 0 if the site lacks them. See {@code SiteFacts} for the parent. */
record Identity(String name, long directory, long key, long parent) {
    /** Returns whether both are the same site. It can change any two parts at once. */
    boolean overlaps(final Identity other) {
        return name.equals(other.name)
                || (directory != 0 && directory == other.directory)
                || (key != Trust.NO_KEY && key == other.key);
    }
}
