package io.venation.cam.internal;

import io.venation.ledger.CertifiedMap;
import io.venation.ledger.OrderedMap;
import io.venation.node.Statement;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * The names of snapshots in a {@link StoreLedger}. A name belongs to the key that has created it, and each change needs a signature of this
 * key.
 */
public final class SnapshotNames {
    private static final int DIGEST_LENGTH = ReceiptLayout.DIGEST_LENGTH;
    /** Bytes before the name in its entry. */
    private static final int NAME_OFFSET = 2 * DIGEST_LENGTH;

    private SnapshotNames() {}

    /** Returns the names in a certified state of the ledger, each with its snapshot. */
    public static Map<String, Digest> all(final CertifiedMap ledger) {
        final Map<String, Digest> names = new TreeMap<>();
        ledger.scan(
                StoreLedger.key('o'),
                (key, value) -> names.put(
                        new String(value, NAME_OFFSET, value.length - NAME_OFFSET, StandardCharsets.UTF_8),
                        Digest.read(value, DIGEST_LENGTH)));
        return names;
    }

    /**
     * Returns the id of the key that owns a name.
     *
     * @param get returns the value of an entry.
     * @return null if the name is free: it does not exist, or its owner is lost for good.
     */
    public static Digest owner(final UnaryOperator<byte[]> get, final String name) {
        final byte[] value = get.apply(nameKey(name));
        final Digest owner = value == null ? null : Digest.read(value, 0);
        return owner == null || StoreLedger.isLost(get, owner) ? null : owner;
    }

    /** Returns the snapshot with a name, or null if there is none. */
    public static Digest snapshot(final UnaryOperator<byte[]> get, final String name) {
        final byte[] value = get.apply(nameKey(name));
        return value == null ? null : Digest.read(value, DIGEST_LENGTH);
    }

    /**
     * Returns the statement that the owner of a name signs to change it. It is valid until the next change that this key signs, so a
     * signature cannot be used again.
     *
     * @param network  id of the network.
     * @param get      returns the value of an entry.
     * @param signer   id of the key.
     * @param name     of the snapshot.
     * @param snapshot digest, or null to remove the name.
     */
    public static Statement assignment(
            final Digest network,
            final UnaryOperator<byte[]> get,
            final Digest signer,
            final String name,
            final Digest snapshot) {
        final byte[] changes = get.apply(StoreLedger.key('s', signer));
        return new Statement(
                network,
                changes == null ? 0 : ByteBuffer.wrap(changes).getLong(),
                Statement.Kind.NAME,
                hash(name),
                snapshot == null ? StoreCommand.NONE : snapshot);
    }

    /**
     * Assigns a snapshot to a name, or removes the name.
     *
     * @return false if the name belongs to another key, if the signature is invalid, or if there is no name to remove.
     */
    static boolean assign(final OrderedMap entries, final Digest network, final StoreCommand command) {
        final byte[] key = nameKey(command.name());
        final boolean isRemoval = command.digest().equals(StoreCommand.NONE);
        final Digest owner = owner(entries::get, command.name());
        final Digest signer = command.signature().node();
        final Statement assignment = assignment(network, entries::get, signer, command.name(), command.digest());
        if (isRemoval && entries.get(key) == null
                || owner != null && !owner.equals(signer)
                || !command.signature().isOf(signer, assignment)) {
            return false;
        }
        entries.set(key, isRemoval ? null : value(command)); // first, because it refuses a name that is too long
        entries.set(StoreLedger.key('s', signer), StoreLedger.bytes(assignment.epoch() + 1));
        return true;
    }

    private static byte[] value(final StoreCommand command) {
        final byte[] name = command.name().getBytes(StandardCharsets.UTF_8);
        final byte[] value = new byte[NAME_OFFSET + name.length];
        command.signature().node().write(value, 0);
        command.digest().write(value, DIGEST_LENGTH);
        System.arraycopy(name, 0, value, NAME_OFFSET, name.length);
        return value;
    }

    private static Digest hash(final String name) {
        return Digest.of(name.getBytes(StandardCharsets.UTF_8));
    }

    private static byte[] nameKey(final String name) {
        return StoreLedger.key('o', hash(name));
    }
}
