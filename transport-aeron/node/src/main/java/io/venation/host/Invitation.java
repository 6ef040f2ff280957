package io.venation.host;

import io.venation.host.internal.runtime.InvitationSecrets;
import io.venation.security.NodeId;
import io.venation.security.internal.HostAddresses;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * Lets new nodes join a network. Its text is the join line: {@code HOST:PORT/NODE/SECRET}, or {@code HOST:PORT/NODE} for the guests of a
 * public network. The secret is valid at the member that has made it, until the next full hour after its end:
 *
 * <pre>
 *   0   4  hour since 1970 in which it ends
 *   4  16  HMAC-SHA256 of the hour with the invitation key of the member, first half
 * </pre>
 *
 * @param address {@code HOST:PORT} of the member.
 * @param node    id of the member.
 * @param secret  20 bytes; none for guests.
 */
public record Invitation(String address, NodeId node, byte[] secret) {

    /** Checks the length of the secret. */
    public Invitation {
        if (secret.length != InvitationSecrets.SECRET_LENGTH && secret.length > 0) {
            throw new IllegalArgumentException(
                    "secret.length=" + secret.length + ": must be 0 or " + InvitationSecrets.SECRET_LENGTH);
        }
        secret = secret.clone();
    }

    /**
     * Parses a join line.
     *
     * @param line as {@code venation node invite} prints it.
     * @return the invitation.
     * @throws IllegalArgumentException if the line is incomplete. The message does not contain the secret.
     */
    public static Invitation parse(final String line) {
        final String[] parts = line.strip().split("/", -1);
        try {
            if (parts.length == 2 || parts.length == 3 && !parts[2].isEmpty()) {
                HostAddresses.parse(parts[0]); // fails if it is no address
                return new Invitation(
                        parts[0], NodeId.parse(parts[1]), HexFormat.of().parseHex(parts.length == 2 ? "" : parts[2]));
            }
        } catch (final IllegalArgumentException e) {
            // reported below, without the secret
        }
        throw new IllegalArgumentException(
                "the join line is not complete. Copy the whole line that `venation node invite` prints on a member");
    }

    /** Returns whether the invitation has no secret. A new node with it becomes a guest of a public network. */
    public boolean isForGuests() {
        return secret.length == 0;
    }

    /** Returns the join line, which contains the secret. */
    public String line() {
        return address + "/" + node + (isForGuests() ? "" : "/" + HexFormat.of().formatHex(secret));
    }

    @Override
    public boolean equals(final Object other) {
        return other instanceof final Invitation invitation
                && address.equals(invitation.address)
                && node.equals(invitation.node)
                && Arrays.equals(secret, invitation.secret);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(secret);
    }

    /** Returns the address, not the secret. */
    @Override
    public String toString() {
        return "invitation of " + address;
    }
}
