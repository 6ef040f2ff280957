package io.venation.ledger.internal;

import io.venation.ledger.Epoch;
import io.venation.ledger.EpochHistory;
import io.venation.ledger.LedgerState;
import io.venation.ledger.Recovery;
import io.venation.ledger.internal.LedgerMessage.Confirm;
import io.venation.ledger.internal.LedgerMessage.Head;
import io.venation.node.internal.Host;
import io.venation.receipt.Digest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Collects the confirmations for the {@link Recovery} of a ledger whose members do not trust each other.
 *
 * <pre>
 *   user of each remaining member ─► confirm ─ Confirm ─► the other remaining members ─► all have the same one: Recovery
 * </pre>
 *
 * <p>A node signs only when its user calls, and forgets all confirmations if it stops. One thread, that of the host.
 */
final class Confirmations {
    /** A member that does not repeat its confirmation for this time has stopped, and has forgotten it. */
    private static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(10);

    private final Host host;
    private final LedgerProtocol protocol;

    /** By member, including this one: its latest recovery, which has only its own confirmation. */
    private final Map<Digest, Recovery> confirmed = new HashMap<>();

    /** By other member: when it has last sent its recovery. */
    private final Map<Digest, Long> heardNs = new HashMap<>();

    /** Members whose confirmation this node has checked since the last {@link #repeat}. Each check takes several signatures. */
    private final Set<Digest> checked = new HashSet<>();

    Confirmations(final Host host, final LedgerProtocol protocol) {
        this.host = host;
        this.protocol = protocol;
    }

    /**
     * Returns the state with which a recovery continues: that of this node, or a later one that another member has confirmed.
     *
     * @param own   latest state in the store of this node, or null.
     * @param nodes the next members.
     * @return null if there is no state.
     */
    Head state(final Head own, final List<Digest> nodes) {
        Head latest = own;
        for (final Recovery other : confirmed.values()) {
            if (other.next().members().equals(sorted(nodes))
                    && other.state().isAfter(latest == null ? null : latest.state())
                    && !protocol.history().isOfFormerMembers(other.state())) {
                latest = Head.of(other);
            }
        }
        return latest;
    }

    /** All members need the same order. */
    private static List<Digest> sorted(final List<Digest> nodes) {
        return nodes.stream().sorted().toList();
    }

    /** Signs a recovery. It replaces the last one of this node. */
    void confirm(final Head last, final List<Digest> nodes) {
        final EpochHistory history = protocol.history();
        final Digest network = history.network();
        final LedgerState state = last.state();
        final Epoch next = Epoch.confirmed(history, sorted(nodes), state);
        final long timeMs = Stream.of(state, protocol.state(), history.firstState())
                .filter(Objects::nonNull)
                .mapToLong(LedgerState::logTimeMs)
                .reduce(host.clockMs(), Math::max);
        confirmed.remove(host.self());
        host.signer()
                .sign(
                        Recovery.statement(network, state, next),
                        signature -> host.signer()
                                .sign(Recovery.statement(network, state, next, timeMs), confirmation -> {
                                    confirmed.put(
                                            host.self(),
                                            new Recovery(
                                                    state,
                                                    last.certificate(network),
                                                    next,
                                                    signature,
                                                    List.of(new Recovery.Confirmation(timeMs, confirmation))));
                                    repeat();
                                }));
    }

    /** Sends the confirmation of this node, and removes those that no longer count. Call this method once a second. */
    void repeat() {
        checked.clear();
        confirmed.values().removeIf(recovery -> !isCurrent(recovery) || isWithdrawn(recovery.node()));
        heardNs.keySet().retainAll(confirmed.keySet());
        final Recovery own = confirmed.get(host.self());
        if (own != null) {
            final Confirm message = new Confirm(own);
            protocol.history().latest().remainingIn(own.next().members()).stream()
                    .filter(member -> !member.equals(host.self()))
                    .forEach(member -> host.send(member, message));
            complete();
        }
    }

    private boolean isWithdrawn(final Digest member) {
        return !member.equals(host.self()) && host.nanoTime() - heardNs.get(member) > SILENCE_NS;
    }

    /** Returns whether the old members have signed a state after the one that this node has confirmed, but with an earlier time. */
    boolean isInDoubt() {
        final Recovery own = confirmed.get(host.self());
        return own != null && protocol.state() != null && protocol.state().isAfter(own.state());
    }

    private boolean isCurrent(final Recovery recovery) {
        final EpochHistory history = protocol.history();
        return recovery.next().generation() == history.latest().generation() + 1
                && history.latest().trust() == Epoch.Trust.NOBODY
                && history.latest().members().contains(recovery.node())
                && recovery.next()
                        .members()
                        .contains(recovery.node()) // otherwise it could choose a state that it withholds
                && history.signers(recovery.state()) != null
                && !protocol.isOutdated(recovery);
    }

    /** Handles the confirmation of another member. */
    void onMessage(final Digest from, final Recovery recovery) {
        if (!from.equals(recovery.node()) || !isCurrent(recovery) || !checked.add(from)) {
            return;
        }
        final EpochHistory history = protocol.history();
        if (recovery.confirmers().equals(List.of(from))
                && history.isValid(recovery.state(), recovery.certificate())
                && history.areValid(recovery)) {
            confirmed.put(from, recovery);
            heardNs.put(from, host.nanoTime());
            complete();
        }
    }

    /** Returns the remaining members that have not confirmed the recovery of this node; null if this node has confirmed none. */
    List<Digest> missing() {
        final Recovery own = confirmed.get(host.self());
        return own == null
                ? null
                : protocol.history().latest().remainingIn(own.next().members()).stream()
                        .filter(member -> !confirmed.containsKey(member)
                                || !confirmed.get(member).next().equals(own.next())
                                || !confirmed.get(member).state().equals(own.state()))
                        .toList();
    }

    private void complete() {
        if (List.of().equals(missing()) && confirmed.values().stream().allMatch(this::isCurrent)) {
            final Recovery own = confirmed.get(host.self());
            final List<Recovery.Confirmation> all = new ArrayList<>();
            for (final Digest member :
                    protocol.history().latest().remainingIn(own.next().members())) {
                all.addAll(confirmed.get(member).confirmations());
            }
            protocol.recover(new Recovery(own.state(), own.certificate(), own.next(), own.signature(), all));
        }
    }
}
