package io.venation.cli.internal.http;

import io.venation.receipt.Digest;

/**
 * A published object.
 *
 * @param name    for people.
 * @param root    digest of the object, or of a snapshot of it.
 * @param base    path of the URL at which the site begins, without a slash at its end.
 * @param isFixed whether the URL contains the digest, so that the content never changes.
 * @param store   what follows {@code --store} in commands that read and write the same objects.
 */
record PublishedObject(String name, Digest root, String base, boolean isFixed, String store) {}
