package io.venation.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.agrona.MutableDirectBuffer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/**
 * Checks that each command, option, JSON field, metric and Java name in the code of the user manual exists. The form of a name tells its
 * kind. Only this module has all commands.
 */
final class ManualNamesTest {
    private static final Path ROOT = Path.of(System.getProperty("venation.root"));

    /** These pages also name things of earlier releases, or the records of a format. */
    private static final String NOT_CHECKED = ".*/(upgrade\\.md|stability\\.md|reference/formats/.*)";

    private static final Pattern BLOCK = Pattern.compile("(?s)```(\\w*)\n(.*?)```");
    private static final Pattern SPAN = Pattern.compile("`([^`]+)`");

    /** After {@code sudo -u} and {@code ssh-keygen -I}, the word is the name of a user. */
    private static final Pattern COMMAND =
            Pattern.compile("(?<!-u |-I )(?<![\\w/.~-])(?:\\./)?venation +([^|;&#)`\n]*)");

    private static final Pattern OPTION = Pattern.compile("(?<![\\w-])--[a-z][a-z0-9-]*[a-z0-9](?![\\w*-])");
    private static final Pattern METRIC = Pattern.compile("\\b(venation_[a-z_]+[a-z])\\b");
    private static final Pattern QUOTED_FIELD = Pattern.compile("\"([a-z_]+)\": ?");
    private static final Pattern JAVA_NAME = Pattern.compile("(?<![\\w.])(\\.?\\w+)(?:(?:\\.|::)([A-Za-z]\\w*))?");
    private static final Pattern DECLARATION = Pattern.compile("\\b(?:class|record) (\\w+)");
    private static final Pattern CALL = Pattern.compile("\\.(\\w+)\\(");

    /** The manual can name the types of these packages. */
    private static final List<String> LIBRARIES = List.of(
            "java.lang",
            "java.io",
            "java.nio",
            "java.nio.channels",
            "java.nio.charset",
            "java.nio.file",
            "java.time",
            "java.util",
            "java.util.concurrent",
            "java.util.function",
            "org.agrona",
            "org.agrona.concurrent",
            "io.aeron",
            "io.aeron.driver",
            "io.aeron.logbuffer",
            "io.prometheus.metrics.model.registry");

    /** Words that look like names of the product, but belong to another program or to an example. */
    private static final Set<String> FOREIGN = Set.of(String.join(
                    " ",
                    "--add-exports --add-modules --add-opens --enable-native-access --illegal-native-access",
                    "--sun-misc-unsafe-memory-access --tag --vfs-cache-mode pg_recvlogical pg_rewind pg_wal",
                    "AeronStat driverAgentInvoker reservedValue resourceLingerDurationNs",
                    "Containerfile dependencyManagement ETag Host JAVA_HOME KiB OPTIONS Range SIGTERM VmHWM",
                    "ETCD_CLIENT_CERT_AUTH ETCD_TRUSTED_CA_FILE fsGroup STREAM tcp_diag udp_diag",
                    "Drill OrderService TagExample")
            .split(" "));

    private static ProductNames product;
    private static Set<String> options;
    private static Set<String> members;

    @BeforeAll
    static void readProduct() throws Exception {
        product = new ProductNames(ROOT);
        options = ProductNames.options(product.command());
        members = product.types().values().stream()
                .flatMap(List::stream)
                .flatMap(type -> ProductNames.members(type).stream())
                .collect(Collectors.toSet());
    }

