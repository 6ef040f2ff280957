package io.venation.cli.internal.command.link;

import io.venation.cli.internal.option.StorageCommand;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Signals;
import io.venation.cli.internal.text.Amount;
import io.venation.cli.internal.text.Json;
import io.venation.frame.LatticeFrame;
import io.venation.link.internal.write.ByteWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SeekableByteChannel;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;

/** Copies standard input to a byte stream, for {@code link write}. */
final class ByteWriting extends StreamWriting {
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final ByteWriter writer;

    ByteWriting(final StorageCommand command, final ByteWriter writer) {
        super(command, writer, "frames");
        this.writer = writer;
    }

    /** Offers each read at once. */
    @Override
    void copy() throws IOException {
        final ByteBuffer bytes = ByteBuffer.allocateDirect(isFile() ? ByteWriter.BATCH_LENGTH : LatticeFrame.LENGTH);
        final UnsafeBuffer buffer = new UnsafeBuffer(bytes);
        Signals.closeOnRequest(command.console().in());
        try {
            while (command.console().in().read(bytes.clear()) >= 0) {
                for (int offset = 0; offset < bytes.position(); ) {
                    final int length = offer(buffer, offset, bytes.position() - offset);
                    if (length < 0) {
                        return;
                    }
                    offset += length;
                }
            }
        } catch (final ClosedChannelException e) {
            // interrupted
        }
        writer.journal.control().requireInPlace();
    }

    /** A pipe holds no whole number of frames, so longer reads from it would leave frames partly filled. */
    private boolean isFile() {
        try {
            return command.console().in() instanceof final SeekableByteChannel file && file.size() > 0;
        } catch (final IOException e) {
            return false;
        }
    }

    /** Returns the number of written bytes, or -1 if the command ends first. */
    private int offer(final UnsafeBuffer buffer, final int offset, final int length) throws IOException {
        long result;
        while ((result = writer.offerBytes(buffer, offset, length)) < 0) {
            writer.journal.control().requireInPlace();
            if (hasEnded()) {
                return -1;
            }
            if (!Signals.pause(RETRY_NS)) {
                throw new CommandFailure("interrupted: the last " + length + " bytes were not written");
            }
        }
        count += Math.ceilDiv(result, LatticeFrame.LENGTH);
        byteCount += result;
        ticket = next();
        endBatch();
        return (int) result;
    }

    @Override
    String summary() {
        return Amount.of(byteCount) + " in " + Amount.frames(count) + " written, the next has sequence " + next();
    }

    @Override
    String json() {
        record Result(long frames, long bytes, long next) {}
        return Json.of(new Result(count, byteCount, next()));
    }
}
