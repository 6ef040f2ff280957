package io.venation.bench.internal.lan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.Map;
import org.junit.jupiter.api.Test;

final class CoreNeedsTest {
    @Test
    void shouldScaleOnlyTheThreadsThatGrowWithTheTransfer() {
        final CoreNeeds.Fields fields = new CoreNeeds(Map.of(
                        "sender: java", 1.0,
                        "sender: media driver", 2.0,
                        "sender: C2 CompilerThre", 9.0,
                        "receiver: media driver", 4.0,
                        "receiver: venation-warm-u", 9.0,
                        "unsampled", 9.0))
                .fields();
        assertEquals(
                new CoreNeeds.Cores(
                        Map.of("sender", 3.75, "receiver", 5.0),
                        Map.of("sender: java", 1.25, "sender: media driver", 2.5, "receiver: media driver", 5.0)),
                fields.speeds().get("at_10_gbit_per_s"));
        assertEquals(
                Map.of("sender", 9.375, "receiver", 12.5),
                fields.speeds().get("at_25_gbit_per_s").ends());
        assertEquals("receiver: media driver", fields.busiestThread());
        assertEquals(2.0, fields.busiestThreadGbitPerS());
    }

    @Test
    void shouldNameNoThreadIfNoneWasSampled() {
        assertNull(new CoreNeeds(Map.of("unsampled", 1.0)).fields().busiestThread());
    }
}
