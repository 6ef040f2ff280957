package io.venation.transfer;

import io.aeron.ExclusivePublication;
import io.aeron.Subscription;
import io.venation.frame.internal.OffHeap;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.internal.codec.session.FailureDecoder;
import io.venation.internal.codec.session.MessageHeaderDecoder;
import io.venation.internal.codec.session.OpenRequestEncoder;
import io.venation.internal.codec.transfer.BooleanType;
import io.venation.internal.codec.transfer.CompleteDecoder;
import io.venation.internal.codec.transfer.DirectoryBeginEncoder;
import io.venation.internal.codec.transfer.DirectoryEndEncoder;
import io.venation.internal.codec.transfer.FileBeginEncoder;
import io.venation.internal.codec.transfer.FileEndEncoder;
import io.venation.internal.codec.transfer.ObjectEndEncoder;
import io.venation.internal.codec.transfer.OfferEncoder;
import io.venation.internal.codec.transfer.OfferReplyDecoder;
import io.venation.internal.codec.transfer.SourceKind;
import io.venation.internal.codec.transfer.SymbolicLinkEncoder;
import io.venation.internal.codec.transfer.TransferEndEncoder;
import io.venation.internal.codec.transfer.TransferReplyDecoder;
import io.venation.internal.codec.transfer.TransferRequestEncoder;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptChain;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.seal.internal.FrameSealer;
import io.venation.session.ControlReader;
import io.venation.session.ControlWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.BufferUtil;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Sends any message that a test needs, with correct digests and seals. */
final class Forger implements AutoCloseable, ControlReader.Consumer {
    private static int replyStreamCount;

    private final int replyStreamId = 1_000 + ++replyStreamCount;
    private static final int FRAME = FrameKernels.FRAME_LENGTH;

    private final TestLink link;
    private final FrameKernels kernels = Kernels.select();
    private final Subscription replies;
    private final ExclusivePublication controlPublication;
    final ControlWriter control;
    private final ExclusivePublication frames;
    private final UnsafeBuffer sealed =
            new UnsafeBuffer(BufferUtil.allocateDirectAligned(SealedFrameLayout.LENGTH, 64));
    private final FrameSealer sealer = new FrameSealer(kernels, TestLink.SUITE, true);
    final ReceiptChain chain = new ReceiptChain(kernels);
    private final FileHash fileHash = new FileHash(kernels);
    private final List<String> answers = new ArrayList<>();
    private ControlReader reader;
    private boolean isWelcome;
    long sequence;
    long fileCount;
    long byteCount;
    long offeredCount;
    long answeredCount;

    Forger(final TestLink link) {
        this.link = link;
        replies = link.aeron().addSubscription("aeron:ipc", replyStreamId);
        controlPublication = link.aeron()
                .addExclusivePublication(link.sending.controlChannel(), TransferProtocol.PROTOCOL.controlStreamId());
        control = new ControlWriter(controlPublication, kernels);
        frames = link.aeron()
                .addExclusivePublication(link.sending.frameChannel(), TransferProtocol.PROTOCOL.framesStreamId());
    }

    int framesSessionId() {
        return frames.sessionId();
    }

    Forger hello() throws Exception {
        return hello(hello -> {});
    }

    /** Opens a session and requests a transfer. */
    Forger hello(final Consumer<OpenRequestEncoder> change) throws Exception {
        return open(change).request(0);
    }

    /** Requests a transfer with the bits of features. */
    Forger hello(final int features) throws Exception {
        return open(_ -> {}).request(features);
    }

    Forger open(final Consumer<OpenRequestEncoder> change) throws Exception {
        final OpenRequestEncoder request = control.begin(new OpenRequestEncoder())
                .protocol(TransferProtocol.PROTOCOL.schemaId())
                .lowestVersion(TransferProtocol.PROTOCOL.version())
                .highestVersion(TransferProtocol.PROTOCOL.version())
                .sessionId(controlPublication.sessionId())
                .replyStreamId(replyStreamId)
                .replyPort(0)
                .framesStreamId(0)
                .framesPort(0)
                .framesSessionId(frames.sessionId())
                .suite((short) (TestLink.SUITE.toByte() & 0xff));
        change.accept(request);
        return end();
    }

