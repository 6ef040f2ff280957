package io.venation.cli.internal.command.hash;

import static java.nio.charset.StandardCharsets.UTF_8;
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
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HashCommandTest {
    private static final String ABC = "6437b3ac38465133ffb63b75273a8db548c558465d79db03fd359c6cd5bd9d85";
    private static final String EMPTY = "af1349b9f5f9a1a6a0404dea36dcc9499bcb25c9adc112b7cc9a93cae41f3262";
    private static final String SHA3_ABC = "3a985da74fe225b2045c172d6bd390bd855f086e3e9d525b46bfe24511431532";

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
                "venation: " + directory + "/absent: No such file or directory\n"
                        + "venation: " + directory + ": Is a directory\n"
                        + "venation: : Is a directory\n",
                run.err());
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
    void shouldHashLargeFilesInParallel() throws IOException {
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
        for (final String options : new String[] {"--quiet f", "--suite md5 f"}) {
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
                assertEquals(new CommandRunText(0, (odd + ": OK\n").repeat(3), ""), CommandRunText.of(run));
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
                + EMPTY + " " + abc + "\n"
                + "g" + EMPTY.substring(1) + "  " + abc + "\n"
                + "\\" + EMPTY + "  a\\b\n"
                + "# a comment\n"
                + EMPTY + "  " + directory + "/absent\n"
                + EMPTY + "  " + abc + "\n"
                + ABC + "  " + abc;
        final String problem = ": must be 64 hexadecimal digits, two spaces and a name with valid escapes\n";
        assertEquals(
                new CommandRunText(
                        1,
                        directory + "/absent: FAILED (No such file or directory)\n"
                                + abc + ": FAILED\n"
                                + abc + ": OK\n",
                        Stream.of(1, 3, 4, 5, 6)
                                .map(line -> "venation: -: line " + line + problem)
                                .collect(Collectors.joining())),
                CommandRunText.of(check(lines)));
        assertEquals(1, check("short\n" + ABC + "  " + abc).exitCode());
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
    void shouldCheckSha3Sums() throws IOException {
        final String escaped = write("a\nb", "abc").replace("\n", "\\n");
        final String lines = "\\" + SHA3_ABC + " *" + escaped + "\n\\" + ABC + "  " + escaped + "\n";
        assertEquals(
                new CommandRunText(1, "\\" + escaped + ": OK\n\\" + escaped + ": FAILED\n", ""),
                CommandRunText.of(CommandRun.withInput(lines.getBytes(UTF_8), "hash", "--suite", "sha3", "-c")));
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
