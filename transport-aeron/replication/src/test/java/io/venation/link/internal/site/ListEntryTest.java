package io.venation.link.internal.site;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.venation.link.internal.replica.Listing;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ListEntryTest {
    private static final UUID ID = new UUID(1, 2);

    @Test
    void shouldReadTheEntriesThatItHasWrittenIntoOneFrame() {
        final String name = "a b\n%0A";
        final List<ListEntry> entries = List.of(
                new ListEntry.Creation(name),
                new ListEntry.Removal(ID, ""),
                new ListEntry.Omission(name),
                new ListEntry.Update(name, new Listing(ID, new UUID(3, 4), 5, false, Map.of(-1L, 2L, 3L, -4L))),
                new ListEntry.Update(name, new Listing(ID, ID, 0, true, Map.of())),
                new ListEntry.Round(name, ID, 6),
                new ListEntry.Summary(7));

        assertEquals(
                entries, ListEntry.parse(entries.stream().map(ListEntry::line).collect(Collectors.joining())));
    }

    @Test
    void shouldTakeANameOfVersion1AsItIs() {
        assertEquals(List.of(new ListEntry.Creation("a\n%25")), ListEntry.parse("1 create a\n%25\n"));
        assertEquals(List.of(new ListEntry.Removal(ID, "a b")), ListEntry.parse("1 delete " + ID + " a b\n"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "2 create a", "3 create a\n", "2 create ../a\n", "2 round a\n", "2 rename a\n", "2 \n"})
    void shouldRefuseOtherText(final String frame) {
        assertThrows(IllegalArgumentException.class, () -> ListEntry.parse(frame));
    }
}
