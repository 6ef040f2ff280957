package io.venation.ledger;

import io.venation.frame.LatticeFrame;
import io.venation.internal.codec.ledger.CommandBatchEncoder;
import io.venation.internal.codec.ledger.MessageHeaderEncoder;
import io.venation.ledger.internal.LogCommand;
import io.venation.seal.ResultCode;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;

/**
 * Orders commands and applies each of them once, to a state that several nodes keep. All nodes see the same order and the
 * same results.
 *
 * <p>One thread, on which the outcomes arrive too, unless the implementation documents something else.
 */
public interface Ledger {
    /** Longest command in bytes. It fills a frame. */
    int COMMAND_LIMIT = LatticeFrame.LENGTH
            - MessageHeaderEncoder.ENCODED_LENGTH
            - CommandBatchEncoder.BLOCK_LENGTH
            - CommandBatchEncoder.CommandsEncoder.HEADER_SIZE
            - LogCommand.Command.OVERHEAD;

    /** Result of {@link #submit}: too many commands wait for their outcomes. Nothing was submitted. Retry after an outcome. */
    long BACK_PRESSURED = ResultCode.BACK_PRESSURED;

    /**
     * Submits a command.
     *
     * @param command     contains the command. It is copied.
     * @param offset      of the first byte.
     * @param length      in bytes, 0..{@link #COMMAND_LIMIT}.
     * @param withReceipt whether the outcome must contain a receipt. This takes some milliseconds more.
     * @param then        receives the outcome, once.
     * @return the number of commands submitted before, or {@link #BACK_PRESSURED}.
     * @throws IllegalArgumentException if the command is too long.
     */
    long submit(DirectBuffer command, int offset, int length, boolean withReceipt, Consumer<Outcome> then);
}
