package io.venation.cli.internal.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.aeron.FreePort;
import io.venation.cli.CommandRun;
import io.venation.cli.Forked;
import io.venation.cli.internal.option.HostPort;
import io.venation.cli.internal.text.Json;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.Members;
import io.venation.metrics.Metric;
import java.io.File;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.jr.ob.JSON;

/** Watches a receiver, a served store, a link and a node through their pages, {@code top}, and Prometheus. */
@Timeout(300)
@Tag("slow")
final class MonitoringTest {
    private static final Path ROOT = Path.of(System.getProperty("venation.root"));
    private static final Path RULES = ROOT.resolve("tuning/monitoring/alerts.yml");
    /** The name of a peer is a text from another machine. */
    private static final String SINK = "b\"\\%s<i>";

    /** By alert: a series, and its values in half an hour with a fault. */
    private static final Map<String, List<String>> FAULTS = Map.ofEntries(
            Map.entry("VenationDown", List.of("up{", "0+0x30")),
            Map.entry("VenationRejectsFrames", List.of("reason=\"digest\"", "0+0x25 1+0x4")),
            Map.entry("VenationRefusesDatagrams", List.of("venation_refused_datagrams_total", "0+6000x30")),
            Map.entry("VenationSessionsFail", List.of("result=\"failed\"", "0+1x30")),
            Map.entry("VenationLinkDisconnected", List.of("venation_link_connected", "0+0x30")),
            Map.entry("VenationLinkStalled", List.of("venation_link_stalled", "1+0x30")),
            Map.entry("VenationLinkLags", List.of("venation_link_lag_seconds", "0+60x30")),
            Map.entry("VenationLinkCopyBehind", List.of("venation_link_behind_seconds", "0+60x30")),
            Map.entry("VenationLinkDamaged", List.of("venation_link_damaged_segments", "1+0x30")),
            Map.entry("VenationLinkNotScrubbed", List.of("venation_link_scrub_age_seconds", "700000+60x30")),
            Map.entry("VenationLinkGapRecorded", List.of("venation_link_gaps", "0+0x25 1+0x4")),
            Map.entry("VenationLinkGapNoted", List.of("venation_link_gap_notes", "0+0x25 1+0x4")),
            Map.entry("VenationLinkHasTail", List.of("venation_link_tails", "1+0x30")),
            Map.entry("VenationLinkCredentials", List.of("venation_link_credential_warnings", "1+0x30")),
            Map.entry("VenationLinkSitesDisagree", List.of("venation_link_peer_alert", "1+0x30")),
            Map.entry("VenationLinkRoleUnsettled", List.of("role=\"superseded\"", "1+0x30")),
            Map.entry("VenationLinkSiteInOldEpoch", List.of("venation_link_peer_in_epoch", "0+0x30")),
            Map.entry("VenationLinkWithoutCopy", List.of("venation_link_copies", "0+0x30")),
            Map.entry("VenationLinkOneDisk", List.of("venation_link_in_sync_sites", "1+0x30")),
            Map.entry("VenationLinkArbiterDown", List.of("venation_link_arbiter_up", "0+0x30")),
            Map.entry("VenationLinkFailoverPaused", List.of("venation_link_failover_paused", "1+0x30")),
            Map.entry("VenationLinkAlone", List.of("venation_link_alone", "1+0x30")),
            Map.entry("VenationLinkDeletesUnreplicated", List.of("venation_link_unreplicated_deleted", "0+0x25 1+0x4")),
            Map.entry("VenationLinkDeletesUnread", List.of("venation_link_unread_deleted", "0+0x25 1+0x4")),
            Map.entry("VenationLinkConsumerBlocked", List.of("venation_link_consumer_blocked", "1+0x30")),
            Map.entry("VenationLinkConsumerLags", List.of("venation_link_consumer_lag_seconds", "3600+60x30")),
            Map.entry("VenationLinkTimeAhead", List.of("venation_link_time_ahead_seconds", "3600+0x30")),
            Map.entry("VenationDiskAlmostFull", List.of("venation_disk_free_bytes", "4096+0x30")),
            Map.entry("VenationNodesGone", List.of("state=\"gone\"", "1+0x30")),
            Map.entry("VenationNodeLied", List.of("venation_lying_nodes", "1+0x30")),
            Map.entry("VenationLedgerWaits", List.of("venation_ledger_waiting_commands", "1+0x30")),
            Map.entry("VenationStoreLacksCopies", List.of("venation_store_incomplete_frames", "9+0x30")),
            Map.entry("VenationStoreCannotWrite", List.of("venation_store_unwritable_shards", "1+0x30")));

