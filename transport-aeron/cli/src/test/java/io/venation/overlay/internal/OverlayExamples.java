package io.venation.overlay.internal;

import io.venation.node.Signature;
import io.venation.node.Statement;
import io.venation.node.internal.Message;
import io.venation.node.internal.Payload;
import io.venation.overlay.Member;
import io.venation.receipt.Digest;
import java.util.List;
import java.util.function.Function;

/** Makes the messages of the overlay that docs/internals/protocols shows. The node signs with {@code signer}. */
public record OverlayExamples(Digest network, Digest node, Function<Statement, Signature> signer) {
    private static final String ADDRESS = "10.0.0.1:40920";

    /** Returns the description of the node, and its ping while it knows no other node. */
    public List<Message> members() {
        final Signature signature = signer.apply(Member.statement(network, node, ADDRESS, "a", 1));
        final Member member = new Member(node, ADDRESS, "a", 1, signature, Member.State.ALIVE);
        final Members members = new Members();
        members.put(member);
        return List.of(new OverlayMessage.News(List.of(member)), new OverlayMessage.Ping(1, members.hash()));
    }

    /** Returns the first broadcast of the node to a receiver, and the confirmation. */
    public List<Message> broadcast(final Digest receiver, final byte... data) {
        final Digest id = AuthenticatedMessage.id(node, 7, 1, 1);
        final Payload payload = Payload.of(data);
        final Signature signature =
                signer.apply(new Statement(network, 0, Statement.Kind.BROADCAST, id, payload.receiptId()));
        final AuthenticatedMessage message = new AuthenticatedMessage(id, node, payload, signature, List.of());
        return List.of(
                new OverlayMessage.Body(
                        message.passedOn(node, signer.apply(message.hop(network, 0, receiver))), Part.none(receiver)),
                new OverlayMessage.Got(id));
    }
}
