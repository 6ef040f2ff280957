package io.venation.cli.internal.option;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.cli.VenationMain;
import io.venation.tuning.internal.UserDirectory;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

final class ConfigFileTest {
    private static final CommandLine MAIN =
            VenationMain.describe().registerConverter(Path.class, PathArgument::convert);

    @TempDir
    private Path folder;

    private final List<String> notes = new ArrayList<>();

    private List<String> expand(final byte[] content) throws IOException {
        final Path file = Files.write(folder.resolve("config"), content);
        return List.of(ConfigFile.expand(MAIN, new String[] {"receive", "--config", file.toString()}, notes::add));
    }

    private void assertRefused(final byte[] content, final String cause) {
        final String message =
                assertThrows(ParameterException.class, () -> expand(content)).getMessage();
        assertTrue(message.startsWith(folder.resolve("config") + ": " + cause), message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void shouldReadTheFilesOfAllEditors(final Charset charset) throws IOException {
        for (final String end : List.of("\n", "\r\n", "\r")) {
            final String text = "\uFEFF" + String.join(end, "into\u00A0= Bü\\", "  ro\u00A0 ", "", "json=true");
            assertEquals(List.of("receive", "--into=Büro", "--json"), expand(text.getBytes(charset)));
            assertRefused((text + end + "x=1" + end).getBytes(charset), "line 5: x: no such option");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            into=~/inbox            | HOME/inbox
            into="~/my inbox" #new  | HOME/my inbox
            into='a # b\\c'         | a # b\\c
            into=“inbox”            | inbox
            into=inbox # nightly    | inbox
            into=./~                | ./~
            into=it's#1             | it's#1
            into=Track #1 # first   | Track #1
            into: a\\u0062 \\# c    | ab # c
            into my inbox           | my inbox
            """)
    void shouldReadAPath(final String line, final String path) throws IOException {
        assertEquals(
                List.of("receive", "--into=" + path.replace("HOME", UserDirectory.home())),
                expand(line.getBytes(UTF_8)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"inbox", "\"a\" b", "inbox #nightly", "inbox ; nightly", "~bob/inbox", "$HOME/inbox"})
    void shouldRefuseAnAmbiguousPath(final String path) {
        assertRefused(("\ninto=" + path).getBytes(UTF_8), "line 2: into=" + path + ": ");
    }

    @Command(name = "copy")
    static final class Copy {
        @Mixin
        ConfigFile config;

        @Option(names = {"--exclude", "--exclude-from"})
        List<String> patterns = new ArrayList<>();

        @Option(names = "--name")
        String name;
    }

    @Test
    void shouldAddExcludesAndReplaceOtherValues() throws IOException {
        final Path file =
                Files.writeString(folder.resolve("config"), "name=x\nexclude=a\nexclude-from=b\nexclude=c\nname=y");
        final Copy copy = new Copy();
        final CommandLine command = new CommandLine(copy);
        command.parseArgs(ConfigFile.expand(command, new String[] {"--config=" + file, "--exclude=d"}, notes::add));
        assertEquals(List.of("a", "b", "c", "d"), copy.patterns);
        assertEquals("y", copy.name);
        assertEquals(List.of(file + ": not used: name in line 1 (replaced by line 5)"), notes);
    }

    @Test
    void shouldReportASharedKeyThatItSkips() throws IOException {
        assertEquals(List.of("receive"), expand("rate=80m".getBytes(UTF_8)));
        assertEquals(List.of(folder.resolve("config") + ": not used: rate in line 1 (for other commands)"), notes);
    }

    @ParameterizedTest
    @CsvSource({
        "link source, acknowledge=in-sync, Give it to `link write`",
        "link sink, acknowledge=in-sync, Give it to `link write`",
        "link write, acknowledge=in-sync acknowledge=written, is repeated in line 2"
    })
    void shouldRefuseAProtectionThatWouldNotApply(final String command, final String lines, final String cause)
            throws IOException {
        final Path file = Files.writeString(folder.resolve("config"), lines.replace(' ', '\n'));
        final String[] args = (command + " --config=" + file).split(" ", -1);
        final String message = assertThrows(ParameterException.class, () -> ConfigFile.expand(MAIN, args, notes::add))
                .getMessage();
        assertTrue(message.contains(cause), message);
    }

    @Test
    void shouldNotDropTheBackslashOfAPattern() throws IOException {
        final Path file = Files.writeString(folder.resolve("config"), "exclude='\\*'\nexclude=a # C:\\a");
        final CommandLine command = new CommandLine(new Copy());
        final String[] args = {"--config=" + file};
        assertEquals(List.of("--exclude=\\*", "--exclude=a"), List.of(ConfigFile.expand(command, args, notes::add)));
        Files.writeString(file, "exclude=\\*");
        assertThrows(ParameterException.class, () -> ConfigFile.expand(command, args, notes::add));
    }

    @ParameterizedTest
    @CsvSource({"ISO-8859-1,2", "UTF-16LE,1", "UTF-16BE,1", "UTF-32LE,1", "UTF-32BE,1"})
    void shouldRefuseAnotherEncodingWithoutAMark(final Charset charset, final int line) {
        assertRefused(
                "into=a\n# Büro".getBytes(charset), "line " + line + ": is not text in UTF-8. Save the file as UTF-8");
    }

    @Test
    void shouldRefuseFilesThatAreNoText() {
        assertRefused(new byte[8], "line 1: is not text in UTF-8");
        assertRefused(new byte[2 << 20], "the file is longer than");
        assertRefused(Arrays.copyOf("into=ab".getBytes(StandardCharsets.UTF_16), 15), "line 1: is not text in UTF-16");
    }
}
