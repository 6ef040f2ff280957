package io.venation.host.internal.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.receipt.Digest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class SharedReadsTest {
    private static final byte[] FRAME = {1};

    private final SharedReads reads = new SharedReads();
    private final List<Consumer<byte[]>> searches = new ArrayList<>();
    private final List<byte[]> results = new ArrayList<>();

    private void read(final int count) {
        for (int i = 0; i < count; i++) {
            reads.read(Digest.of(FRAME), searches::add, results::add);
        }
    }

    @Test
    void shouldFetchAFrameOnce() {
        read(3);
        searches.removeFirst().accept(FRAME);

        assertEquals(List.of(FRAME, FRAME, FRAME), results);
        assertEquals(List.of(), searches);
    }

    @Test
    void shouldNotPassOnTheFailureOfAnEarlierSearch() {
        read(3);
        searches.removeFirst().accept(null);
        searches.removeFirst().accept(FRAME);

        assertEquals(Arrays.asList(null, FRAME, FRAME), results);
        assertEquals(List.of(), searches);
    }
}
