package io.venation.link.internal.wire;

import io.venation.frame.internal.PrintableText;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.Fields;
import io.venation.journal.internal.Lineage;
import io.venation.journal.internal.PeerStatus;
import io.venation.journal.internal.SegmentHeader;
import io.venation.journal.internal.StreamEpoch;
import io.venation.receipt.Digest;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;

/**
 * Describes a stream at one site to its peers. It contains a state and no event, so a lost connection or a restart loses no step.
 *
 * @param site    the name that the site gives itself. With keys, the name of its node counts instead.
 * @param kind    what the site has.
 * @param rewinds whether it would give its epoch up in a conflict.
 * @param journal null unless the kind is {@link Kind#JOURNAL}.
 * @param request id of the epoch for which the site asks the original, or null.
 * @param refused id of a request that this original refuses, or null.
 * @param refusal the reason, or an empty text.
 * @param inquiry the questions of promotions.
 */
public record Report(
        String site,
        Kind kind,
        boolean rewinds,
        Journal journal,
        UUID request,
        UUID refused,
        String refusal,
        Inquiry inquiry) {
    /**
     * Lets a site tell a new report from one that was sent before its question.
     *
     * @param question a random number, new for each promotion and before each gap; 0 before the first.
     * @param answered the questions that this site had received when it made the report.
     * @param fault    the error that has ended its last decision, or why it cannot continue as the original; otherwise an empty text.
     * @param arbiter  an odd hash of the key at its arbiter; without one, an even number if its streams move together, and otherwise 0.
     * @param generation the highest that it has stored for the stream; 0 until the arbiter has recorded that, and without an arbiter.
     */
    public record Inquiry(long question, List<Long> answered, String fault, int arbiter, long generation) {
        /** Begins each fault that is not the error of a decision. */
        public static final String OBSTACLE = "cannot continue, because ";

        private static final int FAULT_LIMIT = 200;
        static final Inquiry NONE = new Inquiry(0, List.of(), "", 0, 0);

        public Inquiry {
            answered = answered.stream()
                    .filter(id -> id != 0)
                    .distinct()
                    .limit(JournalControl.PEER_LIMIT)
                    .toList();
            fault = PrintableText.of(fault.substring(0, Math.min(fault.length(), FAULT_LIMIT)));
        }

        public boolean hasArbiter() {
            return (arbiter & 1) == 1;
        }

        private void write(final DataOutput out) throws IOException {
            out.writeLong(question);
            out.writeByte(answered.size());
            for (final long id : answered) {
                out.writeLong(id);
            }
            out.writeUTF(fault);
            out.writeInt(arbiter);
            out.writeLong(generation);
        }

        private static Inquiry read(final DataInput in) throws IOException {
            final long question = in.readLong();
            final List<Long> answered = new ArrayList<>();
            for (int count = in.readUnsignedByte(); count > 0; count--) {
                answered.add(in.readLong());
            }
            return new Inquiry(
                    question, answered, in.readUTF(), in.readInt(), Fields.readCount(in, Long.MAX_VALUE / 2));
        }
    }

    /** What a site has. The order is that of the codes in the message. */
    public enum Kind {
        JOURNAL,
        /** The site lacks the stream. */
        NOTHING,
        /** The site lacks the stream, and wants to create it. */
        CREATING,
        /** The site cannot open its journal, or the peer may not read it. */
        UNKNOWN
    }

    /**
     * Describes a journal.
     *
     * @param isFenced     whether the site knows a later epoch.
     * @param durable      end of its durable frames.
     * @param messageCount messages in them, or -1.
     * @param grant        the epoch that the site has granted to a successor, or null.
     * @param first        its first kept frame.
     * @param chainHead    after its durable frames; {@link SegmentHeader#NO_HEAD} if it is unknown.
     */
    public record Journal(
            UUID streamId,
            Lineage lineage,
            boolean isCopy,
            boolean isFenced,
            long durable,
            long messageCount,
            StreamEpoch grant,
            long first,
            Digest chainHead,
            SiteFacts site) {
        /** Returns whether the site is the original, as far as it knows. */
        public boolean isOriginal() {
            return !isCopy && !isFenced;
        }
    }

    /** Returns the report of a site without a journal. */
    public static Report of(final String site, final Kind kind) {
        return new Report(site, kind, false, null, null, null, "", Inquiry.NONE);
    }

    @SuppressWarnings("EnumOrdinal") // the order is part of the protocol
    void write(final DataOutput out) throws IOException {
        out.writeUTF(site);
        out.writeByte(kind.ordinal());
        out.writeBoolean(rewinds);
        if (kind == Kind.JOURNAL) {
            Fields.writeId(out, journal.streamId());
            journal.lineage().write(out);
            out.writeBoolean(journal.isCopy());
            out.writeBoolean(journal.isFenced());
            out.writeLong(journal.durable());
            out.writeLong(journal.messageCount());
            if (Fields.writePresence(out, journal.grant())) {
                journal.grant().write(out);
            }
            out.writeLong(journal.first());
            out.write(journal.chainHead().toBytes());
            journal.site().write(out);
        }
        for (final UUID id : Arrays.asList(request, refused)) {
            if (Fields.writePresence(out, id)) {
                Fields.writeId(out, id);
            }
        }
        out.writeUTF(refusal);
        inquiry.write(out);
    }

    @SuppressWarnings("EnumOrdinal") // the order is part of the protocol
    static Report read(final DataInput in) throws IOException {
        final String site = in.readUTF();
        final Kind kind = Kind.values()[Math.min(in.readUnsignedByte(), Kind.UNKNOWN.ordinal())];
        final boolean rewinds = in.readBoolean();
        final Journal journal = kind != Kind.JOURNAL
                ? null
                : new Journal(
                        Fields.readId(in),
                        Lineage.read(in),
                        in.readBoolean(),
                        in.readBoolean(),
                        Fields.readCount(in, Fields.SEQUENCE_LIMIT),
                        Math.max(PeerStatus.UNKNOWN, in.readLong()),
                        in.readBoolean() ? StreamEpoch.read(in) : null,
                        Fields.readCount(in, Fields.SEQUENCE_LIMIT),
                        Fields.readDigest(in),
                        SiteFacts.read(in));
        return new Report(
                site,
                kind,
                rewinds,
                journal,
                in.readBoolean() ? Fields.readId(in) : null,
                in.readBoolean() ? Fields.readId(in) : null,
                PrintableText.of(in.readUTF()),
                Inquiry.read(in));
    }
}
