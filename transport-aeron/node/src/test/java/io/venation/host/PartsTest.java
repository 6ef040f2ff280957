package io.venation.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.constantpool.Utf8Entry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Checks the dependencies between the parts of a node in the class files. A nested class counts as its outer class. */
final class PartsTest {
    private static final String HOST = "io/venation/host/";
    private static final Pattern CLASS_NAME = Pattern.compile(HOST + "((?:[a-z]+/)*[A-Z]\\w*)");

    /** A package below {@code internal}, and the classes outside it that belong to the same part. */
    private record Part(String name, List<String> others) {
        Part(final String name, final String... others) {
            this(name, List.of(others));
        }

        boolean contains(final String type) {
            return type.startsWith("internal/" + name + "/") || others.contains(type);
        }
    }

    /** A part uses only the parts before it. The last one wires the others, and has no package of its own. */
    private static final List<Part> PARTS = List.of(
            new Part("runtime", "NodeDirectory", "Invitation", "LowPriority"),
            new Part("connection", "NodeClient"),
            new Part("cluster"),
            new Part("byzantine", "internal/Equivocation"),
            new Part("ledger", "ClusterLedger", "Transactions", "PlannedChange", "BlockedPorts"),
            new Part("store", "DistributedCAM", "NetworkCheck", "StoreStatus", "DiskUsage"),
            new Part("guest"),
            new Part("request"),
            new Part(
                    "node",
                    "VenationNode",
                    "NodeContext",
                    "NodeStatus",
                    "NodeMetrics",
                    "internal/DeliveryProof",
                    "FirstStart",
                    "DirectoryCheck"));

    /** By class: the classes that it uses. All names are relative to {@link #HOST}. */
    private static final Map<String, Set<String>> USES = new TreeMap<>();

    @BeforeAll
    static void readClasses() throws Exception {
        final Path sources = Path.of(System.getProperty("venation.root"), "transport-aeron/node/src/main/java", HOST);
        final Path classes = Path.of(
                        VenationNode.class.getResource("VenationNode.class").toURI())
                .getParent();
        try (Stream<Path> files = Files.walk(classes)) {
            for (final Path file : files.filter(
                            each -> each.getFileName().toString().matches("[A-Z].*\\.class"))
                    .toList()) {
                final String type = classes.relativize(file).toString().replaceFirst("[$.].*", "");
                if (Files.exists(sources.resolve(type + ".java"))) { // no test, and no leftover of an earlier build
                    addUses(Files.readAllBytes(file), USES.computeIfAbsent(type, _ -> new TreeSet<>()));
                }
            }
        }
        assertTrue(USES.get("VenationNode").contains("internal/connection/Peers"));
    }

    private static void addUses(final byte[] classFile, final Set<String> uses) {
        for (final PoolEntry entry : ClassFile.of().parse(classFile).constantPool()) {
            if (entry instanceof final Utf8Entry text) {
                CLASS_NAME.matcher(text.stringValue()).results().forEach(name -> uses.add(name.group(1)));
            }
        }
    }

    @Test
    void shouldUseOnlyEarlierParts() {
        assertEquals(Set.of(), uses((user, used) -> partIndex(used) > partIndex(user)));
    }

    /** With the order of the parts, this confines each cycle to one part. It also keeps the entry points out of such cycles. */
    @Test
    void shouldHaveNoCycleAcrossPackages() {
        assertEquals(
                Set.of(),
                uses((user, used) -> !packageOf(user).equals(packageOf(used))
                        && reachableFrom(used).contains(user)));
    }

    private static Set<String> uses(final BiPredicate<String, String> isWrong) {
        return USES.keySet().stream()
                .flatMap(user -> USES.get(user).stream()
                        .filter(used -> isWrong.test(user, used))
                        .map(used -> user + " uses " + used))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static int partIndex(final String type) {
        return PARTS.indexOf(PARTS.stream()
                .filter(part -> part.contains(type))
                .findFirst()
                .orElseThrow(() -> new AssertionError(type + " belongs to no part")));
    }

    private static String packageOf(final String type) {
        return type.substring(0, type.lastIndexOf('/') + 1);
    }

    private static Set<String> reachableFrom(final String type) {
        final Set<String> found = new TreeSet<>();
        final Deque<String> next = new ArrayDeque<>(List.of(type));
        while (!next.isEmpty()) {
            final String each = next.remove();
            if (found.add(each)) {
                next.addAll(USES.get(each));
            }
        }
        return found;
    }
}
