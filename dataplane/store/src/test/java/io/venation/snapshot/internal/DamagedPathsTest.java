package io.venation.snapshot.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.graph.NodeVisitor;
import io.venation.graph.internal.NodeKinds;
import io.venation.graph.internal.RootWalk;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.object.ByteName;
import io.venation.object.DirectoryEntry;
import io.venation.object.DirectoryLimits;
import io.venation.object.FrameFault;
import io.venation.object.ObjectWriter;
import io.venation.object.internal.DirectoryWriter;
import io.venation.receipt.Digest;
import io.venation.store.FrameSource;
import io.venation.store.MemoryFrameStore;
import java.lang.foreign.Arena;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class DamagedPathsTest {
    private static final int LARGE = 5_000_000;

    private final FrameKernels kernels = Kernels.select();
    private final MemoryFrameStore store = new MemoryFrameStore(kernels, DigestAlgorithm.BLAKE3);
    private final Set<Digest> lost = new HashSet<>();
    /** Provides all frames of the store except the lost ones. */
    private final FrameSource source =
            digest -> lost.contains(Digest.read(digest)) ? FrameSource.NOT_FOUND : store.get(digest);

    private final Arena arena = Arena.ofConfined();
    private final long digest = arena.allocate(32, 8).address();

    @AfterEach
    void close() {
        store.close();
        arena.close();
    }

    @Test
    void shouldFindEveryPathToAChunkWhetherItIsThereOrNot() {
        final Digest large = file(1, LARGE);
        final Digest small = file(2, 100);
        final Digest inner = directory(entry("a", large, LARGE), entry("b", small, 100));
        final Digest root = directory(entry("copy", large, LARGE), folder("one", inner), folder("two", inner));
        final List<Digest> chunks = new ArrayList<>();
        new RootWalk(store, kernels, DigestAlgorithm.BLAKE3).walk(large, new NodeVisitor() {
            @Override
            public void onChunk(final long digest, final int length) {
                chunks.add(Digest.read(digest));
            }

            @Override
            public void onDamage(final Digest address, final FrameFault fault) {}
        });
        final Digest chunk = chunks.get(chunks.size() / 2);
        assertEquals(List.of("copy", "one/a", "two/a"), paths(root, chunk));
        lost.add(chunk);
        assertEquals(List.of("copy", "one/a", "two/a"), paths(root, chunk));
        assertEquals(List.of("one/b", "two/b"), paths(root, small));
        assertEquals(List.of(""), paths(large, chunk));
        assertEquals(List.of(), paths(small, chunk));
    }

    @Test
    void shouldNameADirectoryWhoseListIsDamaged() {
        final Digest small = file(2, 100);
        final DirectoryEntry[] entries = new DirectoryEntry[2_000];
        for (int i = 0; i < entries.length; i++) {
            entries[i] = entry("%04d".formatted(i), small, 100);
        }
        final Digest wide = directory(entries);
        final Digest root = directory(entry("a", small, 100), folder("wide", wide));
        final List<Digest> nodes = new ArrayList<>();
        wide.write(digest);
        NodeKinds.references(store.get(digest), (node, kind, level, length) -> nodes.add(Digest.read(node)));
        assertTrue(nodes.size() > 2, "a directory of several nodes");
        for (final Digest node : List.of(wide, nodes.get(1))) {
            assertEquals(List.of("wide"), paths(root, node));
            lost.add(node);
            assertEquals(List.of("wide"), paths(root, node));
            lost.clear();
        }
        assertEquals(List.of(""), paths(root, root));
    }

    @Test
    void shouldNameADirectoryInsteadOfContentsBeyondTheDepthLimit() {
        final Digest small = file(2, 100);
        Digest root = directory(entry("f", small, 100));
        for (int i = 0; i < 2 * DirectoryLimits.DEFAULT.depth(); i++) {
            root = directory(folder("a", root));
        }
        assertEquals(List.of("a" + "/a".repeat(DirectoryLimits.DEFAULT.depth() - 1)), paths(root, small));
    }

    @Test
    void shouldStopWhenTheVisitorHasEnoughOfPaths() {
        final Digest small = file(2, 100);
        Digest root = directory(entry("f", small, 100));
        for (int i = 0; i < 40; i++) {
            root = directory(folder("a", root), folder("b", root));
        }
        final int[] count = new int[1];
        assertFalse(new DamagedPaths(source, Set.of(small)).forEach(root, path -> ++count[0] < 1_000));
        assertEquals(1_000, count[0]);
    }

    private List<String> paths(final Digest root, final Digest frame) {
        final List<String> paths = new ArrayList<>();
        assertTrue(new DamagedPaths(source, Set.of(frame))
                .forEach(
                        root,
                        path -> paths.add(path.stream().map(ByteName::toString).collect(Collectors.joining("/")))));
        return paths;
    }

    private Digest file(final long seed, final int length) {
        final byte[] bytes = new byte[length];
        new SplittableRandom(seed).nextBytes(bytes);
        final ObjectWriter writer = new ObjectWriter(store);
        writer.write(bytes, 0, length);
        return writer.finish();
    }

    private static DirectoryEntry entry(final String name, final Digest file, final long length) {
        return new DirectoryEntry.File(ByteName.of(name), 0644, Instant.EPOCH, length, file);
    }

    private static DirectoryEntry folder(final String name, final Digest directory) {
        return new DirectoryEntry.Directory(ByteName.of(name), 0755, Instant.EPOCH, 2, directory);
    }

    private Digest directory(final DirectoryEntry... entries) {
        final DirectoryWriter writer = new DirectoryWriter(store);
        for (final DirectoryEntry entry : entries) {
            writer.add(entry);
        }
        return writer.finish();
    }
}
