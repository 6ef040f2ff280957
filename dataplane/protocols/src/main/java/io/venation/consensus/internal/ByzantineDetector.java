package io.venation.consensus.internal;

import io.venation.node.Certificate;
import io.venation.node.Signature;
import io.venation.node.Statement;
import io.venation.receipt.Digest;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Compares everything that the members have signed, and finds {@link Evidence} against those that lie.
 *
 * <p>If more than f members lie, two blocks can be decided at one height. Then the votes and timeouts of both branches prove f + 1
 * lies. The detector remembers the latest {@value #ROUND_LIMIT} votes of each member. One thread.
 */
public final class ByzantineDetector {
    private static final int ROUND_LIMIT = 4_096;

    private record Vote(Ballot ballot, Signature signature) {}

    /** The votes and timeouts of a member, by round. */
    private static final class Signed {
        private final NavigableMap<Long, Vote> votes = new TreeMap<>();
        /** If there are several timeouts for a round, the one with the lowest certified round. */
        private final NavigableMap<Long, TimeoutCertificate.Timeout> timeouts = new TreeMap<>();
    }

    private final Scope scope;
    private final Consumer<Evidence> found;
    private final Map<Digest, Signed> members = new HashMap<>();
    private final Set<Digest> proven = new HashSet<>();
    /** The highest round with a valid certificate. */
    private long certifiedRound;

    /**
     * Creates a detector.
     *
     * @param scope the epoch.
     * @param found receives the first evidence against each member.
     */
    public ByzantineDetector(final Scope scope, final Consumer<Evidence> found) {
        this.scope = scope;
        this.found = found;
    }

    /** Returns the nodes that have lied. */
    public Set<Digest> proven() {
        return Set.copyOf(proven);
    }

    /** Adds valid evidence. */
    void add(final Evidence evidence) {
        if (proven.add(evidence.liar())) {
            found.accept(evidence);
        }
    }

    /** Compares a valid vote with the earlier votes and timeouts of the member. */
    void addVote(final Digest node, final Ballot ballot, final Signature signature) {
        if (proven.contains(node)) {
            return;
        }
        final Signed signed = members.computeIfAbsent(node, key -> new Signed());
        final Vote earlier = signed.votes.putIfAbsent(ballot.round(), new Vote(ballot, signature));
        if (earlier != null) {
            if (!earlier.ballot.equals(ballot)) {
                add(new Evidence.Contradiction(
                        certificate(node, scope.statement(earlier.ballot), earlier.signature),
                        certificate(node, scope.statement(ballot), signature)));
            }
            return;
        }
        signed.timeouts.tailMap(ballot.round(), true).forEach((round, timeout) -> {
            if (timeout.certifiedRound() < ballot.parentRound()) {
                addHidden(ballot, signature, round, timeout);
            }
        });
        limit(signed.votes);
    }

    /** Removes the oldest entry if there are too many. A liar could remove its votes with those for rounds in the far future. */
    private void limit(final NavigableMap<Long, ?> rounds) {
        if (rounds.size() > ROUND_LIMIT) {
            if (rounds.lastKey() - certifiedRound > ROUND_LIMIT) {
                rounds.pollLastEntry();
            } else {
                rounds.pollFirstEntry();
            }
        }
    }

    private static Certificate certificate(final Digest node, final Statement statement, final Signature signature) {
        return new Certificate(statement, List.of(new Certificate.Vote(node, signature)));
    }

    private void addHidden(
            final Ballot ballot, final Signature vote, final long round, final TimeoutCertificate.Timeout timeout) {
        add(new Evidence.HiddenCertificate(scope, ballot, vote, round, timeout.certifiedRound(), timeout.signature()));
    }

    /** Compares a valid vote with the block. */
    void addVote(final Digest node, final Ballot ballot, final Signature signature, final Block block) {
        if (!Evidence.WrongVote.isCorrect(block, ballot)) {
            add(new Evidence.WrongVote(scope, block, ballot, signature));
        }
        addVote(node, ballot, signature);
    }

    /** Compares the votes of a valid certificate. */
    void add(final BlockCertificate certificate) {
        certifiedRound = Math.max(certifiedRound, certificate.round());
        certificate.votes().forEach(vote -> addVote(vote.node(), certificate.ballot(), vote.signature()));
    }

    /** Compares a valid timeout with the earlier votes. */
    void addTimeout(final long round, final TimeoutCertificate.Timeout timeout) {
        if (proven.contains(timeout.node())) {
            return;
        }
        final Signed signed = members.computeIfAbsent(timeout.node(), key -> new Signed());
        signed.timeouts.merge(
                round, timeout, (one, other) -> one.certifiedRound() <= other.certifiedRound() ? one : other);
        for (final Vote vote : signed.votes.headMap(round, true).descendingMap().values()) {
            if (vote.ballot.round() <= timeout.certifiedRound()) {
                break; // the rounds of the parents are lower
            }
            if (vote.ballot.parentRound() > timeout.certifiedRound()) {
                addHidden(vote.ballot, vote.signature, round, timeout);
            }
        }
        limit(signed.timeouts);
    }

    /** Compares the signatures of a valid certificate. */
    void add(final TimeoutCertificate certificate) {
        certificate.timeouts().forEach(timeout -> addTimeout(certificate.round(), timeout));
    }
}
