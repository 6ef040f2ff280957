package io.venation.message.internal;

import io.venation.frame.internal.OffHeap;
import io.venation.receipt.internal.ReceiptLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Defines the note of a gap. For the {@link MessageLayout}, this frame starts a message that never ends. So it takes no number.
 *
 * <pre>
 *    0  header of a first fragment
 *   40  magic "GAP", version u8 = 1
 *   44  kind u16: 1 = messages are missing, 0 = they can be missing
 *   46  length of the text u16
 *   48  text in UTF-8, then zeros
 * </pre>
 *
 * <p>The payload has {@value #LENGTH} bytes, and that of a real first fragment fills the frame. So no message can imitate a note, and
 * a search needs only the receipts.
 */
public final class NoteLayout {
    /** Bytes of the payload. Few frames of messages have this odd length. */
    public static final int LENGTH = 1_021;

    /** Takes the place of a position, for the body of a note on its way to the encoder. */
    static final long AS_POSITION = -2;

    private static final int MAGIC = 'G' | ('A' << 8) | ('P' << 16) | (1 << 24);
    private static final int BODY_OFFSET = MessageLayout.FRAGMENT_OFFSET;
    private static final int KIND_OFFSET = 44;
    private static final int TEXT_LENGTH_OFFSET = 46;
    private static final int TEXT_OFFSET = 48;

    private NoteLayout() {}

    /** Returns the bytes from offset 40 on. A long text loses its end. */
    static byte[] body(final boolean isCertain, final String text) {
        final ByteBuffer body = ByteBuffer.allocate(LENGTH - BODY_OFFSET).order(ByteOrder.LITTLE_ENDIAN);
        body.putInt(MAGIC).putShort((short) (isCertain ? 1 : 0)).position(TEXT_OFFSET - BODY_OFFSET);
        StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(text), body, true);
        return body.putShort(TEXT_LENGTH_OFFSET - BODY_OFFSET, (short) (body.position() + BODY_OFFSET - TEXT_OFFSET))
                .array();
    }

    /** Turns a frame of {@link MessageLayout#writeUnfinished} into the note of a possible gap, and returns the length of its payload. */
    public static int writePossible(final long frame, final String text) {
        OffHeap.put(frame + BODY_OFFSET, body(false, text), 0, LENGTH - BODY_OFFSET);
        return LENGTH;
    }

    /** Returns whether the frame of a receipt can be a note. */
    public static boolean hasLength(final long receipt) {
        return OffHeap.getU64(receipt + ReceiptLayout.PAYLOAD_LENGTH_OFFSET) == LENGTH;
    }

    /** Returns whether a frame is a note, of any version. The other methods require that. */
    public static boolean isNote(final long frame, final long receipt) {
        return hasLength(receipt)
                && MessageLayout.count(frame) == 0
                && !MessageLayout.isBlock(frame)
                && MessageLayout.isValid(frame)
                && MessageLayout.earlierFrames(frame) == 0;
    }

    /** Returns whether messages are missing for certain. */
    public static boolean isCertain(final long frame) {
        return isKnown(frame) && OffHeap.getU16(frame + KIND_OFFSET) == 1;
    }

    /** Returns the text as one line. Another site has written it, so control characters become spaces. */
    public static String text(final long frame) {
        if (!isKnown(frame)) {
            return "this note has an unknown format. Read it with a later version";
        }
        final byte[] text = new byte[OffHeap.getU16(frame + TEXT_LENGTH_OFFSET)];
        OffHeap.get(frame + TEXT_OFFSET, text, 0, text.length);
        return new String(text, StandardCharsets.UTF_8).replaceAll("\\p{Cc}", " ");
    }

    private static boolean isKnown(final long frame) {
        return OffHeap.getU32(frame + BODY_OFFSET) == MAGIC
                && OffHeap.getU16(frame + TEXT_LENGTH_OFFSET) <= LENGTH - TEXT_OFFSET;
    }
}
