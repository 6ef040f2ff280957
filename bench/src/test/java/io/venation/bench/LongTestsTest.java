package io.venation.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** {@code .ci/long} runs the tests that its page lists. */
final class LongTestsTest {
    private static final Path ROOT = Path.of(System.getProperty("venation.root"));

    private static Stream<String> found(final String file, final String regex) throws IOException {
        return Pattern.compile(regex)
                .matcher(Files.readString(ROOT.resolve(file)))
                .results()
                .map(match -> match.group(1));
    }

    @Test
    void shouldListEachTestThatTheProfileMakesLonger() throws IOException {
        final Pattern length = Pattern.compile(Stream.concat(
                        found("pom.xml", "<(venation\\.[a-z.]+)>\\$\\{(?!maven|venation)")
                                .map(name -> '"' + name + '"'),
                        Stream.of("extends Scenario" + "Contract", "TestTrees" + ".ROUNDS", "VENATION" + "_RELEASED"))
                .collect(Collectors.joining("|")));
        final Set<String> longer = new TreeSet<>();
        for (final String module : List.of("native", "hashing", "dataplane", "tuning", "transport-aeron", "bench")) {
            try (Stream<Path> files = Files.walk(ROOT.resolve(module).resolve("src/test/java"))) {
                for (final Path file : files.filter(each -> each.toString().endsWith("Test.java"))
                        .toList()) {
                    if (length.matcher(Files.readString(file)).find()) {
                        longer.add(file.getFileName().toString().replace(".java", ""));
                    }
                }
            }
        }
        assertEquals(
                longer,
                new TreeSet<>(found(".github/LONG-TESTS.md", "(?m)^\\| `(\\w+)(?:#\\w+)?` \\|")
                        .toList()));
    }
}
