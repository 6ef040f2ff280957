package io.venation.cli.internal.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AmountTest {
    @ParameterizedTest
    @CsvSource({
        "0, 0 bytes",
        "1, 1 byte",
        "999, 999 bytes",
        "1000, 1.00 kB",
        "9994, 9.99 kB",
        "9995, 10.0 kB",
        "99949, 99.9 kB",
        "999499, 999 kB",
        "999500, 1.00 MB",
        "12345678, 12.3 MB",
        "1200000000, 1.20 GB",
        "9000000000000, '9,000 GB'"
    })
    void shouldShowThreeDigits(final long bytes, final String text) {
        assertEquals(text, Amount.of(bytes));
    }

    @Test
    void shouldCountFrames() {
        assertEquals("0 frames", Amount.frames(0));
        assertEquals("1 frame", Amount.frames(1));
        assertEquals("1,234 frames", Amount.frames(1_234));
    }

    @Test
    void shouldNameFilesTimeAndRate() {
        assertEquals("5.00 MB in 1 file, copied, 0.050 s, 100 MB/s", Amount.moved(5_000_000, 1, "copied", 0.05));
        assertEquals("0 bytes in 2 files, copied, 0.000 s, 0 bytes/s", Amount.moved(0, 2, "copied", 0));
    }
}
