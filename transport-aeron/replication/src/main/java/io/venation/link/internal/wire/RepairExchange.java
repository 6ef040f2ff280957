package io.venation.link.internal.wire;

import io.venation.frame.internal.OffHeap;
import io.venation.frame.internal.SealedFrameLayout;
import io.venation.hashing.FrameKernels;
import io.venation.internal.codec.link.RepairPartDecoder;
import io.venation.internal.codec.link.RepairPartEncoder;
import io.venation.internal.codec.link.RepairRequestDecoder;
import io.venation.internal.codec.link.RepairRequestEncoder;
import io.venation.internal.codec.session.FailureCode;
import io.venation.internal.codec.session.MessageHeaderDecoder;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.JournalCheck;
import io.venation.journal.internal.JournalRepair;
import io.venation.journal.internal.LazyMemory;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.session.SessionException;
import io.venation.session.internal.ControlText;
import io.venation.store.internal.SystemError;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongHashSet;
import org.agrona.concurrent.EpochClock;

/**
 * Exchanges damaged frames with the other end of a session. Either end can request them. A sealed frame takes two control
 * messages, because the frame stream has one direction and carries only new frames.
 *
 * <p>One thread: that of the session.
 */
public final class RepairExchange implements AutoCloseable {
    private static final int PART_LENGTH = SealedFrameLayout.LENGTH / 2;

    private static final int RETRY_BEATS = 10;
    private static final int LOGGED_RUN = 10;

    private final Lane lane;
    private final JournalControl control;
    private final JournalRepair repair;
    private final JournalCheck check;
    private final Consumer<String> log;
    private final byte[] part = new byte[PART_LENGTH];
    private final byte[] chainHead = new byte[ReceiptLayout.DIGEST_LENGTH];
    private final LazyMemory frame = new LazyMemory(SealedFrameLayout.LENGTH);

    /** The frame that the other end has requested, or {@link JournalControl#NOT_DAMAGED}. */
    private long wanted = JournalControl.NOT_DAMAGED;

    private int sentLength;
    private long beatCount;

    /** The frame that this end has requested, until the answer arrives. */
    private long requested = JournalControl.NOT_DAMAGED;

    /** First sequences of the segments that the other end cannot repair. It gets another attempt after {@link #RETRY_BEATS}. */
    private final LongHashSet hopeless = new LongHashSet();

    /** The same for all attempts, so that the log names each segment once. */
    private final LongHashSet logged = new LongHashSet();

    /** End of the frames that the other end can send. */
    private long peerEnd;

    /** The frame of the last answer. */
    private long answered;

    public RepairExchange(
            final Lane lane,
            final Path directory,
            final JournalControl control,
            final FrameKernels kernels,
            final EpochClock clock,
            final Consumer<String> log) {
        this.lane = lane;
        this.control = control;
        this.log = log;
        repair = new JournalRepair(directory, control, kernels, clock, UUID::randomUUID);
        check = repair.check;
    }

    /** Returns whether a message was one of this exchange. */
    public boolean onMessage(final MessageHeaderDecoder header, final DirectBuffer buffer, final int offset)
            throws IOException {
        switch (header.templateId()) {
            case RepairRequestDecoder.TEMPLATE_ID -> {
                wanted = new RepairRequestDecoder()
                        .wrap(buffer, offset, header.blockLength(), header.version())
                        .sequence();
                if (wanted < 0) {
                    throw new SessionException(FailureCode.PROTOCOL_VIOLATION, "a position is out of range");
                }
                sentLength = 0;
                return true;
            }
            case RepairPartDecoder.TEMPLATE_ID -> {
                onPart(new RepairPartDecoder().wrap(buffer, offset, header.blockLength(), header.version()));
                return true;
            }
            default -> {
                return false;
            }
        }
    }

    private void onPart(final RepairPartDecoder message) throws IOException {
        final long sequence = message.sequence();
        final long partOffset = message.partOffset();
        final int length = message.contentLength();
        if (requested == JournalControl.NOT_DAMAGED
                || sequence != requested
                || partOffset % PART_LENGTH != 0
                || partOffset >= SealedFrameLayout.LENGTH) {
            return;
        }
        if (sequence < control.first() || sequence >= control.durable()) { // it is deleted, or comes as a new frame
            requested = JournalControl.NOT_DAMAGED;
            giveUp(sequence);
            return;
        }
        if (length == 0) {
            logOnce(sequence, "is damaged or missing, also at " + lane.channel().peer());
        } else {
            OffHeap.put(
                    frame.address() + partOffset,
                    ControlText.bytes(length, PART_LENGTH, message::getContent),
                    0,
                    length);
            if (partOffset == 0) {
                return;
            }
        }
        requested = JournalControl.NOT_DAMAGED;
        answered = sequence;
        message.getChainHead(chainHead, 0, chainHead.length);
        try {
            onResult(repair.onFrame(sequence, length == 0 ? 0 : frame.address(), Digest.read(chainHead, 0)));
        } catch (final IOException e) {
            if (!SystemError.isDiskFull(e)) {
                throw e;
            }
            logOnce(sequence, "is damaged, and its repair needs space for one more segment. Free some space");
            giveUp(sequence);
        }
    }

