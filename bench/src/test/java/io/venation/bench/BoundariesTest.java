package io.venation.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.aeron.LatticePlane;
import io.venation.bench.internal.BenchCommand;
import io.venation.cli.VenationMain;
import io.venation.frame.LatticeFrame;
import io.venation.hashing.Kernels;
import io.venation.nativehash.internal.NativeHash;
import io.venation.sim.Fault;
import io.venation.tuning.internal.HostFacts;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.Utf8Entry;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReference;
import java.lang.reflect.AccessFlag;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks the boundaries between packages and modules in the class files, which name every used type and method.
 * Imports do not.
 */
final class BoundariesTest {
    private static final Pattern WITHOUT_CYCLES =
            Pattern.compile("io/venation/(journal|link/internal/(site|replica|request))/");

    /** All packages in the order of the architecture. A package uses only packages before it, so there are no cycles. */
    private static final List<String> PACKAGES = List.of(
            "nativehash",
            "hashing",
            "internal",
            "frame",
            "receipt",
            "seal",
            "message",
            "ring",
            "store",
            "journal",
            "object",
            "merkle",
            "tree",
            "file",
            "graph",
            "replica",
            "snapshot",
            "node",
            "overlay",
            "ledger",
            "guest",
            "consensus",
            "cam",
            "sim",
            "tuning",
            "metrics",
            "security",
            "aeron",
            "session",
            "transfer",
            "peer",
            "link",
            "log",
            "kafka",
            "host",
            "cli",
            "bench");

    /** One class of each jar of the product. */
    private static final List<Class<?>> PRODUCT = List.of(
            NativeHash.class,
            Kernels.class,
            LatticeFrame.class,
            HostFacts.class,
            LatticePlane.class,
            Fault.class,
            VenationMain.class);

    /** Packages of {@code dataplane} that use the operating system. The others must run in a simulator. */
    private static final Set<String> SYSTEM_PACKAGES = Set.of("store", "file");

    /** Methods that make a run impossible to repeat. The caller passes in the clock and the randomness instead. */
    private static final Pattern CLOCK_OR_RANDOMNESS =
            Pattern.compile("java/(lang/System\\.(nanoTime|currentTimeMillis)|time/Instant\\.now|time/Clock\\.system|"
                    + "lang/Math\\.random|util/UUID\\.randomUUID|util/concurrent/ThreadLocalRandom\\.|"
                    + "security/SecureRandom\\.(<init>|getInstance)|util/(Splittable)?Random\\.<init>\\(\\)).*");

    /** Classes of threads, processes, files and sockets. */
    private static final Pattern SYSTEM_CLASS = Pattern.compile(
            "java/(io/.*|lang/(Thread|Process).*|lang/Runtime|net/.*|nio/(channels|file)/.*|util/Timer.*|"
                    + "util/concurrent/(?!TimeUnit$).*)");

    private static final Pattern CLASS_NAME = Pattern.compile("io/venation/([a-z]+)/(?:[a-z]+/)*[A-Z]");

    /** Returns the classes that a seed must repeat: those of {@code dataplane}, and the simulator of its protocols. */
    private static List<ClassModel> repeatableClasses() throws Exception {
        return Stream.concat(
                        classes(LatticeFrame.class).stream(),
                        classes(Fault.class).stream()
                                .filter(model -> packageOf(model).equals("sim")))
                .toList();
    }

    private static List<ClassModel> classes(final Class<?> anchor) throws Exception {
        final Path place = Path.of(
                anchor.getProtectionDomain().getCodeSource().getLocation().toURI());
        if (Files.isDirectory(place)) {
            return classes(place);
        }
        try (var jar = FileSystems.newFileSystem(place)) {
            return classes(jar.getPath("/"));
        }
    }

    private static List<ClassModel> classes(final Path root) throws IOException {
        final List<ClassModel> models = new ArrayList<>();
        try (Stream<Path> files = Files.walk(root)) {
            for (final Path file :
                    (Iterable<Path>) files.filter(f -> f.toString().endsWith(".class"))::iterator) {
                models.add(ClassFile.of().parse(Files.readAllBytes(file)));
            }
        }
        return models;
    }

    private static TreeSet<String> namesOf(final Class<?> anchor, final Predicate<ClassModel> property)
            throws Exception {
        final TreeSet<String> names = new TreeSet<>();
        for (final ClassModel model : classes(anchor)) {
            if (property.test(model)) {
                names.add(simpleName(model));
            }
        }
        return names;
    }

    private static String simpleName(final ClassModel model) {
        final String name = model.thisClass().asInternalName();
        return name.substring(name.lastIndexOf('/') + 1);
    }

    /** Returns the package of a class, without {@code io.venation}. */
    private static String packageOf(final ClassModel model) {
        final Matcher name = CLASS_NAME.matcher(model.thisClass().asInternalName());
        return name.lookingAt() ? name.group(1) : "";
    }

