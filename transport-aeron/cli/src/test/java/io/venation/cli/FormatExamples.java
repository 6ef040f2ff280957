package io.venation.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.venation.aeron.LineExamples;
import io.venation.cam.StoreExamples;
import io.venation.cam.internal.StoreCodec;
import io.venation.cam.internal.StoreCommand;
import io.venation.consensus.ConsensusExamples;
import io.venation.consensus.internal.ConsensusCodec;
import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.graph.internal.DigestSet;
import io.venation.hashing.Blake3;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.host.NodeDirectory;
import io.venation.internal.codec.node.BooleanType;
import io.venation.internal.codec.node.GetStateEncoder;
import io.venation.internal.codec.node.JoinEncoder;
import io.venation.internal.codec.node.MessageHeaderEncoder;
import io.venation.internal.codec.node.StatusEncoder;
import io.venation.internal.codec.node.SubmitEncoder;
import io.venation.internal.codec.node.SubmittedEncoder;
import io.venation.internal.codec.security.KeyNumbersEncoder;
import io.venation.ledger.Epoch;
import io.venation.ledger.EpochHistory;
import io.venation.ledger.LedgerState;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.internal.LedgerExamples;
import io.venation.merkle.MerkleHasher;
import io.venation.merkle.internal.MerkleTree;
import io.venation.node.Certificate;
import io.venation.node.Signature;
import io.venation.node.Statement;
import io.venation.node.internal.Message;
import io.venation.node.internal.MessageCodec;
import io.venation.node.internal.Payload;
import io.venation.object.ByteName;
import io.venation.object.DirectoryEntry;
import io.venation.object.ObjectWriter;
import io.venation.object.internal.DirectoryWriter;
import io.venation.overlay.Member;
import io.venation.overlay.internal.Overlay;
import io.venation.overlay.internal.OverlayCodec;
import io.venation.overlay.internal.OverlayExamples;
import io.venation.receipt.Digest;
import io.venation.receipt.Suite;
import io.venation.receipt.internal.ReceiptChain;
import io.venation.receipt.internal.ReceiptIds;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.replica.internal.SetReconciler;
import io.venation.seal.internal.FrameSealer;
import io.venation.security.KeyDirectory;
import io.venation.security.NodeKey;
import io.venation.security.internal.ConnectionKeys;
import io.venation.security.internal.DatagramCipher;
import io.venation.security.internal.DatagramKeys;
import io.venation.security.internal.DatagramPeer;
import io.venation.security.internal.KeyNumbers;
import io.venation.security.internal.TunnelEnd;
import io.venation.snapshot.SnapshotWriter;
import io.venation.store.MemoryFrameStore;
import io.venation.tree.TreeBatch;
import io.venation.tree.TreeSalt;
import io.venation.tree.TreeWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Makes the bytes that docs/internals/formats, docs/internals/protocols and docs/internals/ledger-rules show, with the real code. Bytes with random ids come from the {@link Recording}, which
 * {@link Release010Test} opens with the real code.
 */
final class FormatExamples {
    private static final byte[] HELLO = "hello".getBytes(UTF_8);
    private static final long TIME_MS = Recording.TIME.toEpochMilli();

    private final Map<String, byte[]> examples = new TreeMap<>();
    private final FrameKernels kernels = Kernels.select();

    private FormatExamples() {}

    /** Returns the examples by their names. Writes files of the recording to an empty folder. */
    static Map<String, byte[]> all(final Path folder) throws Exception {
        final Recording recording = Recording.of("0.1.0");
        final KeyDirectory keys = new KeyDirectory(recording.unpack("keys", folder), new char[0]);
        final FormatExamples made = new FormatExamples();
        try (Arena arena = Arena.ofConfined();
                MemoryFrameStore store = new MemoryFrameStore(made.kernels, Suite.DEFAULT.digestAlgorithm())) {
            final long memory = arena.allocate(SealedFrameLayout.LENGTH, 64).address();
            made.addFrame(memory);
            made.addObjects(store, memory);
            made.addReconciliation(memory);
            made.addLedgers(store, keys.key());
        }
        made.addMerkleProof();
        made.addRecorded(recording);
        made.addDatagrams();
        SessionExamples.transfers(folder).forEach(made::add);
        made.add("served-store", SessionExamples.servedStore(recording.unpack("store", folder)));
        made.add("link", SessionExamples.link(recording.unpack("journal", folder), folder.resolve("copy")));
        made.addRequests();
        made.addJoin(new NodeDirectory(folder, keys));
        made.addNetwork(keys.key());
        return made.examples;
    }

