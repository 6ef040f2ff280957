package io.venation.cli.internal.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.venation.receipt.Digest;
import io.venation.security.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class JsonTest {
    record Inner(
            long timeMs,
            boolean isShared,
            @Json.Name("byte") Integer byteInPage,
            String issue) {}

    record Outer(String r96Digest, List<Inner> items, Map<String, Inner> byName, double gbPerS) {}

    @Test
    void shouldNameFieldsInSnakeCaseAndKeepTheirOrder() {
        assertEquals("{\"time_ms\":7,\"shared\":true,\"byte\":3,\"issue\":\"x\"}", Json.of(new Inner(7, true, 3, "x")));
    }

    @Test
    void shouldWriteNoFieldForNull() {
        assertEquals("{\"time_ms\":0,\"shared\":false}", Json.of(new Inner(0, false, null, null)));
        assertEquals("{}", Json.of(Collections.singletonMap("a", null)));
    }

    @Test
    void shouldInlineRecordsAndMaps() {
        record Part(int b) {}
        record Whole(int a, @Json.Inline Object part, int z) {}
        assertEquals("{\"a\":1,\"b\":2,\"z\":3}", Json.of(new Whole(1, new Part(2), 3)));
        assertEquals("{\"a\":1,\"c\":{\"b\":2},\"z\":3}", Json.of(new Whole(1, Map.of("c", new Part(2)), 3)));
        assertEquals("{\"a\":1,\"z\":3}", Json.of(new Whole(1, null, 3)));
        assertEquals("{\"b\":2,\"c\":3}", Json.merged(new Part(2), null, Map.of("c", 3)));
    }

    @Test
    void shouldWriteValuesAsText() {
        final Digest digest = new Digest(1, 2, 3, 4);
        assertEquals(
                "[\"" + digest + "\",\"1970-01-01T00:00:00Z\",\"monday\",\"a/b\",\"+/8=\"]",
                Json.of(List.of(digest, Instant.EPOCH, DayOfWeek.MONDAY, Path.of("a/b"), new byte[] {-5, -1})));
    }

    @Test
    void shouldParseItsOwnOutput() throws IOException {
        final Inner inner = new Inner(1L << 40, true, null, null);
        final Outer outer = new Outer("ä", List.of(inner), Map.of("someKey", new Inner(1, false, 2, "x")), 0.5);
        assertEquals(outer, Json.parse(Outer.class, Json.of(outer)));
        assertEquals(List.of(outer), Json.parseList(Outer.class, Json.of(List.of(outer))));
    }

    @Test
    void shouldParseEnumsAndIds() throws IOException {
        record Meeting(DayOfWeek day, List<NodeId> nodes) {}
        final Meeting meeting = new Meeting(DayOfWeek.MONDAY, List.of(NodeId.of(new Digest(1, 2, 3, 4))));
        assertEquals(meeting, Json.parse(Meeting.class, Json.of(meeting)));
        assertThrows(IOException.class, () -> Json.parse(Meeting.class, "{\"nodes\":[\"x\"]}"));
    }

    @Test
    void shouldIgnoreUnknownAndMissingFields() throws IOException {
        assertEquals(new Inner(0, true, null, null), Json.parse(Inner.class, "{\"other\":[{}],\"shared\":true}"));
        assertEquals(new Outer(null, null, null, 2), Json.parse(Outer.class, "{\"items\":null,\"gb_per_s\":2}"));
    }

    @Test
    void shouldRejectOtherText() {
        for (final String text : List.of("", "[]", "<html>", "{\"items\":3}", "{\"items\":[")) {
            assertThrows(IOException.class, () -> Json.parse(Outer.class, text), text);
        }
    }
}
