package io.venation.transfer;

import io.venation.codec.transfer.TransferRequestEncoder;
import io.venation.session.Protocol;

/** Defines the protocol that moves files and objects from a sender to a receiver. */
final class TransferProtocol {
    static final Protocol PROTOCOL = new Protocol(
            TransferRequestEncoder.SCHEMA_ID,
            1,
            TransferRequestEncoder.SCHEMA_VERSION,
            Protocol.Frames.TO_SERVER,
            "sender",
            "receiver",
            "venation receive");

    /** The receiver answers questions about files from this version on. */
    static final int FILE_CHECK_VERSION = 2;

    /** From this version on, a directory's mode precedes its contents and has sticky and setgid, and objects can have nodes of version 2. */
    static final int MODES_VERSION = 3;

    /** Largest number of frames in an Offer. */
    static final int OFFER_LIMIT = 128;

    private TransferProtocol() {}
}
