package io.venation.peer;

import io.venation.internal.codec.peer.FramesRequestEncoder;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.session.internal.Protocol;

/** Defines the protocol between a peer and a served store, with its limits. */
final class PeerProtocol {
    static final Protocol PROTOCOL = new Protocol(
            FramesRequestEncoder.SCHEMA_ID,
            FramesRequestEncoder.SCHEMA_VERSION,
            Protocol.Frames.TO_CLIENT,
            "peer",
            "store",
            "venation store serve");

    static final int DIGEST_LENGTH = ReceiptLayout.DIGEST_LENGTH;
    /** Largest number of frames in a request. */
    static final int FRAMES_LIMIT = 64;
    /** Largest number of roots in a reply. */
    static final int ROOTS_LIMIT = 256;
    /** Largest number of roots of a store. */
    static final int ROOTS_TOTAL_LIMIT = 1 << 20;
    /** Largest part of a reconciliation message in one control message, in bytes. */
    static final int PART_LIMIT = 8_192;
    /** Largest number of log changes in a reply. */
    static final int CHANGES_LIMIT = 160;
    /** Largest number of roots with pin counts in a reply. */
    static final int LOG_ROOTS_LIMIT = 200;
    /** Longest text of a log position, in bytes. */
    static final int POSITION_LIMIT = 96;

    private PeerProtocol() {}
}
