package io.venation.transfer;

import io.venation.file.OmittedEntries;
import io.venation.file.internal.EntryState;
import io.venation.file.internal.RawPath;
import io.venation.file.internal.source.FileTreeWalk;
import io.venation.internal.codec.transfer.ChangeCheckEncoder;
import io.venation.internal.codec.transfer.ChangeCheckReplyDecoder;
import io.venation.session.Session;
import io.venation.session.SessionException;
import io.venation.session.internal.ControlText;
import io.venation.transfer.internal.TransferFeature;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Asks the receiver in batches which files have changed, and finds these files again. The sender's walk does not wait for the replies, so a
 * second walk follows it. That one moves only as far as the last changed file.
 *
 * <p>One thread: the sending agent.
 */
final class ChangedFiles implements AutoCloseable {
    /** The largest number of files that wait for a reply or for their turn. */
    private static final int LIMIT = 16_384;

    private static final class Candidate {
        byte[] relative;
        long size;
        boolean hasOldCopy;
        boolean wasFound;
        boolean wasBusy;
        /** The state in the first walk if hard links can refer to the file, else null. */
        EntryState original;
    }

    private final Session session;
    private final SendOptions options;
    /** The failures of the second walk. Only those of changed files count. */
    private final OmittedEntries failures = new OmittedEntries();

    private final Consumer<byte[]> onBusy;
    private final FileTreeWalk walk;
    private final ChangeCheckEncoder check = new ChangeCheckEncoder();
    private final ByteBuffer batch =
            ByteBuffer.allocate(TransferProtocol.CHECK_LENGTH_LIMIT).order(ByteOrder.LITTLE_ENDIAN);
    private final Queue<Candidate> asked = new ArrayDeque<>();
    private final Queue<Candidate> changed = new ArrayDeque<>();
    private int batchCount;
    private boolean isStepDue = true;
    private boolean hasEntry;
    private long unchangedCount;
    private final AtomicLong unchangedBytes = new AtomicLong();

    /** Passes each file to {@code onBusy} that fails because it has changed or vanished. */
    ChangedFiles(final Session session, final Path root, final SendOptions options, final Consumer<byte[]> onBusy) {
        this.onBusy = onBusy;
        this.session = session;
        this.options = options;
        walk = new FileTreeWalk(root, options.source(), failures);
        walk.onBusy(path -> changed.element().wasBusy |= Arrays.equals(path, changed.element().relative));
    }

    /** Returns the walk that {@link #seek} moves. */
    FileTreeWalk walk() {
        return walk;
    }

    boolean hasRoom() {
        return asked.size() + changed.size() < LIMIT;
    }

    boolean isEmpty() {
        return asked.isEmpty() && changed.isEmpty();
    }

    /** Adds a file to the batch. Writes at most one message. */
    void ask(final byte[] relative, final EntryState state) {
        if (batch.remaining() < TransferProtocol.CHECK_HEADER_LENGTH + relative.length) {
            flush();
        }
        batch.putLong(options.stamp(state))
                .putInt((int) options.uid(state))
                .putInt((int) options.gid(state))
                .putChar((char) relative.length)
                .put(relative);
        batchCount++;
        final Candidate file = new Candidate();
        file.relative = relative;
        file.size = state.size();
        file.original = options.has(TransferFeature.HARD_LINKS) && state.linkCount() > 1 ? state : null;
        asked.add(file);
    }

    /** Writes the batch unless it is empty. Returns the work done. */
    int flush() {
        if (batchCount == 0) {
            return 0;
        }
        session.out().begin(check).putFiles(batch.array(), 0, batch.position());
        session.out().end();
        batch.clear();
        batchCount = 0;
        return 1;
    }

    void onReply(final ChangeCheckReplyDecoder message) {
        for (final byte state :
                ControlText.bytes(message.statesLength(), asked.size() - batchCount, message::getStates)) {
            final Candidate file = asked.remove();
            if (state == TransferProtocol.UNCHANGED) {
                unchangedCount++;
                unchangedBytes.addAndGet(file.size);
            } else {
                file.hasOldCopy = state == TransferProtocol.CHANGED;
                changed.add(file);
            }
        }
    }

    boolean hasChanged() {
        return !changed.isEmpty();
    }

    /**
     * Takes a step towards the oldest changed file, or reports it if the walk has passed its place.
     *
     * @return whether the walk is at that file. It stays the oldest until {@link #onSent}.
     */
    boolean seek() throws IOException {
        final Candidate file = changed.element();
        if (isStepDue) {
            hasEntry = walk.next();
        }
        final int order = hasEntry ? compare(walk.relative(), file.relative) : 1;
        isStepDue = order <= 0;
        if (order == 0 && walk.kind() == FileTreeWalk.Kind.FILE) {
            file.wasFound = true;
            failures.clear();
            return true;
        }
        if (order >= 0) {
            final String reason = file.wasFound && !failures.isComplete()
                    ? failures.failed().getFirst().reason()
                    : "was removed or replaced during the copy";
            if (options.source().isStrict() || file.relative.length == 0) {
                throw new SessionException((file.relative.length == 0 ? "the source" : RawPath.printable(file.relative))
                        + " " + reason + ": try again");
            }
            options.omitted().fail(changed.remove().relative, reason);
            if (file.wasBusy || failures.isComplete()) {
                onBusy.accept(file.relative);
            }
        }
        return false;
    }

    /** Compares paths in the order of a walk, in which the contents of a directory precede its next sibling. */
    private static int compare(final byte[] first, final byte[] second) {
        final int index = Arrays.mismatch(first, second);
        return index < 0 ? 0 : Integer.compare(rank(first, index), rank(second, index));
    }

    private static int rank(final byte[] path, final int index) {
        if (index == path.length) {
            return -1;
        }
        return path[index] == '/' ? 0 : Byte.toUnsignedInt(path[index]);
    }

    /** Returns whether the receiver has an earlier version of the oldest changed file. */
    boolean hasOldCopy() {
        return changed.element().hasOldCopy;
    }

    /** Returns whether an open file may be sent as the oldest changed one. Hard links must not get the contents of another file. */
    boolean accepts(final EntryState state) {
        final EntryState original = changed.element().original;
        return original == null || (original.device() == state.device() && original.inode() == state.inode());
    }

    void onSent() {
        changed.remove();
    }

    long unchangedCount() {
        return unchangedCount;
    }

    /** Returns the length of the unchanged files. Any thread. */
    long unchangedBytes() {
        return unchangedBytes.get();
    }

    @Override
    public void close() {
        walk.close();
    }
}
