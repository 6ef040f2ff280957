package io.venation.file;

/**
 * Selects the entries of a source, and the reaction to an entry that cannot be copied.
 *
 * @param excludes        the entries to leave out.
 * @param isOneFileSystem whether a directory of another file system is copied without its contents.
 * @param isStrict        whether the job fails at the first entry that is a FIFO, socket or device, cannot be read, or
 *     changes. Otherwise it continues, and lists such entries in its {@link OmittedEntries}.
 */
public record SourceOptions(Excludes excludes, boolean isOneFileSystem, boolean isStrict) {
    /** Copies all entries, or fails. */
    public static final SourceOptions STRICT = new SourceOptions(Excludes.NONE, false, true);
    /** Copies all entries that can be copied. */
    public static final SourceOptions LIVE = new SourceOptions(Excludes.NONE, false, false);
}
