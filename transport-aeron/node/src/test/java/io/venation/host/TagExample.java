package io.venation.host;

import io.venation.frame.internal.OffHeap;
import io.venation.receipt.Digest;
import io.venation.tree.IndexKey;
import io.venation.tree.TreeBatch;
import io.venation.tree.TreeIndex;
import io.venation.tree.TreeReader;
import io.venation.tree.TreeSalt;
import io.venation.tree.TreeWriter;
import java.lang.foreign.Arena;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Contains the example of docs/guides/network-store.md: publishes posts, and finds those with a tag. */
final class TagExample {
    private TagExample() {}

    // begin
    /** Publishes posts, and an index of their tags. The keys are the names of the posts, the values their tags. */
    static Digest publish(final DistributedCAM store, final TreeBatch posts) {
        final TreeWriter writer = new TreeWriter(store, TreeSalt.OPEN);
        final Digest map = writer.apply(writer.empty(), posts);
        pin(store, map);
        final TreeIndex index = new TreeIndex(store, TreeSalt.OPEN, (name, nameLength, tags, tagsLength, entries) -> {
            for (final String tag : text(tags, tagsLength).split(" ")) {
                entries.key().clear().term(tag);
                entries.add();
            }
        });
        final Digest byTag = index.update(index.empty(), writer.empty(), map);
        pin(store, byTag);
        return byTag;
    }

    /** Returns the names of the first 32 posts with a tag. */
    static List<String> find(final DistributedCAM store, final Digest byTag, final String tag) {
        final TreeReader reader = new TreeReader(store);
        reader.open(byTag);
        final IndexKey start = new IndexKey().term(tag);
        final List<String> names = new ArrayList<>();
        reader.scan(start, 32, (key, length, value, valueLength) -> {
            names.add(text(key + start.length(), length - start.length())); // the name follows the tag
        });
        return names;
    }
    // end

    private static void pin(final DistributedCAM store, final Digest root) {
        try (Arena arena = Arena.ofConfined()) {
            final long digest = arena.allocate(32, 8).address();
            root.write(digest);
            store.pin(digest);
        }
    }

    private static String text(final long address, final int length) {
        final byte[] bytes = new byte[length];
        OffHeap.get(address, bytes, 0, length);
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
