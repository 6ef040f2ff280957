package io.venation.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the tables of published systems in docs/internals/published-model.md with the sources, and runs their commands. */
@Timeout(120)
final class PublishedSystemsTest {
    private static final Path ROOT = Path.of(System.getProperty("venation.root"));
    private static final String HEADING = "# Changes to the published model\n";
    private static final int FEWEST_ROWS = 30;
    private static final int COLUMN_COUNT = 4;
    private static final Pattern CODE = Pattern.compile("`([^`]+)`");
    private static final Pattern COMMAND = Pattern.compile("`venation ([^`]+)`");

    /** The first three cells of a row. */
    private record Row(String published, String classes, String command) {}

    private static List<Row> rows() throws IOException {
        final String document = Files.readString(ROOT.resolve("docs/internals/published-model.md"));
        final int start = document.indexOf(HEADING);
        assertTrue(start >= 0, "docs/internals/published-model.md lacks the heading " + HEADING);
        final List<Row> rows = new ArrayList<>();
        for (final String line : document.substring(start).split("\n")) {
            if (line.startsWith("| ") && !line.startsWith("| published |")) {
                final String[] cells = line.substring(1).split("\\|");
                assertEquals(COLUMN_COUNT, cells.length, line);
                rows.add(new Row(cells[0].strip(), cells[1].strip(), cells[2].strip()));
            }
        }
        return rows;
    }

    /** Returns the names between backticks. */
    private static List<String> names(final String cell) {
        return CODE.matcher(cell).results().map(name -> name.group(1)).toList();
    }

    /** Returns the names of the source files of all modules. */
    private static Set<String> sourceFileNames() throws IOException {
        final String directory = "src/main/java";
        final Set<String> names = new HashSet<>();
        try (Stream<Path> modules = Files.walk(ROOT, 2)) {
            for (final Path module : modules.toList()) {
                if (Files.isDirectory(module.resolve(directory))) {
                    try (Stream<Path> files = Files.walk(module.resolve(directory))) {
                        files.forEach(file -> names.add(file.getFileName().toString()));
                    }
                }
            }
        }
        return names;
    }

    /** Returns the arguments of each distinct command. */
    static Set<String> commands() throws IOException {
        final Set<String> commands = new TreeSet<>();
        for (final Row row : rows()) {
            final Matcher command = COMMAND.matcher(row.command());
            if (command.matches()) {
                commands.add(command.group(1));
            }
        }
        return commands;
    }

    @Test
    void shouldListAllSystems() throws IOException {
        final int count = rows().size();
        assertTrue(count >= FEWEST_ROWS, "only " + count + " rows");
    }

    @ParameterizedTest
    @ValueSource(strings = {"PeerRegistry", "AddressResolver", "ScheduleRotation", "PerformanceTracker"})
    void shouldListTheHelperTypes(final String type) throws IOException {
        assertTrue(rows().stream().anyMatch(row -> names(row.published()).contains(type)), type);
    }

    @Test
    void shouldNameClassesThatExist() throws IOException {
        final Set<String> sources = sourceFileNames();
        for (final Row row : rows()) {
            final List<String> classes = names(row.classes());
            assertFalse(classes.isEmpty(), row::toString);
            for (final String name : classes) {
                assertTrue(sources.contains(name + ".java"), () -> name + " does not exist: " + row);
            }
        }
    }

    @Test
    void shouldNameACommandInEachRow() throws IOException {
        for (final Row row : rows()) {
            assertTrue(COMMAND.matcher(row.command()).matches(), row::toString);
        }
    }

    /** A {@code try} command starts processes and takes long, so only {@code TryCommandTest} runs it. */
    @ParameterizedTest
    @MethodSource("commands")
    @Tag("nightly")
    void shouldRunEachCommand(final String command) throws IOException {
        if (command.startsWith("try ")) {
            final Path test = ROOT.resolve(
                    "transport-aeron/cli/src/test/java/io/venation/cli/internal/trial/TryCommandTest.java");
            final String words = '"' + command.replace(" ", "\",\"") + '"';
            assertTrue(Files.readString(test).replaceAll("\\s", "").contains(words), () -> test + " lacks " + command);
        } else {
            final CommandRun run = CommandRun.of(command.split(" "));
            assertEquals(0, run.exitCode(), run::toString);
        }
    }
}
