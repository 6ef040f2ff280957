package io.venation.consensus.internal;

import io.venation.consensus.internal.ConsensusMessage.Proposal;
import io.venation.consensus.internal.ConsensusMessage.Vote;
import io.venation.node.Certificate;
import io.venation.node.Signature;
import io.venation.node.internal.Host;
import io.venation.node.internal.Message;
import io.venation.receipt.Digest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Sends the last vote of this member, and collects the votes of all members for the rounds after which this member leads. One thread. */
final class Votes {
    private final Host host;
    private final Committee committee;
    private final OtherMembers others;
    private final SafetyRules safety;
    /** By member: its latest vote, if this member leads the next round. */
    private final Map<Digest, Vote> latest = new HashMap<>();
    /** The last vote, as it was sent; null if it was not. */
    private Message sent;

    private long sentNs;

    Votes(final OtherMembers others, final SafetyRules safety) {
        host = others.host();
        committee = others.committee();
        this.others = others;
        this.safety = safety;
    }

    /** Signs and sends the last vote, which must be durable. The vote of a leader is its signature of the proposal. */
    void send(final Ballot ballot, final Block block, final Consumer<Signature> onSent) {
        host.signer().sign(committee.scope().statement(ballot), signature -> {
            if (ballot.equals(safety.state().ballot())) {
                sent = host.self().equals(committee.leader(ballot.round()))
                        ? new Proposal(block, signature)
                        : new Vote(ballot, signature);
                resend();
                onSent.accept(signature);
            }
        });
    }

    void resend() {
        sentNs = host.nanoTime();
        switch (sent) {
            case null -> {
                // not durable yet
            }
            case final Vote vote -> {
                final Digest next = committee.leader(vote.ballot().round() + 1);
                if (!next.equals(host.self())) {
                    host.send(next, vote);
                }
            }
            default -> others.send(sent);
        }
    }

    /** Returns when this member has last sent its vote. */
    long sentNs() {
        return sentNs;
    }

    /** Returns whether this member has sent a vote for the proposal of another one. */
    boolean hasVoted(final long round) {
        return sent instanceof final Vote vote && vote.ballot().round() == round;
    }

    /** Returns whether a member repeats its last vote. */
    boolean isKnown(final Digest node, final Vote vote) {
        return vote.equals(latest.get(node));
    }

    /** Adds a valid vote. Returns the certificate that it completes, or null. */
    BlockCertificate add(final Digest node, final Ballot ballot, final Signature signature) {
        latest.merge(
                node,
                new Vote(ballot, signature),
                (one, other) -> one.ballot().round() >= other.ballot().round() ? one : other);
        final List<Certificate.Vote> equal = latest.entrySet().stream()
                .filter(entry -> entry.getValue().ballot().equals(ballot))
                .map(entry ->
                        new Certificate.Vote(entry.getKey(), entry.getValue().signature()))
                .toList();
        return committee.isQuorum(equal.stream().map(Certificate.Vote::node).toList())
                ? new BlockCertificate(ballot, equal)
                : null;
    }
}
