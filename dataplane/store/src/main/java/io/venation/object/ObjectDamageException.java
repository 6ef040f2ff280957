package io.venation.object;

import io.venation.receipt.Digest;

/**
 * Reports that an object cannot be read further, because a frame is missing or invalid. The data read before it is
 * valid.
 */
public final class ObjectDamageException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ObjectFault fault;
    private final transient Digest digest;

    public ObjectDamageException(final ObjectFault fault, final Digest digest) {
        super("frame " + digest + ": " + fault.sentence());
        this.fault = fault;
        this.digest = digest;
    }

    /**
     * Returns the fault.
     *
     * @return the first broken rule.
     */
    public ObjectFault fault() {
        return fault;
    }

    /**
     * Returns the digest of the frame.
     *
     * @return the expected digest.
     */
    public Digest digest() {
        return digest;
    }
}
