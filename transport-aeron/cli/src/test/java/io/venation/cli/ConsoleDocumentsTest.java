package io.venation.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.aeron.FreePort;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the commands in documents that show two sites, and compares their output. */
@Timeout(120)
@Tag("slow")
final class ConsoleDocumentsTest {
    private static final Pattern SESSION = Pattern.compile("```console\n(site-.*?)```", Pattern.DOTALL);
    private static final Pattern COMMAND =
            Pattern.compile("(site-.)\\$ (?:echo \"(.*)\" \\| )?venation (.*)\n((?:(?!site-.\\$).*\n)*)");
    /** A node with a ledger uses this many ports. */
    private static final int LEDGER_PORT_COUNT = 5;

    private static final Pattern ADDRESS = Pattern.compile("10\\.0\\.0\\.\\d:\\d+");

    @TempDir
    private Path folder;

    /** The texts of the document for which this test has others: addresses and ids of nodes. */
    private final Map<String, String> replacements = new LinkedHashMap<>();

    private final List<Threaded> servers = new ArrayList<>();

    private String replace(final String text, final Path site) {
        ADDRESS.matcher(text)
                .results()
                .forEach(address -> replacements.computeIfAbsent(
                        address.group(), ignored -> "127.0.0.1:" + FreePort.find(LEDGER_PORT_COUNT)));
        String replaced = text.replace("/srv", site + "/srv")
                .replace("report.csv", site + "/report.csv")
                .replace("colour.proof", site + "/colour.proof");
        for (final Map.Entry<String, String> entry : replacements.entrySet()) {
            replaced = replaced.replace(entry.getKey(), entry.getValue());
        }
        return replaced;
    }

    private void run(final Matcher command) throws Exception {
        final Path site = Files.createDirectories(folder.resolve(command.group(1)));
        final TestNode node = new TestNode(site.resolve("keys"));
        final String output = command.group(4);
        if (command.group(3).equals("keys")) {
            replacements.put(output.strip(), "node " + node.id());
            replacements.put(output.strip().substring("node ".length()), node.id());
        }
        final String words = replace(command.group(3), site);
        if (words.matches("(node|ledger) .*")) {
            runNode(words + " --dir " + site.resolve("node"), output);
            return;
        }
        if (words.matches("(receive|link source|link sink|link run) .*")) {
            final Threaded server = node.serve((words.startsWith("link run") ? words + " --page 0" : words).split(" "));
            servers.add(server);
            if (words.contains("--peer site-a")) { // the reader of the page waits for this line too
                server.waitFor(() -> server.err().contains("connected to the stream"));
                final String[] read = {"link", "read", site + "/srv/orders"};
                server.waitFor(() ->
                        !words.contains("--rewind") || CommandRun.of(read).out().contains("order 4"));
            }
            return;
        }
        final String input = command.group(2) == null ? "" : command.group(2) + '\n';
        final CommandRun run = CommandRun.withInput(
                input.getBytes(StandardCharsets.UTF_8),
                words.matches("(keys|send)\\b.*") ? node.with(words.split(" ")) : words.split(" "));
        assertEquals(0, run.exitCode(), run::toString);
        if (!output.isEmpty()) {
            assertEquals(replace(output, site), run.out());
        }
    }

    private void runNode(final String words, final String output) throws Exception {
        if (words.startsWith("node start ")) {
            servers.add(Threaded.start((words + " --page 0").split(" ")));
            return;
        }
        final CommandRun run = CommandRun.of(words.split(" "));
        assertEquals(0, run.exitCode(), run::toString);
        if (words.startsWith("node invite ")) {
            replacements.clear(); // the line contains addresses that other commands use too
            replacements.put("join-line", Files.writeString(folder.resolve("join-line"), run.out()) + "");
        } else {
            assertEquals(withoutMeasurements(output), withoutMeasurements(run.out()));
        }
    }

    /** A slow node can send a frame twice, which increases the height. */
    private static String withoutMeasurements(final String output) {
        return output.replaceAll("\\d+ ms", "").replaceAll("height \\d+", "");
    }

    @ParameterizedTest
    @CsvSource({"docs/guides/link.md, 8", "docs/operating/security.md, 6"})
    void shouldShowWhatTheCommandsPrint(final String document, final int commandCount) throws Exception {
        runDocument(document, commandCount);
    }

    private void runDocument(final String document, final int commandCount) throws Exception {
        Files.writeString(Files.createDirectories(folder.resolve("site-a")).resolve("report.csv"), "1,2,3");
        try {
            assertEquals(commandCount, runSession(document, 0));
        } finally {
            CloseHelper.closeAll(servers);
        }
    }

    @ParameterizedTest
    @CsvSource({"docs/guides/network.md, 4", "docs/guides/ledger.md, 6"})
    @Tag("nightly")
    void shouldShowWhatTheCommandsOfNodesPrint(final String document, final int commandCount) throws Exception {
        runDocument(document, commandCount);
    }

    @Test
    void shouldSwitchOverFailOverAndFailBackAsDocumented() throws Exception {
        final String document = "docs/operating/failover.md";
        try {
            runSession("docs/guides/link.md", 0);
            assertEquals(2, runSession(document, 0));
            final Threaded lost = servers.removeLast();
            lost.interrupt();
            lost.close();
            final String directory = folder.resolve("site-b/srv/orders").toString();
            assertEquals(
                    0,
                    CommandRun.withInput(
                                    "order 3\n".getBytes(StandardCharsets.UTF_8),
                                    "link",
                                    "write",
                                    directory,
                                    "--lines",
                                    "--acknowledge",
                                    "durable")
                            .exitCode());
            assertEquals(2, runSession(document, 1));
            assertEquals(3, runSession(document, 2));
        } finally {
            CloseHelper.closeAll(servers);
        }
    }

    /** Runs one block of a document, and returns the number of its commands. */
    private int runSession(final String document, final int index) throws Exception {
        final String session = SESSION.matcher(Files.readString(Path.of(System.getProperty("venation.root"), document)))
                .results()
                .toList()
                .get(index)
                .group(1);
        final Matcher command = COMMAND.matcher(session);
        int count = 0;
        while (command.find()) {
            run(command);
            count++;
        }
        return count;
    }
}
