package io.venation.bench;

import io.venation.cli.VenationMain;
import io.venation.metrics.Metric;
import java.io.IOException;
import java.lang.reflect.Member;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;

/** The names that the product has: commands, options, metrics, words of JSON, and the public Java types with their members. */
final class ProductNames {
    private static final Pattern LITERAL = Pattern.compile("\"(\\w+)\"");
    private static final Pattern RECORD = Pattern.compile("\\brecord \\w+(?:<[^(]*>)?\\(([^{;]*)\\{");
    private static final Pattern CONSTANT = Pattern.compile("(?m)^ +([A-Z][A-Z_]+)(?:[,;]?$|\\()");
    private static final Pattern COMPONENT = Pattern.compile(" (\\w+)[,)]");

    private final CommandLine command = VenationMain.describe();
    private final Set<String> words = new HashSet<>();
    private final Map<String, List<Class<?>>> types = new HashMap<>();

    /** Reads the main sources of all modules. */
    ProductNames(final Path root) throws IOException, ClassNotFoundException {
        final List<Path> folders;
        try (Stream<Path> modules = Files.walk(root, 2)) {
            folders = modules.map(module -> module.resolve("src/main/java"))
                    .filter(Files::isDirectory)
                    .toList();
        }
        for (final Path folder : folders) {
            try (Stream<Path> files = Files.walk(folder)) {
                for (final Path file : files.filter(path -> path.toString().matches(".*/\\w+\\.java"))
                        .toList()) {
                    read(file, folder.relativize(file).toString().replace(".java", ""));
                }
            }
        }
    }

    private void read(final Path file, final String path) throws IOException, ClassNotFoundException {
        final String source = Files.readString(file);
        LITERAL.matcher(source).results().forEach(literal -> words.add(literal.group(1)));
        RECORD.matcher(source)
                .results()
                .flatMap(record -> COMPONENT.matcher(record.group(1)).results())
                .map(component -> component.group(1).replaceAll("[A-Z]", "_$0").replaceFirst("^is_", ""))
                .forEach(field -> words.add(field.toLowerCase(Locale.ROOT)));
        CONSTANT.matcher(source)
                .results()
                .forEach(constant -> words.add(constant.group(1).toLowerCase(Locale.ROOT)));
        if (!path.contains("/internal/") && source.contains("\npublic ")) {
            addIfPublic(Class.forName(path.replace('/', '.'), false, ProductNames.class.getClassLoader()));
        }
    }

    private void addIfPublic(final Class<?> type) {
        if (Modifier.isPublic(type.getModifiers())) {
            types.computeIfAbsent(type.getSimpleName(), _ -> new ArrayList<>()).add(type);
            Stream.of(type.getDeclaredClasses()).forEach(this::addIfPublic);
        }
    }

    CommandLine command() {
        return command;
    }

    /** Returns the options of a command and of all commands below it. */
    static Set<String> options(final CommandLine command) {
        final Set<String> options =
                new HashSet<>(command.getCommandSpec().optionsMap().keySet());
        command.getSubcommands().values().forEach(child -> options.addAll(options(child)));
        return options;
    }

    static Set<String> metrics() {
        return Stream.of(Metric.values()).map(Metric::exportedName).collect(Collectors.toSet());
    }

    /**
     * Returns the words of which JSON can consist: the strings of one word in the sources, the constants of enums in lower case, and
     * the components of records in snake case, without "is".
     */
    Set<String> words() {
        return words;
    }

    /** Returns the public types outside the packages named {@code internal}, by their simple names. */
    Map<String, List<Class<?>>> types() {
        return types;
    }

    /** Returns the names of the public methods, fields and nested types of a type. */
    static Set<String> members(final Class<?> type) {
        return Stream.concat(
                        Stream.<Member>concat(Stream.of(type.getMethods()), Stream.of(type.getFields()))
                                .map(Member::getName),
                        Stream.of(type.getClasses()).map(Class::getSimpleName))
                .collect(Collectors.toSet());
    }
}
