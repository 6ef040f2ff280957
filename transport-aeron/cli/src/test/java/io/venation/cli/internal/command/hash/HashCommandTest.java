package io.venation.cli.internal.command.hash;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.cli.CommandRun;
import io.venation.hashing.Blake3;
import io.venation.hashing.Kernels;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.channels.FileChannel;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HashCommandTest {
    private static final String ABC = "6437b3ac38465133ffb63b75273a8db548c558465d79db03fd359c6cd5bd9d85";
    private static final String EMPTY = "af1349b9f5f9a1a6a0404dea36dcc9499bcb25c9adc112b7cc9a93cae41f3262";
    private static final String KEYED_EMPTY = "92b2b75604ed3c761f9d6f62392c8a9227ad0ea3f09573e783f1498a4ed60d26";
    private static final String DERIVED_EMPTY = "2cc39783c223154fea8dfb7c1b1660f2ac2dcbd1c1de8277b0b0dd39b7e50d7d";
    private static final String SHA3_ABC = "3a985da74fe225b2045c172d6bd390bd855f086e3e9d525b46bfe24511431532";
    private static final byte[] KEY = "whats the Elvish word for friend".getBytes(UTF_8);
    private static final String CONTEXT = "BLAKE3 2019-12-27 16:29:52 test vectors context";

    @TempDir
    private Path directory;

    @Test
    void shouldHashStandardInput() {
        assertEquals(
                ABC + "  -\n",
                CommandRun.withInput("abc".getBytes(UTF_8), "hash").out());
        assertEquals(
                ABC + "  -\n" + EMPTY + "  -\n",
                CommandRun.withInput("abc".getBytes(UTF_8), "hash", "-", "-").out());
    }

    @Test
    void shouldHashManyFilesAndGoOnAfterOneThatCannotBeRead() throws IOException {
        final String abc = write("abc", "abc");
        final String empty = write("empty", "");
        final CommandRun run = CommandRun.of("hash", abc, directory + "/absent", directory.toString(), empty, "");
        assertEquals(1, run.exitCode());
        assertEquals(ABC + "  " + abc + "\n" + EMPTY + "  " + empty + "\n", run.out());
        assertEquals(
                "venation: " + directory + "/absent: No such file or directory (os error 2)\n"
                        + "venation: " + directory + ": Is a directory (os error 21)\n"
                        + "venation: : No such file or directory (os error 2)\n",
                run.err());
    }

    @Test
    void shouldTakeTheKeyFromStandardInput() throws IOException {
        final String empty = write("empty", "");
        assertEquals(
                KEYED_EMPTY + "  " + empty + "\n",
                CommandRun.withInput(KEY, "hash", "--keyed", empty).out());

        final CommandRun shortKey = CommandRun.withInput(new byte[31], "hash", "--keyed", empty);
        assertEquals(1, shortKey.exitCode());
        assertEquals("venation: expected 32 key bytes from stdin, found 31\n", shortKey.err());
        final CommandRun longKey = CommandRun.withInput(new byte[33], "hash", "--keyed", empty);
        assertEquals(1, longKey.exitCode());
        assertEquals("venation: read more than 32 key bytes from stdin\n", longKey.err());
        final CommandRun both = CommandRun.withInput(KEY, "hash", "--keyed", "-", empty);
        assertEquals(1, both.exitCode());
        assertEquals(KEYED_EMPTY + "  " + empty + "\n", both.out());
        assertEquals("venation: -: Cannot open `-` in keyed mode\n", both.err());
    }

    @Test
    void shouldDeriveKeys() {
        assertEquals(
                DERIVED_EMPTY + "  -\n",
                CommandRun.of("hash", "--derive-key", CONTEXT).out());
    }

    @Test
    void shouldGiveAsMuchOutputAsAskedFor() {
        assertEquals("\n", CommandRun.of("hash", "--no-names", "-l", "0").out());
        assertEquals(
                EMPTY.substring(0, 10) + "\n",
                CommandRun.of("hash", "--no-names", "--length=5").out());
        final int length = 200_001;
        final byte[] output = new byte[length];
        Blake3.hasher(Kernels.select("scalar")).digest(output, 0, length);
        final String lengthOption = "-l" + length;
        assertEquals(
                HexFormat.of().formatHex(output) + "  -\n",
                CommandRun.of("hash", lengthOption).out());
        assertArrayEquals(output, CommandRun.of("hash", "--raw", lengthOption).outBytes());
    }

    @Test
    void shouldHashWithEveryKernelThatIsAvailable() {
        for (final String line : Kernels.report()) {
            if (!line.contains("not available")) {
                final String kernel = line.substring("kernel ".length(), line.indexOf(':'));
                assertEquals(
                        ABC + "  -\n",
                        CommandRun.withInput("abc".getBytes(UTF_8), "hash", "--kernel", kernel)
                                .out());
            }
        }
    }

    @Test
    void shouldHashLargeFilesAlikeWithAnyNumberOfThreads() throws IOException {
        final long seed = 96;
        final Random random = new Random(seed);
        for (final int length : new int[] {1 << 20, (1 << 20) + 1, (3 << 20) + random.nextInt(1 << 20), 5 << 20}) {
            final byte[] bytes = new byte[length];
            random.nextBytes(bytes);
            final String file = Files.write(directory.resolve("large"), bytes).toString();
            final Blake3 expected = Blake3.hasher(Kernels.select("scalar"));
            expected.update(bytes, 0, length);
            final String line = HexFormat.of().formatHex(expected.digest()) + "  " + file + "\n";
            final String message = "seed=" + seed + " length=" + length;
            assertEquals(line, CommandRun.of("hash", file).out(), message);
            assertEquals(line, CommandRun.of("hash", "--num-threads", "3", file).out(), message);
            assertEquals(line, CommandRun.of("hash", "--no-mmap", file).out(), message);
        }
    }

    @Test
    void shouldSayThatAFileShrankWhileItWasRead() throws IOException {
        final Path file = Files.write(directory.resolve("shrunk"), new byte[100]);
        try (FileChannel channel = FileChannel.open(file);
                Arena arena = Arena.ofConfined()) {
            final IOException e =
                    assertThrows(IOException.class, () -> InputHasher.readFully(channel, 10, arena.allocate(91)));
            assertEquals("shrank while it was read", e.getMessage());
        }
    }

    @Test
    void shouldRefuseWhatDoesNotGoTogether() {
        for (final String options : new String[] {
            "--keyed --derive-key x f",
            "--keyed",
            "--raw f f",
            "-c --keyed f",
            "-c --derive-key x f",
            "-c -l 32 f",
            "-c --raw f",
            "-c --no-names f",
            "--quiet f",
            "-l -1 f",
            "-l x f",
            "--num-threads -1 f",
            "--suite sha3 --keyed f",
            "--suite sha3 --derive-key x f",
            "--suite sha3 -l 32 f",
            "--suite md5 f",
            "--derive-key \uFFFD f"
        }) {
            final CommandRun run = CommandRun.of(("hash " + options).split(" "));
            assertEquals(2, run.exitCode(), options);
            assertEquals("", run.out(), options);
            assertEquals(1, run.err().lines().count(), run.err());
        }
    }

    @Test
    void shouldCheckSums() throws IOException {
        final String abc = write("a\nb", "abc");
        final String escaped = abc.replace("\n", "\\n");
        final String sums = CommandRun.of("hash", abc).out();
        assertEquals("\\" + ABC + "  " + escaped + "\n", sums);

        final CommandRun good = CommandRun.withInput(sums.getBytes(UTF_8), "hash", "--check");
        assertEquals(new CommandRunText(0, "\\" + escaped + ": OK\n", ""), CommandRunText.of(good));
        final CommandRun quiet = CommandRun.withInput(sums.getBytes(UTF_8), "hash", "-c", "--quiet", "-");
        assertEquals(new CommandRunText(0, "", ""), CommandRunText.of(quiet));
        Files.writeString(Path.of(abc), "abd");
        final CommandRun bad = CommandRun.withInput(sums.getBytes(UTF_8), "hash", "-c", "--quiet");
        assertEquals(new CommandRunText(1, "\\" + escaped + ": FAILED\n", ""), CommandRunText.of(bad));
    }

    @Test
    void shouldCheckListsOfAllSystems() throws IOException {
        final String odd = write("a) = \r$1 ", "abc");
        final List<String> lines = List.of(
                ABC + "  " + odd,
                "BLAKE3 (" + odd + ") = " + ABC,
                "\\BLAKE3 (" + odd.replace("\r", "\\r") + ") = " + ABC,
                "",
                "");
        for (final String end : List.of("\n", "\r\n", "\r", "\r\r\n")) {
            for (final String charset : List.of("UTF-8", "UTF-16LE")) {
                final CommandRun run =
                        CommandRun.withInput(("\uFEFF" + String.join(end, lines)).getBytes(charset), "hash", "-c");
                assertEquals(
                        new CommandRunText(
                                0, (odd + ": OK\n").repeat(2) + "\\" + odd.replace("\r", "\\r") + ": OK\n", ""),
                        CommandRunText.of(run));
            }
        }
        assertEquals(1, check("BLAKE3 (" + odd + ") = " + EMPTY).exitCode());
        assertEquals(1, check("\n").exitCode());
        assertEquals(1, check("").exitCode());
    }

    @Test
    void shouldKeepTheEndOfAName() throws IOException {
        final String icon = write("Icon\r", "abc");
        assertEquals(0, check(ABC + "  " + icon + "\n").exitCode());
        final String other = write("Icon", "");
        assertEquals(0, check(CommandRun.of("hash", icon, other).out()).exitCode());
        final CommandRun spaced = check(EMPTY + "  " + other + " \n");
        assertEquals(1, spaced.exitCode());
        assertTrue(spaced.err().contains("line 1: the name starts or ends with a space"), spaced::toString);
    }

    private static CommandRun check(final String list) {
        return CommandRun.withInput(list.getBytes(UTF_8), "hash", "-c");
    }

    @Test
    void shouldNameWhatIsMalformedAndCheckTheRest() throws IOException {
        final String abc = write("abc", "abc");
        final String lines = "short\n"
                + "\n"
                + EMPTY + " *" + abc + "\n"
                + EMPTY.toUpperCase(java.util.Locale.ROOT) + "  " + abc + "\n"
                + "\\" + EMPTY + "  a\\b\n"
                + "\u00E9" + EMPTY + "  " + abc + "\n"
                + EMPTY + "  a\uFFFDb\n"
                + EMPTY + "  " + directory + "/absent\n"
                + EMPTY + "  " + abc + "\n"
                + ABC + "  " + abc;
        assertEquals(
                new CommandRunText(
                        1,
                        directory + "/absent: FAILED (No such file or directory (os error 2))\n"
                                + abc + ": FAILED\n"
                                + abc + ": OK\n",
                        "venation: -: line 1: Short line\n"
                                + "venation: -: line 3: Invalid space\n"
                                + "venation: -: line 4: Invalid hex\n"
                                + "venation: -: line 5: Invalid backslash escape\n"
                                + "venation: -: line 6: Non-ASCII prefix\n"
                                + "venation: -: line 7: Unicode replacement character in path\n"),
                CommandRunText.of(CommandRun.withInput(lines.getBytes(UTF_8), "hash", "-c")));
    }

    @Test
    void shouldNameTheEncodingOfAnUnreadableList() {
        final CommandRunText refusal =
                new CommandRunText(1, "", "venation: -: line 1: is not text in UTF-8. Save the file as UTF-8\n");
        for (final String suite : List.of("blake3", "sha3")) {
            for (final Charset charset : List.of(StandardCharsets.ISO_8859_1, StandardCharsets.UTF_16LE)) {
                final byte[] list = (ABC + "  B\u00FCro\n").getBytes(charset);
                assertEquals(refusal, CommandRunText.of(CommandRun.withInput(list, "hash", "--suite", suite, "-c")));
            }
        }
    }

    @Test
    void shouldPrintSha3SumsAsSha3sumDoes() throws IOException, NoSuchAlgorithmException {
        final String abc = write("abc", "abc");
        final String odd = write("a\\\n\u00E9", "abc");
        final String escaped = directory + "/a\\\\\\n\u00E9";
        assertEquals(
                SHA3_ABC + "  " + abc + "\n\\" + SHA3_ABC + "  " + escaped + "\n",
                CommandRun.of("hash", "--suite", "sha3", abc, odd).out());
        final byte[] large = new byte[(1 << 20) + 5];
        Arrays.fill(large, (byte) 7);
        final String hex =
                HexFormat.of().formatHex(MessageDigest.getInstance("SHA3-256").digest(large));
        assertEquals(
                hex + "  -\n",
                CommandRun.withInput(large, "hash", "--suite", "sha3").out());
    }

    @Test
    void shouldCheckSha3SumsAsSha3sumDoes() throws IOException {
        final String abc = write("a\nb", "abc");
        final String lines = "# a comment\nmalformed\n"
                + "\\" + SHA3_ABC + "  " + abc.replace("\n", "\\n") + "\n"
                + ABC + "  " + directory + "/absent\n"
                + "\\" + ABC + " *" + abc.replace("\n", "\\n") + "\n";
        assertEquals(
                new CommandRunText(
                        1,
                        abc + ": OK\n" + directory + "/absent: FAILED open or read\n" + abc + ": FAILED\n",
                        "venation: " + directory + "/absent: No such file or directory\n"
                                + "venation: WARNING: 1 line is improperly formatted\n"
                                + "venation: WARNING: 1 listed file could not be read\n"
                                + "venation: WARNING: 1 computed checksum did NOT match\n"),
                CommandRunText.of(CommandRun.withInput(lines.getBytes(UTF_8), "hash", "--suite", "sha3", "-c")));

        final CommandRun none = CommandRun.withInput("x\n".getBytes(UTF_8), "hash", "--suite", "sha3", "-c");
        assertEquals(
                new CommandRunText(
                        1, "", "venation: standard input: no properly formatted SHA3 checksum lines found\n"),
                CommandRunText.of(none));
    }

    @Test
    void shouldTellAFileFromADirectoryByTheSlash() throws IOException {
        final CommandRun run = CommandRun.of("hash", write("abc", "abc") + "/");
        assertEquals(1, run.exitCode());
        assertTrue(run.err().endsWith("/abc/: Not a directory (os error 20)\n"), run.err());
    }

    private String write(final String name, final String content) throws IOException {
        final String file = directory + "/" + name;
        Files.writeString(Path.of(file), content);
        return file;
    }

    private record CommandRunText(int exitCode, String out, String err) {
        static CommandRunText of(final CommandRun run) {
            return new CommandRunText(run.exitCode(), run.out(), run.err());
        }
    }
}
