package io.venation.consensus.internal;

import io.venation.consensus.internal.ConsensusMessage.GiveUp;
import io.venation.receipt.Digest;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Collects the signatures with which members give up the turn of a leader. If f + 1 members have given up a turn, one of them is
 * honest, and the others join. If a quorum has, its certificate begins the next turn. One thread.
 */
final class Turns {
    private final Committee committee;
    /** By member: the last one. */
    private final Map<Digest, GiveUp> latest = new HashMap<>();

    private TimeoutCertificate certificate;

    Turns(final Committee committee) {
        this.committee = committee;
    }

    /** Returns the certificate of the last turn that was given up, or null. */
    TimeoutCertificate certificate() {
        return certificate;
    }

    /** Returns the last round that a quorum has given up, or 0. */
    long lastRound() {
        return certificate == null ? 0 : certificate.round();
    }

    /** Learns from a valid certificate, or null. Returns whether it begins another turn. */
    boolean learn(final TimeoutCertificate later) {
        if (later == null || later.round() <= lastRound()) {
            return false;
        }
        certificate = later;
        return true;
    }

    /** Returns whether a member repeats its last message, or an earlier one. */
    boolean isKnown(final Digest node, final GiveUp signed) {
        return latest.containsKey(node) && isAfter(latest.get(node), signed);
    }

    /** Adds a valid signature. Returns the certificate that it completes, or null. */
    TimeoutCertificate add(final Digest node, final GiveUp signed) {
        latest.merge(node, signed, (one, other) -> isAfter(one, other) ? one : other);
        final List<TimeoutCertificate.Timeout> equal = latest.entrySet().stream()
                .filter(entry -> entry.getValue().round() == signed.round())
                .map(entry -> timeout(entry.getKey(), entry.getValue()))
                .toList();
        return committee.isQuorum(
                        equal.stream().map(TimeoutCertificate.Timeout::node).toList())
                ? new TimeoutCertificate(signed.round(), equal)
                : null;
    }

    private static boolean isAfter(final GiveUp one, final GiveUp other) {
        return one.round() > other.round()
                || one.round() == other.round() && one.certifiedRound() >= other.certifiedRound();
    }

    static TimeoutCertificate.Timeout timeout(final Digest node, final GiveUp signed) {
        return new TimeoutCertificate.Timeout(node, signed.certifiedRound(), signed.signature());
    }

    /** Returns the highest round that f + 1 members have given up, or 0. */
    long joinedRound() {
        return latest.values().stream()
                .map(GiveUp::round)
                .sorted(Comparator.reverseOrder())
                .skip(committee.faultLimit())
                .findFirst()
                .orElse(0L);
    }
}
