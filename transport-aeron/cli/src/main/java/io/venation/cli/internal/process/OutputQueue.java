package io.venation.cli.internal.process;

import io.venation.store.internal.LibC;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import org.agrona.collections.LongArrayQueue;

/**
 * Counts the records on standard output that the next program has not read. They wait in a pipe or a socket, and are lost if that program
 * ends. A file or a terminal has taken a record when the write returns. TCP tells only what the other machine has received.
 *
 * <p>One thread. Allocates nothing for a record.
 */
public final class OutputQueue {
    private static final Path OUTPUT = Path.of("/dev/stdout");
    private static final int DESCRIPTOR = 1;
    private static final int S_IFMT = 0170000;
    private static final int S_IFIFO = 0010000;
    private static final int S_IFSOCK = 0140000;
    private static final int FIONREAD = 0x541b;
    private static final int SIOCOUTQ = 0x5411;
    private static final int POLLERR = 0x8;
    private static final int POLLHUP = 0x10;

    /** Limits the memory between two updates of the caller. */
    private static final int UPDATE_COUNT = 1 << 16;

    private enum Kind {
        PIPE,
        SOCKET,
        OTHER
    }

    private final Console console;
    private final Kind kind;
    /** For each unread record, the bytes of the output up to its end. */
    private final LongArrayQueue ends = new LongArrayQueue();

    private long addedBytes;
    private long writtenBytes;
    private int updateCount = UPDATE_COUNT;
    private boolean hasEnded;

    public OutputQueue(final Console console) throws IOException {
        this.console = console;
        kind = switch (console.isOfProcess() ? (int) Files.getAttribute(OUTPUT, "unix:mode") & S_IFMT : 0) {
            case S_IFIFO -> Kind.PIPE;
            case S_IFSOCK -> Kind.SOCKET;
            default -> Kind.OTHER;
        };
    }

    /** Adds a record with so many bytes. The next {@link #write} must contain it. */
    public void add(final int length) {
        addedBytes += length;
        ends.addLong(addedBytes);
    }

    /** Writes the start of an array, as {@link Console#write(byte[], int)} does. */
    public void write(final byte[] bytes, final int length) {
        try {
            console.write(bytes, length);
        } catch (final RuntimeException e) {
            hasEnded = true;
            throw e;
        }
        writtenBytes += length;
        if (kind == Kind.OTHER) {
            ends.clear();
        } else if (ends.size() >= updateCount) {
            update();
        }
    }

    /** Asks the system how much the next program has read, and whether it has ended. */
    public void update() {
        if (kind == Kind.OTHER) {
            return;
        }
        final int[] unread = new int[1];
        final int result =
                LibC.call("ioctl", DESCRIPTOR, kind == Kind.PIPE ? FIONREAD : SIOCOUTQ, MemorySegment.ofArray(unread));
        if (result < 0) {
            throw new CommandFailure("standard output: " + LibC.text(-result));
        }
        final int events = events();
        // A socket drops its queue if its peer ends, and then reports an error. A failed write has taken that error.
        if (kind == Kind.PIPE || (!hasEnded && (events & POLLERR) == 0)) {
            while (!ends.isEmpty() && ends.peekLong() <= writtenBytes - unread[0]) {
                ends.pollLong();
            }
        }
        hasEnded |= (events & (POLLERR | POLLHUP)) != 0;
        updateCount = ends.size() + UPDATE_COUNT;
    }

    private static int events() {
        final int[] pollFd = {DESCRIPTOR, 0};
        return LibC.call("poll", MemorySegment.ofArray(pollFd), 1, 0) > 0 ? pollFd[1] >>> Short.SIZE : 0;
    }

    /** Returns how many of the last records were not completely read at the last update. */
    public int unreadCount() {
        return ends.size();
    }

    /** Returns whether the last update or write has found that the next program will read no more. */
    public boolean hasEnded() {
        return hasEnded;
    }

    /** Returns the exception that ends the command if the next program has left records unread. */
    public static RuntimeException brokenPipe() {
        return new Console.BrokenPipe(new IOException("the reader of standard output has ended"));
    }
}