    private static final Map<String, Forked> SERVERS = new LinkedHashMap<>();
    /** By server: its metrics after its work, while it has no problem. */
    private static final Map<String, String> SCRAPES = new LinkedHashMap<>();

    @TempDir
    private static Path folder;

    private static String metricsAddress;
    private static String nodeAddress;

    @BeforeAll
    @Timeout(300)
    static void start() throws Exception {
        final String receiver = FreePort.findAddress();
        final String served = FreePort.findAddress();
        final String source = FreePort.findAddress();
        final Path file = Files.write(folder.resolve("file"), "x".repeat(30_000).getBytes(UTF_8));
        metricsAddress = FreePort.findAddress();
        run("", "store", "put", file + "", "--store", path("store"));
        nodeAddress = "127.0.0.1:" + FreePort.find(5);
        start("node", "node", "start", "--store", "--dir", path("node"), "--listen", nodeAddress);
        start("receive", "receive", "--listen", receiver, "--into", path("inbox"), "--metrics", metricsAddress);
        start("serve", "store", "serve", "--listen", served, "--store", path("store"));
        start("source", "link", "source", path("a"), "--listen", source);
        awaitStarts();
        start("sink", "link", "sink", source, path("b"), "--name", SINK);
        final String invitation = path("join-line");
        Files.writeString(Path.of(invitation), run("", "node", "invite", "--dir", path("node")));
        start(
                "follower",
                "node",
                "start",
                "--ledger",
                "--dir",
                path("follower"),
                "--listen",
                "127.0.0.1:" + FreePort.find(5),
                "--join",
                invitation);
        awaitStarts();
        run("", "send", file + "", "--to", receiver);
        run("", "snapshot", "sync", served, path("replica"));
        run("order 1\n", "link", "write", path("a"), "--acknowledge", "replicated=1");
        run("", "link", "read", path("a"), "--consumer", "billing");
        run("", "link", "verify", path("a"));
        atNode("ledger", "put", "colour", "green");
        scrape("follower", "venation_ledger_waiting_commands 0.0(?s:.*)venation_verified_frames_total [1-9]");
        scrape(
                "node",
                "venation_ledger_lag_heights(?s:.*)_waiting_commands 0.0(?s:.*)venation_store_unwritable_shards 0.0");
        scrape("receive", "venation_sessions_total\\{result=\"ok\"} 1.0");
        scrape("serve", "venation_sessions_total\\{result=\"ok\"} 1.0");
        try (JournalControl control = JournalControl.open(folder.resolve("a"))) {
            control.update(state -> state.members = Members.NONE.withSet(2, List.of())); // as with an arbiter
            scrape("source", "venation_link_capacity_bytes_per_second\\{");
            control.update(state -> state.members = null);
        }
        scrape("sink", "venation_link_durable_frames_total 1.0");
    }

    @AfterAll
    static void stop() {
        CloseHelper.closeAll(SERVERS.values());
    }

    private static String path(final String name) {
        return folder.resolve(name).toString();
    }

    private static void start(final String name, final String... words) throws Exception {
        final Map<String, String> environment =
                words[0].equals("link") ? Map.of("JAVA_TOOL_OPTIONS", "-Dvenation.line.loopback=true") : Map.of();
        SERVERS.put(name, Forked.start(List.of(), environment, words));
    }

    private static void awaitStarts() throws Exception {
        for (final Forked server : SERVERS.values()) {
            server.waitFor(() -> server.err().contains("/\n"));
        }
    }

