package io.venation.graph.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.venation.object.ReferenceKind;
import io.venation.receipt.Digest;
import io.venation.tree.ValueForm;
import io.venation.tree.internal.ChildRules;
import java.util.List;
import org.junit.jupiter.api.Test;

class FrameReferenceTest {
    private static final Digest DIGEST = new Digest(1, 2, 3, 4);

    /** A hash table finds a reference among others with the same hash code only by its order. */
    @Test
    void shouldDifferInOrderIfAnyPropertyDiffers() {
        final List<FrameReference> references = List.of(
                map(DIGEST, 1, 5, null),
                map(new Digest(1, 2, 3, 5), 1, 5, null),
                map(new Digest(256, 2, 3, 4), 1, 5, null),
                map(DIGEST, 2, 5, null),
                map(DIGEST, 1, 6, null),
                new FrameReference(DIGEST, ReferenceKind.FILE, 1, 5, null),
                map(DIGEST, 1, 5, new ChildRules(1, ValueForm.BYTES, null, "Aa")),
                map(DIGEST, 1, 5, new ChildRules(1, ValueForm.BYTES, "", "Aa")),
                map(DIGEST, 1, 5, new ChildRules(1, ValueForm.BYTES, "", "BB")),
                map(DIGEST, 1, 5, new ChildRules(1, ValueForm.TYPED, "", "BB")),
                map(DIGEST, 1, 5, new ChildRules(2, ValueForm.BYTES, "", "BB")));
        for (final FrameReference reference : references) {
            for (final FrameReference other : references) {
                assertEquals(reference.equals(other), reference.compareTo(other) == 0, reference + " " + other);
                assertEquals(Integer.signum(reference.compareTo(other)), -Integer.signum(other.compareTo(reference)));
            }
        }
    }

    private static FrameReference map(final Digest digest, final int level, final long length, final ChildRules rules) {
        return new FrameReference(digest, ReferenceKind.TREE, level, length, rules);
    }
}
