package io.venation.object;

/**
 * Limits the work of a caller that visits every path in a directory. A directory can contain the same directory many
 * times, so an object of 41 frames can describe 2⁴⁰ directories. Callers that visit each directory only once need no
 * limits.
 *
 * @param entries maximum number of files, directories, links and maps in the directory and below it, > 0.
 * @param depth   maximum depth of nested directories, > 0.
 */
public record DirectoryLimits(long entries, int depth) {
    /** More than the file trees of most machines have, and few enough to create and delete in minutes. */
    public static final DirectoryLimits DEFAULT = new DirectoryLimits(10_000_000, 1_000);

    /** Checks both limits. */
    public DirectoryLimits {
        if (entries <= 0) {
            throw new IllegalArgumentException("entries=" + entries + ": must be above 0");
        }
        if (depth <= 0) {
            throw new IllegalArgumentException("depth=" + depth + ": must be above 0");
        }
    }
}
