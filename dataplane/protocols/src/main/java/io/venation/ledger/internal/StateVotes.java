package io.venation.ledger.internal;

import io.venation.ledger.LedgerState;
import io.venation.ledger.internal.LedgerMessage.Head;
import io.venation.ledger.internal.LedgerMessage.Vote;
import io.venation.node.Certificate;
import io.venation.node.Signature;
import io.venation.node.internal.Signer;
import io.venation.receipt.Digest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Collects the signatures of the members for states that are not certified. Each member has limits of its own, so a lying one cannot remove
 * or delay the signatures of others. One thread.
 */
final class StateVotes {
    /** Most states of a member. If it signs more, this node removes the first ones. */
    static final int STATE_LIMIT = 1_024;
    /** Most signatures of a member that are checked at the same time. The other ones count as lost. */
    static final int CHECK_LIMIT = 64;

    private static final class Member {
        private final SequencedMap<LedgerState, Signature> signatures = new LinkedHashMap<>();
        private int checkCount;
    }

    private final Map<Digest, Member> members = new LinkedHashMap<>();

    private Member member(final Digest node) {
        return members.computeIfAbsent(node, key -> new Member());
    }

    /** Checks a signature, unless it is known. */
    void check(
            final Signer signer,
            final Digest network,
            final Digest node,
            final Vote vote,
            final Consumer<Boolean> onVerified) {
        final Member member = member(node);
        if (member.checkCount < CHECK_LIMIT && !vote.signature().equals(member.signatures.get(vote.state()))) {
            member.checkCount++;
            signer.verify(node, vote.state().statement(network), vote.signature(), isValid -> {
                member.checkCount--;
                onVerified.accept(isValid);
            });
        }
    }

    /** Adds a valid signature. Returns the state with all its signatures. */
    Head add(final Digest node, final Vote vote) {
        final SequencedMap<LedgerState, Signature> own = member(node).signatures;
        own.putIfAbsent(vote.state(), vote.signature());
        if (own.size() > STATE_LIMIT) {
            own.pollFirstEntry();
        }
        final List<Certificate.Vote> equal = new ArrayList<>();
        members.forEach((other, member) -> {
            final Signature signature = member.signatures.get(vote.state());
            if (signature != null) {
                equal.add(new Certificate.Vote(other, signature));
            }
        });
        return new Head(vote.state(), equal);
    }

    /** Returns another state that a member has signed at the same place of the log, or null. */
    LedgerState rivalOf(final LedgerState state) {
        return members.keySet().stream()
                .map(node -> rivalOf(state, node))
                .filter(Objects::nonNull)
                .map(Vote::state)
                .findFirst()
                .orElse(null);
    }

    /** Returns the vote of a member for another state at the same place of the log, or null. */
    Vote rivalOf(final LedgerState state, final Digest node) {
        final Map<LedgerState, Signature> signatures =
                members.containsKey(node) ? members.get(node).signatures : Map.of();
        for (final Map.Entry<LedgerState, Signature> signed : signatures.entrySet()) {
            final LedgerState other = signed.getKey();
            if (other.height() == state.height() && other.epoch() == state.epoch() && !other.equals(state)) {
                return new Vote(other, signed.getValue());
            }
        }
        return null;
    }

    /** Removes the signatures of some states. */
    void removeIf(final Predicate<LedgerState> isOld) {
        members.values().forEach(member -> member.signatures.keySet().removeIf(isOld));
    }
}
