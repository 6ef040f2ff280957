package io.venation.tree;

/** Selects the terms under which a {@link TreeIndex} lists an entry. Equal entries must always have equal terms. */
@FunctionalInterface
public interface TermExtractor {
    /**
     * Adds an entry to the index, once for each term: {@code entries.key().clear().term(…); entries.add()}.
     *
     * @param key         absolute address of the entry's key.
     * @param keyLength   bytes of the key.
     * @param value       absolute address of the entry's value.
     * @param valueLength bytes of the value.
     * @param entries     receives the terms.
     */
    void extract(long key, int keyLength, long value, int valueLength, TreeIndex.Entries entries);
}
