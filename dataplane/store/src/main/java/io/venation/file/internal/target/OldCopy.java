package io.venation.file.internal.target;

import static io.venation.file.internal.target.EntryStates.hasOwner;
import static io.venation.file.internal.target.EntryStates.hasTime;
import static io.venation.file.internal.target.EntryStates.isFile;
import static io.venation.file.internal.target.EntryStates.isSameFile;

import io.venation.file.internal.EntryState;
import io.venation.file.internal.Owner;
import io.venation.frame.LatticeFrame;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.attribute.FileTime;
import java.util.zip.CRC32C;
import org.agrona.CloseHelper;

/** Compares arriving bytes with the file that they would replace. One thread at a time. */
public final class OldCopy implements AutoCloseable {
    private static final ThreadLocal<ByteBuffer> BUFFERS =
            ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(16 * LatticeFrame.LENGTH));

    private final FileChannel channel;
    private final EntryState state;
    private final CRC32C checksum = new CRC32C();
    private long equalLength;

    private OldCopy(final FileChannel channel, final EntryState state) {
        this.channel = channel;
        this.state = state;
    }

    /** Returns null if the entry is no readable file of this length. */
    public static OldCopy open(final TargetEntry entry, final EntryState state, final long length) {
        final FileChannel channel = state != null && isFile(state) && state.size() == length ? entry.tryRead() : null;
        return channel == null ? null : new OldCopy(channel, state);
    }

    /** Returns whether the file continues with the remaining bytes of a buffer, which are at most a frame. */
    public boolean continuesWith(final ByteBuffer bytes) {
        final ByteBuffer old;
        try {
            old = read(channel, BUFFERS.get().clear().limit(bytes.remaining()), equalLength);
        } catch (final IOException _) {
            return false; // the new copy replaces the unreadable one
        }
        if (old.mismatch(bytes) >= 0) {
            return false;
        }
        equalLength += old.remaining();
        checksum.update(old);
        return true;
    }

    /** Fills an empty buffer up to its limit or the end of the file, and flips it. */
    public static ByteBuffer read(final FileChannel channel, final ByteBuffer buffer, final long position)
            throws IOException {
        while (buffer.hasRemaining() && channel.read(buffer, position + buffer.position()) > 0) {
            // a read can be short
        }
        return buffer.flip();
    }

    /** Copies the bytes that were equal. Returns false if they have changed since the comparison. */
    public boolean copyTo(final SparseWriter writer) throws IOException {
        final CRC32C copied = new CRC32C();
        final ByteBuffer buffer = BUFFERS.get();
        for (long position = 0; position < equalLength; position += buffer.capacity()) {
            copied.update(read(
                    channel,
                    buffer.clear().limit((int) Math.min(buffer.capacity(), equalLength - position)),
                    position));
            writer.add(buffer.rewind(), position);
            writer.flush();
        }
        return copied.getValue() == checksum.getValue();
    }

    /**
     * Gives an equal file the time, and the part of the mode that it may have with its present group.
     *
     * @return false if a new file is needed: this one has changed, cannot be changed, or has other names, which would change with it.
     */
    public boolean tryKeep(final TargetEntry entry, final int mode, final FileTime modified, final Owner owner) {
        try {
            final EntryState now = entry.state();
            // The replacement of another name changes the time of a hard link.
            if (!isSameFile(state, now)
                    || (state.linkCount() == 1 && !state.changed().equals(now.changed()))) {
                return false;
            }
            if (state.linkCount() > 1) {
                return state.mode() == mode && hasTime(state, modified) && hasOwner(state, owner);
            }
            if (!hasTime(state, modified)) {
                entry.setTime(modified);
            }
            final int permitted = EntryStates.permittedMode(state, mode, owner);
            if (state.mode() != permitted) {
                entry.setMode(permitted);
            }
            return true;
        } catch (final IOException _) {
            return false;
        }
    }

    public EntryState state() {
        return state;
    }

    /** The program that wrote the file may not have called fsync. */
    public void force() throws IOException {
        channel.force(true);
    }

    @Override
    public void close() {
        CloseHelper.quietClose(channel);
    }
}
