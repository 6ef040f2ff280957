package io.venation.host.internal.store;

import io.venation.cam.internal.SnapshotNames;
import io.venation.cam.internal.StoreCommand;
import io.venation.cam.internal.StoreLedger;
import io.venation.host.internal.runtime.KeySigner;
import io.venation.ledger.CertifiedMap;
import io.venation.node.Statement;
import io.venation.receipt.Digest;
import io.venation.security.NodeId;
import io.venation.security.NodeKey;
import io.venation.security.TrustedNode;
import java.io.IOException;
import java.util.Objects;
import java.util.function.Predicate;

/** Changes the names of snapshots for a user. Each name belongs to the key that has created it. */
public final class OwnNames {
    private final StoreAccess access;

    public OwnNames(final StoreAccess access) {
        this.access = access;
    }

    /** Returns whether a name is free, or belongs to the key of this user. */
    boolean isOwn(final CertifiedMap ledger, final String name) throws IOException {
        final Digest owner = SnapshotNames.owner(ledger::get, name);
        return owner == null || owner.equals(access.keys().key().id().digest());
    }

    /**
     * Checks that a name is free, or belongs to the key of this user.
     *
     * @throws IOException if it belongs to another key. The message is one line for the user.
     */
    void requireOwn(final CertifiedMap ledger, final String name) throws IOException {
        if (!isOwn(ledger, name)) {
            final NodeId id = NodeId.of(SnapshotNames.owner(ledger::get, name));
            final TrustedNode known = access.keys().trusted().find(id);
            throw new IOException(name + " belongs to "
                    + (known == null || known.name().equals(id.name()) ? id : known.name() + " (" + id + ")")
                    + ". Only this key can change the name");
        }
    }

    /**
     * Assigns a snapshot to a name, or removes the name. Signs again if another process with this key has changed a name in the meantime.
     *
     * @param secret     of the upload that contains the snapshot. It has no meaning if the name is removed.
     * @param sweep      number of that upload.
     * @param snapshot   null to remove the name.
     * @param isExpected receives the snapshot that has the name now, or null. Another process can have changed it.
     * @return false if the ledger has ended the upload, or if the snapshot is not the expected one.
     * @throws IOException if the name belongs to another key, or if the outcome is unknown. The message is one line for the user.
     */
    public boolean assign(
            final Digest secret,
            final long sweep,
            final String name,
            final Digest snapshot,
            final Predicate<Digest> isExpected)
            throws IOException {
        final Digest network = access.network();
        final NodeKey key = access.keys().key();
        Statement refused = null;
        while (true) {
            final CertifiedMap ledger = access.ledger();
            requireOwn(ledger, name);
            final Digest earlier = SnapshotNames.snapshot(ledger::get, name);
            if (refused != null && Objects.equals(earlier, snapshot)) {
                return true; // the last attempt has succeeded, but its outcome was unknown
            }
            if (!isExpected.test(earlier)) {
                return false;
            }
            final Statement assignment =
                    SnapshotNames.assignment(network, ledger::get, key.id().digest(), name, snapshot);
            if (assignment.equals(refused)) {
                return false;
            }
            final StoreCommand command =
                    StoreCommand.assign(secret, sweep, name, snapshot, KeySigner.sign(key, assignment));
            if (access.submit(command) != StoreLedger.REFUSED) {
                return true;
            }
            refused = assignment;
        }
    }
}
