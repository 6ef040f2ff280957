package io.venation.graph.internal;

import io.venation.object.FrameFault;
import io.venation.object.ObjectFault;
import io.venation.object.ReferenceKind;
import io.venation.object.internal.ObjectNodes;
import io.venation.object.internal.ReferenceVisitor;
import io.venation.receipt.Digest;
import io.venation.tree.internal.ChildRules;
import io.venation.tree.internal.TreeNodes;
import java.util.Comparator;

/**
 * A reference to a node, with the properties that it requires of the node.
 *
 * <p>References have an order, so that hash tables stay fast if an attacker chooses references with equal hash codes.
 *
 * @param digest digest of the node.
 * @param kind   kind of the node.
 * @param level  level of the node, {@link ReferenceVisitor#ROOT} for a root.
 * @param length bytes of the file, or entries of the directory or ordered map, at and below the node. Negative if
 *               unknown.
 * @param rules  further rules for a node of an ordered map below its root; null for all other nodes.
 */
public record FrameReference(Digest digest, ReferenceKind kind, int level, long length, ChildRules rules)
        implements Comparable<FrameReference> {
    static final long ANY_LENGTH = -1;

    /** A chain of comparators for all fields would generate classes at the start of each command. */
    private static final Comparator<ChildRules> RULES_ORDER = Comparator.nullsFirst(Comparator.naturalOrder());

    /**
     * Compares a node with this reference.
     *
     * @param frame absolute address of 12,288 bytes that do not change during the call.
     * @return the first fault, or a constant that {@link FrameFault#isNone is none}.
     */
    public FrameFault check(final long frame) {
        return switch (kind) {
            case CHUNK -> ObjectFault.NONE;
            case FILE, DIRECTORY -> ObjectNodes.check(frame, kind, level, length);
            case TREE -> rules == null ? TreeNodes.checkRoot(frame, length) : rules.check(frame, level, length);
        };
    }

    @Override
    public int compareTo(final FrameReference other) {
        int order = digest.compareTo(other.digest);
        order = order == 0 ? kind.compareTo(other.kind) : order;
        order = order == 0 ? Integer.compare(level, other.level) : order;
        order = order == 0 ? Long.compare(length, other.length) : order;
        return order == 0 ? RULES_ORDER.compare(rules, other.rules) : order;
    }
}
