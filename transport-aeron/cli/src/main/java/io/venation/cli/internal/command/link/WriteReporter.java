package io.venation.cli.internal.command.link;

import io.venation.cli.internal.option.StorageCommand;
import io.venation.cli.internal.text.Json;
import io.venation.internal.WakingThread;
import io.venation.link.internal.write.CommitTracker.Outcome;
import io.venation.link.internal.write.JournalWriter;
import io.venation.seal.ResultCode;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Prints the acknowledgements and disk errors of a writer. It has its own thread, because the command can be waiting for input. */
final class WriteReporter implements AutoCloseable {
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final StorageCommand command;
    private final JournalWriter writer;
    private final boolean printsAcknowledged;
    private final WakingThread thread = new WakingThread("venation-link-report", this::run);
    private volatile long offeredTicket;
    private volatile RuntimeException failure;
    private long printedCount = -1;
    private long printedState;

    WriteReporter(final StorageCommand command, final JournalWriter writer, final boolean printsAcknowledged) {
        this.command = command;
        this.writer = writer;
        this.printsAcknowledged = printsAcknowledged;
        printAcknowledged();
        thread.start();
    }

    /** Announces the newest ticket. Throws if the output has failed. */
    void onOffered(final long ticket) {
        if (failure != null) {
            throw failure;
        }
        if (printsAcknowledged) {
            offeredTicket = ticket;
            thread.wake();
        }
    }

    private void run() {
        try {
            long printedTicket = 0;
            while (!thread.isClosed()) {
                final long ticket = offeredTicket;
                if (ticket == printedTicket) {
                    LockSupport.parkNanos(INTERVAL_NS);
                } else if (writer.tracker.await(ticket, INTERVAL_NS) != Outcome.PENDING || writer.isClosed()) {
                    printedTicket = ticket;
                }
                printAcknowledged();
                printDiskState();
            }
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (final RuntimeException e) {
            failure = e;
        }
    }

    private void printDiskState() {
        final long state =
                writer.diskState() == 0 && writer.failure() != null ? ResultCode.DISK_FAILED : writer.diskState();
        if (state < 0 && state != printedState && !thread.isClosed() && !writer.isClosed()) {
            final String problem = state == ResultCode.DISK_FULL
                    ? "the disk is full. The command continues when there is space"
                    : "the disk has failed. The command tries again";
            command.console().error(writer.directory + ": " + problem);
        }
        printedState = state;
    }

    private void printAcknowledged() {
        if (!printsAcknowledged || writer.tracker.acknowledgedCount() == printedCount) {
            return;
        }
        printedCount = writer.tracker.acknowledgedCount();
        final long position = writer.tracker.acknowledgedPosition();
        record Progress(long acknowledged, long position) {}
        final String text = "acknowledged " + printedCount + " position " + position;
        command.console().line(command.json() ? Json.of(new Progress(printedCount, position)) : text);
    }

    /** Ends the thread, and prints the last acknowledgement. Close the writer first. */
    @Override
    public void close() {
        thread.close();
        printAcknowledged();
    }
}
