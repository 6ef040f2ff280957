package io.venation.transfer;

import io.venation.internal.codec.transfer.TransferRequestEncoder;
import io.venation.session.internal.Protocol;

/** Defines the protocol that moves files and objects from a sender to a receiver. */
final class TransferProtocol {
    static final Protocol PROTOCOL = new Protocol(
            TransferRequestEncoder.SCHEMA_ID,
            TransferRequestEncoder.SCHEMA_VERSION,
            Protocol.Frames.TO_SERVER,
            "sender",
            "receiver",
            "venation receive");

    /** Bit of a request: the receiver reports an entry that it cannot write, and continues. */
    static final int CONTINUE = 64;

    /** Bit of a request: the receiver refuses a deletion that is almost surely a mistake. */
    static final int GUARD = 128;

    /** Bit of a request: such a mistake is also a target that contains a directory with the name of the source. */
    static final int GUARD_NAME = 256;

    /** Bit of a request: the receiver deletes at ScanEnd instead of TransferEnd. */
    static final int DELETE_BEFORE = 512;

    /** The stamp of a file whose next change could go unnoticed. */
    static final long NO_STAMP = 0;

    /** Largest length of the files in a ChangeCheck, in bytes. */
    static final int CHECK_LENGTH_LIMIT = 8_192;

    /** Bytes before each path in a ChangeCheck: stamp u64, uid u32, gid u32, length u16. */
    static final int CHECK_HEADER_LENGTH = 18;

    // The states in a ChangeCheckReply.
    static final byte UNCHANGED = 0;
    static final byte MISSING = 1;
    static final byte CHANGED = 2;

    /** Largest number of frames in an Offer. */
    static final int OFFER_LIMIT = 128;

    private TransferProtocol() {}
}
