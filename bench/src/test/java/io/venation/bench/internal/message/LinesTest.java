package io.venation.bench.internal.message;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LinesTest {
    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16"})
    void shouldRepeatTheLinesOfAFile(final String charset, @TempDir final Path folder) throws IOException {
        final Path file = Files.writeString(folder.resolve("input"), "tea\nmilk\rjam\n", Charset.forName(charset));
        final Lines lines = Lines.of(file.toString());
        assertEquals("milk", lines.numbered(1).getStringWithoutLengthAscii(0, 4));
        assertEquals(3, lines.numbered(2).capacity());
        assertEquals("tea", lines.numbered(3).getStringWithoutLengthAscii(0, 3));
    }
}
