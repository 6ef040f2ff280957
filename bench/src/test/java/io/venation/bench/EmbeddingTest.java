package io.venation.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.aeron.LatticePlane;
import io.venation.cli.internal.trial.ReservedPorts;
import io.venation.frame.LatticeFrame;
import io.venation.hashing.Kernels;
import io.venation.store.MappedFrameStore;
import io.venation.store.StoreListener;
import io.venation.store.StoreOptions;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests an application that uses the jars without {@code .config/jvm.options}, on the class path and on the module
 * path. The error message must name the missing JVM flags, and with these flags the application must work.
 */
class EmbeddingTest {
    private static final String CLASS_PATH =
            System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
    private static final String WITHOUT_CHRONICLE = Arrays.stream(CLASS_PATH.split(File.pathSeparator))
            .filter(entry -> !entry.matches(".*/(chronicle-|posix-|jnr-|jffi-)[^/]*"))
            .collect(Collectors.joining(File.pathSeparator));
    private static final String FLAG_OF_AGRONA = "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED";
    private static final Pattern FLAG = Pattern.compile("--add-\\S+=java\\.base/\\S+");
    /** Jars that a store, a plane and a node need. The JVM refuses them if two have the same package. */
    private static final Pattern NEEDED = Pattern.compile(
            ".*/(native|hashing|dataplane|tuning|transport-aeron)/target/[^/]*|.*/(agrona|aeron-|slf4j-api"
                    + "|commons-io|prometheus-metrics-(model|config)"
                    + "|bcprov|chronicle-core|chronicle-bytes|posix|jnr-|jffi|jna|asm)[^/]*\\.jar");

    @TempDir
    private Path folder;

    /** The application: it puts a frame into a store, then it opens a stream. */
    static final class Application {
        public static void main(final String[] args) throws Exception {
            print(() -> {
                try (MappedFrameStore store = MappedFrameStore.open(
                                Path.of(args[0]), Kernels.select(), StoreOptions.DEFAULT, StoreListener.NONE);
                        Arena arena = Arena.ofConfined()) {
                    final long frame = arena.allocate(LatticeFrame.LENGTH, 64).address();
                    store.put(
                            frame,
                            LatticeFrame.LENGTH,
                            1,
                            arena.allocate(32, Long.BYTES).address());
                    return store.frameCount() + " frame";
                }
            });
            print(() -> {
                try (LatticePlane plane = LatticePlane.launch()) {
                    plane.addSubscription("aeron:ipc", 1).close();
                    return "1 stream";
                }
            });
        }

        private static void print(final Callable<String> use) throws Exception {
            try {
                System.out.println(use.call());
            } catch (final IllegalStateException e) {
                System.out.println(e.getMessage());
            }
        }
    }

    @Test
    void shouldNameMissingFlagsOnTheClassPath() throws Exception {
        assertWorksWithTheFlagsThatItNames(List.of("-cp", CLASS_PATH));
    }

    @Test
    void shouldWorkOnTheModulePath() throws Exception {
        final List<String> entries = Arrays.stream(CLASS_PATH.split(File.pathSeparator))
                .filter(NEEDED.asMatchPredicate())
                .toList();
        assumeTrue(
                entries.stream().allMatch(entry -> entry.endsWith(".jar")), "skipped: only mvn verify makes the jars");
        assertWorksWithModules(entries);
    }

