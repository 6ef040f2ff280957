package io.venation.session.internal;

import io.venation.internal.codec.session.FailureCode;
import io.venation.session.SessionException;

/**
 * Describes a protocol that runs over sessions.
 *
 * @param schemaId id of the SBE schema of its messages.
 * @param version  of that schema. The handshake refuses a peer with another one.
 * @param frames   direction of its stream of sealed frames.
 * @param client   name of the end that opens a session, for messages.
 * @param server   name of the other end.
 * @param command  starts a server, for messages.
 */
public record Protocol(int schemaId, int version, Frames frames, String client, String server, String command) {
    private static final int FIRST_STREAM_ID = 12_288;

    /** Direction of the sealed frames of a session. */
    public enum Frames {
        /** The client sends frames, after the handshake. The server can discard earlier ones. */
        TO_SERVER,
        /** The server sends frames. */
        TO_CLIENT
    }

    /** Returns the Aeron stream on which a server receives control messages. */
    public int controlStreamId() {
        return FIRST_STREAM_ID + 2 * schemaId;
    }

    /** Returns the Aeron stream on which a server receives frames. */
    public int framesStreamId() {
        return controlStreamId() + 1;
    }

    /** Returns the failure of a handshake between two versions. */
    public SessionException mismatch(final int clientVersion, final int serverVersion) {
        return new SessionException(
                FailureCode.NO_COMMON_VERSION,
                "the " + client + " has version " + clientVersion + " of the protocol, the " + server + " version "
                        + serverVersion
                        + ". Stop Venation at all sites, upgrade it to one release, and start it again");
    }
}
