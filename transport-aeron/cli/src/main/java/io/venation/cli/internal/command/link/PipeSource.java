package io.venation.cli.internal.command.link;

import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.Signals;
import io.venation.cli.internal.text.Amount;
import io.venation.link.InputReplay;
import io.venation.seal.ResultCode;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Takes the messages of {@code link write} from standard input. */
final class PipeSource implements MessageSource {
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long BACK_PRESSURE_NS = TimeUnit.MICROSECONDS.toNanos(200);
    private static final long SIGNAL_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Console console;
    private final MessageInput input;
    private final long recoveredPosition;
    private final InputReplay replay;
    private long skippedCount;

    PipeSource(
            final Console console, final MessageInput input, final long recoveredPosition, final InputReplay replay) {
        this.console = console;
        this.input = input;
        this.recoveredPosition = recoveredPosition;
        this.replay = replay;
    }

    @Override
    public void copyTo(final MessageWriting journal) throws IOException {
        Signals.closeOnRequest(console.in());
        while (fill()) {
            while (input.next()) {
                if (replay.skips(input.buffer(), input.offset(), input.length(), input.position())) {
                    skippedCount++;
                } else if (!offer(journal)) {
                    return;
                }
            }
            journal.endBatch();
        }
        replay.finish();
        if (input.pendingLength() > 0 && !journal.hasEnded()) {
            console.error(
                    "interrupted: an incomplete message of " + Amount.of(input.pendingLength()) + " was not written");
        }
    }

    /** Waits for more input. Returns false after its end or a signal. */
    private boolean fill() throws IOException {
        try {
            return input.fill() && !(input.isCutOff() && awaitSignal());
        } catch (final ClosedChannelException e) {
            return false;
        }
    }

    /** A signal to a pipeline ends the producer, often inside a line, before the JVM reports it here. */
    private static boolean awaitSignal() {
        final long endNs = System.nanoTime() + SIGNAL_DELAY_NS;
        for (long leftNs = SIGNAL_DELAY_NS; leftNs > 0; leftNs = endNs - System.nanoTime()) {
            if (!Signals.pause(leftNs)) {
                return true;
            }
        }
        return false;
    }

    /** Returns false if the command ends before the writer takes the message. */
    private boolean offer(final MessageWriting journal) throws IOException {
        long result;
        while ((result = journal.offer(input.buffer(), input.offset(), input.length(), input.position())) < 0) {
            if (journal.hasEnded()) {
                return false;
            }
            if (result == ResultCode.BACK_PRESSURED) {
                LockSupport.parkNanos(BACK_PRESSURE_NS);
            } else if (!Signals.pause(RETRY_NS)) {
                throw MessageWriting.interrupted();
            }
        }
        return true;
    }

    @Override
    public long skippedCount() {
        return skippedCount;
    }

    @Override
    public String remark() {
        return skippedCount == 0
                ? ""
                : "; " + Amount.messages(skippedCount) + " up to position " + recoveredPosition + " skipped";
    }

    @Override
    public Record details() {
        record Details(long position) {}
        return new Details(Math.max(input.position(), recoveredPosition));
    }
}
