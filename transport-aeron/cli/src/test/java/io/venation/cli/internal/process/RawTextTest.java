package io.venation.cli.internal.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RawTextTest {
    @Test
    void shouldGiveAnyBytesBack() {
        final long seed = 0x52_41_57L;
        final Random random = new Random(seed);
        for (int i = 0; i < 2_000; i++) {
            final byte[] bytes = new byte[random.nextInt(40)];
            random.nextBytes(bytes);
            for (int j = 0; j < bytes.length; j++) {
                if (random.nextBoolean()) {
                    bytes[j] &= 0x7F;
                }
            }
            final String text = RawText.decode(bytes);
            final String message =
                    "seed=" + seed + " i=" + i + " bytes=" + HexFormat.of().formatHex(bytes);
            assertArrayEquals(bytes, RawText.encode(text), message);
            assertEquals(new String(bytes, UTF_8), RawText.wellFormed(text), message);
        }
    }

    @Test
    void shouldKeepTextAsItIs() {
        final String text = "a\u00E9\u20AC\uD83C\uDF3F\uFFFD\n";
        assertEquals(text, RawText.decode(text.getBytes(UTF_8)));
        assertArrayEquals(text.getBytes(UTF_8), RawText.encode(text));
        assertEquals(text, RawText.wellFormed(text));
    }

    @Test
    void shouldCarryEncodedSurrogatesAsBytes() {
        final byte[] bytes = {(byte) 0xED, (byte) 0xB2, (byte) 0x80};
        assertEquals("\uDCED\uDCB2\uDC80", RawText.decode(bytes));
        assertArrayEquals(bytes, RawText.encode("\uDCED\uDCB2\uDC80"));
    }
}
