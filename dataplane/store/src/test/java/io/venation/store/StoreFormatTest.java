package io.venation.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.frame.internal.SealedFrameLayout;
import io.venation.internal.codec.frame.FrameKind;
import io.venation.internal.codec.object.EntryKind;
import io.venation.internal.codec.store.JournalRecordKind;
import io.venation.internal.codec.store.StoreFileKind;
import io.venation.object.internal.ObjectLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the tables in docs/internals/formats with the schema. */
class StoreFormatTest {
    private static final Pattern ROW = Pattern.compile("\\| (\\w+) \\| (\\d+) \\| (\\d+) \\|");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "store.StoreFileHeader",
                "store.StoreJournalRecord",
                "store.StoreControl",
                "store.StoreReaderEntry",
                "store.StoreCheckpoint",
                "object.ObjectNode",
                "object.ChildReference",
                "object.DirectoryEntry",
                "tree.TreeNode",
                "tree.TypedReference"
            })
    void shouldDocumentEveryField(final String message) throws Exception {
        final Class<?> codec = Class.forName("io.venation.internal.codec." + message + "Encoder");
        int next = 0;
        for (final String line : table(message)) {
            final Matcher row = ROW.matcher(line);
            if (row.matches()) {
                assertEquals(next, Integer.parseInt(row.group(2)), line);
                assertEquals(codec.getMethod(row.group(1) + "EncodingOffset").invoke(null), next, line);
                assertEquals(
                        codec.getMethod(row.group(1) + "EncodingLength").invoke(null),
                        Integer.parseInt(row.group(3)),
                        line);
                next += Integer.parseInt(row.group(3));
            }
        }
        assertEquals(codec.getField("BLOCK_LENGTH").get(null), next, message);
    }

    @Test
    void shouldUseTheCodesOfTheSchema() throws ReflectiveOperationException {
        for (final JournalRecordKind kind : JournalRecordKind.values()) {
            if (isKnown(kind)) {
                assertEquals(
                        kind.value(),
                        JournalLayout.class.getDeclaredField(kind.name()).getInt(null),
                        kind.name());
            }
        }
        for (final FileKind kind : FileKind.values()) {
            assertEquals(StoreFileKind.valueOf(kind.name()).value(), kind.code());
        }
        assertEquals(EntryKind.FILE.value(), ObjectLayout.KIND_FILE);
        assertEquals(EntryKind.DIRECTORY.value(), ObjectLayout.KIND_DIRECTORY);
        assertEquals(EntryKind.SYMBOLIC_LINK.value(), ObjectLayout.KIND_LINK);
        assertEquals(EntryKind.ORDERED_MAP.value(), ObjectLayout.KIND_TREE);
        assertEquals(FrameKind.LATTICE_FRAME.value(), SealedFrameLayout.KIND_LATTICE_FRAME);
    }

    private static boolean isKnown(final JournalRecordKind kind) {
        return kind != JournalRecordKind.SBE_UNKNOWN && kind != JournalRecordKind.NULL_VAL;
    }

    private static Iterable<String> table(final String message) throws IOException {
        final Path formats = Path.of(System.getProperty("venation.root"), "docs/internals/formats");
        final String text = String.join(
                "\n",
                Files.readString(formats.resolve("store.md")),
                Files.readString(formats.resolve("objects.md")),
                Files.readString(formats.resolve("ordered-maps.md")));
        final int from = text.indexOf("| " + message.substring(message.indexOf('.') + 1));
        assertTrue(from >= 0, message);
        return text.substring(from, text.indexOf("\n\n", from)).lines().toList();
    }
}
