package io.venation.log;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The simulator has too few streams for the threads that change their roles side by side. */
@Tag("slow")
class ManyStreamsTest extends Sites {
    private static final List<String> NAMES =
            IntStream.range(0, 24).mapToObj(i -> "stream-" + i).toList();

    private Site start(final String name) throws Exception {
        final String[] peers =
                Stream.of("a", "b", "c").filter(peer -> !peer.equals(name)).toArray(String[]::new);
        for (final String peer : peers) {
            keys(name).trust(peer, keys(peer).key().id(), address(peer), "read:*", "promote:*");
        }
        return start(builder(name, peers).together(true));
    }

    @Test
    void shouldMoveAllStreamsThroughThreeSitesWithoutALoss() throws Exception {
        final List<Site> sites = List.of(start("a"), start("b"), start("c"));
        for (final String name : NAMES) { // so that the sites create them all at once
            sites.getFirst().log(name);
        }
        for (final String name : NAMES) {
            append(sites.getFirst().log(name), "first");
        }
        for (final Site next : List.of(sites.get(1), sites.get(2), sites.get(0))) {
            next.log(NAMES.getFirst()).promote();
            for (final String name : NAMES) {
                awaitOriginal(next.log(name));
                append(next.log(name), name + " at " + sites.indexOf(next));
            }
        }
        for (final Site site : sites) {
            for (final String name : NAMES) {
                try (Cursor cursor = site.log(name).read(Position.START)) {
                    assertEquals(List.of("first", name + " at 1", name + " at 2", name + " at 0"), take(cursor, 4));
                }
            }
        }
    }
}
