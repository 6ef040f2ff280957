package io.venation.cli;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.security.KeyDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the specifications of formats, protocols and the rules of the ledger with the code and the schemas. */
class FormatPagesTest {
    private static final Path ROOT = Path.of(System.getProperty("venation.root"));
    private static final Pattern EXAMPLE = Pattern.compile("```hex (\\S+)\n(.*?)```", Pattern.DOTALL);
    private static final Pattern RUN = Pattern.compile("(\\p{XDigit}{2})\\*(\\d+)");
    private static final Pattern INCLUDED = Pattern.compile("<([a-z-]+)>");
    private static final Pattern SCHEMA =
            Pattern.compile("<sbe:messageSchema[^>]*\\sid=\"(\\d+)\"\\s+version=\"(\\d+)\"");
    private static final Pattern SCHEMA_ROW =
            Pattern.compile("(?m)^\\| \\[(\\w+\\.xml)]\\(\\S+\\) \\| (\\d+) \\| (\\d+) \\|");
    private static final Pattern MESSAGE = Pattern.compile("<sbe:message name=\"(\\w+)\"");
    private static final Pattern VALUE = Pattern.compile("<validValue name=\"(\\w+)\"[^>]*>(\\d+)<");
    private static final Pattern MAGIC = Pattern.compile("the letters (\\w\\w)\"");

    @TempDir
    private Path folder;

    private static String pages() throws IOException {
        final StringBuilder text = new StringBuilder();
        for (final String folder :
                List.of("reference/formats", "internals/formats", "internals/protocols", "internals/ledger-rules")) {
            try (Stream<Path> files = Files.list(ROOT.resolve("docs").resolve(folder))) {
                for (final Path file : files.sorted().toList()) {
                    text.append(Files.readString(file)).append('\n');
                }
            }
        }
        return text.toString();
    }

    /** Returns the text of all schema files by their names. */
    private static Map<String, String> schemas() throws IOException {
        final Map<String, String> schemas = new TreeMap<>();
        try (Stream<Path> modules = Files.walk(ROOT, 2)) {
            for (final Path directory : modules.map(module -> module.resolve("src/main/sbe"))
                    .filter(Files::isDirectory)
                    .toList()) {
                try (Stream<Path> files = Files.list(directory)) {
                    for (final Path file : files.toList()) {
                        schemas.put(file.getFileName().toString(), Files.readString(file));
                    }
                }
            }
        }
        return schemas;
    }

    /** Returns the digits of an example, without its comments and with all repeated bytes and included examples. */
    private static String digits(final String name, final Map<String, String> examples) {
        final String own = RUN.matcher(examples.get(name).replaceAll("#.*", ""))
                .replaceAll(run -> run.group(1).repeat(Integer.parseInt(run.group(2))));
        return INCLUDED.matcher(own)
                .replaceAll(included -> digits(included.group(1), examples))
                .replaceAll("\\s", "");
    }

    @Test
    void shouldShowTheBytesThatTheCodeWrites() throws Exception {
        final Map<String, String> shown = new TreeMap<>();
        final Matcher example = EXAMPLE.matcher(pages());
        while (example.find()) {
            assertNull(shown.put(example.group(1), example.group(2)), example.group(1));
        }

        final Map<String, byte[]> written = FormatExamples.all(folder);

        assertEquals(written.keySet(), shown.keySet());
        assertAll(written.keySet().stream()
                .map(name ->
                        () -> assertEquals(HexFormat.of().formatHex(written.get(name)), digits(name, shown), name)));
    }

    @Test
    void shouldShowTheTextOfANodeIdAndOfATrustedNode() throws IOException {
        final KeyDirectory keys = new KeyDirectory(Recording.of("0.1.0").unpack("keys", folder), new char[0]);

        for (final Object text : List.of(keys.key().id(), keys.trusted().find("site-b"))) {
            assertTrue(pages().contains(text.toString()), text::toString);
        }
    }

    @Test
    void shouldListEachSchemaWithItsIdAndVersion() throws IOException {
        final Set<String> declared = new TreeSet<>();
        schemas()
                .forEach((name, text) -> SCHEMA.matcher(text)
                        .results()
                        .forEach(schema -> declared.add(name + " " + schema.group(1) + " " + schema.group(2))));

        final Set<String> listed = SCHEMA_ROW
                .matcher(pages())
                .results()
                .map(row -> row.group(1) + " " + row.group(2) + " " + row.group(3))
                .collect(Collectors.toCollection(TreeSet::new));

        assertEquals(declared, listed);
        assertEquals(
                schemas().keySet().stream()
                        .filter(name -> !name.endsWith("-types.xml"))
                        .count(),
                listed.size());
    }

    @Test
    void shouldNameEachMessage() throws IOException {
        final String pages = pages();

        final List<String> missing = schemas().values().stream()
                .flatMap(text -> MESSAGE.matcher(text).results())
                .map(message -> message.group(1))
                .filter(name -> !pages.contains("`" + name + "`"))
                .toList();

        assertEquals(List.of(), missing);
    }

    @ParameterizedTest
    @ValueSource(strings = {"AnswerCode", "StatementKind", "StoreCommandKind", "TransactionStep"})
    void shouldHaveARowForEachValueOfAnEnum(final String name) throws IOException {
        final String pages = pages();
        final String declaration = String.join("", schemas().values())
                .split("<enum name=\"" + name + "\"")[1]
                .split("</enum>")[0];

        final List<String> missing = VALUE.matcher(declaration)
                .results()
                .filter(value -> !"STATE_MISSING".equals(value.group(1))) // no member sends it
                .map(value -> "\n| " + value.group(2) + " `" + value.group(1) + "` |")
                .filter(row -> !pages.contains(row))
                .toList();

        assertEquals(List.of(), missing);
    }

    @Test
    void shouldListTheFirstLettersOfEachFile() throws IOException {
        final String page = Files.readString(ROOT.resolve("docs/internals/formats/README.md"));

        final List<String> missing = schemas().values().stream()
                .flatMap(text -> MAGIC.matcher(text).results())
                .map(magic -> magic.group(1))
                .filter(letters -> !page.contains("`" + letters + "`"))
                .toList();

        assertEquals(List.of(), missing);
    }
}
