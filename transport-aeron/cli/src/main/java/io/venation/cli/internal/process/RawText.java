package io.venation.cli.internal.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;

/**
 * Carries stored bytes, such as the names in a file tree, through text to the output without loss. Bytes are decoded as
 * UTF-8. Each invalid byte 80..FF becomes a character U+DC80..U+DCFF, as in Python's PEP 383. Any thread.
 */
public final class RawText {
    private RawText() {}

    /**
     * Decodes bytes.
     *
     * @param bytes any bytes.
     * @return text from which {@link #encode} makes the same bytes again.
     */
    public static String decode(final byte[] bytes) {
        final CharsetDecoder decoder = UTF_8.newDecoder();
        final ByteBuffer input = ByteBuffer.wrap(bytes);
        final CharBuffer text = CharBuffer.allocate(bytes.length);
        CoderResult result = decoder.decode(input, text, true);
        while (result.isError()) {
            for (int i = 0; i < result.length(); i++) {
                text.put((char) (0xDC00 | (input.get() & 0xFF)));
            }
            result = decoder.decode(input, text, true);
        }
        return text.flip().toString();
    }

    /**
     * Encodes text.
     *
     * @param text from {@link #decode}, or any text.
     * @return the bytes of the text.
     */
    public static byte[] encode(final String text) {
        if (text.chars().noneMatch(c -> Character.isSurrogate((char) c))) {
            return text.getBytes(UTF_8);
        }
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream(text.length() + 16);
        text.codePoints().forEach(codePoint -> {
            if (isByte(codePoint)) {
                bytes.write(codePoint);
            } else {
                bytes.writeBytes(Character.toString(codePoint).getBytes(UTF_8));
            }
        });
        return bytes.toByteArray();
    }

    /**
     * Replaces invalid UTF-8 with U+FFFD.
     *
     * @param text from {@link #decode}, or any text.
     * @return well-formed text.
     */
    public static String wellFormed(final String text) {
        return new String(encode(text), UTF_8);
    }

    private static boolean isByte(final int codePoint) {
        return codePoint >= 0xDC80 && codePoint <= 0xDCFF;
    }
}
