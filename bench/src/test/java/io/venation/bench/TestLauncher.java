package io.venation.bench;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes a script that stands for {@code venation} in the commands of documents. It does not build the project. */
final class TestLauncher {
    /** Exists after {@code mvn package}. */
    static final Path LIB = Path.of(System.getProperty("venation.root"), "transport-aeron/target/lib");

    private static final Path ARCHIVE =
            LIB.resolveSibling("classes-" + ProcessHandle.current().pid() + ".jsa");

    static {
        ARCHIVE.toFile().deleteOnExit();
    }

    private TestLauncher() {}

    /**
     * Returns the class path of this JVM, with BouncyCastle as the launcher has it. Each process would otherwise check the signature of
     * the original jar.
     */
    static String classPath() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(entry -> {
                    final String name = new File(entry).getName();
                    return name.startsWith("bcprov-") && Files.exists(LIB.resolve(name))
                            ? LIB.resolve(name).toString()
                            : entry;
                })
                .collect(Collectors.joining(File.pathSeparator));
    }

    /** Writes the script. Its commands use the directory of the script as the home of their user. */
    static void write(final Path script) throws IOException {
        final String home = "-Duser.home=" + script.getParent();
        final List<String> ofTests = new ArrayList<>(BenchCommandTest.command().command());
        ofTests.add(1, home);
        // The first command archives its classes, so that the others start faster. That works only with jars.
        final List<String> packaged = List.of(
                ofTests.getFirst(),
                home,
                "@" + LIB.resolve("jvm.options"),
                "-XX:TieredStopAtLevel=1",
                "-XX:+AutoCreateSharedArchive",
                "-XX:SharedArchiveFile=" + ARCHIVE,
                "-Xlog:aot*=off,cds*=off:stderr",
                "-cp",
                LIB + "/*",
                ofTests.getLast());
        Files.writeString(
                script,
                "#!/bin/sh\n[ \"$1\" != bench ] || " + exec(ofTests) + exec(Files.exists(LIB) ? packaged : ofTests));
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private static String exec(final List<String> words) {
        return "exec '" + String.join("' '", words) + "' \"$@\"\n";
    }
}
