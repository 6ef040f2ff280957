package io.venation.security;

import io.venation.tuning.internal.TypedText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Represents the contents of the file {@code trusted}: a line for each node. Empty lines and lines that start with
 * {@code #} are comments. An invalid line trusts no node. Changes keep comments and invalid lines. Immutable.
 */
public final class TrustedNodes {
    /** A line. The node is null if the line is a comment or invalid; the fault is null if it is valid. */
    private record Line(String text, TrustedNode node, String fault) {
        Line(final TrustedNode node) {
            this(node.toString(), node, null);
        }

        /** Replaces the node, and keeps the comment after it. */
        Line with(final TrustedNode changed) {
            return new Line((changed + " " + TrustedNode.comment(text)).strip(), changed, null);
        }

        /** Makes this line a comment if it repeats the id or the name of a node. Otherwise it would become valid when that node goes. */
        Line withoutRepetitionOf(final TrustedNode gone) {
            try {
                final TrustedNode repeated = fault == null ? null : TrustedNode.parse(text);
                return repeated != null
                                && (repeated.id().equals(gone.id())
                                        || repeated.name().equals(gone.name()))
                        ? new Line("# " + text, null, null)
                        : this;
            } catch (final IllegalArgumentException e) {
                return this; // it has another fault
            }
        }
    }

    private final List<Line> lines;

    /** Nodes that were removed. */
    private final Set<NodeId> refused;

    /** Members of a network, also those that have a line with other permissions. */
    private final Set<NodeId> members;

    private TrustedNodes(final List<Line> lines) {
        this(lines, Set.of(), Set.of());
    }

    private TrustedNodes(final List<Line> lines, final Set<NodeId> refused, final Set<NodeId> members) {
        this.members = members;
        this.lines = lines;
        this.refused = refused;
    }

    static TrustedNodes parse(final String text) {
        try {
            return parse(text.getBytes(StandardCharsets.UTF_8), KeyDirectory.TRUSTED);
        } catch (final IOException e) {
            return unreadable(e.getMessage());
        }
    }

    static TrustedNodes parse(final byte[] file, final String name) throws IOException {
        final List<Line> lines = new ArrayList<>();
        for (final TypedText.Line typed :
                TypedText.read(new ByteArrayInputStream(file), name, TypedText.LENGTH_LIMIT)) {
            final String line = typed.exact().replace("\r", "");
            TrustedNode node = null;
            String fault = null;
            if (!typed.isComment()) {
                try {
                    node = TrustedNode.parse(line);
                    new TrustedNodes(lines).requireNew(node);
                } catch (final IllegalArgumentException e) {
                    node = null;
                    fault = "line " + typed.number() + ": " + e.getMessage();
                }
            }
            lines.add(new Line(line, node, fault));
        }
        return new TrustedNodes(lines);
    }

    /** Returns a list without nodes, because the file cannot be read. */
    static TrustedNodes unreadable(final String fault) {
        return new TrustedNodes(List.of(new Line("", null, fault)));
    }

    /** Returns the nodes whose lines are still in a file that is refused for a fault. */
    TrustedNodes retain(final byte[] file, final String fault) {
        final Set<String> texts = TypedText.readableLines(file, KeyDirectory.TRUSTED).stream()
                .map(TypedText.Line::text)
                .collect(Collectors.toSet());
        final List<Line> unchanged = new ArrayList<>(unreadable(fault).lines);
        lines.stream()
                .filter(line -> line.node() != null && texts.contains(TypedText.strip(line.text())))
                .forEach(unchanged::add);
        return new TrustedNodes(unchanged);
    }

    /** Returns why a connection to a removed node ends. An invalid line may be the cause. */
    public String removal(final String name) {
        return name + " is no longer trusted here" + (faults().isEmpty() ? "" : ": " + faults().getFirst());
    }

    /** Returns the contents of the file. */
    String text() {
        return lines.stream().map(line -> line.text() + "\n").collect(Collectors.joining());
    }

    /** Returns the nodes in the order of the file. */
    public List<TrustedNode> nodes() {
        return lines.stream().map(Line::node).filter(Objects::nonNull).toList();
    }

    /** Returns the problem of each invalid line, in one line for the user. */
    public List<String> faults() {
        return lines.stream().map(Line::fault).filter(Objects::nonNull).toList();
    }

    /**
     * Finds a node by its id.
     *
     * @param id of its key.
     * @return the node, or null if it is not trusted.
     */
    public TrustedNode find(final NodeId id) {
        return nodes().stream().filter(node -> node.id().equals(id)).findFirst().orElse(null);
    }

    /**
     * Finds a node by its name.
     *
     * @param name from the file.
     * @return the node, or null if no trusted node has this name.
     */
    public TrustedNode find(final String name) {
        return nodes().stream()
                .filter(node -> node.name().equals(name))
                .findFirst()
                .orElse(null);
    }

    private void requireNew(final TrustedNode node) {
        final TrustedNode sameName = find(node.name());
        if (sameName != null) {
            throw new IllegalArgumentException(node.name() + " is already node " + sameName.id()
                    + ". Choose another name, or remove that node: venation keys remove " + node.name());
        }
        final TrustedNode sameId = find(node.id());
        if (sameId != null) {
            throw new IllegalArgumentException("this node is already trusted as " + sameId.name()
                    + ". To rename it: venation keys remove " + sameId.name());
        }
    }

    /**
     * Adds a node, or changes the permissions and the address of one.
     *
     * @param node the new line.
     * @return the changed list.
     * @throws IllegalArgumentException if another node has this name, or if this node has another name.
     */
    public TrustedNodes with(final TrustedNode node) {
        final TrustedNode old = find(node.id());
        if (old != null && old.name().equals(node.name())) {
            return replace(old, node);
        }
        requireNew(node);
        final List<Line> changed = new ArrayList<>(lines);
        changed.add(new Line(node));
        return new TrustedNodes(changed);
    }

    /**
     * Removes a node.
     *
     * @param name of the node.
     * @return the changed list.
     * @throws IllegalArgumentException if no trusted node has this name.
     */
    public TrustedNodes without(final String name) {
        final TrustedNode node = find(name);
        if (node == null) {
            throw unknown(name);
        }
        return new TrustedNodes(lines.stream()
                .filter(line -> line.node() != node)
                .map(line -> line.withoutRepetitionOf(node))
                .toList());
    }

    static IllegalArgumentException unknown(final String name) {
        return new IllegalArgumentException(name + ": no trusted node has this name. List them: venation keys list");
    }

    /**
     * Adds nodes that the list does not contain yet, unless they were removed. Their lines are empty, because a stranger can cause many
     * calls.
     */
    TrustedNodes and(final List<TrustedNode> nodes, final Set<NodeId> refusedIds) {
        final List<Line> changed = new ArrayList<>(lines);
        nodes.stream()
                .filter(node -> !refusedIds.contains(node.id()))
                .filter(node -> find(node.id()) == null && find(node.name()) == null)
                .forEach(node -> changed.add(new Line("", node, null)));
        return new TrustedNodes(
                changed,
                refusedIds,
                nodes.stream()
                        .filter(TrustedNodes::isMember)
                        .map(TrustedNode::id)
                        .collect(Collectors.toSet()));
    }

    private static boolean isMember(final TrustedNode node) {
        return node != null && node.allows(Permission.Kind.MEMBER, "");
    }

    /** Returns whether a node is a member of a network. */
    public boolean isMember(final NodeId id) {
        return members.contains(id) || isMember(find(id));
    }

    /**
     * Returns whether a node was removed, and is not trusted again. It may not even ask to join a network.
     *
     * @param id of the node.
     * @return false if the list contains the node.
     */
    public boolean isRefused(final NodeId id) {
        return refused.contains(id) && find(id) == null;
    }

    /** Replaces the line of a node. */
    public TrustedNodes replace(final TrustedNode old, final TrustedNode node) {
        return new TrustedNodes(lines.stream()
                .map(line -> old.equals(line.node()) ? line.with(node) : line.withoutRepetitionOf(old))
                .toList());
    }
}
