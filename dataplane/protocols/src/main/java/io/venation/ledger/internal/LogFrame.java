package io.venation.ledger.internal;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.FrameKernels;
import io.venation.internal.codec.ledger.AccusationDecoder;
import io.venation.internal.codec.ledger.AccusationEncoder;
import io.venation.internal.codec.ledger.BooleanType;
import io.venation.internal.codec.ledger.CandidateDecoder;
import io.venation.internal.codec.ledger.CandidateEncoder;
import io.venation.internal.codec.ledger.CloseDecoder;
import io.venation.internal.codec.ledger.CloseEncoder;
import io.venation.internal.codec.ledger.CommandBatchDecoder;
import io.venation.internal.codec.ledger.CommandBatchEncoder;
import io.venation.internal.codec.ledger.MessageHeaderDecoder;
import io.venation.internal.codec.ledger.MessageHeaderEncoder;
import io.venation.internal.codec.ledger.RegisterDecoder;
import io.venation.internal.codec.ledger.RegisterEncoder;
import io.venation.internal.codec.ledger.StartDecoder;
import io.venation.internal.codec.ledger.StartEncoder;
import io.venation.internal.codec.ledger.TickDecoder;
import io.venation.internal.codec.ledger.TickEncoder;
import io.venation.ledger.Epoch;
import io.venation.ledger.EpochProof;
import io.venation.node.Signature;
import io.venation.node.internal.NodeTypes;
import io.venation.receipt.Digest;
import io.venation.receipt.Suite;
import io.venation.receipt.internal.ReceiptIds;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.seal.FrameVerifier;
import io.venation.seal.internal.FrameSealer;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.sbe.MessageEncoderFlyweight;

/**
 * Seals frames of commands, and verifies them. An entry of the log contains the receipt and the payload of a frame, but not
 * the zeroes behind the payload.
 *
 * <pre>
 *   LogCommand ─► seal ─► entry: receipt 128, payload 1..12,288 ─► log ─► read ─► LogCommand
 * </pre>
 *
 * <p>One thread: the one that owns the kernels.
 */
public final class LogFrame {
    private static final int ENTRY_LIMIT = ReceiptLayout.LENGTH + LatticeFrame.LENGTH;
    private static final int CLOSE_LENGTH = MessageHeaderDecoder.ENCODED_LENGTH + CloseDecoder.BLOCK_LENGTH;

    private final FrameSealer sealer;
    private final FrameVerifier verifier;
    private final ReceiptIds receiptIds;
    private final MemorySegment memory = Arena.ofAuto().allocate(SealedFrameLayout.LENGTH, 64);
    private final long address = memory.address();
    private final UnsafeBuffer entry = new UnsafeBuffer(address + SealedFrameLayout.RECEIPT_OFFSET, ENTRY_LIMIT);
    private final UnsafeBuffer payload =
            new UnsafeBuffer(address + SealedFrameLayout.FRAME_OFFSET, LatticeFrame.LENGTH);
    private final int[] payloadLength = new int[1];

    /**
     * Creates an object without a frame.
     *
     * @param kernels of the calling thread.
     */
    public LogFrame(final FrameKernels kernels) {
        sealer = new FrameSealer(kernels, Suite.DEFAULT, false);
        verifier = new FrameVerifier(kernels, Suite.DEFAULT);
        receiptIds = new ReceiptIds(kernels);
        sealer.seal(address, SealedFrameLayout.LENGTH, 1, 0, payloadLength); // writes the envelope
    }

    /**
     * Makes an entry of the log. {@link #entry} then contains it.
     *
     * @param command the content of the frame.
     * @return length of the entry in bytes.
     * @throws IndexOutOfBoundsException if the commands do not fit into a frame.
     */
    public int seal(final LogCommand command) {
        payloadLength[0] = encode(command).limit();
        sealer.seal(address, SealedFrameLayout.LENGTH, 1, 0, payloadLength);
        Reference.reachabilityFence(memory);
        return ReceiptLayout.LENGTH + payloadLength[0];
    }

