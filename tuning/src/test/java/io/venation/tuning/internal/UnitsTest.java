package io.venation.tuning.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class UnitsTest {
    @ParameterizedTest
    @CsvSource({
        "4096, 1024, 4096",
        "4M, 1024, 4194304",
        "4MB, 1024, 4194304",
        "200GB, 1000, 200000000000",
        "2.5 k, 1000, 2500",
        "1KiB, 1000, 1024",
        "1tb, 1000, 1000000000000"
    })
    void shouldParseSizes(final String text, final int factor, final long bytes) {
        assertEquals(OptionalLong.of(bytes), Units.bytes(text, factor));
    }

    @ParameterizedTest
    @ValueSource(strings = {"80m", "80M", "80Mbit", "80 mbit/s", "80Mbps", "80Mb/s", "0.08g", "80000kbps", "10MB/s"})
    void shouldParseRates(final String text) {
        assertEquals(OptionalLong.of(10_000_000), Units.bytesPerSecond(text));
    }

    @ParameterizedTest
    @ValueSource(strings = {"80", "80MB", "80mb", "80mb/s", "80mbps", "80MBPS", "80Mi"})
    void shouldNotGuessBitsOrBytes(final String text) {
        assertEquals(OptionalLong.empty(), Units.bytesPerSecond(text));
    }

    @ParameterizedTest
    @CsvSource({
        "30m, PT30M",
        "30 min, PT30M",
        "7D, P7D",
        "1h30m, PT90M",
        "1.500ms, PT0.0015S",
        "0s, PT0S",
        "999999999d, P999999999D"
    })
    void shouldParseDurations(final String text, final Duration duration) {
        assertEquals(Optional.of(duration), Units.duration(text));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "m", "-1m", "1,5g", "1.500g", "1.5", "7x", "8Gb", "1h30", "1h6M", "99999999999999999999m"})
    void shouldRefuseInvalidAndAmbiguousText(final String text) {
        assertEquals(OptionalLong.empty(), Units.bytes(text, Units.DECIMAL));
        assertEquals(OptionalLong.empty(), Units.bytesPerSecond(text));
        assertEquals(Optional.empty(), Units.duration(text));
    }
}
