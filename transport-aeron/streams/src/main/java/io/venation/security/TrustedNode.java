package io.venation.security;

import io.venation.tuning.internal.TypedText;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes a node that this one trusts: one line of the file {@code trusted}.
 *
 * @param name        for the user: letters, digits, dots, underscores and hyphens.
 * @param id          of its key.
 * @param permissions of its requests to this node.
 * @param address     {@code HOST:PORT} at which it listens; empty if unknown.
 */
public record TrustedNode(String name, NodeId id, List<Permission> permissions, String address) {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");
    private static final Pattern ADDRESS = Pattern.compile("(\\S+:\\d{1,5})?");
    private static final String NONE = "-";
    /** Text that means the same in a shell and in a list of permissions. A peer can choose the names of directories. */
    private static final Pattern PLAIN = Pattern.compile("[\\p{L}\\p{N}_./:+=-]+");
    /** A field ends at a space, unless the space is in quotes or follows a comma. */
    private static final Pattern FIELD =
            Pattern.compile("(?:(?:(?<!\\S)|(?<=,)|(?<=:)(?=./))(?:\"[^\"]*\"|'[^']*')|,\\h++(?!#)|\\S)++");
    /** The name and the id, between any kind of spaces. In a directory, a no-break space is part of the name. */
    private static final Pattern START = Pattern.compile("^(\\H++)\\h++(\\H++)\\h*+");

    private static final Pattern SPACE_BEFORE_ADDRESS = Pattern.compile("\\h(?=[\\w.:\\[\\]-]+:\\d+$)");

    /** The start of a comment that can also be the end of a name, as in "Track #1". */
    private static final Pattern UNCLEAR_COMMENT = Pattern.compile("^#++(?=\\H)");

    private static final Pattern UNQUOTED_DIRECTORY_AT_END = Pattern.compile(":/[^,]*+(?<![\"'])$");

    /** Checks the name and the address. */
    public TrustedNode {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    name + ": a name has 1 to 64 letters, digits, dots, underscores and hyphens");
        }
        if (!ADDRESS.matcher(address).matches()) {
            throw new IllegalArgumentException(address + ": must be HOST:PORT");
        }
        permissions = List.copyOf(permissions);
    }

    /**
     * Describes a node to which no user has given a name. Its name is its id without hyphens.
     *
     * @param id          of its key.
     * @param permissions of its requests to this node.
     * @param address     {@code HOST:PORT} at which it listens; empty if unknown.
     * @return the node.
     */
    public static TrustedNode unnamed(final NodeId id, final List<Permission> permissions, final String address) {
        return new TrustedNode(id.name(), id, permissions, address);
    }

    /** Returns the index of the comment at the end of a line, or the length of the line. */
    private static int commentIndex(final String line) {
        return FIELD.matcher(line)
                .results()
                .filter(field -> field.group().startsWith("#"))
                .mapToInt(MatchResult::start)
                .findFirst()
                .orElse(line.length());
    }

    /** Returns the comment at the end of a line in a form that can follow any permission. */
    static String comment(final String line) {
        return UNCLEAR_COMMENT.matcher(line.substring(commentIndex(line))).replaceFirst("$0 ");
    }

    /** Parses a line of the file. */
    static TrustedNode parse(final String line) {
        final String entry = START.matcher(TypedText.strip(line.substring(0, commentIndex(line))))
                .replaceFirst("$1 $2 ");
        final String[] fields = FIELD.matcher(
                        SPACE_BEFORE_ADDRESS.matcher(entry).replaceFirst(" "))
                .results()
                .map(MatchResult::group)
                .toArray(String[]::new);
        if (fields.length > 3
                && fields[2].contains(":/")
                && !ADDRESS.matcher(fields[3]).matches()) {
            throw new IllegalArgumentException(
                    fields[3] + ": must be HOST:PORT. Put a directory with spaces in quotes: send:\"/srv/my inbox\"");
        }
        if (fields.length == 3
                && UNQUOTED_DIRECTORY_AT_END.matcher(fields[2]).find()
                && UNCLEAR_COMMENT.matcher(line.substring(commentIndex(line))).find()) {
            throw new IllegalArgumentException(
                    "the end can be a comment or part of the directory. Put the directory in double quotes");
        }
        if (fields.length < 2 || fields.length > 4) {
            throw new IllegalArgumentException("a line has a name, a node id, permissions and an optional address");
        }
        return new TrustedNode(
                fields[0],
                NodeId.parse(fields[1]),
                fields.length < 3 ? List.of() : parsePermissions(fields[2]),
                fields.length < 4 ? "" : fields[3]);
    }

    /**
     * Parses permissions.
     *
     * @param text separated by commas; a hyphen for none.
     * @return the permissions.
     * @throws IllegalArgumentException if one is invalid. The message is one line for the user.
     */
    public static List<Permission> parsePermissions(final String text) {
        return text.equals(NONE)
                ? List.of()
                : Arrays.stream(Permission.unquoted(text).split(",\\h*", -1))
                        .map(String::trim)
                        .map(Permission::unquoted)
                        .map(Permission::parse)
                        .toList();
    }

    /**
     * Returns whether the node may make a request.
     *
     * @param kind   of the request.
     * @param object as in {@link Permission}, but with any characters.
     * @return true if one of the permissions allows it.
     */
    public boolean allows(final Permission.Kind kind, final String object) {
        return permissions.stream().anyMatch(permission -> permission.covers(kind, object));
    }

    /** Returns the reason for a refused request, and ends with the command that allows it. */
    String refusal(final Permission.Kind kind, final String object) {
        final String wanted =
                kind == Permission.Kind.SEND ? Path.of(object).getParent().toString() : object;
        final boolean isQuoted = kind.text(wanted).endsWith(wanted + '"');
        final boolean isPlain = PLAIN.matcher(isQuoted ? wanted.replace(' ', '_') : kind.text(wanted))
                .matches();
        return name + " has no permission " + kind.text(object) + ". To allow it: venation keys trust " + name + " "
                + id
                + " --allow "
                + Stream.concat(
                                permissions.stream().map(Permission::toString),
                                Stream.of(isPlain ? kind.text(wanted) : "PERMISSION"))
                        .collect(Collectors.joining(","));
    }

    public TrustedNode withId(final NodeId newId) {
        return new TrustedNode(name, newId, permissions, address);
    }

    /** Returns the line of the file. */
    @Override
    public String toString() {
        final String allowed = permissions.isEmpty()
                ? NONE
                : permissions.stream().map(Permission::toString).collect(Collectors.joining(","));
        return (name + " " + id + " " + allowed + " " + address).strip();
    }
}
