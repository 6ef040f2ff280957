package io.venation.ledger.internal;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.venation.internal.codec.ledger.LedgerCreationDecoder;
import io.venation.internal.codec.ledger.LedgerCreationEncoder;
import io.venation.ledger.Epoch;
import io.venation.ledger.OrderedMap;
import io.venation.node.Signature;
import io.venation.node.Statement;
import io.venation.node.internal.NodeTypes;
import io.venation.receipt.Digest;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/**
 * A command of the main ledger that creates a named ledger. It needs as many signatures as a change of the members: that of one member, or
 * those of 2f + 1 if f can lie. Each of them submits its own command. The result has one byte.
 *
 * <pre>
 *   entry 0, …    value
 *   L, name       {@link LedgerDefinition}
 *   A, member     hash of the last statement that this member has signed, until its ledger exists
 * </pre>
 *
 * @param name      of the new ledger.
 * @param first     its first epoch.
 * @param signature of a member of the main ledger, for {@link #statement}.
 */
public record LedgerCreation(String name, Epoch first, Signature signature) {
    /** Result if the ledger exists with this first epoch. A higher result is the number of members that must still sign. */
    public static final int CREATED = 0;
    /** Result if the command is malformed, or if no member has signed it. */
    public static final int REFUSED = -1;
    /** Result if a ledger with another first epoch has the name. */
    public static final int NAME_IN_USE = -2;
    /** Result if the network has {@link LedgerDefinition#COUNT_LIMIT} named ledgers. */
    public static final int TOO_MANY = -3;

    /** First byte of the command. */
    private static final byte KIND = 64;

    /** Checks the name and the epoch. */
    public LedgerCreation {
        LedgerDefinition.requireName(name);
        first.requireFirst();
    }

    /** Returns what a member signs. */
    public static Statement statement(final Digest network, final String name, final Epoch first) {
        return new Statement(
                network, 0, Statement.Kind.CREATION, Digest.of(name.getBytes(US_ASCII)), Digest.of(first.toBytes()));
    }

    /** Returns whether a command with this first byte is a creation. */
    public static boolean isCreation(final byte first) {
        return first == KIND;
    }

    /** Returns the encoded command. */
    public byte[] toBytes() {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final LedgerCreationEncoder encoder =
                new LedgerCreationEncoder().wrap(buffer, 0).kind(KIND);
        NodeTypes.put(encoder.signature(), signature);
        final byte[] epoch = first.toBytes();
        encoder.putFirst(epoch, 0, epoch.length).putName(name.getBytes(US_ASCII), 0, name.length());
        return Arrays.copyOf(buffer.byteArray(), encoder.limit());
    }

    private static LedgerCreation parse(final DirectBuffer command) {
        final LedgerCreationDecoder decoder = new LedgerCreationDecoder()
                .wrap(command, 0, LedgerCreationDecoder.BLOCK_LENGTH, LedgerCreationDecoder.SCHEMA_VERSION);
        final Signature signature = NodeTypes.signature(decoder.signature());
        final byte[] epoch = new byte[decoder.firstLength()];
        decoder.getFirst(epoch, 0, epoch.length);
        final byte[] name = new byte[decoder.nameLength()];
        decoder.getName(name, 0, name.length);
        return new LedgerCreation(new String(name, US_ASCII), Epoch.parse(epoch), signature);
    }

    /**
     * Applies a command.
     *
     * @param main      map of the main ledger, in which users cannot change keys that begin with byte 0.
     * @param network   id of the network.
     * @param current   epoch of the main ledger.
     * @param logTimeMs its time.
     * @param command   from any client.
     * @return the result.
     */
    public static int apply(
            final OrderedMap main,
            final Digest network,
            final Epoch current,
            final long logTimeMs,
            final DirectBuffer command) {
        final LedgerCreation creation;
        try {
            creation = parse(command);
        } catch (final IllegalArgumentException | IndexOutOfBoundsException e) {
            return REFUSED;
        }
        return creation.apply(main, network, current, logTimeMs);
    }

    private int apply(final OrderedMap main, final Digest network, final Epoch current, final long logTimeMs) {
        final Statement statement = statement(network, name, first);
        final Digest signer = signature.node();
        if (!current.members().contains(signer) || !signature.isOf(signer, statement)) {
            return REFUSED;
        }
        final byte[] key = LedgerDefinition.key(name);
        if (main.get(key) != null) {
            return LedgerDefinition.parse(key, main.get(key)).first().equals(first) ? CREATED : NAME_IN_USE;
        }
        final List<Digest> earlier =
                main.scan(LedgerDefinition.key(""), LedgerDefinition.COUNT_LIMIT).entrySet().stream()
                        .map(entry -> LedgerDefinition.parse(entry.getKey(), entry.getValue()))
                        .sorted(Comparator.comparingInt(LedgerDefinition::number))
                        .map(LedgerDefinition::id)
                        .toList();
        if (earlier.size() == LedgerDefinition.COUNT_LIMIT) {
            return TOO_MANY;
        }
        final byte[] hash = Digest.of(statement.toBytes()).toBytes();
        main.set(approvalKey(signer), hash);
        final List<byte[]> approvals = current.members().stream()
                .map(LedgerCreation::approvalKey)
                .filter(approval -> Arrays.equals(main.get(approval), hash))
                .toList();
        if (approvals.size() < current.approvalCount()) {
            return current.approvalCount() - approvals.size();
        }
        approvals.forEach(approval -> main.set(approval, null));
        // A recovery can lose the entry. If the command is then repeated, its ledger gets another id.
        final Digest nonce = Digest.of(ByteBuffer.allocate(hash.length + 2 * Long.BYTES)
                .put(hash)
                .putLong(current.number())
                .putLong(logTimeMs)
                .array());
        main.set(key, new LedgerDefinition(name, nonce, first, earlier).toBytes());
        return CREATED;
    }

    private static byte[] approvalKey(final Digest member) {
        return Bytes.concat(new byte[] {0, 'A'}, member.toBytes());
    }
}
