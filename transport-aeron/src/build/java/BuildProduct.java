import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFile.ClassHierarchyResolverOption;
import java.lang.classfile.ClassFile.StackMapsOption;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/**
 * Builds the directory {@code lib}, from which the launcher runs the command: the jars of the class path, the native
 * libraries, the JVM flags, and {@code build}, a file with an identifier of this build.
 *
 * <p>Arguments: the directory, the jar of this module, the folder with the JVM flags, and the time of all files. The
 * launcher's cache of classes is valid while the times of the jars stay the same, so equal jars must have equal times.
 */
final class BuildProduct {
    private static final String INCUBATOR = "--add-modules=jdk.incubator.vector";

    /**
     * The classes that Ed25519 signatures, certificates and PEM need. With the whole jar, the first signature takes
     * 0.6 s, because the JVM checks the signature of the jar, and its cache takes no classes from signed jars.
     */
    private static final Pattern SIGNATURE_CLASSES =
            Pattern.compile("org/bouncycastle/(math|crypto|util|asn1|internal)/.*\\.class");

    /** The entries of zstd-jni, without the native libraries for systems on which the launcher does not run. */
    private static final Pattern USED_ZSTD = Pattern.compile("(?!(aix|freebsd|win)/).*");

    /** The launcher gives these jars only to {@code link run}. */
    private static final Pattern KAFKA_JAR = Pattern.compile("kafka-clients-|lz4-java-|snappy-java-");

    private final Path lib;
    private final FileTime time;
    private final Set<Path> files = new HashSet<>();
    private final CRC32 build = new CRC32();

    private BuildProduct(final Path lib, final FileTime time) {
        this.lib = lib;
        this.time = time;
    }

    public static void main(final String[] args) throws IOException {
        final BuildProduct product = new BuildProduct(Path.of(args[0]), FileTime.from(Instant.parse(args[3])));
        for (final String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
            final boolean isOwn = Files.isDirectory(Path.of(entry));
            final Path jar = Path.of(isOwn ? args[1] : entry);
            final String name = isOwn ? "venation.jar" : jar.getFileName().toString();
            product.write(
                    KAFKA_JAR.matcher(name).lookingAt() ? "kafka/" + name : name,
                    switch (name.replaceFirst("-[0-9].*", "")) {
                        case "picocli" -> modernize(jar);
                        case "bcprov-jdk18on" -> reduce(jar, SIGNATURE_CLASSES);
                        case "zstd-jni" -> reduce(jar, USED_ZSTD);
                        default -> Files.readAllBytes(jar);
                    });
            if (name.startsWith("native-")) {
                product.writeNativeLibraries(jar);
            }
        }
        // the launcher adds the incubator module only if a command needs it, because the JVM prints a warning
        product.write(
                "jvm.options",
                Files.readString(Path.of(args[2], "jvm.options"))
                        .replace(INCUBATOR + "\n", "")
                        .getBytes());
        product.write("command.options", Files.readAllBytes(Path.of(args[2], "command.options")));
        product.write("build", "%08x%n".formatted(product.build.getValue()).getBytes());
        product.deleteOthers();
    }

    private void writeNativeLibraries(final Path jar) throws IOException {
        try (ZipInputStream in = new ZipInputStream(Files.newInputStream(jar))) {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                if (entry.getName().endsWith(".so")) {
                    write(entry.getName().replaceAll(".*/(.*/)", "$1"), in.readAllBytes());
                }
            }
        }
    }

    /** Replaces a file in one step, because a running command may use the old one. */
    private void write(final String name, final byte[] content) throws IOException {
        final Path file = lib.resolve(name);
        Files.createDirectories(file.getParent());
        final Path temporary = Files.write(lib.resolveSibling("lib.new"), content);
        Files.setLastModifiedTime(temporary, time);
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        files.add(file);
        build.update(name.getBytes());
        build.update(content);
    }

    private void deleteOthers() throws IOException {
        try (Stream<Path> found = Files.walk(lib)) {
            for (final Path file : found.filter(Files::isRegularFile).toList()) {
                if (!files.contains(file)) {
                    Files.delete(file);
                }
            }
        }
    }

    private static byte[] reduce(final Path jar, final Pattern kept) throws IOException {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipInputStream in = new ZipInputStream(Files.newInputStream(jar));
                ZipOutputStream out = new ZipOutputStream(bytes)) {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                if (kept.matcher(entry.getName()).matches()) {
                    final ZipEntry copy = new ZipEntry(entry.getName());
                    copy.setTimeLocal(entry.getTimeLocal());
                    out.putNextEntry(copy);
                    in.transferTo(out);
                }
            }
        }
        return bytes.toByteArray();
    }

    /**
     * Converts the classes of a jar to the format of Java 8. The JVM does not cache classes in the format of Java 5,
     * which picocli has. With the cache, a short command takes 20 % less time.
     */
    private static byte[] modernize(final Path jar) throws IOException {
        final var resolver = ClassHierarchyResolver.ofClassLoading(BuildProduct.class.getClassLoader());
        final ClassFile format =
                ClassFile.of(StackMapsOption.GENERATE_STACK_MAPS, ClassHierarchyResolverOption.of(resolver));
        final ClassTransform conversion = ClassTransform.transformingMethodBodies(CodeTransform.ACCEPT_ALL)
                .andThen((builder, element) -> builder.with(
                        element instanceof ClassFileVersion ? ClassFileVersion.of(ClassFile.JAVA_8_VERSION, 0) : element));
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipInputStream in = new ZipInputStream(Files.newInputStream(jar));
                ZipOutputStream out = new ZipOutputStream(bytes)) {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                final byte[] content = in.readAllBytes();
                final ZipEntry copy = new ZipEntry(entry.getName());
                copy.setTimeLocal(entry.getTimeLocal());
                out.putNextEntry(copy);
                out.write(
                        entry.getName().startsWith("picocli/") && entry.getName().endsWith(".class")
                                ? format.transformClass(format.parse(content), conversion)
                                : content);
            }
        }
        return bytes.toByteArray();
    }
}
