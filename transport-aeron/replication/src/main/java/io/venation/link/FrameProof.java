package io.venation.link;

import io.venation.frame.internal.JvmFlags;
import io.venation.frame.internal.OffHeap;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.FrameKernels;
import io.venation.internal.codec.link.FrameProofDecoder;
import io.venation.internal.codec.link.FrameProofEncoder;
import io.venation.journal.JournalControl;
import io.venation.journal.JournalReader;
import io.venation.journal.internal.StreamContent;
import io.venation.link.internal.proof.SignedHead;
import io.venation.link.internal.proof.SignedHeads;
import io.venation.merkle.InclusionProof;
import io.venation.merkle.MerkleHasher;
import io.venation.merkle.internal.ConsistencyProof;
import io.venation.merkle.internal.MerkleTree;
import io.venation.message.internal.MessageLayout;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptIds;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.seal.FrameVerifier;
import io.venation.security.NodeId;
import io.venation.session.SessionException;
import io.venation.session.internal.ControlText;
import io.venation.store.StoreException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Proves that nodes had a frame of a stream on disk. Anyone can check it offline: it contains the sealed frame and what the
 * nodes have signed.
 *
 * @param streamId identifies the stream.
 * @param sequence of the frame.
 * @param digest   of the frame.
 * @param payload  data of the frame.
 * @param nodes    that had the frame on disk.
 */
public record FrameProof(UUID streamId, long sequence, Digest digest, byte[] payload, List<Signer> nodes) {
    private static final String MAGIC = "PF";
    private static final int VERSION = 1;
    private static final int HEAD_LIMIT = JournalControl.PEER_LIMIT + 1;
    /** Two numbers, and one hash for each level of the largest segment. */
    private static final int MERKLE_PROOF_LIMIT = 16 + 32 * 32;

    /**
     * Names a node that has signed.
     *
     * @param id     of the node.
     * @param timeMs time of the signature by the clock of the node, in ms since 1970.
     */
    public record Signer(NodeId id, long timeMs) {}

    /**
     * Returns whether a file starts like a proof.
     *
     * @param firstBytes the first bytes of the file, at least 2.
     * @return true if these bytes are those of a proof.
     */
    public static boolean isProof(final byte... firstBytes) {
        return firstBytes[0] == MAGIC.charAt(0) && firstBytes[1] == MAGIC.charAt(1);
    }

    /**
     * Makes a proof from what the nodes of a stream have signed.
     *
     * @param directory of the journal.
     * @param sequence  of the frame.
     * @param kernels   of the calling thread.
     * @return the encoded proof.
     * @throws StoreException if the frame is damaged or not kept, or no node has signed it. Also if it can contain several
     *                        messages: see {@link #makeDisclosing}.
     * @throws IOException    if the disk fails.
     */
    public static byte[] make(final Path directory, final long sequence, final FrameKernels kernels)
            throws IOException {
        final byte[] proof = makeDisclosing(directory, sequence, kernels);
        try (JournalControl control = JournalControl.open(directory);
                Arena arena = Arena.ofConfined()) {
            if (control.content() != StreamContent.MESSAGES) {
                return proof;
            }
            final long frame = arena.allocate(SealedFrameLayout.LENGTH, 64).address();
            final byte[] payload = check(proof, kernels).payload();
            OffHeap.put(frame, payload, 0, payload.length);
            final int count = MessageLayout.count(frame);
            if (count > 1 || count == 0 && MessageLayout.isBlock(frame)) { // only its last frame has the count
                throw disclosure(
                        directory,
                        "the proof of frame " + sequence + " would disclose "
                                + (count > 1
                                        ? count + " messages"
                                        : "a part of a block, which can have many messages"));
            }
            return proof;
        }
    }

    /** Does the same as {@link #make}, even if the frame contains several messages. Each reader of the proof can read them. */
    public static byte[] makeDisclosing(final Path directory, final long sequence, final FrameKernels kernels)
            throws IOException {
        return make(directory, sequence, sequence, kernels).getFirst();
    }

    static StoreException disclosure(final Path directory, final String problem) {
        return new StoreException(
                directory, problem + ". To allow that, add --disclose, or call makeDisclosing in Java");
    }

