package io.venation.ledger;

import io.venation.node.Certificate;
import io.venation.node.Signature;
import io.venation.node.Statement;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Proves which nodes have been members of the ledger in each epoch. The id of the network contains its founder, the only
 * member of the first epoch. Each change of the members has an {@link EpochProof}: a receipt that enough of the members
 * before it have signed, or a {@link Recovery}.
 *
 * <pre>
 *   network id = BLAKE3(founder, nonce) ─► members since epoch 1 ─ proof ─► members since epoch 7 ─► …
 * </pre>
 *
 * <p>The other epochs need no proof, because each state contains {@link LedgerState#membersSince}. So the size depends on
 * the number of changes. The latest two epochs have their proofs in any case: running nodes need them.
 *
 * <p>A recovery counts only if its signer is a member of the latest epoch. The states after it in earlier epochs no longer
 * count, even if the old members return and sign more.
 *
 * <p>Immutable.
 */
public final class EpochHistory {
    private static final byte[] PREFIX = "HOLO-NETWORK-1".getBytes(StandardCharsets.US_ASCII);
    private static final int DIGEST_LENGTH = ReceiptLayout.DIGEST_LENGTH;
    /** Number of the latest epochs that stay. */
    private static final int LATEST_COUNT = 2;

    /** Null if this history does not begin with the founding. */
    private final Digest nonce;

    private final Digest network;
    /** Number of the epoch that began with the last recovery before this history, or 0. */
    private final long earlierRecovery;

    private final Predicate<Certificate> signatures;
    /** Begins with epoch 1. Lacks later epochs that did not change the members, except the latest two. */
    private final List<Epoch> epochs;
    /** The proof at index i began the epoch at index i + 1. */
    private final List<EpochProof> proofs;

    private final List<Recovery> recoveries;

    /**
     * Starts with the founding of a network.
     *
     * @param founder    the first member.
     * @param nonce      random bytes, so that a node can found several networks.
     * @param signatures checks the signatures of a certificate; {@link Certificate#isValid} outside simulations.
     */
    public EpochHistory(final Digest founder, final Digest nonce, final Predicate<Certificate> signatures) {
        this(Epoch.ofFounder(founder), nonce, signatures);
    }

    /**
     * Starts with the first epoch of a ledger. That of a named ledger can have several members.
     *
     * @param first      has the number 1.
     * @param nonce      as above.
     * @param signatures as above.
     */
    public EpochHistory(final Epoch first, final Digest nonce, final Predicate<Certificate> signatures) {
        this(nonce, network(first, nonce), 0, signatures, List.of(first), List.of());
    }

    private EpochHistory(
            final Digest nonce,
            final Digest network,
            final long earlierRecovery,
            final Predicate<Certificate> signatures,
            final List<Epoch> epochs,
            final List<EpochProof> proofs) {
        this.nonce = nonce;
        this.network = network;
        this.earlierRecovery = earlierRecovery;
        this.signatures = signatures;
        this.epochs = epochs;
        this.proofs = proofs;
        recoveries = proofs.stream()
                .filter(Recovery.class::isInstance)
                .map(Recovery.class::cast)
                .toList();
    }

    /** Returns a history without the epochs before the current members. */
    public static EpochHistory since(
            final Digest network,
            final Epoch members,
            final long lastRecovery,
            final Predicate<Certificate> signatures) {
        return new EpochHistory(null, network, lastRecovery, signatures, List.of(members), List.of());
    }

    public static Digest network(final Epoch first, final Digest nonce) {
        final byte[] founding = new byte[PREFIX.length + 2 * DIGEST_LENGTH];
        System.arraycopy(PREFIX, 0, founding, 0, PREFIX.length);
        first.founder().write(founding, PREFIX.length);
        nonce.write(founding, PREFIX.length + DIGEST_LENGTH);
        return Digest.of(first.appendTo(founding));
    }

    /** Returns the id of the network, or that of a named ledger. */
    public Digest network() {
        return network;
    }

    /** Returns the random bytes of the founding. */
    public Digest nonce() {
        return nonce;
    }

    /** Returns the latest epoch. */
    public Epoch latest() {
        return epochs.getLast();
    }

    /** Returns the epochs that have changed the members, and the latest two. */
    public List<Epoch> epochs() {
        return epochs;
    }

    /** Returns whether the members of an epoch trust each other. For an epoch after the latest one, returns the trust of the latest one. */
    public Epoch.Trust trustIn(final long epoch) {
        return epochs.reversed().stream()
                .filter(each -> each.number() <= epoch)
                .findFirst()
                .orElse(epochs.getFirst())
                .trust();
    }

    /** Returns the proofs with which {@link #epochs} began, except the first one. */
    public List<EpochProof> proofs() {
        return proofs;
    }

    /**
     * Returns the proofs that show the members of a state to anyone who knows the id of the network.
     *
     * @param state of the ledger.
     * @return a proof for each change of the members up to then.
     */
    public List<EpochProof> changes(final LedgerState state) {
        return changedEpochs(state).mapToObj(i -> proofs.get(i - 1)).toList();
    }

    /** Returns the indexes of the epochs that have changed the members up to a state. */
    private IntStream changedEpochs(final LedgerState state) {
        return IntStream.range(1, epochs.size()).filter(i -> epochs.get(i).number() <= state.epoch() && hasChanged(i));
    }

    /** Returns whether a proof of this history has changed the members. */
    public boolean isChange(final EpochProof proof) {
        return hasChanged(proofs.indexOf(proof) + 1);
    }

    /** A recovery counts as a change, because it also ends the states after it. */
    private boolean hasChanged(final int index) {
        return proofs.get(index - 1) instanceof Recovery || !hasSameMembers(epochs.get(index), epochs.get(index - 1));
    }

    /** Returns whether the same members must sign the states of two epochs, and equally many of them. */
    public static boolean hasSameMembers(final Epoch one, final Epoch other) {
        return one.members().equals(other.members()) && one.trust() == other.trust();
    }

    /**
     * Returns whether the log of an epoch can contain commands that the ledger has lost in a {@link Recovery}.
     *
     * @param epoch its number.
     * @return true if a recovery has ended the epoch, or one before it.
     */
    public boolean hasLostCommands(final long epoch) {
        return recoveries.stream()
                .anyMatch(recovery -> recovery.state().epoch() <= epoch
                        && epoch < recovery.next().number());
    }

    /**
     * Returns whether an epoch has followed a {@link Recovery} that a rival has replaced. Can return false if the rival has reached
     * the number of the epoch.
     *
     * @param epoch that this node has known.
     */
    public boolean hasReplaced(final Epoch epoch) {
        return epoch.generation() > 0 && epoch.number() > latest().number() + 1; // a node plans only the next epoch
    }

    /** Returns the number of the epoch that began with the last recovery, or 0. */
    public long lastRecovery() {
        return recoveries.isEmpty()
                ? earlierRecovery
                : recoveries.getLast().next().number();
    }

    /** Returns the first recovery of this history that another one does not contain, or null. */
    public Recovery recoveryMissingIn(final EpochHistory other) {
        return recoveries.stream()
                .filter(recovery -> !other.epochs.contains(recovery.next()))
                .findFirst()
                .orElse(null);
    }

    /** Returns whether another history lacks epochs that came before a recovery in this one. */
    public boolean isBefore(final EpochHistory other, final Recovery recovery) {
        final Epoch last = epochs.get(epochs.indexOf(recovery.next()) - 1);
        return other.latest().number() < last.number();
    }

    /**
     * Returns whether the signer of a recovery in this history has missed a change of members. The other history must continue the epochs
     * before the recovery, and reject the recovery. A history that former members have invented does not continue these epochs.
     */
    public boolean hasMissedChange(final EpochHistory other, final Recovery recovery) {
        int index = epochs.indexOf(recovery.next()) - 1;
        while (index > 0 && !hasChanged(index)) {
            index--;
        }
        return other.epochs.contains(epochs.get(index)) && !isBefore(other, recovery) && !other.isNext(recovery);
    }

    /** Returns whether the ledger has lost a height of an epoch in a {@link Recovery}. */
    public boolean isLost(final long epoch, final long height) {
        return recoveries.stream().anyMatch(recovery -> {
            final LedgerState last = recovery.state();
            return (epoch > last.epoch() || epoch == last.epoch() && height > last.height())
                    && epoch < recovery.next().number();
        });
    }

    /**
     * Returns the first epoch with the members that must sign a state. The epoch of the state can be later than the latest known
     * one.
     *
     * @param state from anywhere.
     * @return the epoch; null if this history does not know it, if other members have followed, or if the ledger has lost the
     *     state in a {@link Recovery}.
     */
    public Epoch signers(final LedgerState state) {
        final Epoch first = epochs.get(changedEpochs(state).max().orElse(0));
        return first.number() == state.membersSince() && !isLost(state.epoch(), state.height()) ? first : null;
    }

    /**
     * Returns whether other members have replaced those of a state. Former members can still sign any state of their epochs. The founder
     * can do so alone. So such a state must not answer a new request.
     *
     * @param state from anywhere.
     */
    public boolean isOfFormerMembers(final LedgerState state) {
        return IntStream.range(1, epochs.size())
                .anyMatch(i -> epochs.get(i).number() > state.membersSince() && hasChanged(i));
    }

    /**
     * Checks the receipt of a command, or the proof of an epoch.
     *
     * @param proof from anywhere. The members that have signed it must be known.
     * @return true if the ledger of this network has applied the command with this result, or if this history contains the
     *     recovery.
     */
    public boolean isValid(final EpochProof proof) {
        return switch (proof) {
            case final CommitReceipt receipt -> {
                final Epoch signers = signers(receipt.state());
                yield signers != null && receipt.isValid(network, signers, signatures);
            }
            case final Recovery recovery ->
                recoveries.stream() // its signature does not cover the certificate
                        .anyMatch(known -> known.next().equals(recovery.next())
                                && known.state().equals(recovery.state()));
        };
    }

    /** Returns whether a state is certified. */
    public boolean isValid(final LedgerState state, final Certificate certificate) {
        final Epoch signers = signers(state);
        return signers != null && signers.hasSigned(network, state, certificate, signatures);
    }

    /** Returns whether all signatures of a certificate are valid, and for this network. */
    public boolean isSigned(final Certificate certificate) {
        return certificate.statement().network().equals(network) && signatures.test(certificate);
    }

    /** Returns whether the owner of a signature has signed a statement. */
    public boolean isValid(final Statement statement, final Signature signature) {
        return signatures.test(new Certificate(statement, List.of(new Certificate.Vote(signature.node(), signature))));
    }

    /**
     * Adds an epoch. Removes one that is no longer necessary, and those that a recovery has ended before they began. Of two rival
     * recoveries, the one with the higher number stays. If a majority has signed a state after one of them, do not add the other one.
     *
     * @param proof with which the epoch after the latest one has begun, or a later one with the same members. It can come from
     *              anywhere.
     * @return the later history; this one if the proof does not continue it.
     */
    public EpochHistory with(final EpochProof proof) {
        return switch (proof) {
            case final CommitReceipt receipt -> isNext(receipt) && isValid(receipt) ? append(receipt) : this;
            case final Recovery recovery -> {
                final EpochHistory before = before(recovery.next());
                yield isNext(recovery) && before.accepts(recovery) ? before.append(recovery) : this;
            }
        };
    }

    /**
     * Returns this history without another recovery from the same epochs, and without its successors, if it had a lower number. So
     * all nodes agree, even if they receive the recoveries in different orders.
     */
    private EpochHistory before(final Epoch recovered) {
        int size = 1;
        while (size < epochs.size() && epochs.get(size).generation() < recovered.generation()) {
            size++;
        }
        return size < epochs.size() && epochs.get(size).number() < recovered.number() ? first(size) : this;
    }

    private EpochHistory first(final int size) {
        return new EpochHistory(
                nonce, network, earlierRecovery, signatures, epochs.subList(0, size), proofs.subList(0, size - 1));
    }

    /** Returns this history without its latest epoch, which must have a proof. */
    public EpochHistory withoutLatest() {
        return first(epochs.size() - 1);
    }

    private boolean accepts(final Recovery recovery) {
        return isConfirmed(recovery)
                && recovery.next().members().contains(recovery.node())
                && (beginsAfter(recovery.state()) || isValid(recovery.state(), recovery.certificate()))
                && areValid(recovery);
    }

    /** Returns whether the right members have confirmed a recovery. If f can lie, one of f + 1 is honest. Does not check the signatures. */
    private boolean isConfirmed(final Recovery recovery) {
        final Epoch old = latest();
        if (old.trust() == Epoch.Trust.MEMBERS) {
            return recovery.confirmations().isEmpty();
        }
        final List<Digest> remaining = old.remainingIn(recovery.next().members());
        return remaining.size() >= old.survivorCount()
                && remaining.equals(recovery.confirmers())
                && !recovery.isOutdatedBy(firstState());
    }

    /** Returns the state with which the latest epoch has begun, or null if this history does not know it. */
    public LedgerState firstState() {
        return proofs.isEmpty() ? null : proofs.getLast().state();
    }

    /** Returns whether the signature and the confirmations of a recovery are valid. */
    public boolean areValid(final Recovery recovery) {
        final LedgerState state = recovery.state();
        return isValid(Recovery.statement(network, state, recovery.next()), recovery.signature())
                && recovery.confirmations().stream()
                        .allMatch(each -> isValid(
                                Recovery.statement(network, state, recovery.next(), each.timeMs()), each.signature()));
    }

    /**
     * Returns whether this history begins after a state, so it cannot check the state. A recovery uses such a state if the latest members
     * have signed none. One of these members must still sign the recovery.
     */
    private boolean beginsAfter(final LedgerState state) {
        return nonce == null && state.epoch() < epochs.getFirst().number();
    }

    private EpochHistory append(final EpochProof proof) {
        final List<Epoch> laterEpochs = new ArrayList<>(epochs);
        final List<EpochProof> laterProofs = new ArrayList<>(proofs);
        final int old = epochs.size() - LATEST_COUNT;
        if (old > 0 && !hasChanged(old)) {
            laterEpochs.remove(old);
            laterProofs.remove(old - 1);
        }
        laterEpochs.add(proof.next());
        laterProofs.add(proof);
        return new EpochHistory(
                nonce, network, earlierRecovery, signatures, List.copyOf(laterEpochs), List.copyOf(laterProofs));
    }

    /**
     * Returns whether a proof begins the epoch after the latest one, or after a later one with the same members, if its signatures are
     * valid. A recovery can also replace a rival.
     */
    public boolean isNext(final EpochProof proof) {
        final Epoch next = proof.next();
        return switch (proof) {
            case final CommitReceipt receipt ->
                next != null
                        && next.number() == receipt.state().epoch() + 1
                        && receipt.state().epoch() >= latest().number()
                        && signers(receipt.state()) != null;
            case final Recovery recovery -> {
                final EpochHistory before = before(next);
                yield next.generation() == before.latest().generation() + 1
                        && next.attempt() == before.lastRecovery() // otherwise it follows a rival
                        && before.latest().members().contains(recovery.node()) // otherwise a change may be missing
                        && (beginsAfter(recovery.state()) || before.signers(recovery.state()) != null);
            }
        };
    }
}
