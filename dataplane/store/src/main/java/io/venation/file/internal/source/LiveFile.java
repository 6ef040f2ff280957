package io.venation.file.internal.source;

import io.venation.file.FileTreeException;
import io.venation.file.internal.EntryState;
import io.venation.file.internal.Failures;
import io.venation.file.internal.RawPath;
import io.venation.file.internal.SourceCalls;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.ScatteringByteChannel;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.CloseHelper;

/**
 * Reads the files of a {@link FileTreeWalk} while other processes can write them. At a step of the kind FILE, the caller
 *
 * <ol>
 *   <li>calls {@link #begin} until it is no longer PENDING,
 *   <li>reads until it has {@code state().size()} bytes or a read returns −1, which it also does after a failure,
 *   <li>calls {@link #end} until it is no longer PENDING.
 * </ol>
 *
 * <p>After DISCARD from either method, the caller drops the bytes and continues the walk, which visits the name again or
 * has reported it. If the walk is strict, or its root has failed, they throw a {@link FileTreeException} instead.
 *
 * <p>A quiet file is read once, and must have the same state before and after. The state cannot tell an append from other
 * writes. So a file that has changed recently gets a checksum before its length is fixed. If it then grows, the caller's
 * bytes and a third read must have the same checksum.
 *
 * <p>One thread: that of the walk. No call takes long.
 */
public final class LiveFile implements ScatteringByteChannel {
    /** Results of {@link #begin} and {@link #end}. */
    public enum Status {
        /** The caller calls the method again. It can do other work in between. */
        PENDING,
        /** The file is ready to be read, or the bytes that were read are valid. */
        OK,
        /** This attempt has failed, and the file is closed. */
        DISCARD
    }

    private static final long RECENT_MS = 1_000;
    private static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(EntryState.CLOCK_TICK_MS);
    /** How long a file is watched that has grown or failed. Its writer may be in the middle of rewriting it. */
    private static final long WATCH_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long WAIT_NS = TimeUnit.MILLISECONDS.toNanos(1);
    /** After one walk has waited so long, it waits only one tick for each further file that is being written. */
    private static final long WAIT_LIMIT_NS = TimeUnit.SECONDS.toNanos(3);
    /** How often the first checksum follows a file that grows meanwhile. */
    private static final int CATCH_UP_LIMIT = 8;
    /** After so many bytes, a read checks whether it is worth continuing. */
    private static final long CHECK_LENGTH = 16 << 20;

    private final FileTreeWalk walk;
    private final PrefixChecksum checksum = new PrefixChecksum();
    private final ByteBuffer[] single = new ByteBuffer[1];
    /** Null unless {@link #revealMappedWrites} was called. */
    private Writeback writeback;

    private boolean isLengthFixed;
    private int descriptor = -1;
    private FileChannel channel;
    private EntryState state;
    private EntryState latest;
    private boolean hasGrown;
    private int mode;
    private long startNs;
    private long waitedNs;
    private boolean hasChecksum;
    private long expectedChecksum;
    private int catchUpCount;
    private boolean isSettled;
    private boolean isRereading;
    private long position;
    private IOException failure;

    /** Creates a reader for all files of a walk. */
    public LiveFile(final FileTreeWalk walk) {
        this.walk = walk;
    }

    /** Makes {@link #isSettled} also cover writes through a mapping. The dirty pages of each file then go to its disk before it is read. */
    public void revealMappedWrites() {
        writeback = new Writeback();
    }

    /** Opens the current file of the walk, and fixes its {@link #state}. */
    public Status begin() {
        try {
            if (!isOpen()) {
                open();
            }
            isLengthFixed = isLengthFixed || !hasChecksum || takeChecksum();
            // The checksum comes first, because it waits until a new write gets another time.
            if (!isLengthFixed || (writeback != null && !writeback.step(descriptor, channel, state.size()))) {
                return Status.PENDING;
            }
            mode = AccessControlList.limit(descriptor, state.mode());
            return Status.OK;
        } catch (final IOException e) {
            return discard(e);
        }
    }

    /** Returns the state to which the bytes belong. It can be newer than that of the walk, and stays valid after {@link #end}. */
    public EntryState state() {
        return state;
    }

    /** Returns the mode without the rights that the file's access control list denies to some user. */
    public int modeWithoutAcl() {
        return mode;
    }

    /**
     * Returns, after {@link #end}, whether a later job may take a file with an equal {@link #state} as unchanged. It may not if
     * the file has grown, or if a write could have left its times unchanged.
     */
    public boolean isSettled() {
        return isSettled && (writeback == null || !writeback.hasFailed());
    }

    @Override
    public int read(final ByteBuffer target) {
        single[0] = target;
        return (int) read(single);
    }

    @Override
    public long read(final ByteBuffer[] targets) {
        return read(targets, 0, targets.length);
    }

    @Override
    public long read(final ByteBuffer[] targets, final int offset, final int length) {
        if (failure != null || position == state.size()) {
            return -1;
        }
        try {
            final long count = readSome(targets, offset, length);
            if (count < 0) {
                throw new FileChanged();
            }
            position += count;
            if (position % CHECK_LENGTH < count) {
                checkState();
            }
            return count;
        } catch (final IOException e) {
            failure = e;
            return -1;
        }
    }

