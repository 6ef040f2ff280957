package io.venation.tree.internal;

import io.venation.frame.internal.OffHeap;
import io.venation.tree.TreeFault;
import io.venation.tree.ValueForm;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;

/**
 * The properties that an ordered map requires of a node below its root. They are enough to check the node when its
 * parent is no longer in memory. If all nodes pass, the keys of the whole map ascend.
 *
 * <p>A key is held as ISO 8859-1 text, one character per byte, so that keys compare like their bytes.
 *
 * @param saltId salt id of the map.
 * @param form   form of the map's values.
 * @param before the last key to the left of the node, or null if there is none.
 * @param last   the last key in the node.
 */
public record ChildRules(long saltId, ValueForm form, String before, String last) implements Comparable<ChildRules> {
    private static final Comparator<ChildRules> ORDER = Comparator.comparing(ChildRules::last)
            .thenComparing(ChildRules::before, Comparator.nullsFirst(Comparator.naturalOrder()))
            .thenComparing(ChildRules::form)
            .thenComparingLong(ChildRules::saltId);

    /**
     * Reads the rules for a child from its parent.
     *
     * @param parent absolute address of a checked node above level 0.
     * @param index  index of the entry that refers to the child.
     * @param rules  the rules for the parent, or null if it is the root.
     * @return the rules for the child.
     */
    public static ChildRules of(final long parent, final int index, final ChildRules rules) {
        final String left = rules == null ? null : rules.before;
        return new ChildRules(
                TreeNodeLayout.saltId(parent),
                ValueForm.of(parent),
                index == 0 ? left : key(parent, index - 1),
                key(parent, index));
    }

    private static String key(final long frame, final int index) {
        final byte[] key = new byte[TreeNodeLayout.keyLength(frame, index)];
        OffHeap.get(TreeNodeLayout.key(frame, index), key, 0, key.length);
        return new String(key, StandardCharsets.ISO_8859_1);
    }

    /**
     * Checks a node. The nodes below it are not checked.
     *
     * @param frame      absolute address of 12,288 bytes that do not change during the call.
     * @param level      level that the node must have.
     * @param entryCount number of entries at and below the node, as its parent states it.
     * @return the first fault, or {@link TreeFault#NONE}.
     */
    public TreeFault check(final long frame, final int level, final long entryCount) {
        final TreeFault fault = TreeNodes.checkChild(frame, level, entryCount, saltId, form);
        if (fault != TreeFault.NONE) {
            return fault;
        }
        if (!last.equals(key(frame, TreeNodeLayout.count(frame) - 1))) {
            return TreeFault.WRONG_LAST_KEY;
        }
        return before == null || before.compareTo(key(frame, 0)) < 0 ? TreeFault.NONE : TreeFault.WRONG_ORDER;
    }

    @Override
    public int compareTo(final ChildRules other) {
        return ORDER.compare(this, other);
    }
}
