package io.venation.object;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.frame.internal.OffHeap;
import io.venation.object.internal.DirectoryWriter;
import io.venation.object.internal.ObjectLayout;
import io.venation.object.internal.ObjectNodes;
import io.venation.receipt.Digest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes and reads directory nodes of version 2. */
class ExtendedNodeTest {
    private static final int FIRST_MODE = 18;
    /** The length of an entry with a name of one byte. */
    private static final int ENTRY_LENGTH = 57;

    private final ObjectFixture fixture = new ObjectFixture();
    private final DirectoryWriter writer = new DirectoryWriter(fixture.store);
    private final Digest empty = writer.finish();

    @AfterEach
    void close() {
        fixture.close();
    }

    private DirectoryEntry entry(final String name, final int mode) {
        return new DirectoryEntry.Directory(ByteName.of(name), mode, Instant.EPOCH, 0, empty);
    }

    private Digest write(final List<DirectoryEntry> entries) {
        entries.forEach(writer::add);
        return writer.finish();
    }

    private List<DirectoryEntry> read(final Digest root) {
        final List<DirectoryEntry> entries = new ArrayList<>();
        final DirectoryReader reader = fixture.directoryReader();
        reader.open(root);
        reader.forEach(entries::add);
        return entries;
    }

    @Test
    void shouldKeepEachModeAndUseVersion2OnlyWhereItIsNeeded() {
        final List<DirectoryEntry> entries = IntStream.rangeClosed(0, 07777)
                .mapToObj(i -> entry("d" + (10_000 + i), 07777 - i))
                .toList();
        assertEquals(entries, read(write(entries)));
        assertEquals(2, ObjectLayout.version(fixture.copyOf(write(List.of(entry("a", 01777))))));

        final long plain = fixture.copyOf(write(List.of(entry("a", 0777))));
        assertEquals(1, ObjectLayout.version(plain));
        OffHeap.putU8(plain + ObjectLayout.VERSION_OFFSET, 2);
        assertEquals(ObjectFault.WRONG_ENTRY, ObjectNodes.check(plain), "equal content has one root");
        OffHeap.putU16(plain + FIRST_MODE, 010000);
        assertEquals(ObjectFault.WRONG_ENTRY, ObjectNodes.check(plain));
        OffHeap.putU8(plain + ObjectLayout.VERSION_OFFSET, 3);
        assertEquals(ObjectFault.UNKNOWN_VERSION, ObjectNodes.check(plain));
    }

    /** Returns a node with the entries a and b. The first one has attributes. */
    private long withAttributes(final String hex) {
        final long node = fixture.copyOf(write(List.of(entry("a", 0755), entry("b", 0700))));
        final long end = node + ObjectLayout.BODY_OFFSET + ENTRY_LENGTH;
        final byte[] attributes = HexFormat.of().parseHex(hex.replace(" ", ""));
        final byte[] second = new byte[ENTRY_LENGTH];
        OffHeap.get(end, second, 0, second.length);
        OffHeap.put(end, attributes, 0, attributes.length);
        OffHeap.put(end + attributes.length, second, 0, second.length);
        OffHeap.putU16(node + FIRST_MODE, 0x8000 | 0755);
        OffHeap.putU8(node + ObjectLayout.VERSION_OFFSET, 2);
        return node;
    }

    @Test
    void shouldSkipAttributes() {
        final Digest root = fixture.put(withAttributes("0c00 0108e8030000e8030000 ff00"));

        assertEquals(List.of(entry("a", 0755), entry("b", 0700)), read(root));
        assertEquals(Set.of(root, empty), fixture.walk(root).nodes.keySet());
        assertEquals(Map.of(), fixture.walk(root).faults);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"0000", "0100 01", "0200 0000", "0200 0101", "0400 0200 0100", "0400 0100 0100", "ffff 0100"})
    void shouldRejectMalformedAttributes(final String hex) {
        assertEquals(ObjectFault.WRONG_ENTRY, ObjectNodes.check(withAttributes(hex)));
    }
}
