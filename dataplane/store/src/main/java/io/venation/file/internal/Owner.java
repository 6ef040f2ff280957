package io.venation.file.internal;

/**
 * Identifies the owner of an entry by numbers.
 *
 * @param uid of the user, unsigned; −1 for any user, as in chown(2).
 * @param gid of the group, unsigned.
 */
public record Owner(int uid, int gid) {
    private static final int ANY_USER = -1;

    /** Returns an owner that determines only the group. */
    public static Owner ofGroup(final int gid) {
        return new Owner(ANY_USER, gid);
    }

    public boolean hasUser() {
        return uid != ANY_USER;
    }
}
