package io.venation.file.internal.target;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class NameFoldingTest {
    @ParameterizedTest
    @CsvSource({
        "A\u00e4\u00df, Trip/a.JPG, trip/a.jpg, trip/b.jpg",
        "a\u00c4\u00df, \u03a3, \u03c2, s",
        "a\u00e4ss, Ma\u00dfe, masse, mase",
        "aa\u0308\u00df, \u00e9, e\u0301, \u00c9",
        "a\u00e4\u00df., a../b., a/b, a/.b"
    })
    void shouldTakeTwoSpellingsAsOneEntry(
            final String found, final String first, final String twin, final String other) {
        final TargetSettings settings = new TargetSettings((_, _) -> {});
        settings.protection = (_, _) -> false;
        final CopiedEntries entries = new CopiedEntries(Path.of("/"), new byte[0], false, settings);
        entries.fold(NameFolding.of(found::equals));
        assertTrue(entries.claim(first.getBytes(UTF_8)));
        entries.keep(first.getBytes(UTF_8), null);
        for (final String path : new String[] {first, twin, other}) {
            assertEquals(!path.equals(other), entries.isKept(path.getBytes(UTF_8)), path);
        }
        assertFalse(entries.claim(twin.getBytes(UTF_8)));
        assertTrue(entries.claim(first.getBytes(UTF_8)));
        assertTrue(entries.claim(other.getBytes(UTF_8)));
    }
}