    /** Returns the last entry, from index 0. It is valid until the next call of {@link #seal} or {@link #read}. */
    public DirectBuffer entry() {
        return entry;
    }

    private MessageEncoderFlyweight encode(final LogCommand command) {
        final MessageHeaderEncoder header = new MessageHeaderEncoder();
        return switch (command) {
            case final LogCommand.Batch batch -> {
                final CommandBatchEncoder encoder = new CommandBatchEncoder()
                        .wrapAndApplyHeader(payload, 0, header)
                        .client(batch.client())
                        .first(batch.first())
                        .answered(batch.answered());
                NodeTypes.put(encoder.token(), batch.token());
                final CommandBatchEncoder.CommandsEncoder group =
                        encoder.commandsCount(batch.commands().size());
                for (final LogCommand.Command each : batch.commands()) {
                    group.next()
                            .withReceipt(each.withReceipt() ? BooleanType.T : BooleanType.F)
                            .putCommand(each.data(), 0, each.data().length);
                }
                yield encoder;
            }
            case final LogCommand.Register registration -> {
                final RegisterEncoder encoder = new RegisterEncoder().wrapAndApplyHeader(payload, 0, header);
                NodeTypes.put(encoder.tokenHash(), registration.tokenHash());
                yield encoder;
            }
            case final LogCommand.Candidate candidate -> {
                final byte[] epoch = candidate.next().toBytes();
                final CandidateEncoder encoder = new CandidateEncoder().wrapAndApplyHeader(payload, 0, header);
                NodeTypes.put(encoder.signature(), candidate.signature());
                yield encoder.timeMs(candidate.timeMs()).putEpoch(epoch, 0, epoch.length);
            }
            case LogCommand.Accusation(final byte[] evidence) ->
                new AccusationEncoder()
                        .wrapAndApplyHeader(payload, 0, header)
                        .putEvidence(evidence, 0, evidence.length);
            case LogCommand.Tick() -> new TickEncoder().wrapAndApplyHeader(payload, 0, header);
            case final LogCommand.Close close -> {
                final CloseEncoder encoder = new CloseEncoder()
                        .wrapAndApplyHeader(payload, 0, header)
                        .attempt(close.attempt());
                NodeTypes.put(encoder.signature(), close.signature());
                yield encoder;
            }
            case final LogCommand.Start start -> {
                final byte[] proof = start.proof().toBytes();
                yield new StartEncoder().wrapAndApplyHeader(payload, 0, header).putProof(proof, 0, proof.length);
            }
        };
    }

    /**
     * Verifies an entry of the log and decodes it.
     *
     * @param buffer contains the entry.
     * @param offset of the first byte.
     * @param length in bytes.
     * @return the content of the frame.
     * @throws IllegalArgumentException if the receipt does not match the payload, or the payload is malformed.
     */
    public LogCommand read(final DirectBuffer buffer, final int offset, final int length) {
        if (length < ReceiptLayout.LENGTH || length > ENTRY_LIMIT) {
            throw new IllegalArgumentException(
                    "length=" + length + " not in " + ReceiptLayout.LENGTH + ".." + ENTRY_LIMIT);
        }
        entry.putBytes(0, buffer, offset, length);
        payloadLength[0] = length - ReceiptLayout.LENGTH;
        OffHeap.zero(
                address + SealedFrameLayout.FRAME_OFFSET + payloadLength[0], LatticeFrame.LENGTH - payloadLength[0]);
        final boolean isValid =
                verifier.verify(address, SealedFrameLayout.LENGTH, 1, FrameVerifier.ANY_SEQUENCE, false) == 1
                        && verifier.payloadLength(0) == payloadLength[0];
        Reference.reachabilityFence(memory);
        if (!isValid) {
            throw new IllegalArgumentException("the payload does not match its receipt");
        }
        try {
            return decode(new UnsafeBuffer(payload, 0, payloadLength[0]));
        } catch (final IndexOutOfBoundsException e) {
            throw new IllegalArgumentException("the payload is cut off", e);
        }
    }

