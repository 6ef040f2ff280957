package io.venation.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Checks that each public type outside the packages {@code internal} has a use in the manual, or a reason. */
final class PublicTypesTest {
    private static final Path ROOT = Path.of(System.getProperty("venation.root"));
    private static final List<String> MANUAL =
            List.of("README.md", "docs/start", "docs/guides", "docs/operating", "docs/reference", "docs/examples");
    private static final Pattern PAGE = Pattern.compile("(?!.*/upgrade\\.md).*\\.(md|java)");
    private static final Pattern SOURCE = Pattern.compile(".*/src/main/java/(io/venation/.*/[A-Z]\\w*)\\.java");
    private static final Pattern CODE = Pattern.compile("(?s)```.*?```|`[^`]+`");
    private static final Pattern WORD = Pattern.compile("\\w+");
    private static final Pattern OWN_TYPE = Pattern.compile("io\\.venation\\.[\\w.$]+");

    private static final List<Class<?>> PUBLIC = new ArrayList<>();
    private static final List<Class<?>> HIDDEN = new ArrayList<>();

    @BeforeAll
    static void loadTypes() throws IOException {
        for (final Path file : files(ROOT)) {
            final Matcher source = SOURCE.matcher(file.toString());
            if (source.matches()) {
                final Class<?> type = load(source.group(1).replace('/', '.'));
                (isPublic(type) ? PUBLIC : HIDDEN).add(type);
            }
        }
    }

    @Test
    void shouldHaveAUseOrAReasonForEachPublicType() throws IOException {
        final Set<String> reasons = typesWithAReason();
        final Set<String> others = new TreeSet<>(simpleNames(PUBLIC));
        assertTrue(others.containsAll(reasons), "architecture.md gives a reason for a type that is not public");
        assertTrue(reasons.size() <= 30, "architecture.md has too many exceptions");
        others.removeAll(reasons);
        others.removeAll(simpleNames(List.copyOf(reachableFromManual())));
        assertEquals(Set.of(), others, "move these types to a package internal");
    }

    @Test
    void shouldGiveNoHiddenTypeTheNameOfAPublicOne() {
        final Set<String> names = simpleNames(PUBLIC);
        assertEquals(
                List.of(),
                HIDDEN.stream()
                        .filter(type -> names.contains(type.getSimpleName()))
                        .toList());
    }

    /** Returns the types that the manual names, and those in their public signatures. */
    private static Set<Class<?>> reachableFromManual() throws IOException {
        final Set<String> words = wordsOfManual();
        final Deque<Class<?>> next = PUBLIC.stream()
                .filter(type -> words.contains(type.getSimpleName()))
                .collect(Collectors.toCollection(ArrayDeque::new));
        final Set<Class<?>> found = new HashSet<>();
        while (!next.isEmpty()) {
            final Class<?> type = next.remove();
            if (isPublic(type) && found.add(type)) {
                next.add(type.getNestHost());
                next.addAll(List.of(type.getClasses()));
                if (type.isSealed()) {
                    next.addAll(List.of(type.getPermittedSubclasses()));
                }
                matches(OWN_TYPE, signatures(type)).forEach(name -> next.add(load(name)));
            }
        }
        return found;
    }

    private static String signatures(final Class<?> type) {
        return Stream.of(
                        Stream.ofNullable(type.getGenericSuperclass()).map(Object::toString),
                        Stream.of(type.getGenericInterfaces()).map(Object::toString),
                        Stream.of(type.getConstructors()).flatMap(PublicTypesTest::parameters),
                        Stream.of(type.getMethods()).flatMap(PublicTypesTest::parameters),
                        Stream.of(type.getMethods())
                                .map(Method::getGenericReturnType)
                                .map(Object::toString))
                .flatMap(texts -> texts)
                .collect(Collectors.joining(" "));
    }

    private static Stream<String> parameters(final Executable member) {
        return Stream.concat(Stream.of(member.getGenericParameterTypes()), Stream.of(member.getExceptionTypes()))
                .map(Object::toString);
    }

    private static Set<String> wordsOfManual() throws IOException {
        final Set<String> words = new HashSet<>();
        for (final String part : MANUAL) {
            for (final Path page : files(ROOT.resolve(part))) {
                if (PAGE.matcher(page.toString()).matches()) {
                    final String text = Files.readString(page);
                    words.addAll(page.toString().endsWith(".md") ? wordsInCode(text) : matches(WORD, text));
                }
            }
        }
        return words;
    }

    private static Set<String> typesWithAReason() throws IOException {
        final String page = Files.readString(ROOT.resolve("docs/internals/architecture.md"));
        final String section = page.split("\n## Public types\n", 2)[1].split("\n## ", 2)[0];
        return wordsInCode(String.join(" ", matches(Pattern.compile("(?m)^\\|[^|]*"), section)));
    }

    private static Set<String> wordsInCode(final String markdown) {
        return matches(WORD, String.join(" ", matches(CODE, markdown)));
    }

    private static Set<String> matches(final Pattern pattern, final String text) {
        return pattern.matcher(text).results().map(MatchResult::group).collect(Collectors.toSet());
    }

    private static boolean isPublic(final Class<?> type) {
        return Modifier.isPublic(type.getModifiers()) && !type.getName().contains(".internal.");
    }

    private static Set<String> simpleNames(final List<Class<?>> types) {
        return types.stream().map(Class::getSimpleName).collect(Collectors.toSet());
    }

    private static Class<?> load(final String name) {
        try {
            return Class.forName(name, false, PublicTypesTest.class.getClassLoader());
        } catch (final ClassNotFoundException e) {
            throw new AssertionError(e);
        }
    }

    /** Other modules write to their folders {@code target} meanwhile, so this method does not enter them. */
    private static List<Path> files(final Path path) throws IOException {
        if (!Files.isDirectory(path)) {
            return List.of(path);
        }
        final List<Path> files = new ArrayList<>();
        try (Stream<Path> entries = Files.list(path)) {
            for (final Path entry : entries.toList()) {
                final boolean isOutput = entry.endsWith("target") && Files.exists(path.resolve("pom.xml"));
                if (!isOutput && !entry.endsWith(".git")) {
                    files.addAll(files(entry));
                }
            }
        }
        return List.copyOf(files);
    }
}
