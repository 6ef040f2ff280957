package io.venation.file.internal;

/**
 * Identifies the owner of an entry by numbers.
 *
 * @param uid of the user, unsigned.
 * @param gid of the group, unsigned.
 */
public record Owner(int uid, int gid) {}
