package io.venation.cli.internal.command.link;

import io.venation.cli.internal.option.StorageCommand;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.text.Amount;
import io.venation.cli.internal.text.Json;
import io.venation.link.internal.write.MessageWriter;
import io.venation.seal.ResultCode;
import java.io.IOException;
import org.agrona.DirectBuffer;

/** Copies the messages of a source to a journal, for {@code link write}. */
final class MessageWriting extends StreamWriting {
    private final MessageWriter writer;
    private final MessageSource source;
    private final GapReporter gaps;

    MessageWriting(
            final StorageCommand command,
            final MessageWriter writer,
            final MessageSource source,
            final GapReporter gaps) {
        super(command, writer, "messages");
        this.writer = writer;
        this.source = source;
        this.gaps = gaps;
    }

    @Override
    void copy() throws IOException {
        source.copyTo(this);
        gaps.flush(); // if the writer refuses a note even now, that of the next bridge stands for it
    }

    /** Offers a message once. Returns a ticket, or a negative {@link ResultCode} if the caller must offer it again. */
    long offer(final DirectBuffer buffer, final int offset, final int length, final long position) throws IOException {
        final long refusal = gaps.flush();
        final long result = refusal < 0 ? refusal : writer.sender.offer(buffer, offset, length, position);
        if (result > 0) {
            ticket = result;
            count++;
            byteCount += length;
        } else if (result != ResultCode.BACK_PRESSURED) {
            writer.journal.control().requireInPlace();
        }
        return result;
    }

    static CommandFailure interrupted() {
        return new CommandFailure("interrupted: the rest of the input was not written");
    }

    int maxLength() {
        return writer.maxLength;
    }

    /** Skipped messages count too: their writer may have ended before they were replicated. */
    @Override
    boolean hasInput() {
        return count + source.skippedCount() > 0;
    }

    @Override
    String summary() {
        return Amount.of(byteCount) + " in " + Amount.messages(count) + " written, the next has number " + next()
                + source.remark();
    }

    @Override
    String json() {
        record Result(
                long messages,
                long bytes,
                long skipped,
                long next,
                @Json.Inline Record details) {}
        return Json.of(new Result(count, byteCount, source.skippedCount(), next(), source.details()));
    }
}
