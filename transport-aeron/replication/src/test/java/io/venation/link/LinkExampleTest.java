package io.venation.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LinkExampleTest {
    private static final Path ROOT = Path.of(System.getProperty("venation.root"));

    @TempDir
    private Path folder;

    @Test
    void shouldReadWhatWasWritten() throws Exception {
        assertEquals(List.of("0: order 1"), LinkExample.writeAndRead(folder.resolve("orders")));
    }

    @Test
    void shouldShowTheExampleThatCompiles() throws Exception {
        final String source = Files.readString(Path.of("src/test/java/io/venation/link/LinkExample.java"));
        final String guides = Files.readString(ROOT.resolve("docs/guides/link-messages.md"))
                + Files.readString(ROOT.resolve("docs/reference/link.md"));
        final List<String> shown = blocks("```java\n(.*?)```", guides).stream()
                .filter(block -> !block.contains("Site.builder")) // the tests of sites have these
                .toList();
        assertEquals(3, shown.size());
        assertEquals(blocks("// begin\n(.*?)// end", source), shown);
    }

    private static List<String> blocks(final String pattern, final String text) {
        return Pattern.compile(pattern, Pattern.DOTALL)
                .matcher(text)
                .results()
                .map(block -> block.group(1).stripTrailing().stripIndent())
                .toList();
    }

    @Test
    void shouldWriteAndConsumeEachMessageOnce() throws Exception {
        LinkExample.writeOnce(folder, List.of("tea"));
        assertEquals(List.of("0: tea"), LinkExample.consume(folder));
        LinkExample.writeOnce(folder, List.of("tea", "milk"));
        assertEquals(List.of("1: milk"), LinkExample.consume(folder));
        assertThrows(IOException.class, () -> LinkExample.writeOnce(folder, List.of("rice")));
    }
}