    private static String run(final String input, final String... words) {
        final CommandRun run = CommandRun.withInput(input.getBytes(UTF_8), words);
        assertEquals(0, run.exitCode(), run::toString);
        return run.out();
    }

    private static String atNode(final String... words) {
        return run(
                "",
                Stream.concat(Stream.of(words), Stream.of("--at", nodeAddress, "--dir", path("node")))
                        .toArray(String[]::new));
    }

    private static String page(final String server) throws IOException {
        return SERVERS.get(server).err().replaceFirst("(?s).*Page: http://([^/]+)/.*", "$1");
    }

    /** Returns the whole answer, with its headers. */
    private static String get(final String address, final String path, final String... headers) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", HostPort.orNull(address).port())) {
            final String lines = headers.length == 0 ? "Host: " + address : String.join("\r\n", headers);
            socket.getOutputStream()
                    .write(("GET " + path + " HTTP/1.1\r\nConnection: close\r\n" + lines + "\r\n\r\n").getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    private static String body(final String answer) {
        return answer.split("\r\n\r\n", 2)[1];
    }

    private static void scrape(final String server, final String awaited) throws Exception {
        SERVERS.get(server).waitFor(() -> {
            SCRAPES.put(server, body(get(page(server), "/metrics")));
            return Pattern.compile("\n" + awaited).matcher(SCRAPES.get(server)).find();
        });
    }

    private static void assertLines(final String text, final String... patterns) {
        for (final String pattern : patterns) {
            assertTrue(text.lines().anyMatch(line -> line.matches(pattern)), () -> pattern + " is not in\n" + text);
        }
    }

    @Test
    void shouldKeepTheCountsOfSessionsThatHaveEnded() {
        assertLines(
                SCRAPES.get("receive"), "venation_verified_frames_total 3.0", "venation_verified_bytes_total 30000.0");
        assertLines(SCRAPES.get("serve"), "venation_sent_frames_total [1-9].*");
        assertLines(SCRAPES.get("source"), "venation_sent_frames_total 1.0", "venation_sent_bytes_total 8.0");
        assertLines(SCRAPES.get("sink"), "venation_verified_bytes_total 8.0", "venation_link_fsync_seconds_count 1");
        assertLines(
                SCRAPES.get("source"),
                "venation_link_messages_total 1.0",
                "# TYPE venation_link_commit_seconds histogram",
                "venation_link_commit_seconds_bucket\\{le=\"\\+Inf\"} 1");
        assertLines(
                SCRAPES.get("node"),
                "venation_nodes\\{state=\"alive\"} 2.0",
                "venation_sent_frames_total [1-9].*",
                "venation_tls_sent_bytes_total [1-9].*",
                "venation_tls_received_bytes_total [1-9].*",
                "venation_term_bytes [1-9].*",
                "venation_ledger_height [1-9].*");
    }

    @Test
    void shouldUseAndDocumentOneSetOfNames() throws Exception {
        final String document = Files.readString(ROOT.resolve("docs/reference/metrics.md"));
        for (final Metric metric : Metric.values()) {
            final String name = metric.exportedName();
            assertTrue(document.contains("| `" + name + "` |"), name);
            final boolean isOfPlane = document.contains("| `" + name + "` | `stream_id`");
            assertEquals(
                    !isOfPlane,
                    SCRAPES.values().stream().anyMatch(text -> text.contains("# TYPE " + name + " ")),
                    name);
        }
        SERVERS.get("node")
                .waitFor(
                        () -> { // the values of a peer can come and go between two reads
                            final Map<String, Object> status =
                                    JSON.std.mapFrom(run("", "top", "--at", page("node"), "--json", "--count", "1"));
                            assertEquals(2, ((List<?>) status.get("nodes")).size());
                            return found(get(page("node"), "/metrics"), "# TYPE (\\w+)")
                                    .equals(((Map<?, ?>) status.get("metrics")).keySet());
                        });
    }

    /** Returns the names of the fields at all levels. */
    private static Set<String> names(final String json) {
        return found(json, "\"(\\w+)\": ?");
    }

    @Test
    void shouldPrintTheJsonOfThePageInTheStatusCommands() throws Exception {
        final Set<String> node = names(atNode("node", "status", "--json"));
        SERVERS.get("node")
                .waitFor(() ->
                        names(body(get(page("node"), "/status"))).equals(names(atNode("node", "status", "--json"))));
        final Set<String> link = names(run("", "link", "status", path("a"), "--json"));
        assertTrue(link.containsAll(Set.of("venation_link_lag_frames", "chain_head")), link::toString);
        assertTrue(names(body(get(page("source"), "/status"))).containsAll(link), link::toString);
        Stream.concat(node.stream(), link.stream()).forEach(name -> assertTrue(name.matches("[a-z_]+"), name));
    }

    @Test
    void shouldShowTheLagOfANodeThatIsGone() throws Exception {
        SERVERS.get("follower").interrupt();
        atNode("ledger", "put", "colour", "blue");
        SERVERS.get("node")
                .waitFor(() -> get(page("node"), "/metrics")
                        .matches("(?s).*_lag_heights\\{\\S+} [1-9].*state=\"gone\"} 1.0\n.*"));
        assertLines(
                run("", "top", "--at", page("node"), "--count", "1"),
                "venation node start \\S+…, running for .*",
                "back-pressure +0 +0",
                "rejected frames +0 +0",
                "height of the ledger +[1-9]\\d*",
                "peer .*heights behind",
                "127.0.0.1:\\d+ .* [1-9]\\d*");
    }

    @Test
    void shouldAnswerOnlyThisMachineExceptForMetrics() throws IOException {
        final String page = page("receive");
        final String html = get(page, "/");
        assertTrue(html.contains("id=\"charts\"") && html.length() <= 100 * 1024, html);
        assertTrue(get(page, "/metrics", "Host: evil.example").startsWith("HTTP/1.1 403"));
        assertTrue(get(metricsAddress, "/status").startsWith("HTTP/1.1 404"));
        assertTrue(get(metricsAddress, "/").startsWith("HTTP/1.1 404"));
        assertTrue(get(metricsAddress, "/original").startsWith("HTTP/1.1 404"));
        assertTrue(get(page("source"), "/original/a").startsWith("HTTP/1.1 200"));
        final String open = get(metricsAddress, "/metrics", "Host: a.example", "Accept: application/openmetrics-text");
        assertTrue(open.contains("application/openmetrics-text") && open.endsWith("\n# EOF\n"), open);
        final CommandRun wrong = CommandRun.of("top", "--at", metricsAddress);
        assertEquals(1, wrong.exitCode());
        assertTrue(wrong.err().contains("no status page at " + metricsAddress), wrong::toString);
        final CommandRun used =
                CommandRun.of("receive", "--listen", FreePort.findAddress(), "--into", path("x"), "--metrics", page);
        assertEquals(1, used.exitCode());
        assertTrue(used.err().contains("--metrics=" + page + ": "), used::toString);
    }

    @Test
    void shouldGiveAStrangerOneAnswerPerConnection() throws IOException {
        try (Socket socket =
                new Socket("127.0.0.1", HostPort.orNull(metricsAddress).port())) {
            socket.getOutputStream()
                    .write("GET /metrics HTTP/1.1\r\nHost: a\r\n\r\n".repeat(2).getBytes(UTF_8));
            final String answers = new String(socket.getInputStream().readAllBytes(), UTF_8);
            assertEquals(2, answers.split("HTTP/1.1 200").length, answers);
        }
    }

    @Test
    void shouldShowTheLagOfASinkThatIsGone() throws Exception {
        SERVERS.get("sink").interrupt();
        run("x".repeat(20_000), "link", "write", path("a"), "--acknowledge", "durable");
        SERVERS.get("source")
                .waitFor(() -> get(page("source"), "/metrics").matches("(?s).*_connected\\{\\S+} 0.0\n.*"));
        assertLines(
                run("", "top", "--at", "http://" + page("source") + "/", "--count", "1"),
                "venation link source .*, running for .*",
                "sent frames +0 +\\d",
                "commit \\(count, mean time\\) +0 +[\\d.]+ m?s",
                "back-pressure +[\\d,]+ +[\\d,]+",
                "rejected frames +0 +0",
                "peer +connected +frames behind +messages behind +time behind",
                Pattern.quote(SINK) + " +no +[23] +[23] +[\\d.]+ m?s");
    }

    @Test
    void shouldFillTheDashboardAndRaiseEachAlert() throws Exception {
        assumeTrue(
                Stream.of(System.getenv("PATH").split(File.pathSeparator))
                        .anyMatch(directory -> Files.isExecutable(Path.of(directory, "promtool"))),
                "skipped: needs promtool");
        for (final String scrape : SCRAPES.values()) {
            promtool(scrape, "check", "metrics");
        }
        assertEquals(found(Files.readString(RULES), "alert: (\\w+)"), FAULTS.keySet());
        final List<Object> queries = new ArrayList<>(List.of(alerts(List.of())));
        final Map<String, Object> dashboard =
                JSON.std.mapFrom(Files.readString(RULES.resolveSibling("dashboard.json")));
        for (final Object panel : (List<?>) dashboard.get("panels")) {
            for (final Object target : (List<?>) ((Map<?, ?>) panel).get("targets")) {
                final String expression = ((Map<?, ?>) target).get("expr").toString();
                queries.add(query(
                        "count(" + expression.replace("$instance", ".+").replace("$__rate_interval", "5m")
                                + ") > bool 0",
                        List.of("{}")));
            }
        }
        final List<Object> tests = new ArrayList<>(List.of(test(null, queries)));
        FAULTS.forEach((alert, fault) ->
                tests.add(test(fault, List.of(alerts(List.of("{alertname=\"" + alert + "\"}"))))));
        final Path file = Files.writeString(
                folder.resolve("test.yml"), Json.of(Map.of("rule_files", List.of(RULES.toString()), "tests", tests)));
        promtool("", "test", "rules", file.toString());
    }

    private static Set<String> found(final String text, final String regex) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .collect(Collectors.toSet());
    }