    private static boolean knowsTheVectorApi(final ClassModel model) {
        for (final var entry : model.constantPool()) {
            if (entry instanceof Utf8Entry utf8 && utf8.stringValue().contains("jdk/incubator/vector")) {
                return true;
            }
        }
        return false;
    }

    @Test
    void shouldKeepTheVectorApiInVectorKernels() throws Exception {
        final TreeSet<String> names = namesOf(Kernels.class, BoundariesTest::knowsTheVectorApi);
        assertTrue(names.contains("Blake3VectorKernel"), names.toString());
        names.removeIf(name -> name.matches("\\w+VectorKernel(\\$.*)?"));
        assertEquals(new TreeSet<>(), names);
    }

    @Test
    void shouldDeclareNativeMethodsOnlyInTheBindings() throws Exception {
        final Predicate<ClassModel> declaresNative = model ->
                model.methods().stream().anyMatch(method -> method.flags().has(AccessFlag.NATIVE));
        assertEquals(new TreeSet<>(), namesOf(Kernels.class, declaresNative));
        assertEquals(
                Set.of("SystemCipher", "NativeHash", "Futex", "Sockets", "Xor", "Descriptors"),
                namesOf(NativeHash.class, declaresNative));
    }

    /** No setting may let a production node sign conflicting votes. */
    @Test
    void shouldLetOnlyTheEntryPointOfTrialsEnableEquivocation() throws Exception {
        final Predicate<ClassModel> enables = model -> calls(model, "Equivocation.enable");
        final Predicate<ClassModel> lies =
                model -> calls(model, "LyingHost.<init>") || calls(model, "LyingHost.whenever");
        assertEquals(Set.of("TriedNodeMain"), namesOf(VenationMain.class, enables));
        assertEquals(Set.of("TriedNodeMain"), namesOf(VenationMain.class, lies));
        assertEquals(Set.of(), namesOf(LatticePlane.class, enables.or(lies)));
    }

    @Test
    void shouldKeepSimulatorsAndTrialsOutOfTheLibraries() throws Exception {
        final Predicate<ClassModel> isForTests =
                model -> model.thisClass().asInternalName().matches(".*(/sim/|/trial/|/Model[A-Z]|Scenario).*");
        assertTrue(namesOf(Fault.class, isForTests).containsAll(Set.of("LedgerScenario", "LinkSimulation")));
        assertEquals(Set.of(), namesOf(LatticeFrame.class, isForTests));
        assertEquals(Set.of(), namesOf(LatticePlane.class, isForTests));
    }

    private static boolean calls(final ClassModel model, final String method) {
        for (final var entry : model.constantPool()) {
            if (entry instanceof final MemberRefEntry member
                    && (member.owner().asInternalName() + "." + member.name().stringValue()).endsWith("/" + method)) {
                return true;
            }
        }
        return false;
    }

    /** A second logging binding would collide with that of an application. */
    @Test
    void shouldGiveApplicationsNoLoggingBinding() throws IOException {
        for (final String module : List.of(
                "native",
                "hashing",
                "dataplane",
                "tuning",
                "transport-aeron",
                "dataplane/core",
                "dataplane/store",
                "dataplane/protocols",
                "transport-aeron/streams",
                "transport-aeron/replication",
                "transport-aeron/simulator",
                "transport-aeron/node",
                "transport-aeron/kafka",
                "transport-aeron/cli")) {
            final Path pom = Path.of(System.getProperty("venation.root"), module, "pom.xml");
            for (final String dependency : Files.readString(pom).split("<dependency>")) {
                assertTrue(
                        !dependency.contains("<artifactId>slf4j-simple<")
                                || dependency.contains("<scope>test<")
                                || dependency.contains("<optional>true<"),
                        pom.toString());
            }
        }
    }

    /** The archive for machines without Java contains a runtime with these modules alone. */
    @Test
    void shouldUseOnlyModulesOfTheRuntime() throws Exception {
        final Path build =
                Path.of(System.getProperty("venation.root"), "transport-aeron/src/build/java/BuildRuntime.java");
        final Set<String> included = Set.copyOf(List.of(Files.readString(build).split("[^a-z.]+")));
        final TreeSet<String> missing = new TreeSet<>();
        for (final ModuleReference module : ModuleFinder.ofSystem().findAll()) {
            if (!included.contains(module.descriptor().name())) {
                missing.addAll(module.descriptor().packages());
            }
        }
        final TreeSet<String> wrong = new TreeSet<>();
        for (final Class<?> anchor : PRODUCT) {
            for (final ClassModel model : classes(anchor)) {
                for (final String used : usedClasses(model, Pattern.compile("java.*|jdk.*|com/sun/.*"))) {
                    if (missing.contains(
                            used.substring(0, used.lastIndexOf('/')).replace('/', '.'))) {
                        wrong.add(simpleName(model) + " uses " + used);
                    }
                }
            }
        }
        assertEquals(new TreeSet<>(), wrong);
    }

