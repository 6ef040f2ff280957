package io.venation.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.agrona.IoUtil;

/** Starts {@code venation} for the tests, with a cache of classes as the launcher has it. It does not build the project. */
final class TestLauncher {
    private static final Path ROOT = Path.of(System.getProperty("venation.root"));

    /** Exists after {@code mvn package}. */
    static final Path LIB = ROOT.resolve("transport-aeron/target/lib");

    private static final String CLASS_PATH = System.getProperty("java.class.path");
    /** If Maven has not packaged the product in this run, {@link #LIB} can be out of date. */
    private static final boolean IS_PACKAGED =
            CLASS_PATH.contains(LIB.resolveSibling("transport-aeron-").toString());

    private static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();
    /** No test checks a measured value. */
    private static final String FAST_COMPILER = "-XX:TieredStopAtLevel=1";

    /** Each driver would touch 40 MiB for the default number of counters. */
    private static final String FEW_COUNTERS = "-Daeron.counters.buffer.length=1m";

    private static final String MAIN = "io.venation.cli.VenationMain";
    private static final Path CACHES = ROOT.resolve("bench/target/class-archive");

    private TestLauncher() {}

    /** Returns the words that start the command with the benchmarks. The processes that it starts inherit its cache. */
    static List<String> command(final boolean needsVectors) throws IOException, InterruptedException {
        if (IS_PACKAGED && !needsVectors) {
            return packaged(File.pathSeparator + CLASS_PATH);
        }
        return java(ROOT.resolve(".config/jvm.options"), CLASS_PATH, MAIN);
    }

    private static List<String> packaged(final String otherJars) throws IOException, InterruptedException {
        // The jars have fixed times, so only the checksum of the build tells whether a cache belongs to them.
        final Path cache =
                CACHES.resolve(Files.readString(LIB.resolve("build")).strip() + "-" + Runtime.version() + ".aot");
        createIfMissing(cache);
        return java(
                otherJars,
                "-XX:AOTCache=" + cache,
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-AOTReplayTraining", // see TriedNode
                "-XX:ArchiveRelocationMode=0", // maps the cache without rewriting its addresses
                "-Xlog:aot*=off,cds*=off:stderr",
                MAIN);
    }

    private static List<String> java(final String otherJars, final String... words) {
        return java(LIB.resolve("jvm.options"), LIB + "/*" + otherJars, words);
    }

    private static List<String> java(final Path flags, final String classPath, final String... words) {
        final List<String> command = new ArrayList<>(List.of(
                JAVA,
                "@" + flags,
                "@" + flags.resolveSibling("command.options"),
                FAST_COMPILER,
                FEW_COUNTERS,
                "-cp",
                classPath));
        if (System.getProperty("os.name").equals("Linux")) {
            command.addAll(List.of("-XX:+UseTransparentHugePages", "-Xlog:pagesize=off:stderr"));
        }
        command.addAll(List.of(words));
        return command;
    }

    /** Creates the cache that all JVMs with tests share. Waits if another JVM is creating it. */
    private static synchronized void createIfMissing(final Path cache) throws IOException, InterruptedException {
        try (FileChannel lock = FileChannel.open(
                CACHES.resolveSibling("class-archive.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            lock.lock();
            if (Files.exists(cache)) {
                return;
            }
            IoUtil.delete(CACHES.toFile(), true);
            final Path content = Files.createDirectories(CACHES.resolve("content"));
            Files.writeString(content.resolve("file"), "content");
            final Path created = CACHES.resolve("new.aot");
            final Process training = new ProcessBuilder(java(
                            "",
                            "-XX:AOTCacheOutput=" + created,
                            "-Dvenation.line.loopback=true",
                            "io.venation.cli.CacheTraining",
                            content.toString(),
                            CACHES.resolve("work").toString()))
                    .redirectErrorStream(true)
                    .start();
            final String output = new String(training.getInputStream().readAllBytes());
            assertEquals(0, training.waitFor(), output);
            Files.move(created, cache);
        }
    }

    /** Writes a script that stands for {@code venation} in the commands of documents. They use its directory as their user's home. */
    static void write(final Path script) throws IOException, InterruptedException {
        final List<String> ofBench = command(false);
        Files.writeString(
                script,
                "#!/bin/sh\n[ \"$1\" != bench ] || " + exec(script, ofBench)
                        + exec(script, IS_PACKAGED ? packaged("") : ofBench));
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private static String exec(final Path script, final List<String> command) {
        final List<String> words = new ArrayList<>(command);
        words.add(1, "-Duser.home=" + script.getParent());
        return "HOME='" + script.getParent() + "' exec '" + String.join("' '", words) + "' \"$@\"\n";
    }
}
