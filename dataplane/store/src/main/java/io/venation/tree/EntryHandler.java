package io.venation.tree;

/** Receives the entries of a map during a scan. */
@FunctionalInterface
public interface EntryHandler {
    /**
     * Receives an entry. Key and value are in the frames of the source, and valid as long as those frames.
     *
     * @param key         absolute address of the key.
     * @param keyLength   bytes, 0..{@code TreeNodeLayout.MAX_KEY_LENGTH}.
     * @param value       absolute address of the value.
     * @param valueLength bytes, 0..{@code TreeNodeLayout.MAX_VALUE_LENGTH}.
     */
    void onEntry(long key, int keyLength, long value, int valueLength);
}