    private void onResult(final JournalRepair.Result result) {
        switch (result) {
            case JournalRepair.Pending _ -> {}
            case JournalRepair.Repaired(List<Long> sequences) -> {
                logRepair(sequences);
                if (!sequences.isEmpty()) {
                    hopeless.clear(); // it can prove its neighbour
                }
            }
            case JournalRepair.Lacking _ -> hopeless.add(control.header().segmentOf(answered));
            case JournalRepair.Refused _ -> {
                logOnce(
                        answered,
                        "is damaged, and the frames of " + lane.channel().peer() + " do not fit into this journal");
                giveUp(answered);
            }
        }
    }

    private void giveUp(final long sequence) {
        repair.leave();
        hopeless.add(control.header().segmentOf(sequence));
    }

    private void logOnce(final long sequence, final String problem) {
        if (logged.add(control.header().segmentOf(sequence))) {
            log.accept("frame " + sequence + " " + problem);
        }
    }

    /** Names only the first frames, because a lost segment has thousands. */
    private void logRepair(final List<Long> sequences) {
        for (int i = 0; i < Math.min(LOGGED_RUN, sequences.size()); i++) {
            log.accept("frame " + sequences.get(i) + " was damaged, repaired from "
                    + lane.channel().peer()
                    + (i + 1 == LOGGED_RUN ? ". The log omits the frames that follow it in this segment" : ""));
        }
    }

    /**
     * Finds out whether the history before a frame cannot be compared, because a frame is damaged here. Requests it from the
     * other end then.
     */
    public boolean findsDamage(final long next) throws IOException {
        final long first = Math.max(control.first(), control.header().segmentOf(next - 1));
        final long damaged = check.findDamage(first);
        if (damaged == JournalControl.NOT_DAMAGED || damaged >= next) {
            return false;
        }
        repair.prefer(damaged);
        return true;
    }

    /**
     * Finds out whether damage separates some frames of a range from its end, and requests the damaged frame then. An equal chain head at
     * the end would not prove those frames: after a rollback, the frames beyond the damage can belong to another history.
     */
    public boolean findsBreak(final long from, final long next) throws IOException {
        final int length = control.header().segmentFrames();
        boolean hasFrames = false;
        for (long end = control.header().segmentOf(from) + length; end <= next; end += length) {
            hasFrames = hasFrames || check.find(Math.max(from, end - length)) != 0;
            if (hasFrames && (check.find(end - 1) == 0 || !check.isChained(end - length)) && findsDamage(end)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether only the receipt chain shows that a segment is damaged. A sink would accept each of its frames. */
    public boolean hasChangedLength(final long first) throws IOException {
        return !check.isChained(first) && check.nextDamaged(first) == JournalControl.NOT_DAMAGED;
    }

    /** Returns whether a frame is damaged, while the other end still repairs earlier ones. */
    public boolean delays(final long sequence) throws IOException {
        return isBusy() && check.find(sequence) == 0;
    }

    private boolean canRequest(final long sequence) {
        return sequence != JournalControl.NOT_DAMAGED
                && sequence < peerEnd
                && !hopeless.contains(control.header().segmentOf(sequence));
    }

    /** Returns whether a repair with the other end is advancing. */
    public boolean isBusy() {
        return requested != JournalControl.NOT_DAMAGED || repair.isSubmitted() || canRequest(repair.wanted());
    }

    /** Allows new requests for frames that the other end has lacked, and returns whether it has. The sites can have changed meanwhile. */
    public boolean onBeat() {
        final boolean isDue = ++beatCount % RETRY_BEATS == 0;
        if (isDue) {
            hopeless.clear();
        }
        return isDue;
    }

    /** Sets the end of the frames that the other end can send, and of those that count without a proof if none is possible. */
    public void peer(final long end, final long endOfTrusted) {
        peerEnd = end;
        repair.otherSite(end, endOfTrusted);
    }

    /** Sends one message if there is something to repair. Returns the work done. */
    public int doWork() throws IOException {
        if (wanted != JournalControl.NOT_DAMAGED) {
            return lane.canSend() ? sendPart() : 0;
        }
        if (requested != JournalControl.NOT_DAMAGED) {
            return 0;
        }
        if (repair.isSubmitted()) {
            onResult(repair.poll());
            return repair.isSubmitted() ? 0 : 1;
        }
        final long damaged = repair.wanted();
        if (!canRequest(damaged)) {
            repair.leave();
            return 0;
        }
        if (!lane.canSend()) {
            return 0;
        }
        requested = damaged;
        lane.begin(new RepairRequestEncoder()).sequence(damaged);
        lane.send();
        return 1;
    }

    private int sendPart() throws IOException {
        check.chainHead(wanted).write(chainHead, 0);
        final long found = check.find(wanted);
        final int length = found == 0 ? 0 : PART_LENGTH;
        if (found != 0) {
            OffHeap.get(found + sentLength, part, 0, length);
        }
        lane.begin(new RepairPartEncoder())
                .sequence(wanted)
                .partOffset(sentLength)
                .putChainHead(chainHead, 0, chainHead.length)
                .putContent(part, 0, length);
        lane.send();
        sentLength += PART_LENGTH;
        if (length == 0 || sentLength == SealedFrameLayout.LENGTH) {
            wanted = JournalControl.NOT_DAMAGED;
        }
        return 1;
    }

    /** Releases the files. */
    @Override
    public void close() {
        repair.close();
        frame.free();
    }
}