    /** Makes a proof of each frame from {@code from} to {@code last}. The proofs of one segment have the same heads. */
    static List<byte[]> make(final Path directory, final long from, final long last, final FrameKernels kernels)
            throws IOException {
        try (JournalControl control = JournalControl.open(directory);
                JournalReader reader = new JournalReader(directory, control, kernels)) {
            final long durable = control.durable();
            final long sequence = from < control.first() ? from : last;
            if (sequence < control.first() || sequence >= durable) {
                throw new StoreException(
                        directory,
                        "frame " + sequence + " is not on disk. The journal has the frames from " + control.first()
                                + " to " + (durable - 1));
            }
            final List<byte[]> proofs = new ArrayList<>();
            while (from + proofs.size() <= last) {
                final long next = from + proofs.size();
                final long segmentEnd =
                        control.header().segmentOf(next) + control.header().segmentFrames();
                proofs.addAll(makeInSegment(directory, control, reader, next, Math.min(last, segmentEnd - 1), kernels));
            }
            return proofs;
        }
    }

    private static List<byte[]> makeInSegment(
            final Path directory,
            final JournalControl control,
            final JournalReader reader,
            final long from,
            final long last,
            final FrameKernels kernels)
            throws IOException {
        final long first = control.header().segmentOf(from);
        final MerkleTree tree = tree(
                reader,
                new MerkleHasher(control.header().suite().digestAlgorithm()),
                new ReceiptIds(kernels),
                first,
                reader.segmentEnd(first));
        final Digest chainHead = reader.chainHead(first);
        final List<SignedHead> heads = SignedHeads.read(directory, first).stream()
                .filter(head -> head != null
                        && head.streamId().equals(control.state().streamId())
                        && head.suite().equals(control.header().suite())
                        && head.chainHead().equals(chainHead)
                        && head.end() > last
                        && head.tree().size() <= tree.size()
                        && head.tree().equals(tree.head(head.tree().size()))
                        && head.isValid())
                .sorted(Comparator.comparingLong(SignedHead::end).reversed())
                .limit(HEAD_LIMIT) // each change of keys adds one
                .toList();
        if (heads.isEmpty()) {
            throw new StoreException(
                    directory,
                    "no node has signed frame " + last + ". A running site (`venation link run`, `source` or `sink`)"
                            + " signs the frames on its disk, within a second, if it uses keys");
        }
        final List<byte[]> proofs = new ArrayList<>();
        for (long sequence = from; sequence <= last; sequence++) {
            if (!reader.readIntact(sequence)) {
                throw new StoreException(directory, "frame " + sequence + " is damaged");
            }
            final byte[] frame = new byte[SealedFrameLayout.LENGTH];
            OffHeap.get(reader.address(), frame, 0, frame.length);
            proofs.add(encode(heads, tree, (int) (sequence - first), frame));
        }
        return proofs;
    }

    private static MerkleTree tree(
            final JournalReader reader,
            final MerkleHasher hasher,
            final ReceiptIds receiptIds,
            final long first,
            final long end)
            throws IOException {
        final MerkleTree tree = new MerkleTree(hasher);
        final byte[] id = new byte[ReceiptLayout.DIGEST_LENGTH];
        while (first + tree.size() < end) {
            final int count = reader.readReceipts(first + tree.size(), end);
            if (count == JournalReader.NOT_KEPT) {
                break;
            }
            final long ids = receiptIds.compute(reader.receipts(), ReceiptLayout.LENGTH, count);
            for (int i = 0; i < count; i++) {
                OffHeap.get(ids + (long) i * id.length, id, 0, id.length);
                tree.append(hasher.leaf(id));
            }
        }
        return tree;
    }

    private static byte[] encode(
            final List<SignedHead> heads, final MerkleTree tree, final int index, final byte... frame) {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final FrameProofEncoder encoder = new FrameProofEncoder()
                .wrap(buffer, 0)
                .putMagic((byte) MAGIC.charAt(0), (byte) MAGIC.charAt(1))
                .version(VERSION);
        final long size = heads.getFirst().tree().size();
        final FrameProofEncoder.HeadsEncoder group = encoder.headsCount(heads.size());
        for (final SignedHead head : heads) {
            final byte[] consistency =
                    tree.consistencyProof(head.tree().size(), size).toBytes();
            group.next().putHead(head.bytes(), 0, SignedHead.LENGTH).putConsistency(consistency, 0, consistency.length);
        }
        final byte[] inclusion = tree.inclusionProof(index, size).toBytes();
        encoder.putInclusion(inclusion, 0, inclusion.length).putFrame(frame, 0, frame.length);
        final byte[] bytes = new byte[encoder.encodedLength()];
        buffer.getBytes(0, bytes);
        return bytes;
    }

    /**
     * Checks a proof.
     *
     * @param bytes   from anywhere.
     * @param kernels of the calling thread.
     * @return what it proves.
     * @throws IllegalArgumentException if it proves nothing. The message is one line for the user.
     */
    public static FrameProof check(final byte[] bytes, final FrameKernels kernels) {
        return open(bytes, kernels).proof();
    }

