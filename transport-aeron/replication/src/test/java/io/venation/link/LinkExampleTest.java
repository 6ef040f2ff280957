package io.venation.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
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
        final Matcher shown = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(ROOT.resolve("docs/guides/link.md")));
        assertTrue(shown.find());
        final String compiled = source.substring(source.indexOf("// begin\n") + 9, source.indexOf("        // end"));
        assertEquals(
                compiled.stripTrailing().stripIndent().strip(), shown.group(1).strip());
    }
}
