package io.venation.host.internal.runtime;

import io.venation.ledger.Epoch;
import io.venation.ledger.EpochHistory;
import io.venation.node.Certificate;
import io.venation.receipt.Digest;
import java.security.SecureRandom;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Describes how a network began. Its id is the hash of this record, so no node can claim another founder.
 *
 * @param founder id of the node that kept the ledger alone.
 * @param nonce   random, so that a node can found several networks.
 */
public record Founding(Digest founder, Digest nonce) {
    /** Founds a network. */
    public static Founding by(final Digest founder) {
        final SecureRandom random = new SecureRandom();
        return new Founding(
                founder, new Digest(random.nextLong(), random.nextLong(), random.nextLong(), random.nextLong()));
    }

    /** Returns the epochs of the ledger, of which only the first one is known. */
    public EpochHistory history() {
        return history(Epoch.ofFounder(founder), nonce);
    }

    /** Does the same for any ledger. */
    public static EpochHistory history(final Epoch first, final Digest nonce) {
        final AtomicReference<Certificate> last = new AtomicReference<>(); // many receipts have the same one
        return new EpochHistory(first, nonce, certificate -> {
            final boolean isValid = certificate.equals(last.get()) || certificate.isValid();
            if (isValid) {
                last.set(certificate);
            }
            return isValid;
        });
    }

    /** Returns the id of the network. */
    public Digest network() {
        return history().network();
    }
}
