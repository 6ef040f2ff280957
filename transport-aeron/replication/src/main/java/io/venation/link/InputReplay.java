package io.venation.link;

import io.venation.frame.internal.JvmFlags;
import io.venation.hashing.Kernels;
import io.venation.link.internal.read.MessageSearch;
import io.venation.message.MessageHandler;
import io.venation.message.MessageLimits;
import io.venation.message.internal.StreamEnd;
import io.venation.store.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.BitSet;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.IntArrayList;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Decides which messages of a repeated input a writer can skip. A position alone does not show that, because a rotated file has other
 * messages at the same positions. So this class compares each skipped message with the journal. Each message needs a position, and the
 * positions must rise for the life of the stream.
 *
 * <p>A frame stores only the position of its last message. So the input must match adjacent messages of the frame, and their place must
 * follow from the start or the end of the frame. A message that is deleted or damaged counts as repeated if a later one matches.
 *
 * <p>One thread. Allocates nothing after the last position.
 */
public final class InputReplay implements AutoCloseable {
    private final Path directory;
    private final long lastPosition;
    private final MessageLimits limits;

    /** The messages of the present frame. Each ends at the next offset. */
    private final ExpandableArrayBuffer stored = new ExpandableArrayBuffer();

    private final IntArrayList offsets = new IntArrayList();
    /** The indexes of the messages that the next input can be. */
    private final BitSet candidates = new BitSet();

    private final UnsafeBuffer storedView = new UnsafeBuffer();
    private final UnsafeBuffer inputView = new UnsafeBuffer();
    private final MessageHandler keeper = (buffer, offset, length, _) -> {
        stored.putBytes(offsets.getInt(count()), buffer, offset, length);
        offsets.addInt(offsets.getInt(count()) + length);
    };

    /** Both are null unless the input is being compared. */
    private LinkMessageReader reader;

    private MessageSearch search;

    /** The ends of the stream around the present frame. */
    private StreamEnd before = StreamEnd.empty(0);

    private StreamEnd after = before;
    /** False if some messages of the frame cannot be read. At most the last one is stored then. */
    private boolean isWhole;

    private int matchCount;
    /** Of the first skipped message that is not shown to be in the journal yet. */
    private long doubtfulPosition = LinkMessageWriter.NO_POSITION;

    /**
     * Prepares the comparison. It reads the journal only if the input repeats a position.
     *
     * @param directory    of the journal, whose writer is open.
     * @param lastPosition the writer's {@link LinkMessageWriter#recoveredPosition()}.
     * @param limits       the longest message.
     */
    public InputReplay(final Path directory, final long lastPosition, final MessageLimits limits) {
        JvmFlags.require();
        super(); // the fields need the flag
        this.directory = directory;
        this.lastPosition = lastPosition;
        this.limits = limits;
    }

    /**
     * Takes the next message of the input.
     *
     * @param position of the message, higher than at the last call.
     * @return true if the caller must skip the message, and false if it must offer it.
     * @throws IOException if the journal has another message at the position, if an earlier one fails as in {@link #finish}, or if the disk
     *                     fails.
     */
    public boolean skips(final DirectBuffer buffer, final int offset, final int length, final long position)
            throws IOException {
        if (position > lastPosition || position == LinkMessageWriter.NO_POSITION) {
            finish();
            return false;
        }
        if (position > after.position()) {
            if (isWhole) {
                requireShown();
            }
            load(position);
        }
        inputView.wrap(buffer, offset, length);
        doubtfulPosition = doubtfulPosition == LinkMessageWriter.NO_POSITION ? position : doubtfulPosition;
        if (isWhole || position == after.position()) {
            compare(position);
        }
        if (isWhole && candidates.isEmpty()) {
            throw refusal("has another message at position " + position);
        }
        return true;
    }

    private int count() {
        return offsets.size() - 1;
    }

    /** Keeps the candidates that equal the input, and moves each to its successor. */
    private void compare(final long position) {
        final long room = after.position() - position;
        for (int index = candidates.length() - 1; index >= 0; index = candidates.previousSetBit(index - 1)) {
            final int laterCount = count() - 1 - index;
            final boolean fits = (laterCount == 0 ? room == 0 : laterCount > 0 && laterCount <= room)
                    && before.position() + index < position;
            candidates.clear(index);
            if (fits && equalsInput(index)) {
                candidates.set(index + 1);
                if (index == matchCount || laterCount == room) {
                    doubtfulPosition = LinkMessageWriter.NO_POSITION;
                }
            }
        }
        matchCount++;
    }

    private boolean equalsInput(final int index) {
        storedView.wrap(stored.byteArray(), offsets.getInt(index), offsets.getInt(index + 1) - offsets.getInt(index));
        return storedView.equals(inputView);
    }

    /** Reads the first frame that has reached a position. The steps of the search grow, because it is usually the next frame. */
    private void load(final long position) throws IOException {
        if (reader == null) {
            reader = LinkMessageReader.open(directory, limits)
                    .readUnacknowledged()
                    .readExpired();
            reader.onGap(_ -> {});
            search = new MessageSearch(directory, reader.control(), Kernels.select());
        }
        long low = Math.max(after.sequence(), reader.control().first());
        long high = reader.control().durable();
        for (long step = 1; high - low > 1; step = Math.min(2 * step, high)) {
            final long middle = Math.min(low + step, (low + high) >>> 1);
            if (search.endBefore(middle).position() < position) {
                low = middle;
            } else {
                high = middle;
            }
        }
        before = search.endBefore(low);
        after = search.endBefore(high);
        isWhole = read(before.number());
        if (!isWhole) {
            read(Math.max(0, after.number() - 1));
        }
        candidates.clear();
        candidates.set(0, count());
        matchCount = 0;
    }

    /** Stores the messages from a number to the end of the frame, or none if one cannot be read. */
    private boolean read(final long first) throws IOException {
        if (reader.next() != first) {
            reader.seek(first);
        }
        offsets.clear();
        offsets.addInt(0);
        while (first + count() < after.number()) {
            if (reader.poll(keeper, 1) <= 0) {
                offsets.clear();
                offsets.addInt(0);
                return false;
            }
        }
        return true;
    }

    /**
     * Ends the comparison. Call it at the end of the input.
     *
     * @throws IOException if the journal cannot show that it has the skipped messages, for example because it has deleted all of them.
     */
    public void finish() throws IOException {
        close();
        requireShown();
    }

    private void requireShown() throws StoreException {
        if (doubtfulPosition != LinkMessageWriter.NO_POSITION) {
            throw refusal("cannot show that it has the input from position " + doubtfulPosition + " on");
        }
    }

    private StoreException refusal(final String problem) {
        return new StoreException(
                directory,
                problem + ", so nothing was written. Its last position is " + lastPosition
                        + ". If the positions have started again, as in a rotated file, give the new input higher ones."
                        + " If the input is a replay, start it after that position");
    }

    /** Releases the journal, without the check of {@link #finish}. */
    @Override
    public void close() {
        CloseHelper.close(search);
        CloseHelper.close(reader);
        search = null;
        reader = null;
    }
}
