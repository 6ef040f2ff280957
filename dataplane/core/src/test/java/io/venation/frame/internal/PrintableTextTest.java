package io.venation.frame.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PrintableTextTest {
    @ParameterizedTest
    @CsvSource({
        "000A, \\n",
        "000D, \\r",
        "0009, \\t",
        "0000, \\u0000",
        "001B, \\u001b",
        "007F, \\u007f", // delete
        "009B, \\u009b", // starts an escape sequence on terminals with 8-bit controls
        "200B, \\u200b", // zero width
        "202E, \\u202e", // right-to-left override
        "2066, \\u2066",
        "2028, \\u2028",
        "2029, \\u2029",
        "FEFF, \\ufeff",
        "DC9B, \\udc9b", // a byte that is not UTF-8
        "E0041, \\udb40\\udc41" // invisible tag
    })
    void shouldEscapeWhatControlsATerminalOrALog(final String codePoint, final String escaped) {
        final String text = "a" + Character.toString(Integer.parseInt(codePoint, 16)) + "b";
        assertEquals("a" + escaped + "b", PrintableText.of(text));
    }

    @Test
    void shouldKeepPrintableText() {
        final String text = "ä 名前 \uD83D\uDE00 a\\nb";
        assertSame(text, PrintableText.of(text));
    }

    @Test
    void shouldKeepTheLinesOfAStackTraceOnly() {
        final Throwable error = new IllegalStateException("x\u001B[2J");
        error.setStackTrace(new StackTraceElement[] {new StackTraceElement("C", "m", "C.java", 1)});
        assertEquals(
                "java.lang.IllegalStateException: x\\u001b[2J\n    at C.m(C.java:1)", PrintableText.stackTrace(error));
    }
}
