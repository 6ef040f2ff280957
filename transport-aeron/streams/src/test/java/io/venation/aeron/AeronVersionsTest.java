package io.venation.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.driver.MediaDriver;
import io.venation.MemoryFolder;
import io.venation.TestJvm;
import io.venation.aeron.internal.AeronLibrary;
import io.venation.aeron.internal.stream.FrameImage;
import io.venation.transfer.Turns;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Runs an application with other jars of Aeron. */
final class AeronVersionsTest {
    @TempDir(factory = MemoryFolder.class)
    private Path folder;

    /** Runs {@link Application} with a jar in place of those whose name matches. */
    private String run(final String omitted, final String jar, final String... flags) throws Exception {
        final String all = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        final String classPath = Arrays.stream(all.split(":"))
                .filter(entry -> !Path.of(entry).getFileName().toString().matches(omitted))
                .collect(Collectors.joining(":", "", jar.isEmpty() ? "" : ":" + jar));
        final List<String> command = TestJvm.shortLived(flags);
        command.addAll(List.of(
                "-cp", classPath, "-Daeron.dir=" + folder, "-Dvenation.profile=small", Application.class.getName()));
        return StockAeron.run(command);
    }

    private static void assertContains(final String output, final String... lines) {
        for (final String line : lines) {
            assertTrue(output.contains(line), output);
        }
    }

    @Test
    void shouldConnectWithoutTheJarOfTheDriver() throws Exception {
        try (var _ = MediaDriver.launch(StockAeron.driver(folder))) {
            assertContains(
                    run("aeron-driver.*", ""),
                    "connect: done",
                    "launch: Venation's media driver needs io.aeron:aeron-driver 1.51.0, but found none");
        }
    }

    @Test
    @Tag("slow")
    void shouldConnectWithAnOlderClientAndDriver() throws Exception {
        assertContains(
                run("aeron-.*|agrona.*", StockAeron.jar("1.49.3"), "-Dstock.driver=true"),
                "connect: done",
                "launch: Venation's media driver needs io.aeron:aeron-driver 1.51.0, but found 1.49.3",
                "driver: Venation's media driver needs",
                "ledger: The ledger needs io.aeron:aeron-client 1.51.0, but found 1.49.3");
    }

    @Test
    void shouldNameTheOldestClient() throws Exception {
        assertContains(
                run("aeron-.*|agrona.*", StockAeron.jar("1.46.7")),
                "connect: A plane needs io.aeron:aeron-client 1.49.3 or newer, but found 1.46.7",
                "launch: Venation's media driver needs io.aeron:aeron-driver 1.51.0, but found 1.46.7");
    }

    @Test
    void shouldCallNoMethodOfAnImageThatAeronRemoves() throws Exception {
        final Set<String> called = new TreeSet<>();
        final Path classes = Path.of(FrameImage.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        try (Stream<Path> files = Files.walk(classes)) {
            for (final Path file :
                    files.filter(path -> path.toString().endsWith(".class")).toList()) {
                for (final PoolEntry entry : ClassFile.of().parse(file).constantPool()) {
                    if (entry instanceof final MemberRefEntry member
                            && member.owner().asInternalName().equals("io/aeron/Image")) {
                        called.add(member.name().stringValue() + member.type().stringValue());
                    }
                }
            }
        }
        assertTrue(called.contains("position()J"), called::toString);
        assertEquals(
                List.of(),
                called.stream()
                        .filter(name -> name.matches("controlledPeek.*|position\\(J.*"))
                        .toList());
    }

    /** Prints the result of each way to start. */
    static final class Application {
        private Application() {}

        public static void main(final String[] args) throws Throwable {
            final PlaneContext context = new PlaneContext().isOpen(true).verifyWorkers(1);
            try (AutoCloseable _ = Boolean.getBoolean("stock.driver")
                    ? MediaDriver.launch(StockAeron.driver(Path.of(System.getProperty("aeron.dir"))))
                    : null) {
                attempt("connect", () -> connect(context));
            }
            attempt("launch", () -> LatticePlane.launch().close());
            attempt("driver", () -> EmbeddedDriver.launch().close());
            attempt("ledger", AeronLibrary::requireForLedger);
        }

        private static void connect(final PlaneContext context) throws Exception {
            try (LatticePlane plane = LatticePlane.connect(context)) {
                for (final String channel : List.of("aeron:ipc", "aeron:udp?endpoint=" + FreePort.findAddress())) {
                    StockAeron.exchange(
                            plane.addMessagePublication(channel, 1),
                            100,
                            () -> {},
                            plane.addMessageSubscription(channel, 1));
                    final FrameSubscription subscription = plane.addSubscription(channel, 2);
                    final FramePublication publication = plane.addPublication(channel, 2);
                    final FrameClaim claim = new FrameClaim();
                    Turns.until(() -> publication.tryClaim(claim) >= 0);
                    claim.commit();
                    Turns.until(() -> subscription.poll(new Recorder().each, 1) == 1);
                    assertEquals(1, subscription.counters().framesVerified());
                }
            }
        }

        private static void attempt(final String name, final Executable action) throws Throwable {
            try {
                action.execute();
                System.out.println(name + ": done");
            } catch (final IllegalStateException e) {
                System.out.println(name + ": " + e.getMessage());
            }
        }
    }
}
