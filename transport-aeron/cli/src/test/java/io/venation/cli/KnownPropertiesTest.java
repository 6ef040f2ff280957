package io.venation.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.tuning.internal.KnownProperties;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class KnownPropertiesTest {
    private static final Pattern CONSTANT = Pattern.compile("PROPERTY =\\s+\"(venation\\.[^\"]+)\"");

    @Test
    void shouldReportOnlyAPropertyThatNoClassReads() throws IOException {
        final Set<String> names = new HashSet<>(Set.of("venation.continuty", "aeron.dir"));
        for (final String module : List.of("hashing", "dataplane", "tuning", "transport-aeron")) {
            try (Stream<Path> files = Files.walk(Path.of(System.getProperty("venation.root"), module))) {
                for (final Path file : files.filter(each -> each.toString().matches(".*/src/main/.*\\.java"))
                        .toList()) {
                    CONSTANT.matcher(Files.readString(file)).results().forEach(match -> names.add(match.group(1)));
                }
            }
        }
        assertTrue(names.contains("venation.continuity"), names::toString);
        assertEquals(
                List.of("-Dvenation.continuty: no such property. Correct its name, or remove it"),
                KnownProperties.problems(names));
    }
}
