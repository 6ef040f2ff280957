package io.venation.consensus.internal;

import io.venation.node.internal.Host;
import io.venation.node.internal.Message;
import io.venation.receipt.Digest;
import java.util.List;

/**
 * Sends messages to the other members of an epoch.
 *
 * @param host      of this member.
 * @param committee all members.
 */
record OtherMembers(Host host, Committee committee) {
    void send(final Message message) {
        for (final Digest member : committee.members()) {
            if (!member.equals(host.self())) {
                host.send(member, message);
            }
        }
    }

    /** Returns any other member. */
    Digest any() {
        final List<Digest> members = committee.members();
        final int own = members.indexOf(host.self());
        return members.get((own + 1 + host.random().nextInt(members.size() - 1)) % members.size());
    }
}
