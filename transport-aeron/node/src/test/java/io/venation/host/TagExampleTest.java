package io.venation.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.aeron.FreePort;
import io.venation.graph.internal.NodeKinds;
import io.venation.host.internal.store.RemoteStore;
import io.venation.host.internal.store.StoreAccess;
import io.venation.receipt.Digest;
import io.venation.security.KeyDirectory;
import io.venation.security.TrustedNode;
import io.venation.tree.TreeBatch;
import java.lang.foreign.Arena;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

final class TagExampleTest {
    private static final int PORT_COUNT = 5;
    private static final int POST_COUNT = 20_000;

    @TempDir
    private Path folder;

    /** The two maps have more than 100 frames. */
    @Test
    @Timeout(120)
    void shouldFetchOnlyTheFramesOnThePath() throws Exception {
        final KeyDirectory keys = new KeyDirectory(NodeDirectory.keysIn(folder), new char[0]);
        try (VenationNode node = VenationNode.launch(new NodeContext(new NodeDirectory(folder, keys))
                .listen("127.0.0.1:" + FreePort.find(PORT_COUNT))
                .store())) {
            final TreeBatch posts = new TreeBatch();
            for (int i = 0; i < POST_COUNT; i++) {
                posts.put(bytes(name(i)), bytes((i % 3 == 0 ? "cats " : "birds ") + (i % 2 == 0 ? "dogs" : "fish")));
            }
            final Digest byTag;
            try (DistributedCAM store = node.cam()) {
                byTag = TagExample.publish(store, posts);
                assertTrue(store.frameCount() > 100);
            }
            keys.trustMembers(() -> List.of(TrustedNode.unnamed(node.id(), List.of(), "")));
            final List<Digest> fetched = new ArrayList<>();
            try (RemoteStore access = new RemoteStore(node.address(), null, keys);
                    DistributedCAM store = NodeParts.cam(recording(access, fetched))) {
                assertEquals(
                        IntStream.range(0, 32).mapToObj(i -> name(3 * i)).toList(),
                        TagExample.find(store, byTag, "cats"));
            }
            assertPath(node.cam(), byTag, fetched);
        }
    }

    private static String name(final int number) {
        return "post %05d".formatted(number);
    }

    private static byte[] bytes(final String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static StoreAccess recording(final StoreAccess access, final List<Digest> fetched) {
        return (StoreAccess) Proxy.newProxyInstance(
                StoreAccess.class.getClassLoader(), new Class<?>[] {StoreAccess.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("read")) {
                        ((List<?>) arguments[0]).forEach(frame -> fetched.add((Digest) frame));
                    }
                    return method.invoke(access, arguments);
                });
    }

    /** Checks that frames lead from the root to a leaf, and perhaps to the next one. */
    private static void assertPath(final DistributedCAM store, final Digest root, final List<Digest> fetched) {
        assertEquals(root, fetched.getFirst());
        Set<Digest> children = Set.of(root);
        int next = 0;
        try (Arena arena = Arena.ofConfined()) {
            final long digest = arena.allocate(32, 8).address();
            while (!children.isEmpty()) {
                assertTrue(children.contains(fetched.get(next)));
                fetched.get(next++).write(digest);
                final Set<Digest> below = new HashSet<>();
                NodeKinds.references(store.get(digest), (child, kind, level, length) -> below.add(Digest.read(child)));
                if (below.isEmpty()) {
                    assertTrue(children.containsAll(fetched.subList(next, fetched.size())));
                }
                children = below;
            }
        }
        assertTrue(next > 1 && fetched.size() <= next + 1, fetched::toString);
    }

    @Test
    void shouldShowTheExampleThatCompiles() throws Exception {
        final Path root = Path.of(System.getProperty("venation.root"));
        final String source = Files.readString(Path.of("src/test/java/io/venation/host/TagExample.java"));
        final Matcher shown = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(root.resolve("docs/guides/network-store.md")));
        assertTrue(shown.find());
        final String compiled = source.substring(source.indexOf("// begin\n") + 9, source.indexOf("    // end"));
        assertEquals(
                compiled.stripTrailing().stripIndent().strip(), shown.group(1).strip());
    }
}
