package io.venation.ledger;

import io.venation.internal.codec.ledger.CloseDecoder;
import io.venation.internal.codec.ledger.CommitReceiptDecoder;
import io.venation.internal.codec.ledger.CommitReceiptEncoder;
import io.venation.internal.codec.ledger.MessageHeaderDecoder;
import io.venation.merkle.InclusionProof;
import io.venation.merkle.MerkleHasher;
import io.venation.merkle.TreeHead;
import io.venation.node.Certificate;
import io.venation.node.internal.NodeTypes;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Proves that the ledger has applied a command, and its result.
 *
 * <pre>
 *   applied ─► commandsRoot ─┐
 *                            ├─► logRoot ─► certified state ─► signatures of the members
 *            frameReceipt ───┘
 * </pre>
 *
 * <p>{@link EpochHistory#isValid} checks a receipt. Immutable.
 *
 * @param applied      the command and its result.
 * @param commandProof leads from the command to the root of its frame.
 * @param commandsRoot root of the Merkle tree over the commands of the frame.
 * @param frameReceipt receipt id of the frame.
 * @param frameProof   leads from the frame to the root of the log.
 * @param state        the state that the members have signed.
 * @param certificate  their signatures.
 */
public record CommitReceipt(
        CommandResult applied,
        InclusionProof commandProof,
        Digest commandsRoot,
        Digest frameReceipt,
        InclusionProof frameProof,
        LedgerState state,
        Certificate certificate)
        implements EpochProof {
    private static final String MAGIC = "PL";
    private static final int VERSION = 1;
    private static final int DIGEST_LENGTH = ReceiptLayout.DIGEST_LENGTH;
    /** Longest path in a Merkle tree. */
    private static final int PATH_LIMIT = Long.SIZE;

    /** Checks the size of the tree of commands. */
    public CommitReceipt {
        if (commandProof.treeSize() < 1) {
            throw new IllegalArgumentException("treeSize=" + commandProof.treeSize() + ": the frame has no command");
        }
    }

    /** Returns the hash of a frame in the Merkle tree of the log. */
    public static Digest frameLeaf(final MerkleHasher hasher, final Digest frameReceipt, final Digest commandsRoot) {
        final byte[] entry = new byte[2 * DIGEST_LENGTH];
        frameReceipt.write(entry, 0);
        commandsRoot.write(entry, DIGEST_LENGTH);
        return hasher.leaf(entry);
    }

    /**
     * Checks the receipt.
     *
     * @param network    id of the network.
     * @param epoch      the first one with the members that must have signed.
     * @param signatures checks the signatures of a certificate.
     * @return true if it proves the command and its result.
     */
    boolean isValid(final Digest network, final Epoch epoch, final Predicate<Certificate> signatures) {
        final MerkleHasher hasher = MerkleHasher.blake3();
        return commandProof.verify(
                        hasher, hasher.leaf(applied.toBytes()), new TreeHead(commandProof.treeSize(), commandsRoot))
                && frameProof.verify(
                        hasher,
                        frameLeaf(hasher, frameReceipt, commandsRoot),
                        new TreeHead(state.height(), state.logRoot()))
                && epoch.hasSigned(network, state, certificate, signatures);
    }

    /**
     * Checks the receipt without the history of its ledger.
     *
     * @param members of the ledger, from a source that you trust.
     * @param trust   of these members. It determines how many of them must have signed.
     * @return true if it proves the command and its result.
     */
    public boolean isSignedBy(final List<Digest> members, final Epoch.Trust trust) {
        return trust.allows(members.size())
                && isValid(network(), new Epoch(state.membersSince(), 0, members, trust), Certificate::isValid);
    }

    /** Returns whether a file with these first two bytes is a receipt. */
    public static boolean isReceipt(final byte... firstBytes) {
        return firstBytes.length >= 2 && firstBytes[0] == MAGIC.charAt(0) && firstBytes[1] == MAGIC.charAt(1);
    }

    /** Returns the epoch that begins with the receipt of a {@code LogCommand.Close}. Null for other commands. */
    @Override
    public Epoch next() {
        if (applied.client() != 0 || applied.command().length < MessageHeaderDecoder.ENCODED_LENGTH) {
            return null;
        }
        final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(new UnsafeBuffer(applied.command()), 0);
        try {
            return header.templateId() == CloseDecoder.TEMPLATE_ID ? Epoch.parse(applied.result()) : null;
        } catch (final IllegalArgumentException e) {
            return null;
        }
    }

    /**
     * Encodes the receipt, for a file.
     *
     * @return the bytes. They start with the letters PL.
     */
    @Override
    public byte[] toBytes() {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final CommitReceiptEncoder encoder = new CommitReceiptEncoder()
                .wrap(buffer, 0)
                .putMagic((byte) MAGIC.charAt(0), (byte) MAGIC.charAt(1))
                .version(VERSION)
                .frame(frameProof.leafIndex())
                .commandIndex((int) commandProof.leafIndex())
                .commandCount((int) commandProof.treeSize());
        NodeTypes.put(encoder.network(), network());
        state.write(encoder.state());
        NodeTypes.put(encoder.frameReceipt(), frameReceipt);
        NodeTypes.put(encoder.commandsRoot(), commandsRoot);
        final CommitReceiptEncoder.CommandPathEncoder commandPath =
                encoder.commandPathCount(commandProof.path().size());
        commandProof.path().forEach(hash -> NodeTypes.put(commandPath.next().hash(), hash));
        final CommitReceiptEncoder.FramePathEncoder framePath =
                encoder.framePathCount(frameProof.path().size());
        frameProof.path().forEach(hash -> NodeTypes.put(framePath.next().hash(), hash));
        final CommitReceiptEncoder.SignaturesEncoder group =
                encoder.signaturesCount(certificate.signatures().size());
        certificate.signatures().forEach(vote -> NodeTypes.put(group.next().signature(), vote.signature()));
        final byte[] command = applied.toBytes();
        encoder.putCommand(command, 0, command.length);
        return Arrays.copyOf(buffer.byteArray(), encoder.limit());
    }

    /**
     * Decodes a receipt without checking it.
     *
     * @param bytes from anywhere.
     * @return the receipt.
     * @throws IllegalArgumentException if the bytes are not a receipt.
     */
    public static CommitReceipt parse(final byte... bytes) {
        try {
            final CommitReceiptDecoder decoder = new CommitReceiptDecoder()
                    .wrap(
                            new UnsafeBuffer(bytes),
                            0,
                            CommitReceiptDecoder.BLOCK_LENGTH,
                            CommitReceiptDecoder.SCHEMA_VERSION);
            if (decoder.magic(0) != MAGIC.charAt(0)
                    || decoder.magic(1) != MAGIC.charAt(1)
                    || decoder.version() != VERSION) {
                throw new IllegalArgumentException("the bytes are no receipt of a ledger, or have an unknown version");
            }
            final LedgerState state = LedgerState.read(decoder.state());
            final CommitReceiptDecoder.CommandPathDecoder inFrame = decoder.commandPath();
            final List<Digest> commandPath =
                    NodeTypes.list(inFrame, inFrame.count(), PATH_LIMIT, entry -> NodeTypes.digest(entry.hash()));
            final CommitReceiptDecoder.FramePathDecoder inLog = decoder.framePath();
            final List<Digest> framePath =
                    NodeTypes.list(inLog, inLog.count(), PATH_LIMIT, entry -> NodeTypes.digest(entry.hash()));
            final CommitReceiptDecoder.SignaturesDecoder group = decoder.signatures();
            final List<Certificate.Vote> votes = NodeTypes.list(
                    group, group.count(), Epoch.STRANGER_LIMIT, entry -> NodeTypes.vote(entry.signature()));
            final byte[] command = new byte[decoder.commandLength()];
            decoder.getCommand(command, 0, command.length);
            return new CommitReceipt(
                    CommandResult.parse(command),
                    new InclusionProof(decoder.commandIndex(), decoder.commandCount(), commandPath),
                    NodeTypes.digest(decoder.commandsRoot()),
                    NodeTypes.digest(decoder.frameReceipt()),
                    new InclusionProof(decoder.frame(), state.height(), framePath),
                    state,
                    new Certificate(state.statement(NodeTypes.digest(decoder.network())), votes));
        } catch (final IndexOutOfBoundsException e) {
            throw new IllegalArgumentException("the receipt is cut off", e);
        }
    }

    @Override
    public String toString() {
        return "receipt of command " + applied.number() + " of client " + applied.client() + " at height "
                + applied.height() + ", signed at height " + state.height();
    }
}
