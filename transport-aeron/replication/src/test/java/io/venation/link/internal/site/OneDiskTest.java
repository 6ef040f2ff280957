package io.venation.link.internal.site;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.journal.internal.Members;
import io.venation.journal.internal.SiteState;
import io.venation.link.internal.write.Originals;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

final class OneDiskTest {
    private static SiteState original(final int size, final int minimum, final String problem) {
        final SiteState state = new SiteState(Originals.newHeader(1_024), false);
        state.members = new Members(
                1, 1, size, List.of(2L), minimum, null, new Members.Health(true, false, false, false, problem));
        return state;
    }

    private static String advice(final SiteState state) {
        return OneDisk.advice(Path.of("orders"), state);
    }

    @Test
    void shouldRefuseOnlyWhatHasNoEffect() {
        assertTrue(OneDisk.refusal(original(1, 2, ""), false).orElseThrow().contains("--min-in-sync 1"));
        assertTrue(OneDisk.refusal(original(1, 2, "Connection refused"), false).isEmpty());
        assertTrue(OneDisk.refusal(original(0, 2, ""), false).isEmpty());
        assertTrue(OneDisk.refusal(original(2, 1, ""), false).isEmpty());
    }

    @Test
    void shouldAdviseOnlyWhatWorks() {
        assertTrue(advice(original(1, 2, "")).contains("--min-in-sync 1"));
        assertFalse(advice(original(1, 2, "")).contains("--alone"));
        assertFalse(advice(original(2, 1, "")).contains("--alone"));
        assertTrue(advice(original(1, 2, "Connection refused")).contains("--alone"));
    }
}
