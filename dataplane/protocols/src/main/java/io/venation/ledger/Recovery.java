package io.venation.ledger;

import io.venation.internal.codec.ledger.ConfirmationsDecoder;
import io.venation.internal.codec.ledger.ConfirmationsEncoder;
import io.venation.internal.codec.ledger.RecoveryDecoder;
import io.venation.internal.codec.ledger.RecoveryEncoder;
import io.venation.ledger.internal.Bytes;
import io.venation.node.Certificate;
import io.venation.node.Signature;
import io.venation.node.Statement;
import io.venation.node.internal.NodeTypes;
import io.venation.receipt.Digest;
import java.util.Arrays;
import java.util.List;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Begins an epoch after too many members were lost for good. The ledger continues from the last certified state that a
 * surviving member has. All later commands are lost.
 *
 * <pre>
 *   epoch 7 ─► 8 ─► 9 …                    lost, even if the old members return and continue
 *        └──── Recovery ─► 1,234,567,890 ─► 1,234,567,891 …
 * </pre>
 *
 * <p>{@link Epoch#recovered} determines the number of the epoch. If two members recover the ledger at the same time, the higher
 * number counts at all nodes.
 *
 * @param state       that enough members have signed.
 * @param certificate their signatures.
 * @param next        the new epoch. The signer is one of its members, so that the others can fetch the state from it.
 * @param signature   of a member of the last epoch before.
 * @param confirmations empty if these members trust each other. Otherwise one from each of them that is a member of the new epoch.
 */
public record Recovery(
        LedgerState state, Certificate certificate, Epoch next, Signature signature, List<Confirmation> confirmations)
        implements EpochProof {
    private static final String MAGIC = "PR";
    private static final int VERSION = 1;

    /**
     * Proves that the user of a member has confirmed a recovery.
     *
     * @param timeMs    of the confirmation, in ms since 1970.
     * @param signature of the member.
     */
    public record Confirmation(long timeMs, Signature signature) {}

    /** Copies the confirmations. */
    public Recovery {
        confirmations = List.copyOf(confirmations);
    }

    /** Creates the recovery of members that trust each other. */
    public Recovery(
            final LedgerState state, final Certificate certificate, final Epoch next, final Signature signature) {
        this(state, certificate, next, signature, List.of());
    }

    /** Returns whether bytes start like a recovery. */
    static boolean isRecovery(final byte... bytes) {
        return bytes.length >= 2 && bytes[0] == MAGIC.charAt(0) && bytes[1] == MAGIC.charAt(1);
    }

    /** Returns what the member signs. */
    public static Statement statement(final Digest network, final LedgerState state, final Epoch next) {
        final byte[] value =
                Bytes.concat(next.toBytes(), state.statement(network).toBytes());
        return new Statement(
                network, next.number(), Statement.Kind.RECOVERY, new Digest(state.height(), 0, 0, 0), Digest.of(value));
    }

    /** Returns what a member signs for its {@link Confirmation}. */
    public static Statement statement(
            final Digest network, final LedgerState state, final Epoch next, final long timeMs) {
        final Digest slot = new Digest(state.height(), timeMs, 1, 0);
        return new Statement(
                network,
                next.number(),
                Statement.Kind.RECOVERY,
                slot,
                statement(network, state, next).value());
    }

    /** Returns the members that have confirmed this recovery. */
    public List<Digest> confirmers() {
        return confirmations.stream().map(each -> each.signature.node()).toList();
    }

    /**
     * Returns whether the old members have worked after a confirmation, so they were not lost. Otherwise a liar could keep the confirmation
     * of an honest member, and use it later to discard all changes since.
     *
     * @param latest certified state, or null.
     */
    public boolean isOutdatedBy(final LedgerState latest) {
        return latest != null && confirmations.stream().anyMatch(each -> each.timeMs < latest.logTimeMs());
    }

    /** Returns the member that has recovered the ledger. */
    public Digest node() {
        return signature.node();
    }

    @Override
    public byte[] toBytes() {
        final byte[] epoch = next.toBytes();
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final RecoveryEncoder encoder = new RecoveryEncoder()
                .wrap(buffer, 0)
                .putMagic((byte) MAGIC.charAt(0), (byte) MAGIC.charAt(1))
                .version(VERSION);
        NodeTypes.put(encoder.network(), network());
        state.write(encoder.state());
        NodeTypes.put(encoder.signature(), signature);
        final RecoveryEncoder.SignaturesEncoder group =
                encoder.signaturesCount(certificate.signatures().size());
        certificate.signatures().forEach(vote -> NodeTypes.put(group.next().vote(), vote.signature()));
        encoder.putEpoch(epoch, 0, epoch.length);
        if (confirmations.isEmpty()) {
            return Arrays.copyOf(buffer.byteArray(), encoder.limit());
        }
        final ConfirmationsEncoder end = new ConfirmationsEncoder().wrap(buffer, encoder.limit());
        final ConfirmationsEncoder.MembersEncoder members = end.membersCount(confirmations.size());
        confirmations.forEach(
                each -> NodeTypes.put(members.next().timeMs(each.timeMs).signature(), each.signature));
        return Arrays.copyOf(buffer.byteArray(), end.limit());
    }

    /**
     * Decodes a recovery without checking it.
     *
     * @param bytes from anywhere.
     * @return the recovery.
     * @throws IllegalArgumentException if the bytes are not a recovery.
     */
    public static Recovery parse(final byte... bytes) {
        try {
            final RecoveryDecoder decoder = new RecoveryDecoder()
                    .wrap(new UnsafeBuffer(bytes), 0, RecoveryDecoder.BLOCK_LENGTH, RecoveryDecoder.SCHEMA_VERSION);
            if (!isRecovery(bytes) || decoder.version() != VERSION) {
                throw new IllegalArgumentException("the bytes are no recovery of a ledger, or have an unknown version");
            }
            final Digest network = NodeTypes.digest(decoder.network());
            final LedgerState state = LedgerState.read(decoder.state());
            final Signature signature = NodeTypes.signature(decoder.signature());
            final RecoveryDecoder.SignaturesDecoder group = decoder.signatures();
            final List<Certificate.Vote> votes =
                    NodeTypes.list(group, group.count(), Epoch.STRANGER_LIMIT, entry -> NodeTypes.vote(entry.vote()));
            final byte[] epoch = new byte[decoder.epochLength()];
            decoder.getEpoch(epoch, 0, epoch.length);
            return new Recovery(
                    state,
                    new Certificate(state.statement(network), votes),
                    Epoch.parse(epoch),
                    signature,
                    confirmations(bytes, decoder.limit()));
        } catch (final IndexOutOfBoundsException e) {
            throw new IllegalArgumentException("the recovery is cut off", e);
        }
    }

    private static List<Confirmation> confirmations(final byte[] bytes, final int offset) {
        if (offset == bytes.length) {
            return List.of();
        }
        final ConfirmationsDecoder.MembersDecoder members = new ConfirmationsDecoder()
                .wrap(
                        new UnsafeBuffer(bytes),
                        offset,
                        ConfirmationsDecoder.BLOCK_LENGTH,
                        ConfirmationsDecoder.SCHEMA_VERSION)
                .members();
        return NodeTypes.list(
                members,
                members.count(),
                Epoch.STRANGER_LIMIT,
                entry -> new Confirmation(entry.timeMs(), NodeTypes.signature(entry.signature())));
    }
}
