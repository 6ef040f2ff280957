package io.venation.cli.internal.text;

import io.venation.frame.internal.OffHeap;
import java.util.HexFormat;

/** Formats the keys of ordered maps, which are arbitrary bytes, as text. */
public final class MapKeyText {
    private MapKeyText() {}

    public static byte[] read(final long key, final int keyLength) {
        final byte[] bytes = new byte[keyLength];
        OffHeap.get(key, bytes, 0, keyLength);
        return bytes;
    }

    /**
     * Formats a key as one line of ASCII, which is unique for the key. Other bytes become {@code \xHH}, a backslash
     * {@code \\}.
     */
    public static String printable(final byte[] key) {
        final StringBuilder text = new StringBuilder(key.length);
        for (final byte b : key) {
            if (b == '\\') {
                text.append("\\\\");
            } else if (b >= ' ' && b <= '~') {
                text.append((char) b);
            } else {
                text.append("\\x").append(HexFormat.of().toHexDigits(b));
            }
        }
        return text.toString();
    }

    /** Formats a key for a sentence. It gets quotes unless it is one plain word, so that it cannot look like another key. */
    public static String word(final byte[] key) {
        final String text = printable(key);
        return text.matches("[!-~&&[^\"\\\\]]+") ? text : '"' + text.replace("\"", "\\\"") + '"';
    }

    public static String hex(final byte[] key) {
        return HexFormat.of().formatHex(key);
    }
}