    private void assertWorksWithModules(final List<String> entries) throws Exception {
        final Path classes = Path.of(Application.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        assertWorksWithTheFlagsThatItNames(List.of(
                "--module-path",
                String.join(File.pathSeparator, entries),
                "--add-modules",
                "ALL-MODULE-PATH",
                "-cp",
                classes.toString()));
    }

    /** Maven puts only the required modules on the module path. So these two jars must contain the classes themselves. */
    @Test
    void shouldCompileAModuleThatRequiresTheReleasedNames() throws Exception {
        final Path descriptor = Files.writeString(
                folder.resolve("module-info.java"),
                "module application { requires io.venation.dataplane; requires io.venation.transport; }");
        final Path source = Files.writeString(folder.resolve("Uses.java"), """
                package application;

                record Uses(
                        io.venation.frame.LatticeFrame core,
                        io.venation.store.MappedFrameStore store,
                        io.venation.ledger.OrderedMap protocols,
                        io.venation.aeron.LatticePlane streams,
                        io.venation.log.Site replication,
                        io.venation.host.VenationNode node) {}
                """);
        final StringWriter output = new StringWriter();
        final PrintWriter out = new PrintWriter(output);
        final String modules = jar("dataplane") + File.pathSeparator + jar("transport-aeron");
        final int exitCode = ToolProvider.findFirst("javac")
                .orElseThrow()
                .run(out, out, "-p", modules, "-d", folder.toString(), descriptor.toString(), source.toString());
        assertEquals(0, exitCode, output::toString);
    }

    /** The JVM also refuses to start if two of the modules have the same package. */
    @Test
    void shouldWorkWithTheNestedModules() throws Exception {
        assertWorksWithModules(nestedModules());
    }

    /** Returns the jars of the nested modules and their libraries. */
    static List<String> nestedModules() {
        final List<String> modules = new ArrayList<>(Arrays.stream(CLASS_PATH.split(File.pathSeparator))
                .filter(NEEDED.asMatchPredicate())
                .toList());
        assertTrue(modules.removeAll(List.of(jar("dataplane"), jar("transport-aeron"))), modules::toString);
        Stream.of("core", "store", "protocols").forEach(name -> modules.add(jar("dataplane/" + name)));
        Stream.of("streams", "replication", "node").forEach(name -> modules.add(jar("transport-aeron/" + name)));
        return modules;
    }

    private static String jar(final String module) {
        final Matcher packaged =
                Pattern.compile("/target/transport-aeron(-[^/]*\\.jar)").matcher(CLASS_PATH);
        assumeTrue(packaged.find(), "skipped: only mvn verify makes the jars");
        return Path.of(
                        System.getProperty("venation.root"),
                        module,
                        "target",
                        module.replace('/', '-') + packaged.group(1))
                .toString();
    }

    private void assertWorksWithTheFlagsThatItNames(final List<String> path) throws Exception {
        final List<String> refusals = run(path, List.of());
        assertEquals(2, refusals.size(), refusals::toString);
        final List<String> flags = flags(refusals.getFirst());
        assertTrue(flags.containsAll(flags(refusals.getLast())), refusals::toString);
        assertEquals(List.of("1 frame", "1 stream"), run(path, flags));
    }

    private static List<String> flags(final String refusal) {
        return FLAG.matcher(refusal).results().map(MatchResult::group).toList();
    }

    @Test
    void shouldNeedChronicleOnlyForAStore() throws Exception {
        final List<String> lines = run(List.of("-cp", WITHOUT_CHRONICLE), List.of(FLAG_OF_AGRONA));
        assertTrue(lines.getFirst().contains("needs the library net.openhft:chronicle-bytes"), lines::toString);
        assertEquals("1 stream", lines.getLast());
    }

    /** The projects in {@code transport-aeron/src/it} check that Maven gives such applications neither library. */
    @Test
    void shouldRunASiteWithoutChronicleAndJnr() throws Exception {
        final int port;
        try (ReservedPorts ports = new ReservedPorts(0)) {
            port = ports.first();
        }
        assertEquals(
                List.of("transport-aeron-replication: hello"),
                java(List.of(
                        FLAG_OF_AGRONA,
                        "-cp",
                        WITHOUT_CHRONICLE,
                        ArtifactUses.class.getName(),
                        folder.toString(),
                        Integer.toString(port),
                        "transport-aeron-replication")));
    }

    private List<String> run(final List<String> path, final List<String> flags) throws Exception {
        final List<String> arguments = new ArrayList<>(flags);
        arguments.addAll(path);
        arguments.addAll(
                List.of(Application.class.getName(), folder.resolve("store").toString()));
        return java(arguments);
    }

    /** Returns the lines that the application printed to standard output. Libraries log to standard error. */
    private List<String> java(final List<String> arguments) throws Exception {
        final List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(arguments);
        final Path errors = folder.resolve("errors");
        final Process process =
                new ProcessBuilder(command).redirectError(errors.toFile()).start();
        final String output = new String(process.getInputStream().readAllBytes());
        assertEquals(0, process.waitFor(), () -> output + readString(errors));
        return output.lines().toList();
    }

    private static String readString(final Path file) {
        try {
            return Files.readString(file);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