    private void add(final String name, final byte[]... parts) {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        Arrays.stream(parts).forEach(bytes::writeBytes);
        examples.put(name, bytes.toByteArray());
    }

    private void add(final String name, final List<byte[]> parts) {
        add(name, parts.toArray(byte[][]::new));
    }

    private void add(final String name, final MessageCodec codec, final List<Message> messages) {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        int length = 0;
        for (final Message message : messages) {
            length += codec.encode(message, buffer, length);
        }
        add(name, Arrays.copyOf(buffer.byteArray(), length));
    }

    private static Function<Statement, Signature> signer(final NodeKey key) {
        return statement -> {
            final byte[] signed = key.sign(statement.toBytes());
            return new Signature(Digest.read(key.publicKey(), 0), Digest.read(signed, 0), Digest.read(signed, 32));
        };
    }

    private static byte[] bytes(final Digest digest) {
        final byte[] bytes = new byte[ReceiptLayout.DIGEST_LENGTH];
        digest.write(bytes, 0);
        return bytes;
    }

    private static byte[] bytes(final long address, final int length) {
        final byte[] bytes = new byte[length];
        OffHeap.get(address, bytes, 0, length);
        return bytes;
    }

    /** Returns the bytes 0 to 31. */
    private static byte[] counting() {
        final byte[] bytes = new byte[ReceiptLayout.DIGEST_LENGTH];
        IntStream.range(0, bytes.length).forEach(i -> bytes[i] = (byte) i);
        return bytes;
    }

    private void addFrame(final long frame) {
        OffHeap.put(frame + SealedFrameLayout.FRAME_OFFSET, HELLO, 0, HELLO.length);
        new FrameSealer(kernels, Suite.DEFAULT, true)
                .seal(frame, SealedFrameLayout.LENGTH, 1, 0, new int[] {HELLO.length});
        add("sealed-frame", bytes(frame, SealedFrameLayout.LENGTH));

        final long receipt = frame + SealedFrameLayout.RECEIPT_OFFSET;
        final ReceiptIds ids = new ReceiptIds(kernels);
        final ReceiptChain chain = new ReceiptChain(kernels);
        chain.append(receipt, ReceiptLayout.LENGTH, 1);
        add("receipt-chain", bytes(Digest.read(ids.compute(receipt, ReceiptLayout.LENGTH, 1))), chain.head());
    }

    private static byte[] frame(final MemoryFrameStore store, final Digest digest, final long memory) {
        digest.write(memory);
        return bytes(store.get(memory), LatticeFrame.LENGTH);
    }

    private static Digest file(final MemoryFrameStore store, final byte... content) {
        final ObjectWriter writer = new ObjectWriter(store);
        writer.write(content, 0, content.length);
        return writer.finish();
    }

    /** Returns the output of BLAKE3 for an empty input. */
    private static byte[] noise(final int length) {
        final byte[] bytes = new byte[length];
        Blake3.hasher().digest(bytes, 0, length);
        return bytes;
    }

    private void addObjects(final MemoryFrameStore store, final long memory) {
        final Digest hello = file(store, HELLO);
        final Digest snapshot = new SnapshotWriter(store, kernels, Suite.DEFAULT.digestAlgorithm())
                .create("monday", hello, Recording.TIME)
                .digest();
        final Digest withMode = new SnapshotWriter(store, kernels, Suite.DEFAULT.digestAlgorithm())
                .create("spool", new DirectoryWriter(store).finish(), OptionalInt.of(01777), 0, Recording.TIME)
                .digest();
        add("snapshot-with-mode", frame(store, withMode, memory));
        add("short-file", frame(store, hello, memory));
        add("long-file", frame(store, file(store, noise(30_000)), memory));
        add("snapshot", frame(store, snapshot, memory));

        final TreeWriter maps = new TreeWriter(store, TreeSalt.OPEN);
        final TreeBatch batch = new TreeBatch();
        batch.put("colour".getBytes(UTF_8), "green".getBytes(UTF_8));
        add("ordered-map", frame(store, maps.apply(maps.empty(), batch), memory));

        final DirectoryWriter directory = new DirectoryWriter(store);
        for (int i = 1_000; i < 2_000; i++) {
            directory.add(new DirectoryEntry.File(ByteName.of("f" + i), 0644, Recording.TIME, HELLO.length, hello));
        }
        add(
                "roots",
                bytes(file(store, noise(4_000_000))),
                bytes(directory.finish()),
                bytes(maps.apply(maps.empty(), Recording.mapEntries())));
    }

