package io.venation.bench;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the tutorials in a shell. The lines of output that a page shows must appear in this order. Only measurements, ports and
 * ids can differ. A line with "…" stands for omitted ones.
 */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class TutorialsTest {
    private static final Path ROOT = Path.of(System.getProperty("venation.root"));
    private static final Path LIB = TestLauncher.LIB;
    private static final Pattern BLOCK = Pattern.compile("(?s)```(console|java)\n(.*?)```");
    private static final Pattern CLASS = Pattern.compile("public class (\\w+)");

    /** Other tests use the ports of the pages at the same time, and the benchmarks need not be exact. */
    private static final Map<String, String> REPLACEMENTS = Map.of(
            "/opt/venation-0.4.0/lib", LIB.toString(),
            ":409", ":199",
            "--page 409", "--page 199",
            "--out before", "--out before --jvms 2 --rounds 1 --millis 2",
            "--out after", "--out after --jvms 1 --rounds 1 --millis 2 --also 'ring --rounds 1 --millis 1'",
            "tune ipc", "tune ipc --seconds 1");

    /** A person waits for the first line of a server, and for a condition that the page describes. */
    private static final String PRELUDE = """
            set -eu -o pipefail
            trap 'kill $(jobs -p) 2>/dev/null || :; wait' EXIT
            started() { until grep -q 'venation: ' "$1" 2>/dev/null; do kill -0 $!; sleep 0.05; done; cat "$1"; }
            """;

    @TempDir
    private Path home;

    @Test
    @Tag("nightly")
    void shouldMeasureAndCompareAsThePageShows() throws IOException, InterruptedException {
        follow("benchmarks");
    }

    @ParameterizedTest
    @Tag("slow")
    @ValueSource(strings = {"streams", "link"})
    void shouldPrintWhatThePageShows(final String name) throws IOException, InterruptedException {
        follow(name);
    }

    private void follow(final String name) throws IOException, InterruptedException {
        String page = Files.readString(ROOT.resolve("docs/start/" + name + ".md"));
        assumeTrue(!page.contains("/lib") || Files.exists(LIB), "skipped: only mvn package makes " + LIB);
        for (final Map.Entry<String, String> replacement : REPLACEMENTS.entrySet()) {
            page = page.replace(replacement.getKey(), replacement.getValue());
        }
        final List<String> script = new ArrayList<>(List.of(PRELUDE));
        final List<String> shown = new ArrayList<>();
        final Matcher block = BLOCK.matcher(page);
        while (block.find()) {
            final Matcher type = CLASS.matcher(block.group(2));
            if (block.group(1).equals("java") && type.find()) {
                script.add("cat >" + type.group(1) + ".java <<'END'\n" + block.group(2) + "END");
            } else {
                block.group(2).lines().forEach(line -> add(line, script, shown));
            }
        }
        final String output = run(String.join("\n", script));
        assertTrue(shown.size() >= 3, shown::toString);
        final List<String> printed = output.lines().map(this::shape).toList();
        int next = 0;
        for (final String line : shown) {
            final int skipped = printed.subList(next, printed.size()).indexOf(shape(line));
            assertTrue(skipped >= 0, () -> "not printed: " + line + "\n" + output);
            next += skipped + 1;
        }
    }

    private void add(final String line, final List<String> script, final List<String> shown) {
        if (line.startsWith("$ ") && line.endsWith(" &")) {
            final Path log = home.resolve(script.size() + ".log");
            script.add(line.substring(2, line.length() - 1) + ">" + log + " 2>&1 &\nstarted " + log);
        } else if (line.startsWith("$ ")) {
            script.add(line.substring(2));
        } else if (!line.isBlank() && !line.contains("…")) {
            shown.add(line);
        }
    }

    private String shape(final String line) {
        return line.replace(home.toString(), "/home/you")
                .replaceAll("\\b[0-9a-f]{12,64}\\b|(\\w{4}-){13}\\w{4}|kernel \\S+$|\\([0-9a-f]{8}\\)$", "ID")
                .replaceAll("\\S+ \\(\\S+ to \\S+\\)|[\\d.,]+ (m?s\\b|\\w+/s)|:\\d{4,5}|\\d+ differences", "N")
                .replaceAll("\\s+", " ")
                .strip();
    }

    private String run(final String script) throws IOException, InterruptedException {
        TestLauncher.write(home.resolve("venation"));
        final ProcessBuilder builder = new ProcessBuilder("bash", "-c", script)
                .directory(home.toFile())
                .redirectErrorStream(true);
        builder.environment().keySet().removeIf(variable -> variable.startsWith("XDG_"));
        builder.environment().put("HOME", home.toString());
        builder.environment()
                .put("PATH", home + ":" + System.getProperty("java.home") + "/bin:" + System.getenv("PATH"));
        final Process shell = builder.start();
        shell.getOutputStream().close();
        final String output = new String(shell.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, shell.waitFor(), () -> script + "\n" + output);
        return output;
    }
}
