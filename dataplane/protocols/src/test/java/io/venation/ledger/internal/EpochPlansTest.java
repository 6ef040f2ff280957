package io.venation.ledger.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.ledger.Epoch;
import io.venation.receipt.Digest;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class EpochPlansTest {
    private final List<Digest> members =
            LongStream.range(0, 4).mapToObj(i -> new Digest(i, 0, 0, 0)).toList();

    /** Otherwise one lying member could end the epoch before the next members run. Then nobody can continue the ledger. */
    @Test
    void shouldNeedAnHonestMemberToEndTheEpoch() {
        final EpochPlans plans = new EpochPlans(new Epoch(2, 1, members, Epoch.Trust.NOBODY));
        final Epoch next = new Epoch(3, 1, members.subList(0, 1));
        assertFalse(plans.sign(members.get(0), next, 1, 1, 3));
        assertFalse(plans.sign(members.get(1), next, 1, 1, 3));
        assertTrue(plans.sign(members.get(2), next, 1, 1, 3));
        assertEquals(next, plans.candidate());
        assertFalse(plans.close(members.get(3)));
        assertFalse(plans.close(members.get(3)));
        assertFalse(plans.isClosed());
        assertTrue(plans.close(members.get(0)));
    }
}
