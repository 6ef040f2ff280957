package io.venation.host.internal.ledger;

import io.venation.node.Certificate;
import io.venation.node.Signature;
import io.venation.node.Statement;
import io.venation.node.internal.Signer;
import io.venation.receipt.Digest;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;

/**
 * Remembers the last valid signatures of a node's ledgers, so that {@link #isValid} rarely checks one again. All receipts of a state have
 * the same signatures. A member also meets those of a hand-over three times: as votes, in the receipt, and in the first command of the next
 * epoch. A member of two ledgers checks the votes of one, and then meets them in a receipt in the log of the other.
 *
 * <p>Thread-safe.
 */
final class CheckedSignatures {
    private static final int SLOT_COUNT = 1_024;

    private record Valid(Digest node, Statement statement, Signature signature) {
        int slot() {
            return Math.floorMod(signature.first().word0(), SLOT_COUNT);
        }
    }

    private final AtomicReferenceArray<Valid> slots = new AtomicReferenceArray<>(SLOT_COUNT);

    private void add(final Valid valid) {
        slots.set(valid.slot(), valid);
    }

    /** Returns the same as {@link Certificate#isValid}. */
    boolean isValid(final Certificate certificate) {
        for (final Certificate.Vote vote : certificate.signatures()) {
            final Valid valid = new Valid(vote.node(), certificate.statement(), vote.signature());
            if (!valid.equals(slots.get(valid.slot())) && !vote.signature().isOf(valid.node, valid.statement)) {
                return false;
            }
            add(valid);
        }
        return !certificate.signatures().isEmpty();
    }

    /**
     * Returns a signer that delegates to another one. This object remembers each signature that the signer creates or finds valid.
     *
     * @param self   id of this node.
     * @param signer has its key, and checks the signatures of others.
     */
    Signer wrap(final Digest self, final Signer signer) {
        return new Signer() {
            @Override
            public void sign(final Statement statement, final Consumer<Signature> onSigned) {
                signer.sign(statement, signature -> {
                    add(new Valid(self, statement, signature));
                    onSigned.accept(signature);
                });
            }

            @Override
            public void verify(
                    final Digest node,
                    final Statement statement,
                    final Signature signature,
                    final Consumer<Boolean> onVerified) {
                signer.verify(node, statement, signature, isValid -> {
                    if (isValid) {
                        add(new Valid(node, statement, signature));
                    }
                    onVerified.accept(isValid);
                });
            }
        };
    }
}