    private void addMerkleProof() {
        final MerkleHasher hasher = MerkleHasher.blake3();
        final MerkleTree tree = new MerkleTree(hasher);
        for (final String entry : List.of("a", "b", "c")) {
            tree.append(hasher.leaf(entry.getBytes(UTF_8)));
        }
        add(
                "merkle-proof",
                tree.inclusionProof(1, 3).toBytes(),
                bytes(tree.head().root()));
    }

    private void addRecorded(final Recording recording) {
        final Map<String, byte[]> files = recording.files();
        add("store-header", Arrays.copyOf(files.get("store/segment-00000000"), 4_096));
        add("store-record", Arrays.copyOfRange(files.get("store/journal-00000000"), 20_480, 20_640));
        add("segment-header", Arrays.copyOf(files.get("journal/frames-0000000000000004"), 4_096));
        add("signed-head", files.get("journal/heads-0000000000000000"));
    }

    /** Compares the sets of the invented digests 1, 2 and 2, 3. */
    private void addReconciliation(final long memory) {
        final int length = ReceiptLayout.DIGEST_LENGTH;
        IntStream.range(0, 3).forEach(i -> new Digest(i + 1, 0, 0, 0).write(memory + (long) i * length));
        final UnsafeBuffer message = new UnsafeBuffer(new byte[SetReconciler.MIN_MESSAGE_LIMIT]);
        final UnsafeBuffer answer = new UnsafeBuffer(new byte[SetReconciler.MIN_MESSAGE_LIMIT]);
        try (DigestSet mine = new DigestSet(memory, 2);
                DigestSet theirs = new DigestSet(memory + length, 2);
                SetReconciler client = new SetReconciler(mine, digest -> {}, message.capacity());
                SetReconciler server = new SetReconciler(theirs, digest -> {}, answer.capacity())) {
            final int messageLength = client.begin(message);
            final int answerLength = server.answer(message, 0, messageLength, answer);
            add(
                    "reconciliation",
                    Arrays.copyOf(message.byteArray(), messageLength),
                    Arrays.copyOf(answer.byteArray(), answerLength));
        }
    }

    private void addLedgers(final MemoryFrameStore store, final NodeKey key) {
        new LedgerExamples(
                        this::add, store, kernels, signer(key), key.id().digest(), Digest.read(counting(), 0), TIME_MS)
                .make();
    }

    private void addRequests() {
        final byte[] command = OrderedMap.put("colour".getBytes(UTF_8), "green".getBytes(UTF_8));
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final MessageHeaderEncoder header = new MessageHeaderEncoder();
        int end = new SubmitEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .putCommand(command, 0, command.length)
                .limit();
        end = new SubmittedEncoder()
                .wrapAndApplyHeader(buffer, end, header)
                .height(2)
                .index(0)
                .durationNs(1_000_000)
                .putResult(new byte[] {OrderedMap.DONE}, 0, 1)
                .limit();
        end = new GetStateEncoder()
                .wrapAndApplyHeader(buffer, end, header)
                .isLatest(BooleanType.T)
                .limit();
        final byte[] proof = examples.get("state-proof");
        end = new StatusEncoder()
                .wrapAndApplyHeader(buffer, end, header)
                .isLast(BooleanType.T)
                .putText(proof, 0, proof.length)
                .limit();
        add("node-requests", Arrays.copyOf(buffer.byteArray(), end));
    }

