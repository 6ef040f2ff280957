package io.venation.graph.internal;

/** Receives digests. */
@FunctionalInterface
public interface DigestVisitor {
    /**
     * Receives a digest.
     *
     * @param digest absolute address of 32 bytes, valid until this method returns.
     */
    void onDigest(long digest);
}
