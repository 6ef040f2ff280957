package io.venation.cli.internal.command.hash;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.cli.CommandRun;
import io.venation.cli.internal.process.RawText;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Exchanges lists of sums between {@code venation hash}, b3sum and sha3sum. */
class SumPeerTest {
    private static final List<String> NAMES = List.of(
            "plain",
            "with space",
            "new\nline",
            "back\\slash",
            "back\\nslash",
            "tab\tand\rreturn",
            "'quoted'",
            "-",
            "\u00FCml\u00E4ut \uD83C\uDF3F");

    @TempDir
    private Path directory;

    private final List<String> files = new ArrayList<>();

    @BeforeEach
    void writeFiles() throws IOException {
        final Random random = new Random(1);
        for (final String name : NAMES) {
            final byte[] content = new byte[random.nextInt(200_000)];
            random.nextBytes(content);
            files.add(directory + "/" + name);
            Files.write(Path.of(files.getLast()), content);
        }
    }

    @Test
    void shouldExchangeListsWithB3sum() throws Exception {
        assumeOnPath("b3sum");
        exchange("b3sum", "hash");
    }

    @Test
    void shouldExchangeListsWithSha3sum() throws Exception {
        assumeOnPath("sha3sum");
        exchange("sha3sum -a 256", "hash --suite sha3");
        check("sha3sum -a 256 -b", "hash --suite sha3");
    }

    private void exchange(final String peer, final String command) throws Exception {
        final byte[] input = "input".getBytes(UTF_8);
        assertEquals(
                peer(peer, input, List.of()).out(),
                run(command, input, List.of()).out());
        final CommandRun ours = run(command, new byte[0], files);
        assertEquals(0, peer(peer, ours.outBytes(), List.of("-c")).exitCode(), () -> printable(ours.out()));
        check(peer, command);
    }

    /** Checks a list of the peer, before and after a change of each file. */
    private void check(final String peer, final String command) throws Exception {
        final byte[] sums = peer(peer, new byte[0], files).outBytes();
        final CommandRun good = run(command, sums, List.of("-c"));
        assertEquals(0, good.exitCode(), () -> printable(good.out() + good.err()));
        assertEquals(files.size(), count(good, ": OK"));
        for (final String file : files) {
            Files.writeString(Path.of(file), "x", StandardOpenOption.APPEND);
        }
        final CommandRun bad = run(command, sums, List.of("-c"));
        assertEquals(1, bad.exitCode());
        assertEquals(files.size(), count(bad, ": FAILED"));
    }

    private static long count(final CommandRun run, final String end) {
        return run.out().lines().filter(line -> line.endsWith(end)).count();
    }

    private static CommandRun run(final String command, final byte[] input, final List<String> arguments) {
        return CommandRun.withInput(input, join(command, arguments).toArray(String[]::new));
    }

    /** Runs a program through a shell script, because Java cannot pass arbitrary bytes as arguments. */
    private CommandRun peer(final String program, final byte[] input, final List<String> arguments) throws Exception {
        final StringBuilder script = new StringBuilder("exec ").append(program);
        for (final String argument : arguments) {
            script.append(" '").append(argument.replace("'", "'\\''")).append('\'');
        }
        final Path scriptFile = Files.write(directory.resolve("script.sh"), RawText.encode(script.toString()));
        final Path inputFile = Files.write(directory.resolve("script.in"), input);
        final Path errFile = directory.resolve("script.err");
        final ProcessBuilder builder = new ProcessBuilder("sh", scriptFile.toString())
                .redirectInput(inputFile.toFile())
                .redirectError(errFile.toFile());
        final Process process = builder.start();
        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        process.getInputStream().transferTo(out);
        final int exitCode = process.waitFor();
        return new CommandRun(exitCode, out.toByteArray(), RawText.decode(Files.readAllBytes(errFile)));
    }

    /** Makes a text printable for the test report. */
    private static String printable(final String text) {
        return text.chars()
                .mapToObj(c -> c == '\n' || c >= ' ' && c < 0x7F ? Character.toString(c) : "<%04x>".formatted(c))
                .collect(Collectors.joining());
    }

    private static List<String> join(final String words, final List<String> arguments) {
        final List<String> all = new ArrayList<>(List.of(words.split(" ")));
        all.addAll(arguments);
        return all;
    }

    private static void assumeOnPath(final String program) {
        Assumptions.assumeTrue(
                Arrays.stream(System.getenv("PATH").split(Pattern.quote(File.pathSeparator)))
                        .anyMatch(folder -> Files.isExecutable(Path.of(folder, program))),
                program + " is not on the PATH");
    }
}
