package io.venation.ledger.internal;

import io.venation.internal.codec.ledger.AnswerCode;
import io.venation.internal.codec.ledger.AnswerDecoder;
import io.venation.internal.codec.ledger.AnswerEncoder;
import io.venation.internal.codec.ledger.MessageHeaderDecoder;
import io.venation.internal.codec.ledger.MessageHeaderEncoder;
import io.venation.ledger.Outcome;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Answers a frame of commands. The member that leads sends it to the client.
 *
 * @param code     what has happened.
 * @param client   id of the client; 0 if the frame had none.
 * @param first    number of the first command with an outcome. If the members refuse a {@link LogCommand.Candidate}, the next
 *                 attempt.
 * @param outcomes of successive commands, without receipts.
 */
public record Answer(Code code, long client, long first, List<Outcome> outcomes) {
    /** Results of a frame. All except {@link #APPLIED} leave the state as it was. */
    public enum Code {
        /** The commands were applied now or earlier. */
        APPLIED,
        /** An earlier command is missing, or another command had the same number. The client sends all again, in order. */
        OUT_OF_ORDER,
        /** The client has expired. */
        UNKNOWN_CLIENT,
        /** The epoch has not begun. The client tries again. */
        NOT_STARTED,
        /** The epoch has ended. The client continues with the members of the next one. */
        CLOSED,
        /** The frame does not match its receipt, or is malformed. Or no member has signed a change of the members. */
        DAMAGED,
        /**
         * This member lacks the state with which the epoch begins. The host fetches it and applies the same entry again. It
         * never sends this code.
         */
        STATE_MISSING
    }

    /** Longest encoded answer in bytes. */
    public static final int LENGTH_LIMIT = 12_288;

    /** Bytes of an outcome in addition to its result. */
    static final int OVERHEAD =
            AnswerEncoder.OutcomesEncoder.sbeBlockLength() + AnswerEncoder.OutcomesEncoder.resultHeaderLength();

    /** Copies the outcomes. */
    public Answer {
        outcomes = List.copyOf(outcomes);
    }

    static List<Answer> of(final Code code, final long client) {
        return List.of(new Answer(code, client, 0, List.of()));
    }

    /** Answers successive commands. Makes several answers if one would be too long. */
    static List<Answer> of(final long client, final long first, final List<Outcome> outcomes) {
        final List<Answer> answers = new ArrayList<>();
        int from = 0;
        int length = AnswerEncoder.BLOCK_LENGTH + 2 * Long.BYTES;
        for (int i = 0; i < outcomes.size(); i++) {
            final int added = OVERHEAD + outcomes.get(i).result().length;
            if (length + added > LENGTH_LIMIT) {
                answers.add(new Answer(Code.APPLIED, client, first + from, outcomes.subList(from, i)));
                from = i;
                length = AnswerEncoder.BLOCK_LENGTH + 2 * Long.BYTES;
            }
            length += added;
        }
        answers.add(new Answer(Code.APPLIED, client, first + from, outcomes.subList(from, outcomes.size())));
        return answers;
    }

    /** Returns the mean bytes of an encoded outcome. */
    int meanOutcomeLength() {
        int resultBytes = 0;
        for (final Outcome outcome : outcomes) {
            resultBytes += outcome.result().length;
        }
        return OVERHEAD + resultBytes / Math.max(1, outcomes.size());
    }

    /**
     * Encodes the answer.
     *
     * @param buffer receives the answer.
     * @param offset of the first byte.
     * @return length in bytes, at most {@link #LENGTH_LIMIT}.
     */
    public int encode(final MutableDirectBuffer buffer, final int offset) {
        final AnswerEncoder encoder = new AnswerEncoder()
                .wrapAndApplyHeader(buffer, offset, new MessageHeaderEncoder())
                .code(AnswerCode.valueOf(code.name()))
                .client(client)
                .first(first);
        final AnswerEncoder.OutcomesEncoder group = encoder.outcomesCount(outcomes.size());
        for (final Outcome outcome : outcomes) {
            group.next()
                    .height(outcome.height())
                    .index(outcome.index())
                    .putResult(outcome.result(), 0, outcome.result().length);
        }
        return encoder.limit() - offset;
    }

    /**
     * Decodes an answer.
     *
     * @param buffer contains the answer.
     * @param offset of the first byte.
     * @param length in bytes.
     * @return the answer.
     * @throws IllegalArgumentException if the bytes are not an answer.
     */
    public static Answer decode(final DirectBuffer buffer, final int offset, final int length) {
        try {
            final AnswerDecoder decoder = new AnswerDecoder()
                    .wrapAndApplyHeader(new UnsafeBuffer(buffer, offset, length), 0, new MessageHeaderDecoder());
            final Code code = Code.valueOf(decoder.code().name());
            final List<Outcome> outcomes = new ArrayList<>();
            for (final AnswerDecoder.OutcomesDecoder each : decoder.outcomes()) {
                final long height = each.height();
                final int index = each.index();
                final byte[] result = new byte[each.resultLength()];
                each.getResult(result, 0, result.length);
                outcomes.add(new Outcome(height, index, result, null));
            }
            return new Answer(code, decoder.client(), decoder.first(), outcomes);
        } catch (final IndexOutOfBoundsException | IllegalStateException e) {
            throw new IllegalArgumentException("the bytes are no answer", e);
        }
    }
}