    private static Object alerts(final List<String> firing) {
        return query("count by (alertname) (ALERTS{alertstate=\"firing\"}) > bool 0", firing);
    }

    private static Object query(final String expression, final List<String> labels) {
        final List<?> samples =
                labels.stream().map(each -> Map.of("labels", each, "value", 1)).toList();
        return Map.of("expr", expression, "eval_time", "30m", "exp_samples", samples);
    }

    /** Repeats the scrapes for half an hour. The disk of this machine may be almost full, so the test makes it half empty. */
    private static Object test(final List<String> fault, final List<Object> queries) {
        final List<Object> all = new ArrayList<>();
        SCRAPES.forEach((server, scrape) -> {
            assertFalse(scrape.contains("job="), scrape);
            for (final String line : ("up 1\n" + scrape)
                    .lines()
                    .filter(each -> !each.startsWith("#"))
                    .toList()) {
                final int space = line.lastIndexOf(' ');
                final String target = "job=\"venation\",instance=\"" + server + "\"}";
                final String name = line.substring(0, space);
                final String series =
                        name.endsWith("}") ? name.substring(0, space - 1) + "," + target : name + "{" + target;
                final String value = name.startsWith("venation_disk_")
                        ? name.contains("free") ? "1e9" : "2e9"
                        : line.substring(space + 1);
                all.add(Map.of(
                        "series",
                        series,
                        "values",
                        fault != null
                                        && Pattern.compile("\\b" + Pattern.quote(fault.getFirst()))
                                                .matcher(series)
                                                .find()
                                ? fault.getLast()
                                : value + "+0x30"));
            }
        });
        return Map.of("interval", "1m", "input_series", all, "promql_expr_test", queries);
    }

    private static void promtool(final String input, final String... words) throws Exception {
        final Process process = new ProcessBuilder(
                        Stream.concat(Stream.of("promtool"), Stream.of(words)).toList())
                .redirectErrorStream(true)
                .redirectInput(Files.writeString(folder.resolve("input"), input).toFile())
                .start();
        final String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, process.waitFor(), output);
    }
}