    @Test
    void shouldHaveEachNameOfTheManual() throws IOException {
        final List<Path> pages = new ArrayList<>(List.of(ROOT.resolve("README.md")));
        for (final String part : List.of("start", "guides", "operating", "reference", "examples")) {
            try (Stream<Path> files = Files.walk(ROOT.resolve("docs").resolve(part))) {
                files.filter(file -> file.toString().endsWith(".md"))
                        .filter(file -> !file.toString().matches(NOT_CHECKED))
                        .forEach(pages::add);
            }
        }
        final List<String> wrong = new ArrayList<>();
        for (final Path page : pages) {
            wrongNames(Files.readString(page)).forEach(name -> wrong.add(ROOT.relativize(page) + ": " + name));
        }

        assertEquals(List.of(), wrong, "correct these names, or add those of other programs to FOREIGN");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            `venation lnk status`                             | command lnk
            `link premote`                                    | command premote
            ```console\\n$ ./venation store sweap\\n```       | command sweap
            Run:\\n\\n    venation link status DIR --rewind   | option --rewind
            `link promote --farce`                            | option --farce
            `--farce`                                         | option --farce
            `chain_tail`                                      | field chain_tail
            `store.fromes`                                    | field fromes
            `"okay":false`                                    | field okay
            \\n## JSON\\n`rolle`                              | field rolle
            `venation_link_log_frames`                        | metric venation_link_log_frames
            `Sight`                                           | type Sight
            `RoleChanges`                                     | type RoleChanges
            `JournalRewind`                                   | type JournalRewind
            ```java\\nfinal SiteState state;\\n```            | type SiteState
            `Log.sealWorkers`                                 | member Log.sealWorkers
            `Site.findJournals()`                             | member Site.findJournals
            `keepUntil`                                       | member keepUntil
            `BACK_PRESSED`                                    | member BACK_PRESSED
            ```java\\nlog.prepend(order);\\n```               | member prepend
            """)
    void shouldFindAPlantedName(final String page, final String expected) {
        assertEquals(Set.of(expected), wrongNames(page.replace("\\n", "\n")));
    }

    /** Returns the kind and the name of all that a page shows, but the product lacks. */
    private static Set<String> wrongNames(final String page) {
        final Set<String> wrong = new TreeSet<>();
        final List<String> java = new ArrayList<>();
        final String prose = BLOCK.matcher(page).replaceAll("");
        BLOCK.matcher(page).results().forEach(block -> {
            if (block.group(1).equals("java")) {
                java.add(block.group(2).replaceAll("\"(\\\\.|[^\"])*\"|//.*|(?s:/\\*.*?\\*/)|(?m)^import .*", ""));
            } else {
                checkText(block.group(2), wrong);
            }
        });
        prose.lines().filter(line -> line.startsWith("    ")).forEach(line -> checkText(line, wrong));
        for (final String section : prose.split("\n## ", -1)) {
            for (final String span : found(SPAN, section.replace('\n', ' '))) {
                checkText(span, wrong);
                checkShortCommand(span, wrong);
                if (span.startsWith("--")) {
                    checkOptions(span, options, wrong);
                } else if (span.matches("[a-z]+(_[a-z]+)+") && !span.startsWith("venation_")) {
                    check(product.words().contains(span), "field", span, wrong);
                } else if (span.matches(section.startsWith("JSON\n") ? "[a-z]+" : "store\\.(?!conf)[a-z_]+")) {
                    final String field = span.replace("store.", "");
                    check(product.words().contains(field), "field", field, wrong);
                } else if (span.matches("(new )?([A-Z]\\w+(\\.\\w+)*|[a-z]+[A-Z]\\w+|[a-z][\\w.]*(?=\\())(\\(.*)?")) {
                    java.add(span.matches("[a-z]\\w*(\\(.*)?") ? "." + span.replaceFirst("\\(|$", "(") : span);
                }
            }
        }
        checkJava(String.join("\n", java), wrong);
        return wrong;
    }

    private static void checkText(final String text, final Set<String> wrong) {
        found(COMMAND, text.replace("\\\n", " ")).forEach(line -> checkCommand(product.command(), line, wrong));
        found(QUOTED_FIELD, text).forEach(name -> check(product.words().contains(name), "field", name, wrong));
        for (final String name : found(METRIC, text)) {
            final Set<String> metrics = ProductNames.metrics();
            final String histogram = name.replaceFirst("_(bucket|sum|count)$", "");
            check(metrics.contains(name) || metrics.contains(histogram), "metric", name, wrong);
        }
    }

    /** The text can omit {@code venation} and the group of a command. One of the commands with that name must then fit. */
    private static void checkShortCommand(final String span, final Set<String> wrong) {
        Stream.concat(Stream.of(product.command()), product.command().getSubcommands().values().stream())
                .filter(group -> group.getSubcommands().containsKey(span.split(" ", 2)[0]))
                .map(group -> {
                    final Set<String> own = new HashSet<>();
                    checkCommand(group, span, own);
                    return own;
                })
                .min(Comparator.comparingInt(Set::size))
                .ifPresent(wrong::addAll);
    }

    private static void checkCommand(final CommandLine group, final String line, final Set<String> wrong) {
        CommandLine command = group;
        for (final String word : line.split(" +", -1)) {
            if (!command.getSubcommands().containsKey(word)) {
                final boolean takesWords =
                        !command.getCommandSpec().positionalParameters().isEmpty();
                check(takesWords || !word.matches("[a-z][a-z-]*"), "command", word, wrong);
                break;
            }
            command = command.getSubcommands().get(word);
        }
        checkOptions(line, ProductNames.options(command), wrong);
    }

    private static void checkOptions(final String line, final Set<String> known, final Set<String> wrong) {
        OPTION.matcher(line)
                .results()
                .map(MatchResult::group)
                .forEach(option -> check(known.contains(option), "option", option, wrong));
    }

    /** The type of a variable is unknown here. So a method can be of any public type, or of a library type of this page. */
    private static void checkJava(final String code, final Set<String> wrong) {
        final Set<String> known = new HashSet<>(members);
        Stream.of(String.class, PrintStream.class, Path.class, BooleanSupplier.class, MutableDirectBuffer.class)
                .forEach(common -> known.addAll(ProductNames.members(common)));
        final List<String> declared = found(DECLARATION, code);
        final List<MatchResult> names = JAVA_NAME.matcher(code).results().toList();
        for (final MatchResult name : names) {
            final String first = name.group(1);
            if (first.matches("[A-Z][A-Z_]{2,}")) {
                check(members.contains(first) || product.words().contains(first), "member", first, wrong);
            } else if (first.matches("[A-Z]\\w*[a-z]\\w*") && !declared.contains(first)) {
                final List<Class<?>> types = types(first);
                final Set<String> own = new HashSet<>();
                types.forEach(type -> own.addAll(ProductNames.members(type)));
                known.addAll(own);
                check(!types.isEmpty(), "type", first, wrong);
                if (name.group(2) != null && !types.isEmpty()) {
                    check(own.contains(name.group(2)), "member", first + "." + name.group(2), wrong);
                }
            }
        }
        found(CALL, code.replaceAll("\\b[A-Z]\\w*\\.\\w+", ""))
                .forEach(method -> check(known.contains(method), "member", method, wrong));
    }

    private static List<Class<?>> types(final String name) {
        final Module loader = ManualNamesTest.class.getModule();
        return Stream.concat(
                        product.types().getOrDefault(name, List.of()).stream(),
                        LIBRARIES.stream()
                                .<Class<?>>map(library -> Class.forName(
                                        library.startsWith("java.") ? Object.class.getModule() : loader,
                                        library + "." + name))
                                .filter(Objects::nonNull))
                .toList();
    }

    private static void check(final boolean exists, final String kind, final String name, final Set<String> wrong) {
        if (!exists && !FOREIGN.contains(name)) {
            wrong.add(kind + " " + name);
        }
    }

    private static List<String> found(final Pattern pattern, final String text) {
        return pattern.matcher(text).results().map(match -> match.group(1)).toList();
    }
}