    private void addDatagrams() {
        final ConnectionKeys connection = new ConnectionKeys() {
            @Override
            public byte[] key(final boolean isFromClient, final int keyNumber) {
                return counting();
            }

            @Override
            public String peer() {
                return "site-b";
            }
        };
        final DatagramKeys keys = new DatagramKeys();
        final DatagramPeer peer = keys.add(true);
        keys.accept(peer, connection);
        keys.sendUnder(peer, connection, new KeyNumbers(1, 2));
        final AtomicLong nowNs = new AtomicLong();
        final DatagramCipher cipher = new DatagramCipher(keys, true, null, nowNs::get, null);
        for (final String name : List.of("datagram", "datagram-with-next-key")) {
            final ByteBuffer encrypted =
                    cipher.encrypt(ByteBuffer.allocateDirect(HELLO.length).put(0, HELLO), peer);
            examples.put(name, new byte[encrypted.remaining()]);
            encrypted.get(examples.get(name));
            nowNs.addAndGet(TimeUnit.HOURS.toNanos(1));
        }

        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        final KeyNumbersEncoder greeting = new KeyNumbersEncoder()
                .wrapAndApplyHeader(buffer, 0, new io.venation.internal.codec.security.MessageHeaderEncoder())
                .clientId(7)
                .sender(1)
                .receiver(2)
                .features(TunnelEnd.PATH | TunnelEnd.TCP_ALLOWED);
        add("key-numbers", Arrays.copyOf(buffer.byteArray(), greeting.limit()));
        add("probe", LineExamples.probe());
        add("piece", LineExamples.piece());
        add("report", LineExamples.report());
        add("omitted-zeros", LineExamples.trimmed());
        add("parity", LineExamples.parity(false));
        add("short-parity", LineExamples.parity(true));
    }

    private void addJoin(final NodeDirectory directory) throws IOException {
        Files.write(directory.keys().path().resolve("invitations"), counting());
        directory.address("10.0.0.1:40920");
        final byte[] secret = directory.invite(TIME_MS).secret();
        final UnsafeBuffer buffer =
                new UnsafeBuffer(new byte[MessageHeaderEncoder.ENCODED_LENGTH + JoinEncoder.BLOCK_LENGTH]);
        new JoinEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .putSecret(secret, 0, secret.length);
        add("join", buffer.byteArray());
    }

    private void addNetwork(final NodeKey key) {
        final Digest node = key.id().digest();
        final Digest network = new EpochHistory(node, Digest.read(counting(), 0), Certificate::isValid).network();
        add("node-id", key.publicKey(), bytes(node));

        final Statement delivery = new Statement(
                network,
                0,
                Statement.Kind.DELIVERY,
                new Digest(1, 2, 3, 4),
                Payload.of(HELLO).receiptId());
        final Signature signature = signer(key).apply(delivery);
        add("certificate", new Certificate(delivery, List.of(new Certificate.Vote(node, signature))).toBytes());

        final OverlayExamples overlay = new OverlayExamples(network, node, signer(key));
        add("overlay-state", new OverlayCodec(), List.of(Overlay.stateOf(List.of(Member.at(node, "10.0.0.1:40920")))));
        add("overlay-members", new OverlayCodec(), overlay.members());
        add("broadcast", new OverlayCodec(), overlay.broadcast(new Digest(1, 0, 0, 0), HELLO));
        add(
                "store-frames",
                new StoreCodec(),
                StoreExamples.put(network, Digest.of(examples.get("short-file")), signer(key)));

        final LedgerState state = new LedgerState(2, 1, 3, new Digest(4, 0, 0, 0), new Digest(5, 0, 0, 0), TIME_MS);
        add("ledger-state", state.toBytes(), state.statement(network).toBytes());
        add("map-command", OrderedMap.put("colour".getBytes(UTF_8), "green".getBytes(UTF_8)));
        add(
                "store-command",
                StoreCommand.close(Digest.read(counting(), 0), 7, new Digest(1, 0, 0, 0))
                        .toBytes());

        final List<Digest> members = IntStream.rangeClosed(1, 4)
                .mapToObj(i -> i == 1 ? node : new Digest(i, 0, 0, 0))
                .toList();
        final Epoch epoch = new Epoch(2, 1, members, Epoch.Trust.NOBODY);
        final ConsensusExamples consensus = new ConsensusExamples(network, epoch, TIME_MS);
        add("first-block", epoch.toBytes(), consensus.block(), consensus.vote());
        add("consensus-messages", new ConsensusCodec(), consensus.messages(signer(key)));
    }
}