    @Test
    void shouldUseOnlyPackagesBeforeTheirOwn() throws Exception {
        final TreeSet<String> wrong = new TreeSet<>();
        final TreeSet<String> found = new TreeSet<>();
        for (final Class<?> anchor :
                Stream.concat(PRODUCT.stream(), Stream.of(BenchCommand.class)).toList()) {
            for (final ClassModel model : classes(anchor)) {
                final String own = packageOf(model);
                if (own.isEmpty()) { // package-info
                    continue;
                }
                found.add(own);
                for (final var entry : model.constantPool()) {
                    if (entry instanceof final Utf8Entry text) {
                        final Matcher used = CLASS_NAME.matcher(text.stringValue());
                        while (used.find()) {
                            if (PACKAGES.indexOf(used.group(1)) > PACKAGES.indexOf(own)) {
                                wrong.add(own + " uses " + used.group(1) + " in " + simpleName(model));
                            }
                        }
                    }
                }
            }
        }
        assertEquals(new TreeSet<>(PACKAGES), found);
        assertEquals(new TreeSet<>(), wrong);
    }

    @Test
    void shouldKeepEachCycleOfClassesInsideOnePartAndOutOfTheCoreOfTheLink() throws Exception {
        final Pattern part = Pattern.compile("io/venation/(aeron|file|journal|link)/([a-z]+/)*[A-Z]\\w*");
        final Map<String, Set<String>> uses = new TreeMap<>();
        for (final Class<?> anchor : List.of(LatticeFrame.class, LatticePlane.class, Fault.class)) {
            for (final ClassModel model : classes(anchor)) {
                final Matcher own = part.matcher(model.thisClass().asInternalName());
                if (own.lookingAt()) {
                    final Set<String> used = uses.computeIfAbsent(own.group(), _ -> new TreeSet<>());
                    for (final var entry : model.constantPool()) {
                        if (entry instanceof Utf8Entry text) {
                            part.matcher(text.stringValue()).results().forEach(name -> used.add(name.group()));
                        }
                    }
                }
            }
        }
        assertTrue(uses.get("io/venation/aeron/EmbeddedDriver")
                .contains("io/venation/aeron/internal/driver/RunningDriver"));
        assertTrue(uses.get("io/venation/journal/JournalControl")
                .contains("io/venation/journal/internal/state/StateKeeper"));
        final TreeSet<String> wrong = new TreeSet<>();
        uses.forEach((user, names) -> names.stream()
                .filter(used -> !Path.of(used).getParent().equals(Path.of(user).getParent())
                        || (WITHOUT_CYCLES.matcher(user).lookingAt() && !used.equals(user)))
                .filter(used -> reaches(uses, used, user, new HashSet<>()))
                .forEach(used -> wrong.add(user + " uses " + used)));
        assertEquals(new TreeSet<>(), wrong);
    }

    private static boolean reaches(
            final Map<String, Set<String>> uses, final String from, final String to, final Set<String> seen) {
        return from.equals(to)
                || (seen.add(from)
                        && uses.getOrDefault(from, Set.of()).stream().anyMatch(next -> reaches(uses, next, to, seen)));
    }

    @Test
    void shouldGetClockAndRandomnessFromTheCaller() throws Exception {
        final TreeSet<String> wrong = new TreeSet<>();
        for (final ClassModel model : repeatableClasses()) {
            for (final var entry : model.constantPool()) {
                if (entry instanceof final MemberRefEntry member && !SYSTEM_PACKAGES.contains(packageOf(model))) {
                    final String name = member.owner().asInternalName() + "."
                            + member.name().stringValue()
                            + member.type().stringValue();
                    if (CLOCK_OR_RANDOMNESS.matcher(name).matches()) {
                        wrong.add(simpleName(model) + " uses " + name);
                    }
                }
            }
        }
        assertEquals(new TreeSet<>(), wrong);
    }

    /** A protocol does everything through the host. So the simulator can run it. */
    @Test
    void shouldGiveProtocolsNoThreadsAndFiles() throws Exception {
        final List<ClassModel> models = repeatableClasses();
        final Set<String> protocols = new TreeSet<>();
        for (final ClassModel model : models) {
            if (!usedClasses(model, Pattern.compile("io/venation/node/.*")).isEmpty()) {
                protocols.add(packageOf(model));
            }
        }
        assertTrue(protocols.containsAll(Set.of("node", "overlay", "sim")), protocols.toString());
        final TreeSet<String> wrong = new TreeSet<>();
        for (final ClassModel model : models) {
            if (protocols.contains(packageOf(model))) {
                usedClasses(model, SYSTEM_CLASS).forEach(name -> wrong.add(simpleName(model) + " uses " + name));
            }
        }
        assertEquals(new TreeSet<>(), wrong);
    }

    private static List<String> usedClasses(final ClassModel model, final Pattern names) {
        final List<String> used = new ArrayList<>();
        for (final var entry : model.constantPool()) {
            if (entry instanceof final ClassEntry type
                    && names.matcher(type.asInternalName()).matches()) {
                used.add(type.asInternalName());
            }
        }
        return used;
    }
}
