package io.venation.aeron;

/**
 * Selects when a subscription verifies its frames. Each mode rejects messages that do not have the length of a sealed
 * frame.
 */
public enum VerifyMode {
    /** Verify frames in place, in runs, before delivery. Only valid frames are delivered. */
    EAGER,
    /**
     * The caller verifies later: it copies the sealed frame ({@link FrameView#sealedAddress()}, 12,448 bytes) and
     * passes the copy to its own {@code FrameVerifier}. Until then, do not trust frame or receipt.
     */
    DEFERRED,
    /** Never verify. Do not trust frames or receipts. AeronStat counts them as unverified. For measurements only. */
    OFF_UNVERIFIED
}