    private static LogCommand decode(final DirectBuffer from) {
        final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(from, 0);
        if (header.schemaId() != MessageHeaderDecoder.SCHEMA_ID) {
            throw new IllegalArgumentException("schemaId=" + header.schemaId() + ": is not that of the ledger");
        }
        return switch (header.templateId()) {
            case CommandBatchDecoder.TEMPLATE_ID -> {
                final CommandBatchDecoder batch = new CommandBatchDecoder().wrapAndApplyHeader(from, 0, header);
                final List<LogCommand.Command> commands = new ArrayList<>();
                for (final CommandBatchDecoder.CommandsDecoder each : batch.commands()) {
                    final boolean withReceipt = each.withReceipt() == BooleanType.T;
                    final byte[] data = new byte[each.commandLength()];
                    each.getCommand(data, 0, data.length);
                    commands.add(new LogCommand.Command(data, withReceipt));
                }
                yield new LogCommand.Batch(
                        batch.client(), NodeTypes.digest(batch.token()), batch.first(), batch.answered(), commands);
            }
            case RegisterDecoder.TEMPLATE_ID ->
                new LogCommand.Register(NodeTypes.digest(new RegisterDecoder()
                        .wrapAndApplyHeader(from, 0, header)
                        .tokenHash()));
            case CandidateDecoder.TEMPLATE_ID -> {
                final CandidateDecoder candidate = new CandidateDecoder().wrapAndApplyHeader(from, 0, header);
                final Signature signature = NodeTypes.signature(candidate.signature());
                final byte[] epoch = new byte[candidate.epochLength()];
                candidate.getEpoch(epoch, 0, epoch.length);
                yield new LogCommand.Candidate(Epoch.parse(epoch), candidate.timeMs(), signature);
            }
            case AccusationDecoder.TEMPLATE_ID -> {
                final AccusationDecoder accusation = new AccusationDecoder().wrapAndApplyHeader(from, 0, header);
                final byte[] evidence = new byte[accusation.evidenceLength()];
                accusation.getEvidence(evidence, 0, evidence.length);
                yield new LogCommand.Accusation(evidence);
            }
            case TickDecoder.TEMPLATE_ID -> new LogCommand.Tick();
            case CloseDecoder.TEMPLATE_ID -> {
                if (from.capacity() > CLOSE_LENGTH) { // its receipt must fit into the frame of a Start
                    throw new IllegalArgumentException("length=" + from.capacity() + ": is too long for a Close");
                }
                final CloseDecoder close = new CloseDecoder().wrapAndApplyHeader(from, 0, header);
                yield new LogCommand.Close(close.attempt(), NodeTypes.signature(close.signature()));
            }
            case StartDecoder.TEMPLATE_ID -> {
                final StartDecoder start = new StartDecoder().wrapAndApplyHeader(from, 0, header);
                final byte[] proof = new byte[start.proofLength()];
                start.getProof(proof, 0, proof.length);
                yield new LogCommand.Start(EpochProof.parse(proof));
            }
            default -> throw new IllegalArgumentException("templateId=" + header.templateId() + ": is unknown");
        };
    }

    /** Returns a copy of the last payload. */
    byte[] payload() {
        final byte[] copy = new byte[payloadLength[0]];
        payload.getBytes(0, copy);
        return copy;
    }

    /** Returns the receipt id of the last frame. */
    Digest receiptId() {
        final Digest id =
                Digest.read(receiptIds.compute(address + SealedFrameLayout.RECEIPT_OFFSET, ReceiptLayout.LENGTH, 1));
        Reference.reachabilityFence(this);
        return id;
    }
}
