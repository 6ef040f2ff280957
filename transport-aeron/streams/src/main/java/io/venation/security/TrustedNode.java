package io.venation.security;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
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

    /** Parses a line of the file. */
    static TrustedNode parse(final String line) {
        final String[] fields = line.strip().split("\\s+");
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
                : Arrays.stream(text.split(",", -1)).map(Permission::parse).toList();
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
        final String wanted = kind == Permission.Kind.SEND
                ? kind.text(Path.of(object).getParent().toString())
                : kind.text(object);
        return name + " has no permission " + kind.text(object) + ". To allow it: venation keys trust " + name + " "
                + id
                + " --allow "
                + Stream.concat(
                                permissions.stream().map(Permission::toString),
                                Stream.of(PLAIN.matcher(wanted).matches() ? wanted : "PERMISSION"))
                        .collect(Collectors.joining(","));
    }

    TrustedNode withId(final NodeId newId) {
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