    /** Contains a checked proof, its first signed head, and its sealed frame. */
    record Opened(FrameProof proof, SignedHead head, UnsafeBuffer sealedFrame) {}

    static Opened open(final byte[] bytes, final FrameKernels kernels) {
        try {
            return decode(bytes, kernels);
        } catch (final IndexOutOfBoundsException | SessionException e) {
            throw new IllegalArgumentException("the proof is cut off or damaged", e);
        }
    }

    private static Opened decode(final byte[] bytes, final FrameKernels kernels) {
        JvmFlags.require();
        final FrameProofDecoder decoder = new FrameProofDecoder()
                .wrap(new UnsafeBuffer(bytes), 0, FrameProofDecoder.BLOCK_LENGTH, FrameProofDecoder.SCHEMA_VERSION);
        require(isProof((byte) decoder.magic(0), (byte) decoder.magic(1)), "the file is no proof");
        require(decoder.version() == VERSION, "the proof has an unknown version");
        final List<SignedHead> heads = new ArrayList<>();
        final List<ConsistencyProof> consistencies = new ArrayList<>();
        final FrameProofDecoder.HeadsDecoder group = decoder.heads();
        require(group.count() >= 1 && group.count() <= HEAD_LIMIT, "the proof has no signatures, or too many");
        while (group.hasNext()) {
            final byte[] head = new byte[SignedHead.LENGTH];
            group.next().getHead(head, 0, head.length);
            heads.add(SignedHead.decode(head));
            consistencies.add(ConsistencyProof.parse(
                    ControlText.bytes(group.consistencyLength(), MERKLE_PROOF_LIMIT, group::getConsistency)));
        }
        final InclusionProof inclusion = InclusionProof.parse(
                ControlText.bytes(decoder.inclusionLength(), MERKLE_PROOF_LIMIT, decoder::getInclusion));
        final byte[] frame = ControlText.bytes(decoder.frameLength(), SealedFrameLayout.LENGTH, decoder::getFrame);
        require(frame.length == SealedFrameLayout.LENGTH && decoder.limit() == bytes.length, "the proof is damaged");

        final SignedHead longest = heads.getFirst();
        final Set<NodeId> nodes = new HashSet<>();
        for (int i = 0; i < heads.size(); i++) {
            final SignedHead head = heads.get(i);
            require(head != null && head.isValid(), "a signature is not valid");
            require(nodes.add(head.node()), "it names node " + head.node() + " twice");
            require(head.isOfSegment(longest), "the signatures are about different segments or streams");
            require(
                    inclusion.leafIndex() < head.tree().size()
                            && consistencies.get(i).verify(hasher(longest), head.tree(), longest.tree()),
                    "node " + head.node() + " has signed other frames");
        }
        return new Opened(proven(heads, inclusion, frame, kernels), longest, new UnsafeBuffer(frame));
    }

    private static FrameProof proven(
            final List<SignedHead> heads,
            final InclusionProof inclusion,
            final byte[] frame,
            final FrameKernels kernels) {
        final SignedHead longest = heads.getFirst();
        final long sequence = longest.firstSequence() + inclusion.leafIndex();
        try (Arena arena = Arena.ofConfined()) {
            final long address = arena.allocate(SealedFrameLayout.LENGTH, 64).address();
            OffHeap.put(address, frame, 0, frame.length);
            final FrameVerifier verifier = new FrameVerifier(kernels, longest.suite());
            require(
                    verifier.verify(address, SealedFrameLayout.LENGTH, 1, sequence, true) == 1,
                    "the frame does not fit its receipt");
            final long receipt = address + SealedFrameLayout.RECEIPT_OFFSET;
            final byte[] id = new byte[ReceiptLayout.DIGEST_LENGTH];
            OffHeap.get(new ReceiptIds(kernels).compute(receipt, ReceiptLayout.LENGTH, 1), id, 0, id.length);
            require(
                    inclusion.verify(hasher(longest), hasher(longest).leaf(id), longest.tree()),
                    "the nodes have signed another frame " + sequence);
            final byte[] payload = new byte[verifier.payloadLength(0)];
            OffHeap.get(address + SealedFrameLayout.FRAME_OFFSET, payload, 0, payload.length);
            return new FrameProof(
                    longest.streamId(),
                    sequence,
                    Digest.read(receipt + ReceiptLayout.DIGEST_OFFSET),
                    payload,
                    heads.stream()
                            .map(head -> new Signer(head.node(), head.timeMs()))
                            .toList());
        }
    }

    private static MerkleHasher hasher(final SignedHead head) {
        return new MerkleHasher(head.suite().digestAlgorithm());
    }

    static void require(final boolean condition, final String failure) {
        if (!condition) {
            throw new IllegalArgumentException(failure);
        }
    }
}
