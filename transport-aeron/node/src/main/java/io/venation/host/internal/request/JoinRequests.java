package io.venation.host.internal.request;

import io.venation.host.internal.connection.AnswerSender;
import io.venation.host.internal.connection.DigestCodec;
import io.venation.host.internal.runtime.Founding;
import io.venation.host.internal.runtime.InvitationSecrets;
import io.venation.host.internal.runtime.NodeFiles;
import io.venation.internal.codec.node.BooleanType;
import io.venation.internal.codec.node.JoinDecoder;
import io.venation.internal.codec.node.JoinedEncoder;
import io.venation.security.Permission;
import io.venation.security.TrustedNode;
import io.venation.security.TrustedNodes;
import io.venation.security.internal.MessageOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.EpochClock;

/** Admits the new nodes that have a valid join line. Thread-safe. */
final class JoinRequests {
    private final NodeOperations node;
    private final NodeFiles directory;
    private final Founding founding;
    private final EpochClock clock;

    JoinRequests(
            final NodeOperations node, final NodeFiles directory, final Founding founding, final EpochClock clock) {
        this.node = node;
        this.directory = directory;
        this.founding = founding;
        this.clock = clock;
    }

    /** Answers a request, which can come from any process. */
    void answer(final TrustedNode from, final MessageOutput output, final JoinDecoder join) throws IOException {
        final byte[] secret = new byte[JoinDecoder.secretLength()];
        join.getSecret(secret, 0, secret.length);
        join(
                from,
                output,
                node.refusal(join.usesStore() == BooleanType.T, join.trustsNobody() == BooleanType.T),
                secret);
    }

    private void join(final TrustedNode from, final MessageOutput output, final String refusal, final byte... secret)
            throws IOException {
        final boolean isInvited = InvitationSecrets.isValid(secret, directory.invitationKey(), clock.time());
        if (!isInvited || refusal != null) {
            AnswerSender.fail(
                    output,
                    isInvited
                            ? refusal
                            : "the join line is wrong or too old. Print a new one on that node: venation node invite");
            return;
        }
        if (directory.keys().changeTrusted(nodes -> withMember(nodes, from)).isRefused(from.id())) {
            AnswerSender.fail(
                    output,
                    "the node does not trust this one. On that machine: venation keys trust NAME " + from.id()
                            + directory.keys().option());
            return; // the connection is older than the removal
        }
        final byte[] founder = DigestCodec.encode(List.of(founding.founder()));
        final byte[] nonce = DigestCodec.encode(List.of(founding.nonce()));
        AnswerSender.send(
                output,
                (buffer, header) -> new JoinedEncoder()
                        .wrapAndApplyHeader(buffer, 0, header)
                        .putFounder(founder, 0, founder.length)
                        .putNonce(nonce, 0, nonce.length));
    }

    /** Adds the permission to be a member. It survives a restart of this node, which may be the only one that knows the new one. */
    private static TrustedNodes withMember(final TrustedNodes nodes, final TrustedNode joining) {
        final TrustedNode known = nodes.find(joining.id());
        if (nodes.isRefused(joining.id())) {
            return nodes;
        }
        if (known == null) {
            return nodes.with(TrustedNode.unnamed(joining.id(), List.of(Permission.MEMBER), ""));
        }
        if (known.allows(Permission.Kind.MEMBER, "")) {
            return nodes;
        }
        final List<Permission> permissions = new ArrayList<>(known.permissions());
        permissions.add(Permission.MEMBER);
        return nodes.without(known.name())
                .with(new TrustedNode(known.name(), known.id(), permissions, known.address()));
    }
}
