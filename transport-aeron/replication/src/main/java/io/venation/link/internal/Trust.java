package io.venation.link.internal;

/** Tells the keys and the permissions of the other sites, by the names that they have here. */
public interface Trust {
    /** The key of each site if the sessions use no keys. */
    long NO_KEY = 0;

    /** Returns whether a site has the permission to promote a stream. Without keys, each site has it. */
    boolean mayPromote(String peer, String stream);

    /** Returns whether a site may read an internal stream without a permission that names it. */
    default boolean mayReadImplicitly(final String peer, final String stream) {
        return false;
    }

    /** Returns 64 bits of the id of a site's key, or {@link #NO_KEY}. */
    long key(String peer);

    /** Does the same for this site. */
    long ownKey();
}
