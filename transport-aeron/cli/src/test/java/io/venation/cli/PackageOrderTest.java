package io.venation.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the order of the internal packages. It reads the sources, because the compiler copies constants into their users. */
final class PackageOrderTest {
    private static final Path SOURCES = Path.of("src/main/java/io/venation/cli/internal");
    private static final List<String> ORDER = List.of(
            "process",
            "text",
            "option",
            "http",
            "command.hash",
            "command.inspect",
            "command.keys",
            "command.machine",
            "command.transfer",
            "command.store",
            "command.link",
            "command.node",
            "command.ledger",
            "trial");
    private static final Pattern INTERNAL = Pattern.compile("io\\.venation\\.cli\\.internal\\.([a-z.]+)\\.[A-Z*]");

    @Test
    void shouldUseOnlyEarlierPackages() throws IOException {
        final List<Path> files;
        try (Stream<Path> all = Files.walk(SOURCES)) {
            files = all.filter(Files::isRegularFile).toList();
        }
        assertEquals(
                Set.copyOf(ORDER),
                files.stream().map(PackageOrderTest::packageOf).collect(Collectors.toSet()));
        for (final Path file : files) {
            final String source = Files.readString(file);
            final Matcher used = INTERNAL.matcher(source);
            while (used.find()) {
                assertTrue(
                        ORDER.indexOf(used.group(1)) <= ORDER.indexOf(packageOf(file)),
                        file + " uses " + used.group(1));
            }
        }
    }

    private static String packageOf(final Path file) {
        return SOURCES.relativize(file.getParent()).toString().replace('/', '.');
    }
}
