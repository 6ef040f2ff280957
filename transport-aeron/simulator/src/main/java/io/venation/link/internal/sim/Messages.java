package io.venation.link.internal.sim;

import io.venation.link.internal.batch.ProducerBatch;
import io.venation.message.internal.MessageLayout;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Creates messages that differ from all others, and recognizes them in readers and in files. */
final class Messages {
    private static final int MARK = 0xA7E5_C39B;
    private static final int WHOLE_MAGIC = 'V' | ('M' << 8) | (1 << 16);
    private static final int BLOCK_MAGIC = 'V' | ('M' << 8) | (2 << 16);
    private static final int BLOCK_HEADER_LENGTH = 40;
    private static final int TOKEN_LENGTH = Long.BYTES;

    /** Each message ends with its token twice, because the end of a frame can divide one. */
    static final int SHORTEST = 2 * TOKEN_LENGTH;

    /** What is true of a message. */
    static final class Message {
        final int id;
        final long number;
        final int length;
        final Reign reign;

        /** Null for the first message, and after a recorded gap. */
        final Message previous;

        /** The text of the last note that its writer has offered directly before it, or null. */
        String note;

        /** The batch whose first message this is, or null. */
        ProducerBatch begins;

        /** Whether its site had a peer and no arbiter when it was offered, and the operator has forgotten no site there since. */
        boolean needsCopy;

        /** The message lies before this frame. */
        long frameEnd = Long.MAX_VALUE;

        Message(final int id, final long number, final int length, final Reign reign, final Message previous) {
            this.id = id;
            this.number = number;
            this.length = length;
            this.reign = reign;
            this.previous = previous;
        }

        byte[] content() {
            final byte[] content = new byte[length];
            Arrays.fill(content, (byte) (1 + id % 100));
            if (id % 2 == 1) { // so that compressed blocks have several frames too
                new SplittableRandom(id).nextBytes(content);
            }
            final UnsafeBuffer buffer = new UnsafeBuffer(content);
            for (int offset = length - SHORTEST; offset < length; offset += TOKEN_LENGTH) {
                buffer.putInt(offset, id);
                buffer.putInt(offset + Integer.BYTES, MARK ^ id);
            }
            return content;
        }

        @Override
        public String toString() {
            return "message " + number + " (id " + id + ", of " + reign + ")";
        }
    }

    /** By the text of a note: the number of the message that follows it. */
    final Map<String, Long> notes = new HashMap<>();

    private final List<Message> all = new ArrayList<>();

    /** Returns a message that exists only after {@link #add}. */
    Message draft(final long number, final int length, final Reign reign, final Message previous) {
        return new Message(all.size(), number, length, reign, previous);
    }

    void add(final Message message) {
        all.add(message);
    }

    int count() {
        return all.size();
    }

    /** Returns null if no message has the id. */
    Message get(final long id) {
        return id >= 0 && id < all.size() ? all.get((int) id) : null;
    }

    /** Returns the message with exactly this content, or null. */
    Message identify(final DirectBuffer buffer, final int offset, final int length) {
        final byte[] content = new byte[length];
        buffer.getBytes(offset, content);
        final Message message = length < SHORTEST ? null : get(buffer.getInt(offset + length - TOKEN_LENGTH));
        return message != null && Arrays.equals(content, message.content()) ? message : null;
    }

    /** Adds the ids of the messages that end in a file. */
    void find(final byte[] file, final BitSet ids) {
        final UnsafeBuffer buffer = new UnsafeBuffer(file);
        for (int last = TOKEN_LENGTH - 1; last < file.length; last++) {
            if (file[last] == 'V' && isBlock(buffer, last)) {
                last += findInBlock(buffer, last, ids) - 1;
            } else if (file[last] == (byte) (MARK >>> 24)) {
                final int id = buffer.getInt(last + 1 - TOKEN_LENGTH);
                if (get(id) != null && buffer.getInt(last + 1 - Integer.BYTES) == (MARK ^ id)) {
                    ids.set(id);
                }
            }
        }
    }

    /** Returns the offset of the first frame in a segment that does not continue a message or a block. */
    static int firstStart(final byte[] file) {
        final UnsafeBuffer buffer = new UnsafeBuffer(file);
        for (int offset = 0; offset + BLOCK_HEADER_LENGTH <= file.length; offset++) {
            final int magic = buffer.getInt(offset);
            final boolean isPart = magic == (WHOLE_MAGIC | 1 << 24) || isBlock(buffer, offset);
            if (magic == WHOLE_MAGIC || (isPart && buffer.getInt(offset + 36) == 0)) {
                return offset;
            }
        }
        return file.length;
    }

    private static boolean isBlock(final UnsafeBuffer file, final int offset) {
        return offset + BLOCK_HEADER_LENGTH <= file.capacity()
                && (file.getInt(offset) & ~(1 << 24)) == BLOCK_MAGIC
                && file.getChar(offset + 4) > BLOCK_HEADER_LENGTH;
    }

    /**
     * Adds the ids of the messages that end in a frame of a block, and returns the length of its payload. Compression hides their tokens, but
     * the position in the header is the id of the last one.
     */
    private int findInBlock(final UnsafeBuffer file, final int offset, final BitSet ids) {
        final int length = file.getChar(offset + 4);
        final int count = file.getChar(offset + 6);
        final long first = file.getLong(offset + 8);
        if (count == 0) { // the frame that records a level has only the header
            return file.getInt(offset + 32) == MessageLayout.WHOLE_LIMIT + 1
                    ? BLOCK_HEADER_LENGTH
                    : skipped(file, offset, length);
        }
        Message message = get(file.getLong(offset + 24));
        if (message == null || message.number != first + count - 1) { // damaged
            return 1;
        }
        for (;
                message != null && message.number >= first && offset + length <= file.capacity();
                message = message.previous) {
            ids.set(message.id);
        }
        return skipped(file, offset, length);
    }

    /** Returns the length of a payload, or that of its header if the length is damaged. It would hide the frames that were appended later. */
    private static int skipped(final UnsafeBuffer file, final int offset, final int length) {
        final int end = offset + length;
        return end == file.capacity() || (end + 1 < file.capacity() && file.getChar(end) == (char) BLOCK_MAGIC)
                ? length
                : BLOCK_HEADER_LENGTH;
    }
}
