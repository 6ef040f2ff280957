package io.venation.cli.internal.command.link;

import io.venation.cli.Json;
import io.venation.cli.internal.option.StorageCommand;
import io.venation.internal.WakingThread;
import io.venation.link.LinkMessageWriter;
import io.venation.seal.ResultCode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/** Prints the acknowledgements and disk errors of a writer. It has its own thread, because the command can be waiting for input. */
final class WriteReporter implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofMillis(500);

    private final StorageCommand command;
    private final Path directory;
    private final LinkMessageWriter writer;
    private final boolean printsAcknowledged;
    private final WakingThread thread = new WakingThread("venation-link-report", this::run);
    private volatile long offeredTicket;
    private volatile RuntimeException failure;
    private long printedCount = -1;
    private long printedState;

    WriteReporter(
            final StorageCommand command,
            final Path directory,
            final LinkMessageWriter writer,
            final boolean printsAcknowledged) {
        this.command = command;
        this.directory = directory;
        this.writer = writer;
        this.printsAcknowledged = printsAcknowledged;
        printAcknowledged();
        thread.start();
    }

    /** Describes {@link ResultCode#DISK_FULL} or {@link ResultCode#DISK_FAILED}. */
    static String diskText(final Path directory, final long code) {
        return directory
                + (code == ResultCode.DISK_FULL
                        ? ": the disk is full. The command continues when there is space"
                        : ": the disk has failed. The command tries again");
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
                    LockSupport.parkNanos(INTERVAL.toNanos());
                } else if (writer.awaitAcknowledged(ticket, INTERVAL) || writer.isClosed()) {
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
            command.console().error(diskText(directory, state));
        }
        printedState = state;
    }

    private void printAcknowledged() {
        if (!printsAcknowledged || writer.acknowledgedCount() == printedCount) {
            return;
        }
        printedCount = writer.acknowledgedCount();
        final long position = writer.acknowledgedPosition();
        final Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("acknowledged", printedCount);
        fields.put("position", position);
        command.console()
                .line(command.json() ? Json.of(fields) : "acknowledged " + printedCount + " position " + position);
    }

    /** Ends the thread, and prints the last acknowledgement. Close the writer first. */
    @Override
    public void close() {
        thread.close();
        printAcknowledged();
    }
}