    /** Decides whether the bytes that were read are valid, and closes the file. */
    public Status end() {
        try {
            if (failure != null) {
                throw failure;
            }
            if (position != state.size()) {
                throw new IllegalStateException("position=" + position + ", size=" + state.size());
            }
            if (!isRereading) {
                requireChecksum();
                checkState();
                requireEnd();
                isRereading = !isSettled || walk.isRetry();
            }
            if (isRereading) {
                checkState();
                if (((hasGrown || walk.isRetry()) && waits(WATCH_NS)) || !checksum.readSome(channel, state.size())) {
                    return Status.PENDING;
                }
                requireChecksum();
            }
            close();
            return Status.OK;
        } catch (final IOException e) {
            return discard(e);
        }
    }

    private void open() throws IOException {
        descriptor = walk.refer();
        state = walk.calls().state(descriptor);
        if (state.type() != EntryState.Type.FILE) {
            throw new IOException("is no longer a regular file");
        }
        hasChecksum =
                state.mayChangeUnseen() || (!walk.isStrict() && (walk.isRetry() || state.hasChangedWithin(RECENT_MS)));
        channel = FileChannel.open(Path.of(SourceCalls.place(descriptor)));
        startNs = System.nanoTime();
        checksum.reset();
        if (writeback != null) {
            writeback.reset();
        }
        isLengthFixed = false;
        latest = state;
        hasGrown = false;
        catchUpCount = 0;
        isSettled = true;
        isRereading = false;
        position = 0;
        failure = null;
    }

    /** Waits a moment, unless the duration has passed since {@link #startNs}. Returns whether it has waited. */
    private boolean waits(final long durationNs) {
        if (System.nanoTime() - startNs > (waitedNs < WAIT_LIMIT_NS ? durationNs : TICK_NS)) {
            return false;
        }
        LockSupport.parkNanos(WAIT_NS);
        waitedNs += WAIT_NS;
        return true;
    }

    /** Continues the first checksum, and returns whether it is complete. */
    private boolean takeChecksum() throws IOException {
        while (checksum.readSome(channel, state.size())) {
            final EntryState now = checkState();
            if (now.equals(state) && !hasGrown && state.mayChangeUnseen() && waits(TICK_NS)) {
                return false; // after the tick, each write changes the state
            }
            if (now.equals(state) || catchUpCount++ == CATCH_UP_LIMIT) {
                isSettled &= !state.mayChangeUnseen();
                expectedChecksum = checksum.reset();
                startNs = System.nanoTime();
                return true;
            }
            state = now;
        }
        return false;
    }

    /** Reads into all buffers at once if they end within the file, else into the first one that has room. */
    private long readSome(final ByteBuffer[] targets, final int offset, final int length) throws IOException {
        final long remaining = state.size() - position;
        long room = 0;
        ByteBuffer first = null;
        for (int i = offset + length - 1; i >= offset; i--) {
            room += targets[i].remaining();
            first = targets[i].hasRemaining() ? targets[i] : first;
        }
        if (first == null || (length > 1 && room <= remaining && !hasChecksum)) { // a scattering read can allocate
            return channel.read(targets, offset, length);
        }
        final int start = first.position();
        final int limit = first.limit();
        try {
            final int count = channel.read(first.limit((int) Math.min(limit, start + remaining)));
            if (hasChecksum) {
                checksum.add(first.flip().position(start));
            }
            return count;
        } finally {
            first.limit(limit);
        }
    }

    /** Returns the current state, unless it shows a change that cannot be accepted as growth. */
    private EntryState checkState() throws IOException {
        final EntryState now = walk.calls().state(descriptor);
        if (!now.equals(latest)) {
            // An append sets the times before the size, so a file that has grown before can show new times alone.
            final boolean mayGrow = now.size() > latest.size() || (now.size() == latest.size() && hasGrown);
            if (walk.isStrict() || !hasChecksum || !mayGrow || now.mode() != state.mode()) {
                throw new FileChanged();
            }
            latest = now;
            hasGrown = true;
            isSettled = false;
        }
        return now;
    }

    private void requireChecksum() throws FileChanged {
        if (hasChecksum && checksum.reset() != expectedChecksum) {
            throw new FileChanged();
        }
    }

    /** Rejects a file that has contents although its size is 0, as those in {@code /proc} have. */
    private void requireEnd() throws IOException {
        if (position == 0
                && channel.read(ByteBuffer.allocate(1)) > 0
                && checkState().size() == 0) {
            throw new FileChanged();
        }
    }

    private Status discard(final IOException cause) {
        close();
        if (cause instanceof ClosedChannelException) { // the thread is interrupted, which is no fault of the file
            throw Failures.at(walk.path(), cause);
        }
        try {
            walk.retry(cause);
            return Status.DISCARD;
        } catch (final FileChanged e) {
            throw new FileTreeException(
                    RawPath.printable(walk.path()) + " " + e.getMessage() + ": try again when it no longer changes", e);
        } catch (final IOException e) {
            throw Failures.at(walk.path(), e);
        }
    }

    @Override
    public boolean isOpen() {
        return descriptor >= 0;
    }

    /** Closes the current file without a verdict. {@link #begin} can follow. */
    @Override
    public void close() {
        if (isOpen()) {
            CloseHelper.quietClose(channel);
            walk.calls().close(descriptor);
            descriptor = -1;
        }
    }
}
