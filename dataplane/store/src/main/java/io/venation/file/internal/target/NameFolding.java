package io.venation.file.internal.target;

import io.venation.file.internal.RawPath;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.text.Normalizer;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/** Gives one spelling to the names that a file system takes as equal. Inodes cannot show this, because FUSE numbers each spelling. Immutable. */
public final class NameFolding {
    static final NameFolding NONE = new NameFolding(List.of());
    /** Ends the name of the file with which {@link #of} tests a file system. */
    static final String SAMPLE = "a\u00e4\u00df";

    private static final Pattern CAPITAL = Pattern.compile("[A-Z]");
    private static final Pattern LAST_DOTS = Pattern.compile("(?<![. ])[. ]++(?=/|\\z)");
    private static final List<Rule> RULES = List.of(
            new Rule("aa\u0308\u00df", name -> Normalizer.normalize(name, Normalizer.Form.NFD)),
            new Rule("A\u00e4\u00df", name -> CAPITAL.matcher(name).replaceAll(letter -> lower(letter.group()))),
            new Rule("a\u00c4\u00df", NameFolding::lower),
            new Rule("a\u00e4ss", name -> lower(name).toUpperCase(Locale.ROOT)),
            new Rule(SAMPLE + ".", name -> LAST_DOTS.matcher(name).replaceAll("")));

    /** A file system has a rule if it finds the sample under the other spelling. */
    private record Rule(String spelling, UnaryOperator<String> fold) {}

    private final List<Rule> rules;

    private NameFolding(final List<Rule> rules) {
        this.rules = rules;
    }

    /** Returns the rules of a file system that finds {@link #SAMPLE} under these spellings. */
    public static NameFolding of(final Predicate<String> isFound) {
        return new NameFolding(
                RULES.stream().filter(rule -> isFound.test(rule.spelling)).toList());
    }

    /** Tests a directory with a temporary file. If it takes none, all rules apply unless the record shows that case matters. */
    public static NameFolding of(final DirectoryHandle directory, final TemporaryRecord temporaries)
            throws IOException {
        final String prefix = temporaries.next().toString();
        final Path sample = place(directory, prefix + SAMPLE);
        final FileChannel file;
        try {
            file = TemporaryRecord.create(sample);
        } catch (final IOException _) {
            return exists(directory, temporaries.recordName().toUpperCase(Locale.ROOT)) ? new NameFolding(RULES) : NONE;
        }
        try (file) {
            file.write(ByteBuffer.allocate(1)); // rclone stores an empty file later, and so after its deletion
        } catch (final IOException _) {
            // a full disk still has the name
        }
        try {
            return of(spelling -> exists(directory, prefix + spelling));
        } finally {
            Files.deleteIfExists(sample);
        }
    }

    private static boolean exists(final DirectoryHandle directory, final String name) {
        return Files.exists(place(directory, name), LinkOption.NOFOLLOW_LINKS);
    }

    private static Path place(final DirectoryHandle directory, final String name) {
        return directory.place(RawPath.relative(name.getBytes(StandardCharsets.UTF_8)));
    }

    private static String lower(final String name) {
        final StringBuilder lower = new StringBuilder(name.length());
        name.codePoints().forEach(c -> lower.appendCodePoint(Character.toLowerCase(Character.toUpperCase(c))));
        return lower.toString();
    }

    boolean isExact() {
        return rules.isEmpty();
    }

    /** Returns equal bytes for the paths that lead to the same entry. */
    public byte[] fold(final byte[] path) {
        if (isExact()) {
            return path;
        }
        String text;
        try {
            text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(path))
                    .toString();
        } catch (final CharacterCodingException _) {
            text = new String(path, StandardCharsets.ISO_8859_1);
        }
        for (final Rule rule : rules) {
            text = rule.fold.apply(text);
        }
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