    private Forger request(final int features) throws Exception {
        control.begin(new TransferRequestEncoder())
                .sourceKind(SourceKind.DIRECTORY)
                .overwrites(BooleanType.F)
                .mode(0755)
                .features(features)
                .putSource(new byte[32], 0, 32)
                .deleteLimit(Long.MAX_VALUE)
                .putName(bytes("forged"), 0, 6)
                .putPlace(new byte[0], 0, 0);
        return end();
    }

    /** Completes the current message and sends it. */
    Forger end() throws Exception {
        control.end();
        Turns.until(() -> control.flush() == 1, link.receiver);
        return this;
    }

    Forger directory(final byte[] path) throws Exception {
        control.begin(new DirectoryBeginEncoder()).mode(0755).putPath(path, 0, path.length);
        return end();
    }

    Forger directory(final String path) throws Exception {
        return directory(bytes(path));
    }

    Forger directoryEnd(final String path, final Consumer<DirectoryEndEncoder> change) throws Exception {
        final DirectoryEndEncoder message = control.begin(new DirectoryEndEncoder())
                .mode(0755)
                .modifiedSeconds(1)
                .modifiedNanos(2);
        change.accept(message);
        message.putPath(bytes(path), 0, bytes(path).length);
        return end();
    }

    Forger symbolicLink(final String path, final String text) throws Exception {
        control.begin(new SymbolicLinkEncoder())
                .modifiedSeconds(1)
                .modifiedNanos(2)
                .putPath(bytes(path), 0, bytes(path).length)
                .putText(bytes(text), 0, bytes(text).length);
        return end();
    }

    Forger fileBegin(final byte[] path, final long length) throws Exception {
        return fileBegin(path, length, sequence);
    }

    Forger fileBegin(final byte[] path, final long length, final long firstSequence) throws Exception {
        fileHash.begin(length);
        control.begin(new FileBeginEncoder())
                .length(length)
                .firstSequence(firstSequence)
                .putPath(path, 0, path.length);
        return end();
    }

    /** Sends frames that are filled with one byte. The last one has the remaining length. */
    Forger frames(final byte content, final long length) throws Exception {
        for (long position = 0; position < length; position += FRAME) {
            frame(content, (int) Math.min(FRAME, length - position), sequence);
            sequence++;
        }
        return this;
    }

    void frame(final byte content, final int payloadLength, final long frameSequence) throws Exception {
        sealed.setMemory(SealedFrameLayout.FRAME_OFFSET, payloadLength, content);
        seal(payloadLength, frameSequence);
    }

    /** Sends a frame of 12,288 bytes from an address. */
    Forger frame(final long frame) throws Exception {
        OffHeap.copy(frame, sealed.addressOffset() + SealedFrameLayout.FRAME_OFFSET, FRAME);
        seal(FRAME, sequence++);
        return this;
    }

    private void seal(final int payloadLength, final long frameSequence) throws Exception {
        final long address = sealed.addressOffset();
        sealer.seal(address, SealedFrameLayout.LENGTH, 1, frameSequence, new int[] {payloadLength});
        final long receipt = address + SealedFrameLayout.RECEIPT_OFFSET;
        chain.append(receipt, ReceiptLayout.LENGTH, 1);
        fileHash.add(receipt + ReceiptLayout.DIGEST_OFFSET, ReceiptLayout.LENGTH, 1);
        Turns.until(() -> frames.offer(sealed) > 0, link.receiver);
    }

    Forger fileEnd(final long length, final Consumer<FileEndEncoder> change) throws Exception {
        final byte[] hash = new byte[FrameKernels.DIGEST_LENGTH];
        fileHash.end(hash);
        final FileEndEncoder message = control.begin(new FileEndEncoder())
                .length(length)
                .mode(0644)
                .modifiedSeconds(1_000_000_000)
                .modifiedNanos(123_456_789)
                .putHash(hash, 0, hash.length);
        change.accept(message);
        fileCount++;
        byteCount += length;
        return end();
    }

    Forger file(final String path, final byte content, final int length) throws Exception {
        return fileBegin(bytes(path), length).frames(content, length).fileEnd(length, message -> {});
    }

    Forger transferEnd(final Consumer<TransferEndEncoder> change) throws Exception {
        final TransferEndEncoder message = control.begin(new TransferEndEncoder())
                .frameCount(sequence)
                .fileCount(fileCount)
                .byteCount(byteCount)
                .putChainHead(chain.head(), 0, FrameKernels.DIGEST_LENGTH);
        change.accept(message);
        return end();
    }

    /** Offers digests, or any bytes. */
    Forger offer(final byte[] digests) throws Exception {
        control.begin(new OfferEncoder()).putDigests(digests, 0, digests.length);
        return end();
    }

    Forger offer(final Digest... addresses) throws Exception {
        final byte[] digests = new byte[addresses.length * FrameKernels.DIGEST_LENGTH];
        for (int i = 0; i < addresses.length; i++) {
            addresses[i].write(digests, i * FrameKernels.DIGEST_LENGTH);
        }
        offeredCount += addresses.length;
        return offer(digests);
    }

    Forger objectEnd(final Digest root) throws Exception {
        return objectEnd(root, message -> {});
    }

    Forger objectEnd(final Digest root, final Consumer<ObjectEndEncoder> change) throws Exception {
        final byte[] address = new byte[FrameKernels.DIGEST_LENGTH];
        root.write(address, 0);
        final ObjectEndEncoder message = control.begin(new ObjectEndEncoder())
                .putRoot(address, 0, address.length)
                .offeredCount(offeredCount)
                .frameCount(sequence)
                .fileCount(1)
                .byteCount(2)
                .putChainHead(chain.head(), 0, FrameKernels.DIGEST_LENGTH);
        change.accept(message);
        return end();
    }

    /** Returns the receiver's final reply: {@code complete}, or the reason for its refusal. */
    String answer() throws Exception {
        Turns.until(() -> poll() && !answers.isEmpty(), link.receiver);
        return answers.getLast();
    }

    /** Waits until the receiver has accepted the transfer. */
    Forger welcome() throws Exception {
        Turns.until(() -> poll() && isWelcome, link.receiver);
        return this;
    }

    private boolean poll() {
        if (reader == null && replies.imageCount() > 0) {
            reader = new ControlReader(replies.imageAtIndex(0), kernels, this);
        }
        return reader != null && reader.poll(1) >= 0;
    }

    @Override
    public boolean isReadyFor(final MessageHeaderDecoder header) {
        return true;
    }

    @Override
    public void onMessage(final MessageHeaderDecoder header, final DirectBuffer buffer, final int offset) {
        if (header.schemaId() == FailureDecoder.SCHEMA_ID) {
            if (header.templateId() == FailureDecoder.TEMPLATE_ID) {
                final FailureDecoder failure =
                        new FailureDecoder().wrap(buffer, offset, header.blockLength(), header.version());
                final byte[] text = new byte[failure.textLength()];
                failure.getText(text, 0, text.length);
                answers.add(new String(text, StandardCharsets.UTF_8));
            }
            return;
        }
        switch (header.templateId()) {
            case TransferReplyDecoder.TEMPLATE_ID -> isWelcome = true;
            case OfferReplyDecoder.TEMPLATE_ID -> {
                final OfferReplyDecoder message =
                        new OfferReplyDecoder().wrap(buffer, offset, header.blockLength(), header.version());
                answeredCount += message.count();
            }
            case CompleteDecoder.TEMPLATE_ID -> answers.add("complete");
            default -> throw new AssertionError("reply " + header.templateId());
        }
    }

    /** Sends bytes that are no valid message, with or without a correct running digest. */
    Forger raw(final byte[] bytes) throws Exception {
        final UnsafeBuffer buffer = new UnsafeBuffer(bytes);
        Turns.until(() -> controlPublication.offer(buffer) > 0, link.receiver);
        return this;
    }

    static byte[] bytes(final String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    @Override
    public void close() {
        CloseHelper.closeAll(frames, control, replies);
    }
}
